package projections_test

import (
	"testing"
	"testing/synctest"
	"time"

	"parley/internal/base/wait"
	"parley/log/event"
	"parley/projections"
	"parley/projections/projectionstest"
)

type fixedLoad bool

func (l fixedLoad) Busy() bool { return bool(l) }

// slowSink needs 10 ms for each run.
type slowSink struct {
	projections.Sink
	at    projections.Checkpoint
	pause func() // may be nil
}

func (s *slowSink) Checkpoint() projections.Checkpoint { return s.at }
func (s *slowSink) Settled() error                     { return nil }

func (s *slowSink) Apply(run []event.Envelope) error {
	time.Sleep(10 * time.Millisecond)
	if s.pause != nil {
		s.pause()
	}
	last := run[len(run)-1]
	s.at = projections.Checkpoint{Offset: last.Offset, Chain: last.Chain}
	return nil
}

// followSlowly starts a runner that has ten runs to apply.
func followSlowly(t *testing.T, busy fixedLoad) *projections.Runner {
	l := projectionstest.NewLog(t)
	l.Add(posts(100)...)
	return follow(t, l, new(slowSink), projections.RunnerOptions{Name: "slow", MaxRun: 10, YieldTo: busy})
}

func TestCatchingUpYieldsToABusyNode(t *testing.T) {
	for busy, want := range map[fixedLoad]event.Offset{false: 100, true: 30} {
		synctest.Test(t, func(t *testing.T) {
			runner := followSlowly(t, busy)
			time.Sleep(200 * time.Millisecond)
			if runner.Offset() != want || runner.Yielding() != bool(busy) {
				t.Errorf("busy %v: at event %d, want %d; yielding %v", busy, runner.Offset(), want, runner.Yielding())
			}
			time.Sleep(time.Second + wait.LongestYield)
			if runner.Lag() > 0 || runner.Yielding() {
				t.Errorf("busy is %v: in the end %d events behind; yielding: %v", busy, runner.Lag(), runner.Yielding())
			}
		})
	}
}

func TestAwaitedRunnerDoesNotYield(t *testing.T) {
	for name, await := range map[string]func(*testing.T, *projections.Runner){
		"Hurry":   func(t *testing.T, r *projections.Runner) { t.Cleanup(r.Hurry()) },
		"WaitFor": func(t *testing.T, r *projections.Runner) { go projectionstest.Wait(t, r, 100) },
	} {
		synctest.Test(t, func(t *testing.T) {
			runner := followSlowly(t, true)
			time.Sleep(15 * time.Millisecond) // in the first pause
			await(t, runner)
			time.Sleep(91 * time.Millisecond)
			if runner.Lag() > 0 {
				t.Errorf("after %s the runner is %d events behind", name, runner.Lag())
			}
		})
	}
}

func TestYieldingDoesNotExcuseALongBacklog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := projectionstest.NewLog(t)
		for range 5 {
			l.Add(posts(100)...)
		}
		runner := follow(t, l, new(slowSink), projections.RunnerOptions{MaxRun: 1, YieldTo: fixedLoad(true)})
		time.Sleep(2*wait.LongestYield + time.Second)
		if runner.Lag() == 0 || runner.Yielding() {
			t.Errorf("%d events behind; yielding: %v", runner.Lag(), runner.Yielding())
		}
	})
}

func TestLongRunPausesOnAQuietNodeUnlessItIsBehind(t *testing.T) {
	for entries, pauses := range map[int]bool{1: true, 250: false} {
		synctest.Test(t, func(t *testing.T) {
			l, sink := projectionstest.NewLog(t), new(slowSink)
			runner := follow(t, l, sink, projections.RunnerOptions{})
			sink.pause = runner.YieldTo(fixedLoad(false))
			synctest.Wait()
			for range entries {
				l.Add(posts(100)...)
			}
			time.Sleep(15 * time.Millisecond)
			if (runner.Offset() == 0) != pauses {
				t.Errorf("with %d entries the runner is at event %d", entries, runner.Offset())
			}
		})
	}
}
