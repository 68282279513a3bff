package projections

import (
	"bytes"
	"cmp"
	"errors"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2"
)

// writer collects the changes of a run for a batch, and adds the prefix of a generation to each key. Pebble gets them in the
// order of their keys, and only the last for each key: most of its time goes into finding their places.
type writer struct {
	s      *Store
	batch  any // see batchOf
	prefix []byte

	spares *sync.Pool // of the projection, because projections need very different sizes
	needed int        // the greatest length of bytes at a flush

	bytes   []byte // keys and values of the changes
	changes []change
	earlier int               // changes that are of earlier runs
	updated map[string][]byte // the values that Update has set in this run

	probed  []byte // the last prefix that MayHave has looked up in this run; empty: none
	mayHave bool   // the answer for it
}

// A writer's buffers are used again unless they are larger than alwaysKept bytes, and mostUnused times as large as it
// needed them. Otherwise they would stay as large as the busiest second has made them.
const (
	alwaysKept = 128 << 10
	mostUnused = 16
)

type change struct {
	place           int // among the changes
	key, value, end int // in bytes
	kind            changeKind
}

type changeKind byte

const (
	sets changeKind = iota
	deletes
	updates // the value is in writer.updated; a second copy would double the memory of a large run
)

// value returns what a change sets. It is valid only for the last change of a key.
func (w *writer) value(c change) []byte {
	if c.kind == updates {
		return w.updated[string(w.bytes[c.key:c.value])]
	}
	return w.bytes[c.value:c.end]
}

func newWriter(s *Store, prefix []byte, spares *sync.Pool) *writer {
	w, ok := spares.Get().(*writer)
	if !ok {
		w = new(writer)
	}
	*w = writer{
		s: s, batch: dbOf(s).NewBatch(), prefix: prefix, spares: spares, bytes: w.bytes[:0], changes: w.changes[:0],
	}
	return w
}

func (w *writer) close() {
	_ = batchOf(w).Close() // never committed twice, so there is no error
	w.batch, w.updated = nil, nil
	if cap(w.bytes) > max(alwaysKept, mostUnused*w.needed) {
		w.bytes, w.changes = nil, nil
	}
	w.spares.Put(w)
}

func (w *writer) empty() bool { return len(w.changes) == 0 && batchOf(w).Empty() }

// beginRun marks the place to which undoRun returns. Earlier runs must not have used Scan or Update for changes.
func (w *writer) beginRun() { w.earlier, w.updated, w.probed = len(w.changes), nil, nil }

func (w *writer) undoRun() {
	batchOf(w).Reset()
	w.changes = w.changes[:min(w.earlier, len(w.changes))]
}

// lookBack is how many changes add compares with a new one. Some rows change with every event.
const lookBack = 6

func (w *writer) add(key, value []byte, kind changeKind) {
	w.mayHave = w.mayHave || bytes.HasPrefix(key, w.probed)
	for i := len(w.changes) - 1; i >= max(w.earlier, len(w.changes)-lookBack); i-- {
		c := &w.changes[i]
		if !bytes.Equal(w.bytes[c.key:c.value], key) {
			continue
		}
		if c.end-c.value != len(value) {
			break
		}
		copy(w.bytes[c.value:c.end], value)
		c.kind = kind
		return
	}
	at := len(w.bytes)
	w.bytes = append(append(withRoom(w.bytes, len(key)+len(value)), key...), value...)
	w.changes = append(withRoom(w.changes, 1), change{len(w.changes), at, at + len(key), len(w.bytes), kind})
}

// withRoom doubles a buffer that has no room for more elements. The small steps of append leave much more garbage.
func withRoom[T any](buffer []T, more int) []T {
	if len(buffer)+more <= cap(buffer) {
		return buffer
	}
	return slices.Grow(buffer, len(buffer)+more)
}

// CopiesRows marks a Writer whose caller may reuse keys and values.
func (w *writer) CopiesRows() {}

// Set implements Writer.
func (w *writer) Set(key, value []byte) error { w.add(key, value, sets); return nil }

// Delete implements Writer.
func (w *writer) Delete(key []byte) error { w.add(key, nil, deletes); return nil }

// Update implements Updater.
func (w *writer) Update(key []byte, change func(old []byte) ([]byte, error)) (err error) {
	value, known := w.updated[string(key)]
	if !known {
		value, _, err = w.s.get(slices.Concat(w.prefix, key))
	}
	if err == nil {
		value, err = change(value)
	}
	if err != nil {
		return err
	}
	if w.updated == nil {
		w.updated = map[string][]byte{}
	}
	w.updated[string(key)] = slices.Clone(value) // change may use its memory again
	if value == nil {
		return w.Delete(key)
	}
	w.add(key, nil, updates)
	return nil
}

