package directory

import (
	"slices"

	"parley/log/event"
)

// The graph of numbers, for package plan.

// Size returns how many numbers are assigned. They are 0 to Size-1.
func (d *Directory) Size() Ref { return d.nodes.size }

// Find returns the number of a principal, if it has one.
func (d *Directory) Find(p event.Principal) (Ref, bool) {
	if _, r := d.refs.Find(string(p)); r != nil {
		return *r, true
	}
	return 0, false
}

// Principal returns the principal of a number.
func (d *Directory) Principal(r Ref) event.Principal {
	n := d.nodes.get(r)
	return n.principal
}

// In returns the groups, the unit and the domain that directly contain a principal, ascending; nil if it is unknown.
func (d *Directory) In(p event.Principal) []Ref {
	if _, a := d.users.packed.Find(string(p)); a != nil {
		return a.in
	}
	if n := d.node(p); n != nil {
		return n.in
	}
	return nil
}

// InOf is In by number.
func (d *Directory) InOf(r Ref) []Ref {
	n := d.nodes.get(r)
	return n.in
}

// Above returns a number and those of everything that contains it, ascending.
func (d *Directory) Above(r Ref) []Ref {
	n := d.nodes.get(r)
	if n.above == nil {
		return With(d.nodes.get(n.in[0]).above, r)
	}
	return n.above
}

// Kids returns the groups directly in a group, or the units directly in a unit, ascending.
func (d *Directory) Kids(r Ref) []Ref {
	n := d.nodes.get(r)
	return n.kids
}

// Below returns a number and those of all groups or units in it, at any depth.
func (d *Directory) Below(r Ref) []Ref { return d.below(r) }

// HasMember reports whether an account or a group is a direct member of a group, or directly in a unit.
func (d *Directory) HasMember(of Ref, who event.Principal) bool {
	_, has := d.members.Get(member{of, who})
	return has
}

// With returns an ascending list with r added.
func With(list []Ref, r Ref) []Ref {
	i, has := slices.BinarySearch(list, r)
	if has {
		return list
	}
	out := make([]Ref, len(list)+1)
	copy(out, list[:i])
	out[i] = r
	copy(out[i+1:], list[i:])
	return out
}

// Without returns an ascending list with r removed.
func Without(list []Ref, r Ref) []Ref {
	i, has := slices.BinarySearch(list, r)
	if !has {
		return list
	}
	if len(list) == 1 {
		return nil
	}
	return append(slices.Clone(list[:i]), list[i+1:]...)
}
