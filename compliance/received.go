package compliance

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sort"

	"parley/internal/past/recipients"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// reception is what the people of a case received or read in rooms.
type reception struct {
	base   func(context.Context, event.Offset) (*chat.State, error)
	ranges recipients.Received
	last   event.Offset // the last event whose recipients matter
	// used has the selected part of each range, by the first event of the range.
	used map[event.RoomID]map[event.Offset]event.OffsetRange
}

func newReception(base func(context.Context, event.Offset) (*chat.State, error)) reception {
	used := map[event.RoomID]map[event.Offset]event.OffsetRange{}
	return reception{base: base, ranges: recipients.Received{}, used: used}
}

func (c *Case) finder(src Source) recipients.Finder {
	return recipients.Finder{Log: src, Index: c.asked.Index, Base: c.received.base}
}

// findReceived adds what the people received or read with the events first..last.
func (c *Case) findReceived(ctx context.Context, src Source, first, last event.Offset) error {
	if !c.asked.WithRooms {
		return nil
	}
	q := recipients.Query{People: c.tenures(), Rooms: c.Rooms, First: max(first, c.asked.First), ReadsUntil: last}
	var err error
	if q.Last, err = c.lastSelectable(ctx, src, first, last); err != nil {
		return err
	}
	c.received.last = max(c.received.last, q.Last)
	grows, err := c.finder(src).MayGrow(ctx, q.People, q.First, last)
	if err != nil || !grows {
		return err
	}
	found, err := c.finder(src).Find(ctx, q)
	c.received.ranges.Add(found)
	return err
}

// lastSelectable returns an event after which none of the events first..last is in the period of the case, or imports
// a message of that period. It can be before first.
func (c *Case) lastSelectable(ctx context.Context, src Source, first, last event.Offset) (event.Offset, error) {
	if c.asked.Last == 0 || c.asked.Last >= last {
		return last, nil
	}
	const step = 512
	found := c.asked.Last
	imports := c.asked.Index.Find(max(first, found+1), last, auditindex.All{
		auditindex.Dated(c.asked.Since, c.asked.Until), auditindex.Kinds(event.KindMessageImported),
		auditindex.Rooms(c.Rooms...),
	})
	for imports.Len() > 0 && found == c.asked.Last {
		err := imports.Pop(step).Skim(ctx, src, func(e *event.Envelope) error {
			if e.Kind() == event.KindMessageImported {
				found = e.Offset
			}
			return nil
		})
		if err != nil {
			return 0, err
		}
	}
	return found, nil
}

// ReceivedByEach returns what each of some people received or read, as far as the case selects by that.
func (c *Case) ReceivedByEach(ctx context.Context, src Source, people []event.Tenures) ([]recipients.Received, error) {
	if !c.asked.WithRooms || len(people) == 0 {
		return nil, nil
	}
	if len(people) == 1 {
		return []recipients.Received{c.received.ranges}, nil
	}
	queries := make([]recipients.Query, len(people))
	for i, person := range people {
		queries[i] = recipients.Query{People: person, Rooms: c.Rooms, First: max(1, c.asked.First),
			Last: c.received.last, ReadsUntil: c.read}
	}
	return c.finder(src).FindAll(ctx, queries)
}

// ByOthers returns where the case also selects what others wrote: in direct conversations, and in what its people
// received or read. The period of the case applies too.
func (c *Case) ByOthers() recipients.Received {
	return c.received.ranges.WithWholeRooms(c.Conversations())
}

// note follows a selected event. They must ascend.
func (r *reception) note(e *event.Envelope) {
	ranges := r.ranges[e.Room]
	i := sort.Search(len(ranges), func(i int) bool { return ranges[i].Last >= e.Offset })
	if i == len(ranges) || ranges[i].First > e.Offset || !slices.Contains(writtenKinds, e.Kind()) {
		return
	}
	if r.used[e.Room] == nil {
		r.used[e.Room] = map[event.Offset]event.OffsetRange{}
	}
	part := r.used[e.Room][ranges[i].First]
	r.used[e.Room][ranges[i].First] = event.OffsetRange{First: cmp.Or(part.First, e.Offset), Last: e.Offset}
}

// Received returns, after Write, the ranges in which the people received or read a selected event. Each begins and
// ends with such an event, so the ranges do not tell when somebody joined or left a room.
func (c *Case) Received() recipients.Received {
	all := recipients.Received{}
	for room, parts := range c.received.used {
		all[room] = event.MergeRanges(slices.Collect(maps.Values(parts)))
	}
	return all
}
