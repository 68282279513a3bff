package backup

import (
	"context"
	"errors"
	"fmt"

	"parley/app/internal/backup/internal/corruption"
	"parley/app/internal/backup/internal/prepared"
	"parley/internal/base/class"
	"parley/log"
	"parley/log/blobs"
	"parley/log/event"
	"parley/projections"
)

// learned is what reading a backup has shown up to an event, and no store keeps. It is in the manifest of a
// preparation. The pool's keys are not: each run reads them from the backup.
type learned struct {
	Event   event.Offset               `json:"event"`
	Removal event.Offset               `json:"removal"`
	Uploads map[event.Offset]storedSum `json:"uploads"`
	Search  sharedSearch               `json:"search"`
}

// storedSum is the sum of a content, as text in JSON.
type storedSum blobs.Sum

func (s storedSum) MarshalText() ([]byte, error) { return []byte(blobs.Sum(s).String()), nil }

func (s *storedSum) UnmarshalText(text []byte) error {
	sum, err := blobs.ParseSum(string(text))
	*s = storedSum(sum)
	return err
}

func (r *Advanced) learned() learned {
	l := learned{Event: r.Event, Removal: r.removal, Uploads: map[event.Offset]storedSum{}, Search: r.search}
	for upload, sum := range r.uploads {
		l.Uploads[upload] = storedSum(sum)
	}
	return l
}

// resume returns the pool after the events that a log has already. The log is further than known if a run has failed.
func resume(ctx context.Context, w *logWriter, views *derived, known learned) (*Applied, error) {
	r, head := newApplied(), w.log.Head()
	if head.Offset < known.Event {
		return nil, class.Errorf(event.ErrCorrupt, "its log ends at event %d instead of %d", head.Offset, known.Event)
	}
	if head.Index == 0 {
		return r, nil
	}
	last, err := w.log.Outline(head.Index)
	if err != nil {
		return nil, err
	}
	r.Entry, r.Term, r.removal = last.Index, last.Term, known.Removal
	if head.Offset == 0 {
		return r, nil
	}
	for upload, sum := range known.Uploads {
		r.uploads[upload] = blobs.Sum(sum)
	}
	// Following the last known event again changes nothing, and gives its time and chain value.
	for next := max(known.Event, 1); next <= head.Offset; next = r.Event + 1 {
		w.buffer, err = w.log.ReadInto(w.buffer, next, runEvents)
		if err := errors.Join(err, ctx.Err()); err != nil {
			return nil, err
		}
		r.follow(w.buffer)
	}
	for _, runner := range views.runners {
		if err := runner.LogIsCurrent(); err != nil {
			return nil, err
		}
	}
	if err := w.awaitReaders(ctx); err != nil { // they begin again if they have a new version, or were damaged
		return nil, err
	}
	r.State = views.rooms.Clone()
	return r, nil
}

// errUnusable is the class of errors that are about a preparation, and not about the backup.
var errUnusable = errors.New("the preparation cannot be used")

func unusable(format string, args ...any) error { return class.Errorf(errUnusable, format, args...) }

// unreadable classifies an error about the stores of a preparation. dir is empty if there is none.
func unreadable(dir string, err error) error {
	switch {
	case dir == "":
	case errors.Is(err, log.ErrVersion):
		return unusable("%s was prepared by a newer version of parley; use that version, %s",
			dir, prepared.StartAgain)
	case errors.Is(err, event.ErrCorrupt):
		return fmt.Errorf("%w: %w", errDamagedStore, err)
	}
	return err
}

// errDamagedStore marks damage that was found in the directory that is advanced, and not in the backup.
var errDamagedStore = errors.New("a store is damaged")

func isDamagedStore(err error) bool {
	return errors.Is(err, errDamagedStore) || errors.Is(err, projections.ErrDamaged) || corruption.InStore(err)
}

// explainDamage replaces the errors of damaged stores, which repeat each other, name work files, and have advice for
// a running node. preparation is empty if there is none.
func explainDamage(preparation string, err error) error {
	if preparation == "" || !isDamagedStore(err) {
		return err
	}
	return class.Errorf(event.ErrCorrupt, "the preparation in %s is damaged; check the disk, and %s",
		preparation, prepared.StartAgain)
}
