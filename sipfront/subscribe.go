package sipfront

import (
	"bytes"
	"slices"
	"strconv"
	"strings"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/flow"
	"parley/sipfront/presence"
)

// The supported event packages.
const (
	eventProvisioning = "vnd-microsoft-provisioning-v2"
	eventSelf         = "vnd-microsoft-roaming-self"
	eventContacts     = "vnd-microsoft-roaming-contacts"
)

// subscribe answers SUBSCRIBE with the document. The document is in the answer for clients that send
// ms-piggyback-first-notify, and otherwise in a following NOTIFY or BENOTIFY. The documents do not change while a
// client is signed in, so there is no further notification until the subscription is refreshed.
func (c *client) subscribe(m *flow.Message) {
	st := c.front.backend.State()
	name := eventName(m.Get(flow.Event))
	switch name {
	case eventProvisioning, eventSelf, eventContacts, "presence", "registration", "presence.wpending", "vnd-microsoft-roaming-ACL":
	default:
		c.refuse(m, 489, "Bad Event", "event", allowEvents)
		return
	}
	user := c.admit(m, st)
	if user == "" {
		return
	}
	if principalOf(m.Get(flow.To)) != user { // users may only read their own documents
		c.refuse(m, 403, "Subscription to Another User", "wrong_to")
		return
	}
	expires := uint64(c.front.cfg.RegisterExpires / time.Second)
	if v := m.Get(flow.Expires); v != nil {
		n, ok := flow.Number(v, 1<<32-1)
		if !ok {
			c.refuse(m, 400, "Malformed Expires", "malformed")
			return
		}
		expires = min(n, expires)
	}
	docType, doc := c.front.document(st, name, user, m.Body)
	if name == "presence" {
		if batch := presence.Batch(m.Body); len(batch) > 0 {
			docType, doc = presence.TypeList, presence.List(user, batch)
		}
	}
	exp := strconv.FormatUint(expires, 10)
	headers := "Expires: " + exp + "\r\nEvent: " + name + "\r\nsubscription-state: active;expires=" + exp + "\r\n"
	headers += c.ownContact(m) + string(m.AppendRecordRoute(nil))
	piggyback := supports(m, "ms-piggyback-first-notify")
	// At the end of a subscription pidgin-sipe stops listening, so it gets no last notification.
	ending := expires == 0 && flow.Param(m.Get(flow.To), "tag") != nil
	if piggyback && (doc == nil || ending) || ending && isSipe(m) {
		c.respond(m, 200, "OK", headers)
		return
	}
	if piggyback {
		c.respondBody(m, 200, "OK", docType, doc, headers, "ms-piggyback-cseq: 1\r\nSupported: ms-benotify\r\nSupported: ms-piggyback-first-notify\r\n")
		return
	}
	sub := c.subscription(m)
	b := flow.AppendStatus(make([]byte, 0, 512), 200, "OK")
	b = append(m.AppendEcho(b, sub.tag), headers...)
	c.answer(flow.AppendBody(b, "", nil))
	sub.seq++
	if n := c.notify(m, name, sub, exp, docType, doc); n != nil {
		c.after(func() { c.send(n) })
	}
}

// subscription is the dialog of a SUBSCRIBE. All its notifications have our tag and increasing numbers, even after it
// was refreshed (RFC 6665 section 4.4.1).
type subscription struct {
	callID, tag string
	routes      string // see routesOf
	seq         uint32 // number of the last notification
}

// maxSubscriptions is how many subscriptions of one flow are remembered. An older one that is refreshed gets a new dialog.
const maxSubscriptions = 32

// subscription returns the dialog of a request, and creates it if necessary.
func (c *client) subscription(m *flow.Message) *subscription {
	id, tag := string(m.Get(flow.CallID)), string(flow.Param(m.Get(flow.To), "tag"))
	for i := range c.subs {
		if c.subs[i].callID == id && c.subs[i].tag == tag {
			return &c.subs[i]
		}
	}
	if tag == "" {
		tag = newTag()
	}
	if len(c.subs) == maxSubscriptions {
		c.subs = slices.Delete(c.subs, 0, 1)
	}
	c.subs = append(c.subs, subscription{callID: id, tag: tag, routes: routesOf(m, flow.RecordRoute)})
	return &c.subs[len(c.subs)-1]
}

// eventName returns the event package without parameters.
func eventName(v []byte) string {
	name, _, _ := bytes.Cut(v, []byte{';'})
	return strings.TrimSpace(string(name))
}

func supports(m *flow.Message, tag string) bool {
	for i := range m.Headers {
		if h := &m.Headers[i]; h.ID == flow.Supported && strings.Contains(strings.ToLower(string(h.Value)), tag) {
			return true
		}
	}
	return false
}

// notify returns the request with the document, for a client that does not accept it in the answer.
func (c *client) notify(m *flow.Message, event string, sub *subscription, expires, docType string, doc []byte) []byte {
	method := "NOTIFY"
	if supports(m, "ms-benotify") {
		method = "BENOTIFY"
	}
	target := flow.Addr(m.Get(flow.Contact))
	if !plainURI(target) {
		target = flow.Addr(m.Get(flow.From))
	}
	own := flow.Addr(m.Get(flow.To))
	if !plainURI(target) || !plainURI(own) {
		return nil
	}
	state := "active;expires=" + expires
	if expires == "0" {
		state = "terminated;reason=timeout" // this is a fetch (RFC 6665 section 4.4.3)
	}
	b := []byte(method + c.dialogHead(m, string(target), sub.routes, newTag()) + "0\r\nMax-Forwards: 70\r\nFrom: <" + string(own) + ">;tag=" + sub.tag + "\r\nTo: " +
		string(m.Get(flow.From)) + "\r\nCall-ID: " + string(m.Get(flow.CallID)) + "\r\nCSeq: " + strconv.FormatUint(uint64(sub.seq), 10) + " " + method + "\r\nEvent: " + event +
		"\r\nSubscription-State: " + state + "\r\n" + c.ownContact(m))
	if docType == presence.TypeList {
		b = append(b, "Require: eventlist\r\n"...)
	}
	return flow.AppendBody(b, docType, doc)
}

// document returns the document for a subscription to an event package.
func (f *Front) document(st *chat.State, name string, user event.Principal, request []byte) (string, []byte) {
	switch name {
	case eventProvisioning:
		return presence.TypeProvisioning, f.provision(st, user, request)
	case eventContacts:
		return presence.TypeContacts, []byte(presence.Contacts)
	case "presence":
		return presence.TypePresence, presence.Online(user)
	case eventSelf:
		return presence.TypeSelf, presence.RoamingSelf(user, presence.Shown(st, user))
	}
	return "", nil
}
