package chat

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat/directory/plan"
	"parley/projections/chat/table"
	"parley/projections/internal/people"
)

// A person is not an address. The tables of the state go by the present address, and a rename moves their rows. Events and
// messages keep the address of their time, and package people tells whose that was.

// People returns who had which address, to be read only.
func (s *State) People() *people.Book { return &s.people }

// UserByID returns the account with an id.
func (s *State) UserByID(id event.UserID) (User, bool) { return s.User(s.people.Account(id)) }

// Author returns how to show who acted under an address at a time: with an address that means this person now, and the
// display name, which may be empty.
func (s *State) Author(by event.Principal, at event.Time) (now event.Principal, name string) {
	o, known := s.people.At(by, at)
	if known && !o.Present() {
		by = s.people.Name(o.ID)
	}
	if u := s.dir.User(by); u != nil {
		return by, u.Info.DisplayName
	}
	return by, o.Name
}

// Wrote reports whether it was the present owner of an address who acted under another or the same one at a time.
func (s *State) Wrote(user, by event.Principal, at event.Time) bool {
	now, _ := s.Author(by, at)
	return now == user
}

// former returns event.MessageImported.Former for a message.
func (s *State) former(author event.Principal, at event.Time) bool {
	return s.Uses(event.Format03) && !s.Wrote(author, author, at) && s.dir.User(author) != nil
}

// plan returns an empty plan of the directory. Before format 0.3 it ignores ids.
func (s *State) plan() *plan.Plan {
	if s.Uses(event.Format03) {
		return plan.NewPlan(s.dir).WithPeople(&s.people)
	}
	return plan.NewPlan(s.dir)
}

// MayRename refuses a change of an address in a pool that cannot record it yet.
func (s *State) MayRename() error { return s.CheckFormat(&event.UserRenamed{}) }

// planRename adds the new address of one account to an empty plan.
func (s *State) planRename(what string, p *plan.Plan, was, to event.Principal) error {
	if err := s.MayRename(); err != nil {
		return err
	}
	if to.Parked() {
		return faulty(what, plan.Refuse(plan.Invalid, "D1", to, "nobody can use the address %s", to))
	}
	if f := p.Rename(map[event.Principal]event.Principal{was: to})[was]; f != nil {
		return faulty(what, f)
	}
	return nil
}

// recategorize returns the events that keep the lists of categories with the people in them. A renamed account is listed under
// its new address, and a new owner of an address loses the entries of an earlier one.
func (d *decider) recategorize(p *plan.Plan, changes []event.Event) (out []event.Draft) {
	next := map[event.Principal]event.Principal{} // "": the entry goes
	arrives := func(who event.Principal, id event.UserID) {
		if all := d.s.people.Owners(who); len(all) > 0 && all[len(all)-1].ID != id {
			next[who] = ""
		}
	}
	for _, e := range changes {
		if v, ok := e.(*event.UserCreated); ok {
			arrives(v.User, v.Info.ID)
		}
	}
	for _, was := range p.Renamed() {
		arrives(p.After(was), d.s.people.ID(was))
	}
	for _, was := range p.Renamed() {
		next[was] = p.After(was)
	}
	if len(next) == 0 {
		return nil
	}
	d.s.categories.Scan(func(g *category) bool {
		info, changed := g.Info, false
		for _, list := range []*[]event.Principal{&info.Allowed, &info.Denied, &info.Creators} {
			if slices.ContainsFunc(*list, func(who event.Principal) bool { _, ok := next[who]; return ok }) {
				*list, changed = replaced(*list, next), true
			}
		}
		if changed {
			out = append(out, d.draft("", &event.CategoryChanged{Category: g.ID, Info: info}))
		}
		return true
	})
	return out
}

// replaced returns a sorted copy of a list with some principals replaced, or left out for "".
func replaced(list []event.Principal, next map[event.Principal]event.Principal) (out []event.Principal) {
	for _, who := range list {
		if to, ok := next[who]; ok {
			who = to
		}
		if who != "" {
			out = append(out, who)
		}
	}
	return sorted(out)
}

