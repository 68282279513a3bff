package walls

import (
	"context"
	"math"
	"slices"

	"parley/internal/past/logreplay"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
)

// Pool is what the questions about the past read. No answer has an event that is later than State.
type Pool struct {
	State *chat.State
	Log   auditindex.Log
	Index *auditindex.Index // nil: the whole log is read
}

// each visits the events of some kinds, and perhaps others.
func (p Pool) each(ctx context.Context, visit func(*event.Envelope), questions ...auditindex.All) error {
	return p.Index.Find(1, p.State.Offset(), questions...).Each(ctx, p.Log, func(e *event.Envelope) error { visit(e); return nil })
}

// span has the events from one on, up to before another.
type span struct{ from, to event.Offset }

const open = event.Offset(math.MaxUint64)

// career says when a person was on the first side of a wall, and when on the second.
type career [2][]span

// sideNumber has the side for each half of a career.
var sideNumber = [2]event.Side{event.SideA, event.SideB}

// by returns the side that the directory gave the person after an event.
func (c *career) by(o event.Offset) (side event.Side) {
	for i := range c {
		if slices.ContainsFunc(c[i], func(s span) bool { return s.from <= o && o < s.to }) {
			side |= sideNumber[i]
		}
	}
	return side
}

// at returns the side that the person counts for after an event. A side may be younger than what is asked about, so somebody who is on one
// today, and was on none then, counts for the one that they came to next.
func (c *career) at(o event.Offset) event.Side {
	if side := c.by(o); side != 0 || c.by(open-1) == 0 {
		return side
	}
	next := open - 1
	for i := range c {
		for _, s := range c[i] {
			if s.from > o {
				next = min(next, s.from)
			}
		}
	}
	return c.by(next)
}

// careers has all who were ever on a side, by the address that means them now.
type careers map[event.Principal]*career

// link says that a principal was directly in another one.
type link struct {
	who event.Principal
	span
}

// tree is the history of a directory. Folding one for each question would take seconds. This reads only
// the changes of addresses, and what the sides need.
type tree struct {
	s      *chat.State
	links  map[event.Principal][]*link     // by container
	placed map[event.Principal][2]*link    // the present links of an account to its unit and its domain, and of a unit to its parent
	groups map[event.Principal][]*sighting // what has happened to groups whose links are not made yet
	gone   map[event.Principal][]event.Offset

	addresses logreplay.Addresses
}

// sighting is a change of a group's members.
type sighting struct {
	at             event.Offset
	time           event.Time
	added, removed []event.Principal
}

// careers reads who was on which side of two, and when.
func (p Pool) careers(ctx context.Context, sides [2]event.Principal) (careers, error) {
	t := &tree{s: p.State, links: map[event.Principal][]*link{}, placed: map[event.Principal][2]*link{}, groups: map[event.Principal][]*sighting{},
		gone: map[event.Principal][]event.Offset{}}
	kinds := slices.Clone(logreplay.AddressKinds)
	for _, side := range sides {
		if directory.IsGroup(side) {
			kinds = append(kinds, event.KindGroupCreated, event.KindGroupChanged, event.KindGroupRemoved)
		} else if directory.IsCollective(side) {
			kinds = append(kinds, event.KindUserChanged, event.KindUnitCreated, event.KindUnitChanged)
		}
	}
	err := p.each(ctx, func(e *event.Envelope) {
		if slices.Contains(kinds, e.Kind()) {
			t.note(e)
		}
	}, auditindex.All{auditindex.Kinds(kinds...)})
	all := careers{}
	for i, side := range sides {
		seen := map[event.Principal][]span{}
		t.descend(side, span{0, open}, seen)
		for who, spans := range seen {
			if !directory.IsCollective(who) {
				if all[who] == nil {
					all[who] = new(career)
				}
				all[who][i] = spans
			}
		}
	}
	return all, err
}

// person returns who an event means by an address. Other principals stay as they are.
func (t *tree) person(p event.Principal, o event.Offset, at event.Time) event.Principal {
	if directory.IsCollective(p) {
		return p
	}
	now, _ := t.s.Author(p, t.addresses.OwnerTime(p, o, at))
	return now
}

func (t *tree) note(e *event.Envelope) {
	t.addresses.Follow(e)
	account := func(address event.Principal, info *event.UserInfo) {
		t.place(t.person(address, e.Offset, e.At), e.Offset, event.UnitPrincipal(info.Unit), event.DomainPrincipal(directory.Domain(address)))
	}
	group := func(id event.GroupID, added, removed []event.Principal) {
		g := event.GroupPrincipal(id)
		t.groups[g] = append(t.groups[g], &sighting{e.Offset, e.At, added, removed})
	}
	switch v := e.Event.(type) {
	case *event.UserCreated:
		account(v.User, &v.Info)
	case *event.UserChanged:
		account(v.User, &v.Info)
	case *event.UserRenamed:
		account(v.To, &v.Info)
	case *event.UserRemoved:
		who := t.person(v.User, e.Offset, e.At)
		t.place(who, e.Offset)
		t.gone[who] = append(t.gone[who], e.Offset)
	case *event.UnitCreated:
		t.place(event.UnitPrincipal(v.Unit), e.Offset, event.UnitPrincipal(v.Info.Parent))
	case *event.UnitChanged:
		t.place(event.UnitPrincipal(v.Unit), e.Offset, event.UnitPrincipal(v.Info.Parent))
	case *event.GroupCreated:
		group(v.Group, v.Members, nil)
	case *event.GroupChanged:
		group(v.Group, v.Added, v.Removed)
	case *event.GroupRemoved:
		g := event.GroupPrincipal(v.Group)
		t.gone[g] = append(t.gone[g], e.Offset)
	}
}

// place ends the links of an account or a unit, and begins new ones.
func (t *tree) place(who event.Principal, at event.Offset, in ...event.Principal) {
	var now [2]*link
	for _, l := range t.placed[who] {
		if l != nil {
			l.to = at
		}
	}
	for i, container := range in {
		now[i] = &link{who, span{at, open}}
		t.links[container] = append(t.links[container], now[i])
	}
	t.placed[who] = now
}

// linksOf returns all that was ever directly in a principal.
func (t *tree) linksOf(container event.Principal) []*link {
	last := map[event.Principal]*link{}
	for _, x := range t.groups[container] {
		for _, member := range x.removed {
			if l := last[t.person(member, x.at, x.time)]; l != nil {
				l.to = min(l.to, x.at)
			}
		}
		for _, member := range x.added {
			l := &link{t.person(member, x.at, x.time), span{x.at, open}}
			l.to = min(t.removal(l.who, x.at), t.removal(container, x.at))
			last[l.who], t.links[container] = l, append(t.links[container], l)
		}
	}
	delete(t.groups, container)
	return t.links[container]
}

// removal returns where an account or a group was next removed after an event.
func (t *tree) removal(who event.Principal, after event.Offset) event.Offset {
	if i, _ := slices.BinarySearch(t.gone[who], after); i < len(t.gone[who]) {
		return t.gone[who][i]
	}
	return open
}

// descend notes that a principal, and all that was in it meanwhile, was on a side during a span.
func (t *tree) descend(p event.Principal, during span, seen map[event.Principal][]span) {
	if during.from >= during.to || slices.ContainsFunc(seen[p], func(s span) bool { return s.from <= during.from && during.to <= s.to }) {
		return
	}
	if seen[p] = append(seen[p], during); directory.IsCollective(p) {
		for _, l := range t.linksOf(p) {
			t.descend(l.who, span{max(during.from, l.from), min(during.to, l.to)}, seen)
		}
	}
}
