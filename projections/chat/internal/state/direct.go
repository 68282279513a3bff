package state

import (
	"slices"
	"strings"

	"parley/log/event"
)

// DirectPlaces returns the categories that allow direct conversations and admit all of some people, by name.
// A guest category takes only conversations with a guest.
func (s *State) DirectPlaces(people ...event.Principal) []*CategoryRow {
	return s.directPlaces(people, slices.ContainsFunc(people, s.IsGuest))
}

func (s *State) directPlaces(people []event.Principal, withGuest bool) (all []*CategoryRow) {
	s.CategoryTable.Scan(func(g *CategoryRow) bool {
		if g.Info.Guests && !withGuest {
			return true
		}
		if g.Info.Direct && !slices.ContainsFunc(people, func(p event.Principal) bool { return !s.Covers(g.ID, p) }) {
			all = append(all, g)
		}
		return true
	})
	slices.SortFunc(all, func(a, b *CategoryRow) int {
		return strings.Compare(event.FoldName(a.Info.Name), event.FoldName(b.Info.Name))
	})
	return all
}

// MayOpenDirect reports whether a category allows a user direct conversations.
func (s *State) MayOpenDirect(user event.Principal) bool {
	return len(s.directPlaces([]event.Principal{user}, s.HasGuests())) > 0
}

// MayOpenNotes reports whether a user can have notes to themselves. A guest category takes none.
func (s *State) MayOpenNotes(user event.Principal) bool {
	return s.Uses(event.Format07) && !s.IsGuest(user) && len(s.DirectPlaces(user)) > 0
}
