package holds

import (
	"cmp"
	"slices"

	"parley/log/event"
	"parley/projections/internal/people"
)

// meant returns the people whom an author of the hold stands for. An address that the pool did not know then stands for its
// owners in imported history, and for the first account that gets it. open says that there has been no such account yet.
func (h *Hold) meant(b *people.Book, author event.Principal) (ids []event.UserID, open bool) {
	at, owners := cmp.Or(h.Info.AsOf, h.At), b.Owners(author)
	known := slices.ContainsFunc(owners, func(o people.Owner) bool { return cmp.Or(o.Since, o.Imported) <= at })
	if known && h.Info.AsOf != 0 || author.Parked() {
		ids = b.Meant(author, at)
		return ids, len(ids) == 0
	}
	// Before format 0.3 an address stood for all who had it, and the time of a hold's last change was not stored.
	all := h.Info.AsOf == 0 && h.Revision != h.Since
	open = !known
	for _, o := range owners {
		if all || open || o.Since <= at {
			ids, open = append(ids, o.ID), open && o.Since == 0
		}
	}
	return ids, open
}

// Authors returns the addresses that mean the authors of the hold now, ascending.
func (h *Hold) Authors(b *people.Book) (out []event.Principal) {
	for _, author := range h.Info.Authors {
		ids, open := h.meant(b, author)
		if open {
			out = append(out, author)
		}
		for _, id := range ids {
			out = append(out, b.Name(id))
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// People returns under which addresses the custodians of the hold have written, and when. It also lists each group as
// an address under which nobody writes, so that a hold on an empty group does not stand for everybody.
func (h *Hold) People(b *people.Book) event.Tenures {
	out := b.Tenures(h.MemberIDs()...)
	for _, author := range h.Info.Authors {
		ids, open := h.meant(b, author)
		all := b.Tenures(ids...)
		if out = append(out, all...); open || len(all) == 0 { // an empty list would stand for everybody
			out = append(out, event.Tenure{Address: author})
		}
	}
	return people.Join(out)
}

// found is the People of an active hold. It is kept, because a pass of the retention needs it for each room.
type found struct {
	always    []event.Principal
	timed     event.Tenures
	addresses []event.Principal // all on whose owners it depends, ascending
	resolved  bool              // the hold has rooms, and knows the past of all these people
}

// has reports whether an address stood for one of the people at a time.
func (f *found) has(address event.Principal, at event.Time) bool {
	_, always := slices.BinarySearch(f.always, address)
	return always || f.timed.Has(address, at)
}

// HasCustodian reports whether an active hold names the person who had an address at a time.
func (h *Holds) HasCustodian(name string, address event.Principal, at event.Time) bool {
	f, active := h.found.Get(name)
	return active && f.has(address, at)
}

// HasCustodianAmong reports whether an active hold names somebody who had an address during one of some tenures.
func (h *Holds) HasCustodianAmong(name string, tenures event.Tenures) bool {
	f, active := h.found.Get(name)
	return active && slices.ContainsFunc(tenures, f.overlaps)
}

// overlaps reports whether an address stood for one of the people at any time of a tenure.
func (f *found) overlaps(t event.Tenure) bool {
	// Of two periods that overlap, one contains the start of the other.
	startsWithin := func(held event.Tenure) bool { return event.Tenures{t}.Has(held.Address, held.From) }
	return f.has(t.Address, t.From) || slices.ContainsFunc(f.timed, startsWithin)
}

func (h *Holds) find(b *people.Book, r *Hold) {
	all := r.People(b)
	f := &found{addresses: slices.Concat(all.Addresses(), r.Info.Authors)}
	slices.Sort(f.addresses)
	for _, t := range all {
		if t.Always() {
			f.always = append(f.always, t.Address)
		} else {
			f.timed = append(f.timed, t)
		}
	}
	if resolution := h.resolutions.Get(r.Name); resolution != nil {
		f.resolved = len(resolution.Unresolved(all)) == 0
	}
	h.found.Set(r.Name, f)
}

// Link builds what is derived, after the rows and the book are loaded.
func (h *Holds) Link(b *people.Book) {
	h.rows.Scan(func(r *Hold) bool {
		if !r.Released {
			h.find(b, r)
		}
		return true
	})
}

// Follow updates what is derived, after an event has been folded into the holds or the book.
func (h *Holds) Follow(b *people.Book, e *event.Envelope) {
	var about []people.Owner
	switch v := e.Event.(type) {
	case *event.HoldSet:
		h.find(b, h.rows.Get(v.Hold))
	case *event.HoldReleased:
		h.found.Delete(v.Hold)
	case *event.UserCreated:
		about = b.Addresses(b.ID(v.User))
	case *event.UserChanged: // with another id, the person may have more addresses
		about = b.Addresses(b.ID(v.User))
	case *event.UserRenamed:
		about = append(b.Addresses(b.ID(v.To)), people.Owner{Address: v.User})
	case *event.UserRemoved:
		about = []people.Owner{{Address: v.User}}
	case *event.FormerAddressImported:
		about = b.Addresses(v.ID)
	}
	var stale []string
	h.found.Scan(func(name string, f *found) bool {
		if slices.ContainsFunc(about, func(o people.Owner) bool { _, has := slices.BinarySearch(f.addresses, o.Address); return has }) {
			stale = append(stale, name)
		}
		return len(about) > 0
	})
	for _, name := range stale {
		h.find(b, h.rows.Get(name))
	}
}

// KeepsOf is Keeps for people instead of addresses. An address that was an author's only for a time has an entry of its own.
func (h *Holds) KeepsOf(room event.RoomID, category event.CategoryID) (out []event.Keep) {
	for _, k := range h.Keeps(room, category) {
		f, _ := h.found.Get(k.Hold)
		if h.keepsConversation(k.Hold, f, room) {
			k.Authors = nil
			out = append(out, k)
			continue
		}
		out = append(out, h.keepsReceived(k, room)...)
		if len(k.Authors) == 0 || len(f.always) > 0 {
			k.Authors = f.always
			out = append(out, k)
		}
		for _, t := range f.timed {
			part := k
			part.Authors, part.From, part.To = []event.Principal{t.Address}, max(k.From, t.From), min(cmp.Or(k.To, t.To), cmp.Or(t.To, k.To))
			if part.To == 0 || part.From <= part.To {
				out = append(out, part)
			}
		}
	}
	return h.WithMisdated(out...)
}
