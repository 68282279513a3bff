// Package table defines the types of the ordered tables in which package chat keeps the state of a pool. Copying a
// table takes O(1), because copies share their unchanged parts (docs/develop/decisions/0002). A table passes each
// changed row to a Saver, and can be loaded from the saved rows. Rows are immutable: a change replaces the old row with
// a new one.
//
// Over a hundred packages import the state, and Go compiles the methods of a generic struct again in each importer. So
// the tables are interfaces. None of them may name itself or embed another generic interface, because each importer
// would then compile wrappers for its methods.
package table

import (
	"bytes"
	"fmt"
	"iter"
	"sync"

	"parley/log/event"
	"parley/log/wire"
)

// Saver receives the rows that changed. It may store them when it likes, but a table must be loaded from the rows of
// one offset.
type Saver interface {
	Set(key, value []byte)
	Delete(key []byte)
}

// Rows is a table that can be saved, loaded and hashed.
type Rows interface {
	// Load adds a saved row, fastest in the order of the keys. A row that cannot be decoded, or that is under the key
	// of another one, is an error of class event.ErrCorrupt.
	Load(key, value []byte) error
	// Each yields all rows in the order of their keys, and reports whether yield always returned true.
	Each(yield func(key, value []byte) bool) bool
}

type copier interface{ clone() any }

// Copy returns an independent copy of a table, index, tree or map in O(1). Only its owner may call Copy.
func Copy[T copier](original T) T { return original.clone().(T) }

// Key joins the parts of a key with NUL, which no part may contain, so that the keys sort like the parts. The prefix
// identifies the table.
func Key(prefix byte, parts ...string) []byte {
	n := len(parts)
	for _, p := range parts {
		n += len(p)
	}
	return appendKey(make([]byte, 0, n), prefix, parts)
}

func appendKey(k []byte, prefix byte, parts []string) []byte {
	k = append(k, prefix)
	for i, p := range parts {
		if i > 0 {
			k = append(k, 0)
		}
		k = append(k, p...)
	}
	return k
}

// visit makes a message of a codec function.
type visit func(*wire.Coder)

func (v visit) Code(c *wire.Coder) { v(c) }

// Encode returns the value of a row.
func Encode[V any](v *V, code func(*V, *wire.Coder)) []byte {
	return wire.Marshal(visit(func(c *wire.Coder) { code(v, c) }))
}

// Decode decodes a row, checks that it is under its own key, and sets it.
func Decode[V any](key, value []byte, own func(*V) []byte, code func(*V, *wire.Coder), set func(*V)) error {
	d := decoders.Get().(*wire.Decoder)
	defer decoders.Put(d)
	return decode(d, key, value, own, code, set)
}

var decoders = sync.Pool{New: func() any { return new(wire.Decoder) }}

// decode is Decode with a reused decoder, for states with millions of rows.
func decode[V any](
	d *wire.Decoder, key, value []byte, own func(*V) []byte, code func(*V, *wire.Coder), set func(*V),
) error {
	v := new(V)
	if err := d.Unmarshal(value, visit(func(c *wire.Coder) { code(v, c) })); err != nil {
		return err
	}
	if !bytes.Equal(key, own(v)) {
		return fmt.Errorf("a stored row is under the wrong key; its own key is %x: %w", own(v), event.ErrCorrupt)
	}
	set(v)
	return nil
}

// Hint returns eight bytes of a key, after the first skip bytes, as a number that sorts like them. Trees compare it
// before the key, because it is in the node and needs no further cache line.
func Hint(key string, skip int) (h uint64) {
	for i := skip; i < skip+8; i++ {
		h <<= 8
		if i < len(key) {
			h |= uint64(key[i])
		}
	}
	return h
}

// Keyed is a table whose rows have one string as their key.
type Keyed[K ~string, V any] interface {
	Rows
	BufferedRows
	copier
	Len() int
	// Get returns the row, or nil. The caller must not change it.
	Get(K) *V
	// Value returns a copy of the row.
	Value(K) (v V, ok bool)
	// Scan visits the rows in the order of their keys until f returns false.
	Scan(f func(*V) bool)
	// From visits the rows from a key on, until f returns false.
	From(k K, f func(*V) bool)
	// All returns copies of the rows in the order of their keys.
	All() iter.Seq[V]
	// Put adds or replaces a row.
	Put(Saver, *V)
	// Remove deletes the row of a key, if there is one.
	Remove(Saver, K)
}

// keyed implements Keyed. The tree has the same type for all tables, so it is compiled only once.
type keyed[K ~string, V any] struct {
	rows   Tree[keyedRow]
	hash   *Hash // nil unless made by NewHashed
	prefix byte
	skip   int
	id     func(*V) K
	code   func(*V, *wire.Coder)
	dec    *wire.Decoder // while rows are loaded
}

