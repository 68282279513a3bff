package raftnode

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"parley/log"
	"parley/log/event"
	"parley/raftnode/internal/raftlogger"
	"parley/raftnode/internal/store/storetest"
)

// bubble is a pool in virtual time (testing/synctest). Its network and disks are in memory and can be slow, hang or
// be lost. It is for tests that depend on timers: waiting takes no real time, and a busy machine does not change the
// result.
type bubble struct {
	t      *testing.T
	mu     sync.Mutex
	ports  map[event.NodeID]*bubblePort
	nodes  map[event.NodeID]*bubbleNode
	commit time.Duration // Timers.Commit
	avoid  sync.Map      // node ids that should not lead (Config.Avoid)
	onLead func(context.Context, event.NodeID)
	choice Choice        // Config.Choice
	exists bool          // Config.Exists
	linger time.Duration // how long a process runs on after an error that ends it
}

type bubbleNode struct {
	*Node
	log   *log.Log
	disk  *bubbleDisk
	rows  *storetest.MemStable // raft.db
	port  *bubblePort
	lines *bubbleLines
	skew  atomic.Int64 // how far its clock is ahead, in nanoseconds
	mu    sync.Mutex
	fatal error
}

func (n *bubbleNode) failed() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.fatal
}

// inBubble runs a test with a pool of the given founders. Its timers are those of the server's configuration.
func inBubble(t *testing.T, founders []event.NodeID, test func(*testing.T, *bubble)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		b := &bubble{t: t, ports: map[event.NodeID]*bubblePort{}, nodes: map[event.NodeID]*bubbleNode{}}
		endless := time.AfterFunc(20*time.Minute, func() {
			debug.SetTraceback("all")
			panic(t.Name() + " waits for ever")
		})
		defer endless.Stop()
		defer b.stop()
		b.found(founders)
		test(t, b)
	})
}

// found starts a new pool.
func (b *bubble) found(founders []event.NodeID) {
	b.t.Helper()
	var servers []Server
	for _, id := range founders {
		servers = append(servers, Server{ID: id, Addr: string(id)})
	}
	for _, id := range founders {
		b.start(id, servers)
	}
}

func (b *bubble) start(id event.NodeID, founders []Server) *bubbleNode {
	b.t.Helper()
	n, err := b.open(id, founders, newBubbleDisk(), storetest.NewMemStable(), b.plug(id))
	must(b.t, err)
	b.nodes[id] = n
	return n
}

// halt stops a node. Its disk and its rows remain.
func (b *bubble) halt(id event.NodeID) *bubbleNode {
	b.t.Helper()
	n := b.nodes[id]
	delete(b.nodes, id)
	must(b.t, errors.Join(n.Shutdown(b.t.Context()), n.log.Close()))
	return n
}

// again starts a node on the disk and the rows of a stopped node.
func (b *bubble) again(id event.NodeID, founders []Server, was *bubbleNode) *bubbleNode {
	b.t.Helper()
	n, err := b.open(id, founders, was.disk, was.rows, b.plug(id))
	must(b.t, err)
	b.nodes[id] = n
	return n
}

func (b *bubble) open(id event.NodeID, founders []Server, disk *bubbleDisk, rows *storetest.MemStable, port *bubblePort) (*bubbleNode, error) {
	n := &bubbleNode{disk: disk, rows: rows, port: port, lines: &bubbleLines{Handler: slog.DiscardHandler}}
	var err error
	n.log, err = log.Open("log", log.Options{FS: n.disk, CacheBytes: 1 << 20})
	must(b.t, err)
	if testing.Verbose() {
		n.lines.Handler = slog.NewTextHandler(b.t.Output(), nil).WithAttrs([]slog.Attr{slog.String("on", string(id))})
	}
	var lead func(context.Context)
	if b.onLead != nil {
		lead = func(ctx context.Context) { b.onLead(ctx, id) }
	}
	n.Node, err = Open(Config{ID: id, Stable: rows, Place: disk.place, Network: n.port, Advertise: string(id), Bootstrap: founders, Exists: b.exists, Log: n.log, Now: func() event.Time { return event.Time(time.Now().UnixNano() + n.skew.Load()) },
		Logger: slog.New(n.lines),
		Choice: b.choice,
		Timers: Timers{
			Heartbeat: 2 * time.Second, Election: 600 * time.Millisecond, Lease: 2 * time.Second, Commit: b.commit,
		},
		OnLead: lead, Avoid: func(id event.NodeID) bool { _, ok := b.avoid.Load(id); return ok },
		Fatal: func(err error) {
			n.mu.Lock()
			n.fatal = err
			n.mu.Unlock()
			time.AfterFunc(b.linger, func() { n.port.pull(true) }) // a process that has ended does not answer
		}})
	if err != nil {
		return nil, errors.Join(err, n.log.Close())
	}
	return n, nil
}

