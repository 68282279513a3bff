// Package notices turns events of the log into notices for the clients of a node: new messages, who has joined or left
// a room, and changes to rooms and rights. It also says which sessions stop receiving a room's messages. The front ends
// for SIP and browsers send the notices to their clients in order; each front end uses its own format.
//
// Every node derives the notices itself when it applies an event. So a user who is removed from a room gets no more
// messages from that room once the user's own node has applied the removal, no matter which node the administrator
// used.
package notices

import (
	"cmp"
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/invites"
)

// Session is a user on one device.
type Session struct {
	User     event.Principal
	Endpoint event.Endpoint
}

// Notice is one thing to tell clients of this node.
type Notice struct {
	Offset event.Offset
	At     event.Time
	Room   event.RoomID    // its audience is told, unless User or End is set
	Except event.Principal // this user is not told
	User   event.Principal // only this user is told, on all devices
	End    *Session        // this session no longer hears the room. Only it is told News
	News   News            // nil: nobody is told anything
}

// News is the content of a notice about a room: one of the types below.
type News any

type (
	// Posted is a new message.
	Posted struct {
		Event   *event.Envelope
		Message *event.Posted
	}
	// Reacted says that somebody has reacted to a message, or has taken that back.
	Reacted struct {
		By event.Principal
		*event.Reacted
	}
	// Pinned says that somebody has pinned or unpinned a message.
	Pinned struct {
		By event.Principal
		*event.Pinned
	}
	// Joined says that a user has come into the room, on the first device.
	Joined struct{ User event.Principal }
	// Left says that users have left the room, on the last device.
	Left struct {
		Users []event.Principal
		Lost  bool // they have only lost their connections, and may be back in a moment
	}
	// Expelled says that the pool has removed the user from the room.
	Expelled struct{ Reason event.PartReason }
	// RoomChanged says that the properties of the room have changed.
	RoomChanged struct{}
	// Frozen says that a wall has frozen the room, or no longer does.
	Frozen struct{ Is bool }
	// RightsChanged says that a user in the room has other rights there.
	RightsChanged struct{ User event.Principal }
	// MessagesRemoved says that messages were removed, or replaced by Text.
	MessagesRemoved struct {
		Messages []event.MessageRef
		Text     string
	}
	// HistoryCleared says that many messages were removed.
	HistoryCleared struct {
		UpTo uint64 // no message with a higher id is among them
	}
	// Invited says that the user is invited to the room.
	Invited struct{ Invitation invites.Invitation }
)

// Presence reports whether a notice only says who has come or gone. Clients may get those a little later.
func (n *Notice) Presence() bool {
	switch n.News.(type) {
	case *Joined, *Left:
		return true
	}
	return false
}

// Removal reports whether a notice says that an administrator has removed or replaced messages.
func (n *Notice) Removal() bool {
	switch n.News.(type) {
	case *MessagesRemoved, *HistoryCleared:
		return true
	}
	return false
}

// ConnectionLost reports whether a session has ended without anybody wanting that, so that its client will join again.
func ConnectionLost(reason event.PartReason) bool {
	switch reason {
	case event.PartClosed, event.PartExpired, event.PartSlow, event.PartNodeStopped:
		return true
	}
	return false
}

// Of returns the notices for consecutive events, for the clients of a node. before and after are the states before and
// after these events. A user who leaves a room and comes back within them, for example, has not left: only the state
// after the last event counts.
func Of(node event.NodeID, batch []event.Envelope, before, after *chat.State) []Notice {
	b := builder{node: node, before: before, after: after, withPresence: true}
	b.findLastParts(batch)
	return b.build(batch)
}

// WithoutPresence is Of without the notices Joined and Left, which are most of the work while people sign in.
func WithoutPresence(node event.NodeID, batch []event.Envelope, before, after *chat.State) []Notice {
	b := builder{node: node, before: before, after: after}
	return b.build(batch)
}

func (b *builder) build(batch []event.Envelope) []Notice {
	for i := range batch {
		b.add(&batch[i])
	}
	b.changes(batch)
	return b.out
}

// builder turns events into notices.
type builder struct {
	node          event.NodeID
	before, after *chat.State
	withPresence  bool
	someEnd       bool // the events end sessions
	out           []Notice
	lastPart      map[occupancy]event.Offset         // for users who are not in the room after the run: their last part
	told          map[occupancy]bool                 // users whose arrival was announced in this run
	expelled      map[event.RoomID][]event.Principal // users who were removed from rooms in this run
}

// occupancy is a user in a room: what others see (docs/reference/rules.md, Presence in rooms).
type occupancy struct {
	room event.RoomID
	user event.Principal
}

// findLastParts finds the event at which to announce each user who is gone after the run. What happens in between, such
// as a device that comes and goes, is not announced.
func (b *builder) findLastParts(batch []event.Envelope) {
	for i := range batch {
		e := &batch[i]
		switch e.Event.(type) {
		case *event.NodeLost, *event.NodeStarted:
			b.someEnd = true
			continue
		case *event.Parted:
			b.someEnd = true
		default:
			continue
		}
		p := occupancy{e.Room, e.By}
		if b.before.Participates(p.room, p.user) && !b.after.Participates(p.room, p.user) {
			if b.lastPart == nil {
				b.lastPart = map[occupancy]event.Offset{}
			}
			b.lastPart[p] = e.Offset
		}
	}
}

