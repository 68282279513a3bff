// Package presence derives from the pool's state whether a person is connected or does not want to be disturbed.
package presence

import (
	"slices"
	"time"

	"parley/internal/access/apart"
	"parley/log/event"
	"parley/projections/chat"
)

// Status is the presence of a person. Clients are told these words.
type Status string

// The statuses.
const (
	Unknown   Status = "" // there is no enabled account, or an information barrier hides it
	Offline   Status = "offline"
	Connected Status = "connected"
	Quiet     Status = "do_not_disturb" // whether connected or not
)

// StatusOf returns the presence of a person at a time. It ignores information barriers: see SeenBy.
func StatusOf(st *chat.State, person event.Principal, now time.Time) Status {
	switch {
	case !st.Enabled(person):
		return Unknown
	case DoNotDisturb(st.Preferences(person), now):
		return Quiet
	case connected(st, person):
		return Connected
	}
	return Offline
}

// connected reports whether a SIP device of a person is signed in, or a client that is no bot is in a room.
func connected(st *chat.State, person event.Principal) bool {
	var bots []event.Endpoint
	for in := range st.SignIns(person) {
		if in.Door == event.DoorSIP {
			return true
		}
		if in.Door == event.DoorBot {
			bots = append(bots, in.Endpoint)
		}
	}
	for session := range st.SessionsOf(person) {
		if !slices.Contains(bots, session.Endpoint) {
			return true
		}
	}
	return false
}

// SeenBy returns the presence of people as a user may know it, in their order.
func SeenBy(st *chat.State, user event.Principal, people []event.Principal, now time.Time) []Status {
	visible := apart.Listable(st, user, "")
	statuses := make([]Status, len(people))
	for i, person := range people {
		if visible(person) {
			statuses[i] = StatusOf(st, person, now)
		}
	}
	return statuses
}

// AffectedBy says whose presence an event may change, or who may see it: that of one person, of anybody, or of nobody.
func AffectedBy(st *chat.State, e *event.Envelope) (person event.Principal, anybody bool) {
	switch ev := e.Event.(type) {
	case *event.Joined, *event.Parted, *event.SignedIn, *event.PreferencesSet:
		return e.By, false
	case *event.UserCreated:
		return ev.User, false
	case *event.WallSet, *event.WallRemoved:
		return "", true
	case *event.GroupChanged, *event.GroupRemoved, *event.UnitChanged, *event.UserChanged, *event.UserRenamed:
		if apart.HasWalls(st) { // somebody may have changed sides
			return "", true
		}
	}
	return chat.MayEnd(e)
}
