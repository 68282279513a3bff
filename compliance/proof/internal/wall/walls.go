package wall

import (
	"math"
	"slices"

	"parley/log/event"
)

// barrier is a wall. The others matter because those whom they keep out of a room do not give it a side.
type barrier struct {
	id     event.WallID
	of     [2]event.Principal
	exempt set[event.RoomID]
}

func (w *barrier) sideOf(in set[event.Principal]) (side event.Side) {
	for i, p := range w.of {
		if in[p] {
			side |= sides[i]
		}
	}
	return side
}

// deed says who did something, and when.
type deed struct {
	by event.Principal
	at event.Time
}

// spell is a time in which a room is exempt or frozen, or in which somebody has crossed into it.
type spell struct {
	room  *room
	began deed
	ended event.Time // 0: it lasts
	how   string
}

func (c *Check) end(s **spell, how string) {
	if *s != nil {
		(*s).ended, (*s).how = c.at, how
	}
	*s = nil
}

// crossing is an application, and a spell from its approval on.
type crossing struct {
	spell
	who     *account
	address event.Principal // at the approval
	side    event.Side      // then
	walls   []event.WallID
	until   event.Time
	asked   deed
	asker   *account // nil: an administrator without an account
}

func (x *crossing) inForce() bool { return x.began.at != 0 }

// claim is what the pool has recorded about a room, for the wall that is checked.
type claim struct {
	room   *room
	side   event.Side
	chosen bool
	by     event.Principal
}

// foldWalls follows the events of walls and crossings. It sees each event before the directory and the rooms do.
func (c *Check) foldWalls(e *event.Head, label event.Offset) {
	switch v := e.Event.(type) {
	case *event.WallSet:
		c.setWall(e, v, label)
	case *event.WallRemoved:
		c.removeWall(e, v.Wall)
	case *event.RoomsSided:
		for _, x := range v.Claims {
			for _, id := range x.Rooms {
				r := c.rooms[id]
				if r == nil {
					continue
				}
				if c.review(r); x.Wall == c.id && c.wall != nil {
					c.claimed = append(c.claimed, claim{r, x.Side, v.Chosen, e.By})
				} else {
					r.claim(x.Wall, x.Side)
				}
			}
		}
	case *event.CrossingAsked:
		c.ask(e, v)
	case *event.CrossingApproved:
		c.approve(e, v.User)
	case *event.CrossingEnded:
		if r := c.rooms[e.Room]; r != nil {
			c.endCrossing(r.crossings[c.accounts[v.User]], "ended by "+string(e.By))
		}
	case *event.UserRenamed:
		for _, w := range c.walls {
			if i := slices.Index(w.of[:], v.User); i >= 0 {
				w.of[i] = v.To
			}
		}
	case *event.UserRemoved:
		for x := range c.crossings {
			if x.who.address == v.User {
				c.endCrossing(x, "the account was removed")
			}
		}
	}
}

func (r *room) claim(wall event.WallID, side event.Side) {
	if r.claims == nil {
		r.claims = map[event.WallID]event.Side{}
	}
	r.claims[wall] = side
}

func (c *Check) setWall(e *event.Head, v *event.WallSet, label event.Offset) {
	w := c.walls[v.Wall]
	if w == nil {
		w = &barrier{id: v.Wall, of: [2]event.Principal{v.Info.A, v.Info.B}}
		if c.walls[v.Wall] = w; v.Wall == c.id {
			c.wall, c.touched = w, set[*account]{}
			c.touch(w.of[0])
			c.touch(w.of[1])
			c.refresh()
			c.set, c.SetBy = deed{e.By, e.At}, e.Offset
		}
	}
	if w.exempt = setOf(v.Info.Exempt); w == c.wall {
		if c.name = (name{v.Info.Name, label}); w.of != [2]event.Principal{v.Info.A, v.Info.B} {
			c.breach(nil, "the %s got other sides", c.noun())
		}
	}
	for _, r := range c.rooms {
		c.review(r)
		c.exempt(r, e)
	}
}

