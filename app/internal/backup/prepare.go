package backup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"parley/app/internal/backup/internal/prepared"
	"parley/app/internal/datadir/disk"
	"parley/log/event"
)

// Notify gets a sentence about something that delays the work. It may be nil.
type Notify func(note string)

func (n Notify) say(note string) {
	if n != nil {
		n(note)
	}
}

// Preparing says what Prepare makes.
type Preparing struct {
	Dir    string // new, empty, or prepared before
	At     Moment
	Key    *Key
	Notify Notify
}

// Prepare takes the first step of a restore ahead of time, with all projections. It applies only what the directory
// lacks, and only reads the backup. A run may be killed at any time.
func (s *Set) Prepare(
	ctx context.Context, o Preparing, now time.Time, progress func(done, total event.Offset),
) (out Advanced, err error) {
	if _, err := s.path(o.At); err != nil {
		return out, err
	}
	if backups := s.store.place().Dir; backups != "" && isInside(o.Dir, backups) {
		return out, fmt.Errorf("%s is among the backups, which a preparation never changes; use a directory outside %s",
			o.Dir, backups)
	}
	dir, err := prepared.Edit(ctx, o.Dir, o.Notify.say)
	if err != nil {
		return out, err
	}
	defer func() { err = errors.Join(err, dir.Close()) }()
	damage, err := dir.Scrub(ctx, now)
	if err != nil {
		return out, err
	}
	step := advancing{dir: o.Dir, at: o.At, key: o.Key, progress: progress, preparing: true}
	if err := step.continueWith(dir, damage, o.Notify); err != nil {
		return out, err
	}
	if err = dir.Begin(damage); err == nil {
		out, err = s.advanceOrBeginAgain(ctx, dir, step, o.Notify)
		err = finishRun(ctx, dir, &out, explainDamage(o.Dir, err), now)
	}
	if disk.Full(err) {
		err = fmt.Errorf("the disk of %s is full; free space on it, and the next run continues", o.Dir)
	}
	return out, err
}

// advanceOrBeginAgain empties a preparation that has events which the pool has lost. It would otherwise keep all texts
// that the pool erases from then on.
func (s *Set) advanceOrBeginAgain(ctx context.Context, dir *prepared.Dir, step advancing, notify Notify,
) (Advanced, error) {
	out, err := s.advance(ctx, step)
	if fork, ok := errors.AsType[divergence](err); !ok || fork.timeline >= s.Timeline {
		return out, err
	}
	notify.say(fmt.Sprintf("%s has events that the backup's later timeline %d lacks, so it is prepared from the "+
		"beginning", dir.Path, s.Timeline))
	if err := dir.Empty(); err != nil {
		return Advanced{}, err
	}
	step.learned = learned{}
	return s.advance(ctx, step)
}

// finishRun writes the manifest, also after a failure, so that damage is found while no run succeeds.
func finishRun(ctx context.Context, dir *prepared.Dir, r *Advanced, failure error, now time.Time) error {
	if failure != nil {
		_ = dir.Finish(ctx, dir.Notes(), now) // otherwise the run counts as killed
		return failure
	}
	notes, err := json.Marshal(r.learned())
	if err != nil {
		return err
	}
	return dir.Finish(ctx, notes, now)
}

// continueWith makes a step begin where a preparation ends.
func (o *advancing) continueWith(dir *prepared.Dir, damage prepared.Damage, notify Notify) error {
	if len(damage) > 0 {
		notify.say(fmt.Sprintf("damaged parts of %s are made again, such as %s; check the disk", dir.Path, damage[0]))
	}
	o.origin = dir.Path
	if dir.Notes() == nil {
		return nil
	}
	return json.Unmarshal(dir.Notes(), &o.learned)
}

// advanceFrom advances a new directory that begins as a clone of a preparation, or with nothing if that is "".
func (s *Set) advanceFrom(ctx context.Context, preparation string, o advancing, notify Notify) (Advanced, error) {
	if preparation != "" {
		if err := o.clone(ctx, preparation, notify); err != nil {
			return Advanced{}, err
		}
	}
	return s.advance(ctx, o)
}

func (o *advancing) clone(ctx context.Context, preparation string, notify Notify) (err error) {
	dir, err := prepared.Read(ctx, preparation, notify.say)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, dir.Close()) }()
	damage, err := dir.Check(ctx)
	if err != nil {
		return err
	}
	if err := o.continueWith(dir, damage, notify); err != nil {
		return err
	}
	o.verifiesLog = dir.IsUnfinished()
	return prepared.Clone(ctx, preparation, o.dir, damage, func(reason error) {
		notify.say(fmt.Sprintf("the files of %s are copied, because they cannot be linked (%v). To save that time, "+
			"prepare on the same mount and as the same user", preparation, reason))
	})
}

// checkOutside refuses to restore into a preparation, which may be "".
func checkOutside(dir, preparation string) error {
	if preparation != "" && isInside(dir, preparation) {
		return fmt.Errorf("%s is in the preparation, which a restore never changes; use a directory outside %s",
			dir, preparation)
	}
	return nil
}

// isInside reports whether a path, which need not exist, is a directory or lies below it, also through links.
func isInside(path, dir string) bool {
	outer, err := os.Stat(dir)
	if err != nil {
		return false
	}
	if path, err = filepath.Abs(path); err != nil {
		return false
	}
	for ; ; path = filepath.Dir(path) {
		if resolved, err := filepath.EvalSymlinks(path); err == nil {
			path = resolved
		}
		if info, err := os.Stat(path); err == nil && os.SameFile(info, outer) {
			return true
		}
		if path == filepath.Dir(path) {
			return false
		}
	}
}
