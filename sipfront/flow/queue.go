package flow

import (
	"math"
	"strconv"
	"sync"
	"time"
)

// Limits of the queue of one connection. The server never waits for a client that does not read. It closes the
// connection, and the client returns and reads the history (docs/develop/architecture.md, What happens when something
// fails). Chat messages are never dropped silently.
const (
	maxQueuedAge  = 15 * time.Second
	writeChunk    = 16 << 10 // maximum size of one write and one TLS record
	flushEntries  = 64       // number of queued entries at which a fan-out sends before its end
	maxUnanswered = 4096     // maximum number of requests of one dialog without an answer
	maxOfDest     = 1 << 20  // queued bytes of one dialog on a shared connection, above which it gets no more
)

// kind is the reason for sending a message. Each kind has its own limits, so that one cannot use up those of the other.
type kind uint8

const (
	posted kind = iota // messages about posts and actions of others
	asked              // answers and replies to the client, and probes
	owed               // what SendAll and Release have queued
	kinds
)

// budgets limit the queue for each kind: the number of entries, and their size when they are sent.
var budgets = [kinds]backlog{posted: {256, 256 << 10}, asked: {1024, 1 << 20}}

// backlog is the number and the size of the queued messages of one kind.
type backlog struct{ entries, bytes int }

// full reports whether a peer has too many queued messages of a kind to get another one. The size of the new message
// does not matter, because it says nothing about the peer.
func (b *backlog) full(k kind, users int) bool {
	return b.entries >= users*budgets[k].entries || b.bytes > users*budgets[k].bytes
}

func (b *backlog) add(entries, bytes int) { b.entries, b.bytes = b.entries+entries, b.bytes+bytes }

// Reasons with which this package closes a connection. The application has others.
const (
	ClosedByPeer     = "peer"
	ClosedOverflow   = "overflow"
	ClosedSlow       = "slow"
	ClosedWrite      = "write"
	ClosedIdle       = "idle"
	ClosedHalf       = "half_message"
	ClosedSilent     = "silent"
	ClosedHandshake  = "handshake"
	ClosedMalformed  = "malformed"
	ClosedUnanswered = "unanswered"
	ClosedPanic      = "panic"
	ClosedShutdown   = "shutdown"
)

// Payload is a part that many dialogs have in common: the end of a request, from Content-Type to the end of the body.
// It is rendered once and shared, so it must not be changed.
type Payload struct {
	method []byte
	tail   []byte
	signer Signer // of complete messages that are signed when they are sent; may be nil
}

var info = []byte("INFO")

// NewRequest renders the end of a request without a body. headers has complete lines.
func NewRequest(method, headers string) *Payload {
	both := []byte(method + headers + "Content-Length: 0\r\n\r\n")
	return &Payload{method: both[:len(method):len(method)], tail: both[len(method):]}
}

// NewMessage renders the end of a request with a body.
func NewMessage(method, contentType string, body []byte) *Payload {
	return &Payload{method: []byte(method), tail: AppendBody(make([]byte, 0, len(body)+80), contentType, body)}
}

// NewPayload renders the shared part of a request.
func NewPayload(contentType string, body []byte) *Payload {
	return &Payload{method: info, tail: AppendBody(make([]byte, 0, len(body)+80), contentType, body)}
}

// Dest is the sending half of a dialog. It has the two constant pieces of the head of a request, and the local CSeq.
// Its fields are guarded by the lock of the connection, so that the numbers are in the order of sending.
type Dest struct {
	before  []byte        // request line and Via, up to the number that makes the branch unique
	middle  []byte        // the other headers, up to the CSeq number
	series  string        // if not "", each request has its own Call-ID with this prefix
	parts   *Parts        // signed parts of the last request; created with the first signature
	signer  func() Signer // nil: the requests are not signed
	seq     uint32
	queued  int32        // bytes of its payloads in the queue
	waiting []unanswered // requests without an answer, oldest first
	closed  bool
	overrun bool // a request was left out on a shared connection
}

type unanswered struct {
	seq uint32
	at  uint32 // age of the connection in seconds
}

