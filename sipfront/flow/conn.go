// Package flow is the transport of the SIP front end. It handles TCP and TLS connections ("flows", RFC 5626) with one
// reader each. For UDP, the type Datagrams makes a flow for each peer address. The package finds the SIP
// messages in a stream, scans them without allocations, sends answers in order, and limits the queue of messages to a
// client. It starts no per-message goroutines or timers.
//
// The package knows messages, but not dialogs or rooms: the application implements Handler, and parses complete
// messages with the SIP library sipgo. The package uses only the parser of sipgo, because the rest of the library does
// not suit a chat server. That library handles each request on a goroutine of its own, which loses the order of the
// requests. It also writes directly to the connection, so a client that has stopped reading would block the sender.
package flow

import (
	"crypto/tls"
	"errors"
	"net"
	"net/netip"
	"os"
	"sync/atomic"
	"syscall"
	"time"

	"parley/internal/base/panics"
)

// Handler is the application. All its methods for a connection are called on the connection's reader goroutine, first
// Opened and last Closed. While a method blocks, nothing more is read.
//
// If it has a method Handshake() bool, that is called before each TLS handshake. It may block; false closes the connection.
// A method HandshakeAfter(waited time.Duration) bool takes its place, and learns how long the client has waited.
type Handler interface {
	Opened(*Conn)
	// Message handles one message. m and its slices are invalid after it returns. A malformed message has m.Err; if
	// it is a request, it needs an answer. If the error is fatal, the connection is closed afterwards.
	Message(c *Conn, m *Message)
	Closed(c *Conn, reason string)
	Refused(reason string) // called for a connection that was not accepted
}

type state uint8

const (
	open      state = iota
	finishing       // the queue is sent, then the connection is closed
	closed
)

// Conn is one flow.
type Conn struct {
	App any // data of the application; set in Opened, used on the reader goroutine or with the application's locks

	nc      net.Conn
	tcp     net.Conn // as it was accepted
	socket  socket   // between nc and tcp, except in a connection of Adopt
	secure  bool
	raw     syscall.RawConn // plain TCP only
	remote  net.Addr
	source  netip.AddrPort // remote, as in Message.Source
	local   net.Addr
	opened  time.Time
	account *account
	panics  *panics.Recorder
	turn    chan struct{}        // see account.openOrQueue
	trunk   *trunk               // nil: it is none
	lineOf  atomic.Pointer[Conn] // the trunk that gets its messages

	lastRead  atomic.Int64 // Unix nanoseconds
	halfSince atomic.Int64 // Unix nanoseconds since a message has been incomplete; 0: none is
	probed    atomic.Int64 // Unix nanoseconds of the last call of Probed
	idleUntil atomic.Int64 // Unix nanoseconds; see AllowIdleUntil
	known     atomic.Bool  // the application knows the user
	shared    atomic.Bool  // Carry was called
	panicked  atomic.Bool  // see Contain

	stalling  atomic.Bool  // Stall is running
	stalledAt atomic.Int64 // Unix nanoseconds at which it last ended

	reading   panics.PlainMutex      // its holder counts as the reader goroutine
	suspended atomic.Pointer[reader] // set while the connection has no reader goroutine

	// only used by the reader goroutine
	answers []byte
	after   []func()
	dropped bool // the current message gets no answer; only for datagrams

	mu       panics.Mutex
	state    state
	reason   string
	queue    []entry // the entries from head on are queued
	head     int
	queued   [kinds]backlog
	users    int    // number of its users; 0: one
	rest     []byte // rest of a write that the kernel has accepted only in part
	writing  bool   // a writer goroutine is running
	tryBuf   []byte
	tryN     int
	tryErr   error
	tryFn    func(fd uintptr) bool
	watcher  Watcher             // nil: none
	datagram func(*Conn, []byte) // sends messages as datagrams; nil on streams
	holds    map[Signer]*hold    // see Hold
}

// Remote returns the address of the peer.
func (c *Conn) Remote() net.Addr { return c.remote }

// Local returns our address.
func (c *Conn) Local() net.Addr { return c.local }

// Transport returns the transport's name for Via: "TCP", "TLS" or "UDP".
func (c *Conn) Transport() string {
	switch {
	case c.datagram != nil:
		return "UDP"
	case c.secure:
		return "TLS"
	}
	return "TCP"
}

// Loopback reports whether the peer is on this host.
func (c *Conn) Loopback() bool { return isLoopback(c.remote) }

// Known says that the application knows the user of the connection. It ends the time limit for signing in.
func (c *Conn) Known() {
	if c.known.CompareAndSwap(false, true) && c.account != nil {
		c.account.known(c.remote)
	}
}

// Probed starts the time limit for signing in anew, for a peer that only asks whether the server is there.
func (c *Conn) Probed() { c.probed.Store(time.Now().UnixNano()) }

// AllowIdleUntil lifts Limits.Idle until the given time, for a peer that need not send keep-alives.
func (c *Conn) AllowIdleUntil(until time.Time) { c.idleUntil.Store(until.UnixNano()) }

