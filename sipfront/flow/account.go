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
	perHost map[netip.Addr]int // flows without a known user, except those of exempt hosts
}

// tooManyUnknown is the reason for a refusal at Limits.Unknown.
const tooManyUnknown = "too_many_unknown"

func newAccount(l *Limits) *account { return &account{limits: l, perHost: map[netip.Addr]int{}} }

// open counts a new flow without a known user. It returns a reason if a limit is reached.
func (a *account) open(remote net.Addr) (refused string) {
	host, exempt := sourceOf(remote).Addr().Unmap(), a.limits.Exempts(remote)
	a.mu.Lock()
	defer a.mu.Unlock()
	switch {
	case a.all >= a.limits.Conns:
		return "too_many"
	case a.unknown >= a.limits.Unknown:
		return tooManyUnknown
	case !exempt && a.perHost[host] >= a.limits.UnknownPerHost:
		return "too_many_of_host"
	}
	a.all++
	a.unknown++
	if !exempt {
		a.perHost[host]++
	}
	return ""
}

// known removes a flow from the count of those without a known user. It must be called once for each flow, at the
// latest when it ends.
func (a *account) known(remote net.Addr) {
	host, exempt := sourceOf(remote).Addr().Unmap(), a.limits.Exempts(remote)
	a.mu.Lock()
	defer a.mu.Unlock()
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
func isLoopback(a net.Addr) bool { return sourceOf(a).Addr().Unmap().IsLoopback() }
