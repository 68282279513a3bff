package table

import (
	"cmp"

	"github.com/tidwall/btree"
)

// Tree has items in order. A copy takes O(1).
type Tree[T any] interface {
	copier
	Len() int
	Less(a, b T) bool
	Get(like T) (T, bool)
	Set(T) (old T, had bool)
	Load(T) (old T, had bool) // Set, fastest if the items come in order
	Delete(like T) (old T, had bool)
	Scan(func(T) bool)
	Ascend(from T, f func(T) bool)
}

// tree implements Tree. Embedding the B-tree would compile wrappers for all of its methods.
type tree[T any] struct{ items *btree.BTreeG[T] }

func (t tree[T]) clone() any                    { return tree[T]{t.items.Copy()} }
func (t tree[T]) Len() int                      { return t.items.Len() }
func (t tree[T]) Less(a, b T) bool              { return t.items.Less(a, b) }
func (t tree[T]) Get(like T) (T, bool)          { return t.items.Get(like) }
func (t tree[T]) Set(item T) (T, bool)          { return t.items.Set(item) }
func (t tree[T]) Load(item T) (T, bool)         { return t.items.Load(item) }
func (t tree[T]) Delete(like T) (T, bool)       { return t.items.Delete(like) }
func (t tree[T]) Scan(f func(T) bool)           { t.items.Scan(f) }
func (t tree[T]) Ascend(from T, f func(T) bool) { t.items.Ascend(from, f) }

// The degrees keep the nodes small: the first change after a copy of the tree copies every node on its path.
//
// A node has up to 2*degree-1 items, and half as many after a split. With these degrees, append gives such a half
// exactly the capacity of a full node. With most others it doubles the capacity once more for the last item.
const (
	degree      = 16 // for items of 24 or 40 bytes
	indexDegree = 18 // for the 16 bytes of an item of an Index
)

// NewTree returns an empty tree without locks. One goroutine owns it.
func NewTree[T any](less func(a, b T) bool) Tree[T] { return tree[T]{newBTree(degree, less)} }

func newBTree[T any](nodeDegree int, less func(a, b T) bool) *btree.BTreeG[T] {
	return btree.NewBTreeGOptions(less, btree.Options{Degree: nodeDegree, NoLocks: true})
}

// Map has values in the order of their keys. A copy takes O(1).
type Map[K cmp.Ordered, V any] interface {
	copier
	Get(K) (V, bool)
	Set(K, V) (old V, had bool)
	Delete(K) (old V, had bool)
	Min() (K, V, bool)
	PopMin() (K, V, bool)
	Scan(func(K, V) bool)
	Descend(from K, f func(K, V) bool)
}

type ordered[K cmp.Ordered, V any] struct{ items *btree.Map[K, V] }

func (m ordered[K, V]) clone() any                        { return ordered[K, V]{m.items.Copy()} }
func (m ordered[K, V]) Get(key K) (V, bool)               { return m.items.Get(key) }
func (m ordered[K, V]) Set(key K, value V) (V, bool)      { return m.items.Set(key, value) }
func (m ordered[K, V]) Delete(key K) (V, bool)            { return m.items.Delete(key) }
func (m ordered[K, V]) Min() (K, V, bool)                 { return m.items.Min() }
func (m ordered[K, V]) PopMin() (K, V, bool)              { return m.items.PopMin() }
func (m ordered[K, V]) Scan(f func(K, V) bool)            { m.items.Scan(f) }
func (m ordered[K, V]) Descend(from K, f func(K, V) bool) { m.items.Descend(from, f) }

// NewMap returns an empty map. One goroutine owns it.
func NewMap[K cmp.Ordered, V any]() Map[K, V] { return ordered[K, V]{btree.NewMap[K, V](degree)} }
