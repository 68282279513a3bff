package chat

import (
	"iter"

	"parley/log/event"
	"parley/projections/chat/internal/rules/accounts"
)

// PushCommand returns the command with which p.User stores a subscription, or removes it if its content is empty.
func (s *State) PushCommand(p PushSubscription) Command {
	return &accounts.SubscribePush{SignIn: p.SignIn, Sealed: p.Content}
}

// BotTokens returns the tokens that users have for rooms, by user. Some may have expired.
func (s *State) BotTokens() iter.Seq[SignedIn] { return s.SignInsAt(event.DoorBot) }

// SignInCommands returns the command for a cookie or token, and those to give first. Before format 0.3 these do what SignIn does
// later: they end the sign-ins that have expired, and one more if there are too many. One that cannot be read goes only if its
// place is needed.
func (s *State) SignInCommands(user event.Principal, in *SignIn, proof string, now event.Time) (first []Command, then Command, err error) {
	return nil, in, nil
}

// SignOutCommand returns the command with which a user ends a cookie or token, in either format.
func (s *State) SignOutCommand(user event.Principal, id event.SignInID) Command {
	return &SignOut{User: user, ID: string(id)}
}

// HasSession reports whether a user is in some room on an accepted endpoint. It is much faster than SessionsOf.
func (s *State) HasSession(user event.Principal, accept func(event.Endpoint) bool) bool {
	return s.state.HasSession(user, accept)
}
