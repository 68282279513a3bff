package compliance

import (
	"slices"

	"parley/log/event"
)

// administration recognises the events that would tell the recipient of an export about rooms and people outside its
// subject: what its people did as administrators or as managers of rooms, and whom information barriers kept out.
// A new kind of event counts as administration unless users cause it, or it puts something before a room's readers.
type administration struct {
	people map[event.Principal]bool // of the export; empty: it is of rooms
	rooms  map[event.RoomID]bool    // in which the people wrote or received something
}

// includes reports whether an export leaves out an event that it selects. a may be nil.
func (a *administration) includes(e *event.Envelope) bool {
	if a == nil {
		return false
	}
	switch v := e.Event.(type) {
	case *event.Posted, *event.NodeStarted, *event.NodeLost: // the last two end sessions
		return false
	case *event.RoomCreated:
		return a.managesOthers(e.Room, v.Access) || len(a.people) > 0 && len(v.FormerMembers) > 0
	case *event.RoomChanged:
		return a.managesOthers(e.Room, v.Access)
	case *event.MessagesPurged: // without a salt, the names of the holds are in its stored bytes
		isHold := func(keep event.Keep) bool { return keep.Days == 0 }
		return len(a.people) > 0 || !e.Salted && slices.ContainsFunc(v.Keeps, isHold)
	case *event.UserChanged:
		return v.User != e.By
	case *event.SignedOut:
		return v.User != e.By
	}
	traits := e.Kind().Traits()
	isUsersOwn := traits.CausedBy == event.ByUser || traits.Writes == event.Yes
	return traits.Topics.Has(event.TopicWalls) || len(a.people) > 0 && !isUsersOwn
}

// managesOthers reports whether a change of a room names other people, or a room that the people have no part in.
func (a *administration) managesOthers(room event.RoomID, roles []event.Access) bool {
	isOthers := func(role event.Access) bool { return !a.people[role.Principal] }
	return len(a.people) > 0 && (slices.ContainsFunc(roles, isOthers) || len(roles) == 0 && !a.rooms[room])
}
