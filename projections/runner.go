package projections

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"parley/internal/base/shortage"
	"parley/internal/base/wait"
	"parley/log"
	"parley/log/event"
)

// Keys of log attributes.
const (
	attrProjection = "projection"
	attrOffset     = "offset"
	attrHead       = "head"
	attrVersion    = "version"
	attrErr        = "error"
	attrDir        = "dir"
	attrDetail     = "detail"
	attrEvents     = "events"
	attrSeconds    = "seconds"
)

// DefaultRun is the number of events in one batch while catching up.
const DefaultRun = 1000

// RunnerOptions of Follow.
type RunnerOptions struct {
	Name   string
	Logger *slog.Logger // nil: no log
	MaxRun int          // events in one Apply; 0: DefaultRun
	// PerEntry calls Apply for each log entry once less than MaxRun events are left to read, so that observers see the
	// state after each entry, and callers wait only for their own. See ofSessions for an exception.
	PerEntry bool
	// Linger is how long the first event at the end of the log waits for others to share its Apply. A call of WaitFor
	// ends it.
	Linger time.Duration
	// AfterImports lets an expensive projection rest while an import outruns it.
	AfterImports bool
	// ReuseRuns says that the sink does not keep a run after Apply, so that its memory can take the next one.
	ReuseRuns bool
	// YieldTo is the argument for Runner.YieldTo. It may be nil.
	YieldTo BusyReporter
}

// Runner reads a log into a Sink, on its own goroutine.
type Runner struct {
	src  Source
	sink Sink
	o    RunnerOptions

	life    context.Context // ends with the runner; Rebuild ends with it
	cancel  context.CancelFunc
	done    chan struct{}
	work    sync.WaitGroup // the goroutine, and Rebuild
	visible atomic.Uint64  // what Offset returns
	// settled is true once the sink has reached the end of the log.
	settled atomic.Bool

	applying sync.Mutex // locked during each change of the sink
	verified bool       // guarded by applying: the sink's chain value was found in the log
	buffer   runBuffer  // guarded by applying
	foreign  bool       // guarded by applying: the sink belongs to another log and is to be reset

	membership atomic.Pointer[membership] // nil: it reads alone
	member     *member                    // only for the goroutine; nil unless it is catching up in a convoy

	pause      atomic.Pointer[chan struct{}] // closed at the end of a Pause; nil: there is none
	rebuilding atomic.Bool
	imports    importWatch  // only for the goroutine
	urgency    wait.Urgency // see Hurry
	yielding   yielding

	mu      sync.Mutex // guards the fields below
	waiters waiters
	wake    context.CancelFunc // ends the current wait for the log
	hurry   context.CancelFunc // ends the current linger or pause, or the wait for other runners
	err     error              // why it stopped, or why it does not get on
	ended   bool
}

// Follow starts a runner. It ends with ctx, with Close, or when an event cannot be applied.
func Follow(ctx context.Context, src Source, sink Sink, o RunnerOptions) *Runner {
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.MaxRun <= 0 {
		o.MaxRun = DefaultRun
	}
	ctx, cancel := context.WithCancel(ctx)
	r := &Runner{src: src, sink: sink, o: o, life: ctx, cancel: cancel, done: make(chan struct{})}
	r.visible.Store(uint64(sink.Checkpoint().Offset))
	r.YieldTo(o.YieldTo)
	r.work.Add(1)
	go func() {
		defer r.work.Done()
		err := r.follow(ctx)
		if ctx.Err() != nil || errors.Is(err, log.ErrClosed) || errors.Is(err, ErrClosed) {
			err = nil // a normal end, also if the log or the store was closed first
		}
		r.end(err)
	}()
	return r
}

// Name returns the name of the projection.
func (r *Runner) Name() string { return r.o.Name }

// Offset returns the last event that readers of the projection see.
func (r *Runner) Offset() event.Offset { return event.Offset(r.visible.Load()) }

// Lag returns how many committed events are not applied yet. It is 0 while the projection waits for the log to pass its
// checkpoint.
func (r *Runner) Lag() uint64 {
	// Read the head first, because the offset can only grow meanwhile.
	head := r.src.Head().Offset
	if at := r.Offset(); head > at {
		return uint64(head - at)
	}
	return 0
}

// Settled reports whether the projection has reached the end of the log since it was started.
func (r *Runner) Settled() bool { return r.settled.Load() }

