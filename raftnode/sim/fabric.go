package sim

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"sync"
	"syscall"
	"time"

	"parley/log/event"
	"parley/raftnode"
)

// fabric is the network of the pool, in memory and in virtual time. A stream behaves like TCP: bytes keep their
// order. A cut link delays them until it is healed, or for ever if the reader gives up first. The end of a stream is
// also delayed by a cut link.
type fabric struct {
	mu       sync.Mutex
	rng      *rand.Rand
	delay    time.Duration // maximum delay of a chunk
	ports    map[event.NodeID]*port
	cut      map[link]bool
	filtered map[link]bool         // no new stream can be opened in this direction
	narrow   map[link]bool         // a large write stalls its stream in this direction
	hung     map[event.NodeID]bool // these nodes accept streams, but neither read nor write
	walled   map[event.NodeID]bool // no new stream reaches these nodes
	refusing map[event.NodeID]bool // new streams to these nodes are refused, although they run
	conns    map[*conn]struct{}
	changed  chan struct{} // closed and replaced when a link or a port changes
}

type link struct{ from, to event.NodeID }

func newFabric(rng *rand.Rand, delay time.Duration) *fabric {
	return &fabric{rng: rng, delay: delay, ports: map[event.NodeID]*port{}, cut: map[link]bool{}, hung: map[event.NodeID]bool{}, conns: map[*conn]struct{}{},
		walled: map[event.NodeID]bool{}, refusing: map[event.NodeID]bool{}, filtered: map[link]bool{},
		narrow: map[link]bool{}, changed: make(chan struct{})}
}

// update makes a change and wakes all streams.
func (f *fabric) update(change func()) {
	f.mu.Lock()
	change()
	close(f.changed)
	f.changed = make(chan struct{})
	conns := make([]*conn, 0, len(f.conns))
	for c := range f.conns {
		conns = append(conns, c)
	}
	f.mu.Unlock()
	for _, c := range conns {
		c.in.kick()
	}
}

func (f *fabric) sever(from, to event.NodeID) { f.update(func() { f.cut[link{from, to}] = true }) }
func (f *fabric) hang(id event.NodeID)        { f.update(func() { f.hung[id] = true }) }
func (f *fabric) resume(id event.NodeID)      { f.update(func() { delete(f.hung, id) }) }

func (f *fabric) heal() {
	f.update(func() {
		clear(f.cut)
		clear(f.filtered)
		clear(f.narrow)
		clear(f.hung)
		clear(f.walled)
		clear(f.refusing)
	})
}

// refuse ends the streams of a node, and refuses new ones to it. It can still open streams itself.
func (f *fabric) refuse(id event.NodeID) {
	f.update(func() { f.refusing[id] = true })
	f.closeStreams(id)
}

// filter ends the streams between two nodes, and drops new ones in one direction, as a firewall with state does.
func (f *fabric) filter(from, to event.NodeID) {
	f.update(func() { f.filtered[link{from, to}] = true })
	f.closeWhere(func(c *conn) bool { return c.self == to && c.peer == from })
}

// narrowBytes is the largest write that passes a narrow link: a little less than Ethernet carries in a packet.
const narrowBytes = 1400

// dropLargePackets makes a link narrow, as a tunnel with a wrong MTU does.
func (f *fabric) dropLargePackets(from, to event.NodeID) {
	f.update(func() { f.narrow[link{from, to}] = true })
}

func (f *fabric) isNarrow(from, to event.NodeID) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.narrow[link{from, to}]
}

func (f *fabric) open(from, to event.NodeID) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return !f.cut[link{from, to}] && !f.hung[from] && !f.hung[to]
}

func (f *fabric) arrival() time.Time {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.delay == 0 {
		return time.Now()
	}
	return time.Now().Add(time.Duration(f.rng.Int64N(int64(f.delay))))
}

// attach connects a node to the network.
func (f *fabric) attach(id event.NodeID) *port {
	p := &port{f: f, id: id, calls: make(chan call), done: make(chan struct{})}
	f.update(func() { f.ports[id] = p })
	return p
}

