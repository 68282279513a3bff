package chat

import (
	"iter"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/internal/barriers"
	"parley/projections/chat/internal/rules/accounts"
)

// MappedGroups returns the groups that follow the single sign-on provider's groups claim, by id.
func (s *State) MappedGroups() iter.Seq[directory.Group] { return s.state.MappedGroups() }

// ClaimIsNews reports whether the values of a groups claim change the groups of an account, or what waits.
func (s *State) ClaimIsNews(user event.Principal, values []string) bool {
	return s.state.ClaimIsNews(user, values)
}

// ClaimNeedsEvent reports whether a groups claim differs from what the pool knows of a user.
func (s *State) ClaimNeedsEvent(user event.Principal, claim chatcmd.GroupsClaim) bool {
	return accounts.ClaimNeedsEvent(&s.state, user, claim)
}

// ClaimConcernsPolicy reports whether a groups claim may change the chat policy of an account that is not disabled.
func (s *State) ClaimConcernsPolicy(user event.Principal, claim chatcmd.GroupsClaim) bool {
	return accounts.ClaimConcernsPolicy(&s.state, user, claim)
}

// ClaimForm returns how the provider has sent the groups claim of an account. It is zero if that is not known.
func (s *State) ClaimForm(user event.Principal) event.ClaimForm { return s.state.ClaimForm(user) }

// ClaimWasMissing reports whether the provider's last change of an account's groups followed from a missing claim.
func (s *State) ClaimWasMissing(user event.Principal) bool { return s.state.ClaimWasMissing(user) }

// WaitingChanges returns the changes from the groups claim of an account that wait for an administrator.
func (s *State) WaitingChanges(user event.Principal) event.WaitingChanges {
	return s.state.WaitingChanges(user)
}

// AccountsWithWaitingChanges returns the accounts for which WaitingChanges has something, ascending.
func (s *State) AccountsWithWaitingChanges() []event.Principal {
	return s.state.AccountsWithWaitingChanges()
}

// NeedsGroupsClaim reports whether groups follow the claim, and an account is neither in one of them nor on a side of
// an information barrier.
func (s *State) NeedsGroupsClaim(user event.Principal) bool {
	anyMapped := false
	for g := range s.MappedGroups() {
		if s.state.Dir.Contains(event.GroupPrincipal(g.ID), user) {
			return false
		}
		anyMapped = true
	}
	sides := s.state.SidesOf(s.state.Dir.User(user))
	return anyMapped && !sides.Any()
}

// BoundAccountsOnNoSide returns the enabled accounts of the provider's users that are on neither side of some
// information barrier with a mapped side, ascending.
func (s *State) BoundAccountsOnNoSide() (accounts []event.Principal) {
	var mapped barriers.Set
	for g := range s.MappedGroups() {
		sides := s.state.SidesOfGroup(g.ID)
		mapped = mapped.Or(sides.A).Or(sides.B)
	}
	for binding := range s.state.Bindings.All() {
		own := s.state.SidesOf(s.state.Dir.User(binding.User))
		if mapped.But(own.A.Or(own.B)).Any() && s.Enabled(binding.User) {
			accounts = append(accounts, binding.User)
		}
	}
	return accounts
}
