package siptest

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/icholy/digest"
)

// Request is a request to send. Empty fields get default values.
type Request struct {
	Method  string
	URI     string
	To      string // URI
	From    string // URI; default: that of the user
	CallID  string
	Headers []string // complete lines without line ends
	Body    []byte
}

// Do sends a request outside dialogs and returns its final answer, or nil.
func (c *Client) Do(r Request) *Message {
	if r.URI == "" {
		r.URI = "sip:" + c.o.User
	}
	if r.To == "" {
		r.To = r.URI
	}
	if r.From == "" {
		r.From = "sip:" + c.o.User
	}
	if r.CallID == "" {
		r.CallID = token()
	}
	c.mu.Lock()
	c.seq++
	seq := c.seq
	c.mu.Unlock()
	head := "From: <" + r.From + ">;tag=" + c.from + ";epid=" + c.o.Epid +
		"\r\nTo: <" + r.To + ">\r\nCall-ID: " + r.CallID + "\r\n"
	return c.exchange(r.Method, r.URI, c.via(true)+head, r.CallID, seq, r.Headers, r.Body)
}

// via returns the Via line of a request. Inside dialogs pidgin-sipe omits the branch; over UDP a branch is always needed.
func (c *Client) via(branch bool) string {
	switch {
	case c.udp != nil:
		return "Via: SIP/2.0/UDP " + c.conn.LocalAddr().String() + ";branch=z9hG4bK" + token() + "\r\n"
	case branch:
		return "Via: SIP/2.0/TCP 127.0.0.1;branch=z9hG4bK" + token() + "\r\n"
	}
	return "Via: SIP/2.0/TCP 127.0.0.1:5060\r\n"
}

func (c *Client) exchange(method, target, head, callID string, seq uint32, headers []string, body []byte) *Message {
	return c.await(method, func(then func(*Message)) { c.start(method, target, head, callID, seq, headers, body, then) })
}

// await sends a request and waits for its answer.
func (c *Client) await(method string, send func(then func(*Message))) *Message {
	var answer *Message
	done := false
	send(func(m *Message) {
		c.mu.Lock()
		answer, done = m, true
		c.cond.Broadcast()
		c.mu.Unlock()
	})
	c.wait(method, func() bool { return done })
	c.mu.Lock()
	defer c.mu.Unlock()
	return answer
}

// start sends a request. then is called once with the answer, or with nil if the connection ends first.
func (c *Client) start(method, target, head, callID string, seq uint32, headers []string, body []byte, then func(*Message)) {
	var b bytes.Buffer
	cseq := strconv.FormatUint(uint64(seq), 10) + " " + method
	b.WriteString(method + " " + target + " SIP/2.0\r\n" + head + "CSeq: " + cseq + "\r\nMax-Forwards: 70\r\nUser-Agent: " + c.o.UserAgent + "\r\n")
	for _, h := range headers {
		b.WriteString(h + "\r\n")
	}
	fmt.Fprintf(&b, "Content-Length: %d\r\n\r\n", len(body))
	b.Write(body)
	c.mu.Lock()
	if c.err != nil || c.closed || c.pending == nil {
		c.mu.Unlock()
		if then != nil {
			then(nil)
		}
		return
	}
	if then != nil && method != "ACK" {
		c.pending[callID+" "+cseq] = then
	}
	c.mu.Unlock()
	if c.udp != nil {
		c.udp.request(method, callID, cseq, b.Bytes())
		return
	}
	c.write(b.Bytes(), true)
}

// DoWithCredentials is Do, but repeats the request with credentials if its answer is a challenge.
func (c *Client) DoWithCredentials(r Request) *Message {
	r.URI = cmp.Or(r.URI, "sip:"+c.o.User)
	m := c.Do(r)
	if c.o.NTLM && m != nil && m.Status() == 401 {
		return c.ntlm(r)
	}
	if c.o.Kerberos != nil && m != nil && m.Status() == 401 {
		return c.kerberos(r, m)
	}
	for range 2 { // the second time for stale=true
		if m == nil || m.Status() != 401 {
			return m
		}
		line, err := c.credentials(m.Headers("WWW-Authenticate"), r.Method, r.URI)
		if err != nil {
			c.fail("answer the challenge: %w", err)
			return m
		}
		again := r
		again.Headers = append(append([]string(nil), r.Headers...), line)
		m = c.Do(again)
	}
	return m
}

func (c *Client) credentials(challenges []string, method, target string) (string, error) {
	i := slices.IndexFunc(challenges, func(h string) bool { return strings.HasPrefix(h, "Digest ") })
	if i < 0 {
		return "", fmt.Errorf("no Digest challenge in %q", challenges)
	}
	ch, err := digest.ParseChallenge(challenges[i])
	if err != nil {
		return "", err
	}
	a, err := digest.Digest(ch, digest.Options{Method: method, URI: target, Username: c.o.Login, Password: c.o.Password, Count: 1})
	if err != nil {
		return "", err
	}
	return "Authorization: " + a.String(), nil
}
