// Package people knows who had which address, and until when. Events name a person by the address of the time, so an address
// and a time tell the person. It goes by time and not by offset, because imported messages are older than their events.
//
// An imported message whose address was somebody else's at its time is under a parked one, which means its author at all times.
//
// Everything follows from the events, also the ids of accounts that were made before there were ids.
package people

import (
	"cmp"
	"fmt"
	"iter"
	"math"
	"slices"

	"parley/log/event"
	"parley/projections/internal/table"
)

// present is the Until of the address that an account has now.
const present = event.Time(math.MaxInt64)

// Owner says that an address was a person's up to a time. So is everything under that address after the owner before: a pool
// does not know when the authors of imported messages got their addresses.
//
//wiregen:method code
type Owner struct {
	Address  event.Principal `wire:"1"`
	Until    event.Time      `wire:"2"` // included
	ID       event.UserID    `wire:"3"`
	Since    event.Time      `wire:"4"` // when the account got the address; 0: it had it in another system
	Imported event.Time      `wire:"6"` // in that case: when the pool learned of it
	Name     string          `wire:"5"` // display name of a person without an account
	// Misdated says that a clock which was ahead may have dated some of this owner's events after Until.
	Misdated bool `wire:"7"`

	sidesKnown bool   `wire:"8"` // see Book.RecordSides
	sides      string `wire:"9"` // one principal a line, so that owners stay comparable
}

// Present reports whether an account has the address now.
func (o *Owner) Present() bool { return o.Until == present }

// Book has the owners of all addresses. It is a copy-on-write value: Copy takes O(1).
type Book struct {
	rows ownerTable
	byID table.Dict[addressList] // derived
}

// New returns an empty book whose rows have a prefix.
func New(prefix byte) Book {
	return Book{ownerTable{table.NewDict[owners](), prefix}, table.NewDict[addressList]()}
}

// Copy returns an independent copy in O(1). Only the owner of b may call it.
func (b *Book) Copy() Book {
	return Book{ownerTable{table.Copy(b.rows.byAddress), b.rows.prefix}, table.Copy(b.byID)}
}

// Rows returns the table.
func (b *Book) Rows() table.Rows { return b.rows }

// Link builds what is derived, after the rows are loaded. share may replace an address by an equal one that is shared.
func (b *Book) Link(share func(*event.Principal)) {
	var shared event.Principal
	b.rows.byAddress.Visit(func(address string, stored *owners) {
		shared = event.Principal(address)
		share(&shared)
		for _, o := range stored.list(string(shared), new([1]Owner)) {
			b.index(&o)
		}
		b.rows.byAddress.Set(string(shared), *stored)
	})
}

// Kinds returns the kinds of events that Fold follows.
func Kinds() []event.Kind {
	return []event.Kind{event.KindUserCreated, event.KindUserChanged, event.KindUserRenamed, event.KindUserRemoved,
		event.KindFormerAddressImported, event.KindClockCorrected}
}

// Fold follows an event that the directory has accepted, and ignores other kinds. name is the display name of an account that
// the event removes.
func (b *Book) Fold(e *event.Envelope, name string, save table.Saver) {
	switch v := e.Event.(type) {
	case *event.UserCreated:
		id := v.Info.ID
		if id == "" {
			id = event.MakeUserID(fmt.Sprint(v.User, " ", e.Offset, " ", int64(e.At)))
		}
		for _, o := range b.Owners(v.User) { // history that came before the account of its author
			if o.ID == event.IDByName(o.Address, o.Name) && b.Account(o.ID) == "" && event.SameName(o.Name, v.Info.DisplayName) {
				b.change(save, o.ID, func(o *Owner) { o.ID = id })
			}
		}
		b.enter(save, v.User, id, e)
	case *event.UserChanged:
		if was := b.ID(v.User); v.Info.ID != "" && v.Info.ID != was {
			b.change(save, was, func(o *Owner) { o.ID = v.Info.ID })
		}
	case *event.UserRenamed:
		// The log time is not before any message of the person, even if a wrong clock has dated it.
		b.enter(save, v.To, b.leave(save, v.User, e.LogTime()), e)
	case *event.UserRemoved:
		b.change(save, b.leave(save, v.User, e.LogTime()), func(o *Owner) { o.Name = name })
	case *event.ClockCorrected:
		b.redate(save, e.At)
	case *event.FormerAddressImported:
		o := Owner{Address: v.User, Until: v.Until, ID: v.ID, Imported: e.At, Name: v.DisplayName}
		if b.add(save, o); v.User.Parked() {
			b.enlist(save, o)
		}
	}
}

