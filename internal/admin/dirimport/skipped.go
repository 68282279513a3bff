package dirimport

import (
	"slices"
	"strings"
)

// Reason says why an entry, or a member of a group, is skipped. It is a phrase for a report.
type Reason string

// Reasons for skipping an entry. A member that names such an entry is skipped for the same reason.
const (
	Machine        Reason = "a machine"
	Contact        Reason = "a contact of an address book"
	Filtered       Reason = "a person whom the filter leaves out"
	DomainRoot     Reason = "the top of the tree"
	EmptyContainer Reason = "a container without accounts and groups"
	ForeignMember  Reason = "a placeholder for a member from another domain, or for a built-in identity"
	ClassesHidden  Reason = "an entry whose objectClass is missing or hidden"
	// Unreadable is ClassesHidden among the entries of a server, where every entry has a class.
	Unreadable Reason = "an entry that the bind account may not read (usual for some system objects of Active " +
		"Directory; grant read access only if people or groups are missing)"
	// OtherClass is followed by the entry's object class in brackets.
	OtherClass Reason = "neither an account nor a group nor a unit"
)

// Reasons that only members of groups have.
const (
	UnitMember     Reason = "a unit, which cannot be a member"
	OutsideBase    Reason = "not below the base"
	OtherDomain    Reason = "in a child domain, which is a directory of its own"
	NotFound       Reason = "below the base, but deleted or hidden from the bind account"
	NotRead        Reason = "below the base, but deleted, hidden from the bind account, or of a class that was not read"
	AmbiguousLogin Reason = "a memberUid that several people share; they join only denied groups and barrier sides"
	UnknownLogin   Reason = "a memberUid that no account below the base has as its uid"
	LoginCase      Reason = "a memberUid that differs from a uid in case; it counts only in denied groups and " +
		"sides of information barriers"
	MembersHidden  Reason = "the bind account may not read the members of the group"
	BadGroupNumber Reason = "a gidNumber that is no number"
	BadMemberURL   Reason = "a memberURL that cannot be evaluated"
)

// NoAddressIn returns the reason for skipping an account that has no address in these attributes (Options.AddressFrom).
func NoAddressIn(attributes []string) Reason {
	o := Options{AddressFrom: attributes}
	return Reason(NoAddress + " in " + strings.Join(o.addressFrom(), ", "))
}

// mayHidePeople reports whether a member that is skipped for this reason could be somebody with an account, or could
// contain such a person.
func (r Reason) mayHidePeople() bool {
	harmless := []Reason{Machine, Contact, Filtered, DomainRoot, EmptyContainer, UnitMember}
	return !slices.Contains(harmless, r)
}

// mayBeUnit reports whether an entry that is skipped for this reason is a unit after all if it contains people.
func (r Reason) mayBeUnit() bool {
	return r == ClassesHidden || strings.HasPrefix(string(r), string(OtherClass))
}

// Tally counts what is skipped for one reason.
type Tally struct {
	Reason  Reason
	Count   int
	Example string // the first one
}

// Tallies has one Tally for each reason, in the order in which the reasons first occurred.
type Tallies []Tally

// maxReasons limits Tallies, because OtherClass has as many forms as the directory has classes.
const maxReasons = 50

// Add counts one more for a reason.
func (t *Tallies) Add(reason Reason, example string) {
	at := t.index(reason)
	if at < 0 && len(*t) >= maxReasons && strings.HasPrefix(string(reason), string(OtherClass)) {
		reason = OtherClass
		at = t.index(reason)
	}
	if at < 0 {
		at = len(*t)
		*t = append(*t, Tally{Reason: reason, Example: example})
	}
	(*t)[at].Count++
}

func (t *Tallies) index(reason Reason) int {
	return slices.IndexFunc(*t, func(tally Tally) bool { return tally.Reason == reason })
}

// Total returns the sum of the counts.
func (t Tallies) Total() int {
	total := 0
	for _, tally := range t {
		total += tally.Count
	}
	return total
}

// SkippedMember is a value of member, uniqueMember, memberUid or memberURL that names no account or group.
type SkippedMember struct {
	Value  string // as the group has it; for MembersHidden, the name of the attribute
	Reason Reason
}

// Unresolved reports whether people may be missing from the group because of this member. That is not so for a
// machine, a contact, or a person whom the filter leaves out.
func (m SkippedMember) Unresolved() bool { return m.Reason.mayHidePeople() }
