package state

import (
	"fmt"
	"iter"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/directory/bulk"
	"parley/projections/chat/directory/plan"
	"parley/projections/chat/internal/refusal"
)

// The rows of an import; see package bulk.
type (
	ImportRow    = bulk.Row
	ImportKind   = bulk.Kind
	ImportFields = bulk.Fields
)

// User is an account.
type User = directory.User

// Faulty turns the fault of a plan into a refusal.
func Faulty(what string, f *plan.Fault) *refusal.Refusal {
	code := map[plan.Class]refusal.Code{plan.Invalid: refusal.CodeInvalid, plan.NotFound: refusal.CodeNotFound, plan.Conflict: refusal.CodeConflict,
		plan.TooLarge: refusal.CodeTooLarge}[f.Class]
	r := refusal.Refuse(code, "cannot %s: %s", what, f)
	r.Rule, r.Principal = f.Rule, f.Who
	return r
}

// unknown is faulty for a name that a command mentions: the fault says all.
func unknown(f *plan.Fault) *refusal.Refusal {
	r := Faulty("find it", f)
	r.Text = refusal.Refuse(r.Code, "%s", f).Text
	return r
}

// BadRows returns a refusal that lists all invalid rows, nil if there are none.
func BadRows(rows int, bad []bulk.BadRow) error {
	if len(bad) == 0 {
		return nil
	}
	r := Faulty("import the directory", bad[0].Fault)
	text := fmt.Sprintf("%d of %d rows are bad, nothing was changed; line %d: %s", len(bad), rows, bad[0].Line, bad[0].Fault)
	r.Text = refusal.Refuse(r.Code, "%s", text).Text
	for _, b := range bad {
		r.Rows = append(r.Rows, refusal.RowFault{Line: b.Line, Text: b.Fault.Error(), Rule: b.Fault.Rule})
	}
	return r
}

// CheckImport checks the rows of an import of any size as the command would. It returns nil or a *Refusal with all
// invalid rows. A file with more than MaxImportRows is imported in parts: when it was checked as a whole, a part fails
// only if the directory changes meanwhile.
func (s *State) CheckImport(rows []ImportRow) error {
	n := 0
	newID := func() string {
		n++
		return fmt.Sprintf("%s%012x", triedID, n)
	}
	p := s.Plan()
	bad := bulk.Check(p, rows, newID)
	for _, b := range bad {
		b.Fault.Text = triedIDs.ReplaceAllStringFunc(b.Fault.Text, func(id string) string { return triedName(p, id) })
		if strings.Contains(string(b.Fault.Who), triedID) {
			b.Fault.Who = ""
		}
	}
	return BadRows(len(rows), bad)
}

// triedID begins the ids of groups and units that a check invents. In messages they are replaced by names.
const triedID = "ffffffff-ffff-4fff-8fff-"

var triedIDs = regexp.MustCompile(`(?:group:|ou:)?` + triedID + `[0-9a-f]{12}`)

func triedName(p *plan.Plan, text string) string {
	id := text[strings.Index(text, triedID):]
	if g := p.Group(event.GroupID(id)); g != nil {
		return strconv.Quote(g.Info.Name)
	}
	if u := p.Unit(event.UnitID(id)); u != nil {
		return strconv.Quote(u.Info.Name)
	}
	return text
}

// ResolvePrincipal finds a principal by "*", "domain:NAME", "group:GUID", "ou:GUID", a SIP address, a distinguished
// name, or the name of a group. Every error is a *Refusal.
func (s *State) ResolvePrincipal(text string) (event.Principal, error) {
	p, f := plan.Resolve(s.Dir, text)
	if f != nil {
		return "", unknown(f)
	}
	if err := s.checkDomain(text, p); err != nil {
		return "", err
	}
	return p, nil
}

// ResolveUnit finds an organisational unit by distinguished name or "ou:GUID"; "" is the top. Every error is a
// *Refusal.
func (s *State) ResolveUnit(text string) (event.UnitID, error) {
	id, f := plan.Place(s.Dir, text)
	if f != nil {
		return "", unknown(f)
	}
	if err := s.checkDomain(text, event.UnitPrincipal(id)); err != nil {
		return "", err
	}
	return id, nil
}

