package table

import (
	"slices"
	"sort"
)

// sortedList is a list that only withOwned changes in place. A short one is a single array without spare capacity.
// A long one is a B+ tree of such arrays, so that a change copies little. The zero value is empty.
//
// Its methods take a function that compares an item with the wanted one, as cmp.Compare(item, wanted) does.
type sortedList[T any] struct {
	items []T           // with parts: those of the first leaf
	parts *listParts[T] // nil: the list is a leaf
}

type listParts[T any] struct {
	lists []sortedList[T] // at least two, and none is empty
	owner *owner          // who may change lists in place; nil: nobody
}

const (
	maxLeafItems = 48
	maxParts     = 16
)

// joinLists returns the list that consists of one or more parts.
func joinLists[T any](parts []sortedList[T]) sortedList[T] {
	if len(parts) == 1 {
		return parts[0]
	}
	return sortedList[T]{parts[0].items, &listParts[T]{lists: parts}}
}

func (l sortedList[T]) isEmpty() bool { return len(l.items) == 0 }

func (l sortedList[T]) len() (n int) {
	if l.parts == nil {
		return len(l.items)
	}
	for _, part := range l.parts.lists {
		n += part.len()
	}
	return n
}

// search returns the place of the first item of a leaf that is not before the wanted one.
func (l sortedList[T]) search(compare func(T) int) (place int, found bool) {
	return sort.Find(len(l.items), func(i int) int { return -compare(l.items[i]) })
}

// lastPartFrom returns the place of the last part whose first item is accepted, or 0.
func (l sortedList[T]) lastPartFrom(accept func(T) bool) int {
	later := l.parts.lists[1:]
	return sort.Search(len(later), func(i int) bool { return !accept(later[i].items[0]) })
}

// with returns the list after an item was added, or has replaced an equal one.
func (l sortedList[T]) with(item T, compare func(T) int) (changed sortedList[T], added bool) {
	return l.withOwned(nil, item, compare)
}

// withOwned adds or replaces an item. It changes the owner's branches in place, so the caller must drop the old list.
func (l sortedList[T]) withOwned(by *owner, item T, compare func(T) int) (changed sortedList[T], added bool) {
	changed, added = l.withUnsplit(by, item, compare)
	if halves := changed.halvesIfTooLong(); halves != nil {
		return joinLists(halves), added
	}
	return changed, added
}

func (l sortedList[T]) withUnsplit(by *owner, item T, compare func(T) int) (changed sortedList[T], added bool) {
	if l.parts == nil {
		place, found := l.search(compare)
		if found {
			return sortedList[T]{items: spliced(l.items, place, 1, item)}, false
		}
		return sortedList[T]{items: spliced(l.items, place, 0, item)}, true
	}
	place := l.lastPartFrom(func(first T) bool { return compare(first) <= 0 })
	part, added := l.parts.lists[place].withUnsplit(by, item, compare)
	if halves := part.halvesIfTooLong(); halves != nil {
		return joinLists(spliced(l.parts.lists, place, 1, halves...)), added
	}
	if by == nil || l.parts.owner != by {
		l.parts = &listParts[T]{slices.Clone(l.parts.lists), by}
	}
	l.parts.lists[place] = part
	return sortedList[T]{l.parts.lists[0].items, l.parts}, added
}

func (l sortedList[T]) halvesIfTooLong() []sortedList[T] {
	switch {
	case len(l.items) > maxLeafItems:
		front, back := halve(l.items)
		return []sortedList[T]{{items: front}, {items: back}}
	case l.parts != nil && len(l.parts.lists) > maxParts:
		front, back := halve(l.parts.lists)
		return []sortedList[T]{joinLists(front), joinLists(back)}
	}
	return nil
}

// without returns the list after an item was removed. Parts are not merged: they disappear with their last item.
func (l sortedList[T]) without(compare func(T) int) (changed sortedList[T], removed bool) {
	if l.parts == nil {
		place, found := l.search(compare)
		if !found {
			return l, false
		}
		return sortedList[T]{items: spliced(l.items, place, 1)}, true
	}
	place := l.lastPartFrom(func(first T) bool { return compare(first) <= 0 })
	part, removed := l.parts.lists[place].without(compare)
	if part.isEmpty() {
		return joinLists(spliced(l.parts.lists, place, 1)), removed
	}
	return joinLists(spliced(l.parts.lists, place, 1, part)), removed
}

// equalTo returns all items that are equal to the wanted one. The caller must not change them.
func (l sortedList[T]) equalTo(compare func(T) int) (equal []T) {
	l.leavesFrom(compare, func(items []T) bool {
		n := 0
		for n < len(items) && compare(items[n]) == 0 {
			n++
		}
		if len(equal) == 0 {
			equal = items[:n:n]
		} else {
			equal = append(equal, items[:n]...)
		}
		return n == len(items)
	})
	return equal
}

// leavesFrom is leaves without the items before the wanted one.
func (l sortedList[T]) leavesFrom(compare func(T) int, yield func([]T) bool) bool {
	if l.parts == nil {
		place, _ := l.search(compare)
		return yield(l.items[place:])
	}
	place := l.lastPartFrom(func(first T) bool { return compare(first) < 0 })
	return l.parts.lists[place].leavesFrom(compare, yield) && leavesOf(l.parts.lists[place+1:], yield)
}

// leaves yields the items in order, several at a time, and reports whether yield always returned true.
func (l sortedList[T]) leaves(yield func([]T) bool) bool {
	if l.parts == nil {
		return yield(l.items)
	}
	return leavesOf(l.parts.lists, yield)
}

func leavesOf[T any](parts []sortedList[T], yield func([]T) bool) bool {
	for _, part := range parts {
		if !part.leaves(yield) {
			return false
		}
	}
	return true
}

// all yields the items in order.
func (l sortedList[T]) all(yield func(T) bool) {
	l.leaves(func(items []T) bool {
		for _, item := range items {
			if !yield(item) {
				return false
			}
		}
		return true
	})
}

// spliced returns a copy of a slice in which n items from a place on are replaced by others.
func spliced[T any](items []T, place, n int, others ...T) []T {
	result := make([]T, len(items)-n+len(others))
	copy(result, items[:place])
	copy(result[place:], others)
	copy(result[place+len(others):], items[place+n:])
	return result
}

// halve returns copies, so that neither half keeps the memory of the other.
func halve[T any](items []T) (front, back []T) {
	return slices.Clone(items[:len(items)/2]), slices.Clone(items[len(items)/2:])
}
