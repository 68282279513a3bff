package browser

import (
	"context"
	"net"
	"net/http"
)

type connKey struct{}

// ConnContext is for the field of http.Server with that name. With it, a stream ends when its client has acknowledged nothing
// for a while, as when a laptop is closed. Without it, the system tries for a quarter of an hour, and the user stays in the rooms.
func ConnContext(ctx context.Context, c net.Conn) context.Context {
	return context.WithValue(ctx, connKey{}, c)
}

// endIfSilent sets that limit for the connection of a request.
func endIfSilent(r *http.Request) {
	c := r.Context().Value(connKey{})
	for { // below TLS and the PROXY protocol
		layer, ok := c.(interface{ NetConn() net.Conn })
		if !ok {
			break
		}
		c = layer.NetConn()
	}
	if t, ok := c.(*net.TCPConn); ok {
		setUserTimeout(t, writeWithin)
	}
}