// ResolveEntry reads the name of an object that is made or renamed: a name, or a distinguished name that begins with typ. placed reports
// whether it also names the unit that the object shall be in. Every error is a *Refusal.
func (s *State) ResolveEntry(typ, text string) (name string, in event.UnitID, placed bool, err error) {
	name, in, placed, f := plan.Entry(s.Dir, typ, text)
	if f != nil {
		return "", "", false, unknown(f)
	}
	if err := s.checkDomain(text, event.UnitPrincipal(in)); err != nil {
		return "", "", false, err
	}
	return name, in, placed, nil
}

// DistinguishedName returns the distinguished name of a group, a unit or an account, "" if it has none.
func (s *State) DistinguishedName(p event.Principal) string {
	return plan.DN(s.Dir, p, s.homeDomain(p))
}

// foldDirectory folds an event of accounts, groups and units.
func (s *State) foldDirectory(e *event.Envelope, save Saver) error {
	var name string
	if v, ok := e.Event.(*event.UserRemoved); ok {
		name = s.Dir.User(v.User).Info.DisplayName
	}
	if err := s.Dir.Fold(*e, save); err != nil {
		return fmt.Errorf("%w: %w", ErrContradiction, err)
	}
	s.foldPeople(e, name, save)
	if v, ok := e.Event.(*event.UserCreated); ok {
		s.noteAccount(s.Dir.User(v.User))
	}
	return nil
}

// groupRemoved removes the group and its roles.
func (s *State) groupRemoved(e *event.Envelope, v *event.GroupRemoved, save Saver) error {
	p := event.GroupPrincipal(v.Group)
	if s.Dir.Group(v.Group) == nil {
		return contradiction("there is no group %s", v.Group)
	}
	s.dropRoles(p, save)
	return s.foldDirectory(e, save)
}

// userRemoved removes the account and all that was given to it: a new account with the same address starts with
// nothing.
func (s *State) userRemoved(e *event.Envelope, v *event.UserRemoved, save Saver) error {
	if s.Dir.User(v.User) == nil {
		return contradiction("there is no user %s", v.User)
	}
	for x := range s.SessionsOf(v.User) {
		return contradiction("%s is still in room %s", v.User, x.Room)
	}
	s.recordSides(save, v.User)
	s.dropRoles(v.User, save)
	s.dropMarks(save, slices.Collect(s.Marks(v.User)))
	for _, p := range slices.Collect(s.Settings(v.User)) {
		s.SettingTable.Drop(save, &p)
	}
	s.Personal.Forget(save, v.User)
	s.Profiles.Forget(save, v.User)
	s.moveCrossings(save, v.User, "")
	s.Book.Forget(save, v.User)
	s.Reg.Forget(save, v.User)
	s.Oversight.Forget(save, v.User)
	s.Box.DropUser(v.User, save)
	s.unbind(save, v.User)
	return s.foldDirectory(e, save)
}

// User returns an account.
func (s *State) User(p event.Principal) (User, bool) {
	if u := s.Dir.User(p); u != nil {
		return *u, true
	}
	return User{}, false
}

// Spans returns the spans of a message that an author posted at an event. For events before the state was loaded, names mean the accounts
// that it was loaded with: the projection of mentions knows the earlier ones.
func (s *State) Spans(text string, by event.Principal, at event.Offset) []spans.Span {
	names := s.Dir.Addresses().WithAllFrom(s.Head.format06At).WithGroups(!s.IsGuest(by))
	return s.SpansWith(text, names.For(by, at, s.Head.Domain), at)
}

// SpansWith is Spans with other accounts.
func (s *State) SpansWith(text string, accounts spans.Accounts, at event.Offset) []spans.Span {
	return spans.ParseStored(text, accounts, at, s.Head.format08At)
}

// Users returns all accounts, by URI.
func (s *State) Users() iter.Seq[User] { return s.Dir.Users() }

// AccountsIn returns the accounts in some principals, ascending.
func (s *State) AccountsIn(principals []event.Principal) []event.Principal {
	var accounts []event.Principal
	for _, p := range principals {
		for u := range s.Dir.UsersIn(p) {
			accounts = append(accounts, u.URI)
		}
	}
	return Sorted(accounts)
}

// Directory returns the accounts, groups and units, to be read only.
func (s *State) Directory() *directory.Directory { return s.Dir }

// userText is roomText for accounts.
func (s *State) userText() func(*event.Principal) {
	var last event.Principal
	return func(p *event.Principal) {
		if *p != last {
			last = *p
			if u, ok := s.User(last); ok {
				last = u.URI
			}
		}
		*p = last
	}
}
