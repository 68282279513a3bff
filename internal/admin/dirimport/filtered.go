package dirimport

import (
	"cmp"

	"parley/log/event"
)

// noteFiltered keeps what identifies a person whom the filter leaves out, and whether the entry says that the person
// is disabled. A pool may have an account for that person all the same: from before the filter, from another
// directory, or made by hand.
func (l *Listing) noteFiltered(o *Object, e *entry) {
	o.ID, _ = lastingID(e) // without one, only the addresses identify the person
	if t, err := parseGeneralized(e.first("modifytimestamp")); err == nil {
		o.Changed = event.Time(t.UnixNano())
	}
	o.Addresses, _ = e.addresses(l.o.addressFrom())
	o.Address = cmp.Or(o.Addresses...)
	isEnabled, _, err := e.enabled(l.o.now())
	o.Off = !isEnabled && err == nil // many filters leave out disabled people
	if key, ok := e.primaryGroup(); ok {
		l.primary[key] = append(l.primary[key], o)
	}
	l.Filtered = append(l.Filtered, o)
}
