package duties

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"time"

	"parley/internal/base/wait"
	"parley/log/event"
	"parley/projections/chat"
	"parley/raftnode/sequencer"
)

// Lead runs while this node leads: it decides commands, forms a new pool, and records lost nodes.
func (a *Agent) Lead(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	duties := make(chan struct{})
	go func() {
		defer close(duties)
		for {
			err := a.form(ctx)
			if err == nil {
				err = a.recordRecovery(ctx)
			}
			if err == nil {
				break
			}
			if wait.Moment(ctx) != nil {
				return
			}
			a.Logger.Warn("the first event of the pool, or the one that records its recovery, could not be written; this node tries again", "error", err)
		}
		a.watchPeers(ctx)
	}()
	if err := a.Sequencer.Lead(ctx); err != nil && ctx.Err() == nil {
		a.Logger.Warn("this node leads the pool, but cannot decide commands now", "error", err)
	}
	cancel()
	<-duties
}

// form creates the first events of a new log. If the leader is lost before it has finished, the next one does the
// rest: every command has an identity or an id of its own, so it takes effect only once.
func (a *Agent) form(ctx context.Context) error {
	if err := a.Views.Settle(ctx); err != nil {
		return err
	}
	if !a.State().Formed() {
		_, err := a.Submit(ctx, &chat.FormPool{Domain: a.Config.Domain, PoolURI: a.Config.PoolURI})
		if err != nil && !errors.Is(err, chat.ErrConflict) {
			return fmt.Errorf("form pool %s: %w", a.Config.PoolURI, err)
		}
	}
	return nil
}

// watchPeers records a node that has been silent for too long. One event ends all its sessions.
func (a *Agent) watchPeers(ctx context.Context) {
	var before map[event.NodeID]bool // silent at the last check
	for range wait.Ticks(ctx, 500*time.Millisecond) {
		st := a.State() // before the silence is measured: an incarnation that starts later was not silent
		gone := map[event.NodeID]string{}
		silent := map[event.NodeID]bool{}
		members := map[event.NodeID]bool{a.Node(): true}
		for _, m := range a.Raft.Status() {
			members[m.ID] = true
		}
		for _, id := range a.Raft.Down() {
			if silent[id] = true; before[id] { // twice in a row: after a pause of this process all nodes seem to be silent
				gone[id] = "no contact"
			}
		}
		before = silent
		if err := a.keepFormat(ctx); err != nil && ctx.Err() == nil {
			a.Logger.Warn("the format of the pool or its key for commands could not be renewed; this node tries again", "error", err)
		}
		if st.CrossingsDue(a.Raft.Now()) {
			if _, err := a.Submit(ctx, &chat.EndCrossings{}); err != nil && ctx.Err() == nil {
				a.Logger.Warn("a crossing whose time is over could not be ended; this node tries again", "error", err)
			}
		}
		for node := range st.Nodes() {
			id, reason := node.ID, gone[node.ID]
			if !members[id] {
				reason = "removed from the pool"
			}
			if !node.Alive || id == a.Node() || reason == "" {
				continue
			}
			err := a.decideHere(ctx, a.Request(&chat.LoseNode{Node: id, Incarnation: node.Incarnation, Reason: reason}))
			if err != nil && ctx.Err() == nil {
				a.Logger.Warn("the end of a lost node's sessions could not be recorded; this node tries again", "member", string(id), "error", err)
			}
		}
	}
}

// keepFormat lets the pool use format 0.3 as soon as all its members know it, and renews the key that the format needs.
// Later formats wait for `parley pool upgrade finish`.
func (a *Agent) keepFormat(ctx context.Context) error {
	var members []event.NodeID
	for _, m := range a.Raft.Status() {
		members = append(members, m.ID)
	}
	st := a.State()
	if st.MayRaiseFormat(members) {
		if _, err := a.Submit(ctx, &chat.RaiseFormat{Members: members}); err != nil {
			return err
		}
		a.Logger.Info("no node runs release 0.2 any more, so the pool now writes format 0.3; there is no way back")
	} else if !st.CommandKeyDue(a.Raft.Now()) {
		return nil
	}
	renew := new(chat.RenewCommandKey)
	_, _ = rand.Read(renew.Key[:]) // it never fails
	_, err := a.Submit(ctx, renew)
	return err
}

// decideHere submits a request that only this node may decide. After a change of the leader it must not take effect:
// the new leader may be in contact with the node that this one has lost.
func (a *Agent) decideHere(ctx context.Context, q chat.Request) error {
	done := make(chan error, 1)
	a.Sequencer.Enqueue(q, func(_ sequencer.Outcome[chat.Result], err error) { done <- err })
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// EraseLeftovers has the leader erase the topics and replacement texts that no removal has taken along: a hold covered them,
// their messages have expired, or the removal was cut short. It erases nothing while guard returns an error.
func (a *Agent) EraseLeftovers(ctx context.Context, guard func() error) {
	for range wait.Ticks(ctx, a.Config.Retention.Every) {
		if !a.Raft.IsLeader() || guard() != nil {
			continue
		}
		commands, err := a.Views.Finder.Leftovers(ctx, a.State(), "")
		for i := 0; i < len(commands) && err == nil; i++ {
			_, err = a.Submit(ctx, commands[i])
		}
		if err != nil && ctx.Err() == nil {
			a.Logger.Warn("texts of removed rooms, replaced messages or cleared profiles could not be erased; "+
				"the node tries again", "error", err)
		}
	}
}
