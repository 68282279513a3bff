package chat

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"

	"parley/log/event"
	"parley/log/wire"
)

// A wall keeps two sides apart (docs/walls.md). This file has the walls themselves. wallsides.go has what they allow, wallguard.go
// what follows from them in a decision, and crossings.go the exceptions for one person.

// The rules of walls.
const (
	RuleWall     = "W1" // people of a side have only the rooms of that side
	RuleFrozen   = "W2" // a room takes the side of its people, and is frozen if it has both
	RuleAcross   = "W3" // nobody is brought into a room of the other side
	RuleSides    = "W4" // a wall has two sides that have nobody in common
	RuleCrossing = "W5"
)

// Limits of walls.
const (
	MaxWalls  = 256
	MaxExempt = 10_000 // rooms of one wall
)

// Wall is a wall with its fields.
//
//wiregen:method code
type Wall struct {
	ID       event.WallID    `wire:"1"`
	Info     event.WallInfo  `wire:"2"`
	Revision event.Offset    `wire:"3"`
	SetBy    event.Principal `wire:"4"` // who put it up
	SetAt    event.Time      `wire:"5"`
	slot     uint16          `wire:"6"` // its place in a wallSet
}

// SetWall puts up a wall, or replaces the exemptions of the one with this ID. An empty ID gets a new one. Revision 0 skips the check
// for a concurrent change.
type SetWall struct {
	ID       event.WallID   `wire:"1"`
	Info     event.WallInfo `wire:"2"`
	Revision event.Offset   `wire:"3"`
	// for a new wall: rooms in which a side has written, which the state does not know. Wall is not read
	Past []event.Claim `wire:"4"`
}

// RemoveWall takes a wall down.
type RemoveWall struct {
	ID event.WallID `wire:"1"`
}

// ChooseSide gives frozen rooms to one side of a wall.
type ChooseSide struct {
	Wall  event.WallID
	Side  event.Side
	Rooms []event.RoomID
}

func (m *ChooseSide) Code(c *wire.Coder) { (*event.Claim)(m).Code(c) }

func (d *decider) setWall(c *SetWall) (Decision, error) {
	info, old := c.Info, d.s.walls.Get(c.ID)
	info.Name, info.Exempt = strings.TrimSpace(info.Name), sorted(info.Exempt)
	if len(info.Exempt) > MaxExempt {
		return Decision{}, Refuse(CodeTooLarge, "cannot exempt %d rooms from a wall; the maximum is %d", len(info.Exempt), MaxExempt)
	}
	for _, room := range info.Exempt {
		if d.s.rooms.Get(room) == nil {
			return Decision{}, inRoom(room, CodeNotFound, "cannot exempt a room from wall %q: there is no room %s", info.Name, room)
		}
	}
	if old != nil {
		return d.exempt(old, &info, c.Revision)
	}
	id, err := d.freshID("put up the wall", string(c.ID))
	if err == nil {
		err = d.checkWall(&info)
	}
	if err != nil {
		return Decision{}, err
	}
	return d.one("", &event.WallSet{Wall: event.WallID(id), Info: info}, Result{})
}

// checkWall refuses an invalid new wall (rule W4).
func (d *decider) checkWall(info *event.WallInfo) error {
	if err := checkTitle("wall", info.Name, MaxNameCharacters); err != nil {
		return err
	}
	what := fmt.Sprintf("put up wall %q", info.Name)
	if _, taken := d.s.WallByName(info.Name); taken {
		return Refuse(CodeConflict, "cannot %s: another wall has this name", what).Breaks("R12", "")
	}
	if d.s.walls.Len() >= MaxWalls {
		return Refuse(CodeTooLarge, "cannot %s: there are %d already, which is the maximum", what, MaxWalls)
	}
	for _, p := range []event.Principal{info.A, info.B} {
		if err := checkPrincipal("cannot "+what, p); err != nil {
			return err
		}
		if !d.s.dir.Exists(p) {
			return Refuse(CodeNotFound, "cannot %s: %s does not exist", what, p).Breaks("D3", p)
		}
	}
	if info.A == info.B {
		return Refuse(CodeInvalid, "cannot %s between %s and itself; name two different sides", what, d.s.called(info.A)).Breaks(RuleSides, info.A)
	}
	for _, p := range [][2]event.Principal{{info.A, info.B}, {info.B, info.A}} {
		if p[0] == Everyone {
			return Refuse(CodeInvalid, "cannot %s: everybody includes %s; name two different sides", what, d.s.called(p[1])).Breaks(RuleSides, p[1])
		}
	}
	both := d.s.inBoth(info)
	if len(both) == 0 {
		return nil
	}
	var names []string
	for _, p := range both[:min(len(both), 5)] {
		names = append(names, p.Address())
	}
	if more := len(both) - len(names); more > 0 {
		names = append(names, fmt.Sprintf("and %d more", more))
	}
	return Refuse(CodeConflict, "cannot %s: in both %s and %s: %s; take each out of one side first", what, d.s.called(info.A), d.s.called(info.B),
		strings.Join(names, ", ")).Breaks(RuleSides, both[0])
}

