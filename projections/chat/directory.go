package chat

import (
	"cmp"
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
)

// The rows of an import; see package bulk.
type (
	ImportRow    = bulk.Row
	ImportKind   = bulk.Kind
	ImportFields = bulk.Fields
)

// User is an account.
type User = directory.User

// CreateUser creates an account.
type CreateUser struct {
	User   event.Principal `wire:"1"`
	Info   event.UserInfo  `wire:"2"`
	Secret event.Secret    `wire:"3"`
}

// ChangeUser replaces the fields of an account. An empty secret keeps the old one. Revision 0 skips the check for a
// concurrent change.
type ChangeUser struct {
	User     event.Principal `wire:"1"`
	Info     event.UserInfo  `wire:"2"`
	Secret   event.Secret    `wire:"3"`
	Revision event.Offset    `wire:"4"`
	To       event.Principal `wire:"5"` // the new address, for which Secret is made; empty: it stays
}

// RemoveUser removes an account.
type RemoveUser struct {
	User event.Principal `wire:"1"`
}

// CreateGroup creates a group. An empty ID gets a new one. Members are users and groups.
type CreateGroup struct {
	ID      event.GroupID     `wire:"1"`
	Info    event.GroupInfo   `wire:"2"`
	Members []event.Principal `wire:"3"`
}

// ChangeGroup replaces the fields of a group, then adds the members in Add and removes those in Remove. With Replace
// the members become exactly Add, and Remove must be empty. Revision 0 skips the check for a concurrent change.
type ChangeGroup struct {
	ID       event.GroupID     `wire:"1"`
	Info     event.GroupInfo   `wire:"2"`
	Replace  bool              `wire:"3"`
	Add      []event.Principal `wire:"4"`
	Remove   []event.Principal `wire:"5"`
	Revision event.Offset      `wire:"6"`
}

// RemoveGroup removes a group, its roles in rooms and its memberships. A group that a category names must be removed
// from the category first.
type RemoveGroup struct {
	ID event.GroupID `wire:"1"`
}

// CreateUnit creates an organisational unit. An empty ID gets a new one.
type CreateUnit struct {
	ID   event.UnitID   `wire:"1"`
	Info event.UnitInfo `wire:"2"`
}

// ChangeUnit replaces the fields of an organisational unit. Revision 0 skips the check for a concurrent change.
type ChangeUnit struct {
	ID       event.UnitID   `wire:"1"`
	Info     event.UnitInfo `wire:"2"`
	Revision event.Offset   `wire:"3"`
}

// RemoveUnit removes an organisational unit. It must be empty, and no category may name it.
type RemoveUnit struct {
	ID event.UnitID `wire:"1"`
}

// ImportDirectory creates, changes and removes accounts, groups and units, at most MaxImportRows. Rows may refer to
// each other in any order. Rows that change nothing lead to no event, so an import can be repeated. If one row is
// invalid nothing is changed, and Refusal.Rows lists all invalid rows.
type ImportDirectory struct {
	Rows []bulk.Row `wire:"1"`
}

// MaxImportRows bounds one import, so that its events fit into one entry of the log.
const MaxImportRows = 20_000

// faulty turns the fault of a plan into a refusal.
func faulty(what string, f *plan.Fault) *Refusal {
	code := map[plan.Class]Code{plan.Invalid: CodeInvalid, plan.NotFound: CodeNotFound, plan.Conflict: CodeConflict,
		plan.TooLarge: CodeTooLarge}[f.Class]
	r := Refuse(code, "cannot %s: %s", what, f)
	r.Rule, r.Principal = f.Rule, f.Who
	return r
}

// unknown is faulty for a name that a command mentions: the fault says all.
func unknown(f *plan.Fault) *Refusal {
	r := faulty("find it", f)
	r.Text = Refuse(r.Code, "%s", f).Text
	return r
}

// stale refuses a change of something that was changed after the caller read it (rule D8). show is the command that shows it.
func stale(what, show string, seen, now event.Offset) error {
	if seen == 0 || seen == now {
		return nil
	}
	return faulty(what, plan.Refuse(plan.Conflict, "D8", "", "%s", outdated(show, seen)))
}

