// Package snapshots saves the room state in a new file at a fixed interval of events (by default, the constant
// DefaultEvery). A reader that needs the state at an earlier event starts from the nearest snapshot before that event,
// instead of from the beginning of the log. For example, a node that takes over a compliance feed needs the state at
// the last event that the feed has delivered.
//
// A state loaded from a snapshot is only for reading: the files lack the commands that the pool remembers in order to
// detect duplicates. Snapshots are derived data: if a file is damaged, has a different version or belongs to another
// log, the package deletes it and uses the previous snapshot. If a crash leaves temporary files behind, the package
// deletes them at the next start.
package snapshots

import (
	"bufio"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"
	"iter"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/cespare/xxhash/v2"

	"parley/internal/base/panics"
	"parley/internal/base/shortage"
	"parley/internal/base/wait"
	"parley/log/event"
	"parley/projections/chat"
)

// Attribute keys.
const (
	keyFile   = "file"
	keyError  = "error"
	keyOffset = "offset"
)

// DefaultEvery is the number of events between two snapshots of a small state. A new owner applies at most that many events
// before its receipt, which takes less than a second.
const DefaultEvery = 100_000

// writtenPerEvent makes the snapshots of a large state rarer. Applying the events after one then takes about as long as loading it.
const writtenPerEvent = 512

// newest is how many of the newest snapshots are always kept.
const newest = 4

// bytesPerEvent is how much space the snapshots take that are kept for good, for questions about the past. So the events
// from one to the next are in proportion to the size of the state, however long the log is.
const bytesPerEvent = 16

// A file is the magic, the version of the rows (8 bytes), then for each row the lengths of key and value (4 bytes each) and
// both, then a key of length 0, then the checksum of all that. Integers are big-endian.
const (
	magicSHA256 = "parley-state/1\n"
	magicXXH64  = "parley-state/2\n" // since format 0.6
	maxRow      = 64 << 20
	prefix      = "state-"
	tmpExt      = ".tmp"
)

// checksums has the checksum for each magic. It only has to detect damage.
var checksums = map[string]func() hash.Hash{
	magicSHA256: sha256.New,
	magicXXH64:  func() hash.Hash { return xxhash.New() },
}

// Options of a Store.
type Options struct {
	Dir     string
	Version int          // of the rows, as in the state projection
	Every   event.Offset // 0: DefaultEvery
	// Keep returns the offsets that may be needed: for each the newest snapshot at or before it is kept.
	Keep   func() []event.Offset
	Chain  func(event.Offset) (event.Chain, error) // chain value after an event of this node's log, to check that a snapshot belongs to it
	Logger *slog.Logger                            // nil: no log
}

// Store has the snapshots of a node.
type Store struct {
	o    Options
	work chan *chat.State

	writing panics.PlainMutex // locked while Run or Rewrite writes and deletes files
	urgency wait.Urgency      // raised while Rewrite waits for that lock

	mu   panics.Mutex
	next event.Offset   // offset of the next snapshot
	have []event.Offset // ascending
	err  error          // of the last snapshot that was due
}

// Open opens a directory, and creates it if necessary.
func Open(o Options) (*Store, error) {
	if o.Every == 0 {
		o.Every = DefaultEvery
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if err := os.MkdirAll(o.Dir, 0o700); err != nil {
		return nil, err
	}
	entries, err := os.ReadDir(o.Dir)
	if err != nil {
		return nil, err
	}
	s := &Store{o: o, work: make(chan *chat.State, 1), next: o.Every}
	for _, e := range entries {
		var at event.Offset
		if _, err := fmt.Sscanf(e.Name(), prefix+"%d", &at); err != nil || e.Name() != name(at) {
			if filepath.Ext(e.Name()) == tmpExt {
				if err := os.Remove(filepath.Join(o.Dir, e.Name())); err != nil {
					return nil, err
				}
			}
			continue
		}
		s.have = append(s.have, at)
	}
	slices.Sort(s.have)
	if n := len(s.have); n > 0 {
		s.next = s.after(s.have[n-1])
	}
	return s, nil
}

// after returns when the snapshot after that at an offset is due.
func (s *Store) after(at event.Offset) event.Offset {
	if f, err := os.Stat(filepath.Join(s.o.Dir, name(at))); err == nil {
		return at + max(s.o.Every, s.o.Every*event.Offset(f.Size())/(DefaultEvery*writtenPerEvent))
	}
	return at + s.o.Every
}

func name(at event.Offset) string { return fmt.Sprintf("%s%020d", prefix, at) }

// Offer offers a state that nobody changes. If a snapshot is due, Run writes it. Offer never waits.
func (s *Store) Offer(now *chat.State) {
	s.mu.Lock()
	due := now.Offset() >= s.next
	s.mu.Unlock()
	if due {
		select {
		case s.work <- now:
		default: // Run is busy
		}
	}
}

// Run writes snapshots until ctx ends. If one fails it logs a warning and continues.
func (s *Store) Run(ctx context.Context) { s.RunYielding(ctx, func() bool { return false }) }

// longestYield is how long a snapshot is put off at most.
const longestYield = 5 * time.Minute

// RunYielding is Run, but puts a snapshot off while busy returns true.
func (s *Store) RunYielding(ctx context.Context, busy func() bool) {
	for {
		select {
		case <-ctx.Done():
			return
		case now := <-s.work:
			for due := time.Now(); busy() && time.Since(due) < longestYield; {
				if wait.Sleep(ctx, time.Second) != nil {
					return
				}
				select {
				case now = <-s.work: // an older state would keep memory of its own
				default:
				}
			}
			s.takeDue(ctx, now)
		}
	}
}

// Err returns why the last snapshot that was due could not be written.
func (s *Store) Err() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.err
}

