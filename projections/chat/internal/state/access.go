package state

import (
	"cmp"
	"iter"
	"maps"
	"slices"

	"parley/log/event"
	"parley/projections/chat/directory"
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
// about to be created. A disabled guest keeps the roles, so adding one again changes nothing, but has an entry too: the
// rules then say why it gives no access.
func (s *State) EditRoles(room event.RoomID, edits []RoleEdit) []event.Access {
	changes := EditRoles(s.Access(room), edits)
	for _, edit := range edits {
		for _, p := range edit.Add {
			if edit.All || !s.IsGuest(p) || s.Dir.User(p).Info.Enabled {
				continue
			}
			at, isListed := slices.BinarySearchFunc(changes, p, func(a event.Access, p event.Principal) int {
				return cmp.Compare(a.Principal, p)
			})
			if role := s.Role(room, p); !isListed && role != 0 {
				changes = slices.Insert(changes, at, event.Access{Principal: p, Role: role})
			}
		}
	}
	return changes
}

// Access returns the roles that are given in a room, by principal.
func (s *State) Access(room event.RoomID) iter.Seq[event.Access] {
	return func(yield func(event.Access) bool) {
		s.Grants.links.In(room, func(p event.Principal, l grantLink) bool {
			return yield(event.Access{Principal: p, Role: l.role})
		})
	}
}

// dropRoles takes all roles in all rooms from a principal.
func (s *State) dropRoles(p event.Principal, save Saver) {
	for _, g := range slices.Collect(s.Grants.Of(p)) {
		s.setRoles(save, g.Room, []event.Access{{Principal: p}})
	}
}

// accessList is the access of a room in a form that makes rights checks fast. It is derived from the room's fields and
// the table of grants, which may have two million rows.
type accessList struct {
	Own    accountGrants // of accounts
	Gate   gate
	Shared collectiveGrants // of groups, units, domains and everyone
}

// listed reports whether the roles of an account are in the access lists. Roles given before the account exists are
// only in the table of grants, until noteAccount adds them.
func listed(u *User) bool { return u != nil && u.Number() <= maxAccountNumber }

// edit returns a copy that may be changed in place.
func (a *accessList) edit() accessList {
	return accessList{Own: a.Own.Clone(), Gate: a.Gate, Shared: a.Shared.Clone()}
}

// note enters the roles of a principal into access lists that may be changed in place. Only Fold may call it, because
// it assigns numbers.
func (s *State) note(a *accessList, p event.Principal, role event.Role) {
	if directory.IsCollective(p) {
		a.Shared.Set(s.Dir.Intern(p), role)
	} else if u := s.Dir.User(p); listed(u) {
		a.Own.Set(u.Number(), role)
	}
}

// Role returns the roles given to exactly this principal in a room. Rights also takes groups, domains and the category
// into account.
func (s *State) Role(room event.RoomID, p event.Principal) event.Role {
	r := s.RoomTable.Get(room)
	if r == nil {
		return 0
	}
	if u := s.Dir.User(p); listed(u) {
		return r.access.Own.Role(u.Number())
	}
	return s.Grants.get(room, p).role
}

// SharedIn returns a copy of the shared grants of a room. It is empty for a room that does not exist yet.
func (s *State) SharedIn(room event.RoomID) collectiveGrants {
	if r := s.RoomTable.Get(room); r != nil {
		return r.access.Shared.Clone()
	}
	return collectiveGrants{}
}

// setRoles gives principals exactly these roles in an existing room; role 0 removes all.
func (s *State) setRoles(save Saver, room event.RoomID, list []event.Access) {
	if len(list) == 0 {
		return
	}
	r := *s.RoomTable.Get(room)
	r.access = r.access.edit()
	lastMessage := s.LastMessage(room)
	for _, a := range list {
		g := s.Grants.get(r.ID, a.Principal)
		if g.role == a.Role {
			continue
		}
		if g.role&event.RoleMember == 0 {
			g.after = lastMessage
		}
		if u := s.Dir.User(g.Principal); u != nil {
			g.Principal = u.URI // rows share the string
		}
		g.role = a.Role
		if g.role != 0 {
			s.Grants.put(save, g)
		} else {
			s.Grants.drop(save, g)
		}
		s.note(&r.access, a.Principal, a.Role)
	}
	s.RoomTable.Put(nil, &r) // roles are not saved in the row of the room
}

// linkGrants builds the access lists from the loaded grants.
func (s *State) linkGrants() {
	s.Grants.links.ShareStrings(s.userText(), s.roomText())
	var list []event.Access
	s.RoomTable.Scan(func(r *Room) bool { // in place: the state is not shared while it loads
		list = slices.AppendSeq(list[:0], s.Access(r.ID))
		if len(list) > 0 {
			r.access.Own.Fit(len(list))
		}
		for _, a := range list {
			s.note(&r.access, a.Principal, a.Role)
		}
		r.access.Shared.List = slices.Clip(r.access.Shared.List)
		return true
	})
}

// noteAccount enters the roles that were given to a principal before its account existed into the access lists.
func (s *State) noteAccount(u *User) {
	for _, g := range slices.Collect(s.Grants.Of(u.URI)) {
		if r := s.RoomTable.Get(g.Room); r != nil && listed(u) {
			c := *r
			c.access = r.access.edit()
			c.access.Own.Set(u.Number(), g.role)
			s.RoomTable.Put(nil, &c)
		}
	}
}

// AccessOf returns the access list of a room. It is shared: do not change it.
func AccessOf(r *Room) *accessList { return &r.access }
