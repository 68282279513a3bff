package doctor

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"time"

	"parley/app/internal/apiclient"
	"parley/app/internal/backup"
	"parley/internal/admin/adminapi"
	"parley/internal/past/walls"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// Ask asks the pool about itself.
func Ask(ctx context.Context, c *apiclient.Client) (f Facts, err error) {
	if f.Nodes, err = c.Status(ctx); err != nil {
		return f, err
	}
	before := time.Now()
	if err := c.Do(ctx, apiclient.Get(nil, "machines"), &f.Machines); err != nil && !errors.Is(err, chat.ErrNotFound) && !errors.Is(err, apiclient.ErrUnavailable) {
		return f, err // a node of an earlier version does not know the question, and one that is behind does not answer it
	}
	f.Within = time.Since(before) / 2
	f.Now = before.Add(f.Within)
	if err := c.Do(ctx, apiclient.Get(nil, "feeds"), &f.Feeds); err != nil && !errors.Is(err, apiclient.ErrUnavailable) {
		return f, err
	}
	if f.Upgrade, err = askUpgrade(ctx, c); err != nil {
		return f, err
	}
	if f.MailFeeds, err = askMailFeeds(ctx, c, f.Feeds); err != nil {
		return f, err
	}
	var self struct{ May []roles.Action } // a request that is refused would be recorded, at each run of an operator
	if err = c.Do(ctx, apiclient.Get(nil, "self"), &self); err == nil && slices.Contains(self.May, roles.WallRead) {
		err = c.Do(ctx, apiclient.Get(url.Values{"list_size": {fmt.Sprint(walls.Few)}}, "walls"), &f.Walls)
	}
	if slices.Contains(self.May, roles.PoolChange) {
		f.Resume = askResumePreview(ctx, c, f.Nodes)
	}
	if err == nil && slices.Contains(self.May, roles.HoldRead) {
		f.Compliance, err = askCompliance(ctx, c)
	}
	if err == nil && slices.Contains(self.May, roles.AdminRead) {
		f.FactorRule, err = askFactorRule(ctx, c)
	}
	if err == nil {
		f.SignIn, err = askSignIn(ctx, c, self.May)
	}
	if errors.Is(err, chat.ErrNotFound) || errors.Is(err, apiclient.ErrUnavailable) {
		return f, nil
	}
	return f, err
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
