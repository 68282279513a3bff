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
)

// Place is where a message stands in the order of posting: by its time, and among those of one time by its id.
type Place struct {
	At event.Time
	ID uint64
}

// Place returns the place of the message.
func (m *Message) Place() Place { return Place{m.At, m.ID} }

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

// placeRow is the value for a placeKey: the SourceID, and in a tombstone why the message is gone and its author.
func placeRow(m *Message, fate Fate) []byte {
	v := binary.AppendUvarint(nil, m.SourceID)
	if fate != Present {
		v = append(append(v, byte(fate)), m.By...)
	}
	return v
}

// Timeline answers where messages stand in the order of posting. It gives no texts, so all fronts may ask it.
type Timeline struct{ h *History }

// Timelines is implemented by pools whose rooms can have messages in any order.
type Timelines interface {
	// Timeline returns when the timeline has all messages of the pool's state.
	Timeline(ctx context.Context) (Timeline, error)
}

// Timeline returns the order of posting.
func (h *History) Timeline() Timeline { return Timeline{h} }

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
		k = k[len(k)-16:]
		return visit(Place{event.Time(binary.BigEndian.Uint64(k) ^ 1<<63), binary.BigEndian.Uint64(k[8:])}, v)
	})
	if err := errors.Join(err, bad); err != nil {
		return fmt.Errorf("cannot read the history of room %s: %w", room, err)
	}
	return nil
}

// Places returns the places of the first n messages in a span, or with back those of the last n, last first. n is at least 1.
func (t Timeline) Places(room event.RoomID, in Span, back bool, n int) (out []Place, err error) {
	err = t.scan(kept, room, in, back, func(p Place, _ []byte) bool {
		out = append(out, p)
		return len(out) < n
	})
	return out, err
}

// nearest returns the place of the first message with an id of at least id, or with back of the last one with at most id. Its ID
// is 0 if there is none.
func (t Timeline) nearest(room event.RoomID, id uint64, back bool) (Place, error) {
	if !back {
		m, err := t.h.From(room, id)
		return m.Place(), err
	}
	rows, err := t.rows()
	if err != nil {
		return Place{}, err
	}
	var m Message
	var bad error
	err = rows.ScanBack(key(room, 0), append(key(room, id), 0), func(k, v []byte) bool {
		m, bad = decode(k, v)
		return false
	})
	return m.Place(), errors.Join(err, bad)
}

// Find returns the place of a message. For one that is not in the history it returns a place that no message has: just after
// the message with the next lower id, or else just before that with the next higher one.
func (t Timeline) Find(room event.RoomID, id uint64) (Place, error) {
	p, err := t.nearest(room, id, true)
	if err == nil && p.ID == 0 {
		p, err = t.nearest(room, id, false)
	}
	return Place{p.At, id}, err
}

// Missed returns what a client lacks that has all messages up to an id: the span from the next id on, without the messages that
// were posted before the one with that id, however late they were imported. With 0 it is everything.
func (t Timeline) Missed(room event.RoomID, id uint64) (Span, error) {
	all := During(0, 0)
	if id == 0 {
		return all, nil
	}
	next, err := t.nearest(room, id+1, false)
	if err != nil || next.ID == 0 {
		return Span{all.Last, all.First}, err
	}
	had, err := t.nearest(room, id, true)
	if all.First = next; had.ID != 0 && had.Compare(next) > 0 {
		all.First = had.Next()
	}
	return all, err
}

// Ranges returns the fewest ranges of ids that have the messages at some places and no others, ascending.
func (t Timeline) Ranges(room event.RoomID, places []Place) (out []Range, err error) {
	for _, p := range slices.SortedFunc(slices.Values(places), func(a, b Place) int { return cmp.Compare(a.ID, b.ID) }) {
		if n := len(out); n > 0 {
			next := Place{ID: out[n-1].Last + 1}
			if next.ID != p.ID {
				if next, err = t.nearest(room, next.ID, false); err != nil {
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

// readAtOnce is the number of messages that Read has in memory.
const readAtOnce = 512

// Read returns the messages of a period in the order of posting; 0 is an open end. read is History.Messages, as far as the caller
// may use it.
func (t Timeline) Read(ctx context.Context, read func(ctx context.Context, room event.RoomID, first, last uint64) ([]Message, error),
	room event.RoomID, from, to event.Time) iter.Seq2[Message, error] {
	return func(yield func(Message, error) bool) {
		for in := During(from, to); ; {
			places, err := t.Places(room, in, false, readAtOnce)
			var ranges []Range
			if err == nil {
				ranges, err = t.Ranges(room, places)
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
