package wall

import (
	"cmp"
	"iter"
	"maps"

	"parley/log/event"
)

type category struct{ allowed, denied set[event.Principal] }

func setOf[T comparable](list []T) set[T] {
	s := set[T]{}
	for _, v := range list {
		s[v] = true
	}
	return s
}

// meets reports whether two sets have something in common.
func meets[T comparable](a, b set[T]) bool {
	if len(a) > len(b) {
		a, b = b, a
	}
	for v := range a {
		if b[v] {
			return true
		}
	}
	return false
}

// door says who is in a room if there are no walls. A room that is disabled can be enabled again, so that does not count.
type door struct {
	category *category
	open     bool
	roles    set[event.Principal] // members and managers
}

func (d door) admits(a *account) bool {
	return (d.open || meets(d.roles, a.in)) && meets(d.category.allowed, a.in) && !meets(d.category.denied, a.in)
}

// ways returns principals that contain all whom the door admits.
func (d door) ways() iter.Seq[event.Principal] {
	if d.open || d.roles[event.Everyone] {
		return maps.Keys(d.category.allowed)
	}
	return maps.Keys(d.roles)
}

type room struct {
	id      event.RoomID
	created event.Offset // tells it from a removed room that had the same id
	name    name
	door
	claims    map[event.WallID]event.Side // what the pool has recorded. By these it keeps people out
	crossings map[*account]*crossing
	sessions  set[session]

	// For the wall that is checked.
	had    event.Side // the sides that could read it, since an officer last decided
	told   bool       // that these are both is in the report
	opened bool       // a change of the room has let somebody of a side in, and it had none yet
	exempt *spell
	frozen *spell

	lastSide event.Side // that it had when somebody on no side last used it
}

// session is a device in a room, which gets what is posted there.
type session struct {
	room     *room
	who      *account
	endpoint event.Endpoint
	node     event.NodeID
}

// foldRooms follows the events of categories, rooms and sessions. label is as in directory.fold.
func (c *Check) foldRooms(e *event.Head, label event.Offset) {
	r := c.rooms[e.Room]
	switch v := e.Event.(type) {
	case *event.CategoryCreated:
		c.categories[v.Category] = &category{setOf(v.Info.Allowed), setOf(v.Info.Denied)}
	case *event.CategoryChanged:
		g := c.category(v.Category)
		*g = category{setOf(v.Info.Allowed), setOf(v.Info.Denied)}
		for _, r := range c.rooms {
			if r.category == g {
				c.review(r)
			}
		}
	case *event.RoomCreated:
		r = &room{id: e.Room, created: e.Offset, door: door{category: new(category), roles: set[event.Principal]{}}}
		c.rooms[e.Room] = r
		c.turn(string(r.id))
		c.exempt(r, e)
		c.change(r, &v.Info, v.Access, label)
	case *event.RoomChanged:
		if r != nil {
			c.change(r, &v.Info, v.Access, label)
		}
	case *event.RoomRemoved:
		if r != nil {
			c.remove(r)
		}
	case *event.UserCreated:
		c.turn(string(v.User))
	case *event.UserRenamed:
		c.turn(string(v.To))
		for r := range c.roomsOf[v.User] {
			c.give(r, v.User, false)
			c.give(r, v.To, true)
		}
	case *event.UserRemoved:
		c.dropRoles(v.User)
	case *event.GroupRemoved:
		c.dropRoles(event.GroupPrincipal(v.Group))
	case *event.Joined:
		c.seat(session{r, c.accounts[e.By], v.Endpoint, e.Node}, true)
	case *event.Parted:
		c.seat(session{r, c.accounts[e.By], v.Endpoint, e.Node}, false)
	case *event.NodeStarted, *event.NodeLost:
		for s := range c.sessions[event.NodePrincipal(e.Node)] {
			c.seat(s, false)
		}
	}
}

func (c *Check) category(id event.CategoryID) *category {
	if c.categories[id] == nil {
		c.categories[id] = new(category)
	}
	return c.categories[id]
}

func (c *Check) change(r *room, info *event.RoomInfo, access []event.Access, label event.Offset) {
	was, given := r.door, set[event.Principal]{}
	if c.wall != nil && len(access) > 0 {
		was.roles = maps.Clone(r.roles)
	}
	r.name, r.category, r.open = name{info.Name, label}, c.category(info.Category), info.Privacy == event.PrivacyOpen
	c.roomsOf.put(event.Everyone, r, r.open || r.roles[event.Everyone])
	for _, x := range access {
		in := x.Role&(event.RoleMember|event.RoleManager) != 0
		if in && !r.roles[x.Principal] {
			given[x.Principal] = true
		}
		c.give(r, x.Principal, in)
	}
	if r.category != was.category || r.open && !was.open {
		c.widened(r, was, r.ways())
	} else if len(given) > 0 {
		c.widened(r, was, maps.Keys(given))
	}
}

func (c *Check) give(r *room, p event.Principal, in bool) {
	if r.roles[p] = true; !in {
		delete(r.roles, p)
	}
	c.roomsOf.put(p, r, in || p == event.Everyone && r.open)
}

func (c *Check) dropRoles(p event.Principal) {
	for r := range c.roomsOf[p] {
		c.give(r, p, false)
	}
}

func (c *Check) remove(r *room) {
	for p := range r.roles {
		c.give(r, p, false)
	}
	c.roomsOf.put(event.Everyone, r, false)
	for _, x := range r.crossings {
		c.endCrossing(x, "the room was removed")
	}
	c.end(&r.exempt, "the room was removed")
	c.end(&r.frozen, "the room was removed")
	for _, w := range c.walls {
		delete(w.exempt, r.id)
	}
	if c.exam != nil {
		c.exam.removedRooms[r.id] = r
	}
	delete(c.rooms, r.id)
	delete(c.unsure, r)
	delete(c.unseated, r)
}

func (c *Check) seat(s session, there bool) {
	if s.room == nil || s.who == nil {
		return
	}
	if !there && !s.room.sessions[s] && c.past != nil {
		c.UnlistedPart = cmp.Or(c.UnlistedPart, c.last)
	}
	if !there && s.room.sessions[s] { // it has got what was posted, even if it began before the period
		c.noteUse(s.who, s.room, false)
	}
	c.sessions.put(event.NodePrincipal(s.node), s, there)
	for _, all := range []*set[session]{&s.room.sessions, &s.who.sessions} {
		if *all == nil {
			*all = set[session]{}
		}
		if (*all)[s] = true; !there {
			delete(*all, s)
		}
	}
}
