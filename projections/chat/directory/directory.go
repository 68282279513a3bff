// Package directory is the user directory of a pool: its accounts, its groups and the tree of its organisational units.
// It answers which groups, units and domains contain a user, because every check of rights needs that answer.
//
// The principal "*" contains all users, and "domain:NAME" contains the accounts whose address is in that domain. A
// group contains its members and the members of its nested groups. A unit contains the accounts and groups in it and in
// the units below it, but not the members of these groups.
//
// A Directory is a copy-on-write value (docs/develop/decisions/0002): the method Copy takes O(1) time. One goroutine
// applies events, and many goroutines may read the copies. Package plan checks whether a change is allowed. The method
// Fold refuses only events that would make the directory inconsistent.
package directory

import (
	"iter"
	"slices"
	"strings"

	"parley/log/event"
	"parley/projections/internal/addresses"
	"parley/projections/internal/table"
)

// User is an account.
//
//wiregen:method code
type User struct {
	URI event.Principal `wire:"1"`
	// groups, unit and domain that it is in directly, ascending; never changed in place
	in       []Ref          `wire:"-"`
	number   Number         `wire:"-"`
	Info     event.UserInfo `wire:"2"`
	Secret   event.Secret   `wire:"3"`
	Revision event.Offset   `wire:"4"`
	// the event with which the pool has learnt of Info.Origin.PasswordChanged; 0: no change since the account was made
	PasswordNoticed event.Offset `wire:"5" json:"-"`
}

// Group is a group with its fields. Directory.Members returns its members.
//
//wiregen:method code
type Group struct {
	ID       event.GroupID   `wire:"1"`
	Info     event.GroupInfo `wire:"2"`
	Revision event.Offset    `wire:"3"` // of the last change of fields or members
}

// Unit is an organisational unit.
//
//wiregen:method code
type Unit struct {
	ID       event.UnitID   `wire:"1"`
	Info     event.UnitInfo `wire:"2"`
	Revision event.Offset   `wire:"3"`
}

// Ref is the number of a principal that stands for more than one user. Numbers are small and dense, equal in all copies
// of a Directory, and never reused. They are not saved and change when a Directory is loaded, so no output may depend
// on their order.
type Ref uint32

// Number is the number of an account. It has its own number space.
type Number uint32

// Number returns the number of the account. Only accounts of a Directory have one, planned accounts do not.
func (u *User) Number() Number { return u.number }

// Everyone is the number of event.Everyone.
const Everyone Ref = 0

// node is a group, unit or domain in the graph. Nodes are immutable.
type node struct {
	above     []Ref // itself and everything that contains it, ascending; or nil, see inherits
	near      [fewAbove]Ref
	principal event.Principal
	in        []Ref // the groups it is a direct member of; the parent of a unit
	kids      []Ref // the nodes whose in lists this one, ascending
}

// inherits reports whether a node has one parent and no children, as most have. It needs no list of what is above it,
// so changes further up cost nothing for it.
func (n *node) inherits() bool { return len(n.in) == 1 && len(n.kids) == 0 }

// appendAbove appends a number and those of everything that contains it, in any order.
func (d *Directory) appendAbove(buf []Ref, r Ref) []Ref {
	n := d.nodes.get(r)
	if n.above == nil {
		buf, n = append(buf, r), d.nodes.get(n.in[0])
	}
	return append(buf, n.above...)
}

// fewAbove is how many numbers a node stores inside itself, so that a rights check reads one cache line for each group
// of a user.
const fewAbove = 8

// member says that an account or group is a member of a group, or is in a unit.
type member struct {
	of  Ref
	who event.Principal
}

func memberLess(a, b member) bool {
	if a.of != b.of {
		return a.of < b.of
	}
	return a.who < b.who
}

// Directory is the state of accounts, groups and units. Use New to make one.
type Directory struct {
	users  accountTable
	groups table.Keyed[event.GroupID, Group]
	units  table.Keyed[event.UnitID, Unit]
	prefix byte // of the rows of members

	// Derived; neither saved nor hashed.
	members    table.Tree[member]
	mailboxes  table.Tree[mailbox]
	refs       table.Dict[Ref]
	sids       table.Tree[sidHolder]
	nodes      nodes
	numbered   Number                             // number of the next account
	nested     []uint64                           // bit set of the nodes that are inside other nodes; never changed in place
	groupNames table.Map[string, event.GroupID]   // folded
	unitNames  table.Map[string, event.UnitID]    // parent, NUL, folded
	entryNames table.Map[string, event.Principal] // accounts and groups by unit, NUL, relative name folded
	addresses  addresses.Book                     // loaded accounts count as having always existed
	pending    []saved                            // loaded rows of members; nil once linked
}

