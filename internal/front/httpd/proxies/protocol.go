package proxies

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"log/slog"
	"net"
	"os"
	"slices"
	"time"

	"github.com/pires/go-proxyproto"

	"parley/internal/base/panics"
)

// headerWithin is how long a proxy may take for its first bytes.
const headerWithin = 5 * time.Second

// Port is one listener of a node.
type Port struct {
	trust *Trust
	name  string
}

// Port returns the listener with a name in proxy_protocol, such as "sips".
func (t *Trust) Port(name string) Port { return Port{t, name} }

// requires reports whether trusted proxies must send a header.
func (p Port) requires() bool { return slices.Contains(p.trust.settings.ProxyProtocol, p.name) }

// place returns where a panic on a connection of the listener is counted.
func (p Port) place() panics.Place {
	if p.name == "sip" || p.name == "sips" {
		return panics.Place{Kind: panics.SIP}
	}
	return panics.Place{Kind: panics.Request}
}

// refuse logs why a connection is closed.
func (p Port) refuse(why string, from net.Addr, more ...any) {
	more = append(more, slog.String("listener", "listen."+p.name))
	p.trust.warn(&p.trust.protocolSaid, "a connection is refused, because "+why, hostOf(from.String()), more...)
}

// Listener returns a listener that understands the PROXY protocol, versions 1 and 2. Anybody but a trusted proxy
// connects without a header. Accept never waits for a header.
func (p Port) Listener(ln net.Listener) net.Listener {
	l := &listener{Listener: ln, port: p, next: make(chan accepted)}
	l.ctx, l.cancel = context.WithCancel(context.Background())
	go l.run()
	return l
}

type listener struct {
	net.Listener
	port   Port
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
		c, err := l.Listener.Accept()
		if err != nil {
			l.give(accepted{err: err}) // the server may pause before it takes the next one
			continue
		}
		trusted := l.port.trust.has(hostOf(c.RemoteAddr().String()))
		if trusted && l.port.requires() {
			go l.readHeaderOrClose(c)
			continue
		}
		l.give(accepted{conn: &conn{Conn: c, client: c.RemoteAddr(), fromProxy: trusted, unread: &l.port}})
	}
}

func (l *listener) readHeaderOrClose(c net.Conn) {
	if l.port.trust.panics.Run(l.port.place(), func() { l.readHeader(c) }) != nil {
		_ = c.Close()
	}
}

func (l *listener) readHeader(c net.Conn) {
	_ = c.SetReadDeadline(time.Now().Add(headerWithin)) // if the connection is gone, the read says so
	in := bufio.NewReaderSize(c, 256)
	if _, err := in.Peek(1); err != nil && !errors.Is(err, os.ErrDeadlineExceeded) { // a health check
		_ = c.Close()
		return
	}
	out := &conn{Conn: c, client: c.RemoteAddr(), fromProxy: true}
	h, err := proxyproto.Read(in)
	missing := errors.Is(err, proxyproto.ErrNoProxyProtocol) || errors.Is(err, os.ErrDeadlineExceeded)
	switch {
	case missing:
		l.port.refuse("it comes from a trusted proxy without the PROXY protocol, which proxy_protocol requires",
			out.client)
		_ = c.Close()
		return
	case err != nil:
		l.port.refuse("its header of the PROXY protocol is not valid", out.client, slog.String("error", err.Error()))
		_ = c.Close()
		return
	default:
		if client, _, ok := h.TCPAddrs(); ok && h.Command.IsProxy() {
			out.client, out.fromProxy = client, false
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
	client    net.Addr
	fromProxy bool   // see FromProxy
	read      []byte // came after the header
	unread    *Port  // until the first bytes of a peer that may not send a header were seen
}

var errUnexpectedHeader = errors.New("the PROXY protocol is not expected on this connection")

func (c *conn) Read(b []byte) (int, error) {
	if len(c.read) > 0 {
		n := copy(b, c.read)
		if c.read = c.read[n:]; len(c.read) == 0 {
			c.read = nil
		}
		return n, nil
	}
	n, err := c.Conn.Read(b)
	port := c.unread
	if port == nil || n == 0 {
		return n, err
	}
	c.unread = nil
	if !bytes.HasPrefix(b[:n], proxyproto.SIGV1) && !bytes.HasPrefix(b[:n], proxyproto.SIGV2) {
		return n, err
	}
	// This only names the cause: to TLS and SIP a header is malformed input.
	if c.fromProxy {
		port.refuse("it has the PROXY protocol, and the listener is not in proxy_protocol", c.client)
	} else {
		port.refuse("it has the PROXY protocol, and its sender is not in trusted_proxies", c.client)
	}
	return 0, errUnexpectedHeader
}

// FromProxy reports whether the connection is a trusted proxy's own, and not that of a client which it passes on.
func (c *conn) FromProxy() bool { return c.fromProxy }

func (c *conn) RemoteAddr() net.Addr { return c.client }

// NetConn returns the socket, as the method of tls.Conn does. It is for options and writes, not for reads.
func (c *conn) NetConn() net.Conn { return c.Conn }
