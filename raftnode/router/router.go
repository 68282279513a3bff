// Package router sends the requests of this node to the leader of the pool, in the order in which they were submitted,
// even if the leader changes.
//
// If the leader is lost before it answers, the outcome of the request is unknown, and the router submits the request
// again to the next leader. That is safe because each request has an ID, and the leader remembers the IDs of the
// requests that took effect. Later requests wait meanwhile, so two posts of one dialog keep their order. A request
// fails with ErrUnavailable if no leader is found in time or the leader does not answer in time. The client may try
// again.
//
// The router sends requests on lanes. A lane leads to one leader in one term, and guarantees two things:
//
//   - If a request on the lane must be sent again, no later request on that lane takes effect.
//   - Once a request on a later lane has taken effect, no request on this lane takes effect.
//
// The router uses one lane at a time. When a request must be sent again, the router waits until all requests on the
// lane have a result. Then it opens the next lane, and resends the affected requests on that lane before any new
// requests. So requests take effect in the order in which they were submitted, even if the router is wrong about who
// leads. If the leader postpones a request, all this holds only among the requests of its sender.
//
// The package knows nothing about Raft or rooms: requests and replies are type parameters.
package router

import (
	"cmp"
	"errors"
	"slices"
	"sync"
	"time"
)

// ErrUnavailable says that no leader accepted and answered the request in time. The request may still take effect.
var ErrUnavailable = errors.New("no leader answered in time")

// ErrBusy says that too many requests are waiting on this node. The request had no effect.
var ErrBusy = errors.New("too many requests are waiting for a leader")

// ErrClosed says that the node is stopping.
var ErrClosed = errors.New("this node is stopping")

// Lane sends one request; the package comment says what it guarantees. It keeps the order of calls and never blocks.
// It calls done exactly once, possibly before it returns.
type Lane[C, R any] func(req C, done func(R, error))

// Config configures a router.
type Config[C, R any] struct {
	// Leader reports whether a leader is known, and whether it is this node.
	Leader func() (known, here bool)
	// Epoch returns a number that changes whenever the leader may have changed: Raft's term. nil: there is only one epoch.
	Epoch func() uint64
	// Open opens a lane to the leader of the epoch: to this node's own sequencer, or to another node. It never blocks.
	Open func(epoch uint64, here bool) Lane[C, R]
	// Retry reports whether an error means that the outcome is unknown or that the leader has changed. Such a request
	// is submitted again, and its lane must not let a later request take effect. Any other error is the final answer.
	Retry func(error) bool

	Patience time.Duration // how long a request waits for a leader; 0: 3 s
	Answer   time.Duration // how long a request waits for the answer after it was sent; 0: 10 s
	Queue    int           // maximum number of requests without an answer; 0: 65536
}

// Router sends all requests of a node.
type Router[C, R any] struct {
	cfg Config[C, R]

	mu      sync.Mutex
	queue   []*item[C, R]            // not sent, in order
	flight  map[*item[C, R]]struct{} // sent, not answered
	failed  []*item[C, R]            // to be sent again once flight is empty
	pauseTo time.Time                // after a failure: wait until then, so that the pool can agree on a leader
	broken  bool                     // a new lane is needed
	epoch   uint64                   // of the lane
	here    bool                     // the lane goes to this node's own sequencer
	swept   time.Time                // last check for requests whose answer is late
	seq     uint64
	closed  bool
	wake    chan struct{}
	done    chan struct{}
}

type item[C, R any] struct {
	seq      uint64
	req      C
	answer   func(R, error)
	deadline time.Time // for finding a leader
	sent     time.Time
}

// retryPause prevents a busy loop on a node that still believes in an old leader.
const retryPause = 10 * time.Millisecond

const sweepEvery = 100 * time.Millisecond

// New starts a router. Close ends it.
func New[C, R any](cfg Config[C, R]) *Router[C, R] {
	if cfg.Patience == 0 {
		cfg.Patience = 3 * time.Second
	}
	if cfg.Answer == 0 {
		cfg.Answer = 10 * time.Second
	}
	if cfg.Queue == 0 {
		cfg.Queue = 1 << 16
	}
	r := &Router[C, R]{cfg: cfg, flight: map[*item[C, R]]struct{}{}, broken: true, wake: make(chan struct{}, 1), done: make(chan struct{})}
	go r.pump()
	return r
}

// Submit queues a request. answer is called exactly once, on another goroutine, and must not block.
func (r *Router[C, R]) Submit(req C, answer func(R, error)) {
	var zero R
	r.mu.Lock()
	if r.closed || len(r.queue)+len(r.flight)+len(r.failed) >= r.cfg.Queue {
		err := ErrBusy
		if r.closed {
			err = ErrClosed
		}
		r.mu.Unlock()
		go answer(zero, err) // on another goroutine: the caller may have locked a mutex that answer needs
		return
	}
	r.seq++
	r.queue = append(r.queue, &item[C, R]{seq: r.seq, req: req, answer: answer, deadline: time.Now().Add(r.cfg.Patience)})
	r.mu.Unlock()
	r.poke()
}