// New returns an empty directory. The arguments are the row prefixes of its four tables.
func New(users, groups, units, members byte) *Directory {
	d := &Directory{
		users:      accountTable{table.NewSortedDict[account](), users},
		groups:     table.NewKeyed(groups, 0, func(g *Group) event.GroupID { return g.ID }, (*Group).code),
		units:      table.NewKeyed(units, 0, func(u *Unit) event.UnitID { return u.ID }, (*Unit).code),
		prefix:     members,
		members:    table.NewTree(memberLess),
		mailboxes:  table.NewTree(mailboxLess),
		refs:       table.NewDict[Ref](),
		sids:       table.NewTree(sidHolderLess),
		groupNames: table.NewMap[string, event.GroupID](),
		unitNames:  table.NewMap[string, event.UnitID](),
		entryNames: table.NewMap[string, event.Principal](),
		addresses:  addresses.New(),
	}
	d.Intern(event.Everyone)
	return d
}

// Copy returns an independent copy in O(1). Only the goroutine that folds d may call it.
func (d *Directory) Copy() *Directory {
	c := *d
	c.nodes = d.nodes.copy()
	c.users.packed = table.Copy(d.users.packed)
	c.groups = table.Copy(d.groups)
	c.units = table.Copy(d.units)
	c.members = table.Copy(d.members)
	c.mailboxes = table.Copy(d.mailboxes)
	c.sids = table.Copy(d.sids)
	c.refs = table.Copy(d.refs)
	c.addresses = d.addresses.Copy()
	c.groupNames = table.Copy(d.groupNames)
	c.unitNames = table.Copy(d.unitNames)
	c.entryNames = table.Copy(d.entryNames)
	return &c
}

// User returns an account, or nil. The caller must not change it. Each call returns another pointer, so
// compare accounts by URI or Number. It allocates only if the caller keeps the pointer.
func (d *Directory) User(p event.Principal) *User { return d.users.read(p, new(User)) }

// Users returns all accounts, by URI.
func (d *Directory) Users() iter.Seq[User] {
	return func(yield func(User) bool) {
		d.users.packed.Scan(func(uri string, a *account) bool { return yield(*a.unpack(uri, new(User))) })
	}
}

// Addresses returns the accounts by the names that mention them. The caller must not change it.
func (d *Directory) Addresses() addresses.Book { return d.addresses }

// Group returns a group, or nil. The caller must not change it.
func (d *Directory) Group(id event.GroupID) *Group { return d.groups.Get(id) }

// Groups returns all groups, by id.
func (d *Directory) Groups() iter.Seq[Group] { return d.groups.All() }

// Unit returns an organisational unit, or nil. The caller must not change it.
func (d *Directory) Unit(id event.UnitID) *Unit { return d.units.Get(id) }

// Units returns all organisational units, by id.
func (d *Directory) Units() iter.Seq[Unit] { return d.units.All() }

// Counts returns how many accounts, groups and units there are.
func (d *Directory) Counts() (users, groups, units int) {
	return d.users.packed.Len(), d.groups.Len(), d.units.Len()
}

// Exists reports whether a principal exists. Domains and everyone always do.
func (d *Directory) Exists(p event.Principal) bool {
	if IsCollective(p) {
		return Known(d, p)
	}
	_, a := d.users.packed.Find(string(p))
	return a != nil
}

// Lookup finds accounts, groups and units: in a Directory or in a plan.
type Lookup interface {
	User(event.Principal) *User
	Group(event.GroupID) *Group
	Unit(event.UnitID) *Unit
}

// Known reports whether a principal exists in a Lookup. Domains and everyone always do.
func Known(l Lookup, p event.Principal) bool {
	if id, ok := p.Group(); ok {
		return l.Group(id) != nil
	}
	if id, ok := p.Unit(); ok {
		return l.Unit(id) != nil
	}
	if d, ok := p.Domain(); ok {
		return d != ""
	}
	return p == event.Everyone || l.User(p) != nil
}

// Members returns the direct members of a group, or the accounts and groups directly in a unit, by principal.
func (d *Directory) Members(p event.Principal) iter.Seq[event.Principal] {
	return func(yield func(event.Principal) bool) {
		if r, ok := d.Find(p); ok {
			d.membersOf(r, yield)
		}
	}
}

func (d *Directory) membersOf(r Ref, yield func(event.Principal) bool) {
	d.members.Ascend(member{of: r}, func(m member) bool { return m.of == r && yield(m.who) })
}

// MemberOf returns the groups that an account or a group is a direct member of, by principal.
func (d *Directory) MemberOf(p event.Principal) []event.Principal {
	var out []event.Principal
	for _, r := range d.In(p) {
		if n := d.nodes.get(r); IsGroup(n.principal) {
			out = append(out, n.principal)
		}
	}
	slices.Sort(out)
	return out
}