// Alone reports whether there are no other rows than those that readers see: no rebuild is running, and no rows of an
// older version are kept. Other rows may still contain removed messages.
func (r *Runner) Alone() bool {
	r.lockBetweenRuns(&r.applying)
	defer r.applying.Unlock()
	return !r.rebuilding.Load() && r.sink.Alone()
}

// Done returns a channel that is closed when the runner has ended.
func (r *Runner) Done() <-chan struct{} { return r.done }

// Err returns why the projection stopped, or why it does not get on for the moment. It is nil while all is well and
// after a normal end.
func (r *Runner) Err() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.err
}

// Close ends the runner and a rebuild in progress, and waits for both. The sink stays as it is.
func (r *Runner) Close() error {
	r.cancel()
	r.work.Wait()
	return r.Err()
}

// WaitFor returns when readers of the projection see the event at o. If the projection stops before, it returns the
// reason, of class ErrStopped, also if it will try again; after a normal end it returns ErrClosed.
func (r *Runner) WaitFor(ctx context.Context, o event.Offset) error {
	if r.Offset() >= o {
		return nil
	}
	r.mu.Lock()
	switch {
	case r.Offset() >= o:
		r.mu.Unlock()
		return nil
	case r.ended || r.err != nil:
		defer r.mu.Unlock()
		return r.reason()
	}
	w := r.waiters.add(o)
	if r.hurry != nil {
		r.hurry()
	}
	r.mu.Unlock()
	select {
	case <-w.done:
		return w.err
	case <-ctx.Done():
	}
	r.mu.Lock()
	gone := r.waiters.remove(w)
	r.mu.Unlock()
	if !gone {
		return w.err // closed before we took the lock
	}
	return fmt.Errorf("the projection %[2]s has not reached event %[1]d: %[3]w", o, r.o.Name, ctx.Err())
}

// reason returns the error for waiters while the runner does not get on, and after it has ended.
func (r *Runner) reason() error {
	if r.err == nil {
		return fmt.Errorf("%s: %w", r.o.Name, ErrClosed)
	}
	return r.err
}

