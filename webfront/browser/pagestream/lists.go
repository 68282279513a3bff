package pagestream

import (
	"maps"
	"slices"

	"parley/internal/front/access/apart"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/mentions"
	"parley/projections/notices"
	"parley/webfront/browser/view"
	"parley/webfront/internal/hub"
)

// A page's list has the rooms that are chat.State.Listed for the user, and those with a mention that was not in view. The functions
// here keep it as it would be after a reload.

// candidates returns the rooms that can be in the list, some of them twice.
func (p *Stream) candidates(listable []event.RoomID) []event.RoomID {
	return slices.Concat(listable, slices.Collect(maps.Keys(p.mentions)), slices.Collect(maps.Keys(p.listed)))
}

// relist looks whether rooms belong to the list, and returns the events for those that come and go. changed: for those that stay, too.
func (p *Stream) relist(st *chat.State, ids []event.RoomID, changed bool) []Told {
	there, gone := Told{Type: "room"}, Told{Type: "gone"}
	ids = slices.Compact(slices.Sorted(slices.Values(ids)))
	if len(p.listed) == 0 { // a new stream lists most of them
		there.Rooms = make([]view.Room, 0, len(ids))
	}
	for _, id := range ids {
		r, _ := st.Room(id)
		belongs := st.Listed(&r, p.user) || len(p.unseen(st, &r)) > 0
		_, was := p.listed[id]
		if belongs && !was || was && changed && (belongs || st.Rights(id, p.user).Join) { // of a room that the user is put out of, only that it is gone
			p.listed[id] = r.LastMessage
			there.Rooms = append(there.Rooms, p.roomOf(st, &r))
		}
		if was && !belongs {
			delete(p.listed, id)
			gone.Gone = append(gone.Gone, id)
		}
	}
	p.listener.Watch(st, ids) // also those that are not listed: they may come back
	p.checkUnread(st, there.Rooms)
	view.SortByName(there.Rooms)
	return slices.DeleteFunc([]Told{there, gone}, func(t Told) bool { return len(t.Rooms)+len(t.Gone) == 0 })
}

// listAfterPost lists a direct conversation that a live message has made unread. Digests do that only for the rooms
// that the browser has not entered.
func (p *Stream) listAfterPost(st *chat.State, id event.RoomID) []Told {
	if _, listed := p.listed[id]; listed {
		return nil
	}
	if room, _ := st.Room(id); room.Info.Direct == 0 || !st.Listed(&room, p.user) {
		return nil
	}
	return p.relist(st, []event.RoomID{id}, false)
}

// roomOf returns a room for the stream. A visitor has read all of it, but for the mentions.
func (p *Stream) roomOf(st *chat.State, r *chat.Room) view.Room {
	out := p.reader.RoomOf(st, r, p.user)
	if out.Visitor {
		out.Skipped = p.unseen(st, r)
	}
	return out
}

// state returns the first event of the stream.
func (p *Stream) state(st *chat.State) *Told {
	listable := st.Listable(p.user)
	t := &Told{Type: "state", Me: new(view.MeOf(st, p.user)), IDFloor: st.RecoveryIDFloor()}
	unseen := p.loadMentions(st, mentions.Query{Listable: listable})
	t.Mentions, t.Personal = unseen.Mentions, unseen.Personal
	t.Followed = p.loadUnreadThreads(st)
	for _, list := range p.relist(st, p.candidates(listable), false) {
		t.Rooms = list.Rooms
	}
	t.ReportsWait = p.reader.ReportsWait(p.ctx, st, p.user)
	t.LastAt = p.lastActivity(st, t.Rooms)
	return t
}

// room returns an event with a room as it is for the user, if the user may still see it.
func (p *Stream) room(st *chat.State, kind string, id event.RoomID) []Told {
	r, _ := st.Room(id)
	if !st.Rights(id, p.user).See {
		return nil
	}
	rooms := []view.Room{p.roomOf(st, &r)}
	p.checkUnread(st, rooms)
	return []Told{{Type: kind, Room: id, Rooms: rooms}}
}

// marked returns the events for what the user has done with rooms. Mentions among messages that are unread again count again.
func (p *Stream) marked(st *chat.State, m *hub.Marked) []Told {
	if !m.Rewound {
		return p.relist(st, m.Rooms, true)
	}
	all := p.loadMentions(st, mentions.Query{Rooms: m.Rooms})
	return append(p.relist(st, m.Rooms, true), all)
}

// digest returns the events for what has changed in the list.
func (p *Stream) digest(st *chat.State, d *hub.Digest) (out []Told) {
	stale := slices.Collect(maps.Keys(d.Stale))
	for _, g := range d.Grown {
		if _, listed := p.listed[g.Room]; !listed && g.LastNew != 0 {
			stale = append(stale, g.Room) // a message may bring it back
		} else if slices.ContainsFunc(g.Posts, p.isOwnPost) {
			stale = append(stale, g.Room) // it is not unread
		}
	}
	if len(stale) > 0 {
		out = p.relist(st, stale, true)
	}
	if d.Any {
		var found Told
		listable := st.Listable(p.user)
		if d.Walled || apart.HasWalls(st) { // a room may come back with mentions
			found = p.loadMentions(st, mentions.Query{Listable: listable})
			out = append(out, Told{Type: "access"}) // a view may show messages of lost rooms that are not listed
		}
		if out = append(out, p.relist(st, p.candidates(listable), false)...); len(found.Mentions) > 0 {
			out = append(out, found)
		}
	}
	last, aside := map[event.RoomID]uint64{}, map[event.RoomID][]uint64{}
	folded := map[event.RoomID][]uint64{}
	for _, g := range d.Grown {
		known, listed := p.listed[g.Room]
		if !listed || !st.Rights(g.Room, p.user).See {
			continue
		}
		if g.LastNew > known {
			last[g.Room] = g.Last
		}
		out = append(out, p.wanted(st, g.Room, false, g.Posts...)...)
		for _, n := range g.Posts {
			if m := n.News.(*notices.Posted).Message; m.Folded() && m.MessageID > known {
				folded[g.Room] = append(folded[g.Room], m.MessageID)
			}
		}
		for _, m := range g.Corrections {
			if m.MessageID <= known {
				continue
			}
			if m.Replaces.Withdrawn {
				aside[g.Room] = append(aside[g.Room], m.Replaces.Original())
			}
			aside[g.Room] = append(aside[g.Room], m.MessageID)
		}
	}
	if len(aside) > 0 {
		out = append(out, Told{Type: "aside", Aside: aside})
	}
	if len(last) > 0 {
		out = append(out, Told{Type: "last", Last: last, Folded: folded})
	}
	return slices.Concat(out, p.unmentioned(st, d), p.reloadMentions(st), p.recounted(st, d), p.revised(st, d))
}

func (p *Stream) isOwnPost(n *hub.Notice) bool { return n.News.(*notices.Posted).Event.By == p.user }
