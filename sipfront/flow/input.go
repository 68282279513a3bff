package flow

import (
	"errors"
	"net"
	"sync"
	"syscall"
	"time"

	"parley/internal/base/stacks"
)

// socket is the connection below TLS. Its reader can wait for input outside of Read, where that needs neither a buffer
// nor the deep stack of TLS. Only the reader goroutine uses its fields.
type socket struct {
	net.Conn
	pollable bool // false: Read itself waits
	drained  bool // the last read has got all that had arrived
}

// drainedError is the result of a read that would probably block. TLS can go on after a temporary error.
type drainedError struct{}

func (drainedError) Error() string   { return "no more input has arrived" }
func (drainedError) Timeout() bool   { return true }
func (drainedError) Temporary() bool { return true }

func (s *socket) Read(b []byte) (int, error) {
	if s.drained {
		return 0, drainedError{}
	}
	n, err := s.Conn.Read(b)
	s.drained = s.pollable && n < len(b)
	return n, err
}

const (
	firstBuffer = 4 << 10  // initial size; it grows if a message needs more
	keepBuffer  = 16 << 10 // a larger buffer is released when it is empty
	readLimit   = 64 << 10 // maximum size of one read
)

// workspace is the memory that a connection needs only while it has input.
type workspace struct {
	unread  []byte
	framer  framer
	message Message
	answers []byte // for Conn.answers
}

var workspaces = sync.Pool{New: func() any { return &workspace{unread: make([]byte, 0, firstBuffer)} }}

// reader finds the messages of a connection, passes them to the handler and sends the answers.
//
// "The reader goroutine" is a series of goroutines, each of which handles the input that has arrived and then ends. A
// single goroutine would keep the largest stack that a request has needed. During a garbage collection it would also
// keep the credit that it has earned by marking, so each connection would have to mark.
type reader struct {
	conn    *Conn
	handler Handler
	ended   func()     // called last
	next    func()     // run; it is made once, so that a start needs no allocation
	work    *workspace // nil while the connection is idle
	staying bool       // the goroutine waits for more input, until the read deadline

	poller *idlePoller
	pollID int32           // 0: poller does not know the connection
	raw    syscall.RawConn // nil: there is no socket to poll
	fd     int             // of raw; valid until the connection is closed
}

// busyStay is how long a busy connection keeps a goroutine, because a new one adds a tenth to a delivery's cost.
const busyStay = time.Second

// read starts serving the connection. ended is called after its end.
func (c *Conn) read(h Handler, poller *idlePoller, ended func()) {
	h.Opened(c)
	r := &reader{conn: c, handler: h, ended: ended, poller: poller}
	r.next = r.run
	if t, ok := socketOf(c.tcp); ok && canAwaitInput {
		if raw, err := t.SyscallConn(); err == nil {
			r.raw = raw
			c.socket.pollable = raw.Control(func(fd uintptr) { r.fd = int(fd) }) == nil
		}
	}
	go r.next() // without the stack of the handshake
}

func (r *reader) run() {
	stacks.Reserve()
	c := r.conn
	previous := c.lastRead.Load()
	isOpen := r.readArrived()
	if isOpen && c.lastRead.Load()-previous < int64(busyStay) {
		c.setReadDeadlineIfOpen(time.Now().Add(busyStay))
		for r.staying = true; isOpen && r.staying; {
			awaitInput(r.raw)
			isOpen = r.readArrived()
		}
		c.setReadDeadlineIfOpen(time.Time{})
	}
	switch {
	case !isOpen:
		r.end()
	case !r.suspend():
		go func() {
			awaitInput(r.raw)
			r.run()
		}()
	}
}

// setReadDeadlineIfOpen leaves a finishing connection the deadline of drainedLocked.
func (c *Conn) setReadDeadlineIfOpen(deadline time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.state == open {
		_ = c.tcp.SetReadDeadline(deadline) // the next read fails too
	}
}

// suspend leaves the connection without a goroutine until input arrives or the connection ends. It returns false if
// that is not possible.
func (r *reader) suspend() bool {
	c := r.conn
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.state != open {
		return false
	}
	c.suspended.Store(r) // first, because the poller may report input at once
	return r.poller.watch(r) == nil || c.suspended.Swap(nil) == nil
}

// resumeReader starts the reader goroutine if the connection has none.
func (c *Conn) resumeReader() {
	if r := c.suspended.Swap(nil); r != nil {
		go r.next()
	}
}