// NewDest creates the sending half of a dialog. A request consists of its method, before, a number, middle, the
// number and the method again, and the payload from the next line on.
func NewDest(before, middle string) *Dest {
	return NewSeries(before, middle, "")
}

// NewSeries creates a Dest for requests outside of dialogs. middle has no Call-ID, because each request gets its own:
// clients treat a message with a known Call-ID as a repetition (seen of linphonec).
func NewSeries(before, middle, callID string) *Dest {
	both := []byte(before + middle)
	return &Dest{before: both[:len(before)], middle: both[len(before):], series: callID}
}

// Retarget replaces the part before of NewDest, so that the requests of dest go to another address from now on.
func (c *Conn) Retarget(dest *Dest, before string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, e := range c.queue[c.head:] {
		if e.dest == dest {
			c.queued[e.kind].add(0, len(before)-len(dest.before))
		}
	}
	dest.before = []byte(before)
}

// Readdress replaces the part middle of NewSeries, also in the requests of dest that are queued.
func (c *Conn) Readdress(dest *Dest, middle string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, e := range c.queue[c.head:] {
		if e.dest == dest {
			c.queued[e.kind].add(0, len(middle)-len(dest.middle))
		}
	}
	dest.middle, dest.parts = []byte(middle), nil
}

// HeadSize returns an upper bound for the bytes of an unsigned request of dest, without its Payload.
func (c *Conn) HeadSize(dest *Dest) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return (&entry{dest: dest, pay: new(Payload)}).size()
}

// ownCallID returns the Call-ID of a request of a series.
func (d *Dest) ownCallID(seq uint32) string {
	return d.series + "." + strconv.FormatUint(uint64(seq), 10)
}

// appendHead appends the request line and the headers of the dialog.
func (d *Dest) appendHead(b, method []byte, seq uint32) []byte {
	b = append(append(b, method...), d.before...)
	b = strconv.AppendUint(b, uint64(seq), 10)
	b = append(b, d.middle...)
	b = strconv.AppendUint(b, uint64(seq), 10)
	b = append(append(b, ' '), method...)
	if d.series != "" {
		b = append(append(b, "\r\nCall-ID: "...), d.ownCallID(seq)...)
	}
	return append(b, '\r', '\n')
}

// entry is a queued message: a request of dest or, without dest, the bytes of pay without a change.
type entry struct {
	dest *Dest
	pay  *Payload
	seq  uint32
	at   uint32 // age of the connection in seconds
	kind kind
}

func (e *entry) size() int {
	if e.dest == nil {
		return len(e.pay.tail)
	}
	return len(e.dest.before) + len(e.dest.middle) + len(e.dest.series) + len(e.pay.tail) + 64
}

// render appends the message of an entry that leaves the queue.
func (e *entry) render(b []byte) []byte {
	if e.dest == nil {
		return append(b, Signed(e.pay.tail, e.pay.signer)...)
	}
	e.dest.queued -= int32(len(e.pay.tail))
	b = e.dest.appendHead(b, e.pay.method, e.seq)
	if e.dest.signer != nil {
		if by := e.dest.signer(); by != nil {
			b = e.dest.sign(by, b, e.pay.method, e.seq)
		}
	}
	return append(b, e.pay.tail...)
}

var optionsEnd = NewRequest("OPTIONS", "")

// Post queues an INFO of dest but does not send it. After a fan-out, Flush sends the whole queue in one write. Post
// never blocks. It returns false if the dialog or the connection is closed.
func (c *Conn) Post(dest *Dest, pay *Payload) bool { return c.post(dest, pay, posted) }

// Reply is Post for a message that the client has requested.
func (c *Conn) Reply(dest *Dest, pay *Payload) bool { return c.post(dest, pay, asked) }

func (c *Conn) post(dest *Dest, pay *Payload, k kind) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.state != open || dest.closed {
		return false
	}
	age := c.age()
	switch behind := len(dest.waiting) >= maxUnanswered; {
	case c.shared.Load() && (behind || dest.queued > maxOfDest):
		dest.closed, dest.overrun = true, true
		return false
	case behind:
		c.closeLocked(ClosedUnanswered)
		return false
	}
	dest.seq++
	dest.queued += int32(len(pay.tail))
	dest.waiting = append(dest.waiting, unanswered{dest.seq, age})
	return c.pushLocked(entry{dest: dest, pay: pay, seq: dest.seq, at: age, kind: k})
}

