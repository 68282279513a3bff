package chat

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/roles"
)

// withWalls adds to a decision what follows from the walls, or refuses it: rooms take the side of the people who come into them
// (rule W2), and those whom a wall now keeps out leave (W1). It goes by the events, so it holds for every command.
func (d *decider) withWalls(out Decision, c Command) (Decision, error) {
	if _, sets := c.(*SetWall); !sets && d.s.sides == nil || len(out.Events) == 0 {
		return out, nil
	}
	if _, imports := c.(*ImportMessages); imports {
		return d.withAuthors(out)
	}
	if !slices.ContainsFunc(out.Events, func(e event.Draft) bool { return movesPeople(e.Event) }) {
		return out, nil
	}
	next := d.s.Clone()
	if err := next.FoldDrafts(out.Events, d.env.At); err != nil || next.sides == nil {
		return out, err
	}
	if err := d.staysOnSides(next); err != nil {
		return Decision{}, err
	}
	g := &guard{decider: d, next: next, arrived: arrivals{}, people: map[event.Principal]*User{}}
	for _, e := range out.Events {
		if err := g.follow(&e, c); err != nil {
			return Decision{}, err
		}
	}
	next.arrive(g.arrived, g.people)
	sided := d.sided(next.claims(g.arrived), false)
	if err := next.FoldDrafts(sided, d.env.At); err != nil {
		return Decision{}, err
	}
	out.Events = slices.Concat(g.uninvite(out.Events), sided, g.putOut())
	return out, nil
}

// staysOnSides refuses to take the caller's own account off a side, unless the caller may change walls. Else a user
// administrator could step out, read what the wall withholds, and step back in.
func (d *decider) staysOnSides(next *State) error {
	if !d.lacksRight(roles.WallChange) || !d.s.Uses(event.Format04) {
		return nil
	}
	was, is := d.s.sidesOf(d.s.dir.User(d.By)), next.sidesOf(next.dir.User(d.By))
	if left := was.a.but(is.a).or(was.b.but(is.b)); !left.any() {
		return nil
	}
	const text = "nothing was changed: %s may not take their own account off a side of an information barrier; " +
		"ask another administrator"
	return Refuse(CodeForbidden, text, d.By).Breaks(RuleRole, d.By)
}

// movesPeople reports whether an event can change who is in a room, or on a side.
func movesPeople(e event.Event) bool {
	switch e.(type) {
	case *event.RoomCreated, *event.RoomChanged, *event.CategoryChanged, *event.PolicySet, *event.PolicyRemoved, *event.PolicyGranted,
		*event.PoolPlaced, *event.WallSet, *event.WallRemoved, *event.RoomsSided, *event.CrossingApproved, *event.CrossingEnded:
		return true
	}
	return directory.Folds(e)
}

// guard compares the state before a decision with the next one.
type guard struct {
	*decider
	next    *State
	arrived arrivals
	people  map[event.Principal]*User // of next, and on a side: they may have come into any room, or be kept out of it
}

// follow notes whom an event concerns.
func (g *guard) follow(e *event.Draft, c Command) error {
	switch v := e.Event.(type) {
	case *event.RoomCreated:
		return g.bring(e.Room, v.Access)
	case *event.RoomChanged:
		return g.bring(e.Room, v.Access)
	case *event.CategoryChanged:
		old := g.s.categories.Get(v.Category)
		g.note(without(v.Info.Allowed, sorted(old.Info.Allowed))...)
		g.note(without(old.Info.Denied, sorted(v.Info.Denied))...)
	case *event.PolicySet, *event.PolicyRemoved, *event.PoolPlaced:
		g.noteMoved(g.next, Everyone)
	case *event.PolicyGranted:
		g.noteMoved(g.next, v.Users...)
	case *event.UserCreated:
		g.note(v.User)
	case *event.UserRenamed:
		g.note(v.To)
	case *event.UserChanged:
		g.noteMoved(g.next, v.User)
	case *event.GroupChanged: // a new group matters only when it comes into another
		g.noteMoved(g.next, v.Added...)
		g.noteMoved(g.s, v.Removed...)
	case *event.GroupRemoved:
		g.noteMoved(g.s, event.GroupPrincipal(v.Group))
	case *event.UnitChanged:
		g.noteMoved(g.next, event.UnitPrincipal(v.Unit))
	case *event.WallSet:
		g.note(v.Info.A, v.Info.B)
		if set, ok := c.(*SetWall); ok && g.s.walls.Get(v.Wall) == nil {
			g.recall(g.next.walls.Get(v.Wall), set.Past)
		}
	case *event.WallRemoved: // those whom it kept out now count for the other walls
		g.note(g.s.walls.Get(v.Wall).Info.A, g.s.walls.Get(v.Wall).Info.B)
	case *event.RoomsSided:
		if w := g.next.walls.Get(v.Claims[0].Wall); v.Chosen {
			g.note(w.Info.A, w.Info.B)
		}
	case *event.CrossingApproved:
		g.note(v.User)
	case *event.CrossingEnded:
		g.note(v.User)
	}
	return nil
}

