package raftnode

import (
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"parley/log/event"
	"parley/raftnode/internal/raftlogger"
	"parley/raftnode/internal/store"
)

// streamLayer accepts the streams of the peer port. It passes some to raft and the others to their own handlers.
type streamLayer struct {
	node     *Node
	incoming chan net.Conn     // raft's
	hungUp   chan event.NodeID // gets the caller when an incoming stream of raft has ended
	done     chan struct{}
	once     sync.Once
	closeErr error
	work     sync.WaitGroup

	mu     sync.Mutex
	conns  map[*trackedConn]struct{} // raft's, in and out
	barred map[event.NodeID]bool     // nodes that have committed other events than this one
	closed bool
}

func newStreamLayer(n *Node) *streamLayer {
	return &streamLayer{
		node: n, incoming: make(chan net.Conn), hungUp: make(chan event.NodeID, 16), done: make(chan struct{}),
		conns: map[*trackedConn]struct{}{}, barred: map[event.NodeID]bool{},
	}
}

// start begins to accept streams. All handlers must exist before.
func (l *streamLayer) start() { l.work.Go(l.dispatch) }

func (l *streamLayer) dispatch() {
	for {
		conn, from, protocol, err := l.node.cfg.Network.Accept()
		if err != nil {
			return
		}
		switch {
		case protocol == ProtocolVouch:
			l.node.vouch.accept(conn, from)
			continue
		case protocol == ProtocolForward && l.node.ready.Load() == nil:
			conn.Close() // the caller looks for the leader again
			continue
		case protocol == ProtocolForward:
			l.node.inbound.accept(conn, from)
			continue
		case !l.admits(from):
			conn.Close()
			continue
		}
		if conn = l.track(conn, from, true); conn == nil {
			continue
		}
		select {
		case l.incoming <- conn:
		case <-l.done:
			conn.Close()
			return
		}
	}
}

// trackedConn is a stream that is closed when the node stops. Raft sets one deadline for a whole call, but a call
// with large entries on a slow line may need longer. So here the deadline is for progress, not for the whole call.
type trackedConn struct {
	net.Conn
	peer     event.NodeID
	incoming bool
	layer    *streamLayer
	patience time.Duration // time without progress; 0: no deadline. Only one goroutine at a time uses a stream for a call
}

// progressBytes is how much is written before the deadline starts again.
const progressBytes = 64 << 10

// SetDeadline implements net.Conn.
func (c *trackedConn) SetDeadline(t time.Time) error {
	c.patience = 0
	if !t.IsZero() {
		c.patience = time.Until(t)
	}
	return c.Conn.SetDeadline(t)
}

// Write implements net.Conn.
func (c *trackedConn) Write(b []byte) (n int, err error) {
	for n < len(b) && err == nil {
		if c.patience > 0 {
			if err := c.Conn.SetDeadline(time.Now().Add(c.patience)); err != nil {
				return n, err
			}
		}
		var some int
		some, err = c.Conn.Write(b[n:min(len(b), n+progressBytes)])
		n += some
	}
	return n, err
}

// Close implements net.Conn.
func (c *trackedConn) Close() error {
	c.layer.mu.Lock()
	delete(c.layer.conns, c)
	c.layer.mu.Unlock()
	if c.incoming {
		select {
		case c.layer.hungUp <- c.peer:
		default: // the detector is busy, and notices a dead leader by its silence at the latest
		}
	}
	return c.Conn.Close()
}

// tracked returns the open streams of raft.
func (l *streamLayer) tracked() []*trackedConn {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Collect(maps.Keys(l.conns))
}

// track returns nil, and closes conn, if the layer is closed, the peer is barred, or a recovery forbids the stream.
func (l *streamLayer) track(conn net.Conn, peer event.NodeID, incoming bool) net.Conn {
	c := &trackedConn{Conn: conn, peer: peer, incoming: incoming, layer: l}
	v := l.node.vouch
	v.mu.Lock() // until the stream is in conns, where closeForbiddenStreams finds it
	defer v.mu.Unlock()
	allowed := v.mayExchange(peer, incoming, true)
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed || l.barred[peer] || !allowed {
		conn.Close()
		return nil
	}
	l.conns[c] = struct{}{}
	return c
}

// bar closes the streams of raft with a peer, and refuses new ones until the peer is not barred any more.
func (l *streamLayer) bar(peer event.NodeID, barred bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.barred[peer] == barred {
		return
	}
	l.barred[peer] = barred
	for c := range l.conns {
		if barred && c.peer == peer {
			c.Conn.Close()
		}
	}
}

