package traces

import (
	"context"
	"encoding/binary"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections"
	"parley/projections/chat"
	"parley/projections/chat/holds"
)

// noteMatch notes the record of a content policy. The terms that a message has matched go with that message, as its
// reactions do. The removal of a stored file erases its record. Every other record has a text of its own, which is
// erased like a message of its room and author.
func noteMatch(w projections.Writer, e *event.Envelope, v *event.ContentMatched) error {
	if v.File != "" {
		return nil
	}
	t := trace{offset: e.Offset, by: e.By, at: e.At}
	if v.MessageID == 0 {
		t.matched = true
		return w.Set(key(rowText, v.ForRoom, e.Offset), wire.Marshal(&t))
	}
	_, message := event.MatchOf(e)
	t.reaction = event.Subject{MessageID: v.MessageID, MessageOffset: message, PostedAt: e.At}
	k := binary.BigEndian.AppendUint64(key(rowReaction, v.ForRoom, v.MessageID), uint64(e.Offset))
	return w.Set(k, wire.Marshal(&t))
}

// expired reports whether retention would purge a message of a room with the time and offset of a matched text.
func (f *Finder) expired(ctx context.Context, s *chat.State, room event.RoomID, t *trace) (bool, error) {
	days := event.Time(s.Retention(room))
	if days == 0 || t.at > (s.At()/holds.Day-days)*holds.Day {
		return false, nil
	}
	if f.ReviewedUpTo == nil {
		return true, nil
	}
	reviewed, err := f.ReviewedUpTo(ctx, room)
	return t.offset <= reviewed, err
}

// MatchedTexts returns the commands that erase the selected texts which content policies have recorded for a room,
// such as blocked messages. kept counts the selected ones that a legal hold or a minimum retention covers.
func (f *Finder) MatchedTexts(
	ctx context.Context, s *chat.State, room event.RoomID, selected func(e *event.Envelope, text string) bool,
) (out []*chat.EraseTexts, kept int, err error) {
	rows, err := f.rows(ctx, s)
	if err != nil {
		return nil, 0, err
	}
	keeping := holdings{s: s, rows: rows}
	from, end := span(rowText, room, 0, s.Offset())
	err = each(rows, from, end, func(_ []byte, t *trace) error {
		if !t.matched {
			return nil
		}
		e, err := f.event(t.offset)
		if err != nil || !selected(e, e.Event.(*event.ContentMatched).Text) {
			return err
		}
		keep, err := keeping.cover(room, t)
		if keep == nil {
			out = add(out, s, room, t.offset)
		} else {
			kept++
		}
		return err
	})
	return out, kept, err
}
