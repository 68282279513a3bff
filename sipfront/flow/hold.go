package flow

import "time"

// hold has the messages for one peer of a connection that are kept back, oldest first.
type hold struct {
	entries []entry
	size    backlog
	timer   *time.Timer
}

// maxHeld ends a hold early, so that it cannot use up the memory.
var maxHeld = backlog{entries: 1024, bytes: 1 << 20}

// Hold keeps back the messages that s would sign, until Release is called or limit has passed. It is for a peer that
// is changing its keys. The messages keep their order, and are signed when they are sent. Answer is not affected, and
// neither are other peers on the connection. s must be comparable.
func (c *Conn) Hold(s Signer, limit time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if s == nil || c.state != open || c.holds[s] != nil {
		return
	}
	if c.holds == nil {
		c.holds = map[Signer]*hold{}
	}
	h := new(hold)
	h.timer = time.AfterFunc(limit, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.holds[s] == h {
			c.releaseLocked(s)
		}
	})
	c.holds[s] = h
}

// Release ends a Hold, if there is one, and sends its messages.
func (c *Conn) Release(s Signer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.releaseLocked(s)
}

func (c *Conn) releaseLocked(s Signer) {
	h := c.holds[s]
	if h == nil {
		return
	}
	delete(c.holds, s)
	h.timer.Stop()
	if c.state != open {
		return
	}
	for _, e := range h.entries {
		e.at, e.kind = c.age(), owed // it is not the peer that was slow
		c.queue = append(c.queue, e)
	}
	c.flushLocked()
}

func (c *Conn) releaseAllLocked() {
	for s := range c.holds {
		c.releaseLocked(s)
	}
}

// keptBackLocked adds a message to the hold of its signer. It returns false if there is none.
func (c *Conn) keptBackLocked(e entry) bool {
	if len(c.holds) == 0 {
		return false
	}
	s := e.pay.signer
	if e.dest != nil && e.dest.signer != nil {
		s = e.dest.signer()
	}
	h := c.holds[s]
	if h == nil {
		return false
	}
	h.entries = append(h.entries, e)
	h.size.add(1, e.size())
	if h.size.entries >= maxHeld.entries || h.size.bytes > maxHeld.bytes {
		c.releaseLocked(s)
	}
	return true
}
