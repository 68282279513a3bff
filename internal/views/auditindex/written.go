package auditindex

import (
	"cmp"
	"context"
	"encoding/binary"

	"parley/log/event"
	"parley/projections"
)

// Written visits the messages up to last that some authors have in some rooms, in no particular order and perhaps twice. It reads only
// those that are not indexed yet. The index does not tell an author from an importer, so no author may have imported messages.
func (x *Index) Written(ctx context.Context, log Source, last event.Offset, rooms []event.RoomID, authors []event.Principal,
	visit func(room event.RoomID, author event.Principal, at event.Offset)) error {
	if len(rooms) == 0 || len(authors) == 0 {
		return nil
	}
	inRoom, byAuthor := numbered(tagRoom, rooms), numbered(tagPerson, authors)
	rows, end := x.end()
	if end = min(end, last); end > 0 {
		wrote := map[event.Offset]int32{}
		messages, err := x.scan(rows, Kinds(event.KindPosted, event.KindMessageImported), 1, end)
		err = cmp.Or(err, x.eachOf(ctx, rows, tagPerson, byAuthor, func(author int32, at event.Offset) {
			if at <= end && messages.Contains(uint64(at)) {
				wrote[at] = author
			}
		}))
		err = cmp.Or(err, x.eachOf(ctx, rows, tagRoom, inRoom, func(room int32, at event.Offset) {
			if author, ok := wrote[at]; ok {
				visit(rooms[room], authors[author], at)
			}
		}))
		if _, still := x.end(); err != nil || still < end {
			end = 0
		}
	}
	return Range(end+1, last).Each(ctx, log, func(e *event.Envelope) error {
		if m, ok := event.MessageOf(e); ok {
			_, by := byAuthor[hashed(tagPerson, m.By)]
			if _, in := inRoom[hashed(tagRoom, e.Room)]; by && in {
				visit(e.Room, m.By, e.Offset)
			}
		}
		return nil
	})
}

// numbered returns the place of each name in a list, by its key.
func numbered[T ~string](tag key, names []T) map[key]int32 {
	out := make(map[key]int32, len(names))
	for i, name := range names {
		out[hashed(tag, name)] = int32(i)
	}
	return out
}

// eachOf visits the events of many keys of one tag. It passes over all rows of the tag, which is cheaper than thousands of seeks.
func (x *Index) eachOf(ctx context.Context, rows projections.Reader, tag key, wanted map[key]int32, visit func(place int32, at event.Offset)) (bad error) {
	var offsets []uint64
	err := rows.Scan(rowKey(tag, 0), rowKey(tag+1<<56, 0), func(k, v []byte) bool {
		if len(k) < 8 {
			bad = event.ErrCorrupt
		} else if place, ok := wanted[key(binary.BigEndian.Uint64(k))]; ok {
			offsets, bad = x.offsetsOf(k, v, offsets[:0])
			for _, at := range offsets {
				visit(place, event.Offset(at))
			}
		}
		return bad == nil && ctx.Err() == nil
	})
	return cmp.Or(err, bad, ctx.Err())
}
