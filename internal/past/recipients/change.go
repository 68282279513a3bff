// Package recipients follows the recipients of messages through the audit log. Package chat defines who they are for
// one message (chat.State.Recipients). This package answers the two questions that concern many messages:
//
//   - Audiences gives the recipients of each message of a run of events, for archives.
//   - Find gives the messages that some people received or read, for legal holds, searches and exports.
package recipients

import (
	"slices"

	"parley/internal/past/logreplay"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
)

// change says where an event may move people into an audience or out of it.
type change struct {
	room     event.RoomID      // empty: any room
	people   []event.Principal // accounts
	everyone bool              // the people are not known
}

// changeBy returns what an event may change: the zero value if it changes no audience. before is the state before it.
func changeBy(before *chat.State, e *event.Envelope) change {
	switch v := e.Event.(type) {
	case *event.Joined, *event.Parted:
		return changeOf(e.Room, e.By)
	case *event.Marked:
		return changeOf(v.ForRoom, e.By)
	case *event.SettingPublished, *event.SettingRemoved: // SIP clients follow a room with a setting
		return changeOf("", e.By)
	case *event.NodeStarted, *event.NodeLost:
		return change{everyone: before.CountSessionsOn(e.Node) > 0}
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
	case *event.PolicyGranted:
		return changeOf("", v.Users...)
	case *event.RoomCreated:
		return changeOf(e.Room, principals(v.Access)...)
	case *event.RoomChanged:
		old, _ := before.Room(e.Room)
		if old.Info.Category != v.Info.Category || old.Info.Privacy != v.Info.Privacy ||
			old.Info.Disabled != v.Info.Disabled {
			return change{room: e.Room, everyone: true}
		}
		return changeOf(e.Room, principals(v.Access)...)
	case *event.RoomRemoved:
		return change{room: e.Room, everyone: true}
	case *event.CrossingApproved:
		return changeOf("", v.User)
	case *event.CrossingEnded:
		return changeOf("", v.User)
	case *event.UnitCreated, *event.CategoryCreated, *event.CrossingAsked:
		return change{}
	}
	return change{everyone: logreplay.ChangesRights(e)}
}

func changeOf(room event.RoomID, people ...event.Principal) change {
	if slices.ContainsFunc(people, directory.IsCollective) {
		return change{room: room, everyone: true}
	}
	return change{room: room, people: people}
}

func principals(access []event.Access) []event.Principal {
	all := make([]event.Principal, len(access))
	for i, grant := range access {
		all[i] = grant.Principal
	}
	return all
}
