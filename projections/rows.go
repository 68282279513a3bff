package projections

import (
	"encoding/binary"
	"errors"
	"fmt"
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"parley/internal/base/shortage"
	"parley/log/event"
	"parley/log/wire"
)

// Rows of the store. Every projection has generations of rows; one of them is live, and that row is the swap.
//
//	'g' name NUL              live generation (4 bytes)
//	'c' name NUL generation   checkpoint of a generation
//	'd' name NUL generation   prefix of its rows
//
// All integers are big-endian.
const (
	regionLive       = 'g'
	regionCheckpoint = 'c'
	regionData       = 'd'
)

func liveKey(name string) []byte {
	return append(append([]byte{regionLive}, name...), 0)
}

func genKey(region byte, name string, gen uint32) []byte {
	return binary.BigEndian.AppendUint32(append(append([]byte{region}, name...), 0), gen)
}

// successor returns the first key after all keys with this prefix.
func successor(prefix []byte) []byte {
	end := append([]byte(nil), prefix...)
	for i := len(end) - 1; i >= 0; i-- {
		if end[i]++; end[i] != 0 {
			return end[:i+1]
		}
	}
	return nil
}

// rows is the Sink of a Store. Rows and checkpoint are in one Pebble batch. It is also the projection's Reader.
type rows struct {
	s      *Store
	src    Source
	p      Projection
	name   string
	beside bool // a rebuild, which has no observers
	cp     Checkpoint

	// old is a live generation of another version. It stays until the new one has caught up, so that its rows are still
	// there after a crash or for an older program. 0: none.
	old       uint32
	oldOffset event.Offset

	writing sync.Mutex // locked while cp or unsaved change, because the store calls save at any time
	unsaved *writer    // the changes between the checkpoint in the store and cp; nil: there are no events between them
	replay  *replay    // instead of unsaved; nil: there is none
	writers sync.Pool  // closed ones, for their buffers

	mu  sync.RWMutex // locked while gen or its rows are replaced
	gen uint32
}

// openRows finds the generation for the version of p, and calls Load.
func openRows(s *Store, src Source, p Projection) (*rows, error) {
	r := &rows{s: s, src: src, p: p, name: p.Name()}
	r.cp.Version = p.Version()
	live, err := r.liveGen()
	if err != nil {
		return nil, err
	}
	gens, err := r.generations()
	if err != nil {
		return nil, err
	}
	last := live
	for gen := range gens {
		last = max(last, gen)
	}
	if cp, ok := gens[live]; ok && cp.Version == p.Version() {
		r.gen, r.cp = live, cp
	} else {
		// An interrupted upgrade may have left rows of our version: continue with the most advanced.
		for gen, cp := range gens {
			if cp.Version == p.Version() && (r.gen == 0 || cp.Offset > r.cp.Offset) {
				r.gen, r.cp = gen, cp
			}
		}
	}
	b := dbOf(s).NewBatch()
	defer func() { _ = b.Close() }() // never committed twice, so there is no error
	if r.gen == 0 {
		r.gen = last + 1
	}
	if cp, ok := gens[live]; ok && live != r.gen {
		r.old, r.oldOffset = live, cp.Offset
	} else if live != r.gen {
		if err := b.Set(liveKey(r.name), binary.BigEndian.AppendUint32(nil, r.gen), nil); err != nil {
			return nil, err
		}
	}
	for gen := range gens {
		if gen != r.gen && gen != r.old {
			if err := removeGeneration(r, b, gen); err != nil {
				return nil, err
			}
		}
	}
	if err := commitBatch(s, b); err != nil {
		return nil, err
	}
	if r.old != 0 {
		s.o.Logger.Info("a projection has a new version, and is rebuilt", attrProjection, r.name,
			attrVersion, p.Version(), attrOffset, r.cp.Offset, attrEvents, uint64(r.oldOffset))
	}
	if err := r.load(); err != nil {
		if r.cp.Offset == 0 || shortage.Is(err) {
			return nil, err
		}
		s.o.Logger.Warn("the data of a projection cannot be read, so it is rebuilt", attrProjection, r.name, attrErr, err)
		return r, r.Reset()
	}
	return r, nil
}

func (r *rows) liveGen() (uint32, error) {
	v, ok, err := r.s.get(liveKey(r.name))
	if err != nil || !ok {
		return 0, err
	}
	if len(v) != 4 {
		return 0, fmt.Errorf("the record of the present version of projection %s has a wrong length, %d bytes: %w", r.name, len(v), event.ErrCorrupt)
	}
	return binary.BigEndian.Uint32(v), nil
}

