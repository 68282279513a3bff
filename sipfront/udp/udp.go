// Package udp serves SIP over UDP. It implements the parts of RFC 3261 section 17 that a server needs, because
// datagrams can be lost, repeated and reordered. Package sipfront handles the requests, as it does those over TCP and
// TLS.
//
// This package does not use the transaction layer of the SIP library sipgo. That layer handles each request on its own
// goroutine, which loses the order of requests and blocks a goroutine until the request is answered. The layer also
// remembers every address that has ever sent a datagram (docs/develop/decisions/0007-udp-transactions.md).
//
// The server does not send a request that is too long for a datagram (over 1,300 bytes; the limit is higher for a
// client on the same host). It closes the flow instead, and the client must use TCP or TLS, which are better for chat
// anyway.
package udp

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"parley/internal/base/panics"
	"parley/sipfront/flow"
)

// The timers of RFC 3261 section 17.
const (
	timerT1 = 500 * time.Millisecond
	timerT2 = 4 * time.Second
	timerJ  = 64 * timerT1 // how long a client may repeat a request
)

// Limits for the memory that one peer, and all together, can use.
const (
	maxWorkers    = 4096 // peers whose messages are being handled; datagrams of others are dropped, and their senders repeat them
	maxPending    = 64   // requests of one peer that wait for earlier ones
	maxRemembered = 32   // newest requests of one peer that are remembered, to detect repetitions; the application detects older ones
	maxUnanswered = 4096 // further ones that are remembered while the application keeps them waiting
	maxWaiting    = 1024 // requests that wait to be sent to one peer; as many as package flow queues replies
)

// Server is one UDP listener.
type Server struct {
	Config
	socket  *socket
	workers sync.WaitGroup

	// mu may be locked while a flow is locked, so it must not be locked during a call of a flow's method.
	mu      panics.Mutex
	stopped bool
	peers   map[netip.AddrPort]*peer // peers with activity, now or within timer J
	working int
}

// Config configures a Server.
type Config struct {
	Conn     net.PacketConn
	App      any // initial value of App for each flow
	Flows    *flow.Datagrams
	Patience time.Duration       // how long to wait for the answer to one of our requests
	Refused  func(reason string) // called for each dropped datagram
	Explain  flow.Explainer      // is told the sender of a datagram that is dropped; nil: nobody is
	Panics   *panics.Recorder    // drops a datagram whose scan panics; nil: the process ends
}

// peer is the state of one address. It is guarded by the server's lock.
type peer struct {
	server  *Server
	key     netip.AddrPort
	local   net.Addr // the address that the peer has called last
	remote  net.Addr
	in      []item // received messages, which are handled one after the other
	working bool
	past    []*exchange // received requests, oldest first
	forget  *time.Timer // removes old requests from past
	out     []*outgoing // our requests; the first one was sent
}

// item is a message to handle. exchange is nil for responses and ACKs.
type item struct {
	raw      []byte
	exchange *exchange
}

// exchange is a request of the peer, with its answer after that was sent.
type exchange struct {
	key    string
	invite string // key that an ACK has in common with its INVITE; "" for other requests
	came   time.Time
	answer []byte
	again  *time.Timer // repeats a 200 to an INVITE
	ended  bool        // the answer need not be repeated any more
}

// outgoing is one of our requests. Each waits for the answer to the one before it: two requests could arrive in the
// wrong order, and the peer would have to refuse the earlier one (RFC 3261 section 12.2.2).
type outgoing struct {
	conn   *flow.Conn
	answer string // key of its answer
	raw    []byte
	sent   time.Time
	pause  time.Duration
	again  *time.Timer
}

// New returns a server.
func New(c Config) *Server {
	return &Server{Config: c, socket: newSocket(c.Conn), peers: map[netip.AddrPort]*peer{}}
}

// Serve runs until the socket is closed and the last message was handled.
func (s *Server) Serve() error {
	defer s.workers.Wait()
	defer s.stop()
	var m flow.Message
	b := make([]byte, 64<<10)
	for {
		n, local, from, err := s.socket.read(b)
		switch {
		case errors.Is(err, net.ErrClosed):
			return nil
		case err != nil:
			return fmt.Errorf("cannot read UDP packets: %w", err)
		}
		s.Flows.Heard(from)
		a, ok := from.(*net.UDPAddr)
		if ok && len(bytes.Trim(b[:n], "\r\n\x00")) > 0 { // otherwise it is a keep-alive
			raw := bytes.Clone(b[:n])
			scan := func() error {
				m.ScanDatagram(raw)
				return nil
			}
			if s.Panics.Contain(panics.Place{Kind: panics.SIP}, scan) == nil {
				s.take(local, a, &m, raw)
			}
		}
	}
}

// Peers returns the number of addresses with state.
func (s *Server) Peers() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.peers)
}

