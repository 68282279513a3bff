package sipfront

import (
	"crypto/sha256"
	"errors"
	"slices"
	"strconv"
	"time"

	"parley/internal/base/panics"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/commands"
	"parley/sipfront/flow"
	"parley/sipfront/internal/contacts"
	"parley/sipfront/internal/notifier"
	"parley/sipfront/internal/presdoc"
	"parley/sipfront/presence"
)

// admitOwner is admit for a request that changes something of the user's own.
func (c *client) admitOwner(m *flow.Message, st *chat.State) event.Principal {
	user := c.admit(m, st)
	if user != "" && principalOf(m.Get(flow.To)) != user {
		c.refuse(m, 403, "Publication for Another User", "wrong_to")
		return ""
	}
	return user
}

// service answers SERVICE (docs/spec/protocol.md, Contacts and presence). It refuses what it cannot honour.
func (c *client) service(m *flow.Message) {
	st := c.front.backend.State()
	user := c.admitOwner(m, st)
	if user == "" {
		return
	}
	var err error
	switch contentType := m.Get(flow.ContentType); {
	case isType(contentType, "application/msrtc-category-publish+xml"):
		err = c.publishCategories(m, st, user)
	case isType(contentType, contacts.TypeSOAP):
		err = c.changeContacts(m, user)
	case isType(contentType, contacts.TypeContainerMembers):
		if err = contacts.CheckContainers(m.Body); err == nil {
			c.respond(m, 200, "OK")
		} else { // pidgin-sipe ignores the refusal, and would go on showing a contact as blocked
			c.remind(nil)
		}
	case len(m.Body) == 0:
		c.respond(m, 200, "OK")
	default:
		err = contacts.ErrUnsupported
	}
	if err != nil {
		c.refuseFor(m, err)
	}
}

// remind sends the device its own data after the answer to the current request.
func (c *client) remind(emptied []string) {
	in := c.in
	c.after(func() { c.front.notifier.Remind(in, emptied) })
}

func (c *client) changeContacts(m *flow.Message, user event.Principal) error {
	change, err := contacts.Parse(m.Body)
	if err != nil {
		return err
	}
	device := c.device()
	explain := func(refusal error) { // Pidgin shows no error, and lists the contact until its next sign-in
		if device != nil && len(change.Contacts) > 0 {
			device.Explain(change.Contacts[0].Address,
				"The server could not save this contact: "+chat.AsRefusal(refusal).Text)
		}
	}
	c.submitAll(m, &publishing{others: []chat.Command{&chatcmd.ChangeContacts{Change: change}}, refused: explain,
		body: func(st *chat.State) (string, []byte) { return contacts.Answer(&change, st.Contacts(user)) }})
	return nil
}

// publishCategories answers with the publications that the server has. A client may mix them with categories that it
// does not keep, and would lose its status by a refusal. The answer then names these, and lists a note as empty.
func (c *client) publishCategories(m *flow.Message, st *chat.State, user event.Principal) error {
	request, err := presdoc.ParsePublish(m.Body)
	if err != nil {
		if len(request.Emptied) > 0 {
			c.remind(request.Emptied)
		}
		return err
	}
	if err := presdoc.CheckSettings(st, user, request.Stored); err != nil {
		return err
	}
	f, in := c.front, c.in
	status, err := f.notifier.Publish(in, request.OfDevice)
	if err != nil {
		return err
	}
	p := &publishing{settings: request.Stored, body: func(st *chat.State) (string, []byte) {
		return presence.TypeSelf, f.notifier.OwnData(in, st, &request)
	}}
	if len(request.LeftOut) > 0 {
		f.metrics.rejected.WithLabelValues("category").Inc()
		p.headers = f.diagnostics(20001, presdoc.NotKept(request.LeftOut))
	}
	c.submitAll(m, p.with(status, in))
	return nil
}

// publish answers PUBLISH, with which softphones set their status (RFC 3903).
func (c *client) publish(m *flow.Message) {
	if eventName(m.Get(flow.Event)) != notifier.EventPresence {
		c.refuse(m, 489, "Bad Event", "event", "Allow-Events: presence\r\n")
		return
	}
	if c.admitOwner(m, c.front.backend.State()) == "" {
		return
	}
	if len(m.Body) > 0 && !isType(m.Get(flow.ContentType), presdoc.TypePIDF) {
		c.refuse(m, 415, "Unsupported Media Type", "content_type", "Accept: "+presdoc.TypePIDF+"\r\n")
		return
	}
	expires, ok := c.expiresOf(m)
	if !ok {
		return
	}
	tag, status, err := c.front.notifier.PublishPIDF(c.in, headerNamed(m, "SIP-If-Match"), expires, m.Body)
	if err != nil {
		c.refuseFor(m, err)
		return
	}
	p := &publishing{headers: "SIP-ETag: " + tag + "\r\nExpires: " + strconv.Itoa(int(expires.Seconds())) + "\r\n",
		body: func(*chat.State) (string, []byte) { return "", nil }}
	c.submitAll(m, p.with(status, c.in))
}

