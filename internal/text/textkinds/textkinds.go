// Package textkinds declares what happens to each kind of text that people type: who may see it, and whether it is
// searched, exported, held and erased. The compliance search, exports and erasure follow the table in table.go, and the
// manual's table is generated from it.
package textkinds

import (
	"slices"

	"parley/log/event"
)

// Kind is a kind of text.
type Kind struct {
	Name   string // for people, in the plural
	Fields Fields
	// When, unless nil, says in which events the fields have this kind. Another kind must cover the other events.
	When func(event.Event) bool

	Owner    Owner
	SeenBy   Audience
	Searched Search
	// Exported follows from what its events reveal (event.KindTraits.Reveals), unless the row says NotExported.
	Exported Export
	// InCulled says that an export by terms or with withheld messages has the text, because it is a name or a part of a
	// produced message. All other texts could quote a message that the export lacks.
	InCulled bool

	Held    bool // legal holds and minimum retention delay its erasure
	Erased  Erasure
	Command string // another command that erases it, for the manual
	Stays   string // why `user erase` keeps it; empty with WithPerson
}

// Fields says where texts are stored. Each kind of event has paths such as "Info.Topic", separated by blanks. A path
// can lead through lists and pointers. If it ends at a struct, it means all plain strings in that struct.
type Fields map[event.Kind]string

// Owner says whose text it is.
type Owner uint8

// The owners.
const (
	Author       Owner = iota + 1 // who wrote it
	Account                       // whose account it describes
	Organisation                  // an administrator wrote it as a part of their duties
)

// Audience says who may see a text. Auditors may also see all texts, except those for UninvolvedOfficers.
type Audience uint8

// The audiences.
const (
	RoomReaders        Audience = iota + 1
	Colleagues                  // all users, within information barriers
	OwnerOnly                   // no other user
	Administrators              // whose role lets them read the object
	Auditors                    // only those who may read the audit log
	Supervisors                 // who may read content policies, and the reviewers of the item
	UninvolvedOfficers          // only in the review queue
)

// Search says which searches find a text.
type Search uint8

// The searches.
const (
	NotSearched Search = iota + 1
	AsMessage          // every compliance search, as a part of a message
	AsOtherText        // the compliance search of all texts
)

// Export says whether an eDiscovery export contains a text, if it selects the event and has a format with all events.
// Proofs disclose whole events, so all texts of an event need the same value.
type Export uint8

// The rules for exports.
const (
	Always      Export = iota + 1
	WithMatches        // only if the export includes policy matches, because the text can reveal supervision or a hold
	NotExported        // nor does a feed get it
)

// Erasure is a set of the occasions on which a text is erased.
type Erasure uint8

// The occasions.
const (
	Never       Erasure = 1 << iota
	WithMessage         // the message that it belongs to or quotes is removed, or `message rm` selects it
	ByRetention         // the maximum retention of its room has passed
	WithRoom            // its room is removed
	WithPerson          // `user erase`
)

// Has reports whether the set has one of some occasions.
func (e Erasure) Has(some Erasure) bool { return e&some != 0 }

// All returns the table. Callers must not change the kinds.
func All() []*Kind { return slices.Clone(table) }

// In returns the kinds of text that the events of a kind can have.
func In(stored event.Kind) []*Kind {
	return slices.DeleteFunc(All(), func(k *Kind) bool { return k.Fields[stored] == "" })
}

// Events returns the kinds of events that can have a text whose kind meets a condition, ascending.
func Events(condition func(*Kind) bool) []event.Kind {
	lacksIt := func(stored event.Kind) bool { return !slices.ContainsFunc(In(stored), condition) }
	return slices.DeleteFunc(event.Kinds(), lacksIt)
}

// exportOf returns the rule for the texts of some events.
func exportOf(fields Fields) Export {
	optional := event.KindsRevealing(event.RevealsHolds | event.RevealsSupervision)
	for stored := range fields {
		if !slices.Contains(optional, stored) {
			return Always
		}
	}
	return WithMatches
}
