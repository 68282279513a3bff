package duties

import (
	"context"
	"fmt"
	"slices"
	"time"

	"parley/internal/base/wait"
	"parley/log/event"
	"parley/projections/chat"
)

// leadsOlderNodesFor is how long a leader of an outdated pool waits for the other nodes to start with this release.
// Then it lets one of them lead, so that they can serve their clients.
const leadsOlderNodesFor = 3 * time.Second

// awaitFormat returns when the pool is not outdated. It raises the format once all members last ran this release.
func (a *Agent) awaitFormat(ctx context.Context) error {
	if !a.State().Outdated() {
		return nil
	}
	a.awaitsFormat.Store(true)
	defer a.awaitsFormat.Store(false)
	from, leadsSince := a.State().Format(), time.Now()
	for a.State().Outdated() {
		members := a.memberIDs()
		older := a.State().OlderMembers(members)
		var err error
		switch {
		case len(older) == 0:
			_, err = a.Submit(ctx, &chat.RaiseFormat{Members: members})
		case !a.IsLeader():
			leadsSince = time.Now()
		case time.Since(leadsSince) > leadsOlderNodesFor:
			err = a.handOverToOneOf(ctx, older)
			leadsSince = time.Now()
		}
		if err == nil {
			err = a.Return(ctx) // `pool upgrade finish` of the previous release refuses while a node counts as lost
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

// handOverToOneOf gives the leadership to one of some nodes, if one of them votes and answers.
func (a *Agent) handOverToOneOf(ctx context.Context, nodes []event.NodeID) error {
	members, _ := a.Raft.Presence()
	for _, m := range members {
		if m.Answers && m.Votes && slices.Contains(nodes, m.ID) {
			return a.Raft.Transfer(ctx, m.ID)
		}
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