// follow turns a plan into a decision: its changes, the end of sessions whose users lose the right to be in their
// rooms, and its removals.
func (d *decider) follow(what string, p *plan.Plan, r Result) (Decision, error) {
	changes, removals := p.Events()
	if err := d.unnamed(what, removals); err != nil {
		return Decision{}, err
	}
	out := Decision{Result: r}
	for _, was := range p.Renamed() {
		for x := range d.s.SessionsOf(was) {
			out.Events = append(out.Events, d.parted(&x, event.PartSignedOut))
		}
	}
	out.Events = append(out.Events, d.recategorize(p, changes)...)
	for _, e := range changes {
		out.Events = append(out.Events, d.draft("", e))
	}
	for _, x := range d.s.lose(p) {
		out.Events = append(out.Events, d.parted(&x, event.PartKicked))
	}
	for _, e := range removals {
		out.Events = append(out.Events, d.draft("", e))
	}
	return out, nil
}

// unnamed refuses to remove a side of a wall, or a group or unit that a category names (rule D7): a denied group must not be admitted
// because it is gone.
func (d *decider) unnamed(what string, removals []event.Event) (err error) {
	gone := map[directory.Ref]event.Principal{}
	for _, e := range removals {
		var p event.Principal
		switch e := e.(type) {
		case *event.GroupRemoved:
			p = event.GroupPrincipal(e.Group)
		case *event.UnitRemoved:
			p = event.UnitPrincipal(e.Unit)
		case *event.UserRemoved: // categories can name accounts that do not exist
			p = e.User
		default:
			continue
		}
		for _, w := range d.s.wallsNaming(p) {
			return faulty(what, plan.Refuse(plan.Conflict, "D7", p, "%s is a side of wall %q; remove the wall first", d.s.called(p), w.Info.Name))
		}
		if r, ok := d.s.dir.Find(p); ok {
			gone[r] = p
		}
	}
	if len(gone) == 0 {
		return nil
	}
	d.s.categories.Scan(func(g *category) bool {
		for _, r := range slices.Concat(g.allowed.shared, g.denied.shared, g.creators.shared) {
			if p, ok := gone[r]; ok {
				err = faulty(what, plan.Refuse(plan.Conflict, "D7", p, "category %q refers to %s; change the category first", g.Info.Name, p))
			}
		}
		return err == nil
	})
	return err
}

// checkKnown refuses groups and units that do not exist (rule D3). Accounts may be named before they exist.
func (d *decider) checkKnown(what string, list []event.Principal) error {
	for _, p := range list {
		if directory.IsCollective(p) && !d.s.dir.Exists(p) {
			return faulty(what, plan.Refuse(plan.NotFound, "D3", p, "%s does not exist", p))
		}
	}
	return nil
}

// putUser creates or changes an account.
func (d *decider) putUser(what string, p *plan.Plan, who event.Principal, info event.UserInfo, secret event.Secret) (Decision, error) {
	if f := p.PutUser(who, info, secret); f != nil {
		return Decision{}, faulty(what, f)
	}
	return d.follow(what, p, Result{})
}

func (d *decider) createUser(c *CreateUser) (Decision, error) {
	if d.s.dir.User(c.User) != nil {
		return Decision{}, faulty("create the user", plan.Refuse(plan.Conflict, "D2", c.User, "%s exists already", c.User))
	}
	return d.putUser("create the user", d.s.plan(), c.User, c.Info, c.Secret)
}

