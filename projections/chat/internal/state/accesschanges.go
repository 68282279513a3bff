package state

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat/directory"
)

// accessBefore is what an event may change about access, as it was before the event.
type accessBefore struct {
	users       []event.Principal
	collectives []event.Principal // which the users may enter or leave, ascending
	facts       []bool            // the accountFacts of one user after the other

	room     *Room
	category *CategoryRow
	grants   []Grant
}

// beforeAccessChange prepares foldAccessChange. The event has not been checked yet.
func (s *State) beforeAccessChange(e *event.Envelope) (before accessBefore) {
	if !s.Uses(event.Format06) {
		return before
	}
	switch v := e.Event.(type) {
	case *event.UserChanged:
		return s.watchAccount(v.User, v.User, v.Info.Unit)
	case *event.UserRenamed:
		return s.watchAccount(v.User, v.To, v.Info.Unit)
	case *event.PolicyGranted:
		return s.watch(v.Grantees(), nil)
	case *event.GroupChanged:
		return s.watchMove(slices.Concat(v.Added, v.Removed), event.GroupPrincipal(v.Group))
	case *event.GroupRemoved:
		group := event.GroupPrincipal(v.Group)
		before = s.watchMove([]event.Principal{group}, group)
		before.grants = slices.Collect(s.Grants.Of(group))
	case *event.UnitChanged:
		if old := s.Dir.Unit(v.Unit); old != nil && old.Info.Parent != v.Info.Parent {
			return s.watchMove([]event.Principal{event.UnitPrincipal(v.Unit)},
				event.UnitPrincipal(old.Info.Parent), event.UnitPrincipal(v.Info.Parent))
		}
	case *event.CategoryChanged:
		before.category = s.CategoryTable.Get(v.Category)
	case *event.RoomChanged:
		before.room = s.RoomTable.Get(e.Room)
		for _, a := range v.Access {
			if g := s.Grants.get(e.Room, a.Principal); g.role != 0 {
				before.grants = append(before.grants, g)
			}
		}
	}
	return before
}

// watchAccount prepares for an account's next address and unit.
func (s *State) watchAccount(user, address event.Principal, unit event.UnitID) accessBefore {
	var places []event.Principal
	if u := s.Dir.User(user); u != nil && u.Info.Unit != unit {
		places = append(places, event.UnitPrincipal(u.Info.Unit), event.UnitPrincipal(unit))
	}
	if from, to := directory.Domain(user), directory.Domain(address); from != to {
		places = append(places, event.DomainPrincipal(from), event.DomainPrincipal(to))
	}
	return s.watch([]event.Principal{user}, s.decisiveAbove(places))
}

// watchMove prepares for accounts, groups or units that enter or leave some collectives.
func (s *State) watchMove(moved []event.Principal, places ...event.Principal) accessBefore {
	collectives := s.decisiveAbove(places)
	if len(collectives) == 0 { // most groups of a directory have nothing to do with chat
		return accessBefore{}
	}
	return s.watch(moved, collectives)
}

func (s *State) watch(moved, collectives []event.Principal) accessBefore {
	before := accessBefore{users: s.AccountsIn(moved), collectives: collectives}
	for _, user := range before.users {
		before.facts = s.accountFacts(before.facts, user, collectives)
	}
	return before
}

// accountFacts appends whether an account is enabled, and then whether it is inside each of some collectives.
func (s *State) accountFacts(facts []bool, user event.Principal, collectives []event.Principal) []bool {
	var buf [ReachHint]directory.Ref
	in := s.Dir.ReachOf(user, buf[:0])
	facts = append(facts, s.Enabled(user))
	for _, p := range collectives {
		ref, known := s.Dir.Find(p)
		facts = append(facts, known && slices.Contains(in, ref))
	}
	return facts
}

// decisiveAbove returns those of some collectives, and of all that contain them, that decide about access, ascending.
func (s *State) decisiveAbove(places []event.Principal) []event.Principal {
	all := slices.Clone(places)
	for _, place := range places {
		if ref, known := s.Dir.Find(place); known {
			for _, above := range s.Dir.Above(ref) {
				all = append(all, s.Dir.Principal(above))
			}
		}
	}
	return slices.DeleteFunc(Sorted(all), func(p event.Principal) bool { return !s.decidesAccess(p) })
}

// decidesAccess reports whether a collective is a side of a barrier or has a policy, or a room or a category has ever
// named it.
func (s *State) decidesAccess(p event.Principal) bool {
	named := s.accessHistories.has(string(p)) || len(s.WallsNaming(p)) > 0 || s.Grants.hasAny(p) ||
		s.Book.Granted(p) != ""
	if ref, known := s.Dir.Find(p); known && !named {
		s.CategoryTable.Scan(func(c *CategoryRow) bool {
			named = c.Allowed.lists(ref) || c.Denied.lists(ref)
			return !named
		})
	}
	return named
}

