package siptest

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"

	"parley/sipfront/xccos"
)

// answering is the connection for its reader. It sends the answers to all requests so far before it waits for more.
type answering struct{ *Client }

func (c answering) Read(b []byte) (int, error) {
	if c.unsent {
		c.unsent = false
		c.flush()
	}
	return c.conn.Read(b)
}

// read is the client's goroutine.
func (c *Client) read() {
	r := bufio.NewReaderSize(answering{c}, 4096)
	for {
		pongs := 0
		m, err := ReadMessage(r, &pongs)
		c.mu.Lock()
		c.pongs += pongs
		for c.parked {
			c.cond.Wait()
		}
		c.mu.Unlock()
		if err != nil {
			c.ended(err)
			return
		}
		if m.Status() != 0 {
			c.answered(m)
		} else {
			c.unsent = r.Buffered() > 0
			c.request(m, c.unsent)
		}
	}
}

// ended records that no more messages will arrive.
func (c *Client) ended(err error) {
	c.mu.Lock()
	c.closed = true
	if errors.Is(err, errFraming) {
		c.failLocked("%w", err)
	}
	waiting := c.pending
	c.pending = nil
	c.cond.Broadcast()
	c.mu.Unlock()
	c.conn.Close() //nolint:errcheck // it is closed even after an error
	for _, done := range waiting {
		done(nil)
	}
	if c.o.OnEnd != nil {
		c.o.OnEnd()
	}
}

// genuine reports whether a message has a valid signature of the server, if the messages are signed.
func (c *Client) genuine(m *Message) bool {
	if s := c.signature.Load(); s != nil && !c.o.Hasty {
		if err := s.check(m); err != nil {
			c.fail("%w", err)
			return false
		}
	}
	return true
}

func (c *Client) answered(m *Message) {
	c.genuine(m)
	if m.Status() < 200 {
		return
	}
	if c.o.OnBusy != nil && (m.Status() == 503 || m.Status() == 486) {
		c.o.OnBusy(m.Header("Retry-After"))
	}
	key := m.Header("Call-ID") + " " + m.Header("CSeq")
	c.mu.Lock()
	done := c.pending[key]
	delete(c.pending, key)
	c.mu.Unlock()
	if done != nil {
		done(m)
	}
}

func (c *Client) request(m *Message, more bool) {
	c.genuine(m)
	if !c.o.Silent && m.Method() != "ACK" && m.Method() != "BENOTIFY" {
		c.answer(m, 200, "OK", more)
	}
	if c.o.OnNotify != nil && (m.Method() == "NOTIFY" || m.Method() == "BENOTIFY") {
		c.o.OnNotify(m)
		return
	}
	if m.Method() != "INFO" {
		c.mu.Lock()
		c.others = append(c.others, m)
		if m.Method() == "BYE" && c.chat != nil && c.chat.callID == m.Header("Call-ID") {
			c.chat = nil
		}
		c.cond.Broadcast()
		c.mu.Unlock()
		return
	}
	if c.o.OnInfo != nil {
		c.o.OnInfo(m.Body)
	}
	if c.o.NoNotices && bytes.Contains(m.Body, []byte("><ntc ")) { // the server sends one item in an envelope
		return
	}
	if c.o.Hasty {
		m.Body = withoutUsers(m.Body)
	}
	env, err := xccos.DecodeServer(m.Body)
	if err != nil {
		c.fail("the server sent a bad envelope: %w", err)
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for i := range env.Items {
		it := &env.Items[i]
		switch it.Kind {
		case xccos.Rpl, xccos.Err:
			if c.o.OnBusy != nil && (it.Code == 503 || it.Code == 429) {
				c.o.OnBusy("")
			}
			c.replies[it.Ref.EnvID] = it
		case xccos.Ntc:
			c.notices = append(c.notices, *it)
		case xccos.GrpChat:
			if c.o.OnPost != nil {
				c.o.OnPost(it.Post)
				continue
			}
			c.posts = append(c.posts, *it.Post)
		}
	}
	c.cond.Broadcast()
}

// withoutUsers cuts the list of users out of the reply to a join. They follow each other, and have no children.
func withoutUsers(body []byte) []byte {
	first, last := bytes.Index(body, []byte("<uib ")), bytes.LastIndex(body, []byte("<uib "))
	if first < 0 || !bytes.Contains(body[:first], []byte(`id="rpl:bjoin"`)) {
		return body
	}
	return append(body[:first], body[last:]...)
}

// answer answers a request of the server. With more, the bytes are sent together with the next answers.
func (c *Client) answer(m *Message, status int, reason string, more bool) {
	var b bytes.Buffer
	fmt.Fprintf(&b, "SIP/2.0 %d %s\r\n%s", status, reason, echo(m))
	b.WriteString("User-Agent: " + c.o.UserAgent + "\r\nContent-Length: 0\r\n\r\n")
	if c.udp != nil {
		c.udp.answer(m, b.Bytes())
		return
	}
	c.write(b.Bytes(), !more)
}
