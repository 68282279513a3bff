// Package bulk plans imports of many accounts, groups and organisational units. An import is applied as a whole or not
// at all. Package dirimport reads the rows from a file, and package chat uses this package to decide the import.
package bulk

import (
	"cmp"
	"slices"
	"strings"

	"parley/internal/text/personname"
	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/directory/dn"
	"parley/projections/chat/directory/plan"
)

// Kind is the kind of object that a row describes.
type Kind string

// The kinds.
const (
	KindUser  Kind = "user"
	KindGroup Kind = "group"
	KindUnit  Kind = "ou"
)

// Fields is the set of fields that a row has. Missing fields stay as they are; in a new object they are empty, and a
// new account is enabled.
type Fields uint32

// The fields.
const (
	HasName Fields = 1 << iota
	HasUnit
	HasDisplayName
	HasEmail
	HasDescription
	HasGivenName
	HasSurname
	HasCompany
	HasEnabled
	HasMembers
	HasOrigin
	HasTitle
	HasClaimValue
	HasBot
	HasGuestUntil
)

// Row is one account, group or organisational unit of an import. Accounts are found by ID or else by Address, groups by
// ID, or by Name if the row has no ID, and units by ID, or by Unit and Name. A row of a group or unit needs a name. An account
// that is found by ID gets the Address, if the row has one.
//
// Units, members and groups are given in the forms that plan.Resolve accepts.
type Row struct {
	Line   uint32 `wire:"1"` // line of the file where the row begins, from 1
	Kind   Kind   `wire:"2"`
	Remove bool   `wire:"3"` // remove the object; the other fields are ignored

	Address string `wire:"4"` // of an account, with or without "sip:"
	// GUID; a new object gets it, and so does an account that has none from a directory; empty: found by name
	ID  string `wire:"5"`
	Has Fields `wire:"6"`

	Name        string       `wire:"7"` // of a group or unit; relative name (cn) of an account
	Unit        string       `wire:"8"` // the unit it is in, for a unit the parent; empty: the top
	DisplayName string       `wire:"9"`
	Email       string       `wire:"10"`
	Description string       `wire:"11"`
	GivenName   string       `wire:"12"`
	Surname     string       `wire:"13"`
	Company     string       `wire:"14"`
	Enabled     bool         `wire:"15"`
	Secret      event.Secret `wire:"16"` // of an account; empty: keeps the old one

	Members  []string `wire:"17"` // of a group: exactly these, if Has includes them
	MemberOf []string `wire:"18"` // groups to which the account or group is added
	Lenient  bool     `wire:"19"` // ignore Members that do not exist, such as the computers of another directory

	// Only runs of a live directory have these.
	Origin event.Origin `wire:"24"`
	Leaves []string     `wire:"25"` // groups, as principals, from which the account or group is removed
	// principals that are added to the group with the ID. Such a row says nothing else, and a group can have several
	Joining []string `wire:"26"`

	Title string `wire:"27"` // of an account

	ClaimValue string `wire:"40"` // of a group
	Bot        bool   `wire:"31"` // of an account

	GuestUntil event.Time `wire:"50"` // of an account
}

// BadRow is an invalid row.
type BadRow struct {
	Line  uint32
	Fault *plan.Fault
}

// importer is an import in progress. It handles the rows in phases, so that they may be in any order.
type importer struct {
	*plan.Plan
	newID func() string
	bad   []BadRow
	done  map[event.Principal]bool
	lists map[*Row][]event.Principal // resolved members of groups
}

// Import adds all rows to the plan and returns the invalid ones, by line. If there are any, the plan must not be used.
func Import(p *plan.Plan, rows []Row, newID func() string) []BadRow {
	return planAll(p, rows, newID, false)
}

// Check is Import for all rows of a file, which commands may then import in parts.
func Check(p *plan.Plan, rows []Row, newID func() string) []BadRow {
	return planAll(p, rows, newID, true)
}

