// Package apart has what walls mean beside the rights in a room: which rooms and people a front may name to a user,
// and what a change of the directory does to the sides.
package apart

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat"
)

// HasWalls reports whether a pool has a wall.
func HasWalls(st *chat.State) bool {
	for range st.Walls() {
		return true
	}
	return false
}

// KeptOut reports whether a wall keeps a user out of a room. For that user the room does not exist, and in its lists of people the
// user does not.
func KeptOut(st *chat.State, room event.RoomID, user event.Principal) bool {
	return len(st.Barring(room, user)) > 0
}

// Sparing drops from a manager's change of roles what it takes from people who are KeptOut. The lists that the manager has seen and sent
// back lack them, and a frozen room would lose both sides.
func Sparing(st *chat.State, room event.RoomID, change []event.Access) []event.Access {
	return slices.DeleteFunc(change, func(a event.Access) bool {
		return a.Role&^st.Role(room, a.Principal) == 0 && KeptOut(st, room, a.Principal)
	})
}

// sidesAcross returns the sides that information barriers keep apart from a user.
func sidesAcross(st *chat.State, user event.Principal) []event.Principal {
	var across []event.Principal
	for w := range st.Walls() {
		switch st.SideOf(w.ID, user) {
		case event.SideA:
			across = append(across, w.Info.B)
		case event.SideB:
			across = append(across, w.Info.A)
		case event.SideBoth:
			across = append(across, w.Info.A, w.Info.B)
		}
	}
	return across
}

// Listable returns a test for the accounts, groups and units that a list of people may show to a user: all but those
// across a wall. A list for a room also has the people who may be in it together with the user. room may be empty.
// A guest is shown only the people who share a room with them.
func Listable(st *chat.State, user event.Principal, room event.RoomID) func(event.Principal) bool {
	if st.IsGuest(user) {
		return st.KnownToGuest(user)
	}
	across := sidesAcross(st, user)
	inside := func(p event.Principal) bool { r := st.Rights(room, p); return r.Join || r.Manager }
	return func(p event.Principal) bool {
		return len(across) == 0 || p == user ||
			!slices.ContainsFunc(st.Directory().Containing(p), func(in event.Principal) bool { return slices.Contains(across, in) }) ||
			inside(p) && inside(user)
	}
}

// Nameable returns a test for the people of whom a user may learn the name, and whether they have left. A removed
// account keeps its last sides. If these are unknown, it fails the test for every user who is on a side.
func Nameable(st *chat.State, user event.Principal) func(event.Principal) bool {
	if st.IsGuest(user) {
		return st.KnownToGuest(user)
	}
	across, listable := sidesAcross(st, user), Listable(st, user, "")
	return func(p event.Principal) bool {
		if _, hasAccount := st.User(p); hasAccount {
			return listable(p)
		}
		return len(across) == 0 || !st.People().MayHaveBeenOn(p, across)
	}
}

// Linkable reports whether a message in a room may link to another room. All readers get the same link, so no side that reads the first
// may be kept out of the second, and the first must not be one for guests.
func Linkable(st *chat.State, from, to event.RoomID) bool {
	if from != to && st.IsGuestRoom(from) {
		return false
	}
	for w := range st.Walls() {
		here, there := st.RoomSide(w.ID, from), st.RoomSide(w.ID, to)
		if there != 0 && (slices.Contains(w.Info.Exempt, from) || here != there && (here == event.SideA || here == event.SideB)) {
			return false
		}
	}
	return true
}
