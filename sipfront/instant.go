package sipfront

import (
	"cmp"
	"context"
	"math"
	"strings"
	"time"

	"parley/internal/base/panics"
	"parley/internal/front/admission"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/blocks"
	"parley/sipfront/flow"
	"parley/sipfront/internal/catchup"
	"parley/sipfront/internal/im"
	"parley/sipfront/internal/receipts"
)

type instantConfig = im.Config

func (f *Front) newInstantConfig() *instantConfig {
	return &im.Config{Pool: f.backend, Site: string(blocks.SiteOf(f.cfg.RoomPages)), Timeout: f.cfg.AnswerTimeout,
		ServiceURI: f.chatURI, IsService: f.serves, Go: f.backlogs.Go, Submit: f.texts.Submit, Receipts: f.receipts,
		Panics: f.cfg.Panics,
		Turn: func(ctx context.Context) error {
			return f.cfg.Admission.Wait(ctx, admission.Read, 1, admission.Forever)
		}}
}

// messenger connects the instant messages of a sign-in to its flow. It is the im.Link of its device.
type messenger struct {
	*im.Device
	in       *signIn
	endpoint event.Endpoint

	// only used by the reader goroutine
	registered bool
	advised    bool // to sign in again

	mu             panics.Mutex
	target, routes string
	holder         *dialog // holds the sessions without which the device could not post; it hears no room
}

// messengerOf returns the messenger of a client that is signed in.
func (c *client) messengerOf(m *flow.Message) *messenger {
	in, endpoint := c.in, c.endpointOf(m)
	if old := in.messenger.Load(); old != nil && (old.endpoint == endpoint || !m.Is("REGISTER")) {
		return old
	}
	in.closeMessenger()
	g := &messenger{in: in, endpoint: event.Endpoint(strings.Clone(string(endpoint)))}
	g.Device = im.NewDevice(c.front.ctx, c.front.instant, g)
	if in.messenger.Store(g); in.ended.Load() {
		g.Close()
	}
	return g
}

func (in *signIn) closeMessenger() {
	if g := in.messenger.Load(); g != nil {
		g.Close()
		in.client.shard.after(0, func(s *shard) { s.devices.Remove(g.Device) })
	}
}

// device returns the client's device for instant messages, or nil.
func (c *client) device() *im.Device {
	if c.in == nil || c.in.messenger.Load() == nil {
		return nil
	}
	return c.in.messenger.Load().Device
}

// bindMessenger makes a client that has registered get instant messages, after the answer to its REGISTER.
func (c *client) bindMessenger(m *flow.Message) {
	contact := c.registered()
	if contact.uri == "" {
		return
	}
	g := c.messengerOf(m)
	if !g.registered { // before the answer, so that whatever is posted after it comes live
		g.registered = true
		// The shard may lag behind the node. Its state would lack what the user has just received or read.
		c.shard.after(c.front.backend.State().Offset(), func(s *shard) { s.devices.Register(g.Device, s.state) })
	}
	g.bind(m, im.Binding{Contact: contact.uri, Path: contact.path})
}

// bindUnregistered lets a softphone that writes without a registration get the answers on its connection. Behind a
// proxy only a registration tells the way to the device: see adviseToSignIn.
func (c *client) bindUnregistered(m *flow.Message) {
	if len(c.contacts) > 0 || !ordinary(m) || m.Proxied() {
		return
	}
	g, b := c.messengerOf(m), im.Binding{Contact: c.targetOf(m)}
	if c.byDatagrams(m) {
		b.Until = time.Now().Add(datagramStay)
	}
	c.shard.after(0, func(s *shard) { s.devices.Add(g.Device) })
	g.bind(m, b)
}

// targetOf returns the best guess for the target of a client that has not registered.
func (c *client) targetOf(m *flow.Message) string {
	if contact := flow.Addr(m.Get(flow.Contact)); plainURI(contact) {
		return string(contact)
	}
	return string(c.in.user)
}

