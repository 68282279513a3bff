package state

import "parley/log/event"

// IsDeclaredBot reports whether an administrator has said that an account belongs to a program.
func (s *State) IsDeclaredBot(user event.Principal) bool {
	account := s.Dir.User(user)
	return account != nil && account.Info.Bot && s.Bindings.Get(user) == nil
}

// belongsToProgram reports whether the sign-in policies leave the tokens of an account alone. Before format 0.8, an
// ordinary account counts too, if it has a token and nothing has shown that a person uses it.
func (s *State) belongsToProgram(user event.Principal) bool {
	if isBot := s.IsDeclaredBot(user); isBot || s.Uses(event.Format08) {
		return isBot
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
// Only formats 0.6 and 0.7 have these marks.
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
			if s.Uses(event.Format08) {
				s.personMarks.Remove(save, account.URI)
			}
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
	if !s.Uses(event.Format06) || s.Uses(event.Format08) || s.personMarks.Get(user) != nil {
		return
	}
	if account := s.Dir.User(user); account != nil && s.SignOfPerson(user, 0) != "" {
		s.personMarks.Put(save, &personMark{account.URI})
	}
}
