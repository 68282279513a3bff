package state

import (
	"iter"

	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/policy"
)

// A user's access ends with a new password, when the account or a policy takes persistent chat away, with the removal of the
// account, and when the user is signed out everywhere. Fold then drops the sign-ins without an event for each, because one
// policy can end more of them than a decision has events. It also notes the offset, so that nothing counts that was proven before.

// ending is the last end of a user's access. It outlives the account.
type ending struct {
	user event.Principal `wire:"1"`
	at   event.Offset    `wire:"2"`
}

// Ended reports whether a user's access has ended after an offset. A front asks with the offset of the state against which it
// has checked the user's credentials. Once true, it stays true.
func (s *State) Ended(user event.Principal, proven event.Offset) bool {
	e := s.endings.Get(user)
	return e != nil && e.at > proven
}

// EndedSince returns the users whose access has ended after an offset.
func (s *State) EndedSince(offset event.Offset) iter.Seq[event.Principal] {
	return func(yield func(event.Principal) bool) {
		s.endings.Scan(func(e *ending) bool { return e.at <= offset || yield(e.user) })
	}
}

// EndedBy returns the users whose access ends if an event is folded next.
func (s *State) EndedBy(ev event.Event, erased bool) []event.Principal {
	switch v := ev.(type) {
	case *event.UserChanged:
		if u := s.Dir.User(v.User); u != nil && (u.Info.Active() && !v.Info.Active() || !directory.NoSecret(&v.Secret) || erased) {
			return []event.Principal{u.URI}
		}
		// An administrator may have the tokens of a bot, and must not keep them for a person's account.
		if u := s.Dir.User(v.User); u != nil && u.Info.Bot && !v.Info.Bot {
			return []event.Principal{u.URI}
		}
	case *event.UserRemoved:
		return []event.Principal{v.User}
	case *event.SignedOut:
		if v.SignIn == "" {
			return []event.Principal{v.User}
		}
	case *event.PoolRecovered:
		if v.SignedOut {
			return s.signedInPeople()
		}
	case *event.PolicyGranted:
		return s.forbiddenBy(ev, s.AccountsIn(v.Grantees()))
	case *event.ChatForbidden:
		return v.Users
	case *event.PolicySet:
		if !v.Info.Enabled {
			return s.forbiddenBy(ev, s.usersUnder(v.Scope))
		}
	case *event.PolicyRemoved:
		return s.forbiddenBy(ev, s.usersUnder(v.Scope))
	case *event.PoolPlaced:
		return s.forbiddenBy(ev, s.usersUnder(policy.Global))
	}
	return nil
}

// signedInPeople returns the accounts that have a sign-in, and are no bots.
func (s *State) signedInPeople() (people []event.Principal) {
	for account := range s.Users() {
		if _, signIns := s.signIns.of(account.URI); len(signIns) > 0 && !account.Info.Bot {
			people = append(people, account.URI)
		}
	}
	return people
}

// usersUnder returns the users to whom the policy of a scope can apply.
func (s *State) usersUnder(scope event.Scope) (users []event.Principal) {
	if policy.IsUser(scope) {
		return s.AccountsIn(s.Book.Grantees(scope))
	}
	for u := range s.Users() {
		users = append(users, u.URI)
	}
	return users
}

// forbiddenBy returns those of the users who may use persistent chat, but not after a change of policies.
func (s *State) forbiddenBy(ev event.Event, users []event.Principal) (out []event.Principal) {
	after := s.Book.After(ev)
	for _, u := range users {
		if on, decided := after.Enabled(u); decided && !on && s.Enabled(u) {
			out = append(out, u)
		}
	}
	return out
}

// isBan reports whether an event that ends access does so by a policy, which only suspends bots' tokens.
func isBan(ev event.Event) bool {
	switch ev.(type) {
	case *event.PolicyGranted, *event.ChatForbidden, *event.PolicySet, *event.PolicyRemoved, *event.PoolPlaced:
		return true
	}
	return false
}

func (s *State) foldEnding(e *event.Envelope, users []event.Principal, save Saver) {
	keepsTokens := len(users) > 0 && s.Uses(event.Format08) && isBan(e.Event)
	for _, u := range users {
		s.dropSignIns(save, u, func(in *SignedIn) bool { return !keepsTokens || in.Door != event.DoorBot })
		s.endings.Put(save, &ending{u, e.Offset})
	}
}
