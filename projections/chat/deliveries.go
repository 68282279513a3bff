package chat

import (
	"iter"

	"parley/internal/rules/received"
	"parley/log/event"
	"parley/projections/chat/internal/state"
)

// DeliveryTo returns the Delivery of a device in a mark. It is zero if the device has acknowledged nothing.
// Only format 0.5 has a position for each device: see PositionOf.
func DeliveryTo(m Mark, endpoint event.Endpoint) Delivery {
	return state.DeliveryTo(m.Deliveries, endpoint)
}

// PositionOf returns how far the user of a SIP device has received a room, and what may have been sent before the
// device's present sign-in.
func PositionOf(s *State, device Origin, room event.RoomID) received.Position {
	return state.PositionOf(&s.state, device.By, room, func(x Session) bool {
		return x.Endpoint == device.Endpoint && x.Node == device.Node && x.Since > device.Proven
	})
}

// DirectConversations returns the direct conversations of which a user is a member, by id. It checks no rights. Only
// people are members of those, so it does not look at the rooms of the user's groups.
func (s *State) DirectConversations(user event.Principal) iter.Seq[Room] {
	return func(yield func(Room) bool) {
		for g := range s.state.Grants.Of(user) {
			if s.state.RoomTable.Get(g.Room).Info.Direct == 0 {
				continue
			}
			if room, _ := s.Room(g.Room); !yield(room) {
				return
			}
		}
	}
}
