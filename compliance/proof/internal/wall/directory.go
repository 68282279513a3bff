package wall

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"parley/log/event"
)

type set[T comparable] map[T]bool

// index has a set for each principal.
type index[T comparable] map[event.Principal]set[T]

func (x index[T]) put(p event.Principal, v T, there bool) {
	switch {
	case there && x[p] == nil:
		x[p] = set[T]{v: true}
	case there:
		x[p][v] = true
	default:
		if delete(x[p], v); len(x[p]) == 0 {
			delete(x, p)
		}
	}
}

// account is a person, under all the addresses that follow each other.
type account struct {
	address event.Principal
	id      event.UserID
	enabled bool
	off     event.Offset // the event whose label says that a directory has disabled it; 0: none does
	policy  event.Scope  // that is granted to it
	removed bool
	*person

	// As of the last Check.refresh.
	side event.Side
	in   set[event.Principal] // itself and all that contains it; nil if it is on no side

	sessions set[session]
}

// directory has the accounts, and what contains what. The members of a group are not in the group's unit.
type directory struct {
	accounts map[event.Principal]*account
	parents  map[event.Principal][]event.Principal
	children index[event.Principal]
	names    map[event.Principal]name // of groups and units

	byID    map[event.UserID]*account
	earlier map[event.Principal][]owner // of each address, ascending

	domain, site string
	policies     map[event.Scope]bool // whether they allow chat

	grants map[event.Principal]event.Scope // of policies to groups and units

	touched set[*account] // whose place or state may have changed; nil: nobody asks
}

// owner had an address up to a time.
type owner struct {
	until event.Time
	id    event.UserID
}

// name is what an event has called something.
type name struct {
	text string
	by   event.Offset // the event with the label; 0: the name is in the stored bytes, or is withheld
}

func newDirectory() directory {
	return directory{accounts: map[event.Principal]*account{}, parents: map[event.Principal][]event.Principal{}, children: index[event.Principal]{},
		names: map[event.Principal]name{}, byID: map[event.UserID]*account{},
		earlier: map[event.Principal][]owner{}, policies: map[event.Scope]bool{},
		grants: map[event.Principal]event.Scope{}}
}

// fold follows the events of accounts, groups, units and policies. label is the offset of the event if its label was read.
func (d *directory) fold(e *event.Head, label event.Offset) {
	switch v := e.Event.(type) {
	case *event.UserCreated:
		a := &account{id: event.MakeUserID(fmt.Sprint(v.User, " ", e.Offset, " ", int64(e.At))), person: d.personOf(v)}
		d.enter(a, v.User, nil)
		d.describe(a, &v.Info, e.Offset)
	case *event.UserChanged:
		if a := d.accounts[v.User]; a != nil {
			d.describe(a, &v.Info, e.Offset)
		}
	case *event.UserRenamed:
		if a := d.accounts[v.User]; a != nil {
			d.enter(a, v.To, d.leave(a, e.At))
			d.describe(a, &v.Info, e.Offset)
		}
	case *event.UserRemoved:
		if a := d.accounts[v.User]; a != nil {
			d.leave(a, e.At)
			a.removed = true
		}
	case *event.FormerAddressImported:
		d.owned(v.User, owner{v.Until, v.ID})
	case *event.GroupCreated:
		d.group(event.GroupPrincipal(v.Group), name{v.Info.Name, label}, v.Members, nil)
	case *event.GroupChanged:
		d.group(event.GroupPrincipal(v.Group), name{v.Info.Name, label}, v.Added, v.Removed)
	case *event.GroupRemoved:
		g := event.GroupPrincipal(v.Group)
		for m := range d.children[g] {
			d.link(m, g, false)
		}
		for _, p := range slices.Clone(d.parents[g]) {
			d.link(g, p, false)
		}
	case *event.UnitCreated:
		d.names[event.UnitPrincipal(v.Unit)] = name{v.Info.Name, label}
		d.place(event.UnitPrincipal(v.Unit), v.Info.Parent)
	case *event.UnitChanged:
		d.names[event.UnitPrincipal(v.Unit)] = name{v.Info.Name, label}
		d.place(event.UnitPrincipal(v.Unit), v.Info.Parent)
	case *event.UnitRemoved:
		d.place(event.UnitPrincipal(v.Unit), "")
	default:
		d.foldPolicy(e.Event)
	}
}

func (d *directory) foldPolicy(e event.Event) {
	switch v := e.(type) {
	case *event.PoolFormed:
		d.domain = v.Domain
	case *event.PoolPlaced:
		d.site = v.Site
		d.touch(event.Everyone)
	case *event.PolicySet:
		d.policies[v.Scope] = v.Info.Enabled
		d.touch(event.Everyone)
	case *event.PolicyRemoved:
		delete(d.policies, v.Scope)
		for _, a := range d.accounts {
			if a.policy == v.Scope {
				a.policy = ""
			}
		}
		maps.DeleteFunc(d.grants, func(_ event.Principal, scope event.Scope) bool { return scope == v.Scope })
		d.touch(event.Everyone)
	case *event.PolicyGranted:
		for _, p := range v.Users {
			if a := d.accounts[p]; a != nil {
				a.policy = v.Scope
				d.touch(p)
			}
		}
		for _, p := range v.GroupsAndUnits {
			d.grants[p] = v.Scope
			if v.Scope == "" {
				delete(d.grants, p)
			}
			d.touch(p)
		}
	}
}

