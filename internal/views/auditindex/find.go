package auditindex

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"iter"
	"slices"

	"github.com/RoaringBitmap/roaring/v2/roaring64"

	"parley/log/event"
	"parley/projections"
	"parley/projections/chat/named"
)

// Source is the part of *log.Log that this package needs.
type Source interface {
	// Read returns up to maxEvents events from an offset on, none at the end of the log.
	Read(from event.Offset, maxEvents int) ([]event.Envelope, error)
}

// Candidates are offsets of events.
type Candidates struct{ offsets *roaring64.Bitmap }

// Range returns the events first..last.
func Range(first, last event.Offset) Candidates {
	c := Candidates{roaring64.New()}
	if first <= last {
		c.offsets.AddRange(uint64(max(first, 1)), uint64(last)+1)
	}
	return c
}

// Len returns how many there are.
func (c Candidates) Len() uint64 { return c.offsets.GetCardinality() }

// Of returns some events.
func Of(offsets ...event.Offset) Candidates {
	c := Candidates{roaring64.New()}
	for _, o := range offsets {
		c.offsets.Add(uint64(o))
	}
	return c
}

// Bounds returns the first and the last one; 1 and 0 if there are none.
func (c Candidates) Bounds() (first, last event.Offset) {
	if c.offsets.IsEmpty() {
		return 1, 0
	}
	return event.Offset(c.offsets.Minimum()), event.Offset(c.offsets.Maximum())
}

// Between returns those from first to last.
func (c Candidates) Between(first, last event.Offset) Candidates {
	between := Range(first, last)
	between.Keep(c)
	return between
}

// Add adds others.
func (c Candidates) Add(others Candidates) { c.offsets.Or(others.offsets) }

// Keep removes those that are not among others.
func (c Candidates) Keep(others Candidates) { c.offsets.And(others.offsets) }

// Within returns those that are in some ranges.
func (c Candidates) Within(ranges event.OffsetRanges) Candidates {
	within := Candidates{roaring64.New()}
	for it := c.offsets.Iterator(); it.HasNext(); {
		if offset := it.Next(); ranges.Has(event.Offset(offset)) {
			within.offsets.Add(offset)
		}
	}
	return within
}

// Pop removes the last n, and returns them.
func (c Candidates) Pop(n uint64) Candidates {
	out := Candidates{c.offsets.Clone()}
	if c.Len() > n {
		first, _ := c.offsets.Select(c.Len() - n) // it is there
		out.offsets.RemoveRange(0, first)
	}
	c.offsets.AndNot(out.offsets)
	return out
}

// InRoom returns the offsets of the events of some kinds in a room, up to last, ascending. It reads only those that are not indexed yet.
func (x *Index) InRoom(ctx context.Context, log Source, room event.RoomID, last event.Offset, kinds ...event.Kind) (out []event.Offset, err error) {
	_, end := x.end()
	end = min(end, last)
	indexed := x.Find(1, end, All{Rooms(room), Kinds(kinds...)})
	if indexed.Len() == uint64(end) { // the index could not be read: the first event is in no room
		indexed, end = Range(1, 0), 0
	}
	for it := indexed.offsets.Iterator(); it.HasNext(); {
		out = append(out, event.Offset(it.Next()))
	}
	err = Range(end+1, last).Each(ctx, log, func(e *event.Envelope) error {
		if e.Room == room && slices.Contains(kinds, e.Kind()) {
			out = append(out, e.Offset)
		}
		return nil
	})
	return out, err
}

// One read has at most pageEvents. It passes over up to maxGap events between two candidates, which is cheaper than another read.
const (
	pageEvents = 512
	maxGap     = 4
)

// Each visits the events in order, until visit returns an error. The log must have them.
func (c Candidates) Each(ctx context.Context, log Source, visit func(*event.Envelope) error) error {
	for page := range c.pages() {
		if err := read(ctx, log, page, visit); err != nil {
			return err
		}
	}
	return nil
}

