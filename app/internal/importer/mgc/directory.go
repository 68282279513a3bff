package mgc

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"parley/app/internal/importer/convert"
	"parley/app/internal/importer/lync"
	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat/directory/dn"
)

// Values of prinTypeID and prinDisabled.
const (
	typeUser   = 5
	typeDomain = 8
	typeGroup  = 9
	typeFolder = 10 // a container or an organisational unit

	stateActive  = 0
	stateDeleted = 2
)

// principal is a row of tblPrincipal.
type principal struct {
	id, kind, state int64
	guid            string
	label           string   // for the operator
	steps           []dn.RDN // of its place in the directory
	domain          string   // of that place; empty: the place is not known
	in              []*principal

	address event.Principal    // empty: it has none
	account *exportformat.User // nil: not a user, or one who has left
	name    string             // of a user

	written bool         // the converted file has it as a unit
	named   bool         // by a role or a scope
	members []*principal // of a named group, unit or domain: the accounts in it, also indirectly
}

// directory is what the database knows of Active Directory.
type directory struct {
	w      *convert.Writer
	all    []*principal // by id
	byID   map[int64]*principal
	byPath map[string]*principal // without the deleted ones

	memberships []membership
}

func pathKey(steps []dn.RDN, domain string) string {
	var b strings.Builder
	for _, s := range steps {
		b.WriteString(dn.Step(s.Type, s.Value) + ",")
	}
	return event.FoldName(b.String() + domain)
}

