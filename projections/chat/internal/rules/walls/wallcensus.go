package walls

import (
	"cmp"
	"slices"

	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/internal/barriers"
	"parley/projections/chat/internal/state"
)

// The questions in this file read each account once, however many walls there are.

// WallCensus says who and what is on the sides of a wall.
type WallCensus struct {
	People, Rooms [2]int            // of side A and side B
	Both          []event.Principal // the accounts on both sides, ascending
	Frozen        []event.RoomID
}

// Census returns who and what is on the sides of each wall.
func Census(s *state.State) map[event.WallID]*WallCensus {
	if s.Sides == nil {
		return nil
	}
	var all [state.MaxWalls]WallCensus
	for u := range s.Dir.UsersIn(state.Everyone) {
		own := s.SidesOf(u)
		for i, set := range [2]barriers.Set{own.A, own.B} {
			for slot := range set.Slots() {
				all[slot].People[i]++
			}
		}
		for slot := range own.Both().Slots() {
			if !u.URI.Parked() {
				all[slot].Both = append(all[slot].Both, u.URI)
			}
		}
	}
	s.RoomTable.Scan(func(r *state.Room) bool {
		t := state.StandingOf(r)
		for slot := range t.A.Or(t.B).But(t.Exempt).Slots() {
			if side := t.Of(slot); side == event.SideBoth {
				all[slot].Frozen = append(all[slot].Frozen, r.ID)
			} else {
				all[slot].Rooms[side-event.SideA]++
			}
		}
		return true
	})
	out := map[event.WallID]*WallCensus{}
	for w := range s.Walls() {
		out[w.ID] = &all[state.SlotOf(&w)]
		slices.Sort(out[w.ID].Both)
	}
	return out
}

// Inherited returns the rooms that the sides of a new wall have by the present ones. A side inherits from each side of a wall that
// is the same principal, or all of whose people it has. So a wall can be replaced, and no room changes sides or thaws.
func Inherited(s *state.State, info *event.WallInfo) (out []event.Claim) {
	if s.Sides == nil {
		return nil
	}
	both := [2]event.Principal{info.A, info.B}
	fresh := [2]state.Scope{state.NewScope(both[:1], s.Dir.Find), state.NewScope(both[1:], s.Dir.Find)}
	var inside, outside [2]barriers.Sides // of the people who are in each new side, and of all others
	var in []directory.Ref
	for u := range s.Dir.UsersIn(state.Everyone) {
		in = s.Dir.Reach(u, in[:0])
		own := s.Sides.Of(u, in)
		for i := 0; i < len(fresh) && own.Any(); i++ {
			if fresh[i].Has(u.URI, in) {
				inside[i].Add(&own)
			} else {
				outside[i].Add(&own)
			}
		}
	}
	for i, p := range both {
		same := barriers.Sides{A: inside[i].A.But(outside[i].A), B: inside[i].B.But(outside[i].B)}
		for _, w := range s.WallsNaming(p) {
			if w.Info.A == p {
				same.A.Put(state.SlotOf(&w), true)
			} else {
				same.B.Put(state.SlotOf(&w), true)
			}
		}
		claim := event.Claim{Side: event.SideA << i}
		s.RoomTable.Scan(func(r *state.Room) bool {
			if t := state.StandingOf(r); t.A.And(same.A).Or(t.B.And(same.B)).Any() {
				claim.Rooms = append(claim.Rooms, r.ID)
			}
			return true
		})
		out = append(out, claim)
	}
	return out
}

// SideChange says that an account has another place at a wall than before.
type SideChange struct {
	Wall      state.Wall
	User, Was event.Principal // its address now, and before; Was is empty for a new account
	From, To  event.Side
}

// SideChanges compares s with an earlier state of the pool, for the walls and accounts that s has; by wall and address.
func SideChanges(s *state.State, before *state.State) (out []SideChange) {
	if s.Sides == nil || before.Sides == nil {
		return nil
	}
	var kept barriers.Set // walls that have the same slot in both
	for slot, w := range s.Sides.Walls {
		kept.Put(uint16(slot), w != nil && before.Sides.Walls[slot] != nil && before.Sides.Walls[slot].ID == w.ID)
	}
	alike := s.Sides == before.Sides // then an unchanged account has its old sides
	for r := directory.Ref(0); alike && r < before.Dir.Size(); r++ {
		alike = slices.Equal(s.Dir.Above(r), before.Dir.Above(r))
	}
	for u := range s.Dir.UsersIn(state.Everyone) {
		old := before.Dir.User(u.URI)
		unchanged := old != nil && old.Revision == u.Revision && old.Number() == u.Number() && old.Info == u.Info
		if unchanged && alike && slices.Equal(before.Dir.In(u.URI), s.Dir.In(u.URI)) {
			continue
		}
		if !unchanged {
			old = before.Dir.User(cmp.Or(before.PeopleTable.Account(s.PeopleTable.ID(u.URI)), u.URI))
		}
		from, to := before.SidesOf(old), s.SidesOf(u)
		for slot := range from.A.Or(from.B).Or(to.A).Or(to.B).And(kept).Slots() {
			if c := (SideChange{User: u.URI, From: from.Of(slot), To: to.Of(slot)}); c.From != c.To {
				if c.Wall = *s.Sides.Walls[slot]; old != nil {
					c.Was = old.URI
				}
				out = append(out, c)
			}
		}
	}
	slices.SortFunc(out, func(a, b SideChange) int {
		return cmp.Or(cmp.Compare(a.Wall.ID, b.Wall.ID), cmp.Compare(a.User, b.User))
	})
	return out
}
