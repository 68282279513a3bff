package flow

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"parley/internal/base/panics"
	"parley/internal/base/shortage"
)

// Limits are the limits for all flows of a server. The UDP flows of each address have limits of their own. Zero
// fields get the defaults.
type Limits struct {
	Conns          int           // open flows; default 30000
	Unknown        int           // open flows without a known user; further connections wait; default 2000
	UnknownPerHost int           // the same from one host that is not exempt; further ones wait; default 64
	Idle           time.Duration // time without any data from the peer, keep-alives included; default 300 s
	Half           time.Duration // time in which a message must be complete; default 30 s
	First          time.Duration // time until the application must know the user; default 30 s
	Handshake      time.Duration // time for the TLS handshake; default 10 s
	Ticket         int           // bytes of one line with credentials that may exceed MaxLine and MaxHead on a stream; default 0
	LimitLoopback  bool          // peers on loopback addresses have the same limits as others
	Surplus        int           // flows above Conns, so that they can be told when to try again; default 0
}

// Exempts reports whether a peer is exempt from the limits for one host or one flow.
func (l *Limits) Exempts(peer net.Addr) bool { return !l.LimitLoopback && isLoopback(peer) }

func (l *Limits) defaults() {
	set := func(p *int, v int) {
		if *p == 0 {
			*p = v
		}
	}
	set(&l.Conns, 30000)
	set(&l.Unknown, 2000)
	set(&l.UnknownPerHost, 64)
	dur := func(p *time.Duration, v time.Duration) {
		if *p == 0 {
			*p = v
		}
	}
	dur(&l.Idle, 300*time.Second)
	dur(&l.Half, 30*time.Second)
	dur(&l.First, 30*time.Second)
	dur(&l.Handshake, 10*time.Second)
}

// Server has the connections of all listeners.
type Server struct {
	limits  Limits
	handler Handler
	account *account
	idle    idlePoller

	mu        panics.Mutex
	conns     map[*Conn]struct{}
	trunks    map[string]*Conn
	listeners map[net.Listener]struct{}
	stopped   bool
	held      time.Time // until then no connections are accepted while elsewhere returns true
	elsewhere func() bool
	wg        sync.WaitGroup
}

// NewServer returns a server without listeners.
func NewServer(l Limits, h Handler) *Server {
	l.defaults()
	s := &Server{limits: l, handler: h, conns: map[*Conn]struct{}{}, trunks: map[string]*Conn{}, listeners: map[net.Listener]struct{}{}}
	s.account = newAccount(&s.limits)
	return s
}

// ErrStopped says that the server accepts no more connections.
var ErrStopped = errors.New("the server for SIP connections is stopped")

// Serve accepts connections until the listener is closed or the server is stopped, and then returns nil. With conf
// the connections use TLS. app is the initial value of Conn.App.
func (s *Server) Serve(l net.Listener, conf *tls.Config, app any) error {
	s.mu.Lock()
	if s.stopped {
		s.mu.Unlock()
		return ErrStopped
	}
	s.listeners[l] = struct{}{}
	s.mu.Unlock()
	defer func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.listeners, l)
	}()
	for pause := time.Duration(0); ; {
		nc, err := l.Accept()
		if err == nil {
			pause = 0
			s.accept(nc, conf, app)
			continue
		}
		if errors.Is(err, net.ErrClosed) {
			return nil
		}
		// The process has no free descriptors, or the peer has closed the connection. Continue after a pause.
		if pause = min(max(2*pause, 5*time.Millisecond), time.Second); pause == time.Second {
			s.handler.Refused("accept_error")
		}
		time.Sleep(pause)
		s.mu.Lock()
		stopped := s.stopped
		s.mu.Unlock()
		if stopped {
			return fmt.Errorf("cannot accept connections on %s: %w", l.Addr(), err)
		}
	}
}

func (s *Server) accept(nc net.Conn, conf *tls.Config, app any) { s.start(newConn(nc, conf), app) }

func (s *Server) start(c *Conn, app any) {
	c.account, c.panics, c.App = s.account, recorderOf(s.handler), app
	if reason := s.admitInTurn(c); reason != "" {
		explain(s.handler, c.remote, c.Transport(), reason, nil)
		s.handler.Refused(reason) // counted before the client can notice
		c.tcp.Close()             //nolint:errcheck // nothing was written to it
		return
	}
	ended := func() {
		s.forget(c)
		s.wg.Done()
	}
	go func() {
		isPrepared := false
		c.Contain(func() { isPrepared = s.prepare(c) })
		if !isPrepared {
			ended()
			return
		}
		c.read(s.handler, &s.idle, ended)
	}()
}

// prepare waits for the turn of a connection and does its TLS handshake. If that fails, it closes the connection.
func (s *Server) prepare(c *Conn) bool {
	if !c.awaitTurn() {
		c.Close(ClosedSilent)
		explain(s.handler, c.remote, c.Transport(), tooManyOfHost, nil)
		s.handler.Refused(tooManyOfHost)
		return false
	}
	if c.secure {
		if !s.mayShakeHands(c) {
			c.Close(ClosedHandshake)
			explain(s.handler, c.remote, c.Transport(), "overload", nil)
			s.handler.Refused("overload")
			return false
		}
		c.probed.Store(time.Now().UnixNano()) // its wait does not count against Limits.First
		ctx, cancel := context.WithTimeout(context.Background(), s.limits.Handshake)
		err := c.nc.(*tls.Conn).HandshakeContext(ctx)
		cancel()
		if err != nil {
			c.Close(ClosedHandshake)
			if !isProbe(c.nc.(*tls.Conn), err) {
				explain(s.handler, c.remote, c.Transport(), ClosedHandshake, err)
			}
			s.handler.Refused(ClosedHandshake)
			return false
		}
	}
	return true
}

