package transfer

import (
	"cmp"
	"context"
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory/bulk"
	"parley/webfront/objects"
)

// A file names people by the addresses that they had in its source. In the pool somebody may have another address by now, and an
// address another owner, so the accounts of a file are matched by their ids first.

// FormerAddress says who had an address up to a time: what was written under it until then is by that person.
type FormerAddress struct {
	Row         string          `json:"row"`
	User        event.Principal `json:"user" doc:"SIP address"`
	Until       string          `json:"until" doc:"time, included"`
	ID          event.UserID    `json:"id,omitempty" doc:"of the person, who may have an account; empty: it follows from the address and the name"`
	DisplayName string          `json:"display_name,omitempty" doc:"of a person without an account"`
}

// Reasons of notes.
const (
	whyMoved   = "the pool has the person under another address"
	whyParked  = "its address belongs to another person in the pool, so it has a parked one"
	whyTheirs  = "the pool knows another owner of the address at that time"
	whyOldPool = "all nodes need version 0.3 for it"
)

// exportedID returns the id of an account. A pool that may have nodes of version 0.2 writes files that they can read.
func (e *exporter) exportedID(user event.Principal) event.UserID {
	if !e.s.Uses(event.Format03) {
		return ""
	}
	return e.s.People().ID(user)
}

func (e *exporter) formerAddresses() error {
	if !e.s.Uses(event.Format03) {
		return nil
	}
	for o := range e.s.People().Former() {
		if err := e.w.Put(&FormerAddress{User: o.Address, Until: o.Until.String(), ID: o.ID, DisplayName: o.Name}); err != nil {
			return err
		}
	}
	return nil
}

// peopleRows collects the accounts and the former addresses of a file, because each explains the other.
type peopleRows struct {
	users   []atLine[*User]
	formers []atLine[event.FormerAddressImported]
	left    map[held]event.Time // the last Until of the file's former addresses
}

type atLine[T any] struct {
	line uint32
	row  T
}

// held is an address with one of its owners.
type held struct {
	address event.Principal
	by      event.UserID
}

func (r *peopleRows) former(p *pass, line uint32, v *FormerAddress) error {
	until, err := objects.ParseTime("until", v.Until)
	if err != nil {
		return p.fault(line, err)
	}
	if r.left == nil {
		r.left = map[held]event.Time{}
	}
	key := held{v.User, v.ID}
	r.left[key] = max(r.left[key], until)
	r.formers = append(r.formers, atLine[event.FormerAddressImported]{line, event.FormerAddressImported{User: v.User, Until: until, ID: v.ID, DisplayName: v.DisplayName}})
	return nil
}

// flush imports the accounts, then the former addresses.
func (r *peopleRows) flush(ctx context.Context, p *pass) error {
	s, accounts := p.now(), map[event.UserID]event.Principal{} // the addresses in the pool, by the ids in the file
	for _, u := range r.users {
		if u.row.ID != "" {
			accounts[u.row.ID] = ""
		}
	}
	users := r.users
	r.users = nil
	for _, u := range users {
		v, as := u.row, u.row.User
		if v.ID != "" && !event.IsGUID(string(v.ID)) {
			if err := p.fault(u.line, chat.Refuse(chat.CodeInvalid, "the id %q of %s is not a GUID in lower case", v.ID, v.User)); err != nil {
				return err
			}
			continue
		}
		if s.Uses(event.Format03) && v.ID != "" {
			as = r.address(p, s, u.line, v, accounts)
			accounts[v.ID] = as
		}
		if as != v.User {
			p.ids.users[v.User] = as
			r.moved(s, u.line, v)
			v.User = as
		}
		p.dir.user(p, u.line, v)
	}
	if err := p.dir.flush(ctx, p); err != nil {
		return err
	}
	formers := r.formers
	*r = peopleRows{}
	if !s.Uses(event.Format03) {
		p.notes.add(Note{What: "former address", Reason: whyOldPool, Count: len(formers), LeftOut: true})
		return nil
	}
	for part := range slices.Chunk(formers, chunkRows) {
		c := new(chat.ImportFormerAddresses)
		for _, f := range part {
			f.row.ID = cmp.Or(p.now().People().ID(accounts[f.row.ID]), f.row.ID)
			if p.now().Contradicts(&f.row) {
				p.notes.add(Note{What: "former address", Reason: whyTheirs, Count: 1, LeftOut: true, Examples: []string{string(f.row.User)}})
			}
			c.List = append(c.List, f.row)
		}
		if err := p.giveList(ctx, part, c); err != nil {
			return err
		}
	}
	return nil
}

// giveList is give for former addresses, with the lines of the bad ones.
func (p *pass) giveList(ctx context.Context, rows []atLine[event.FormerAddressImported], c chat.Command) error {
	if p.state == nil {
		return p.give(ctx, rows[0].line, c)
	}
	err := p.fold(c)
	if f, ok := err.(*chat.Refusal); ok {
		for i := range f.Rows {
			f.Rows[i].Line = rows[f.Rows[i].Line-1].line
		}
		return p.fault(rows[0].line, f)
	}
	return err
}

// address returns the address that an account of the file is to have in the pool. inFile has the ids of all its accounts.
func (r *peopleRows) address(p *pass, s *chat.State, line uint32, v *User, inFile map[event.UserID]event.Principal) event.Principal {
	book := s.People()
	here, owner := book.Account(v.ID), book.ID(v.User)
	if here == v.User {
		return here
	}
	if here != "" && !r.outdates(p, s, held{here, v.ID}) && !(here.Parked() && owner == "" && p.guest == "") {
		p.notes.add(Note{What: "account", Reason: whyMoved, Count: 1, Examples: []string{string(v.User)}})
		return here
	}
	_, listed := inFile[owner]
	switch {
	case owner == "":
	case r.outdates(p, s, held{v.User, owner}): // the source has given the address to this person
		if !listed {
			p.dir.rows = append(p.dir.rows, chat.ImportRow{Line: line, Kind: bulk.KindUser, ID: string(owner), Address: v.User.Park(owner).Address()})
		}
	case here != "" || listed || v.ID.FromDirectory() && owner.FromDirectory():
		p.notes.add(Note{What: "account", Reason: whyParked, Count: 1, Examples: []string{string(v.User)}})
		return cmp.Or(here, v.User.Park(v.ID))
	}
	return v.User
}

// outdates reports whether the source has taken an address from a person who has it in the pool, and the pool has not changed the
// person's address since.
func (r *peopleRows) outdates(p *pass, s *chat.State, h held) bool {
	until, left := r.left[h]
	all := s.People().Addresses(h.by)
	return p.guest == "" && left && (len(all) < 2 || all[len(all)-2].Until < until)
}

// moved adds a former address for a person of the file who has another one in the pool, so that the messages of the file are
// that person's. It ends before anybody got the address here.
func (r *peopleRows) moved(s *chat.State, line uint32, v *User) {
	until := s.At() - 1
	for _, o := range s.People().Owners(v.User) {
		if o.ID == v.ID {
			return
		}
		if o.Since != 0 {
			until = min(until, o.Since-1)
		}
	}
	if !v.User.Parked() {
		r.formers = append(r.formers, atLine[event.FormerAddressImported]{line, event.FormerAddressImported{User: v.User, Until: until, ID: v.ID, DisplayName: v.DisplayName}})
	}
}
