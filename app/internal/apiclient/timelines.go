package apiclient

import (
	"context"
	"iter"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"parley/internal/admin/adminapi"
	"parley/log/event"
)

// After a failover, the nodes that the recovery left out may still run as the old pool. They are ready, and may answer
// first. So a command probes all nodes, and uses those on the newest timeline that it has seen, or that the pool's
// directory remembers.

// timelines is what the nodes have told in their answers to probes.
type timelines struct {
	told   map[string]uint64 // by URL
	newest uint64
	stored uint64 // in the pool's directory
}

// isChange reports whether a request may change something.
func (r Request) isChange() bool { return r.Method != http.MethodGet }

// currentCandidates is candidates without the nodes on earlier timelines. Those come last and with an error.
func (c *Client) currentCandidates(ctx context.Context, h *http.Client, r Request) iter.Seq2[string, error] {
	if len(c.urls) == 1 {
		return c.candidates(ctx, h)
	}
	grace := c.pace.readGrace
	if r.isChange() || r.thorough {
		grace = c.pace.changeGrace
	}
	return func(yield func(string, error) bool) {
		c.probeAll(ctx, h)
		var behind []string
		currentAnswers := false
		for base, err := range c.candidates(ctx, h) {
			if err == nil {
				c.awaitTimelines(ctx, grace)
				if c.isBehind(ctx, base) {
					behind = append(behind, base)
					continue
				}
				currentAnswers = true
			}
			if !yield(base, err) {
				return
			}
		}
		for _, base := range behind {
			if !yield(base, c.refusalOfBehind(base, currentAnswers)) {
				return
			}
		}
	}
}

// probeAll starts a probe of each node, unless it has done so lately. The first call leaves the first node to
// candidates.
func (c *Client) probeAll(ctx context.Context, h *http.Client) {
	m := c.memory
	m.surveying.Lock()
	defer m.surveying.Unlock()
	if !m.began.IsZero() && time.Since(m.asked) < c.pace.silentFor {
		return
	}
	m.asked = time.Now()
	if !m.began.IsZero() {
		for _, base := range c.urls {
			c.probe(ctx, h, base)
		}
		return
	}
	m.began = m.asked
	for _, base := range c.urls[1:] {
		m.first = append(m.first, c.probe(ctx, h, base))
	}
}

// awaitTimelines waits until the first probes have ended, or are as old as grace. It then stores the newest timeline.
func (c *Client) awaitTimelines(ctx context.Context, grace time.Duration) {
	m := c.memory
	ctx, cancel := context.WithDeadline(ctx, m.began.Add(grace))
	defer cancel()
	m.mu.Lock()
	probes := slices.Clone(m.first)
	if p := m.probes[c.urls[0]]; p != nil {
		probes = append(probes, p)
	}
	m.mu.Unlock()
	for _, p := range probes {
		select {
		case <-p.done:
		case <-ctx.Done():
		}
	}
	m.mu.Lock()
	newest, isNews := m.newest, m.newest > m.stored
	m.stored = newest
	m.mu.Unlock()
	if isNews && c.directory != nil {
		_ = c.directory.RememberTimeline(newest) // a read-only directory must keep working
	}
}

// noteTimeline records the timeline that a node has told.
func (m *memory) noteTimeline(base string, timeline uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.told[base], m.newest = timeline, max(m.newest, timeline)
}

// isBehind reports whether a node is not known to be on the newest timeline.
func (c *Client) isBehind(ctx context.Context, base string) bool {
	m := c.memory
	m.mu.Lock()
	timeline, told := m.told[base]
	newest := m.newest
	m.mu.Unlock()
	if told || newest == 0 {
		return timeline < newest
	}
	var own adminapi.NodeStatus
	if c.askDirectly(ctx, base, Get(nil, "node"), &own) != nil {
		return true
	}
	if own.Timeline >= newest { // otherwise it is asked again, because it may catch up
		m.noteTimeline(base, own.Timeline)
	}
	return own.Timeline < newest
}

func (c *Client) refusalOfBehind(base string, currentAnswers bool) error {
	why := "it lacks the pool's last recovery or restore, so it is used only with --server"
	if !currentAnswers && c.directory != nil {
		why += " (if you have given up the recovered pool, delete " + c.directory.TimelineFile() + ")"
	}
	return &unavailable{host: strings.TrimPrefix(base, "https://"), why: why, answered: true}
}

// InOldPool reports whether a node, by its own status, follows a leader of a history that the pool has left. A member
// that only lags follows a node of the pool.
func InOldPool(own adminapi.NodeStatus, pool []adminapi.NodeStatus) bool {
	if own.Network == nil || own.Network.Leader == "" {
		return false
	}
	isAhead := func(n adminapi.NodeStatus) bool { return n.Timeline > own.Timeline }
	leadsIt := func(n adminapi.NodeStatus) bool { return n.Node == own.Network.Leader && isAhead(n) }
	return slices.ContainsFunc(pool, isAhead) && !slices.ContainsFunc(pool, leadsIt)
}

// Outsiders returns what the running nodes of the pool's directory say of themselves, if pool lacks them or has them
// as down. It does not wait long for silent nodes.
func (c *Client) Outsiders(ctx context.Context, pool []adminapi.NodeStatus) []adminapi.NodeStatus {
	if !slices.Contains(slices.Collect(maps.Values(c.addresses)), c.urls[0]) {
		return nil // the server may belong to another pool than the directory
	}
	rows := make([]adminapi.NodeStatus, len(c.names))
	var wg sync.WaitGroup
	for i, name := range c.names {
		takesPart := func(n adminapi.NodeStatus) bool { return string(n.Node) == name && n.State != adminapi.StateDown }
		if slices.ContainsFunc(pool, takesPart) {
			continue
		}
		wg.Go(func() {
			var own adminapi.NodeStatus
			base := c.addresses[name]
			if c.answersSoon(ctx, base) && c.askDirectly(ctx, base, Get(nil, "node"), &own) == nil &&
				own.Node == event.NodeID(name) {
				rows[i] = own
			}
		})
	}
	wg.Wait()
	return slices.DeleteFunc(rows, func(n adminapi.NodeStatus) bool { return n.Node == "" })
}

// answersSoon reports whether a node answers its probe before that is as old as the longer grace.
func (c *Client) answersSoon(ctx context.Context, base string) bool {
	p := c.probe(ctx, c.http, base)
	select {
	case <-p.done:
	case <-time.After(time.Until(p.began.Add(c.pace.changeGrace))):
	case <-ctx.Done():
	}
	return p.hasEnded() && p.err == nil
}