func (d *Directory) node(p event.Principal) *node {
	if r, ok := d.Find(p); ok {
		return d.nodes.get(r)
	}
	return nil
}

// IsGroup reports whether a principal is a group.
func IsGroup(p event.Principal) bool {
	_, ok := p.Group()
	return ok
}

func isUnit(p event.Principal) bool {
	_, ok := p.Unit()
	return ok
}

// IsCollective reports whether a principal stands for more than one user.
func IsCollective(p event.Principal) bool {
	_, domain := p.Domain()
	return p == event.Everyone || domain || IsGroup(p) || isUnit(p)
}

// Domain returns the domain of a SIP address, "" for other principals.
func Domain(p event.Principal) string {
	if i := strings.LastIndexByte(string(p), '@'); i >= 0 && strings.HasPrefix(string(p), "sip:") {
		return string(p)[i+1:]
	}
	return ""
}

// Intern returns the number of a group, unit or domain, and assigns one if necessary. Only the owner of d may call it;
// others use Find.
func (d *Directory) Intern(p event.Principal) Ref {
	if r, ok := d.Find(p); ok {
		return r
	}
	r := d.nodes.size
	p = event.Principal(strings.Clone(string(p)))
	d.refs.Set(string(p), r)
	d.nodes.set(r, &node{principal: p, above: []Ref{r}})
	return r
}

// number returns the next number for an account.
func (d *Directory) number() Number {
	d.numbered++
	return d.numbered
}

// Reach appends the numbers of all principals that contain an account to buf, in any order, perhaps with duplicates.
func (d *Directory) Reach(u *User, buf []Ref) []Ref {
	buf = append(buf, Everyone)
	for _, r := range u.in {
		if !d.isNested(r) {
			buf = append(buf, r)
			continue
		}
		buf = d.appendAbove(buf, r)
	}
	return buf
}

// ReachOf is Reach for any principal. The result includes its own number if it has one. For an account that does not
// exist it has only the domain.
func (d *Directory) ReachOf(p event.Principal, buf []Ref) []Ref {
	if u := d.User(p); u != nil {
		return d.Reach(u, buf)
	}
	buf = append(buf, Everyone)
	if r, ok := d.Find(p); ok {
		buf = d.appendAbove(buf, r)
	}
	if id, ok := p.Group(); ok {
		if g := d.groups.Get(id); g != nil && g.Info.Unit != "" {
			unit, _ := d.Find(event.UnitPrincipal(g.Info.Unit))
			buf = d.appendAbove(buf, unit)
		}
	} else if domain := Domain(p); domain != "" {
		if r, ok := d.Find(event.DomainPrincipal(domain)); ok {
			buf = append(buf, r)
		}
	}
	return buf
}

