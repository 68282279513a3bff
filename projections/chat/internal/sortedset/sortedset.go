// Package sortedset has an immutable sorted set for items that change far more often than anybody lists them. A change
// only goes to the front of a list, and is sorted in when enough changes have gathered.
package sortedset

import (
	"cmp"
	"iter"
	"slices"
)

// Item is a member of a set. Items that compare equal replace each other.
type Item[T any] interface{ Compare(T) int }

// Set is never changed in place. Its zero value is empty.
type Set[T Item[T]] struct {
	sorted  []T
	changes *change[T] // the newest first; they override sorted
}

type change[T any] struct {
	item    T
	removed bool
	number  int32 // in its list, from 1
	earlier *change[T]
}

// Of returns the set of some distinct items.
func Of[T Item[T]](items []T) Set[T] {
	sorted := slices.Clone(items)
	slices.SortFunc(sorted, T.Compare)
	return Set[T]{sorted: sorted}
}

// With returns the set after an item was added or replaced.
func (s Set[T]) With(item T) Set[T] { return s.after(&change[T]{item: item}) }

// Without returns the set after an item was removed.
func (s Set[T]) Without(item T) Set[T] { return s.after(&change[T]{item: item, removed: true}) }

func (s Set[T]) after(newest *change[T]) Set[T] {
	newest.number, newest.earlier = 1, s.changes
	if s.changes != nil {
		newest.number += s.changes.number
	}
	s.changes = newest
	if int(newest.number) <= 8+len(s.sorted)/8 { // so a change costs the same in sets of any size
		return s
	}
	merged := make([]T, 0, len(s.sorted)+int(newest.number))
	return Set[T]{sorted: slices.AppendSeq(merged, s.All())}
}

// All returns the items in order.
func (s Set[T]) All() iter.Seq[T] {
	return func(yield func(T) bool) {
		rest := s.sorted
		for _, change := range s.netChanges() {
			place, replaces := slices.BinarySearchFunc(rest, change.item, T.Compare)
			for _, unchanged := range rest[:place] {
				if !yield(unchanged) {
					return
				}
			}
			rest = rest[place:]
			if replaces {
				rest = rest[1:]
			}
			if !change.removed && !yield(change.item) {
				return
			}
		}
		slices.Values(rest)(yield)
	}
}

// netChanges returns the newest change of each item, in the order of the items.
func (s Set[T]) netChanges() []*change[T] {
	if s.changes == nil {
		return nil
	}
	changes := make([]*change[T], 0, s.changes.number)
	for change := s.changes; change != nil; change = change.earlier {
		changes = append(changes, change)
	}
	slices.SortFunc(changes, func(a, b *change[T]) int {
		return cmp.Or(a.item.Compare(b.item), cmp.Compare(b.number, a.number))
	})
	return slices.CompactFunc(changes, func(a, b *change[T]) bool { return a.item.Compare(b.item) == 0 })
}
