package im

import (
	"context"
	"slices"

	"parley/internal/rules/received"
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

// ownItem returns the item for a message of the user. It sends nothing if this sign-in has written the message.
func (d *Device) ownItem(room event.RoomID, asCopy item) item {
	return item{message: asCopy.message, send: func(ctx context.Context) (err error) {
		m := d.monologues[room]
		switch {
		case d.takeWritten(messageKey{room, asCopy.message}):
			d.record(room, received.Shown(asCopy.message))
			if m.copied {
				m = monologue{answered: m.answered + 1}
			}
		case m.answered < maxAnsweredCopies:
			m.copied = true
			err = asCopy.send(ctx)
		case !m.paused:
			err = d.sendIn(ctx, room, func(*chat.State, *chat.Room) string { return copiesPaused(d.cfg.Site, room) })
			m.paused = err == nil
		}
		if d.monologues == nil {
			d.monologues = map[event.RoomID]monologue{}
		}
		d.monologues[room] = m
		return err
	}}
}

// takeWritten reports whether the device has written a message, and forgets that. It waits for a post in progress.
func (d *Device) takeWritten(message messageKey) bool {
	d.posting.Lock()
	defer d.posting.Unlock()
	before := len(d.written)
	d.written = slices.DeleteFunc(d.written, func(other messageKey) bool { return other == message })
	return len(d.written) < before
}