// pages yields the events in groups that are close to each other. A group is valid until the next one.
func (c Candidates) pages() iter.Seq[[]event.Offset] {
	return func(yield func([]event.Offset) bool) {
		var page []event.Offset
		for it := c.offsets.Iterator(); it.HasNext(); {
			first := it.Next()
			page = append(page[:0], event.Offset(first))
			for last := first; it.HasNext() && it.PeekNext() <= min(last+maxGap+1, first+pageEvents-1); {
				last = it.Next()
				page = append(page, event.Offset(last))
			}
			if !yield(page) {
				return
			}
		}
	}
}

// read visits events that are close to each other.
func read(ctx context.Context, log Source, page []event.Offset, visit func(*event.Envelope) error) error {
	for len(page) > 0 {
		if err := ctx.Err(); err != nil {
			return err
		}
		first := page[0]
		run, err := log.Read(first, int(page[len(page)-1]-first)+1)
		if err != nil {
			return err
		}
		if len(run) == 0 || run[0].Offset != first {
			return fmt.Errorf("event %d is missing, but the log has %d events or more: %w", first, page[len(page)-1], event.ErrCorrupt)
		}
		for i := 0; i < len(run) && len(page) > 0; i++ {
			if run[i].Offset != page[0] {
				continue
			}
			if err := visit(&run[i]); err != nil {
				return err
			}
			page = page[1:]
		}
	}
	return nil
}

// Find returns those of the events first..last for which one of some questions may hold. If the index cannot be read, it
// returns all of them.
func (x *Index) Find(first, last event.Offset, questions ...All) Candidates {
	rows, end := x.end()
	if first = max(first, 1); min(end, last) < first {
		return Range(first, last)
	}
	out := Range(end+1, last)
	for _, q := range questions {
		found := Range(first, min(end, last)).offsets
		for _, condition := range q {
			if len(condition) == 0 || found.IsEmpty() {
				continue
			}
			var err error
			if found, err = x.narrow(rows, found, condition); err != nil {
				return Range(first, last)
			}
		}
		out.offsets.Or(found)
	}
	if _, still := x.end(); still < end { // the rows were deleted meanwhile
		return Range(first, last)
	}
	return out
}

// Few reports whether some events cost no more to read than the block that any question may have to read.
func (x *Index) Few(c Candidates) bool { return x != nil && c.Len() <= uint64(x.block) }

// Erasures returns the candidates up to last for the TextsErased events that name one of some events.
func (x *Index) Erasures(of Candidates, last event.Offset) Candidates {
	first, latest := of.Bounds()
	if latest < first {
		return Of()
	}
	rows, end := x.end()
	found := Range(max(end, first)+1, last)
	if end <= first {
		return found
	}
	var offsets []uint64
	var bad error
	from, to := rowKey(erasedKey(first), 0), rowKey(erasedKey(latest)+1, 0)
	err := rows.Scan(from, to, func(k, v []byte) bool {
		offsets, bad = x.offsetsOf(k, v, offsets[:0])
		if bad == nil && of.offsets.Contains(binary.BigEndian.Uint64(k)-uint64(tagErased)) {
			found.offsets.AddMany(offsets)
		}
		return bad == nil
	})
	if _, still := x.end(); err != nil || bad != nil || still < end {
		return Range(first+1, last)
	}
	return found.Between(first+1, last)
}

// end returns the rows and their last event. That is 0 if they are of another log, which their runner may not have noticed yet.
func (x *Index) end() (projections.Reader, event.Offset) {
	if x == nil || x.rows.Load() == nil {
		return nil, 0
	}
	rows := *x.rows.Load()
	v, _, err := rows.Get(rowKey(tagEnd, 0))
	if err != nil || len(v) < 8 {
		return nil, 0
	}
	end := event.Offset(binary.BigEndian.Uint64(v))
	if run, err := x.log.Read(end, 1); err != nil || len(run) == 0 || string(run[0].Chain[:]) != string(v[8:]) {
		return nil, 0
	}
	return rows, end
}

