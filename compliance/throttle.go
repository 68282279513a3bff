package compliance

import (
	"context"
	"slices"
	"time"

	"parley/internal/base/wait"
	"parley/log/event"
	"parley/projections/chat"
)

// Feeds yield by the rule of wait.Yielder, and share their part of the time. They also rest a little while the pool is
// in use but nobody waits. Otherwise three feeds that are due together would use all cores for some 10 ms every second,
// which delays posts.
const (
	usedRest = 2                      // a feed then rests this many times as long as it has worked
	busyFor  = 100 * time.Millisecond // how long a busy leader or a pool in use counts as such

	// An entry of the log has so many events only if commands wait on the leader. So all nodes know that it is busy.
	fullEntry = 64

	// A feed pauses only in the first of so many parts of an archive lag. The others are left for the delivery.
	partsOfArchiveLag = 4

	mostPeeked = 2 * DefaultMaxEvents / readEvents // reads; a feed can have much larger cuts
)

// Busy is implemented by a Pool that knows whether commands wait on this node.
type Busy interface {
	// Busy reports whether people wait, as when more commands are queued than fit into the next entry. It is called
	// often and must be fast.
	Busy() bool
}

// throttled is a log whose reader pauses to leave the CPU to others.
type throttled struct {
	Source
	busy    func() bool                             // nil: nobody has to wait
	head    func() (event.Index, event.Offset)      // of the log, as this node knows it; nil: the pool is not in use
	feeds   func() int                              // number of feeds that run at the same time
	limit   func(pause time.Duration) time.Duration // shortens a pause; may be nil
	advance func()                                  // notes that the reader does not hang; may be nil

	ctx   context.Context
	rule  wait.Yielder
	done  event.Offset // the feed has worked through the events up to here
	index event.Index  // of the head at the last rest
	at    event.Offset // of the head then
	until time.Time    // the leader counts as busy until then
	used  time.Time    // the pool counts as in use until then

	peeked map[event.Offset][]event.Envelope // by first event
}

// begin is called after the feed has waited.
func (m *throttled) begin(ctx context.Context) {
	m.ctx = ctx
	m.rule.Resume()
}

// rest pauses if it is time to.
func (m *throttled) rest() {
	if m.ctx == nil {
		return
	}
	rest := m.restForLoad() * max(m.feeds(), 1)
	pause := m.rule.Pause(uint64(m.done), uint64(m.at), rest)
	if pause > 0 && m.limit != nil {
		pause = m.limit(pause)
	}
	if pause > 0 && wait.Sleep(m.ctx, pause) == nil {
		m.rule.Resume()
	}
}

// restForLoad returns how many times as long as it has worked a single feed should rest.
func (m *throttled) restForLoad() int {
	now := time.Now()
	if m.busy != nil && m.busy() {
		m.until = now.Add(busyFor)
	}
	if m.head != nil {
		if index, at := m.head(); at != m.at {
			if m.at != 0 && uint64(at-m.at) >= fullEntry*uint64(index-m.index) {
				m.until = now.Add(busyFor)
			}
			m.index, m.at, m.used = index, at, now.Add(busyFor)
		}
	}
	switch {
	case now.Before(m.until):
		return wait.RestWhileBusy
	case now.Before(m.used):
		return usedRest
	}
	return 0
}

// Read implements Source.
func (m *throttled) Read(from event.Offset, most int) ([]event.Envelope, error) {
	m.done = from - 1
	m.rest()
	if m.advance != nil {
		m.advance()
	}
	if run := m.peeked[from]; len(run) > 0 {
		delete(m.peeked, from)
		return run[:min(len(run), most)], nil
	}
	return m.Source.Read(from, most)
}

// peek reads events ahead of their delivery, and keeps them for one Read. The log's cache has lost the events of a feed
// that is behind, so they would be decoded and verified twice.
func (m *throttled) peek(from event.Offset) ([]event.Envelope, error) {
	m.rest()
	run, err := m.Source.Read(from, readEvents)
	if err != nil {
		return nil, err
	}
	if m.peeked == nil {
		m.peeked = map[event.Offset][]event.Envelope{}
	}
	if len(m.peeked) < mostPeeked {
		m.peeked[from] = run
	}
	return run, nil
}

// dropPeeked must be called before the feed waits, because texts may be erased meanwhile.
func (m *throttled) dropPeeked() { m.peeked = nil }

// withinArchiveLag shortens a pause of a feed, so that it does not make a category block posts. The result is negative
// if the feed is too far behind for any pause.
func withinArchiveLag(s *chat.State, feed string, pause time.Duration) time.Duration {
	fd, _ := s.Feed(feed)
	if !fd.IsArchive() {
		return pause
	}
	var behind time.Duration
	if since := s.FeedWaits(&fd); since != 0 {
		behind = max(time.Since(since.UTC()), time.Duration(s.At()-since)) // the leader's clock may be ahead
	}
	for category := range s.Categories() {
		lag, required := time.Duration(category.Info.ArchiveLag), category.Info.ArchiveFeeds
		if lag != 0 && (len(required) == 0 || slices.Contains(required, feed)) {
			pause = min(pause, lag/partsOfArchiveLag-behind)
		}
	}
	return pause
}
