package duties

import (
	"context"
	"fmt"
	"slices"

	"parley/internal/base/wait"
	"parley/log/event"
	"parley/projections/chat"
)

// awaitFormat returns when the pool is not outdated. It raises the format once all members last ran this release.
func (a *Agent) awaitFormat(ctx context.Context) error {
	if !a.State().Outdated() {
		return nil
	}
	a.awaitsFormat.Store(true)
	defer a.awaitsFormat.Store(false)
	from := a.State().Format()
	for a.State().Outdated() {
		err := a.Return(ctx) // `pool upgrade finish` of the previous release refuses while a node counts as lost
		if members := a.memberIDs(); err == nil && len(a.State().OlderMembers(members)) == 0 {
			_, err = a.Submit(ctx, &chat.RaiseFormat{Members: members})
		}
		if err != nil {
			a.Logger.Debug("a step of the upgrade has failed; this node tries again", "error", err)
		}
		if err := wait.Moment(ctx); err != nil {
			return err
		}
	}
	a.Logger.Info("the format of the pool was raised; earlier releases cannot open its data any more",
		"from", from, "to", a.State().Format())
	return nil
}

// YieldToOlderNodes gives the leadership of an outdated pool to a voter that runs an earlier release. This node would
// refuse the commands of that voter's clients.
func (a *Agent) YieldToOlderNodes(ctx context.Context) error {
	st, seenBefore := a.State(), a.olderVoter
	a.olderVoter = ""
	if !st.Outdated() {
		return nil
	}
	older := st.OlderMembers(a.memberIDs())
	members, _ := a.Raft.Presence()
	for _, m := range members {
		if m.ID == a.Node() || !m.Answers || !m.Votes || !slices.Contains(older, m.ID) {
			continue
		}
		a.olderVoter = m.ID
		if m.ID != seenBefore { // it may have this release, and be about to record its start
			return nil
		}
		return a.Raft.Transfer(ctx, m.ID)
	}
	return nil
}

// FormatWaits says why this node serves nobody, if it has caught up with an outdated pool. Otherwise it returns "".
func (a *Agent) FormatWaits() string {
	if !a.awaitsFormat.Load() {
		return ""
	}
	st := a.State()
	older := st.OlderMembers(a.memberIDs())
	if len(older) == 0 {
		return "the pool is raising its format"
	}
	return fmt.Sprintf("the pool has data of format %s, which version %s serves only when all nodes run it. "+
		"Start that version on %s, or remove a node that is gone with `parley pool remove`: "+
		"see 'parley manual operate/upgrade-from-older-releases'", st.Format(), chat.NewestFormat(), event.And(older))
}
