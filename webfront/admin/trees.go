package admin

import (
	"context"
	"fmt"
	"slices"
	"time"

	"parley/compliance/proof"
	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
)

// reachWithin is how long a node waits for events that a checkpoint says exist.
const reachWithin = 5 * time.Second

// Trees returns a tree for each size, computed from the events of a log that ends at head. It is also used for stopped
// directories.
func Trees(ctx context.Context, l core.Log, head event.Offset, sizes []int64) ([]adminapi.Tree, error) {
	sizes = slices.Compact(slices.Sorted(slices.Values(sizes)))
	out := make([]adminapi.Tree, 0, len(sizes))
	var f proof.Frontier
	for _, size := range sizes {
		if uint64(size) > uint64(head) {
			out = append(out, adminapi.Tree{Size: size})
			continue
		}
		for f.Size() < size {
			if err := ctx.Err(); err != nil {
				return nil, err
			}
			from := event.Offset(f.Size()) + 1
			run, err := l.Read(from, int(min(size-f.Size(), pageEvents)))
			if err != nil {
				return nil, fmt.Errorf("read events from %d: %w", from, err)
			}
			if len(run) == 0 {
				return nil, fmt.Errorf("event %d is missing at the end of the log: %w", from, event.ErrCorrupt)
			}
			for i := range run {
				f.Append(run[i].RecordHash())
			}
		}
		out = append(out, adminapi.Tree{Size: size, Root: f.Root().String()})
	}
	return out, nil
}

// pageEvents is the number of events in one read.
const pageEvents = 512

// reach waits until this node has the event at an offset. It returns an error only if another node has the event, so that
// a slow node is not taken for one whose log was put back.
func (a *API) reach(ctx context.Context, at event.Offset) error {
	wait, cancel := context.WithTimeout(ctx, reachWithin)
	defer cancel()
	if a.Log.WaitFor(wait, at) == nil {
		return nil
	}
	for _, n := range a.statuses(ctx) {
		if n.Node != a.Options.Node && n.Committed >= at {
			return chat.Refuse(chat.CodeUnavailable, "this node does not have event %d yet, but %s has: try again, or ask that node", at, n.Node)
		}
	}
	return ctx.Err()
}
