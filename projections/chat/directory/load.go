package directory

import (
	"bytes"
	"fmt"
	"slices"

	"parley/log/event"
	"parley/projections/internal/table"
)

// Rows returns the tables of accounts, groups, units and members, to save, load and hash.
func (d *Directory) Rows() (users, groups, units, members table.Rows) {
	return &d.users, d.groups, d.units, (*memberTable)(d)
}

// saved is a loaded row of a member. Link adds it when the rows of its group and member are there.
type saved struct {
	group event.GroupID
	who   event.Principal
}

// memberTable is the table of group members. Its keys hold everything: prefix, group, NUL, member.
type memberTable Directory

// Load is table.Rows'.
func (t *memberTable) Load(key, value []byte) error {
	group, who, ok := bytes.Cut(key[1:], []byte{0})
	if !ok || len(value) > 0 {
		return fmt.Errorf("the stored row of a member of a group is damaged: %w", event.ErrCorrupt)
	}
	s := saved{who: event.Principal(who)}
	if n := len(t.pending); n > 0 && string(t.pending[n-1].group) == string(group) {
		s.group = t.pending[n-1].group
	} else {
		s.group = event.GroupID(group)
	}
	t.pending = append(t.pending, s)
	return nil
}

// Each is table.Rows'.
func (t *memberTable) Each(yield func(key, value []byte) bool) bool { return t.EachIn(nil, yield) }

// EachIn implements table.BufferedRows.
func (t *memberTable) EachIn(buffer *table.Buffer, yield func(key, value []byte) bool) bool {
	d := (*Directory)(t)
	more := true
	d.groups.Scan(func(g *Group) bool {
		for m := range d.Members(event.GroupPrincipal(g.ID)) {
			if more = yield(buffer.Key(d.prefix, string(g.ID), string(m)), nil); !more {
				break
			}
		}
		return more
	})
	return more
}

// Link builds everything that is derived, after all rows are loaded, and lets rows share equal strings. Rows that refer
// to missing ones are an error of class event.ErrCorrupt.
func (d *Directory) Link() error {
	var err error
	fail := func(e error) bool {
		if e != nil && err == nil {
			err = fmt.Errorf("%w: %w", e, event.ErrCorrupt)
		}
		return e == nil
	}
	d.units.Scan(func(u *Unit) bool { // number all units first, because parents come in any order
		d.Intern(event.UnitPrincipal(u.ID))
		d.unitNames.Set(PlaceName(u.Info.Parent, u.Info.Name), u.ID)
		return true
	})
	d.units.Scan(func(u *Unit) bool {
		parent, has, e := d.place(&u.Info.Parent)
		if has {
			d.link(d.Intern(event.UnitPrincipal(u.ID)), parent)
		}
		return fail(e)
	})
	d.groups.Scan(func(g *Group) bool {
		_, _, e := d.place(&g.Info.Unit)
		p := event.GroupPrincipal(g.ID)
		r := d.Intern(p)
		n := d.nodes.get(r)
		d.groupNames.Set(event.FoldName(g.Info.Name), g.ID)
		d.addresses.SetGroup(g.ID, 0, "", g.Info.Name)
		d.move(n.principal, "", g.Info.Unit, "", g.Info.Name)
		return fail(e)
	})
	d.users.packed.Scan(func(uri string, a *account) bool {
		u, linked := a.unpack(uri, new(User)), *a
		unit, lives, e := d.place(&u.Info.Unit)
		linked.number = d.number()
		linked.in = append(make([]Ref, 0, 8), d.Intern(event.DomainPrincipal(Domain(u.URI))))
		if lives {
			linked.in = append(linked.in, unit)
		}
		d.users.packed.Set(uri, linked)
		d.moveSID(u.URI, "", u.Info.Origin.SID)
		d.addresses.Set(u.URI, 0, true)
		d.moveMailbox(u.URI, "", u.Info.Email)
		d.move(u.URI, "", u.Info.Unit, "", u.Info.Name)
		return fail(e)
	})
	if err != nil {
		return err
	}
	if err := d.linkMembers(); err != nil {
		return err
	}
	d.users.packed.Visit(func(uri string, a *account) {
		sorted := *a
		sorted.in = slices.Clone(a.in) // without spare capacity, because there are many
		slices.Sort(sorted.in)
		d.users.packed.Set(uri, sorted)
	})
	for r := range d.nodes.size {
		n := d.nodes.get(r)
		slices.Sort(n.in)
		slices.Sort(n.kids)
	}
	for r := range d.nodes.size {
		n := d.nodes.get(r)
		if !n.inherits() {
			n.above = d.climb(r)
		}
		d.putNode(r, n)
	}
	return nil
}

func (d *Directory) linkMembers() error {
	var group event.GroupID
	var g Ref
	appendUnsorted := func(in []Ref, r Ref) []Ref { return append(in, r) }
	for i, s := range d.pending {
		if i == 0 || s.group != group {
			group = s.group
			if d.groups.Get(group) == nil {
				return fmt.Errorf("there are members of group %s, but no such group: %w", group, event.ErrCorrupt)
			}
			g = d.Intern(event.GroupPrincipal(group))
		}
		if stored, isAccount := d.users.changeGroups(s.who, appendUnsorted, g); isAccount {
			d.members.Set(member{g, stored})
			continue
		}
		id, ok := s.who.Group()
		if !ok || d.groups.Get(id) == nil {
			return fmt.Errorf("group %s has the member %s, who does not exist: %w", group, s.who, event.ErrCorrupt)
		}
		r := d.Intern(s.who)
		n := d.nodes.get(r)
		d.link(r, g)
		d.members.Set(member{g, n.principal})
	}
	d.pending = nil
	return nil
}

// link puts a node into another, in place: the directory is not shared while it is loaded.
func (d *Directory) link(r, into Ref) {
	n := d.nodes.get(r)
	n.in = append(n.in, into)
	p := d.nodes.get(into)
	p.kids = append(p.kids, r)
}
