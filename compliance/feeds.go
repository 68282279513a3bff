package compliance

import (
	"context"
	"iter"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"parley/internal/base/panics"
	"parley/internal/base/wait"
	"parley/internal/past/logreplay"
	"parley/internal/storage/takeover"
	"parley/log/event"
	"parley/projections/chat"
)

// Feeds runs the feeds of a pool on one node: those of the node's configuration file and those configured in the log.
// It follows the log, so a new feed starts and a removed one ends within a moment.
type Feeds struct {
	cfg    FeedsConfig
	pool   Pool
	src    Source
	logger *slog.Logger

	refusals refusals

	count   atomic.Int32 // of running
	mu      panics.Mutex
	running map[string]*Feed
	stop    map[string]context.CancelFunc
	done    map[string]chan struct{} // of started feeds; closed when the feed no longer uses its target
}

// FeedsConfig describes the feeds of a node.
type FeedsConfig struct {
	Static  []FeedConfig // from the configuration file
	Make    Maker        // for feeds that are configured in the log
	Metrics *Metrics     // may be nil
	Base    func(ctx context.Context, at event.Offset) (*chat.State, error)
	Newest  func() *chat.State
	Sealer  func() Seal

	Objection func() error  // as in FeedConfig
	Takeover  takeover.Node // as in FeedConfig
}

// NewFeeds returns the feeds. Run starts them.
func NewFeeds(cfg FeedsConfig, pool Pool, src Source, logger *slog.Logger) *Feeds {
	if cfg.Metrics == nil {
		cfg.Metrics = NewMetrics()
	}
	f := &Feeds{cfg: cfg, pool: pool, src: src, logger: logger, running: map[string]*Feed{}, stop: map[string]context.CancelFunc{},
		done: map[string]chan struct{}{}}
	for _, c := range cfg.Static {
		f.running[c.Name] = f.feed(c)
	}
	f.count.Store(int32(len(f.running)))
	return f
}

func (f *Feeds) feed(c FeedConfig) *Feed {
	c.Make, c.Metrics, c.Base, c.Newest, c.Sealer = f.cfg.Make, f.cfg.Metrics, f.cfg.Base, f.cfg.Newest, f.cfg.Sealer
	c.Objection, c.Takeover = f.cfg.Objection, f.cfg.Takeover
	feed := NewFeed(c, f.pool, f.src, f.logger)
	feed.src.feeds = func() int { return int(f.count.Load()) }
	return feed
}

// Run runs the feeds until ctx ends. It returns an error only for an invalid feed of the configuration file.
func (f *Feeds) Run(ctx context.Context) error {
	f.forgetStarted()
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	for _, c := range f.cfg.Static {
		feed := f.running[c.Name]
		if feed.err != nil {
			return feed.err
		}
		wg.Go(func() { feed.runUnlessHung(ctx, make(chan struct{})) })
	}
	for ctx.Err() == nil {
		seen := f.pool.State().Offset()
		complete := f.follow(ctx, &wg)
		if complete {
			awaitChange(ctx, f.src, seen)
		} else {
			_ = wait.Sleep(ctx, lookAgain/4) // the loop checks ctx
		}
	}
	return nil
}

// forgetStarted lets follow start the feeds again that an earlier Run has ended.
func (f *Feeds) forgetStarted() {
	f.mu.Lock()
	defer f.mu.Unlock()
	for name := range f.stop {
		delete(f.running, name)
		delete(f.stop, name)
	}
}

// follow starts new feeds of the log and ends removed ones. It reports whether no feed waits for its predecessor.
func (f *Feeds) follow(ctx context.Context, wg *sync.WaitGroup) (complete bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	complete = true
	gone := maps.Clone(f.stop)
	for fd := range f.pool.State().Feeds() {
		if !fd.Configured() {
			continue
		}
		delete(gone, fd.Name)
		if f.running[fd.Name] != nil {
			continue
		}
		if !f.ended(fd.Name) {
			complete = false
			continue
		}
		feed := f.feed(FeedConfig{Name: fd.Name})
		if feed.err != nil {
			f.logger.Error("compliance: the feed cannot run on this node", keyFeed, fd.Name, keyError, feed.err)
			continue
		}
		one, stop := context.WithCancel(ctx)
		done := make(chan struct{})
		f.running[fd.Name], f.stop[fd.Name], f.done[fd.Name] = feed, stop, done
		wg.Go(func() { feed.runUnlessHung(one, done) })
	}
	for name, stop := range gone {
		stop() // the delivery in progress ends without a receipt, and continues if the feed is set again
		delete(f.stop, name)
		delete(f.running, name)
	}
	f.count.Store(int32(len(f.running)))
	return complete
}

