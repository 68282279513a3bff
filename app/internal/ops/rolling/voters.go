package rolling

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"parley/app/internal/apiclient"
	"parley/internal/admin/adminapi"
	"parley/internal/base/wait"
	"parley/log/event"
)

// Votes are the steps that make certain nodes the only voters. The pool works after each step. If a step fails, all
// steps can be repeated from the beginning.
type Votes struct {
	Promote []event.NodeID
	Lead    event.NodeID // gets the leadership, "" if a named node has it
	Demote  []event.NodeID
}

// Named returns the steps for the named nodes.
func Named(all []adminapi.NodeStatus, names []string) (v Votes, err error) {
	if len(names)%2 == 0 {
		return v, errors.New("give an odd number of nodes: a pool with four voters, for example, can lose no more of them than one with three")
	}
	var led bool
	for i, name := range names {
		at := slices.IndexFunc(all, func(n adminapi.NodeStatus) bool { return string(n.Node) == name })
		switch {
		case slices.Contains(names[:i], name):
			return v, fmt.Errorf("%s is named twice", name)
		case at < 0:
			return v, fmt.Errorf("the pool has no node %s: check the name, or first run `parley pool add %[1]s`", name)
		case all[at].State == adminapi.StateDown || !canVote(all[at]):
			return v, fmt.Errorf("%s is not ready: %s", name, reason(all[at]))
		case all[at].State == adminapi.StateStandby || all[at].Vote == adminapi.VoteStandIn:
			v.Promote = append(v.Promote, all[at].Node)
		}
		led = led || all[at].State == adminapi.StateLeader
	}
	for _, n := range all {
		if (n.State != adminapi.StateStandby || n.Vote == adminapi.VoteLent) && n.State != adminapi.StateOutside && !slices.Contains(names, string(n.Node)) {
			v.Demote = append(v.Demote, n.Node)
		}
	}
	if !led {
		v.Lead = event.NodeID(names[0])
	}
	return v, nil
}

// joinWithin is how long a node that was just added may seem to be down, or not to belong to the pool.
const joinWithin = 20 * time.Second

// AwaitCaughtUp returns the status of all nodes once the named ones no longer catch up with the leader, or after the
// time within. It does not wait for a node with another problem.
func AwaitCaughtUp(
	ctx context.Context, c *apiclient.Client, names []string, within time.Duration, say func(event.NodeID, string),
) ([]adminapi.NodeStatus, error) {
	var announced []event.NodeID
	for began := time.Now(); ; {
		all, err := c.Status(ctx)
		if err != nil {
			return nil, err
		}
		catchesUp := func(n adminapi.NodeStatus) bool {
			if !slices.Contains(names, string(n.Node)) || n.State != adminapi.StateDown && canVote(n) {
				return false
			}
			joins := len(n.Failing) == 0 || slices.Contains(n.Failing, "member") || slices.Contains(n.Failing, "leader")
			return slices.Contains(n.Failing, "started") || joins && time.Since(began) < joinWithin
		}
		leads := func(n adminapi.NodeStatus) bool { return n.State == adminapi.StateLeader }
		at := slices.IndexFunc(all, catchesUp)
		if at < 0 || !slices.ContainsFunc(all, leads) || time.Since(began) >= within {
			return all, nil
		}
		if id := all[at].Node; !slices.Contains(announced, id) {
			announced = append(announced, id)
			say(id, reason(all[at]))
		}
		if err := wait.Sleep(ctx, time.Second); err != nil {
			return nil, err
		}
	}
}

// canVote reports whether a node is ready, or only accepts no new SIP clients, as after the loss of the active site.
func canVote(n adminapi.NodeStatus) bool {
	return n.Ready || failsOnly(n, "active-servers", "connections")
}

// Do takes the steps. say is told of each.
func (v Votes) Do(ctx context.Context, c *apiclient.Client, say func(node event.NodeID, step string)) error {
	ask := func(id event.NodeID, what string) error {
		say(id, map[string]string{"promote": "gets a vote", "demote": "becomes a standby"}[what])
		if err := c.Do(ctx, apiclient.Request{Method: http.MethodPost, Path: []string{"members", string(id), what}, Slow: true, Patience: apiclient.ElectWithin}, nil); err != nil {
			return fmt.Errorf("%s %s: %w", what, id, err)
		}
		return nil
	}
	for _, id := range v.Promote {
		if err := ask(id, "promote"); err != nil {
			return err
		}
	}
	if v.Lead != "" {
		say(v.Lead, "gets the leadership")
		if err := c.Do(ctx, apiclient.Request{Method: http.MethodPost, Path: []string{"leader"}, Body: adminapi.Transfer{To: v.Lead}, Patience: apiclient.ElectWithin}, nil); err != nil {
			return fmt.Errorf("transfer the leadership to %s: %w", v.Lead, err)
		}
	}
	for _, id := range v.Demote {
		if err := ask(id, "demote"); err != nil {
			return err
		}
	}
	return nil
}
