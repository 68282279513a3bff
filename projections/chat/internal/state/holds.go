package state

import (
	"parley/log/event"
	"parley/projections/chat/holds"
)

// KeepsOfUploads is Keeps for uploads that were never posted, which can outlive their room.
func (s *State) KeepsOfUploads(room event.RoomID) []event.Keep {
	if s.RoomTable.Get(room) == nil {
		return s.HoldTable.KeepsOf(room, "")
	}
	return s.Keeps(room)
}

// Holds returns the legal holds, to be read only.
func (s *State) Holds() *holds.Holds { return &s.HoldTable }

// Keeps returns what the active holds keep in a room.
func (s *State) Keeps(room event.RoomID) []event.Keep {
	if r := s.RoomTable.Get(room); r != nil {
		return s.HoldTable.KeepsOf(room, r.Info.Category)
	}
	return nil
}
