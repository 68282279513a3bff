// Package wait lets time pass, for as long as a context lasts.
package wait

import (
	"context"
	"time"
)

// Sleep waits for d. If ctx ends before, it returns the error of ctx.
func Sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Moment waits for a time that is short compared with an election and long compared with a commit.
func Moment(ctx context.Context) error { return Sleep(ctx, 50*time.Millisecond) }

// Ticks runs the body of a loop every d until ctx ends, the first time after d. A slow body misses ticks.
func Ticks(ctx context.Context, d time.Duration) func(yield func() bool) {
	return func(yield func() bool) {
		tick := time.NewTicker(d)
		defer tick.Stop()
		for {
			select {
			case <-tick.C:
			case <-ctx.Done():
				return
			}
			if !yield() {
				return
			}
		}
	}
}

// NowAndTicks is like Ticks, and also runs the body at once.
func NowAndTicks(ctx context.Context, d time.Duration) func(yield func() bool) {
	return func(yield func() bool) {
		if yield() {
			Ticks(ctx, d)(yield)
		}
	}
}
