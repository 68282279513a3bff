// Package admission lets people who are chatting go first. All doors of a node ask one Queue before they begin work that can
// wait. Posts do not ask.
//
// The queue works in rounds. It admits some work, waits until the node has caught up, and admits more. So a post finds at most
// one round of other work before it. The time that a round took decides how large the next one is: no rate is configured, and
// slower processors, disks and leaders all lead to smaller rounds.
package admission

import (
	"context"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"parley/internal/base/panics"
	"parley/projections/chat"
)

// Kind is a kind of work. Earlier kinds go first, so a client that is half way in finishes before the next one begins.
type Kind uint8

// The kinds of work.
const (
	Leave        Kind = iota // the end of the sessions of a client that is gone
	Join                     // counted in rooms
	Read                     // of a history or a file
	SignIn                   // one request of it
	ConnectHTTPS             // a TLS handshake; before those of SIP, because operators and other nodes need them too
	ConnectSIP
	Search
	Import // one command of it, or of other long work of an administrator
	kinds
)

// about has the label of each kind in metrics, and roughly what it costs. A join of one room is the unit.
var about = [kinds]struct {
	label string
	cost  int
}{
	Leave: {"leave", 1}, Join: {"join", 1}, Read: {"read", 1}, SignIn: {"sign_in", 1},
	ConnectHTTPS: {"https_handshake", 4}, ConnectSIP: {"sip_handshake", 4}, Search: {"search", 8}, Import: {"import", 64},
}

// How long work may wait.
const (
	Briefly = 8 * time.Second // XCCOS clients give up after ten
	// Connecting is for handshakes. A client that is turned away then learns no reason, and pauses longer each time.
	// SIP clients and browsers wait half a minute.
	Connecting = 27 * time.Second
	Forever    = time.Duration(1<<63 - 1)
)

// The sizes of rounds, in units of cost, and their times.
const (
	smallest, first, largest = 64, 128, 1024

	shortest = 10 * time.Millisecond
	target   = 250 * time.Millisecond
	longest  = time.Second // the node is not waited for any longer: it may have no leader
)

// rush is the cost of the work in one second that makes a node busy: about a dozen people who sign in.
const rush = 300

// MaxWaiting is how many requests of one kind wait, apart from those that wait for ever.
const MaxWaiting = 10_000

// Queue admits the work of one node. A nil Queue admits everything at once.
type Queue struct {
	catchUp  func(context.Context)
	searches chan struct{} // has an element for each search that runs
	metrics  metrics

	memoryFull func() bool // nil: never

	mu      panics.Mutex
	waiting [kinds][]*waiter
	size    int       // of this round; 0: none runs
	left    int       // of its size; the next round pays for what is below 0
	used    bool      // this round has admitted something
	since   time.Time // when the rounds began

	counting  time.Time // since when spent is counted
	spent     int
	rushUntil time.Time

	lastRefusal atomic.Pointer[time.Time] // nil: there was none
}

type waiter struct {
	ctx      context.Context
	cost     int
	since    time.Time
	patience time.Duration
	turn     chan *sync.WaitGroup // gets the round, which waits until the work begins; closed: refused
}

// New returns a queue. catchUp returns when the node has answered its commands so far and has passed their events to its
// clients, or when the context ends.
func New(catchUp func(context.Context)) *Queue {
	return &Queue{catchUp: catchUp, searches: make(chan struct{}, 2*runtime.GOMAXPROCS(0)), metrics: newMetrics()}
}

// Wait returns when n pieces of work may begin. It returns a *chat.Refusal with RetryAfter if ctx ends or the patience runs out
// before, and at once if that is likely, except for handshakes.
func (q *Queue) Wait(ctx context.Context, k Kind, n int, patience time.Duration) error {
	if q == nil {
		return nil
	}
	q.mu.Lock()
	if q.try(k, n) {
		q.mu.Unlock()
		return nil
	}
	line, handshake := q.waiting[k], k == ConnectHTTPS || k == ConnectSIP
	hopeless := !handshake && len(line) > 0 && time.Since(line[0].since) > patience/2
	if patience != Forever && (len(line) >= MaxWaiting || hopeless) {
		q.mu.Unlock()
		return q.refuse(k)
	}
	w := &waiter{ctx: ctx, cost: costOf(k, n), since: time.Now(), patience: patience, turn: make(chan *sync.WaitGroup, 1)}
	q.waiting[k] = append(q.waiting[k], w)
	q.mu.Unlock()
	q.metrics.waiting[k].Inc()
	round, ok := <-w.turn
	q.metrics.waiting[k].Dec()
	if !ok && patience == Forever { // its caller has given up, and nobody is refused
		return chat.Refuse(chat.CodeUnavailable, "stopped waiting: %v", ctx.Err())
	} else if !ok {
		return q.refuse(k)
	}
	round.Done()
	return nil
}

