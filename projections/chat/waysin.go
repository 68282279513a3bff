package chat

import (
	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/internal/state"
)

// LostWaysIn has the enabled accounts that lose a way in when the upgrade is finished. Each list is ascending.
type LostWaysIn struct {
	Password   []event.Principal // their password in the pool is refused
	NeedSignOn []event.Principal // their other credentials begin to need a valid single sign-on
	Programs   []event.Principal // their tokens stop, because they are no declared bots
	SIP        []event.Principal // with their second factor they need a device password, and do not use one
}

// WaysInLostByUpgrade compares the credentials of all accounts under the pool's format and under the newest one.
func (s *State) WaysInLostByUpgrade(now event.Time) (lost LostWaysIn) {
	before, after := &s.state, s.state.InNewestFormat()
	hasAdminToken := map[event.Principal]bool{}
	for token := range s.AdminTokens() {
		hasAdminToken[token.Admin] = hasAdminToken[token.Admin] || token.Expires == 0 || now < token.Expires
	}
	for account := range s.Users() {
		user := account.URI
		if !s.Enabled(user) {
			continue
		}
		takesPassword := func(in *state.State) bool {
			return in.CheckCredential(user, state.CredentialOwnPassword, event.DoorPage, now) == nil
		}
		if !directory.NoSecret(&account.Secret) && takesPassword(before) && !takesPassword(after) {
			lost.Password = append(lost.Password, user)
		}
		if !before.NeedsDevicePassword(user) && after.NeedsDevicePassword(user) && s.lacksDevicePassword(user) {
			lost.SIP = append(lost.SIP, user)
		}
		_, isSynced := s.Source(account.Info.Origin.Directory)
		hasOtherWay, losesToken := isSynced || hasAdminToken[user], false
		for in := range s.SignIns(user) {
			isIndependent := in.Door != event.DoorProvider && !in.NeedsProvider && !in.ByDevicePassword()
			isPassword := in.Door == event.DoorLink ||
				in.Door == event.DoorPage && state.SignInCredential(in.Scheme) == state.CredentialOwnPassword
			if isIndependent && !isPassword && before.CredentialWorks(&in, now) {
				hasOtherWay = true
				losesToken = losesToken || in.Door == event.DoorBot && !after.CredentialWorks(&in, now)
			}
		}
		switch _, bound := s.Binding(user); {
		case bound && hasOtherWay && !before.DependsOnProvider(user) && after.DependsOnProvider(user):
			lost.NeedSignOn = append(lost.NeedSignOn, user)
		case !bound && losesToken:
			lost.Programs = append(lost.Programs, user)
		}
	}
	return lost
}

// lacksDevicePassword reports whether a user who may use SIP has no device password, or a device that does not use one.
func (s *State) lacksDevicePassword(user event.Principal) bool {
	for in := range s.SignIns(user) {
		if in.Door == event.DoorSIP && !in.ByDevicePassword() && !in.ByFrontEnd() {
			return true
		}
	}
	return !s.IsGuest(user) && len(s.DevicePasswords(user)) == 0
}
