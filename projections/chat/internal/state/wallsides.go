package state

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/internal/barriers"
)

// People of a side have rights only in rooms that the log has given to that side (rule W1). So a wall holds at each event, whatever
// has brought a role about, and a room that was given to nobody stays closed.

var neutral barriers.Standing

func StandingOf(r *Room) *barriers.Standing {
	if r.standing == nil {
		return &neutral
	}
	return r.standing
}

// sideIndex finds the sides of a person. It is derived from the walls, never changed, and nil if there are none.
type sideIndex struct {
	Walls  [MaxWalls]*Wall
	shared []uint16 // by the number of a group, unit or domain: its place in list, or 0
	users  map[event.Principal]uint16
	list   []barriers.Sides
}

// indexWalls assigns numbers to principals, so only Fold and Load may call it.
func (s *State) indexWalls() {
	if s.Sides = nil; s.WallTable.Len() == 0 {
		return
	}
	x := &sideIndex{users: map[event.Principal]uint16{}, list: make([]barriers.Sides, 1)}
	places := map[event.Principal]uint16{}
	of := func(p event.Principal) *barriers.Sides {
		if places[p] == 0 {
			places[p], x.list = uint16(len(x.list)), append(x.list, barriers.Sides{})
			if !directory.IsCollective(p) {
				x.users[p] = places[p]
			} else {
				r := int(s.Dir.Intern(p))
				x.shared = append(x.shared, make([]uint16, max(0, r+1-len(x.shared)))...)
				x.shared[r] = places[p]
			}
		}
		return &x.list[places[p]]
	}
	s.WallTable.Scan(func(w *Wall) bool {
		x.Walls[w.slot] = w
		of(w.Info.A).A.Put(w.slot, true)
		of(w.Info.B).B.Put(w.slot, true)
		return true
	})
	s.Sides = x
}

// Of returns the sides of an account. in are the principals that contain it.
func (x *sideIndex) Of(u *User, in []directory.Ref) (own barriers.Sides) {
	for _, r := range in {
		if int(r) < len(x.shared) && x.shared[r] != 0 {
			own.Add(&x.list[x.shared[r]])
		}
	}
	if len(x.users) > 0 {
		own.Add(&x.list[x.users[u.URI]])
	}
	return own
}

// SidesOf is sideIndex.of for any state, and for an account that may be nil.
func (s *State) SidesOf(u *User) barriers.Sides {
	if s.Sides == nil || u == nil {
		return barriers.Sides{}
	}
	var buf [ReachHint]directory.Ref
	return s.Sides.Of(u, s.Dir.Reach(u, buf[:0]))
}

// BindingSides returns the sides of a person that count in a room: those of the walls that neither an exemption nor a
// crossing lifts.
func (s *State) BindingSides(r *Room, user event.Principal, own *barriers.Sides) barriers.Sides {
	return own.But(StandingOf(r).Exempt.Or(s.crossed(r.ID, user)))
}

// walled returns what the walls leave of a person's rights in a room.
//
// Rule W1: People on a side have rights only in rooms that belong to their side, in exempt rooms, and through a wall
// crossing. They can use any other room only once W2 has given it to their side.
func (s *State) walled(rights Rights, r *Room, user event.Principal, own *barriers.Sides) Rights {
	t := StandingOf(r)
	rights.Post = rights.Post && !t.Frozen().Any()
	if t.Admits(own) {
		return rights
	}
	left := s.BindingSides(r, user, own)
	if t.Admits(&left) {
		return rights
	}
	// A closed room of no side can still be found, so that people can ask to be let in.
	g := r.access.Gate
	return Rights{See: rights.See && !g.Open && !g.secret && !g.disabled && !t.Barring(&left).Any()}
}

// KeepsOut reports whether the walls take a person's right to be in a room.
func (s *State) KeepsOut(r *Room, u *User) bool {
	own := s.SidesOf(u)
	own = s.BindingSides(r, u.URI, &own)
	return !StandingOf(r).Admits(&own)
}

// WallsBarring returns the walls that keep a person out of a room, whatever role they get.
func (s *State) WallsBarring(r *Room, u *User) barriers.Set {
	own := s.SidesOf(u)
	own = s.BindingSides(r, u.URI, &own)
	return StandingOf(r).Barring(&own)
}

// Barring returns the walls that keep a user out of a room, whatever role they get.
func (s *State) Barring(room event.RoomID, user event.Principal) []Wall {
	r, u := s.RoomTable.Get(room), s.Dir.User(user)
	if r == nil || u == nil {
		return nil
	}
	return s.WallsIn(s.WallsBarring(r, u))
}

// RightsWithoutWalls is Rights as if there were no walls. It explains them, and must not open a door.
func (s *State) RightsWithoutWalls(room event.RoomID, user event.Principal) Rights {
	if r := s.RoomTable.Get(room); r != nil {
		return s.RightsBy(s.Dir, r, s.Dir.User(user))
	}
	return Rights{}
}

// SideOf returns the sides of a wall that a user is on.
func (s *State) SideOf(wall event.WallID, user event.Principal) event.Side {
	w, own := s.WallTable.Get(wall), s.SidesOf(s.Dir.User(user))
	if w == nil {
		return 0
	}
	return own.Of(w.slot)
}

// RoomSide returns the side of a wall that a room belongs to: none if it is neutral or exempt, both if it is frozen.
func (s *State) RoomSide(wall event.WallID, room event.RoomID) event.Side {
	w, r := s.WallTable.Get(wall), s.RoomTable.Get(room)
	if w == nil || r == nil || StandingOf(r).Exempt.Has(w.slot) {
		return 0
	}
	return StandingOf(r).Of(w.slot)
}

// Frozen reports whether a wall has frozen a room (rule W2).
func (s *State) Frozen(room event.RoomID) bool {
	r := s.RoomTable.Get(room)
	return r != nil && StandingOf(r).Frozen().Any()
}

// HasStanding reports whether a room belongs to a side of any wall, or is exempt from one.
func HasStanding(r *Room) bool { return r.standing != nil }

// SidesOfGroup returns the sides on which a group puts its members.
func (s *State) SidesOfGroup(id event.GroupID) (sides barriers.Sides) {
	above := s.GroupsAbove(id)
	for w := range s.Walls() {
		sides.A.Put(w.slot, slices.Contains(above, w.Info.A))
		sides.B.Put(w.slot, slices.Contains(above, w.Info.B))
	}
	return sides
}
