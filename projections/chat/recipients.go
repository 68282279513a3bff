package chat

import (
	"parley/log/event"
	"parley/projections/chat/internal/state"
)

// Recipients returns the people to whom an event in a room is addressed, such as a message or a reaction, ascending.
// They are the Audience of the room and the MentionedOutsiders, or for an imported message the ImportAudience. s is the
// state before the event. docs/develop/decisions/0013-recipients.md has the rule.
func (s *State) Recipients(e *event.Envelope) []event.Principal {
	return state.Recipients(&s.state, e)
}

// Audience returns the users who belong to a room, connected or not, ascending.
func (s *State) Audience(room event.RoomID) []event.Principal {
	return state.Audience(&s.state, room)
}

// InAudience reports whether a user is in the Audience of a room.
func (s *State) InAudience(room event.RoomID, user event.Principal) bool {
	return state.InAudience(&s.state, room, user)
}

// ImportAudience returns the recipients of the messages that are imported into a room next, ascending: the Audience,
// and the members who are not in it only because their account or the room is disabled.
func (s *State) ImportAudience(room event.RoomID) []event.Principal {
	return state.ImportAudience(&s.state, room)
}

// InImportAudience reports whether a user is in the ImportAudience of a room.
func (s *State) InImportAudience(room event.RoomID, user event.Principal) bool {
	return state.InImportAudience(&s.state, room, user)
}

// RoomsWithAudience returns the rooms in whose Audience or ImportAudience a user may be, some of them twice.
func (s *State) RoomsWithAudience(user event.Principal) []event.RoomID {
	return state.RoomsWithAudience(&s.state, user)
}

// MentionedOutsiders returns the people whom a post in an open room mentions by name, if they may read the room and are
// not in its Audience, ascending. s is the state before the event.
func (s *State) MentionedOutsiders(e *event.Envelope) []event.Principal {
	return state.MentionedOutsiders(&s.state, e)
}

// FoldSparse applies an event although the events since the last one were skipped. It is for a state that answers
// only who belongs to which room. That state needs all events that change rights and all that start or end a node,
// and for the people of interest all joins, parts, marks and settings. It needs no messages.
func (s *State) FoldSparse(e *event.Envelope) error { return state.FoldSparse(&s.state, e) }

// FoldAfterGap is FoldSparse for a state that also gets the corrections of the clock, and the messages of the rooms
// whose marks it needs. What follows from the applied events alone is then exactly as Fold makes it.
func (s *State) FoldAfterGap(e *event.Envelope) error { return state.FoldAfterGap(&s.state, e) }
