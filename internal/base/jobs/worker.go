package jobs

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	"parley/internal/base/panics"
)

// logAgainAfter keeps the present cause of a confidential job's failures in the server log.
const logAgainAfter = 2 * time.Minute

var errConfidential = errors.New("the server log of the node has the cause")

// worker runs one job, or one subject of a job. It has one goroutine, so two runs never overlap.
type worker struct {
	runner  *Runner
	job     *Job
	subject string
	run     Func
	panics  *panics.Recorder
	stop    func()
	ended   atomic.Bool

	mu          panics.Mutex
	state       State
	began       time.Time // of the present or last run
	lastSuccess time.Time
	lastFailure time.Time
	lastError   error
	failedAfter time.Duration // length of the last run that has failed
	logged      time.Time     // when a failure was last logged
	streak      int           // failed runs in a row
	failures    uint64
	hadProblem  bool // when it was last asked for one
}

func (w *worker) work(ctx context.Context) {
	switch {
	case w.state == OffInTrial:
		<-ctx.Done()
	case w.job.LeaderOnly:
		for ctx.Err() == nil {
			w.suspend(NotLeader)
			w.repeatAsLeader(ctx)
		}
	default:
		w.repeat(ctx)
	}
}

// repeatAsLeader waits until the node leads, and runs the job until that leadership ends.
func (w *worker) repeatAsLeader(ctx context.Context) {
	leadership := w.awaitTurn(ctx)
	if leadership == nil {
		return
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(leadership, cancel)()
	w.repeat(ctx)
	if w.job.Reset != nil {
		w.job.Reset()
	}
}

// awaitTurn returns a context that ends when the job is no longer this node's, or nil if ctx ends first.
func (w *worker) awaitTurn(ctx context.Context) context.Context {
	if w.job.Assigned == nil {
		return w.runner.awaitLeadership(ctx)
	}
	const askEvery = time.Second / 4
	for !w.job.Assigned() {
		if !sleep(ctx, askEvery, nil) {
			return nil
		}
	}
	turn, end := context.WithCancel(ctx)
	go func() {
		defer end()
		for goOn := true; goOn; {
			goOn = sleep(ctx, askEvery, nil) && w.job.Assigned()
		}
	}()
	return turn
}

func (w *worker) repeat(ctx context.Context) {
	if w.job.StartsLate {
		w.suspend(Waiting)
		sleep(ctx, w.job.Every, w.job.Wake)
	}
	for ctx.Err() == nil {
		if w.isPaused() {
			w.suspend(Paused)
			sleep(ctx, min(cmp.Or(w.job.Every, pollEvery), pollEvery), nil)
			continue
		}
		w.begin()
		err := w.contain(func() error { return w.run(ctx) })
		if ctx.Err() != nil || err != nil && w.isPaused() { // the run was interrupted, and has not failed
			continue
		}
		sleep(ctx, w.finish(err), w.job.Wake)
	}
}

// contain turns a panic into an error.
func (w *worker) contain(work func() error) error {
	return w.panics.Contain(panics.Place{Kind: panics.Job, Name: label(w.job.Name, w.subject)}, work)
}

func (w *worker) isPaused() bool {
	return w.job.Deletes && !w.job.RunsWhilePaused && w.runner.MayDelete != nil && w.runner.MayDelete() != nil
}

// suspend notes why the job does not run. Its earlier failures no longer concern health.
func (w *worker) suspend(why State) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.state, w.streak = why, 0
}

func (w *worker) begin() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.state, w.began = Running, time.Now()
}

// finish notes the result of a run, and returns the pause before the next one.
func (w *worker) finish(err error) time.Duration {
	if err == nil && w.job.Every == 0 {
		err = errors.New("it has ended without a reason")
	}
	problem := w.problem()
	w.mu.Lock()
	defer w.mu.Unlock()
	now := time.Now()
	if w.job.Every == 0 && w.seemsRepaired(now) {
		w.streak = 0
	}
	w.noteProblem(problem, now)
	w.state = Waiting
	switch {
	case errors.Is(err, ErrNotDue):
		return w.job.pause(now.Sub(w.began), 0)
	case err != nil:
		if w.streak == 0 || w.job.Confidential && now.Sub(w.logged) >= logAgainAfter {
			w.logged = now
			w.log(slog.LevelWarn, "a background job has failed; the node tries again", "error", err)
		}
		if w.job.Confidential {
			err = errConfidential
		}
		w.noteFailure(err, now)
		w.streak++
		w.failedAfter = now.Sub(w.began)
	case problem != nil:
		w.streak = 0
	default:
		if w.streak > 0 {
			w.log(slog.LevelInfo, "a background job works again")
		}
		w.lastSuccess, w.streak = now, 0
	}
	return w.job.pause(now.Sub(w.began), w.streak)
}

// noteProblem counts a problem as one failure, at the time when it is first seen. The caller has locked mu.
func (w *worker) noteProblem(problem error, now time.Time) {
	switch {
	case problem != nil && w.hadProblem:
		w.lastError = problem
	case problem != nil:
		w.noteFailure(problem, now)
	}
	w.hadProblem = problem != nil
}

func (w *worker) noteFailure(err error, now time.Time) {
	if !now.Equal(w.lastFailure) { // a failed run can also be a new problem
		w.failures++
	}
	w.lastFailure, w.lastError = now, err
}

// seemsRepaired reports whether the present run has lasted for so long that the failures before it are over. Such a run
// may not end for days. The caller has locked mu.
func (w *worker) seemsRepaired(now time.Time) bool {
	const repairedAfter = 10 * time.Minute
	return w.state == Running && now.Sub(w.began) > repairedAfter+2*w.failedAfter
}

func (w *worker) problem() error {
	switch {
	case w.job.ProblemOf != nil:
		return w.contain(func() error { return w.job.ProblemOf(w.subject) })
	case w.job.Problem != nil:
		return w.contain(w.job.Problem)
	}
	return nil
}

func (w *worker) log(level slog.Level, message string, attributes ...any) {
	if logger := w.runner.Logger; logger != nil {
		if w.subject != "" {
			logger = logger.With("job_subject", w.subject)
		}
		logger.With("job", w.job.Name).Log(context.Background(), level, message, attributes...)
	}
}
