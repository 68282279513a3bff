package browser

import (
	"log/slog"
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/internal/hub"
	"parley/webfront/internal/notify"
)

// allMentions reads the messages that mention the user, by room, sorted, and reports whether these are all.
func (c *call) allMentions() (all map[event.RoomID][]uint64, whole bool) {
	cfg := &c.front.cfg
	if cfg.Mentions == nil {
		return nil, false
	}
	all = map[event.RoomID][]uint64{}
	err := cfg.Mentions(c.in.User, func(room event.RoomID, id uint64) bool {
		if i, there := slices.BinarySearch(all[room], id); !there {
			all[room] = slices.Insert(all[room], i, id)
		}
		return true
	})
	if err != nil {
		cfg.Logger.Warn("the messages that mention a user cannot be read", slog.String("user", string(c.in.User)), slog.String("error", err.Error()))
	}
	return all, err == nil
}

// loadMentions reads which messages mention the user and were not in view: in some rooms, or else in all.
func (p *page) loadMentions(st *chat.State, only ...event.RoomID) map[event.RoomID][]uint64 {
	out := map[event.RoomID][]uint64{}
	all, _ := p.allMentions()
	for id, ids := range all {
		if only != nil && !slices.Contains(only, id) {
			continue
		}
		r, _ := st.Room(id)
		p.mentions[id] = slices.DeleteFunc(ids, func(id uint64) bool { return id > r.LastMessage }) // those come as events
		if p.mentions[id] = p.unseen(st, &r); len(p.mentions[id]) > 0 {
			out[id] = p.mentions[id]
		} else {
			delete(p.mentions, id)
		}
	}
	return out
}

// unseen returns those of the page's mentions in a room that are unread or were skipped.
func (p *page) unseen(st *chat.State, r *chat.Room) (ids []uint64) {
	user := p.in.User
	if len(p.mentions[r.ID]) == 0 || !st.Rights(r.ID, user).ReadHistory {
		return nil
	}
	m := st.Mark(user, r.ID)
	if st.Listed(r, user) {
		m.Read = st.ReadUpTo(r, user)
	}
	for _, id := range p.mentions[r.ID] {
		if id > m.Read || slices.Contains(m.Skipped, id) {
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
		if all, _ := p.allMentions(); !slices.Contains(all[e.Room], id) {
			return nil
		}
	}
	p.mentions[e.Room] = append(p.mentions[e.Room], id)
	out := append(p.relist(st, []event.RoomID{e.Room}, false), Told{Type: "mention", Room: e.Room, People: []Person{personOf(st, e.By)}, Messages: []uint64{id}})
	if r, _ := st.Room(e.Room); notify.WishOf(st, &r, p.in.User, false).Mentions {
		out = append(out, notification(st, e, id, notify.Mention))
	}
	return out
}

// unmentioned returns the events for the messages that no longer mention the user.
func (p *page) unmentioned(st *chat.State, d *hub.Digest) (out []Told) {
	if !slices.ContainsFunc(d.Grown, func(g *hub.Growth) bool {
		ids := p.mentions[g.Room]
		return g.Revised != 0 && len(ids) > 0 && ids[len(ids)-1] >= g.Revised
	}) {
		return nil
	}
	all, whole := p.allMentions()
	for room, ids := range p.mentions {
		still := func(id uint64) bool { return !whole || slices.Contains(all[room], id) }
		if gone := slices.DeleteFunc(slices.Clone(ids), still); len(gone) > 0 {
			p.mentions[room] = slices.DeleteFunc(ids, func(id uint64) bool { return !still(id) })
			out = append(out, Told{Type: "unmentioned", Room: room, Messages: gone})
			out = append(out, p.relist(st, []event.RoomID{room}, false)...)
		}
	}
	return out
}
