package browser

import (
	"log/slog"
	"maps"
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/internal/hub"
)

// allMentions reads the messages that mention the user, by room, sorted, and reports whether these are all.
func (p *page) allMentions() (all map[event.RoomID][]uint64, whole bool) {
	cfg := &p.front.cfg
	if cfg.Mentions == nil {
		return nil, false
	}
	all = map[event.RoomID][]uint64{}
	err := cfg.Mentions(p.in.User, func(room event.RoomID, id uint64) bool {
		if i, there := slices.BinarySearch(all[room], id); !there {
			all[room] = slices.Insert(all[room], i, id)
		}
		return true
	})
	if err != nil {
		cfg.Logger.Warn("the messages that mention a user cannot be read", slog.String("user", string(p.in.User)), slog.String("error", err.Error()))
	}
	return all, err == nil
}

// addMentions gives the first event of a stream the messages that mention the user and are unread or were skipped.
func (p *page) addMentions(st *chat.State, t *Told) {
	user := p.in.User
	p.mentions = map[event.RoomID][]uint64{}
	all, _ := p.allMentions()
	for room, ids := range all {
		r, _ := st.Room(room)
		m := st.Mark(user, room)
		if !m.Opened {
			m.Read = st.Earlier(room, user)
		}
		// Those after the state come as events.
		ids = slices.DeleteFunc(ids, func(id uint64) bool { return id > r.LastMessage || id <= m.Read && !slices.Contains(m.Skipped, id) })
		if len(ids) > 0 && st.Rights(room, user).ReadHistory {
			p.mentions[room] = slices.Clone(ids) // without the space of those that were read
		}
	}
	for i := range t.Rooms { // a mention is unread also in a room that the user has never read
		if r := &t.Rooms[i]; len(p.mentions[r.ID]) > 0 && !st.Mark(user, r.ID).Opened {
			room, _ := st.Room(r.ID)
			r.Read = min(r.Read, p.mentions[r.ID][0]-1)
			r.Aside, r.Imports = room.Aside(r.Read), room.Imports(r.Read)
		}
	}
	t.Mentions = p.mentions
	p.listener.Watch(st, slices.Collect(maps.Keys(p.mentions)))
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
	return []Told{{Type: "mention", Room: e.Room, People: []Person{personOf(st, e.By)}, Messages: []uint64{id}}}
}

// unmentioned returns the events for the messages that no longer mention the user.
func (p *page) unmentioned(d *hub.Digest) (out []Told) {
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
		}
	}
	return out
}