// Poke tells the router that the leadership may have changed.
func (r *Router[C, R]) Poke() { r.poke() }

func (r *Router[C, R]) poke() {
	select {
	case r.wake <- struct{}{}:
	default:
	}
}

// Waiting returns the number of requests without an answer.
func (r *Router[C, R]) Waiting() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.queue) + len(r.flight) + len(r.failed)
}

// Close answers all waiting requests with ErrClosed and stops the router.
func (r *Router[C, R]) Close() {
	r.mu.Lock()
	already := r.closed
	r.closed = true
	r.mu.Unlock()
	r.poke()
	if !already {
		<-r.done
	}
}

// pump is the only goroutine that sends, so requests are sent in the order of the queue.
func (r *Router[C, R]) pump() {
	defer close(r.done)
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	var lane Lane[C, R]
	for {
		n := r.next()
		var zero R
		for _, e := range n.expired {
			err := ErrUnavailable
			if n.closed {
				err = ErrClosed
			}
			e.answer(zero, err)
		}
		switch {
		case n.closed:
			return
		case n.send != nil:
			if n.open {
				lane = r.cfg.Open(n.epoch, n.here)
			}
			lane(n.send.req, func(res R, err error) { r.settle(n.send, res, err) })
		case r.Waiting() == 0:
			<-r.wake
		case len(n.expired) == 0:
			select {
			case <-r.wake:
			case <-tick.C:
			}
		}
	}
}

// step is the next thing that the pump does.
type step[C, R any] struct {
	expired []*item[C, R] // waited too long, or the router is closed
	closed  bool
	send    *item[C, R]
	open    bool // open a new lane for it, to the leader of the epoch
	epoch   uint64
	here    bool
}

// next returns the request to send now, and the requests that have waited too long.
func (r *Router[C, R]) next() (n step[C, R]) {
	if r.cfg.Epoch != nil {
		n.epoch = r.cfg.Epoch()
	}
	known, here := r.cfg.Leader()
	n.here = here
	now := time.Now()
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed {
		n.closed = true
		n.expired = append(append(n.expired, r.queue...), r.failed...)
		for f := range r.flight {
			n.expired = append(n.expired, f)
		}
		r.queue, r.failed, r.flight = nil, nil, map[*item[C, R]]struct{}{}
		return n
	}
	if now.Sub(r.swept) > sweepEvery { // it visits all requests in flight: too slow to do for every request
		r.swept = now
		for f := range r.flight {
			if now.Sub(f.sent) > r.cfg.Answer {
				delete(r.flight, f)
				n.expired = append(n.expired, f)
			}
		}
	}
	if len(r.failed) > 0 && len(r.flight) == 0 {
		slices.SortFunc(r.failed, func(a, b *item[C, R]) int { return cmp.Compare(a.seq, b.seq) })
		r.queue = append(r.failed, r.queue...)
		r.failed, r.broken = nil, true
		r.pauseTo = now.Add(retryPause)
		time.AfterFunc(retryPause, r.poke)
	}
	for len(r.queue) > 0 && now.After(r.queue[0].deadline) {
		n.expired = append(n.expired, r.queue[0])
		r.queue = r.queue[1:]
	}
	if len(n.expired) > 0 || len(r.failed) > 0 || len(r.queue) == 0 || !known || now.Before(r.pauseTo) {
		return n
	}
	if n.open = r.broken || n.epoch != r.epoch || n.here != r.here; n.open && len(r.flight) > 0 {
		return n // requests in flight may have to be sent again before this one
	}
	r.broken, r.epoch, r.here = false, n.epoch, n.here
	n.send = r.queue[0]
	r.queue[0] = nil
	r.queue = r.queue[1:]
	n.send.sent = now
	r.flight[n.send] = struct{}{}
	return n
}

// settle handles the answer to a request. If the request has expired meanwhile, it has already been answered.
func (r *Router[C, R]) settle(it *item[C, R], res R, err error) {
	r.mu.Lock()
	if _, ok := r.flight[it]; !ok {
		r.mu.Unlock()
		return
	}
	delete(r.flight, it)
	if err != nil && !r.closed && r.cfg.Retry(err) {
		r.failed = append(r.failed, it)
		r.mu.Unlock()
		r.poke()
		return
	}
	wake := len(r.failed) > 0 || len(r.flight) == 0
	r.mu.Unlock()
	if wake {
		r.poke()
	}
	it.answer(res, err)
}
