package im

import (
	"strings"

	"parley/internal/front/access/apart"
	"parley/log/event"
	"parley/projections/chat"
)

// conversationUser begins the user part of a direct conversation's address.
const conversationUser = "direct-"

// conversationAddress returns the address at which a direct conversation takes instant messages. In contrast to the
// address of its room, it has no commands, and nobody joins it.
func conversationAddress(st *chat.State, id event.RoomID) event.Principal {
	return event.UserPrincipal(conversationUser + string(id) + "@" + st.Domain())
}

// conversationAt returns the direct conversation of a user that has an address.
func conversationAt(st *chat.State, user, address event.Principal) (event.RoomID, bool) {
	name, _, _ := strings.Cut(address.Address(), "@")
	id := event.RoomID(strings.TrimPrefix(name, conversationUser))
	room, _ := st.Room(id)
	return id, room.Info.Direct != 0 && address == conversationAddress(st, id) && st.Rights(id, user).See
}

// RoomAt returns the room that an address means for a user. A room that is hidden from the user has no address, because
// whatever comes from a room has its name.
func RoomAt(st *chat.State, user, address event.Principal) (chat.Room, bool) {
	room, ok := st.RoomAt(address)
	rights := st.Rights(room.ID, user)
	secret := room.Info.Privacy == event.PrivacySecret && !rights.Member && !rights.Manager
	if !ok || secret || apart.KeptOut(st, room.ID, user) {
		return chat.Room{}, false
	}
	return room, true
}

// ConversationWith returns the room or the direct conversation in which a user writes to an address, or "" if there is
// none yet.
func ConversationWith(st *chat.State, user, address event.Principal) event.RoomID {
	if room, ok := RoomAt(st, user, address); ok {
		return room.ID
	}
	if id, ok := conversationAt(st, user, address); ok {
		return id
	}
	for room := range st.DirectConversations(user) {
		if room.Info.Direct == 2 && address != user && st.Role(room.ID, address) != 0 && st.Rights(room.ID, user).See {
			return room.ID
		}
	}
	return ""
}

// IsForPerson reports whether a MESSAGE to an address that is neither a room nor the service is an instant message.
// If not, it is for a room that does not exist.
func IsForPerson(st *chat.State, address event.Principal) bool {
	return !strings.HasPrefix(address.Address(), "room-") || st.Enabled(address)
}

// Exists reports whether an address is that of a person who can chat, or of one of the user's direct conversations.
func Exists(st *chat.State, user, address event.Principal) bool {
	_, isConversation := conversationAt(st, user, address)
	return isConversation || st.Enabled(address)
}
