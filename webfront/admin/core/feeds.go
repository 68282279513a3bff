package core

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/base/panics"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/feeds"
)

// FeedList returns all feeds with the status of their owners. If an owner does not answer in time, it returns what this
// node knows.
func (a *Server) FeedList(ctx context.Context) []adminapi.FeedStatus {
	out := slices.Clone(a.Pool.Feeds())
	for fd := range a.Pool.State().Feeds() { // those that were set a moment ago do not run yet
		if i, runs := slices.BinarySearchFunc(out, fd.Name, func(f adminapi.FeedStatus, name string) int { return strings.Compare(f.Feed, name) }); fd.Configured() && !runs {
			status := adminapi.FeedStatus{
				Feed: fd.Name, Adapter: fd.Info.Adapter, State: "starting", Owner: fd.Owner, Epoch: fd.Epoch,
				Offset: fd.Receipt, Untried: true,
			}
			if fd.Paused { // in a trial copy, no feed ever runs
				status.State, status.Reason = "paused", fd.Reason
			}
			out = slices.Insert(out, i, status)
		}
	}
	if a.FeedOps.Remote == nil {
		return out
	}
	ctx, cancel := context.WithTimeout(ctx, RemoteTimeout)
	defer cancel()
	owners := map[event.NodeID][]adminapi.FeedStatus{}
	var mu panics.PlainMutex
	var wg panics.WaitGroup
	for _, m := range a.Pool.Members() {
		knowsMore := slices.ContainsFunc(out, func(f adminapi.FeedStatus) bool {
			// Each node checks its own directories, and the leader checks the holds.
			return f.Owner == m.ID || m.State != adminapi.StateDown && f.Adapter != feeds.SyslogAdapter
		})
		if m.ID == a.Options.Node || m.HTTPS == "" || !knowsMore {
			continue
		}
		wg.Go(func() {
			ctx, cancel := a.ShortenIfSilent(ctx, m.ID)
			defer cancel()
			list, err := a.FeedOps.Remote(ctx, m)
			if err != nil {
				return
			}
			mu.Lock()
			defer mu.Unlock()
			owners[m.ID] = list
		})
	}
	wg.Wait()
	for i, f := range out {
		for _, seen := range owners[f.Owner] {
			// A node that is not the owner has no status of the feed.
			if seen.Feed == f.Feed && seen.Owner == f.Owner && seen.Epoch == f.Epoch && f.Owner != a.Options.Node {
				out[i] = seen
			}
		}
		addFindings(&out[i], &f)
		for _, node := range slices.Sorted(maps.Keys(owners)) {
			for _, seen := range owners[node] {
				addFindings(&out[i], &seen)
			}
		}
	}
	return out
}

// addFindings adds to the status of a feed what another node than its owner has checked.
func addFindings(to, seen *adminapi.FeedStatus) {
	if seen.Feed != to.Feed {
		return
	}
	to.HoldsChecked = max(to.HoldsChecked, seen.HoldsChecked)
	if to.WrongFiles == 0 && seen.WrongFiles > 0 {
		to.NoteWrongFiles(seen.WrongFiles, seen.FilesError)
	}
}

// checkArchiving refuses a compliance configuration for this pool whose feed would not work.
func (a *Server) checkArchiving(c *chat.SetCompliance, whatIf bool) error {
	now := a.Pool.State().Policies().After(&event.ComplianceSet{Scope: c.Scope, Info: c.Info}).Archiving()
	info, archives := chat.ArchivingOf(&now)
	if !archives || now != c.Info || a.FeedOps.Check == nil {
		return nil
	}
	if err := a.FeedOps.Check(chat.ArchivingFeed, &info, whatIf); err != nil {
		return chat.Refuse(chat.CodeInvalid, "cannot set the compliance configuration %s: %v", c.Scope, err)
	}
	return nil
}

// RemoteTimeout is how long to wait for the status of another node.
const RemoteTimeout = 2 * time.Second
