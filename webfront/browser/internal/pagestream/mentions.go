package pagestream

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/mentions"
	"parley/webfront/browser/internal/view"
	"parley/webfront/internal/hub"
	"parley/webfront/internal/notify"
)

// loadMentions reads which messages mention the user and were not in view: in the rooms of a query.
func (p *Stream) loadMentions(st *chat.State, query mentions.Query) map[event.RoomID][]uint64 {
	query.PerRoom = view.MaxUnseen
	query.Window = func(id event.RoomID) mentions.Window {
		room, _ := st.Room(id)
		return view.UnseenWindow(st, &room, p.user)
	}
	found, _ := p.reader.FindMentions(p.user, query)
	for room, ids := range found {
		p.mentions[room] = slices.Clone(ids)
	}
	return found
}

// unseen returns those of the page's mentions in a room that are unread or were skipped.
func (p *Stream) unseen(st *chat.State, r *chat.Room) (ids []uint64) {
	if len(p.mentions[r.ID]) == 0 {
		return nil
	}
	isUnseen := view.UnseenWindow(st, r, p.user).Accept
	for _, id := range p.mentions[r.ID] {
		if isUnseen != nil && isUnseen(id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// mentioned returns the event that says who has mentioned the user and where. The user reads the text there. A correction
// mentions only those whom the message did not mention before, which the list of mentions knows.
func (p *Stream) mentioned(st *chat.State, m *hub.Mentioned) []Told {
	e, id := m.Event, m.Message.MessageID
	if e.By == p.user || !st.Rights(e.Room, p.user).ReadHistory {
		return nil
	}
	if m.Message.Replaces.Any() {
		if still, _ := p.reader.StillMentioned(p.user, e.Room, []uint64{id}); len(still) == 0 {
			return nil
		}
	}
	told := append(p.mentions[e.Room], id)
	p.mentions[e.Room] = told[max(0, len(told)-view.MaxUnseen):]
	mention := Told{Type: "mention", Room: e.Room, People: []view.Person{view.PersonOf(st, e.By)},
		Messages: []uint64{id}}
	out := append(p.relist(st, []event.RoomID{e.Room}, false), mention)
	if r, _ := st.Room(e.Room); notify.WishOf(st, &r, p.user, false).Mentions {
		out = append(out, notification(st, e, id, notify.Mention))
	}
	return out
}

// unmentioned returns the events for the messages that no longer mention the user.
func (p *Stream) unmentioned(st *chat.State, d *hub.Digest) (out []Told) {
	for _, g := range d.Grown {
		told := p.mentions[g.Room]
		if g.Revised == 0 || len(told) == 0 || told[len(told)-1] < g.Revised {
			continue
		}
		still, complete := p.reader.StillMentioned(p.user, g.Room, told)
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
