package sipfront

import (
	"net/netip"
	"time"

	"parley/internal/base/panics"
	"parley/sipfront/flow"
)

// An ordinary client has no dialog that BYE could end, so its user is told.
var (
	leftRoom  = flow.NewMessage("MESSAGE", "text/plain;charset=UTF-8", []byte("The server has lost you from this room. Write join to come back, and last 20 for what you have missed."))
	leftRooms = flow.NewMessage("MESSAGE", "text/plain;charset=UTF-8", []byte("The server has lost you from your rooms. Sign in again, or write join to a room."))
)

// goodbye closes the sending half of a dialog, and returns the request that tells its client.
func (d *dialog) goodbye() []byte {
	if d.deaf {
		return d.client.conn.Last(d.dest, leftRooms)
	}
	if d.plain {
		return d.client.conn.Last(d.dest, leftRoom)
	}
	return d.client.conn.CloseDest(d.dest)
}

// proxyName tells proxies apart by their address and their Via, which prove little.
type proxyName struct {
	host netip.Addr
	hop  string
}

func proxyNameOf(m *flow.Message) proxyName { return proxyName{m.Source.Addr(), m.Hop()} }

// farewells has the goodbyes for clients whose proxy has lost its connection, until one with its name shows itself. That may
// be somebody else, so it gets no dialog back, and the goodbyes name no room.
type farewells struct {
	mu      panics.RWMutex
	waiting map[proxyName]farewell
	bytes   int
	newest  map[proxyName]*flow.Conn
}

// farewell has the goodbyes for one proxy.
type farewell struct {
	all   [][]byte // signed
	bytes int
	at    time.Time
}

const (
	farewellTime = 2 * time.Hour // as long as a registration: then a client has noticed by itself
	maxFarewells = 64 << 20      // bytes; further goodbyes are lost
)

// keep stores goodbyes for the dialogs of a flow that was closed. first is its first client.
func (s *farewells) keep(first *client) {
	if first.proxy == nil {
		return
	}
	defer s.forget(first)
	if !first.shared() {
		return
	}
	service := "<" + first.front.chatURI(first.front.backend.State()) + ">"
	for _, c := range first.all() {
		var plain *dialog
		for _, d := range c.allDialogs() {
			if d.plain {
				plain = d
			} else {
				s.add(*first.proxy, flow.Signed(d.goodbye(), c.signer()))
			}
		}
		if d := plain; d != nil {
			dest := d.series(c.requestHead(d.target, d.routes, newTag()), service)
			s.add(*first.proxy, flow.Signed(c.conn.Last(dest, leftRooms), c.signer()))
		}
	}
}

func (s *farewells) add(to proxyName, goodbye []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.bytes+len(goodbye) > maxFarewells {
		return
	}
	had := s.waiting[to]
	s.waiting[to] = farewell{append(had.all, goodbye), had.bytes + len(goodbye), time.Now()}
	s.bytes += len(goodbye)
}

// deliver sends the goodbyes that wait for the proxy which has passed a request on, or has sent it as a probe. first is the
// first client of the flow.
func (s *farewells) deliver(first *client, m *flow.Message) {
	probe := first.in == nil && m.Is("OPTIONS")
	if !m.Request() || !probe && !(first.shared() && (first.link() != nil || m.Proxied())) {
		return
	}
	s.mu.RLock()
	due := first.proxy == nil || s.bytes > 0 && s.waiting[proxyNameOf(m)].bytes > 0
	s.mu.RUnlock()
	if !due {
		return
	}
	name := proxyNameOf(m)
	s.mu.Lock()
	defer s.mu.Unlock()
	if first.proxy == nil {
		first.proxy, s.newest[name] = &name, first.conn
	}
	first.conn.SendAll(s.takeLocked(name))
}

// forget is called when a flow has been closed. Its proxy may have been faster with the next one than we with noticing.
func (s *farewells) forget(first *client) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if name := *first.proxy; s.newest[name] == first.conn {
		delete(s.newest, name)
	} else if next := s.newest[name]; next != nil && next.Open() {
		next.SendAll(s.takeLocked(name))
	}
}

// sweep forgets old goodbyes.
func (s *farewells) sweep(now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for name, one := range s.waiting {
		if now.Sub(one.at) > farewellTime {
			s.takeLocked(name)
		}
	}
}

func (s *farewells) takeLocked(name proxyName) [][]byte {
	one := s.waiting[name]
	delete(s.waiting, name)
	s.bytes -= one.bytes
	return one.all
}
