package importer

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"parley/internal/admin/objects"
	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory/bulk"
)

// A file names people by the addresses that they had in its source. In the pool somebody may have another address by now, and an
// address another owner. So each person of a file is found in the pool first (match.go). Roles then go to that person's account, and
// messages under an address that the person had at their time (authors.go).

// Reasons of notes.
const (
	whyMoved     = "the pool has the person under another address"
	whyParked    = "its address belongs to another person in the pool, so it has a parked one"
	whyRemoved   = "the person has left, or the account was removed here; the messages stay theirs, and they get no roles"
	whyNoAccount = "the person gets no account, as is usual for leavers, but their messages are imported. " +
		"If you create an account with this address later, it gets these messages only if its display name or id " +
		"is the same"
	whyTheirs = "the pool knows another owner of the address at that time"
)

// peopleRows collects the accounts and the former addresses of a file, because each explains the other.
type peopleRows struct {
	exported string // Header.At
	users    []*person
	formers  []*person
	left     map[held]event.Time      // the last Until of the file's former addresses
	listed   map[event.UserID]*person // the accounts, by their ids in the file
}

// person is somebody under an address of the file.
type person struct {
	line        uint32
	address     event.Principal
	fileID      event.UserID // may be empty
	name        string
	first, last event.Time         // when the file has them under the address; 0: it does not tell
	row         *exportformat.User // nil: it is a former address

	id      event.UserID    // in the pool
	account event.Principal // the same; empty: there is none
	tenures event.Tenures   // see pass.author
	aliased bool            // the same
}

// held is an address with one of its owners.
type held struct {
	address event.Principal
	by      event.UserID
}

func checkID(id event.UserID, of event.Principal) error {
	if id != "" && !event.IsGUID(string(id)) {
		return chat.Refuse(chat.CodeInvalid, "the id %q of %s is not a GUID in lower case", id, of)
	}
	return nil
}

func (r *peopleRows) user(p *pass, line uint32, v *exportformat.User) error {
	x, err := &person{line: line, address: v.User, fileID: v.ID, name: v.DisplayName, row: v}, checkID(v.ID, v.User)
	if p.guest == "" {
		x.first, _ = postedAt(r.exported) // a file that a program has written needs no time
		x.last = x.first
	} else if v.FirstPosted+v.LastPosted != "" {
		var bad [2]error
		x.first, bad[0] = objects.ParseTime("first_posted", v.FirstPosted)
		x.last, bad[1] = objects.ParseTime("last_posted", v.LastPosted)
		err = cmp.Or(err, bad[0], bad[1])
	}
	if err != nil {
		return p.fault(line, err)
	}
	r.users = append(r.users, x)
	return nil
}

func (r *peopleRows) former(p *pass, line uint32, v *exportformat.FormerAddress) error {
	until, err := objects.ParseTime("until", v.Until)
	if err = cmp.Or(err, checkID(v.ID, v.User)); err != nil {
		return p.fault(line, err)
	}
	if r.left == nil {
		r.left = map[held]event.Time{}
	}
	key := held{v.User, v.ID}
	r.left[key] = max(r.left[key], until)
	r.formers = append(r.formers, &person{line: line, address: v.User, fileID: v.ID, name: v.DisplayName, first: until, last: until})
	return nil
}

// flush imports the accounts, then the former addresses.
func (r *peopleRows) flush(ctx context.Context, p *pass) error {
	defer func() { *r = peopleRows{} }()
	s, users := p.now(), r.users
	r.users = nil
	m := newMatcher(s, p.guest != "", slices.Concat(users, r.formers))
	r.listed = map[event.UserID]*person{}
	for _, x := range users {
		if x.fileID != "" {
			r.listed[x.fileID] = x
		}
	}
	ours := map[event.Principal]bool{} // accounts of which the file knows since when they have their address
	for _, x := range users {
		if p.guest == "" {
			r.restore(p, m, x)
		} else if err := p.admit(m, x); err != nil {
			return err
		}
		ours[x.account] = ours[x.account] || x.id == ""
		if x.account == "" {
			p.ids.Users[x.address] = x.address.Park(x.id)
			p.ids.Absent[x.address.Park(x.id)] = true
		} else if x.account != x.address {
			p.ids.Users[x.address] = x.account
		}
	}
	for _, x := range r.formers {
		if r.listed[x.fileID] == nil {
			p.placeLeaver(m, x)
		}
	}
	if err := p.dir.flush(ctx, p); err != nil {
		return err
	}
	book := p.now().People()
	for _, x := range users {
		x.id = cmp.Or(book.ID(x.account), x.id)
	}
	for _, x := range r.formers {
		if u := r.listed[x.fileID]; u != nil {
			x.id = u.id
		}
	}
	p.authors = newAuthors(users, r.formers)
	return p.record(ctx, m, slices.Concat(r.formers, users), ours)
}

