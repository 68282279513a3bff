package history

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"iter"
	"math"
	"slices"

	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
)

// Place is where a message stands in the order of posting: by its time, and among those of one time by its id.
type Place struct {
	At event.Time
	ID uint64
}

// Place returns the place of the message.
func (m *Message) Place() Place { return Place{cmp.Or(m.Redated, m.At), m.ID} }

// Compare orders places.
func (p Place) Compare(q Place) int { return cmp.Or(cmp.Compare(p.At, q.At), cmp.Compare(p.ID, q.ID)) }

// Next returns the first place after that of a message.
func (p Place) Next() Place { return Place{p.At, p.ID + 1} }

// Previous returns the last place before that of a message.
func (p Place) Previous() Place { return Place{p.At, p.ID - 1} }

// Sort puts messages into the order of posting.
func Sort(list []Message) {
	slices.SortFunc(list, func(a, b Message) int { return a.Place().Compare(b.Place()) })
}

// Span is a part of the order of posting, both ends included.
type Span struct{ First, Last Place }

// During returns the span of a period, both ends included; 0 is an open end.
func During(from, to event.Time) Span {
	return Span{Place{cmp.Or(from, math.MinInt64), 0}, Place{cmp.Or(to, math.MaxInt64), math.MaxUint64}}
}

// Has reports whether a place is in the span.
func (s Span) Has(p Place) bool { return s.First.Compare(p) <= 0 && p.Compare(s.Last) <= 0 }

// placeKey is the kind of row, room, NUL, time and id. The rows of a room are in the order of posting.
func placeKey(kind string, room event.RoomID, p Place) []byte {
	k := append(append(append(make([]byte, 0, len(room)+19), kind...), room...), 0)
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(k, uint64(p.At)^1<<63), p.ID)
}

// placeOfKey reads a placeKey.
func placeOfKey(k []byte) Place {
	k = k[len(k)-16:]
	return Place{event.Time(binary.BigEndian.Uint64(k) ^ 1<<63), binary.BigEndian.Uint64(k[8:])}
}

// placeRow is the value for a placeKey: the SourceID, and in a tombstone why the message is gone.
func placeRow(m *Message, fate Fate) []byte {
	v := binary.AppendUvarint(nil, m.SourceID)
	if fate != Present {
		v = append(v, byte(fate))
	}
	return v
}

// Timeline answers where messages stand in the order of posting, and who has reacted to them. It gives no texts, so all fronts may ask it.
type Timeline struct {
	h      *History
	expiry Expiry // nil unless it is for users
}

// Timelines is implemented by pools whose rooms can have messages in any order.
type Timelines interface {
	// Timeline returns when the timeline has all messages of the pool's state.
	Timeline(ctx context.Context) (Timeline, error)
}

// Timeline returns the order of posting.
func (h *History) Timeline() Timeline { return Timeline{h: h} }

// LastRewrite returns an offset after which no event has changed, replaced or removed a message in any room.
func (t Timeline) LastRewrite() event.Offset { return event.Offset(t.h.lastRewrite.Load()) }

func (t Timeline) rows() (projections.BackReader, error) {
	if r := t.h.rows.Load(); r != nil {
		if back, ok := (*r).(projections.BackReader); ok {
			return back, nil
		}
	}
	return nil, ErrNotRunning
}

// scan visits the rows of one kind in a span, until visit wants no more.
func (t Timeline) scan(kind string, room event.RoomID, in Span, back bool, visit func(p Place, row []byte) bool) error {
	rows, err := t.rows()
	if err != nil || in.First.Compare(in.Last) > 0 {
		return err
	}
	scan, first := rows.Scan, placeKey(kind, room, in.First)
	if back {
		scan = rows.ScanBack
	}
	var bad error
	err = scan(first, append(placeKey(kind, room, in.Last), 0), func(k, v []byte) bool {
		if len(k) != len(first) || len(v) == 0 {
			bad = fmt.Errorf("the place of a message has a wrong length, %d and %d bytes: %w", len(k), len(v), event.ErrCorrupt)
			return false
		}
		return visit(placeOfKey(k), v)
	})
	if err := errors.Join(err, bad); err != nil {
		return fmt.Errorf("cannot read the history of room %s: %w", room, err)
	}
	return nil
}

// Places returns the places of the first n messages in a span, or with back those of the last n, last first. n is at least 1.
func (t Timeline) Places(room event.RoomID, in Span, back bool, n int) (out []Place, err error) {
	if until := t.expiredUpTo(room); until != NoExpiry && in.First.At <= until {
		in.First = Place{At: until + 1}
	}
	err = t.scan(kept, room, in, back, func(p Place, _ []byte) bool {
		out = append(out, p)
		return len(out) < n
	})
	return out, err
}

// Find returns the place of a message, also of one that is gone. For an id that the history has never had it returns a place just
// after the message with the next lower id, or before all.
func (t Timeline) Find(room event.RoomID, id uint64) (Place, error) {
	m, err := t.h.UpTo(room, id)
	if err != nil || m.ID == id {
		return m.Place(), err
	}
	rows, err := t.rows()
	if err != nil {
		return Place{}, err
	}
	at, ok, err := rows.Get(key(stood+room, id))
	if ok && len(at) == 8 {
		return Place{event.Time(binary.BigEndian.Uint64(at)), id}, err
	}
	return Place{m.Place().At, id}, err
}

