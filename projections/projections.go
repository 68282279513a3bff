// Package projections maintains data that is derived from the log. It reads events in order, passes them to a
// Projection, and stores the resulting rows together with their checkpoint (their position in the log), so that a crash
// cannot separate the two.
//
// Derived data can always be rebuilt. If it may be damaged, it is deleted and derived again from the log.
//
// A Runner reads the log: in large batches to catch up, then entry by entry. A rebuild writes new rows while readers
// still see the old ones. Runners can share the decoding of the log: see ShareReading. A Sink stores the rows: the type
// Store is the Sink for Pebble (the "views" store), and package search provides a Sink for Bleve.
//
// A Sink writes the rows and their checkpoint atomically, but does not sync each write. So after a power cut both may
// revert to an earlier state, and the Runner reads some events again.
//
// The log's committed mark, which records where the committed events end, may also be too low after a crash, so a
// checkpoint can be ahead of the log for a while. The missing events were committed, and will be committed again at the
// same offsets. So the Runner waits until the log has passed the checkpoint. Then the Runner compares the chain value
// of the checkpoint with that of the log. If they differ, the rows belong to another log and are deleted.
package projections

import (
	"context"
	"errors"
	"fmt"
	"time"

	"parley/log"
	"parley/log/event"
)

// Errors. Runner.Err says why a Runner stopped.
var (
	ErrClosed     = errors.New("the projection is closed")
	ErrStopped    = errors.New("the projection has stopped")
	ErrRebuilding = errors.New("the projection is being rebuilt already; wait until that has ended")
)

// Source is the part of *log.Log that a Runner needs.
type Source interface {
	Head() log.Head
	// Read returns committed events from an offset on. It returns none only if from is after the end of the log.
	Read(from event.Offset, maxEvents int) ([]event.Envelope, error)
	// WaitFor returns when the event at o is committed.
	WaitFor(ctx context.Context, o event.Offset) error
}

var _ Source = (*log.Log)(nil)

// Writer writes the rows of one projection. It adds the projection's prefix to the keys.
type Writer interface {
	Set(key, value []byte) error
	Delete(key []byte) error
}

// ReadWriter is implemented by the Writer of a Store. It reads the rows including what was written so far, which
// Readers do not see yet. Scan is expensive, because it copies the batch.
type ReadWriter interface {
	Writer
	// Scan is as in Reader. visit must not write.
	Scan(first, end []byte, visit func(key, value []byte) bool) error
}

// Updater is implemented by the Writer of a Store, for rows whose value depends on the one before. It costs one read of the store.
// Such rows must not be changed by Set or Delete.
type Updater interface {
	// Update replaces a value by what change returns for it. nil stands for no row. change may update other rows.
	Update(key []byte, change func(old []byte) ([]byte, error)) error
}

// Reader reads the rows of one projection. Any goroutine may use it at any time. After a rebuild it reads the new rows.
type Reader interface {
	// Get returns a copy of the value, and whether it exists.
	Get(key []byte) (value []byte, ok bool, err error)
	// Scan visits the rows with first <= key < end in key order until visit returns false. A nil end means the end of
	// the projection's rows. It sees a snapshot. Key and value are valid only during the visit.
	Scan(first, end []byte, visit func(key, value []byte) bool) error
}

// BackReader is implemented by the Reader of a Store.
type BackReader interface {
	Reader
	// ScanBack is Scan from the last row to the first.
	ScanBack(first, end []byte, visit func(key, value []byte) bool) error
}

// Projection turns events into rows. It has no memory between events, unless it is also a Loader and a Forker.
type Projection interface {
	Name() string                           // unique in its Store, without NUL
	Version() int                           // increase it to rebuild the rows from the first event
	Apply(w Writer, e event.Envelope) error // applies one event; must not use a clock, the network or goroutines
}

