package chat

import (
	"iter"

	"parley/log/event"
	"parley/projections/chat/internal/rules/rooms"
	"parley/projections/chat/internal/state"
)

// ConfirmDelivery says that a SIP device has acknowledged the instant messages of direct conversations. Since format
// 0.5.
type ConfirmDelivery = rooms.ConfirmDelivery

// Delivery says how far one SIP device has acknowledged the instant messages of a direct conversation.
type Delivery = state.Delivery

// DirectConversations returns the direct conversations of which a user is a member, by id. It checks no rights.
func (s *State) DirectConversations(user event.Principal) iter.Seq[Room] {
	return s.state.DirectConversations(user)
}

// FirstOfNewest returns the first id of a room's newest messages, of which there are count at most.
func FirstOfNewest(r *Room, count uint64) uint64 { return state.FirstOfNewest(r, count) }
