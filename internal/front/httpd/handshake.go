package httpd

import (
	"context"
	"crypto/tls"
	"net"
	"time"

	"parley/internal/base/panics"
	"parley/internal/front/admission"
)

// handshakeWithin is how long a client may take for the handshake of TLS.
const handshakeWithin = 10 * time.Second

// handshakes is a listener for TLS. A handshake needs a large stack, and a goroutine keeps most of it. So each handshake has a
// goroutine of its own, and the goroutines that serve idle connections have small stacks.
type handshakes struct {
	net.Listener
	conf   *tls.Config
	turns  *admission.Queue
	panics *panics.Recorder
	ctx    context.Context // ends when the listener is closed
	cancel context.CancelFunc
	done   chan accepted
}

type accepted struct {
	conn net.Conn
	err  error
}

// TLS returns a listener that does the handshakes for the connections of ln, each in its turn.
func TLS(ln net.Listener, conf *tls.Config, turns *admission.Queue, recorder *panics.Recorder) net.Listener {
	h := &handshakes{Listener: ln, conf: conf, turns: turns, panics: recorder, done: make(chan accepted)}
	h.ctx, h.cancel = context.WithCancel(context.Background())
	go h.run()
	return h
}

func (h *handshakes) run() {
	for h.ctx.Err() == nil {
		conn, err := h.Listener.Accept()
		if err != nil {
			h.give(accepted{err: err}) // the server may pause before it takes the next one
			continue
		}
		go h.shakeOrClose(conn)
	}
}

func (h *handshakes) shakeOrClose(conn net.Conn) {
	err := h.panics.Run(panics.Place{Kind: panics.Request}, func() { h.shake(conn) })
	if err != nil {
		_ = conn.Close()
	}
}

func (h *handshakes) shake(conn net.Conn) {
	if !fromProxy(conn) && h.turns.Wait(h.ctx, admission.ConnectHTTPS, 1, admission.Connecting) != nil {
		_ = conn.Close()
		return
	}
	ctx, cancel := context.WithTimeout(h.ctx, handshakeWithin)
	defer cancel()
	c := tls.Server(conn, h.conf)
	_ = c.HandshakeContext(ctx) // the server gets the same error when it asks for the handshake
	if !h.give(accepted{conn: c}) {
		_ = conn.Close()
	}
}

// fromProxy reports whether a connection is a trusted proxy's own. Its handshake does not wait: the proxy would take a
// busy node for a hung one, and send all its clients to the others. The requests on it still wait for their turn.
func fromProxy(conn net.Conn) bool {
	c, ok := conn.(interface{ FromProxy() bool })
	return ok && c.FromProxy()
}

// give passes a result to Accept. It reports false if the listener is closed.
func (h *handshakes) give(a accepted) bool {
	select {
	case h.done <- a:
		return true
	case <-h.ctx.Done():
		return false
	}
}

// Accept returns the next connection whose handshake has ended, also if it has failed.
func (h *handshakes) Accept() (net.Conn, error) {
	select {
	case a := <-h.done:
		return a.conn, a.err
	case <-h.ctx.Done():
		return nil, net.ErrClosed
	}
}

// Close also ends the handshakes.
func (h *handshakes) Close() error {
	h.cancel()
	return h.Listener.Close()
}
