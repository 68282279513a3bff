package apart

import (
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// Viewer is an administrator to whom the admin API shows rooms. The zero Viewer sees everything.
//
// Roles that may read messages see across information barriers, and the audit log records what they read. Other roles,
// such as that of a user administrator, leave no such record. So a barrier that keeps their account out of a room hides
// the room if it is secret, and otherwise its topic and description.
type Viewer struct{ account event.Principal }

// HiddenRoom is shown in the place of the name of a hidden room.
const HiddenRoom = "(behind an information barrier)"

// ViewerOf returns the Viewer for an administrator with some roles.
func ViewerOf(administrator event.Principal, has roles.Set) Viewer {
	if has.May(roles.MessageRead) {
		return Viewer{}
	}
	return Viewer{administrator}
}

// Redact removes from a room what the viewer may not see, and reports whether the viewer may know of the room at all.
func (v Viewer) Redact(st *chat.State, room *chat.Room) (visible bool) {
	if v.account == "" || !KeptOut(st, room.ID, v.account) {
		return true
	}
	if room.Info.Privacy == event.PrivacySecret {
		*room = chat.Room{}
		return false
	}
	room.Info.Topic, room.Info.Description = "", ""
	return true
}

// Room returns a room as the viewer may see it. It reports false if the room is hidden or does not exist.
func (v Viewer) Room(st *chat.State, id event.RoomID) (chat.Room, bool) {
	room, exists := st.Room(id)
	visible := exists && v.Redact(st, &room)
	return room, visible
}

// Hides reports whether a room exists, and the viewer may not know of it.
func (v Viewer) Hides(st *chat.State, id event.RoomID) bool {
	if v.account == "" {
		return false
	}
	room, exists := st.Room(id)
	return exists && !v.Redact(st, &room)
}

// Reference returns the name and the id by which a list may refer to a room. The name of a removed room is empty.
func (v Viewer) Reference(st *chat.State, id event.RoomID) (string, event.RoomID) {
	if v.Hides(st, id) {
		return HiddenRoom, ""
	}
	room, _ := st.Room(id)
	return room.Info.Name, id
}