func (s *Store) takeDue(ctx context.Context, now *chat.State) {
	s.writing.Lock()
	defer s.writing.Unlock()
	if now.Offset() < s.due() {
		return // offered while the previous one was written
	}
	err := s.take(now, wait.Slowly(ctx.Done(), &s.urgency))
	s.mu.Lock()
	s.err = err
	s.mu.Unlock()
	if err != nil {
		s.o.Logger.Warn("a snapshot of the room state could not be written", keyOffset, now.Offset(), keyError, err)
	}
	s.prune()
}

// Rewrite takes erased texts out of the snapshots before an offset, and no more of these are written. clean changes a state,
// and reports whether it did. A snapshot that cannot be written again is deleted.
func (s *Store) Rewrite(ctx context.Context, before event.Offset, clean func(*chat.State) (bool, error)) error {
	lower := s.urgency.Raise()
	s.writing.Lock()
	lower()
	defer s.writing.Unlock()
	s.mu.Lock()
	s.next = max(s.next, before)
	s.mu.Unlock()
	for before > 1 {
		state, err := s.Before(ctx, before-1)
		if state == nil {
			return err
		}
		before = state.Offset()
		changed, err := clean(state)
		if err != nil {
			return err
		}
		if !changed {
			continue
		}
		if err := s.Take(state); shortage.Is(err) {
			return err
		} else if err != nil {
			s.remove(before)
		}
	}
	return nil
}

func (s *Store) due() event.Offset {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.next
}

// Take writes a snapshot of a state that nobody changes.
func (s *Store) Take(now *chat.State) error { return s.take(now, func() {}) }

// take calls step before each row.
func (s *Store) take(now *chat.State, step func()) (err error) {
	at := now.Offset()
	defer func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.next = max(s.next, s.after(at)); err == nil && !slices.Contains(s.have, at) {
			s.have = append(s.have, at)
			slices.Sort(s.have)
		}
	}()
	final := filepath.Join(s.o.Dir, name(at))
	f, err := os.OpenFile(final+tmpExt, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	// Not synced: after a power cut the file may be damaged, and its hash detects that.
	if err := errors.Join(write(f, s.o.Version, now, step), f.Close()); err != nil {
		return errors.Join(err, os.Remove(final+tmpExt))
	}
	return os.Rename(final+tmpExt, final)
}

func write(f io.Writer, version int, now *chat.State, step func()) error {
	magic := magicSHA256
	if now.Uses(event.Format06) {
		magic = magicXXH64
	}
	sum := checksums[magic]()
	w := bufio.NewWriterSize(io.MultiWriter(f, sum), 1<<18)
	var n [8]byte
	if _, err := w.WriteString(magic); err != nil {
		return err
	}
	binary.BigEndian.PutUint64(n[:], uint64(version))
	if _, err := w.Write(n[:]); err != nil {
		return err
	}
	for k, v := range now.ScanRowsToRead() {
		step()
		binary.BigEndian.PutUint32(n[:4], uint32(len(k)))
		binary.BigEndian.PutUint32(n[4:], uint32(len(v)))
		for _, b := range [][]byte{n[:], k, v} {
			if _, err := w.Write(b); err != nil {
				return err
			}
		}
	}
	clear(n[:])
	if _, err := w.Write(n[:]); err != nil {
		return err
	}
	if err := w.Flush(); err != nil {
		return err
	}
	_, err := f.Write(sum.Sum(nil))
	return err
}

// prune deletes the snapshots that nobody needs.
func (s *Store) prune() {
	asked := s.o.Keep()
	s.mu.Lock()
	defer s.mu.Unlock()
	keep := map[event.Offset]bool{}
	for _, at := range s.have[max(0, len(s.have)-newest):] {
		keep[at] = true
	}
	for _, o := range asked {
		if i := s.before(o); i >= 0 {
			keep[s.have[i]] = true
		}
	}
	lasting := event.Offset(0)
	for _, at := range s.have {
		if f, err := os.Stat(filepath.Join(s.o.Dir, name(at))); err == nil && uint64(f.Size()) <= bytesPerEvent*uint64(at-lasting) {
			keep[at], lasting = true, at
		}
	}
	s.have = slices.DeleteFunc(s.have, func(at event.Offset) bool {
		if !keep[at] {
			s.remove(at)
		}
		return !keep[at]
	})
}

