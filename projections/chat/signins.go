package chat

import (
	"iter"

	"parley/log/event"
)

// BotTokens returns the tokens that users have for rooms, by user. Some may have expired.
func (s *State) BotTokens() iter.Seq[SignedIn] { return s.SignInsAt(event.DoorBot) }

// HasSession reports whether a user is in some room on an accepted endpoint. It is much faster than SessionsOf.
func (s *State) HasSession(user event.Principal, accept func(event.Endpoint) bool) bool {
	return s.state.HasSession(user, accept)
}