// readArrived handles the input that has arrived. It returns false if the connection has ended.
func (r *reader) readArrived() bool {
	c := r.conn
	c.socket.drained = false
	if r.work == nil {
		r.work = workspaces.Get().(*workspace)
		r.work.message.ticket = c.account.limits.Ticket
	}
	for w := r.work; ; {
		n, err := c.nc.Read(w.unread[len(w.unread):min(cap(w.unread), len(w.unread)+readLimit)])
		if n > 0 {
			w.unread = w.unread[:len(w.unread)+n]
			r.handleUnread()
		}
		switch {
		case !c.Open():
			return false
		case r.staying && isTimeout(err):
			r.staying = false
			fallthrough
		case errors.Is(err, drainedError{}):
			r.releaseWorkspace()
			return true
		case err != nil:
			return false
		}
	}
}

func (r *reader) handleUnread() {
	c, w, now := r.conn, r.work, time.Now().UnixNano()
	c.lastRead.Store(now)
	c.reading.Lock()
	defer c.reading.Unlock()
	c.answers = append(w.answers, c.answers...) //nolint:gocritic // the connection borrows this memory
	used := len(w.unread)                       // stays after a panic
	c.containAsReader(func() { used = c.handle(r.handler, &w.framer, &w.message, w.unread) })
	c.flushAnswers()
	w.answers, c.answers = c.answers, nil
	w.unread = refit(w.unread, used, w.framer.need)
	if !w.framer.partial() {
		c.halfSince.Store(0)
	} else if c.halfSince.Load() == 0 {
		c.halfSince.Store(now)
	}
}

// releaseWorkspace gives the workspace to other connections, unless it has a part of a message.
func (r *reader) releaseWorkspace() {
	if w := r.work; len(w.unread) == 0 && !w.framer.partial() {
		w.message.forget()
		workspaces.Put(w)
		r.work = nil
	}
}

func (r *reader) end() {
	defer r.ended()
	c := r.conn
	c.detach()
	c.discard(r.work.unread[:cap(r.work.unread)])
	c.mu.Lock()
	c.closeLocked(ClosedByPeer)
	reason := c.reason
	c.mu.Unlock()
	r.poller.remove(r)
	c.reading.Lock()
	defer c.reading.Unlock()
	r.handler.Closed(c, reason)
}

// handle passes all complete messages in b to the handler, and returns the number of their bytes.
func (c *Conn) handle(h Handler, f *framer, m *Message, b []byte) int {
	used := 0
	for !c.Panicked() {
		f.shared, m.signedIn = c.shared.Load(), c.known.Load()
		kind, n := f.cut(b[used:], m)
		used += n
		switch kind {
		case needMore:
			c.runAfter()
			return used
		case gotPing:
			c.Answer([]byte("\r\n"))
		case gotMsg:
			m.Source = c.source
			c.halfSince.Store(0) // the next message cannot have started before now
			c.pass(h, m)
			if m.length > 0 && c.shared.Load() {
				used, *f = used-n, framer{skip: m.length}
			} else if m.Err != nil && m.Err.Fatal {
				c.runAfter()
				c.Finish(ClosedMalformed)
				return used
			}
		}
	}
	c.runAfter()
	return len(b)
}

// refit moves the unread bytes to the start and adapts the size of the buffer. It doubles a buffer that is full, and
// releases a large one that is empty. If the length of an incomplete message is known, the buffer gets that at once.
func refit(buf []byte, used, need int) []byte {
	left := len(buf) - used
	want := cap(buf)
	switch {
	case left == 0 && cap(buf) > keepBuffer:
		want = firstBuffer
	case need > cap(buf):
		want = need
	case left == cap(buf):
		want = min(2*cap(buf), MaxMessage)
	}
	if want == cap(buf) {
		copy(buf, buf[used:])
		return buf[:left]
	}
	fresh := make([]byte, left, want)
	copy(fresh, buf[used:])
	return fresh
}

// discard drops what a peer sends to a finishing connection. On a shared one that is an answer to each BYE.
func (c *Conn) discard(buf []byte) {
	for total := 0; total < MaxMessage || c.shared.Load(); {
		c.mu.Lock()
		s := c.state
		c.mu.Unlock()
		if s != finishing {
			return
		}
		n, err := c.tcp.Read(buf)
		if total += n; err != nil {
			return
		}
	}
}
