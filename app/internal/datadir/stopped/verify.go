package stopped

import (
	"context"
	"fmt"

	"parley/internal/admin/adminapi"
	"parley/log"
	"parley/log/event"
	"parley/webfront/admin"
)

// Result is the result of a successful verification.
type Result struct {
	adminapi.VerifyResult
	Proven event.Offset `json:"proven,omitempty"` // set if less than last: later events may have been acknowledged
	Above  uint64       `json:"above,omitempty"`  // events after last of which one directory cannot prove that they were acknowledged
}

// Verify checks the logs of all directories, and the events from..to of the log that is shown. The result has the trees of
// the given sizes, which may include events above the last one: a checkpoint of them proves that they were committed.
func (x Extent) Verify(ctx context.Context, l *log.Log, from, to event.Offset, sizes []int64, progress func(done, total event.Offset)) (r Result, err error) {
	for _, other := range x.Others {
		if err := other.Log.Verify(ctx, 0, 0, progress); err != nil {
			return r, fmt.Errorf("%s: %w", other.Data, err)
		}
	}
	if x.Proven < x.Last {
		r.Proven = x.Proven
	}
	r.Above = x.Above
	if r.VerifyResult, err = admin.Verify(ctx, l, x.Last, from, to, progress); err != nil || len(sizes) == 0 {
		return r, err
	}
	r.Trees, err = admin.Trees(ctx, l, l.Head().Offset, sizes)
	return r, err
}
