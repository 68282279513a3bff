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
	rows    table.Tupled[Invitation]
	byRoom  table.Index[Invitation] // derived
	inboxes table.Keyed[event.Principal, inbox]
}

const skipScheme = len("sip:")

func (i *Invitation) userHint() uint64 { return table.Hint(string(i.User), skipScheme) }
func (i *Invitation) roomHint() uint64 { return table.Hint(string(i.Room), 0) }
func (i *Invitation) parts() []string  { return []string{string(i.User), string(i.Room)} }

func byUser(a, b *Invitation) bool {
	if a.User != b.User {
		return a.User < b.User
	}
	return a.Room < b.Room
}

func byRoom(a, b *Invitation) bool {
	if a.Room != b.Room {
		return a.Room < b.Room
	}
	return a.User < b.User
}

// NewBox returns an empty box. The arguments are the row prefixes of its two tables.
func NewBox(rows, inboxes byte) Box {
	return Box{
		rows:    table.NewTupled(rows, (*Invitation).userHint, byUser, (*Invitation).parts, (*Invitation).code),
		byRoom:  table.NewIndex((*Invitation).roomHint, byRoom),
		inboxes: table.NewKeyed(inboxes, skipScheme, func(i *inbox) event.Principal { return i.user }, (*inbox).code),
	}
}

// Rows returns the two tables.
func (b *Box) Rows() (rows, inboxes table.Rows) { return b.rows, b.inboxes }

// Copy returns an independent copy in O(1). Only the owner of b may call it.
func (b *Box) Copy() Box { return Box{table.Copy(b.rows), table.Copy(b.byRoom), table.Copy(b.inboxes)} }

// Link builds what is derived, after the rows are loaded. room and user may replace a string by an equal one that is
// shared; each is called with equal strings in a row.
func (b *Box) Link(room func(*event.RoomID), user func(*event.Principal)) {
	all := make([]*Invitation, 0, b.rows.Len())
	b.rows.Scan(func(i *Invitation) bool {
		user(&i.User)
		all = append(all, i)
		return true
	})
	b.byRoom.Fill(all, func(i *Invitation) { room(&i.Room) })
}

// Len returns how many invitations there are.
func (b *Box) Len() int { return b.rows.Len() }

// Next returns the number of the next invitation of a user.
func (b *Box) Next(user event.Principal) uint64 { return b.inbox(user).last + 1 }

// Last returns the number of the newest invitation that a user ever got, and the last one that the user has seen.
func (b *Box) Last(user event.Principal) (last, read uint64) {
	i := b.inbox(user)
	return i.last, i.read
}

// Of returns the invitations of a user above a number, in the order of their numbers.
func (b *Box) Of(user event.Principal, above uint64) (out []Invitation) {
	b.rows.From(&Invitation{User: user}, func(i *Invitation) bool {
		if i.User == user && i.ID > above {
			out = append(out, *i)
		}
		return i.User == user
	})
	slices.SortFunc(out, func(x, y Invitation) int { return cmp.Compare(x.ID, y.ID) })
	return out
}

// Has reports whether a user has an invitation to a room.
func (b *Box) Has(user event.Principal, room event.RoomID) (has bool) {
	b.rows.From(&Invitation{User: user, Room: room}, func(i *Invitation) bool {
		has = i.User == user && i.Room == room
		return false
	})
	return has
}

func (b *Box) inbox(user event.Principal) inbox {
	if i := b.inboxes.Get(user); i != nil {
		return *i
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
	for n := range v.Invitations {
		i := &Invitation{User: v.Invitations[n].User, Room: room, ID: v.Invitations[n].ID, At: at}
		share(i)
		box := b.inbox(i.User)
		box.user, box.last = i.User, i.ID
		b.inboxes.Put(save, &box)
		b.byRoom.Remove(i)
		b.rows.Put(save, i)
		b.byRoom.Set(i)
		b.bound(i.User, save)
	}
	return nil
}

// bound drops the oldest invitation of a user who has too many.
func (b *Box) bound(user event.Principal, save table.Saver) {
	n := 0
	var oldest *Invitation
	b.rows.From(&Invitation{User: user}, func(i *Invitation) bool {
		if i.User != user {
			return false
		}
		if n++; oldest == nil || i.ID < oldest.ID {
			oldest = i
		}
		return true
	})
	if n > PerUser {
		b.drop(oldest, save)
	}
}

func (b *Box) drop(i *Invitation, save table.Saver) {
	b.rows.Drop(save, i)
	b.byRoom.Remove(i)
}

// Read records up to which number a user has seen the invitations.
func (b *Box) Read(user event.Principal, upTo uint64, save table.Saver) error {
	box := b.inbox(user)
	if upTo <= box.read || upTo > box.last {
		return fmt.Errorf("%s has read the invitations up to %d, and is to have read them up to %d, but the last one is %d", user, box.read, upTo, box.last)
	}
	box.read = upTo
	b.inboxes.Put(save, &box)
	return nil
}

// DropRoom removes the invitations to a removed room.
func (b *Box) DropRoom(room event.RoomID, save table.Saver) {
	gone := table.While(b.byRoom.From, &Invitation{Room: room}, func(i *Invitation) bool { return i.Room == room })
	for _, i := range gone {
		b.drop(i, save)
	}
}

// DropUser removes the invitations and counters of a removed account.
func (b *Box) DropUser(user event.Principal, save table.Saver) {
	for _, i := range b.Of(user, 0) {
		b.drop(&i, save)
	}
	b.inboxes.Remove(save, user)
}

// Rename moves the invitations and counters of an account to its new address.
func (b *Box) Rename(from, to event.Principal, save table.Saver) {
	all, box := b.Of(from, 0), b.inbox(from)
	b.DropUser(from, save)
	b.DropUser(to, save) // an address can have been invited before it had an account
	for _, i := range all {
		i.User = to
		b.rows.Put(save, &i)
		b.byRoom.Set(&i)
	}
	if box.user = to; box.last != 0 {
		b.inboxes.Put(save, &box)
	}
}
