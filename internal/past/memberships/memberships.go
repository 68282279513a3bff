// Package memberships answers who was in a group during a period. The room state knows only the present members, so
// the package reads the events that have changed groups, and no others.
package memberships

import (
	"context"
	"fmt"
	"math"
	"slices"

	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
)

// forever is the end of a membership that has not ended.
const forever = event.Time(math.MaxInt64)

// span is a time, including both ends.
type span struct{ from, to event.Time }

func (s span) contains(other span) bool { return s.from <= other.from && other.to <= s.to }

// member is a group, or an account under all its addresses.
type member struct {
	address   event.Principal                 // the last one
	removedAt event.Time                      // the log time at which the account was removed; 0: it exists
	in        map[event.Principal]*membership // the present ones, by group
}

// membership is one stay of a direct member in a group.
type membership struct {
	span
	who *member
}

// History has all memberships up to a state.
type History struct {
	state   *chat.State
	ofGroup map[event.Principal][]*membership // the oldest first
	members map[event.Principal]*member       // by their present address
	removed map[event.Principal]string        // the last names of the removed groups
}

var kinds = []event.Kind{
	event.KindGroupCreated, event.KindGroupChanged, event.KindGroupRemoved,
	event.KindUserRenamed, event.KindUserRemoved, event.KindClockCorrected,
}

// Read returns the memberships up to a state. If index is nil, it reads the whole log.
func Read(ctx context.Context, log auditindex.Source, index *auditindex.Index, s *chat.State) (*History, error) {
	h := &History{state: s, ofGroup: map[event.Principal][]*membership{}, members: map[event.Principal]*member{},
		removed: map[event.Principal]string{}}
	events := index.Find(1, s.Offset(), auditindex.All{auditindex.Kinds(kinds...)})
	err := events.Skim(ctx, log, func(e *event.Envelope) error {
		h.follow(e)
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("cannot find the former members of groups: %w", err)
	}
	return h, nil
}

func (h *History) follow(e *event.Envelope) {
	switch v := e.Event.(type) {
	case *event.GroupCreated:
		h.add(event.GroupPrincipal(v.Group), v.Members, e.At)
	case *event.GroupChanged:
		group := event.GroupPrincipal(v.Group)
		for _, address := range v.Removed {
			h.member(address).leave(group, e.At)
		}
		h.add(group, v.Added, e.At)
	case *event.GroupRemoved:
		group := event.GroupPrincipal(v.Group)
		for _, stay := range h.ofGroup[group] {
			stay.who.leave(group, e.At)
		}
		h.remove(group, e)
		h.removed[group] = v.Name
	case *event.UserRenamed:
		account := h.member(v.User)
		delete(h.members, v.User)
		account.address, h.members[v.To] = v.To, account
	case *event.UserRemoved:
		h.remove(v.User, e)
	case *event.ClockCorrected: // what a wrong clock has dated later began by now
		for _, stays := range h.ofGroup {
			for _, stay := range stays {
				stay.from = min(stay.from, e.At)
			}
		}
	}
}

func (h *History) member(address event.Principal) *member {
	if h.members[address] == nil {
		h.members[address] = &member{address: address, in: map[event.Principal]*membership{}}
	}
	return h.members[address]
}

func (h *History) add(group event.Principal, addresses []event.Principal, at event.Time) {
	for _, address := range addresses {
		if who := h.member(address); who.in[group] == nil {
			who.in[group] = &membership{span{at, forever}, who}
			h.ofGroup[group] = append(h.ofGroup[group], who.in[group])
		}
	}
}

func (h *History) remove(address event.Principal, e *event.Envelope) {
	who := h.member(address)
	for group := range who.in {
		who.leave(group, e.At)
	}
	who.removedAt = e.LogTime()
	delete(h.members, address)
}

func (m *member) leave(group event.Principal, at event.Time) {
	if stay := m.in[group]; stay != nil {
		stay.to = at
		delete(m.in, group)
	}
}

// NameOfRemoved returns the last name of a group, if that group was removed.
func (h *History) NameOfRemoved(group event.Principal) (name string, wasRemoved bool) {
	name, wasRemoved = h.removed[group]
	return name, wasRemoved
}

// RemovedCalled returns the removed groups that last had a name, ignoring case, ascending.
func (h *History) RemovedCalled(name string) (groups []event.Principal) {
	for group, last := range h.removed {
		if event.FoldName(last) == event.FoldName(name) {
			groups = append(groups, group)
		}
	}
	slices.Sort(groups)
	return groups
}

// During returns the people who were in a group at some time of a period, also through nested groups, ascending.
//
// The audit log cannot say who belonged to a group before it had its first person, although imported messages can be
// older. So a period that ends before then gives everybody who has ever been a member.
func (h *History) During(group event.Principal, period event.Period) []event.UserID {
	asked := span{period.Since, period.Until}
	if period.Until == 0 {
		asked.to = forever
	}
	found := h.accountsIn(group, asked)
	if len(found) == 0 && len(h.accountsIn(group, span{0, asked.to})) == 0 {
		found = h.accountsIn(group, span{0, forever})
	}
	var ids []event.UserID
	for account := range found {
		ids = append(ids, h.idsOf(account)...)
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// accountsIn follows each nested group only for the time in which it was nested. Groups can contain each other.
func (h *History) accountsIn(group event.Principal, during span) map[*member]bool {
	found, searched := map[*member]bool{}, map[event.Principal][]span{}
	var search func(event.Principal, span)
	search = func(group event.Principal, during span) {
		if slices.ContainsFunc(searched[group], func(done span) bool { return done.contains(during) }) {
			return
		}
		searched[group] = append(searched[group], during)
		for _, stay := range h.ofGroup[group] {
			switch both := (span{max(stay.from, during.from), min(stay.to, during.to)}); {
			case both.from > both.to:
			case directory.IsGroup(stay.who.address):
				search(stay.who.address, both)
			default:
				found[stay.who] = true
			}
		}
	}
	search(group, during)
	return found
}

// idsOf returns the id that the person of an account has now. If a correction of the clock has moved the end of a
// removed account, it returns all former accounts with that address.
func (h *History) idsOf(account *member) (ids []event.UserID) {
	people := h.state.People()
	if account.removedAt == 0 {
		return []event.UserID{people.ID(account.address)}
	}
	for _, owner := range people.Owners(account.address) {
		if owner.Until == account.removedAt {
			return []event.UserID{owner.ID}
		}
		if !owner.Present() && owner.Since != 0 {
			ids = append(ids, owner.ID)
		}
	}
	return ids
}