// end records why the runner ended and wakes all waiters. Only the first call counts.
func (r *Runner) end(err error) {
	if err != nil {
		err = fmt.Errorf("%w until the node is restarted: %s, which has applied the log up to event %d: %w", ErrStopped, r.o.Name, r.Offset(), err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.ended {
		return
	}
	r.ended, r.err = true, err
	if err != nil {
		// Log it here, because there may be no waiters.
		r.o.Logger.Error("a projection has stopped until the node is restarted", attrProjection, r.o.Name, attrOffset, r.Offset(), attrErr, err)
	}
	r.waiters.fail(r.reason())
	r.cancel()
	close(r.done)
}

// hold waits before the next attempt. Callers of WaitFor get the error at once.
func (r *Runner) hold(ctx context.Context, again *RetryError, err error) {
	err = fmt.Errorf("%w and tries again soon: %s, which has applied the log up to event %d: %w", ErrStopped, r.o.Name, r.Offset(), err)
	r.mu.Lock()
	if r.err == nil {
		r.o.Logger.Warn("a projection cannot continue and tries again",
			attrProjection, r.o.Name, attrOffset, r.Offset(), attrErr, err)
	}
	r.err = err
	r.waiters.fail(err)
	r.mu.Unlock()
	_ = wait.Sleep(ctx, again.After)
}

// getsOn ends the state that hold began.
func (r *Runner) getsOn() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.err != nil {
		r.err = nil
		r.o.Logger.Info("the projection continues", attrProjection, r.o.Name, attrOffset, r.Offset())
	}
}

// advance publishes the position of the sink.
func (r *Runner) advance() {
	o := r.sink.Checkpoint().Offset
	r.mu.Lock()
	defer r.mu.Unlock()
	r.visible.Store(uint64(o))
	r.waiters.release(o)
}

// follow waits for the log and applies what is new, in a loop.
func (r *Runner) follow(ctx context.Context) error {
	defer r.leaveConvoy()
	for {
		err := r.await(ctx)
		for err == nil && r.waitsForImport() {
			err = r.rest(ctx, importRest)
		}
		if err == nil {
			err = r.awaitResume(ctx)
		}
		if err == nil {
			r.awaitTurn(ctx)
			err = r.yieldingStep(ctx)
		}
		var again *RetryError
		switch {
		case err == nil:
			r.getsOn()
		case errors.As(err, &again) && ctx.Err() == nil:
			r.leaveConvoy()
			r.hold(ctx, again, err)
		default:
			return err
		}
	}
}

// await returns when there are new events, or when it was woken.
func (r *Runner) await(ctx context.Context) error {
	wake, cancel := context.WithCancel(ctx)
	defer cancel()
	r.applying.Lock()
	if r.foreign {
		r.applying.Unlock()
		return nil
	}
	goal := r.sink.Checkpoint().Offset
	if r.verified || goal == 0 {
		if r.src.Head().Offset <= goal {
			r.settled.Store(true)
			if err := r.sink.Settled(); err != nil {
				r.applying.Unlock()
				return err
			}
		}
		goal++
	}
	// Set it before the lock is released, so that the next one who changes the sink can end this wait.
	r.mu.Lock()
	r.wake = cancel
	r.mu.Unlock()
	r.applying.Unlock()

	if err := r.src.WaitFor(wake, goal); err != nil {
		if wake.Err() != nil && ctx.Err() == nil {
			return nil
		}
		return fmt.Errorf("stopped waiting for event %d: %w", goal, err)
	}
	return r.linger(ctx, goal)
}

// linger waits for other events to share a run with the one at goal.
func (r *Runner) linger(ctx context.Context, goal event.Offset) error {
	if r.o.Linger <= 0 {
		return nil
	}
	full := goal + event.Offset(r.o.MaxRun) - 1
	unawaited, done := r.untilAwaited(ctx)
	defer done()
	wait, cancel := context.WithTimeout(unawaited, r.o.Linger)
	defer cancel()
	if err := r.src.WaitFor(wait, full); err != nil && wait.Err() == nil {
		return fmt.Errorf("stopped waiting for event %d: %w", full, err)
	}
	return ctx.Err()
}

// untilAwaited returns a context that ends as soon as somebody waits for the runner. It is only for the goroutine.
func (r *Runner) untilAwaited(ctx context.Context) (_ context.Context, done func()) {
	ctx, cancel := context.WithCancel(ctx)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.hurry = cancel
	if len(r.waiters) > 0 {
		cancel()
	}
	return ctx, cancel
}

// waitsForImport reports whether the runner should rest because of AfterImports.
func (r *Runner) waitsForImport() bool {
	return r.o.AfterImports && !r.urgency.Raised() && r.imports.outruns(time.Now(), r.src.Head().Offset, r.Lag())
}

// rest leaves the processors to others, unless somebody has called Hurry.
func (r *Runner) rest(ctx context.Context, d time.Duration) error {
	r.leaveConvoy()
	r.urgency.Pause(ctx.Done(), d)
	return ctx.Err()
}

// Hurry suspends the pauses of YieldTo and AfterImports until done is called. It is for callers that wait for the
// runner without a time limit, as an erasure does.
func (r *Runner) Hurry() (done func()) { return r.urgency.Raise() }

// step applies what one read returns.
func (r *Runner) step(ctx context.Context) error {
	r.applying.Lock()
	defer r.applying.Unlock()
	cp := r.sink.Checkpoint()
	if !r.verified {
		if same, err := r.continues(cp); err != nil || !same {
			return err
		}
		r.verified = true
	}
	read := r.src.Read
	if r.o.ReuseRuns {
		read = r.buffer.reader(r.src)
		defer r.buffer.clear()
	}
	run, err := r.readWith(r.member.inTurn(ctx, read), cp.Offset+1, r.o.MaxRun)
	if err != nil || len(run) == 0 {
		return err
	}
	if r.o.AfterImports {
		r.imports.saw(run)
	}
	if !r.o.PerEntry || len(run) == r.o.MaxRun {
		return r.apply(run)
	}
	for len(run) > 0 {
		if err := ctx.Err(); err != nil {
			return err
		}
		n := 1
		for n < len(run) && (run[n].Index == run[n-1].Index || ofSessions(&run[n-1]) && ofSessions(&run[n])) {
			n++
		}
		if err := r.apply(run[:n]); err != nil {
			return err
		}
		run = run[n:]
	}
	return nil
}

// runBuffer is memory for one run after the other.
type runBuffer []event.Envelope

// reader returns a read whose result is valid until the next one.
func (b *runBuffer) reader(src Source) readFunc {
	l, ok := src.(*log.Log)
	if !ok { // a Source that embeds one may have its own Read
		return src.Read
	}
	return func(from event.Offset, maxEvents int) (_ []event.Envelope, err error) {
		if from+event.Offset(maxEvents) <= l.Head().Offset { // other runners that catch up get the same run
			return l.Read(from, maxEvents)
		}
		*b, err = l.ReadInto(*b, from, maxEvents)
		return *b, err
	}
}

// clear drops the events, whose texts may be erased later.
func (b *runBuffer) clear() {
	clear(*b)
	*b = (*b)[:0]
}

// ofSessions reports whether an event is one of those that come in floods while people sign in. Entries that follow
// each other with such events are applied together, because each Apply has a fixed cost. Sessionless projections never
// get them, so a kind that one of these needs must not be added.
func ofSessions(e *event.Envelope) bool {
	switch e.Event.(type) {
	case *event.SignedIn, *event.Joined, *event.Parted, *event.HistoryRead:
		return true
	}
	return false
}

// continues reports whether the log, which has reached the checkpoint, is the one that the sink was built from. If not,
// it deletes the sink.
func (r *Runner) continues(cp Checkpoint) (bool, error) {
	if cp.Offset == 0 {
		return true, nil
	}
	if r.foreign {
		return false, r.reset()
	}
	if r.src.Head().Offset < cp.Offset {
		return false, nil // woken early
	}
	if same, err := r.has(cp); err != nil || same {
		return same, err
	}
	r.o.Logger.Warn("a projection was derived from another log, and is rebuilt",
		attrProjection, r.o.Name, attrOffset, cp.Offset)
	r.foreign = true
	return false, r.reset()
}

// has reports whether the log has the event of a checkpoint.
func (r *Runner) has(cp Checkpoint) (bool, error) {
	at, err := r.read(max(cp.Offset, 1), 1)
	return len(at) == 1 && at[0].Chain == cp.Chain, err
}

// reset deletes the sink. The caller holds the lock.
func (r *Runner) reset() error {
	if err := r.sink.Reset(); err != nil {
		return fmt.Errorf("cannot begin again with an empty projection: %w", err)
	}
	r.verified, r.foreign = false, false
	r.advance()
	return nil
}

// read returns committed events from an offset on, and checks their offsets.
func (r *Runner) read(from event.Offset, n int) ([]event.Envelope, error) {
	return r.readWith(r.src.Read, from, n)
}

func (r *Runner) readWith(read readFunc, from event.Offset, n int) ([]event.Envelope, error) {
	head := r.src.Head().Offset // before the read, because the log may grow meanwhile, and then an empty result is right
	run, err := read(from, n)
	if shortage.Is(err) {
		err = &RetryError{After: time.Second, Err: err}
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read the log from event %d on: %w", from, err)
	}
	if len(run) > 0 && run[0].Offset != from {
		return nil, fmt.Errorf("the log has event %d where event %d must be: %w", run[0].Offset, from, event.ErrCorrupt)
	}
	if len(run) == 0 && head >= from {
		return nil, fmt.Errorf("event %d is missing, although the log has %d events: %w", from, head, event.ErrCorrupt)
	}
	return run, nil
}

// apply applies a run. If one of its events cannot be applied, it applies those before it, so that the projection
// always stops at the same event. The caller holds the lock.
func (r *Runner) apply(run []event.Envelope) error {
	err := r.sink.Apply(run)
	var f *FoldError
	if errors.As(err, &f) && f.Offset > run[0].Offset && f.Offset <= run[len(run)-1].Offset {
		if again := r.sink.Apply(run[:f.Offset-run[0].Offset]); again != nil {
			return errors.Join(err, again)
		}
	} else if err != nil {
		return err
	}
	r.advance()
	return err
}

// LogIsCurrent says that the log has everything that was committed before this process started. The node knows this
// after its first barrier, or when it has caught up with its leader. Before that, a checkpoint ahead of the log is
// normal after a crash. Afterwards it means that the sink belongs to another log, and it is deleted and rebuilt.
func (r *Runner) LogIsCurrent() error {
	r.lockBetweenRuns(&r.applying)
	defer r.applying.Unlock()
	select {
	case <-r.done:
		r.mu.Lock()
		defer r.mu.Unlock()
		return r.reason()
	default:
	}
	at := r.sink.Checkpoint().Offset
	head := r.src.Head().Offset
	if at <= head {
		return nil
	}
	r.o.Logger.Warn("a projection has events that the log does not have, and is rebuilt",
		attrProjection, r.o.Name, attrOffset, at, attrHead, head)
	r.foreign = true
	var again *RetryError
	if err := r.reset(); err != nil && !errors.As(err, &again) { // the runner tries again
		r.end(err)
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.wake != nil {
		r.wake()
	}
	return nil
}
