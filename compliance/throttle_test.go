package compliance

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"parley/internal/base/wait"
	"parley/log/event"
)

// slowSource is a log in which each read takes some work.
type slowSource struct{ Source }

func (slowSource) Read(event.Offset, int) ([]event.Envelope, error) { return nil, nil }

// While commands wait, all feeds of a node together work for a small part of the time. While none wait they slow down
// less, and in an idle pool they do not pause at all.
func TestThrottled(t *testing.T) {
	const work = 5 * time.Millisecond
	synctest.Test(t, func(t *testing.T) {
		busy, feeds := true, 3
		m := &throttled{Source: slowSource{}, busy: func() bool { return busy }, feeds: func() int { return feeds }}
		blocks := func(n int) time.Duration {
			m.begin(t.Context())
			start := time.Now()
			for range n {
				time.Sleep(work)
				if _, err := m.Read(1, 512); err != nil {
					t.Fatal(err)
				}
			}
			return time.Since(start)
		}
		if took, least := blocks(20), 20*work*wait.RestWhileBusy*3; took < least {
			t.Errorf("20 blocks on a busy node took %v, want %v at least", took, least)
		}
		time.Sleep(time.Hour) // waiting for the next cut is no work, so it needs no rest
		if took := blocks(1); took > work*(wait.RestWhileBusy*3+1) {
			t.Errorf("a block after a long wait took %v", took)
		}
		busy = false
		time.Sleep(busyFor)
		if took := blocks(20); took != 20*work {
			t.Errorf("20 blocks on a node that nobody waits for took %v, want %v", took, 20*work)
		}
		index, at, full := event.Index(0), event.Offset(0), event.Offset(1)
		m.head = func() (event.Index, event.Offset) { return index, at }
		time.Sleep(busyFor)
		if took := blocks(20); took != 20*work {
			t.Errorf("20 blocks on a pool that nobody uses took %v, want %v", took, 20*work)
		}
		m.head = func() (event.Index, event.Offset) { index++; at += full; return index, at }
		if took, want := blocks(20), 20*work*(1+usedRest*3); took != want {
			t.Errorf("20 blocks on a pool that is used took %v, want %v", took, want)
		}
		full = fullEntry
		if took, want := blocks(20), 20*work*(1+wait.RestWhileBusy*3); took != want {
			t.Errorf("20 blocks while commands wait on another node took %v, want %v", took, want)
		}
		m.head = nil
		time.Sleep(busyFor)
		wait.HoldBackgroundWork(func() {
			if took, want := blocks(2), 2*(work+100*time.Millisecond); took != want {
				t.Errorf("2 blocks while background work is held took %v, want %v", took, want)
			}
		})
		busy = true
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		m.begin(ctx)
		start := time.Now()
		time.Sleep(time.Second)
		if m.rest(); time.Since(start) != time.Second {
			t.Errorf("a feed that was stopped rested for %v", time.Since(start)-time.Second)
		}
	})
}
