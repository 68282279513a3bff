package state

import (
	"iter"
	"slices"
	"strings"

	"parley/internal/text/spans"
	"parley/log/event"
)

// The recipients of a message are the audience of its room, and in an open room also the people whom it mentions
// (docs/develop/decisions/0013-recipients.md).

// audienceRule reports whether an account, which may be nil, belongs to a room.
type audienceRule func(*State, *Room, *User) bool

func isOpen(r *Room) bool { return AccessOf(r).Gate.Open }

// InAudience reports whether a user belongs to a room, and so is a recipient of whatever is posted there next.
func InAudience(s *State, room event.RoomID, user event.Principal) bool {
	r := s.RoomTable.Get(room)
	return r != nil && inAudience(s, r, s.Dir.User(user))
}

func inAudience(s *State, r *Room, u *User) bool {
	if !s.RightsOf(r, u).ReadHistory {
		return false
	}
	return !isOpen(r) || s.Participates(r.ID, u.URI) || s.Listed(r, u.URI)
}

// InImportAudience reports whether a user is a recipient of the messages that are imported into a room next. Besides
// the audience, that is every member who could read the room if neither the room nor the account were disabled: an
// import also brings the history of closed projects and of people who have left.
func InImportAudience(s *State, room event.RoomID, user event.Principal) bool {
	r := s.RoomTable.Get(room)
	return r != nil && inImportAudience(s, r, s.Dir.User(user))
}

func inImportAudience(s *State, r *Room, u *User) bool {
	if u == nil {
		return false
	}
	if s.IsEnabled(u) && !r.Info.Disabled {
		return inAudience(s, r, u)
	}
	in, enabled := s.Dir.Reach(u, nil), r.Info
	enabled.Disabled = false
	role := s.RoleOf(r, u) | AccessOf(r).Shared.Role(in)
	rights := RightsIn(GateOf(&enabled), s.CategoryTable.Get(r.Info.Category), u, in, role)
	return rights.Member && !s.KeepsOut(r, u)
}

// Audience returns the users who are InAudience of a room, ascending.
func Audience(s *State, room event.RoomID) []event.Principal {
	return listAudience(s, room, inAudience)
}

// ImportAudience returns the users who are InImportAudience of a room, ascending.
func ImportAudience(s *State, room event.RoomID) []event.Principal {
	return listAudience(s, room, inImportAudience)
}

func listAudience(s *State, room event.RoomID, belongs audienceRule) []event.Principal {
	r := s.RoomTable.Get(room)
	if r == nil {
		return nil
	}
	var users []event.Principal
	var u User // one allocation for all
	for u = range audienceCandidates(s, r) {
		if belongs(s, r, &u) {
			users = append(users, u.URI)
		}
	}
	slices.Sort(users)
	return slices.Compact(users)
}

// audienceCandidates yields the accounts that may belong to a room, some of them twice.
func audienceCandidates(s *State, r *Room) iter.Seq[User] {
	return func(yield func(User) bool) {
		for grant := range s.Access(r.ID) {
			for u := range s.Dir.UsersIn(grant.Principal) {
				if !yield(*u) {
					return
				}
			}
		}
		if !isOpen(r) {
			return
		}
		for user := range s.Markers(r.ID) {
			if u, ok := s.User(user); ok && !yield(u) {
				return
			}
		}
		for session := range s.SessionsIn(r.ID) {
			if u, ok := s.User(session.User); ok && !yield(u) {
				return
			}
		}
	}
}

// RoomsWithAudience returns the rooms in whose audience or import audience a user may be, some of them twice.
func RoomsWithAudience(s *State, user event.Principal) []event.RoomID {
	var rooms []event.RoomID
	for _, principal := range s.Dir.Containing(user) {
		for g := range s.Grants.Of(principal) {
			rooms = append(rooms, g.Room)
		}
	}
	for mark := range s.Marks(user) {
		rooms = append(rooms, mark.Room)
	}
	for session := range s.SessionsOf(user) {
		rooms = append(rooms, session.Room)
	}
	return rooms
}

// MentionedOutsiders returns the recipients of a message who are not in the audience of its room, ascending: the
// people whom a post in an open room mentions by name, if they may read the room. The mention of a group reaches only
// the audience. s is the state before the event.
func MentionedOutsiders(s *State, e *event.Envelope) []event.Principal {
	post, ok := e.Event.(*event.Posted)
	if !ok || !strings.ContainsAny(post.Text, spans.AtSigns) {
		return nil
	}
	r := s.RoomTable.Get(e.Room)
	if r == nil || !isOpen(r) {
		return nil
	}
	return slices.DeleteFunc(spans.Mentioned(s.Spans(post.Text, e.By, e.Offset)), func(user event.Principal) bool {
		u := s.Dir.User(user)
		return !s.RightsOf(r, u).ReadHistory || inAudience(s, r, u)
	})
}

// Recipients returns the people to whom an event in a room is addressed, such as a message or a reaction, ascending.
// They include its author, if the author belongs to the room. s is the state before the event.
func Recipients(s *State, e *event.Envelope) []event.Principal {
	if e.Kind() == event.KindMessageImported {
		return ImportAudience(s, e.Room)
	}
	recipients := append(Audience(s, e.Room), MentionedOutsiders(s, e)...)
	slices.Sort(recipients)
	return recipients
}
