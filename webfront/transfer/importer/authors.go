package importer

import (
	"cmp"
	"context"
	"slices"

	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
)

const whyAlias = "the address was somebody else's in the pool at the time of some messages, which have a parked one that means this person"

// authors has the people of a file by their addresses there: the former owners, the earliest first, and then the account.
type authors map[event.Principal][]*person

func newAuthors(users, formers []*person) authors {
	a := make(authors, len(users))
	slices.SortStableFunc(formers, func(x, y *person) int { return cmp.Compare(x.last, y.last) })
	for _, x := range slices.Concat(formers, users) {
		a[x.address] = append(a[x.address], x)
	}
	return a
}

// at returns who wrote under an address at a time, nil if the file does not say.
func (a authors) at(address event.Principal, at event.Time) *person {
	for _, x := range a[address] {
		if x.row != nil || at <= x.last || address.Parked() {
			return x
		}
	}
	return nil
}

// hasAccount reports whether an account of the file has an address, both there and in the pool.
func (a authors) hasAccount(address event.Principal) bool {
	return slices.ContainsFunc(a[address], func(x *person) bool { return x.account == address })
}

// isEnabled reports whether the file has an enabled account with an address.
func (a authors) isEnabled(address event.Principal) bool {
	return slices.ContainsFunc(a[address], func(x *person) bool { return x.row != nil && x.row.Enabled })
}

// under returns an address that means the person at a time in the pool, "" if there is none. That of the file comes first, and
// a parked one last.
func (x *person) under(s *chat.State, at event.Time) (found event.Principal) {
	if x.tenures == nil {
		x.tenures = s.People().Tenures(x.id)
	}
	for i, t := range x.tenures {
		switch {
		case !x.tenures[i:i+1].Has(t.Address, at):
		case t.Address == x.address && !t.Address.Parked():
			return t.Address
		case found == "" || !t.Address.Parked():
			found = t.Address
		}
	}
	return found
}

// attribute turns the addresses of the file in a message into those of the pool. Its reactions count as of its own time.
func (p *pass) attribute(ctx context.Context, m *chat.ImportedMessage) (err error) {
	m.Author, err = p.author(ctx, m.Author, m.PostedAt)
	for _, r := range m.Reactions {
		for _, addresses := range [][]event.Principal{r.By, r.Bots} {
			for i := 0; i < len(addresses) && err == nil; i++ {
				addresses[i], err = p.author(ctx, addresses[i], m.PostedAt)
			}
		}
	}
	return err
}

// author returns the address under which the pool is to have what somebody did under an address of the file.
func (p *pass) author(ctx context.Context, address event.Principal, at event.Time) (event.Principal, error) {
	x := p.authors.at(address, at)
	if x == nil || x.id == "" {
		return address, nil
	}
	as := x.under(p.now(), at)
	if !x.aliased && (as == "" || as != address && as.Parked()) {
		x.aliased = true
		p.notes.add(exportformat.Note{What: "author", Reason: whyAlias, Count: 1, Examples: []string{x.String()}})
	}
	if as != "" {
		return as, nil
	}
	f := x.alias(x.id)
	x.tenures = append(x.tenures, event.Tenure{Address: f.User})
	p.pace.offset++ // the event is not one of others
	return f.User, p.give(ctx, x.line, &chat.ImportFormerAddresses{List: []event.FormerAddressImported{f}})
}

// alias returns a parked address with an id, which is to mean the person at all times.
func (x *person) alias(id event.UserID) event.FormerAddressImported {
	return event.FormerAddressImported{User: x.address.Unparked().Park(id), Until: 1, ID: x.id, DisplayName: x.name}
}

// sameAuthor reports whether the pool's copy of a message, which is under an address, is by the person whom the file means.
func (p *pass) sameAuthor(m *chat.ImportedMessage, stored event.Principal) bool {
	x := p.authors.at(m.Author, m.PostedAt)
	if x == nil || x.id == "" {
		return stored == m.Author || p.samePerson(stored, m.Author, m.PostedAt)
	}
	return x.under(p.now(), m.PostedAt) == stored || x.tenures.Has(stored, m.PostedAt)
}

func (p *pass) samePerson(a, b event.Principal, at event.Time) bool {
	now, _ := p.now().Author(a, at)
	return p.now().Wrote(now, b, at)
}
