package walls

import (
	"fmt"
	"maps"
	"slices"

	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/internal/barriers"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/rules/rooms"
	"parley/projections/chat/internal/state"
	"parley/projections/chat/roles"
)

// WithWalls adds to a decision what follows from the information barriers, or refuses it. People whom a barrier now
// keeps out leave (W1). It goes by the events, so it holds for every command.
//
// Rule W2: A room that belongs to no side is given to the first side whose people get access to it, unless another
// barrier keeps those people out (event `rooms_sided`). A room with people of both sides is frozen: neither side can
// use it. Only a frozen room can be given to a side by hand.
func (d Decider) WithWalls(out rules.Decision, c rules.Command) (rules.Decision, error) {
	if _, sets := c.(*SetWall); !sets && d.State.Sides == nil || len(out.Events) == 0 {
		return out, nil
	}
	if _, imports := c.(*rooms.ImportMessages); imports {
		return d.withAuthors(out)
	}
	if !slices.ContainsFunc(out.Events, func(e event.Draft) bool { return movesPeople(e.Event) }) {
		return out, nil
	}
	next := d.State.Clone()
	if err := next.FoldDrafts(out.Events, d.Env.At); err != nil || next.Sides == nil {
		return out, err
	}
	if err := d.staysOnSides(next); err != nil {
		return rules.Decision{}, err
	}
	g := &guard{Decider: d, next: next, arrived: arrivals{}, people: map[event.Principal]*state.User{}}
	for _, e := range out.Events {
		if err := g.follow(&e, c); err != nil {
			return rules.Decision{Attempt: g.attempt}, err
		}
	}
	arrive(next, g.arrived, g.people)
	sided := d.sided(claims(next, g.arrived), false)
	if err := next.FoldDrafts(sided, d.Env.At); err != nil {
		return rules.Decision{}, err
	}
	out.Events = slices.Concat(g.uninvite(out.Events), sided, g.putOut())
	return out, nil
}

// staysOnSides refuses to take the caller's own account off a side, unless the caller may change walls. Else a user
// administrator could step out, read what the wall withholds, and step back in.
func (d Decider) staysOnSides(next *state.State) error {
	if !rules.LacksRight(&d.Origin, roles.WallChange) {
		return nil
	}
	was, is := d.State.SidesOf(d.State.Dir.User(d.By)), next.SidesOf(next.Dir.User(d.By))
	if left := was.A.But(is.A).Or(was.B.But(is.B)); !left.Any() {
		return nil
	}
	const text = "nothing was changed: %s may not take their own account off a side of an information barrier; " +
		"ask another administrator"
	return refusal.Refuse(refusal.CodeForbidden, text, d.By).Breaks(state.RuleRole, d.By)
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
	Decider
	next    *state.State
	arrived arrivals
	people  map[event.Principal]*state.User // of next, and on a side: they may have come into any room, or be kept out of it

	attempt []event.Draft // records the refusal of a user
}

