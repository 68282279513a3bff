package compliance

import (
	"cmp"
	"slices"

	"parley/internal/export/omission"
	"parley/log/event"
)

// administration recognises the events that would tell the recipient of an export about rooms and people outside its
// subject: what its people did as administrators or as managers of rooms, and whom information barriers kept out.
// It also recognises their own acts that list rooms wholesale, such as a search in all rooms that they could read.
// A removal counts if it says how its messages were found, and so names other people or terms.
// A new kind of event counts as administration unless users cause it, or it puts something before a room's readers.
type administration struct {
	people map[event.Principal]bool // of the export; empty: it is of rooms
	rooms  map[event.RoomID]bool    // in which the people wrote or received something

	// firstMessages has the first selected message of each room so far. It is nil if the export is of chosen rooms.
	firstMessages map[event.RoomID]event.Offset
	searches      []event.Envelope // that are left out, ascending

	firstWritten map[event.Principal]event.Offset // the first selected message of each author so far
}

// includes reports whether an export leaves out an event that it selects. It must get all of these in order, but
// may get them again. a may be nil.
func (a *administration) includes(e *event.Envelope) bool {
	if a == nil {
		return false
	}
	if m, isMessage := event.MessageOf(e); isMessage {
		a.firstWritten[m.By] = cmp.Or(a.firstWritten[m.By], e.Offset)
		if a.firstMessages != nil {
			a.firstMessages[e.Room] = cmp.Or(a.firstMessages[e.Room], e.Offset)
		}
	}
	switch v := e.Event.(type) {
	case *event.MessageSearched:
		isLeftOut := a.namesOtherRoom(e.Offset, v.Rooms)
		if n := len(a.searches); isLeftOut && (n == 0 || a.searches[n-1].Offset < e.Offset) {
			a.searches = append(a.searches, event.Envelope{Offset: e.Offset, At: e.At, Meta: e.Meta, Erased: e.Erased,
				Event: &event.MessageSearched{Query: v.Query, Shown: v.Shown}})
		}
		return isLeftOut
	case *event.ReadMarkersMoved:
		rooms := v.RoomIDs()
		for _, thread := range v.Threads {
			rooms = append(rooms, thread.Room)
		}
		return a.namesOtherRoom(e.Offset, rooms)
	case *event.Posted, *event.NodeStarted, *event.NodeLost: // the last two end sessions
		return false
	case *event.RoomCreated:
		return a.managesOthers(e.Room, v.Access) || len(a.people) > 0 && len(v.FormerMembers) > 0
	case *event.RoomChanged:
		return a.managesOthers(e.Room, v.Access)
	case *event.MessagesPurged: // without a salt, the names of the holds are in its stored bytes
		isHold := func(keep event.Keep) bool { return keep.Days == 0 }
		return len(a.people) > 0 || !e.Salted && slices.ContainsFunc(v.Keeps, isHold)
	case *event.MessagesRemoved:
		return len(a.people) > 0 || !omission.HasOnlyQuery(e) && a.namesOthers(e.Offset, &v.Query)
	case *event.UserChanged:
		return v.User != e.By
	case *event.SignedOut:
		return v.User != e.By
	}
	traits := e.Kind().Traits()
	isUsersOwn := traits.CausedBy == event.ByUser || traits.Writes == event.Yes
	return traits.Topics.Has(event.TopicWalls) || len(a.people) > 0 && !isUsersOwn
}

// namesOtherRoom reports whether an export of people has no message before an event in one of some rooms.
func (a *administration) namesOtherRoom(before event.Offset, rooms []event.RoomID) bool {
	return a.firstMessages != nil && slices.ContainsFunc(rooms, func(room event.RoomID) bool {
		return a.firstMessages[room] == 0 || a.firstMessages[room] > before
	})
}

// namesOthers reports whether the query of a removal has terms, or an author without a selected message before it.
func (a *administration) namesOthers(removal event.Offset, query *event.Query) bool {
	return query.Text != "" || slices.ContainsFunc(query.Authors, func(author event.Principal) bool {
		return a.firstWritten[author] == 0 || a.firstWritten[author] > removal
	})
}

// OmittedSearches returns, after Write, the searches that the case leaves out because they name other rooms. They have
// only their queries and hits.
func (c *Case) OmittedSearches() []event.Envelope {
	if c.administration == nil {
		return nil
	}
	return c.administration.searches
}

// managesOthers reports whether a change of a room names other people, or a room that the people have no part in.
func (a *administration) managesOthers(room event.RoomID, roles []event.Access) bool {
	isOthers := func(role event.Access) bool { return !a.people[role.Principal] }
	return len(a.people) > 0 && (slices.ContainsFunc(roles, isOthers) || len(roles) == 0 && !a.rooms[room])
}
