package sipfront

import (
	"net/netip"
	"sync"
	"time"

	"parley/sipfront/flow"
)

// An ordinary client has no dialog that BYE could end, so its user is told.
var (
	leftRoom  = flow.NewMessage("MESSAGE", "text/plain;charset=UTF-8", []byte("The server has lost you from this room. Write join to come back, and last 20 for what you have missed."))
	leftRooms = flow.NewMessage("MESSAGE", "text/plain;charset=UTF-8", []byte("The server has lost you from your rooms. Sign in again, or write join to a room."))
)

// goodbye closes the sending half of a dialog, and returns the request that tells its client.
func (d *dialog) goodbye() []byte {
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
	mu      sync.RWMutex
	waiting map[proxyName]farewell
	bytes   int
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
	w := first.crowd.Load()
	if w == nil || w.proxy.hop == "" {
		return
	}
	service := "<" + first.front.chatURI(first.front.backend.State()) + ">"
	for _, c := range first.all() {
		var plain *dialog
		for _, d := range c.allDialogs() {
			if d.plain {
				plain = d
			} else {
				s.add(w.proxy, flow.Signed(d.goodbye(), c.signer()))
			}
		}
		if d := plain; d != nil {
			dest := d.series(c.requestHead(d.target, d.routes, newTag()), service)
			s.add(w.proxy, flow.Signed(c.conn.Last(dest, leftRooms), c.signer()))
		}
	}
}

func (s *farewells) add(to proxyName, goodbye []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.bytes+len(goodbye) > maxFarewells {
		return
	}
	if s.waiting == nil {
		s.waiting = map[proxyName]farewell{}
	}
	had := s.waiting[to]
	s.waiting[to] = farewell{append(had.all, goodbye), had.bytes + len(goodbye), time.Now()}
	s.bytes += len(goodbye)
}

// deliver sends the goodbyes that wait for the proxy which has passed a request on, or has sent it as a probe.
func (s *farewells) deliver(c *flow.Conn, m *flow.Message) {
	if !m.Request() || !c.Shared() && !m.Is("OPTIONS") {
		return
	}
	s.mu.RLock()
	waiting := s.bytes > 0 && s.waiting[proxyNameOf(m)].bytes > 0
	s.mu.RUnlock()
	if waiting {
		s.mu.Lock()
		defer s.mu.Unlock()
		c.SendAll(s.takeLocked(proxyNameOf(m)))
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
