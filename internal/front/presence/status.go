// Package presence derives from the pool's state the status of a person that the web client and SIP clients show.
package presence

import (
	"cmp"
	"slices"
	"time"

	"parley/internal/front/access/apart"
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
	Away      Status = "away"
	Busy      Status = "busy"
	Quiet     Status = "do_not_disturb" // whether connected or not
)

// StatusOf returns the presence of a person at a time. It ignores information barriers: see SeenBy.
func StatusOf(st *chat.State, person event.Principal, now time.Time) Status {
	switch {
	case !st.Enabled(person):
		return Unknown
	case DoNotDisturb(st.Preferences(person), now):
		return Quiet
	}
	return ofDevices(st, person)
}

// strength orders the statuses of devices. The strongest one counts.
var strength = []Status{Offline, Away, Connected, Busy, Quiet}

// ofDevices returns what the user has chosen on a SIP device. Without a choice it returns the strongest status of the
// SIP devices and of the web clients that are in a room or have an open stream. Bots do not count.
func ofDevices(st *chat.State, person event.Principal) Status {
	status := Offline
	var accounted []event.Endpoint // their sessions say nothing more
	var idle []event.Endpoint      // of browsers
	for in := range st.SignIns(person) {
		if in.Status.Chosen != "" { // a choice ends those on other devices
			return Status(in.Status.Chosen)
		}
		if in.Door == event.DoorSIP {
			status = stronger(status, cmp.Or(Status(in.Status.Detected), Connected))
		}
		if st.HasStream(&in) && st.CredentialWorks(&in, st.At()) {
			status = stronger(status, cmp.Or(Status(in.Status.Detected), Connected))
		}
		if in.Door == event.DoorSIP || in.Door == event.DoorBot {
			accounted = append(accounted, in.Endpoint)
		} else if in.Status.Detected == event.AvailabilityAway {
			idle = append(idle, in.Endpoint)
		}
	}
	if stronger(status, Connected) == status {
		return status
	}
	isIdle := func(e event.Endpoint) bool { return slices.Contains(idle, e) }
	switch {
	case st.HasSession(person, func(e event.Endpoint) bool { return !isIdle(e) && !slices.Contains(accounted, e) }):
		return Connected
	case len(idle) > 0 && st.HasSession(person, isIdle):
		return stronger(status, Away)
	}
	return status
}

func stronger(a, b Status) Status {
	if slices.Index(strength, b) > slices.Index(strength, a) {
		return b
	}
	return a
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
	case *event.Joined, *event.Parted, *event.SignedIn, *event.PreferencesSet, *event.StatusPublished:
		return e.By, false
	case *event.UserCreated:
		return ev.User, false
	case *event.WallSet, *event.WallRemoved:
		return "", true
	case *event.RoomCreated, *event.RoomChanged: // guests see the people of their rooms
		return "", st.IsGuestRoom(e.Room)
	case *event.RoomRemoved, *event.CategoryChanged:
		return "", st.HasGuests()
	case *event.GroupChanged, *event.GroupRemoved, *event.UnitChanged, *event.UserChanged, *event.UserRenamed:
		if apart.HasWalls(st) || st.HasGuests() { // somebody may have changed sides, or have left a guest's room
			return "", true
		}
		if mayChangePolicies(st, e.Event) {
			return "", true
		}
	}
	return chat.MayEnd(e)
}

// mayChangePolicies reports whether a change of a group or unit may give its people another chat policy.
func mayChangePolicies(st *chat.State, e event.Event) bool {
	switch v := e.(type) {
	case *event.GroupChanged:
		return st.Policies().Covers(event.GroupPrincipal(v.Group))
	case *event.GroupRemoved, *event.UnitChanged: // the state no longer says where it was
		return st.Policies().HasGroupGrants()
	}
	return false
}
