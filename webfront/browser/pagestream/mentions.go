package pagestream

import (
	"maps"
	"slices"
	"time"

	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/mentions"
	"parley/webfront/browser/view"
	"parley/webfront/internal/hub"
	"parley/webfront/internal/notify"
)

// reloadPause keeps all tabs from asking a failing list of mentions at every tick.
const reloadPause = time.Minute

// loadMentions returns the event with the messages that mention the user and were not in view: in the rooms of a query.
func (p *Stream) loadMentions(st *chat.State, query mentions.Query) Told {
	found, personal, complete := p.reader.UnseenMentions(st, p.user, query)
	p.retryMentionsUnless(complete, st)
	for room, ids := range found {
		if !complete { // the tab keeps what it was told
			ids = sortedSet(slices.Concat(p.mentions[room], ids))
		}
		p.mentions[room] = slices.Clone(ids)
	}
	return Told{Type: "mentions", Mentions: found, Personal: personal}
}

// retryMentionsUnless has a later digest read all mentions again, if the list of mentions has failed to answer.
func (p *Stream) retryMentionsUnless(complete bool, st *chat.State) {
	if !complete && p.reader.HasMentions() {
		p.mentionsBehind = st.Offset()
		p.listener.RequestDigest()
	}
}

// reloadMentions returns the events for what the tab has missed while the list of mentions was behind.
func (p *Stream) reloadMentions(st *chat.State) (out []Told) {
	if p.mentionsBehind == 0 {
		return nil
	}
	if time.Now().Before(p.nextReload) || !p.reader.MentionsHaveReached(p.mentionsBehind) {
		p.listener.RequestDigest()
		return nil
	}
	p.mentionsBehind, p.nextReload = 0, time.Now().Add(reloadPause)
	for room := range p.mentions {
		out = append(out, p.recheckMentions(st, room)...)
	}
	found := p.loadMentions(st, mentions.Query{})
	out = append(out, p.relist(st, slices.Collect(maps.Keys(found.Mentions)), false)...)
	if len(found.Mentions) > 0 {
		out = append(out, found)
	}
	return out
}

// unseen returns those of the page's mentions in a room that are unread or were skipped.
func (p *Stream) unseen(st *chat.State, r *chat.Room) (ids []uint64) {
	if len(p.mentions[r.ID]) == 0 {
		return nil
	}
	isUnseen := mentions.UnseenWindow(st, r, p.user).Accept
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
		still, complete := p.reader.StillMentioned(p.user, e.Room, []uint64{id})
		p.retryMentionsUnless(complete, st)
		if len(still) == 0 {
			return nil
		}
	}
	told := append(p.mentions[e.Room], id)
	p.mentions[e.Room] = told[max(0, len(told)-view.MaxUnseen):]
	mention := Told{Type: "mention", Room: e.Room, People: senderOf(st, e), Messages: []uint64{id}}
	isOwnGroup := func(group event.Principal) bool { return view.IsGroupOf(st, group, p.user) }
	if slices.Contains(spans.Mentioned(m.Spans), p.user) || slices.ContainsFunc(spans.Groups(m.Spans), isOwnGroup) {
		mention.Personal = map[event.RoomID][]uint64{e.Room: {id}}
	}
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
		out = append(out, p.recheckMentions(st, g.Room)...)
	}
	return out
}

// recheckMentions is unmentioned for one room.
func (p *Stream) recheckMentions(st *chat.State, room event.RoomID) []Told {
	told := p.mentions[room]
	if len(told) == 0 {
		return nil
	}
	still, complete := p.reader.StillMentioned(p.user, room, told)
	p.retryMentionsUnless(complete, st)
	gone := slices.DeleteFunc(slices.Clone(told), func(id uint64) bool { return slices.Contains(still, id) })
	if !complete || len(gone) == 0 {
		return nil
	}
	p.mentions[room] = still
	out := []Told{{Type: "unmentioned", Room: room, Messages: gone}}
	return append(out, p.relist(st, []event.RoomID{room}, false)...)
}