// admit finds the account of a guest's person, or makes one.
func (p *pass) admit(m *matcher, x *person) error {
	id, doubt := m.match(x)
	x.id = x.stranger()
	switch {
	case x.row.Given && x.fileID != "" && id != x.fileID:
		return p.fault(x.line, chat.Refuse(chat.CodeNotFound, "--addresses gives %s the id %s, which nobody in the pool has", x, x.fileID))
	case doubt == undecided && (x.last != 0 || x.fileID.FromDirectory()): // messages keep their authors, and denials must reach their people
		return p.fault(x.line, chat.Refuse(chat.CodeConflict, "cannot tell who %s is: %s. Give the right id with `data convert --addresses`, "+
			"or give that person's account this display name", x, m.owners(x)))
	}
	p.doubt(m, x, doubt)
	v, owner := *x.row, m.s.People().ID(x.address)
	switch u, has := m.s.UserByID(id); {
	case has:
		if x.id, x.account = id, u.URI; u.URI != x.address && doubt == "" {
			p.notes.name("account", whyMoved, fmt.Sprintf("%s is %s", x.address, u.URI))
		}
		if x.fileID.FromDirectory() && !id.FromDirectory() && doubt == "" { // the next piece may have another address
			p.dir.rows = append(p.dir.rows, chat.ImportRow{Line: x.line, Kind: bulk.KindUser, ID: string(x.fileID), Address: u.URI.Address()})
		}
	case x.vouched() && doubt != undecided && (id == "" || owner == "" && m.byNameOnly(id)):
		if owner != "" {
			v.ID = cmp.Or(v.ID, x.stranger())
			v.User = v.User.Park(v.ID)
			p.notes.name("account", whyParked, x.String())
		}
		x.id, x.account = "", v.User
		p.dir.user(p, x.line, &v)
	default:
		if x.id = cmp.Or(id, x.id); doubt != "" {
			break
		}
		why := whyNoAccount
		if x.vouched() {
			why = whyRemoved
		}
		p.notes.add(exportformat.Note{What: "account", Reason: why, Count: 1, LeftOut: true, Examples: []string{x.String()}})
	}
	return nil
}

// placeLeaver finds somebody who has a former address in the file, and no account there.
func (p *pass) placeLeaver(m *matcher, x *person) {
	if p.guest == "" {
		x.id = cmp.Or(x.fileID, x.stranger())
		return
	}
	id, doubt := m.match(x)
	x.id = cmp.Or(id, x.stranger())
	if p.doubt(m, x, doubt); id == "" && doubt == "" && !x.id.FromDirectory() {
		p.notes.add(exportformat.Note{What: "account", Reason: whyNoAccount, Count: 1, LeftOut: true, Examples: []string{x.String()}})
	}
}

// doubt names a person of whom it is not sure who they are.
func (p *pass) doubt(m *matcher, x *person, why string) {
	if why != "" {
		p.notes.name("account", why, fmt.Sprintf("%s: %s", x, m.owners(x)))
	}
}

// record tells the pool who had the addresses of the file, as far as that takes no message away from somebody else. An id that a
// converter has made is kept in a parked address of its person, so that later pieces need not go by addresses and names again.
func (p *pass) record(ctx context.Context, m *matcher, all []*person, ours map[event.Principal]bool) error {
	s := p.now()
	book := s.People()
	var rows []*person
	c := new(chat.ImportFormerAddresses)
	slices.SortStableFunc(all, func(x, y *person) int { // the pool adds a real address to a parked one that comes without it
		return cmp.Compare(len(x.address.ParkedID()), len(y.address.ParkedID()))
	})
	for _, x := range all {
		if p.guest != "" && x.account != "" && x.fileID != "" && !x.fileID.FromDirectory() && !x.row.Given && m.linked[x.fileID] == "" {
			rows, c.List = append(rows, x), append(c.List, x.alias(x.fileID))
		}
		f := event.FormerAddressImported{User: x.address, Until: x.last, ID: x.id, DisplayName: x.name}
		if x.row != nil || p.guest != "" {
			if x.account == x.address || x.address.Parked() {
				continue
			}
			if had := slices.ContainsFunc(book.Tenures(x.id), func(t event.Tenure) bool { return t.Address == x.address }); had && (p.guest == "" || x.last == 0) {
				continue
			}
			if p.guest == "" || x.last == 0 { // until somebody got the address here
				f.Until = min(s.At(), firstOwned(s, x.address)) - 1
			}
		}
		switch o, owned := book.At(f.User, f.Until); {
		case owned && o.ID == x.id && p.guest != "":
		case !owned || o.ID == x.id || ours[book.Account(o.ID)] && !s.Contradicts(&f):
			rows, c.List = append(rows, x), append(c.List, f)
		case p.guest == "" && x.row == nil:
			p.notes.add(exportformat.Note{What: "former address", Reason: whyTheirs, Count: 1, LeftOut: true, Examples: []string{string(f.User)}})
		}
	}
	for list := range slices.Chunk(c.List, chunkRows) {
		if err := p.giveList(ctx, rows, &chat.ImportFormerAddresses{List: list}); err != nil {
			return err
		}
		rows = rows[len(list):]
	}
	return nil
}

