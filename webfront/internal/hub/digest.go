package hub

import (
	"cmp"
	"iter"
	"maps"
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/notices"
)

// Watch makes a listener get digests of rooms, until it is closed. It knows them as they are in st; those that the hub has seen
// change since are stale.
func (l *Listener) Watch(st *chat.State, rooms []event.RoomID) {
	h := l.hub
	for part := range slices.Chunk(rooms, 256) { // a long list must not hold the hub up
		h.mu.Lock()
		for _, id := range part {
			if h.watching.has(id, l) {
				continue
			}
			l.join(&h.watching, id)
			if h.state.Offset() > st.Offset() {
				was, _ := st.Room(id)
				if now, _ := h.state.Room(id); now.Revision != was.Revision || now.LastMessage != was.LastMessage {
					h.digest(l).Stale[id] = true
				}
			}
		}
		h.mu.Unlock()
	}
}

// RequestDigest makes the next tick send the listener a digest, even if nothing has happened.
func (l *Listener) RequestDigest() {
	l.hub.mu.Lock()
	defer l.hub.mu.Unlock()
	l.hub.digest(l).requested = true
}

// Removals returns a number that grows whenever messages may have been removed from any room.
func (l *Listener) Removals() uint64 { return l.hub.removals.Load() }

// note keeps for the next digests what an event may change in lists of rooms. The caller holds the lock, here and below.
//
// Policies are missing because they take all rooms or none, and then the sign-in ends.
func (h *Hub) note(e *event.Envelope, before *chat.State) {
	after := h.state
	switch ev := e.Event.(type) {
	case *event.Posted:
		g := h.growth(e.Room)
		if g.Last = ev.MessageID; ev.Replaces.Any() {
			first := ev.Replaces.Original()
			g.Corrections, g.Revised = append(g.Corrections, ev), min(cmp.Or(g.Revised, first), first)
		} else {
			n := &Notice{News: &notices.Posted{Event: e, Message: ev}}
			g.LastNew, g.Posts, g.bytes = ev.MessageID, append(g.Posts, n), g.bytes+n.size()
		}
	case *event.MessageImported:
		h.growth(e.Room).stale = true
	case *event.MessagesRemoved, *event.MessagesHidden:
		h.noteRemoval(e.Room)
	case *event.MessagesPurged:
		if told, known := h.expired[e.Room]; ev.Days == 0 || !known || told < ev.Until {
			h.noteRemoval(e.Room)
		}
	case *event.MessageSearched:
		h.watchHits(e, ev)
	case *event.RoomCreated:
		h.noteRoom(e.Room, ev.Access)
	case *event.RoomChanged:
		access := ev.Access
		if was, _ := before.Room(e.Room); was.Info.Disabled != ev.Info.Disabled || was.Info.Category != ev.Info.Category {
			access = slices.Collect(after.Access(e.Room)) // their roles may count again
		}
		h.noteRoom(e.Room, access)
	case *event.RoomRemoved:
		h.noteRoom(e.Room, nil)
	case *event.CategoryChanged:
		was, _ := before.Category(ev.Category)
		h.relist(after, slices.Concat(differing(was.Info.Allowed, ev.Info.Allowed), differing(was.Info.Denied, ev.Info.Denied))...)
	case *event.GroupChanged:
		h.relist(after, slices.Concat(ev.Added, ev.Removed)...)
	case *event.GroupRemoved:
		h.relist(before, event.GroupPrincipal(ev.Group))
	case *event.UnitChanged:
		if was := before.Directory().Unit(ev.Unit); was == nil || was.Info.Parent != ev.Info.Parent {
			h.relist(after, event.UnitPrincipal(ev.Unit))
		}
	case *event.UserChanged:
		if was, _ := before.User(ev.User); was.Info.Unit != ev.Info.Unit {
			h.relist(after, ev.User)
		}
	case *event.WallSet:
		h.noteWall(after, ev.Wall)
	case *event.WallRemoved:
		h.noteWall(before, ev.Wall)
	case *event.RoomsSided:
		for i := 0; ev.Chosen && i < len(ev.Claims); i++ { // other claims follow from events that are noted themselves
			h.noteWall(after, ev.Claims[i].Wall)
		}
	case *event.CrossingApproved:
		h.relist(after, ev.User)
	case *event.CrossingEnded:
		h.relist(after, ev.User)
	}
}

func (h *Hub) noteRemoval(room event.RoomID) {
	g := h.growth(room)
	g.Revised, g.Removed, g.stale = 1, true, true
	h.removals.Add(1)
}

// noteExpiries finds the rooms in which more messages have expired. It does not go by purges, because a purge that
// fails to come would reveal a legal hold or a review.
func (h *Hub) noteExpiries() {
	if h.ExpiredUpTo == nil {
		return
	}
	maps.DeleteFunc(h.expired, func(room event.RoomID, _ event.Time) bool {
		return h.watching.count(room) == 0 && h.hearing.count(room) == 0 && h.finding.count(room) == 0
	})
	for _, rooms := range []*index[event.RoomID]{&h.watching, &h.hearing, &h.finding} {
		for room := range rooms.sets {
			before, known := h.expired[room]
			until := h.ExpiredUpTo(room)
			h.expired[room] = until
			if known && until > before {
				h.noteExpiry(room, until)
			}
		}
	}
}