func (g *guard) note(list ...event.Principal) {
	for _, p := range list {
		for u := range g.next.dir.UsersIn(p) {
			g.noteUser(u)
		}
	}
}

func (g *guard) noteUser(u *User) {
	if own := g.next.sidesOf(u); own.any() {
		g.people[u.URI] = u
	}
}

// noteMoved notes those accounts that these principals have in a state which are enabled or placed differently after the decision.
func (g *guard) noteMoved(s *State, list ...event.Principal) {
	var was, now [reachHint]directory.Ref
	for _, p := range list {
		for u := range s.dir.UsersIn(p) {
			old, u := g.s.dir.User(u.URI), g.next.dir.User(u.URI)
			if old != nil && u != nil && (g.s.enabled(old) != g.next.enabled(u) || !slices.Equal(g.s.dir.Reach(old, was[:0]), g.next.dir.Reach(u, now[:0]))) {
				g.noteUser(u)
			}
		}
	}
}

// recall counts the rooms in which the sides of a new wall have written.
func (g *guard) recall(w *Wall, past []event.Claim) {
	for _, c := range past {
		var own sides
		own.put(w.slot, c.Side)
		for _, id := range c.Rooms {
			if r := g.next.rooms.Get(id); r != nil && !r.stands().exempt.has(w.slot) {
				g.arrived.add(r, &own)
			}
		}
	}
}

// bring refuses a change of a room that would bring in somebody whom a wall keeps out, or both sides of one (rule W3).
func (g *guard) bring(id event.RoomID, access []event.Access) error {
	old, r := g.s.rooms.Get(id), g.next.rooms.Get(id)
	var came sides
	var first [MaxWalls]*User // to come for each wall
	ways, given := g.ways(old, r, access)
	for i, p := range ways {
		for u := range g.next.dir.UsersIn(p) {
			own := g.next.sidesOf(u)
			if own = g.next.binding(r, u.URI, &own); r.stands().admits(&own) || !g.next.inside(r, u) {
				continue
			}
			// A group may have people who are kept out already: that must not stop all others.
			if named := i < given && p == u.URI; !named && (own.both().any() || old != nil && g.s.inside(old, g.s.dir.User(u.URI))) {
				continue
			}
			if barring := r.stands().barring(&own); barring.any() {
				return g.across(r, u, nil, barring)
			}
			for slot := range own.against(&came).slots() {
				return g.across(r, u, first[slot], own.against(&came))
			}
			for slot := range own.a.or(own.b).slots() {
				first[slot] = cmp.Or(first[slot], u)
			}
			came.add(&own)
		}
	}
	g.arrived.add(r, &came)
	return nil
}

// ways returns principals that contain all who come into a room by a change, and how many of them, at the start, are given a role.
// old is nil for a new room.
func (g *guard) ways(old, r *Room, access []event.Access) (list []event.Principal, given int) {
	moves := old == nil || old.Info.Category != r.Info.Category
	everyone := r.access.gate.open && (moves || !old.access.gate.open)
	take := func(p event.Principal) {
		if everyone = everyone || p == Everyone; p != Everyone {
			list = append(list, p)
		}
	}
	for _, a := range access {
		if a.Role&^g.s.Role(r.ID, a.Principal) != 0 {
			take(a.Principal)
		}
	}
	if given = len(list); moves && old != nil {
		for a := range g.next.Access(r.ID) {
			take(a.Principal)
		}
	}
	if everyone { // the category may be much smaller
		list = append(list, g.next.categories.Get(r.Info.Category).Info.Allowed...)
	}
	return list, given
}

// inside reports whether somebody is in a room if there are no walls, and it is enabled: as a reader, or as a manager, who can
// read and set its topic, and become a member. u may be nil.
func (s *State) inside(r *Room, u *User) bool {
	if u == nil || !s.enabled(u) {
		return false
	}
	var buf [reachHint]directory.Ref
	in := s.dir.Reach(u, buf[:0])
	return (r.access.gate.open || (s.roleOf(r, u)|r.access.shared.role(in))&entering != 0) && s.categories.Get(r.Info.Category).covers(u.URI, in)
}