// narrow returns those of some events for which a condition holds. There must be one at least.
func (x *Index) narrow(rows projections.Reader, found *roaring64.Bitmap, condition Any) (*roaring64.Bitmap, error) {
	const sparse = 16 // if fewer than one in so many events is left, comparing is cheaper than collecting
	first, last := Candidates{found}.Bounds()
	if found.GetCardinality() > uint64(last-first)/sparse {
		some, err := x.scan(rows, condition, first, last)
		some.And(found)
		return some, err
	}
	among, kept := found.ToArray(), roaring64.New()
	var offsets []uint64
	err := x.eachRow(rows, condition, first, last, func(k, v []byte) (err error) {
		if len(k) != rowKeyLen {
			return event.ErrCorrupt
		}
		next, _ := slices.BinarySearch(among, x.beforeRow(k)+1)
		if next == len(among) || among[next] > x.beforeRow(k)+uint64(x.block) {
			return nil
		}
		offsets, err = x.offsetsOf(k, v, offsets[:0])
		for _, o := range offsets {
			for next < len(among)-1 && among[next] < o {
				next++
			}
			if among[next] == o {
				kept.Add(o)
			}
		}
		return err
	})
	return kept, err
}

// scan returns the events for which a condition holds, at least those from first to last.
func (x *Index) scan(rows projections.Reader, condition Any, first, last event.Offset) (*roaring64.Bitmap, error) {
	out := roaring64.New()
	var offsets []uint64
	return out, x.eachRow(rows, condition, first, last, func(k, v []byte) (err error) {
		offsets, err = x.offsetsOf(k, v, offsets[:0])
		out.AddMany(offsets)
		return err
	})
}

// eachRow visits the rows of a condition, at least those with the events from first to last.
func (x *Index) eachRow(
	rows projections.Reader, condition Any, first, last event.Offset, visit func(k, v []byte) error,
) error {
	var bad error
	for _, k := range condition {
		from, to := rowKey(k.first, (first-1)/x.block), rowKey(k.last, (last-1)/x.block+1)
		err := rows.Scan(from, to, func(k, v []byte) bool {
			bad = visit(k, v)
			return bad == nil
		})
		if err != nil || bad != nil {
			return errors.Join(err, bad)
		}
	}
	return nil
}

// beforeRow returns the last event before the block of a row.
func (x *Index) beforeRow(k []byte) uint64 {
	return uint64(binary.BigEndian.Uint32(k[8:])) * uint64(x.block)
}

// offsetsOf appends the events of a row to a list.
func (x *Index) offsetsOf(k, v []byte, offsets []uint64) ([]uint64, error) {
	if len(k) != rowKeyLen {
		return nil, event.ErrCorrupt
	}
	for at := x.beforeRow(k); len(v) > 0; offsets = append(offsets, at) {
		distance, n := binary.Uvarint(v)
		if n <= 0 {
			return nil, event.ErrCorrupt
		}
		at, v = at+distance, v[n:]
	}
	return offsets, nil
}

// Names returns what the log up to head says of some names of rooms and people, and the pool's domain.
func (x *Index) Names(ctx context.Context, log Source, head event.Offset, of ...string) (*named.Names, error) {
	names, formed := named.New(), errors.New("formed")
	err := Range(1, head).Each(ctx, log, func(e *event.Envelope) error { // it is among the first events, after starts of nodes
		if e.Kind() != event.KindPoolFormed {
			return nil
		}
		names.Learn(e)
		return formed
	})
	if err != nil && !errors.Is(err, formed) {
		return nil, err
	}
	if len(of) == 0 {
		return names, nil
	}
	var spellings []string
	for _, name := range of {
		spellings = append(spellings, names.Spellings(name)...)
	}
	naming := x.Find(1, head, All{anyOf(spellings, nameKey)}, All{Kinds(named.Moves()...)})
	err = naming.Skim(ctx, log, func(e *event.Envelope) error {
		names.Learn(e)
		return nil
	})
	if kinds := named.MovingKinds(); err == nil && slices.ContainsFunc(of, names.Moved) {
		err = x.Find(1, head, All{Kinds(kinds...)}).Skim(ctx, log, func(e *event.Envelope) error {
			if slices.Contains(kinds, e.Kind()) {
				names.Follow(e)
			}
			return nil
		})
	}
	if err != nil {
		return nil, fmt.Errorf("find the rooms and people: %w", err)
	}
	return names, nil
}
