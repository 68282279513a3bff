package desk

import (
	"context"
	"slices"

	"parley/log/event"
	"parley/projections/history"
)

// RoomChange is a change of the name, topic or description of a room.
type RoomChange struct {
	Actor
	Offset  event.Offset `json:"offset"`
	At      string       `json:"at"`
	Text    string       `json:"text" doc:"the same as changed, for people"`
	Changed []RoomText   `json:"changed"`
}

// Part is a part of a conversation.
type Part struct {
	Messages []Said
	changes  []RoomChange // only if the room has no messages that could carry them

	Earlier, Later bool // the size of the window has cut off messages at that end
}

// Entries returns the messages, and between them the changes of the room as entries of their own.
func (p Part) Entries() []Said {
	entries := []Said{}
	add := func(changes []RoomChange) {
		for _, c := range changes {
			entries = append(entries, Said{Actor: c.Actor, Other: Other{KindRoomChange, c.Changed},
				MessageVersion: MessageVersion{Offset: c.Offset, At: c.At, Text: c.Text}})
		}
	}
	add(p.changes)
	for _, message := range p.Messages {
		before, after := message.ChangesBefore, message.ChangesAfter
		message.ChangesBefore, message.ChangesAfter = nil, nil
		add(before)
		entries = append(entries, message)
		add(after)
	}
	return entries
}

// withChanges gives each message of a window the changes of the room since the message before it. The last message of
// the room also gets the later ones. So each change is on exactly one page.
func (r *room) withChanges(ctx context.Context, messages []Said, w Window) (Part, error) {
	part := Part{Messages: messages}
	pending, err := r.changesUpTo(ctx, w.At)
	if err != nil || len(pending) == 0 {
		return part, err
	}
	// takeBefore takes the pending changes from before a message; nil: all.
	takeBefore := func(m *Said) []RoomChange {
		var taken []RoomChange
		for len(pending) > 0 && (m == nil || pending[0].isBefore(m)) {
			t := &pending[0]
			taken = append(taken, RoomChange{t.Actor, t.Offset, t.At, t.Text, t.Changed})
			pending = pending[1:]
		}
		return taken
	}
	if len(messages) == 0 {
		if w.Before == 0 && w.After == 0 && w.Size > 0 {
			part.changes = takeBefore(nil)
		}
		return part, nil
	}
	last := &messages[len(messages)-1]
	previous, next, err := r.neighbours(ctx, &messages[0], last, w.At)
	if err != nil {
		return part, err
	}
	if len(previous) > 0 {
		takeBefore(&previous[0])
	}
	for i := range messages {
		messages[i].ChangesBefore = takeBefore(&messages[i])
	}
	if len(next) == 0 {
		last.ChangesAfter = takeBefore(nil)
	}
	return part, nil
}

func (t *OtherText) isBefore(m *Said) bool {
	return t.Written < m.posted || t.Written == m.posted && t.Offset < m.firstOffset
}

// neighbours returns the message before first and the message after last, each in a list that may be empty.
func (r *room) neighbours(ctx context.Context, first, last *Said, at event.Time) (previous, next []Said, err error) {
	before, after, one := history.During(0, at), history.During(0, at), Window{At: at, Size: 1}
	before.Last, after.First = first.place.Previous(), last.place.Next()
	if previous, err = r.walk(ctx, nil, before, true, one); err != nil {
		return nil, nil, err
	}
	next, err = r.walk(ctx, nil, after, false, one)
	return previous, next, err
}

// changesUpTo returns the changes of the room's texts up to a time, 0 for now. Its first name is no change.
func (r *room) changesUpTo(ctx context.Context, at event.Time) ([]OtherText, error) {
	texts, err := r.textsOf(ctx, []event.RoomID{r.ID}, event.KindRoomCreated, event.KindRoomChanged)
	for i := range texts {
		if texts[i].creates {
			texts[i].setChanged(slices.DeleteFunc(texts[i].Changed, func(c RoomText) bool { return c.Field == "name" }))
		}
	}
	unwanted := func(t OtherText) bool { return len(t.Changed) == 0 || at != 0 && t.Written > at }
	return slices.DeleteFunc(texts, unwanted), err
}
