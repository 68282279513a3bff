package chat

import (
	"iter"

	"parley/log/event"
	"parley/projections/chat/internal/rules/accounts"
)

// AccountsBoundTo returns the accounts of a provider's user. Only releases before 0.5 have bound more than one.
func (s *State) AccountsBoundTo(issuer, subject string) []event.Principal {
	return accounts.AccountsBoundTo(&s.state, issuer, subject)
}

// Bindings returns the bindings of all accounts. Those of one user of a provider follow each other.
func (s *State) Bindings() iter.Seq[Binding] {
	return func(yield func(Binding) bool) {
		s.state.BindingsBySubject.Scan(func(b *Binding) bool { return yield(*b) })
	}
}

// SignInsAt returns the sign-ins of one type of client, by user. Some may have expired.
func (s *State) SignInsAt(door event.Door) iter.Seq[SignedIn] {
	return s.state.SignInsAt(door)
}

// DevicePasswords returns those of a user, by id.
func (s *State) DevicePasswords(user event.Principal) []SignedIn {
	return accounts.DevicePasswords(&s.state, user)
}

// DevicePasswordWorks reports whether a user has a device password, and whether it admits a device at a time.
func (s *State) DevicePasswordWorks(user event.Principal, id event.SignInID, now event.Time) bool {
	password := s.state.FindSignIn(user, id)
	return password != nil && s.state.CredentialWorks(password, now)
}

// LatestSingleSignOn returns the unexpired single sign-on of a user that the provider has confirmed last. It may have
// lapsed. Using the user's other credentials counts as using this sign-in.
func (s *State) LatestSingleSignOn(user event.Principal, now event.Time) (latest SignedIn, found bool) {
	for in := range s.state.SignIns(user) {
		isLater := !found || in.Renewal.Confirmed > latest.Renewal.Confirmed
		if in.Door == event.DoorProvider && !in.Expired(now) && isLater {
			latest, found = in, true
		}
	}
	return latest, found
}
