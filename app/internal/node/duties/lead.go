package duties

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"

	"parley/internal/base/jobs"
	"parley/internal/base/wait"
	"parley/log/event"
	"parley/projections/chat"
	"parley/raftnode/sequencer"
)

// Lead runs while this node leads: it decides commands, and forms a new pool.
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
		a.deciding.Store(true)
	}()
	if err := a.Sequencer.Lead(ctx); err != nil && ctx.Err() == nil {
		a.Logger.Warn("this node leads the pool, but cannot decide commands now", "error", err)
	}
	cancel()
	<-duties
	a.deciding.Store(false)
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

// WhileDeciding puts the runs of a leader's job off until the leader has formed the pool and recorded its recovery.
func (a *Agent) WhileDeciding(run jobs.Func) jobs.Func {
	return func(ctx context.Context) error {
		if !a.deciding.Load() {
			return jobs.ErrNotDue
		}
		return run(ctx)
	}
}

// WhileServing is WhileDeciding for a job whose commands an outdated pool refuses.
func (a *Agent) WhileServing(run jobs.Func) jobs.Func {
	return a.WhileDeciding(func(ctx context.Context) error {
		if a.State().Outdated() {
			return jobs.ErrNotDue
		}
		return run(ctx)
	})
}

// RecordLostNodes records the nodes that were removed or have been silent for too long. One event ends all sessions of
// such a node.
func (a *Agent) RecordLostNodes(ctx context.Context) error {
	st := a.State() // before the silence is measured: an incarnation that starts later was not silent
	members, silentBefore := a.memberIDs(), a.silent
	a.silent = a.Raft.Down()
	var failures []error
	for node := range st.Nodes() {
		lose := chat.LoseNode{Node: node.ID, Incarnation: node.Incarnation}
		// A node must be silent twice in a row, because after a pause of this process all nodes seem to be.
		switch {
		case !node.Alive || node.ID == a.Node():
			continue
		case !slices.Contains(members, node.ID):
			lose.Reason = "removed from the pool"
		case slices.Contains(a.silent, node.ID) && slices.Contains(silentBefore, node.ID):
			lose.Reason = "no contact"
		default:
			continue
		}
		if err := a.decideHere(ctx, a.Request(&lose)); err != nil {
			failures = append(failures, fmt.Errorf("node %s: %w", node.ID, err))
		}
	}
	return errors.Join(failures...)
}

// ForgetSilentNodes makes RecordLostNodes begin anew.
func (a *Agent) ForgetSilentNodes() { a.silent = nil }

func (a *Agent) memberIDs() (ids []event.NodeID) {
	for _, m := range a.Raft.Status() {
		ids = append(ids, m.ID)
	}
	return ids
}

// EndCrossings ends the wall crossings whose time is over.
func (a *Agent) EndCrossings(ctx context.Context) (err error) {
	if a.State().CrossingsDue(a.Raft.Now()) {
		_, err = a.Submit(ctx, &chat.EndCrossings{})
	}
	return err
}

// RenewCommandKey renews the key of the commands' ids, if that is due.
func (a *Agent) RenewCommandKey(ctx context.Context) error {
	if !a.State().CommandKeyDue(a.Raft.Now()) {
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
