package contacts

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"reflect"
	"strconv"
	"strings"

	"parley/log/event"
	"parley/projections/chat"
)

// List returns the document with a whole list. Its addresses have no scheme.
func List(list chat.ContactList) []byte {
	var b bytes.Buffer
	fmt.Fprintf(&b, `<contactList deltaNum="%d">`, list.Version())
	for _, g := range list.Groups() {
		writeGroup(&b, "group", g)
	}
	for _, c := range list.Contacts() {
		writeContact(&b, "contact", c.Address.Address(), c)
	}
	b.WriteString(`</contactList>`)
	return b.Bytes()
}

// Delta returns the document that turns one list into a later one. Its addresses have the scheme.
func Delta(before, after chat.ContactList) []byte {
	var b bytes.Buffer
	fmt.Fprintf(&b, `<contactDelta deltaNum="%d" prevDeltaNum="%d">`, after.Version(), before.Version())
	newGroups, changedGroups, oldGroups := compare(before.Groups(), after.Groups(),
		func(g event.ContactGroup) uint64 { return g.ID })
	added, changed, removed := compare(before.Contacts(), after.Contacts(),
		func(c event.Contact) event.Principal { return c.Address })
	for _, g := range newGroups {
		writeGroup(&b, "addedGroup", g)
	}
	for _, g := range changedGroups {
		writeGroup(&b, "modifiedGroup", g)
	}
	for _, c := range added {
		writeContact(&b, "addedContact", string(c.Address), c)
	}
	for _, c := range changed {
		writeContact(&b, "modifiedContact", string(c.Address), c)
	}
	for _, g := range oldGroups {
		writeElement(&b, "deletedGroup", "id", strconv.FormatUint(g.ID, 10))
	}
	for _, c := range removed {
		writeElement(&b, "deletedContact", "uri", string(c.Address))
	}
	b.WriteString(`</contactDelta>`)
	return b.Bytes()
}

func compare[T any, K comparable](before, after []T, key func(T) K) (added, changed, removed []T) {
	left := make(map[K]T, len(before))
	for _, entry := range before {
		left[key(entry)] = entry
	}
	for _, entry := range after {
		if old, existed := left[key(entry)]; !existed {
			added = append(added, entry)
		} else if !reflect.DeepEqual(old, entry) {
			changed = append(changed, entry)
		}
		delete(left, key(entry))
	}
	for _, entry := range before {
		if _, gone := left[key(entry)]; gone {
			removed = append(removed, entry)
		}
	}
	return added, changed, removed
}

func writeGroup(b *bytes.Buffer, element string, g event.ContactGroup) {
	writeElement(b, element, "id", strconv.FormatUint(g.ID, 10), "name", g.Name, "externalURI", g.ExternalURI)
}

func writeContact(b *bytes.Buffer, element, uri string, c event.Contact) {
	groups := make([]string, len(c.Groups))
	for i, id := range c.Groups {
		groups[i] = strconv.FormatUint(id, 10)
	}
	writeElement(b, element, "uri", uri, "name", c.Name, "groups", strings.Join(groups, " "),
		"subscribed", strconv.FormatBool(!c.Unsubscribed), "externalURI", c.ExternalURI)
}

// writeElement writes an empty element. attributes has names and values in turn.
func writeElement(b *bytes.Buffer, name string, attributes ...string) {
	b.WriteString("<" + name)
	for i := 0; i < len(attributes); i += 2 {
		b.WriteString(" " + attributes[i] + `="`)
		_ = xml.EscapeText(b, []byte(attributes[i+1])) // writing to a buffer cannot fail
		b.WriteByte('"')
	}
	b.WriteString("/>")
}