// generations returns the checkpoints by generation.
func (r *rows) generations() (map[uint32]Checkpoint, error) {
	prefix := append(append([]byte{regionCheckpoint}, r.name...), 0)
	out := map[uint32]Checkpoint{}
	var bad error
	err := r.s.scan(prefix, successor(prefix), func(k, v []byte) bool {
		var cp Checkpoint
		if len(k) != len(prefix)+4 {
			bad = fmt.Errorf("the name of a checkpoint of projection %s has a wrong length, %d bytes: %w", r.name, len(k), event.ErrCorrupt)
		} else if err := wire.Unmarshal(v, &cp); err != nil {
			bad = fmt.Errorf("the checkpoint of projection %s cannot be read: %w", r.name, err)
		} else {
			out[binary.BigEndian.Uint32(k[len(prefix):])] = cp
		}
		return bad == nil
	})
	return out, errors.Join(err, bad)
}

// removeGeneration adds the deletion of a generation to a batch.
func removeGeneration(r *rows, b *pebble.Batch, gen uint32) error {
	prefix := genKey(regionData, r.name, gen)
	if err := b.DeleteRange(prefix, successor(prefix), nil); err != nil {
		return err
	}
	return b.Delete(genKey(regionCheckpoint, r.name, gen), nil)
}

func (r *rows) load() error {
	l, ok := r.p.(Loader)
	if !ok || r.beside && !r.forked() {
		return nil
	}
	if err := l.Load(r, r.cp.Offset); err != nil {
		return fmt.Errorf("the data of projection %s at event %d cannot be read: %w", r.name, r.cp.Offset, err)
	}
	return nil
}

func (r *rows) forked() bool {
	_, ok := r.p.(Forker)
	return ok
}

// Checkpoint returns the position of the rows.
func (r *rows) Checkpoint() Checkpoint { return r.cp }

// Settled makes the generation of a new version live once it has caught up with the old one.
//
// After a crash before this batch is on disk, the next start finds both generations and continues with the new one.
func (r *rows) Settled() error {
	if r.old == 0 || r.cp.Offset < r.oldOffset {
		return nil
	}
	if err := r.save(); err != nil {
		return err
	}
	b := dbOf(r.s).NewBatch()
	defer func() { _ = b.Close() }() // never committed twice, so there is no error
	if err := makeLive(r, b, r.gen, r.old); err != nil {
		return err
	}
	r.old = 0
	return nil
}

// Alone implements Sink.
func (r *rows) Alone() bool { return r.old == 0 }

// makeLive replaces one live generation by another, in one batch.
func makeLive(r *rows, b *pebble.Batch, gen, old uint32) error {
	if err := b.Set(liveKey(r.name), binary.BigEndian.AppendUint32(nil, gen), nil); err != nil {
		return err
	}
	if err := removeGeneration(r, b, old); err != nil {
		return err
	}
	return commitBatch(r.s, b)
}

// Reset deletes the rows, and those of an older generation, which are in doubt too.
func (r *rows) Reset() error {
	if err := r.empty(); err != nil {
		return err
	}
	return r.load()
}

func (r *rows) empty() error {
	r.writing.Lock()
	defer r.writing.Unlock()
	r.dropUnsaved()
	r.mu.Lock()
	defer r.mu.Unlock()
	b := dbOf(r.s).NewBatch()
	defer func() { _ = b.Close() }() // never committed twice, so there is no error
	if err := removeGeneration(r, b, r.gen); err != nil {
		return err
	}
	old := r.old
	if old == 0 {
		if err := commitBatch(r.s, b); err != nil {
			return err
		}
	} else if err := makeLive(r, b, r.gen, old); err != nil {
		return err
	}
	r.old = 0
	r.cp = Checkpoint{Version: r.cp.Version}
	return nil
}

// Beside begins another generation. It is not live, so the next start deletes it after a crash.
func (r *rows) Beside() (Sink, error) {
	gens, err := r.generations()
	if err != nil {
		return nil, err
	}
	o := &rows{s: r.s, src: r.src, p: r.p, name: r.name, beside: true, gen: r.gen + 1}
	o.cp.Version = r.cp.Version
	for gen := range gens {
		o.gen = max(o.gen, gen+1)
	}
	if f, ok := r.p.(Forker); ok {
		o.p = f.Fork()
	}
	return o, o.load()
}