func readDirectory(d *dump) (*directory, error) {
	dir := &directory{w: d.w, byID: map[int64]*principal{}, byPath: map[string]*principal{}}
	if err := d.each(tblPrincipal, dir.add); err != nil {
		return nil, err
	}
	dir.all = slices.SortedFunc(maps.Values(dir.byID), func(a, b *principal) int { return cmp.Compare(a.id, b.id) })
	dir.shareOutAddresses()
	err := d.each(tblAffiliations, func(r *row) error {
		member, of := r.number("principalID"), r.number("affiliationID")
		if member != of { // each principal is affiliated with itself, which is no membership
			dir.join(dir.byID[member], dir.byID[of], tblAffiliations, r.line)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return dir, d.each(tblMembers, func(r *row) error {
		var member *principal
		if steps, domain, err := dn.Split(r.value("memberADPath")); err == nil {
			member = dir.byPath[pathKey(steps, domain)]
		}
		dir.join(member, dir.byID[r.number("prinID")], tblMembers, r.line)
		return nil
	})
}

func (dir *directory) add(r *row) error {
	p := &principal{id: r.number("prinID"), kind: r.number("prinTypeID"), state: r.number("prinDisabled"), guid: r.guid("prinGuid")}
	if dir.byID[p.id] != nil {
		return errTwice
	}
	dir.byID[p.id] = p
	dir.w.Found(p.noun(), 1)
	uri, path := r.value("prinUri"), r.value("prinADPath")
	p.label = fmt.Sprintf("%s (prinID %d)", cmp.Or(path, uri), p.id)
	if steps, domain, err := dn.Split(path); err == nil && domain != "" {
		if p.steps, p.domain = steps, strings.ToLower(domain); p.state != stateDeleted {
			dir.byPath[pathKey(steps, domain)] = p
		}
	}
	address, ok := convert.Address(uri, dir.w.Domain())
	if !ok || p.kind != typeUser || !strings.Contains(uri, "@") {
		return nil
	}
	p.address, p.name, p.label = address, cmp.Or(r.value("prinDisplayName"), r.value("prinName")), fmt.Sprintf("%s (prinID %d)", address.Address(), p.id)
	if p.state != stateDeleted {
		p.account = &exportformat.User{User: address, ID: event.UserID(p.guid), DisplayName: p.name, Email: r.value("prinEmail"), Company: r.value("prinCompanyName"), Enabled: p.state == stateActive}
	}
	return nil
}

// shareOutAddresses gives an address that several people have to the active one, or else the newest. The others are treated as gone,
// and get a parked address: the table has only a person's last address, so times cannot tell their messages apart.
func (dir *directory) shareOutAddresses() {
	owners := map[event.Principal]*principal{}
	for _, p := range dir.all {
		if o := owners[p.address]; o == nil || p.state <= o.state {
			owners[p.address] = p
		}
	}
	for _, p := range dir.all {
		if p.address != "" && owners[p.address] != p {
			p.address, p.account = p.address.Park(event.UserID(p.guid)), nil
			dir.w.Changed("address", "somebody else has it now; the earlier owner's is parked", p.label)
		}
	}
}

// join takes the membership in a line of a table. A principal that the database lacks is nil.
func (dir *directory) join(member, of *principal, from table, line int) {
	dir.w.Found(nounMember, 1)
	var why string
	switch {
	case of == nil:
		why = "its group, unit or domain is not in tblPrincipal"
	case member == nil:
		why = "the member is not in tblPrincipal, or is deleted"
	case member == of:
		why = "it is a member of itself"
	case of.state == stateDeleted:
		why = "its group, unit or domain is deleted in the directory"
	default:
		member.in = append(member.in, of)
		dir.memberships = append(dir.memberships, membership{member, of})
		return
	}
	dir.w.LeftOut(nounMember, why, fmt.Sprintf("%s.csv line %d", from.name, line))
}

// author returns the address of a principal that has written something, and whether it is a real one.
func (dir *directory) author(id int64) (event.Principal, bool) {
	p := dir.byID[id]
	if p == nil || p.address == "" {
		return lync.Nameless(fmt.Sprint(id)), false
	}
	return p.address, true
}

// groupsOf returns the groups that a principal is in, also through others.
func groupsOf(p *principal) []*principal {
	all, seen := []*principal{p}, map[*principal]bool{p: true}
	for i := 0; i < len(all); i++ {
		for _, g := range all[i].in {
			if g.kind == typeGroup && !seen[g] {
				all, seen[g] = append(all, g), true
			}
		}
	}
	return all[1:]
}

// unitsOf returns the units that a principal's path leads through, the innermost first.
func (dir *directory) unitsOf(p *principal) (units []*principal) {
	for i := 1; i < len(p.steps); i++ {
		if u := dir.byPath[pathKey(p.steps[i:], p.domain)]; u != nil && u.kind == typeFolder {
			units = append(units, u)
		}
	}
	return units
}

// gather finds the members of what is named. A unit has those whose path leads through it.
func (dir *directory) gather() {
	for _, p := range dir.all {
		if p.account == nil {
			continue
		}
		all := append(groupsOf(p), dir.unitsOf(p)...)
		for _, d := range append([]*principal{dir.byPath[pathKey(nil, p.domain)]}, p.in...) {
			if d != nil && d.kind == typeDomain && !slices.Contains(all, d) {
				all = append(all, d)
			}
		}
		for _, of := range all {
			if of.named {
				of.members = append(of.members, p)
			}
		}
	}
}

// contains reports whether an account is among the members.
func (p *principal) contains(account *principal) bool {
	_, found := slices.BinarySearchFunc(p.members, account.id, func(m *principal, id int64) int { return cmp.Compare(m.id, id) })
	return found
}

// sipDomains returns the domains of the addresses in a domain of the directory, which need not have its name. It returns none if
// people outside it have such addresses too.
func (dir *directory) sipDomains(d *principal) []event.Principal {
	domain := func(p *principal) event.Principal {
		return event.DomainPrincipal(string(p.address[strings.LastIndexByte(string(p.address), '@')+1:]))
	}
	inside := map[event.Principal]bool{}
	for _, p := range d.members {
		inside[domain(p)] = true
	}
	for _, p := range dir.all {
		if p.account != nil && inside[domain(p)] && !d.contains(p) {
			return nil
		}
	}
	return slices.Sorted(maps.Keys(inside))
}

// meaning is what a principal is in a pool.
type meaning struct {
	as      []event.Principal // empty: nothing
	inexact string            // why it is nothing, or may lack people that the principal has
}

// resolve needs gather.
func (dir *directory) resolve(p *principal) meaning {
	switch {
	case p.state == stateDeleted:
		return meaning{inexact: "deleted in the directory"}
	case p.account != nil:
		return meaning{as: []event.Principal{p.address}}
	case p.kind == typeUser:
		return meaning{inexact: "a user without an address of their own"}
	case p.kind == typeGroup:
		return meaning{as: []event.Principal{event.GroupPrincipal(event.GroupID(p.guid))}}
	case p.kind == typeFolder && len(p.steps) == 0:
		return meaning{inexact: "a unit whose prinADPath is not a distinguished name"}
	case p.kind == typeFolder:
		m := meaning{as: []event.Principal{event.UnitPrincipal(event.UnitID(p.guid))}}
		if slices.ContainsFunc(dir.all, func(u *principal) bool { return u.account != nil && slices.Contains(u.in, p) && !p.contains(u) }) {
			m.inexact = "a unit with affiliated users whose prinADPath is not in it"
		}
		return m
	case p.kind != typeDomain:
		return meaning{inexact: "neither a user nor a group, a unit or a domain"}
	case len(p.members) == 0:
		return meaning{inexact: "a domain without users, so its SIP addresses are not known"}
	}
	if domains := dir.sipDomains(p); domains != nil {
		return meaning{as: domains}
	}
	return meaning{[]event.Principal{event.GroupPrincipal(event.GroupID(p.guid))},
		"a domain that shares SIP addresses with another one; a group of its present users stands for it"}
}

// place writes the units around a principal, and returns the innermost.
func (dir *directory) place(p *principal) (unit event.UnitID) {
	for _, u := range slices.Backward(dir.unitsOf(p)) {
		dir.w.Unit(exportformat.Unit{ID: event.UnitID(u.guid), Name: u.steps[0].Value, Parent: unit})
		unit, u.written = event.UnitID(u.guid), true
	}
	return unit
}

// write writes all users, the authors who have left, and the groups and units that are named.
func (dir *directory) write() {
	nested := map[*principal][]event.Principal{}
	for _, p := range dir.all {
		if !p.named || p.kind != typeGroup || p.state == stateDeleted {
			continue
		}
		for _, g := range groupsOf(p) {
			if g.named && !slices.Contains(groupsOf(g), p) { // a pool refuses cycles; their accounts are members all the same
				nested[g] = append(nested[g], event.GroupPrincipal(event.GroupID(p.guid)))
			}
		}
	}
	for _, p := range dir.all {
		switch {
		case p.account != nil:
			p.account.Unit = dir.place(p)
			dir.w.User(*p.account)
		case p.address != "":
			dir.w.FormerAddress(exportformat.FormerAddress{User: p.address, ID: event.UserID(p.guid), DisplayName: p.name})
		case !p.named || p.state == stateDeleted:
		case p.kind == typeFolder && len(p.steps) > 0:
			dir.w.Unit(exportformat.Unit{ID: event.UnitID(p.guid), Name: p.steps[0].Value, Parent: dir.place(p)})
		case p.kind == typeGroup, p.kind == typeDomain && len(p.members) > 0 && dir.sipDomains(p) == nil:
			g := exportformat.Group{ID: event.GroupID(p.guid), Name: "Users of " + p.domain, Unit: dir.place(p), Members: nested[p]}
			if p.kind == typeGroup {
				if g.Name = "Group " + p.guid; len(p.steps) > 0 {
					g.Name = p.steps[0].Value
				}
			}
			for _, m := range p.members {
				g.Members = append(g.Members, m.address)
			}
			dir.w.Group(g)
		}
	}
}
