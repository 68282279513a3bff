package desk

import (
	"context"
	"slices"

	"parley/log/event"
	"parley/projections/history"
)

// Part is a part of a conversation.
type Part struct {
	Messages []Said
	changes  []Said // only if the room has no messages that could carry them

	Earlier, Later bool // the size of the window has cut off messages at that end
}

// Entries returns the messages, and between them the changes of the room as entries of their own.
func (p Part) Entries() []Said {
	entries := append([]Said{}, p.changes...)
	for _, message := range p.Messages {
		entries = append(entries, message.changesBefore...)
		entries = append(entries, message)
		entries = append(entries, message.changesAfter...)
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
	takeBefore := func(m *Said) []Said {
		var taken []Said
		for len(pending) > 0 && (m == nil || pending[0].isBefore(m)) {
			t := &pending[0]
			taken = append(taken, Said{Actor: t.Actor, Other: Other{KindRoomChange, t.Changed},
				MessageVersion: MessageVersion{Offset: t.Offset, At: t.At, Text: t.Text}})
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
		messages[i].changesBefore = takeBefore(&messages[i])
	}
	if len(next) == 0 {
		last.changesAfter = takeBefore(nil)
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
