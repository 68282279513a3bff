package table

import (
	"slices"

	"github.com/tidwall/btree"

	"parley/log/wire"
)

// Index has rows in another order than their table.
type Index[V any] interface {
	copier
	Len() int
	// Get returns the row with the key of like, or nil.
	Get(like *V) *V
	// Set adds or replaces a row, and reports whether it replaced one.
	Set(*V) bool
	// Fill adds many rows in any order. It sorts them first, which is several times faster for a large index. It calls
	// each with every row, in order, before the row is added.
	Fill(rows []*V, each func(*V))
	// Remove deletes the row with the key of v, and reports whether there was one.
	Remove(v *V) bool
	// Scan visits the rows in order until f returns false.
	Scan(f func(*V) bool)
	// From visits the rows in order, beginning at the key of like, until f returns false.
	From(like *V, f func(*V) bool)
}

// While returns the rows that the From of an index visits from the key of like on, as long as in accepts them.
// The index may be changed while the result is used.
func While[V any](from func(*V, func(*V) bool), like *V, in func(*V) bool) (rows []*V) {
	from(like, func(v *V) bool {
		if !in(v) {
			return false
		}
		rows = append(rows, v)
		return true
	})
	return rows
}

// index implements Index.
type index[V any] struct {
	tree *btree.BTreeG[indexed[V]]
	hint func(*V) uint64
}

type indexed[V any] struct {
	hint uint64
	row  *V
}

// NewIndex returns an index ordered by hint, then by less. Rows that belong together must have the same hint. In a
// Tupled table the order must be that of the row keys.
func NewIndex[V any](hint func(*V) uint64, less func(a, b *V) bool) Index[V] {
	return newIndex(hint, less)
}

func newIndex[V any](hint func(*V) uint64, less func(a, b *V) bool) *index[V] {
	return &index[V]{hint: hint, tree: newBTree(indexDegree, func(a, b indexed[V]) bool {
		if a.hint != b.hint {
			return a.hint < b.hint
		}
		return less(a.row, b.row)
	})}
}

func (x *index[V]) clone() any { return &index[V]{hint: x.hint, tree: x.tree.Copy()} }

func (x *index[V]) at(v *V) indexed[V] { return indexed[V]{x.hint(v), v} }

func (x *index[V]) Len() int { return x.tree.Len() }

func (x *index[V]) Get(like *V) *V {
	r, _ := x.tree.Get(x.at(like))
	return r.row
}

func (x *index[V]) Set(v *V) bool {
	_, had := x.tree.Set(x.at(v))
	return had
}

func (x *index[V]) Fill(rows []*V, each func(*V)) {
	list := make([]indexed[V], len(rows))
	for i, v := range rows {
		list[i] = x.at(v)
	}
	slices.SortFunc(list, func(a, b indexed[V]) int {
		switch {
		case x.tree.Less(a, b):
			return -1
		case x.tree.Less(b, a):
			return 1
		}
		return 0
	})
	for _, r := range list {
		each(r.row)
		x.tree.Load(r)
	}
}

func (x *index[V]) Remove(v *V) bool {
	_, had := x.tree.Delete(x.at(v))
	return had
}

func (x *index[V]) Scan(f func(*V) bool) {
	x.tree.Scan(func(r indexed[V]) bool { return f(r.row) })
}

func (x *index[V]) From(like *V, f func(*V) bool) {
	x.tree.Ascend(x.at(like), func(r indexed[V]) bool { return f(r.row) })
}

// Tupled is a table whose rows have several strings as their key.
type Tupled[V any] interface {
	Rows
	BufferedRows
	copier

	// These methods are those of Index.
	Len() int
	Get(like *V) *V
	Set(*V) bool
	Fill(rows []*V, each func(*V))
	Remove(v *V) bool
	Scan(f func(*V) bool)
	From(like *V, f func(*V) bool)

	// Put adds or replaces a row.
	Put(Saver, *V)
	// Drop deletes the row with the key of v, and reports whether there was one.
	Drop(save Saver, v *V) bool
}

// tupled implements Tupled.
type tupled[V any] struct {
	index[V]
	prefix byte
	parts  func(*V) []string
	code   func(*V, *wire.Coder)
	dec    *wire.Decoder // while rows are loaded
}

// NewTupled returns an empty table. hint and less are those of NewIndex.
func NewTupled[V any](
	prefix byte, hint func(*V) uint64, less func(a, b *V) bool, parts func(*V) []string, code func(*V, *wire.Coder),
) Tupled[V] {
	return &tupled[V]{index: *newIndex(hint, less), prefix: prefix, parts: parts, code: code}
}

func (t *tupled[V]) clone() any {
	c := *t
	c.tree, c.dec = t.tree.Copy(), nil
	return &c
}

func (t *tupled[V]) Put(save Saver, v *V) {
	t.Set(v)
	if save != nil {
		buffer := BufferOf(save)
		save.Set(buffer.Key(t.prefix, t.parts(v)...), EncodeIn(buffer, v, t.code))
	}
}

func (t *tupled[V]) Drop(save Saver, v *V) bool {
	had := t.Remove(v)
	if had && save != nil {
		save.Delete(t.key(v))
	}
	return had
}

func (t *tupled[V]) key(v *V) []byte { return Key(t.prefix, t.parts(v)...) }

func (t *tupled[V]) Load(key, value []byte) error {
	if t.dec == nil {
		t.dec = new(wire.Decoder)
	}
	return decode(t.dec, key, value, t.key, t.code, func(v *V) { t.tree.Load(t.at(v)) })
}

func (t *tupled[V]) Each(yield func(key, value []byte) bool) bool { return t.EachIn(nil, yield) }

// EachIn implements BufferedRows.
func (t *tupled[V]) EachIn(buffer *Buffer, yield func(key, value []byte) bool) (more bool) {
	more = true
	t.Scan(func(v *V) bool {
		more = yield(buffer.Key(t.prefix, t.parts(v)...), EncodeIn(buffer, v, t.code))
		return more
	})
	return more
}