func (b *bubble) stop() {
	for _, n := range b.nodes {
		n.disk.hang(false)
		n.port.freeze(false)
	}
	for id, n := range b.nodes {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		if err := errors.Join(n.Shutdown(ctx), n.log.Close()); err != nil {
			b.t.Errorf("stop %s: %v", id, err)
		}
		cancel()
	}
}

// until waits for a condition that must be true within a minute of virtual time.
func (b *bubble) until(what string, cond func() bool) {
	b.t.Helper()
	for end := time.Now().Add(time.Minute); !cond(); time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			b.t.Fatalf("not within a minute: %s", what)
		}
	}
}

// leader waits until a node other than the given ones leads and has committed an entry in its term.
func (b *bubble) leader(not ...*bubbleNode) *bubbleNode {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.t.Context(), time.Minute)
	defer cancel()
	var out *bubbleNode
	b.until("a node leads", func() bool {
	next:
		for _, n := range b.nodes {
			for _, o := range not {
				if n == o {
					continue next
				}
			}
			if n.IsLeader() && n.Barrier(ctx) == nil {
				out = n
				return true
			}
		}
		return false
	})
	return out
}

// others returns the nodes that are not n, in the order of their names.
func (b *bubble) others(n *bubbleNode) (out []*bubbleNode) {
	for i := 1; i <= len(b.nodes); i++ {
		if o := b.nodes[event.NodeID(fmt.Sprint("n", i))]; o != n {
			out = append(out, o)
		}
	}
	return out
}

// next seals a post that continues the committed log of a node.
func (b *bubble) next(n *bubbleNode, text string) *event.Sealed {
	b.t.Helper()
	h := n.log.Head()
	batch := event.Batch{Base: h.Offset + 1, At: max(h.At+1, event.Time(time.Now().UnixNano())), Prev: h.Chain,
		Events: []event.Draft{{Event: &event.Posted{MessageID: uint64(h.Offset) + 1, Text: text}}}}
	var l event.Linked
	must(b.t, l.Link(&batch))
	sealed, err := l.Seal(new(event.Press))
	must(b.t, err)
	return sealed
}

// propose proposes a post on a node, which continues the committed log there.
func (b *bubble) propose(n *bubbleNode, text string) Future {
	b.t.Helper()
	return n.Propose(b.next(n, text))
}

// post proposes and waits for the outcome.
func (b *bubble) post(n *bubbleNode, text string) error {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.t.Context(), time.Minute)
	defer cancel()
	_, _, err := b.propose(n, text).Wait(ctx)
	return err
}

// same waits until all nodes have committed as much as n, and compares their logs.
func (b *bubble) same(n *bubbleNode) {
	b.t.Helper()
	want := n.log.Head()
	for id, o := range b.nodes {
		b.until(fmt.Sprintf("%s has event %d", id, want.Offset), func() bool { return o.log.Head().Offset >= want.Offset })
		if got := o.log.Head(); got.Offset != want.Offset || got.Chain != want.Chain {
			b.t.Errorf("%s has another history than %s at event %d", id, n.ID(), want.Offset)
		}
	}
}

// bubblePort connects a node to the network.
type bubblePort struct {
	b     *bubble
	id    event.NodeID
	calls chan accepted
	done  chan struct{}
	once  sync.Once

	killed atomic.Bool

	mu    sync.Mutex
	out   bool          // the cable is disconnected
	rate  int           // bytes a second that it sends; 0: no limit
	thaw  chan struct{} // not nil: the process is stopped, and neither reads nor writes
	conns []net.Conn
}

func (b *bubble) plug(id event.NodeID) *bubblePort {
	p := &bubblePort{b: b, id: id, calls: make(chan accepted), done: make(chan struct{})}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.ports[id] = p
	return p
}

// pull disconnects the cable, or connects it again.
func (p *bubblePort) pull(out bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.out = out; out {
		for _, c := range p.conns {
			c.Close()
		}
		p.conns = nil
	}
}

// kill is pull for a machine that still runs, and so refuses connections.
func (p *bubblePort) kill() {
	p.killed.Store(true)
	p.pull(true)
}

func (p *bubblePort) freeze(on bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if on {
		p.thaw = make(chan struct{})
	} else if p.thaw != nil {
		close(p.thaw)
		p.thaw = nil
	}
}

func (p *bubblePort) limit(bytesPerSecond int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.rate = bytesPerSecond
}

func (p *bubblePort) keep(c net.Conn) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.out {
		p.conns = append(p.conns, c)
	}
	return !p.out
}

