package state

import (
	"slices"

	"parley/log/event"
)

func (s *State) posted(e *event.Envelope, v *event.Posted, save Saver) error {
	if s.RoomTable.Get(e.Room) == nil {
		return contradiction("there is no room %s", e.Room)
	}
	t := s.Tally(e.Room)
	if taken := s.LastTakenID(t); v.MessageID != taken+1 {
		return contradiction("message %d comes after message %d in room %s", v.MessageID, taken, e.Room)
	}
	if v.Replaces.MessageID >= v.MessageID {
		return contradiction("message %d replaces the later message %d in room %s", v.MessageID, v.Replaces.MessageID, e.Room)
	}
	s.noteMilestone(save, e)
	t.skipToFloor(s.IDFloor())
	t.came(e.Offset, v.MessageID, v.Replaces)
	if v.Folded() {
		t.addFolded(v.MessageID)
	}
	s.Tallies.Put(save, t)
	s.HoldTable.Came(save, e)
	return nil
}

// ShowsHistory reports whether a room shows its history to the users who may read it.
//
// Rule R14: If a category has the chat history turned off, users cannot read or search the history of its rooms. When
// the history is turned on again, older messages are visible again, but not the messages that were posted meanwhile.
// Administrators can read, search and remove all messages. **Microsoft's server is described as storing nothing while
// the history is off. parley's audit log contains all messages, and archive feeds deliver them.**
// Source: features; the log: ours.
func (s *State) ShowsHistory(room event.RoomID) bool {
	r := s.RoomTable.Get(room)
	return r != nil && s.CategoryTable.Get(r.Info.Category).Info.ChatHistory
}

// Sorted returns a sorted copy without duplicates.
func Sorted[T ~string](list []T) []T {
	list = slices.Clone(list)
	slices.Sort(list)
	return slices.Compact(list)
}