// closeConns closes all streams of raft, and makes track refuse new ones.
func (l *streamLayer) closeConns() {
	l.mu.Lock()
	l.closed = true
	conns := l.conns
	l.conns = map[*trackedConn]struct{}{}
	l.mu.Unlock()
	for c := range conns {
		c.Conn.Close()
	}
}

// Accept implements raft.StreamLayer.
func (l *streamLayer) Accept() (net.Conn, error) {
	select {
	case c := <-l.incoming:
		return c, nil
	case <-l.done:
		return nil, net.ErrClosed
	}
}

// Close implements raft.StreamLayer. It is called by raft's transport and by the node.
func (l *streamLayer) Close() error {
	l.once.Do(func() {
		close(l.done)
		l.closeErr = l.node.cfg.Network.Close()
		l.closeConns()
	})
	return l.closeErr
}

func (l *streamLayer) wait() { l.work.Wait() }

// Addr implements raft.StreamLayer. It returns the address that this node tells the others.
func (l *streamLayer) Addr() net.Addr { return advertised(l.node.cfg.Advertise) }

type advertised string

func (a advertised) Network() string { return "tcp" }
func (a advertised) String() string  { return string(a) }

// Dial implements raft.StreamLayer. Raft knows only the address of the peer; the membership says which node must answer there.
func (l *streamLayer) Dial(addr raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	r := l.node.ready.Load()
	if r == nil {
		return nil, fmt.Errorf("connect to %s: this node is still starting", addr)
	}
	for _, s := range r.GetConfiguration().Configuration().Servers {
		if s.Address != addr {
			continue
		}
		ctx, cancel := context.WithTimeout(l.node.ctx, timeout)
		defer cancel()
		conn, err := l.node.dial(ctx, event.NodeID(s.ID), string(addr), ProtocolRaft)
		if err != nil {
			return nil, err
		}
		if conn = l.track(conn, event.NodeID(s.ID), false); conn == nil {
			return nil, fmt.Errorf("node %s has committed other events, or this node is stopping: %w", s.ID, net.ErrClosed)
		}
		return conn, nil
	}
	return nil, fmt.Errorf("connect to %s: no node of the pool has this address", addr)
}

// transport is raft's own transport with three changes: it records which peers have answered, incoming calls go
// through an inbox, and it reads the data of the entries that it sends.
type transport struct {
	*raft.NetworkTransport
	contacts *contacts
	inbox    *inbox
	entries  *store.Cache
	mayStand func() bool             // whether this node may ask for votes
	mayLead  func(event.NodeID) bool // whether another node may lead
}

func newTransport(n *Node, entries *store.Cache, logger *raftlogger.Logger) *transport {
	t := &transport{contacts: n.contacts, inbox: newInbox(n), entries: entries,
		mayStand: n.mayStand, mayLead: n.vouch.mayLead,
		NetworkTransport: raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
			Stream:                  n.streams,
			MaxPool:                 4, // for entries, tell, beat and the heartbeats of the library
			MaxRPCsInFlight:         1, // no pipeline: after a follower has refused entries it can hang until the leader restarts
			Timeout:                 n.cfg.Timers.RPC,
			Logger:                  logger,
			MsgpackUseNewTimeFormat: true,
		})}
	t.NetworkTransport.SetHeartbeatHandler(t.inbox.heartbeat)
	go t.inbox.relay(t.NetworkTransport.Consumer())
	return t
}

// Consumer implements raft.Transport.
func (t *transport) Consumer() <-chan raft.RPC { return t.inbox.calls }

// SetHeartbeatHandler implements raft.Transport. It ignores raft's handler, which is not safe to run concurrently
// with the main loop: see inbox.
func (t *transport) SetHeartbeatHandler(func(raft.RPC)) {}

// Close implements raft.WithClose.
func (t *transport) Close() error {
	t.inbox.close()
	return t.NetworkTransport.Close()
}

// AppendEntries implements raft.Transport.
func (t *transport) AppendEntries(id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	if err := t.inbox.node.withhold(id, args); err != nil {
		return err
	}
	return t.entries.Send(id, args, func() error {
		defer t.contacts.calling(id, args)()
		sent := time.Now()
		err := t.NetworkTransport.AppendEntries(id, target, args, resp)
		if err == nil && resp.Term > args.Term && !t.inbox.node.vouch.mayDepose(event.NodeID(id)) {
			return fmt.Errorf("%s has the term %d of a pool that a recovery has replaced", id, resp.Term)
		}
		if err == nil {
			t.contacts.note(id, sent, args, resp)
		}
		return err
	})
}