// changeUser replaces the fields. The sessions end of a user who is disabled, or who loses rights with a move to
// another unit.
func (d *decider) changeUser(c *ChangeUser) (Decision, error) {
	what := fmt.Sprintf("change user %s", c.User)
	u := d.s.dir.User(c.User)
	if u == nil {
		return Decision{}, faulty("change the user", plan.Refuse(plan.NotFound, "D3", c.User, "there is no user %s", c.User))
	}
	if err := stale(what, "user get", c.Revision, u.Revision); err != nil {
		return Decision{}, err
	}
	p, who, info := d.s.plan(), cmp.Or(c.To, c.User), c.Info
	if info.ID = cmp.Or(info.ID, u.Info.ID); who != c.User {
		if err := d.s.planRename(what, p, c.User, who); err != nil {
			return Decision{}, err
		}
	}
	out, err := d.putUser(what, p, who, info, c.Secret)
	if err != nil || directory.NoSecret(&c.Secret) {
		return out, err
	}
	// The same password again is recorded too, because it ends the user's sign-ins. In an import it is no change.
	changed := d.draft("", &event.UserChanged{User: who, Info: info, Secret: c.Secret})
	out.Events = slices.DeleteFunc(out.Events, func(e event.Draft) bool { return e.Event.Kind() == event.KindUserChanged })
	renamed := slices.IndexFunc(out.Events, func(e event.Draft) bool { return e.Event.Kind() == event.KindUserRenamed })
	out.Events = slices.Insert(out.Events, renamed+1, changed)
	return out, nil
}

func (d *decider) removeUser(c *RemoveUser) (Decision, error) {
	p := d.s.plan()
	if f := p.RemoveUser(c.User); f != nil {
		return Decision{}, faulty("remove the user", f)
	}
	return d.follow("remove the user", p, Result{})
}

func (d *decider) createGroup(c *CreateGroup) (Decision, error) {
	what := fmt.Sprintf("create group %q", c.Info.Name)
	raw, err := d.freshID(what, string(c.ID))
	if err != nil {
		return Decision{}, err
	}
	id := event.GroupID(raw)
	if d.s.dir.Group(id) != nil {
		return Decision{}, faulty(what, plan.Refuse(plan.Conflict, "D2", event.GroupPrincipal(id), "there is already a group with the id %s", id))
	}
	p := d.s.plan()
	if f := p.PutGroup(id, c.Info); f != nil {
		return Decision{}, faulty(what, f)
	}
	if f := setMembers(p, id, c.Members); f != nil {
		return Decision{}, faulty(what, f)
	}
	return d.follow(what, p, Result{Group: id})
}

func setMembers(p *plan.Plan, id event.GroupID, members []event.Principal) *plan.Fault {
	if len(members) > plan.MaxMembers {
		return plan.Refuse(plan.TooLarge, "D6", event.GroupPrincipal(id), "the list has %d members; the maximum is %d", len(members), plan.MaxMembers)
	}
	return p.SetMembers(id, members)
}

func (d *decider) changeGroup(c *ChangeGroup) (Decision, error) {
	who := event.GroupPrincipal(c.ID)
	g := d.s.dir.Group(c.ID)
	if g == nil {
		return Decision{}, faulty("change the group", plan.Refuse(plan.NotFound, "D3", who, "there is no group with the id %s", c.ID))
	}
	what := fmt.Sprintf("change group %q", g.Info.Name)
	if err := stale(what, "group get", c.Revision, g.Revision); err != nil {
		return Decision{}, err
	}
	p := d.s.plan()
	f := p.PutGroup(c.ID, c.Info)
	switch {
	case f != nil:
	case c.Replace && len(c.Remove) > 0:
		f = plan.Refuse(plan.Invalid, "D1", who, "one command cannot both replace the members and remove some")
	case c.Replace:
		f = setMembers(p, c.ID, c.Add)
	case len(c.Add)+len(c.Remove) > plan.MaxMembers:
		f = plan.Refuse(plan.TooLarge, "D6", who, "the command adds and removes %d members; the maximum is %d", len(c.Add)+len(c.Remove), plan.MaxMembers)
	default:
		f = changeMembers(p, c)
	}
	if f != nil {
		return Decision{}, faulty(what, f)
	}
	return d.follow(what, p, Result{Group: c.ID})
}

func changeMembers(p *plan.Plan, c *ChangeGroup) *plan.Fault {
	for _, m := range c.Remove {
		if f := p.RemoveMember(c.ID, m); f != nil {
			return f
		}
	}
	for _, m := range c.Add {
		if slices.Contains(c.Remove, m) {
			return plan.Refuse(plan.Invalid, "D1", m, "%s is both added and removed", m)
		}
		if f := p.AddMember(c.ID, m); f != nil {
			return f
		}
	}
	return nil
}