func planAll(p *plan.Plan, rows []Row, newID func() string, whole bool) []BadRow {
	m := &importer{Plan: p, newID: newID, done: map[event.Principal]bool{}, lists: map[*Row][]event.Principal{}}
	all := make([]*Row, 0, len(rows))
	for i := range rows {
		all = append(all, &rows[i])
	}
	down := slices.Clone(all) // from the top of the tree down
	slices.SortStableFunc(down, func(a, b *Row) int { return cmp.Compare(depth(a.Unit), depth(b.Unit)) })
	m.rename(all, whole)
	m.each(down, false, KindUnit, m.unit)
	m.each(all, false, KindUser, m.freeName)
	m.each(all, false, KindUser, m.user)
	m.each(all, false, KindGroup, m.group)
	m.each(all, false, KindGroup, m.leave)
	m.each(all, false, KindUser, m.leave)
	m.each(all, false, KindGroup, m.keepMembers) // remove members before adding others, so that members may change places without forming a cycle
	m.each(all, false, KindGroup, m.addMembers)
	m.each(all, false, KindGroup, m.join)
	m.each(all, false, KindUser, m.join)
	m.each(all, true, KindGroup, m.remove)
	m.each(all, true, KindUser, m.remove)
	slices.Reverse(down)
	m.each(down, true, KindUnit, m.remove)
	m.unknown(rows)
	slices.SortStableFunc(m.bad, func(a, b BadRow) int { return cmp.Compare(a.Line, b.Line) })
	return m.bad
}

// depth returns the depth of a unit by its name, to sort parents before children. A name that cannot be parsed is
// refused later.
func depth(unit string) int {
	steps, _, _ := dn.Split(strings.TrimSpace(unit))
	return len(steps)
}

// each calls f for the rows of a kind that are still valid.
func (m *importer) each(rows []*Row, remove bool, kind Kind, do func(*Row) *plan.Fault) {
	bad := map[uint32]bool{}
	for _, b := range m.bad {
		bad[b.Line] = true
	}
	for _, r := range rows {
		if r.Kind != kind || r.Remove != remove || bad[r.Line] {
			continue
		}
		if f := do(r); f != nil {
			m.bad = append(m.bad, BadRow{r.Line, f})
		}
	}
}

func (m *importer) unknown(rows []Row) {
	for i := range rows {
		if k := rows[i].Kind; k != KindUser && k != KindGroup && k != KindUnit {
			m.bad = append(m.bad, BadRow{rows[i].Line, plan.Refuse(plan.Invalid, "D1", "", "the kind is %q; use user, group or ou", k)})
		}
	}
}

// once refuses a second row about the same object.
func (m *importer) once(who event.Principal) *plan.Fault {
	if m.done[who] {
		return plan.Refuse(plan.Conflict, "D2", who, "there are two rows for %s; keep one", who)
	}
	m.done[who] = true
	return nil
}

// set takes a field of the row if it has it.
func set[T any](r *Row, f Fields, to *T, v T) {
	if r.Has&f != 0 {
		*to = v
	}
}

// findUnit returns the unit of a row: by id, otherwise by place and name.
func (m *importer) findUnit(r *Row) (u *directory.Unit, parent event.UnitID, f *plan.Fault) {
	if u := m.Unit(event.UnitID(r.ID)); u != nil && r.ID != "" {
		parent = u.Info.Parent
		if r.Has&HasUnit == 0 {
			return u, parent, nil
		}
		parent, f = plan.Place(m, r.Unit)
		return u, parent, f
	}
	if parent, f = plan.Place(m, r.Unit); f != nil {
		return nil, "", f
	}
	return m.UnitByName(parent, r.Name), parent, nil
}

func (m *importer) fresh(id string) string {
	if id != "" {
		return id
	}
	return m.newID()
}

