package state

import (
	"parley/log/event"
)

// messagesRemoved checks the event and updates the trail for holds. The text is removed by the history, and ids are never
// reused.
func (s *State) messagesRemoved(e *event.Envelope, v *event.MessagesRemoved, save Saver) error {
	if s.RoomTable.Get(e.Room) == nil {
		return contradiction("there is no room %s", e.Room)
	}
	if n := len(v.Messages); n > 0 && v.Messages[n-1].MessageID > s.LastMessage(e.Room) {
		return contradiction("there is no message %d in room %s", v.Messages[n-1].MessageID, e.Room)
	}
	s.revise(e, save)
	if v.Until != 0 {
		s.HoldTable.Gone(save, e.Room, v.Until, nil)
	}
	return nil
}

func (s *State) messagesPurged(e *event.Envelope, v *event.MessagesPurged, save Saver) error {
	if s.RoomTable.Get(e.Room) == nil {
		return contradiction("there is no room %s", e.Room)
	}
	if v.Last.Offset >= e.Offset || v.Last.MessageID > s.LastMessage(e.Room) {
		return contradiction("there is no message %d (event %d) in room %s", v.Last.MessageID, v.Last.Offset, e.Room)
	}
	s.revise(e, save)
	s.HoldTable.Gone(save, e.Room, v.Until, v)
	if v.Days > 0 {
		s.foldPurgedUpTo(e.Room, v.Until, save)
	}
	return nil
}

// revise notes that messages of a room were removed, so that they are not unread, and a correction of one is not accepted.
func (s *State) revise(e *event.Envelope, save Saver) {
	t := s.Tally(e.Room)
	t.Revised = e.Offset
	if s.Uses(event.Format03) { // nodes of version 0.2 must get the same hash
		t.remove(s.removedBy(e))
	}
	s.Tallies.Put(save, t)
}

// messagesHidden puts the messages into the trail of their room, where purges and auditors find them.
func (s *State) messagesHidden(e *event.Envelope, v *event.MessagesHidden, save Saver) error {
	if err := s.messagesRemoved(e, event.ForUsers(e).Event.(*event.MessagesRemoved), save); err != nil {
		return err
	}
	s.HoldTable.Hidden(save, e.Room, v.Messages)
	return nil
}

// messageReported keeps only the offset of a report, which the audit log shows too. Its room is secret.
func (s *State) messageReported(e *event.Envelope) {
	if s.Uses(event.Format06) { // nodes of version 0.5 must get the same hash
		s.Head.lastReport = e.Offset
	}
}

// MayHaveReportAfter reports whether a message of any room may have been reported after an event. It is false until
// format 0.6.
func (s *State) MayHaveReportAfter(offset event.Offset) bool {
	return offset < max(s.Head.lastReport, s.Head.format06At)
}