func (d *decider) removeGroup(c *RemoveGroup) (Decision, error) {
	p := d.s.plan()
	if f := p.RemoveGroup(c.ID); f != nil {
		return Decision{}, faulty("remove the group", f)
	}
	return d.follow(fmt.Sprintf("remove group %q", d.s.dir.Group(c.ID).Info.Name), p, Result{Group: c.ID})
}

func (d *decider) createUnit(c *CreateUnit) (Decision, error) {
	what := fmt.Sprintf("create unit %q", c.Info.Name)
	raw, err := d.freshID(what, string(c.ID))
	if err != nil {
		return Decision{}, err
	}
	id := event.UnitID(raw)
	if d.s.dir.Unit(id) != nil {
		return Decision{}, faulty(what, plan.Refuse(plan.Conflict, "D2", event.UnitPrincipal(id), "there is already a unit with the id %s", id))
	}
	return d.putUnit(what, id, c.Info)
}

func (d *decider) putUnit(what string, id event.UnitID, info event.UnitInfo) (Decision, error) {
	p := d.s.plan()
	if f := p.PutUnit(id, info); f != nil {
		return Decision{}, faulty(what, f)
	}
	return d.follow(what, p, Result{Unit: id})
}

func (d *decider) changeUnit(c *ChangeUnit) (Decision, error) {
	u := d.s.dir.Unit(c.ID)
	if u == nil {
		return Decision{}, faulty("change the unit", plan.Refuse(plan.NotFound, "D3", event.UnitPrincipal(c.ID), "there is no unit with the id %s", c.ID))
	}
	what := fmt.Sprintf("change unit %q", u.Info.Name)
	if err := stale(what, "ou get", c.Revision, u.Revision); err != nil {
		return Decision{}, err
	}
	return d.putUnit(what, c.ID, c.Info)
}

func (d *decider) removeUnit(c *RemoveUnit) (Decision, error) {
	p := d.s.plan()
	if f := p.RemoveUnit(c.ID); f != nil {
		return Decision{}, faulty("remove the unit", f)
	}
	return d.follow("remove the unit", p, Result{Unit: c.ID})
}

func (d *decider) importDirectory(c *ImportDirectory) (Decision, error) {
	if len(c.Rows) > MaxImportRows {
		return Decision{}, faulty("import the directory", plan.Refuse(plan.TooLarge, "D6", "", "there are %d rows; the maximum in one command is %d", len(c.Rows), MaxImportRows))
	}
	p := d.s.plan()
	if r := badRows(len(c.Rows), bulk.Import(p, c.Rows, d.env.NewID)); r != nil {
		return Decision{}, r
	}
	changes, removals := p.Events()
	return d.follow("import the directory", p, Result{Changed: uint64(len(changes) + len(removals))})
}

