// Package named looks up, by name, the rooms and people that appear in a log. It also knows former names and the names
// of removed rooms and accounts. Auditors use names to select events from the log and to choose what a case contains.
package named

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"parley/log/event"
	"parley/projections/internal/people"
)

// Errors of Names.
var (
	ErrUnknown = errors.New("nothing in the log has that name")
	ErrMany    = errors.New("use an address or id instead of the name")
)

// Names has the names that rooms and people have or had.
type Names struct {
	domain string
	rooms  map[event.RoomID]bool
	titles titles[event.RoomID]
	known  map[event.Principal]bool
	people map[string][]event.Principal // by the folded principal, because the names of administrators can have capitals
	shown  titles[event.Principal]      // display names

	moved  map[event.Principal]bool // addresses that somebody has lost, or got by a rename
	guests bool                     // an import has given somebody an address, and names that person only by an id
	book   people.Book              // see Follow
	called titles[moment]           // display names, as Follow has seen them
}

// title is a name of a room or a person.
type title[T comparable] struct {
	name  string // folded
	owner T
}

// titles are different, in the order in which they came.
type titles[T comparable] struct {
	list []title[T]
	has  map[title[T]]bool
}

func (l *titles[T]) add(name string, owner T) {
	t := title[T]{event.FoldName(name), owner}
	if name == "" || l.has[t] {
		return
	}
	if l.has == nil {
		l.has = map[title[T]]bool{}
	}
	l.has[t], l.list = true, append(l.list, t)
}

// New returns an empty Names.
func New() *Names {
	return &Names{rooms: map[event.RoomID]bool{}, known: map[event.Principal]bool{}, people: map[string][]event.Principal{},
		moved: map[event.Principal]bool{}, book: people.New(0)}
}

// Fact says that a name belongs to a person or to a room.
type Fact struct {
	Name   string
	Title  bool // Name is not the principal or the id
	Person event.Principal
	Room   event.RoomID
}

// Facts visits what an event says of names.
func Facts(e *event.Envelope, visit func(Fact)) {
	person := func(p event.Principal) {
		if p != "" {
			visit(Fact{Name: string(p), Person: p})
		}
	}
	person(e.By)
	if e.Room != "" {
		visit(Fact{Name: string(e.Room), Room: e.Room})
	}
	switch v := e.Event.(type) {
	case *event.RoomCreated:
		visit(Fact{Name: v.Info.Name, Title: true, Room: e.Room})
	case *event.RoomChanged:
		visit(Fact{Name: v.Info.Name, Title: true, Room: e.Room})
	case *event.UserCreated:
		person(v.User)
		visit(Fact{Name: v.Info.DisplayName, Title: true, Person: v.User})
	case *event.UserChanged:
		visit(Fact{Name: v.Info.DisplayName, Title: true, Person: v.User})
	case *event.UserRenamed:
		person(v.To)
		visit(Fact{Name: v.Info.DisplayName, Title: true, Person: v.To})
	case *event.FormerAddressImported:
		person(v.User)
		visit(Fact{Name: v.DisplayName, Title: true, Person: v.User})
	case *event.AdminChanged:
		person(v.Admin)
	case *event.TokenIssued:
		person(v.Admin)
	case *event.MessageImported:
		person(v.Author)
	}
}

// Learn takes the names from an event. Events can come again.
func (n *Names) Learn(e *event.Envelope) {
	switch v := e.Event.(type) {
	case *event.PoolFormed:
		n.domain = v.Domain
	case *event.UserRenamed:
		n.moved[v.User], n.moved[v.To] = true, true
	case *event.UserRemoved:
		n.moved[v.User] = true
	case *event.FormerAddressImported:
		n.guests = true
	}
	Facts(e, func(f Fact) {
		switch {
		case f.Title && f.Room != "":
			n.titles.add(f.Name, f.Room)
		case f.Title:
			n.shown.add(f.Name, f.Person)
		case f.Room != "":
			n.rooms[f.Room] = true
		default:
			n.person(f.Person)
		}
	})
}

// Domain returns that of the pool, empty before it is formed.
func (n *Names) Domain() string { return n.domain }

// Spellings returns the names of the facts on which Rooms and People depend for a name, but for case and spaces.
func (n *Names) Spellings(name string) []string {
	out := []string{name, string(n.id(name))}
	for _, p := range n.principals(strings.TrimSpace(name)) {
		out = append(out, string(p))
	}
	return out
}

// id returns the room that a name means if it is a URI or a GUID.
func (n *Names) id(name string) event.RoomID {
	return event.RoomID(strings.TrimPrefix(strings.ToLower(strings.TrimSpace(name)), "ma-chan://"+n.domain+"/"))
}

func (n *Names) person(p event.Principal) {
	if !n.known[p] {
		name := event.FoldName(string(p))
		n.known[p], n.people[name] = true, append(n.people[name], p)
	}
}

// Rooms returns the rooms that a ma-chan URI, a GUID or a name can mean: all that have or had the name.
func (n *Names) Rooms(name string) ([]event.RoomID, error) {
	if id := n.id(name); n.rooms[id] {
		return []event.RoomID{id}, nil
	}
	found, all := find(n.titles, name)
	if len(found) == 0 {
		return nil, fmt.Errorf("room %q: %w", name, ErrUnknown)
	}
	if len(all) > 1 {
		return nil, fmt.Errorf("the name %q can mean the rooms %q: %w", name, all, ErrMany)
	}
	return found, nil
}

// find returns the owners of a name. If there are none, spaces are compared as a page shows them, where several look like one.
// names has the different names that were found.
func find[T comparable](in titles[T], name string) (owners []T, names []string) {
	plain := func(s string) string { return strings.Join(strings.Fields(s), " ") }
	for _, form := range []func(string) string{strings.Clone, strings.TrimSpace, plain} {
		want := form(event.FoldName(name))
		for _, t := range in.list {
			if want == "" || form(t.name) != want {
				continue
			}
			if !slices.Contains(owners, t.owner) {
				owners = append(owners, t.owner)
			}
			if !slices.Contains(names, t.name) {
				names = append(names, t.name)
			}
		}
		if len(owners) > 0 {
			break
		}
	}
	return owners, names
}