// Swap makes the rows of other live and loads them.
func (r *rows) Swap(other Sink) error {
	o, ok := other.(*rows)
	if !ok || o.cp.Offset <= r.cp.Offset && o.cp != r.cp {
		return fmt.Errorf("internal error: projection %s is at event %d, but its rebuild is at %+v", r.name, r.cp.Offset, other.Checkpoint())
	}
	if err := o.save(); err != nil { // it may be in a replay
		return err
	}
	if err := r.exchange(o); err != nil {
		return err
	}
	return r.load()
}

func (r *rows) exchange(o *rows) error {
	r.writing.Lock()
	defer r.writing.Unlock()
	r.dropUnsaved()
	r.mu.Lock()
	defer r.mu.Unlock()
	b := dbOf(r.s).NewBatch()
	defer func() { _ = b.Close() }() // never committed twice, so there is no error
	if r.old != 0 {
		if err := removeGeneration(r, b, r.old); err != nil {
			return err
		}
	}
	if err := makeLive(r, b, o.gen, r.gen); err != nil {
		return err
	}
	r.gen, r.cp, r.old = o.gen, o.cp, 0
	return nil
}

// Discard deletes the rows of a rebuild.
func (r *rows) Discard() error {
	b := dbOf(r.s).NewBatch()
	defer func() { _ = b.Close() }() // never committed twice, so there is no error
	if err := removeGeneration(r, b, r.gen); err != nil {
		return err
	}
	return commitBatch(r.s, b)
}

// Get implements Reader.
func (r *rows) Get(key []byte) ([]byte, bool, error) {
	if err := r.s.enter(); err != nil {
		return nil, false, err
	}
	defer r.s.leave()
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.s.get(append(genKey(regionData, r.name, r.gen), key...))
}

// Scan implements Reader.
func (r *rows) Scan(first, end []byte, visit func(key, value []byte) bool) error {
	return scanRows(r, first, end, drain, visit)
}

// ScanBack implements BackReader.
func (r *rows) ScanBack(first, end []byte, visit func(key, value []byte) bool) error {
	return scanRows(r, first, end, drainBack, visit)
}

// drainer visits the rows of an iterator in one direction, and closes the iterator.
type drainer func(it *pebble.Iterator, visit func(key, value []byte) bool) error

func scanRows(r *rows, first, end []byte, drain drainer, visit func(key, value []byte) bool) error {
	if err := r.s.enter(); err != nil {
		return err
	}
	defer r.s.leave()
	it, n, err := iterateRows(r, first, end)
	if err != nil {
		return err
	}
	return drain(it, func(k, v []byte) bool { return visit(k[n:], v) })
}

// iterateRows opens an iterator, which keeps its snapshot if the rows are replaced later.
func iterateRows(r *rows, first, end []byte) (it *pebble.Iterator, prefix int, err error) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	p := genKey(regionData, r.name, r.gen)
	lower, upper := append(append([]byte(nil), p...), first...), successor(p)
	if end != nil {
		upper = append(append([]byte(nil), p...), end...)
	}
	it, err = dbOf(r.s).NewIter(&pebble.IterOptions{LowerBound: lower, UpperBound: upper})
	return it, len(p), err
}

// get returns a copy of a row, and whether it exists.
func (s *Store) get(key []byte) (value []byte, ok bool, err error) {
	v, c, err := dbOf(s).Get(key)
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, false, nil
	}
	if err != nil {
		return nil, false, fmt.Errorf("cannot read the views: %w", err)
	}
	value = append([]byte{}, v...)
	return value, true, c.Close()
}

// scan visits the rows with lower <= key < upper.
func (s *Store) scan(lower, upper []byte, visit func(key, value []byte) bool) error {
	it, err := dbOf(s).NewIter(&pebble.IterOptions{LowerBound: lower, UpperBound: upper})
	if err != nil {
		return err
	}
	return drain(it, visit)
}

func drain(it *pebble.Iterator, visit func(key, value []byte) bool) error {
	return step(it, it.First(), it.Next, visit)
}

func drainBack(it *pebble.Iterator, visit func(key, value []byte) bool) error {
	return step(it, it.Last(), it.Prev, visit)
}

// step visits rows from the present one, if there is one, and closes the iterator.
func step(it *pebble.Iterator, ok bool, next func() bool, visit func(key, value []byte) bool) error {
	for ; ok; ok = next() {
		v, err := it.ValueAndErr()
		if err != nil {
			return errors.Join(fmt.Errorf("cannot read the views: %w", err), it.Close())
		}
		if !visit(it.Key(), v) {
			break
		}
	}
	if err := it.Close(); err != nil {
		return fmt.Errorf("cannot read the views: %w", err)
	}
	return nil
}
