package logreplay

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
)

// Change says whom an event may let into a room or put out of it. The zero value is nobody.
type Change struct {
	Room     event.RoomID // empty: any room
	People   []event.Principal
	Everyone bool // the people are not known
}

func changeOf(room event.RoomID, people ...event.Principal) Change {
	return Change{Room: room, People: people}
}

// AccessChange returns who may gain or lose by an event the right to read one room, or with "" any room. People can
// contain groups and other collectives, which stand for their accounts after the event. before is the state before
// the event. An event that changes rights and has no case here concerns everyone.
func AccessChange(before *chat.State, e *event.Envelope, only event.RoomID) Change {
	switch v := e.Event.(type) {
	case *event.UserCreated:
		return changeOf("", v.User)
	case *event.UserChanged:
		return changeOf("", v.User)
	case *event.UserRemoved:
		return changeOf("", v.User)
	case *event.UserRenamed:
		return changeOf("", v.User, v.To)
	case *event.GroupCreated: // a role or a barrier can name the id of a group that is imported later
		return changeOf("", v.Members...)
	case *event.GroupChanged:
		return changeOf("", slices.Concat(v.Added, v.Removed)...)
	case *event.GroupRemoved:
		return changeOf("", slices.Collect(before.Directory().Members(event.GroupPrincipal(v.Group)))...)
	case *event.UnitChanged:
		return changeOf("", event.UnitPrincipal(v.Unit))
	case *event.PolicyGranted:
		return changeOf("", v.Grantees()...)
	case *event.CrossingApproved:
		return changeOf("", v.User)
	case *event.CrossingEnded:
		return changeOf("", v.User)
	case *event.RoomCreated, *event.RoomChanged, *event.RoomRemoved:
		if only != "" && e.Room != only {
			return Change{}
		}
		return roomChange(before, e)
	case *event.CategoryChanged:
		room, _ := before.Room(only)
		return Change{Everyone: only == "" || room.Info.Category == v.Category}
	case *event.RoomsSided:
		hasRoom := func(c event.Claim) bool { return slices.Contains(c.Rooms, only) }
		return Change{Everyone: only == "" || slices.ContainsFunc(v.Claims, hasRoom)}
	case *event.FormatRaised, *event.UnitCreated, *event.UnitRemoved, *event.CategoryCreated, *event.CategoryRemoved,
		*event.CrossingAsked: // by themselves they let nobody in or out
		return Change{}
	}
	return Change{Everyone: e.Kind().Traits().ChangesAccess != event.No}
}

func roomChange(before *chat.State, e *event.Envelope) Change {
	if v, ok := e.Event.(*event.RoomChanged); ok {
		old, _ := before.Room(e.Room)
		if old.Info.Category == v.Info.Category && old.Info.Privacy == v.Info.Privacy &&
			old.Info.Disabled == v.Info.Disabled {
			return changeOf(e.Room, principals(v.Access)...)
		}
	}
	return Change{Room: e.Room, Everyone: true}
}

// AudienceChange returns whom an event may move into the audience of a room or out of it. People contains only
// accounts. before is the state before the event.
func AudienceChange(before *chat.State, e *event.Envelope) Change {
	var c Change
	switch v := e.Event.(type) {
	case *event.Joined, *event.Parted:
		c = changeOf(e.Room, e.By)
	case *event.Marked:
		c = changeOf(v.ForRoom, e.By)
	case *event.ReadMarkersMoved:
		c = changeOf("", e.By)
	case *event.SettingPublished, *event.SettingRemoved: // SIP clients follow a room with a setting
		c = changeOf("", e.By)
	case *event.NodeStarted, *event.NodeLost:
		c.Everyone = before.CountSessionsOn(e.Node) > 0
	case *event.RoomCreated:
		c = changeOf(e.Room, principals(v.Access)...)
		// In format 0.2, people keep following a removed open room, and an import can create that room again.
		c.Everyone = v.Info.Privacy == event.PrivacyOpen
	case *event.FormatRaised, *event.GroupRemoved, *event.UnitRemoved, *event.CategoryRemoved: // too rare to narrow
		c.Everyone = true
	default:
		c = AccessChange(before, e, "")
	}
	if slices.ContainsFunc(c.People, directory.IsCollective) {
		return Change{Room: c.Room, Everyone: true}
	}
	return c
}

func principals(access []event.Access) []event.Principal {
	all := make([]event.Principal, len(access))
	for i, grant := range access {
		all[i] = grant.Principal
	}
	return all
}