type keyedRow struct {
	hint uint64
	key  string
	row  any // *V
}

func keyedLess(a, b keyedRow) bool {
	if a.hint != b.hint {
		return a.hint < b.hint
	}
	return a.key < b.key
}

// newKeyedRows is not inlined, so that only this package compiles the tree.
//
//go:noinline
func newKeyedRows() Tree[keyedRow] { return NewTree(keyedLess) }

// NewKeyed returns an empty table. skip is the number of leading bytes that all keys share.
func NewKeyed[K ~string, V any](prefix byte, skip int, id func(*V) K, code func(*V, *wire.Coder)) Keyed[K, V] {
	return &keyed[K, V]{rows: newKeyedRows(), prefix: prefix, skip: skip, id: id, code: code}
}

// NewHashed returns an empty table that also finds its rows by hash, for tables that every command reads.
func NewHashed[K ~string, V any](prefix byte, skip int, id func(*V) K, code func(*V, *wire.Coder)) Keyed[K, V] {
	hash := NewHash(func(row any) string { return string(id(row.(*V))) })
	return &keyed[K, V]{rows: newKeyedRows(), hash: hash, prefix: prefix, skip: skip, id: id, code: code}
}

func (t *keyed[K, V]) clone() any {
	c := *t
	c.rows, c.dec = Copy(t.rows), nil
	if t.hash != nil {
		c.hash = t.hash.Copy()
	}
	return &c
}

func (t *keyed[K, V]) at(k K) keyedRow {
	return keyedRow{hint: Hint(string(k), t.skip), key: string(k)}
}

func (t *keyed[K, V]) Get(k K) *V {
	if t.hash != nil {
		return pointer[V](t.hash.Get(string(k)))
	}
	r, _ := t.rows.Get(t.at(k))
	return pointer[V](r.row)
}

// pointer returns the row as a pointer, nil if there is no row.
func pointer[V any](row any) *V {
	v, _ := row.(*V)
	return v
}

func (t *keyed[K, V]) Value(k K) (v V, ok bool) {
	if p := t.Get(k); p != nil {
		return *p, true
	}
	return v, false
}

func (t *keyed[K, V]) Len() int { return t.rows.Len() }

func (t *keyed[K, V]) Scan(f func(*V) bool) {
	t.rows.Scan(func(r keyedRow) bool { return f(r.row.(*V)) })
}

func (t *keyed[K, V]) From(k K, f func(*V) bool) {
	t.rows.Ascend(t.at(k), func(r keyedRow) bool { return f(r.row.(*V)) })
}

func (t *keyed[K, V]) All() iter.Seq[V] {
	return func(yield func(V) bool) {
		t.Scan(func(v *V) bool { return yield(*v) })
	}
}

func (t *keyed[K, V]) set(v *V) {
	r := t.at(t.id(v))
	r.row = v
	t.rows.Set(r)
	if t.hash != nil {
		t.hash.Set(v)
	}
}

func (t *keyed[K, V]) Put(save Saver, v *V) {
	t.set(v)
	if save != nil {
		buffer := BufferOf(save)
		save.Set(buffer.Key(t.prefix, string(t.id(v))), EncodeIn(buffer, v, t.code))
	}
}

func (t *keyed[K, V]) Remove(save Saver, k K) {
	if t.hash != nil {
		t.hash.Remove(string(k))
	}
	if old, had := t.rows.Delete(t.at(k)); had && save != nil {
		save.Delete(t.key(old.row.(*V)))
	}
}

func (t *keyed[K, V]) key(v *V) []byte { return Key(t.prefix, string(t.id(v))) }

func (t *keyed[K, V]) Load(key, value []byte) error {
	if t.dec == nil {
		t.dec = new(wire.Decoder)
	}
	return decode(t.dec, key, value, t.key, t.code, func(v *V) {
		r := t.at(t.id(v))
		r.row = v
		t.rows.Load(r)
		if t.hash != nil {
			t.hash.Set(v)
		}
	})
}

func (t *keyed[K, V]) Each(yield func(key, value []byte) bool) bool { return t.EachIn(nil, yield) }

// EachIn implements BufferedRows.
func (t *keyed[K, V]) EachIn(buffer *Buffer, yield func(key, value []byte) bool) (more bool) {
	more = true
	t.Scan(func(v *V) bool {
		more = yield(buffer.Key(t.prefix, string(t.id(v))), EncodeIn(buffer, v, t.code))
		return more
	})
	return more
}
