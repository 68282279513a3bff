package trace

import (
	"bytes"
	"net"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"parley/internal/base/panics"
	"parley/internal/front/siptrace"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/flow"
)

// Limits of one trace on one node.
const (
	maxQueued      = 4096    // observations that wait for their redaction
	maxQueuedBytes = 8 << 20 // their size
	maxHeld        = 8       // observations of one connection that wait until it names its user
	maxHeldBytes   = 1 << 20 // the size of those of all connections
	maxAnonymous   = 30      // observations of one host's connections that never named a user, in the trace of a user
	maxStrangers   = 100     // hosts with such observations
	maxUsersBehind = 16      // users whom one proxy has passed on from the traced address
)

// The reasons to drop an observation.
const (
	droppedBusy = iota
	droppedAnonymous
)

var dropCauses = [...]string{
	droppedBusy:      "messages came faster than the trace was written",
	droppedAnonymous: "too much came from connections without a user; trace by address to see it all",
}

// observation is something that has happened, before its redaction.
type observation struct {
	at        time.Time
	kind      siptrace.Kind
	peer      net.Addr
	transport string
	anonymous bool
	message   Message
	cause     string
}

// selection chooses the observations of one trace.
type selection struct {
	user    event.Principal // empty: the trace is of address
	address netip.Addr
	userOf  func(value []byte) event.Principal

	connections sync.Map // *flow.Conn to *connection
	queue       chan observation
	queued      atomic.Int64 // bytes
	held        atomic.Int64 // bytes
	dropped     [len(dropCauses)]atomic.Int64

	mu        panics.Mutex
	anonymous map[netip.Addr]int // observations by host
}

// connection is what a trace knows about a connection.
type connection struct {
	whole bool // it is from the traced address

	mu       panics.Mutex
	selected bool                     // it has had a message of the trace
	foreign  bool                     // it has had a message of somebody else
	behind   map[event.Principal]bool // the users that it has passed on from the traced address
	held     []observation
	lost     int // observations that could not be held
}

func newSelection(r siptrace.NodeRequest, userOf func([]byte) event.Principal) (*selection, error) {
	address, _ := netip.ParseAddr(r.Address) // an invalid one matches nothing
	duration := time.Duration(r.Seconds) * time.Second
	if len(r.Key) != siptrace.KeyBytes || duration <= 0 || duration > siptrace.MaxDuration ||
		(r.User != "") == address.IsValid() {
		return nil, chat.Refuse(chat.CodeInvalid, "a trace needs a key, a duration, and a user or an IP address")
	}
	return &selection{user: event.Principal(r.User), address: address, userOf: userOf,
		queue: make(chan observation, maxQueued), anonymous: map[netip.Addr]int{}}, nil
}

func (s *selection) isTracedAddress(peer net.Addr) bool {
	return s.address.IsValid() && hostOf(peer) == s.address
}

func hostOf(peer net.Addr) netip.Addr {
	from, _ := netip.ParseAddrPort(peer.String()) // an invalid one matches nothing
	return from.Addr().Unmap().WithZone("")
}

func (s *selection) connection(c *flow.Conn) *connection {
	state, ok := s.connections.Load(c)
	if !ok {
		state, _ = s.connections.LoadOrStore(c, &connection{whole: s.isTracedAddress(c.Remote())})
	}
	return state.(*connection)
}

// enqueue copies the message, and never waits.
func (s *selection) enqueue(o observation) {
	size := int64(len(o.message.Raw))
	if s.queued.Add(size) <= maxQueuedBytes {
		o.message.Raw = bytes.Clone(o.message.Raw)
		select {
		case s.queue <- o:
			return
		default:
		}
	}
	s.queued.Add(-size)
	s.dropped[droppedBusy].Add(1)
}

// enqueueAnonymous adds to the trace of a user what may be of that user: a client whose TLS fails names nobody. Each
// host has its own limit, so that the probes of a load balancer do not take the place of the client.
func (s *selection) enqueueAnonymous(o observation) {
	host := hostOf(o.peer)
	s.mu.Lock()
	defer s.mu.Unlock()
	if count := s.anonymous[host]; count == maxAnonymous || count == 0 && len(s.anonymous) == maxStrangers {
		s.dropped[droppedAnonymous].Add(1)
		return
	}
	s.anonymous[host]++
	o.anonymous = true
	s.enqueue(o)
}

func observe(c *flow.Conn, kind siptrace.Kind) observation {
	return observation{at: time.Now(), kind: kind, peer: c.Remote(), transport: c.Transport()}
}

// clientOf returns the user of the client that has sent a message or gets it, or "" if the message names none.
func (s *selection) clientOf(m *flow.Message, received bool) event.Principal {
	header := flow.To
	if m.Request() == received && string(m.SeqMethod) != "REGISTER" { // a front end may register under its own name
		header = flow.From
	}
	return withDomain(s.userOf(m.Get(header)))
}