// mayIdle reports whether the peer may stay silent. The keep-alives of TCP still notice when it is gone.
func (c *Conn) mayIdle(now time.Time) bool {
	isProxy := c.tcp != nil && c.shared.Load() && c.known.Load() // a proxy passes no keep-alives on
	return isProxy || now.UnixNano() < c.idleUntil.Load()
}

// Carry says that the connection is shared, and sets the number of its users. The limits of the queue are multiplied by it.
// What one of them does never closes the connection: a message that is too large is passed over, and a dialog that is too
// far behind counts as unanswered.
func (c *Conn) Carry(users int) {
	c.shared.Store(true)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.users = users
}

// Shared reports whether Carry was called.
func (c *Conn) Shared() bool { return c.shared.Load() }

// Heard returns when the last byte arrived from the peer.
func (c *Conn) Heard() time.Time { return time.Unix(0, c.lastRead.Load()) }

// age returns the time since the connection was opened, in seconds.
func (c *Conn) age() uint32 { return uint32(time.Since(c.opened) / time.Second) }

// Answer queues the bytes of an answer, which it copies. Only the reader goroutine may call it. The answers to all
// messages of one read are sent in one write.
func (c *Conn) Answer(b []byte) {
	c.answers = append(c.answers, b...)
	if len(c.answers) >= writeChunk {
		c.flushAnswers()
	}
}

// After runs fn after the answers so far have been passed to the network. fn may block; meanwhile nothing is read.
// Only the reader goroutine may call it. Work that sends messages itself starts here, so that these cannot overtake
// the answer.
func (c *Conn) After(fn func()) {
	c.after = append(c.after, fn)
	if len(c.after) >= 32 {
		c.runAfter()
	}
}

func (c *Conn) runAfter() {
	c.flushAnswers()
	for i, fn := range c.after {
		c.after[i] = nil
		if fn != nil { // nil: it has run before a panic
			fn()
		}
	}
	c.after = nil
}

func (c *Conn) flushAnswers() {
	if len(c.answers) == 0 {
		return
	}
	c.mu.Lock()
	if c.state == open {
		b := c.answers
		if c.raw != nil && !c.writing && c.head == len(c.queue) && len(c.rest) == 0 {
			c.sentLocked(b)
			n, err := c.tryWrite(b)
			if err != nil {
				c.closeLocked(ClosedWrite)
			} else if b = b[n:]; len(b) > 0 {
				c.rest = append(c.rest[:0], b...)
				c.writing = true
				go c.write()
			}
		} else if c.pushLocked(entry{pay: &Payload{tail: append([]byte(nil), b...)}, at: c.age(), kind: asked}) {
			c.flushLocked()
		}
	}
	c.mu.Unlock()
	if cap(c.answers) > 8<<10 {
		c.answers = nil
	} else {
		c.answers = c.answers[:0]
	}
}

// Close closes the connection at once. Closed of the handler is then called on the reader goroutine, with the first reason.
func (c *Conn) Close(reason string) {
	c.mu.Lock()
	c.closeLocked(reason)
	c.mu.Unlock()
}

func (c *Conn) closeLocked(reason string) {
	if c.state == closed {
		return
	}
	if c.reason == "" {
		c.reason = reason
	}
	if c.trunk != nil {
		c.trunk.end(c.reason, c.state == finishing)
	}
	c.state = closed
	c.queue, c.head, c.queued, c.rest = nil, 0, [kinds]backlog{}, nil
	if c.tcp != nil {
		c.tcp.Close() //nolint:errcheck // not through TLS: its close notify could block if the peer does not read
	}
	c.resumeReader()
}

// Finish sends the queue and then closes the connection. The peer has a second to read it before the socket is closed.
func (c *Conn) Finish(reason string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.releaseAllLocked()
	if c.state != open {
		return
	}
	c.state, c.reason = finishing, reason
	if c.tcp != nil {
		_ = c.tcp.SetReadDeadline(time.Time{}) // that of busyStay would end the connection before its queue is sent
	}
	c.resumeReader()
	c.flushLocked()
	c.drainedLocked()
}

// drainedLocked continues the end of a finishing connection after everything was sent. It closes our direction, and
// the reader discards further input, because closing a socket with unread input would destroy our last answer.
func (c *Conn) drainedLocked() {
	if c.state != finishing || c.writing || (c.head < len(c.queue) || len(c.rest) > 0) && c.outletLocked() != nil {
		return
	}
	if c.tcp == nil {
		c.closeLocked(c.reason)
		return
	}
	c.tcp.SetReadDeadline(time.Now().Add(time.Second)) //nolint:errcheck // an error means that it is already closed
	switch nc := c.nc.(type) {
	default:
		if t, ok := socketOf(c.tcp); ok {
			t.CloseWrite() //nolint:errcheck // the same
		}
	case *tls.Conn:
		go func() { // it may wait for the peer, at most 5 s
			if nc.CloseWrite() != nil { // the handshake has not ended, so nothing was sent, and the peer would not notice the end
				c.Close(ClosedHandshake)
			}
		}()
	}
}

// Open reports whether messages can still be queued.
func (c *Conn) Open() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.state == open
}

func isTimeout(err error) bool { return errors.Is(err, os.ErrDeadlineExceeded) }