// runUnlessHung is Run for a valid feed, and closes done after it. Once ctx has ended, it does not wait for a call that
// hangs in the destination: that must not keep the node from stopping.
func (f *Feed) runUnlessHung(ctx context.Context, done chan struct{}) {
	var relay panics.Relay
	go func() {
		defer close(done)
		relay.Run(func() { _ = f.Run(ctx) }) // only an invalid feed returns an error
	}()
	select {
	case <-done:
	case <-ctx.Done():
	}
	for {
		select {
		case <-done:
			relay.Resume()
			return
		case <-time.After(lookAgain):
			if silence, _ := f.watchdog.Silence(); silence >= silentFor {
				return
			}
		}
	}
}

// ended reports whether an earlier feed with this name has ended. A removed one may hang in a write, and both would use
// the same temporary names.
func (f *Feeds) ended(name string) bool {
	done := f.done[name]
	if done == nil {
		return true
	}
	select {
	case <-done:
		delete(f.done, name)
		return true
	default:
		return false
	}
}

// List returns the status of all feeds, by name.
func (f *Feeds) List() []Status {
	f.mu.Lock()
	all := maps.Clone(f.running)
	f.mu.Unlock()
	var out []Status
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if fd, _ := f.pool.State().Feed(name); fd.Removed {
			continue // it is about to end
		}
		out = append(out, all[name].Status())
	}
	return out
}

// Slowest returns the offset up to which all archive feeds have delivered everything, at most head. Paused feeds and
// feeds that have not started count, because what they have not delivered must not be erased. It stops before
// refused mail; nodes use Receipted and Withheld instead, which hold up only that mail.
func (f *Feeds) Slowest(head event.Offset) event.Offset {
	s := f.pool.State()
	head = min(head, s.Offset()) // a feed may have been set after it
	for _, o := range f.positions(s) {
		head = min(head, o)
	}
	return head
}

// Behind returns the feeds for which the erasure of a removal waits, by name.
func (f *Feeds) Behind(removal event.Offset) (names []string) {
	for name, o := range f.positions(f.pool.State()) {
		if o < removal {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// positions yields each archive feed with the offset up to which it has delivered everything.
func (f *Feeds) positions(s *chat.State) iter.Seq2[string, event.Offset] {
	return func(yield func(string, event.Offset) bool) {
		for _, c := range f.cfg.Static {
			if fd, _ := s.Feed(c.Name); !yield(c.Name, fd.Receipt) {
				return
			}
		}
		for fd := range s.Feeds() {
			if fd.Configured() && fd.IsArchive() && !yield(fd.Name, deliveredUpTo(f.src, &fd)) {
				return
			}
		}
	}
}

// Erasable returns the offset up to which a feed does not need the texts that removals name: it has delivered these removals, or was
// set after them.
func Erasable(src Source, fd *chat.Feed) event.Offset { return max(deliveredUpTo(src, fd), fd.Since) }

// deliveredUpTo returns the offset before the first delivery of which the target has refused something that is not released. A
// replay needs all texts of a delivery.
func deliveredUpTo(src Source, fd *chat.Feed) event.Offset {
	if fd.Refused == 0 {
		return fd.Receipt
	}
	for e, err := range logreplay.Events(context.Background(), src, fd.RefusedAt, fd.RefusedAt) {
		if r, ok := e.Event.(*event.FeedReceipt); ok && err == nil {
			return r.First - 1
		}
	}
	return 0
}

// Static reports whether a feed is in the node's configuration file.
func (f *Feeds) Static(name string) bool {
	return slices.ContainsFunc(f.cfg.Static, func(c FeedConfig) bool { return c.Name == name })
}

// Silenced yields the categories in which posts are blocked, at least in some rooms, because an archive is behind, with
// the reason.
func Silenced(s *chat.State, now event.Time) iter.Seq2[chat.Category, string] {
	return func(yield func(chat.Category, string) bool) {
		for c := range s.Categories() {
			if why := s.Silence(c.ID, now); why != "" && !yield(c, why) {
				return
			}
		}
	}
}

// SilencedMetric counts the categories of Silenced.
func SilencedMetric(state func() *chat.State) prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "parley_compliance_silenced_categories",
		Help: "Categories in which posts are blocked, at least in some rooms, because an archive is behind."}, func() float64 {
		n := 0
		for range Silenced(state(), event.Time(time.Now().UnixNano())) {
			n++
		}
		return float64(n)
	})
}
