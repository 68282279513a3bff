// Package invites stores the invitations of a pool, which record who became a member of which room. Each user's
// invitations are numbered, and a client asks for those above the last number it has seen. A pool may have a million
// invitations, so their rows are small, and the constant PerUser limits how many are kept for each user.
package invites

import (
	"cmp"
	"fmt"
	"slices"

	"parley/log/event"
	"parley/projections/internal/table"
)

// PerUser is the maximum number of invitations of a user. A new one replaces the oldest.
const PerUser = 1000

// Invitation tells User about the membership in Room. A later one to the same room replaces it.
//
//wiregen:method code
type Invitation struct {
	User event.Principal `wire:"1"`
	Room event.RoomID    `wire:"2"`
	ID   uint64          `wire:"3"` // per user, from 1; numbers of replaced and dropped invitations are missing
	At   event.Time      `wire:"4"`
}

// inbox has the counters of a user. It stays when the invitations are gone, so that no number is used twice.
type inbox struct {
	user event.Principal `wire:"1"`
	last uint64          `wire:"2"` // last number used
	read uint64          `wire:"3"` // last number seen by the user
}

// Box has all invitations. It is a copy-on-write value: Copy takes O(1).
type Box struct {
	rows    invitationTable
	inboxes inboxTable
}

// NewBox returns an empty box. The arguments are the row prefixes of its two tables.
func NewBox(rows, inboxes byte) Box {
	return Box{
		rows:    invitationTable{table.NewRelation[link](nil), rows},
		inboxes: inboxTable{table.NewDict[counters](), inboxes},
	}
}

// Rows returns the two tables.
func (b *Box) Rows() (rows, inboxes table.Rows) { return b.rows, b.inboxes }

// Copy returns an independent copy in O(1). Only the owner of b may call it.
func (b *Box) Copy() Box {
	c := *b
	c.rows.links, c.inboxes.byUser = table.Copy(b.rows.links), table.Copy(b.inboxes.byUser)
	return c
}

// Link saves memory after the rows are loaded. room and user may replace a string by an equal one that is shared.
func (b *Box) Link(room func(*event.RoomID), user func(*event.Principal)) {
	b.rows.links.ShareStrings(user, room)
	b.inboxes.byUser.Visit(func(stored string, c *counters) {
		box := c.inbox(stored)
		user(&box.user)
		b.inboxes.put(nil, box)
	})
}

// Len returns how many invitations there are.
func (b *Box) Len() int { return b.rows.links.Len() }

// Next returns the number of the next invitation of a user.
func (b *Box) Next(user event.Principal) uint64 { return b.inbox(user).last + 1 }

// Last returns the number of the newest invitation that a user ever got, and the last one that the user has seen.
func (b *Box) Last(user event.Principal) (last, read uint64) {
	i := b.inbox(user)
	return i.last, i.read
}

// Of returns the invitations of a user above a number, in the order of their numbers.
func (b *Box) Of(user event.Principal, above uint64) (out []Invitation) {
	b.rows.links.UnsortedOf(user, func(room event.RoomID, l link) bool {
		if l.id > above {
			out = append(out, l.invitation(user, room))
		}
		return true
	})
	slices.SortFunc(out, func(x, y Invitation) int { return cmp.Compare(x.ID, y.ID) })
	return out
}

// Has reports whether a user has an invitation to a room.
func (b *Box) Has(user event.Principal, room event.RoomID) (has bool) {
	return len(b.rows.links.Between(user, room)) > 0
}

func (b *Box) inbox(user event.Principal) inbox {
	if stored, c := b.inboxes.byUser.Find(string(user)); c != nil {
		return c.inbox(stored)
	}
	return inbox{user: user}
}

// Invite applies an invitation of users to a room. The users must be sorted, each with the next number. After an error
// the box is unchanged.
func (b *Box) Invite(v *event.Invited, room event.RoomID, at event.Time, share func(*Invitation), save table.Saver) error {
	for n := range v.Invitations {
		i := &v.Invitations[n]
		if n > 0 && i.User <= v.Invitations[n-1].User {
			return fmt.Errorf("the invitations are not in order: %s comes after %s", i.User, v.Invitations[n-1].User)
		}
		if next := b.Next(i.User); i.ID != next {
			return fmt.Errorf("invitation %d of %s is not the next one, %d", i.ID, i.User, next)
		}
	}
	i := &Invitation{Room: room, At: at}
	for n, invited := range v.Invitations {
		box := b.inbox(invited.User)
		i.User, i.ID = box.user, invited.ID
		if n == 0 || box.last == 0 { // otherwise both strings are shared already
			share(i)
		}
		box.user, box.last = i.User, i.ID
		b.inboxes.put(save, box)
		b.rows.put(save, *i)
		if b.rows.links.CountOf(i.User) > PerUser {
			b.rows.drop(save, b.oldest(i.User))
		}
	}
	return nil
}

func (b *Box) oldest(user event.Principal) (oldest Invitation) {
	b.rows.links.UnsortedOf(user, func(room event.RoomID, l link) bool {
		if oldest.ID == 0 || l.id < oldest.ID {
			oldest = l.invitation(user, room)
		}
		return true
	})
	return oldest
}

// Read records up to which number a user has seen the invitations.
func (b *Box) Read(user event.Principal, upTo uint64, save table.Saver) error {
	box := b.inbox(user)
	if upTo <= box.read || upTo > box.last {
		return fmt.Errorf("%s has read the invitations up to %d, and is to have read them up to %d, but the last one is %d", user, box.read, upTo, box.last)
	}
	box.read = upTo
	b.inboxes.put(save, box)
	return nil
}

// DropRoom removes the invitations to a removed room.
func (b *Box) DropRoom(room event.RoomID, save table.Saver) {
	var gone []Invitation
	b.rows.links.In(room, func(user event.Principal, l link) bool {
		gone = append(gone, l.invitation(user, room))
		return true
	})
	for _, i := range gone {
		b.rows.drop(save, i)
	}
}

// DropUser removes the invitations and counters of a removed account.
func (b *Box) DropUser(user event.Principal, save table.Saver) {
	for _, i := range b.Of(user, 0) {
		b.rows.drop(save, i)
	}
	b.inboxes.drop(save, user)
}

// Rename moves the invitations and counters of an account to its new address.
func (b *Box) Rename(from, to event.Principal, save table.Saver) {
	all, box := b.Of(from, 0), b.inbox(from)
	b.DropUser(from, save)
	b.DropUser(to, save) // an address can have been invited before it had an account
	for _, i := range all {
		i.User = to
		b.rows.put(save, i)
	}
	if box.user = to; box.last != 0 {
		b.inboxes.put(save, box)
	}
}