// Containing returns all principals that contain p, including p, sorted.
func (d *Directory) Containing(p event.Principal) []event.Principal {
	out := []event.Principal{p}
	for _, r := range d.ReachOf(p, nil) {
		n := d.nodes.get(r)
		out = append(out, n.principal)
	}
	if domain := Domain(p); domain != "" {
		out = append(out, event.DomainPrincipal(domain))
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// Contains reports whether p is who or contains who.
func (d *Directory) Contains(p, who event.Principal) bool {
	switch {
	case p == who || p == event.Everyone:
		return true
	case p == event.DomainPrincipal(Domain(who)):
		return true
	}
	r, ok := d.Find(p)
	return ok && slices.Contains(d.ReachOf(who, nil), r)
}

// UsersIn returns the accounts in a principal, without duplicates, in no particular order. For a domain it reads all
// accounts.
func (d *Directory) UsersIn(p event.Principal) iter.Seq[*User] {
	return func(yield func(*User) bool) {
		d.accountsIn(p, func(uri string, a *account) bool { return yield(a.unpack(uri, new(User))) })
	}
}

// accountsIn keeps UsersIn short enough to be inlined, so that the unpacked accounts can be on the stack.
func (d *Directory) accountsIn(p event.Principal, yield func(string, *account) bool) {
	if domain, ok := p.Domain(); ok || p == event.Everyone {
		d.users.packed.Scan(func(uri string, a *account) bool {
			return ok && Domain(event.Principal(uri)) != domain || yield(uri, a)
		})
		return
	}
	r, ok := d.Find(p)
	if !ok {
		if uri, a := d.users.packed.Find(string(p)); a != nil {
			yield(uri, a)
		}
		return
	}
	below := d.below(r)
	seen := map[event.Principal]bool{}
	for _, b := range below {
		more := true
		d.membersOf(b, func(who event.Principal) bool {
			if IsGroup(who) || len(below) > 1 && seen[who] {
				return true
			}
			if len(below) > 1 {
				seen[who] = true
			}
			more = yield(d.users.packed.Find(string(who)))
			return more
		})
		if !more {
			return
		}
	}
}

func (d *Directory) isNested(r Ref) bool {
	w := int(r / 64)
	return w < len(d.nested) && d.nested[w]&(1<<(r%64)) != 0
}

// putNode stores a node and updates nested.
func (d *Directory) putNode(r Ref, n *node) {
	if n.inherits() {
		n.above = nil
	} else if len(n.above) <= fewAbove {
		k := copy(n.near[:], n.above)
		n.above = n.near[:k:k]
	}
	d.nodes.set(r, n)
	if is := len(n.in) > 0; is != d.isNested(r) {
		words := make([]uint64, max(len(d.nested), int(r/64)+1))
		copy(words, d.nested)
		words[r/64] ^= 1 << (r % 64)
		d.nested = words
	}
}

// below returns a node and everything in it, at any depth.
func (d *Directory) below(r Ref) []Ref { return d.walk(r, func(n *node) []Ref { return n.kids }) }

// climb returns a node and everything that contains it, ascending.
func (d *Directory) climb(r Ref) []Ref {
	up := slices.Clip(d.walk(r, func(n *node) []Ref { return n.in }))
	slices.Sort(up)
	return up
}

// walk visits a node and all nodes reachable from it, each once.
func (d *Directory) walk(r Ref, next func(*node) []Ref) []Ref {
	out := []Ref{r}
	seen := map[Ref]bool{}
	for i := 0; i < len(out); i++ {
		n := d.nodes.get(out[i])
		for _, to := range next(n) {
			if to != r && !seen[to] {
				seen[to] = true
				out = append(out, to)
			}
		}
	}
	return out
}

// setIn sets the nodes that directly contain a node. Its cost depends on the nodes below it, not on the accounts.
func (d *Directory) setIn(r Ref, in []Ref) {
	old := d.nodes.get(r)
	var gained []Ref
	lost := false
	for _, p := range old.in {
		if _, stays := slices.BinarySearch(in, p); !stays {
			d.changeKids(p, Without, r)
			lost = true
		}
	}
	for _, p := range in {
		if _, had := slices.BinarySearch(old.in, p); !had {
			d.changeKids(p, With, r)
			gained = union(gained, d.Above(p))
		}
	}
	n := d.nodes.get(r) // setIn may have changed it as its own child
	c := *n
	c.in, c.above = in, d.Above(r)
	d.nodes.set(r, &c)
	for _, b := range d.walk(r, d.kidsWithOwnList) {
		n := d.nodes.get(b)
		c := *n
		if lost { // there may be other ways to what it has lost
			c.above = d.climb(b)
		} else {
			c.above = union(n.above, gained)
		}
		d.putNode(b, &c)
	}
}

func (d *Directory) kidsWithOwnList(n *node) (kids []Ref) {
	for _, kid := range n.kids {
		if d.nodes.get(kid).above != nil {
			kids = append(kids, kid)
		}
	}
	return kids
}

// union merges two ascending lists into a new one.
func union(a, b []Ref) []Ref {
	out := make([]Ref, 0, len(a)+len(b))
	for _, r := range b {
		i, has := slices.BinarySearch(a, r)
		out, a = append(out, a[:i]...), a[i:]
		if !has {
			out = append(out, r)
		}
	}
	return append(out, a...)
}

func (d *Directory) changeKids(r Ref, change func([]Ref, Ref) []Ref, kid Ref) {
	n := d.nodes.get(r)
	c := *n
	c.kids, c.above = change(n.kids, kid), d.Above(r)
	d.nodes.set(r, &c)
}

// PlaceName returns the key of a relative name in a unit.
func PlaceName(unit event.UnitID, name string) string {
	return string(unit) + "\x00" + event.FoldName(name)
}

// GroupByName finds a group by name, ignoring case.
func (d *Directory) GroupByName(name string) *Group {
	id, ok := d.groupNames.Get(event.FoldName(name))
	if !ok {
		return nil
	}
	return d.groups.Get(id)
}

// UnitByName finds a unit by its name in a parent ("": the top), ignoring case.
func (d *Directory) UnitByName(parent event.UnitID, name string) *Unit {
	id, ok := d.unitNames.Get(PlaceName(parent, name))
	if !ok {
		return nil
	}
	return d.units.Get(id)
}

// EntryByName finds the account or group with a relative name in a unit ("": the top). It returns "" if there is none.
func (d *Directory) EntryByName(unit event.UnitID, name string) event.Principal {
	p, _ := d.entryNames.Get(PlaceName(unit, name))
	return p
}
