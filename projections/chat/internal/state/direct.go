package state

import (
	"slices"
	"strings"

	"parley/log/event"
)

// DirectPlaces returns the categories that allow direct conversations and admit all of some people, by name.
// A guest category takes only conversations with a guest.
//
// Rule "Category of a conversation": A [direct conversation](../start/concepts.md#categories-and-rooms) goes into the
// first category, by name, that allows direct conversations and admits all the people. That category's archive feeds,
// legal holds, retention, and settings for files and history apply. If the category turns direct conversations off, the
// people can still read the conversation, but nobody can post.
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

// MayOpenNotes reports whether a user can have notes to themselves.
//
// Rule "Notes to oneself": Notes to oneself are a conversation of one person, such as `Direct: alice@example.com`. They
// begin in the web client. Guests have none.
func (s *State) MayOpenNotes(user event.Principal) bool {
	return !s.IsGuest(user) && len(s.DirectPlaces(user)) > 0
}
