package httpd

import (
	"container/list"
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"parley/internal/base/panics"
	"parley/internal/base/shortage"
	"parley/internal/front/admission"
	"parley/internal/front/answer"
)

// maxSurplus is how many connections above the limit are open at a time.
const maxSurplus = 256

// ConnectionLimit limits the connections of a port, so that clients cannot use up the node's file descriptors.
//
// A few surplus connections are accepted above the limit, each for one request. So load balancers, administrators and
// other nodes still get answers, and other clients learn why they are refused. A new surplus connection displaces the
// oldest one that has no request in progress. A connection is also surplus if file descriptors are scarce.
//
// One client cannot keep the others out: while the port is full, each new connection displaces one of a client that has
// more than its share.
type ConnectionLimit struct {
	configured int
	logger     *slog.Logger
	refused    prometheus.Counter

	mu      panics.Mutex
	regular int
	clients clients
	surplus []*limitedConn // the oldest first
}

// NewConnectionLimit returns a limit of at most so many connections.
func NewConnectionLimit(configured int, logger *slog.Logger) *ConnectionLimit {
	refused := prometheus.NewCounter(prometheus.CounterOpts{
		Name: "parley_https_connections_refused_total",
		Help: "Connections to listen.https that were refused or closed because of the limit.",
	})
	return &ConnectionLimit{configured: configured, logger: logger, refused: refused, clients: newClients()}
}

// limits returns the maximum numbers of connections. They leave descriptors for files and for the other ports.
func (l *ConnectionLimit) limits() (regular, surplus int) {
	descriptors, err := shortage.DescriptorLimit()
	if err != nil {
		return l.configured, maxSurplus
	}
	return min(l.configured, descriptors/2), min(maxSurplus, descriptors/8)
}

func (l *ConnectionLimit) usage() (open, limit int) {
	limit, _ = l.limits()
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.regular, limit
}

// Problem returns an error when nine tenths of the connections are in use.
func (l *ConnectionLimit) Problem() error {
	open, limit := l.usage()
	advice := "add a node, or raise https.max_connections"
	if limit < l.configured {
		advice = "that is half of its file descriptors; raise their limit (LimitNOFILE, ulimit -n), or add a node"
	}
	switch client, n := l.clientAboveShare(); {
	case open >= limit && n > 0:
		return fmt.Errorf("this node has its maximum of %d HTTPS connections, and one client has %d of them: %s. "+
			"Each new connection displaces one of these", limit, n, client)
	case open >= limit:
		return fmt.Errorf("this node refuses new browsers and bots, "+
			"because it has its maximum of %d HTTPS connections: %s", limit, advice)
	case open*10 >= limit*9:
		return fmt.Errorf("this node has nearly its maximum of %d HTTPS connections: %s", limit, advice)
	}
	return nil
}

// clientAboveShare returns a client that has more than its share, and its number of connections; or 0.
func (l *ConnectionLimit) clientAboveShare() (client string, connections int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if oldest, n := l.clients.oldestAboveShare(); oldest != nil {
		return oldest.client, n
	}
	return "", 0
}

// Collectors returns the metrics, to be registered.
func (l *ConnectionLimit) Collectors() []prometheus.Collector {
	return []prometheus.Collector{
		l.refused,
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "parley_https_connections", Help: "Open connections to listen.https.",
		}, func() float64 {
			open, _ := l.usage()
			return float64(open)
		}),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "parley_https_connections_limit",
			Help: "https.max_connections, or half of the node's file descriptors if that is less.",
		}, func() float64 {
			_, limit := l.usage()
			return float64(limit)
		}),
	}
}

// Listener returns a listener whose connections count. Its server needs ConnContext and RefuseSurplus.
func (l *ConnectionLimit) Listener(ln net.Listener) net.Listener { return limitedListener{ln, l} }

type limitedListener struct {
	net.Listener
	limit *ConnectionLimit
}

func (ln limitedListener) Accept() (net.Conn, error) {
	for {
		socket, err := ln.Listener.Accept()
		if err != nil {
			return nil, err
		}
		conn := &limitedConn{Conn: socket, limit: ln.limit, client: networkOf(socket.RemoteAddr())}
		conn.supply = shortage.SupplyAt(socket)
		displaced := ln.limit.admit(conn)
		if displaced != nil {
			conn.countRefusal()
			_ = displaced.Close() // its client may be gone
		}
		if displaced != conn {
			return conn, nil
		}
	}
}

