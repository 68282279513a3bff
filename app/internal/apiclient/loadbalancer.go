package apiclient

import (
	"cmp"
	"net"
	"net/url"

	"parley/app/internal/config"
	"parley/app/internal/pooldir"
)

// LoadBalancer has the addresses at which users reach a pool through a host that is not one of its nodes.
type LoadBalancer struct {
	SIPS  string // HOST:PORT; empty if the nodes have no such port
	HTTPS string
}

// FindLoadBalancer returns the addresses at the host of server, which is as in Options. It returns nil if server is
// empty or a node of the directory. Except for the port in server, the host is expected to have the ports of the nodes.
func FindLoadBalancer(p *pooldir.Pool, server string) (*LoadBalancer, error) {
	if server == "" || nodeName.MatchString(server) {
		return nil, nil
	}
	base, err := serverURL(server)
	if err != nil {
		return nil, err
	}
	u, err := url.Parse(base)
	if err != nil {
		return nil, err
	}
	host, adminPort := u.Hostname(), cmp.Or(u.Port(), "443")
	var listen config.Listen
	var anySIPS string // only some nodes may have SIP
	for i, n := range p.Nodes {
		cfg, err := n.Load(nil)
		if err != nil {
			return nil, err
		}
		if n.ID == server || cfg.AdminAPI() == u.Host {
			return nil, nil
		}
		if i == 0 || portOf(cfg.AdminAPI()) == adminPort {
			listen = cfg.Listen
		}
		anySIPS = cmp.Or(anySIPS, cfg.Listen.SIPS)
	}
	balancer := &LoadBalancer{HTTPS: net.JoinHostPort(host, adminPort)}
	if listen.Admin != "" {
		balancer.HTTPS = net.JoinHostPort(host, portOf(listen.HTTPS))
	}
	if sips := cmp.Or(listen.SIPS, anySIPS); sips != "" {
		balancer.SIPS = net.JoinHostPort(host, portOf(sips))
	}
	return balancer, nil
}

func portOf(address string) string {
	_, port, _ := net.SplitHostPort(address) // what is no address has no port
	return port
}
