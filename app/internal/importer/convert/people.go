package convert

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
)

// A source only says what it knows of its people. Who they are in the pool is for the import to find
// (docs/administer/imports.md, Who is who).

// User adds somebody who has the address in the source. One who is disabled and has no id gets no account. Of several with
// one address the first that is enabled counts.
func (w *Writer) User(v exportformat.User) {
	if first, has := w.users[v.User]; !has || v.Enabled && !first.Enabled {
		for _, text := range []*string{&v.DisplayName, &v.Email, &v.Name, &v.GivenName, &v.Surname, &v.Company} {
			*text = w.fit(*text, chat.MaxNameBytes, inBytes, string(v.User))
		}
		w.users[v.User] = v
	}
}

// FormerAddress adds somebody who has left. Without a time, all messages of the address are theirs. If it has none, there is no row.
func (w *Writer) FormerAddress(v exportformat.FormerAddress) {
	v.DisplayName = w.fit(v.DisplayName, chat.MaxNameBytes, inBytes, string(v.User))
	w.former = append(w.former, v)
}

// Status says that somebody is a guest or deactivated in the source, so that the import can warn of too much access.
func (w *Writer) Status(v exportformat.Status) { w.statuses = append(w.statuses, v) }

// Wrote reports whether an address has written or reacted to one of the messages so far, or was a former member of
// its room.
func (w *Writer) Wrote(address event.Principal) bool { return w.wrote[address] != nil }

// period has the times of the first and the last message of an address, and of the last that it has written or reacted to.
type period struct{ first, last, until time.Time }

func (w *Writer) acted(m *exportformat.Message, at time.Time) {
	extend := func(by event.Principal) *period {
		p := w.wrote[by]
		if p == nil {
			p = new(period)
			w.wrote[by] = p
		}
		if at.After(p.until) {
			p.until = at
		}
		return p
	}
	p := extend(m.Author)
	if p.first.IsZero() || at.Before(p.first) {
		p.first = at
	}
	if at.After(p.last) {
		p.last = at
	}
	for _, r := range m.Reactions {
		for _, by := range r.By {
			extend(by)
		}
	}
	former := w.rooms[m.Room].FormerMembers
	for i := range former {
		if former[i].At == "" {
			former[i].At = Time(at)
			extend(former[i].User)
		}
	}
}

func (w *Writer) writePeople(out *exportformat.Writer) error {
	for _, address := range slices.Sorted(maps.Keys(w.users)) {
		v := w.users[address]
		if p := w.wrote[address]; p != nil && !p.first.IsZero() {
			v.FirstPosted, v.LastPosted = Time(p.first), Time(p.last)
		}
		if err := out.Put(&v); err != nil {
			return err
		}
	}
	slices.SortStableFunc(w.former, func(a, b exportformat.FormerAddress) int { return cmp.Compare(a.User, b.User) })
	for _, v := range w.former {
		if p := w.wrote[v.User]; p != nil {
			v.Until = min(cmp.Or(v.Until, Time(p.until)), Time(p.until)) // these texts sort as the times do
			if err := out.Put(&v); err != nil {
				return err
			}
		}
	}
	return nil
}
