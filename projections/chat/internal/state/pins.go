package state

import (
	"slices"

	"parley/log/event"
)

// MaxPins is how many messages of a room can be pinned.
const MaxPins = 100

// Pin is a pinned message.
//
//wiregen:method code
type Pin struct {
	event.Subject `wire:"inline"`
	By            event.Principal `wire:"4"` // who pinned it; empty: it was imported with its pin
	At            event.Time      `wire:"5"`
}

// pinboard has the pins of a room. A room without pins has none.
type pinboard struct {
	room event.RoomID `wire:"1"`
	pins []Pin        `wire:"2"`
}

// Pins returns the pins of a room, the oldest first. The list is shared: do not change it.
func (s *State) Pins(room event.RoomID) []Pin {
	b, _ := s.pinboards.Value(room)
	return b.pins
}

// IsPinned reports whether the message with this first version is pinned.
func (s *State) IsPinned(room event.RoomID, id uint64) bool {
	return slices.ContainsFunc(s.Pins(room), func(p Pin) bool { return p.MessageID == id })
}

// MayPin reports whether these rights allow pinning and unpinning (R19).
func (r Rights) MayPin() bool { return r.Post || r.Manager && r.ReadHistory }

// foldPins follows an event that the state has accepted. A pin ends with its message. Of more than MaxPins, which only imports
// bring, the oldest goes.
func (s *State) foldPins(e *event.Envelope, save Saver) {
	switch v := e.Event.(type) {
	case *event.Pinned:
		if s.unpinMessage(save, e.Room, v.MessageID); !v.Undone {
			s.pin(save, e.Room, Pin{v.Subject, e.By, e.At})
		}
	case *event.Posted:
		if v.Replaces.Withdrawn {
			s.unpinMessage(save, e.Room, v.Replaces.Original())
		}
	case *event.MessageImported:
		if v.Replaces.Withdrawn {
			s.unpinMessage(save, e.Room, v.Replaces.Original())
		} else if v.Pinned {
			s.pin(save, e.Room, Pin{Subject: event.Subject{MessageID: v.MessageID, MessageOffset: e.Offset, PostedAt: v.PostedAt}, At: e.At})
		}
	case *event.MessagesRemoved, *event.MessagesPurged, *event.MessagesHidden:
		if len(s.Pins(e.Room)) > 0 {
			removal := event.RemovalOf(event.ForUsers(e))
			s.unpin(save, e.Room, func(p Pin) bool { return p.RemovedBy(removal) })
		}
	case *event.RoomRemoved:
		s.unpin(save, e.Room, func(Pin) bool { return true })
	}
}

func (s *State) pin(save Saver, room event.RoomID, p Pin) {
	all := append(slices.Clone(s.Pins(room)), p)
	s.pinboards.Put(save, &pinboard{room, all[max(0, len(all)-MaxPins):]})
}

func (s *State) unpinMessage(save Saver, room event.RoomID, id uint64) {
	s.unpin(save, room, func(p Pin) bool { return p.MessageID == id })
}

func (s *State) unpin(save Saver, room event.RoomID, which func(Pin) bool) {
	was := s.Pins(room)
	switch left := slices.DeleteFunc(slices.Clone(was), which); len(left) {
	case len(was):
	case 0:
		s.pinboards.Remove(save, room)
	default:
		s.pinboards.Put(save, &pinboard{room, left})
	}
}
