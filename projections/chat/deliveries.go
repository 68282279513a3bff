package chat

import (
	"iter"

	"parley/internal/rules/received"
	"parley/log/event"
	"parley/projections/chat/internal/state"
)

// ViewOf returns how far a SIP device has received a room, what may have been sent before its present sign-in, and what
// the user's other devices have received. mark is that of the user and the room.
func ViewOf(s *State, device Origin, mark *Mark) received.View {
	return state.ViewOf(&s.state, mark, device.Endpoint, func(x Session) bool {
		return x.Endpoint == device.Endpoint && x.Node == device.Node && x.Since > device.Proven
	})
}

// PositionsOf returns the stored positions of all SIP devices in a mark.
func PositionsOf(m *Mark) received.Positions { return state.PositionsOf(m) }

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
