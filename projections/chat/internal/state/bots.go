package state

import "parley/log/event"

// BelongsToProgram reports whether an account is that of a bot or an incoming webhook, whose tokens the sign-in policy
// leaves alone. An ordinary account counts too, if it has a token and nothing has shown that a person uses it.
func (s *State) BelongsToProgram(user event.Principal) bool {
	account := s.Dir.User(user)
	if account == nil || s.Bindings.Get(user) != nil {
		return false
	}
	if account.Info.Bot {
		return true
	}
	if s.personMarks.Get(user) != nil || s.SignOfPerson(user, 0) != "" {
		return false
	}
	for in := range s.SignIns(user) {
		if in.Door == event.DoorBot {
			return true
		}
	}
	return false
}

// SignOfPerson says what shows that a person uses an account, or returns "". With the time 0, expired sign-ins count.
func (s *State) SignOfPerson(user event.Principal, now event.Time) string {
	switch {
	case s.Reg.Admin(user) != 0:
		return "has a role"
	case s.Bindings.Get(user) != nil:
		return "is bound to single sign-on"
	case s.Enrolments.Get(user) != nil:
		return "has a second factor"
	}
	for in := range s.SignIns(user) {
		if (in.InBrowser() || in.Door == event.DoorDevice) && !in.Expired(now) {
			return "is signed in to the web client or has a device password"
		}
	}
	return ""
}

// personMark says that an account has had a SignOfPerson. Otherwise signing out would revive a suspended token.
//
//wiregen:method code
type personMark struct {
	user event.Principal `wire:"1"`
}

func (m *personMark) key() event.Principal { return m.user }

// foldPersonMarks follows an event that has been folded. Bindings, factors and device passwords come with a sign-in.
func (s *State) foldPersonMarks(e *event.Envelope, save Saver) {
	switch v := e.Event.(type) {
	case *event.FormatRaised:
		for account := range s.Users() {
			s.markIfPerson(account.URI, save)
		}
	case *event.SignedIn:
		s.markIfPerson(e.By, save)
	case *event.AdminChanged:
		s.markIfPerson(v.Admin, save)
	case *event.UserCreated: // its address may have a role already
		s.markIfPerson(v.User, save)
	case *event.UserRenamed:
		if s.personMarks.Get(v.User) != nil {
			s.personMarks.Remove(save, v.User)
			s.personMarks.Put(save, &personMark{v.To})
		}
		s.markIfPerson(v.To, save)
	case *event.UserRemoved:
		s.personMarks.Remove(save, v.User)
	}
}

func (s *State) markIfPerson(user event.Principal, save Saver) {
	if !s.Uses(event.Format06) || s.personMarks.Get(user) != nil {
		return
	}
	if account := s.Dir.User(user); account != nil && s.SignOfPerson(user, 0) != "" {
		s.personMarks.Put(save, &personMark{account.URI})
	}
}
