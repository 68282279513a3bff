package table

import (
	"cmp"

	"parley/projections/internal/table"
)

// Index has rows in another order than their table.
type Index[V any] interface {
	Copy() Index[V]
	ordering[V]
}

// ordering is what an Index and a Tupled table have in common.
type ordering[V any] interface {
	Len() int
	Get(like *V) *V
	Set(*V) bool
	Fill(rows []*V, each func(*V))
	Remove(v *V) bool
	Scan(f func(*V) bool)
	From(like *V, f func(*V) bool)
}

type index[V any] struct{ table.Index[V] }

func (x index[V]) Copy() Index[V] { return index[V]{table.Copy(x.Index)} }

// NewIndex returns an index ordered by hint, then by less. Rows that belong together must have the same hint.
func NewIndex[V any](hint func(*V) uint64, less func(a, b *V) bool) Index[V] {
	return index[V]{table.NewIndex(hint, less)}
}

// While returns the rows that the From of an index visits from the key of like on, as long as in accepts them.
func While[V any](from func(*V, func(*V) bool), like *V, in func(*V) bool) []*V {
	return table.While(from, like, in)
}

// Tree has items in order.
type Tree[T any] interface {
	Copy() Tree[T]
	Len() int
	Less(a, b T) bool
	Get(like T) (T, bool)
	Set(T) (old T, had bool)
	Load(T) (old T, had bool)
	Delete(like T) (old T, had bool)
	Scan(func(T) bool)
	Ascend(from T, f func(T) bool)
}

type tree[T any] struct{ table.Tree[T] }

func (t tree[T]) Copy() Tree[T] { return tree[T]{table.Copy(t.Tree)} }

// NewTree returns an empty tree without locks. One goroutine owns it.
func NewTree[T any](less func(a, b T) bool) Tree[T] { return tree[T]{table.NewTree(less)} }

// Map has values in the order of their keys.
type Map[K cmp.Ordered, V any] interface {
	Copy() Map[K, V]
	Get(K) (V, bool)
	Set(K, V) (old V, had bool)
	Delete(K) (old V, had bool)
	Min() (K, V, bool)
	PopMin() (K, V, bool)
	Scan(func(K, V) bool)
	Descend(from K, f func(K, V) bool)
}

type ordered[K cmp.Ordered, V any] struct{ table.Map[K, V] }

func (m ordered[K, V]) Copy() Map[K, V] { return ordered[K, V]{table.Copy(m.Map)} }

// NewMap returns an empty map. One goroutine owns it.
func NewMap[K cmp.Ordered, V any]() Map[K, V] { return ordered[K, V]{table.NewMap[K, V]()} }
