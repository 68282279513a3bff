package people

import (
	"cmp"
	"fmt"
	"slices"

	"parley/log/event"
	"parley/projections/internal/table"
)

// owners has the rows of an address. Nearly all addresses have had only their present account, which needs no object.
type owners struct {
	id    event.UserID
	since event.Time
	all   *[]Owner // instead of the other fields; by Until, and never changed in place
}

// list returns the rows, perhaps in the buffer. The caller must not change them.
func (o *owners) list(address string, buffer *[1]Owner) []Owner {
	switch {
	case o == nil:
		return nil
	case o.all != nil:
		return *o.all
	}
	buffer[0] = Owner{Address: event.Principal(address), Until: present, ID: o.id, Since: o.since}
	return buffer[:]
}

// ownerTable has the rows of type Owner, by address.
type ownerTable struct {
	byAddress table.Dict[owners]
	prefix    byte
}

// of returns the rows of an address, like owners.list.
func (t ownerTable) of(address event.Principal, buffer *[1]Owner) []Owner {
	stored, found := t.byAddress.Find(string(address))
	return found.list(stored, buffer)
}

// search returns the place of the first row that does not end before a time.
func search(rows []Owner, until event.Time) (place int, found bool) {
	return slices.BinarySearchFunc(rows, until, func(o Owner, t event.Time) int { return cmp.Compare(o.Until, t) })
}

// replace removes the row with an address and an end, reports whether there was one, and adds at most one in its place.
func (t ownerTable) replace(address event.Principal, until event.Time, with ...Owner) bool {
	old := t.of(address, new([1]Owner))
	place, found := search(old, until)
	later := old[place:]
	if found {
		later = later[1:]
	}
	switch rows := slices.Concat(old[:place], with, later); {
	case len(rows) == 0:
		t.byAddress.Delete(string(address))
	case rows[0] == Owner{Address: address, Until: present, ID: rows[0].ID, Since: rows[0].Since}:
		t.byAddress.Set(string(address), owners{id: rows[0].ID, since: rows[0].Since})
	default:
		t.byAddress.Set(string(address), owners{all: new(rows)})
	}
	return found
}

// matching returns the rows that a function accepts, by address and time.
func (t ownerTable) matching(accept func(*Owner) bool) (rows []Owner) {
	var buffer [1]Owner
	t.byAddress.Visit(func(address string, stored *owners) {
		list := stored.list(address, &buffer)
		for i := range list {
			if accept(&list[i]) {
				rows = append(rows, list[i])
			}
		}
	})
	slices.SortFunc(rows, func(a, b Owner) int {
		return cmp.Or(cmp.Compare(a.Address, b.Address), cmp.Compare(a.Until, b.Until))
	})
	return rows
}

func (t ownerTable) key(o *Owner) []byte { return t.keyIn(nil, o) }

func (t ownerTable) keyIn(buffer *table.Buffer, o *Owner) []byte {
	return buffer.Key(t.prefix, string(o.Address), fmt.Sprintf("%016x", int64(o.Until)))
}

// Load implements table.Rows.
func (t ownerTable) Load(key, value []byte) error {
	return table.Decode(key, value, t.key, (*Owner).code, func(o *Owner) { t.replace(o.Address, o.Until, *o) })
}

// Each implements table.Rows.
func (t ownerTable) Each(yield func(key, value []byte) bool) bool { return t.EachIn(nil, yield) }

// EachIn implements table.BufferedRows.
func (t ownerTable) EachIn(buffer *table.Buffer, yield func(key, value []byte) bool) bool {
	var single [1]Owner
	return t.byAddress.Scan(func(address string, stored *owners) bool {
		rows := stored.list(address, &single)
		for i := range rows {
			if !yield(t.keyIn(buffer, &rows[i]), table.EncodeIn(buffer, &rows[i], (*Owner).code)) {
				return false
			}
		}
		return true
	})
}

// addressList is an immutable list of the addresses that have rows of one person. Most people have had one address.
type addressList struct {
	address event.Principal
	next    *addressList
}

// without returns a copy of the list that lacks an address.
func (l *addressList) without(address event.Principal) (rest *addressList) {
	for ; l != nil; l = l.next {
		if l.address != address {
			rest = &addressList{l.address, rest}
		}
	}
	return rest
}

func (b *Book) addressesOf(id event.UserID) *addressList {
	_, list := b.byID.Find(string(id))
	return list
}

func (b *Book) index(o *Owner) {
	b.byID.Set(string(o.ID), addressList{o.Address, b.addressesOf(o.ID).without(o.Address)})
}

func (b *Book) put(save table.Saver, o Owner) {
	b.rows.replace(o.Address, o.Until, o)
	b.index(&o)
	if save != nil {
		save.Set(b.rows.key(&o), table.Encode(new(o), (*Owner).code))
	}
}

func (b *Book) drop(save table.Saver, o *Owner) {
	if b.rows.replace(o.Address, o.Until) && save != nil {
		save.Delete(b.rows.key(o))
	}
	if slices.ContainsFunc(b.rows.of(o.Address, new([1]Owner)), func(other Owner) bool { return other.ID == o.ID }) {
		return
	}
	if rest := b.addressesOf(o.ID).without(o.Address); rest != nil {
		b.byID.Set(string(o.ID), *rest)
	} else {
		b.byID.Delete(string(o.ID))
	}
}
