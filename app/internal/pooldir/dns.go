package pooldir

import (
	"fmt"
	"net"
	"net/netip"
	"slices"

	"parley/app/internal/config"
)

// service is a DNS name at which clients look for the servers of a domain.
type service struct {
	name string
	tls  bool
}

// services are the names that Microsoft's clients and pidgin-sipe ask for, in this order, and those of RFC 3263 section 4.1.
var services = []service{{"_sipinternaltls._tcp", true}, {"_sip._tls", true}, {"_sips._tcp", true}, {"_sip._tcp", false}}

// DNS returns the DNS records for the pool as lines of a zone file. Clients use them to find it. There are none if
// the pool is only reachable from one machine. A machine with an IP address gets a name in the domain.
func (p *Pool) DNS() ([]string, error) {
	var srv, hosts []string
	for _, s := range services {
		for _, n := range p.Nodes {
			c, err := n.Load(nil)
			if err != nil {
				return nil, err
			}
			listener := c.Listen.SIP
			if s.tls {
				listener = c.Listen.SIPS
			}
			_, port, err := net.SplitHostPort(listener)
			if err != nil || c.Host == "" || config.IsLoopback(c.Reached(listener)) {
				continue
			}
			target := c.Host
			if ip, err := netip.ParseAddr(c.Host); err == nil {
				target = c.Node + "." + c.Domain
				kind := "A"
				if ip.Is6() {
					kind = "AAAA"
				}
				if r := fmt.Sprintf("%s. 3600 IN %s %s", target, kind, ip); !slices.Contains(hosts, r) {
					hosts = append(hosts, r)
				}
			}
			srv = append(srv, fmt.Sprintf("%s.%s. 3600 IN SRV 0 0 %s %s.", s.name, c.Domain, port, target))
		}
	}
	return append(srv, hosts...), nil
}
