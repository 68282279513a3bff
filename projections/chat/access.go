package chat

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"

	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/table"
)

// RoleEdit changes who has a role in a room. First all principals lose it if All is set, then those in Remove lose it,
// then those in Add get it.
type RoleEdit struct {
	Role        event.Role
	All         bool
	Remove, Add []event.Principal
}

// EditRoles applies edits in order to the access of a room and returns the entries that change, by principal.
func EditRoles(access iter.Seq[event.Access], edits []RoleEdit) []event.Access {
	now := map[event.Principal]event.Role{}
	for a := range access {
		now[a.Principal] = a.Role
	}
	then := maps.Clone(now)
	for _, e := range edits {
		for p := range then {
			if e.All {
				then[p] &^= e.Role
			}
		}
		for _, p := range e.Remove {
			then[p] &^= e.Role
		}
		for _, p := range e.Add {
			then[p] |= e.Role
		}
	}
	var out []event.Access
	for p, r := range then {
		if r != now[p] {
			out = append(out, event.Access{Principal: p, Role: r})
		}
	}
	slices.SortFunc(out, func(x, y event.Access) int { return cmp.Compare(x.Principal, y.Principal) })
	return out
}

// EditRoles applies edits to the access of a room and returns the entries that change. room is "" for a room that is
// about to be created.
func (s *State) EditRoles(room event.RoomID, edits []RoleEdit) []event.Access {
	return EditRoles(s.Access(room), edits)
}

// withManager makes the creator a manager of the room (rule R2).
func withManager(access []event.Access, p event.Principal) []event.Access {
	out := make([]event.Access, 0, len(access)+1)
	found := false
	for _, a := range access {
		if a.Principal == p {
			a.Role |= event.RoleManager
			found = true
		}
		out = append(out, a)
	}
	if !found {
		out = append(out, event.Access{Principal: p, Role: event.RoleManager})
	}
	return out
}

// checkAccess refuses invalid roles, and lists all principals that cannot have theirs.
func (d *decider) checkAccess(id event.RoomID, info *event.RoomInfo, cat *category, access []event.Access) error {
	if len(access) > MaxPrincipals {
		return inRoom(id, CodeTooLarge, "cannot set the roles of room %q: the list has %d principals; the maximum is %d", info.Name, len(access), MaxPrincipals)
	}
	var bad faults
	roles := make(map[event.Principal]event.Role, len(access))
	for i, a := range access {
		if err := checkPrincipal("", a.Principal); err != nil {
			bad.add(i, AsRefusal(err).About(a.Principal))
		} else if _, twice := roles[a.Principal]; twice {
			bad.add(i, inRoom(id, CodeInvalid, "%s is listed twice", a.Principal).About(a.Principal))
		}
		roles[a.Principal] = a.Role
	}
	if err := bad.refusal(fmt.Sprintf("set the roles of room %q", info.Name)); err != nil {
		return err
	}
	for i, a := range access {
		if f := d.checkRole(id, info, cat, a, roles); f != nil {
			bad.add(i, f)
		}
	}
	return bad.refusal(fmt.Sprintf("set the roles of room %q", info.Name))
}

// checkRole refuses a role for a principal outside the category (R1), for an unknown one, for a presenter of a room
// that has none (R6) or who is not a member (R5). roles are all those that the command gives.
func (d *decider) checkRole(id event.RoomID, info *event.RoomInfo, cat *category, a event.Access, roles map[event.Principal]event.Role) *Refusal {
	switch {
	case a.Role == 0:
		return nil
	case a.Role&^(event.RoleMember|event.RoleManager|event.RolePresenter) != 0:
		return inRoom(id, CodeInvalid, "%s has the role number %d, which does not exist", a.Principal, a.Role).About(a.Principal)
	case !d.s.dir.Exists(a.Principal):
		return inRoom(id, CodeNotFound, "%s does not exist", a.Principal).Breaks("D3", a.Principal)
	case !cat.covers(a.Principal, d.s.dir.ReachOf(a.Principal, nil)):
		return outside(id, cat, a.Principal, d.s.dir.ReachOf(a.Principal, nil))
	case a.Role&event.RolePresenter == 0:
		return nil
	case info.Type != event.RoomAuditorium:
		return inRoom(id, CodeInvalid, "%s cannot be a presenter, because only auditoriums have presenters", a.Principal).Breaks("R6", a.Principal)
	}
	var all event.Role
	for _, p := range d.s.dir.Containing(a.Principal) {
		if r, changed := roles[p]; changed {
			all |= r
		} else {
			all |= d.s.Role(id, p)
		}
	}
	if all&event.RoleMember == 0 && info.Privacy != event.PrivacyOpen {
		return inRoom(id, CodeForbidden, "%s cannot be a presenter without being a member; add the role member", a.Principal).Breaks("R5", a.Principal)
	}
	return nil
}

