// Package omission decides what an eDiscovery export leaves out so that it reveals only its subject. It follows
// event.KindTraits.Reveals.
package omission

import (
	"maps"
	"slices"

	"parley/log/event"
)

// Scope is what the omissions of an export depend on.
type Scope struct {
	SelectedOnly      bool
	WithoutMatches    bool
	WithholdsRooms    bool
	WithholdsMessages bool // it lists or withholds single messages
	FollowsPeople     bool // it selects what people did, in whichever room
}

// concealed returns what the kinds of events that the export leaves out can reveal.
func (s Scope) concealed() (all event.Revelation) {
	if s.WithholdsRooms || s.WithholdsMessages {
		all |= event.RevealsAnyRoom
	}
	if s.WithoutMatches {
		all |= event.RevealsHolds | event.RevealsSupervision
	}
	if s.FollowsPeople && s.isForOutsiders() {
		all |= event.RevealsClosedRoom
	}
	return all
}

func (s Scope) isForOutsiders() bool { return s.SelectedOnly || s.WithoutMatches }

// Omission is what an export leaves out, beyond the kinds of WithMatchesOnly and WithAllRoomsOnly. It remembers what it
// has left out. The nil Omission leaves out nothing.
type Omission struct {
	kinds       []event.Kind
	sealsPurges bool

	hasOmitted bool
	sealed     map[event.Offset]bool
}

// For returns the omission of an export.
func For(s Scope) *Omission {
	isLeftOutAnyway := func(k event.Kind) bool {
		return s.WithoutMatches && WithMatchesOnly(k) || s.WithholdsRooms && WithAllRoomsOnly(k)
	}
	kinds := slices.DeleteFunc(event.KindsRevealing(s.concealed()), isLeftOutAnyway)
	if s.SelectedOnly && s.WithholdsMessages { // they would be sealed, but their stored bytes have the files' sizes
		kinds = slices.Insert(kinds, 0, event.KindFileUploaded)
	}
	return &Omission{kinds: kinds, sealsPurges: s.isForOutsiders(), sealed: map[event.Offset]bool{}}
}

// Omits reports whether the export leaves out an event that it would select otherwise.
func (o *Omission) Omits(e *event.Envelope) bool {
	if o == nil || !slices.Contains(o.kinds, e.Kind()) {
		return false
	}
	o.hasOmitted = true
	return true
}

// Seal removes from a selected purge which legal holds kept whose messages, and reports whether it has done so. Without
// a salt, these names are in the stored bytes, which every proof needs.
func (o *Omission) Seal(e *event.Envelope) bool {
	purge, isPurge := e.Event.(*event.MessagesPurged)
	isHold := func(k event.Keep) bool { return k.Days == 0 }
	if o == nil || !isPurge || !o.sealsPurges || !e.Salted || !slices.ContainsFunc(purge.Keeps, isHold) {
		return false
	}
	sealed := *purge
	sealed.Keeps = nil
	e.Event, o.sealed[e.Offset] = &sealed, true
	return true
}

// HasSealed reports whether Seal has changed an event, whose label the proof must then lack.
func (o *Omission) HasSealed(offset event.Offset) bool { return o != nil && o.sealed[offset] }

// Result returns the fields of proof.json. Both are empty if the export is the same as without the omission. Otherwise
// kinds has every kind that would be left out, so that it does not say which of them occurred.
func (o *Omission) Result() (kinds []string, sealedPurges []event.Offset) {
	if o == nil {
		return nil, nil
	}
	if o.hasOmitted {
		for _, k := range o.kinds {
			kinds = append(kinds, k.String())
		}
	}
	return kinds, slices.Sorted(maps.Keys(o.sealed))
}

// HasOnlyQuery reports whether an event is a removal whose body only says how its messages were found. That can name
// people who wrote none of them.
func HasOnlyQuery(e *event.Envelope) bool {
	removal, ok := e.Event.(*event.MessagesRemoved)
	return ok && e.Salted && !removal.Replaced
}
