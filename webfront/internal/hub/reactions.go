package hub

import (
	"slices"

	"parley/internal/front/delivery"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/notices"
)

// Reactions has reactions in a room, in the order of the log. In a large room those of a tick come together: a notice for each
// would grow with the square of the people.
type Reactions struct {
	All      []Reaction
	Messages []uint64 // that they belong to
	// Own says that only the pages of who has reacted get this notice. They get the others' notice too.
	Own bool
}

// Reaction is one event of Reactions.
type Reaction struct {
	*notices.Reacted
	At event.Time
}

func (r *Reactions) add(one Reaction) *Reactions {
	if r.All = append(r.All, one); !slices.Contains(r.Messages, one.MessageID) {
		r.Messages = append(r.Messages, one.MessageID)
	}
	return r
}

// react passes on a reaction. The caller holds the lock, here and below.
func (h *Hub) react(of *notices.Notice, news *notices.Reacted) {
	one := Reaction{news, of.At}
	own := &Notice{Offset: of.Offset, Room: of.Room, News: (&Reactions{Own: true}).add(one)}
	for l := range h.users.of(news.By) {
		if l.in.ForRoom == "" && h.hearing.has(of.Room, l) {
			l.put(own)
		}
	}
	if h.reactions[of.Room] == nil {
		h.reactions[of.Room] = &Notice{Room: of.Room, News: new(Reactions)}
	}
	n := h.reactions[of.Room]
	n.Offset = of.Offset
	if n.News.(*Reactions).add(one); h.hearing.count(of.Room) <= delivery.Few {
		h.sendReactions(n, (*Listener).poke)
	}
}

func (h *Hub) sendReactions(n *Notice, wake func(*Listener)) {
	delete(h.reactions, n.Room)
	for l := range h.hearing.of(n.Room) {
		l.putIn(n, wake)
	}
}

// notePins makes a room stale if an event may have changed its pins without being a pin.
func (h *Hub) notePins(e *event.Envelope, before *chat.State) {
	if m, ok := e.Event.(*event.Posted); ok && m.Replaces.Withdrawn || event.ForUsers(e).Kind() == event.KindMessagesRemoved || e.Kind() == event.KindMessagesPurged {
		if !slices.Equal(before.Pins(e.Room), h.state.Pins(e.Room)) {
			for l := range h.watching.of(e.Room) {
				h.digest(l).Stale[e.Room] = true
			}
		}
	}
}