// firstOwned returns when an account first got an address in the pool, or a time after all others.
func firstOwned(s *chat.State, address event.Principal) event.Time {
	for _, o := range s.People().Owners(address) {
		if o.Since != 0 {
			return o.Since
		}
	}
	return math.MaxInt64
}

// giveList is give for former addresses, with the lines of the bad ones.
func (p *pass) giveList(ctx context.Context, rows []*person, c *chat.ImportFormerAddresses) error {
	if p.state == nil {
		return p.give(ctx, rows[0].line, c)
	}
	err := p.foldFormerAddresses(c)
	if f, ok := err.(*chat.Refusal); ok {
		for i := range f.Rows {
			f.Rows[i].Line = rows[f.Rows[i].Line-1].line
		}
		return p.fault(rows[0].line, f)
	}
	return err
}

// restore gives an account of an export its row, which overwrites the person's account in the pool.
func (r *peopleRows) restore(p *pass, m *matcher, x *person) {
	v := *x.row
	id, doubt := m.match(x)
	isMoved := id != "" && id != v.ID && id != m.s.People().ID(v.User) && !m.byNameOnly(id)
	hasConflict := doubt != "" && m.hasOtherName(x, id)
	switch {
	case !isMoved:
	case hasConflict && !x.mayPredate(id):
		p.doubt(m, x, whySplit)
	case hasConflict && m.s.People().Account(id) != "":
		v.ID = id
		p.doubt(m, x, whyMerged)
	default:
		v.ID = id
		p.doubt(m, x, doubt)
	}
	if !p.t.RecreateRemoved && m.s.People().Account(v.ID) == "" && m.hadAccount(v.ID) {
		if !p.removed.restores {
			x.id = v.ID
			p.noteRemoved("account", x.String())
			return
		}
		p.notes.name("account", whyRestored, x.String())
	}
	if v.ID != "" {
		v.User = r.address(p, m.s, x.line, &v)
	}
	x.account = v.User
	r.noteMerge(p, m.s, x, v.ID)
	p.dir.user(p, x.line, &v)
}

// mayPredate reports whether a person's row can be older than an id in the pool. If so, the import follows that account
// to another address and name. If not, such an account is another person's.
func (x *person) mayPredate(id event.UserID) bool { return x.fileID == "" || id.FromDirectory() }

// noteMerge names an account of the pool that a person of an export gets only by its address, against its name.
func (r *peopleRows) noteMerge(p *pass, s *chat.State, x *person, id event.UserID) {
	account, exists := s.User(x.account)
	owner := s.People().ID(x.account)
	if !exists || id != "" && (s.People().Account(id) != "" || r.outdates(s, held{x.account, owner})) {
		return
	}
	if name := account.Info.DisplayName; event.OtherName(name, x.name) {
		why := whyMergedByAddress
		if x.mayPredate(owner) {
			why = whyMerged
		}
		p.notes.name("account", why, fmt.Sprintf("%s: the pool has %q (id %s)", x, name, owner))
	}
}

// address returns the address that an account of an export is to have in the pool.
func (r *peopleRows) address(p *pass, s *chat.State, line uint32, v *exportformat.User) event.Principal {
	book := s.People()
	here, owner := book.Account(v.ID), book.ID(v.User)
	if here == v.User {
		return here
	}
	if here != "" && !r.outdates(s, held{here, v.ID}) && !(here.Parked() && owner == "") {
		p.notes.name("account", whyMoved, fmt.Sprintf("%s is %s", v.User, here))
		return here
	}
	switch listed := r.listed[owner] != nil; {
	case owner == "":
	case r.outdates(s, held{v.User, owner}): // the source has given the address to this person
		if !listed {
			p.dir.rows = append(p.dir.rows, chat.ImportRow{Line: line, Kind: bulk.KindUser, ID: string(owner), Address: v.User.Park(owner).Address()})
		}
	case book.Name(v.ID) != "" || listed || v.ID.FromDirectory() && owner.FromDirectory():
		p.notes.name("account", whyParked, string(v.User))
		return cmp.Or(here, v.User.Park(v.ID))
	}
	return v.User
}

// outdates reports whether the source has taken an address from a person who has it in the pool, and the pool has not changed the
// person's address since.
func (r *peopleRows) outdates(s *chat.State, h held) bool {
	until, left := r.left[h]
	all := s.People().Addresses(h.by)
	return left && (len(all) < 2 || all[len(all)-2].Until < until)
}
