package sipfront

import (
	"bytes"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"parley/internal/base/panics"
	"parley/internal/front/admission"
	"parley/log/event"
	"parley/sipfront/commands"
	"parley/sipfront/digest"
	"parley/sipfront/flow"
	"parley/sipfront/internal/pacing"
	"parley/sipfront/internal/refusals"
	"parley/sipfront/internal/smallmap"
	"parley/sipfront/signin"
)

// client is what the front knows about one device of one user on a flow. A shared flow has a client for each.
type client struct {
	front    *Front
	conn     *flow.Conn
	listener *listener
	shard    *shard
	inflight chan struct{} // one element for each running command
	backlog  backlog
	born     time.Time
	crowd    atomic.Pointer[crowd]       // all clients of the flow; nil: it is not shared
	keys     atomic.Pointer[flow.Signer] // sign the messages to the client
	linphone atomic.Bool                 // its last request came from Linphone; see adaptStatus

	dirty bool // only used by the shard: messages are queued since the last flush

	// only used by the reader goroutine
	name     event.Principal          // user whose messages belong to this client; empty: none has arrived
	mark     mark                     // of its last registration, or else of its first request
	in       *signIn                  // nil: it has not signed in
	endpoint event.Endpoint           // from REGISTER
	contacts []contact                // contacts of its registration
	plain    map[event.RoomID]*dialog // dialogs of an ordinary client, by room
	signin   signin.Flow
	failures int           // number of wrong passwords
	bucket   *rate.Limiter // for its requests before it has signed in
	renewals *rate.Limiter // see renewalPasses
	share    *pacing.Queue // for those of its user; any goroutine may call Slowed
	work     *readers      // see after
	proxy    *proxyName    // of the flow, in its first client; nil: it has shown none

	probe probe // only used by tick

	mu      panics.Mutex
	dialogs smallmap.Map[string, *dialog] // dialogs by our tag
}

// handler makes the Front a flow.Handler.
type handler Front

func (h *handler) Opened(c *flow.Conn) {
	f := (*Front)(h)
	l, _ := c.App.(*listener)
	k, called := c.App.(*link)
	if called {
		l = k.listener
	} else {
		k = f.linkOf(c, l)
	}
	c.App = f.newClient(c, l)
	c.Watch(f.report.Tracer)
	if k != nil {
		f.join(c, k)
	}
	f.metrics.flows.Inc()
}

func (f *Front) newClient(c *flow.Conn, l *listener) *client {
	n := f.nextFlow.Add(1)
	cl := &client{front: f, conn: c, listener: l, born: time.Now(), shard: f.shards[n%uint64(len(f.shards))],
		inflight: make(chan struct{}, f.cfg.InFlight)}
	cl.signin = signin.Flow{Digest: digest.State{Flow: n, Remote: c.Remote().String()}, Datagrams: cl.overUDP()}
	flowRate, flowBurst, userRate, userBurst := f.cfg.FlowRate, f.cfg.FlowBurst, f.cfg.UserRate, f.cfg.UserBurst
	if f.cfg.Limits.Exempts(c.Remote()) {
		flowRate, flowBurst = f.cfg.LoopbackFlowRate, f.cfg.LoopbackFlowBurst
		userRate, userBurst = flowRate, flowBurst
	}
	cl.bucket = rate.NewLimiter(rate.Limit(flowRate), max(1, int(flowBurst)))
	cl.share = pacing.New(c, &f.waiting, userRate, userBurst)
	return cl
}

// Panics is an optional method of flow.Handler.
func (h *handler) Panics() *panics.Recorder { return h.cfg.Panics }

func (h *handler) Refused(reason string) { h.metrics.refused.WithLabelValues(reason).Inc() }

// Closed ends the sessions that only this flow had kept open.
func (h *handler) Closed(c *flow.Conn, reason string) {
	f := (*Front)(h)
	f.metrics.closed.WithLabelValues(reason).Inc()
	first := c.App.(*client)
	f.report.Closed(c, first.name, reason)
	f.farewells.keep(first)
	for _, cl := range first.all() {
		if n := f.ledger.seatsOf(cl.allDialogs()); n > 0 && !f.draining.Load() { // thousands of connections can end at once
			_ = f.cfg.Admission.Wait(f.ctx, admission.Leave, n, admission.Forever) // it fails when the front stops
		}
		cl.signOff(partReason(reason))
	}
}

// partReason returns the reason in the log for the reason with which a connection was closed.
func partReason(closed string) event.PartReason {
	switch closed {
	case flow.ClosedOverflow, flow.ClosedSlow:
		return event.PartSlow
	case flow.ClosedUnanswered, flow.ClosedIdle, flow.ClosedHalf, closedExpired:
		return event.PartExpired
	case flow.ClosedShutdown:
		return event.PartNodeStopped
	}
	return event.PartClosed
}

const closedExpired = "session_expired"

func (c *client) overUDP() bool { return c.conn.Transport() == "UDP" }