// follow notes whom an event concerns.
func (g *guard) follow(e *event.Draft, c rules.Command) error {
	switch v := e.Event.(type) {
	case *event.RoomCreated:
		return g.bring(e.Room, v.Access)
	case *event.RoomChanged:
		return g.bring(e.Room, v.Access)
	case *event.CategoryChanged:
		old := g.State.CategoryTable.Get(v.Category)
		g.note(state.Without(v.Info.Allowed, state.Sorted(old.Info.Allowed))...)
		g.note(state.Without(old.Info.Denied, state.Sorted(v.Info.Denied))...)
	case *event.PolicySet, *event.PolicyRemoved, *event.PoolPlaced:
		g.noteMoved(g.next, state.Everyone)
	case *event.PolicyGranted:
		g.noteMoved(g.next, v.Grantees()...)
	case *event.UserCreated:
		g.note(v.User)
	case *event.UserRenamed:
		g.note(v.To)
	case *event.UserChanged:
		g.noteMoved(g.next, v.User)
	case *event.GroupChanged: // a new group matters only when it comes into another
		g.noteMoved(g.next, v.Added...)
		g.noteMoved(g.State, v.Removed...)
	case *event.GroupRemoved:
		g.noteMoved(g.State, event.GroupPrincipal(v.Group))
	case *event.UnitChanged:
		g.noteMoved(g.next, event.UnitPrincipal(v.Unit))
	case *event.WallSet:
		g.note(v.Info.A, v.Info.B)
		if set, ok := c.(*SetWall); ok && g.State.WallTable.Get(v.Wall) == nil {
			g.recall(g.next.WallTable.Get(v.Wall), set.Past)
		}
	case *event.WallRemoved: // those whom it kept out now count for the other walls
		g.note(g.State.WallTable.Get(v.Wall).Info.A, g.State.WallTable.Get(v.Wall).Info.B)
	case *event.RoomsSided:
		if w := g.next.WallTable.Get(v.Claims[0].Wall); v.Chosen {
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
		for u := range g.next.Dir.UsersIn(p) {
			g.noteUser(u)
		}
	}
}

func (g *guard) noteUser(u *state.User) {
	if own := g.next.SidesOf(u); own.Any() {
		g.people[u.URI] = new(*u) // a copy, so that the accounts without a side can be on the stack
	}
}

// noteMoved notes those accounts that these principals have in a state which are enabled or placed differently after the decision.
func (g *guard) noteMoved(s *state.State, list ...event.Principal) {
	var was, now [state.ReachHint]directory.Ref
	for _, p := range list {
		for u := range s.Dir.UsersIn(p) {
			old, u := g.State.Dir.User(u.URI), g.next.Dir.User(u.URI)
			if old != nil && u != nil && (g.State.IsEnabled(old) != g.next.IsEnabled(u) ||
				!slices.Equal(g.State.Dir.Reach(old, was[:0]), g.next.Dir.Reach(u, now[:0]))) {
				g.noteUser(u)
			}
		}
	}
}

// recall counts the rooms in which the sides of a new wall have written.
func (g *guard) recall(w *state.Wall, past []event.Claim) {
	for _, c := range past {
		var own barriers.Sides
		own.Put(state.SlotOf(w), c.Side)
		for _, id := range c.Rooms {
			if r := g.next.RoomTable.Get(id); r != nil && !state.StandingOf(r).Exempt.Has(state.SlotOf(w)) {
				g.arrived.add(r, &own)
			}
		}
	}
}

// bring checks the new roles of a room.
//
// Rule W3: A change of a room, or an import of messages, is refused if it adds somebody whom a barrier keeps out. A
// change of a room is also refused if it adds people of both sides. An added group may contain people who are on both
// sides, or who already had a role in the room. The barrier still keeps these people out.
func (g *guard) bring(id event.RoomID, access []event.Access) error {
	old, r := g.State.RoomTable.Get(id), g.next.RoomTable.Get(id)
	var came barriers.Sides
	var first [state.MaxWalls]*state.User // to come for each wall
	ways, given := g.ways(old, r, access)
	for i, p := range ways {
		for u := range g.next.Dir.UsersIn(p) {
			own := g.next.SidesOf(u)
			if own = g.next.BindingSides(r, u.URI, &own); state.StandingOf(r).Admits(&own) || !inside(g.next, r, u) {
				continue
			}
			// A group may have people who are kept out already: that must not stop all others.
			if named := i < given && p == u.URI; !named &&
				(own.Both().Any() || old != nil && inside(g.State, old, g.State.Dir.User(u.URI))) {
				continue
			}
			if barring := state.StandingOf(r).Barring(&own); barring.Any() {
				return g.across(r, u, nil, barring)
			}
			for slot := range own.Against(&came).Slots() {
				return g.across(r, u, first[slot], own.Against(&came))
			}
			for slot := range own.A.Or(own.B).Slots() {
				if first[slot] == nil {
					first[slot] = new(*u)
				}
			}
			came.Add(&own)
		}
	}
	g.arrived.add(r, &came)
	return nil
}

// ways returns principals that contain all who come into a room by a change, and how many of them, at the start, are given a role.
// old is nil for a new room.
func (g *guard) ways(old, r *state.Room, access []event.Access) (list []event.Principal, given int) {
	moves := old == nil || old.Info.Category != r.Info.Category
	everyone := state.AccessOf(r).Gate.Open && (moves || !state.AccessOf(old).Gate.Open)
	take := func(p event.Principal) {
		if everyone = everyone || p == state.Everyone; p != state.Everyone {
			list = append(list, p)
		}
	}
	for _, a := range access {
		if a.Role&^g.State.Role(r.ID, a.Principal) != 0 {
			take(a.Principal)
		}
	}
	if given = len(list); moves && old != nil {
		for a := range g.next.Access(r.ID) {
			take(a.Principal)
		}
	}
	if everyone { // the category may be much smaller
		list = append(list, g.next.CategoryTable.Get(r.Info.Category).Info.Allowed...)
	}
	return list, given
}

// inside reports whether somebody is in a room if there are no walls, and it is enabled: as a reader, or as a manager, who can
// read and set its topic, and become a member. u may be nil.
func inside(s *state.State, r *state.Room, u *state.User) bool {
	if u == nil || !s.IsEnabled(u) {
		return false
	}
	var buf [state.ReachHint]directory.Ref
	in := s.Dir.Reach(u, buf[:0])
	return (state.AccessOf(r).Gate.Open || (s.RoleOf(r, u)|state.AccessOf(r).Shared.Role(in))&entering != 0) &&
		s.CategoryTable.Get(r.Info.Category).Covers(u.URI, in)
}

const entering = event.RoleMember | event.RoleManager

// across refuses to bring somebody into a room against some walls. other comes with them from the other side, or is nil.
func (g *guard) across(r *state.Room, u, other *state.User, walls barriers.Set) *refusal.Refusal {
	g.noteAttempt(r, walls, u, other)
	wall, own := "an information barrier", g.next.SidesOf(u)
	if g.Trusted {
		wall = fmt.Sprintf("information barrier %q", g.next.WallsIn(walls)[0].Info.Name)
	}
	why := fmt.Sprintf("%s keeps %s out, because the room belongs to the other side; a compliance officer can allow a crossing", wall, u.URI.Address())
	switch {
	case other != nil && state.AccessOf(r).Gate.Open:
		why = fmt.Sprintf("%s stands between %s and %s, and both could read an open room of this category; make it closed, or choose another category", wall, other.URI.Address(), u.URI.Address())
	case other != nil:
		why = fmt.Sprintf("%s stands between %s and %s", wall, other.URI.Address(), u.URI.Address())
	case walls.And(own.Both()).Any():
		why = fmt.Sprintf("%s is on both sides of %s; an administrator must take them out of one", u.URI.Address(), wall)
	case walls.And(state.StandingOf(r).Frozen()).Any():
		why = fmt.Sprintf("%s keeps %s out, because the room is frozen until a compliance officer chooses a side", wall, u.URI.Address())
	}
	if r.Info.Direct != 0 && g.State.RoomTable.Get(r.ID) == nil && !g.Trusted {
		return refusal.Refuse(refusal.CodeForbidden, "cannot begin the conversation: %s", why).Breaks(state.RuleAcross, u.URI)
	}
	return refusal.InRoom(r.ID, refusal.CodeForbidden, "cannot save room %q: %s", r.Info.Name, why).Breaks(state.RuleAcross, u.URI)
}

// withAuthors is WithWalls for imported messages: what somebody wrote belongs to the side that they are on now.
func (d Decider) withAuthors(out rules.Decision) (rules.Decision, error) {
	r, arrived := d.State.RoomTable.Get(out.Result.Room), arrivals{}
	for _, e := range out.Events {
		m, ok := e.Event.(*event.MessageImported)
		if !ok {
			continue
		}
		author, _ := d.State.Author(m.Author, m.PostedAt)
		own := d.State.SidesOf(d.State.Dir.User(author))
		own = own.But(state.StandingOf(r).Exempt.Or(state.StandingOf(r).Both()))
		if walls := d.State.WallsIn(own.Against(&state.StandingOf(r).Sides)); len(walls) > 0 {
			return rules.Decision{}, refusal.InRoom(r.ID, refusal.CodeForbidden,
				"cannot import messages of %s into room %q: it belongs to the other side of information barrier %q; "+
					"use another room, or exempt this one",
				author.Address(), r.Info.Name, walls[0].Info.Name).Breaks(state.RuleAcross, author)
		}
		arrived.add(r, &own)
	}
	out.Events = append(out.Events, d.sided(claims(d.State, arrived), false)...)
	return out, nil
}

// sided returns the events of claims.
func (d Decider) sided(claims []event.Claim, chosen bool) (out []event.Draft) {
	const roomsPerEvent = 10_000
	var last *event.RoomsSided
	n := 0
	for _, c := range claims {
		for rooms := range slices.Chunk(c.Rooms, roomsPerEvent) {
			if n += len(rooms); last == nil || n > roomsPerEvent {
				last, n = &event.RoomsSided{Chosen: chosen}, len(rooms)
				out = append(out, d.Draft(rooms[0], last))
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
			r := g.next.RoomTable.Get(e.Room)
			v.Invitations = slices.DeleteFunc(v.Invitations,
				func(i event.Invitation) bool { return g.next.WallsBarring(r, g.next.Dir.User(i.User)).Any() })
		}
		return ok && len(v.Invitations) == 0
	})
}

// putOut ends the sessions of people whom a wall keeps out.
func (g *guard) putOut() (out []event.Draft) {
	for _, p := range slices.Sorted(maps.Keys(g.people)) {
		for x := range g.next.SessionsOf(p) {
			if g.next.KeepsOut(g.next.RoomTable.Get(x.Room), g.people[p]) {
				out = append(out, g.Parted(&x, event.PartKicked))
			}
		}
	}
	return out
}
