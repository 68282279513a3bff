package recipients

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"parley/internal/base/panics"
	"parley/internal/past/logreplay"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat/holds"
)

// ErrTooCostly says that a query needs more events than Cache.FindQuickly may read.
var ErrTooCostly = errors.New("too many events must be read to find what the people received")

const (
	cachedAnswers = 16
	keepAnswers   = 30 * time.Minute // after their last use
	quickEvents   = 20_000           // the default of Cache.QuickEvents; a fraction of a second
	quickAtOnce   = 2
)

// Cache answers the queries of searches, which come again for each page and each change of the words. Callers must not
// change its answers. It is safe for concurrent use.
type Cache struct {
	// QuickEvents is the most events that FindQuickly reads. That also bounds its memory.
	QuickEvents int64

	now     func() event.Time
	running chan struct{} // has an element for each FindQuickly that reads the log
	mu      panics.Mutex
	answers []answer // the last one was used last

	unrecorded unrecordedParties // guarded by mu
}

type answer struct {
	key      string
	last     event.Offset
	used     event.Time
	received Received
}

// NewCache returns an empty Cache.
func NewCache(now func() event.Time) *Cache {
	return &Cache{QuickEvents: quickEvents, now: now, running: make(chan struct{}, quickAtOnce)}
}

// keyOf is the same for queries that differ only in Last.
func keyOf(q Query) string {
	return fmt.Sprintf("%x %d %q", holds.Fingerprint(q.People), q.First, slices.Sorted(slices.Values(q.Rooms)))
}

func (c *Cache) get(q Query) (answer, bool) {
	key, now := keyOf(q), c.now()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.answers = slices.DeleteFunc(c.answers, func(a answer) bool { return now-a.used > event.Time(keepAnswers) })
	i := slices.IndexFunc(c.answers, func(a answer) bool { return a.key == key })
	if i < 0 {
		return answer{}, false
	}
	found := c.answers[i]
	found.used = now
	c.answers = append(slices.Delete(c.answers, i, i+1), found)
	return found, true
}

func (c *Cache) put(q Query, received Received) {
	added := answer{keyOf(q), q.Last, c.now(), received}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.answers = append(slices.DeleteFunc(c.answers, func(a answer) bool { return a.key == added.key }), added)
	c.answers = slices.Delete(c.answers, 0, max(len(c.answers)-cachedAnswers, 0))
}

// Find is Finder.Find, unless an earlier answer still holds. It can need the memory of a whole state, so the caller
// must limit how many run at once. The query must have no ReadsUntil.
func (c *Cache) Find(ctx context.Context, f Finder, q Query) (Received, error) {
	if earlier, found := c.get(q); found {
		grows, err := f.MayGrow(ctx, q.People, earlier.last+1, q.Last)
		if err != nil || !grows {
			return earlier.received, err
		}
	}
	received, err := f.Find(ctx, q)
	if err == nil {
		c.put(q, received)
	}
	return received, err
}

// FindQuickly is Find with little time and memory, and returns ErrTooCostly if these are not enough.
func (c *Cache) FindQuickly(ctx context.Context, f Finder, q Query) (Received, error) {
	select {
	case c.running <- struct{}{}:
		defer func() { <-c.running }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	limited := &limitedLog{ctx: ctx, log: f.Log}
	limited.left.Store(c.QuickEvents)
	rights := f.Index.Find(1, q.Last, auditindex.All{auditindex.Kinds(logreplay.RightsKinds...)})
	if rights.Len() > uint64(c.QuickEvents) { // a replay would be in vain; an earlier answer may still hold
		limited.left.Store(min(c.QuickEvents, eventsToRevalidate))
	}
	return c.Find(ctx, Finder{Log: limited, Index: f.Index, maxReplayed: uint64(c.QuickEvents)}, q)
}

// eventsToRevalidate are enough for Finder.MayGrow, if the index is not far behind.
const eventsToRevalidate = 1000

// limitedLog fails when a number of events has been read, or its context has ended.
type limitedLog struct {
	ctx  context.Context
	log  auditindex.Source
	left atomic.Int64
}

// Read implements auditindex.Source.
func (l *limitedLog) Read(from event.Offset, maxEvents int) ([]event.Envelope, error) {
	if err := l.ctx.Err(); err != nil {
		return nil, err
	}
	events, err := l.log.Read(from, maxEvents)
	if l.left.Add(-int64(len(events))) < 0 {
		return nil, ErrTooCostly
	}
	return events, err
}