// Get returns a copy of a value, and whether it exists. Like Scan it sees what was written so far, but it is cheap
// unless Scan was called in the same run.
func (w *writer) Get(key []byte) (value []byte, ok bool, err error) {
	for _, c := range slices.Backward(w.changes) {
		if bytes.Equal(w.bytes[c.key:c.value], key) {
			return slices.Clone(w.value(c)), c.kind != deletes, nil
		}
	}
	if batchOf(w).Empty() {
		return w.s.get(slices.Concat(w.prefix, key))
	}
	err = w.Scan(key, append(slices.Clip(key), 0), func(_, found []byte) bool {
		value, ok = slices.Clone(found), true
		return false
	})
	return value, ok, err
}

// MayHave returns false only if no row begins with a prefix. Asking again for the same prefix costs nothing, so it
// spares a Get for each event where such rows are rare.
func (w *writer) MayHave(prefix []byte) (bool, error) {
	if len(prefix) > 0 && bytes.Equal(prefix, w.probed) {
		return w.mayHave, nil
	}
	found := !batchOf(w).Empty() || w.changesAny(prefix, successor(prefix))
	if !found {
		full := slices.Concat(w.prefix, prefix)
		err := w.s.scan(full, successor(full), func(_, _ []byte) bool {
			found = true
			return false
		})
		if err != nil {
			return false, err
		}
	}
	w.probed, w.mayHave = append(w.probed[:0], prefix...), found
	return found, nil
}

// changesAny reports whether a change that is not in the batch has a key in a range, which is as in Scan.
func (w *writer) changesAny(first, end []byte) bool {
	return slices.ContainsFunc(w.changes, func(c change) bool {
		key := w.bytes[c.key:c.value]
		return bytes.Compare(key, first) >= 0 && (end == nil || bytes.Compare(key, end) < 0)
	})
}

// size returns about how much of a memtable Pebble would reserve for the changes that are not in the batch.
func (w *writer) size() int {
	const bytesPerRow = 200
	size := len(w.bytes) + (bytesPerRow+len(w.prefix))*len(w.changes)
	for _, value := range w.updated {
		size += len(value)
	}
	return size
}

// flush moves the changes into the batch.
func (w *writer) flush() error { return w.flushTo(batchWriter{batchOf(w)}) }

type batchWriter struct{ batch *pebble.Batch }

func (b batchWriter) Set(key, value []byte) error { return b.batch.Set(key, value, nil) }
func (b batchWriter) Delete(key []byte) error     { return b.batch.Delete(key, nil) }

// flushTo hands over the last change of each key, in the order of the keys.
func (w *writer) flushTo(to Writer) (err error) {
	key := func(c change) []byte { return w.bytes[c.key:c.value] }
	slices.SortFunc(w.changes, func(a, b change) int { return cmp.Or(bytes.Compare(key(a), key(b)), a.place-b.place) })
	full := slices.Clip(w.prefix)
	for i, c := range w.changes {
		if err != nil || i+1 < len(w.changes) && bytes.Equal(key(c), key(w.changes[i+1])) {
			continue
		}
		full = append(full[:len(w.prefix)], key(c)...)
		switch value := w.value(c); {
		case c.kind == deletes:
			err = to.Delete(full)
		case c.kind == updates && value == nil:
			err = errors.New("internal error: an updated row was held back beyond its run")
		default:
			err = to.Set(full, value)
		}
	}
	w.needed = max(w.needed, len(w.bytes))
	w.bytes, w.changes, w.earlier = w.bytes[:0], w.changes[:0], 0
	return err
}

// Scan implements ReadWriter.
func (w *writer) Scan(first, end []byte, visit func(key, value []byte) bool) error {
	if err := w.flush(); err != nil {
		return err
	}
	now := dbOf(w.s).NewIndexedBatch()
	defer func() { _ = now.Close() }() // never committed, so there is no error
	if err := now.Apply(batchOf(w), nil); err != nil {
		return err
	}
	prefix := slices.Clip(w.prefix)
	lower, upper := append(prefix, first...), successor(prefix)
	if end != nil {
		upper = append(prefix, end...)
	}
	it, err := now.NewIter(&pebble.IterOptions{LowerBound: lower, UpperBound: upper})
	if err != nil {
		return err
	}
	return drain(it, func(k, v []byte) bool { return visit(k[len(prefix):], v) })
}
