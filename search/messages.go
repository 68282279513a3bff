package search

import (
	"context"
	"errors"
	"fmt"

	"github.com/RoaringBitmap/roaring/v2"
	"github.com/blevesearch/bleve/v2"
	"github.com/blevesearch/bleve/v2/mapping"

	"parley/log/event"
	"parley/projections"
)

const (
	messagesName    = "messages"
	messagesVersion = 14
)

func messagesKind(log projections.Source) kind {
	return kind{
		name: messagesName, version: messagesVersion,
		mapping: func() (mapping.IndexMapping, error) { return newMapping(nil) }, // see messageDocument
		fold:    func(b *bleve.Batch, e event.Envelope) (bool, error) { return foldMessage(log, b, e) },
		removed: removedMessages,
		aside:   func(b *bleve.Batch, o event.Offset) error { return setAside(log, b, o) },
	}
}

func foldMessage(log projections.Source, b *bleve.Batch, e event.Envelope) (bool, error) {
	m, ok := event.MessageOf(&e)
	if !ok {
		return false, nil
	}
	changed := m.Replaces.Offset != 0
	if changed { // users find the newest version only. The rules let nobody correct a message that was removed
		b.Delete(documentID(m.Replaces.Offset))
		if err := setAside(log, b, m.Replaces.Offset); err != nil {
			return false, err
		}
	}
	if e.Erased || m.Replaces.Withdrawn {
		return changed, nil
	}
	users, auditors := textsOf(&m)
	var err error
	if !m.Unlogged {
		err = b.IndexAdvanced(messageDocument(&e, &m, users, false, auditors == users))
	}
	if m.Unlogged || auditors != users {
		err = errors.Join(err, b.IndexAdvanced(messageDocument(&e, &m, auditors, true, true)))
	}
	return true, err
}

// setAside indexes an earlier message for auditors.
func setAside(log projections.Source, b *bleve.Batch, o event.Offset) error {
	run, err := log.Read(o, 1)
	if err != nil || len(run) == 0 || run[0].Erased {
		return err
	}
	m, ok := event.MessageOf(&run[0])
	if !ok {
		return nil
	}
	_, text := textsOf(&m)
	return b.IndexAdvanced(messageDocument(&run[0], &m, text, true, true))
}

// errRemoval says that a removal names a message of the room with the offset of another event.
var errRemoval = errors.New("internal error: the removal names another message")

// removedMessages finds the messages of a segment that a removal names. A replacement text is not indexed.
func removedMessages(in *segment, e event.Envelope, gone func(event.Offset)) error {
	if p, ok := e.Event.(*event.MessagesPurged); ok {
		return purgedMessages(in, e.Room, p, gone)
	}
	r := e.Event.(*event.MessagesRemoved)
	if r.Until != 0 {
		until := max(r.Until, 1)
		if until >= e.LogTime() { // all earlier messages, also imported ones with a later time
			until = 0
		}
		return within(in, e.Room, &event.Keep{To: until}, func(o event.Offset, _ row) { gone(o) })
	}
	ids, documents := make(map[event.Offset]uint64, len(r.Messages)), make([]string, 0, 2*len(r.Messages))
	for _, ref := range r.Messages {
		ids[ref.Offset], documents = ref.MessageID, append(documents, documentID(ref.Offset), asideID(ref.Offset))
	}
	docs, err := in.Segment().DocNumbers(documents)
	if err != nil {
		return err
	}
	var wrong error
	c := candidates{segment: in, docs: roaring.And(docs, in.DocNumbersLive())}
	err = c.each(context.Background(), selecting(nil, nil), func(o event.Offset, r row) {
		if r.roomID() != e.Room || r.id != ids[o] {
			wrong = fmt.Errorf("event %d is message %d of room %s: %w", o, r.id, r.roomID(), errRemoval)
		}
		gone(o)
	})
	return errors.Join(err, wrong)
}

// purgedMessages finds the messages that a purge removes. Rows have no author, so it searches for what the holds keep,
// once for each hold.
func purgedMessages(in *segment, room event.RoomID, p *event.MessagesPurged, gone func(event.Offset)) error {
	named := map[event.Offset]bool{}
	err := within(in, room, &event.Keep{First: p.First.Offset, Last: p.Last.Offset, To: max(p.Until, 1)}, func(o event.Offset, r row) {
		if o <= p.Last.Offset && r.id >= p.First.MessageID && r.id <= p.Last.MessageID && r.at <= p.Until {
			named[o] = true
		}
	})
	for i := 0; i < len(p.Keeps) && len(named) > 0 && err == nil; i++ {
		err = within(in, room, &p.Keeps[i], func(o event.Offset, _ row) { delete(named, o) })
	}
	for o := range named {
		gone(o)
	}
	return err
}

// within visits the messages of a room that k covers.
func within(in *segment, room event.RoomID, k *event.Keep, visit func(event.Offset, row)) error {
	if n := len(in.blocks); n == 0 || in.blocks[n-1]+1<<blockBits <= k.First || k.Last != 0 && in.blocks[0] > k.Last {
		return nil
	}
	ctx, s := context.Background(), selecting([]event.RoomID{room}, k.Authors)
	if k.From != 0 {
		s.from = k.From
	}
	if k.To != 0 {
		s.to = k.To
	}
	return s.candidates(ctx, in).each(ctx, s, func(o event.Offset, r row) {
		if o >= k.First && (k.Last == 0 || o <= k.Last) {
			visit(o, r)
		}
	})
}