// userRenamed moves all that was given to an account to its new address. What userRemoved drops belongs here too.
func (s *State) userRenamed(e *event.Envelope, v *event.UserRenamed, save Saver) error {
	for x := range s.SessionsOf(v.User) {
		return contradiction("%s is still in room %s", v.User, x.Room)
	}
	if err := s.foldDirectory(e, save); err != nil {
		return err
	}
	to := s.dir.User(v.To).URI
	s.moveRoles(save, v.User, to)
	s.moveSignIns(save, v.User, to, e.Offset)
	for _, p := range slices.Collect(s.Settings(v.User)) {
		s.swapSetting(save, &p, nil)
		if p.User = to; p.Category != SignInSetting || s.signIn(to, SignInIDOf(p.Instance)) != nil {
			s.swapSetting(save, nil, new(p))
		}
	}
	marks := slices.Collect(s.Marks(v.User))
	s.dropMarks(save, marks)
	for _, m := range marks {
		m.User = to
		s.putMark(save, &m)
	}
	s.movePreferences(save, v.User, to)
	s.moveSides(save, v.User, to)
	s.moveCrossings(save, v.User, to)
	s.book.Rename(save, v.User, to)
	s.reg.Rename(save, v.User, to)
	s.box.Rename(v.User, to, save)
	if b, bound := s.bindings.Value(v.User); bound {
		s.bindings.Remove(save, v.User)
		b.User = to
		s.bindings.Put(save, &b)
	}
	return nil
}

// moveRoles leaves the access lists as they are, because they go by the account's number.
func (s *State) moveRoles(save Saver, from, to event.Principal) {
	given := s.grantsOf.From
	early := table.While(given, &grant{principal: to}, func(g *grant) bool { return g.principal == to }) // before an account had the address
	for _, old := range table.While(given, &grant{principal: from}, func(g *grant) bool { return g.principal == from }) {
		g := *old
		s.grants.Drop(save, old)
		s.grantsOf.Remove(old)
		g.principal = to
		if has := s.grants.Get(&g); has != nil {
			g.role |= has.role
		}
		s.grants.Put(save, &g)
		s.grantsOf.Set(&g)
	}
	if len(early) > 0 {
		s.noteAccount(s.dir.User(to))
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
	for _, o := range s.people.Owners(user) {
		if x, ok := s.SignIn(s.people.Account(o.ID), id); ok {
			return x, true
		}
	}
	return SignedIn{}, false
}

// ImportFormerAddresses records who had addresses in the system that messages are imported from. An entry without an id gets
// one that follows from its address and name. Entries that the pool has, or that it Contradicts, lead to no event.
type ImportFormerAddresses struct {
	List []event.FormerAddressImported `wire:"1"`
}

func idOf(f *event.FormerAddressImported) event.UserID {
	if f.ID == "" {
		return event.IDByName(f.User, f.DisplayName)
	}
	return f.ID
}

// knownOwner returns who had an address at the end of an entry, if the pool knows it for sure.
func (s *State) knownOwner(f *event.FormerAddressImported) event.UserID {
	if o, _ := s.people.At(f.User, f.Until); o.Until == f.Until || o.Since != 0 && o.Since <= f.Until {
		return o.ID
	}
	return ""
}

// Contradicts reports whether the pool knows that somebody else had an address at the end of an entry.
func (s *State) Contradicts(f *event.FormerAddressImported) bool {
	owner := s.knownOwner(f)
	return owner != "" && owner != idOf(f)
}

func (d *decider) importFormerAddresses(c *ImportFormerAddresses) (out Decision, err error) {
	if len(c.List) > MaxImportRows {
		return Decision{}, Refuse(CodeTooLarge, "cannot import %d former addresses in one command; the maximum is %d", len(c.List), MaxImportRows)
	}
	var bad faults
	seen := map[event.Tenure]bool{}
	for i, f := range c.List {
		f.ID = idOf(&f)
		switch key := (event.Tenure{Address: f.User, To: f.Until}); {
		case !plan.IsUser(f.User) || !plan.IsUser(f.User.Unparked()):
			bad.add(i, Refuse(CodeInvalid, "%q is not an address; use \"sip:user@domain\" in lower case", f.User))
		case !event.IsGUID(string(f.ID)):
			bad.add(i, Refuse(CodeInvalid, "the id %q of %s is not a GUID in lower case", f.ID, f.User))
		case f.Until <= 0 || f.Until >= d.env.At:
			bad.add(i, Refuse(CodeInvalid, "the time until which somebody had the address %s is missing or in the future", f.User))
		case checkLine("name", f.DisplayName, plan.MaxNameBytes) != nil:
			bad.add(i, Refuse(CodeInvalid, "the display name of %s is not one line of at most %d bytes", f.User, plan.MaxNameBytes))
		case d.s.knownOwner(&f) == "" && !seen[key]:
			seen[key] = true
			out.Events = append(out.Events, d.draft("", &f))
		}
	}
	if err := bad.refusal("import the former addresses"); err != nil {
		return Decision{}, err
	}
	out.Result.Changed = uint64(len(out.Events))
	return out, nil
}

// foldPeople follows an event that may change whose an address is or was.
func (s *State) foldPeople(e *event.Envelope, name string, save Saver) {
	s.people.Fold(e, name, save)
	s.holds.Follow(&s.people, e)
}
