package importer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"parley/log/event"
	"parley/projections/chat"
)

// Doubts about who somebody is, as reasons of notes.
const (
	whyOtherName = "the pool's account with its address has another name, and is taken for the same person; if it is not, convert with --addresses"
	whyByTime    = "its address has changed hands in the pool, and it is taken for the one who had it at the time of the file's messages"
	whyApart     = "nothing says that it is the one who has or had its address in the pool, so it is a person of its own, outside that one's legal holds; " +
		"if they are the same, convert with --addresses before the import"
	whyMerged = "the pool's account has another name, and is taken for the same person, so its password and tokens " +
		"GIVE ACCESS to that person's rooms and conversations"
	whyMergedByAddress = whyMerged + "; if they are two people, give the pool's account " +
		"another address before the import, with `parley user set --address`"
	whySplit = "an earlier owner of the address has another name, so this is taken for another person, " +
		"outside that one's legal holds; if they are the same, give the pool's account the file's display name " +
		"before the import, or afterwards put the new account under the same holds"
	undecided = "its address has changed hands in the pool, and nothing tells who is meant, so it gets no roles; convert with --addresses"
)

func (x *person) String() string {
	if x.name == "" {
		return string(x.address.Unparked())
	}
	return fmt.Sprintf("%s %q", x.address.Unparked(), x.name)
}

// vouched reports whether the source says that the person has the address now, or is to have an account. An author of whom it knows
// nothing else gets none, because the next owner of the address would take it over.
func (x *person) vouched() bool { return x.row != nil && (x.row.Enabled || x.fileID != "") }

// stranger returns the id of a person whom the pool does not know, and who gets no account.
func (x *person) stranger() event.UserID {
	if x.fileID.FromDirectory() {
		return x.fileID
	}
	return event.IDByName(x.address, x.name)
}

// matcher finds the people of a file in the pool as it was before their rows.
type matcher struct {
	s      *chat.State
	guest  bool
	linked map[event.UserID]event.UserID // who the ids in parked addresses are by now: see pass.record
	inFile map[event.UserID]bool
}

func newMatcher(s *chat.State, guest bool, all []*person) *matcher {
	m := &matcher{s, guest, map[event.UserID]event.UserID{}, make(map[event.UserID]bool, len(all))}
	for o := range s.People().Former() {
		if id := o.Address.ParkedID(); id != "" {
			m.linked[id] = o.ID
		}
	}
	for _, x := range all {
		m.inFile[m.byID(x)] = true
	}
	return m
}

// byID returns who a person is in the pool if an id tells it.
func (m *matcher) byID(x *person) event.UserID {
	id := cmp.Or(x.fileID, x.address.ParkedID())
	if m.s.People().Name(id) != "" {
		return id
	}
	return m.linked[id]
}

// candidate is somebody who has or had the address of a person of the file.
type candidate struct {
	id   event.UserID
	name string
}

// candidates leaves out those whose ids say that they are somebody else.
func (m *matcher) candidates(x *person) (out []candidate) {
	for _, o := range m.s.People().Owners(x.address.Unparked()) {
		if u, has := m.s.UserByID(o.ID); has {
			o.Name = u.Info.DisplayName
		}
		switch c := (candidate{o.ID, o.Name}); {
		case o.ID.FromDirectory() && x.fileID.FromDirectory():
		case m.inFile[o.ID] && !(m.guest && event.SameName(o.Name, x.name)): // somebody can have two accounts in another product
		case !slices.ContainsFunc(out, func(other candidate) bool { return other.id == c.id }):
			out = append(out, c)
		}
	}
	return out
}

// hadAccount reports whether the pool knows somebody from more than imported history.
func (m *matcher) hadAccount(id event.UserID) bool {
	for _, o := range m.s.People().Addresses(id) {
		if o.Since != 0 {
			return true
		}
	}
	return false
}

// byNameOnly reports whether the pool knows somebody only as an address and a name. An account with both becomes that person's.
func (m *matcher) byNameOnly(id event.UserID) bool {
	for _, o := range m.s.People().Addresses(id) {
		if id == event.IDByName(o.Address, o.Name) {
			return !m.hadAccount(id)
		}
	}
	return false
}

// match returns who a person of the file is in the pool, "" for somebody new. It goes by the id. Without one it looks at those who
// have had the address: at their names, and then at who had it at the time. doubt is empty if ids or names leave none.
func (m *matcher) match(x *person) (id event.UserID, doubt string) {
	if id := m.byID(x); id != "" {
		return id, ""
	}
	all := m.candidates(x)
	named := slices.DeleteFunc(slices.Clone(all), func(c candidate) bool { return !event.SameName(c.name, x.name) })
	known := slices.DeleteFunc(all, func(c candidate) bool { return !m.hadAccount(c.id) })
	then, owner := m.ownerThen(x, known), m.s.People().ID(x.address)
	switch {
	case len(known) == 1 && x.row != nil && x.row.Given:
		return known[0].id, ""
	case len(named) == 1:
		return named[0].id, ""
	case slices.Contains(named, then):
		return then.id, ""
	case len(known) == 0:
		return "", ""
	case x.row == nil:
		return "", whyApart
	case len(known) == 1 && known[0].id == owner && !event.OtherName(known[0].name, x.name):
		return owner, ""
	case !x.vouched() && (then.id == "" || event.OtherName(then.name, x.name)):
		return "", whyApart
	case len(known) == 1 && known[0].id == owner:
		return owner, whyOtherName
	case then.id != "" && then.id != owner: // a source may keep an address after somebody else has got it here
		return then.id, whyByTime
	case !x.vouched():
		return "", whyApart
	}
	return "", undecided
}

// hasOtherName reports whether the name of somebody who has or had a person's address conflicts with that person's.
func (m *matcher) hasOtherName(x *person, id event.UserID) bool {
	return slices.ContainsFunc(m.candidates(x), func(c candidate) bool {
		return c.id == id && event.OtherName(c.name, x.name)
	})
}

// ownerThen returns the one of some people who had the address at a person's first message, unless another had it at the last.
func (m *matcher) ownerThen(x *person, among []candidate) candidate {
	at := func(t event.Time) candidate {
		for _, o := range m.s.People().Owners(x.address.Unparked()) {
			if i := slices.IndexFunc(among, func(c candidate) bool { return c.id == o.ID }); i >= 0 && o.Until >= t {
				return among[i]
			}
		}
		return candidate{}
	}
	if first := at(x.first); x.first != 0 && cmp.Or(at(x.last), first) == first {
		return first
	}
	return candidate{}
}

// owners names those whom a person could be.
func (m *matcher) owners(x *person) string {
	var out []string
	for _, c := range m.candidates(x) {
		if m.hadAccount(c.id) {
			out = append(out, fmt.Sprintf("%s %q (id %s)", m.s.People().Name(c.id).Unparked(), c.name, c.id))
		}
	}
	return "the pool has " + strings.Join(out, " and ")
}
