package flow

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"syscall"
)

// Watcher sees what a flow sends.
type Watcher interface {
	// Sent gets complete messages just before they are written. It is called with the flow's lock, so it must not wait,
	// and it must not keep the bytes.
	Sent(c *Conn, messages []byte)
}

// Watch sets the watcher of the flow.
func (c *Conn) Watch(w Watcher) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.watcher = w
}

func (c *Conn) sentLocked(messages []byte) {
	if c.watcher != nil {
		c.watcher.Sent(c, messages)
	}
}

// Unfinished reports whether the peer has begun a message and not completed it.
func (c *Conn) Unfinished() bool { return c.halfSince.Load() != 0 }

// Reads reports whether a header name, long or compact, has a HeaderID.
func Reads(name string) bool { return name != "" && headerID([]byte(name)) != Other }

// Explainer is a Handler that wants to know more about what it is told by Refused.
type Explainer interface {
	// RefusedPeer is called besides Refused, except for the probe of a load balancer. err is that of a TLS handshake.
	RefusedPeer(peer net.Addr, transport, reason string, err error)
}

func explain(h Handler, peer net.Addr, transport, reason string, err error) {
	if e, ok := h.(Explainer); ok {
		e.RefusedPeer(peer, transport, reason, err)
	}
}

// isProbe reports whether a handshake has failed because the connection ended before the client's first message.
func isProbe(nc *tls.Conn, err error) bool {
	closedByPeer := errors.Is(err, io.EOF) || errors.Is(err, syscall.ECONNRESET)
	return closedByPeer && nc.ConnectionState().Version == 0 || errors.Is(err, net.ErrClosed)
}
