package auditindex

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"

	"parley/log/event"
	"parley/log/wire"
)

// Who saw a message follows from all joins, parts and reads of its room. In the log they are far apart, so the index has them side by side.
//
// The key of such a row is the first byte of tagVisits, the room, NUL, and the number of the block. Its value has for each event its offset,
// time, kind and two numbers as varints, and then the user, the node, the endpoint and the reason of a part, each after its length.
func visitsKey(room event.RoomID, block event.Offset) []byte {
	return binary.BigEndian.AppendUint32(append(append([]byte{byte(tagVisits >> 56)}, room...), 0), uint32(block))
}

// visitOf returns what a row has of an event besides its envelope. ok is false for other kinds.
func visitOf(e *event.Envelope) (endpoint event.Endpoint, first, last uint64, ok bool) {
	switch v := e.Event.(type) {
	case *event.Joined:
		return v.Endpoint, 0, 0, true
	case *event.Parted:
		return v.Endpoint, 0, 0, true
	case *event.HistoryRead:
		return v.Endpoint, v.First, v.Last, true
	case *event.Received:
		return "", 0, 0, len(v.Receipt.Shown) > 0
	}
	return "", 0, 0, false
}

// noteVisit adds an event to the open block.
func (x *Index) noteVisit(e *event.Envelope) {
	endpoint, first, last, ok := visitOf(e)
	if !ok {
		return
	}
	row := x.visits[e.Room]
	for _, n := range [...]uint64{uint64(e.Offset), uint64(e.At), uint64(e.Kind()), first, last} {
		row = binary.AppendUvarint(row, n)
	}
	var detail string
	switch v := e.Event.(type) {
	case *event.Parted:
		detail = string(v.Reason)
	case *event.Received:
		detail = string(wire.Marshal((*receivedRow)(v)))
	}
	for _, text := range [...]string{string(e.By), string(e.Node), string(endpoint), detail} {
		row = append(binary.AppendUvarint(row, uint64(len(text))), text...)
	}
	x.visits[e.Room] = row
}

// receivedRow is the form in which a row has an event.Received, in the place of a part's reason.
type receivedRow event.Received

// Code implements wire.Message.
func (r *receivedRow) Code(c *wire.Coder) {
	wire.Subs(c, 1, &r.Receipt.Shown, (*event.MessageRange).Code)
	wire.Strs(c, 2, &r.Users)
	c.Bool(3, &r.Present)
	wire.Strs(c, 4, &r.Except)
}

var errVisits = fmt.Errorf("the index of a room's readers cannot be read; run `parley projection rebuild %s`: %w", Name, event.ErrCorrupt)

// nextVisit reads the first event of a row, and returns the rest.
func nextVisit(row []byte, e *event.Envelope) ([]byte, error) {
	var numbers [5]uint64
	var texts [4]string
	for i := range len(numbers) + len(texts) {
		v, n := binary.Uvarint(row)
		switch {
		case n <= 0 || i >= len(numbers) && v > uint64(len(row)-n):
			return nil, errVisits
		case i < len(numbers):
			numbers[i], row = v, row[n:]
		default:
			texts[i-len(numbers)], row = string(row[n:n+int(v)]), row[n+int(v):]
		}
	}
	e.Offset, e.At, e.By, e.Node = event.Offset(numbers[0]), event.Time(numbers[1]), event.Principal(texts[0]), event.NodeID(texts[1])
	switch event.Kind(numbers[2]) {
	case event.KindJoined:
		e.Event = &event.Joined{Endpoint: event.Endpoint(texts[2])}
	case event.KindParted:
		e.Event = &event.Parted{Endpoint: event.Endpoint(texts[2]), Reason: event.PartReason(texts[3])}
	case event.KindHistoryRead:
		e.Event = &event.HistoryRead{Endpoint: event.Endpoint(texts[2]), First: numbers[3], Last: numbers[4]}
	case event.KindReceived:
		receipt := new(event.Received)
		if wire.Unmarshal([]byte(texts[3]), (*receivedRow)(receipt)) != nil {
			return nil, errVisits
		}
		e.Event = receipt
	default:
		return nil, errVisits
	}
	return row, nil
}

// Visits visits the joins, parts and reads of a room's history up to last, and the events that end all sessions of a node, in order. An envelope
// is valid only during its visit, and may have no more than who, when, where, the endpoint of a session, why it ended, and the range of a read.
// It also visits the receipts for texts. A read has its endpoint, unless release 0.5 has indexed it.
func (x *Index) Visits(ctx context.Context, log Source, room event.RoomID, last event.Offset, visit func(*event.Envelope) error) error {
	ofNode := func(e *event.Envelope) bool {
		return e.Kind() == event.KindNodeLost || e.Kind() == event.KindNodeStarted
	}
	rows, end := x.end()
	if end = min(end, last); end > 0 {
		var nodes []event.Envelope
		ofNodes := x.Find(1, end, All{Kinds(event.KindNodeLost, event.KindNodeStarted)})
		bad := ofNodes.Skim(ctx, log, func(e *event.Envelope) error {
			if ofNode(e) {
				nodes = append(nodes, *e)
			}
			return nil
		})
		nodesUpTo := func(o event.Offset) {
			for ; bad == nil && len(nodes) > 0 && nodes[0].Offset <= o; nodes = nodes[1:] {
				bad = visit(&nodes[0])
			}
		}
		e := event.Envelope{Meta: event.Meta{Room: room}}
		err := rows.Scan(visitsKey(room, 0), visitsKey(room, (end-1)/x.block+1), func(_, row []byte) bool {
			for bad == nil && len(row) > 0 {
				if row, bad = nextVisit(row, &e); bad == nil && e.Offset <= end {
					if nodesUpTo(e.Offset); bad == nil {
						bad = visit(&e)
					}
				}
			}
			return bad == nil && ctx.Err() == nil
		})
		nodesUpTo(end)
		if _, still := x.end(); still < end {
			err = errors.Join(err, errRebuilt)
		}
		if err = errors.Join(err, bad, ctx.Err()); err != nil {
			return err
		}
	}
	return Range(end+1, last).Each(ctx, log, func(e *event.Envelope) error {
		if _, _, _, ok := visitOf(e); ok && e.Room == room || ofNode(e) {
			return visit(e)
		}
		return nil
	})
}