// adviseToSignIn tells a softphone once that it gets no answers, if it writes through a proxy without a registration.
func (g *messenger) adviseToSignIn(m *flow.Message) {
	c := g.in.client
	if g.advised || g.registered || !ordinary(m) || !m.Proxied() {
		return
	}
	g.advised = true
	target := c.targetOf(m)
	c.after(func() { g.AdviseToSignIn(target) })
}

// bind completes a binding from a request, and uses it after the answers so far.
func (g *messenger) bind(m *flow.Message, b im.Binding) {
	c := g.in.client
	b.EPID, b.UserAgent = string(flow.Param(m.Get(flow.From), "epid")), string(m.Get(flow.UserAgent))
	b.Softphone, b.UDP = ordinary(m), c.byDatagrams(m)
	b.OtherXCCOS = !b.Softphone && !isSipe(m)
	if m.Proxied() {
		b.Own = c.ownContact(m)
	}
	g.mu.Lock()
	g.target, g.routes = b.Contact, b.Path
	g.mu.Unlock()
	c.conn.After(func() { g.Bind(b) })
}

func (g *messenger) Origin() chat.Origin { return g.in.client.front.originOf(g.in, g.endpoint) }

func (g *messenger) Returning() catchup.Device { return g.in.client.front.returning(g.in, g.endpoint) }

func (g *messenger) Displayed() *receipts.Displayed { return &g.in.displayed }

func (g *messenger) Send(request []byte) {
	g.in.client.front.metrics.deliveries.Inc()
	g.in.client.send(request)
}

func (g *messenger) Head(target, routes, branch string) string {
	return g.in.client.requestHead(target, routes, branch)
}

func (g *messenger) Stalled() bool { return g.in.client.conn.Stalled(time.Now()) }

func (g *messenger) End(cause string) { g.in.client.front.revoke(g.in, cause) }

func (g *messenger) Join(ctx context.Context, room event.RoomID) error {
	g.mu.Lock()
	if c := g.in.client; g.holder == nil || g.holder.ended.Load() {
		d := &dialog{client: c, in: g.in, user: g.in.user, endpoint: g.endpoint, callID: newTag(), tag: newTag(),
			plain: true, deaf: true, from: []byte("<" + g.in.user + ">"), routes: g.routes,
			target: cmp.Or(g.target, string(g.in.user))}
		d.touch()
		d.interval.Store(math.MaxInt64) // it ends with the sign-in
		d.dest = d.series(c.requestHead(d.target, d.routes, d.tag), "<"+c.front.chatURI(c.front.backend.State())+">")
		if g.holder = d; !c.add(d) { // the ledger then refuses the join
			d.ended.Store(true)
		}
	}
	t := &typing{c: g.in.client, d: g.holder, room: room}
	g.mu.Unlock()
	return t.await(ctx)
}

// leave ends the sessions of a device that gets no messages, because the audit log would say that it does.
func (g *messenger) leave() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.target == "" && g.holder != nil {
		g.in.client.front.end(g.holder, event.PartAsked, "bye")
	}
}

func (g *messenger) ChatIn(room event.RoomID) func(context.Context) bool {
	for _, d := range g.in.client.shard.users[g.in.user] {
		if _, hears := d.rooms.Lookup(room); hears && d.in == g.in {
			return d.acceptedAll
		}
	}
	return nil
}

// acceptedAll waits until a dialog has no request without an answer, and reports whether the client has accepted all.
func (d *dialog) acceptedAll(ctx context.Context) bool {
	for pause := time.Millisecond; d.client.conn.Unanswered(d.dest) > 0; pause = min(2*pause, time.Second) {
		if d.ended.Load() { // one that was too far behind counts as unanswered for ever
			return false
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return false
		}
	}
	return !d.failed.Load() && !d.ended.Load() && d.client.conn.Open()
}
