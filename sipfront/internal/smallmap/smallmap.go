// Package smallmap has a map for the few entries of one client. It is one object, where Go's map is two to four
// objects of more than twice the size.
package smallmap

import (
	"cmp"
	"iter"
	"slices"
	"sort"
)

// Map is a sorted list of entries. nil is an empty map, and len returns the number of entries.
type Map[K cmp.Ordered, V any] []entry[K, V]

type entry[K, V any] struct {
	key   K
	value V
}

// find does not use slices.BinarySearchFunc, which would move the key to the heap.
func (m Map[K, V]) find(key K) (int, bool) {
	i := sort.Search(len(m), func(i int) bool { return m[i].key >= key })
	return i, i < len(m) && m[i].key == key
}

// Lookup returns the value of a key, and whether there is one.
func (m Map[K, V]) Lookup(key K) (value V, found bool) {
	i, found := m.find(key)
	if found {
		value = m[i].value
	}
	return value, found
}

// Get returns the value of a key, or the zero value.
func (m Map[K, V]) Get(key K) V {
	value, _ := m.Lookup(key)
	return value
}

// Set adds or replaces the value of a key.
func (m *Map[K, V]) Set(key K, value V) {
	if i, found := m.find(key); found {
		(*m)[i].value = value
	} else {
		*m = slices.Insert(*m, i, entry[K, V]{key, value})
	}
}

// Delete removes a key, if the map has it.
func (m *Map[K, V]) Delete(key K) {
	if i, found := m.find(key); found {
		*m = slices.Delete(*m, i, i+1)
	}
}

// All yields the entries. The only change allowed meanwhile is to delete the entry that was just yielded.
func (m Map[K, V]) All() iter.Seq2[K, V] {
	return func(yield func(K, V) bool) {
		for _, e := range slices.Backward(m) {
			if !yield(e.key, e.value) {
				return
			}
		}
	}
}