func (m *importer) unit(r *Row) *plan.Fault {
	u, parent, f := m.findUnit(r)
	if f != nil {
		return f
	}
	var id event.UnitID
	var info event.UnitInfo
	if u != nil {
		id, info = u.ID, u.Info
	} else {
		id = event.UnitID(m.fresh(r.ID))
	}
	if f := m.once(event.UnitPrincipal(id)); f != nil {
		return f
	}
	info.Name, info.Parent = r.Name, parent
	set(r, HasDescription, &info.Description, r.Description)
	set(r, HasOrigin, &info.Origin, r.Origin)
	return m.PutUnit(id, info)
}

func (m *importer) user(r *Row) *plan.Fault {
	who := m.account(r)
	if f := m.once(who); f != nil {
		return f
	}
	if r.Address == "" && !directory.NoSecret(&r.Secret) {
		return plan.Refuse(plan.Invalid, "D1", who, "a row with a password needs the address")
	}
	info := event.UserInfo{Enabled: true}
	if u := m.User(who); u != nil {
		info = u.Info
	} else {
		info.DisplayName = personname.Join(r.Name, r.GivenName, r.Surname)
	}
	if info.GuestUntil != 0 && r.Has&HasGuestUntil == 0 { // a list of staff would enable a guest whose access has ended
		return plan.Refuse(plan.Conflict, "G1", who,
			"%s is a guest, and cannot be imported as staff; delete the row", who.Address())
	}
	if r.Has&HasUnit != 0 {
		unit, f := plan.Place(m, r.Unit)
		if f != nil {
			return f
		}
		info.Unit = unit
	}
	info.ID = m.identify(r, who, info.ID)
	set(r, HasName, &info.Name, r.Name)
	set(r, HasDisplayName, &info.DisplayName, r.DisplayName)
	set(r, HasEmail, &info.Email, r.Email)
	set(r, HasGivenName, &info.GivenName, r.GivenName)
	set(r, HasSurname, &info.Surname, r.Surname)
	set(r, HasCompany, &info.Company, r.Company)
	set(r, HasTitle, &info.Title, r.Title)
	set(r, HasBot, &info.Bot, r.Bot)
	set(r, HasGuestUntil, &info.GuestUntil, r.GuestUntil)
	set(r, HasEnabled, &info.Enabled, r.Enabled)
	set(r, HasOrigin, &info.Origin, r.Origin)
	return m.PutUser(who, info, r.Secret)
}

// findGroup returns the group of a row: by id if the row has one, otherwise by name.
func (m *importer) findGroup(r *Row) *directory.Group {
	if r.ID != "" {
		return m.Group(event.GroupID(r.ID))
	}
	return m.GroupByName(r.Name)
}

// another refuses a row whose name belongs to a group that the row may not mean: one with another id, or in another
// unit.
func (m *importer) another(r *Row, found *directory.Group, unit event.UnitID) *plan.Fault {
	g := m.GroupByName(r.Name)
	switch {
	case g == nil:
		return nil
	case r.ID != "" && g.ID != event.GroupID(r.ID):
		return plan.Refuse(plan.Conflict, "D2", event.GroupPrincipal(g.ID),
			"another group, with the id %[2]s, has the name %[1]q; rename one of the two first", r.Name, g.ID)
	case r.ID == "" && found != nil && r.Has&HasUnit != 0 && unit != "" && unit != found.Info.Unit:
		return plan.Refuse(plan.Conflict, "D2", event.GroupPrincipal(g.ID),
			"the group %q is in another unit; if you mean that group, give its id, %s", r.Name, g.ID)
	}
	return nil
}

