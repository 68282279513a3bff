package chat

import (
	"parley/log/event"
	"parley/projections/chat/internal/rules/accounts"
	"parley/projections/chat/internal/state"
)

// BeforeAccess is State.Earlier for what is addressed to a user personally, which needs no role in an open room.
func BeforeAccess(s *State, room event.RoomID, user event.Principal) uint64 {
	return state.BeforeAccess(&s.state, room, user)
}

// CheckNameless returns why a user may not enter their own name, or nil.
func CheckNameless(s *State, user event.Principal) error {
	return accounts.CheckNameless(&s.state, user)
}
