// Package log stores the events of a pool on the disk of a node, in the order in which they happened. Its append-only
// log is both the Raft log and the event log, so an event is written and synced only once, by Append.
//
// The log stores entries by Raft index. When entries are committed, the log verifies the hash chain and assigns
// consecutive offsets to their events. Readers can read up to the committed mark and wait for more events. The log does
// not know the rules of Raft or of rooms. But it knows which events remove messages, and erases the texts of these
// messages when it is told to.
//
// Guarantees: when Append has returned, its entries are on disk. Entries up to the committed mark never change and are
// never deleted; only the bodies of events can be erased. If stored bytes have changed, reading them gives an error of
// class event.ErrCorrupt. The log cannot detect that its end is missing (FORMAT.md section 6); package raftnode checks
// that.
//
// FORMAT.md describes the layouts, what happens after a crash, and what is assumed of disks.
package log

import (
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/log/event"
	"parley/log/guard"
	"parley/log/readonly"
)

// Errors. Damage is of class event.ErrCorrupt.
var (
	ErrNotFound  = errors.New("there is no such entry")              // an index outside FirstIndex..LastIndex
	ErrCommitted = errors.New("the entry is committed")              // it would be changed or removed
	ErrGap       = errors.New("the entry does not continue the log") // Append with a gap, or over existing entries
	ErrClosed    = errors.New("the log is closed")                   // the log or the reader
	ErrReadOnly  = readonly.Err                                      //
	ErrFailed    = guard.ErrFailed                                   // after a failed write; see Failed
	ErrInUse     = readonly.ErrInUse                                 // from Open
	// ErrVersion is an error of Open, or about a row. The log is not damaged.
	ErrVersion = errors.New("written by a newer version of this program; start that version or a newer one, and do not change the directory")
	ErrNoLog   = errors.New("there is no log in this directory")              // Open with ReadOnly
	ErrInvalid = errors.New("the entry is not valid")                         // Append of a command without a valid batch
	ErrRemoval = errors.New("a removal names an event that is not a message") // from Erase: the removal should not have been decided
)

// classed is an error with a text of its own, and the class of another error.
type classed struct {
	text  string
	class error
}

func (c classed) Error() string { return c.text }
func (c classed) Unwrap() error { return c.class }

// Options of a log. The zero value is a log on the real disk.
type Options struct {
	FS            vfs.FS       // nil: the disk
	Logger        *slog.Logger // nil: no log
	CacheBytes    int64        // block cache, including the memtables; 0: 32 MiB
	MemTableBytes uint64       // 0: 8 MiB; measured best for a log between 8 and 16 MiB
	EntryBytes    int          // approximate memory for decoded entries; 0: 16 MiB
	ReadOnly      bool         // never write into the directory; for the logs of stopped nodes
	Damaged       bool         // with ReadOnly: show what stands before the damage in a write-ahead log
}

// Record is one Raft entry.
type Record struct {
	Index      event.Index
	Term       uint64
	Type       uint8 // number of raft.LogType; 0 is a command, whose Data is a sealed event.Batch
	Data       []byte
	Extensions []byte
	AppendedAt time.Time // for information only
}

// Head is the committed mark.
type Head struct {
	Index  event.Index  // of the last committed entry
	Offset event.Offset // of the last event; 0: none yet
	Chain  event.Chain  // after that event
	At     event.Time   // of that event
}

// Log is an open log. Its methods may be called concurrently.
//
// Locks are taken in the order erasing, snapshots, appending, committing, order, mu.
type Log struct {
	db       any // see dbOf
	blocks   any // see blockCacheOf; it belongs to db
	dir      string
	fs       vfs.FS // as Pebble uses it
	readOnly bool
	upgraded bool // the store's format was upgraded while it opened; for openStore only
	logger   *slog.Logger
	metrics  *Metrics

	erasing   sync.Mutex   // one Erase at a time
	snapshots sync.RWMutex // read-locked while a snapshot is open, locked while bodies are overwritten
	scrubbing atomic.Bool  // write-ahead logs are not reused; for guard.FS

	appending  sync.Mutex // one Append or TruncateSuffix at a time; held over the sync
	committing sync.Mutex // one Commit or TruncateSuffix at a time; only the latter syncs while it holds it
	order      sync.Mutex // passes a batch to Pebble together with its mark; never held during a sync

	corrections atomic.Pointer[[]event.Correction] // never changed in place; may go beyond the mark

	inUse sync.RWMutex // read-locked by each call that uses db, locked by Close

	mu       sync.Mutex // guards the fields below
	last     event.Index
	epoch    uint64 // counts truncations
	mark     mark
	erasure  erasure
	advanced chan struct{} // closed and replaced when mark moves
	closed   chan struct{}

	removals removalList // guarded by mu

	fault    *guard.Fault
	entries  *entryCache
	expected expected
	assumed  any // see assumedRowsOf: rows that are only in memory (Assume); nil: none
}

