// Package merkle returns the hashes that make up a proof about the log. It is a projection: the Merkle tree (RFC 6962
// section 2.1) over all events. A root, an inclusion proof or a consistency proof needs a few hundred reads, however
// long the log is.
//
// The event at offset o is leaf o-1; its hash is event.Envelope.RecordHash. The projection stores the hashes of
// complete subtrees of 256 leaves or more, which takes about a third of a byte for each event. Hashes of smaller
// subtrees are computed from the log when they are needed. The leaves of the last, incomplete subtree are stored too,
// so that a restart reads nothing from the log.
package merkle

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"golang.org/x/mod/sumdb/tlog"

	"parley/log/event"
	"parley/projections"
)

// Name is the projection's name in the store.
const Name = "merkle"

// version of the rows. Increase it when they change.
const version = 1

// Rows: "h" + level (1 byte) + n (8 bytes) is the hash of leaves [n<<level, (n+1)<<level); "l" + i (1 byte) is leaf i of
// the incomplete subtree of 256.
const (
	rowHash = 'h'
	rowLeaf = 'l'

	stored = 8 // the lowest level with rows
	width  = 1 << stored
)

// ErrNotRunning is returned by reads before a Store has loaded the projection.
var ErrNotRunning = errors.New("this node is still starting and cannot make proofs yet; try again")

// Tree is the projection and its reader.
type Tree struct {
	rows atomic.Pointer[projections.Reader]

	// Only the runner's goroutine uses these.
	leaves []tlog.Hash         // of the incomplete subtree
	right  map[int64]tlog.Hash // by level: the last complete subtree whose sibling is missing
}

var (
	_ projections.Projection = (*Tree)(nil)
	_ projections.Loader     = (*Tree)(nil)
	_ projections.Forker     = (*Tree)(nil)
)

// New returns a tree without rows, for a projections.Store to run.
func New() *Tree { return &Tree{right: make(map[int64]tlog.Hash)} }

// Name implements Projection.
func (t *Tree) Name() string { return Name }

// Version implements Projection.
func (t *Tree) Version() int { return version }

// Linger implements Patient.
func (t *Tree) Linger() time.Duration { return time.Second }

// Fork implements Forker.
func (t *Tree) Fork() projections.Projection { return New() }

// Load implements Loader.
func (t *Tree) Load(r projections.Reader, at event.Offset) error {
	t.leaves, t.right = t.leaves[:0], make(map[int64]tlog.Hash)
	for i := range int(at % width) {
		h, err := readRow(r, leafKey(i))
		if err != nil {
			return err
		}
		t.leaves = append(t.leaves, h)
	}
	// A subtree waits for its sibling at each level whose bit is set in the size.
	for level := int64(stored); at>>level > 0; level++ {
		if n := int64(at >> level); n&1 == 1 {
			h, err := readRow(r, hashKey(level, n-1))
			if err != nil {
				return err
			}
			t.right[level] = h
		}
	}
	t.rows.Store(&r)
	return nil
}

func readRow(r projections.Reader, key []byte) (h tlog.Hash, err error) {
	b, ok, err := r.Get(key)
	if err == nil && (!ok || len(b) != tlog.HashSize) {
		err = fmt.Errorf("the row %x of the views has no hash: %w", key, event.ErrCorrupt)
	}
	if err != nil {
		return h, err
	}
	return tlog.Hash(b), nil
}

func leafKey(i int) []byte { return []byte{rowLeaf, byte(i)} }

func hashKey(level, n int64) []byte {
	return binary.BigEndian.AppendUint64([]byte{rowHash, byte(level)}, uint64(n))
}

// Apply implements Projection. Events of unknown kinds are leaves too.
func (t *Tree) Apply(w projections.Writer, e event.Envelope) error {
	if want := int64(e.Offset-1) % width; want != int64(len(t.leaves)) {
		return fmt.Errorf("internal error: event %d does not follow the last one in the Merkle tree, whose last part has %d events", e.Offset, len(t.leaves))
	}
	leaf := tlog.Hash(e.RecordHash())
	if err := w.Set(leafKey(len(t.leaves)), leaf[:]); err != nil {
		return err
	}
	if t.leaves = append(t.leaves, leaf); len(t.leaves) < width {
		return nil
	}
	h := subtree(t.leaves)
	t.leaves = t.leaves[:0]
	for level, n := int64(stored), int64(e.Offset)/width-1; ; level, n = level+1, n/2 {
		if err := w.Set(hashKey(level, n), h[:]); err != nil {
			return err
		}
		if n&1 == 0 {
			t.right[level] = h
			return nil
		}
		h = tlog.NodeHash(t.right[level], h)
		delete(t.right, level)
	}
}

// subtree returns the hash of 2^n leaves. It overwrites the leaves.
func subtree(leaves []tlog.Hash) tlog.Hash {
	for n := len(leaves); n > 1; n /= 2 {
		for i := range n / 2 {
			leaves[i] = tlog.NodeHash(leaves[2*i], leaves[2*i+1])
		}
	}
	return leaves[0]
}

// Log reads the leaves again.
type Log interface {
	// Read returns up to max committed events from an offset on.
	Read(from event.Offset, max int) ([]event.Envelope, error)
}

// Hashes returns a reader of the hashes of complete subtrees, numbered as by tlog.StoredHashIndex, for proofs. The
// caller must have waited for the projection to reach the size in question. Use it for one proof on one goroutine,
// because it caches what it reads.
func (t *Tree) Hashes(ctx context.Context, log Log) (tlog.HashReader, error) {
	r := t.rows.Load()
	if r == nil {
		return nil, ErrNotRunning
	}
	runs := make(map[int64][]tlog.Hash) // leaves by subtree of 256; a proof needs two or three of these
	hash := func(index int64) (tlog.Hash, error) {
		level, n := tlog.SplitStoredHashIndex(index)
		if level >= stored {
			return readRow(*r, hashKey(int64(level), n))
		}
		first := n << level
		run, ok := runs[first/width]
		if !ok {
			var err error
			if run, err = readLeaves(ctx, log, first/width*width); err != nil {
				return tlog.Hash{}, err
			}
			runs[first/width] = run
		}
		from, to := first%width, first%width+1<<level
		if to > int64(len(run)) {
			return tlog.Hash{}, fmt.Errorf("this node does not have the events %d to %d yet", first+1, first+1<<level)
		}
		return subtree(append([]tlog.Hash(nil), run[from:to]...)), nil
	}
	return tlog.HashReaderFunc(func(indexes []int64) ([]tlog.Hash, error) {
		out := make([]tlog.Hash, len(indexes))
		for i, index := range indexes {
			var err error
			if out[i], err = hash(index); err != nil {
				return nil, err
			}
		}
		return out, nil
	}), nil
}

// readLeaves returns the leaves of a subtree of 256, fewer at the end of the log.
func readLeaves(ctx context.Context, log Log, first int64) ([]tlog.Hash, error) {
	var out []tlog.Hash
	for len(out) < width {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		from := event.Offset(first) + 1 + event.Offset(len(out))
		run, err := log.Read(from, width-len(out))
		if err != nil {
			return nil, fmt.Errorf("cannot read the log from event %d on: %w", from, err)
		}
		if len(run) == 0 {
			return out, nil
		}
		for i := range run {
			out = append(out, run[i].RecordHash())
		}
	}
	return out, nil
}
