package chat

import (
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"parley/log/event"
	"parley/log/wire"
)

// Limits of crossings.
const (
	MaxCrossings    = 5000 // of a pool, with those that wait
	MaxCrossingDays = 366
)

// Crossing lets one person into one room through some walls, for a time (rule W5). It has no effect until it is approved.
//
//wiregen:method code
type Crossing struct {
	Room       event.RoomID    `wire:"1"`
	User       event.Principal `wire:"2"`
	Walls      []event.WallID  `wire:"3"` // that kept the person out when it was asked for; later ones still do
	Until      event.Time      `wire:"4"`
	Reason     string          `wire:"5"`
	AskedBy    event.Principal `wire:"6"`
	AskedAt    event.Time      `wire:"7"`
	ApprovedBy event.Principal `wire:"8"` // empty: it waits
	ApprovedAt event.Time      `wire:"9"`
	Revision   event.Offset    `wire:"10"` // of the application
	gaveRole   bool            `wire:"11"`
}

// crossers are the crossings into one room, oldest first.
type crossers struct {
	room event.RoomID `wire:"1"`
	list []Crossing   `wire:"2"`
}

// AskCrossing applies for a crossing.
type AskCrossing struct {
	Room   event.RoomID    `wire:"1"`
	User   event.Principal `wire:"2"`
	Until  event.Time      `wire:"3"`
	Reason string          `wire:"4"`
}

// ApproveCrossing approves the application with this Revision, or with 0 the one that waits.
type ApproveCrossing struct {
	Room     event.RoomID    `wire:"1"`
	User     event.Principal `wire:"2"`
	Revision event.Offset    `wire:"3"`
}

// EndCrossing ends a crossing before its time, or withdraws or declines the application.
type EndCrossing struct {
	Room event.RoomID    `wire:"1"`
	User event.Principal `wire:"2"`
}

// EndCrossings ends the crossings whose time is over, in a pool in which nothing else happens: every decision does that first.
type EndCrossings struct{}

func (*EndCrossings) Code(*wire.Coder) {}

func (d *decider) endCrossings(*EndCrossings) (Decision, error) { return Decision{}, nil }

func (d *decider) askCrossing(c *AskCrossing) (Decision, error) {
	r, u, reason := d.s.rooms.Get(c.Room), d.s.dir.User(c.User), strings.TrimSpace(c.Reason)
	if r == nil {
		return Decision{}, inRoom(c.Room, CodeNotFound, "cannot apply for the crossing: there is no room %s", c.Room)
	}
	refuse := func(code Code, format string, args ...any) (Decision, error) {
		return Decision{}, inRoom(r.ID, code, "cannot let %s into room %q: %s", c.User.Address(), r.Info.Name, fmt.Sprintf(format, args...)).Breaks(RuleCrossing, c.User)
	}
	if err := checkLine("the reason", reason, MaxDescriptionBytes); err != nil {
		return Decision{}, err
	}
	switch has := d.s.crossing(c.Room, c.User); {
	case u == nil || !d.s.enabled(u):
		return refuse(CodeNotFound, "there is no such user who can chat")
	case reason == "":
		return refuse(CodeInvalid, "a crossing needs a reason")
	case c.Until <= d.env.At || c.Until > d.env.At+event.Time(MaxCrossingDays*24*time.Hour):
		return refuse(CodeInvalid, "a crossing needs an end within the next %d days", MaxCrossingDays)
	case has != nil:
		return refuse(CodeConflict, "%s has applied for that already, until %s; end that crossing first", has.AskedBy.Address(), toSecond(has.Until))
	case r.stands().frozen().any():
		return refuse(CodeConflict, "the room is frozen; choose a side for it first")
	case !d.s.barring(r, u).any():
		return refuse(CodeConflict, "no wall keeps them out; make them a member")
	case count(d.s.Crossings()) >= MaxCrossings:
		return refuse(CodeTooLarge, "the pool has %d crossings, which is the maximum", MaxCrossings)
	}
	if _, err := d.letIn(r, u); err != nil { // so that the approver does not meet it
		return Decision{}, err
	}
	asked := &event.CrossingAsked{User: u.URI, Until: c.Until, Reason: reason}
	for _, w := range d.s.wallsIn(d.s.barring(r, u)) {
		asked.Walls = append(asked.Walls, w.ID)
	}
	return d.one(r.ID, asked, Result{Room: r.ID})
}

