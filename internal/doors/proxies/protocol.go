package proxies

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"log/slog"
	"net"
	"os"
	"time"

	"github.com/pires/go-proxyproto"
)

// headerWithin is how long a proxy may take for its first bytes. After that the connection counts as its own.
const headerWithin = 5 * time.Second

// Listener returns a listener that understands the PROXY protocol, versions 1 and 2. A trusted proxy may begin a connection
// with such a header; the connection of anybody else ends if it has one. Accept never waits for a header.
func (t *Trust) Listener(ln net.Listener) net.Listener {
	l := &listener{Listener: ln, trust: t, next: make(chan accepted)}
	l.ctx, l.cancel = context.WithCancel(context.Background())
	go l.run()
	return l
}

type listener struct {
	net.Listener
	trust  *Trust
	ctx    context.Context // ends when the listener is closed
	cancel context.CancelFunc
	next   chan accepted
}

type accepted struct {
	conn net.Conn
	err  error
}

func (l *listener) run() {
	for l.ctx.Err() == nil {
		switch c, err := l.Listener.Accept(); {
		case err != nil:
			l.give(accepted{err: err}) // the server may pause before it takes the next one
		case l.trust.has(hostOf(c.RemoteAddr().String())):
			go l.readHeader(c)
		default:
			l.give(accepted{conn: &conn{Conn: c, client: c.RemoteAddr(), suspect: l.trust}})
		}
	}
}

func (l *listener) readHeader(c net.Conn) {
	_ = c.SetReadDeadline(time.Now().Add(headerWithin)) // if the connection is gone, the read says so
	in := bufio.NewReaderSize(c, 256)
	if _, err := in.Peek(1); err != nil && !errors.Is(err, os.ErrDeadlineExceeded) { // a health check
		_ = c.Close()
		return
	}
	out := &conn{Conn: c, client: c.RemoteAddr()}
	switch h, err := proxyproto.Read(in); {
	case errors.Is(err, proxyproto.ErrNoProxyProtocol), errors.Is(err, os.ErrDeadlineExceeded):
	case err != nil:
		l.trust.warn(&l.trust.protocolSaid, "a connection is refused, because its header of the PROXY protocol is not valid", hostOf(out.client.String()), slog.String("error", err.Error()))
		_ = c.Close()
		return
	default:
		if client, _, ok := h.TCPAddrs(); ok && h.Command.IsProxy() {
			out.client = client
		}
	}
	out.read, _ = in.Peek(in.Buffered())
	_ = c.SetReadDeadline(time.Time{})
	l.give(accepted{conn: out})
}

func (l *listener) give(a accepted) {
	select {
	case l.next <- a:
	case <-l.ctx.Done():
		if a.conn != nil {
			_ = a.conn.Close()
		}
	}
}

func (l *listener) Accept() (net.Conn, error) {
	select {
	case a := <-l.next:
		return a.conn, a.err
	case <-l.ctx.Done():
		return nil, net.ErrClosed
	}
}

func (l *listener) Close() error {
	l.cancel()
	return l.Listener.Close()
}

// conn is a connection with the address of its client. Unlike the library's, it keeps no buffer.
type conn struct {
	net.Conn
	client  net.Addr
	read    []byte // came after the header
	suspect *Trust // until the first bytes of a peer that may not send a header were seen
}

var errUntrusted = errors.New("the PROXY protocol from an address that is not in trusted_proxies")

func (c *conn) Read(b []byte) (int, error) {
	if len(c.read) > 0 {
		n := copy(b, c.read)
		if c.read = c.read[n:]; len(c.read) == 0 {
			c.read = nil
		}
		return n, nil
	}
	n, err := c.Conn.Read(b)
	if t := c.suspect; t != nil && n > 0 {
		// This only names the cause: to TLS and SIP a header is malformed input.
		if c.suspect = nil; bytes.HasPrefix(b[:n], proxyproto.SIGV1) || bytes.HasPrefix(b[:n], proxyproto.SIGV2) {
			t.warn(&t.protocolSaid, "a connection with the PROXY protocol is refused, because its sender is not in trusted_proxies", hostOf(c.client.String()))
			return 0, errUntrusted
		}
	}
	return n, err
}

func (c *conn) RemoteAddr() net.Addr { return c.client }

// NetConn returns the socket, as the method of tls.Conn does. It is for options and writes, not for reads.
func (c *conn) NetConn() net.Conn { return c.Conn }