func (s *Server) stop() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stopped = true
	for _, p := range s.peers {
		if p.forget != nil {
			p.forget.Stop()
		}
		for _, x := range p.past {
			x.settle()
		}
		p.dropOut()
	}
}

// take handles a received message. It keeps raw, of which m is a view.
func (s *Server) take(local net.Addr, remote *net.UDPAddr, m *flow.Message, raw []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	at := remote.AddrPort()
	p := s.peers[at]
	if p == nil {
		p = &peer{server: s, key: at, remote: remote}
	}
	p.local = local
	it := item{raw: raw}
	switch {
	case !m.Request():
		if len(p.out) == 0 || p.out[0].answer != answerKey(m) {
			return // it has already been answered
		}
		if m.Status < 200 {
			return
		}
		p.out[0].again.Stop()
		p.out = p.out[1:]
		p.sendNext()
	case m.Is("ACK"):
		for _, x := range p.past {
			if x.invite != "" && x.invite == ackKey(m) {
				x.settle()
			}
		}
	case m.Err == nil:
		x := &exchange{key: requestKey(m), came: time.Now()}
		for _, old := range p.past {
			if old.key == x.key { // the peer gets the same answer again; if there is none, the request is still being handled
				p.write(old.answer)
				return
			}
		}
		if m.Is("INVITE") {
			x.invite = ackKey(m)
		}
		it.exchange = x
	}
	if m.Request() && (len(p.in) >= maxPending || !p.working && s.working >= maxWorkers) {
		if s.Explain != nil {
			s.Explain.RefusedPeer(remote, "UDP", "udp_busy", nil)
		}
		s.Refused("udp_busy")
		return
	}
	s.peers[at] = p
	if it.exchange != nil {
		p.remember(it.exchange)
	}
	p.in = append(p.in, it)
	if !p.working {
		p.working = true
		s.working++
		s.workers.Go(p.work)
	}
}

// work passes a peer's messages to the application. If the application blocks, only this peer has to wait.
func (p *peer) work() {
	s := p.server
	s.mu.Lock()
	defer s.mu.Unlock()
	for len(p.in) > 0 {
		it := p.in[0]
		p.in[0] = item{}
		p.in = p.in[1:]
		local := p.local
		s.mu.Unlock()
		taken := s.Flows.Receive(local, p.remote, s.App, it.raw, s.send)
		s.mu.Lock()
		if !taken && it.exchange != nil { // there will be no answer, so a repetition must be handled
			p.past = slices.DeleteFunc(p.past, func(x *exchange) bool { return x == it.exchange })
		}
	}
	p.in, p.working = nil, false
	s.working--
	p.leave()
}

// leave removes a peer without activity.
func (p *peer) leave() {
	if p.working || len(p.past)+len(p.out) > 0 {
		return
	}
	if p.forget != nil {
		p.forget.Stop()
	}
	if p.server.peers[p.key] == p {
		delete(p.server.peers, p.key)
	}
}

// remember stores a request, to detect repetitions.
func (p *peer) remember(x *exchange) {
	p.past = append(p.past, x)
	excess := len(p.past) - maxRemembered
	p.past = slices.DeleteFunc(p.past, func(old *exchange) bool {
		if excess <= 0 || old.answer == nil && excess <= maxUnanswered {
			return false
		}
		old.settle()
		excess--
		return true
	})
	if p.forget == nil {
		p.forget = time.AfterFunc(timerJ, p.forgetOld)
	}
}

func (p *peer) forgetOld() {
	p.server.mu.Lock()
	defer p.server.mu.Unlock()
	p.past = slices.DeleteFunc(p.past, func(x *exchange) bool { return time.Since(x.came) >= timerJ })
	if p.forget = nil; len(p.past) > 0 && !p.server.stopped {
		p.forget = time.AfterFunc(timerJ-time.Since(p.past[0].came), p.forgetOld)
	}
	p.leave()
}

// settle ends the repetition of an answer.
func (x *exchange) settle() {
	if x.ended = true; x.again != nil {
		x.again.Stop()
	}
}

// send sends our messages on a flow. It is called with the flow's lock and does not wait.
func (s *Server) send(c *flow.Conn, raw []byte) {
	var m flow.Message
	for len(raw) > 0 { // there may be several answers
		one := raw[:m.ScanFirst(raw)]
		if len(one) == 0 {
			s.Refused("udp_own")
			return
		}
		raw = raw[len(one):]
		if m.Request() && len(one) > s.maxRequest(c.Remote()) {
			go c.Close(tooLarge) // on another goroutine, because the flow is locked
			return
		}
		s.sendOne(c, &m, one)
	}
}

