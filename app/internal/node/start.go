package node

import (
	"cmp"
	"context"
	"errors"

	"parley/app/internal/node/views"
)

// start makes the node ready: it waits for a leader, starts a new incarnation, accepts clients, and begins the work in the
// background.
func (n *Node) start(ctx context.Context) error {
	if n.views.HasWrongCopies() { // first, because this node may have to decide on its own start
		n.views.FinishCopies(ctx, func() {})
	}
	copier := views.Copier{Views: n.views, Search: n.views.Search, Log: n.log, State: n.views.State,
		Client: n.nodes.Client, Ahead: views.CopyFrom, Logger: n.logger}
	stopCopying := copier.WhileStarting(ctx, n.members.Sources)
	err := n.agent.Start(ctx)
	stopCopying()
	if err != nil {
		return err
	}
	if err := n.confirmTrial(); err != nil {
		return err
	}
	if err := n.compareDestinations(ctx); err != nil {
		return err
	}
	if !n.awaitFence(ctx, false) { // the node may have learned of a recovery since its leader answered
		return ctx.Err()
	}
	n.current.Store(true)
	if err := n.agent.MakeDemo(ctx); err != nil {
		return err
	}
	n.drift.Record(ctx)
	n.logLockouts()
	n.wg.Go(func() { n.views.Watch(ctx, n.fail) })
	if err := n.openService(); err != nil {
		return err
	}
	n.vital(func(ctx context.Context) error {
		copier.WhenReady(ctx, n.members.Others())
		return n.finishCopies(ctx)
	})
	n.registry.MustRegister(n.backups.Collectors()...)
	n.listDuties()
	n.StartJobs(n.jobTable()...)
	close(n.ready)
	return nil
}

// copyObjection returns why other nodes must not copy the projections of this one.
func (n *Node) copyObjection() error {
	if !n.current.Load() {
		return errors.New("it is still starting")
	}
	return cmp.Or(n.whyStranded(), n.leftOutObjection(), n.Err(), n.members.Halted(), n.comparer.Differing())
}

// background does work until the node stops.
func (n *Node) background(work func(context.Context)) { n.wg.Go(func() { work(n.run) }) }

// vital is background for work whose error ends the node.
func (n *Node) vital(work func(context.Context) error) {
	n.wg.Go(func() { _ = n.failOn(n.run, work(n.run)) })
}

// failOn ends the node if err is not nil, unless the work was told to stop. It returns err.
func (n *Node) failOn(ctx context.Context, err error) error {
	if err != nil && ctx.Err() == nil {
		n.fail(err)
	}
	return err
}