// byDatagrams reports whether the sender of a request is only an address, which can be forged or get a new owner: it
// uses UDP, to this node or to its proxy.
func (c *client) byDatagrams(m *flow.Message) bool { return c.overUDP() || c.shared() && m.FromUDP() }

// signer returns what signs the messages to the client, or nil.
func (c *client) signer() flow.Signer {
	if s := c.keys.Load(); s != nil {
		return *s
	}
	return nil
}

// answer queues the answer to the current request. Only the reader goroutine may call it.
func (c *client) answer(b []byte) { c.answerBecause(refusals.RequestRefused, "", b) }

// answerBecause is answer with the message and the cause for the server log, if the answer is an error.
func (c *client) answerBecause(logMessage, cause string, b []byte) {
	c.answerUnadapted(logMessage, cause, c.adaptStatus(b))
}

// answerUnadapted is answerBecause without adaptStatus.
func (c *client) answerUnadapted(logMessage, cause string, b []byte) {
	c.reportErrors(b, logMessage, cause)
	c.conn.Answer(flow.Signed(b, c.signer()))
}

// send sends complete messages to the client.
func (c *client) send(b []byte) { c.sendBecause("", b) }

// sendBecause is send with the cause for the server log, if the message is an error.
func (c *client) sendBecause(cause string, b []byte) {
	b = c.adaptStatus(b)
	c.reportErrors(b, refusals.RequestRefused, cause)
	c.conn.SendSigned(b, c.signer())
}

// acquire waits for a free slot for a command. Meanwhile the flow is not read, unless it is shared.
func (c *client) acquire() {
	select {
	case c.inflight <- struct{}{}:
	default:
		c.stall(c.awaitSlot)
	}
}

func (c *client) awaitSlot() {
	for !c.conn.Panicked() { // a command that has panicked keeps its slot, and the replies behind it wait
		select {
		case c.inflight <- struct{}{}:
			return
		case <-c.front.stop: // no slots are released any more
			return
		case <-time.After(time.Second):
		}
	}
}

// stall runs work of after that waits for the pool. Meanwhile the client's answers are not read, unless the flow is
// shared, so they must not count as late.
func (c *client) stall(wait func()) {
	if c.shared() {
		wait()
		return
	}
	c.conn.Stall(wait)
}

func (c *client) release() {
	select {
	case <-c.inflight:
	default: // awaitSlot has given up
	}
}

// dialogOf finds the dialog of a request by our tag in To, or of a response by our tag in From.
func (c *client) dialogOf(m *flow.Message, id flow.HeaderID) *dialog {
	tag := flow.Param(m.Get(id), "tag")
	if tag == nil {
		return nil
	}
	c.mu.Lock()
	d := c.dialogs.Get(string(tag))
	c.mu.Unlock()
	call := string(m.Get(flow.CallID))
	if d == nil || call != d.callID && !(d.plain && strings.HasPrefix(call, d.callID+".")) {
		return nil
	}
	return d
}

// principalOf returns the user in a From or To value.
func principalOf(value []byte) event.Principal { return userOf(flow.Addr(value)) }

// userOf returns the user in a SIP URI.
func userOf(addr []byte) event.Principal {
	if i := bytes.IndexByte(addr, ':'); i < 0 || !strings.EqualFold(string(addr[:i]), "sip") && !strings.EqualFold(string(addr[:i]), "sips") {
		return ""
	}
	return commands.Address(string(addr))
}

// claimedEndpoint returns the endpoint for the name that a device gives itself. It is never that of a bot's token,
// which would label the device's messages.
func claimedEndpoint(name string) event.Endpoint {
	endpoint := event.Endpoint(strings.ToLower(name))
	if endpoint.IsBot() {
		return "sip-" + endpoint
	}
	return endpoint
}

// hostPrefix begins the endpoint of a softphone that does not name itself. Its IP address follows.
const hostPrefix = "host:"

// endpointOf returns the device that sent a request: epid of From, otherwise the instance of the registration,
// otherwise the host address, which is the same after a reconnect.
func (c *client) endpointOf(m *flow.Message) event.Endpoint {
	if epid := flow.Param(m.Get(flow.From), "epid"); len(epid) > 0 {
		return claimedEndpoint(string(epid))
	}
	if c.endpoint != "" {
		return c.endpoint
	}
	remote, _ := c.remote(m)
	return event.Endpoint(hostPrefix + hostOf(remote))
}

// hostOf returns the host of host:port.
func hostOf(host string) string {
	if i := strings.LastIndexByte(host, ':'); i >= 0 {
		host = host[:i]
	}
	return host
}

func isSipe(m *flow.Message) bool { return bytes.Contains(m.Get(flow.UserAgent), []byte("Sipe/")) }

// isLinphone also recognises other programs that are built on Linphone's SIP library.
func isLinphone(m *flow.Message) bool {
	agent := bytes.ToLower(m.Get(flow.UserAgent))
	return bytes.Contains(agent, []byte("linphone")) || bytes.Contains(agent, []byte("belle-sip"))
}
