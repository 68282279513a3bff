// Package siptest is a scripted SIP client for tests, benchmarks and `parley test message`. It deliberately shares no
// code with the server for framing, dialogs and Digest authentication, so that it can find bugs in those parts of the
// server.
//
// A client has one goroutine, which reads from the connection, answers the server's requests and stores what arrives.
// After the first error every call returns at once, and the method Err returns that error. So a script needs only one
// check at its end.
package siptest

import (
	"bufio"
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"parley/sipfront/xccos"
)

// Options configure a client.
type Options struct {
	Addr      string      // host:port of the server
	TLS       *tls.Config // nil: plain TCP
	UDP       bool        // use UDP instead of TCP, with one request at a time, because UDP does not keep the order
	User      string      // user@domain
	Password  string      // answer to a challenge
	Login     string      // user name for a challenge by Digest; default: User
	NTLM      bool        // answer with NTLM instead of Digest, and sign all later messages; not over UDP
	Epid      string      // id of the device; default: derived from the user's name
	UserAgent string      // default "siptest"
	Pool      string      // SIP URI of the pool; default: the one of the provisioning
	Timeout   time.Duration
	Local     string // local address to connect from, for benchmarks with many connections
	// Control sets options of the socket before it connects, like net.Dialer.Control.
	Control func(network, address string, c syscall.RawConn) error

	// Wrap, unless nil, replaces the TCP connection before TLS begins.
	Wrap func(net.Conn) net.Conn

	// Kerberos, unless nil, returns the token with a ticket for a service, and the keys of its session. The client signs in with it
	// instead of Digest, and signs all later messages; not over UDP.
	Kerberos func(service string) (token []byte, keys Keys)

	// OnPost is called on the client's goroutine for every message that arrives. Messages are not stored then.
	OnPost func(p *xccos.Post)
	// OnInfo is called on the client's goroutine with the body of every INFO that arrives.
	OnInfo func(body []byte)
	// OnNotify is called on the client's goroutine with every NOTIFY and BENOTIFY. These are not stored then.
	OnNotify func(*Message)
	// NoNotices answers notices without reading them, which would cost more time than the server needs to send them.
	NoNotices bool
	// Hasty spares the machine of a benchmark what clients do on their own: it neither checks the signatures of the
	// server nor reads the users in the reply to a join.
	Hasty bool
	// OnBusy is called on the client's goroutine, before the request returns, if its answer or reply says to try again later.
	// retryAfter is the value of that header, or empty.
	OnBusy func(retryAfter string)
	// OnEnd is called when the connection has ended.
	OnEnd func()
	// Silent leaves the server's requests without an answer.
	Silent bool
	// Lose reports for each datagram, sent or received, whether it is lost. Calls are not concurrent.
	Lose func() bool
}

// ErrTimeout says that an expected message did not arrive.
var ErrTimeout = errors.New("timed out")

// Client is one user on one device.
type Client struct {
	o    Options
	conn net.Conn
	udp  *datagrams // nil on streams
	from string     // From tag of requests outside dialogs

	signature atomic.Pointer[signature] // nil: messages are not signed
	unsigned  atomic.Bool

	wmu    sync.Mutex
	w      *bufio.Writer
	unsent bool // w may have answers; only the reader uses it

	mu      sync.Mutex
	cond    sync.Cond
	err     error
	closed  bool
	parked  bool // set by StopReading
	chat    *dialog
	pending map[string]func(*Message) // by Call-ID and CSeq
	replies map[string]*xccos.Item    // by envid
	posts   []xccos.Post
	notices []xccos.Item
	others  []*Message // requests of the server that are not INFO
	pongs   int
	seq     uint32
	envid   uint64
	pool    string
	chatURI string
	domain  string
}

type dialog struct {
	callID, from, to, target string
	seq                      uint32
	refresh                  time.Duration
}

// Dial connects. It always returns a client; Err says whether it can be used.
func Dial(o Options) *Client {
	if o.Timeout == 0 {
		o.Timeout = 10 * time.Second
	}
	if o.Login == "" {
		o.Login = o.User
	}
	if o.UserAgent == "" {
		o.UserAgent = "siptest"
	}
	if o.Epid == "" {
		o.Epid = fmt.Sprintf("%012x", hashOf(o.User))
	}
	c := &Client{o: o, from: token(), pending: map[string]func(*Message){}, replies: map[string]*xccos.Item{}}
	c.cond.L = &c.mu
	var start [4]byte
	rand.Read(start[:]) //nolint:errcheck // never fails
	c.envid = uint64(start[0])<<24 | uint64(start[1])<<16 | uint64(start[2])<<8 | uint64(start[3]) + 1
	_, c.domain, _ = strings.Cut(o.User, "@")
	d := net.Dialer{Timeout: o.Timeout, Control: o.Control}
	if o.UDP {
		if c.udp, c.err = dialUDP(o); c.err == nil {
			c.conn = c.udp.conn
			go c.readDatagrams()
			return c
		}
		c.err, c.closed = fmt.Errorf("%s: connect: %w", o.User, c.err), true
		return c
	}
	if o.Local != "" {
		d.LocalAddr = &net.TCPAddr{IP: net.ParseIP(o.Local)}
	}
	c.conn, c.err = d.Dial("tcp", o.Addr)
	if c.err == nil && o.Wrap != nil {
		c.conn = o.Wrap(c.conn)
	}
	if c.err == nil && o.TLS != nil {
		c.conn, c.err = secure(c.conn, o)
	}
	if c.err != nil {
		c.err = fmt.Errorf("%s: connect: %w", o.User, c.err)
		c.closed = true
		return c
	}
	c.w = bufio.NewWriterSize(c.conn, 4096)
	go c.read()
	return c
}