// badRows returns a refusal that lists all invalid rows, nil if there are none.
func badRows(rows int, bad []bulk.BadRow) error {
	if len(bad) == 0 {
		return nil
	}
	r := faulty("import the directory", bad[0].Fault)
	text := fmt.Sprintf("%d of %d rows are bad, nothing was changed; line %d: %s", len(bad), rows, bad[0].Line, bad[0].Fault)
	r.Text = Refuse(r.Code, "%s", text).Text
	for _, b := range bad {
		r.Rows = append(r.Rows, RowFault{Line: b.Line, Text: b.Fault.Error(), Rule: b.Fault.Rule})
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
	p := s.plan()
	bad := bulk.Check(p, rows, newID)
	for _, b := range bad {
		b.Fault.Text = triedIDs.ReplaceAllStringFunc(b.Fault.Text, func(id string) string { return triedName(p, id) })
		if strings.Contains(string(b.Fault.Who), triedID) {
			b.Fault.Who = ""
		}
	}
	return badRows(len(rows), bad)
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
	p, f := plan.Resolve(s.dir, text)
	if f != nil {
		return "", unknown(f)
	}
	return p, nil
}

// ResolveUnit finds an organisational unit by distinguished name or "ou:GUID"; "" is the top. Every error is a
// *Refusal.
func (s *State) ResolveUnit(text string) (event.UnitID, error) {
	id, f := plan.Place(s.dir, text)
	if f != nil {
		return "", unknown(f)
	}
	return id, nil
}

// ResolveEntry reads the name of an object that is made or renamed: a name, or a distinguished name that begins with typ. placed reports
// whether it also names the unit that the object shall be in. Every error is a *Refusal.
func (s *State) ResolveEntry(typ, text string) (name string, in event.UnitID, placed bool, err error) {
	name, in, placed, f := plan.Entry(s.dir, typ, text)
	if f != nil {
		return "", "", false, unknown(f)
	}
	return name, in, placed, nil
}

// DistinguishedName returns the distinguished name of a group, a unit or an account, "" if it has none.
func (s *State) DistinguishedName(p event.Principal) string { return plan.DN(s.dir, p, s.head.domain) }

// foldDirectory folds an event of accounts, groups and units.
func (s *State) foldDirectory(e *event.Envelope, save Saver) error {
	var name string
	if v, ok := e.Event.(*event.UserRemoved); ok {
		name = s.dir.User(v.User).Info.DisplayName
	}
	if err := s.dir.Fold(*e, save); err != nil {
		return fmt.Errorf("%w: %w", ErrContradiction, err)
	}
	s.foldPeople(e, name, save)
	if v, ok := e.Event.(*event.UserCreated); ok {
		s.noteAccount(s.dir.User(v.User))
	}
	return nil
}

// groupRemoved removes the group and its roles.
func (s *State) groupRemoved(e *event.Envelope, v *event.GroupRemoved, save Saver) error {
	p := event.GroupPrincipal(v.Group)
	if s.dir.Group(v.Group) == nil {
		return contradiction("there is no group %s", v.Group)
	}
	s.dropRoles(p, save)
	return s.foldDirectory(e, save)
}

// userRemoved removes the account and all that was given to it: a new account with the same address starts with
// nothing.
func (s *State) userRemoved(e *event.Envelope, v *event.UserRemoved, save Saver) error {
	if s.dir.User(v.User) == nil {
		return contradiction("there is no user %s", v.User)
	}
	for x := range s.SessionsOf(v.User) {
		return contradiction("%s is still in room %s", v.User, x.Room)
	}
	s.dropRoles(v.User, save)
	s.dropMarks(save, slices.Collect(s.Marks(v.User)))
	for _, p := range slices.Collect(s.Settings(v.User)) {
		s.settings.Drop(save, &p)
	}
	s.preferences.Remove(save, v.User)
	s.moveCrossings(save, v.User, "")
	s.book.Forget(save, v.User)
	s.reg.Forget(save, v.User)
	s.box.DropUser(v.User, save)
	s.bindings.Remove(save, v.User)
	return s.foldDirectory(e, save)
}

// User returns an account.
func (s *State) User(p event.Principal) (User, bool) {
	if u := s.dir.User(p); u != nil {
		return *u, true
	}
	return User{}, false
}

// Spans returns the spans of a message that an author posted at an event. For events before the state was loaded, names mean the accounts
// that it was loaded with: the projection of mentions knows the earlier ones.
func (s *State) Spans(text string, by event.Principal, at event.Offset) []spans.Span {
	return spans.Parse(text, s.dir.Addresses().For(by, at, s.head.domain))
}

// Users returns all accounts, by URI.
func (s *State) Users() iter.Seq[User] { return s.dir.Users() }

// Directory returns the accounts, groups and units, to be read only.
func (s *State) Directory() *directory.Directory { return s.dir }

// userText is roomText for accounts.
func (s *State) userText() func(*event.Principal) {
	var last event.Principal
	return func(p *event.Principal) {
		if *p != last {
			last = *p
			if u := s.dir.User(last); u != nil {
				last = u.URI
			}
		}
		*p = last
	}
}
