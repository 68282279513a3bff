package exportformat

import (
	"slices"

	"parley/log/event"
)

// IDs maps ids of the file to those of the pool where they differ. An object of the pool with the same name is
// overwritten and keeps its id.
type IDs struct {
	Units      map[event.UnitID]event.UnitID
	Users      map[event.Principal]event.Principal
	Absent     map[event.Principal]bool // what Users has for people without an account
	Groups     map[event.GroupID]event.GroupID
	AddIns     map[event.AddInID]event.AddInID
	Categories map[event.CategoryID]event.CategoryID
	Rooms      map[event.RoomID]event.RoomID
}

// NewIDs returns IDs that map each id to itself.
func NewIDs() IDs {
	return IDs{
		Units:      map[event.UnitID]event.UnitID{},
		Users:      map[event.Principal]event.Principal{},
		Absent:     map[event.Principal]bool{},
		Groups:     map[event.GroupID]event.GroupID{},
		AddIns:     map[event.AddInID]event.AddInID{},
		Categories: map[event.CategoryID]event.CategoryID{},
		Rooms:      map[event.RoomID]event.RoomID{},
	}
}

// Mapped returns the id of the pool for an id of the file.
func Mapped[K comparable](m map[K]K, id K) K {
	if to, ok := m[id]; ok {
		return to
	}
	return id
}

// Principal returns the principal of the pool for one of the file.
func (m *IDs) Principal(p event.Principal) event.Principal {
	if id, ok := p.Group(); ok {
		return event.GroupPrincipal(Mapped(m.Groups, id))
	}
	if id, ok := p.Unit(); ok {
		return event.UnitPrincipal(Mapped(m.Units, id))
	}
	return Mapped(m.Users, p)
}

func (m *IDs) principals(ps []event.Principal) []event.Principal {
	out := make([]event.Principal, 0, len(ps))
	for _, p := range ps {
		if p = m.Principal(p); !m.Absent[p] {
			out = append(out, p)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// Ordered returns a sorted list without duplicates, never nil, so that an imported pool exports the same bytes.
func Ordered(ps []event.Principal) []event.Principal {
	out := append([]event.Principal{}, ps...)
	slices.Sort(out)
	return slices.Compact(out)
}
