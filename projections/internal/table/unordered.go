package table

import (
	"cmp"
	"slices"

	"parley/log/wire"
)

// Unordered is a Keyed table for rows that change all the time. It finds them by hash alone, which makes a change
// cheaper, and sorts them when somebody needs their order.
type Unordered[K ~string, V any] interface {
	Rows
	BufferedRows
	copier
	// Get returns the row, or nil. The caller must not change it.
	Get(K) *V
	// Visit visits the rows in any order. The table must not be changed meanwhile.
	Visit(func(*V))
	// Sorted returns the rows in the order of their keys.
	Sorted() []*V
	// Put adds or replaces a row.
	Put(Saver, *V)
	// Remove deletes the row of a key, if there is one.
	Remove(Saver, K)
}

type unordered[K ~string, V any] struct {
	hash   *Hash
	prefix byte
	id     func(*V) K
	code   func(*V, *wire.Coder)
}

// NewUnordered returns an empty table.
func NewUnordered[K ~string, V any](prefix byte, id func(*V) K, code func(*V, *wire.Coder)) Unordered[K, V] {
	hash := NewHash(func(row any) string { return string(id(row.(*V))) })
	return &unordered[K, V]{hash: hash, prefix: prefix, id: id, code: code}
}

func (t *unordered[K, V]) clone() any {
	c := *t
	c.hash = t.hash.Copy()
	return &c
}

func (t *unordered[K, V]) Get(k K) *V { return pointer[V](t.hash.Get(string(k))) }

func (t *unordered[K, V]) Visit(visit func(*V)) {
	t.hash.Each(func(row any) { visit(row.(*V)) })
}

func (t *unordered[K, V]) Sorted() (rows []*V) {
	t.Visit(func(v *V) { rows = append(rows, v) })
	slices.SortFunc(rows, func(a, b *V) int { return cmp.Compare(t.id(a), t.id(b)) })
	return rows
}

func (t *unordered[K, V]) Put(save Saver, v *V) {
	t.hash.Set(v)
	if save != nil {
		buffer := BufferOf(save)
		save.Set(buffer.Key(t.prefix, string(t.id(v))), EncodeIn(buffer, v, t.code))
	}
}

func (t *unordered[K, V]) Remove(save Saver, k K) {
	old := t.Get(k)
	if old == nil {
		return
	}
	t.hash.Remove(string(k))
	if save != nil {
		save.Delete(t.key(old))
	}
}

func (t *unordered[K, V]) key(v *V) []byte { return Key(t.prefix, string(t.id(v))) }

func (t *unordered[K, V]) Load(key, value []byte) error {
	return Decode(key, value, t.key, t.code, func(v *V) { t.hash.Set(v) })
}

func (t *unordered[K, V]) Each(yield func(key, value []byte) bool) bool { return t.EachIn(nil, yield) }

// EachIn implements BufferedRows.
func (t *unordered[K, V]) EachIn(buffer *Buffer, yield func(key, value []byte) bool) bool {
	for _, v := range t.Sorted() {
		if !yield(buffer.Key(t.prefix, string(t.id(v))), EncodeIn(buffer, v, t.code)) {
			return false
		}
	}
	return true
}