// outside refuses a role for a principal that the category of the room does not cover (R1).
func outside(id event.RoomID, cat *category, p event.Principal, in []directory.Ref) *Refusal {
	text := "category %q does not allow %s; an administrator can change that with `parley category set --allowed-members-add`"
	if cat.denied.has(p, in) {
		text = "category %q denies %s; an administrator can change that with `parley category set --denied-members-remove`"
	}
	return inRoom(id, CodeForbidden, text, cat.Info.Name, p).Breaks("R1", p)
}

// grant gives a principal roles in a room.
type grant struct {
	room      event.RoomID    `wire:"1"`
	principal event.Principal `wire:"2"`
	role      event.Role      `wire:"3"`
	after     uint64          `wire:"4"` // id of the newest message when the principal became a member
}

func (g *grant) hint() uint64 { return table.Hint(string(g.room), 0) }

func (g *grant) userHint() uint64 { return table.Hint(string(g.principal), skipScheme) }

func (g *grant) parts() []string { return []string{string(g.room), string(g.principal)} }

func grantsByRoom(a, b *grant) bool {
	if a.room != b.room {
		return a.room < b.room
	}
	return a.principal < b.principal
}

func grantsByPrincipal(a, b *grant) bool {
	if a.principal != b.principal {
		return a.principal < b.principal
	}
	return a.room < b.room
}

// shareGrant replaces the strings of a grant by equal ones of the state, to save memory.
func (s *State) shareGrant(g *grant) {
	if r := s.rooms.Get(g.room); r != nil {
		g.room = r.ID
	}
	if u := s.dir.User(g.principal); u != nil {
		g.principal = u.URI
	}
}

// Access returns the roles that are given in a room, by principal.
func (s *State) Access(room event.RoomID) iter.Seq[event.Access] {
	return func(yield func(event.Access) bool) {
		s.grants.From(&grant{room: room}, func(g *grant) bool {
			return g.room == room && yield(event.Access{Principal: g.principal, Role: g.role})
		})
	}
}

// dropRoles takes all roles in all rooms from a principal.
func (s *State) dropRoles(p event.Principal, save Saver) {
	for _, g := range table.While(s.grantsOf.From, &grant{principal: p}, func(g *grant) bool { return g.principal == p }) {
		s.setRoles(save, g.room, []event.Access{{Principal: p}})
	}
}

// accessList is the access of a room in a form that makes rights checks fast. It is derived from the room's fields and
// the table of grants, which may have two million rows.
type accessList struct {
	own    ownGrants // of accounts
	gate   gate
	shared shares // of groups, units, domains and everyone
}

// ownGrant is a role given to an account: the account's number, with the roles in the lowest bits. 0 is an empty slot.
type ownGrant uint32

const (
	roleBits  = 3
	maxNumber = 1<<(32-roleBits) - 1 // accounts of higher numbers are looked up in the table
)

func (g ownGrant) number() directory.Number { return directory.Number(g >> roleBits) }

func (g ownGrant) role() event.Role { return event.Role(g & (1<<roleBits - 1)) }

// ownGrants is a hash table of grants with linear probing, by the number of the account. At most two thirds of the
// slots are taken.
type ownGrants struct {
	slots []ownGrant // a power of two, or none
	n     int32
}

func (o *ownGrants) home(n directory.Number) int {
	h := uint32(n) * 2654435769
	return int(h^h>>15) & (len(o.slots) - 1)
}

