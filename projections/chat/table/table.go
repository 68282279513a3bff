// Package table has ordered tables like those in which package chat keeps the state of a pool. Copying a table takes
// O(1), because copies share their unchanged parts. Only the owner of a table may copy it. A table passes each changed
// row to a Saver, and can be loaded from the saved rows. Rows are immutable: a change replaces the old row.
//
// The code is in projections/internal/table, which also describes each method. This package keeps the names for
// programs outside the module.
package table

import (
	"iter"

	"parley/log/wire"
	"parley/projections/internal/table"
)

// Encode returns the value of a row.
func Encode[V any](v *V, code func(*V, *wire.Coder)) []byte { return table.Encode(v, code) }

// EncodeIn returns the value of a row, like Encode. The next call with the same buffer overwrites the result.
func EncodeIn[V any](b *Buffer, v *V, code func(*V, *wire.Coder)) []byte {
	return table.EncodeIn(b, v, code)
}

// Decode decodes a row, checks that it is under its own key, and sets it.
func Decode[V any](key, value []byte, own func(*V) []byte, code func(*V, *wire.Coder), set func(*V)) error {
	return table.Decode(key, value, own, code, set)
}

// Keyed is a table whose rows have one string as their key.
type Keyed[K ~string, V any] interface {
	Rows
	Copy() Keyed[K, V]
	Len() int
	Get(K) *V
	Value(K) (v V, ok bool)
	Scan(f func(*V) bool)
	From(k K, f func(*V) bool)
	All() iter.Seq[V]
	Put(Saver, *V)
	Remove(Saver, K)
}

type keyed[K ~string, V any] struct{ table.Keyed[K, V] }

func (t keyed[K, V]) Copy() Keyed[K, V] { return keyed[K, V]{table.Copy(t.Keyed)} }

// NewKeyed returns an empty table. skip is the number of leading bytes that all keys share.
func NewKeyed[K ~string, V any](prefix byte, skip int, id func(*V) K, code func(*V, *wire.Coder)) Keyed[K, V] {
	return keyed[K, V]{table.NewKeyed(prefix, skip, id, code)}
}

// NewHashed returns an empty table that also finds its rows by hash.
func NewHashed[K ~string, V any](prefix byte, skip int, id func(*V) K, code func(*V, *wire.Coder)) Keyed[K, V] {
	return keyed[K, V]{table.NewHashed(prefix, skip, id, code)}
}

// Unordered is a table for rows that change all the time. It finds them by hash alone, and sorts them on demand.
type Unordered[K ~string, V any] interface {
	Rows
	Copy() Unordered[K, V]
	Get(K) *V
	Visit(func(*V))
	Sorted() []*V
	Put(Saver, *V)
	Remove(Saver, K)
}

type unordered[K ~string, V any] struct{ table.Unordered[K, V] }

func (t unordered[K, V]) Copy() Unordered[K, V] { return unordered[K, V]{table.Copy(t.Unordered)} }

// NewUnordered returns an empty table.
func NewUnordered[K ~string, V any](prefix byte, id func(*V) K, code func(*V, *wire.Coder)) Unordered[K, V] {
	return unordered[K, V]{table.NewUnordered(prefix, id, code)}
}

// Tupled is a table whose rows have several strings as their key.
type Tupled[V any] interface {
	Rows
	Copy() Tupled[V]
	ordering[V]
	Put(Saver, *V)
	Drop(save Saver, v *V) bool
}

type tupled[V any] struct{ table.Tupled[V] }

func (t tupled[V]) Copy() Tupled[V] { return tupled[V]{table.Copy(t.Tupled)} }

// NewTupled returns an empty table. hint and less are those of NewIndex, and must give the order of the row keys.
func NewTupled[V any](
	prefix byte, hint func(*V) uint64, less func(a, b *V) bool, parts func(*V) []string, code func(*V, *wire.Coder),
) Tupled[V] {
	return tupled[V]{table.NewTupled(prefix, hint, less, parts, code)}
}