func newConn(nc net.Conn, conf *tls.Config) *Conn {
	c := &Conn{tcp: nc, socket: socket{Conn: nc}, remote: nc.RemoteAddr(), local: nc.LocalAddr(), opened: time.Now()}
	c.nc = &c.socket
	c.lastRead.Store(c.opened.UnixNano())
	c.source = sourceOf(c.remote)
	if t, ok := socketOf(nc); ok {
		tune(t)
		if conf == nil {
			c.initTry(t)
		}
	}
	if conf != nil {
		c.secure, c.nc = true, tls.Server(&c.socket, conf)
	}
	return c
}

// mayShakeHands lets a handler hold or refuse a TLS handshake. HandshakeAfter learns how long the client has waited.
func (s *Server) mayShakeHands(c *Conn) bool {
	switch h := s.handler.(type) {
	case interface{ HandshakeAfter(time.Duration) bool }:
		return h.HandshakeAfter(c.waited())
	case interface{ Handshake() bool }:
		return h.Handshake()
	}
	return true
}

// socketOf returns the socket of a connection without TLS, also below the PROXY protocol. It is not for reads.
func socketOf(nc net.Conn) (*net.TCPConn, bool) {
	if layer, ok := nc.(interface{ NetConn() net.Conn }); ok {
		nc = layer.NetConn()
	}
	t, ok := nc.(*net.TCPConn)
	return t, ok
}

// admitInTurn is admit, but waits while too many connections have no user yet. Each of those soon signs in or is
// closed. Meanwhile the listener accepts nothing, so later clients wait in the kernel and cost this process no memory.
func (s *Server) admitInTurn(c *Conn) string {
	for {
		if reason := s.admit(c); reason != tooManyUnknown {
			return reason
		}
		time.Sleep(10 * time.Millisecond)
		c.opened = time.Now() // its wait counts against no time limit
		c.lastRead.Store(c.opened.UnixNano())
	}
}

// admit counts a new connection, or returns the reason to refuse it.
func (s *Server) admit(c *Conn) string {
	if s.holds() {
		return "held"
	}
	if c.supply() == shortage.Reserved {
		return tooMany
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stopped {
		return "stopped"
	}
	turn, reason := s.account.openOrQueue(c.remote)
	if reason != "" {
		return reason
	}
	c.turn = turn
	s.conns[c] = struct{}{}
	s.wg.Add(1)
	return ""
}

func (s *Server) forget(c *Conn) {
	c.Known()
	s.account.end()
	s.mu.Lock()
	delete(s.conns, c)
	s.mu.Unlock()
}

// Usage returns how many flows count towards Limits.Conns, and that limit.
func (s *Server) Usage() (open, limit int) {
	s.account.mu.Lock()
	defer s.account.mu.Unlock()
	return s.account.all, s.limits.Conns
}

// Count returns the number of connections.
func (s *Server) Count() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.conns)
}

// Conns returns the flows: the connections, with trunks in the place of their lines.
func (s *Server) Conns() []*Conn {
	return append(slices.DeleteFunc(s.connections(), func(c *Conn) bool { return c.lineOf.Load() != nil }), s.Trunks()...)
}

func (s *Server) connections() []*Conn {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := make([]*Conn, 0, len(s.conns))
	for c := range s.conns {
		all = append(all, c)
	}
	return all
}

// Sweep closes the connections that are over a time limit. The application calls it about once a second, so that
// connections need no timers of their own.
func (s *Server) Sweep(now time.Time) {
	for _, c := range s.connections() {
		if reason := c.overdue(now, &s.limits); reason != "" {
			c.Close(reason)
		}
	}
}

func (c *Conn) overdue(now time.Time, l *Limits) string {
	nanos := now.UnixNano()
	half := c.halfSince.Load()
	switch {
	case c.Stalled(now): // the peer may have sent more
	case nanos-c.lastRead.Load() > int64(l.Idle) && !c.mayIdle(now):
		return ClosedIdle
	case half != 0 && nanos-half > int64(l.Half):
		return ClosedHalf
	case !c.known.Load() && now.Sub(c.opened) > l.First && nanos-c.probed.Load() > int64(l.First):
		return ClosedSilent
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.head < len(c.queue) && c.age()-c.queue[c.head].at > uint32(maxQueuedAge/time.Second) {
		return ClosedSlow
	}
	return ""
}

// Hold refuses new connections for some time, while elsewhere reports that other servers accept them.
func (s *Server) Hold(d time.Duration, elsewhere func() bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.held, s.elsewhere = time.Now().Add(d), elsewhere
}

func (s *Server) holds() bool {
	s.mu.Lock()
	held, elsewhere := s.held, s.elsewhere
	s.mu.Unlock()
	return time.Now().Before(held) && elsewhere()
}

// StopAccepting closes the listeners.
func (s *Server) StopAccepting() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stopped = true
	for l := range s.listeners {
		l.Close() //nolint:errcheck // it is closed even after an error
	}
}

// Wait waits until all connections are closed, or ctx ends.
func (s *Server) Wait(ctx context.Context) error {
	done := make(chan struct{})
	go func() { s.wg.Wait(); close(done) }()
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
