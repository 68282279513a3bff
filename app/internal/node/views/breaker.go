package views

import (
	"context"
	"errors"
	"sync/atomic"
	"time"
)

// briefWait is how long a reader waits for an index that it can use while it is behind.
const briefWait = 2 * time.Second

// waitBreaker is a circuit breaker for the waits for one projection: once a wait has timed out, nobody waits until the
// projection keeps up again.
type waitBreaker struct {
	behind atomic.Bool
}

// wait calls catchUp for at most briefWait, unless the projection is known to be behind. catchUp returns when the
// projection has the events that there were at its call, or has stopped.
func (b *waitBreaker) wait(ctx context.Context, catchUp func(context.Context) error) {
	if b.behind.Load() || !timesOut(ctx, briefWait, catchUp) {
		return
	}
	if b.behind.CompareAndSwap(false, true) {
		go b.probe(catchUp)
	}
}

// probe waits in place of the readers. Its limit is shorter than theirs, so that they return to a projection that
// answers well in time.
func (b *waitBreaker) probe(catchUp func(context.Context) error) {
	for {
		if !timesOut(context.Background(), briefWait/2, catchUp) {
			b.behind.Store(false)
			return
		}
	}
}

// timesOut reports whether catchUp takes longer than limit. It does not if ctx ends first.
func timesOut(ctx context.Context, limit time.Duration, catchUp func(context.Context) error) bool {
	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	return errors.Is(catchUp(limited), context.DeadlineExceeded) && ctx.Err() == nil
}
