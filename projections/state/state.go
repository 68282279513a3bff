// Package state gives readers the current state of rooms, users and configuration. It is a projection: it keeps a
// chat.State in memory and saves that state as rows in the views store, so that a restart loads the state instead of
// applying all events again. The rows include the commands that the pool remembers in order to detect duplicates.
package state

import (
	"errors"
	"fmt"
	"iter"
	"sync/atomic"

	"parley/internal/base/panics"
	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
	"parley/projections/internal/table"
)

// Name is the projection's name in the store.
const Name = "state"

// version of the rows and of the result of Fold. Increase it when either changes.
const version = 12 // 2: how far feeds are behind, legal holds; 3: sealed passwords; 4: topics of rooms; 5: what targets of feeds have refused; 6: limits for files; 7: when members came; 8: corrections; 9: sign-ins; 10: marks; 11: owners of addresses; 12: removed messages

// Rooms is the projection. Its current state can be read at any time, without a lock.
type Rooms struct {
	// live is the state that is updated. Only the runner's goroutine uses it, or Rebuild while the runner waits.
	live  *chat.State
	saver saver // of live

	current   atomic.Pointer[chat.State] // a clone of live that nobody changes
	cloning   panics.Mutex               // Clone changes the state that it copies from
	observers []func(run []event.Envelope, before, after *chat.State)
	wanted    wanted
}

var (
	_ projections.Projection = (*Rooms)(nil)
	_ projections.Replayer   = (*Rooms)(nil)
	_ projections.Forker     = (*Rooms)(nil)
	_ projections.Observer   = (*Rooms)(nil)
)

// New returns a projection with an empty state.
func New() *Rooms {
	r := &Rooms{live: chat.NewState()}
	r.publish()
	return r
}

// OnApplied sets a function that is called after each run of events with the snapshots before and after it, in log
// order, on the runner's goroutine, once Current returns the new snapshot. f must not block for long, because the whole
// node waits for it. A run is long while catching up, and otherwise one log entry. Call OnApplied before the projection
// runs.
func (r *Rooms) OnApplied(f func(run []event.Envelope, before, after *chat.State)) {
	r.observers = append(r.observers, f)
}

// Current returns the newest snapshot. It never changes, and any number of goroutines may read it.
func (r *Rooms) Current() *chat.State { return r.current.Load() }

// Clone returns a copy of the newest snapshot that the caller owns and may change.
func (r *Rooms) Clone() *chat.State {
	r.cloning.Lock()
	defer r.cloning.Unlock()
	return r.current.Load().Clone()
}

// Name implements Projection.
func (r *Rooms) Name() string { return Name }

// Version implements Projection.
func (r *Rooms) Version() int { return version }

// ReadFromMemory implements Resident.
func (r *Rooms) ReadFromMemory() {}

// Fork implements Forker.
func (r *Rooms) Fork() projections.Projection { return New() }

// Apply implements Projection.
func (r *Rooms) Apply(w projections.Writer, e event.Envelope) error {
	s := &r.saver
	s.w, s.err = w, nil
	defer func() { s.w = nil }() // the writer may have large buffers
	var save chat.Saver
	if w != nil { // see projections.Replayer
		save = s
	}
	if err := r.live.Fold(e, save); err != nil {
		return err
	}
	if r.wanted.n.Load() > 0 {
		r.wanted.serve(r.live)
	}
	return s.err
}

// Rows implements Replayer.
func (r *Rooms) Rows() iter.Seq2[[]byte, []byte] { return r.live.Clone().Rows() }

// Applied implements Observer.
func (r *Rooms) Applied(run []event.Envelope) {
	before := r.current.Load()
	after := r.publish()
	for _, f := range r.observers {
		f(run, before, after)
	}
}

func (r *Rooms) publish() *chat.State {
	s := r.live.Clone()
	r.current.Store(s)
	return s
}

// Load implements Loader.
func (r *Rooms) Load(rows projections.Reader, at event.Offset) error {
	s := chat.NewState()
	var scan error
	err := s.Load(func(yield func(key, value []byte) bool) {
		scan = rows.Scan(nil, nil, yield)
	})
	if err := errors.Join(scan, err); err != nil {
		return err
	}
	if s.Offset() != at {
		return fmt.Errorf("the stored state is that at event %d, not at event %d: %w", s.Offset(), at, event.ErrCorrupt)
	}
	r.live = s
	r.publish()
	return nil
}

// saver keeps the first error, because Fold does not check errors.
type saver struct {
	w      projections.Writer
	err    error
	buffer table.Buffer
}

// RowBuffer is for table.BufferOf. The Writer of another program may keep keys and values, so it gets newly allocated
// slices.
func (s *saver) RowBuffer() *table.Buffer {
	if _, copies := s.w.(interface{ CopiesRows() }); copies {
		return &s.buffer
	}
	return nil
}

// Set implements chat.Saver.
func (s *saver) Set(key, value []byte) {
	if s.err == nil {
		s.err = s.w.Set(key, value)
	}
}

// Delete implements chat.Saver.
func (s *saver) Delete(key []byte) {
	if s.err == nil {
		s.err = s.w.Delete(key)
	}
}
