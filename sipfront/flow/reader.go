package flow

import (
	"bytes"
	"net/netip"
	"time"
)

// Stored is a copy of a well-formed message, for handling it later.
type Stored struct {
	raw      []byte
	source   netip.AddrPort
	ticket   int
	signedIn bool
}

// Store returns a copy of the message that stays valid after Handler.Message has returned.
func (m *Message) Store() Stored { return Stored{bytes.Clone(m.Raw), m.Source, m.ticket, m.signedIn} }

// Size returns the number of bytes of the message.
func (s Stored) Size() int { return len(s.raw) }

// Scan returns the message.
func (s Stored) Scan() *Message {
	m := &Message{Source: s.source, ticket: s.ticket, signedIn: s.signedIn}
	m.ScanDatagram(s.raw)
	return m
}

// AsReader runs fn in the place of the reader goroutine: never at the same time as the handler's methods Message and
// Closed, and with their right to call Answer and After. It also runs fn if the flow has been closed.
func (c *Conn) AsReader(fn func()) {
	c.reading.Lock()
	defer c.reading.Unlock()
	c.containAsReader(func() {
		fn()
		c.runAfter()
	})
	c.flushAnswers()
	c.answers = nil // an idle connection keeps no buffer
}

// Pause sends the answers so far, and then reads nothing for some time. Only the reader goroutine may call it.
func (c *Conn) Pause(d time.Duration) {
	c.runAfter()
	c.Stall(func() { time.Sleep(d) })
}

// Stall runs wait, during which the connection is not read through no fault of the peer. Only the reader goroutine may
// call it.
func (c *Conn) Stall(wait func()) {
	c.stalling.Store(true)
	wait()
	c.stalledAt.Store(time.Now().UnixNano())
	c.stalling.Store(false)
}

// catchUp is the time that the reader gets after a stall, to read what the peer has sent meanwhile.
const catchUp = 5 * time.Second

// Stalled reports whether something that the peer has sent in time may still be unread because of Stall.
func (c *Conn) Stalled(now time.Time) bool {
	return c.stalling.Load() || now.UnixNano()-c.stalledAt.Load() < int64(catchUp)
}
