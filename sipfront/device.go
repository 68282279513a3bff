package sipfront

import (
	"bytes"
	"slices"
	"strings"

	"parley/projections/chat/passwords"
	"parley/sipfront/flow"
)

// mark is what a request says about the device that sent it. Anybody can write these values, so they only select
// the client whose proof is asked for. They are kept before any proof, so long ones are shortened.
type mark struct {
	epid, instance, contact string
	tag, callID             string // tag: of From
	way                     uint64 // see flow.Message.Way
}

func markOf(m *flow.Message) mark {
	from, contact := m.Get(flow.From), m.Get(flow.Contact)
	k := mark{
		epid:     passwords.Shorten(strings.ToLower(string(flow.Param(from, "epid")))),
		instance: passwords.Shorten(strings.ToLower(string(flow.Param(contact, "+sip.instance")))),
		tag:      passwords.Shorten(string(flow.Param(from, "tag"))),
		callID:   passwords.Shorten(string(m.Get(flow.CallID))),
		way:      m.Way(),
	}
	if !bytes.Equal(contact, []byte("*")) {
		k.contact = passwords.Shorten(string(flow.Addr(contact)))
	}
	return k
}

// Degrees of likeness.
const (
	otherDevice = iota
	sameUser
	sameWay
	sameTag
	sameName
	sameKeys
)

// likeness says how sure it is that a request of the client's user is from the client's device. Ordinary clients name
// their device only when they register.
func (c *client) likeness(m *flow.Message, k *mark) int {
	own := &c.mark
	switch {
	case c.signin.Holds(m):
		return sameKeys
	case k.epid != "" && k.epid != own.epid:
		return otherDevice
	case c.signer() != nil, c.in == nil && (c.signin.Asked() || k.epid != "" && c.shared()):
		// Two programs on one computer have one epid, but handshakes and keys of their own. So has each connection to a proxy.
		if k.epid == own.epid && (k.way == own.way || k.callID == own.callID) {
			return sameName
		}
		return otherDevice
	case k.epid != "":
		return sameName
	case k.instance != "" && own.instance != "":
		if k.instance == own.instance {
			return sameName
		}
		return otherDevice
	case k.callID == own.callID, k.contact != "" && k.contact == own.contact,
		slices.ContainsFunc(c.contacts, func(b contact) bool { return passwords.Shorten(b.uri) == k.contact }):
		return sameName
	case m.Is("REGISTER") && k.contact != "" && (len(c.contacts) > 0 || c.in == nil && own.contact != ""):
		return otherDevice
	case m.Is("MESSAGE") && m.Proxied() && k.contact != "" && own.contact != "" && k.way != own.way: // as this one, it would not hear its room
		return otherDevice
	case own.epid != "":
		return sameUser
	case k.tag == own.tag:
		return sameTag
	case k.way == own.way:
		return sameWay
	}
	return sameUser
}
