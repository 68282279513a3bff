package im

import (
	"context"

	"parley/log/event"
	"parley/projections/chat"
)

// A device gets a copy of what its user writes on other devices. To the device, a copy is a message of the other side,
// so it may answer automatically. Two such devices would answer each other for ever, with the other side reading along.

// maxAnsweredCopies is how often a device may write after a copy before its copies pause. The pause ends when another
// person writes in the conversation.
const maxAnsweredCopies = 5

// monologue is what a user has written in a conversation since the last message of another person.
type monologue struct {
	copied   bool // the device has got a copy since it last wrote
	answered int  // how often it has written after a copy
	paused   bool // it was told that it gets no more copies
}

// wroteHere notes a message that the device itself has written.
func (d *Device) wroteHere(room event.RoomID) {
	if m := d.monologues[room]; m.copied {
		d.monologues[room] = monologue{answered: m.answered + 1}
	}
}

// takesCopy reports whether the device gets a copy of a message that its user has written elsewhere. When the pause
// begins, it queues the line that says so.
func (d *Device) takesCopy(room event.RoomID) bool {
	m := d.monologues[room]
	switch {
	case m.answered < maxAnsweredCopies:
		m.copied = true
	case !m.paused:
		m.paused = true
		d.add(room, item{send: func(ctx context.Context) error {
			return d.sendIn(ctx, room, func(*chat.State, *chat.Room) string { return copiesPaused(d.cfg.Site, room) })
		}})
	}
	if d.monologues == nil {
		d.monologues = map[event.RoomID]monologue{}
	}
	d.monologues[room] = m
	return m.copied
}

// writtenOn is a message with the device that has written it.
type writtenOn struct {
	messageKey
	device event.Endpoint
}
