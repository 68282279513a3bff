package chat

import (
	"iter"
	"slices"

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

// HasBindings reports whether any account is bound to a user of a provider.
func (s *State) HasBindings() bool { return s.state.Bindings.Len() > 0 }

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

// DevicePasswordSuspended reports whether a device password needs a single sign-on or a second factor that its user
// lacks. One that only waits for the provider to confirm a dormant sign-on is not suspended. A device that a
// front end vouches for has a credential with DoorSIP, and needs no factor.
func (s *State) DevicePasswordSuspended(password *SignedIn, now event.Time) bool {
	signOns, needed := s.SingleSignOnsBehind(password, now)
	return needed && len(signOns) == 0 || password.Door == event.DoorDevice && s.state.AwaitsFactor(password)
}

// DevicePasswordsSuspendedWithout returns the device passwords that the end of a sign-in would suspend.
func (s *State) DevicePasswordsSuspendedWithout(in *SignedIn, now event.Time) []SignedIn {
	if in.Door != event.DoorProvider {
		return nil
	}
	return slices.DeleteFunc(s.DevicePasswords(in.User), func(password SignedIn) bool {
		signOns, _ := s.SingleSignOnsBehind(&password, now)
		return len(signOns) != 1 || signOns[0].SignIn != in.SignIn || s.DevicePasswordSuspended(&password, now)
	})
}

// SingleSignOnsBehind returns the single sign-ons of which each keeps the credential of a SIP device from suspension.
// Some may have lapsed. needed is false if the credential needs none.
func (s *State) SingleSignOnsBehind(credential *SignedIn, now event.Time) (all []SignedIn, needed bool) {
	return s.state.SingleSignOnsBehind(credential, now)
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