// unplug disconnects a node: no more bytes leave it.
func (f *fabric) unplug(id event.NodeID) {
	f.update(func() {
		if p := f.ports[id]; p != nil {
			p.unplugged = true
			delete(f.ports, id)
		}
	})
	f.closeStreams(id)
}

func (f *fabric) closeStreams(id event.NodeID) {
	f.closeWhere(func(c *conn) bool { return c.self == id })
}

func (f *fabric) closeWhere(test func(*conn) bool) {
	var mine []*conn
	f.update(func() {
		for c := range f.conns {
			if test(c) {
				mine = append(mine, c)
			}
		}
	})
	for _, c := range mine {
		c.Close()
	}
}

// port connects a node to the network.
type port struct {
	f         *fabric
	id        event.NodeID
	calls     chan call
	done      chan struct{}
	once      sync.Once
	unplugged bool // guarded by f.mu
}

type call struct {
	conn     *conn
	from     event.NodeID
	protocol raftnode.Protocol
}

var _ raftnode.Network = (*port)(nil)

// Dial implements raftnode.Network.
func (p *port) Dial(ctx context.Context, to event.NodeID, _ string, protocol raftnode.Protocol) (net.Conn, error) {
	for {
		p.f.mu.Lock()
		target, self, changed := p.f.ports[to], p.unplugged, p.f.changed
		open := !p.f.cut[link{p.id, to}] && !p.f.cut[link{to, p.id}] && !p.f.walled[to] && !p.f.filtered[link{p.id, to}]
		if p.f.refusing[to] {
			target = nil
		}
		p.f.mu.Unlock()
		switch {
		case self:
			return nil, errors.New("this node is disconnected")
		case open && target == nil:
			return nil, fmt.Errorf("node %s: %w", to, syscall.ECONNREFUSED)
		case open:
			here, there := p.f.pair(p.id, to)
			select {
			case target.calls <- call{there, p.id, protocol}:
				return here, nil
			case <-target.done:
			case <-ctx.Done():
			}
			here.Close()
			there.Close()
			return nil, fmt.Errorf("node %s: no answer: %w", to, context.Cause(ctx))
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return nil, fmt.Errorf("node %s: no answer: %w", to, ctx.Err())
		}
	}
}

// Accept implements raftnode.Network.
func (p *port) Accept() (net.Conn, event.NodeID, raftnode.Protocol, error) {
	select {
	case c := <-p.calls:
		return c.conn, c.from, c.protocol, nil
	case <-p.done:
		return nil, "", "", net.ErrClosed
	}
}

// Close implements raftnode.Network.
func (p *port) Close() error {
	p.once.Do(func() { close(p.done) })
	return nil
}

func (f *fabric) pair(a, b event.NodeID) (*conn, *conn) {
	ab, ba := newPipe(f, a, b), newPipe(f, b, a)
	x, y := &conn{f: f, self: a, peer: b, in: ba, out: ab}, &conn{f: f, self: b, peer: a, in: ab, out: ba}
	f.mu.Lock()
	f.conns[x], f.conns[y] = struct{}{}, struct{}{}
	f.mu.Unlock()
	return x, y
}

// conn is one end of a stream.
type conn struct {
	f          *fabric
	self, peer event.NodeID
	in, out    *pipe
}

// Read implements net.Conn.
func (c *conn) Read(b []byte) (int, error) { return c.in.read(b) }

// Write implements net.Conn.
func (c *conn) Write(b []byte) (int, error) { return c.out.write(b) }

// Close implements net.Conn.
func (c *conn) Close() error {
	c.f.mu.Lock()
	delete(c.f.conns, c)
	c.f.mu.Unlock()
	c.in.end(func(p *pipe) { p.noReader = true })
	c.out.end(func(p *pipe) { p.noWriter = true })
	return nil
}

