package httpd

import (
	"container/list"
	"context"
	"net"
	"net/netip"
)

// A client is a user who has signed in, or before that a network address. So the people of an office count one by one,
// although they share an address.

// shareOf returns the number of connections that one client keeps when a port with a limit is full.
func shareOf(limit int) int {
	const fewest, most = 4, 64
	return min(max(limit/4, fewest), most)
}

// clients has the regular connections of each client.
type clients struct {
	share       int
	connections map[string]*list.List // the oldest first
	aboveShare  map[string]*list.List // a part of connections
}

func newClients() clients {
	return clients{connections: map[string]*list.List{}, aboveShare: map[string]*list.List{}}
}

func (all *clients) add(conn *limitedConn) {
	own := all.connections[conn.client]
	if own == nil {
		own = list.New()
		all.connections[conn.client] = own
	}
	conn.place = own.PushBack(conn)
	if own.Len() > all.share {
		all.aboveShare[conn.client] = own
	}
}

func (all *clients) remove(conn *limitedConn) {
	own := all.connections[conn.client]
	own.Remove(conn.place)
	if own.Len() <= all.share {
		delete(all.aboveShare, conn.client)
	}
	if own.Len() == 0 {
		delete(all.connections, conn.client)
	}
}

// oldestAboveShare returns the oldest connection of the largest client, and its number of connections. It returns nil
// and 0 if no client has more than its share.
func (all *clients) oldestAboveShare() (oldest *limitedConn, connections int) {
	for _, own := range all.aboveShare {
		if own.Len() > connections {
			oldest, connections = own.Front().Value.(*limitedConn), own.Len()
		}
	}
	return oldest, connections
}

// networkOf returns the client of a connection that nobody has signed in on. An IPv6 host can have a whole /64.
func networkOf(remote net.Addr) string {
	hostAndPort, _ := netip.ParseAddrPort(remote.String())
	address := hostAndPort.Addr().Unmap()
	if address.Is6() {
		return netip.PrefixFrom(address, 64).Masked().String()
	}
	return address.String()
}

// Attribute counts the connection of a request for a user who has signed in, and no longer for its network address.
func Attribute(ctx context.Context, user string) {
	conn, limited := ctx.Value(limitedConnKey{}).(*limitedConn)
	if !limited {
		return
	}
	l := conn.limit
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case conn.client == user:
	case conn.regular:
		l.clients.remove(conn)
		conn.client = user
		l.clients.add(conn)
	default:
		conn.client = user
	}
}
