package sipfront

import (
	"context"
	"sync"
	"time"

	"parley/internal/access/gate"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/notices"
	"parley/sipfront/blocks"
	"parley/sipfront/xccos"
)

// quoteWithin is how long the shards wait for the history, for all quotes of a run together. After that they name no author.
const quoteWithin = 200 * time.Millisecond

// lookUp finds a message that an act refers to.
type lookUp func(room event.RoomID, id uint64) gate.Quoted

// quoting returns the lookUp for one run.
func (f *Front) quoting() lookUp {
	deadline := sync.OnceValue(func() time.Time { return time.Now().Add(quoteWithin) })
	return func(room event.RoomID, id uint64) gate.Quoted {
		ctx, cancel := context.WithDeadline(context.Background(), deadline())
		defer cancel()
		q, _ := gate.Look(ctx, f.backend, room, id) // the act is told without it
		return q
	}
}

// refersTo returns the id of the message that a notice answers, reacts to or pins; 0: none.
func refersTo(n *notices.Notice) uint64 {
	switch news := n.News.(type) {
	case *notices.Posted:
		return news.Message.ReplyTo
	case *notices.Reacted:
		return news.MessageID
	case *notices.Pinned:
		return news.MessageID
	}
	return 0
}

// untold reports whether a notice is a reaction that SIP clients get only in the history. Each would be a line, and in a large room or
// an auditorium they would bury the messages.
func untold(n *notices.Notice, st *chat.State) bool {
	if _, reacted := n.News.(*notices.Reacted); !reacted {
		return false
	}
	r, _ := st.Room(n.Room)
	return r.Quiet || r.Info.Type == event.RoomAuditorium
}

// heardBy reports whether a dialog has got the message that the act refers to, and so may get its words again.
func (a *act) heardBy(d *dialog) bool {
	return a.quoted != nil && a.quoted().HeardBy(a.after, d.user, d.endpoint, d.client.front.cfg.Node)
}

// message returns the act as a message, nil if clients get it as a notice. heard is the result of heardBy.
func (a *act) message(heard bool) *xccos.Post {
	var quoted string
	if a.quoted != nil {
		q := a.quoted().Quote(heard)
		quoted = blocks.Quoted(a.after, q.By, q.At, q.Text)
	}
	switch n := a.News.(type) {
	case *notices.Posted:
		m := *n.Message
		if m.ReplyTo != 0 {
			m.Text = blocks.Reply(quoted, m.Text)
		}
		return a.site.Post(a.after, n.Event, &m)
	case *notices.Reacted:
		return blocks.Remark(a.after, a.Room, n.By, a.At, blocks.Reacted(n.Reacted, quoted))
	case *notices.Pinned:
		return blocks.Remark(a.after, a.Room, n.By, a.At, blocks.Pinned(n.Pinned, quoted))
	}
	return nil
}