// LastSeq returns the CSeq of the newest request that was queued for dest.
func (c *Conn) LastSeq(dest *Dest) uint32 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return dest.seq
}

// Progress returns the CSeq up to which all requests of dest are answered, and that of the newest one. accepting is
// false if Post may have dropped a request; the numbers then say nothing.
func (c *Conn) Progress(dest *Dest) (answered, last uint32, accepting bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	answered = dest.seq
	if len(dest.waiting) > 0 {
		answered = dest.waiting[0].seq - 1
	}
	return answered, dest.seq, c.state == open && !dest.closed
}

// Probe checks that the peer of dest still answers. It sends an OPTIONS inside the dialog (RFC 3261 section 11),
// which changes nothing and must always be answered.
func (c *Conn) Probe(dest *Dest) bool { return c.Ask(dest, optionsEnd) }

// Ask sends a single request of dest, for example to refresh a session.
func (c *Conn) Ask(dest *Dest, pay *Payload) bool {
	if !c.post(dest, pay, asked) {
		return false
	}
	c.Flush()
	return true
}

// Send queues the bytes of a complete message and sends the queue. It keeps b.
func (c *Conn) Send(b []byte) bool { return c.SendSigned(b, nil) }

// SendSigned is Send for complete messages that s signs when they leave the queue. s may be nil.
func (c *Conn) SendSigned(b []byte, s Signer) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.state != open || !c.pushLocked(entry{pay: &Payload{tail: b, signer: s}, at: c.age(), kind: asked}) {
		return false
	}
	c.flushLocked()
	return c.state == open
}

// SendAll sends complete messages, whose memory the caller limits, without regard to the limits of the queue. It keeps them.
func (c *Conn) SendAll(all [][]byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.state != open {
		return
	}
	for _, b := range all {
		c.queue = append(c.queue, entry{pay: &Payload{tail: b}, at: c.age(), kind: owed})
	}
	c.flushLocked()
}

func (c *Conn) pushLocked(e entry) bool {
	if c.keptBackLocked(e) {
		return c.state == open
	}
	if c.queued[e.kind].full(e.kind, max(1, c.users)) {
		c.closeLocked(ClosedOverflow)
		return false
	}
	c.queue = append(c.queue, e)
	c.queued[e.kind].add(1, e.size())
	if len(c.queue)-c.head >= flushEntries || c.queued[posted].bytes+c.queued[asked].bytes >= writeChunk {
		c.flushLocked()
	}
	return c.state == open
}

// Flush sends the queue without blocking.
func (c *Conn) Flush() {
	c.mu.Lock()
	c.flushLocked()
	c.mu.Unlock()
}

var chunks = sync.Pool{New: func() any { b := make([]byte, 0, writeChunk+4<<10); return &b }}

// flushLocked passes the queue to the network. On a plain TCP connection it makes one non-blocking write, which needs
// no goroutine. A writer goroutine sends what the kernel does not accept, and everything on TLS. It runs only while
// there is something to write.
func (c *Conn) flushLocked() {
	if c.writing || c.head == len(c.queue) && len(c.rest) == 0 || c.state == closed || c.outletLocked() == nil {
		return
	}
	if c.datagram != nil {
		c.flushDatagrams()
		return
	}
	if c.raw != nil {
		buf := chunks.Get().(*[]byte)
		for c.head < len(c.queue) {
			b := c.renderLocked((*buf)[:0])
			n, err := c.tryWrite(b)
			if err != nil {
				c.closeLocked(ClosedWrite)
				break
			}
			if n < len(b) { // the kernel's buffer is full; the rest of the message must be sent before anything else
				c.rest = append(c.rest[:0], b[n:]...)
				break
			}
			*buf = b
		}
		putChunk(buf)
		if c.state == closed || c.head == len(c.queue) && len(c.rest) == 0 {
			c.drainedLocked()
			return
		}
	}
	c.writing = true
	go c.write()
}

