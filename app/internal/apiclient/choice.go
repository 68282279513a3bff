package apiclient

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"net/http"
	"slices"
	"strconv"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/base/panics"
)

// pace has the times of the search for a node.
type pace struct {
	headStart time.Duration // after this time without an answer of the first node, the others are probed again
	inOrder   time.Duration // after this time, nodes that have not answered no longer keep their place in the order
	limit     time.Duration // of one probe
	status    time.Duration // after this time without a status, all nodes are asked for it
	trustFor  time.Duration // the node that answered last gets requests this long without another probe
	silentFor time.Duration // a probe that timed out is not repeated this long, while another node answers

	// How long a command waits for all nodes to tell their timelines. It waits once, and only for silent nodes.
	readGrace, changeGrace time.Duration
}

var defaultPace = pace{
	headStart: 500 * time.Millisecond,
	inOrder:   time.Second,
	limit:     2 * dialTimeout, // for the connection and the handshake
	status:    7 * time.Second, // more than the probes need to fail
	trustFor:  5 * time.Second,
	silentFor: 10 * time.Second,

	readGrace:   250 * time.Millisecond,
	changeGrace: time.Second,
}

// probe is one request for a node's /readyz. It has no credential and writes no event. Read its result after done.
type probe struct {
	done  chan struct{}
	ready bool
	err   error // nil if the node has answered, with any status
	began time.Time
	ended time.Time
}

func (p *probe) hasEnded() bool {
	select {
	case <-p.done:
		return true
	default:
		return false
	}
}

// memory is what the requests of one command have learned about the nodes.
type memory struct {
	mu       panics.PlainMutex
	answered string            // URL of the node that answered last; empty if it has failed since
	probes   map[string]*probe // the last one of each URL
	timelines

	surveying    panics.PlainMutex // for the fields below; lock it before mu
	began, asked time.Time         // when all nodes were probed first, and last
	first        []*probe          // the probes of the time began
}

func newMemory() *memory {
	return &memory{probes: map[string]*probe{}, timelines: timelines{told: map[string]uint64{}}}
}

func (m *memory) lastAnswered() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.answered
}

// probedWithin reports whether a node has answered a probe lately.
func (m *memory) probedWithin(base string, age time.Duration) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	p := m.probes[base]
	return p != nil && p.hasEnded() && p.err == nil && time.Since(p.ended) < age
}

// record notes how a request to a node has ended.
func (m *memory) record(base string, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	switch {
	case !isSilent(err) && !isUnfit(err):
		m.answered = base
	case m.answered == base:
		m.answered = ""
	}
}

// AcceptUnready makes the client use the first node that answers, even if it is not ready. It is for commands that
// examine or repair the data of that node. Call it before the first request.
func (c *Client) AcceptUnready() *Client {
	c.acceptsUnready = true
	return c
}

// candidates yields the URL of each node once, in the order in which a request should try them. A node that failed
// its probe comes with the error, and must not get the request.
func (c *Client) candidates(ctx context.Context, h *http.Client) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		if len(c.urls) == 1 {
			yield(c.urls[0], nil)
			return
		}
		left := slices.Clone(c.urls)
		if i := slices.Index(left, c.memory.lastAnswered()); i >= 0 {
			last := left[i]
			left = slices.Delete(left, i, i+1)
			if !c.memory.probedWithin(last, c.pace.trustFor) {
				left = slices.Insert(left, 0, last)
			} else if !yield(last, nil) {
				return
			}
		}
		c.probeSideBySide(ctx, h, left, yield)
	}
}

