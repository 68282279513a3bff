package walls

import (
	"cmp"
	"slices"

	"parley/log/event"
	"parley/projections/chat/internal/state"
)

// Opening is what a change means for one person to whom information barriers applied before it.
type Opening struct {
	User event.Principal // the address after the change
	// Left has the barriers at which the person leaves a side. It is empty if the barriers themselves change.
	Left []SideChange
	// Rooms are those that a barrier kept the person out of, and that they can enter or manage now. For a disabled
	// account they are the rooms that it gets when it is enabled.
	Rooms []event.RoomID
	// Uncompared says that Rooms is unknown, because the change concerns too many people and rooms.
	Uncompared bool
}

// maxOpeningPairs is how many pairs of a person and a room Openings compares.
const maxOpeningPairs = 100_000_000

// roomVersions is a room before and after a change.
type roomVersions struct{ before, after *state.Room }

// Openings compares s with an earlier state of the pool. It returns, by address, the people who have left a side of an
// information barrier, and those who get rooms because a barrier was removed, or has exempted or unfrozen a room. It
// looks only at the two states, so it holds for every way in which people and barriers change.
func Openings(s *state.State, before *state.State) []Opening {
	if before.Sides == nil {
		return nil
	}
	left := map[event.Principal][]SideChange{}
	for _, change := range SideChanges(s, before) {
		if change.From&^change.To != 0 {
			left[change.User] = append(left[change.User], change)
		}
	}
	walled, relaxed := walledRooms(s, before)
	if len(left) == 0 && len(relaxed) == 0 {
		return nil
	}
	var all []Opening
	compared := 0
	for user := range s.Dir.UsersIn(state.Everyone) {
		opening := Opening{User: user.URI, Left: left[user.URI]}
		rooms, formerAddress := relaxed, user.URI
		if len(opening.Left) > 0 {
			rooms, formerAddress = walled, opening.Left[0].Was
		} else if len(rooms) == 0 {
			continue
		}
		formerSides := before.SidesOf(before.Dir.User(formerAddress))
		if user.URI.Parked() || !formerSides.Any() {
			continue
		}
		compared += len(rooms)
		opening.Uncompared = compared > maxOpeningPairs
		if !opening.Uncompared {
			opening.Rooms = roomsOpenedTo(s, user, rooms, func(old *state.Room) bool {
				binding := before.BindingSides(old, formerAddress, &formerSides)
				return state.StandingOf(old).Barring(&binding).Any()
			})
		}
		if opening.Uncompared || len(opening.Rooms) > 0 || len(opening.Left) > 0 && s.IsEnabled(user) {
			all = append(all, opening)
		}
	}
	slices.SortFunc(all, func(a, b Opening) int { return cmp.Compare(a.User, b.User) })
	return all
}

// walledRooms returns the rooms that were subject to a barrier in an earlier state, and those of them that have lost a
// side or become exempt since.
func walledRooms(s *state.State, before *state.State) (walled, relaxed []roomVersions) {
	before.RoomTable.Scan(func(old *state.Room) bool {
		if !state.HasStanding(old) {
			return true
		}
		room := s.RoomTable.Get(old.ID)
		if room == nil {
			return true
		}
		walled = append(walled, roomVersions{old, room})
		was, is := state.StandingOf(old), state.StandingOf(room)
		if was.A.But(is.A).Or(was.B.But(is.B)).Or(is.Exempt.But(was.Exempt)).Any() {
			relaxed = append(relaxed, roomVersions{old, room})
		}
		return true
	})
	return walled, relaxed
}

// roomsOpenedTo returns those of some rooms that a user was barred from, and is in now.
func roomsOpenedTo(s *state.State, user *state.User, rooms []roomVersions,
	wasBarred func(*state.Room) bool) (opened []event.RoomID) {
	in := s.Dir.Reach(user, nil)
	for _, versions := range rooms {
		room := versions.after
		hasRole := (s.RoleOf(room, user)|state.AccessOf(room).Shared.Role(in))&entering != 0
		if !hasRole && !state.AccessOf(room).Gate.Open ||
			!s.CategoryTable.Get(room.Info.Category).Covers(user.URI, in) {
			continue
		}
		if wasBarred(versions.before) && !s.KeepsOut(room, user) {
			opened = append(opened, room.ID)
		}
	}
	return opened
}
