package gate

import (
	"context"

	"parley/log/event"
	"parley/projections/history"
)

// Quote is a message that a reply, a reaction or a pin refers to, for clients that cannot fetch it themselves. It is no read: it has a
// text only if the log says that the device has got that text. By is empty if the message is not kept.
type Quote struct {
	By   event.Principal
	At   event.Time // of the first version
	Text string     // of the newest version; of a story its title
}

// Quoted is a message whose Quote depends on who gets it.
type Quoted struct {
	room   event.RoomID
	quote  Quote
	newest history.Message
}

// Look finds a message by its first version.
func Look(ctx context.Context, p Pool, room event.RoomID, id uint64) (Quoted, error) {
	list, err := p.History(ctx, room, id, id)
	if len(list) == 0 {
		return Quoted{}, err
	}
	q := Quoted{room: room, quote: Quote{By: list[0].By, At: list[0].At}}
	if newest := list[0].Newest; newest != 0 {
		list, err = p.History(ctx, room, newest, newest)
	}
	if len(list) > 0 && list[0].Newest == 0 && !list[0].ByAdmin {
		q.newest = list[0]
	}
	return q, err
}

// Before returns the message with the text of an earlier version, for the edit that replaced that version. It has no
// text if the message has since been deleted, removed or replaced.
func (q *Quoted) Before(ctx context.Context, p Pool, version uint64) (Quoted, error) {
	out := Quoted{room: q.room, quote: q.quote}
	if q.newest.ID == 0 || q.newest.Replaces.Withdrawn {
		return out, nil
	}
	list, err := p.History(ctx, q.room, version, version)
	if len(list) > 0 && !list[0].ByAdmin {
		out.newest = list[0]
	}
	return out, err
}

// Delivered returns the offset at which the sessions of the room got the newest version live; 0 if they did not.
func (q *Quoted) Delivered() event.Offset {
	if q.newest.Importer != "" {
		return 0
	}
	return q.newest.Offset
}

// Quote returns the quote for those who have got the text, or for the others.
func (q *Quoted) Quote(got bool) Quote {
	out := q.quote
	if got {
		if out.Text = q.newest.Text; q.newest.Story {
			out.Text = q.newest.Title
		}
	}
	return out
}

// Headers returns the messages first..last of a room that are kept, without their bodies. Like Look, it is no read.
func Headers(ctx context.Context, p Pool, room event.RoomID, first, last uint64) ([]history.Message, error) {
	list, err := p.History(ctx, room, first, last)
	for i := range list {
		list[i].DropBody()
	}
	return list, err
}

// Quote returns the quote of a message for an answer with this read.
func (r *Read) Quote(ctx context.Context, id uint64) (Quote, error) {
	q, err := Look(ctx, r.gate.pool, r.ask.Room, id)
	return q.Quote(r.First <= q.newest.ID && q.newest.ID <= r.Last), err
}
