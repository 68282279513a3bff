package drill

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"parley/app/internal/apiclient"
	"parley/internal/admin/adminapi"
	"parley/internal/base/wait"
	"parley/log/event"
)

// A node has the hash chain of every offset, but only its present state. So the states of a busy pool are compared at
// an offset that is still to come: all nodes get the request first, and hash their state when they reach the offset.
const (
	// rateSample is the time over which the growth of the log is measured.
	rateSample = 250 * time.Millisecond
	// maxSamplesAhead keeps the offset within the 5 seconds for which a node waits.
	maxSamplesAhead = 12
)

// comparedNode is what a comparison needs of a node.
type comparedNode interface {
	committed(context.Context) (event.Offset, error)
	digest(ctx context.Context, at event.Offset) (adminapi.Digest, error)
}

// remoteNode keeps its connections, so that no handshake delays a repeated request.
type remoteNode struct{ api *apiclient.Client }

func (n remoteNode) committed(ctx context.Context) (event.Offset, error) {
	var status adminapi.NodeStatus
	err := n.api.Do(ctx, apiclient.Get(nil, "node"), &status)
	return status.Committed, err
}

func (n remoteNode) digest(ctx context.Context, at event.Offset) (d adminapi.Digest, err error) {
	request := apiclient.Get(apiclient.Numbers(map[string]uint64{"at": uint64(at)}), "node", "digest")
	request.Slow = true // hashing a large state takes half a minute
	err = n.api.Do(ctx, request, &d)
	return d, err
}

// mark returns the last committed event or a later one, with the hashes that all nodes have there. It fails if they
// differ.
func (p *Pool) mark(ctx context.Context) (Mark, error) {
	var nodes comparison
	for _, id := range p.nodes {
		api, err := p.node(id)
		if err != nil {
			return Mark{}, err
		}
		nodes = append(nodes, remoteNode{api})
	}
	return nodes.run(ctx, p.o.Within)
}

// differError says that two nodes have different logs or states.
type differError struct{ a, b adminapi.Digest }

func (e *differError) Error() string {
	what, a, b := "state", e.a.State, e.b.State
	if e.a.Chain != e.b.Chain {
		what, a, b = "chain", e.a.Chain, e.b.Chain
	}
	return fmt.Sprintf("%s and %s differ at event %d: %s %.12s and %.12s", e.a.Node, e.b.Node, e.a.Offset, what, a, b)
}

// comparison compares the logs and states of nodes.
type comparison []comparedNode

// run tries offsets until all nodes have hashed their state at the same one, or two nodes differ.
func (c comparison) run(ctx context.Context, within time.Duration) (Mark, error) {
	deadline := time.Now().Add(within)
	for samplesAhead := event.Offset(3); ; samplesAhead = min(2*samplesAhead, maxSamplesAhead) {
		var mark Mark
		at, err := c.comingOffset(ctx, samplesAhead)
		if err == nil {
			mark, err = c.compareAt(ctx, at)
		}
		if err == nil || errors.As(err, new(*differError)) {
			return mark, err
		}
		if time.Now().After(deadline) {
			return Mark{}, fmt.Errorf("the nodes could not be compared within %v (--timeout): %w", within, err)
		}
		if err := wait.Sleep(ctx, rateSample); err != nil {
			return Mark{}, err
		}
	}
}

// comingOffset estimates where the log will end after some times rateSample. On a quiet pool that is its present end.
func (c comparison) comingOffset(ctx context.Context, samplesAhead event.Offset) (event.Offset, error) {
	before, err := c.committed(ctx)
	if err != nil {
		return 0, err
	}
	began := time.Now()
	if err := wait.Sleep(ctx, rateSample); err != nil {
		return 0, err
	}
	end, err := c.committed(ctx)
	if err != nil || end <= before {
		return end, err
	}
	perSample := float64(end-before) * float64(rateSample) / float64(time.Since(began))
	return end + event.Offset(perSample*float64(samplesAhead)), nil
}

// committed returns the last event that any node has committed.
func (c comparison) committed(ctx context.Context) (last event.Offset, err error) {
	offsets, err := askAll(c, func(n comparedNode) (event.Offset, error) { return n.committed(ctx) })
	for _, offset := range offsets {
		last = max(last, offset)
	}
	return last, err
}

func (c comparison) compareAt(ctx context.Context, at event.Offset) (Mark, error) {
	digests, err := c.agreeingDigests(ctx, at)
	if err != nil {
		return Mark{}, err
	}
	for _, d := range digests {
		if d.Offset < at {
			// A log that differs does not grow, so the difference shows only at its end.
			if _, err := c.agreeingDigests(ctx, d.Offset); err != nil {
				return Mark{}, err
			}
			return Mark{}, fmt.Errorf("%s is at event %d, and has not reached event %d", d.Node, d.Offset, at)
		}
	}
	for _, d := range digests {
		if d.State == "" {
			return Mark{}, fmt.Errorf("%s had passed event %d when it was asked, or is still checking a copied state",
				d.Node, at)
		}
	}
	return Mark{Offset: at, Chain: digests[0].Chain, State: digests[0].State}, nil
}

// agreeingDigests returns the digests of all nodes, or a differError if two of them contradict each other.
func (c comparison) agreeingDigests(ctx context.Context, at event.Offset) ([]adminapi.Digest, error) {
	digests, err := askAll(c, func(n comparedNode) (adminapi.Digest, error) { return n.digest(ctx, at) })
	if err != nil {
		return nil, err
	}
	for i, a := range digests {
		for _, b := range digests[i+1:] {
			statesDiffer := a.State != "" && b.State != "" && a.State != b.State
			if a.Offset == b.Offset && (a.Chain != b.Chain || statesDiffer) {
				return nil, &differError{a, b}
			}
		}
	}
	return digests, nil
}

// askAll asks all nodes at the same time.
func askAll[T any](nodes comparison, ask func(comparedNode) (T, error)) ([]T, error) {
	answers, failures := make([]T, len(nodes)), make([]error, len(nodes))
	var requests sync.WaitGroup
	for i, node := range nodes {
		requests.Go(func() { answers[i], failures[i] = ask(node) })
	}
	requests.Wait()
	return answers, errors.Join(failures...)
}
