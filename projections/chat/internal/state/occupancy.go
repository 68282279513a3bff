package state

import (
	"cmp"
	"iter"
	"slices"

	"parley/projections/chat/table"
)

// occupancy has the sessions of one room, and is never changed in place. People come and go far more often than anybody
// lists them. So a change only goes to the front of a list, and is sorted in when enough of them have gathered.
type occupancy struct {
	sorted  []occupant
	changes *occupancyChange // the newest first; they override sorted
}

// occupant is a session with the first bytes of its user's address, so that most comparisons need not read it.
type occupant struct {
	hint uint64
	*Session
}

type occupancyChange struct {
	occupant
	ended   bool
	number  int32 // in its list, from 1
	earlier *occupancyChange
}

func occupantOf(x *Session) occupant {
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

// compareOccupants orders by user, endpoint and node.
func compareOccupants(a, b occupant) int {
	if a.hint != b.hint {
		return cmp.Compare(a.hint, b.hint)
	}
	return cmp.Or(cmp.Compare(a.User, b.User), cmp.Compare(a.Endpoint, b.Endpoint), cmp.Compare(a.Node, b.Node))
}

// with returns the occupancy after a session has begun or ended.
func (o occupancy) with(x *Session, ended bool) occupancy {
	change := &occupancyChange{occupant: occupantOf(x), ended: ended, number: 1, earlier: o.changes}
	if o.changes != nil {
		change.number += o.changes.number
	}
	o.changes = change
	if int(change.number) <= 8+len(o.sorted)/8 { // so a change costs the same in rooms of any size
		return o
	}
	merged := make([]occupant, 0, len(o.sorted)+int(change.number))
	return occupancy{sorted: slices.AppendSeq(merged, o.all())}
}

// all returns the sessions in order.
func (o occupancy) all() iter.Seq[occupant] {
	return func(yield func(occupant) bool) {
		rest := o.sorted
		for _, change := range o.netChanges() {
			place, replaces := slices.BinarySearchFunc(rest, change.occupant, compareOccupants)
			for _, unchanged := range rest[:place] {
				if !yield(unchanged) {
					return
				}
			}
			rest = rest[place:]
			if replaces {
				rest = rest[1:]
			}
			if !change.ended && !yield(change.occupant) {
				return
			}
		}
		slices.Values(rest)(yield)
	}
}

// netChanges returns the newest change of each session, in the order of the sessions.
func (o occupancy) netChanges() []*occupancyChange {
	if o.changes == nil {
		return nil
	}
	changes := make([]*occupancyChange, 0, o.changes.number)
	for change := o.changes; change != nil; change = change.earlier {
		changes = append(changes, change)
	}
	slices.SortFunc(changes, func(a, b *occupancyChange) int {
		return cmp.Or(compareOccupants(a.occupant, b.occupant), cmp.Compare(b.number, a.number))
	})
	return slices.CompactFunc(changes, func(a, b *occupancyChange) bool {
		return compareOccupants(a.occupant, b.occupant) == 0
	})
}