// Loader is a Projection that reads its rows, or has memory that is filled from them. Load is called before the first
// Apply, after a rebuild, and when a run of events failed. at is the offset of the rows, 0 if there are none. If Load
// returns an error at another offset, the rows are damaged and are rebuilt.
type Loader interface {
	Load(r Reader, at event.Offset) error
}

// Forker is a Projection with memory. Fork returns a new, empty one for a rebuild.
type Forker interface {
	Fork() Projection
}

// Patient is a Projection whose readers need not see an event at once. An event at the end of the log waits up to
// Linger for others, so that they are written together. A call of WaitFor ends the wait.
type Patient interface {
	Linger() time.Duration
}

// Sessionless is a Projection that has no use for sign-ins, joins, parts and reads of a history, which are most events.
// Apply is not called for them.
type Sessionless interface {
	IgnoresSessions()
}

// Resident is a Projection whose readers use its memory, and never its rows. Its changes are written to the Store
// together, once in Options.SyncEvery. Apply may use only Set and Delete.
type Resident interface {
	Loader
	ReadFromMemory()
}

// Observer is a Projection that is told when a run of events was applied. Applied is called in log order on
// the runner's goroutine before WaitFor returns, so it must not block for long.
type Observer interface {
	Applied(run []event.Envelope)
}

// Checkpoint says how far a Sink is, and for which version of its projection.
type Checkpoint struct {
	Offset  event.Offset `wire:"1"`
	Chain   event.Chain  `wire:"2"` // after the event at Offset
	Version int          `wire:"3"`
}

// Sink stores what a Runner reads. The Runner calls it from one goroutine at a time.
type Sink interface {
	Checkpoint() Checkpoint
	// Apply applies the run and moves the checkpoint to its last event, or leaves both unchanged. The run begins right
	// after the checkpoint. If an event cannot be applied the error is a *FoldError. A damaged sink may reset itself
	// and return nil, unless the runner is PerEntry. After a *RetryError the sink is called again, also by Reset; after
	// one of Swap it is unchanged.
	Apply(run []event.Envelope) error
	// Settled is called when the sink has reached the end of the log. It may delete rows that it kept as a precaution.
	Settled() error
	// Alone reports whether it has no rows of an older version.
	Alone() bool
	// Reset deletes everything. The checkpoint is zero afterwards.
	Reset() error
	// Beside returns an empty sink of the same type, for a rebuild.
	Beside() (Sink, error)
	// Swap replaces this sink's rows by those of other, which is from Beside and at the same offset; for Adopt it may be further.
	Swap(other Sink) error
	// Discard deletes a sink from Beside that is not needed.
	Discard() error
}

// RetryError is an error of a Sink that may pass, such as a full disk. It does not stop the Runner.
type RetryError struct {
	After time.Duration // how long to wait before the next attempt
	Err   error
}

// Error names the reason.
func (e *RetryError) Error() string { return e.Err.Error() }

// Unwrap returns the reason.
func (e *RetryError) Unwrap() error { return e.Err }

// FoldError says which event a projection could not apply.
type FoldError struct {
	Offset event.Offset
	Kind   event.Kind
	Err    error
}

// Error names the event.
func (f *FoldError) Error() string {
	return fmt.Sprintf("event %d (%s) cannot be applied: %v", f.Offset, f.Kind, f.Err)
}

// Unwrap returns the projection's own error.
func (f *FoldError) Unwrap() error { return f.Err }

// ErrUnknownKind is returned by projections for an event of a kind that this version does not know. If it was skipped,
// different versions would derive different rows from the same log.
var ErrUnknownKind = errors.New("this version does not know this kind of event; install the version of the other nodes")

// Known returns ErrUnknownKind for an event of an unknown kind.
func Known(e event.Envelope) error {
	if _, unknown := e.Event.(*event.Unknown); unknown {
		return fmt.Errorf("%s: %w", e.Kind(), ErrUnknownKind)
	}
	return nil
}
