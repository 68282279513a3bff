package core

import (
	"context"
	"errors"

	"parley/internal/past/recipients"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
)

// ResolveHolds brings the holds with rooms up to date, so that they keep only what their custodians received or read.
// It comes before anything is deleted on request. Without such holds it does nothing.
func (a *Server) ResolveHolds(ctx context.Context) error {
	all := func(holds.Resolution) bool { return true }
	return a.resolve(ctx, recipients.HoldsWithRooms(a.Pool.State(), all))
}

// ResolveHold is ResolveHolds for one hold with rooms.
func (a *Server) ResolveHold(ctx context.Context, name string) error {
	named := func(r holds.Resolution) bool { return r.Hold == name }
	return a.resolve(ctx, recipients.HoldsWithRooms(a.Pool.State(), named))
}

func (a *Server) resolve(ctx context.Context, names []string) error {
	if len(names) == 0 {
		return nil
	}
	if err := a.awaitChecked(ctx, checkedWithin); err != nil { // unresolved, a hold keeps more
		return err
	}
	done, err := a.AwaitReplaySlot(ctx)
	if err != nil {
		return err
	}
	defer done()
	s := a.Pool.State()
	return a.Recipients().ResolveHolds(ctx, s, names, s.Offset(), func(c *chatcmd.ResolveHold) (event.Offset, error) {
		return a.submitAsPool(ctx, c)
	})
}

func (a *Server) submitAsPool(ctx context.Context, c chat.Command) (event.Offset, error) {
	origin := chat.Origin{By: event.NodePrincipal(a.Options.Node), Node: a.Options.Node}
	out, err := a.Pool.Submit(ctx, chat.Request{Origin: origin.AsPool(), Command: c})
	return out.Offset, err
}

// CompleteHolds adds to the legal holds at once what the leader's recipients.HoldCompleter would add within seconds.
func (a *Server) CompleteHolds(ctx context.Context) error {
	completer := recipients.HoldCompleter{Finder: a.Recipients()}
	commands, err := completer.Missing(ctx, a.Pool.State())
	for _, command := range commands {
		if _, refused := a.submitAsPool(ctx, command); !errors.Is(refused, chat.ErrConflict) { // the leader was first
			err = errors.Join(err, refused)
		}
	}
	return err
}

// resolveInScratch is ResolveHolds for a state that the caller owns. upTo is its last event that is in the log.
func (x *effectCounter) resolveInScratch(ctx context.Context, scratch *chat.State, upTo event.Offset) error {
	outdated := func(r holds.Resolution) bool { return r.UpTo < upTo || !scratch.Holds().IsResolved(r.Hold) }
	names := recipients.HoldsWithRooms(scratch, outdated)
	if len(names) == 0 {
		return nil
	}
	if !x.hasReplaySlot {
		done, err := x.api.AwaitReplaySlot(ctx)
		if err != nil {
			return err
		}
		defer done()
	}
	return x.api.Recipients().ResolveInScratch(ctx, scratch, names, upTo)
}