// add adds what one event means by itself.
func (b *builder) add(e *event.Envelope) {
	switch ev := event.ForUsers(e).Event.(type) {
	case *event.Posted:
		b.tell(e, Notice{Room: e.Room, News: &Posted{e, ev}})
	case *event.Reacted:
		b.tell(e, Notice{Room: e.Room, News: &Reacted{e.By, ev}})
	case *event.Pinned:
		b.tell(e, Notice{Room: e.Room, News: &Pinned{e.By, ev}})
	case *event.Joined:
		p := occupancy{e.Room, e.By}
		if !b.withPresence || !b.after.AnnouncesPresence(p.room) || b.told[p] {
			return
		}
		if b.before.Participates(p.room, p.user) || b.someEnd && !b.after.Participates(p.room, p.user) {
			return
		}
		if b.told == nil {
			b.told = map[occupancy]bool{}
		}
		b.told[p] = true
		b.tell(e, Notice{Room: p.room, Except: p.user, News: &Joined{p.user}})
	case *event.Parted:
		b.parted(e, ev)
	case *event.NodeLost:
		b.gone(e, func(i event.Incarnation) bool { return i == ev.Incarnation })
	case *event.NodeStarted:
		b.gone(e, func(i event.Incarnation) bool { return i < ev.Incarnation })
	case *event.MessagesRemoved:
		switch {
		case ev.Until != 0:
			r, _ := b.after.Room(e.Room)
			upTo := max(cmp.Or(ev.UpTo, r.LastMessage), r.LastImported)
			b.tell(e, Notice{Room: e.Room, News: &HistoryCleared{UpTo: upTo}})
		case ev.Replaced:
			b.tell(e, Notice{Room: e.Room, News: &MessagesRemoved{ev.Messages, ev.Text}})
		default:
			b.tell(e, Notice{Room: e.Room, News: &MessagesRemoved{Messages: ev.Messages}})
		}
	case *event.MessagesPurged:
		// Expired messages are not announced: nobody looks at them, and each room would be told every day.
		if ev.Days == 0 {
			b.tell(e, Notice{Room: e.Room, News: &HistoryCleared{UpTo: ev.Last.MessageID}})
		}
	case *event.Invited:
		for _, i := range ev.Invitations {
			if len(b.after.Barring(e.Room, i.User)) > 0 { // clients get the room as it is after the run
				continue
			}
			b.tell(e, Notice{Room: e.Room, User: i.User, News: &Invited{invites.Invitation{User: i.User, Room: e.Room, ID: i.ID, At: e.At}}})
		}
	}
}

// parted ends a session. A user whom the pool has removed is told, because the user did not ask for it.
func (b *builder) parted(e *event.Envelope, ev *event.Parted) {
	p := occupancy{e.Room, e.By}
	expelled := ev.Reason == event.PartKicked || ev.Reason == event.PartDisabled
	if e.Node == b.node {
		n := Notice{Room: e.Room, End: &Session{e.By, ev.Endpoint}}
		if expelled {
			n.News = &Expelled{ev.Reason}
		}
		b.tell(e, n)
	}
	if b.lastPart[p] != e.Offset {
		return
	}
	if !expelled {
		b.presence(e, p.room, p.user, &Left{Users: []event.Principal{p.user}, Lost: ConnectionLost(ev.Reason)})
		return
	}
	// A change of rights may remove thousands: the others are told of all of them at once.
	if b.expelled == nil {
		b.expelled = map[event.RoomID][]event.Principal{}
	}
	b.expelled[p.room] = append(b.expelled[p.room], p.user)
}

// gone announces the users whose last session ended with a node: one notice for each room.
func (b *builder) gone(e *event.Envelope, which func(event.Incarnation) bool) {
	if !b.withPresence {
		return
	}
	var room event.RoomID
	var users []event.Principal // ascending, as the sessions of a room are
	announce := func() {
		if !b.after.AnnouncesPresence(room) {
			users = nil
			return
		}
		var left []event.Principal
		for s := range b.after.SessionsIn(room) { // one pass is several times faster than a search for each user
			for ; len(users) > 0 && users[0] <= s.User; users = users[1:] {
				if users[0] != s.User {
					left = append(left, users[0])
				}
			}
		}
		if left, users = slices.Compact(append(left, users...)), nil; len(left) > 0 {
			b.presence(e, room, "", &Left{Users: left, Lost: true})
		}
	}
	for s := range b.before.SessionsOn(e.Node) {
		if s.Room != room {
			announce()
		}
		if room = s.Room; which(s.Incarnation) {
			users = append(users, s.User)
		}
	}
	announce()
}

// presence announces who comes and goes, except in quiet rooms (docs/reference/rules.md, Presence in rooms), and never
// to the user in question.
func (b *builder) presence(e *event.Envelope, room event.RoomID, user event.Principal, n News) {
	if b.after.AnnouncesPresence(room) {
		b.tell(e, Notice{Room: room, Except: user, News: n})
	}
}

func (b *builder) tell(e *event.Envelope, n Notice) {
	n.Offset, n.At = e.Offset, e.At
	b.out = append(b.out, n)
}