const entering = event.RoleMember | event.RoleManager

// across refuses to bring somebody into a room against some walls. other comes with them from the other side, or is nil.
func (g *guard) across(r *Room, u, other *User, walls wallSet) *Refusal {
	wall, own := "a wall", g.next.sidesOf(u)
	if g.Trusted {
		wall = fmt.Sprintf("wall %q", g.next.wallsIn(walls)[0].Info.Name)
	}
	why := fmt.Sprintf("%s keeps %s out, because the room belongs to the other side; a compliance officer can allow a crossing", wall, u.URI.Address())
	switch {
	case other != nil && r.access.gate.open:
		why = fmt.Sprintf("%s stands between %s and %s, and both could read an open room of this category; make it closed, or choose another category", wall, other.URI.Address(), u.URI.Address())
	case other != nil:
		why = fmt.Sprintf("%s stands between %s and %s", wall, other.URI.Address(), u.URI.Address())
	case walls.and(own.both()).any():
		why = fmt.Sprintf("%s is on both sides of %s; an administrator must take them out of one", u.URI.Address(), wall)
	case walls.and(r.stands().frozen()).any():
		why = fmt.Sprintf("%s keeps %s out, because the room is frozen until a compliance officer chooses a side", wall, u.URI.Address())
	}
	if r.Info.Direct != 0 && g.s.rooms.Get(r.ID) == nil && !g.Trusted {
		return Refuse(CodeForbidden, "cannot begin the conversation: %s", why).Breaks(RuleAcross, u.URI)
	}
	return inRoom(r.ID, CodeForbidden, "cannot save room %q: %s", r.Info.Name, why).Breaks(RuleAcross, u.URI)
}

// withAuthors is withWalls for imported messages: what somebody wrote belongs to the side that they are on now.
func (d *decider) withAuthors(out Decision) (Decision, error) {
	r, arrived := d.s.rooms.Get(out.Result.Room), arrivals{}
	for _, e := range out.Events {
		m, ok := e.Event.(*event.MessageImported)
		if !ok {
			continue
		}
		author, _ := d.s.Author(m.Author, m.PostedAt)
		own := d.s.sidesOf(d.s.dir.User(author))
		own = own.but(r.stands().exempt.or(r.stands().both()))
		if walls := d.s.wallsIn(own.against(&r.stands().sides)); len(walls) > 0 {
			return Decision{}, inRoom(r.ID, CodeForbidden, "cannot import messages of %s into room %q: it belongs to the other side of wall %q; use another room, or exempt this one",
				author.Address(), r.Info.Name, walls[0].Info.Name).Breaks(RuleAcross, author)
		}
		arrived.add(r, &own)
	}
	out.Events = append(out.Events, d.sided(d.s.claims(arrived), false)...)
	return out, nil
}

// sided returns the events of claims.
func (d *decider) sided(claims []event.Claim, chosen bool) (out []event.Draft) {
	const roomsPerEvent = 10_000
	var last *event.RoomsSided
	n := 0
	for _, c := range claims {
		for rooms := range slices.Chunk(c.Rooms, roomsPerEvent) {
			if n += len(rooms); last == nil || n > roomsPerEvent {
				last, n = &event.RoomsSided{Chosen: chosen}, len(rooms)
				out = append(out, d.draft(rooms[0], last))
			}
			last.Claims = append(last.Claims, event.Claim{Wall: c.Wall, Side: c.Side, Rooms: rooms})
			if e := &out[len(out)-1]; len(rooms) > 1 || rooms[0] != e.Room {
				e.Room = ""
			}
		}
	}
	return out
}

// uninvite drops the invitations of people whom a wall keeps out.
func (g *guard) uninvite(events []event.Draft) []event.Draft {
	return slices.DeleteFunc(events, func(e event.Draft) bool {
		v, ok := e.Event.(*event.Invited)
		if ok {
			r := g.next.rooms.Get(e.Room)
			v.Invitations = slices.DeleteFunc(v.Invitations, func(i event.Invitation) bool { return g.next.barring(r, g.next.dir.User(i.User)).any() })
		}
		return ok && len(v.Invitations) == 0
	})
}

// putOut ends the sessions of people whom a wall keeps out.
func (g *guard) putOut() (out []event.Draft) {
	for _, p := range slices.Sorted(maps.Keys(g.people)) {
		for x := range g.next.SessionsOf(p) {
			if g.next.keepsOut(g.next.rooms.Get(x.Room), g.people[p]) {
				out = append(out, g.parted(&x, event.PartKicked))
			}
		}
	}
	return out
}
