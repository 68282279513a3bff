package pooldir

import (
	"fmt"
	"slices"

	"parley/app/internal/config"
)

func checkSites(o Options) error {
	if len(o.Sites) == 0 {
		return nil
	}
	for i := 1; i <= o.Nodes; i++ {
		site := o.Sites[nodeName(i)]
		if site == "" {
			return fmt.Errorf("%s has no site; give --site once for each node", nodeName(i))
		}
		if err := config.CheckSite(site); err != nil {
			return fmt.Errorf("site of %s: %w", nodeName(i), err)
		}
	}
	if len(o.Sites) > o.Nodes {
		return fmt.Errorf("there are sites for %d nodes, but the pool has only n1 to n%d", len(o.Sites), o.Nodes)
	}
	return nil
}

// voters returns which nodes of a new pool vote, by their positions in sites. Of two sites the larger one gets the votes, or else the
// first one, so that no post waits for the other. More sites share them so that each can be lost.
func voters(sites []string) []int {
	var groups [][]int // the nodes of each site, the largest first
	for i, site := range sites {
		if at := slices.IndexFunc(groups, func(g []int) bool { return sites[g[0]] == site }); at >= 0 {
			groups[at] = append(groups[at], i)
		} else {
			groups = append(groups, []int{i})
		}
	}
	slices.SortStableFunc(groups, func(a, b []int) int { return len(b) - len(a) })
	if len(groups) < 3 {
		return slices.Concat(groups...)[:min(Voters(len(sites)), Voters(max(3, len(groups[0]))))]
	}
	var order []int
	for turn := range 2 { // no site gets more than two of five votes
		for _, g := range groups {
			if turn < len(g) {
				order = append(order, g[turn])
			}
		}
	}
	return order[:Voters(len(order))]
}

// votes reports whether node i of a new pool is a voter.
func (o Options) votes(i int) bool {
	sites := make([]string, o.Nodes)
	for n := range sites {
		sites[n] = o.Sites[nodeName(n+1)]
	}
	return slices.Contains(voters(sites), i-1)
}
