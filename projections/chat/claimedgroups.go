package chat

import (
	"iter"

	"parley/log/event"
	"parley/projections/chat/directory"
)

// MappedGroups returns the groups that follow the single sign-on provider's groups claim, by id.
func (s *State) MappedGroups() iter.Seq[directory.Group] { return s.state.MappedGroups() }

// ClaimIsNews reports whether the values of a groups claim change the groups of an account, or what waits.
func (s *State) ClaimIsNews(user event.Principal, values []string) bool {
	return s.state.ClaimIsNews(user, values)
}

// WaitingChanges returns the changes from the groups claim of an account that wait for an administrator.
func (s *State) WaitingChanges(user event.Principal) event.WaitingChanges {
	return s.state.WaitingChanges(user)
}

// AccountsWithWaitingChanges returns the accounts for which WaitingChanges has something, ascending.
func (s *State) AccountsWithWaitingChanges() []event.Principal {
	return s.state.AccountsWithWaitingChanges()
}
