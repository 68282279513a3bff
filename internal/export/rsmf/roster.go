package rsmf

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"parley/compliance"
	"parley/internal/past/recipients"
	"parley/log/event"
	"parley/projections/chat"
)

// Roster gives each person one id in all files of an export, even if addresses change or pass to somebody else.
// The id is the address under which the person appears first, so that it reveals no later address.
type Roster struct {
	now     *chat.State
	ids     map[event.Principal]string // by the address that means the person now
	taken   map[string]bool
	readers []reader
}

// reader is a custodian with what they have received or read.
type reader struct {
	person    event.Principal // the address that means them now
	addresses event.Tenures
	got       recipients.Received
}

// Person is somebody with their names at an event, and their id.
type Person struct {
	compliance.Person
	ID string
}

// NewRoster returns an empty roster. now is a state that has all events of the export.
func NewRoster(now *chat.State) *Roster {
	return &Roster{now: now, ids: map[event.Principal]string{}, taken: map[string]bool{}}
}

// FindReaders prepares Readers. find returns what each of some people has received or read.
func (r *Roster) FindReaders(
	custodians event.Tenures, find func([]event.Tenures) ([]recipients.Received, error),
) error {
	byPerson := map[event.Principal]event.Tenures{}
	for _, tenure := range custodians {
		at := r.now.At()
		if tenure.To != 0 {
			at = max(tenure.From, tenure.To-1) // its last moment is also the first of the next owner
		}
		person, _ := r.now.Author(tenure.Address, at)
		byPerson[person] = append(byPerson[person], tenure)
	}
	people := slices.Sorted(maps.Keys(byPerson))
	addresses := make([]event.Tenures, len(people))
	for i, person := range people {
		addresses[i] = byPerson[person]
	}
	got, err := find(addresses)
	for i := range got {
		r.readers = append(r.readers, reader{people[i], addresses[i], got[i]})
	}
	return err
}

// ID returns the id of the person who had an address at a time.
func (r *Roster) ID(address event.Principal, at event.Time) string {
	person, _ := r.now.Author(address, at)
	return r.idOf(person, address.Address())
}

// idOf returns the id of a person. A new person gets the wanted id, with a number if somebody else has it.
func (r *Roster) idOf(person event.Principal, wanted string) string {
	if id, known := r.ids[person]; known {
		return id
	}
	id := wanted
	for n := 2; r.taken[id]; n++ {
		id = fmt.Sprintf("%s (%d)", wanted, n)
	}
	r.ids[person], r.taken[id] = id, true
	return id
}

// actor returns who had an address at a time. former says that somebody else has it at the present event of the cut.
func (r *Roster) actor(cut compliance.Cut, address event.Principal, at event.Time, former bool) Person {
	if !former {
		return Person{cut.Person(address), r.ID(address, at)}
	}
	person, _ := r.now.Author(address, at)
	return Person{cut.Stranger(address), r.idOf(person, address.Address()+" (earlier owner)")}
}

// Author returns who has written or done the present event of a cut.
func (r *Roster) Author(cut compliance.Cut, e *event.Envelope) Person {
	if imported, ok := e.Event.(*event.MessageImported); ok {
		author := r.actor(cut, imported.Author, imported.PostedAt, imported.Former)
		author.DisplayName = cmp.Or(imported.AuthorName, author.DisplayName)
		return author
	}
	return r.actor(cut, e.By, e.At, false)
}

// Reactors returns the people whose reactions were imported with the present event of a cut, each once.
func (r *Roster) Reactors(cut compliance.Cut, e *event.Envelope) (people []Person) {
	imported, ok := e.Event.(*event.MessageImported)
	if !ok {
		return nil
	}
	var addresses []event.Principal
	for _, brought := range imported.Reactions {
		if brought.Emoji != "" { // else it is erased
			addresses = append(addresses, brought.By...)
		}
	}
	slices.Sort(addresses)
	for _, address := range slices.Compact(addresses) {
		former := cut.Person(address).Known && !cut.State().Wrote(address, address, imported.PostedAt)
		people = append(people, r.actor(cut, address, imported.PostedAt, former))
	}
	return people
}

// Readers returns the custodians who have read the present event of a cut, and are neither its author nor among its
// recipients. Somebody who had no account then has the address and names of the time of the export.
func (r *Roster) Readers(cut compliance.Cut, e *event.Envelope, to compliance.Recipients) (people []Person) {
	author, _ := r.now.Author(r.Author(cut, e).Principal, timeOf(e))
	for _, custodian := range r.readers {
		if custodian.person == author || !custodian.got.Has(e.Room, e.Offset) || custodian.isAmong(to, e.At) {
			continue
		}
		who := r.namesOf(cut, &custodian, e.At)
		people = append(people, Person{who, r.idOf(custodian.person, who.Principal.Address())})
	}
	return people
}

func (c *reader) isAmong(to compliance.Recipients, at event.Time) bool {
	return slices.ContainsFunc(c.addresses, func(t event.Tenure) bool {
		_, belongs := slices.BinarySearch(to.Audience, t.Address)
		return (belongs || slices.Contains(to.Mentioned, t.Address)) && c.addresses.Has(t.Address, at)
	})
}

func (r *Roster) namesOf(cut compliance.Cut, custodian *reader, at event.Time) compliance.Person {
	for _, tenure := range custodian.addresses {
		if then := cut.Person(tenure.Address); then.Known && custodian.addresses.Has(tenure.Address, at) {
			return then
		}
	}
	address := custodian.person
	if !slices.Contains(custodian.addresses.Addresses(), address) { // the account is removed
		address = custodian.addresses[0].Address
	}
	who := cut.Stranger(address)
	account, _ := r.now.User(custodian.person)
	_, who.DisplayName = r.now.Author(custodian.person, r.now.At())
	who.Email = account.Info.Email
	return who
}
