package display

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"parley/internal/front/access/apart"
	"parley/log/event"
	"parley/projections/chat"
)

// GuestMark follows the name of a guest.
const GuestMark = " (guest)"

// Marked returns the display name of a user, with GuestMark if the user is a guest.
func Marked(st *chat.State, user event.Principal, name string) string {
	if !st.IsGuest(user) {
		return name
	}
	return cmp.Or(name, user.Address()) + GuestMark
}

// GuestReaders says who of other organisations can read a room; "" if nobody can.
func GuestReaders(st *chat.State, room event.RoomID) string {
	domains := apart.GuestDomains(st, room)
	if len(domains) == 0 {
		return ""
	}
	return "Guests of " + strings.Join(domains, ", ") + " read this room."
}

// guestChange says that other guests can read a room than before; "" if they are the same.
func guestChange(before, after *chat.State, room event.RoomID) string {
	if slices.Equal(before.GuestsIn(room), after.GuestsIn(room)) {
		return ""
	}
	return cmp.Or(GuestReaders(after, room), "Guests no longer read this room.")
}

// Description returns the description of a room, after GuestReaders in brackets.
func Description(st *chat.State, r *chat.Room) string {
	readers := GuestReaders(st, r.ID)
	if readers == "" {
		return r.Info.Description
	}
	return strings.TrimSpace("[" + readers + "] " + r.Info.Description)
}

var guestReaders = regexp.MustCompile(`^\[Guests of [^\]]+ read this room\.\] ?`)

// StoredDescription is the reverse of Description, for a client that sends back what it has got.
func StoredDescription(sent string) string { return guestReaders.ReplaceAllString(sent, "") }
