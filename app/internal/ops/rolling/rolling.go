// Package rolling restarts the nodes of a pool one after the other, through the admin API, while people chat. It also
// spreads the clients evenly over the nodes, and changes which nodes are voters.
package rolling

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"parley/app/internal/apiclient"
	"parley/internal/admin/adminapi"
	"parley/internal/base/wait"
	"parley/log/event"
)

// ErrFewVoters says that the pool needs all its voters.
var ErrFewVoters = errors.New("with fewer than three voters the pool stops while one of them is down")

// Restart restarts nodes.
type Restart struct {
	Client *apiclient.Client
	Within time.Duration // how long a node may take to come back
	Say    func(node event.NodeID, step string)
}

// reason says why a node is not ready, in the words of its first failed check.
func reason(n adminapi.NodeStatus) string {
	const more = "see `parley pool status`"
	if why := n.WhyNotReady(); why != "" {
		return why + "; " + more
	}
	return more
}

// failsOnly reports whether a node is not ready, and the name of each failed check begins with one of the prefixes.
func failsOnly(n adminapi.NodeStatus, prefixes ...string) bool {
	other := func(check string) bool {
		return !slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(check, prefix) })
	}
	return len(n.Failing) > 0 && !slices.ContainsFunc(n.Failing, other)
}

// Order returns the nodes to restart, the leader last: the named ones, or all. It refuses a pool that cannot do without one of
// its nodes.
func Order(all []adminapi.NodeStatus, named []string) (order []event.NodeID, err error) {
	for _, name := range named {
		if !slices.ContainsFunc(all, func(n adminapi.NodeStatus) bool { return string(n.Node) == name }) {
			return nil, fmt.Errorf("the pool has no node %s", name)
		}
	}
	var leader []event.NodeID
	voters := 0
	for _, n := range all {
		// A restart repairs a stopped projection, and applies a higher limit, so the operator may name such a node.
		repairs := slices.Contains(named, string(n.Node)) && failsOnly(n, "projection-", "connections")
		if n.State == adminapi.StateDown || !n.Ready && !repairs {
			return nil, fmt.Errorf("%s is not ready: %s", n.Node, reason(n))
		}
		if n.State != adminapi.StateStandby {
			voters++
		}
		switch {
		case len(named) > 0 && !slices.Contains(named, string(n.Node)):
		case n.State == adminapi.StateLeader:
			leader = append(leader, n.Node)
		default:
			order = append(order, n.Node)
		}
	}
	if voters < 3 {
		return nil, fmt.Errorf("%w: restart each node on its host, for example with `systemctl restart parley`", ErrFewVoters)
	}
	return append(order, leader...), nil
}

// Check asks nodes whether they would start again, so that a rolling restart does not end halfway.
func (r *Restart) Check(ctx context.Context, nodes []event.NodeID) error {
	for _, id := range nodes {
		question := WouldStart(id)
		question.Patience = apiclient.ElectWithin
		if err := r.Client.Do(ctx, question, nil); err != nil {
			return err
		}
	}
	return nil
}

// WouldStart returns the request that a node refuses if it would not start again.
func WouldStart(id event.NodeID) apiclient.Request {
	return apiclient.Request{Method: http.MethodPost, Path: []string{"members", string(id), "restart"},
		Query: url.Values{"what_if": {"true"}}, Slow: true}
}

// stepsWithin limits the drain of a node and the request to restart it.
const stepsWithin = 2 * time.Minute

// Node drains a node, restarts it, and returns when it is ready again.
func (r *Restart) Node(ctx context.Context, id event.NodeID) error {
	before, err := r.find(ctx, id)
	if err != nil {
		return err
	}
	steady, cancel := context.WithTimeout(context.WithoutCancel(ctx), stepsWithin) // an interrupt must not leave the node drained
	defer cancel()
	r.Say(id, "is drained")
	if err := r.ask(steady, id, "drain"); err != nil {
		return err
	}
	r.Say(id, "restarts")
	if err := r.ask(steady, id, "restart"); err != nil {
		if r.Client.Do(steady, apiclient.Request{Method: http.MethodDelete, Path: []string{"members", string(id), "drain"}}, nil) != nil {
			err = fmt.Errorf("%w; the node is drained: `parley pool drain %s --undo` lets it accept clients again", err, id)
		}
		return err
	}
	began := time.Now()
	for ctx.Err() == nil {
		n, err := r.find(ctx, id)
		if err == nil && n.Ready && n.Incarnation > before.Incarnation {
			r.Say(id, "is ready after "+time.Since(began).Round(100*time.Millisecond).String())
			return nil
		}
		if errors.Is(err, apiclient.ErrElsewhere) {
			return fmt.Errorf("it runs again, but cannot be asked whether it is ready: %w", err)
		}
		if time.Since(began) > r.Within {
			if err == nil {
				err = errors.New(strings.Join(n.Problems, "; "))
			}
			return fmt.Errorf("it is not ready after %v: %w; look at its log messages", r.Within, err)
		}
		_ = wait.Sleep(ctx, 200*time.Millisecond)
	}
	return ctx.Err()
}

func (r *Restart) ask(ctx context.Context, id event.NodeID, what string) error {
	return r.Client.Do(ctx, apiclient.Request{Method: http.MethodPost, Path: []string{"members", string(id), what}, Slow: true}, nil)
}

func (r *Restart) find(ctx context.Context, id event.NodeID) (adminapi.NodeStatus, error) {
	all, err := r.Client.Status(ctx)
	if err != nil {
		return adminapi.NodeStatus{}, err
	}
	i := slices.IndexFunc(all, func(n adminapi.NodeStatus) bool { return n.Node == id })
	if i < 0 {
		return adminapi.NodeStatus{}, fmt.Errorf("the pool has no node %s", id)
	}
	return all[i], nil
}

// Shares returns how many clients each node has to send away, so that all have about the same number. Differences of up to a tenth
// are left. Idle nodes keep their clients, and get none.
func Shares(all []adminapi.NodeStatus) map[event.NodeID]int {
	serving := slices.DeleteFunc(slices.Clone(all), func(n adminapi.NodeStatus) bool {
		overfull := failsOnly(n, "connections") // spreading its clients is the repair
		return !n.Ready && !overfull || n.Idle || n.NoSIP || n.State == adminapi.StateDown
	})
	total := 0
	for _, n := range serving {
		total += n.Clients
	}
	out := map[event.NodeID]int{}
	for _, n := range serving {
		if share := (total + len(serving) - 1) / len(serving); n.Clients > share+share/10 {
			out[n.Node] = n.Clients - share
		}
	}
	return out
}

// Balance makes the nodes with too many clients send some to the others. say is told of each.
func Balance(ctx context.Context, c *apiclient.Client, say func(node event.NodeID, step string)) error {
	all, err := c.Status(ctx)
	if err != nil {
		return err
	}
	away := Shares(all)
	for _, n := range all {
		if k := away[n.Node]; k > 0 {
			say(n.Node, fmt.Sprintf("sends %d of its %d clients to other nodes", k, n.Clients))
			r := apiclient.Request{Method: http.MethodPost, Path: []string{"members", string(n.Node), "shed"}, Body: adminapi.Shed{Clients: k}}
			if err := c.Do(ctx, r, nil); err != nil {
				return err
			}
		}
	}
	return nil
}
