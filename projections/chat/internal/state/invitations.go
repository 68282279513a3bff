package state

import (
	"fmt"

	"parley/log/event"
	"parley/projections/chat/invites"
)

func (s *State) foldInvitations(e *event.Envelope, save Saver) (err error) {
	switch v := e.Event.(type) {
	case *event.Invited:
		if s.RoomTable.Get(e.Room) == nil {
			return contradiction("there is no room %s", e.Room)
		}
		err = s.Box.Invite(v, e.Room, e.At, s.shareInvitation, save)
	case *event.InvitationsRead:
		err = s.Box.Read(e.By, v.UpTo, save)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", ErrContradiction, err)
	}
	return nil
}

// shareInvitation replaces the strings of an invitation by equal ones of the state, to save memory.
func (s *State) shareInvitation(i *invites.Invitation) {
	if r := s.RoomTable.Get(i.Room); r != nil {
		i.Room = r.ID
	}
	if u := s.Dir.User(i.User); u != nil {
		i.User = u.URI
	}
}

// Invitations returns the invitations of a user with an id above a number, oldest first, without those to rooms that
// the user no longer sees. newest is the id of the user's newest invitation, read the one up to which they were seen.
func (s *State) Invitations(user event.Principal, above uint64) (list []invites.Invitation, newest, read uint64) {
	newest, read = s.Box.Last(user)
	for _, i := range s.Box.Of(user, above) {
		if s.Rights(i.Room, user).See {
			list = append(list, i)
		}
	}
	return list, newest, read
}

// Invited reports whether a user has an invitation to a room, seen or not.
func (s *State) Invited(room event.RoomID, user event.Principal) bool { return s.Box.Has(user, room) }

// InvitationCount returns how many invitations the pool has.
func (s *State) InvitationCount() int { return s.Box.Len() }