// Open opens the log in dir. It creates the log if there is none, unless o.ReadOnly is set. Damage that it notices,
// including a store that does not open, is of class event.ErrCorrupt. Verify finds the rest.
func Open(dir string, o Options) (*Log, error) {
	if o.FS == nil {
		o.FS = guard.Patient(vfs.Default)
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.CacheBytes <= 0 {
		o.CacheBytes = 32 << 20 // blocks are not compressed, so the system's cache of files is nearly as fast
	}
	if o.MemTableBytes == 0 {
		o.MemTableBytes = 8 << 20
	}
	if o.EntryBytes <= 0 {
		o.EntryBytes = 16 << 20
	}
	l := &Log{
		dir:      dir,
		readOnly: o.ReadOnly,
		logger:   o.Logger,
		advanced: make(chan struct{}),
		closed:   make(chan struct{}),
		entries:  newEntryCache(o.EntryBytes),
	}
	l.fault = guard.NewFault(o.Logger)
	l.metrics = newMetrics(l)
	if err := l.openStore(o); err != nil {
		return nil, fmt.Errorf("cannot open the log %s: %w", dir, err)
	}
	if err := l.load(); err != nil {
		return nil, errors.Join(fmt.Errorf("cannot open the log %s: %w", dir, err), l.closeStore())
	}
	return l, nil
}

// FirstIndex returns the index of the first entry: 0 for an empty log, otherwise 1, because the beginning is never
// deleted.
func (l *Log) FirstIndex() event.Index { return min(l.LastIndex(), 1) }

// LastIndex returns the index of the last entry, committed or not; 0 for an empty log.
func (l *Log) LastIndex() event.Index {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.last
}

// Head returns the committed mark.
func (l *Log) Head() Head {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.mark.Head
}

// Void returns the number of committed batches that did not continue the log and have no effect. It should stay 0,
// because the sequencer waits for a barrier at each term.
func (l *Log) Void() uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.mark.void
}

// Failed returns a channel that is closed once a write or sync has failed. From then on all writes return ErrFailed.
// The outcome of the failed write is unknown, and a later successful sync would not prove that its data is on disk.
// Reading still works. The node should stop.
func (l *Log) Failed() <-chan struct{} { return l.fault.Done() }

// Err returns the error that made the log fail, or nil.
func (l *Log) Err() error { return l.fault.Err() }

// Metrics returns the collectors of this log.
func (l *Log) Metrics() *Metrics { return l.metrics }

// DropCache empties the caches of blocks and of decoded entries, so that their memory can go back to the system.
func (l *Log) DropCache() {
	if l.enter() != nil {
		return
	}
	defer l.leave()
	l.entries.dropFrom(0)
	release := blockCacheOf(l).Reserve(int(blockCacheOf(l).MaxSize())) // that leaves no room for blocks
	release()
}

// Close ends all waiting readers, waits for the calls in progress, and closes the store.
func (l *Log) Close() error {
	l.mu.Lock()
	select {
	case <-l.closed:
		l.mu.Unlock()
		return nil
	default:
	}
	close(l.closed)
	l.mu.Unlock()
	l.inUse.Lock()
	defer l.inUse.Unlock()
	if err := l.closeStore(); err != nil {
		return fmt.Errorf("cannot close the log %s: %w", l.dir, err)
	}
	return nil
}

// enter begins a call that uses the store. leave ends it.
func (l *Log) enter() error {
	l.inUse.RLock()
	select {
	case <-l.closed:
		l.inUse.RUnlock()
		return ErrClosed
	default:
		return nil
	}
}

func (l *Log) leave() { l.inUse.RUnlock() }

// enterWrite begins a call that writes.
func (l *Log) enterWrite() error {
	if l.readOnly {
		return ErrReadOnly
	}
	return l.enter()
}
