package catchup

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/invites"
	"parley/projections/mentions"
)

// Mentions returns the query for the mentions in rooms that a user has neither seen, nor received, nor been told of.
func Mentions(st *chat.State, user event.Principal) mentions.Query {
	return mentions.Query{PerRoom: maxCounted, Window: func(id event.RoomID) mentions.Window {
		room, exists := st.Room(id)
		if !exists || room.Info.Direct != 0 || !st.ShowsHistory(id) {
			return mentions.Window{}
		}
		window, position := mentions.UnseenWindow(st, &room, user), st.Mark(user, id).Position
		window.First = max(window.First, position.Next, position.Mention+1)
		return window
	}}
}

// Invitations returns the recent invitations that a user has neither followed nor been told of, oldest first.
func Invitations(st *chat.State, user event.Principal) []invites.Invitation {
	all, _, _ := st.Invitations(user, 0) // pidgin-sipe marks invitations as read without showing them
	return slices.DeleteFunc(all, func(i invites.Invitation) bool {
		room, _ := st.Room(i.Room)
		mark := st.Mark(user, i.Room)
		followed := (mark.Opened || mark.Position.Known()) && mark.At >= i.At
		return room.Info.Direct != 0 || followed || i.ID <= mark.Position.Invitation || !IsRecent(i.At, st.At())
	})
}