// find returns the slot of an account's grant, or the free slot where it belongs. The table must have slots.
func (o *ownGrants) find(n directory.Number) (at int, has bool) {
	for at = o.home(n); o.slots[at] != 0; at = (at + 1) & (len(o.slots) - 1) {
		if o.slots[at].number() == n {
			return at, true
		}
	}
	return at, false
}

// role returns the roles given to exactly this account.
func (o *ownGrants) role(n directory.Number) event.Role {
	if o.n == 0 {
		return 0
	}
	at, _ := o.find(n)
	return o.slots[at].role()
}

// set changes the table in place. The caller must be its only owner.
func (o *ownGrants) set(n directory.Number, role event.Role) {
	if role == 0 {
		o.drop(n)
		return
	}
	if int(o.n+1)*3 > len(o.slots)*2 {
		o.fit(int(o.n) + 1)
	}
	at, has := o.find(n)
	if !has {
		o.n++
	}
	o.slots[at] = ownGrant(n)<<roleBits | ownGrant(role)
}

// fit moves the grants to a table with room for n and a quarter more.
func (o *ownGrants) fit(n int) {
	size := 4
	for size*2 < (n+n/4)*3 {
		size *= 2
	}
	old := o.slots
	o.slots = make([]ownGrant, size)
	for _, g := range old {
		if g != 0 {
			at, _ := o.find(g.number())
			o.slots[at] = g
		}
	}
}

// drop removes a grant and moves up those behind it that belong further forward.
func (o *ownGrants) drop(n directory.Number) {
	if o.n == 0 {
		return
	}
	free, has := o.find(n)
	if !has {
		return
	}
	mask := len(o.slots) - 1
	for at := (free + 1) & mask; o.slots[at] != 0; at = (at + 1) & mask {
		if home := o.home(o.slots[at].number()); (at-home)&mask >= (at-free)&mask {
			o.slots[free], free = o.slots[at], at
		}
	}
	o.slots[free] = 0
	o.n--
}

// listed reports whether the roles of an account are in the access lists. Roles given before the account exists are
// only in the table of grants, until noteAccount adds them.
func listed(u *User) bool { return u != nil && u.Number() <= maxNumber }

// edit returns a copy that may be changed in place.
func (a *accessList) edit() accessList {
	return accessList{own: ownGrants{slices.Clone(a.own.slots), a.own.n}, gate: a.gate, shared: a.shared.edit()}
}

// sharedGrant gives roles to a group, unit, domain or everyone.
type sharedGrant struct {
	to   directory.Ref
	role event.Role
}

// shares holds the grants of a room to groups, units, domains and everyone.
type shares struct {
	list   []sharedGrant // by number
	filter filter
}

func (l *shares) find(to directory.Ref) (int, bool) {
	return slices.BinarySearchFunc(l.list, to, func(g sharedGrant, r directory.Ref) int { return cmp.Compare(g.to, r) })
}

// role returns the union of the roles given to these principals.
func (l *shares) role(in []directory.Ref) (role event.Role) {
	for _, r := range in {
		if l.filter.may(r) {
			if i, ok := l.find(r); ok {
				role |= l.list[i].role
			}
		}
	}
	return role
}

// edit returns a copy that may be changed in place.
func (l *shares) edit() shares { return shares{slices.Clone(l.list), l.filter} }

// set changes the list in place. The caller must be its only owner.
func (l *shares) set(to directory.Ref, role event.Role) {
	i, has := l.find(to)
	switch {
	case role == 0 && has:
		l.list = slices.Delete(l.list, i, i+1)
	case role == 0:
	case has:
		l.list[i].role = role
	default:
		l.list = slices.Insert(l.list, i, sharedGrant{to, role})
		l.filter.add(to)
	}
}

// note enters the roles of a principal into access lists that may be changed in place. Only Fold may call it, because
// it assigns numbers.
func (s *State) note(a *accessList, p event.Principal, role event.Role) {
	if directory.IsCollective(p) {
		a.shared.set(s.dir.Intern(p), role)
	} else if u := s.dir.User(p); listed(u) {
		a.own.set(u.Number(), role)
	}
}