func (m *importer) group(r *Row) *plan.Fault {
	if len(r.Joining) > 0 {
		return nil
	}
	var id event.GroupID
	var info event.GroupInfo
	g := m.findGroup(r)
	if g != nil {
		id, info = g.ID, g.Info
	} else {
		id = event.GroupID(m.fresh(r.ID))
	}
	if f := m.once(event.GroupPrincipal(id)); f != nil {
		return f
	}
	if r.Has&HasUnit != 0 {
		unit, f := plan.Place(m, r.Unit)
		if f != nil {
			return f
		}
		if f := m.another(r, g, unit); f != nil {
			return f
		}
		info.Unit = unit
	} else if f := m.another(r, g, ""); f != nil {
		return f
	}
	info.Name = r.Name
	set(r, HasDescription, &info.Description, r.Description)
	set(r, HasEmail, &info.Email, r.Email)
	set(r, HasOrigin, &info.Origin, r.Origin)
	set(r, HasClaimValue, &info.ClaimValue, r.ClaimValue)
	return m.PutGroup(id, info)
}

func (m *importer) keepMembers(r *Row) *plan.Fault {
	if r.Has&HasMembers == 0 {
		return nil
	}
	if len(r.Members) > plan.MaxMembers {
		return plan.Refuse(plan.TooLarge, "D6", "", "the group has %d members; the maximum is %d", len(r.Members), plan.MaxMembers)
	}
	list := make([]event.Principal, 0, len(r.Members))
	for _, text := range r.Members {
		who, f := plan.Resolve(m, text)
		if f != nil && f.Class == plan.NotFound && r.Lenient {
			continue
		}
		if f != nil {
			return f
		}
		list = append(list, who)
	}
	m.lists[r] = list
	return m.KeepMembers(m.findGroup(r).ID, list)
}

func (m *importer) addMembers(r *Row) *plan.Fault {
	for _, who := range r.Joining {
		if f := m.AddMember(event.GroupID(r.ID), event.Principal(who)); f != nil {
			return f
		}
	}
	for _, who := range m.lists[r] {
		if f := m.AddMember(m.findGroup(r).ID, who); f != nil {
			return f
		}
	}
	return nil
}

// member returns the account or group of a row.
func (m *importer) member(r *Row) event.Principal {
	if r.Kind == KindGroup {
		return event.GroupPrincipal(m.findGroup(r).ID)
	}
	return m.account(r)
}

func (m *importer) leave(r *Row) *plan.Fault {
	for _, group := range r.Leaves {
		id, _ := event.Principal(group).Group()
		if f := m.RemoveMember(id, m.member(r)); f != nil {
			return f
		}
	}
	return nil
}

func (m *importer) join(r *Row) *plan.Fault {
	for _, text := range r.MemberOf {
		group, f := plan.Resolve(m, text)
		if f != nil {
			return f
		}
		id, ok := group.Group()
		if !ok {
			return plan.Refuse(plan.Invalid, "D4", group, "%s is not a group", group)
		}
		if f := m.AddMember(id, m.member(r)); f != nil {
			return f
		}
	}
	return nil
}

func (m *importer) remove(r *Row) *plan.Fault {
	switch r.Kind {
	case KindUser:
		who := m.account(r)
		if id := m.userID(r); id.FromDirectory() && m.ID(who).FromDirectory() && m.ID(who) != id {
			return plan.Refuse(plan.NotFound, "D3", who, "there is no user with the id %s; %s is another person", id, who)
		}
		if f := m.once(who); f != nil {
			return f
		}
		return m.RemoveUser(who)
	case KindGroup:
		g := m.findGroup(r)
		if g == nil {
			return plan.Refuse(plan.NotFound, "D3", "", "there is no group %q", r.Name)
		}
		if f := m.once(event.GroupPrincipal(g.ID)); f != nil {
			return f
		}
		return m.RemoveGroup(g.ID)
	}
	u, _, f := m.findUnit(r)
	if f != nil {
		return f
	}
	if u == nil {
		return plan.Refuse(plan.NotFound, "D3", "", "there is no unit %q", r.Name)
	}
	if f := m.once(event.UnitPrincipal(u.ID)); f != nil {
		return f
	}
	return m.RemoveUnit(u.ID)
}