// Try admits work if it need not wait.
func (q *Queue) Try(k Kind, n int) bool {
	if q == nil {
		return true
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.try(k, n)
}

// try lets work pass the later kinds that wait, at the expense of the next round.
func (q *Queue) try(k Kind, n int) bool {
	q.begin()
	if q.left <= -q.size || slices.ContainsFunc(q.waiting[:k+1], func(line []*waiter) bool { return len(line) > 0 }) {
		return false
	}
	q.spend(k, costOf(k, n))
	return true
}

// Hurry is for work that cannot wait, because posts would wait behind it. It goes before all that waits, and is refused only if
// the round is far too large already.
func (q *Queue) Hurry(k Kind) error {
	if q == nil {
		return nil
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.begin(); q.left <= -largest {
		return q.refuse(k)
	}
	q.spend(k, costOf(k, 1))
	return nil
}

// Busy reports whether work has come for a while without a break, or at a high rate, as when many people sign in.
func (q *Queue) Busy() bool {
	if q == nil {
		return false
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.size > 0 && time.Since(q.since) > longest || time.Now().Before(q.rushUntil)
}

// Searching waits until few enough searches run, because one can outlast many rounds. Call done when it has ended.
func (q *Queue) Searching(ctx context.Context) (done func(), err error) {
	if q == nil {
		return func() {}, nil
	}
	q.metrics.waiting[Search].Inc()
	defer q.metrics.waiting[Search].Dec()
	select {
	case q.searches <- struct{}{}:
		return func() { <-q.searches }, nil
	case <-ctx.Done():
	case <-time.After(Briefly):
	}
	return nil, q.refuse(Search)
}

func costOf(k Kind, n int) int { return min(about[k].cost*max(n, 1), largest) }

func (q *Queue) spend(k Kind, cost int) {
	q.left, q.used = q.left-cost, true
	q.metrics.admitted[k].Inc()
	now := time.Now()
	if now.Sub(q.counting) >= time.Second {
		q.counting, q.spent = now, 0
	}
	if q.spent += cost; q.spent >= rush {
		q.rushUntil = now.Add(2 * time.Second)
	}
}

// refuse asks for a random pause, so that the clients do not all return at the same time.
func (q *Queue) refuse(k Kind) error {
	q.metrics.refused[k].Inc()
	q.lastRefusal.Store(new(time.Now()))
	const text = "the server is busy: try again in a few seconds"
	return &chat.Refusal{Code: chat.CodeUnavailable, Text: text, RetryAfter: retryPause()}
}

// begin starts the rounds, unless they run.
func (q *Queue) begin() {
	if q.size == 0 {
		q.size, q.left, q.since = first, first, time.Now()
		go q.run()
	}
}

// run does rounds until one has had no work.
func (q *Queue) run() {
	var round sync.WaitGroup
	for more := true; more; {
		began := time.Now()
		round.Wait()
		time.Sleep(shortest) // the work submits its commands
		runtime.Gosched()    // a timer goes before the goroutines that wait for a processor, but a post does not
		ctx, cancel := context.WithTimeout(context.Background(), longest)
		q.catchUp(ctx)
		cancel()
		more = q.next(time.Since(began), &round)
	}
}

// next begins the round after one that took some time. It returns false if there is no work.
func (q *Queue) next(took time.Duration, round *sync.WaitGroup) bool {
	q.metrics.rounds.Observe(took.Seconds())
	q.mu.Lock()
	defer q.mu.Unlock()
	if !q.used && !slices.ContainsFunc(q.waiting[:], func(line []*waiter) bool { return len(line) > 0 }) {
		q.size = 0
		return false
	}
	if took > target || q.left <= 0 { // a round that was not full does not show that more is possible
		factor := min(max(float64(target)/float64(took), 0.5), 1.25) // one slow write to a disk must not undo all growth
		q.size = min(max(int(float64(q.size)*factor), smallest), largest)
	}
	q.left, q.used = max(min(q.left, 0)+q.size, 0), false
	now := time.Now()
	for k := range kinds {
		q.waiting[k] = slices.DeleteFunc(q.waiting[k], func(w *waiter) bool {
			late := now.Sub(w.since) > w.patience || w.ctx.Err() != nil
			if late {
				close(w.turn)
			}
			return late
		})
	}
	q.admitOverdueHandshakes(now, round)
	for k := range kinds {
		line := q.waiting[k]
		n := 0
		for ; n < len(line) && (q.left > 0 || n == 0); n++ { // one of each kind in any case, so that none stands still
			q.admit(k, line[n], round)
		}
		q.waiting[k] = slices.Delete(line, 0, n)
	}
	return true
}

// admitOverdueHandshakes lets handshakes go first once they have used half of their patience. A client that is
// connected can be told when to try again. One that is refused before its handshake waits longer before each new
// attempt, up to minutes. Each kind gets half of what is left of the round.
func (q *Queue) admitOverdueHandshakes(now time.Time, round *sync.WaitGroup) {
	for _, k := range []Kind{ConnectHTTPS, ConnectSIP} {
		line, reserved := q.waiting[k], q.left/2
		n := 0
		for ; n < len(line) && q.left > reserved && now.Sub(line[n].since) > line[n].patience/2; n++ {
			q.admit(k, line[n], round)
		}
		q.waiting[k] = slices.Delete(line, 0, n)
	}
}

func (q *Queue) admit(k Kind, w *waiter, round *sync.WaitGroup) {
	q.spend(k, w.cost)
	round.Add(1)
	w.turn <- round
}
