package state

import (
	"cmp"
	"iter"
	"slices"

	"parley/projections/internal/table"
)

// occupancy is the sorted set of one room's sessions. People come and go far more often than anybody lists them, so a
// change only goes to the front of a list, and is sorted in when enough changes have gathered. An occupancy is never
// changed in place, and its zero value is empty.
type occupancy struct {
	sorted  []occupant
	changes *occupancyChange // the newest first; they override sorted
}

type occupancyChange struct {
	item    occupant
	removed bool
	number  int32 // in its list, from 1
	earlier *occupancyChange
}

// occupancyOf returns the set of some distinct items.
func occupancyOf(items []occupant) occupancy {
	sorted := slices.Clone(items)
	slices.SortFunc(sorted, occupant.Compare)
	return occupancy{sorted: sorted}
}

// With returns the set after an item was added or replaced.
func (s occupancy) With(item occupant) occupancy { return s.after(&occupancyChange{item: item}) }

// Without returns the set after an item was removed.
func (s occupancy) Without(item occupant) occupancy {
	return s.after(&occupancyChange{item: item, removed: true})
}

func (s occupancy) after(newest *occupancyChange) occupancy {
	newest.number, newest.earlier = 1, s.changes
	if s.changes != nil {
		newest.number += s.changes.number
	}
	s.changes = newest
	if int(newest.number) <= 8+len(s.sorted)/8 { // so a change costs the same in sets of any size
		return s
	}
	merged := make([]occupant, 0, len(s.sorted)+int(newest.number))
	return occupancy{sorted: slices.AppendSeq(merged, s.All())}
}

// All returns the items in order.
func (s occupancy) All() iter.Seq[occupant] {
	return func(yield func(occupant) bool) {
		rest := s.sorted
		for _, change := range s.netChanges() {
			place, replaces := slices.BinarySearchFunc(rest, change.item, occupant.Compare)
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
func (s occupancy) netChanges() []*occupancyChange {
	if s.changes == nil {
		return nil
	}
	changes := make([]*occupancyChange, 0, s.changes.number)
	for change := s.changes; change != nil; change = change.earlier {
		changes = append(changes, change)
	}
	slices.SortFunc(changes, func(a, b *occupancyChange) int {
		return cmp.Or(a.item.Compare(b.item), cmp.Compare(b.number, a.number))
	})
	return slices.CompactFunc(changes, func(a, b *occupancyChange) bool { return a.item.Compare(b.item) == 0 })
}

// occupant is a session with the first bytes of its user's address, so that most comparisons need not read it.
type occupant struct {
	hint uint64
	*CompactSession
}

func occupantOf(x *CompactSession) occupant {
	const scheme = "sip:"
	switch user := string(x.User); {
	case len(user) >= len(scheme) && user[:len(scheme)] == scheme:
		return occupant{table.Hint(user, len(scheme)), x}
	case user < scheme: // the hint must sort like the address
		return occupant{0, x}
	default:
		return occupant{^uint64(0), x}
	}
}

// Compare orders by user, endpoint and node.
func (a occupant) Compare(b occupant) int {
	if a.hint != b.hint {
		return cmp.Compare(a.hint, b.hint)
	}
	return cmp.Or(cmp.Compare(a.User, b.User), cmp.Compare(a.Endpoint, b.Endpoint), cmp.Compare(a.Node, b.Node))
}
