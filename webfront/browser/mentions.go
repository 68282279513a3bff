package browser

import (
	"errors"
	"log/slog"
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/mentions"
	"parley/webfront/internal/hub"
	"parley/webfront/internal/notify"
)

// MentionFinder is implemented by a Pool that has an index of mentions. Config.Mentions is then not used.
type MentionFinder interface {
	// NewestMentions returns messages that mention a user, up to Pool.State at least.
	NewestMentions(user event.Principal, q mentions.Query) (mentions.Found, error)
}

// maxUnseen is how many unseen mentions a page is told of in one room: the newest ones.
const maxUnseen = chat.MaxSkipped

// findMentions returns messages that mention the user or are replies in the user's threads, and reports whether the
// answer is complete.
func (c *call) findMentions(q mentions.Query) (found mentions.Found, complete bool) {
	cfg := &c.front.cfg
	var err error
	if finder, ok := cfg.Pool.(MentionFinder); ok {
		found, err = finder.NewestMentions(c.in.User, q)
	} else if cfg.Mentions != nil {
		found, err = q.Filter(func(visit func(event.RoomID, uint64) bool) error {
			return cfg.Mentions(c.in.User, visit)
		})
	} else {
		return nil, false
	}
	if found == nil {
		found = mentions.Found{}
	}
	err = errors.Join(err, c.findReplies(&q, found))
	if err != nil {
		cfg.Logger.Warn("the messages that mention a user cannot be read",
			slog.String("user", string(c.in.User)), slog.String("error", err.Error()))
	}
	return found, err == nil
}

// loadMentions reads which messages mention the user and were not in view: in the rooms of a query.
func (p *page) loadMentions(st *chat.State, query mentions.Query) map[event.RoomID][]uint64 {
	query.PerRoom = maxUnseen
	query.Window = func(id event.RoomID) mentions.Window {
		room, _ := st.Room(id)
		return p.unseenWindow(st, &room)
	}
	found, _ := p.findMentions(query)
	for room, ids := range found {
		p.mentions[room] = slices.Clone(ids)
	}
	return found
}

// unseenWindow selects the messages of a room that are unread or were skipped. Later messages come as events.
func (c *call) unseenWindow(st *chat.State, r *chat.Room) mentions.Window {
	user := c.in.User
	if !st.Rights(r.ID, user).ReadHistory {
		return mentions.Window{}
	}
	mark := st.Mark(user, r.ID)
	if st.Listed(r, user) {
		mark.Read = st.ReadUpTo(r, user)
	}
	window := mentions.Window{First: mark.Read + 1, Last: r.LastMessage}
	if len(mark.Skipped) > 0 {
		window.First = min(window.First, slices.Min(mark.Skipped))
	}
	window.Accept = func(id uint64) bool { return !mark.HasSeen(id) }
	return window
}

// stillMentioned returns those of some messages of a room that mention the user. ids must not be empty.
func (c *call) stillMentioned(room event.RoomID, ids []uint64) (still []uint64, complete bool) {
	window := mentions.Window{First: slices.Min(ids), Last: slices.Max(ids)}
	window.Accept = func(id uint64) bool { return slices.Contains(ids, id) }
	found, complete := c.findMentions(mentions.Query{Rooms: []event.RoomID{room}, PerRoom: len(ids),
		Window: func(event.RoomID) mentions.Window { return window }})
	return found[room], complete
}

// unseen returns those of the page's mentions in a room that are unread or were skipped.
func (p *page) unseen(st *chat.State, r *chat.Room) (ids []uint64) {
	if len(p.mentions[r.ID]) == 0 {
		return nil
	}
	isUnseen := p.unseenWindow(st, r).Accept
	for _, id := range p.mentions[r.ID] {
		if isUnseen != nil && isUnseen(id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// mentioned returns the event that says who has mentioned the user and where. The user reads the text there. A correction
// mentions only those whom the message did not mention before, which the list of mentions knows.
func (p *page) mentioned(st *chat.State, m *hub.Mentioned) []Told {
	e, id := m.Event, m.Message.MessageID
	if e.By == p.in.User || !st.Rights(e.Room, p.in.User).ReadHistory {
		return nil
	}
	if m.Message.Replaces.Any() {
		if still, _ := p.stillMentioned(e.Room, []uint64{id}); len(still) == 0 {
			return nil
		}
	}
	told := append(p.mentions[e.Room], id)
	p.mentions[e.Room] = told[max(0, len(told)-maxUnseen):]
	mention := Told{Type: "mention", Room: e.Room, People: []Person{personOf(st, e.By)}, Messages: []uint64{id}}
	if m.Message.ReplyTo != 0 {
		mention.Replies = p.repliesAmong(map[event.RoomID][]uint64{e.Room: {id}})
	}
	out := append(p.relist(st, []event.RoomID{e.Room}, false), mention)
	if r, _ := st.Room(e.Room); notify.WishOf(st, &r, p.in.User, false).Mentions {
		out = append(out, notification(st, e, id, notify.Mention))
	}
	return out
}

// unmentioned returns the events for the messages that no longer mention the user.
func (p *page) unmentioned(st *chat.State, d *hub.Digest) (out []Told) {
	for _, g := range d.Grown {
		told := p.mentions[g.Room]
		if g.Revised == 0 || len(told) == 0 || told[len(told)-1] < g.Revised {
			continue
		}
		still, complete := p.stillMentioned(g.Room, told)
		gone := slices.DeleteFunc(slices.Clone(told), func(id uint64) bool { return slices.Contains(still, id) })
		if !complete || len(gone) == 0 {
			continue
		}
		p.mentions[g.Room] = still
		out = append(out, Told{Type: "unmentioned", Room: g.Room, Messages: gone})
		out = append(out, p.relist(st, []event.RoomID{g.Room}, false)...)
	}
	return out
}
