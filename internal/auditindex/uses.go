package auditindex

import (
	"context"
	"errors"

	"parley/log/event"
)

var errRebuilt = errors.New("the index of the log is being made again: try again")

// AllVisits visits the joins, parts and reads of all rooms up to last. Those of one room are in order. Envelopes are as
// in Visits.
func (x *Index) AllVisits(ctx context.Context, log Source, last event.Offset, visit func(*event.Envelope)) error {
	rows, end := x.end()
	if end = min(end, last); end > 0 {
		const tag, afterRoom = byte(tagVisits >> 56), 5 // NUL and the number of the block
		var bad error
		var e event.Envelope
		err := rows.Scan([]byte{tag}, []byte{tag + 1}, func(k, row []byte) bool {
			if len(k) <= afterRoom {
				bad = errVisits
				return false
			}
			e.Room = event.RoomID(k[1 : len(k)-afterRoom])
			for len(row) > 0 {
				if row, bad = nextVisit(row, &e); bad != nil || e.Offset > end {
					break
				}
				visit(&e)
			}
			return bad == nil && ctx.Err() == nil
		})
		if _, still := x.end(); still < end {
			err = errors.Join(err, errRebuilt)
		}
		if err = errors.Join(err, bad, ctx.Err()); err != nil {
			return err
		}
	}
	return Range(end+1, last).Each(ctx, log, func(e *event.Envelope) error {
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
