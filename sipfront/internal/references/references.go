// Package references finds the earlier messages that messages and notices refer to, so that package display can name
// them. Author and time are for every reader. A text is only for a reader who has received it, by the audit log.
package references

import (
	"context"
	"sync"
	"time"

	"parley/internal/front/access/gate"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/projections/notices"
	"parley/sipfront/internal/display"
)

// Stored adds what a stored message answers, edits or deletes. It quotes only texts of the read, which may be nil.
func Stored(ctx context.Context, pool gate.Pool, read *gate.Read, room event.RoomID, m *history.Message,
	into display.References) error {
	original := m.Replaces.Original()
	for _, id := range [...]uint64{m.ReplyTo, original} {
		if _, known := into[id]; known || id == 0 {
			continue
		}
		quote, err := quoteFor(ctx, pool, read, room, id)
		if err != nil {
			return err
		}
		into[id] = display.Reference{By: quote.By, At: quote.At, Quote: quote.Text}
	}
	if r := into[original]; r.By != "" {
		var err error
		if r.Rank, err = rank(ctx, pool, room, original, into); err != nil {
			return err
		}
		into[original] = r
	}
	return nil
}

func quoteFor(ctx context.Context, pool gate.Pool, read *gate.Read, room event.RoomID, id uint64) (gate.Quote, error) {
	if read != nil {
		return read.Quote(ctx, id)
	}
	quoted, err := gate.Look(ctx, pool, room, id)
	return quoted.Quote(false), err
}

// within is how long deliveries wait for the history, for all notices of a Finder together.
const within = 200 * time.Millisecond

// Finder finds references for the notices of one run of events. What it cannot find in time stays unnamed, because
// deliveries must go on.
type Finder struct {
	pool     gate.Pool
	deadline func() time.Time
}

// NewFinder returns a Finder, whose time begins with its first search.
func NewFinder(pool gate.Pool) Finder {
	return Finder{pool, sync.OnceValue(func() time.Time { return time.Now().Add(within) })}
}

// Live is what a notice refers to. It is searched at the first use. A nil Live refers to nothing.
type Live struct {
	find func() *found
}

type found struct {
	named  display.References // for every reader
	quoted display.References // for readers who have received the text
	posted event.Offset       // of that text; 0: there is none
}

// Of returns what a notice refers to.
func (f Finder) Of(n *notices.Notice) *Live {
	room := n.Room
	switch news := n.News.(type) {
	case *notices.Posted:
		if news.Message.Replaces.Any() {
			return f.later(func(ctx context.Context) *found { return f.correction(ctx, room, news.Message) })
		}
		return f.quote(room, news.Message.ReplyTo)
	case *notices.Reacted:
		return f.quote(room, news.MessageID)
	case *notices.Pinned:
		return f.quote(room, news.MessageID)
	}
	return nil
}

func (f Finder) later(find func(context.Context) *found) *Live {
	return &Live{sync.OnceValue(func() *found {
		ctx, cancel := context.WithDeadline(context.Background(), f.deadline())
		defer cancel()
		return find(ctx)
	})}
}

// look returns a message. After an error, it has no author or no text.
func (f Finder) look(ctx context.Context, room event.RoomID, id uint64) *gate.Quoted {
	quoted, _ := gate.Look(ctx, f.pool, room, id)
	return &quoted
}

// quote is for a reply, a reaction or a pin.
func (f Finder) quote(room event.RoomID, id uint64) *Live {
	if id == 0 {
		return nil
	}
	return f.later(func(ctx context.Context) *found {
		message := f.look(ctx, room, id)
		q := message.Quote(true)
		return &found{
			named:  display.References{id: {By: q.By, At: q.At}},
			quoted: display.References{id: {By: q.By, At: q.At, Quote: q.Text}},
			posted: message.Delivered(),
		}
	})
}

// correction is for an edit or a deletion. An edit quotes the version that it replaces.
func (f Finder) correction(ctx context.Context, room event.RoomID, m *event.Posted) *found {
	id := m.Replaces.Original()
	previous, _ := f.look(ctx, room, id).Before(ctx, f.pool, m.Replaces.MessageID) // after an error it has no text
	q := previous.Quote(true)
	original := display.Reference{By: q.By, At: q.At}
	original.Rank, _ = rank(ctx, f.pool, room, id, display.References{id: original}) // after an error it has none
	out := &found{named: display.References{id: original}, posted: previous.Delivered()}
	original.Previous = q.Text
	out.quoted = display.References{id: original}
	if m.ReplyTo != 0 {
		answered := f.look(ctx, room, m.ReplyTo).Quote(false)
		out.named[m.ReplyTo] = display.Reference{By: answered.By, At: answered.At}
		out.quoted[m.ReplyTo] = out.named[m.ReplyTo]
	}
	return out
}

// HeardBy reports whether a session in the room has received the text that a quote would repeat.
func (l *Live) HeardBy(st *chat.State, room event.RoomID, s notices.Session, node event.NodeID) bool {
	return l != nil && st.Heard(room, s.User, s.Endpoint, node, l.find().posted)
}

// For returns the references for a reader. heard is the result of HeardBy.
func (l *Live) For(heard bool) display.References {
	switch {
	case l == nil:
		return nil
	case heard:
		return l.find().quoted
	}
	return l.find().named
}
