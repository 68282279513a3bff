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

// noteNoMatch notes the record of a text without a match. It is erased when a match would be, because proofs show which
// events an erasure lists.
func noteNoMatch(w projections.Writer, e *event.Envelope, v *event.ContentScreened) error {
	if v.File != "" {
		return nil
	}
	t := trace{offset: e.Offset, by: e.By, at: e.At, matched: true, noMatch: true}
	return w.Set(key(rowText, v.ForRoom, e.Offset), wire.Marshal(&t))
}

// deferMatchedText makes a leftover of a text that content policies have recorded. It ignores any other event.
func deferMatchedText(rows projections.ReadWriter, room event.RoomID, offset event.Offset) error {
	var matched *trace
	from, end := span(rowText, room, offset, offset)
	err := each(rows, from, end, func(_ []byte, t *trace) error {
		if t.matched {
			matched = t
		}
		return nil
	})
	if err != nil || matched == nil {
		return err
	}
	matched.deferred = true
	return rows.Set(from, wire.Marshal(matched))
}

// planNoMatch erases an event.ContentScreened of a person when a match in its place would go. No count includes it.
func (p *planner) planNoMatch(e *event.Envelope) error {
	v := e.Event.(*event.ContentScreened)
	if v.File != "" || !p.executes() {
		return nil
	}
	keep, err := p.holds.coverAny(v.ForRoom, traceOf(e))
	if keep == nil && err == nil {
		p.in(v.ForRoom).erasable = append(p.in(v.ForRoom).erasable, e.Offset)
	}
	return err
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
	if err != nil || t.offset > reviewed || t.noMatch {
		return t.offset <= reviewed, err
	}
	e, err := f.event(t.offset)
	if err != nil {
		return false, err
	}
	isViolation, err := f.isInReview(ctx, s, e)
	return !isViolation, err
}

// MatchedText is a text that content policies have recorded. The record of a text without a match has an empty Text.
type MatchedText struct {
	Offset event.Offset
	By     event.Principal
	At     event.Time
	Text   string
}

// MatchedTexts returns the commands that erase the selected texts which content policies have recorded for a room,
// such as blocked messages. erased counts these texts, and kept the selected ones that a legal hold or a minimum
// retention covers.
func (f *Finder) MatchedTexts(
	ctx context.Context, s *chat.State, room event.RoomID, selected func(MatchedText) bool,
) (out []*chat.EraseTexts, erased, kept int, err error) {
	rows, err := f.rows(ctx, s)
	if err != nil {
		return nil, 0, 0, err
	}
	keeping := holdings{s: s, rows: rows}
	from, end := span(rowText, room, 0, s.Offset())
	err = each(rows, from, end, func(_ []byte, t *trace) error {
		if !t.matched {
			return nil
		}
		text, err := f.matchedText(t)
		if err != nil || !selected(text) {
			return err
		}
		keep, err := keeping.cover(room, t)
		if keep == nil {
			out = add(out, s, room, t.offset)
		}
		switch {
		case t.noMatch:
		case keep == nil:
			erased++
		default:
			kept++
		}
		return err
	})
	return out, erased, kept, err
}

func (f *Finder) matchedText(t *trace) (MatchedText, error) {
	if t.noMatch { // a room has one for each reaction, so the log is not read
		return MatchedText{Offset: t.offset, By: t.by, At: t.at}, nil
	}
	e, err := f.event(t.offset)
	if err != nil {
		return MatchedText{}, err
	}
	return MatchedText{Offset: e.Offset, By: e.By, At: e.At, Text: e.Event.(*event.ContentMatched).Text}, nil
}
