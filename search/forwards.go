package search

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/RoaringBitmap/roaring/v2"

	"parley/log/event"
	"parley/projections/chat/forwards"
)

// The index knows nothing of forwards, because an original can change or go, and who may read it differs. So a search
// first finds the originals with its words, and then adds their forwards to its candidates.

// fewOriginals is up to how many versions of originals in a segment are cheaper to look at than the segment's terms.
const fewOriginals = 256

// SetForwards lets Search.Find also select a forward by the words or files of an original in a readable room, also
// through further forwards that users see in such rooms. The filters of the query apply only to the forward.
func (q *MessageQuery) SetForwards(table *forwards.Table, readable func(event.RoomID) bool) {
	q.forwards, q.readable = table, readable
}

// byOriginals selects the forwards whose originals have the words.
type byOriginals struct {
	documents []string
	messages  map[messageKey]bool
}

type messageKey struct {
	room string // as in a row
	id   uint64
}

func (b *byOriginals) selects(r row) bool { return b.messages[messageKey{string(r.room), r.id}] }

// narrow keeps the forwards.
func (b *byOriginals) narrow(c *candidates) {
	if c.err != nil {
		return
	}
	var docs *roaring.Bitmap
	if docs, c.err = c.Segment().DocNumbers(b.documents); c.err == nil {
		c.docs = roaring.And(c.docs, docs)
	}
}

// addForwards lets a selection look at originals, if its query asks for that. It takes at most half of a search's time.
func (s *Search) addForwards(ctx context.Context, q *MessageQuery, which *selection) (timeOver bool, err error) {
	if q.forwards == nil || q.forwards.CountVersions() == 0 || which.words.Size() == 0 {
		return false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, s.within/2)
	defer cancel()
	found := &byOriginals{messages: map[messageKey]bool{}}
	var next []string // the documents of the newly found forwards that are originals too
	add := func(o event.Offset, r row) {
		if room := r.roomID(); !q.readable(room) || q.hasExpired(room, r.at) {
			return
		}
		for _, link := range q.forwards.ForwardsOf(o) {
			key := messageKey{string(appendRoom(nil, link.Room)), link.Message.MessageID}
			if found.messages[key] { // so circles end
				continue
			}
			document := documentID(link.Message.Offset)
			found.documents, found.messages[key] = append(found.documents, document), true
			if q.forwards.IsOriginal(link.Message.Offset) {
				next = append(next, document)
			}
		}
	}
	byWords := which.withoutFilters()
	byWords.without = []string{tagAside}
	err = s.messages.read(func(all []*segment) error {
		err := byWords.eachOriginal(ctx, all, q.forwards, add)
		for err == nil && len(next) > 0 {
			step := next
			next = nil
			err = eachShown(ctx, all, step, add)
		}
		return err
	})
	if len(found.documents) > 0 {
		which.originals = found
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return true, nil
	}
	if err != nil {
		return false, fmt.Errorf("cannot search the forwarded messages: %w", err)
	}
	return false, nil
}

// eachShown visits those of some messages that users see. A message that is set aside has another document id.
func eachShown(ctx context.Context, all []*segment, documents []string, visit func(event.Offset, row)) error {
	for _, in := range all {
		docs, err := in.Segment().DocNumbers(documents)
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
		c := &candidates{segment: in}
		for it := roaring.And(docs, in.DocNumbersLive()).Iterator(); it.HasNext(); {
			if err := c.row(it.Next(), visit); err != nil {
				return err
			}
		}
	}
	return nil
}

// AuditOriginals returns the versions of originals that have the words of a query, as AuditWithin finds them. It
// ignores the query's filters. The result is complete up to the event at an offset, and can have a version twice.
func (s *Search) AuditOriginals(ctx context.Context, q MessageQuery, table *forwards.Table,
) (versions []event.Offset, upTo event.Offset, err error) {
	which, err := q.selectionFor(false)
	if err == nil {
		err = s.addFiles(ctx, &q, which)
	}
	if err != nil {
		return nil, 0, err
	}
	add := func(o event.Offset, _ row) { versions = append(versions, o) }
	err = s.messages.readUpTo(func(all []*segment, last event.Offset) error {
		upTo = last
		return which.withoutFilters().eachOriginal(ctx, all, table, add)
	})
	if err != nil {
		return nil, 0, fmt.Errorf("cannot search the forwarded messages: %w", err)
	}
	return versions, upTo, nil
}

// withoutFilters returns the selection of all messages with the words.
func (s *selection) withoutFilters() *selection {
	all := selecting(nil, nil)
	all.words, all.compliance, all.files = s.words, s.compliance, s.files
	return all
}

// eachOriginal visits the selected versions of originals. In each segment it goes through those versions or through
// the messages with the words, whichever are fewer.
func (s *selection) eachOriginal(ctx context.Context, all []*segment, table *forwards.Table,
	visit func(event.Offset, row),
) error {
	for _, in := range all {
		among := in.DocNumbersLive()
		originals, areFew, err := in.originals(table, fewOriginals)
		if err != nil {
			return err
		}
		if areFew {
			among = roaring.And(among, originals)
		}
		c := s.candidatesAmong(ctx, in, among)
		if !areFew && c.err == nil {
			if originals, areFew, c.err = in.originals(table, int(c.docs.GetCardinality())); areFew {
				c.docs = roaring.And(c.docs, originals)
			} else {
				c.keepOriginals(table)
			}
		}
		if err := c.each(ctx, s, visit); err != nil {
			return err
		}
	}
	return nil
}

// originals returns the documents of the versions of originals, unless the segment may have more than limit of them.
func (s *segment) originals(table *forwards.Table, limit int) (docs *roaring.Bitmap, complete bool, err error) {
	if len(s.blocks) == 0 {
		return roaring.New(), true, nil
	}
	end := s.blocks[len(s.blocks)-1] + 1<<blockBits
	var ids []string
	for version := range table.VersionsFrom(s.blocks[0]) {
		offset := version.Message.Offset
		if offset >= end {
			break
		}
		if len(ids) == 2*limit {
			return nil, false, nil
		}
		ids = append(ids, documentID(offset), asideID(offset))
	}
	docs, err = s.Segment().DocNumbers(ids)
	return docs, err == nil, err
}

// keepOriginals keeps the versions of originals, by a look at each candidate.
func (c *candidates) keepOriginals(table *forwards.Table) {
	kept := roaring.New()
	for it := c.docs.Iterator(); c.err == nil && it.HasNext(); {
		doc := it.Next()
		var id []byte
		if id, c.err = c.DocID(uint64(doc)); table.IsOriginal(offsetOf(id)) {
			kept.Add(doc)
		}
	}
	c.docs = kept
}