// The rest of net.Conn.
func (c *conn) LocalAddr() net.Addr  { return addr(c.self) }
func (c *conn) RemoteAddr() net.Addr { return addr(c.peer) }
func (c *conn) SetDeadline(t time.Time) error {
	return errors.Join(c.SetReadDeadline(t), c.SetWriteDeadline(t))
}
func (c *conn) SetReadDeadline(t time.Time) error {
	c.in.end(func(p *pipe) { p.readBy = t })
	return nil
}
func (c *conn) SetWriteDeadline(t time.Time) error {
	c.out.end(func(p *pipe) { p.writeBy = t })
	return nil
}

type addr event.NodeID

func (a addr) Network() string { return "sim" }
func (a addr) String() string  { return string(a) }

// pipe is one direction of a stream.
type pipe struct {
	f        *fabric
	from, to event.NodeID

	mu                 sync.Mutex
	chunks             []chunk
	size               int
	noReader, noWriter bool
	readBy, writeBy    time.Time
	changed            chan struct{}
}

type chunk struct {
	data []byte
	at   time.Time // of arrival
}

// window is how many bytes a stream buffers before its writer must wait.
const window = 4 << 20

func newPipe(f *fabric, from, to event.NodeID) *pipe {
	return &pipe{f: f, from: from, to: to, changed: make(chan struct{})}
}

func (p *pipe) kick() { p.end(func(*pipe) {}) }

func (p *pipe) end(change func(*pipe)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	change(p)
	close(p.changed)
	p.changed = make(chan struct{})
}

func (p *pipe) write(b []byte) (int, error) {
	for {
		at := p.f.arrival()
		p.mu.Lock()
		switch now := time.Now(); {
		case p.noWriter:
			p.mu.Unlock()
			return 0, net.ErrClosed
		case p.noReader && p.f.open(p.to, p.from): // the reset arrives
			p.mu.Unlock()
			return 0, errors.New("connection reset")
		case !p.writeBy.IsZero() && !now.Before(p.writeBy):
			p.mu.Unlock()
			return 0, os.ErrDeadlineExceeded
		case p.size < window:
			if n := len(p.chunks); n > 0 && at.Before(p.chunks[n-1].at) {
				at = p.chunks[n-1].at
			}
			p.chunks = append(p.chunks, chunk{append([]byte(nil), b...), at})
			p.size += len(b)
			close(p.changed)
			p.changed = make(chan struct{})
			p.mu.Unlock()
			return len(b), nil
		}
		p.wait(p.writeBy)
	}
}

func (p *pipe) read(b []byte) (int, error) {
	if len(b) == 0 {
		return 0, nil
	}
	for {
		open, narrow := p.f.open(p.from, p.to), p.f.isNarrow(p.from, p.to)
		p.mu.Lock()
		if narrow && len(p.chunks) > 0 && len(p.chunks[0].data) > narrowBytes {
			open = false
		}
		now, until := time.Now(), p.readBy
		switch {
		case p.noReader:
			p.mu.Unlock()
			return 0, net.ErrClosed
		case len(p.chunks) > 0 && open && !now.Before(p.chunks[0].at):
			c := &p.chunks[0]
			n := copy(b, c.data)
			p.size -= n
			if c.data = c.data[n:]; len(c.data) == 0 {
				p.chunks = p.chunks[1:]
			}
			close(p.changed)
			p.changed = make(chan struct{})
			p.mu.Unlock()
			return n, nil
		case len(p.chunks) == 0 && p.noWriter && open:
			p.mu.Unlock()
			return 0, io.EOF
		case !p.readBy.IsZero() && !now.Before(p.readBy):
			p.mu.Unlock()
			return 0, os.ErrDeadlineExceeded
		case len(p.chunks) > 0 && open && (until.IsZero() || p.chunks[0].at.Before(until)):
			until = p.chunks[0].at
		}
		p.wait(until)
	}
}

// wait must be called with mu locked, and unlocks it. It returns when something has changed or at the time until.
func (p *pipe) wait(until time.Time) {
	changed := p.changed
	p.mu.Unlock()
	if until.IsZero() {
		<-changed
		return
	}
	t := time.NewTimer(time.Until(until))
	defer t.Stop()
	select {
	case <-changed:
	case <-t.C:
	}
}