// foldAccessChange notes what an event has changed about access.
func (s *State) foldAccessChange(e *event.Envelope, before *accessBefore, save Saver) {
	if !s.Uses(event.Format06) {
		return
	}
	for _, old := range before.grants {
		s.noteEndedGrant(save, old)
	}
	switch v := e.Event.(type) {
	case *event.UserCreated:
		s.accessHistories.put(save, &accessHistory{subject: string(v.User), created: s.stampChange()})
	case *event.UserRenamed:
		s.moveHistory(save, v.User, v.To)
		before.users = []event.Principal{v.To}
	case *event.UserRemoved:
		s.dropHistory(save, string(v.User))
	case *event.GroupRemoved:
		s.dropHistory(save, string(event.GroupPrincipal(v.Group)))
	case *event.UnitRemoved:
		s.dropHistory(save, string(event.UnitPrincipal(v.Unit)))
	case *event.CategoryChanged:
		s.noteList(save, v.Category, categoryAllows, before.category.Info.Allowed, v.Info.Allowed)
		s.noteList(save, v.Category, categoryDenies, before.category.Info.Denied, v.Info.Denied)
	case *event.CategoryRemoved:
		s.dropHistory(save, categorySubject(v.Category))
	case *event.RoomChanged:
		s.noteRoomChange(save, before.room)
	case *event.RoomRemoved:
		s.dropHistory(save, roomSubject(e.Room))
		if s.milestones.Get(e.Room) != nil {
			s.milestones.Remove(save, e.Room)
		}
	}
	s.noteAccountChanges(save, before)
}

func (s *State) noteAccountChanges(save Saver, before *accessBefore) {
	var now []bool
	for n, user := range before.users {
		now = s.accountFacts(now[:0], user, before.collectives)
		was := before.facts[n*len(now):]
		if now[0] != was[0] {
			s.noteChange(save, string(user), accessChange{s.stampChange(), "", accountEnabled, now[0]})
		}
		for i, p := range before.collectives {
			inside := now[i+1]
			if inside == was[i+1] {
				continue
			}
			s.noteChange(save, string(user), accessChange{s.stampChange(), string(p), accountInside, inside})
			if len(s.WallsNaming(p)) > 0 {
				s.noteChange(save, string(user), accessChange{s.stampChange(), string(p), accountOnSide, inside})
			}
		}
	}
}

func (s *State) noteChange(save Saver, subject string, change accessChange) {
	h := s.historyOf(subject)
	if change.at == h.created { // no message was posted under the former condition
		return
	}
	h.changes = appendCapped(h.changes, change, maxAccessChanges)
	s.accessHistories.put(save, &h)
}

// moveHistory follows an account to its new address. Categories get that address by events of their own, which must
// not look like a first admission.
func (s *State) moveHistory(save Saver, from, to event.Principal) {
	h := s.historyOf(string(from))
	s.dropHistory(save, h.subject)
	h.subject = string(to)
	s.accessHistories.put(save, &h)
	s.CategoryTable.Scan(func(c *CategoryRow) bool {
		for _, list := range []condition{categoryAllows, categoryDenies} {
			if _, named := c.scope(list).Users[from]; named {
				s.noteChange(save, string(to), accessChange{s.stampChange(), string(c.ID), list, false})
			}
		}
		return true
	})
}

// noteList notes who has entered or left the allowed or the denied members of a category.
func (s *State) noteList(save Saver, category event.CategoryID, list condition, old, next []event.Principal) {
	note := func(p event.Principal, began bool) {
		if directory.IsCollective(p) {
			s.noteChange(save, categorySubject(category), accessChange{s.stampChange(), string(p), list, began})
		} else if s.Dir.User(p) != nil {
			s.noteChange(save, string(p), accessChange{s.stampChange(), string(category), list, began})
		}
	}
	for _, p := range Without(next, Sorted(old)) {
		note(p, true)
	}
	for _, p := range Without(old, Sorted(next)) {
		note(p, false)
		if directory.IsCollective(p) {
			s.keepWatching(save, p)
		}
	}
}

// keepWatching keeps decidesAccess true for a collective, because past access depends on who was in it.
func (s *State) keepWatching(save Saver, collective event.Principal) {
	if s.Dir.Exists(collective) && !s.accessHistories.has(string(collective)) {
		s.accessHistories.put(save, &accessHistory{subject: string(collective)})
	}
}

func (s *State) noteRoomChange(save Saver, old *Room) {
	r, last := s.RoomTable.Get(old.ID), s.LastMessage(old.ID)
	if isOpen(r) != isOpen(old) {
		s.noteChange(save, roomSubject(r.ID), accessChange{last, "", roomOpen, isOpen(r)})
	}
	if r.Info.Category != old.Info.Category {
		s.noteChange(save, roomSubject(r.ID), accessChange{last, string(old.Info.Category), roomInCategory, false})
	}
}

// noteEndedGrant remembers a role if it has ended, because its people may go on reading by another one.
func (s *State) noteEndedGrant(save Saver, old Grant) {
	reading, last := readingRoles(s.RoomTable.Get(old.Room)), s.LastMessage(old.Room)
	now := s.Grants.get(old.Room, old.Principal)
	goesOn := now.role&reading != 0 && now.after == old.after
	if goesOn || old.role&reading == 0 || old.after == last {
		return
	}
	subject, object := string(old.Principal), string(old.Room)
	if directory.IsCollective(old.Principal) {
		subject, object = roomSubject(old.Room), string(old.Principal)
		s.keepWatching(save, old.Principal)
	} else if s.Dir.User(old.Principal) == nil {
		return
	}
	h := s.historyOf(subject)
	h.ended = appendCapped(h.ended, endedGrant{object, old.after, last}, maxEndedGrants)
	s.accessHistories.put(save, &h)
}
