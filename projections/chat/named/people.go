package named

import (
	"fmt"
	"slices"
	"strings"

	"parley/internal/text/sipaddr"
	"parley/log/event"
	"parley/projections/internal/people"
)

// Most people keep their address for good, so Learn is enough to find them. For the others, Names must follow all accounts.

// Moves returns the kinds of events of which Learn must see all, for Moved.
func Moves() []event.Kind {
	return []event.Kind{event.KindUserRenamed, event.KindUserRemoved, event.KindFormerAddressImported}
}

// Moved reports whether People needs Follow for a name.
func (n *Names) Moved(name string) bool {
	name = strings.TrimSpace(name)
	titled, _ := find(n.shown, name)
	return (n.guests || idIn(name) != "") && !n.rooms[n.id(name)] || slices.ContainsFunc(append(n.principals(name), titled...), func(p event.Principal) bool { return n.moved[p] })
}

// idIn returns the id that a name is, or that a parked address has.
func idIn(name string) event.UserID {
	if name = strings.ToLower(name); event.IsGUID(name) {
		return event.UserID(name)
	}
	return event.Principal(name).ParkedID()
}

// moment stands for the person who had an address at a time.
type moment struct {
	address event.Principal
	at      event.Time
}

// Follow takes the next event of the kinds that people.Kinds returns. It must get all of them or none.
func (n *Names) Follow(e *event.Envelope) {
	n.book.Fold(e, "", nil)
	at := e.At
	if v, ok := e.Event.(*event.FormerAddressImported); ok {
		at = v.Until
	}
	Facts(e, func(f Fact) {
		if f.Title && !f.Person.Parked() {
			n.called.add(f.Name, moment{f.Person, at})
		}
	})
}

// People returns who a name can mean. A person is an address, an id, admin:NAME, node:NAME, a name alone, which means the user of the
// pool's domain and the administrator, or the display name of one person. An address means who has it, or else all who have had it.
func (n *Names) People(name string) ([]event.Principal, error) {
	if p := n.book.Name(idIn(strings.TrimSpace(name))); p != "" {
		return []event.Principal{p}, nil
	}
	var found []event.Principal
	for _, p := range n.principals(strings.TrimSpace(name)) {
		if ids := n.book.Meant(p, people.Now); len(ids) > 1 {
			for _, id := range ids {
				found = append(found, n.book.Name(id))
			}
		} else {
			found = append(found, n.people[event.FoldName(string(p))]...)
		}
	}
	if len(found) > 0 {
		return found, nil
	}
	switch found = n.calledSo(name); len(found) {
	case 0:
		return nil, fmt.Errorf("person %q: %w", name, ErrUnknown)
	case 1:
		return found, nil
	}
	return nil, fmt.Errorf("the name %q can mean %q: %w", name, found, ErrMany)
}

// calledSo returns the people who have or had a display name.
func (n *Names) calledSo(name string) (found []event.Principal) {
	moments, _ := find(n.called, name)
	if len(moments) == 0 {
		found, _ = find(n.shown, name)
	}
	for _, m := range moments {
		if o, ok := n.book.At(m.address, m.at); ok && !slices.Contains(found, n.book.Name(o.ID)) {
			found = append(found, n.book.Name(o.ID))
		}
	}
	return found
}

// Tenures returns under which addresses results of People have acted, and when.
func (n *Names) Tenures(of ...event.Principal) event.Tenures { return n.book.Find(of...) }

func (n *Names) principals(name string) []event.Principal {
	switch p := event.Principal(event.FoldName(name)); {
	case name == "":
		return nil
	case strings.HasPrefix(string(p), "admin:") || strings.HasPrefix(string(p), "node:"):
		return []event.Principal{p}
	case strings.ContainsAny(name, "@:"):
		return []event.Principal{sipaddr.Principal(name)}
	}
	return []event.Principal{sipaddr.Principal(name + "@" + n.domain), event.Principal("admin:" + name)}
}

// MovingKinds returns the kinds of events that tell who had which address.
func MovingKinds() []event.Kind { return people.Kinds() }