// exempt begins or ends the exemption of a room. Both sides could read it meanwhile.
func (c *Check) exempt(r *room, e *event.Head) {
	switch is := c.wall != nil && c.wall.exempt[r.id]; {
	case is && r.exempt == nil:
		c.end(&r.frozen, "made exempt by "+string(e.By))
		r.exempt = &spell{room: r, began: deed{e.By, e.At}}
		c.exemptions = append(c.exemptions, r.exempt)
	case !is && r.exempt != nil:
		c.end(&r.exempt, "ended by "+string(e.By))
		delete(r.claims, c.id)
		r.had, r.told = event.SideBoth, false
		c.turn(string(r.id))
	}
}

func (c *Check) removeWall(e *event.Head, id event.WallID) {
	if id == c.id && c.wall != nil {
		c.removed, c.over = deed{e.By, e.At}, true
		return
	}
	delete(c.walls, id)
	for x := range c.crossings {
		// The list is that of an event, which other readers of the log share.
		x.walls = slices.DeleteFunc(slices.Clone(x.walls), func(w event.WallID) bool { return w == id })
	}
	for _, r := range c.rooms {
		delete(r.claims, id)
		c.review(r)
	}
}

// record takes what the pool has recorded about a room if the rules allow it. Otherwise the room keeps the side that it had.
func (c *Check) record(x claim) {
	r := x.room
	c.turn(string(r.id))
	switch has := r.claims[c.id]; {
	case has == x.side || r.exempt != nil:
	case has == event.SideBoth && x.chosen && slices.Contains(sides[:], x.side):
		c.end(&r.frozen, "given to "+sideName(x.side)+" by "+string(x.by))
		r.claim(c.id, x.side)
		r.had, r.told = x.side, false
	case has != 0:
		c.mixed(r, "%s, and was recorded as %s", whose(r, c.id), claimName(x.side))
	case r.had&^x.side != 0:
		c.mixed(r, "it was recorded as %s, but %s could read it", claimName(x.side), sideName(r.had))
		r.claim(c.id, x.side)
	case x.side == event.SideBoth:
		r.frozen = &spell{room: r, began: deed{at: c.at}}
		c.frozen = append(c.frozen, r.frozen)
		fallthrough
	default:
		r.claim(c.id, x.side)
		r.had = x.side
	}
}

func (c *Check) ask(e *event.Head, v *event.CrossingAsked) {
	r, a := c.rooms[e.Room], c.accounts[v.User]
	if r == nil || a == nil {
		return
	}
	if c.endCrossing(r.crossings[a], "asked for anew by "+string(e.By)); r.crossings == nil {
		r.crossings = map[*account]*crossing{}
	}
	x := &crossing{spell: spell{room: r}, who: a, walls: v.Walls, until: v.Until, asked: deed{e.By, e.At}, asker: c.accounts[e.By]}
	r.crossings[a], c.crossings[x], c.nextEnd = x, true, min(c.nextEnd, x.until)
}

// approve puts a crossing in force if it was asked for, and somebody else approves it.
func (c *Check) approve(e *event.Head, user event.Principal) {
	r, a, approver := c.rooms[e.Room], c.accounts[user], c.accounts[e.By]
	if r == nil || a == nil {
		return
	}
	x, wrong := r.crossings[a], ""
	switch {
	case x == nil || x.until <= e.At:
		wrong = "nobody had asked for it, or its end had passed"
	case x.inForce():
		return
	case approver == a:
		wrong = "that is the person who crosses"
	case x.asker == approver && (approver != nil || x.asked.by == e.By):
		wrong = "that is its applicant"
	}
	ours := c.wall != nil && (x == nil && a.side != 0 || x != nil && slices.Contains(x.walls, c.id))
	if wrong == "" {
		x.began, x.address, x.side = deed{e.By, e.At}, user, a.side
		if c.review(r); ours {
			c.crossed = append(c.crossed, x)
		}
	} else if ours {
		c.breach(r, "a crossing of %s was approved by %s, but %s", who(a), e.By, wrong)
	}
}

func (c *Check) endCrossing(x *crossing, how string) {
	if x == nil {
		return
	}
	x.ended, x.how = min(c.at, x.until), how
	delete(x.room.crossings, x.who)
	delete(c.crossings, x)
	c.review(x.room)
}

// expire ends the crossings whose time is over, whether or not the pool does.
func (c *Check) expire() {
	if c.at < c.nextEnd {
		return
	}
	c.nextEnd = math.MaxInt64
	for x := range c.crossings {
		if x.until <= c.at {
			c.endCrossing(x, "expired")
		} else {
			c.nextEnd = min(c.nextEnd, x.until)
		}
	}
}
