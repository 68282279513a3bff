package chat

import (
	"iter"

	"parley/log/event"
	"parley/projections/chat/internal/rules/walls"
	"parley/projections/chat/internal/state"
)

// Limits of crossings.
const (
	MaxCrossings    = walls.MaxCrossings // of a pool, with those that wait
	MaxCrossingDays = walls.MaxCrossingDays
)

// Crossing lets one person into one room through some walls, for a time (rule W5). It has no effect until it is approved.
type Crossing = state.Crossing

// CrossingsDue reports whether the time of a crossing is over.
func (s *State) CrossingsDue(now event.Time) bool { return s.state.CrossingsDue(now) }

// Crossing returns the crossing of a user into a room, approved or not.
func (s *State) Crossing(room event.RoomID, user event.Principal) (Crossing, bool) {
	return s.state.Crossing(room, user)
}

// Crossings returns the crossings that have not ended, by room.
func (s *State) Crossings() iter.Seq[Crossing] { return s.state.Crossings() }

// WallCensus says who and what is on the sides of a wall.
type WallCensus = walls.WallCensus

// Census returns who and what is on the sides of each wall.
func (s *State) Census() map[event.WallID]*WallCensus { return walls.Census(&s.state) }

// Inherited returns the rooms that the sides of a new wall have by the present ones. A side inherits from each side of a wall that
// is the same principal, or all of whose people it has. So a wall can be replaced, and no room changes sides or thaws.
func (s *State) Inherited(info *event.WallInfo) (out []event.Claim) {
	return walls.Inherited(&s.state, info)
}

// SideChange says that an account has another place at a wall than before.
type SideChange = walls.SideChange

// SideChanges compares s with an earlier state of the pool, for the walls and accounts that s has; by wall and address.
func (s *State) SideChanges(before *State) (out []SideChange) {
	return walls.SideChanges(&s.state, &before.state)
}

// Opening is what a change means for one person to whom information barriers applied before it.
type Opening = walls.Opening

// Openings compares s with an earlier state of the pool. It returns, by address, the people who have left a side of an
// information barrier, and those who get rooms because a barrier was removed, or has exempted or unfrozen a room. It
// looks only at the two states, so it holds for every way in which people and barriers change.
func (s *State) Openings(before *State) []Opening { return walls.Openings(&s.state, &before.state) }

// The rules of walls.
const (
	RuleWall     = state.RuleWall   // people of a side have only the rooms of that side
	RuleFrozen   = state.RuleFrozen // a room takes the side of its people, and is frozen if it has both
	RuleAcross   = state.RuleAcross // nobody is brought into a room of the other side
	RuleSides    = state.RuleSides  // a wall has two sides that have nobody in common
	RuleCrossing = state.RuleCrossing
)

// Limits of walls.
const (
	MaxWalls  = state.MaxWalls
	MaxExempt = state.MaxExempt // rooms of one wall
)

// Wall is a wall with its fields.
type Wall = state.Wall

// Walls returns the walls, by id. The caller must not change their lists.
func (s *State) Walls() iter.Seq[Wall] { return s.state.Walls() }

// Wall returns a wall.
func (s *State) Wall(id event.WallID) (Wall, bool) { return s.state.Wall(id) }

// WallByName finds a wall by name, ignoring case.
func (s *State) WallByName(name string) (Wall, bool) { return s.state.WallByName(name) }

// Barring returns the walls that keep a user out of a room, whatever role they get.
func (s *State) Barring(room event.RoomID, user event.Principal) []Wall {
	return s.state.Barring(room, user)
}

// RightsWithoutWalls is Rights as if there were no walls. It explains them, and must not open a door.
func (s *State) RightsWithoutWalls(room event.RoomID, user event.Principal) Rights {
	return s.state.RightsWithoutWalls(room, user)
}

// SideOf returns the sides of a wall that a user is on.
func (s *State) SideOf(wall event.WallID, user event.Principal) event.Side {
	return s.state.SideOf(wall, user)
}

// RoomSide returns the side of a wall that a room belongs to: none if it is neutral or exempt, both if it is frozen.
func (s *State) RoomSide(wall event.WallID, room event.RoomID) event.Side {
	return s.state.RoomSide(wall, room)
}

// Frozen reports whether a wall has frozen a room (rule W2).
func (s *State) Frozen(room event.RoomID) bool { return s.state.Frozen(room) }

// Arrivals is for the trial of a wall on a log that was written without it. It folds the events of one decision under the next offsets, and
// returns which sides they bring into rooms that belong to none (rule W2). It refuses nothing and gives no room to a side, so it
// also tells of those who come second. Only the owner of s may call it.
func (s *State) Arrivals(events []event.Draft, at event.Time) ([]event.Claim, error) {
	return walls.Arrivals(&s.state, events, at)
}
