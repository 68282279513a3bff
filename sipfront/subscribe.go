package sipfront

import (
	"bytes"
	"cmp"
	"errors"
	"strconv"
	"strings"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/flow"
	"parley/sipfront/internal/fault"
	"parley/sipfront/internal/notifier"
	"parley/sipfront/internal/presdoc"
	"parley/sipfront/presence"
)

// The event packages about the user's own account.
const (
	eventProvisioning = "vnd-microsoft-provisioning-v2"
	eventSelf         = notifier.EventSelf
	eventContacts     = notifier.EventContacts
)

// subscribe answers SUBSCRIBE. The first document is in the answer for clients that send ms-piggyback-first-notify, and
// otherwise in a following NOTIFY or BENOTIFY.
func (c *client) subscribe(m *flow.Message) {
	st := c.front.backend.State()
	name := eventName(m.Get(flow.Event))
	switch name {
	case eventProvisioning, eventSelf, eventContacts, notifier.EventPresence:
	case "registration", "presence.wpending", "vnd-microsoft-roaming-ACL": // there is never anything to tell
	default:
		c.refuse(m, 489, "Bad Event", "event", allowEvents)
		return
	}
	user := c.admit(m, st)
	if user == "" {
		return
	}
	to := principalOf(m.Get(flow.To))
	if to != user && (name != notifier.EventPresence || to == "") { // users may only read their own documents
		c.refuse(m, 403, "Subscription to Another User", "wrong_to")
		return
	}
	expires, ok := c.expiresOf(m)
	if !ok {
		return
	}
	r := c.subscriptionOf(m, name, expires)
	var err error
	if name == eventProvisioning {
		r.Fixed.Type, r.Fixed.Body = presence.TypeProvisioning, c.provision(st, user, m.Body)
	} else if name == notifier.EventPresence && len(m.Body) > 0 {
		r.Batch, err = presdoc.ParseBatch(m.Body)
	}
	var a notifier.Answer
	if err == nil {
		a, err = c.front.notifier.Subscribe(c.in, r)
	}
	if err != nil {
		c.refuseFor(m, err)
		return
	}
	exp := strconv.Itoa(int(expires.Seconds()))
	b := m.AppendEcho(flow.AppendStatus(make([]byte, 0, 768+len(a.Body)), 200, "OK"), r.Tag)
	b = append(b, "Expires: "+exp+"\r\nEvent: "+name+"\r\nsubscription-state: active;expires="+exp+"\r\n"...)
	b = m.AppendRecordRoute(append(b, c.ownContact(m)...))
	if a.Body != nil {
		b = append(b, "ms-piggyback-cseq: "+strconv.Itoa(int(a.Seq))+
			"\r\nSupported: ms-benotify\r\nSupported: ms-piggyback-first-notify\r\n"...)
	}
	c.answer(flow.AppendBody(b, a.Type, a.Body))
	c.after(a.Sent)
}

// softphonePresenceExpires bounds how long a softphone has stale presence after its node has crashed. Unlike the other
// clients, a softphone does not subscribe and publish again when it registers with another node.
const softphonePresenceExpires = 10 * time.Minute

// expiresOf returns for how long a subscription or a publication is granted, or refuses the request.
func (c *client) expiresOf(m *flow.Message) (time.Duration, bool) {
	longest := c.front.cfg.RegisterExpires
	if ordinary(m) && eventName(m.Get(flow.Event)) == notifier.EventPresence {
		longest = min(longest, softphonePresenceExpires)
	}
	v := m.Get(flow.Expires)
	if v == nil {
		return longest, true
	}
	n, ok := flow.Number(v, 1<<32-1)
	if !ok {
		c.refuse(m, 400, "Malformed Expires", "malformed")
	}
	return min(time.Duration(n)*time.Second, longest), ok
}

// subscriptionOf returns what the headers of a SUBSCRIBE say.
func (c *client) subscriptionOf(m *flow.Message, name string, expires time.Duration) *notifier.Request {
	tag, own := string(flow.Param(m.Get(flow.To), "tag")), flow.Addr(m.Get(flow.To))
	r := &notifier.Request{Event: name, Expires: expires, Refresh: tag != "", Sipe: isSipe(m),
		Piggyback: supports(m, "ms-piggyback-first-notify"), Person: userOf(own),
		Accept: strings.ToLower(headerNamed(m, "Accept"))}
	// At the end of a subscription pidgin-sipe stops listening, so it gets no last notification.
	r.Silent = expires == 0 && r.Refresh && (r.Piggyback || r.Sipe)
	r.CallID, r.Tag, r.BestEffort = string(m.Get(flow.CallID)), cmp.Or(tag, newTag()), supports(m, "ms-benotify")
	r.Routes = routesOf(m, flow.RecordRoute)
	r.Headers = "From: <" + string(own) + ">;tag=" + r.Tag + "\r\nTo: " + string(m.Get(flow.From)) +
		"\r\nCall-ID: " + r.CallID + "\r\n" + c.ownContact(m)
	target := flow.Addr(m.Get(flow.Contact))
	if !plainURI(target) {
		target = flow.Addr(m.Get(flow.From))
	}
	if plainURI(target) && plainURI(own) {
		r.Head = func(routes string) string { return c.dialogHead(m, string(target), routes, newTag()) }
	}
	return r
}

// notifyAnswered ends a subscription that its client no longer knows.
func (c *client) notifyAnswered(m *flow.Message) {
	if m.Status >= 300 && c.in != nil {
		c.front.notifier.Refused(c.in, string(m.Get(flow.CallID)), string(flow.Param(m.Get(flow.From), "tag")))
	}
}

// refuseFor refuses a request about contacts or presence for an error of the packages that handle these.
func (c *client) refuseFor(m *flow.Message, err error) {
	status, reason, cause := 400, "Bad Request", "malformed"
	if r, ok := errors.AsType[*fault.Refusal](err); ok {
		status, reason, cause = r.Status, r.Reason, r.Cause
	} else if r, ok := errors.AsType[*chat.Refusal](err); ok {
		status, reason = sipStatus(r.Code)
		cause = "post_" + string(r.Code)
	}
	c.refuse(m, status, reason, cause, c.front.diagnostics(20001, err.Error()))
}

// User, Send and Ended make a sign-in a notifier.Peer.
func (in *signIn) User() event.Principal { return in.user }
func (in *signIn) Send(message []byte)   { in.client.send(message) }
func (in *signIn) Ended() bool           { return in.ended.Load() }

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

// headerNamed returns the values of a header that has no flow.HeaderID, separated by commas.
func headerNamed(m *flow.Message, name string) string {
	var values []string
	for _, h := range m.Headers {
		if found, _, _ := bytes.Cut(h.Line, []byte{':'}); bytes.EqualFold(bytes.TrimSpace(found), []byte(name)) {
			values = append(values, string(h.Value))
		}
	}
	return strings.Join(values, ",")
}