// sweepPresence ends the subscriptions and publications whose time has passed.
func (f *Front) sweepPresence(now time.Time) {
	for _, peer := range f.notifier.Sweep(now) {
		if in, ok := peer.(*signIn); ok && f.unavailable() == "" {
			r := chat.Request{Origin: f.originOf(in, in.endpoint), Command: &chatcmd.PublishStatus{SignIn: in.id}}
			f.backend.Submit(r, func(_ chat.Outcome, err error) {
				if err == nil { // otherwise the next sweep tries again
					in.client.shard.after(0, func(*shard) { f.notifier.Withdrawn(in) })
				}
			})
		}
	}
}

// submitAll gives the commands of a request to the pool. The last outcome answers the request.
func (c *client) submitAll(m *flow.Message, p *publishing) {
	f := c.front
	if p.left = len(p.settings) + len(p.others); p.left == 0 {
		contentType, body := p.body(f.backend.State())
		c.respondBody(m, 200, "OK", contentType, body, p.headers)
		return
	}
	if cause := f.unavailable(); cause != "" {
		c.busy(m, cause)
		return
	}
	p.c, p.user, p.echo = c, c.in.user, m.AppendEcho(make([]byte, 0, 384), newTag())
	st, o := f.backend.State(), f.originOf(c.in, c.endpointOf(m))
	body, call := sha256.Sum256(m.Body), string(m.Get(flow.CallID))
	submit := func(k presence.Publication, command chat.Command) {
		c.acquire()
		f.backend.Submit(chat.Request{Origin: o, Command: command}, func(out chat.Outcome, err error) {
			c.release()
			p.done(k, out, err)
		})
	}
	c.after(func() {
		for _, command := range p.others { // they need no id: a second time they change nothing
			submit(presence.Publication{}, command)
		}
		for _, k := range p.settings {
			o.ID = publicationID(p.user, o.Endpoint, call, k.Index, body)
			submit(k, k.Command(st, p.user))
		}
	})
}

// publicationID returns the identity of one publication of a SERVICE request, which is the same for a retry. The
// request has no envelope id, so the Call-ID is used: clients create a new one for each request outside a dialog (RFC
// 3261 section 8.1.1.4) and keep it when they send a request again (section 8.1.3.5). CSeq is not included, because
// it is higher in the second request. The version in the body is not enough: a setting that is published, removed and
// published again has the same body twice.
func publicationID(user event.Principal, endpoint event.Endpoint, call string, index int, body [32]byte) event.CommandID {
	return commands.Identity(body, "SERVICE", string(user), string(endpoint), call, strconv.Itoa(index))
}

// publishing is a SERVICE or a PUBLISH whose commands are pending.
type publishing struct {
	settings []presence.Publication
	others   []chat.Command
	headers  string                                              // of the 200
	body     func(*chat.State) (contentType string, body []byte) // of the 200
	refused  func(error)                                         // optional; gets the pool's refusal

	c    *client
	user event.Principal
	echo []byte

	mu       panics.Mutex
	left     int
	offset   event.Offset
	err      error
	outdated []presence.Publication
}

// with adds the command for the status of a device, unless it is nil.
func (p *publishing) with(status *chatcmd.PublishStatus, in *signIn) *publishing {
	if status != nil {
		status.SignIn = in.id
		p.others = append(p.others, status)
	}
	return p
}

func (p *publishing) done(k presence.Publication, o chat.Outcome, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case errors.Is(err, chat.ErrConflict) && k.Index > 0:
		p.outdated = append(p.outdated, k)
	case err != nil && k.Remove && errors.Is(err, chat.ErrNotFound): // it does not exist any more, which is the wanted result
	case err != nil && p.err == nil:
		p.err = err
	}
	p.offset = max(p.offset, o.Offset)
	if p.left--; p.left > 0 {
		return
	}
	f := p.c.front
	if p.err != nil {
		f.answers.Put(answer{p.c, f.finalAnswer(p.echo, p.err)})
		if p.refused != nil {
			p.c.shard.after(0, func(*shard) { p.refused(p.err) })
		}
		return
	}
	// The answer has the new versions, so it waits until this node's state has them.
	p.c.shard.after(p.offset, func(s *shard) {
		b := make([]byte, 0, 1024)
		if len(p.outdated) > 0 {
			f.metrics.rejected.WithLabelValues("setting_version").Inc()
			b = append(flow.AppendStatus(b, 409, "Conflict"), p.echo...)
			b = flow.AppendBody(b, presence.TypeFault, presence.Faults(slices.Values(presence.All(s.state, p.user)), p.outdated))
		} else {
			b = append(flow.AppendStatus(b, 200, "OK"), p.echo...)
			contentType, body := p.body(s.state)
			b = flow.AppendBody(append(b, p.headers...), contentType, body)
		}
		f.answers.Put(answer{p.c, b})
	})
}
