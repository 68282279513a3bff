package ldaptest

import (
	"crypto/rand"
	"slices"
	"strings"
)

// Base is the domain of the server.
const Base = "DC=contoso,DC=test"

// Add adds an entry with a new objectGUID, and with attributes and values in turns.
func (c *Content) Add(name string, values ...string) *Entry {
	id := make([]byte, 16)
	_, _ = rand.Read(id) // it never fails
	e := &Entry{name, map[string][]string{"objectGUID": {string(id)}}}
	for i := 0; i < len(values); i += 2 {
		e.Values[values[i]] = append(e.Values[values[i]], values[i+1])
	}
	c.Entries = append(c.Entries, e)
	return e
}

// Unit adds a unit in another, or in Base.
func (c *Content) Unit(name, in string) *Entry {
	return c.Add("OU="+name+","+in, "objectClass", "top", "objectClass", "organizationalUnit")
}

// User adds an enabled account with the address NAME@contoso.test.
func (c *Content) User(name, in string, more ...string) *Entry {
	return c.Add("CN="+name+","+in, append(more, "objectClass", "top", "objectClass", "person", "objectClass", "organizationalPerson", "objectClass", "user",
		"displayName", name, "userAccountControl", "512", "msRTCSIP-PrimaryUserAddress", "sip:"+name+"@contoso.test")...)
}

// Group adds a group.
func (c *Content) Group(name, in string, members ...*Entry) *Entry {
	g := c.Add("CN="+name+","+in, "objectClass", "top", "objectClass", "group")
	g.Join(members...)
	return g
}

// Set replaces the values of an attribute.
func (e *Entry) Set(attribute string, values ...string) { e.Values[attribute] = values }

// Join adds members to a group.
func (e *Entry) Join(members ...*Entry) {
	for _, m := range members {
		e.Values["member"] = append(e.Values["member"], m.DN)
	}
}

// Leave removes a member from a group.
func (e *Entry) Leave(member *Entry) {
	e.Values["member"] = slices.DeleteFunc(e.Values["member"], func(name string) bool { return name == member.DN })
}

// Entry returns an entry by its whole name, or by the value that its name begins with; nil if there is none.
func (c *Content) Entry(name string) *Entry {
	for _, e := range c.Entries {
		if _, rest, _ := strings.Cut(e.DN, "="); e.DN == name || name != "" && len(rest) > len(name) && rest[len(name)] == ',' && strings.HasPrefix(rest, name) {
			return e
		}
	}
	return nil
}

// Move gives an entry another name, also in those below it and in groups.
func (c *Content) Move(e *Entry, to string) {
	from := e.DN
	move := func(name *string) {
		if start, ok := strings.CutSuffix(*name, from); ok {
			*name = start + to
		}
	}
	for _, other := range c.Entries {
		move(&other.DN)
		for i := range other.Values["member"] {
			move(&other.Values["member"][i])
		}
	}
}

// Delete removes an entry, also from groups.
func (c *Content) Delete(e *Entry) {
	c.Entries = slices.DeleteFunc(c.Entries, func(other *Entry) bool { return other == e })
	for _, other := range c.Entries {
		other.Leave(e)
	}
}
