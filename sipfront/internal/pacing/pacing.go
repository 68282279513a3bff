// Package pacing slows down the SIP requests of a signed-in user instead of refusing them, because most clients do not
// repeat a refused request.
//
// Requests above the rate wait in a queue, and the connection is still read: answers, keep-alives and the requests of
// other users pass them. The caller decides what happens when the queue is full.
package pacing

import (
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"parley/sipfront/flow"
)

const (
	// A queue has at most the requests of this time, because a client gives a request up after 32 s (RFC 3261 section
	// 17.1.2.2), but room for capacity.minRequests.
	longestWait = 30 * time.Second

	maxNodeBytes = 128 << 20 // of all queues
	overhead     = 128       // bytes that a waiting request needs besides its text

	// The time between two looks at a queue. The longest one limits how long a closed flow keeps its memory.
	shortestStep = 10 * time.Millisecond
	longestStep  = 250 * time.Millisecond
)

// capacity says when a queue is full.
type capacity struct {
	minRequests, queueBytes int
	nodeBytes               int // of all queues
}

var (
	// A queue that can stop its reader leaves half of the budget to the others.
	ofConnection = capacity{minRequests: 64, queueBytes: 2 << 20, nodeBytes: maxNodeBytes / 2}
	ofDatagrams  = capacity{minRequests: 64, queueBytes: 2 << 20, nodeBytes: maxNodeBytes}
	// What a shared flow cannot keep is refused. So it takes a whole sign-in at any rate: 200 rooms and 80 contacts
	// need about 600 requests.
	ofSharedFlow = capacity{minRequests: 1000, queueBytes: 4 << 20, nodeBytes: maxNodeBytes}
)

// Budget is the memory of all queues of a node.
type Budget struct{ used atomic.Int64 }

func (b *Budget) take(bytes, limit int) bool {
	if b.used.Add(int64(bytes)) > int64(limit) {
		b.used.Add(-int64(bytes))
		return false
	}
	return true
}

// Sender is the device that has sent a request. Its methods are called as the reader of the flow.
type Sender interface {
	// Busy reports whether the requests of the device must wait, whatever the rate allows.
	Busy() bool
	// Resume handles a request that has waited.
	Resume(*flow.Message)
}

type request struct {
	sender  Sender
	message flow.Stored
}

func (r *request) size() int { return r.message.Size() + overhead }

// Queue paces the requests of one user on one flow. Except for Slowed, only the reader of the flow may use it.
type Queue struct {
	conn    *flow.Conn
	budget  *Budget
	limiter *rate.Limiter

	waiting   []request
	bytes     int
	scheduled bool // a timer will look at the queue
	slowed    atomic.Bool
}

// New returns a queue that lets burst requests pass at once, and then perSecond.
func New(conn *flow.Conn, budget *Budget, perSecond, burst float64) *Queue {
	return &Queue{conn: conn, budget: budget, limiter: rate.NewLimiter(rate.Limit(perSecond), max(1, int(burst)))}
}

// Charge counts a request against the rate. It is separate from Open, so that a request on a shared flow can count
// only after its sender is proven. A request that has passed the queue leaves no debt: timers spare a client whose
// requests wait, so it must not be able to make them wait for hours.
func (q *Queue) Charge() { q.limiter.Allow() }

// Slowed reports whether requests are waiting.
func (q *Queue) Slowed() bool { return q.slowed.Load() }

// Empty reports whether no request is waiting.
func (q *Queue) Empty() bool { return len(q.waiting) == 0 }

// Open reports whether a new request may be handled at once. busy is Sender.Busy.
func (q *Queue) Open(busy bool) bool { return q.Empty() && q.due(busy) }

func (q *Queue) due(busy bool) bool { return !busy && q.limiter.Tokens() >= 1 }

// Add keeps a copy of a request, and resumes it in its turn. It returns false if the queue is full.
func (q *Queue) Add(s Sender, m *flow.Message) bool { return q.add(s, m, ofDatagrams) }

// AddShared is Add for a connection of several users.
func (q *Queue) AddShared(s Sender, m *flow.Message) bool { return q.add(s, m, ofSharedFlow) }

// AddOrWait is Add for a connection of one client. While the queue is full it blocks, so that TCP slows the client
// down.
func (q *Queue) AddOrWait(s Sender, m *flow.Message) {
	for q.conn.Open() && !q.add(s, m, ofConnection) {
		q.conn.Pause(q.step())
		q.resume()
		if q.conn.Open() && q.Open(s.Busy()) { // other queues have the budget
			s.Resume(m)
			return
		}
	}
}

func (q *Queue) add(s Sender, m *flow.Message, c capacity) bool {
	most := max(c.minRequests, int(float64(q.limiter.Limit())*longestWait.Seconds()))
	size := len(m.Raw) + overhead
	if len(q.waiting) >= most || q.bytes+size > c.queueBytes || !q.budget.take(size, c.nodeBytes) {
		return false
	}
	q.waiting = append(q.waiting, request{s, m.Store()})
	q.bytes += size
	q.slowed.Store(true)
	q.schedule()
	return true
}

// step returns how long it takes until the rate allows a request.
func (q *Queue) step() time.Duration {
	seconds := min((1-q.limiter.Tokens())/float64(q.limiter.Limit()), longestStep.Seconds())
	return max(time.Duration(max(seconds, 0)*float64(time.Second)), shortestStep)
}

func (q *Queue) schedule() {
	if q.scheduled || q.Empty() {
		return
	}
	q.scheduled = true
	time.AfterFunc(q.step(), func() {
		q.conn.AsReader(func() {
			q.scheduled = false
			q.resume()
			q.schedule()
		})
	})
}

// resume handles the requests whose turn has come. It discards those of a closed flow.
func (q *Queue) resume() {
	for !q.Empty() {
		next, open := q.waiting[0], q.conn.Open()
		if open && !q.due(next.sender.Busy()) {
			return
		}
		q.waiting[0], q.waiting = request{}, q.waiting[1:]
		q.bytes -= next.size()
		q.budget.used.Add(-int64(next.size()))
		if open {
			next.sender.Resume(next.message.Scan())
		}
	}
	q.waiting = nil
	q.slowed.Store(false)
}
