package pooldir

import (
	"fmt"
	"time"

	"parley/app/internal/config"
	"parley/app/internal/pki"
)

// Finding is a problem with a node of the directory.
type Finding struct {
	Node    Node
	Problem *config.Problem // a reason to refuse the configuration
	Warning string          // or a warning
}

// Check checks the configuration of each node as serve does, and the values that must be the same or different on all nodes.
func (p *Pool) Check(now time.Time) (out []Finding, err error) {
	if _, apart, err := p.peers(); err != nil {
		return nil, err
	} else if apart {
		out = append(out, Finding{Node: p.Nodes[0], Warning: "peers: no configuration has the present address of any node there, so the nodes do not find each other if all have moved; `parley pool renew` writes the addresses"})
	}
	poolWide := map[string]config.Settings{}
	var hosts config.Hosts
	var earlier []*config.Config
	ours, _ := pki.Authorities(p.CA()) // without them there is nothing to compare
	var first config.Config
	for i, n := range p.Nodes {
		c, err := n.Load(nil)
		if err != nil {
			return nil, err
		}
		add := func(key, format string, args ...any) {
			out = append(out, Finding{Node: n, Problem: &config.Problem{Key: key, Text: fmt.Sprintf(format, args...)}})
		}
		for _, problem := range config.Problems(c.Check(now)) {
			out = append(out, Finding{Node: n, Problem: problem})
		}
		for _, w := range c.Warnings(now) {
			out = append(out, Finding{Node: n, Warning: w})
		}
		if trusted, err := pki.Authorities(c.TLS.CA); err == nil && ours != nil && !pki.Overlap(trusted, ours) {
			out = append(out, Finding{Node: n, Warning: fmt.Sprintf("tls.ca: %s has none of the authorities in %s; is it a file of another pool?", c.TLS.CA, p.CA())})
		}
		poolWide[n.ID] = c.PoolWide(comparisonKey)
		if i == 0 {
			first = c
		}
		if c.PoolURI != first.PoolURI {
			add("pool_uri", "%s, but node %s has %s; all nodes of a pool have the same", c.PoolURI, first.Node, first.PoolURI)
		}
		for _, other := range earlier {
			for _, problem := range hosts.Collisions(&c, other) {
				out = append(out, Finding{Node: n, Problem: problem})
			}
		}
		earlier = append(earlier, &c)
	}
	for _, d := range config.Differences(poolWide) {
		if d.Key != "pool_uri" { // that is a problem, and reported above
			out = append(out, Finding{Node: p.Nodes[0], Warning: d.String() + "; give all nodes the same"})
		}
	}
	return out, nil
}
