package state

import (
	"slices"

	"parley/internal/text/spans"
	"parley/log/event"
)

// Mentions reports whether the spans of a message in a room mention a user, by name or as one of a group.
func (s *State) Mentions(all []spans.Span, room event.RoomID, user event.Principal) bool {
	return slices.ContainsFunc(all, func(p spans.Span) bool {
		return p.Type == spans.Mention && p.Address == user.Address() || p.Type == spans.Group && s.Reaches(event.Principal(p.Address), room, user)
	})
}

// Reaches reports whether the mention of a group, or of spans.Here, is for a user. It is only for the people of the room, so that nobody
// can call a whole company into one.
func (s *State) Reaches(group event.Principal, room event.RoomID, user event.Principal) bool {
	r, ok := s.Room(room)
	if !ok || r.Info.NoGroupMentions || group != spans.Here && !s.Dir.Contains(group, user) {
		return false
	}
	return s.Listed(&r, user) && s.Rights(room, user).ReadHistory
}
