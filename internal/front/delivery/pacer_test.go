package delivery

import (
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// The times are those of synctest's clock.
func TestUpdatesWaitForTheirWindow(t *testing.T) {
	for _, c := range []struct {
		people  int
		busy    bool
		longest time.Duration
	}{{1, false, Window}, {800, false, Window + 10*time.Second}, {200, true, Window + 10*time.Second}} {
		people, longest := c.people, c.longest
		synctest.Test(t, func(t *testing.T) {
			began, sent := time.Now(), make(chan time.Duration, 2*people)
			pacer := NewPacer(Window, func() bool { return c.busy }, func(int) { sent <- time.Since(began) })
			for i := range 2 * people {
				pacer.Add(i % people)
			}
			time.Sleep(time.Minute)
			if len(sent) != people {
				t.Fatalf("%d updates for %d people", len(sent), people)
			}
			var last time.Duration
			for range people {
				if last = <-sent; last < Window {
					t.Fatalf("an update after %v", last)
				}
			}
			if last > longest || last < longest-tick {
				t.Errorf("the last of %d updates came after %v, want %v", people, last, longest)
			}
		})
	}
}

func TestOnlyRareChangesAreQuiet(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pacer := NewPacer(Window, func() bool { return false }, func(int) {})
		for i := range 100 {
			if quiet := pacer.NoteChange(); quiet != (i < quietChanges) {
				t.Fatalf("change %d of a steady stream: quiet is %v", i, quiet)
			}
			time.Sleep(Window / 10)
		}
		time.Sleep(Window)
		if !pacer.NoteChange() {
			t.Error("after a window without changes, the pool is not quiet")
		}
	})
}

// No timer is late on synctest's clock. So this test makes the only processor scarce, and counts the updates of ticks.
func TestLatePacerSendsFewerUpdates(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	var ended atomic.Bool
	var spinners sync.WaitGroup
	defer spinners.Wait()
	defer ended.Store(true)
	for range 3 {
		spinners.Go(func() {
			for !ended.Load() { // Go lets it run for 10 ms at a time, which is more than lateAfter
			}
		})
	}

	const people = 20 * updatesPerTick
	allAdded, stillWaiting := make(chan struct{}), make(chan int, people)
	neverBusy := func() bool {
		<-allAdded
		return false
	}
	var pacer *Pacer[int]
	pacer = NewPacer(0, neverBusy, func(int) {
		pacer.mu.Lock()
		defer pacer.mu.Unlock()
		stillWaiting <- len(pacer.queue)
	})
	for person := range people {
		pacer.Add(person)
	}
	close(allAdded)
	for range people {
		if <-stillWaiting%updatesPerTick != 0 { // a tick was not full
			return
		}
	}
	t.Errorf("each tick sent %d updates, although the pacer had to wait for the processor", updatesPerTick)
}