// Dial implements Network.
func (p *bubblePort) Dial(ctx context.Context, to event.NodeID, _ string, protocol Protocol) (net.Conn, error) {
	p.b.mu.Lock()
	target := p.b.ports[to]
	p.b.mu.Unlock()
	if target != nil && target.killed.Load() {
		return nil, fmt.Errorf("%s was killed: %w", to, syscall.ECONNREFUSED)
	}
	here, there := net.Pipe()
	if target == nil || !p.keep(here) || !target.keep(there) {
		here.Close()
		return nil, fmt.Errorf("no way to %s", to)
	}
	select {
	case target.calls <- accepted{bubbleConn{there, target}, p.id, protocol}:
		return bubbleConn{here, p}, nil
	case <-target.done:
		return nil, fmt.Errorf("%s is down: %w", to, syscall.ECONNREFUSED)
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// Accept implements Network.
func (p *bubblePort) Accept() (net.Conn, event.NodeID, Protocol, error) {
	select {
	case a := <-p.calls:
		return a.conn, a.from, a.protocol, nil
	case <-p.done:
		return nil, "", "", net.ErrClosed
	}
}

// Close implements Network.
func (p *bubblePort) Close() error {
	p.once.Do(func() { close(p.done) })
	return nil
}

type bubbleConn struct {
	net.Conn
	port *bubblePort
}

func (c bubbleConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.port.awaitThaw()
	return n, err
}

func (p *bubblePort) awaitThaw() {
	p.mu.Lock()
	thaw := p.thaw
	p.mu.Unlock()
	if thaw != nil {
		<-thaw
	}
}

func (c bubbleConn) Write(b []byte) (n int, err error) {
	c.port.awaitThaw()
	for len(b) > 0 {
		k := min(len(b), 16<<10)
		c.port.mu.Lock()
		rate := c.port.rate
		c.port.mu.Unlock()
		if rate > 0 {
			time.Sleep(time.Duration(k) * time.Second / time.Duration(rate))
		}
		m, err := c.Conn.Write(b[:k])
		n += m
		if err != nil {
			return n, err
		}
		b = b[k:]
	}
	return n, nil
}

// bubbleDisk is a disk whose syncs can be slow or hang.
type bubbleDisk struct {
	vfs.FS
	place string // Config.Place
	mu    sync.Mutex
	delay time.Duration
	freed chan struct{} // not nil: the disk hangs until the channel is closed
}

func newBubbleDisk() *bubbleDisk { return &bubbleDisk{FS: vfs.NewMem()} }

func (d *bubbleDisk) slow(delay time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.delay = delay
}

func (d *bubbleDisk) hang(on bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if on {
		d.freed = make(chan struct{})
	} else if d.freed != nil {
		close(d.freed)
		d.freed = nil
	}
}

func (d *bubbleDisk) wait() {
	d.mu.Lock()
	delay, freed := d.delay, d.freed
	d.mu.Unlock()
	if freed != nil {
		<-freed
	}
	time.Sleep(delay)
}

func (d *bubbleDisk) file(f vfs.File, err error) (vfs.File, error) {
	if err != nil {
		return nil, err
	}
	return bubbleFile{f, d}, nil
}

func (d *bubbleDisk) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	return d.file(d.FS.Create(name, c))
}

func (d *bubbleDisk) ReuseForWrite(from, to string, c vfs.DiskWriteCategory) (vfs.File, error) {
	return d.file(d.FS.ReuseForWrite(from, to, c))
}

type bubbleFile struct {
	vfs.File
	disk *bubbleDisk
}

func (f bubbleFile) Sync() error     { f.disk.wait(); return f.File.Sync() }
func (f bubbleFile) SyncData() error { f.disk.wait(); return f.File.SyncData() }
func (f bubbleFile) SyncTo(length int64) (bool, error) {
	f.disk.wait()
	return f.File.SyncTo(length)
}

// bubbleLines handles a node's log lines. It can block the goroutine that writes a certain line.
type bubbleLines struct {
	slog.Handler
	mu      sync.Mutex
	blocked string
	free    chan struct{}
}

func (h *bubbleLines) block(part string, free chan struct{}) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.blocked, h.free = part, free
}

func (h *bubbleLines) Enabled(ctx context.Context, l slog.Level) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.free != nil || h.Handler.Enabled(ctx, l)
}

func (h *bubbleLines) Handle(ctx context.Context, r slog.Record) error {
	h.mu.Lock()
	blocked, free := h.blocked, h.free
	h.mu.Unlock()
	if free != nil && strings.Contains(r.Message, blocked) {
		<-free
	}
	return h.Handler.Handle(ctx, r)
}

// stranger lets a test send raft's own messages to a node, as another member would.
func (b *bubble) stranger(as event.NodeID) *raft.NetworkTransport {
	t := raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{Stream: strangerStream{b.plug(as)}, MaxPool: 1, Timeout: time.Minute,
		Logger: raftlogger.New(slog.New(slog.DiscardHandler), "stranger")})
	b.t.Cleanup(func() { t.Close() })
	return t
}

type strangerStream struct{ *bubblePort }

func (s strangerStream) Addr() net.Addr { return advertised(s.id) }
func (s strangerStream) Accept() (net.Conn, error) {
	c, _, _, err := s.bubblePort.Accept()
	return c, err
}

func (s strangerStream) Dial(a raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return s.bubblePort.Dial(ctx, event.NodeID(a), string(a), ProtocolRaft)
}

// names returns n1, n2 and so on.
func names(count int) (out []event.NodeID) {
	for i := range count {
		out = append(out, event.NodeID(fmt.Sprint("n", i+1)))
	}
	return out
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
