package doctor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"sync"
	"time"

	"parley/app/internal/apiclient"
	"parley/app/internal/backup"
	"parley/internal/admin/adminapi"
	"parley/internal/past/walls"
	"parley/log/event"
	"parley/projections/chat/roles"
)

// oneByOneFor is how long questions are asked one after the other. A healthy pool answers them all in this time, and
// so needs a single connection.
const oneByOneFor = 500 * time.Millisecond

// Ask asks the pool about itself.
func Ask(ctx context.Context, c *apiclient.Client) (Facts, error) {
	return AskInSteps(ctx, c, func(string) {})
}

// AskInSteps is Ask, and calls step with what it does next.
func AskInSteps(ctx context.Context, c *apiclient.Client, step func(string)) (f Facts, err error) {
	step("looking for a node that answers")
	seen, err := c.Status(ctx)
	if err != nil {
		return f, err
	}
	step(describeAnswers(seen))
	f.Nodes = slices.Clone(seen)
	err = sideBySide(oneByOneFor,
		func() error { return f.askMachines(ctx, c) },
		func() error {
			f.Outsiders = c.Outsiders(ctx, seen)
			c.Complete(ctx, f.Nodes)
			return nil
		},
		func() error { return f.askFeeds(ctx, c) },
		func() error { return optional(c.Do(ctx, apiclient.Get(nil, "pool"), &f.Pool)) },
		func() error { return optional(c.Do(ctx, apiclient.Get(nil, "upgrade"), &f.Upgrade)) },
		func() error { return f.askWhatIsAllowed(ctx, c, seen) },
	)
	if len(tooOld(f)) > 0 { // such a pool does not answer every question
		return f, nil
	}
	if err == nil {
		f.askMissingMachines(ctx, c)
	}
	return f, err
}

func describeAnswers(nodes []adminapi.NodeStatus) string {
	silent := which(nodes, func(n adminapi.NodeStatus) bool { return n.Version == "" })
	if len(silent) == 0 {
		return "checking the pool"
	}
	return "checking the pool; no answer yet from " + event.And(silent)
}

// sideBySide runs the questions in their order. After oneByOne it starts all that are left, without waiting. It
// returns the error of the first question that has one.
func sideBySide(oneByOne time.Duration, questions ...func() error) error {
	patience, cancel := context.WithTimeout(context.Background(), oneByOne)
	defer cancel()
	errs := make([]error, len(questions))
	var wg sync.WaitGroup
	for i, ask := range questions {
		done := make(chan struct{})
		wg.Go(func() {
			defer close(done)
			errs[i] = ask()
		})
		select {
		case <-done:
		case <-patience.Done():
		}
	}
	wg.Wait()
	return cmp.Or(errs...)
}

// optional drops the error of a node that cannot answer a question now.
func optional(err error) error {
	if errors.Is(err, apiclient.ErrUnavailable) {
		return nil
	}
	return err
}

func (f *Facts) askFeeds(ctx context.Context, c *apiclient.Client) error {
	err := c.Do(ctx, apiclient.Get(nil, "feeds"), &f.Feeds)
	if err == nil {
		f.MailFeeds, err = askMailFeeds(ctx, c, f.Feeds)
	}
	if errors.Is(err, apiclient.ErrUnavailable) {
		return nil
	}
	return err
}

// askWhatIsAllowed asks the questions for which not every role has the right. A refused request would be recorded, at
// each run of an operator.
func (f *Facts) askWhatIsAllowed(ctx context.Context, c *apiclient.Client, nodes []adminapi.NodeStatus) error {
	var self struct{ May []roles.Action }
	if err := c.Do(ctx, apiclient.Get(nil, "self"), &self); err != nil {
		return optional(err)
	}
	with := func(right roles.Action, ask func() error) func() error {
		return func() error {
			if !slices.Contains(self.May, right) {
				return nil
			}
			return optional(ask())
		}
	}
	return sideBySide(oneByOneFor,
		with(roles.WallRead, func() error {
			return c.Do(ctx, apiclient.Get(url.Values{"list_size": {fmt.Sprint(walls.Few)}}, "walls"), &f.Walls)
		}),
		with(roles.PoolChange, func() error {
			f.Resume = askResumePreview(ctx, c, nodes)
			return nil
		}),
		with(roles.HoldRead, func() error {
			return c.Do(ctx, apiclient.Get(nil, "compliance-overview"), &f.Compliance)
		}),
		with(roles.AdminRead, func() error { return c.Do(ctx, apiclient.Get(nil, "second-factor"), &f.FactorRule) }),
		func() (err error) {
			f.SignIn, err = askSignIn(ctx, c, self.May)
			return err
		},
	)
}

// Timeline returns the pool's present timeline. A node that lags may still be on an earlier one.
func Timeline(nodes []adminapi.NodeStatus) (timeline uint64) {
	for _, n := range nodes {
		timeline = max(timeline, n.Timeline)
	}
	return timeline
}

// NewestBackup looks at the last file of a backup, and whether the pool can continue it: it must have the event with which it ends, and
// not have been restored from it.
func NewestBackup(ctx context.Context, c *apiclient.Client, dir string, nodes []adminapi.NodeStatus) (*Backup, error) {
	set, err := backup.OpenAt(ctx, dir)
	if err == nil {
		set.Select(Timeline(nodes))
		err = set.Gap()
	}
	if err == nil {
		if err = set.Truncated(); err != nil {
			err = fmt.Errorf("%w. Replace it with another copy, or make a new backup with `parley backup create`", err)
		}
	}
	if errors.Is(err, event.ErrCorrupt) {
		return &Backup{Dir: dir, Broken: err}, nil
	}
	if err != nil {
		return nil, err
	}
	b := &Backup{Dir: dir, OtherTimelines: len(set.OtherTimelines())}
	last := set.Last()
	if last == nil {
		b.Foreign = b.OtherTimelines > 0
		return b, nil
	}
	b.Last = last.To.At.UTC() // a copy of an old file looks new
	end := last.To.Event
	b.Current = slices.ContainsFunc(nodes, func(n adminapi.NodeStatus) bool {
		return n.State == adminapi.StateLeader && n.Committed == end
	})
	if end == 0 {
		return b, nil
	}
	hasEnd := func(n adminapi.NodeStatus) bool { return n.Committed >= end }
	if !slices.ContainsFunc(nodes, hasEnd) { // on a busy pool, a backup may have passed the status meanwhile
		if newer, err := c.Status(ctx); err == nil {
			nodes = newer
		}
	}
	if !slices.ContainsFunc(nodes, hasEnd) {
		b.Foreign = slices.ContainsFunc(nodes, func(n adminapi.NodeStatus) bool { return n.State == adminapi.StateLeader })
		if !b.Foreign {
			b.Unmatched = errors.New("the pool has no leader")
		}
		return b, nil
	}
	q := url.Values{"from": {fmt.Sprint(end)}, "to": {fmt.Sprint(end)}}
	at, err := c.Verify(ctx, q, func(_, _ event.Offset) {})
	// After an error nothing is known: the user may not verify the log, or the node that was asked is behind.
	b.Foreign, b.Unmatched = err == nil && (at.Chain != last.To.Chain || at.Restored), err
	return b, nil
}
