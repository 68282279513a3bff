package chat

import (
	"fmt"
	"slices"
	"strings"

	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/invites"
)

// Limits of invitations.
const (
	MaxInvitations  = 1_000_000 // kept in a pool; above it nobody is invited
	invitedPerEvent = 10_000
)

// ReadInvitations says that By has seen the invitations up to an id (State.Invitations).
type ReadInvitations struct {
	UpTo uint64 `wire:"1"`
}

// invite adds invitations for the users who become members of a room, by name or through a group or unit. A domain and
// "everyone" invite nobody. Existing members and the caller are not invited. The category must allow invitations as
// well (R11).
func (d *decider) invite(events []event.Draft, room event.RoomID, info *event.RoomInfo, cat *category, access []event.Access) []event.Draft {
	if !cat.Info.Invitations || info.Invitations != event.InvitationsInherit || info.Disabled {
		return events
	}
	shared := d.s.sharedIn(room)
	var buf [reachHint]directory.Ref
	var list []event.Invitation
	consider := func(u *User) {
		in := d.s.dir.Reach(u, buf[:0])
		if u.URI != d.By && cat.covers(u.URI, in) && (d.s.Role(room, u.URI)|shared.role(in))&event.RoleMember == 0 {
			list = append(list, event.Invitation{User: u.URI, ID: d.s.box.Next(u.URI)})
		}
	}
	for _, a := range access {
		if a.Role&event.RoleMember == 0 || a.Principal == Everyone {
			continue
		}
		if _, whole := a.Principal.Domain(); whole {
			continue
		}
		if u := d.s.dir.User(a.Principal); u != nil {
			consider(u)
			continue
		}
		for u := range d.s.dir.UsersIn(a.Principal) {
			consider(u)
		}
	}
	slices.SortFunc(list, func(a, b event.Invitation) int { return strings.Compare(string(a.User), string(b.User)) })
	list = slices.Compact(list)
	if d.s.box.Len()+len(list) > MaxInvitations {
		return events
	}
	for part := range slices.Chunk(list, invitedPerEvent) {
		events = append(events, d.draft(room, &event.Invited{Invitations: part}))
	}
	return events
}

// readInvitations moves the mark of what By has seen. It never moves back.
func (d *decider) readInvitations(c *ReadInvitations) (Decision, error) {
	if _, err := d.actor(); err != nil {
		return Decision{}, err
	}
	last, read := d.s.box.Last(d.By)
	if c.UpTo > last {
		return Decision{}, Refuse(CodeInvalid, "cannot mark the invitations as read: %s has no invitation %d", d.By, c.UpTo).About(d.By)
	}
	if c.UpTo <= read {
		return Decision{}, nil
	}
	return d.one("", &event.InvitationsRead{UpTo: c.UpTo}, Result{})
}

func (s *State) foldInvitations(e *event.Envelope, save Saver) (err error) {
	switch v := e.Event.(type) {
	case *event.Invited:
		if s.rooms.Get(e.Room) == nil {
			return contradiction("there is no room %s", e.Room)
		}
		err = s.box.Invite(v, e.Room, e.At, s.shareInvitation, save)
	case *event.InvitationsRead:
		err = s.box.Read(e.By, v.UpTo, save)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", ErrContradiction, err)
	}
	return nil
}

// shareInvitation replaces the strings of an invitation by equal ones of the state, to save memory.
func (s *State) shareInvitation(i *invites.Invitation) {
	if r := s.rooms.Get(i.Room); r != nil {
		i.Room = r.ID
	}
	if u := s.dir.User(i.User); u != nil {
		i.User = u.URI
	}
}

// Invitations returns the invitations of a user with an id above a number, oldest first, without those to rooms that
// the user no longer sees. newest is the id of the user's newest invitation, read the one up to which they were seen.
func (s *State) Invitations(user event.Principal, above uint64) (list []invites.Invitation, newest, read uint64) {
	newest, read = s.box.Last(user)
	for _, i := range s.box.Of(user, above) {
		if s.Rights(i.Room, user).See {
			list = append(list, i)
		}
	}
	return list, newest, read
}

// Invited reports whether a user has an invitation to a room, seen or not.
func (s *State) Invited(room event.RoomID, user event.Principal) bool { return s.box.Has(user, room) }

// InvitationCount returns how many invitations the pool has.
func (s *State) InvitationCount() int { return s.box.Len() }
