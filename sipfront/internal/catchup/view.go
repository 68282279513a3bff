package catchup

import (
	"parley/internal/rules/received"
	"parley/log/event"
	"parley/projections/chat"
)

// Device is a SIP device that returns.
type Device struct {
	chat.Origin
	// SharesName says that another sign-in has the same endpoint, and may be another device.
	SharesName bool
}

// viewOf returns what a device has acknowledged in the room of a mark, and what the user's other devices have.
func viewOf(st *chat.State, device Device, mark *chat.Mark) received.View {
	view := chat.ViewOf(st, device.Origin, mark)
	if device.SharesName {
		view.Disown()
	}
	return view
}

// HasVisited reports whether a user has been in a room with some SIP device.
func HasVisited(st *chat.State, user event.Principal, room event.RoomID) bool {
	return chat.PositionsOf(new(st.Mark(user, room))).Visited()
}
