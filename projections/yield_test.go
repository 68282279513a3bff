package projections_test

import (
	"testing"
	"testing/synctest"
	"time"

	"parley/log/event"
	"parley/projections"
	"parley/projections/projectionstest"
)

type fixedLoad bool

func (l fixedLoad) Busy() bool { return bool(l) }

// slowSink needs 10 ms for each run.
type slowSink struct {
	projections.Sink
	at projections.Checkpoint
}

func (s *slowSink) Checkpoint() projections.Checkpoint { return s.at }
func (s *slowSink) Settled() error                     { return nil }

func (s *slowSink) Apply(run []event.Envelope) error {
	time.Sleep(10 * time.Millisecond)
	last := run[len(run)-1]
	s.at = projections.Checkpoint{Offset: last.Offset, Chain: last.Chain}
	return nil
}

func TestCatchingUpYieldsToABusyNode(t *testing.T) {
	for busy, want := range map[fixedLoad]time.Duration{false: 100 * time.Millisecond, true: 370 * time.Millisecond} {
		synctest.Test(t, func(t *testing.T) {
			l := projectionstest.NewLog(t)
			l.Add(posts(100)...)
			began := time.Now()
			options := projections.RunnerOptions{Name: "slow", MaxRun: 10, YieldTo: busy}
			runner := projections.Follow(t.Context(), l, new(slowSink), options)
			projectionstest.Wait(t, runner, 100)
			if took := time.Since(began); took != want {
				t.Errorf("busy is %v: ten runs took %v, want %v", busy, took, want)
			}
			if err := runner.Close(); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestHurriedRunnerDoesNotYield(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := projectionstest.NewLog(t)
		l.Add(posts(100)...)
		began := time.Now()
		options := projections.RunnerOptions{Name: "slow", MaxRun: 10, YieldTo: fixedLoad(true)}
		runner := projections.Follow(t.Context(), l, new(slowSink), options)
		time.Sleep(15 * time.Millisecond) // in the first pause
		defer runner.Hurry()()
		projectionstest.Wait(t, runner, 100)
		if took, want := time.Since(began), 105*time.Millisecond; took != want {
			t.Errorf("ten runs took %v, want %v", took, want)
		}
		if err := runner.Close(); err != nil {
			t.Error(err)
		}
	})
}
