package duties

import (
	"context"
	"errors"
	"fmt"
	"net"

	"parley/app/internal/demo"
	"parley/internal/base/wait"
	"parley/internal/version"
	"parley/log/event"
	"parley/projections/chat"
)

// Start starts a new incarnation of this node, and returns when the node's own state has that event. Then it has
// everything that was committed before. In an outdated pool, Start also waits until the format is raised.
func (a *Agent) Start(ctx context.Context) error {
	o, err := a.announce(ctx)
	if err != nil {
		return err
	}
	if err := a.Views.CatchUp(ctx, o); err != nil {
		return err
	}
	if err := a.awaitFormat(ctx); err != nil {
		return err
	}
	if err := a.Views.RecordFormat(); err != nil {
		return fmt.Errorf("record the format of the pool in the log: %w", err)
	}
	if err := a.RenewCommandKey(ctx); err != nil { // the leader tries it too, but the first clients would be quicker
		a.Logger.Debug("the command key was not renewed at the start", "error", err)
	}
	return nil
}

// announce starts a new incarnation of this node. It tries until there is a leader, and first waits until the pool is
// formed. That is the first event of the log, which this node gets as soon as it has contact to the leader.
func (a *Agent) announce(ctx context.Context) (event.Offset, error) {
	for ; ctx.Err() == nil; _ = wait.Moment(ctx) {
		if !a.State().Formed() {
			continue
		}
		// This must not depend on who leads, because this node may be the only one that knows of the recovery.
		if err := a.recordRecovery(ctx); errors.Is(err, chat.ErrUnavailable) {
			continue
		} else if err != nil && ctx.Err() == nil {
			a.Logger.Error("the recovery of the pool could not be recorded in its log", "error", err)
		}
		out, err := a.Submit(ctx, &chat.StartNode{Version: version.Number})
		switch {
		case err == nil:
			return out.Offset, nil
		case ctx.Err() != nil:
			return 0, ctx.Err()
		case !errors.Is(err, chat.ErrUnavailable):
			return 0, fmt.Errorf("record the start of %s: %w", a.Node(), err)
		}
	}
	return 0, ctx.Err()
}

// Return starts a new incarnation if the pool has declared this node lost. In that case the sessions were ended and the
// front has closed the connections of the clients, which sign in again.
func (a *Agent) Return(ctx context.Context) (err error) {
	if st, ok := a.State().Node(a.Node()); ok && !st.Alive {
		a.Logger.Warn("the pool had recorded this node as lost, and ended its sessions; the node takes part again")
		_, err = a.announce(ctx)
	}
	return err
}

// recordRecovery submits the event that records how the pool was recovered, if this node has one to record.
func (a *Agent) recordRecovery(ctx context.Context) error {
	a.recovering.Lock()
	defer a.recovering.Unlock()
	r, err := a.Raft.Recovery()
	if r == nil || err != nil {
		return err
	}
	if _, err := a.Submit(ctx, &chat.RecordRecovery{Recovery: *r}); err != nil {
		return fmt.Errorf("record the recovery of the pool: %w", err)
	}
	a.Logger.Warn("the pool was recovered without a majority of its voters", "kept", r.Kept, "lost", r.Lost,
		"missing_after", r.After)
	return a.Raft.Recovered()
}

// MakeDemo creates the demo directory of a new pool. Every node does it before it is ready, so that a ready node has
// the rooms. The commands have an identity, so they take effect only once.
func (a *Agent) MakeDemo(ctx context.Context) error {
	if !a.Config.Demo || a.State().Offset() > demoWithin {
		return nil
	}
	secret := func(user event.Principal, realm, password string) event.Secret {
		return a.Vault.Secret(user, realm, password, a.Config.SIP.DigestMD5)
	}
	submit := func(r chat.Request) error {
		_, err := a.Do(ctx, r)
		for errors.Is(err, chat.ErrUnavailable) { // the leader changed
			if err := wait.Moment(ctx); err != nil {
				return err
			}
			_, err = a.Do(ctx, r)
		}
		return err
	}
	leftOut := func(f *chat.Refusal) { a.Logger.Warn("one of the demo users and rooms was not created", "error", f) }
	requests := demo.Requests(a.Config.Domain, secret)
	if a.Config.DemoAdmins {
		requests = append(requests, demo.Admins(a.Config.Domain, secret)...)
		if _, port, err := net.SplitHostPort(a.Config.Listen.Ops); err == nil { // the listener may be turned off
			requests = append(requests, demo.AddIn(a.Config.Domain, port))
		}
	}
	if err := demo.Create(requests, submit, leftOut); err != nil {
		return fmt.Errorf("create the demo users and rooms: %w", err)
	}
	return nil
}

// demoWithin is the last offset at which the demo directory is created. It belongs to a new pool only: later a demo
// room that an administrator has removed must not return. It needs fewer than twenty events, and some node starts may
// come between them.
const demoWithin event.Offset = 64
