package personal

import (
	"encoding/binary"
	"maps"
	"slices"
	"strings"

	"parley/log/event"
	"parley/log/wire"
)

// DefaultGroup is the id of the group that every contact list has.
const DefaultGroup = 1

// defaultGroupName is the name that clients replace with their own word for other contacts.
const defaultGroupName = "~"

// ContactList is the contact list of one user. It cannot be changed, and equal lists are ==. The zero value is the list
// of a new account. Entries are packed into two strings, so a contact takes little more than its address before the @.
type ContactList struct {
	changes  uint64
	groups   string // for each: id, name, external URI; empty: only the default group
	contacts string // for each: address, name, external URI, groups and flag; see packContacts
}

func (l *ContactList) code(c *wire.Coder) {
	groups, contacts := []byte(l.groups), []byte(l.contacts)
	wire.Uint(c, 1, &l.changes)
	c.Bytes(2, &groups)
	c.Bytes(3, &contacts)
	if c.Reading() {
		l.groups, l.contacts = string(groups), string(contacts)
	}
}

// Version starts at 1 and grows by one with each change.
func (l ContactList) Version() uint64 { return l.changes + 1 }

// SameEntries reports whether two lists differ at most in their versions.
func (l ContactList) SameEntries(other ContactList) bool {
	return l.groups == other.groups && l.contacts == other.contacts
}

// Groups returns the groups by id. The first is the default group.
func (l ContactList) Groups() []event.ContactGroup {
	if l.groups == "" {
		return []event.ContactGroup{{ID: DefaultGroup, Name: defaultGroupName}}
	}
	var all []event.ContactGroup
	for r := reader(l.groups); r != ""; {
		all = append(all, event.ContactGroup{ID: r.number(), Name: r.text(), ExternalURI: r.text()})
	}
	return all
}

// Contacts returns the contacts by address. Each is in a group.
func (l ContactList) Contacts() []event.Contact {
	var all []event.Contact
	domain := ""
	for r := reader(l.contacts); r != ""; {
		name, ownDomain, found := strings.Cut(r.text(), "@")
		if found {
			domain = ownDomain
		}
		c := event.Contact{Address: event.Principal("sip:" + name + "@" + domain), Name: r.text()}
		c.ExternalURI = r.text()
		bits := r.number()
		c.Unsubscribed = bits&1 != 0
		for id := uint64(1); bits>>id != 0; id++ {
			if bits>>id&1 != 0 {
				c.Groups = append(c.Groups, id)
			}
		}
		all = append(all, c)
	}
	return all
}

// After returns the list after a change. A contact whose groups do not exist is in the default group.
func (l ContactList) After(change *event.ContactChange) ContactList {
	next := ContactList{changes: l.changes + 1}
	if change.Clear {
		l = ContactList{}
	}
	groups := map[uint64]event.ContactGroup{}
	for _, g := range l.Groups() {
		if g.ID == DefaultGroup || !slices.Contains(change.RemovedGroups, g.ID) {
			groups[g.ID] = g
		}
	}
	for _, g := range change.Groups {
		groups[g.ID] = g
	}
	contacts := map[event.Principal]event.Contact{}
	for _, c := range l.Contacts() {
		if !slices.Contains(change.Removed, c.Address) {
			contacts[c.Address] = c
		}
	}
	for _, c := range change.Contacts {
		contacts[c.Address] = c
	}
	next.groups, next.contacts = packGroups(groups), packContacts(contacts, groups)
	return next
}

func packGroups(groups map[uint64]event.ContactGroup) string {
	if len(groups) == 1 && groups[DefaultGroup] == (event.ContactGroup{ID: DefaultGroup, Name: defaultGroupName}) {
		return ""
	}
	var b []byte
	for _, id := range slices.Sorted(maps.Keys(groups)) {
		b = appendTexts(binary.AppendUvarint(b, id), groups[id].Name, groups[id].ExternalURI)
	}
	return string(b)
}

// packContacts leaves out a domain that the contact before has too. Bit 0 of the last number is Unsubscribed, and each
// other bit a group.
func packContacts(contacts map[event.Principal]event.Contact, groups map[uint64]event.ContactGroup) string {
	var b []byte
	lastDomain := ""
	for _, key := range slices.Sorted(maps.Keys(contacts)) {
		c, address := contacts[key], key.Address()
		name, domain, _ := strings.Cut(address, "@")
		if domain == lastDomain {
			address = name
		}
		lastDomain = domain
		var bits uint64
		for _, id := range c.Groups {
			if _, exists := groups[id]; exists {
				bits |= 1 << id
			}
		}
		if bits == 0 {
			bits = 1 << DefaultGroup
		}
		if c.Unsubscribed {
			bits |= 1
		}
		b = binary.AppendUvarint(appendTexts(b, address, c.Name, c.ExternalURI), bits)
	}
	return string(b)
}

func appendTexts(b []byte, texts ...string) []byte {
	for _, text := range texts {
		b = append(binary.AppendUvarint(b, uint64(len(text))), text...)
	}
	return b
}

// reader is the rest of a packed string. It ends early if the string is damaged.
type reader string

func (r *reader) number() uint64 {
	n, size := binary.Uvarint([]byte((*r)[:min(len(*r), binary.MaxVarintLen64)]))
	if size <= 0 {
		*r = ""
		return 0
	}
	*r = (*r)[size:]
	return n
}

func (r *reader) text() string {
	size := r.number()
	size = min(size, uint64(len(*r)))
	text := (*r)[:size]
	*r = (*r)[size:]
	return string(text)
}