// withDomain returns "" for an address that is only a host, as in the From of a NEGOTIATE.
func withDomain(user event.Principal) event.Principal {
	if !strings.Contains(string(user), "@") {
		return ""
	}
	return user
}

// skips reports whether nothing on a connection can be selected before its next request. So the deliveries to other
// people are not scanned.
func (s *selection) skips(c *flow.Conn, state *connection) bool {
	state.mu.Lock()
	defer state.mu.Unlock()
	if s.user == "" {
		return !state.whole && len(state.behind) == 0
	}
	return state.foreign && !state.selected && !c.Shared()
}

func (s *selection) received(c *flow.Conn, m *flow.Message) {
	state := s.connection(c)
	if !m.Request() && s.skips(c, state) {
		return
	}
	user := s.clientOf(m, true)
	if s.user == "" && user != "" && m.Request() && m.Behind() == s.address {
		state.passesOn(user)
	}
	o := observe(c, siptrace.Received)
	o.message = Message{Raw: m.Raw, Received: true, Malformed: m.Err != nil}
	s.offer(c, state, user, o)
}

func (state *connection) passesOn(user event.Principal) {
	state.mu.Lock()
	defer state.mu.Unlock()
	if state.behind == nil {
		state.behind = map[event.Principal]bool{}
	}
	if len(state.behind) < maxUsersBehind {
		state.behind[user] = true
	}
}

var scanned = sync.Pool{New: func() any { return new(flow.Message) }}

func (s *selection) sent(c *flow.Conn, messages []byte) {
	state := s.connection(c)
	if s.skips(c, state) {
		return
	}
	m := scanned.Get().(*flow.Message)
	defer scanned.Put(m)
	for {
		messages = bytes.TrimLeft(messages, "\r\n") // answers to keep-alives
		if len(messages) == 0 {
			return
		}
		o := observe(c, siptrace.Sent)
		var user event.Principal
		size := m.ScanFirst(messages)
		if size > 0 {
			user = s.clientOf(m, false)
		} else { // the answer to a malformed request repeats its lines
			size, o.message.Malformed = len(messages), true
		}
		o.message.Raw, messages = messages[:size], messages[size:]
		s.offer(c, state, user, o)
	}
}

func (s *selection) refused(c *flow.Conn, user event.Principal, cause string) {
	o := observe(c, siptrace.Refused)
	o.cause = cause
	s.offer(c, s.connection(c), withDomain(user), o)
}

// offer selects an observation, holds it until the connection names its user, or leaves it out.
func (s *selection) offer(c *flow.Conn, state *connection, user event.Principal, o observation) {
	state.mu.Lock()
	defer state.mu.Unlock()
	switch {
	case state.whole || user != "" && (user == s.user || state.behind[user]):
		state.selected = true
		s.release(state, s.enqueue)
		s.enqueue(o)
	case user != "":
		state.foreign = true
		state.lost = 0
		s.release(state, func(observation) {})
	case s.user == "" || c.Shared() || state.foreign: // it may be of somebody else
	case state.selected:
		s.enqueue(o)
	default:
		s.hold(state, o)
	}
}

func (s *selection) hold(state *connection, o observation) {
	size := int64(len(o.message.Raw))
	if len(state.held) == maxHeld || s.held.Load()+size > maxHeldBytes {
		state.lost++
		return
	}
	s.held.Add(size)
	o.message.Raw = bytes.Clone(o.message.Raw)
	state.held = append(state.held, o)
}

// release passes on what a connection has held.
func (s *selection) release(state *connection, to func(observation)) {
	for _, o := range state.held {
		s.held.Add(-int64(len(o.message.Raw)))
		to(o)
	}
	s.dropped[droppedAnonymous].Add(int64(state.lost))
	state.held, state.lost = nil, 0
}

func (s *selection) closed(c *flow.Conn, user event.Principal, cause string) {
	state := s.connection(c)
	defer s.connections.Delete(c)
	state.mu.Lock()
	defer state.mu.Unlock()
	o := observe(c, siptrace.Closed)
	o.cause = cause
	user = withDomain(user)
	switch {
	case state.whole || state.selected || user != "" && user == s.user:
		s.release(state, s.enqueue)
		s.enqueue(o)
	case s.user == "" || user != "" || state.foreign || c.Shared():
		state.lost = 0
		s.release(state, func(observation) {})
	case len(state.held) > 0 || c.Transport() == "TLS" || c.Unfinished():
		// Windows checks a certificate after the handshake, and then only closes the connection.
		s.release(state, s.enqueueAnonymous)
		s.enqueueAnonymous(o)
	}
}

func (s *selection) failed(peer net.Addr, transport, cause string) {
	o := observation{at: time.Now(), kind: siptrace.Refused, peer: peer, transport: transport, cause: cause}
	switch {
	case s.user != "":
		s.enqueueAnonymous(o)
	case s.isTracedAddress(peer):
		s.enqueue(o)
	}
}
