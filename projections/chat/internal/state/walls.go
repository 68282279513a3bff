package state

import (
	"cmp"
	"iter"
	"slices"
	"strconv"
	"strings"

	"parley/log/event"
	"parley/projections/chat/internal/barriers"
)

// A wall keeps two sides apart (docs/compliance/information-barriers.md). This file has the walls themselves.
// wallsides.go has what they allow, wallguard.go what follows from them in a decision, and crossings.go the exceptions
// for one person.

// The rules of walls.
const (
	RuleWall     = "W1" // the rule for the rooms of a side
	RuleFrozen   = "W2" // the rule for rooms that get a side or are frozen
	RuleAcross   = "W3" // the rule for adding people to a room
	RuleSides    = "W4" // the rule for the sides of a barrier
	RuleCrossing = "W5"
)

// Limits of walls.
const (
	MaxWalls  = barriers.Max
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

// Without returns the entries of a list that are not in another one, which ascends.
func Without[T ~string](list, others []T) []T {
	return slices.DeleteFunc(slices.Clone(list), func(id T) bool { _, has := slices.BinarySearch(others, id); return has })
}

// Called returns a principal as people know it.
func (s *State) Called(p event.Principal) string {
	if id, ok := p.Group(); ok && s.Dir.Group(id) != nil {
		return "group " + strconv.Quote(s.Dir.Group(id).Info.Name)
	}
	if id, ok := p.Unit(); ok && s.Dir.Unit(id) != nil {
		return "unit " + strconv.Quote(s.Dir.Unit(id).Info.Name)
	}
	return strings.TrimPrefix(string(p), "sip:")
}

func (s *State) foldWall(e *event.Envelope, save Saver) error {
	switch v := e.Event.(type) {
	case *event.WallSet:
		return s.wallSet(e, v, save)
	case *event.WallRemoved:
		w := s.WallTable.Get(v.Wall)
		if w == nil {
			return contradiction("there is no wall %s", v.Wall)
		}
		var rooms []event.RoomID
		s.RoomTable.Scan(func(r *Room) bool {
			if r.standing != nil {
				rooms = append(rooms, r.ID)
			}
			return true
		})
		s.stand(save, rooms, func(t *barriers.Standing) {
			t.Put(w.slot, 0)
			t.Exempt.Put(w.slot, false)
		})
		s.WallTable.Remove(save, w.ID)
		s.indexWalls()
	case *event.RoomsSided:
		for _, c := range v.Claims {
			if s.WallTable.Get(c.Wall) == nil || !s.hasRooms(c.Rooms) {
				return contradiction("there is no wall %s, or one of its rooms is missing", c.Wall)
			}
		}
		for _, c := range v.Claims {
			slot := s.WallTable.Get(c.Wall).slot
			s.stand(save, c.Rooms, func(t *barriers.Standing) { t.Put(slot, c.Side) })
		}
	}
	return nil
}

func (s *State) wallSet(e *event.Envelope, v *event.WallSet, save Saver) error {
	w, known := s.WallTable.Value(v.Wall)
	if !known && s.WallTable.Len() >= MaxWalls || !s.hasRooms(v.Info.Exempt) {
		return contradiction("wall %s is one too many, or exempts a room that is missing", v.Wall)
	}
	if !known {
		w = Wall{ID: v.Wall, SetBy: e.By, SetAt: e.At}
		if s.Sides != nil {
			w.slot = uint16(slices.Index(s.Sides.Walls[:], nil))
		}
	}
	s.stand(save, Without(w.Info.Exempt, v.Info.Exempt), func(t *barriers.Standing) { t.Exempt.Put(w.slot, false) })
	s.stand(save, v.Info.Exempt, func(t *barriers.Standing) { t.Exempt.Put(w.slot, true) })
	w.Info, w.Revision = v.Info, e.Offset
	s.WallTable.Put(save, &w)
	s.indexWalls()
	return nil
}

func (s *State) hasRooms(ids []event.RoomID) bool {
	return !slices.ContainsFunc(ids, func(id event.RoomID) bool { return s.RoomTable.Get(id) == nil })
}

// stand changes what walls say about existing rooms.
func (s *State) stand(save Saver, rooms []event.RoomID, change func(*barriers.Standing)) {
	for _, id := range rooms {
		old := s.RoomTable.Get(id)
		t := *StandingOf(old)
		if change(&t); t == *StandingOf(old) {
			continue
		}
		r := *old
		if r.standing = &t; t == neutral {
			r.standing = nil
		}
		s.RoomTable.Put(save, &r)
	}
}

// changeWalls follows a change of what some walls name.
func (s *State) changeWalls(save Saver, walls []Wall, change func(*event.WallInfo)) {
	for _, w := range walls {
		change(&w.Info)
		s.WallTable.Put(save, &w)
	}
	if len(walls) > 0 {
		s.indexWalls()
	}
}

// moveSides follows an account that is a side of walls to its new address.
func (s *State) moveSides(save Saver, from, to event.Principal) {
	s.changeWalls(save, s.WallsNaming(from), func(i *event.WallInfo) {
		if i.A == from {
			i.A = to
		} else {
			i.B = to
		}
	})
}

// recordSides keeps the sides of an account that is about to be removed.
func (s *State) recordSides(save Saver, user event.Principal) {
	if !s.Uses(event.Format05) {
		return
	}
	var sides []string
	for w := range s.Walls() {
		for _, side := range []event.Principal{w.Info.A, w.Info.B} {
			if s.Dir.Contains(side, user) {
				sides = append(sides, string(side))
			}
		}
	}
	s.PeopleTable.RecordSides(save, user, sides)
}

// dropExemptions forgets a room that is removed, so that no later room with its id is exempt.
func (s *State) dropExemptions(save Saver, r *Room) {
	s.changeWalls(save, s.WallsIn(StandingOf(r).Exempt),
		func(i *event.WallInfo) { i.Exempt = Without(i.Exempt, []event.RoomID{r.ID}) })
}

// WallsNaming returns the walls of which a principal is a side.
func (s *State) WallsNaming(p event.Principal) (out []Wall) {
	s.WallTable.Scan(func(w *Wall) bool {
		if w.Info.A == p || w.Info.B == p {
			out = append(out, *w)
		}
		return true
	})
	return out
}

// WallsIn returns the walls of a set, by name.
func (s *State) WallsIn(set barriers.Set) (out []Wall) {
	for slot := range set.Slots() {
		out = append(out, *s.Sides.Walls[slot])
	}
	slices.SortFunc(out, func(a, b Wall) int { return cmp.Compare(event.FoldName(a.Info.Name), event.FoldName(b.Info.Name)) })
	return out
}

// Walls returns the walls, by id. The caller must not change their lists.
func (s *State) Walls() iter.Seq[Wall] { return s.WallTable.All() }

// Wall returns a wall.
func (s *State) Wall(id event.WallID) (Wall, bool) { return s.WallTable.Value(id) }

// WallByName finds a wall by name, ignoring case.
func (s *State) WallByName(name string) (Wall, bool) {
	for w := range s.WallTable.All() {
		if event.FoldName(w.Info.Name) == event.FoldName(name) {
			return w, true
		}
	}
	return Wall{}, false
}

// SlotOf returns the number that stands for a wall in a WallSet.
func SlotOf(w *Wall) uint16 { return w.slot }
