// Package effect describes as data what a change does to evidence, safeguards and access. Four-eyes approval, the rule
// for fresh sign-ins and the reports on information barriers all judge this one description.
//
// Of finds the indirect access that a single event gives, and works without the room state, as an offline verifier
// must. Package projections/chat adds the effects that only the state shows.
package effect

import (
	"crypto/sha256"
	"fmt"

	"parley/log/event"
)

// Effect is one thing that a change does. The zero value means that it does nothing of interest.
type Effect struct {
	Kind   Kind
	Object Object

	// People are the accounts that it opens, or whose messages it concerns, ascending. Empty: no particular people.
	People []event.Principal
	// Named are the accounts, groups, units and domains whose people have a personal interest in it, and so cannot
	// approve it. It is empty if the effect concerns the whole pool.
	Named []event.Principal
	// Rooms and Categories are what a feed delivers (all rooms if both are empty), or where a room moves.
	Rooms      []event.RoomID
	Categories []event.CategoryID
	// Details are the other values that tell it from a similar effect, such as a number of days. They are never prose.
	Details []string

	// Of an effect on one account.
	Own        bool            // it is the account of whoever makes the change
	Roles      []string        // its administrative roles; Of leaves them to its caller
	NewAddress event.Principal // after a rename

	// What is for display only, in words that follow "to", such as: release legal hold "Matter 14".
	What string
}

// Object is what an effect changes. It is zero for a setting of the pool.
type Object struct {
	Type ObjectType
	Key  string // its id, or its name if it has no id
}

// ObjectType is a type of objects. Fingerprints contain the values, so they must not change.
type ObjectType string

// The types of objects.
const (
	Account       ObjectType = "account"
	Barrier       ObjectType = "barrier"
	Category      ObjectType = "category"
	ContentPolicy ObjectType = "content_policy"
	Directory     ObjectType = "directory"
	Feed          ObjectType = "feed"
	Group         ObjectType = "group"
	Hold          ObjectType = "hold"
	Room          ObjectType = "room"
	Supervision   ObjectType = "supervision"
)

// On returns an effect on an object. Each detail is a name, a number, a boolean, or a list of these.
func On[K ~string](kind Kind, objectType ObjectType, key K, details ...any) Effect {
	e := Effect{Kind: kind, Object: Object{Type: objectType, Key: string(key)}}
	for _, detail := range details {
		e.Details = append(e.Details, fmt.Sprint(detail))
	}
	return e
}

// OnPool returns an effect on a setting of the pool.
func OnPool(kind Kind, details ...any) Effect { return On(kind, "", "", details...) }

// OnAccount returns an effect that somebody's change has on one account.
func OnAccount(kind Kind, by, account event.Principal, details ...any) Effect {
	e := On(kind, Account, account, details...)
	e.People = []event.Principal{account}
	e.Named = e.People
	e.Own = account == by
	return e
}

// Described returns the effect with its words.
func (e Effect) Described(format string, args ...any) Effect {
	e.What = fmt.Sprintf(format, args...)
	return e
}

// Fingerprint returns what a request for approval stores of an effect. It does not depend on the wording.
func (e Effect) Fingerprint() event.EffectFingerprint {
	data := fmt.Appendf(nil, "%q %q %q %q %q %q %q %q %q",
		e.Kind, e.Object.Type, e.Object.Key, e.People, e.Rooms, e.Categories, e.Details, e.Roles, e.NewAddress)
	sum := sha256.Sum256(data)
	return event.EffectFingerprint{Kind: string(e.Kind), SHA256: sum[:]}
}