// probeSideBySide yields the nodes that are ready, then the others that answer, and last those that do not.
func (c *Client) probeSideBySide(ctx context.Context, h *http.Client, left []string, yield func(string, error) bool) {
	ended := make(chan struct{}, len(left))
	start := func(base string) *probe {
		p := c.probe(ctx, h, base)
		go func() {
			<-p.done
			ended <- struct{}{}
		}()
		return p
	}
	probes := []*probe{start(left[0])}
	startOthers := func() {
		for _, base := range left[len(probes):] {
			probes = append(probes, start(base))
		}
	}
	headStart, inOrder := time.After(c.pace.headStart), time.After(c.pace.inOrder)
	keepOrder := true
	for len(left) > 0 {
		if len(probes) == 0 || probes[0].hasEnded() && !c.suits(probes[0]) {
			startOthers()
		}
		if i := c.best(probes, len(left), keepOrder); i >= 0 {
			if !yield(left[i], probes[i].err) {
				return
			}
			left, probes = slices.Delete(left, i, i+1), slices.Delete(probes, i, i+1)
			continue
		}
		select {
		case <-ended:
		case <-headStart:
			startOthers()
		case <-inOrder:
			keepOrder = false
		case <-ctx.Done():
			yield(left[0], ctx.Err())
			return
		}
	}
}

// suits reports whether no other node can be better than that of an ended probe.
func (c *Client) suits(p *probe) bool { return p.ready || c.acceptsUnready && p.err == nil }

// best returns the index of the node that is next, or -1 if it is better to wait. The probes are of the first of so
// many nodes.
func (c *Client) best(probes []*probe, nodes int, keepOrder bool) int {
	unready, waiting := -1, len(probes) < nodes
	for i, p := range probes {
		switch {
		case !p.hasEnded():
			if keepOrder {
				return -1
			}
			waiting = true
		case c.suits(p):
			return i
		case p.err == nil && unready < 0:
			unready = i
		}
	}
	switch {
	case waiting && keepOrder:
		return -1
	case waiting || unready >= 0:
		return unready
	}
	return 0
}

// probe starts a probe of a node, unless one is under way or has just timed out. It outlives the request that has
// started it, so that the requests of a command wait for a silent node only once.
func (c *Client) probe(ctx context.Context, h *http.Client, base string) *probe {
	m := c.memory
	m.mu.Lock()
	defer m.mu.Unlock()
	if last := m.probes[base]; last != nil {
		if !last.hasEnded() || m.answered != "" && timedOut(last.err) && time.Since(last.ended) < c.pace.silentFor {
			return last
		}
	}
	p := &probe{done: make(chan struct{}), began: time.Now()}
	m.probes[base] = p
	go func() {
		defer close(p.done)
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), c.pace.limit)
		defer cancel()
		p.ready, p.err = c.askReady(ctx, h, base, base)
		if before := c.before[base]; before != "" && isSilent(p.err) {
			if ready, err := c.askReady(ctx, h, base, before); !isSilent(err) {
				p.ready, p.err = ready, err
			}
		}
		p.ended = time.Now()
	}()
	return p
}

// askReady asks a node at one of its addresses, and notes its timeline. It uses the transport of the request that
// follows, which so gets the same connection.
func (c *Client) askReady(ctx context.Context, h *http.Client, node, base string) (ready bool, err error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodHead, base+"/readyz", nil)
	if err != nil {
		return false, err
	}
	resp, err := h.Do(r)
	if err != nil && ctx.Err() != nil {
		return false, &unavailable{host: r.URL.Host, why: fmt.Sprint("no answer within ", c.pace.limit), timeout: true}
	}
	if err != nil {
		return false, c.classify(base, err)
	}
	if timeline, err := strconv.ParseUint(resp.Header.Get(adminapi.TimelineHeader), 10, 64); err == nil {
		c.memory.noteTimeline(node, timeline)
	}
	return resp.StatusCode == http.StatusOK, resp.Body.Close()
}

// isSilent reports whether err is that of a node that has not answered.
func isSilent(err error) bool {
	u, ok := errors.AsType[*unavailable](err)
	return ok && !u.answered
}

func timedOut(err error) bool {
	u, ok := errors.AsType[*unavailable](err)
	return ok && u.timeout
}

// isUnfit reports whether a node cannot be used, although others may have a certificate that is trusted, or the API
// at the known address.
func isUnfit(err error) bool { return errors.Is(err, ErrUntrusted) || errors.Is(err, ErrElsewhere) }