// Role returns the roles given to exactly this principal in a room. Rights also takes groups, domains and the category
// into account.
func (s *State) Role(room event.RoomID, p event.Principal) event.Role {
	r := s.rooms.Get(room)
	if r == nil {
		return 0
	}
	if u := s.dir.User(p); listed(u) {
		return r.access.own.role(u.Number())
	}
	if g := s.grants.Get(&grant{room: room, principal: p}); g != nil {
		return g.role
	}
	return 0
}

// Earlier returns the id of the newest message of a room that is from before a member's or manager's time: one that was posted
// before the role was given, or imported before format 0.3; later imports are in Room.Imports. It is 0 if there is none.
func (s *State) Earlier(room event.RoomID, member event.Principal) uint64 {
	var imported uint64
	if t := s.tallies.Get(room); t != nil && len(t.runs) == 0 {
		imported = t.imported
	}
	earlier, found := s.lastMessage(room), false
	through := []event.Principal{member}
	if r := s.rooms.Get(room); r != nil {
		for _, in := range s.dir.ReachOf(member, nil) {
			if r.access.shared.role([]directory.Ref{in}) != 0 { // few of a user's 200 groups have a role here
				through = append(through, s.dir.Principal(in))
			}
		}
	}
	for _, role := range []event.Role{event.RoleMember, event.RoleManager} {
		for _, p := range through {
			if g := s.grants.Get(&grant{room: room, principal: p}); g != nil && g.role&role != 0 {
				earlier, found = min(earlier, g.after), true
			}
		}
		if found {
			return max(earlier, imported)
		}
	}
	return imported
}

// sharedIn returns a copy of the shared grants of a room. It is empty for a room that does not exist yet.
func (s *State) sharedIn(room event.RoomID) shares {
	if r := s.rooms.Get(room); r != nil {
		return r.access.shared.edit()
	}
	return shares{}
}

// setRoles gives principals exactly these roles in an existing room; role 0 removes all.
func (s *State) setRoles(save Saver, room event.RoomID, list []event.Access) {
	if len(list) == 0 {
		return
	}
	r := *s.rooms.Get(room)
	r.access = r.access.edit()
	for _, a := range list {
		g := &grant{room: r.ID, principal: a.Principal, role: a.Role}
		old := s.grants.Get(g)
		switch {
		case old == nil && a.Role == 0 || old != nil && old.role == a.Role:
			continue
		case old != nil && old.role&event.RoleMember != 0:
			g.after = old.after
		default:
			g.after = s.lastMessage(room)
		}
		if a.Role != 0 {
			s.shareGrant(g)
			s.grants.Put(save, g)
			s.grantsOf.Set(g)
		} else {
			s.grants.Drop(save, g)
			s.grantsOf.Remove(g)
		}
		s.note(&r.access, a.Principal, a.Role)
	}
	s.rooms.Put(nil, &r) // roles are not saved in the row of the room
}

// linkGrants builds the access lists and the index from the loaded grants.
func (s *State) linkGrants() {
	room, user := s.roomText(), s.userText()
	all := make([]*grant, 0, s.grants.Len())
	s.grants.Scan(func(g *grant) bool {
		room(&g.room)
		all = append(all, g)
		return true
	})
	s.grantsOf.Fill(all, func(g *grant) { user(&g.principal) })
	for len(all) > 0 { // room by room
		n := 1
		for n < len(all) && all[n].room == all[0].room {
			n++
		}
		if r := s.rooms.Get(all[0].room); r != nil { // in place: the state is not shared while it loads
			r.access.own.fit(n)
			for _, g := range all[:n] {
				s.note(&r.access, g.principal, g.role)
			}
			r.access.shared.list = slices.Clip(r.access.shared.list)
		}
		all = all[n:]
	}
}

// noteAccount enters the roles that were given to a principal before its account existed into the access lists.
func (s *State) noteAccount(u *User) {
	given := table.While(s.grantsOf.From, &grant{principal: u.URI}, func(g *grant) bool { return g.principal == u.URI })
	for _, g := range given {
		if r := s.rooms.Get(g.room); r != nil && listed(u) {
			c := *r
			c.access = r.access.edit()
			c.access.own.set(u.Number(), g.role)
			s.rooms.Put(nil, &c)
		}
	}
}
