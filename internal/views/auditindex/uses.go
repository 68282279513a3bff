package auditindex

import (
	"bytes"
	"context"
	"errors"
	"math"

	"parley/log/event"
	"parley/projections"
)

var errRebuilt = errors.New("the index of the log is being made again: try again")

// AllVisits visits the joins, parts and reads of all rooms from first to last. Those of one room are in order.
// Envelopes are as in Visits.
func (x *Index) AllVisits(
	ctx context.Context, log Source, first, last event.Offset, visit func(*event.Envelope),
) error {
	rows, end := x.end()
	first, end = max(first, 1), min(end, last)
	for from := []byte{byte(tagVisits >> 56)}; first <= end; {
		room, found, err := nextVisitedRoom(rows, from)
		if err != nil {
			return err
		}
		if !found {
			break
		}
		if err := x.scanVisits(ctx, rows, room, first, end, visit); err != nil {
			return err
		}
		from = visitsKey(room, math.MaxUint32)
	}
	return x.laterVisits(ctx, log, end, Range(max(first, end+1), last), visit)
}

// VisitsOf is AllVisits for some people, from the first event on. It scans only the rooms that they have visited, and
// reads one event to find each of these.
func (x *Index) VisitsOf(
	ctx context.Context, log Source, people []event.Principal, last event.Offset, visit func(*event.Envelope),
) error {
	if len(people) == 0 {
		return nil
	}
	wanted := map[event.Principal]bool{}
	for _, person := range people {
		wanted[person] = true
	}
	rows, end := x.end()
	end = min(end, last)
	unseen := x.Find(1, end, All{People(people...), Kinds(event.KindJoined, event.KindParted, event.KindHistoryRead)})
	visitTheirs := func(e *event.Envelope) {
		if wanted[e.By] {
			unseen.offsets.Remove(uint64(e.Offset))
			visit(e)
		}
	}
	scanned := map[event.RoomID]bool{}
	for unseen.Len() > 0 {
		next, _ := unseen.Bounds()
		unseen.offsets.Remove(uint64(next))
		err := Of(next).Skim(ctx, log, func(e *event.Envelope) error {
			if _, _, _, isVisit := visitOf(e); !isVisit || !wanted[e.By] || scanned[e.Room] {
				return nil
			}
			scanned[e.Room] = true
			return x.scanVisits(ctx, rows, e.Room, next, end, visitTheirs)
		})
		if err != nil {
			return err
		}
	}
	return x.laterVisits(ctx, log, end, Range(end+1, last), visitTheirs)
}

// nextVisitedRoom returns the room of the first row of visits from a key on.
func nextVisitedRoom(rows projections.Reader, from []byte) (room event.RoomID, found bool, err error) {
	const afterRoom = 5 // NUL and the number of the block
	var bad error
	err = rows.Scan(from, []byte{byte(tagVisits>>56) + 1}, func(k, _ []byte) bool {
		if len(k) <= afterRoom || k[len(k)-afterRoom] != 0 || bytes.Equal(k, from) {
			bad = errVisits
		} else {
			room, found = event.RoomID(k[1:len(k)-afterRoom]), true
		}
		return false
	})
	return room, found, errors.Join(err, bad)
}

// scanVisits visits what the rows of a room have of the events first..last.
func (x *Index) scanVisits(
	ctx context.Context, rows projections.Reader, room event.RoomID, first, last event.Offset,
	visit func(*event.Envelope),
) error {
	var bad error
	e := event.Envelope{Meta: event.Meta{Room: room}}
	from, to := visitsKey(room, (first-1)/x.block), visitsKey(room, (last-1)/x.block+1)
	err := rows.Scan(from, to, func(_, row []byte) bool {
		for len(row) > 0 {
			if row, bad = nextVisit(row, &e); bad != nil || e.Offset > last {
				break
			}
			if e.Offset >= first {
				visit(&e)
			}
		}
		return bad == nil && ctx.Err() == nil
	})
	return errors.Join(err, bad, ctx.Err())
}

// laterVisits ends a scan of the rows up to the event end: it visits the joins, parts and reads among later events.
func (x *Index) laterVisits(
	ctx context.Context, log Source, end event.Offset, later Candidates, visit func(*event.Envelope),
) error {
	if _, still := x.end(); still < end {
		return errRebuilt
	}
	return later.Each(ctx, log, func(e *event.Envelope) error {
		if _, _, _, ok := visitOf(e); ok {
			visit(e)
		}
		return nil
	})
}

// Posts visits the posts of some people up to last, in any order. For each person, likely has the rooms that probably
// have them. Indexed posts in these rooms are not read: their envelopes have only the offset, the author and the room.
func (x *Index) Posts(ctx context.Context, log Source, last event.Offset,
	likely map[event.Principal]map[event.RoomID]bool, visit func(*event.Envelope),
) error {
	rows, end := x.end()
	end = min(end, last)
	unread := Range(end+1, last)
	for person, rooms := range likely {
		posts := x.Find(1, end, All{People(person), Kinds(event.KindPosted)})
		if posts.Len() == uint64(end) { // the index could not be read: the first event is no post
			unread.Add(posts)
			break
		}
		for room := range rooms {
			if posts.Len() == 0 {
				break
			}
			inRoom, err := x.narrow(rows, posts.offsets, Rooms(room))
			if err != nil {
				return err
			}
			e := event.Envelope{Meta: event.Meta{By: person, Room: room}, Event: &event.Posted{}}
			for it := inRoom.Iterator(); it.HasNext(); {
				e.Offset = event.Offset(it.Next())
				visit(&e)
			}
			posts.offsets.AndNot(inRoom)
		}
		unread.Add(posts)
	}
	return unread.Skim(ctx, log, func(e *event.Envelope) error {
		if _, wanted := likely[e.By]; wanted && e.Kind() == event.KindPosted {
			visit(e)
		}
		return nil
	})
}
