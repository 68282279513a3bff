package wait

import (
	"runtime"
	"testing"
	"testing/synctest"
	"time"
)

// The times are those of synctest's clock.
func TestGently(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		work := func(d time.Duration, hurry <-chan struct{}) time.Duration {
			began, step := time.Now(), Gently(hurry)
			for range d / (100 * time.Microsecond) {
				time.Sleep(100 * time.Microsecond)
				step()
			}
			return time.Since(began).Round(time.Second)
		}
		closed := make(chan struct{})
		close(closed)
		if short, long, hurried := work(time.Second, nil), work(10*time.Second, nil), work(time.Second, closed); short != 4*time.Second ||
			long > 33*time.Second || hurried != time.Second {
			t.Errorf("a second of work took %v, ten took %v, and one in a hurry %v", short, long, hurried)
		}
	})
}

func TestSlowPaceTakesAFortiethOfTheProcessors(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	for processors, want := range map[int]time.Duration{2: 20 * time.Second, 8: 5 * time.Second, 64: time.Second} {
		runtime.GOMAXPROCS(processors)
		synctest.Test(t, func(t *testing.T) {
			began, pace := time.Now(), NewSlowPace(nil, nil)
			for range 200 {
				time.Sleep(5 * time.Millisecond)
				pace.Step()
			}
			if took := time.Since(began); took != want {
				t.Errorf("with %d processors a second of work took %v, want %v", processors, took, want)
			}
		})
	}
}

func TestUrgencyEndsPausesWhileAnybodyWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var urgency Urgency
		expectPause := func(when string, want time.Duration) {
			began := time.Now()
			urgency.Pause(nil, time.Minute)
			if paused := time.Since(began); paused != want {
				t.Errorf("%s: a pause of %v, want %v", when, paused, want)
			}
		}
		expectPause("nobody waits", time.Minute)
		first := make(chan func(), 1)
		time.AfterFunc(time.Second, func() { first <- urgency.Raise() })
		expectPause("somebody begins to wait", time.Second)
		lowerSecond := urgency.Raise()
		(<-first)()
		expectPause("one of two still waits", 0)
		lowerSecond()
		expectPause("both have left", time.Minute)
	})
}

func TestHeldWorkGoesOnSoonAfterTheHold(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pace := NewGentlePace(nil, nil)
		go HoldBackgroundWork(func() { time.Sleep(250 * time.Millisecond) })
		time.Sleep(10 * time.Millisecond)
		began := time.Now()
		pace.Step()
		if paused := time.Since(began); paused != 300*time.Millisecond {
			t.Errorf("the work paused for %v in a hold of 250 ms, want 300 ms", paused)
		}
	})
}

func TestHeldWorkPausesEvenAfterItsPatience(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		step := Gently(nil)
		time.Sleep(time.Minute)
		pausesOfSteps := func() time.Duration {
			time.Sleep(5 * time.Millisecond)
			began := time.Now()
			for range 256 {
				step()
			}
			return time.Since(began)
		}
		for range 2 { // the first pause would be long in any case
			HoldBackgroundWork(func() {
				if paused := pausesOfSteps(); paused != time.Second {
					t.Errorf("held work paused for %v, want a second", paused)
				}
			})
		}
		if paused := pausesOfSteps(); paused != 0 {
			t.Errorf("afterwards it paused for %v", paused)
		}
	})
}
