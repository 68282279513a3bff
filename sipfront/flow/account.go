package flow

import (
	"net"
	"net/netip"
	"slices"
	"time"

	"parley/internal/base/panics"
	"parley/internal/base/shortage"
)

// account counts all flows. It also counts those whose user is not known yet, because everyone can open such a flow.
// Flows with a known user count only against the total limit.
type account struct {
	limits *Limits

	mu      panics.Mutex
	all     int
	unknown int
	perHost map[netip.Addr]int // flows without a known user, except those of exempt hosts

	queues map[netip.Addr][]chan struct{} // connections that wait for a place of their host, oldest first
	queued int                            // their number; they count only in all
}

// The reasons for refusals at Limits.Conns, Limits.Unknown and Limits.UnknownPerHost.
const (
	tooMany        = "too_many"
	tooManyUnknown = "too_many_unknown"
	tooManyOfHost  = "too_many_of_host"
)

func newAccount(l *Limits) *account {
	return &account{limits: l, perHost: map[netip.Addr]int{}, queues: map[netip.Addr][]chan struct{}{}}
}

// open counts a new flow without a known user. It returns a reason if a limit is reached.
func (a *account) open(remote net.Addr) (refused string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.openLocked(remote)
}

// openOrQueue is open for a connection. One above the limit of its host gets a channel that is closed when its turn has
// come, because a whole office may connect from one address at once. At most a quarter of Limits.Conns wait, and none
// gets a place of the last quarter, so that a single host cannot fill a busy server.
func (a *account) openOrQueue(remote net.Addr) (turn chan struct{}, refused string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	quarter := a.limits.Conns / 4
	if refused = a.openLocked(remote); refused != tooManyOfHost || a.queued >= quarter || a.all >= 3*quarter {
		return nil, refused
	}
	host, turn := hostOf(remote), make(chan struct{})
	a.queues[host] = append(a.queues[host], turn)
	a.queued++
	a.all++
	return turn, ""
}

// leaveQueue removes a connection that waits. It returns false if its turn has come meanwhile.
func (a *account) leaveQueue(remote net.Addr, turn chan struct{}) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	host := hostOf(remote)
	i := slices.Index(a.queues[host], turn)
	if i >= 0 {
		a.dequeueLocked(host, i)
	}
	return i >= 0
}

func (a *account) dequeueLocked(host netip.Addr, i int) {
	a.queued--
	a.queues[host] = slices.Delete(a.queues[host], i, i+1)
	if len(a.queues[host]) == 0 {
		delete(a.queues, host)
	}
}

// awaitTurn waits until the connection has a place of its host. It returns false if the connection is closed before,
// as it is after Limits.First.
func (c *Conn) awaitTurn() bool {
	if c.turn == nil {
		return true
	}
	for c.Open() {
		select {
		case <-c.turn:
			c.Probed() // its wait does not count against Limits.First
			return true
		case <-time.After(500 * time.Millisecond):
		}
	}
	if c.account.leaveQueue(c.remote, c.turn) {
		c.known.Store(true) // it has no place to give back
	}
	return false
}

func (a *account) openLocked(remote net.Addr) (refused string) {
	host, exempt := hostOf(remote), a.limits.Exempts(remote)
	switch {
	case a.all >= a.limits.Conns+a.limits.Surplus:
		return tooMany
	case a.unknown >= a.limits.Unknown:
		return tooManyUnknown
	case !exempt && a.perHost[host] >= a.limits.UnknownPerHost:
		return tooManyOfHost
	}
	a.all++
	a.unknown++
	if !exempt {
		a.perHost[host]++
	}
	return ""
}

// Surplus reports whether the server has no room for a flow without a known user. The application must refuse its
// sign-in, and close it.
func (c *Conn) Surplus() bool {
	if c.known.Load() || c.account == nil {
		return false
	}
	if c.supply() != shortage.Plenty {
		return true
	}
	c.account.mu.Lock()
	defer c.account.mu.Unlock()
	return c.account.all > c.account.limits.Conns
}

func (c *Conn) supply() shortage.Supply {
	if socket, ok := socketOf(c.tcp); ok {
		return shortage.SupplyAt(socket)
	}
	return shortage.Plenty
}

// known removes a flow from the count of those without a known user. It must be called once for each flow, at the
// latest when it ends.
func (a *account) known(remote net.Addr) {
	host, exempt := hostOf(remote), a.limits.Exempts(remote)
	a.mu.Lock()
	defer a.mu.Unlock()
	if queue := a.queues[host]; len(queue) > 0 { // the next connection takes over the place
		close(queue[0])
		a.dequeueLocked(host, 0)
		return
	}
	a.unknown--
	if exempt {
		return
	}
	if a.perHost[host]--; a.perHost[host] <= 0 {
		delete(a.perHost, host)
	}
}

// end removes a flow with a known user from the count.
func (a *account) end() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.all--
}

// sourceOf returns the address of a peer for messages. It is invalid if a is not a network address.
func sourceOf(a net.Addr) netip.AddrPort {
	if a == nil {
		return netip.AddrPort{}
	}
	ap, _ := netip.ParseAddrPort(a.String())
	return ap
}

// isLoopback reports whether an address is in 127.0.0.0/8, or is ::1.
func isLoopback(a net.Addr) bool { return hostOf(a).IsLoopback() }

func hostOf(a net.Addr) netip.Addr { return sourceOf(a).Addr().Unmap() }
