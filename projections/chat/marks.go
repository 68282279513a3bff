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

// NewlyUnreadable returns those that a run of events has added to them. before and after are the states around it.
func NewlyUnreadable(run []event.Envelope, before, after *State) (all []PublishedSetting) {
	return rooms.NewlyUnreadable(run, &before.state, &after.state)
}