// enter gives an address to an account.
func (b *Book) enter(save table.Saver, address event.Principal, id event.UserID, e *event.Envelope) {
	if e.Ahead != 0 {
		b.endFormerOwners(save, address, e.At)
	}
	b.put(save, Owner{Address: address, Until: present, ID: id, Since: e.At})
}

// redate lets the accounts that got their addresses after now have them from now on.
func (b *Book) redate(save table.Saver, now event.Time) {
	for _, o := range b.rows.matching(func(o *Owner) bool { return o.Present() && o.Since > now }) {
		b.endFormerOwners(save, o.Address, now-1)
		o.Since = now
		b.put(save, o)
	}
}

// endFormerOwners ends the time of an address's former owners by last, so that later messages are the new owner's.
func (b *Book) endFormerOwners(save table.Saver, address event.Principal, last event.Time) {
	for _, o := range slices.Backward(b.Owners(address)) {
		if o.Present() || o.Until <= last {
			continue
		}
		b.drop(save, &o)
		o.Since, o.Until, o.Misdated = min(o.Since, last), last, true
		b.add(save, o)
		last--
	}
}

// enlist makes the person behind a parked address one of those who have had the real one, in a period before all messages.
func (b *Book) enlist(save table.Saver, o Owner) {
	o.Address, o.Until = o.Address.Unparked(), 1
	for _, other := range b.Owners(o.Address) {
		if other.ID == o.ID {
			return
		}
		if other.Until == o.Until {
			o.Until++
		}
	}
	b.put(save, o)
}

// leave ends the present owner's time with an address, and returns the owner's id.
func (b *Book) leave(save table.Saver, address event.Principal, at event.Time) event.UserID {
	o, _ := b.At(address, present)
	b.drop(save, &o)
	if o.Until = at; !address.Parked() { // nobody writes under a parked address
		b.add(save, o)
	}
	return o.ID
}

// add puts a row unless the address has one with the same end: nobody has written in a period without a length.
func (b *Book) add(save table.Saver, o Owner) {
	if _, found := search(b.rows.of(o.Address, new([1]Owner)), o.Until); !found {
		b.put(save, o)
	}
}

func (b *Book) change(save table.Saver, id event.UserID, change func(*Owner)) {
	for _, o := range b.Addresses(id) {
		b.drop(save, &o)
		change(&o)
		b.put(save, o)
	}
}

// At returns who an address stood for at a time.
func (b *Book) At(address event.Principal, at event.Time) (o Owner, ok bool) {
	rows := b.rows.of(address, new([1]Owner))
	if place, _ := search(rows, at); place < len(rows) {
		return rows[place], true
	}
	if at != 0 && at != present && address.Parked() {
		return b.At(address, 0)
	}
	return Owner{}, false
}

// ID returns the id of the account with an address, "" if there is none.
func (b *Book) ID(address event.Principal) event.UserID {
	o, _ := b.At(address, present)
	return o.ID
}

// Account returns the address of the account with an id, "" if there is none.
func (b *Book) Account(id event.UserID) (address event.Principal) {
	for had := b.addressesOf(id); had != nil; had = had.next {
		if o, ok := b.At(had.address, present); ok && o.ID == id && (address == "" || o.Address < address) {
			address = o.Address
		}
	}
	return address
}

// Owners returns who has had an address, the earliest first.
func (b *Book) Owners(address event.Principal) (out []Owner) {
	rows := b.rows.of(address, new([1]Owner))
	first, _ := search(rows, 0)
	return append(out, rows[first:]...)
}

