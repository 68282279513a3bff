package state

import (
	"strings"

	"parley/log/event"
	"parley/projections/chat/internal/refusal"
)

// An account's authority decides whether its owner still belongs to the organisation: the pool, a directory, the single
// sign-on provider, or the last two together. A directory's refusal disables the account, which ends everything. The
// provider's refusal cannot be told from the end of its session, so it suspends credentials and revokes none.

// CredentialKind is a way to prove an account's identity without the single sign-on provider.
type CredentialKind uint8

// The kinds of credentials.
const (
	CredentialToken       CredentialKind = iota // of a bot or a webhook, a device password, or the word of a front end
	CredentialAdminToken                        // for the admin API
	CredentialOwnPassword                       // the one that the pool stores, or a link to set it
	CredentialOfDirectory                       // a directory's password, or a Kerberos ticket
)

// SignInCredential returns the kind of credential with which a browser signs in, or a bot asks for a token.
func SignInCredential(scheme string) CredentialKind {
	if scheme == "bind" || strings.HasPrefix(scheme, "kerberos") {
		return CredentialOfDirectory
	}
	return CredentialOwnPassword
}

// CheckCredential refuses a credential that the account's authority does not allow now for a type of client. Every
// interface asks it when a credential is shown, and again while the sign-in or connection lasts.
func (s *State) CheckCredential(user event.Principal, kind CredentialKind, door event.Door, now event.Time) error {
	if kind == CredentialOwnPassword || kind == CredentialOfDirectory {
		if err := s.CheckWithoutProvider(user, door); err != nil {
			return err
		}
	}
	switch {
	case kind == CredentialOwnPassword && s.IsDeclaredBot(user):
		return s.checkBotPassword(user)
	case kind == CredentialOwnPassword:
		return s.CheckOwnPassword(user)
	case s.DependsOnProvider(user):
		return s.checkSingleSignOn(user, kind, now)
	}
	return nil
}

// CheckSignIn is CheckCredential for a stored cookie, token, link or device password, or for a SIP device.
func (s *State) CheckSignIn(in *SignedIn, now event.Time) error {
	switch {
	case in.Door == event.DoorProvider && in.Lapsed(now):
		return refusal.Refuse(refusal.CodeForbidden, "the provider has not confirmed this single sign-on lately")
	case in.Door == event.DoorProvider:
		return nil
	case in.Door == event.DoorPage || in.Door == event.DoorLink:
		return s.CheckCredential(in.User, SignInCredential(in.Scheme), in.Door, now)
	case in.NeedsProvider:
		return s.checkSingleSignOn(in.User, CredentialToken, now)
	}
	if err := s.CheckBotToken(in); err != nil {
		return err
	}
	return s.CheckCredential(in.User, CredentialToken, in.Door, now)
}

// CheckOwnPassword refuses a password in the pool for an account whose authority is the provider or a directory.
func (s *State) CheckOwnPassword(user event.Principal) error {
	account := s.Dir.User(user)
	switch {
	case account == nil || !s.Uses(event.Format08):
		return nil
	case s.isGovernedByProvider(user):
		return refusal.Refuse(refusal.CodeConflict, "%s signs in with single sign-on, and has no password in parley; "+
			"SIP clients use a device password. To end that, run `parley user unbind`", user.Address()).About(user)
	}
	return s.CheckNotSynced(user, &account.Info)
}

// CheckNotSynced refuses a password in the pool for an account that directory sync keeps.
func (s *State) CheckNotSynced(user event.Principal, info *event.UserInfo) error {
	if !s.Uses(event.Format08) || s.SourceTable.Get(info.Origin.Directory) == nil {
		return nil
	}
	return refusal.Refuse(refusal.CodeConflict, "%s signs in with the password of the directory %q, and has none in "+
		"parley; SIP clients use Kerberos or a device password", user.Address(), info.Origin.Directory).About(user)
}

// isGovernedByProvider stays true if the provider is removed from the configuration, which must not readmit its
// leavers.
func (s *State) isGovernedByProvider(user event.Principal) bool {
	return s.Uses(event.Format08) && s.Bindings.Get(user) != nil && !s.IsGuest(user)
}

// DependsOnProvider reports whether all credentials of a user work only with a valid single sign-on.
func (s *State) DependsOnProvider(user event.Principal) bool {
	return s.isGovernedByProvider(user) ||
		s.SingleSignOnOnly() && s.Dir.User(user) != nil && !s.belongsToProgram(user) && !s.IsGuest(user)
}

// checkSingleSignOn refuses a credential of a user who has no valid single sign-on. For an admin token, one that the
// provider has not refused is enough, so that administrators can work while the provider is down.
func (s *State) checkSingleSignOn(user event.Principal, kind CredentialKind, now event.Time) error {
	for in := range s.SignIns(user) {
		if in.Door == event.DoorProvider && !in.Expired(now) && (kind == CredentialAdminToken || !in.Lapsed(now)) {
			return nil
		}
	}
	text := "the tokens and device passwords of %s are suspended: sign in to the web client with single sign-on"
	if kind == CredentialOfDirectory {
		text = "%s uses single sign-on: sign in to the web client that way"
	}
	return refusal.Refuse(refusal.CodeForbidden, text, user.Address())
}

// SingleSignOnsBehind returns the single sign-ons of which each keeps the credential of a SIP device from suspension.
// A lapsed one counts, because it may only be dormant. needed is false if the credential needs none.
func (s *State) SingleSignOnsBehind(credential *SignedIn, now event.Time) (all []SignedIn, needed bool) {
	if !credential.NeedsProvider && !s.DependsOnProvider(credential.User) {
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
