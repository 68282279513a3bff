package delivery

import (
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
