package config

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"
)

// Listener is a TCP address on which a node listens.
type Listener struct {
	Key  string // of the setting
	Addr string // HOST:PORT
}

// Listeners returns the addresses on which the node listens.
func (c *Config) Listeners() []Listener {
	all := []Listener{
		{"listen.sip", c.Listen.SIP},
		{"listen.sips", c.Listen.SIPS},
		{"listen.https", c.Listen.HTTPS},
		{"listen.peer", c.Listen.Peer},
		{"listen.ops", c.Listen.Ops},
		{"listen.metrics", c.Listen.Metrics},
		{"listen.admin", c.Listen.Admin},
	}
	if c.TLS.ACME.Directory != "" {
		all = append(all, Listener{"tls.acme.http", c.TLS.ACME.HTTP})
	}
	return slices.DeleteFunc(all, func(l Listener) bool { return l.Addr == "" })
}

// HasSIP reports whether the node listens for SIP clients.
func (c *Config) HasSIP() bool { return c.Listen.SIP != "" || c.Listen.SIPS != "" }

// ExposesPlainSIP reports whether other machines can reach the node by SIP without TLS.
func (c *Config) ExposesPlainSIP() bool { return c.Listen.SIP != "" && !IsLoopback(c.Listen.SIP) }

// lookupWithin limits the lookup of one host name.
const lookupWithin = 2 * time.Second

// Hosts compares addresses by what they mean, and not by their spelling. It looks a name up at most once, and only if
// the result matters. The zero value is ready to use.
type Hosts struct {
	known map[string]netip.Addr // invalid: the lookup has failed
}

// resolve returns the address that net.Listen binds for a host. It is invalid if the name is unknown.
func (h *Hosts) resolve(host string) netip.Addr {
	if host == "" {
		return netip.IPv4Unspecified()
	}
	if ip, err := netip.ParseAddr(host); err == nil {
		return ip.Unmap()
	}
	if ip, ok := h.known[host]; ok {
		return ip
	}
	ctx, cancel := context.WithTimeout(context.Background(), lookupWithin)
	defer cancel()
	var ip netip.Addr
	if all, err := net.DefaultResolver.LookupNetIP(ctx, "ip", host); err == nil && len(all) > 0 {
		firstIPv4 := slices.IndexFunc(all, func(a netip.Addr) bool { return a.Unmap().Is4() })
		ip = all[max(firstIPv4, 0)].Unmap()
	}
	if h.known == nil {
		h.known = map[string]netip.Addr{}
	}
	h.known[host] = ip
	return ip
}

// same reports whether two hosts are one name, or stand for one address.
func (h *Hosts) same(a, b string) bool {
	if strings.EqualFold(strings.TrimSuffix(a, "."), strings.TrimSuffix(b, ".")) {
		return true
	}
	ip := h.resolve(a)
	return ip.IsValid() && ip == h.resolve(b)
}

// overlap reports whether listeners on two hosts of one machine need different ports. Go binds a wildcard of either
// family to all addresses of both.
func (h *Hosts) overlap(a, b string) bool {
	return h.same(a, b) || h.resolve(a).IsUnspecified() || h.resolve(b).IsUnspecified()
}

// sharePort returns the hosts of two valid addresses with the same port. Port 0 is never shared.
func sharePort(a, b string) (hostA, hostB string, shared bool) {
	portA, errA := checkAddr(a)
	portB, errB := checkAddr(b)
	if errA != nil || errB != nil || portA == 0 || portA != portB {
		return "", "", false
	}
	return hostIn(a), hostIn(b), true
}

// hostIn returns the host of HOST:PORT. It is empty if there is none.
func hostIn(addr string) string {
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		return ""
	}
	return host
}

// Collide reports whether one machine cannot listen on both of two addresses.
func (h *Hosts) Collide(a, b string) bool {
	hostA, hostB, shared := sharePort(a, b)
	return shared && h.overlap(hostA, hostB)
}

// collisions returns the listeners of this node that collide, and warnings about those that cannot be compared.
func (c *Config) collisions() (problems []*Problem, warnings []string) {
	var hosts Hosts
	all := c.Listeners()
	for i, l := range all {
		for _, earlier := range all[:i] {
			a, b, shared := sharePort(l.Addr, earlier.Addr)
			switch {
			case !shared:
			case hosts.overlap(a, b):
				text := fmt.Sprintf("%s collides with %s, which is %s; give each service its own port",
					l.Addr, earlier.Key, earlier.Addr)
				problems = append(problems, &Problem{Key: l.Key, Text: text})
			case !hosts.resolve(a).IsValid() || !hosts.resolve(b).IsValid():
				warnings = append(warnings, fmt.Sprintf("%s: %s may collide with %s, which is %s, but a name is "+
					"unknown here; run the check on the node's machine", l.Key, l.Addr, earlier.Key, earlier.Addr))
			}
		}
	}
	return problems, warnings
}

// Collisions returns the listeners of a node that collide with those of another node of the pool.
func (h *Hosts) Collisions(c, other *Config) (problems []*Problem) {
	for _, l := range c.Listeners() {
		for _, taken := range other.Listeners() {
			a, b, shared := sharePort(l.Addr, taken.Addr)
			if !shared {
				continue
			}
			// Where both are reached at one address, it does not matter to which addresses they bind.
			reachedA, reachedB := hostIn(c.Reached(l.Addr)), hostIn(other.Reached(taken.Addr))
			oneAddress := h.isRemote(reachedA) && h.same(reachedA, reachedB)
			if oneAddress || h.sameMachine(c, other) && h.overlap(a, b) {
				text := fmt.Sprintf("%s is also an address of node %s (%s: %s); "+
					"give one of the two another host or another port",
					c.Reached(l.Addr), other.Node, taken.Key, taken.Addr)
				problems = append(problems, &Problem{Key: l.Key, Text: text})
			}
		}
	}
	return problems
}

// isRemote reports whether a host means the same on every machine.
func (h *Hosts) isRemote(host string) bool {
	ip := h.resolve(host)
	return !ip.IsLoopback() && !ip.IsUnspecified()
}

// sameMachine reports whether two nodes of a pool run on one machine. Nodes that call each other on loopback do.
func (h *Hosts) sameMachine(c, other *Config) bool {
	a, b := c.machine(), other.machine()
	return h.same(a, b) || h.resolve(a).IsLoopback() && h.resolve(b).IsLoopback()
}

// machine returns the host at which the other nodes call this one.
func (c *Config) machine() string {
	if self := c.Self(); c.Host == "" && self.Addr != "" {
		return hostIn(self.Addr)
	}
	return hostIn(c.Reached(c.Listen.Peer))
}
