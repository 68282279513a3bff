package flow

import (
	"net"
	"net/netip"
	"sync"
)

// account counts all flows. It also counts those whose user is not known yet, because everyone can open such a flow.
// Flows with a known user count only against the total limit.
type account struct {
	limits *Limits

	mu      sync.Mutex
	all     int
	unknown int
	perHost map[netip.Addr]int // flows without a known user, except loopback
}

// tooManyUnknown is the reason for a refusal at Limits.Unknown.
const tooManyUnknown = "too_many_unknown"

func newAccount(l *Limits) *account { return &account{limits: l, perHost: map[netip.Addr]int{}} }

// open counts a new flow without a known user. It returns a reason if a limit is reached.
func (a *account) open(remote net.Addr) (refused string) {
	host, loopback := hostOf(remote)
	a.mu.Lock()
	defer a.mu.Unlock()
	switch {
	case a.all >= a.limits.Conns:
		return "too_many"
	case a.unknown >= a.limits.Unknown:
		return tooManyUnknown
	case !loopback && a.perHost[host] >= a.limits.UnknownPerHost:
		return "too_many_of_host"
	}
	a.all++
	a.unknown++
	if !loopback {
		a.perHost[host]++
	}
	return ""
}

// known removes a flow from the count of those without a known user. It must be called once for each flow, at the
// latest when it ends.
func (a *account) known(remote net.Addr) {
	host, loopback := hostOf(remote)
	a.mu.Lock()
	defer a.mu.Unlock()
	a.unknown--
	if loopback {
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

func hostOf(a net.Addr) (host netip.Addr, loopback bool) {
	ap, err := netip.ParseAddrPort(a.String())
	if err != nil {
		return netip.Addr{}, false
	}
	host = ap.Addr().Unmap()
	return host, host.IsLoopback() // all of 127.0.0.0/8 and ::1
}

// sourceOf returns the address of a peer for messages. It is invalid if a is not a network address.
func sourceOf(a net.Addr) netip.AddrPort {
	if a == nil {
		return netip.AddrPort{}
	}
	ap, _ := netip.ParseAddrPort(a.String())
	return ap
}

func isLoopback(a net.Addr) bool {
	_, l := hostOf(a)
	return l
}
