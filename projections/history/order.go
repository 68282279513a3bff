package history

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync/atomic"
	"time"

	"parley/log/event"
	"parley/projections"
)

// OrderName is the name of Order in the store.
const OrderName = "order"

// orderVersion is the version of its rows. Increase it when they change.
const orderVersion = 1

// Order is the projection that marks messages which may be older than the one before them in their room. From one mark to
// the next, ids ascend with time. Only imported messages are marked, because posts are never older.
//
// The key of a mark is that of the message, and the value its time, 8 bytes big-endian.
//
// Nodes do not run it: they ask a Timeline. It stays for programs of version 0.2.
type Order struct {
	rows atomic.Pointer[projections.Reader]
	last newest // used by Apply only
}

// newest is the newest message of the room with the last import.
type newest struct {
	room event.RoomID
	at   event.Time
}

var (
	_ projections.Projection = (*Order)(nil)
	_ projections.Loader     = (*Order)(nil)
	_ projections.Forker     = (*Order)(nil)
	_ projections.Patient    = (*Order)(nil)
)

// NewOrder returns an Order without rows, for a projections.Store to run.
func NewOrder() *Order { return new(Order) }

// Name implements Projection.
func (o *Order) Name() string { return OrderName }

// Version implements Projection.
func (o *Order) Version() int { return orderVersion }

// Linger implements Patient.
func (o *Order) Linger() time.Duration { return time.Second }

// Fork implements Forker.
func (o *Order) Fork() projections.Projection { return NewOrder() }

// Load implements Loader.
func (o *Order) Load(r projections.Reader, _ event.Offset) error {
	o.last = newest{}
	o.rows.Store(&r)
	return nil
}

// Apply implements Projection. The first import after a start is always marked, because the message before it is not
// known: a mark too many does no harm.
func (o *Order) Apply(w projections.Writer, e event.Envelope) error {
	if err := projections.Known(e); err != nil {
		return err
	}
	m, ok := event.MessageOf(&e)
	if !ok || m.Unlogged {
		return nil
	}
	_, imported := e.Event.(*event.MessageImported)
	known := o.last.room == e.Room
	var err error
	if imported && (!known || m.At < o.last.at) {
		err = w.Set(key(e.Room, m.ID), binary.BigEndian.AppendUint64(nil, uint64(m.At)))
	}
	if imported || known {
		o.last = newest{e.Room, m.At}
	}
	return err
}

// Range is a range of message ids, both ends included.
type Range struct{ First, Last uint64 }

// Period returns the messages of a room that were posted in a period, both ends included; 0 is an open end. All messages
// in a range are of the period; a room has several ranges if an import has put others between them. It returns at most
// that many, the oldest ids first, or the newest with back. It reads a few dozen messages for each import that was older
// than the messages before it. If o does not know an import yet, messages may be missed.
func (h *History) Period(o *Order, room event.RoomID, from, to event.Time, back bool, most int) (out []Range, err error) {
	if to == 0 {
		to = math.MaxInt64
	}
	parts, err := o.parts(room, from, to)
	if back {
		slices.Reverse(parts)
	}
	for i := 0; i < len(parts) && err == nil; i++ {
		var r Range
		if r.First, r.Last, err = h.within(room, parts[i], from, to); err != nil || r.First == 0 {
			continue
		}
		if len(out) > 0 { // with nothing between them, two ranges are one
			before, last := &r, &out[len(out)-1]
			if !back {
				before, last = last, before
			}
			var m Message
			if m, err = h.From(room, before.Last+1); m.ID == last.First {
				out[len(out)-1] = Range{before.First, last.Last}
				continue
			}
		}
		if len(out) == most {
			break
		}
		out = append(out, r)
	}
	return out, err
}

// part is a range of ids, without end, in which messages are in the order of time.
type part struct{ first, end uint64 }

// parts returns the parts of a room that may have messages of a period.
func (o *Order) parts(room event.RoomID, from, to event.Time) ([]part, error) {
	rows := o.rows.Load()
	if rows == nil {
		return nil, ErrNotRunning
	}
	var parts []part
	next, begins := part{first: 1}, event.Time(math.MinInt64)
	add := func(end uint64) {
		one := end-next.first == 1 && next.first > 1 // of the first part no time is known
		if begins <= to && (begins >= from || !one) {
			parts = append(parts, part{next.first, end})
		}
	}
	var bad error
	err := (*rows).Scan(key(room, 0), key(room, math.MaxUint64), func(k, v []byte) bool {
		if len(k) < 8 || len(v) != 8 {
			bad = fmt.Errorf("the record of a message has a wrong length, %d and %d bytes: %w", len(k), len(v), event.ErrCorrupt)
			return false
		}
		id := binary.BigEndian.Uint64(k[len(k)-8:])
		add(id)
		next.first, begins = id, event.Time(binary.BigEndian.Uint64(v))
		return true
	})
	if err := errors.Join(err, bad); err != nil {
		return nil, fmt.Errorf("cannot read the order of the messages of room %s: %w", room, err)
	}
	add(math.MaxUint64)
	return parts, nil
}

// within returns the ids of the first and last message of a period in one part, 0, 0 if there is none.
func (h *History) within(room event.RoomID, p part, from, to event.Time) (first, last uint64, err error) {
	// edge returns the id after the last message for which early is true, or p.first.
	edge := func(early func(event.Time) bool) (uint64, error) {
		low, high := p.first, p.end
		for low < high {
			mid := low + (high-low)/2
			m, err := h.From(room, mid)
			if err != nil {
				return 0, err
			}
			if m.ID != 0 && m.ID < p.end && early(m.At) {
				low = m.ID + 1
			} else {
				high = mid
			}
		}
		return low, nil
	}
	if first, err = edge(func(at event.Time) bool { return at < from }); err != nil {
		return 0, 0, err
	}
	end, err := edge(func(at event.Time) bool { return at <= to })
	if err != nil || end <= first {
		return 0, 0, err
	}
	m, err := h.From(room, first)
	return m.ID, end - 1, err
}