// noteExpiry requests digests, because messages expire without an event.
func (h *Hub) noteExpiry(room event.RoomID, until event.Time) {
	h.noteRemoval(room)
	for l := range h.finding.of(room) {
		h.digest(l).requested = true
	}
	for l := range h.hearing.of(room) {
		d := h.digest(l)
		if d.Expired == nil {
			d.Expired = map[event.RoomID]event.Time{}
		}
		d.Expired[room], d.requested = until, true
	}
}

// noteWall notes that the people on the sides of a wall may have other rooms.
func (h *Hub) noteWall(st *chat.State, id event.WallID) {
	w, _ := st.Wall(id)
	for _, side := range []event.Principal{w.Info.A, w.Info.B} {
		for l := range h.within(st, side) {
			d := h.digest(l)
			d.Any, d.Walled = true, true
		}
	}
}

// noteFrozen makes the rooms stale that a run has frozen or thawed.
func (h *Hub) noteFrozen(batch []event.Envelope, before *chat.State) {
	if !notices.MayFreeze(batch) {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	for room := range h.watching.sets {
		if before.Frozen(room) != h.state.Frozen(room) {
			h.noteRoom(room, nil)
			h.noteRights(h.watching.of(room))
		}
	}
	for room := range h.finding.sets {
		if before.Frozen(room) != h.state.Frozen(room) {
			h.noteRights(h.finding.of(room))
		}
	}
}

// noteRoom makes a room stale for those who watch it, and for those who may have it in their lists from now on.
func (h *Hub) noteRoom(room event.RoomID, access []event.Access) {
	for l := range h.watching.of(room) {
		h.digest(l).Stale[room] = true
	}
	for l := range h.finding.of(room) { // they may have lost the right to search it
		h.digest(l).requested = true
	}
	for _, a := range access {
		for l := range h.within(h.state, a.Principal) {
			h.digest(l).Stale[room] = true
		}
	}
}

// relist notes that the users in these principals may have other rooms.
func (h *Hub) relist(st *chat.State, principals ...event.Principal) {
	for _, p := range principals {
		for l := range h.within(st, p) {
			h.digest(l).Any = true
		}
	}
}

// within yields the listeners of the users in a principal, some of them twice. It goes through those users or through all
// listeners, whichever are fewer.
func (h *Hub) within(st *chat.State, p event.Principal) iter.Seq[*Listener] {
	return func(yield func(*Listener) bool) {
		left := len(h.users.sets)
		for u := range st.Directory().UsersIn(p) {
			if left--; left < 0 {
				h.users.all(func(l *Listener) bool { return !st.Directory().Contains(p, l.in.User) || yield(l) })
				return
			}
			for l := range h.users.of(u.URI) {
				if !yield(l) {
					return
				}
			}
		}
	}
}

// differing returns the principals that are in only one of two lists.
func differing(a, b []event.Principal) []event.Principal {
	in := map[event.Principal]int{}
	for i, list := range [][]event.Principal{a, b} {
		for _, p := range list {
			in[p] |= 1 << i
		}
	}
	return slices.DeleteFunc(slices.Concat(a, b), func(p event.Principal) bool { return in[p] == 1|2 })
}

func (h *Hub) growth(room event.RoomID) *Growth {
	if h.grown[room] == nil {
		h.grown[room] = &Growth{Room: room}
	}
	return h.grown[room]
}

func (h *Hub) digest(l *Listener) *Digest {
	if h.due[l] == nil {
		h.due[l] = &Digest{Stale: map[event.RoomID]bool{}}
	}
	return h.due[l]
}

func (h *Hub) sendDigests() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.noteRenamed()
	h.noteExpiries()
	for room, g := range h.grown {
		h.noteRevisions(g)
		for l := range h.watching.of(room) {
			if g.stale { // lists must know which ids are not unread
				h.digest(l).Stale[room] = true
			}
			if g.Removed { // a listener that began after the removal may have counted before Removals grew
				h.digest(l).requested = true
			}
			if g.Revised != 0 || !h.hearing.has(room, l) {
				d := h.digest(l)
				d.Grown = append(d.Grown, g)
			}
		}
	}
	for _, n := range h.reactions {
		h.sendReactions(n, h.crowds.Add)
	}
	for l, d := range h.due {
		for room := range d.Stale { // one that is new in the list, such as a direct conversation with its first message
			if g := h.grown[room]; g != nil && !h.watching.has(room, l) && !h.hearing.has(room, l) {
				d.Grown = append(d.Grown, g)
			}
		}
		if h.state.Offset() > l.since || d.requested {
			l.add(&Notice{Offset: max(h.state.Offset(), l.since), News: d}, h.crowds.Add)
		}
	}
	h.grown, h.due = map[event.RoomID]*Growth{}, map[*Listener]*Digest{}
}
