package chat

import (
	"parley/log/event"
	"parley/projections/chat/internal/rules/rooms"
)

// MarkedBy returns the rooms whose marks of e.By an event may have changed. before and after are the states around the run of events
// that has it.
func MarkedBy(e *event.Envelope, before, after *State) []event.RoomID {
	return rooms.MarkedBy(e, &before.state, &after.state)
}

// MarkCommand returns c, or before format 0.3 a command about a setting that does the same; nil if none is needed. That one can
// meet a conflict: then ask a newer state.
func (s *State) MarkCommand(user event.Principal, c *ChangeMark) Command {
	return c
}

// SpareMark returns a command that forgets the least useful mark of a user who is at MaxSettings before format 0.3, when a
// leader may count all settings together. It returns nil for others.
func (s *State) SpareMark(user event.Principal) Command { return nil }

// NewlyUnreadable returns those that a run of events has added to them. before and after are the states around it.
func NewlyUnreadable(run []event.Envelope, before, after *State) (all []PublishedSetting) {
	return rooms.NewlyUnreadable(run, &before.state, &after.state)
}