// admit counts a new connection. It returns the connection that must be closed for it, which may be conn itself.
func (l *ConnectionLimit) admit(conn *limitedConn) (displaced *limitedConn) {
	if conn.supply == shortage.Reserved {
		return conn
	}
	regular, surplus := l.limits()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.clients.share = shareOf(regular)
	if l.regular < regular && conn.supply == shortage.Plenty {
		l.addRegular(conn)
		return nil
	}
	if displaced, _ = l.clients.oldestAboveShare(); displaced != nil && conn.supply == shortage.Plenty {
		l.removeRegular(displaced)
		l.addRegular(conn)
		return displaced
	}
	l.surplus = append(l.surplus, conn)
	if len(l.surplus) <= surplus {
		return nil
	}
	return l.surplus[slices.IndexFunc(l.surplus, func(c *limitedConn) bool { return c.requests == 0 })]
}

// promote makes a surplus connection a regular one if there is room. The caller holds l.mu.
func (l *ConnectionLimit) promote(conn *limitedConn) bool {
	at := slices.Index(l.surplus, conn)
	if regular, _ := l.limits(); at < 0 || l.regular >= regular || conn.supply != shortage.Plenty {
		return false
	}
	l.surplus = slices.Delete(l.surplus, at, at+1)
	l.addRegular(conn)
	return true
}

func (l *ConnectionLimit) addRegular(conn *limitedConn) {
	l.regular++
	conn.regular = true
	l.clients.add(conn)
}

func (l *ConnectionLimit) removeRegular(conn *limitedConn) {
	l.regular--
	conn.regular = false
	l.clients.remove(conn)
}

// countRefusal counts and logs that the port had no room for c, and returns the reason for clients.
func (c *limitedConn) countRefusal() string {
	l := c.limit
	l.refused.Inc()
	if c.supply != shortage.Plenty {
		l.logger.Warn("HTTPS connections are refused, because this node has nearly run out of file descriptors")
		return "this server is full"
	}
	limit, _ := l.limits()
	l.logger.Warn("HTTPS connections are refused, because this node has its maximum", "limit", limit)
	return fmt.Sprintf("this server has its maximum of %d connections", limit)
}

// limitedConn is a connection that counts until it is closed.
type limitedConn struct {
	net.Conn
	limit  *ConnectionLimit
	supply shortage.Supply

	// Guarded by limit.mu:
	regular  bool // it counts in limit.regular
	requests int  // in progress, on a surplus connection
	client   string
	place    *list.Element // in limit.clients, while it is regular
}

// NetConn returns the socket, as the method of tls.Conn does.
func (c *limitedConn) NetConn() net.Conn { return c.Conn }

func (c *limitedConn) Close() error {
	l := c.limit
	l.mu.Lock()
	if c.regular {
		l.removeRegular(c)
	} else {
		l.surplus = slices.DeleteFunc(l.surplus, func(other *limitedConn) bool { return other == c })
	}
	l.mu.Unlock()
	return c.Conn.Close()
}

// beginSurplusRequest reports whether the connection is above the limit. Then the caller must call endSurplusRequest.
// It becomes a regular connection instead if others have made room since it was accepted.
func (c *limitedConn) beginSurplusRequest() bool {
	c.limit.mu.Lock()
	defer c.limit.mu.Unlock()
	if !c.regular && !c.limit.promote(c) {
		c.requests++
	}
	return !c.regular
}

func (c *limitedConn) endSurplusRequest() {
	c.limit.mu.Lock()
	defer c.limit.mu.Unlock()
	c.requests--
}

type limitedConnKey struct{}

// ConnContext is for http.Server. It lets RefuseSurplus find the connection of a request.
func ConnContext(ctx context.Context, conn net.Conn) context.Context {
	for {
		switch layer := conn.(type) {
		case *limitedConn:
			return context.WithValue(ctx, limitedConnKey{}, layer)
		case interface{ NetConn() net.Conn }: // TLS and the PROXY protocol
			conn = layer.NetConn()
		default:
			return ctx
		}
	}
}

// RefuseSurplus closes surplus connections after their request, and refuses it unless serves returns true.
func RefuseSurplus(next http.Handler, serves func(*http.Request) bool) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		conn, limited := r.Context().Value(limitedConnKey{}).(*limitedConn)
		if !limited || !conn.beginSurplusRequest() {
			next.ServeHTTP(w, r)
			return
		}
		conn.serveSurplus(w, r, next, serves)
	})
}

func (c *limitedConn) serveSurplus(
	w http.ResponseWriter, r *http.Request, next http.Handler, serves func(*http.Request) bool,
) {
	defer c.endSurplusRequest()
	w.Header().Set("Connection", "close") // HTTP/2 sends GOAWAY instead
	if serves(r) {
		next.ServeHTTP(w, withoutContinuation(r)) // a stream counts as in progress until its end
		return
	}
	answer.WriteProblem(w, admission.Full(c.countRefusal()))
}
