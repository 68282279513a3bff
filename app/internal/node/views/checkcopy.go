package views

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"parley/internal/base/durable"
	"parley/internal/base/wait"
	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
)

// Names of the reminders, in the directory of the views.
const (
	unpurgedFile  = "copy-unpurged"  // the store may have copied texts that the log had erased before
	uncheckedFile = "copy-unchecked" // the room state is a copy that was not compared with the log yet
	wrongFile     = "copy-wrong"     // it differed, and not all copies are replaced yet
	borrowedFile  = "copy-of-"       // and the name of another projection, which this node has not rebuilt yet
)

// reminder is an empty file that says that some work is still to be done, even after a crash.
type reminder struct {
	path string
	due  atomic.Bool
}

func (r *reminder) open(path string) {
	_, err := os.Stat(path)
	r.path = path
	r.due.Store(!errors.Is(err, fs.ErrNotExist))
}

func (r *reminder) set() error {
	r.due.Store(true)
	return durable.WriteFile(r.path, nil)
}

func (r *reminder) clear() error {
	if err := os.Remove(r.path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	r.due.Store(false)
	return nil
}

// StateIsCopied reports whether the room state rests on the word of another node. Then it must not count when nodes are
// compared: a wrong node and its copy would outvote a correct one.
func (v *Views) StateIsCopied() bool { return v.unchecked.due.Load() }

// CheckedSnapshot is Snapshots.Before for evidence. It returns nil while the snapshots may be unchecked copies, so that
// the caller applies the log instead.
func (v *Views) CheckedSnapshot(ctx context.Context, at event.Offset) (*chat.State, error) {
	if v.StateIsCopied() {
		return nil, nil
	}
	return v.Snapshots.Before(ctx, at)
}

// HasCopies reports whether any projection or snapshot still rests on the word of another node.
func (v *Views) HasCopies() bool { return v.StateIsCopied() || len(v.borrowedProjections()) > 0 }

// AwaitChecked returns nil once nothing rests on the word of another node, and a refusal if that takes longer than
// patience. Meanwhile the check runs at full speed.
func (v *Views) AwaitChecked(ctx context.Context, patience time.Duration) error {
	if !v.HasCopies() {
		return nil
	}
	defer v.replacing.Raise()()
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for v.HasCopies() {
		if v.CopiesProblem() != nil || wait.Moment(ctx) != nil {
			return chat.Refuse(chat.CodeUnavailable, "this node has not yet checked the projections that it has "+
				"copied from another node: use another node, or try again later")
		}
	}
	return nil
}

// CopiesProblem returns why the last attempt to check and replace the copies has failed, or nil.
func (v *Views) CopiesProblem() error {
	if err := v.copiesProblem.Load(); err != nil {
		return *err
	}
	return nil
}

// borrowedProjections returns the copies, other than the room state, that this node has not rebuilt yet.
func (v *Views) borrowedProjections() []*projections.Runner {
	return slices.DeleteFunc(v.with(copyable), func(r *projections.Runner) bool {
		return !v.borrowed[r.Name()].due.Load()
	})
}

// HasWrongCopies reports whether the copied room state was found wrong, and not all that came with it is replaced yet.
func (v *Views) HasWrongCopies() bool { return v.wrong.due.Load() }

// StateWasWrong reports whether the room state is known to have been wrong when StateRebuilds returned rebuilds.
func (v *Views) StateWasWrong(rebuilds uint64) bool { return rebuilds < v.rightFromRebuild.Load() }

// copyObjection fails until all that came with a wrong room state is replaced. The room state may be right again
// before the others are, and then a node that copies them would notice nothing.
func (v *Views) copyObjection() error {
	if v.HasWrongCopies() {
		return errors.New("it is replacing wrong copies of its own")
	}
	return nil
}

// FinishCopies does what is left to do after projections were copied, also before this start. It tries until it has
// succeeded, or ctx ends. No copy may be under way. The log must be current, unless the copies are known to be wrong.
// It calls onWrong before each attempt to replace such copies.
func (v *Views) FinishCopies(ctx context.Context, onWrong func()) {
	for {
		err := v.purgeCopies(ctx)
		if err == nil {
			err = v.checkCopiedState(ctx)
		}
		if v.HasWrongCopies() { // also if that could not be noted on the disk
			onWrong()
			err = errors.Join(err, v.replaceWrongCopies(ctx))
		}
		if err == nil {
			err = v.replaceBorrowedRows(ctx)
		}
		if err == nil || ctx.Err() != nil {
			v.copiesProblem.Store(nil)
			return
		}
		v.copiesProblem.Store(&err)
		v.logger.Warn("the copied projections could not be checked; this node tries again in a minute", "error", err)
		if wait.Sleep(ctx, v.RetryCopiesAfter) != nil {
			return
		}
	}
}

// purgeCopies takes removed texts out of the files of the store. The eraser would not do that for a text that had
// been erased when its entry arrived.
func (v *Views) purgeCopies(ctx context.Context) error {
	if !v.unpurged.due.Load() {
		return nil
	}
	if err := v.purgeRows(ctx, v.log.Head().Offset); err != nil {
		return err
	}
	return v.unpurged.clear()
}

// checkCopiedState compares a copied room state with the one that follows from the log. If they differ, nothing that
// came from the other node is trusted any more.
func (v *Views) checkCopiedState(ctx context.Context) error {
	if !v.StateIsCopied() || v.HasWrongCopies() {
		return nil
	}
	own, copied, err := v.deriveState(ctx)
	if err != nil {
		return err
	}
	if own.HashInSteps(wait.Gently(ctx.Done())) == copied.HashInSteps(wait.Gently(ctx.Done())) {
		v.logger.Info("the copied room state agrees with the log", "offset", own.Offset())
		return v.unchecked.clear()
	}
	v.logger.Error("the room state that was copied from another node differs from the log, so this node serves no "+
		"clients until it has rebuilt its projections; then the comparison of the nodes finds the wrong one",
		"offset", own.Offset())
	v.rightFromRebuild.Store(v.StateRebuilds() + 1)
	return v.wrong.set()
}

// deriveState applies the log to an empty state until that has reached the present room state, and returns both. It
// replaces each snapshot on its way, because snapshots are copied with the room state. It takes at most a quarter of
// one processor, unless somebody waits.
func (v *Views) deriveState(ctx context.Context) (own, present *chat.State, err error) {
	defer v.steps.end(stateCheck)
	pace := wait.NewGentlePace(ctx.Done(), &v.replacing)
	own = chat.NewState()
	var run []event.Envelope
	for present = v.State(); own.Offset() < present.Offset(); {
		if err := ctx.Err(); err != nil {
			return nil, nil, err
		}
		v.steps.setEvents(stateCheck, checking, own.Offset(), present.Offset())
		snapshots := v.Snapshots.Offsets()
		last := min(present.Offset(), own.Offset()+projections.DefaultRun)
		if next, _ := slices.BinarySearch(snapshots, own.Offset()+1); next < len(snapshots) {
			last = min(last, snapshots[next])
		}
		if run, err = v.log.ReadInto(run, own.Offset()+1, int(last-own.Offset())); err != nil {
			return nil, nil, err
		}
		for i := range run {
			if err := own.Fold(run[i], nil); err != nil {
				return nil, nil, fmt.Errorf("apply event %d: %w", run[i].Offset, err)
			}
		}
		if slices.Contains(snapshots, own.Offset()) {
			if err := v.Snapshots.Put(own.Clone(), v.forgetErasedTexts); err != nil {
				return nil, nil, fmt.Errorf("replace the snapshot at event %d: %w", own.Offset(), err)
			}
		}
		if own.Offset() < present.Offset() {
			pace.Step()
			present = v.State()
		}
	}
	return own, present, nil
}

// replaceWrongCopies replaces all that may have been copied with a wrong room state, at full speed.
func (v *Views) replaceWrongCopies(ctx context.Context) error {
	defer v.replacing.Raise()()
	err := v.rebuildTogether(ctx, v.with(copyable))
	v.Snapshots.Clear() // the newest ones were taken of the wrong state
	if err != nil {
		return err
	}
	return errors.Join(v.wrong.clear(), v.unchecked.clear())
}

// replaceBorrowedRows rebuilds the copied projections other than the room state. Their rows cannot be compared with
// the log in any cheaper way.
func (v *Views) replaceBorrowedRows(ctx context.Context) error {
	runners := v.borrowedProjections()
	if len(runners) == 0 {
		return nil
	}
	if err := v.rebuildTogether(ctx, runners); err != nil {
		return err
	}
	v.logger.Info("this node has replaced the copied projections by its own")
	return nil
}

// rebuildTogether rebuilds copied projections, and makes the new rows durable. It pauses often unless v.replacing is
// raised. Rebuilds read the log together, so the pauses of the first one slow down all.
func (v *Views) rebuildTogether(ctx context.Context, runners []*projections.Runner) error {
	failures := make([]error, len(runners))
	var all sync.WaitGroup
	for i, r := range runners {
		afterRun := func() {}
		if i == 0 {
			afterRun = wait.NewGentlePace(ctx.Done(), &v.replacing).Step
		}
		all.Go(func() { failures[i] = v.rebuild(ctx, r, afterRun) })
	}
	all.Wait()
	if err := errors.Join(failures...); err != nil {
		return err
	}
	if err := v.store.Purge(ctx); err != nil { // it also syncs
		return err
	}
	for i, r := range runners {
		failures[i] = v.borrowed[r.Name()].clear()
	}
	return errors.Join(failures...)
}
