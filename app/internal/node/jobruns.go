package node

import (
	"context"
	"errors"

	"parley/app/internal/datadir"
	"parley/compliance/retention"
	"parley/internal/base/jobs"
	"parley/internal/base/shortage"
	"parley/internal/past/recipients"
	"parley/internal/rules/chatcmd"
	"parley/internal/views/erasure/traces"
	"parley/log"
	"parley/log/eraser"
	"parley/log/event"
	"parley/log/scrub"
	"parley/projections/chat"
)

// These functions connect the rows of jobs.go with the parts that do the work.

// erase erases the text of removed messages. It waits until every feed has delivered the message, because archives
// must get the text.
func (n *Node) erase(ctx context.Context) error {
	err := eraser.Run(ctx, eraser.Config{
		Log: n.archives.ErasableLog(), Logger: n.logger, Limit: n.erasableUpTo, Gather: n.timing.eraseGather,
		Copies: n.views.Purges(),
	})
	if errors.Is(err, log.ErrRemoval) {
		return err // the reason would be the same on every node and after every start, so the node must not end
	}
	return n.failOn(ctx, err)
}

// erasureExecutor returns an executor that asks the deletion guard before each command: a run can take minutes.
func (n *Node) erasureExecutor() *traces.Executor {
	submit := func(ctx context.Context, c chat.Command) error {
		if err := n.deletion.Check(); err != nil && traces.Deletes(c) {
			return err
		}
		_, err := n.agent.Submit(ctx, c)
		return err
	}
	return &traces.Executor{Finder: n.views.Finder, State: n.views.State, Submit: submit}
}

// retentionJob returns the job that purges expired messages.
func (n *Node) retentionJob() jobs.Job {
	m := retention.NewMetrics(n.views.State)
	n.registry.MustRegister(m.Collectors()...)
	return retention.Job(retention.Config{Pool: n.agent, History: n.views.History, Slowest: n.purgeableUpTo,
		Every: n.cfg.Retention.Every, Now: n.raft.Now, Metrics: m, Logger: n.logger, Guard: n.deletion.Check,
		ResolveHolds: n.resolveHolds, Unlogged: n.views.Finder.VisitUnlogged, Reviewed: n.views.ReviewedUpTo,
		KeptVersions: n.views.Finder.KeptVersions, Violations: n.views.Finder.ViolationsAfter})
}

// resolveHolds records what the custodians of holds with rooms received, where that may let the pool delete something.
func (n *Node) resolveHolds(ctx context.Context, now event.Time) error {
	s := n.views.State()
	submit := func(c *chatcmd.ResolveHold) (event.Offset, error) {
		out, err := n.agent.Submit(ctx, c)
		return out.Offset, err
	}
	finder := recipients.Finder{Log: n.log, Index: n.views.Postings.Rows, Base: n.views.Snapshots.GentlyBefore}
	due, err := finder.HoldsToResolve(ctx, s, now)
	if err != nil {
		return err
	}
	return finder.ResolveHolds(ctx, s, due, s.Offset(), submit)
}

// scrubLog returns a job's function that searches the log for damage. Damage ends the node.
func (n *Node) scrubLog() jobs.Func {
	c := scrub.Config{Log: n.log, Every: n.cfg.Scrub.Every, Metrics: scrub.NewMetrics(), Logger: n.logger}
	n.registry.MustRegister(c.Metrics.Collectors()...)
	return func(ctx context.Context) error {
		err := scrub.Pass(ctx, c)
		if shortage.Is(err) {
			return err
		}
		return n.failOn(ctx, datadir.Damaged(n.cfg.Data, err))
	}
}

func (n *Node) compareNodes(ctx context.Context) error {
	_ = n.failOn(ctx, n.comparer.Run(ctx, n.cfg.Scrub.CompareEvery, n.registry))
	<-ctx.Done() // a node in quarantine is not compared again
	return nil
}

func (n *Node) returnToPool(ctx context.Context) error { return n.failOn(ctx, n.agent.Return(ctx)) }

func (n *Node) commitIndexRoot(ctx context.Context) error {
	return n.agent.CommitDueRoot(ctx, n.comparer.ConfirmsIndex)
}

func (n *Node) writeSnapshots(ctx context.Context) error {
	n.views.Snapshots.RunYielding(ctx, n.admission.Busy)
	return nil
}

func (n *Node) measureDisk(context.Context) error {
	if n.kept() != nil {
		return jobs.ErrNotDue // the directory is no longer this node's
	}
	return n.growth.Measure(n.cfg.Data, n.logger)
}
