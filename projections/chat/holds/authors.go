package holds

import (
	"cmp"
	"slices"
	"sync"

	"parley/log/event"
	"parley/projections/chat/people"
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

// People returns under which addresses the authors of the hold have written, and when.
func (h *Hold) People(b *people.Book) event.Tenures {
	var out event.Tenures
	for _, author := range h.Info.Authors {
		ids, open := h.meant(b, author)
		all := b.Tenures(ids...)
		if out = append(out, all...); open || len(all) == 0 { // an empty list would stand for everybody
			out = append(out, event.Tenure{Address: author})
		}
	}
	return people.Join(out)
}

// found has the People of the active holds. A pass of the retention needs them for each room, so they are worked out once, by the
// first copy of the state that is asked.
type found struct {
	once   sync.Once
	always map[string][]event.Principal
	timed  map[string]event.Tenures
}

// PeopleChanged must be called when the book that KeepsOf gets may have changed.
func (h *Holds) PeopleChanged() { h.found = new(found) }

// KeepsOf is Keeps for people instead of addresses. An address that was an author's only for a time has an entry of its own.
func (h *Holds) KeepsOf(b *people.Book, room event.RoomID, category event.CategoryID) (out []event.Keep) {
	all, f := h.Keeps(room, category), h.found
	if len(all) == 0 {
		return nil
	}
	f.once.Do(func() { f.fill(h, b) })
	for _, k := range all {
		if len(k.Authors) == 0 || len(f.always[k.Hold]) > 0 {
			k.Authors = f.always[k.Hold]
			out = append(out, k)
		}
		for _, t := range f.timed[k.Hold] {
			part := k
			part.Authors, part.From, part.To = []event.Principal{t.Address}, max(k.From, t.From), min(cmp.Or(k.To, t.To), cmp.Or(t.To, k.To))
			if part.To == 0 || part.From <= part.To {
				out = append(out, part)
			}
		}
	}
	return out
}

func (f *found) fill(h *Holds, b *people.Book) {
	f.always, f.timed = map[string][]event.Principal{}, map[string]event.Tenures{}
	h.rows.Scan(func(r *Hold) bool {
		if r.Released {
			return true
		}
		for _, t := range r.People(b) {
			if t.Always() {
				f.always[r.Name] = append(f.always[r.Name], t.Address)
			} else {
				f.timed[r.Name] = append(f.timed[r.Name], t)
			}
		}
		return true
	})
}