// secure starts TLS on a connection. After an error it closes the connection.
func secure(plain net.Conn, o Options) (net.Conn, error) {
	conf := o.TLS
	if conf.ServerName == "" && !conf.InsecureSkipVerify {
		host, _, err := net.SplitHostPort(o.Addr)
		if err != nil {
			plain.Close() //nolint:errcheck // nothing was written to it
			return nil, err
		}
		conf = conf.Clone()
		conf.ServerName = host
	}
	ctx, cancel := context.WithTimeout(context.Background(), o.Timeout)
	defer cancel()
	t := tls.Client(plain, conf)
	if err := t.HandshakeContext(ctx); err != nil {
		plain.Close() //nolint:errcheck // the error of the handshake is enough
		return nil, err
	}
	return t, nil
}

func hashOf(s string) uint64 {
	h := uint64(14695981039346656037)
	for i := 0; i < len(s); i++ {
		h = (h ^ uint64(s[i])) * 1099511628211
	}
	return h >> 16
}

func token() string {
	var b [8]byte
	rand.Read(b[:]) //nolint:errcheck // never fails
	return hex.EncodeToString(b[:])
}

// Err returns the first error.
func (c *Client) Err() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.err
}

// ClearErr clears the error, for scripts that cause one on purpose.
func (c *Client) ClearErr() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.err = nil
}

func (c *Client) fail(format string, args ...any) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.failLocked(format, args...)
}

func (c *Client) failLocked(format string, args ...any) {
	if c.err == nil {
		c.err = fmt.Errorf(c.o.User+": "+format, args...)
	}
	c.cond.Broadcast()
}

// wait waits until ok returns true, an error occurs, or the time is over. ok is called with the lock.
func (c *Client) wait(what string, ok func() bool) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.waitLocked(what, ok)
}

func (c *Client) waitLocked(what string, ok func() bool) bool {
	if c.err != nil {
		return false
	}
	if ok() {
		return true
	}
	late := false
	t := time.AfterFunc(c.o.Timeout, func() {
		c.mu.Lock()
		late = true
		c.cond.Broadcast()
		c.mu.Unlock()
	})
	defer t.Stop()
	for !ok() {
		switch {
		case c.err != nil:
			return false
		case c.closed:
			c.failLocked("%s: the connection is closed", what)
			return false
		case late:
			c.failLocked("%s: %w", what, ErrTimeout)
			return false
		}
		c.cond.Wait()
	}
	return true
}

// Unsigned switches the signatures of sent messages off or on.
func (c *Client) Unsigned(yes bool) { c.unsigned.Store(yes) }

func (c *Client) write(b []byte, flush bool) {
	if c.udp != nil {
		c.udp.send(b)
		return
	}
	c.wmu.Lock()
	defer c.wmu.Unlock()
	if s := c.signature.Load(); s != nil && !c.unsigned.Load() {
		b = s.sign(b)
	}
	_, err := c.w.Write(b)
	if err == nil && flush {
		err = c.w.Flush()
	}
	if err != nil {
		c.conn.Close() //nolint:errcheck // the reader detects it
	}
}

func (c *Client) flush() {
	c.wmu.Lock()
	defer c.wmu.Unlock()
	if c.w.Flush() != nil {
		c.conn.Close() //nolint:errcheck // the reader detects it
	}
}

// Write sends bytes without a change.
func (c *Client) Write(b []byte) { c.write(b, true) }

// Pongs returns how many keep-alives were answered.
func (c *Client) Pongs() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.pongs
}

// Sizes of the receive buffer, in bytes, for a client that has stopped reading, and for one that reads again. After
// the size was set once, the system does not adapt it any more.
const (
	stalledBuffer = 4 << 10
	readingBuffer = 256 << 10
)

// StopReading simulates a client that hangs. It handles no more messages and reads only what it has already buffered,
// and the system buffers little for it. Calls that wait for the server time out. ReadOn and Close end this state.
func (c *Client) StopReading() { c.park(true, stalledBuffer) }

// ReadOn ends StopReading. The client then handles what has arrived, including the end of the connection.
func (c *Client) ReadOn() { c.park(false, readingBuffer) }

func (c *Client) park(parked bool, buffer int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.parked = parked
	c.cond.Broadcast()
	conn := c.conn
	if t, ok := conn.(*tls.Conn); ok {
		conn = t.NetConn()
	}
	if t, ok := conn.(*net.TCPConn); ok && !c.closed {
		if err := t.SetReadBuffer(buffer); err != nil && !errors.Is(err, net.ErrClosed) {
			c.failLocked("set the receive buffer: %w", err)
		}
	}
}

// Close closes the connection without signing out.
func (c *Client) Close() {
	c.mu.Lock()
	c.parked = false // its goroutine must end
	c.cond.Broadcast()
	c.mu.Unlock()
	if c.udp != nil {
		c.udp.close()
	}
	if c.conn != nil {
		c.conn.Close() //nolint:errcheck // it is closed even after an error
	}
}

// ExpectClosed waits until the server has closed the connection.
func (c *Client) ExpectClosed() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.closed {
		c.waitLocked("wait for the server to close", func() bool { return c.closed })
	}
}
