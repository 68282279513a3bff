package apiclient

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/base/class"
	"parley/internal/base/symptom"
	"parley/log/event"
)

// directWithin limits a question to a particular node, whose answer a command can do without.
const directWithin = 5 * time.Second

func hasLeader(all []adminapi.NodeStatus) bool {
	return slices.ContainsFunc(all, func(n adminapi.NodeStatus) bool { return n.State == adminapi.StateLeader })
}

// Status asks one node for the status of all nodes. A node that is cut off, or does not belong to the pool, knows no
// leader: then the answer of one that knows it is taken, if there is one, and later requests go there.
func (c *Client) Status(ctx context.Context) (all []adminapi.NodeStatus, err error) {
	if len(c.urls) > 1 {
		all, err = c.statusOfAnyNode(ctx)
	} else {
		err = c.Do(ctx, Get(nil, "status"), &all)
	}
	if err != nil {
		return nil, err
	}
	if c.directory != nil && hasLeader(all) && !c.isBehind(ctx, c.memory.lastAnswered()) {
		c.rememberNodes(all)
	}
	return all, nil
}

func (c *Client) statusOfAnyNode(ctx context.Context) (all []adminapi.NodeStatus, err error) {
	brief, cancel := context.WithTimeout(ctx, c.pace.status)
	defer cancel()
	r := Get(nil, "status")
	r.thorough = true
	err = c.Do(brief, r, &all)
	hangs := err != nil && brief.Err() != nil && ctx.Err() == nil // although it has answered its probe
	if hasLeader(all) || err != nil && !hangs {
		return all, err
	}
	if all = c.bestStatus(ctx, all); all == nil && hangs {
		return nil, cmp.Or(ctx.Err(), class.Errorf(ErrUnavailable, "no node has told the status of the pool within "+
			"%v: look at the server logs, or wait longer for one node with --server", c.pace.status))
	}
	return all, nil
}

// bestStatus asks the other nodes side by side. first is the answer of the node that answered last, or nil.
func (c *Client) bestStatus(ctx context.Context, first []adminapi.NodeStatus) []adminapi.NodeStatus {
	type view struct {
		base  string
		nodes []adminapi.NodeStatus // nil: it is down, and the others say so
	}
	asked := c.memory.lastAnswered()
	views := []view{{asked, first}}
	for _, base := range c.urls {
		if base != asked || first == nil {
			views = append(views, view{base: base})
		}
	}
	anyTimeline := first != nil && c.isBehind(ctx, asked) // no node on the newest one has answered
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var wg sync.WaitGroup
	for i := 1; i < len(views); i++ {
		wg.Go(func() {
			var nodes []adminapi.NodeStatus
			err := c.askDirectly(ctx, views[i].base, Get(nil, "status"), &nodes)
			if err == nil && (anyTimeline || !c.isBehind(ctx, views[i].base)) {
				views[i].nodes = nodes
			}
			if hasLeader(views[i].nodes) {
				stop()
			}
		})
	}
	wg.Wait()
	// A node with an empty disk knows only the founders, and not the nodes that have the data.
	best := slices.MaxFunc(views, func(a, b view) int { return cmp.Compare(len(a.nodes), len(b.nodes)) })
	if i := slices.IndexFunc(views, func(v view) bool { return hasLeader(v.nodes) }); i >= 0 {
		best = views[i]
	}
	c.memory.record(best.base, nil)
	return best.nodes
}

// askDirectly sends a read to one node, and waits only briefly. It does not change where other requests go.
func (c *Client) askDirectly(ctx context.Context, base string, r Request, out any) error {
	ctx, cancel := context.WithTimeout(ctx, directWithin)
	defer cancel()
	p := c.probe(ctx, c.http, base)
	select {
	case <-p.done:
	case <-ctx.Done():
		return ctx.Err()
	}
	if p.err != nil {
		return p.err
	}
	one := *c
	one.urls, one.memory = []string{base}, newMemory()
	return one.Do(ctx, r, out)
}

// addressOf returns the URL at which this machine can ask a node itself, or "". With Options.Server, only the pool's
// directory gives addresses, and only of nodes that run.
func (c *Client) addressOf(n adminapi.NodeStatus) string {
	switch known := c.addresses[string(n.Node)]; {
	case c.oneServer && n.State == adminapi.StateDown:
		return ""
	case known == "" && !c.oneServer && n.API != "":
		return "https://" + n.API
	default:
		return known
	}
}

// AskNode sends a read to the node of a row of Status, and waits only briefly.
func (c *Client) AskNode(ctx context.Context, n adminapi.NodeStatus, r Request, out any) error {
	base := c.addressOf(n)
	if base == "" {
		return class.Errorf(ErrUnavailable, "the address of %s is not known", n.Node)
	}
	return c.askDirectly(ctx, base, r, out)
}

// Complete asks the nodes that have not answered the node which gave the status, side by side, and puts their own
// rows into nodes. The link between two nodes may be broken, or one may not know the other's address.
//
// The result is for display. A node that only this machine reaches is of no use to the pool, so a check whether the
// pool can do without a node must use the plain Status.
func (c *Client) Complete(ctx context.Context, nodes []adminapi.NodeStatus) {
	var wg sync.WaitGroup
	seen, completed := slices.Clone(nodes), make([]bool, len(nodes))
	for i, n := range nodes {
		if n.Version != "" || c.addressOf(n) == "" {
			continue
		}
		wg.Go(func() {
			var own adminapi.NodeStatus
			err := c.AskNode(ctx, n, Get(nil, "node"), &own)
			switch {
			case err == nil && InOldPool(own, seen): // see Outsiders
			case err == nil && own.Node == n.Node: // another node may have taken over the address
				nodes[i], completed[i] = withOwnRow(n, own, c.nameOf(c.memory.lastAnswered())), true
			case len(n.Problems) == 0: // otherwise the asked node has said whether it runs
				nodes[i].State = adminapi.StateDown
			}
		})
	}
	wg.Wait()
	var head event.Offset
	for _, n := range nodes {
		head = max(head, n.Committed)
	}
	for i, n := range nodes {
		if n.Version != "" && slices.Contains(completed, true) {
			nodes[i].Lag = head - min(head, n.Applied)
		}
	}
}

// withOwnRow combines what a node says of itself with its place in the pool, as the node asked has seen it.
func withOwnRow(seen, own adminapi.NodeStatus, asked string) adminapi.NodeStatus {
	own.State, own.Site, own.Vote, own.API = seen.State, seen.Site, seen.Vote, seen.API
	if seen.State == adminapi.StateDown {
		own.State = adminapi.StateVoter
		if seen.Vote == adminapi.VoteNo || seen.Vote == adminapi.VoteLent {
			own.State = adminapi.StateStandby
		}
		// The advice to start the node is wrong.
		text := fmt.Sprintf("it runs, but %s cannot reach it: check the network", asked)
		seen.Problems = []string{"nodes: " + text}
		own.Symptoms = append(own.Symptoms, adminapi.Symptom{Check: "nodes", Text: text, Kind: symptom.Unreached})
	}
	own.Problems = slices.Concat(seen.Problems, own.Problems)
	return own
}

// nameOf returns the name of the node at a URL.
func (c *Client) nameOf(base string) string {
	for name, address := range c.addresses {
		if address == base {
			return name
		}
	}
	return "the node that was asked"
}
