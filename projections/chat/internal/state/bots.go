package state

import "parley/log/event"

// BelongsToProgram reports whether an account is that of a bot or an incoming webhook, whose tokens the sign-in policy
// leaves alone. An ordinary account counts too, if it has a token and nothing shows that a person uses it.
func (s *State) BelongsToProgram(user event.Principal) bool {
	account := s.Dir.User(user)
	if account == nil || s.Bindings.Get(user) != nil {
		return false
	}
	if account.Info.Bot {
		return true
	}
	if s.Reg.Admin(user) != 0 || s.Enrolments.Get(user) != nil {
		return false
	}
	hasToken := false
	for in := range s.SignIns(user) {
		if in.InBrowser() || in.Door == event.DoorDevice {
			return false
		}
		hasToken = hasToken || in.Door == event.DoorBot
	}
	return hasToken
}