func putChunk(buf *[]byte) {
	if cap(*buf) <= 64<<10 {
		chunks.Put(buf)
	}
}

// renderLocked removes entries from the queue and appends them to b: at least one, up to the size of a chunk.
func (c *Conn) renderLocked(b []byte) []byte {
	for c.head < len(c.queue) {
		e := &c.queue[c.head]
		if len(b) > 0 && len(b)+e.size() > writeChunk {
			break
		}
		before := len(b)
		b = e.render(b)
		c.sentLocked(b[before:])
		c.queued[e.kind].add(-1, -e.size())
		*e = entry{}
		c.head++
	}
	if c.head == len(c.queue) {
		c.head, c.queued = 0, [kinds]backlog{}
		if cap(c.queue) > flushEntries {
			c.queue = nil // an idle connection must not keep the memory of its busiest moment
		} else {
			c.queue = c.queue[:0]
		}
	}
	return b
}

// write is the writer goroutine.
func (c *Conn) write() {
	buf := chunks.Get().(*[]byte)
	defer putChunk(buf)
	c.mu.Lock()
	defer c.mu.Unlock()
	var out *Conn
	for c.state != closed && (c.head < len(c.queue) || len(c.rest) > 0) && c.outletLocked() != nil {
		out = c.outletLocked()
		b := append((*buf)[:0], c.rest...)
		c.rest = nil
		if len(b) == 0 {
			b = c.renderLocked(b)
		}
		*buf = b
		c.mu.Unlock()
		err := out.nc.SetWriteDeadline(time.Now().Add(maxQueuedAge))
		if err == nil {
			_, err = out.nc.Write(b)
		}
		c.mu.Lock()
		switch { // after an error a part of a message may have been sent, so the stream cannot be used any more
		case err == nil:
		case out == c:
			c.closeLocked(writeReason(err))
		default:
			out.Close(writeReason(err))
			c.detachLocked(out)
		}
	}
	c.writing = false
	if c.state != closed && out != nil {
		out.nc.SetWriteDeadline(time.Time{}) //nolint:errcheck // the next write detects a dead connection
	}
	c.drainedLocked()
}

func writeReason(err error) string {
	if isTimeout(err) {
		return ClosedSlow
	}
	return ClosedWrite
}

// Answered handles the client's final answer to a request of dest. It returns false if no request was waiting for it.
func (c *Conn) Answered(dest *Dest, seq uint32) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	for i := range dest.waiting {
		if dest.waiting[i].seq != seq {
			continue
		}
		if i == 0 && len(dest.waiting) == 1 && cap(dest.waiting) > 64 {
			dest.waiting = nil
		} else {
			dest.waiting = append(dest.waiting[:i], dest.waiting[i+1:]...)
		}
		return true
	}
	return false
}

// Unanswered returns how long the oldest request of dest has been waiting for its answer, or 0 if none is waiting.
// For a dialog that was too far behind to get a request, that is for ever.
func (c *Conn) Unanswered(dest *Dest) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	if dest.overrun {
		return math.MaxInt64
	}
	if len(dest.waiting) == 0 {
		return 0
	}
	return time.Duration(c.age()-dest.waiting[0].at)*time.Second + 1
}

// CloseDest ends the sending half of a dialog. Queued messages are still sent, but no new ones are accepted. It
// returns a BYE for the peer, which the caller may send.
func (c *Conn) CloseDest(dest *Dest) (bye []byte) { return c.Last(dest, byeEnd) }

var byeEnd = NewRequest("BYE", "")

// Last is CloseDest with another last request than BYE.
func (c *Conn) Last(dest *Dest, pay *Payload) []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	dest.closed, dest.waiting = true, nil
	dest.seq++
	return append(dest.appendHead(nil, pay.method, dest.seq), pay.tail...)
}

// flushDatagrams sends each queued message in a datagram of its own.
func (c *Conn) flushDatagrams() {
	for c.head < len(c.queue) {
		e := &c.queue[c.head]
		b := e.render(make([]byte, 0, e.size()))
		c.sentLocked(b)
		c.datagram(c, b)
		*e = entry{}
		c.head++
	}
	c.queue, c.head, c.queued = c.queue[:0], 0, [kinds]backlog{}
}
