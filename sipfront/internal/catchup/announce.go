package catchup

import (
	"slices"

	"parley/internal/rules/received"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/invites"
	"parley/projections/mentions"
)

// Mentions returns the query for the unseen mentions in rooms that a device has neither received nor been told of.
func Mentions(st *chat.State, device Device) mentions.Query {
	return mentions.Query{PerRoom: maxCounted, Window: func(id event.RoomID) mentions.Window {
		room, exists := st.Room(id)
		if !exists || room.Info.Direct != 0 || !st.ShowsHistory(id) {
			return mentions.Window{}
		}
		window := mentions.UnseenWindow(st, &room, device.By)
		position := viewOf(st, device, new(st.Mark(device.By, id)))
		window.First = max(window.First, position.Next, position.Mention+1)
		return window
	}}
}

// Invitations returns the recent invitations that the user has not followed and a device has not been told of, oldest
// first.
func Invitations(st *chat.State, device Device) []invites.Invitation {
	all, _, _ := st.Invitations(device.By, 0) // pidgin-sipe marks invitations as read without showing them
	return slices.DeleteFunc(all, func(i invites.Invitation) bool {
		room, _ := st.Room(i.Room)
		mark := st.Mark(device.By, i.Room)
		followed := (mark.Opened || chat.PositionsOf(&mark).Visited()) && mark.At >= i.At
		toldEarlier := chat.PositionsOf(&mark).Of(received.AnyDevice).Invitation // before format 0.7
		told := i.ID <= max(viewOf(st, device, &mark).Invitation, toldEarlier)
		return room.Info.Direct != 0 || followed || told || !IsRecent(i.At, st.At())
	})
}
