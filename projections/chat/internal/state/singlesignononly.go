package state

import (
	"slices"
	"strings"

	"parley/log/event"
	"parley/projections/chat/internal/refusal"
)

// SingleSignOnOnly reports whether people get in only through the provider. That is so on all nodes as soon as one
// running node has the key oidc.only, so a forgotten file opens no way in. A node that is down counts only while all
// are, so that it cannot keep the others from ending the policy.
func (s *State) SingleSignOnOnly() bool {
	var onAny, onRunning bool
	s.nodeSettings.Scan(func(row *nodeSettings) bool {
		byKey := func(v settingValue, key string) int { return strings.Compare(v.key, key) }
		if i, found := slices.BinarySearchFunc(row.values, "oidc.only", byKey); found && row.values[i].value == "true" {
			node := s.NodeTable.Get(row.node)
			onAny, onRunning = true, node != nil && node.Alive
		}
		return !onRunning
	})
	if onRunning || !onAny {
		return onRunning
	}
	for node := range s.Nodes() {
		if node.Alive {
			return false
		}
	}
	return true
}

// CheckWithoutProvider refuses an account's password, a directory's password, a Kerberos ticket or a password link, if
// oidc.only does not allow it for a type of client. Only declared bots keep their passwords, and not in a browser.
// Guests, whom the provider does not know, keep theirs in a browser.
func (s *State) CheckWithoutProvider(user event.Principal, door event.Door) error {
	if !s.SingleSignOnOnly() {
		return nil
	}
	if s.IsGuest(user) && (door == event.DoorPage || door == event.DoorLink) {
		return nil
	}
	if s.IsDeclaredBot(user) && (door == event.DoorBot || door == event.DoorSIP) {
		return nil
	}
	return refusal.Refuse(refusal.CodeForbidden, "this server admits people only through single sign-on (oidc.only)")
}

// DependsOnProvider reports whether all tokens and SIP devices of a user work only with a valid single sign-on.
func (s *State) DependsOnProvider(user event.Principal) bool {
	return s.SingleSignOnOnly() && s.Dir.User(user) != nil && !s.BelongsToProgram(user) && !s.IsGuest(user)
}

// CheckSuspension refuses the tokens and SIP devices of a user who depends on the provider, and has no valid sign-in
// there.
func (s *State) CheckSuspension(user event.Principal, now event.Time) error {
	if !s.DependsOnProvider(user) || s.hasValidSingleSignOn(user, now) {
		return nil
	}
	const text = "the tokens and device passwords of %s are suspended: sign in to the web client with single sign-on"
	return refusal.Refuse(refusal.CodeForbidden, text, user.Address())
}

// ProviderAllows reports whether a cookie, token, link or device password works at a time, as far as that depends on
// single sign-on.
func (s *State) ProviderAllows(in *SignedIn, now event.Time) bool {
	switch {
	case in.Door == event.DoorProvider:
		return !in.Lapsed(now)
	case in.Door == event.DoorPage || in.Door == event.DoorLink:
		return !s.SingleSignOnOnly() || s.IsGuest(in.User)
	case s.needsSingleSignOn(in):
		return s.hasValidSingleSignOn(in.User, now)
	}
	return true
}

func (s *State) needsSingleSignOn(credential *SignedIn) bool {
	return credential.NeedsProvider || s.DependsOnProvider(credential.User)
}

// SingleSignOnsBehind returns the single sign-ons of which each keeps the credential of a SIP device from suspension.
// A lapsed one counts, because it may only be dormant. needed is false if the credential needs none.
func (s *State) SingleSignOnsBehind(credential *SignedIn, now event.Time) (all []SignedIn, needed bool) {
	if !s.needsSingleSignOn(credential) {
		return nil, false
	}
	needsFactor := credential.Door == event.DoorDevice && s.EverybodyNeedsFactor() &&
		s.devicesNeedFactorOfProvider(credential.User)
	for in := range s.SignIns(credential.User) {
		if in.Door == event.DoorProvider && !in.Expired(now) && (in.SecondFactor || !needsFactor) {
			all = append(all, in)
		}
	}
	return all, true
}

func (s *State) hasValidSingleSignOn(user event.Principal, now event.Time) bool {
	for in := range s.SignIns(user) {
		if in.Door == event.DoorProvider && !in.Expired(now) && !in.Lapsed(now) {
			return true
		}
	}
	return false
}
