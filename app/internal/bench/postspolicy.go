package bench

import (
	"context"
	"fmt"

	"parley/internal/rules/chatcmd"
	"parley/internal/text/sampletext"
	"parley/log/event"
	"parley/projections/chat"
)

const policyTerms, policyPatterns = 10_000, 100

// comparePolicy lets bots post with and without a content policy. The two take turns at going first, because the pool
// gets slower as it grows.
func comparePolicy(ctx context.Context, o *options, r *report, bots []*bot, nodes []*process) error {
	var rate series
	for round := range o.rounds {
		var perSecond [2]float64 // by the number of policies
		for _, policies := range []int{round % 2, 1 - round%2} {
			if _, err := nodes[0].do(order{Do: "policy", N: policies}); err != nil {
				return err
			}
			if _, err := postFor(ctx, 0, bots, nodes, new(answers)); err != nil { // warms up
				return err
			}
			m, _, err := postAndWatch(ctx, o.period, bots, nodes)
			if err != nil {
				return err
			}
			perSecond[policies] = m.perSecond
		}
		o.progress("posts: %s a second with the policy, %s without", number(perSecond[1]), number(perSecond[0]))
		rate.add(perSecond[1], perSecond[0])
	}
	name := fmt.Sprintf("%d bots, a content policy of %d terms and %d patterns", len(bots), policyTerms, policyPatterns)
	return r.add(name, "posts/s", "posts/s without it", rate, atLeast("ratio", 0.9), "")
}

// switchPolicy sets the content policy, or leaves the pool without one.
func (c *child) switchPolicy(ctx context.Context, on bool) error {
	info := event.ContentPolicyInfo{Action: event.ActionFlag, Terms: sampletext.Terms(policyTerms, policyPatterns)}
	origin := chat.Origin{By: "admin:bench"}.AsPool()
	command := &chatcmd.SetContentPolicy{Name: "bench", Info: info}
	_, err := c.node.Do(ctx, chat.Request{Origin: origin, Command: command})
	if err == nil && !on {
		_, err = c.node.Do(ctx, chat.Request{Origin: origin, Command: &chatcmd.RemoveContentPolicy{Name: "bench"}})
	}
	return err
}