// contacts is what this node, as the leader, knows about the others. Raft has the same data but does not publish it.
type contacts struct {
	mu     sync.Mutex
	peers  map[raft.ServerID]contact
	term   uint64        // the last one in which this node has led
	since  time.Time     // when that began
	asked  time.Time     // last call of ask
	change chan struct{} // closed at the next change, if a caller waits
}

type contact struct {
	last  time.Time   // time of the last answer
	sent  time.Time   // when the newest call was sent that the peer has accepted in term
	term  uint64      //
	match event.Index // last entry up to which its log is known to equal ours
	of    uint64      // the term of that entry
	told  event.Index // last entry that it knows to be committed
	calls int         // running calls that carry news
}

func newContacts() *contacts { return &contacts{peers: map[raft.ServerID]contact{}} }

func (c *contacts) note(id raft.ServerID, sent time.Time, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.begin(args.Term)
	p := c.peers[id]
	p.last = time.Now()
	// An answer of our own term says that the peer follows this node, even if it has refused the entries.
	if resp.Term == args.Term && args.Term == c.term {
		if p.term != args.Term {
			p.term, p.match, p.of, p.told, p.sent = args.Term, 0, 0, 0, time.Time{}
		}
		if sent.After(p.sent) {
			p.sent = sent
		}
		if n := args.PrevLogEntry + uint64(len(args.Entries)); resp.Success && n > 0 {
			if event.Index(n) >= p.match {
				p.match, p.of = event.Index(n), args.PrevLogTerm
				if k := len(args.Entries); k > 0 {
					p.of = args.Entries[k-1].Term
				}
			}
			p.told = max(p.told, event.Index(min(args.LeaderCommitIndex, n)))
		} else if !resp.Success { // it may have lost entries
			p.match, p.of, p.told = 0, 0, 0
		}
	}
	c.peers[id] = p
	c.wake()
}

func (c *contacts) wake() {
	if c.change != nil {
		close(c.change)
		c.change = nil
	}
}

// committed wakes the callers that wait for news to send.
func (c *contacts) committed() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.wake()
}

// ask requests an answer from each peer to a message that is sent from now on. It returns the time of the request.
func (c *contacts) ask() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.asked = time.Now()
	c.wake()
	return c.asked
}

// calling counts a running call that carries news; the caller calls done at its end. Heartbeats carry no news.
func (c *contacts) calling(id raft.ServerID, a *raft.AppendEntriesRequest) (done func()) {
	if a.PrevLogEntry == 0 && len(a.Entries) == 0 {
		return func() {}
	}
	count := func(by int) {
		c.mu.Lock()
		defer c.mu.Unlock()
		p := c.peers[id]
		p.calls += by
		c.peers[id] = p
		if p.calls == 0 {
			c.wake()
		}
	}
	count(1)
	return func() { count(-1) }
}

// news returns a message that tells a peer what is committed, or asks whether the peer still follows. It returns nil
// if the peer needs no message or one is already under way. This node must have led in the term after commit was
// read.
func (c *contacts) news(id raft.ServerID, term uint64, commit event.Index) *raft.AppendEntriesRequest {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.peers[id]
	commit = min(commit, p.match)
	if p.term != term || p.match == 0 || p.calls > 0 || commit <= p.told && p.sent.After(c.asked) {
		return nil
	}
	return &raft.AppendEntriesRequest{Term: term, PrevLogEntry: uint64(p.match), PrevLogTerm: p.of, LeaderCommitIndex: uint64(commit)}
}

// changed returns a channel that is closed at the next change, for example an answer of a peer.
func (c *contacts) changed() <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.change == nil {
		c.change = make(chan struct{})
	}
	return c.change
}

// acked reports whether the peer has accepted, in this term, a message that was sent after asked.
func (c *contacts) acked(id raft.ServerID, term uint64, asked time.Time) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.peers[id]
	return p.term == term && p.sent.After(asked)
}

// lead is called when this node begins to lead in a term.
func (c *contacts) lead(term uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.begin(term)
}

// begin resets everything known from earlier terms. Silence of a peer is measured from now on. Raft leads, and peers answer, before
// lead is called, so the first caller that has a new term begins it. The caller has locked mu.
func (c *contacts) begin(term uint64) {
	if term <= c.term {
		return
	}
	c.term, c.since = term, time.Now()
	for id, p := range c.peers {
		c.peers[id] = contact{calls: p.calls} // these calls are still running
	}
}

// of returns what is known about a peer in a term in which this node leads. last is never before the start of the leadership.
func (c *contacts) of(id raft.ServerID, term uint64) contact {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.begin(term)
	p := c.peers[id]
	if p.last.Before(c.since) {
		p.last = c.since
	}
	return p
}
