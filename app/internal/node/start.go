package node

import (
	"cmp"
	"context"
	"errors"

	"parley/app/internal/datadir"
	"parley/app/internal/node/views"
	"parley/compliance/retention"
	"parley/internal/past/recipients"
	"parley/internal/rules/chatcmd"
	"parley/log"
	"parley/log/eraser"
	"parley/log/event"
	"parley/log/scrub"
	"parley/projections/chat/holds"
)

// start makes the node ready: it waits for a leader, starts a new incarnation, accepts clients, and begins the work in the
// background.
func (n *Node) start(ctx context.Context) error {
	n.background(n.views.ReportProgress)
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
	if err := n.compareDestinations(ctx); err != nil {
		return err
	}
	n.background(n.watchRollbacks)
	n.background(n.compareLateDestinations)
	n.current.Store(true)
	if err := n.agent.MakeDemo(ctx); err != nil {
		return err
	}
	n.drift.Record(ctx)
	n.background(n.drift.Run)
	n.vital(n.agent.Return)
	n.wg.Go(func() { n.views.Watch(ctx, n.fail) })
	if err := n.openService(); err != nil {
		return err
	}
	n.wg.Go(func() {
		if err := n.archives.Feeds.Run(ctx); err != nil && ctx.Err() == nil {
			n.logger.Error("this node delivers nothing to archives any more; restart it", keyError, err)
		}
	})
	n.background(n.archives.Watch)
	n.background(n.archives.WatchBuckets)
	n.background(func(ctx context.Context) { n.archives.KeepHolds(ctx, n.deletion.Check) })
	n.vital(func(ctx context.Context) error {
		copier.WhenReady(ctx, n.members.Others())
		return n.finishCopies(ctx)
	})
	n.vital(n.erase)
	n.background(func(ctx context.Context) { n.agent.EraseLeftovers(ctx, n.deletion.Check) })
	n.background(n.agent.WatchClock)
	n.background(func(ctx context.Context) { n.agent.KeepIndex(ctx, n.comparer.ConfirmsIndex) })
	n.background(n.directories.Run)
	n.background(n.closeReviewPeriods)
	n.background(func(ctx context.Context) { n.growth.Watch(ctx, n.cfg.Data, n.kept, n.logger) })
	n.background(n.agent.PauseAfterUpgrade)
	n.wg.Go(func() { n.files.Keep(ctx, n.agent, n.archives.Delivered) })
	n.wg.Go(func() { n.members.HearOfGuesses(ctx, n.nodes, &n.guard) })
	if n.acme != nil {
		n.background(n.acme.Run)
	}
	n.registry.MustRegister(n.backups.Collectors()...)
	if n.backups != nil {
		n.background(n.backups.Run)
	}
	n.completeHolds()
	n.retain()
	n.scrub()
	n.jobs.Start(ctx, n.jobTable()...)
	close(n.ready)
	return nil
}

// copyObjection returns why other nodes must not copy the projections of this one.
func (n *Node) copyObjection() error {
	if !n.current.Load() {
		return errors.New("it is still starting")
	}
	return cmp.Or(n.whyStranded(), n.Err(), n.members.Halted(), n.comparer.Differing())
}

// background does work until the node stops.
func (n *Node) background(work func(context.Context)) { n.wg.Go(func() { work(n.run) }) }

// vital is background for work whose error ends the node.
func (n *Node) vital(work func(context.Context) error) {
	n.wg.Go(func() {
		if err := work(n.run); err != nil && n.run.Err() == nil {
			n.fail(err)
		}
	})
}

// erase erases the text of removed messages. It waits until every feed has delivered the message, because archives
// must get the text.
func (n *Node) erase(ctx context.Context) error {
	err := eraser.Run(ctx, eraser.Config{
		Log: n.archives.ErasableLog(), Logger: n.logger, Limit: n.erasableUpTo, Gather: n.timing.eraseGather,
		Copies: n.views.Purges(),
	})
	if errors.Is(err, log.ErrRemoval) {
		// The reason would be the same on every node and after every start, so the node must not end.
		n.logger.Error("this node does not erase the texts of removed messages any more", keyError, err)
		return nil
	}
	return err
}

// retain purges expired messages while this node leads.
func (n *Node) retain() {
	m := retention.NewMetrics(n.views.State)
	n.registry.MustRegister(m.Collectors()...)
	n.wg.Go(func() {
		retention.Run(n.run, retention.Config{Pool: n.agent, History: n.views.History, Slowest: n.purgeableUpTo,
			Every: n.cfg.Retention.Every, Now: n.raft.Now, Metrics: m, Logger: n.logger, Guard: n.deletion.Check,
			ResolveHolds: n.resolveHolds, Unlogged: n.views.Finder.VisitUnlogged, Reviewed: n.views.ReviewedUpTo})
	})
}

// resolveHolds records what the custodians of holds with rooms received: for new custodians at once, and otherwise once
// a day, because messages expire at midnight.
func (n *Node) resolveHolds(ctx context.Context, now event.Time) error {
	s := n.views.State()
	due := func(r holds.Resolution) bool { return r.At/holds.Day != now/holds.Day || !s.Holds().IsResolved(r.Hold) }
	submit := func(c *chatcmd.ResolveHold) (event.Offset, error) {
		out, err := n.agent.Submit(ctx, c)
		return out.Offset, err
	}
	finder := recipients.Finder{Log: n.log, Index: n.views.Postings.Rows, Base: n.views.Snapshots.GentlyBefore}
	return finder.ResolveHolds(ctx, s, recipients.HoldsWithRooms(s, due), s.Offset(), submit)
}

// scrub starts the search for damage: in the log, and by comparison with the other nodes.
func (n *Node) scrub() {
	if every := n.cfg.Scrub.Every; every > 0 {
		m := scrub.NewMetrics()
		n.registry.MustRegister(m.Collectors()...)
		n.vital(func(ctx context.Context) error {
			return datadir.Damaged(n.cfg.Data, scrub.Run(ctx, scrub.Config{Log: n.log, Every: every, Metrics: m, Logger: n.logger}))
		})
	}
	if every := n.cfg.Scrub.CompareEvery; every > 0 {
		n.vital(func(ctx context.Context) error { return n.comparer.Run(ctx, every, n.registry) })
	}
}