// exempt replaces the exemptions of a wall. Both sides may have written in a room that loses one, so it is frozen.
func (d *decider) exempt(old *Wall, info *event.WallInfo, revision event.Offset) (Decision, error) {
	if err := changed("wall "+old.Info.Name, "wall get", revision, old.Revision); err != nil {
		return Decision{}, err
	}
	if info.Name != old.Info.Name || info.A != old.Info.A || info.B != old.Info.B {
		return Decision{}, Refuse(CodeInvalid, "cannot change the name or the sides of wall %q; put up another wall, and remove this one", old.Info.Name).Breaks(RuleSides, "")
	}
	if slices.Equal(info.Exempt, old.Info.Exempt) {
		return Decision{}, nil
	}
	out, err := d.one("", &event.WallSet{Wall: old.ID, Info: *info}, Result{})
	out.Events = append(out.Events, d.sided([]event.Claim{{Wall: old.ID, Side: event.SideBoth, Rooms: without(old.Info.Exempt, info.Exempt)}}, false)...)
	return out, err
}

// without returns the entries of a list that are not in another one, which ascends.
func without[T ~string](list, others []T) []T {
	return slices.DeleteFunc(slices.Clone(list), func(id T) bool { _, has := slices.BinarySearch(others, id); return has })
}

func (d *decider) removeWall(c *RemoveWall) (Decision, error) {
	w := d.s.walls.Get(c.ID)
	if w == nil {
		return Decision{}, Refuse(CodeNotFound, "cannot remove the wall: there is none with the id %q", c.ID)
	}
	return d.one("", &event.WallRemoved{Wall: w.ID, Name: w.Info.Name}, Result{})
}

func (d *decider) chooseSide(c *ChooseSide) (Decision, error) {
	w, rooms := d.s.walls.Get(c.Wall), sorted(c.Rooms)
	switch {
	case w == nil:
		return Decision{}, Refuse(CodeNotFound, "cannot choose a side: there is no wall with the id %q", c.Wall)
	case c.Side != event.SideA && c.Side != event.SideB:
		return Decision{}, Refuse(CodeInvalid, "cannot choose a side of wall %q: name %s or %s", w.Info.Name, d.s.called(w.Info.A), d.s.called(w.Info.B))
	}
	for _, id := range rooms {
		r := d.s.rooms.Get(id)
		if r == nil {
			return Decision{}, inRoom(id, CodeNotFound, "cannot choose a side: there is no room %s", id)
		}
		if d.s.RoomSide(w.ID, id) != event.SideBoth {
			return Decision{}, inRoom(id, CodeConflict, "cannot choose a side for room %q: wall %q has not frozen it, and a room never changes sides", r.Info.Name, w.Info.Name).Breaks(RuleFrozen, "")
		}
	}
	return Decision{Events: d.sided([]event.Claim{{Wall: w.ID, Side: c.Side, Rooms: rooms}}, true)}, nil
}

// called returns a principal as people know it.
func (s *State) called(p event.Principal) string {
	if id, ok := p.Group(); ok && s.dir.Group(id) != nil {
		return "group " + strconv.Quote(s.dir.Group(id).Info.Name)
	}
	if id, ok := p.Unit(); ok && s.dir.Unit(id) != nil {
		return "unit " + strconv.Quote(s.dir.Unit(id).Info.Name)
	}
	return strings.TrimPrefix(string(p), "sip:")
}

func (s *State) foldWall(e *event.Envelope, save Saver) error {
	switch v := e.Event.(type) {
	case *event.WallSet:
		return s.wallSet(e, v, save)
	case *event.WallRemoved:
		w := s.walls.Get(v.Wall)
		if w == nil {
			return contradiction("there is no wall %s", v.Wall)
		}
		var rooms []event.RoomID
		s.rooms.Scan(func(r *Room) bool {
			if r.standing != nil {
				rooms = append(rooms, r.ID)
			}
			return true
		})
		s.stand(save, rooms, func(t *standing) { t.put(w.slot, 0); t.exempt.put(w.slot, false) })
		s.walls.Remove(save, w.ID)
		s.indexWalls()
	case *event.RoomsSided:
		for _, c := range v.Claims {
			if s.walls.Get(c.Wall) == nil || !s.hasRooms(c.Rooms) {
				return contradiction("there is no wall %s, or one of its rooms is missing", c.Wall)
			}
		}
		for _, c := range v.Claims {
			slot := s.walls.Get(c.Wall).slot
			s.stand(save, c.Rooms, func(t *standing) { t.put(slot, c.Side) })
		}
	}
	return nil
}

