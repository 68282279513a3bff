package jobs

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"parley/internal/base/panics"
)

var errRefused = errors.New("the relay refuses")

// pass lets simulated time pass.
func pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func wantState(t *testing.T, r *Runner, want State) Status {
	t.Helper()
	synctest.Wait()
	status := r.Statuses()[0]
	if problem := r.Problem(DefaultCheck); status.State != want || (problem != nil) != (want == Failing) {
		t.Fatalf("the job is %s with the problem %v, want %s", status.State, problem, want)
	}
	return status
}

func untilEnd(ctx context.Context) error {
	<-ctx.Done()
	return ctx.Err()
}

func TestPauses(t *testing.T) {
	const s = time.Second
	for _, c := range []struct {
		job        Job
		failures   int
		took, want time.Duration
	}{
		{Job{Every: 5 * s}, 0, 2 * s, 3 * s},
		{Job{Every: 5 * s}, 0, 7 * s, 0},
		{Job{Every: 5 * s, Rest: 10}, 0, 2 * s, 20 * s},
		{Job{Every: s}, 3, 0, 4 * s},
		{Job{Every: s}, 1000, 0, 10 * s},
		{Job{Every: 24 * time.Hour, Retry: time.Minute}, 1, 0, time.Minute},
		{Job{Every: 24 * time.Hour, Retry: time.Minute}, 1000, 0, time.Hour},
	} {
		if got := c.job.pause(c.took, c.failures); got != c.want {
			t.Errorf("%+v: the pause is %v", c, got)
		}
	}
}

func TestJobFailsUntilItSucceeds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		results := []error{errRefused, errRefused, errRefused, ErrNotDue, nil}
		r := new(Runner)
		r.Start(t.Context(), Job{Name: "mail", Every: time.Minute, Run: func(context.Context) (err error) {
			err, results = results[0], results[1:]
			return err
		}})
		pass(time.Second)
		wantState(t, r, Waiting)
		pass(30 * time.Second)
		if status := wantState(t, r, Failing); !status.LastSuccess.IsZero() || status.Failures != 3 {
			t.Errorf("after three failures: %+v", status)
		}
		pass(time.Minute)
		if status := wantState(t, r, Waiting); status.LastSuccess.IsZero() || !errors.Is(status.LastError, errRefused) {
			t.Errorf("after the success: %+v", status)
		}
	})
}

func TestRunsOfTwoLeadershipsDoNotOverlap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var leads atomic.Bool
		steps := make(chan string, 10)
		r := &Runner{Leads: leads.Load}
		elect := func(elected bool) {
			leads.Store(elected)
			r.LeaderChanged()
		}
		job := Job{Name: "renew", Every: time.Second, LeaderOnly: true, Reset: func() { steps <- "reset" },
			Run: func(ctx context.Context) error {
				steps <- "request"
				<-ctx.Done()
				if sleep(BeyondLeadership(ctx), time.Minute, nil) {
					steps <- "store"
				}
				return ctx.Err()
			}}
		r.Start(t.Context(), job, job)
		wantState(t, r, NotLeader)
		elect(true)
		wantState(t, r, Running)
		elect(false)
		elect(true)
		pass(2 * time.Minute)
		var got []string
		for len(steps) > 0 {
			got = append(got, <-steps)
		}
		status := wantState(t, r, Running)
		if !slices.Equal(got, []string{"request", "store", "reset", "request"}) || status.Failures != 0 {
			t.Errorf("the steps are %v, with %d failures", got, status.Failures)
		}
	})
}

func TestPausedDeletionAndTrialHoldJobsBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var resumed atomic.Bool
		r := &Runner{Trial: true, MayDelete: func() error {
			if resumed.Load() {
				return nil
			}
			return errRefused
		}}
		r.Start(t.Context(),
			Job{Name: "a", Every: time.Hour, Deletes: true, Run: untilEnd},
			Job{Name: "b", Every: time.Hour, Deletes: true, RunsWhilePaused: true, Run: untilEnd},
			Job{Name: "c", Every: time.Hour, Outside: true, Run: untilEnd, Problem: func() error { return errRefused }})
		wantState(t, r, Paused)
		if all := r.Statuses(); all[1].State != Running || all[2].State != OffInTrial {
			t.Errorf("the jobs are %+v", all)
		}
		resumed.Store(true)
		pass(pollEvery)
		wantState(t, r, Running)
	})
}

func TestHangingSubjectStopsNoOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var subjects atomic.Pointer[[]string]
		subjects.Store(&[]string{"hung", "working"})
		r := new(Runner)
		r.Start(t.Context(), Job{Name: "watch", Every: time.Second, HangsAfter: time.Minute,
			Subjects: func() []string { return *subjects.Load() },
			RunFor: func(subject string) Func {
				if subject == "hung" {
					return untilEnd
				}
				return Infallible(func() {})
			}})
		pass(2 * time.Minute)
		wantState(t, r, Failing)
		text, working := r.Problem(DefaultCheck).Error(), r.Statuses()[1]
		if !strings.Contains(text, "watch (hung)") || !working.LastSuccess.Equal(time.Now()) {
			t.Errorf("the problem is %q, and the other subject %+v", text, working)
		}
		subjects.Store(&[]string{"working"})
		pass(pollEvery)
		wantState(t, r, Waiting)
	})
}

func TestContinuousJobIsStartedAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, starts := new(Runner), 0
		r.Start(t.Context(), Job{Name: "erasure", Run: func(ctx context.Context) error {
			starts++
			if starts <= failingFrom {
				return errRefused
			}
			return untilEnd(ctx)
		}})
		pass(time.Minute)
		wantState(t, r, Failing)
		pass(time.Hour)
		wantState(t, r, Running)
	})
}

func TestConfidentialErrorIsOnlyLogged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		r := &Runner{Logger: slog.New(slog.NewTextHandler(&log, nil))}
		r.Start(t.Context(), Job{Name: "holds", Every: time.Second, Confidential: true,
			Run: func(context.Context) error { return errors.New("legal hold Merger") }})
		pass(time.Minute)
		shown := wantState(t, r, Failing).LastError.Error()
		if strings.Contains(shown, "Merger") || strings.Count(log.String(), "Merger") != 1 {
			t.Errorf("the status has %q, and the server log %q", shown, &log)
		}
	})
}

func TestLastingProblemIsOneFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, began := new(Runner), time.Now()
		r.Start(t.Context(), Job{Name: "push", Every: time.Second, Run: Infallible(func() {}),
			Problem: func() error { return errRefused }})
		pass(time.Minute)
		if s := wantState(t, r, Failing); s.Failures != 1 || !s.LastFailure.Equal(began) || !s.LastSuccess.IsZero() {
			t.Errorf("the status is %+v", s)
		}
	})
}

func TestEndedObjectionLeavesNoError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var resumed atomic.Bool
		objection := func() error {
			if resumed.Load() {
				return nil
			}
			return errRefused
		}
		r := new(Runner)
		r.Start(t.Context(), Job{Name: "mail", Every: time.Second, Objection: objection,
			Run: func(context.Context) error { return ErrNotDue }})
		pass(time.Minute)
		if s := wantState(t, r, Failing); !errors.Is(s.LastError, errRefused) {
			t.Errorf("during the objection, the status is %+v", s)
		}
		resumed.Store(true)
		if s := wantState(t, r, Waiting); s.LastError != nil || !s.LastFailure.IsZero() {
			t.Errorf("after the objection, the status is %+v", s)
		}
	})
}

func TestPanicIsAFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		recorder := panics.NewRecorder(slog.New(slog.DiscardHandler))
		var repaired atomic.Bool
		r := new(Runner)
		r.Start(panics.NewContext(t.Context(), recorder), Job{Name: "sums", Every: time.Second, Run: Infallible(func() {
			if !repaired.Load() {
				panic("a secret")
			}
		})})
		pass(time.Minute)
		status := wantState(t, r, Failing)
		count := recorder.Records()[panics.Place{Kind: panics.Job, Name: "sums"}].Count
		if count != status.Failures || count > 10 || strings.Contains(status.LastError.Error(), "secret") {
			t.Errorf("%d panics, and the status %+v", count, status)
		}
		repaired.Store(true)
		pass(time.Minute + time.Second/2)
		wantState(t, r, Waiting)
	})
}