// Beyond returns the span after a message, or with back the one before it. With the id 0, and backwards with one that the room has
// not reached, it is everything; forwards with such an id it is what comes later.
func (t Timeline) Beyond(room *chat.Room, id uint64, back bool) (Span, error) {
	in := During(0, 0)
	if id == 0 || back && id > room.LastMessage {
		return in, nil
	}
	if id > room.LastMessage { // the client has heard it from another node
		return t.afterAll(room.ID, id)
	}
	p, err := t.Find(room.ID, id)
	if back {
		in.Last = p.Previous()
	} else {
		in.First = p.Next()
	}
	return in, err
}

// Around returns the span that begins n messages before one. It is everything if there are no more than those.
func (t Timeline) Around(room *chat.Room, id uint64, n int) (Span, error) {
	in := During(0, 0)
	before, err := t.Beyond(room, id, true)
	if err != nil {
		return in, err
	}
	earlier, err := t.Places(room.ID, before, true, n+1)
	if len(earlier) > n {
		in.First = earlier[n].Next()
	}
	return in, err
}

// afterAll returns the span of the messages with ids above one that were not posted before any other.
func (t Timeline) afterAll(room event.RoomID, id uint64) (Span, error) {
	in := During(0, 0)
	last, err := t.Places(room, in, true, 1)
	if len(last) > 0 {
		in.First = Place{last[0].At, id + 1}
	}
	return in, err
}

// Missed returns what a client lacks that has all messages up to an id: the span from the next id on, without the messages that
// were posted before the one with that id, however late they were imported.
func (t Timeline) Missed(room *chat.Room, id uint64) (Span, error) {
	in, err := t.Beyond(room, id, false)
	if err != nil || id == 0 {
		return in, err
	}
	next, err := t.h.From(room.ID, id+1)
	if err == nil && next.ID == 0 {
		return t.afterAll(room.ID, id)
	}
	if in.Has(next.Place()) {
		in.First = next.Place()
	}
	return in, err
}

// Range is a range of message ids, both ends included.
type Range struct{ First, Last uint64 }

// Ranges returns the fewest ranges of ids that have the messages at some places and no others, ascending. None has more than
// width ids.
func (t Timeline) Ranges(room event.RoomID, places []Place, width uint64) (out []Range, err error) {
	for _, p := range slices.SortedFunc(slices.Values(places), func(a, b Place) int { return cmp.Compare(a.ID, b.ID) }) {
		if n := len(out); n > 0 && p.ID-out[n-1].First < width {
			next := Message{ID: out[n-1].Last + 1}
			if next.ID != p.ID {
				if next, err = t.h.From(room, next.ID); err != nil {
					return nil, err
				}
			}
			if next.ID == p.ID {
				out[n-1].Last = p.ID
				continue
			}
		}
		out = append(out, Range{p.ID, p.ID})
	}
	return out, nil
}

// spanOfTimes returns a span with the places of all messages whose own times are in a period.
func (t Timeline) spanOfTimes(room event.RoomID, from, to event.Time) (Span, error) {
	rows, err := t.rows()
	if err != nil {
		return Span{}, err
	}
	first, last, err := misdatedSpan(rows.Scan, room)
	if first != 0 && from <= last {
		from = min(from, first)
	}
	return During(from, to), err
}

// readAtOnce is the number of messages that Read has in memory.
const readAtOnce = 512

// Read returns the messages of a period in the order of posting; 0 is an open end. read is History.Messages, as far as the caller
// may use it. A misdated message is in the period that has its own time.
func (t Timeline) Read(ctx context.Context, read func(ctx context.Context, room event.RoomID, first, last uint64) ([]Message, error),
	room event.RoomID, from, to event.Time) iter.Seq2[Message, error] {
	return func(yield func(Message, error) bool) {
		in, err := t.spanOfTimes(room, from, to)
		if err != nil {
			yield(Message{}, err)
			return
		}
		outside := func(m Message) bool { return !During(from, to).Has(Place{m.At, m.ID}) }
		for {
			places, err := t.Places(room, in, false, readAtOnce)
			var ranges []Range
			if err == nil {
				ranges, err = t.Ranges(room, places, math.MaxUint64)
			}
			var page []Message
			for i := 0; i < len(ranges) && err == nil; i++ {
				var part []Message
				part, err = read(ctx, room, ranges[i].First, ranges[i].Last)
				page = append(page, part...)
			}
			if err = cmp.Or(err, ctx.Err()); err != nil {
				yield(Message{}, err)
				return
			}
			page = slices.DeleteFunc(page, outside)
			Sort(page)
			for i := range page {
				if !yield(page[i], nil) {
					return
				}
			}
			if len(places) < readAtOnce {
				return
			}
			in.First = places[readAtOnce-1].Next()
		}
	}
}