// enter gives an account an address, and puts it into its domain and into groups.
func (d *directory) enter(a *account, address event.Principal, groups []event.Principal) {
	a.address, d.accounts[address] = address, a
	a.addresses = append(a.addresses, address)
	domain := event.DomainPrincipal(string(address[strings.LastIndexByte(string(address), '@')+1:]))
	d.link(domain, event.Everyone, true)
	for _, p := range append(groups, domain) {
		d.link(address, p, true)
	}
}

// leave takes its address from an account, and returns the groups that it was in.
func (d *directory) leave(a *account, at event.Time) (groups []event.Principal) {
	for _, p := range slices.Clone(d.parents[a.address]) {
		if _, ok := p.Group(); ok {
			groups = append(groups, p)
		}
		d.link(a.address, p, false)
	}
	delete(d.accounts, a.address)
	d.owned(a.address, owner{at, a.id})
	return groups
}

func (d *directory) describe(a *account, info *event.UserInfo, at event.Offset) {
	if a.enabled, a.off = info.Enabled, 0; info.Enabled && info.Origin.Off {
		a.off = at
	}
	if info.ID != "" {
		a.id = info.ID
	}
	d.byID[a.id] = a
	d.place(a.address, info.Unit)
	d.touch(a.address)
}

func (d *directory) group(g event.Principal, n name, added, removed []event.Principal) {
	d.names[g] = n
	for _, m := range removed {
		d.link(m, g, false)
	}
	for _, m := range added {
		d.link(m, g, true)
	}
}

// place puts an account or a unit into a unit, or at the top.
func (d *directory) place(p event.Principal, in event.UnitID) {
	for _, old := range slices.Clone(d.parents[p]) {
		if id, ok := old.Unit(); ok && id != in {
			d.link(p, old, false)
		}
	}
	if in != "" {
		d.link(p, event.UnitPrincipal(in), true)
	}
}

func (d *directory) link(child, parent event.Principal, there bool) {
	if d.children[parent][child] == there {
		return
	}
	d.touch(child)
	if d.children.put(parent, child, there); there {
		d.parents[child] = append(d.parents[child], parent)
	} else if d.parents[child] = slices.DeleteFunc(d.parents[child], func(p event.Principal) bool { return p == parent }); len(d.parents[child]) == 0 {
		delete(d.parents, child)
	}
}

// touch notes the accounts in a principal.
func (d *directory) touch(p event.Principal) {
	if d.touched == nil {
		return
	}
	seen := set[event.Principal]{p: true}
	for next := []event.Principal{p}; len(next) > 0; next = next[1:] {
		if a := d.accounts[next[0]]; a != nil {
			d.touched[a] = true
		}
		for child := range d.children[next[0]] {
			if !seen[child] {
				seen[child], next = true, append(next, child)
			}
		}
	}
}

// above returns an account's address and all that contains it.
func (d *directory) above(a *account) set[event.Principal] {
	if a.removed {
		return nil
	}
	in := set[event.Principal]{a.address: true}
	for next := []event.Principal{a.address}; len(next) > 0; next = next[1:] {
		for _, p := range d.parents[next[0]] {
			if !in[p] {
				in[p], next = true, append(next, p)
			}
		}
	}
	return in
}

// chats reports whether an account may use chat (rule R15).
func (d *directory) chats(a *account) bool {
	if !a.enabled || a.off != 0 || a.address.Parked() {
		return false
	}
	if allows, ok := d.policies[a.policy]; ok {
		return allows
	}
	if allows, ok := d.allowedByGroups(a); ok {
		return allows
	}
	for _, scope := range []event.Scope{event.Scope("pool:" + d.domain), event.Scope("site:" + d.site), "global"} {
		if allows, ok := d.policies[scope]; ok {
			return allows
		}
	}
	return true
}

// allowedByGroups reports whether all policies of an account's groups and units allow chat, and whether there are any.
func (d *directory) allowedByGroups(a *account) (allows, granted bool) {
	if len(d.grants) == 0 {
		return false, false
	}
	for p := range d.above(a) {
		scope, ok := d.grants[p]
		if ok && !d.policies[scope] {
			return false, true
		}
		granted = granted || ok
	}
	return granted, granted
}

func (d *directory) owned(address event.Principal, o owner) {
	all := d.earlier[address]
	if i := slices.IndexFunc(all, func(x owner) bool { return x.until > o.until }); i >= 0 {
		d.earlier[address] = slices.Insert(all, i, o)
	} else {
		d.earlier[address] = append(all, o)
	}
}

// author returns the account of the person who wrote an imported message, or nil.
func (d *directory) author(m *event.MessageImported) *account {
	for _, o := range d.earlier[m.Author] {
		if o.until >= m.PostedAt || m.Author.Parked() {
			return d.byID[o.id]
		}
	}
	return d.accounts[m.Author]
}