// letIn makes somebody a member who could not enter a room even without walls.
func (d *decider) letIn(r *Room, u *User) (Decision, error) {
	if d.s.rightsBy(d.s.dir, r, u).Join {
		return Decision{}, nil
	}
	return d.changeRoom(&ChangeRoom{ID: r.ID, Info: r.Info, Access: []event.Access{{Principal: u.URI, Role: d.s.Role(r.ID, u.URI) | event.RoleMember}}})
}

func (d *decider) noCrossing(room event.RoomID, user event.Principal) *Refusal {
	name := string(room)
	if r := d.s.rooms.Get(room); r != nil {
		name = r.Info.Name
	}
	return inRoom(room, CodeNotFound, "there is no crossing of %s into room %q; it may have ended", user.Address(), name).Breaks(RuleCrossing, user)
}

func (d *decider) approveCrossing(c *ApproveCrossing) (Decision, error) {
	x := d.s.crossing(c.Room, c.User)
	if x == nil {
		return Decision{}, d.noCrossing(c.Room, c.User)
	}
	r := d.s.rooms.Get(x.Room)
	refuse := func(code Code, why string) (Decision, error) {
		return Decision{}, inRoom(r.ID, code, "%s cannot approve the crossing of %s into room %q: %s", d.By.Address(), x.User.Address(), r.Info.Name, why).Breaks(RuleCrossing, d.By)
	}
	switch {
	case x.ApprovedBy != "":
		return refuse(CodeConflict, x.ApprovedBy.Address()+" has approved it already")
	case c.Revision != 0 && c.Revision != x.Revision:
		return refuse(CodeConflict, "the application that you have read was withdrawn, and this is another one")
	case !d.s.AnotherPerson(x.AskedBy, x.AskedAt, d.By, d.env.At):
		return refuse(CodeForbidden, x.AskedBy.Address()+" has applied for it, so another administrator must")
	case !d.s.AnotherPerson(x.User, d.env.At, d.By, d.env.At):
		return refuse(CodeForbidden, "nobody approves their own crossing")
	}
	out, err := d.letIn(r, d.s.dir.User(x.User))
	if err != nil {
		return Decision{}, err
	}
	gives := len(out.Events) > 0 && d.s.Role(r.ID, x.User)&event.RoleMember == 0
	out.Events = slices.Insert(out.Events, 0, d.draft(r.ID, &event.CrossingApproved{User: x.User, GivesRole: gives}))
	out.Result.Room = r.ID
	return out, nil
}

func (d *decider) endCrossing(c *EndCrossing) (Decision, error) {
	x := d.s.crossing(c.Room, c.User)
	if x == nil {
		return Decision{}, d.noCrossing(c.Room, c.User)
	}
	out, err := d.one(x.Room, &event.CrossingEnded{User: x.User, Expired: x.Until <= d.env.At}, Result{Room: x.Room})
	if r, role := d.s.rooms.Get(x.Room), d.s.Role(x.Room, x.User); x.gaveRole && role&event.RoleMember != 0 {
		role &= event.RoleManager
		out.Events = append(out.Events, d.draft(r.ID, &event.RoomChanged{Info: r.Info, Access: []event.Access{{Principal: x.User, Role: role}}}))
		out.Events = d.kick(out.Events, r.ID, &r.Info, d.s.categories.Get(r.Info.Category), map[event.Principal]event.Role{x.User: role})
	}
	return out, err
}

// CrossingsDue reports whether the time of a crossing is over.
func (s *State) CrossingsDue(now event.Time) bool {
	return s.crossingEnds != 0 && s.crossingEnds <= now
}

// decideInTime is decide after the crossings whose time is over have ended, so that none is used a moment too long. The pool ends
// them, not the caller.
func decideInTime(s *State, r Request, env Env) (Decision, error) {
	if !s.CrossingsDue(env.At) {
		return decide(s, r, env)
	}
	pool := &decider{s: s.Clone(), env: env, Origin: Origin{By: event.Principal(s.head.poolURI), Node: r.Node}.AsPool()}
	var ends []event.Draft
	for x := range s.Crossings() {
		if x.Until > env.At {
			continue
		}
		c := &EndCrossing{Room: x.Room, User: x.User}
		end, err := pool.endCrossing(c)
		if err == nil {
			end, err = pool.withWalls(end, c)
		}
		if err == nil {
			err = pool.s.FoldDrafts(end.Events, env.At)
		}
		if err != nil {
			return Decision{}, err
		}
		ends = append(ends, end.Events...)
	}
	out, err := decide(pool.s, r, env)
	if err == nil && !out.Result.Duplicate {
		out.Events = append(ends, out.Events...)
	}
	return out, err
}

