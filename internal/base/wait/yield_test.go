package wait

import (
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"
)

// busyNode is work that follows a log while people always wait. The times are those of synctest's clock.
type busyNode struct {
	backlog           uint64        // events at the start
	arrival, perEvent time.Duration // between two new events; the work for one

	longestWait, paused time.Duration
	lag                 uint64
}

func (n *busyNode) run(d time.Duration) {
	var yielder Yielder
	began, done := time.Now(), uint64(0)
	head := func() uint64 { return n.backlog + uint64(time.Since(began)/n.arrival) }
	for time.Since(began) < d {
		if done == head() {
			time.Sleep(n.arrival)
		}
		yielder.Resume()
		time.Sleep(n.perEvent)
		done++
		arrived := time.Duration(done-min(done, n.backlog)) * n.arrival
		n.longestWait = max(n.longestWait, time.Since(began)-arrived)
		pause := yielder.Pause(done, head(), RestWhileBusy)
		n.paused += pause
		time.Sleep(pause)
	}
	n.lag = head() - done
}

func TestYieldingKeepsNoEventWaitingBeyondItsBound(t *testing.T) {
	random := rand.New(rand.NewPCG(8, 2))
	for range 20 {
		synctest.Test(t, func(t *testing.T) {
			arrival := time.Duration(20+random.IntN(200)) * time.Millisecond
			n := busyNode{arrival: arrival, perEvent: arrival * time.Duration(20+random.IntN(70)) / 100}
			n.run(3 * time.Minute)
			if (n.longestWait - LongestYield).Abs() > 2*longestPause {
				t.Errorf("%+v: want the longest wait near %v", n, LongestYield)
			}
		})
	}
}

func TestLongBacklogYieldsOnlyWhileItShrinks(t *testing.T) {
	const backlog, arrival, duration = 100_000, 100 * time.Millisecond, 5 * time.Minute
	for _, c := range []struct {
		perEvent, leastPaused, mostPaused time.Duration
		mostLag                           uint64
	}{
		{2 * time.Millisecond, 265 * time.Second, 268 * time.Second, backlog - 13_000},
		{25 * time.Millisecond, 150 * time.Second, 160 * time.Second, backlog - 2_700},
		{200 * time.Millisecond, 10 * time.Second, LongestYield, backlog + 1_600},
	} {
		synctest.Test(t, func(t *testing.T) {
			n := busyNode{backlog: backlog, arrival: arrival, perEvent: c.perEvent}
			n.run(duration)
			if n.paused < c.leastPaused || n.paused > c.mostPaused || n.lag > c.mostLag {
				t.Errorf("paused for %v and is %d events behind, want %+v", n.paused, n.lag, c)
			}
		})
	}
}

func TestSpreadWorkPausesOnlyWithinItsTime(t *testing.T) {
	const within = 45 * time.Second
	synctest.Test(t, func(t *testing.T) {
		work := func(d time.Duration) time.Duration {
			began, step := time.Now(), SpreadOver(within, nil)
			for range d / (100 * time.Microsecond) {
				time.Sleep(100 * time.Microsecond)
				step()
			}
			return time.Since(began)
		}
		if took := work(time.Second); took < 10*time.Second {
			t.Errorf("a second of work took %v, want a tenth of a processor at most", took)
		}
		HoldBackgroundWork(func() {
			if took := work(5 * time.Second); took < within || took > within+5*time.Second {
				t.Errorf("five seconds of held work took %v", took)
			}
		})
		if took := work(9 * time.Second); took > within {
			t.Errorf("nine seconds of work took %v", took)
		}
	})
}
