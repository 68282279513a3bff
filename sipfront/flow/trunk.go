package flow

import (
	"crypto/tls"
	"crypto/x509"
	"maps"
	"slices"
	"time"
)

// trunk makes one flow of all connections of a peer whose identity is proven, its lines. The flow outlives them, as a dialog
// does in RFC 3261. It sends on the newest line, and keeps its queue while there is none. What was on its way when a line
// broke stays unanswered.
type trunk struct {
	done chan struct{} // closed with the flow

	// guarded by the flow's lock
	lines []*Conn
	lost  time.Time // when the last outage began
}

// lastingLine is the age in seconds from which a line has ended an outage. A peer that refuses our certificate does so only
// after the handshake.
const lastingLine = 5

// Certificates returns the chain that the peer has shown. It has proven that it has the key, and nothing else.
func (c *Conn) Certificates() []*x509.Certificate {
	if t, ok := c.nc.(*tls.Conn); ok {
		return t.ConnectionState().PeerCertificates
	}
	return nil
}

// Adopt serves a connection that the application has opened. app is the initial value of Conn.App.
func (s *Server) Adopt(nc *tls.Conn, app any) {
	c := newConn(nc.NetConn(), new(tls.Config))
	c.nc = nc
	s.start(c, app)
}

// Join makes c a line of the trunk with a name: the handler gets its messages as those of the trunk. It is for Opened. If there
// is no such trunk, one is made, and opened is called with it instead of Opened. The application must close it.
func (s *Server) Join(c *Conn, name string, opened func(*Conn)) {
	c.Known()
	c.Carry(1)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stopped {
		c.Close(ClosedShutdown)
		return
	}
	if t := s.trunks[name]; t != nil && t.attach(c) {
		return
	}
	t := &Conn{secure: c.secure, remote: c.remote, source: c.source, local: c.local, opened: time.Now(), trunk: &trunk{done: make(chan struct{})}}
	t.panics = c.panics
	t.Carry(1)
	opened(t)
	t.attach(c)
	s.trunks[name] = t
	s.wg.Go(func() {
		<-t.trunk.done
		t.reading.Lock()
		defer t.reading.Unlock()
		s.handler.Closed(t, t.closeReason())
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.trunks[name] == t {
			delete(s.trunks, name)
		}
	})
}

// Trunks returns the flows that Join has made.
func (s *Server) Trunks() []*Conn {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Collect(maps.Values(s.trunks))
}

// Down reports whether the flow is a trunk without a line, and since when.
func (c *Conn) Down() (since time.Time, down bool) {
	if c.trunk == nil {
		return time.Time{}, false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.trunk.lost, len(c.trunk.lines) == 0
}

// attach returns false if the trunk is closed.
func (c *Conn) attach(line *Conn) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.state != open {
		return false
	}
	line.lineOf.Store(c)
	c.trunk.lines = append(c.trunk.lines, line)
	c.flushLocked()
	return true
}

func (c *Conn) detachLocked(line *Conn) {
	t := c.trunk
	if i := slices.Index(t.lines, line); i >= 0 {
		t.lines = slices.Delete(t.lines, i, i+1)
		if t.lost.IsZero() || line.age() >= lastingLine {
			t.lost = time.Now()
		}
	}
}

// detach takes a connection that has ended from its trunk, if it has one.
func (c *Conn) detach() {
	if t := c.lineOf.Load(); t != nil {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.detachLocked(c)
		t.drainedLocked()
	}
}

// outletLocked returns the connection on which the flow sends, or nil.
func (c *Conn) outletLocked() *Conn {
	switch {
	case c.trunk == nil:
		return c
	case len(c.trunk.lines) == 0:
		return nil
	}
	return c.trunk.lines[len(c.trunk.lines)-1]
}

// end closes the lines of a trunk that is being closed. If it has sent its queue, the peer gets time to read it.
func (t *trunk) end(reason string, finished bool) {
	for _, line := range t.lines {
		if finished {
			line.Finish(reason)
		} else {
			line.Close(reason)
		}
	}
	close(t.done)
}

// pass gives a message that c has read to the handler.
func (c *Conn) pass(h Handler, m *Message) {
	t := c.lineOf.Load()
	if t == nil {
		h.Message(c, m)
		return
	}
	t.reading.Lock()
	defer t.reading.Unlock()
	t.mu.Lock()
	state, outlet := t.state, t.outletLocked()
	t.mu.Unlock()
	if state != open {
		return
	}
	if !t.containAsReader(func() { h.Message(t, m) }) {
		return
	}
	if outlet != c || m.Err != nil { // an answer goes back the way that its request came (RFC 3261 section 18.2.2), before that is closed
		c.answers, t.answers = append(c.answers, t.answers...), t.answers[:0]
		c.flushAnswers()
	}
	t.containAsReader(t.runAfter)
}
