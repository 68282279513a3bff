package duties

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/raftnode"
	"parley/raftnode/sequencer"
)

// Voters implements raftnode.Choice.
func (a *Agent) Voters(ctx context.Context) ([]event.NodeID, error) {
	err := a.Views.Settle(ctx)
	return a.State().ChosenVoters(), err
}

// SetVoters implements raftnode.Choice.
func (a *Agent) SetVoters(ctx context.Context, nodes []event.NodeID) error {
	if !a.State().CanStore(&event.VotersChosen{}) {
		return nil
	}
	err := a.decideHere(ctx, a.Request(&chat.ChooseVoters{Nodes: nodes}))
	if errors.Is(err, sequencer.ErrNotLeader) || errors.Is(err, sequencer.ErrUnknownOutcome) { // it can be repeated on the next leader
		return fmt.Errorf("%w: %w", raftnode.ErrNotLeader, err)
	}
	return err
}

// Idle implements raftnode.Choice.
func (a *Agent) Idle(id event.NodeID) bool {
	active := a.State().ActiveServers()
	return len(active) > 0 && !slices.Contains(active, id)
}
