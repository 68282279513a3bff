package projections

import (
	"context"
	"slices"
	"sync"
	"time"

	"parley/log/event"
)

// Limits of a convoy, in events unless stated.
const (
	// mostLead is how far a reader may get ahead of another one. With a run of the search index on top, that many
	// events fit into the log's cache.
	mostLead = 2 * DefaultRun
	// A reader waits for one behind it only if it still has leastGain times their distance to read. Within nearEnd of
	// the end, where the cache has the events anyway, it does not wait.
	leastGain = 2
	nearEnd   = 4 * mostLead
	// farBehind is the lag from which on the first runners get the processors for themselves.
	farBehind = 20 * DefaultRun
	// stalledAfter is the time after which nobody waits any more for a reader that does not get on.
	stalledAfter = 10 * time.Second
)

// ShareReading makes runners of one log read it together while they catch up or are rebuilt, so that each entry is
// decoded and verified once for all of them.
//
// The runners in first never wait for the others to apply events. While the first ones are far behind, the others
// leave the processors to them, and then read the log a second time. One of the others that somebody waits for goes
// ahead alone.
func ShareReading(first, others []*Runner) {
	c := new(convoy)
	for _, r := range first {
		r.membership.Store(&membership{convoy: c, first: true})
	}
	for _, r := range others {
		r.membership.Store(&membership{convoy: c})
	}
}

// convoy keeps readers so close together that the log's cache of decoded entries still has what the foremost of them
// has decoded. The convoy holds no events itself, so that cache bounds the memory, and an erasure has nothing more to
// clear.
type convoy struct {
	mu      sync.Mutex // also guards the fields of the members
	members []*member  // the readers that are catching up
}

// membership is the convoy of a runner, and its rank there.
type membership struct {
	*convoy
	first bool
}

// member is one reader in a convoy: a runner or a rebuild. One goroutine calls its methods. A nil member reads alone.
type member struct {
	membership
	next, head event.Offset // the next event to read, and the last one
	readingTo  event.Offset // it is reading the events from next up to here; 0: it is not reading
	active     time.Time    // when it last got on

	// While it waits, proceed is called after each change in the convoy, and resume is closed once that returns true.
	proceed func(now time.Time) bool
	resume  chan struct{}
}

// join adds a reader that has read the log up to an offset.
func (s *membership) join(at, head event.Offset) *member {
	if s == nil {
		return nil
	}
	m := &member{membership: *s, next: at + 1, head: head, active: time.Now()}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.members = append(s.members, m)
	return m
}

// leave takes the reader out, so that nobody waits for it.
func (m *member) leave() {
	if m == nil {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.members = slices.DeleteFunc(m.members, func(other *member) bool { return other == m })
	m.resumeWaiting()
}

// awaitTurn returns when the reader, which has read up to an offset, may read on, or when ctx ends.
func (m *member) awaitTurn(ctx context.Context, at, head event.Offset) {
	if m == nil {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.next, m.head = at+1, head
	m.waitUntil(ctx, func(now time.Time) bool { return !m.anyOther(now, m.waitsFor) })
}

// waitsFor reports whether another reader must get on before this one reads on.
func (m *member) waitsFor(other *member) bool {
	switch {
	case m.first && !other.first:
		return false
	case !m.first && other.first && min(m.lag(), other.lag()) > farBehind:
		return true
	}
	return m.next > other.next+mostLead && m.lag() > max(leastGain*(m.next-other.next), nearEnd)
}

func (m *member) lag() event.Offset { return m.head + 1 - min(m.next, m.head+1) }

// readFunc is Source.Read.
type readFunc func(from event.Offset, maxEvents int) ([]event.Envelope, error)

// inTurn returns a read that first waits for others who are reading some of the same events, because both would decode
// them.
func (m *member) inTurn(ctx context.Context, read readFunc) readFunc {
	if m == nil {
		return read
	}
	return func(from event.Offset, maxEvents int) ([]event.Envelope, error) {
		to := from + event.Offset(maxEvents) - 1
		overlaps := func(other *member) bool { return other.readingTo >= from && other.next <= to }
		m.mu.Lock()
		m.next = from
		m.waitUntil(ctx, func(now time.Time) bool {
			if m.anyOther(now, overlaps) {
				return false
			}
			m.readingTo = to
			return true
		})
		m.mu.Unlock()

		run, err := read(from, maxEvents)

		m.mu.Lock()
		defer m.mu.Unlock()
		m.next, m.readingTo, m.active = from+event.Offset(len(run)), 0, time.Now()
		m.resumeWaiting()
		return run, err
	}
}

// anyOther reports whether a condition holds for another reader that has not stalled.
func (m *member) anyOther(now time.Time, condition func(*member) bool) bool {
	return slices.ContainsFunc(m.members, func(other *member) bool {
		stalled := other.proceed == nil && now.Sub(other.active) >= stalledAfter
		return other != m && !stalled && condition(other)
	})
}

// waitUntil returns when proceed has returned true, or when ctx ends. The caller holds the lock.
func (m *member) waitUntil(ctx context.Context, proceed func(now time.Time) bool) {
	resume := make(chan struct{})
	m.proceed, m.resume = proceed, resume
	for m.resumeWaiting(); m.proceed != nil && ctx.Err() == nil; m.resumeWaiting() {
		m.mu.Unlock()
		select {
		case <-resume:
		case <-ctx.Done():
		case <-time.After(stalledAfter):
		}
		m.mu.Lock()
	}
	m.proceed, m.active = nil, time.Now()
}

// resumeWaiting wakes the readers that may go on. The caller holds the lock.
func (c *convoy) resumeWaiting() {
	now := time.Now()
	for _, m := range c.members {
		if m.proceed != nil && m.proceed(now) {
			m.proceed, m.active = nil, now
			close(m.resume)
		}
	}
}

// awaitTurn keeps the runner in its convoy while it has more than a run to read.
func (r *Runner) awaitTurn(ctx context.Context) {
	at, head := r.Offset(), r.src.Head().Offset
	if head <= at+event.Offset(r.o.MaxRun) {
		r.leaveConvoy()
		return
	}
	if r.member == nil {
		r.member = r.membership.Load().join(at, head)
	}
	if r.member != nil && !r.member.first {
		unawaited, done := r.untilAwaited(ctx)
		defer done()
		ctx = unawaited
	}
	r.member.awaitTurn(ctx, at, head)
}

// leaveConvoy must be called before the runner stops reading for a while.
func (r *Runner) leaveConvoy() {
	r.member.leave()
	r.member = nil
}

// joinForRebuild adds a rebuild to the runner's convoy. The old rows serve meanwhile, so no rebuild is among the first.
func (r *Runner) joinForRebuild(at event.Offset) *member {
	s := r.membership.Load()
	if s == nil {
		return nil
	}
	return (&membership{convoy: s.convoy}).join(at, r.Offset())
}
