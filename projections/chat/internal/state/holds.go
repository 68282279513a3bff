package state

import (
	"parley/log/event"
	"parley/projections/chat/holds"
)

// KeepsOfUploads is Keeps for uploads that were never posted, which can outlive their room.
func (s *State) KeepsOfUploads(room event.RoomID) []event.Keep {
	if s.RoomTable.Get(room) == nil {
		return s.ownKeeps(room)
	}
	return s.Keeps(room)
}

// Holds returns the legal holds, to be read only.
func (s *State) Holds() *holds.Holds { return &s.HoldTable }

// holdChangedBy returns the hold that an event sets or releases, as it is before the event. It returns nil for other
// events.
func (s *State) holdChangedBy(e *event.Envelope) *holds.Hold {
	var name string
	switch v := e.Event.(type) {
	case *event.HoldSet:
		name = v.Hold
	case *event.HoldReleased:
		name = v.Hold
	default:
		return nil
	}
	hold, _ := s.HoldTable.Hold(name)
	hold.Name = name
	return &hold
}

// foldReceived follows an event that has been folded, for the holds with rooms. before is from holdChangedBy.
func (s *State) foldReceived(e *event.Envelope, before *holds.Hold, save Saver) {
	switch v := e.Event.(type) {
	case *event.HoldSet, *event.HoldReleased:
		s.HoldTable.Redefine(save, &s.PeopleTable, before)
	case *event.HistoryRead:
		if v.Last != 0 {
			s.HoldTable.NoteRead(save, e, e.Room)
		}
	case *event.MessageSearched:
		for _, hit := range v.Shown {
			if s.RoomTable.Get(hit.Room) != nil {
				s.HoldTable.NoteRead(save, e, hit.Room)
			}
		}
	}
}

func (s *State) holdResolved(e *event.Envelope, v *event.HoldResolved, save Saver) error {
	if err := s.HoldTable.Resolve(save, &s.PeopleTable, e, v); err != nil {
		return contradiction("%v", err)
	}
	return nil
}
