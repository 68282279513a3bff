package state

import "parley/log/event"

// A pool can require a second factor of everybody. That ends no credential: it suspends those that rest on a password
// alone, so ending the requirement lets everybody back in.

// EverybodyNeedsFactor reports whether the pool requires a second factor of all people.
func (s *State) EverybodyNeedsFactor() bool {
	rule := s.factorRule.Get("")
	return rule != nil && rule.everybody
}

// HasFactor reports whether a user has enrolled a second factor, or has a single sign-on that reported one.
// A lapsed sign-in counts, because it may only be dormant.
func (s *State) HasFactor(user event.Principal) bool {
	if s.Enrolments.Get(user) != nil {
		return true
	}
	for in := range s.SignIns(user) {
		if in.Door == event.DoorProvider && in.SecondFactor && !in.Expired(s.Head.at) {
			return true
		}
	}
	return false
}

// AwaitsFactor reports whether a cookie, token or device password is suspended, because everybody needs a second
// factor. A browser with such a cookie can only enrol one.
func (s *State) AwaitsFactor(in *SignedIn) bool {
	return s.NeedsFactorToChat(in.User) && !s.MeetsFactorPolicy(in)
}

// NeedsFactorToChat reports whether everybody needs a second factor, or the user is a guest of a pool that admits its
// own people only through single sign-on.
func (s *State) NeedsFactorToChat(user event.Principal) bool {
	return s.EverybodyNeedsFactor() || s.IsGuest(user) && s.SingleSignOnOnly()
}

// MeetsFactorPolicy reports whether a cookie, token or device password works if everybody needs a second factor.
func (s *State) MeetsFactorPolicy(in *SignedIn) bool {
	switch in.Door {
	case event.DoorBot:
		return s.belongsToProgram(in.User) || s.HasFactor(in.User)
	case event.DoorDevice:
		return !s.devicesNeedFactorOfProvider(in.User) || in.NeedsProvider && s.HasFactor(in.User)
	default:
		return in.SecondFactor
	}
}

// devicesNeedFactorOfProvider reports whether only a single sign-on can show a second factor for a user's device
// passwords. Enrolling a first factor ends the earlier device passwords.
func (s *State) devicesNeedFactorOfProvider(user event.Principal) bool {
	return s.Enrolments.Get(user) == nil && !s.IsDeclaredBot(user)
}

// PasswordSuffices reports whether the pool lets an account's password alone admit a program.
func (s *State) PasswordSuffices(user event.Principal) bool {
	return !s.EverybodyNeedsFactor() || s.IsDeclaredBot(user)
}
