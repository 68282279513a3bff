package views

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestNobodyWaitsForAProjectionThatIsKnownToBeBehind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const usualDelay = 10 * time.Millisecond
		var breaker waitBreaker
		// catchesUpAt returns the wait for a projection that is behind until some time.
		catchesUpAt := func(current time.Time) func(context.Context) error {
			return func(ctx context.Context) error {
				select {
				case <-time.After(max(time.Until(current), usualDelay)):
					return nil
				case <-ctx.Done():
					return ctx.Err()
				}
			}
		}
		for round := range 2 {
			current := time.Now().Add(time.Minute)
			expectWait := func(ctx context.Context, what string, want time.Duration) {
				t.Helper()
				began := time.Now()
				breaker.wait(ctx, catchesUpAt(current))
				if waited := time.Since(began); waited != want {
					t.Errorf("round %d: %s waited %v, want %v", round, what, waited, want)
				}
			}
			hurried, cancel := context.WithTimeout(t.Context(), time.Millisecond)
			expectWait(hurried, "a reader who gives up early", time.Millisecond)
			cancel()
			expectWait(t.Context(), "the first reader with time", briefWait)
			for range 10 {
				expectWait(t.Context(), "a later reader", 0)
				time.Sleep(5 * time.Second)
			}
			time.Sleep(time.Until(current) + time.Second)
			expectWait(t.Context(), "a reader after the projection has caught up", usualDelay)
		}
	})
}
