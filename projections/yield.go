package projections

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"parley/internal/base/wait"
)

// BusyReporter tells whether users wait for the node.
type BusyReporter interface{ Busy() bool }

// yielding has what a runner needs to let users go first.
type yielding struct {
	to        atomic.Pointer[BusyReporter] // nil: the runner does not yield
	rule      wait.Yielder                 // only for the goroutine
	lastPause atomic.Pointer[time.Time]    // the last one before which no event was overdue
}

// YieldTo makes the runner pause while users wait for the node, unless somebody waits for the runner. Pauses keep an
// event waiting for about 15 seconds at most.
//
// A projection whose Apply can take long calls pause between the steps of that work. A Fork must not call it.
func (r *Runner) YieldTo(load BusyReporter) (pause func()) {
	if load != nil {
		r.yielding.to.Store(&load)
	}
	return r.yieldWithinRun
}

// Yielding reports whether the runner's lag is explained by recent pauses for users, and so is no sign of a problem.
func (r *Runner) Yielding() bool {
	last := r.yielding.lastPause.Load()
	return last != nil && time.Since(*last) < wait.LongestYield
}

// lockBetweenRuns takes a lock that the runner holds during a run. Meanwhile the run does not yield.
func (r *Runner) lockBetweenRuns(lock *sync.Mutex) {
	if lock.TryLock() {
		return
	}
	defer r.Hurry()()
	lock.Lock()
}

// yieldingStep is step, followed by a pause if there is much more to do and the node is busy.
func (r *Runner) yieldingStep(ctx context.Context) error {
	if r.yielding.to.Load() == nil {
		return r.step(ctx)
	}
	r.yielding.rule.Resume()
	if err := r.step(ctx); err != nil {
		return err
	}
	if r.Lag() < uint64(r.o.MaxRun) {
		r.yielding.rule.CaughtUp()
		return nil
	}
	r.yield(0)
	return ctx.Err()
}

// yieldWithinRun also pauses while the node is not busy, unless the runner has to catch up. Otherwise a post that comes
// during a long run would find one processor less.
func (r *Runner) yieldWithinRun() {
	const restWhileCurrent = 2
	if r.Settled() && r.Lag() < farBehind {
		r.yield(restWhileCurrent)
		return
	}
	r.yield(0)
}

// yield pauses. rest applies unless the node is busy, and is a multiple of the work since the last pause.
func (r *Runner) yield(rest int) {
	load, rule := r.yielding.to.Load(), &r.yielding.rule
	if load == nil {
		return
	}
	if (*load).Busy() {
		rest = wait.RestWhileBusy
	}
	pause := rule.Pause(uint64(r.Offset()), uint64(r.src.Head().Offset), rest)
	if pause == 0 {
		return
	}
	unawaited, done := r.untilAwaited(r.life)
	defer done()
	if unawaited.Err() != nil || r.urgency.Raised() {
		return
	}
	if !rule.Overdue() {
		r.yielding.lastPause.Store(new(time.Now()))
	}
	r.leaveConvoy()
	r.urgency.Pause(unawaited.Done(), pause)
	rule.Resume()
}
