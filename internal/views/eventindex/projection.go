package eventindex

import (
	"context"
	"encoding/binary"
	"errors"
	"sync/atomic"
	"time"

	"parley/log/event"
	"parley/projections"
)

// Name is the projection's name in the store.
const Name = "proofindex"

// rowsVersion must be increased when the layout of the rows changes.
const rowsVersion = 4

// Block is the number of events whose rows are written together, unless a marker comes first. A larger block writes
// less, but takes about 130 bytes of memory for each event.
const Block = 1 << 17

// Index is the projection. Any goroutine may call Latest and Checks.
type Index struct {
	log       Log
	blockSize event.Offset

	latest atomic.Pointer[Snapshot]
	checks atomic.Pointer[Checks]
	pause  atomic.Pointer[func()]

	// Only the runner's goroutine uses these.
	rows    projections.Reader
	stored  event.Offset // the rows have the events up to here
	pending block        // the events after stored; after Load it is empty until the next flush reads them again
	applied struct {     // what readers get once the run is stored
		snapshot *Snapshot
		checks   Checks
	}
}

var (
	_ projections.Loader   = (*Index)(nil)
	_ projections.Forker   = (*Index)(nil)
	_ projections.Patient  = (*Index)(nil)
	_ projections.Observer = (*Index)(nil)
)

// New returns the index of a log, for a projections.Store to run. blockSize is Block, except in tests.
func New(log Log, blockSize event.Offset) *Index {
	x := &Index{log: log, blockSize: blockSize}
	x.checks.Store(new(Checks))
	return x
}

// Name implements Projection.
func (x *Index) Name() string { return Name }

// Version implements Projection.
func (x *Index) Version() int { return rowsVersion }

// Linger implements Patient.
func (x *Index) Linger() time.Duration { return time.Second }

// Fork implements Forker.
func (x *Index) Fork() projections.Projection { return New(x.log, x.blockSize) }

// PauseWith sets the function that Apply calls now and then while it hashes a block, which takes seconds.
func (x *Index) PauseWith(pause func()) { x.pause.Store(&pause) }

// Latest returns the index at the last marker that was applied since the rows were loaded, or nil.
func (x *Index) Latest() *Snapshot { return x.latest.Load() }

// Checks returns how the committed roots compare with this index.
func (x *Index) Checks() Checks { return *x.checks.Load() }

// Load implements Loader.
func (x *Index) Load(rows projections.Reader, _ event.Offset) error {
	x.rows, x.stored, x.pending = rows, 0, block{}
	x.applied.snapshot, x.applied.checks = nil, Checks{}
	row, ok, err := rows.Get([]byte{rowStored})
	if ok {
		d := decoder{rest: row}
		x.stored = event.Offset(d.uvarint())
		err = d.finish("its last event")
	}
	if err != nil {
		return err
	}
	if row, ok, err = rows.Get([]byte{rowChecks}); ok {
		err = x.applied.checks.decode(row)
	}
	if err != nil {
		return err
	}
	x.Applied(nil)
	return nil
}

// Applied implements Observer.
func (x *Index) Applied([]event.Envelope) {
	x.latest.Store(x.applied.snapshot)
	if checks := x.applied.checks; checks != x.Checks() {
		x.checks.Store(new(checks))
	}
}

// writer is what the Writer of a projections.Store can do.
type writer interface {
	store
	rowReader
}

// Apply implements Projection. Events of unknown kinds are indexed by their Meta, as the format says.
func (x *Index) Apply(w projections.Writer, e event.Envelope) error {
	rows, ok := w.(writer)
	if !ok {
		return errors.New("internal error: the verifiable index cannot read its rows")
	}
	if x.hasPendingBefore(e.Offset) {
		x.pending.add(&e)
	}
	_, marker := e.Event.(*event.IndexMarked)
	if marker || e.Offset-x.stored >= x.blockSize {
		if err := x.flush(rows, e.Offset); err != nil {
			return err
		}
	}
	if marker {
		return x.mark(rows, &e)
	}
	if committed, ok := e.Event.(*event.IndexCommitted); ok {
		return x.check(rows, &e, committed)
	}
	return nil
}

// hasPendingBefore reports whether the pending block has all events between the rows and an offset.
func (x *Index) hasPendingBefore(o event.Offset) bool {
	return x.stored+event.Offset(x.pending.events) == o-1
}

// flush writes the events up to an offset into the rows.
func (x *Index) flush(rows store, last event.Offset) error {
	if !x.hasPendingBefore(last + 1) {
		x.pending = block{}
		err := eachEvent(context.Background(), x.log, x.stored+1, last, func(e *event.Envelope) error {
			x.pending.add(e)
			return nil
		})
		if err != nil {
			return err
		}
	}
	if pause := x.pause.Load(); pause != nil {
		x.pending.pause = *pause
	}
	if err := x.pending.flush(rows); err != nil {
		return err
	}
	x.stored = last
	return rows.Set([]byte{rowStored}, binary.AppendUvarint(nil, uint64(last)))
}

func (x *Index) mark(rows store, marker *event.Envelope) error {
	s, err := takeSnapshot(rows, marker)
	if err != nil {
		return err
	}
	s.rows, s.log = x.rows, x.log
	x.applied.snapshot = s
	x.applied.checks.Marker, x.applied.checks.Root = s.Marker, s.Root
	return errors.Join(rows.Set(rootKey(s.Marker), s.Root[:]), rows.Set([]byte{rowChecks}, x.applied.checks.encode()))
}

func (x *Index) check(rows writer, e *event.Envelope, committed *event.IndexCommitted) error {
	computed, _, err := rows.Get(rootKey(committed.Marker))
	if err != nil {
		return err
	}
	x.applied.checks.note(e, committed, computed)
	return rows.Set([]byte{rowChecks}, x.applied.checks.encode())
}