// before returns the index of the newest snapshot at or before an offset, -1 if there is none.
func (s *Store) before(o event.Offset) int {
	i, found := slices.BinarySearch(s.have, o)
	if found {
		return i
	}
	return i - 1
}

func (s *Store) remove(at event.Offset) {
	if err := os.Remove(filepath.Join(s.o.Dir, name(at))); err != nil && !errors.Is(err, fs.ErrNotExist) {
		s.o.Logger.Warn("a snapshot of the room state could not be deleted", keyFile, name(at), keyError, err)
	}
}

// Before returns the newest saved state at or before an offset, nil if there is none. The caller owns it and may only
// read from it (chat.NewStateToRead).
func (s *Store) Before(ctx context.Context, at event.Offset) (*chat.State, error) {
	return s.loadBefore(ctx, at, func() {})
}

// GentlyBefore is Before for work that nobody waits for. It leaves most of the processor time to others.
func (s *Store) GentlyBefore(ctx context.Context, at event.Offset) (*chat.State, error) {
	return s.loadBefore(ctx, at, wait.Gently(ctx.Done()))
}

func (s *Store) loadBefore(ctx context.Context, at event.Offset, step func()) (*chat.State, error) {
	for ctx.Err() == nil {
		s.mu.Lock()
		i := s.before(at)
		if i < 0 {
			s.mu.Unlock()
			return nil, nil
		}
		o := s.have[i]
		s.mu.Unlock()
		state, err := s.load(o, step)
		if err == nil || shortage.Is(err) {
			return state, err
		}
		if !errors.Is(err, fs.ErrNotExist) { // it may have been pruned just now
			s.o.Logger.Warn("a snapshot of the room state cannot be used, and is deleted", keyFile, name(o), keyError, err)
			s.remove(o)
		}
		s.mu.Lock()
		s.have = slices.DeleteFunc(s.have, func(x event.Offset) bool { return x == o })
		s.mu.Unlock()
	}
	return nil, ctx.Err()
}

func (s *Store) load(at event.Offset, step func()) (_ *chat.State, err error) {
	f, err := os.Open(filepath.Join(s.o.Dir, name(at)))
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	return s.decode(f, at, step)
}

// decode reads a snapshot, and checks that it is the one of this log at an offset.
func (s *Store) decode(from io.Reader, at event.Offset, step func()) (_ *chat.State, err error) {
	r := &reader{sum: sha256.New(), in: bufio.NewReaderSize(from, 1<<18)}
	head := r.take(len(magicSHA256) + 8)
	if r.err != nil {
		return nil, r.err
	}
	magic, version := head[:len(magicSHA256)], head[len(magicSHA256):]
	newChecksum, known := checksums[string(magic)]
	if !known || binary.BigEndian.Uint64(version) != uint64(s.o.Version) {
		return nil, errors.New("another version of parley wrote it")
	}
	r.sum = newChecksum()
	r.sum.Write(head)
	state := chat.NewStateToRead()
	err = state.Load(r.rows(step))
	if r.err != nil {
		return nil, r.err
	}
	if err != nil {
		return nil, err
	}
	sum := r.sum.Sum(nil)
	if tail := r.take(len(sum)); r.err != nil || !bytes.Equal(tail, sum) {
		return nil, fmt.Errorf("its hash is wrong: %w", event.ErrCorrupt)
	}
	if _, err := r.in.ReadByte(); err != io.EOF {
		return nil, fmt.Errorf("there is data after its end: %w", event.ErrCorrupt)
	}
	chain, err := s.o.Chain(at)
	if err != nil {
		return nil, err
	}
	if state.Offset() != at || state.Chain() != chain {
		return nil, fmt.Errorf("it belongs to another log: %w", event.ErrCorrupt)
	}
	return state, nil
}

// reader reads rows and hashes them. Its errors are sticky.
type reader struct {
	in  *bufio.Reader
	sum hash.Hash
	err error
}

func (r *reader) take(n int) []byte {
	if r.err != nil {
		return nil
	}
	b := make([]byte, n) // at most maxRow, whatever a damaged file says
	if _, err := io.ReadFull(r.in, b); err != nil {
		r.err = fmt.Errorf("it ends early: %w", event.ErrCorrupt)
		return nil
	}
	r.sum.Write(b)
	return b
}

// rows calls step before each row.
func (r *reader) rows(step func()) iter.Seq2[[]byte, []byte] {
	return func(yield func(key, value []byte) bool) {
		for {
			step()
			n := r.take(8)
			if r.err != nil {
				return
			}
			k, v := binary.BigEndian.Uint32(n[:4]), binary.BigEndian.Uint32(n[4:])
			if k == 0 && v == 0 {
				return
			}
			if k == 0 || k > maxRow || v > maxRow {
				r.err = fmt.Errorf("a row has a key of %d bytes and a value of %d: %w", k, v, event.ErrCorrupt)
				return
			}
			key, value := r.take(int(k)), r.take(int(v))
			if r.err != nil || !yield(key, value) {
				return
			}
		}
	}
}
