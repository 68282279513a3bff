package projections

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"parley/log/event"
)

// Rebuild reads the log from its first event into new rows while the runner continues, and replaces the old ones when
// they have caught up. progress, which may be nil, gets the events done and the total, and may pause the rebuild.
// If ctx ends or the process dies before the swap, nothing changes.
func (r *Runner) Rebuild(ctx context.Context, progress func(done, total event.Offset)) error {
	if progress == nil {
		progress = func(done, total event.Offset) {}
	}
	start := time.Now()
	at, err := r.replace(ctx, rebuilt, func(ctx context.Context, beside Sink) error { return r.approach(ctx, beside, progress) })
	if err == nil {
		progress(at, at)
		r.o.Logger.Info("the projection was rebuilt", attrProjection, r.o.Name, attrEvents, uint64(at), attrSeconds, time.Since(start).Seconds())
	}
	return err
}

// Adopt is Rebuild with rows that were made elsewhere, which fill puts into an empty sink. They are refused unless they
// were made from this log. They may be ahead of the runner, if the sink's Swap allows that.
func (r *Runner) Adopt(ctx context.Context, fill func(ctx context.Context, beside Sink) error) error {
	_, err := r.replace(ctx, copied, func(ctx context.Context, beside Sink) error {
		if err := fill(ctx, beside); err != nil {
			return err
		}
		cp := beside.Checkpoint()
		soon, cancel := context.WithTimeout(ctx, adoptWait)
		defer cancel()
		if err := r.src.WaitFor(soon, cp.Offset); err != nil {
			return err
		}
		if same, err := r.has(cp); err != nil || !same {
			return errors.Join(err, fmt.Errorf("it was made from a log with another event %d", cp.Offset))
		}
		return r.approach(ctx, beside, func(_, _ event.Offset) {})
	})
	return err
}

// adoptWait is how long the log may take to reach the rows of another node.
const adoptWait = time.Minute

// approach applies most of the log to a sink while the runner continues. The rest is short enough to stop the runner.
func (r *Runner) approach(ctx context.Context, beside Sink, progress func(done, total event.Offset)) error {
	member := r.joinForRebuild(beside.Checkpoint().Offset)
	defer member.leave()
	var buffer runBuffer
	read := r.src.Read
	if _, isRows := beside.(*rows); isRows || r.o.ReuseRuns { // the rows of a rebuild have no observers
		read = buffer.reader(r.src)
	}
	read = member.inTurn(ctx, read)
	for {
		goal := r.Offset()
		if err := r.src.WaitFor(ctx, goal); err != nil {
			return err
		}
		at := beside.Checkpoint().Offset
		progress(at, goal)
		if goal <= at+event.Offset(r.o.MaxRun) {
			return nil
		}
		member.awaitTurn(ctx, at, goal)
		if err := r.extend(ctx, read, beside, at+event.Offset(r.o.MaxRun)); err != nil {
			return err
		}
		buffer.clear()
	}
}

// origin says where new rows come from, as a verb for errors.
type origin string

const (
	rebuilt origin = "rebuild"
	copied  origin = "copy"
)

// replace lets fill work on a sink beside the runner's, and swaps them. It returns the offset at which it did.
func (r *Runner) replace(ctx context.Context, how origin, fill func(context.Context, Sink) error) (at event.Offset, err error) {
	if !r.rebuilding.CompareAndSwap(false, true) {
		return 0, fmt.Errorf("%s: %w", r.o.Name, ErrRebuilding)
	}
	defer r.rebuilding.Store(false)
	r.mu.Lock()
	if r.ended {
		defer r.mu.Unlock()
		return 0, r.reason()
	}
	r.work.Add(1) // with the lock held, so Close is not waiting yet
	r.mu.Unlock()
	defer r.work.Done()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(r.life, cancel)()

	r.lockBetweenRuns(&r.applying)
	beside, err := r.sink.Beside()
	r.applying.Unlock()
	if err != nil {
		return 0, fmt.Errorf("cannot %s the projection %s: %w", how, r.o.Name, err)
	}
	swapped := false
	if err = fill(ctx, beside); err == nil {
		swapped, err = r.swap(ctx, beside, how == copied)
	}
	if swapped {
		return beside.Checkpoint().Offset, err
	}
	err = fmt.Errorf("cannot %s the projection %s: %w", how, r.o.Name, err)
	if failed := beside.Discard(); failed != nil && !repeats(err, failed) {
		err = errors.Join(err, failed)
	}
	return 0, err
}

// swap stops the runner, brings beside up to it, and goes on with that. Unless it says swapped, the runner's sink is unchanged.
func (r *Runner) swap(ctx context.Context, beside Sink, mayBeAhead bool) (swapped bool, err error) {
	r.lockBetweenRuns(&r.applying)
	defer r.applying.Unlock()
	goal := r.sink.Checkpoint().Offset
	if err := r.extend(ctx, r.src.Read, beside, goal); err != nil {
		return false, err
	}
	if beside.Checkpoint().Offset != goal && !mayBeAhead {
		return false, fmt.Errorf("the projection has meanwhile begun again, and is at event %d; rebuild it again", goal)
	}
	if err := ctx.Err(); err != nil {
		return false, err
	}
	var again *RetryError
	if err := r.sink.Swap(beside); errors.As(err, &again) {
		return false, fmt.Errorf("the old one cannot be replaced: %w", err)
	} else if err != nil {
		// The sink may be neither the old nor the new one; a restart decides.
		err = fmt.Errorf("cannot replace the projection %s by its rebuild: %w", r.o.Name, err)
		r.end(err)
		return true, err
	}
	r.advance()
	return true, nil
}

// extend applies the log to sink up to an offset.
func (r *Runner) extend(ctx context.Context, read readFunc, sink Sink, to event.Offset) error {
	for at := sink.Checkpoint().Offset; at < to; at = sink.Checkpoint().Offset {
		if err := ctx.Err(); err != nil {
			return err
		}
		run, err := r.readWith(read, at+1, min(r.o.MaxRun, int(to-at)))
		if err != nil {
			return err
		}
		if len(run) == 0 {
			return fmt.Errorf("event %d is no longer in the log", at+1)
		}
		if n := int(to - at); len(run) > n {
			run = run[:n]
		}
		if err := sink.Apply(run); err != nil {
			return err
		}
	}
	return nil
}

// repeats reports whether a later error would add no words to an earlier one. A store that has failed repeats its
// reason.
func repeats(earlier, later error) bool { return strings.Contains(earlier.Error(), later.Error()) }
