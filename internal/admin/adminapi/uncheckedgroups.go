package adminapi

import (
	"parley/log/event"
	"parley/projections/chat"
)

// AccountsWithUncheckedGroups returns the provider's users who are signed in, but not through the provider. The pool
// has no token with which to ask for their groups, so it would miss a move.
func AccountsWithUncheckedGroups(s *chat.State, now event.Time) (accounts []event.Principal) {
	if s.SingleSignOnOnly() || !hasMappedGroups(s) {
		return nil
	}
	for binding := range s.Bindings() {
		_, isChecked := s.LatestSingleSignOn(binding.User, now)
		if !isChecked && s.Enabled(binding.User) && isSignedIn(s, binding.User, now) {
			accounts = append(accounts, binding.User)
		}
	}
	return accounts
}

func hasMappedGroups(s *chat.State) bool {
	for range s.MappedGroups() {
		return true
	}
	return false
}

func isSignedIn(s *chat.State, user event.Principal, now event.Time) bool {
	for in := range s.SignIns(user) {
		if s.CredentialWorks(&in, now) {
			return true
		}
	}
	return false
}
