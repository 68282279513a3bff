package notices

import (
	"maps"
	"slices"

	"parley/log/event"
	"parley/projections/chat"
)

// changes adds what the run as a whole has changed: who was removed from rooms, the properties of rooms, and the rights of
// users in them. It comes last, so that users who are removed do not hear of a change that they may not know of.
func (b *builder) changes(batch []event.Envelope) {
	last := &batch[len(batch)-1]
	for _, room := range slices.Sorted(maps.Keys(b.expelled)) {
		b.presence(last, room, "", &Left{Users: b.expelled[room]})
	}
	changed := map[event.RoomID]bool{}
	looked := map[occupancy]bool{}
	for i := range batch {
		e := &batch[i]
		switch ev := e.Event.(type) {
		case *event.RoomChanged:
			if !changed[e.Room] {
				changed[e.Room] = true
				b.roomChanged(last, e.Room)
			}
			b.roomRights(last, looked, e.Room, ev)
		case *event.CategoryChanged:
			b.categoryChanged(last, changed, ev.Category)
		case *event.AddInChanged:
			b.inUse(last, changed, func(r *chat.Room) bool { return r.Info.AddIn == string(ev.AddIn) })
		case *event.GroupChanged:
			for _, p := range slices.Concat(ev.Added, ev.Removed) {
				b.rightsIn(last, looked, b.after, p)
			}
		case *event.GroupRemoved:
			b.rightsIn(last, looked, b.before, event.GroupPrincipal(ev.Group))
		case *event.UnitChanged:
			b.rightsIn(last, looked, b.after, event.UnitPrincipal(ev.Unit))
		case *event.UserChanged:
			b.rightsIn(last, looked, b.after, ev.User)
		}
	}
	b.guestsChanged(batch, changed)
	if MayFreeze(batch) {
		for r := range b.after.Rooms() {
			if r.Participants > 0 && b.before.Frozen(r.ID) != b.after.Frozen(r.ID) {
				b.tell(last, Notice{Room: r.ID, News: &Frozen{b.after.Frozen(r.ID)}})
			}
		}
	}
}

// MayFreeze reports whether events may have frozen rooms, or have ended that.
func MayFreeze(batch []event.Envelope) bool {
	for i := range batch {
		switch ev := batch[i].Event.(type) {
		case *event.WallSet, *event.WallRemoved:
			return true
		case *event.RoomsSided:
			if ev.Chosen || slices.ContainsFunc(ev.Claims, func(c event.Claim) bool { return c.Side == event.SideBoth }) {
				return true
			}
		}
	}
	return false
}

// roomChanged tells everybody in a room its properties if they have changed. The end of a disabled or removed room has
// been told already.
func (b *builder) roomChanged(e *event.Envelope, room event.RoomID) {
	now, there := b.after.Room(room)
	was, known := b.before.Room(room)
	if !there || !known || now.Info.Disabled || now.Info == was.Info && !b.differsForGuests(&was, &now) {
		return
	}
	b.tell(e, Notice{Room: room, News: &RoomChanged{}})
}

// differsForGuests reports whether other guests can read a room, or a conversation with a guest has ended or resumed.
func (b *builder) differsForGuests(was, now *chat.Room) bool {
	return !slices.Equal(b.before.GuestsIn(was.ID), b.after.GuestsIn(now.ID)) ||
		b.before.LacksSharedRoom(was) != b.after.LacksSharedRoom(now)
}

// guestsChanged tells of the rooms that differ for guests because of a change elsewhere.
func (b *builder) guestsChanged(batch []event.Envelope, changed map[event.RoomID]bool) {
	changesAccess := func(e event.Envelope) bool { return e.Kind().Traits().ChangesAccess == event.Yes }
	if !b.after.HasGuests() || !slices.ContainsFunc(batch, changesAccess) {
		return
	}
	for _, st := range []*chat.State{b.before, b.after} {
		for _, guest := range st.Guests() {
			for r := range st.RoomsOfGuest(guest) {
				if !changed[r.ID] {
					changed[r.ID] = true
					b.roomChanged(&batch[len(batch)-1], r.ID)
				}
			}
		}
	}
}

// inUse tells the properties of the rooms for which test returns true and in which somebody is, each once in a run.
func (b *builder) inUse(e *event.Envelope, changed map[event.RoomID]bool, test func(*chat.Room) bool) {
	for r := range b.after.Rooms() {
		if r.Participants > 0 && !r.Info.Disabled && !changed[r.ID] && test(&r) {
			changed[r.ID] = true
			b.tell(e, Notice{Room: r.ID, News: &RoomChanged{}})
		}
	}
}

// categoryChanged tells everybody in the rooms of a category when the category allows something else. Its lists of
// principals are not told.
func (b *builder) categoryChanged(e *event.Envelope, changed map[event.RoomID]bool, id event.CategoryID) {
	was, known := b.before.Category(id)
	now, there := b.after.Category(id)
	if !known || !there || was.Info.Invitations == now.Info.Invitations && was.Info.FileUpload == now.Info.FileUpload &&
		was.Info.ChatHistory == now.Info.ChatHistory && was.Info.NoCorrections == now.Info.NoCorrections && was.Info.Direct == now.Info.Direct {
		return
	}
	b.inUse(e, changed, func(r *chat.Room) bool { return r.Info.Category == id })
}

// roomRights tells whose rights in a room a change of the room has changed.
func (b *builder) roomRights(e *event.Envelope, looked map[occupancy]bool, room event.RoomID, ev *event.RoomChanged) {
	was, known := b.before.Room(room)
	if !known || was.Info.Type == ev.Info.Type && was.Info.Category == ev.Info.Category && len(ev.Access) == 0 {
		return
	}
	for _, p := range b.after.Roster(room) {
		b.look(e, looked, occupancy{room, p.User})
	}
}

// rightsIn tells whose rights a change of the directory has changed: all users whom a principal contains, in the rooms that
// they are in.
func (b *builder) rightsIn(e *event.Envelope, looked map[occupancy]bool, st *chat.State, p event.Principal) {
	for u := range st.Directory().UsersIn(p) {
		for s := range b.after.SessionsOf(u.URI) {
			b.look(e, looked, occupancy{s.Room, s.User})
		}
	}
}

// look tells everybody in a room when a user is a manager or presenter there, or no longer. In a quiet room only the user is
// told.
func (b *builder) look(e *event.Envelope, looked map[occupancy]bool, p occupancy) {
	if looked[p] || !b.before.Participates(p.room, p.user) {
		return // users who have just come are announced with their rights
	}
	looked[p] = true
	was, now := b.before.Rights(p.room, p.user), b.after.Rights(p.room, p.user)
	if was.Manager == now.Manager && was.Presenter == now.Presenter {
		return
	}
	n := Notice{Room: p.room, News: &RightsChanged{p.user}}
	if r, _ := b.after.Room(p.room); r.Quiet {
		n.User = p.user
	}
	b.tell(e, n)
}
