package flow

import (
	"net"
	"sync"
	"sync/atomic"
	"time"

	"parley/internal/base/panics"
)

// Datagrams turns datagrams into flows, one for each address of a peer. The application uses them like connections.
// The code that sends and receives the datagrams handles retransmission.
type Datagrams struct {
	limits  Limits
	handler Handler
	account *account

	mu      panics.Mutex
	flows   map[string]*datagramFlow
	closing sync.WaitGroup // running calls of Closed
}

type datagramFlow struct {
	conn *Conn
	msg  Message
	gone atomic.Bool // Closed was called or will be called
}

// NewDatagrams returns an empty table of flows.
func NewDatagrams(l Limits, h Handler) *Datagrams {
	l.defaults()
	d := &Datagrams{limits: l, handler: h, flows: map[string]*datagramFlow{}}
	d.account = newAccount(&d.limits)
	return d
}

// Receive handles one message from an address. send sends messages back on the flow. It is called with the flow's
// lock, so it must not wait. Receive returns false if there will be no answer, as if the message had been lost: there
// are too many flows, the flow was closed, or the application has dropped the message.
func (d *Datagrams) Receive(local, remote net.Addr, app any, raw []byte, send func(*Conn, []byte)) bool {
	f := d.flow(local, remote, app, send)
	if f == nil {
		return false
	}
	f.conn.reading.Lock()
	defer f.conn.reading.Unlock()
	if f.gone.Load() || !f.conn.Open() {
		return false
	}
	f.conn.lastRead.Store(time.Now().UnixNano())
	f.conn.dropped = false
	f.msg.Source = f.conn.source
	f.conn.containAsReader(func() { // after a panic the message counts as taken, so its repetitions are ignored
		f.msg.ScanDatagram(raw)
		d.handler.Message(f.conn, &f.msg)
		f.conn.runAfter()
	})
	return !f.conn.dropped
}

func (d *Datagrams) flow(local, remote net.Addr, app any, send func(*Conn, []byte)) *datagramFlow {
	key := remote.String()
	d.mu.Lock()
	defer d.mu.Unlock()
	if f := d.flows[key]; f != nil {
		return f
	}
	if reason := d.account.open(remote); reason != "" {
		explain(d.handler, remote, "UDP", reason, nil)
		d.handler.Refused(reason)
		return nil
	}
	now := time.Now()
	c := &Conn{App: app, remote: remote, local: local, opened: now, account: d.account, datagram: send, source: sourceOf(remote)}
	c.panics = recorderOf(d.handler)
	c.lastRead.Store(now.UnixNano())
	f := &datagramFlow{conn: c}
	d.handler.Opened(c)
	d.flows[key] = f
	return f
}

// Exempts is Limits.Exempts.
func (d *Datagrams) Exempts(peer net.Addr) bool { return d.limits.Exempts(peer) }

// Heard records activity of an address that does not reach Receive, such as keep-alives and repetitions.
func (d *Datagrams) Heard(remote net.Addr) {
	key := remote.String()
	d.mu.Lock()
	defer d.mu.Unlock()
	if f := d.flows[key]; f != nil {
		f.conn.lastRead.Store(time.Now().UnixNano())
	}
}

// ScanDatagram scans a datagram, which must be exactly one message.
func (m *Message) ScanDatagram(raw []byte) {
	f := framer{datagram: true}
	switch kind, _ := f.cut(raw, m); {
	case kind == needMore && f.need > 0:
		m.fail(malformed("Body Shorter Than Content-Length"))
	case kind != gotMsg:
		m.scanHead(nil)
	}
}

// ScanFirst scans the first message in b and returns the number of its bytes, or 0 if it is not complete.
func (m *Message) ScanFirst(b []byte) int {
	var f framer
	if kind, n := f.cut(b, m); kind == gotMsg && (m.Err == nil || !m.Err.Fatal) {
		return n
	}
	return 0
}

// Drop leaves the current message without an answer, as if the network had lost it. It is only for datagrams, because
// a stream loses nothing.
func (c *Conn) Drop() { c.dropped = true }

// Sweep removes the flows that are closed or over a time limit. It does not wait: a flow whose message is still being
// handled is closed for the application afterwards.
func (d *Datagrams) Sweep(now time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for key, f := range d.flows {
		if reason := f.conn.overdue(now, &d.limits); reason != "" {
			f.conn.Close(reason)
		}
		if f.conn.Open() {
			continue
		}
		delete(d.flows, key)
		f.conn.Known()
		d.account.end()
		f.gone.Store(true)
		d.closing.Go(func() {
			f.conn.reading.Lock()
			defer f.conn.reading.Unlock()
			d.handler.Closed(f.conn, f.conn.closeReason())
		})
	}
}

// Wait waits until Closed was called for every flow that was swept. Sweep must not be called meanwhile.
func (d *Datagrams) Wait() { d.closing.Wait() }

// Conns returns the flows.
func (d *Datagrams) Conns() []*Conn {
	d.mu.Lock()
	defer d.mu.Unlock()
	all := make([]*Conn, 0, len(d.flows))
	for _, f := range d.flows {
		all = append(all, f.conn)
	}
	return all
}

func (c *Conn) closeReason() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.reason
}
