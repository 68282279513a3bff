package state

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat/directory/plan"
	"parley/projections/internal/people"
)

// A person is not an address. The tables of the state go by the present address, and a rename moves their rows. Events and
// messages keep the address of their time, and package people tells whose that was.

// People returns who had which address, to be read only.
func (s *State) People() *people.Book { return &s.PeopleTable }

// UserByID returns the account with an id.
func (s *State) UserByID(id event.UserID) (User, bool) { return s.User(s.PeopleTable.Account(id)) }

// Author returns how to show who acted under an address at a time: with an address that means this person now, and the
// display name, which may be empty.
func (s *State) Author(by event.Principal, at event.Time) (now event.Principal, name string) {
	o, known := s.PeopleTable.At(by, at)
	if known && !o.Present() {
		by = s.PeopleTable.Name(o.ID)
	}
	if u := s.Dir.User(by); u != nil {
		return by, u.Info.DisplayName
	}
	return by, o.Name
}

// Wrote reports whether it was the present owner of an address who acted under another or the same one at a time.
func (s *State) Wrote(user, by event.Principal, at event.Time) bool {
	now, _ := s.Author(by, at)
	return now == user
}

// Former returns event.MessageImported.Former for a message.
func (s *State) Former(author event.Principal, at event.Time) bool {
	return !s.Wrote(author, author, at) && s.Dir.User(author) != nil
}

// Plan returns an empty plan of the directory.
func (s *State) Plan() *plan.Plan { return plan.NewPlan(s.Dir).WithPeople(&s.PeopleTable) }

// userRenamed moves all that was given to an account to its new address. What userRemoved drops belongs here too.
func (s *State) userRenamed(e *event.Envelope, v *event.UserRenamed, save Saver) error {
	for x := range s.SessionsOf(v.User) {
		return contradiction("%s is still in room %s", v.User, x.Room)
	}
	if err := s.foldDirectory(e, save); err != nil {
		return err
	}
	to := s.Dir.User(v.To).URI
	s.moveRoles(save, v.User, to)
	s.moveSignIns(save, v.User, to, e.Offset)
	for _, p := range slices.Collect(s.Settings(v.User)) {
		s.swapSetting(save, &p, nil)
		if p.User = to; p.Category != SignInSetting || s.FindSignIn(to, SignInIDOf(p.Instance)) != nil {
			s.swapSetting(save, nil, new(p))
		}
	}
	marks := slices.Collect(s.Marks(v.User))
	s.dropMarks(save, marks)
	for _, m := range marks {
		m.User = to
		s.putMark(save, &m)
	}
	s.Personal.Rename(save, v.User, to)
	s.Profiles.Rename(save, v.User, to)
	s.moveSides(save, v.User, to)
	s.moveCrossings(save, v.User, to)
	s.Book.Rename(save, v.User, to)
	s.Reg.Rename(save, v.User, to)
	s.Oversight.Rename(save, v.User, to)
	s.Box.Rename(v.User, to, save)
	if b, bound := s.Bindings.Value(v.User); bound {
		s.unbind(save, v.User)
		b.User = to
		s.bind(save, &b)
	}
	return nil
}

// moveRoles leaves the access lists as they are, because they go by the account's number.
func (s *State) moveRoles(save Saver, from, to event.Principal) {
	hadRoles := s.Grants.hasAny(to) // before an account had the address
	for _, g := range slices.Collect(s.Grants.Of(from)) {
		s.Grants.drop(save, g)
		g.Principal = to
		g.role |= s.Grants.get(g.Room, to).role
		s.Grants.put(save, g)
	}
	if hadRoles {
		s.noteAccount(s.Dir.User(to))
	}
}

// moveSignIns ends what was proven for the old address. The tokens of bots stay, because nobody is there to sign in again.
func (s *State) moveSignIns(save Saver, from, to event.Principal, at event.Offset) {
	for _, x := range slices.Collect(s.SignIns(from)) {
		s.signIns.Drop(save, &x)
		if x.User, x.Offset = to, at; x.Door == event.DoorBot {
			s.signIns.Put(save, &x)
		}
	}
	s.endings.Put(save, &ending{from, at})
}

// SignInFrom is SignIn for a credential that names the address for which it was issued. The account may have another one by now.
func (s *State) SignInFrom(user event.Principal, id event.SignInID) (SignedIn, bool) {
	if x, ok := s.SignIn(user, id); ok {
		return x, true
	}
	for _, o := range s.PeopleTable.Owners(user) {
		if x, ok := s.SignIn(s.PeopleTable.Account(o.ID), id); ok {
			return x, true
		}
	}
	return SignedIn{}, false
}

func IdOf(f *event.FormerAddressImported) event.UserID {
	if f.ID == "" {
		return event.IDByName(f.User, f.DisplayName)
	}
	return f.ID
}

// KnownOwner returns who had an address at the end of an entry, if the pool knows it for sure.
func (s *State) KnownOwner(f *event.FormerAddressImported) event.UserID {
	if o, _ := s.PeopleTable.At(f.User, f.Until); o.Until == f.Until || o.Since != 0 && o.Since <= f.Until {
		return o.ID
	}
	return ""
}

// Contradicts reports whether the pool knows that somebody else had an address at the end of an entry.
func (s *State) Contradicts(f *event.FormerAddressImported) bool {
	owner := s.KnownOwner(f)
	return owner != "" && owner != IdOf(f)
}

// foldPeople follows an event that may change whose an address is or was.
func (s *State) foldPeople(e *event.Envelope, name string, save Saver) {
	if v, ok := e.Event.(*event.UserChanged); ok {
		s.Profiles.ChangeID(save, s.PeopleTable.ID(v.User), v.Info.ID)
	}
	s.PeopleTable.Fold(e, name, save)
	s.HoldTable.Follow(&s.PeopleTable, e)
}