// Addresses returns the addresses that a person has had, the earliest first.
func (b *Book) Addresses(id event.UserID) (out []Owner) {
	for had := b.addressesOf(id); had != nil; had = had.next {
		for _, o := range b.rows.of(had.address, new([1]Owner)) {
			if o.ID == id && o.Until >= 0 {
				out = append(out, o)
			}
		}
	}
	slices.SortFunc(out, func(a, b Owner) int {
		return cmp.Or(cmp.Compare(a.Until, b.Until), cmp.Compare(a.Address, b.Address))
	})
	return out
}

// Former returns the addresses that people no longer have, by address and time.
func (b *Book) Former() iter.Seq[Owner] {
	return func(yield func(Owner) bool) {
		slices.Values(b.rows.matching(func(o *Owner) bool { return !o.Present() }))(yield)
	}
}

// Name returns an address that means this person now, and nobody else: that of the account, else the last one, parked if others
// have had it too. It is "" for an unknown id.
func (b *Book) Name(id event.UserID) event.Principal {
	all := b.Addresses(id)
	if len(all) == 0 {
		return ""
	}
	last := all[len(all)-1]
	if !last.Present() && slices.ContainsFunc(b.Owners(last.Address), func(o Owner) bool { return o.ID != id }) {
		return last.Address.Park(id)
	}
	return last.Address
}

// Meant returns whom an address meant at a time: the account that had it then, else all who had it before. A parked address
// means the person with its id.
func (b *Book) Meant(address event.Principal, at event.Time) (ids []event.UserID) {
	if id := address.ParkedID(); id != "" && len(b.Addresses(id)) > 0 {
		return []event.UserID{id}
	}
	for _, o := range b.Owners(address) {
		if o.Until > at && o.Since != 0 && o.Since <= at {
			return []event.UserID{o.ID}
		}
		if o.Until <= at && !slices.Contains(ids, o.ID) {
			ids = append(ids, o.ID)
		}
	}
	return ids
}

// Now is the time for Meant that is after all events.
const Now = present - 1

// Tenures returns under which addresses people have written, and when.
func (b *Book) Tenures(ids ...event.UserID) (out event.Tenures) {
	for _, id := range ids {
		for _, o := range b.Addresses(id) {
			if !o.Address.Parked() {
				out = append(out, b.tenure(&o))
			} else if !o.Present() {
				out = append(out, event.Tenure{Address: o.Address})
			}
		}
	}
	return out
}

func (b *Book) tenure(o *Owner) event.Tenure {
	t := event.Tenure{Address: o.Address}
	for _, other := range b.Owners(o.Address) {
		if other.Until < o.Until {
			t.From = other.Until + 1
		}
	}
	if !o.Present() {
		t.To = o.Until
	}
	return t
}

// Find returns the tenures of the people whom some addresses mean now. An address that no account has also stands for itself
// after its last owner, because imported messages may be by anybody. The result is sorted, and empty only without addresses.
func (b *Book) Find(addresses ...event.Principal) (out event.Tenures) {
	for _, p := range addresses {
		out = append(out, b.Tenures(b.Meant(p, Now)...)...)
		if b.ID(p) == "" && !p.Parked() {
			out = append(out, b.tenure(&Owner{Address: p, Until: present}))
		}
	}
	if len(out) == 0 { // only parked addresses of nobody
		for _, p := range addresses {
			out = append(out, event.Tenure{Address: p})
		}
	}
	return Join(out)
}

// Join sorts tenures, and makes one of those that touch or overlap.
func Join(all event.Tenures) (out event.Tenures) {
	slices.SortFunc(all, func(a, b event.Tenure) int {
		return cmp.Or(cmp.Compare(a.Address, b.Address), cmp.Compare(a.From, b.From))
	})
	for _, t := range all {
		last := len(out) - 1
		switch {
		case last < 0 || out[last].Address != t.Address || out[last].To != 0 && out[last].To+1 < t.From:
			out = append(out, t)
		case out[last].To != 0 && (t.To == 0 || t.To > out[last].To):
			out[last].To = t.To
		}
	}
	return out
}
