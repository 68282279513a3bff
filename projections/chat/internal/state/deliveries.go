package state

import (
	"cmp"
	"iter"
	"slices"

	"parley/log/event"
)

// MaxDeliveries is for how many devices a Mark has a Delivery. The device with the oldest one is forgotten.
const MaxDeliveries = 8

// Delivery says how far one SIP device has acknowledged the instant messages of a direct conversation.
//
//wiregen:method code
type Delivery struct {
	Endpoint event.Endpoint `wire:"1"`
	UpTo     uint64         `wire:"2"` // id of a message
	First    event.Time     `wire:"3"` // of the device's first acknowledgement
	Last     event.Time     `wire:"4"` // of its newest one
}

// DeliveryTo returns the Delivery of a device. It is zero if the device has acknowledged nothing.
func (m *Mark) DeliveryTo(endpoint event.Endpoint) Delivery {
	for _, d := range m.Deliveries {
		if d.Endpoint == endpoint {
			return d
		}
	}
	return Delivery{}
}

func (s *State) delivered(e *event.Envelope, v *event.Delivered, save Saver) error {
	if s.Dir.User(e.By) == nil || s.RoomTable.Get(v.ForRoom) == nil {
		return contradiction("there is no user %s or no room %s", e.By, v.ForRoom)
	}
	m := s.Mark(e.By, v.ForRoom)
	first := cmp.Or(m.DeliveryTo(v.Endpoint).First, e.At)
	newest := Delivery{Endpoint: v.Endpoint, UpTo: v.UpTo, First: first, Last: e.At}
	others := slices.DeleteFunc(slices.Clone(m.Deliveries), func(d Delivery) bool { return d.Endpoint == v.Endpoint })
	m.Deliveries = append(others[max(0, len(others)-MaxDeliveries+1):], newest)
	m.At = cmp.Or(m.At, e.At)
	s.putMark(save, &m)
	return nil
}

// DirectConversations returns the direct conversations of which a user is a member, by id. It checks no rights. Only
// people are members of those, so it does not look at the rooms of the user's groups.
func (s *State) DirectConversations(user event.Principal) iter.Seq[Room] {
	return func(yield func(Room) bool) {
		s.GrantsOf.From(&Grant{Principal: user}, func(g *Grant) bool {
			if g.Principal != user {
				return false
			}
			r := s.RoomTable.Get(g.Room)
			return r.Info.Direct == 0 || yield(s.room(r))
		})
	}
}