func (s *Server) sendOne(c *flow.Conn, m *flow.Message, raw []byte) {
	a, ok := c.Remote().(*net.UDPAddr)
	if !ok {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	at := a.AddrPort()
	p := s.peers[at]
	if p == nil {
		p = &peer{server: s, key: at, local: c.Local(), remote: a}
	}
	switch {
	case s.stopped:
	case m.Is(benotify):
		p.write(raw)
	case m.Request():
		s.peers[at] = p
		if len(p.out) > 0 && p.out[0].conn != c { // these belong to a flow that has ended
			p.dropOut()
		}
		if len(p.out) >= maxWaiting {
			go c.Close(flow.ClosedOverflow) // the same
			return
		}
		if p.out = append(p.out, &outgoing{conn: c, answer: answerKey(m), raw: raw}); len(p.out) == 1 {
			p.sendNext()
		}
	default:
		p.write(raw)
		p.answered(requestKey(m), m.Status, raw)
	}
}

// answered stores an answer, so that it can be repeated. A 200 to an INVITE is repeated until the ACK arrives (RFC
// 3261 section 13.3.1.4); if there is never one, a probe later finds out that the peer is gone. All other answers are
// only repeated when the request is. Repeating them without a request would help attackers who forge addresses.
func (p *peer) answered(key string, status int, raw []byte) {
	for _, x := range p.past {
		if x.key != key || x.answer != nil {
			continue
		}
		x.answer = raw
		if x.invite == "" || x.ended || status >= 300 {
			return
		}
		pause := timerT1
		x.again = time.AfterFunc(pause, func() {
			p.server.mu.Lock()
			defer p.server.mu.Unlock()
			if x.ended || p.server.stopped || time.Since(x.came) >= timerJ {
				return
			}
			p.write(raw)
			pause = min(2*pause, timerT2)
			x.again.Reset(pause)
		})
		return
	}
}

// sendNext sends the first waiting request.
func (p *peer) sendNext() {
	if len(p.out) == 0 {
		p.leave()
		return
	}
	o := p.out[0]
	o.sent, o.pause = time.Now(), timerT1
	p.write(o.raw)
	o.again = time.AfterFunc(o.pause, func() { p.sendAgain(o) })
}

// sendAgain repeats an unanswered request (RFC 3261 section 17.1.2.2). When the time for the answer is over, the peer
// counts as gone.
func (p *peer) sendAgain(o *outgoing) {
	s := p.server
	open := o.conn.Open()
	s.mu.Lock()
	gone := false
	switch {
	case s.stopped || len(p.out) == 0 || p.out[0] != o: // it was answered just now
	case !open:
		p.dropOut()
		p.leave()
	case time.Since(o.sent) >= s.Patience:
		gone = true
		p.dropOut()
		p.leave()
	default:
		p.write(o.raw)
		o.pause = min(2*o.pause, timerT2)
		o.again.Reset(o.pause)
	}
	s.mu.Unlock()
	if gone {
		o.conn.Close(flow.ClosedUnanswered)
	}
}

// dropOut discards the waiting requests.
func (p *peer) dropOut() {
	if len(p.out) > 0 {
		p.out[0].again.Stop()
	}
	p.out = nil
}

func (p *peer) write(raw []byte) {
	if len(raw) == 0 {
		return
	}
	if err := p.server.socket.write(p.local, p.remote, raw); err != nil && !errors.Is(err, net.ErrClosed) {
		p.server.Refused("udp_write")
	}
}

// requestKey returns a key that identifies a request of a peer and its answer. An answer copies all parts of the key.
// The branch alone is not enough, because clients may send the same one again (seen of pidgin-sipe).
func requestKey(m *flow.Message) string {
	return flow.SameVia(m.Get(flow.Via)) + "\n" + string(m.Get(flow.CallID)) + "\n" + string(m.Get(flow.CSeq))
}

// answerKey returns a key that identifies the answer to one of our requests.
func answerKey(m *flow.Message) string {
	return string(m.Get(flow.CallID)) + "\n" + string(m.Get(flow.CSeq))
}

// ackKey returns the key that an ACK has in common with its INVITE.
func ackKey(m *flow.Message) string { return fmt.Sprint(string(m.Get(flow.CallID)), "\n", m.Seq) }

// maxRequest returns the maximum size of a request to a peer: 1,300 bytes, because the MTU of the path is not known
// (RFC 3261 section 18.1.1). On the same host the limit is larger. Answers are limited only by the size of a packet,
// because they cannot use another transport.
func (s *Server) maxRequest(remote net.Addr) int {
	if s.Flows.Exempts(remote) {
		return maxDatagram - 200
	}
	return 1300
}

const (
	// maxDatagram is the space in an IPv4 packet after the headers of IP and UDP.
	maxDatagram = 65507

	tooLarge = "too_large_for_udp"

	// benotify is a NOTIFY without an answer ([MS-SIP] section 3.5), so it is sent only once.
	benotify = "BENOTIFY"
)