func (s *State) wallSet(e *event.Envelope, v *event.WallSet, save Saver) error {
	w, known := s.walls.Value(v.Wall)
	if !known && s.walls.Len() >= MaxWalls || !s.hasRooms(v.Info.Exempt) {
		return contradiction("wall %s is one too many, or exempts a room that is missing", v.Wall)
	}
	if !known {
		w = Wall{ID: v.Wall, SetBy: e.By, SetAt: e.At}
		if s.sides != nil {
			w.slot = uint16(slices.Index(s.sides.walls[:], nil))
		}
	}
	s.stand(save, without(w.Info.Exempt, v.Info.Exempt), func(t *standing) { t.exempt.put(w.slot, false) })
	s.stand(save, v.Info.Exempt, func(t *standing) { t.exempt.put(w.slot, true) })
	w.Info, w.Revision = v.Info, e.Offset
	s.walls.Put(save, &w)
	s.indexWalls()
	return nil
}

func (s *State) hasRooms(ids []event.RoomID) bool {
	return !slices.ContainsFunc(ids, func(id event.RoomID) bool { return s.rooms.Get(id) == nil })
}

// stand changes what walls say about existing rooms.
func (s *State) stand(save Saver, rooms []event.RoomID, change func(*standing)) {
	for _, id := range rooms {
		old := s.rooms.Get(id)
		t := *old.stands()
		if change(&t); t == *old.stands() {
			continue
		}
		r := *old
		if r.standing = &t; t == neutral {
			r.standing = nil
		}
		s.rooms.Put(save, &r)
	}
}

// changeWalls follows a change of what some walls name.
func (s *State) changeWalls(save Saver, walls []Wall, change func(*event.WallInfo)) {
	for _, w := range walls {
		change(&w.Info)
		s.walls.Put(save, &w)
	}
	if len(walls) > 0 {
		s.indexWalls()
	}
}

// moveSides follows an account that is a side of walls to its new address.
func (s *State) moveSides(save Saver, from, to event.Principal) {
	s.changeWalls(save, s.wallsNaming(from), func(i *event.WallInfo) {
		if i.A == from {
			i.A = to
		} else {
			i.B = to
		}
	})
}

// dropExemptions forgets a room that is removed, so that no later room with its id is exempt.
func (s *State) dropExemptions(save Saver, r *Room) {
	s.changeWalls(save, s.wallsIn(r.stands().exempt), func(i *event.WallInfo) { i.Exempt = without(i.Exempt, []event.RoomID{r.ID}) })
}

// wallsNaming returns the walls of which a principal is a side.
func (s *State) wallsNaming(p event.Principal) (out []Wall) {
	s.walls.Scan(func(w *Wall) bool {
		if w.Info.A == p || w.Info.B == p {
			out = append(out, *w)
		}
		return true
	})
	return out
}

// wallsIn returns the walls of a set, by name.
func (s *State) wallsIn(set wallSet) (out []Wall) {
	for slot := range set.slots() {
		out = append(out, *s.sides.walls[slot])
	}
	slices.SortFunc(out, func(a, b Wall) int { return cmp.Compare(event.FoldName(a.Info.Name), event.FoldName(b.Info.Name)) })
	return out
}

// Walls returns the walls, by id. The caller must not change their lists.
func (s *State) Walls() iter.Seq[Wall] { return s.walls.All() }

// Wall returns a wall.
func (s *State) Wall(id event.WallID) (Wall, bool) { return s.walls.Value(id) }

// WallByName finds a wall by name, ignoring case.
func (s *State) WallByName(name string) (Wall, bool) {
	for w := range s.walls.All() {
		if event.FoldName(w.Info.Name) == event.FoldName(name) {
			return w, true
		}
	}
	return Wall{}, false
}

// inBoth returns the accounts that would be on both sides of a wall, ascending.
func (s *State) inBoth(info *event.WallInfo) (both []event.Principal) {
	for u := range s.dir.UsersIn(info.A) {
		if !u.URI.Parked() && s.dir.Contains(info.B, u.URI) {
			both = append(both, u.URI)
		}
	}
	return sorted(both)
}