func (s *State) foldCrossing(e *event.Envelope, save Saver) error {
	switch v := e.Event.(type) {
	case *event.CrossingAsked:
		if s.rooms.Get(e.Room) == nil || s.dir.User(v.User) == nil || s.crossing(e.Room, v.User) != nil {
			return contradiction("room %s or user %s is missing, or they have a crossing already", e.Room, v.User)
		}
		s.swapCrossing(save, e.Room, v.User, &Crossing{Room: e.Room, User: v.User, Walls: v.Walls, Until: v.Until, Reason: v.Reason, AskedBy: e.By, AskedAt: e.At, Revision: e.Offset})
	case *event.CrossingApproved:
		x, ok := s.Crossing(e.Room, v.User)
		if !ok {
			return contradiction("%s has no crossing into room %s", v.User, e.Room)
		}
		x.ApprovedBy, x.ApprovedAt, x.gaveRole = e.By, e.At, v.GivesRole
		s.swapCrossing(save, e.Room, v.User, &x)
	case *event.CrossingEnded:
		if s.crossing(e.Room, v.User) == nil {
			return contradiction("%s has no crossing into room %s", v.User, e.Room)
		}
		s.swapCrossing(save, e.Room, v.User, nil)
	}
	return nil
}

// swapCrossing replaces the crossing of a person into a room, if there is one. x may be nil.
func (s *State) swapCrossing(save Saver, room event.RoomID, user event.Principal, x *Crossing) {
	old, _ := s.crossings.Value(room)
	list := slices.DeleteFunc(slices.Clone(old.list), func(y Crossing) bool { return y.User == user })
	if x != nil {
		list = append(list, *x)
	}
	if len(list) > 0 {
		s.crossings.Put(save, &crossers{room, list})
	} else {
		s.crossings.Remove(save, room)
	}
	s.timeCrossings()
}

// moveCrossings follows an account to its new address, or drops its crossings if that is empty.
func (s *State) moveCrossings(save Saver, from, to event.Principal) {
	var own []Crossing
	for x := range s.Crossings() {
		if x.User == from {
			own = append(own, x)
		}
	}
	for _, x := range own {
		if x.User = to; to == "" {
			s.swapCrossing(save, x.Room, from, nil)
		} else {
			s.swapCrossing(save, x.Room, from, &x)
		}
	}
}

// dropCrossings forgets the crossings into a room.
func (s *State) dropCrossings(save Saver, room event.RoomID) {
	if s.crossings.Get(room) != nil {
		s.crossings.Remove(save, room)
		s.timeCrossings()
	}
}

// timeCrossings finds the next end of a crossing.
func (s *State) timeCrossings() {
	s.crossingEnds = 0
	for x := range s.Crossings() {
		if s.crossingEnds == 0 || x.Until < s.crossingEnds {
			s.crossingEnds = x.Until
		}
	}
}

func (s *State) crossing(room event.RoomID, user event.Principal) *Crossing {
	if s.crossingEnds == 0 {
		return nil
	}
	if all := s.crossings.Get(room); all != nil {
		for i := range all.list {
			if all.list[i].User == user {
				return &all.list[i]
			}
		}
	}
	return nil
}

// crossed returns the walls that a crossing lifts for a person in a room.
func (s *State) crossed(room event.RoomID, user event.Principal) (walls wallSet) {
	if x := s.crossing(room, user); x != nil && x.ApprovedBy != "" {
		for _, id := range x.Walls {
			if w := s.walls.Get(id); w != nil && w.SetAt <= x.AskedAt { // not a later wall with the id of a removed one
				walls.put(w.slot, true)
			}
		}
	}
	return walls
}

// Crossing returns the crossing of a user into a room, approved or not.
func (s *State) Crossing(room event.RoomID, user event.Principal) (Crossing, bool) {
	if x := s.crossing(room, user); x != nil {
		return *x, true
	}
	return Crossing{}, false
}

// Crossings returns the crossings that have not ended, by room.
func (s *State) Crossings() iter.Seq[Crossing] {
	return func(yield func(Crossing) bool) {
		s.crossings.Scan(func(all *crossers) bool {
			return !slices.ContainsFunc(all.list, func(x Crossing) bool { return !yield(x) })
		})
	}
}
