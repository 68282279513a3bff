package table

import (
	"cmp"

	"github.com/tidwall/btree"
)

// Tree has items in order. A copy takes O(1).
//
// Tree and Map are interfaces so that only the packages that make one compile the code of the tree for its types. As
// structs in the state they would be compiled again by each of the hundred packages that use the state.
type Tree[T any] interface {
	Copy() Tree[T] // only the owner may call it
	Len() int
	Less(a, b T) bool
	Get(like T) (T, bool)
	Set(T) (old T, had bool)
	Load(T) (old T, had bool) // Set, fastest if the items come in order
	Delete(like T) (old T, had bool)
	Scan(func(T) bool)
	Ascend(from T, f func(T) bool)
}

type tree[T any] struct{ *btree.BTreeG[T] }

func (t tree[T]) Copy() Tree[T] { return tree[T]{t.BTreeG.Copy()} }

// The degrees keep the nodes small: the first change after a copy of the tree copies every node on its path.
//
// A node has up to 2*degree-1 items, and half as many after a split. With these degrees, append gives such a half
// exactly the capacity of a full node. With most others it doubles the capacity once more for the last item.
const (
	degree      = 16 // for items of 24 or 40 bytes
	indexDegree = 18 // for the 16 bytes of an item of an Index
)

// NewTree returns an empty tree without locks. One goroutine owns it.
func NewTree[T any](less func(a, b T) bool) Tree[T] { return newTree(degree, less) }

func newTree[T any](nodeDegree int, less func(a, b T) bool) Tree[T] {
	return tree[T]{btree.NewBTreeGOptions(less, btree.Options{Degree: nodeDegree, NoLocks: true})}
}

// Map has values in the order of their keys. A copy takes O(1).
type Map[K cmp.Ordered, V any] interface {
	Copy() Map[K, V] // only the owner may call it
	Get(K) (V, bool)
	Set(K, V) (old V, had bool)
	Delete(K) (old V, had bool)
	Min() (K, V, bool)
	PopMin() (K, V, bool)
	Scan(func(K, V) bool)
	Descend(from K, f func(K, V) bool)
}

type ordered[K cmp.Ordered, V any] struct{ *btree.Map[K, V] }

func (m ordered[K, V]) Copy() Map[K, V] { return ordered[K, V]{m.Map.Copy()} }

// NewMap returns an empty map. One goroutine owns it.
func NewMap[K cmp.Ordered, V any]() Map[K, V] { return ordered[K, V]{btree.NewMap[K, V](degree)} }
