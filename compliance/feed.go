package compliance

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"parley/internal/base/panics"
	"parley/internal/base/wait"
	"parley/internal/storage/takeover"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/feeds"
)

// Attribute keys.
const (
	keyFeed   = "feed"
	keyEpoch  = "epoch"
	keyFirst  = "first"
	keyLast   = "last"
	keyError  = "error"
	keyFile   = "file"
	keyRetry  = "retry_in"
	keyBytes  = "bytes"
	keyEvents = "events"
)

// Pool is the node, as feeds use it.
type Pool interface {
	// Submit decides a trusted command of this node, and returns after the commit. Its errors are *chat.Refusal.
	Submit(ctx context.Context, c chat.Command) (chat.Outcome, error)
	// State returns the newest state of this node.
	State() *chat.State
	IsLeader() bool
	Node() event.NodeID
}

// Limits and defaults of a feed.
const (
	DefaultEvery     = 15 * time.Minute // Microsoft's RunInterval
	DefaultMaxEvents = 10000
	maxCutBytes      = 64 << 20 // bytes of events with their bodies in one cut, because an adapter may keep it in memory
	defaultBackoff   = time.Second
	eventDriven      = time.Second // between two cuts of a feed that delivers as events come
	lookAgain        = time.Second // maximum time between checks of ownership and of the log
	maxBackoff       = time.Minute
	settleTimeout    = 30 * time.Second
)

// FeedConfig configures a feed. It must be the same on all nodes of the pool, because the output depends on it. For a
// feed that is configured in the log (event.FeedSet), Adapter, Every and MaxEvents are ignored.
type FeedConfig struct {
	Name      string        // part of file names; see chat.CheckFeedName
	Adapter   Adapter       // of this node; nil: the feed is configured in the log
	Make      Maker         // makes adapters for feeds that are configured in the log; nil: not supported
	Every     time.Duration // between two cuts; 0 means DefaultEvery
	MaxEvents int           // in one cut, without the events of feeds themselves; 0 means DefaultMaxEvents
	Backoff   time.Duration // after the first failure; it doubles up to a minute; 0 means 1 s
	Metrics   *Metrics      // may be nil
	// Base returns a state at or before an offset, if there is one, which the feed then owns. Without it a new owner
	// applies the log from its first event.
	Base func(ctx context.Context, at event.Offset) (*chat.State, error)
	// Newest returns a copy of the node's state, which the feed then owns. Without it the feed keeps a whole state of its own in memory.
	// It returns nil while the node cannot vouch for its state.
	Newest func() *chat.State
	// Objection returns why this node must deliver nothing now. It may be nil.
	Objection func() error
	// Sealer makes the Seal for the time in which this node owns the feed. It may be nil.
	Sealer func() Seal
	// Takeover lets the feed move to a node that reaches its destination. Without it the feed leaves only a lost owner,
	// and goes to the leader.
	Takeover takeover.Node
}

// Seal adds to an archive what can be made only after the last receipt of a feed, such as a proof of it. The owner calls it again and
// again, and begins no cut while it fails. state is that at the end of the last delivery, and is valid during the call.
type Seal func(ctx context.Context, fd *chat.Feed, state *chat.State) error

// Maker makes the adapter for a cut. cut is the configuration of the feed at the time of the cut, and now the present
// one.
type Maker func(cut, now *event.FeedInfo) (Adapter, error)

// Feed delivers the log to one archive through an Adapter. It runs on all nodes: one of them owns the feed and
// delivers, and the others wait to take over.
type Feed struct {
	cfg  FeedConfig
	pool Pool
	src  *throttled
	log  *slog.Logger
	err  error // an invalid configuration

	// Only Run's goroutine uses these.
	base    *chat.State // at the last receipt, nil if this node is not the owner
	next    *chat.State // a copy of the node's state, with which a delivery continues when it has reached it
	spares  spareStates // while another node owns the feed
	pending pending
	lastCut time.Time
	every   time.Duration
	most    int // events in a cut
	made    made
	tidied  bool   // temporary data of earlier processes is deleted
	fenced  uint64 // the epoch in which the temporary data of former owners was deleted
	gone    *gone  // nil: not known yet
	seal    Seal   // nil: not made yet

	// Run's goroutine shares these with that of the handover.
	watchdog takeover.Watchdog
	claimed  atomic.Bool // since the last round
	retry    atomic.Bool // the destination answers again, so the pause after a failure may end
	leaving  atomic.Bool // the owner is drained and has a successor, so it begins no cut

	mu           panics.Mutex
	status       Status
	failingSince time.Time // the start of the first attempt that has failed since the last success
	stranded     string    // why no node delivers, as the handover says
}

// made is the last adapter with its configuration.
type made struct {
	adapter  Adapter
	cut, now event.FeedInfo
}

// NewFeed returns a feed. Run starts it.
func NewFeed(cfg FeedConfig, pool Pool, src Source, logger *slog.Logger) *Feed {
	if cfg.Every == 0 {
		cfg.Every = DefaultEvery
	}
	if cfg.MaxEvents == 0 {
		cfg.MaxEvents = DefaultMaxEvents
	}
	if cfg.Backoff == 0 {
		cfg.Backoff = defaultBackoff
	}
	if cfg.Metrics == nil {
		cfg.Metrics = NewMetrics()
	}
	if logger == nil {
		logger = slog.New(slog.DiscardHandler)
	}
	source := &throttled{Source: src, head: func() (event.Index, event.Offset) { s := pool.State(); return s.Index(), s.Offset() }, feeds: func() int { return 1 }}
	f := &Feed{cfg: cfg, pool: pool, src: source, log: logger.With(keyFeed, cfg.Name)}
	source.advance = f.watchdog.Advance
	source.limit = func(pause time.Duration) time.Duration { return withinArchiveLag(pool.State(), cfg.Name, pause) }
	if b, ok := pool.(Busy); ok {
		f.src.busy = b.Busy
	}
	f.status = Status{Feed: cfg.Name, State: StateStandby}
	invalid := chat.CheckFeedName(cfg.Name)
	switch {
	case invalid != nil:
		f.err = invalid
	case cfg.Adapter == nil && cfg.Make == nil:
		f.err = fmt.Errorf("feed %s has no adapter", cfg.Name)
	case cfg.Every < 0 || cfg.MaxEvents < 0 || cfg.Backoff < 0:
		f.err = fmt.Errorf("feed %s: the interval, the number of events and the pause after a failure must not be negative", cfg.Name)
	case cfg.Adapter != nil:
		f.status.Adapter = cfg.Adapter.Name()
	}
	return f
}

// Run delivers until ctx ends. It returns an error only for an invalid configuration. It retries everything else for
// ever, with pauses from Backoff up to 60 s. An event may be late, but is never skipped.
func (f *Feed) Run(ctx context.Context) error {
	if f.err != nil {
		return f.err
	}
	defer f.standby()
	if f.cfg.Takeover != nil {
		var handover panics.WaitGroup
		defer handover.Wait()
		running, stop := context.WithCancel(ctx)
		defer stop()
		handover.Go(func() { f.runHandover(running) })
	}
	backoff := time.Duration(0)
	for ctx.Err() == nil {
		began := time.Now()
		err := f.containedRound(ctx)
		switch {
		case err == nil:
			backoff = 0
			f.set(func(s *Status) {
				if s.Failures > 0 {
					f.cfg.Metrics.failing.WithLabelValues(f.cfg.Name).Set(0)
				}
				s.LastError, s.Err, s.Failures = "", nil, 0
			})
		case errors.Is(err, takeover.ErrReleased):
			_ = wait.Sleep(ctx, lookAgain/4) // until the successor has claimed the feed
		case ctx.Err() != nil:
		case f.stopped():
			// Paused or removed meanwhile: this is no failure.
		case errors.Is(err, chat.ErrStaleEpoch):
			// Another node owns the feed now. Our state will show it in a moment.
			f.log.Info("compliance: another node has taken over the feed")
			f.standby()
			_ = wait.Sleep(ctx, f.cfg.Backoff)
		default:
			backoff = min(max(2*backoff, f.cfg.Backoff), maxBackoff)
			f.failed(err, began, backoff)
			if f.rest(ctx, backoff) {
				backoff = 0
			}
		}
	}
	return nil
}

// awaitChange pauses work that depends only on the room state, until the log has an event after seen. A rebuilt state
// can differ without an event, so the pause has a limit.
func awaitChange(ctx context.Context, src Source, seen event.Offset) {
	awaitChangeWithin(ctx, src, seen, 30*lookAgain)
}

func awaitChangeWithin(ctx context.Context, src Source, seen event.Offset, limit time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	if wait.Sleep(ctx, lookAgain/4) == nil {
		_ = src.WaitFor(ctx, seen+1) // after an error the caller looks again too
	}
}

// stopped reports whether the feed is paused or removed.
func (f *Feed) stopped() bool {
	fd, _ := f.pool.State().Feed(f.cfg.Name)
	return fd.Paused || fd.Removed
}

// rest waits, but not longer than until the feed changes or moves, or its destination answers again.
func (f *Feed) rest(ctx context.Context, d time.Duration) (changed bool) {
	before, _ := f.pool.State().Feed(f.cfg.Name)
	for end := time.Now().Add(d); ctx.Err() == nil && time.Now().Before(end); {
		_ = wait.Sleep(ctx, min(lookAgain, time.Until(end)))
		now, _ := f.pool.State().Feed(f.cfg.Name)
		if now.Revision != before.Revision || now.CutLast != before.CutLast || now.Epoch != before.Epoch {
			return true
		}
		if f.retry.Swap(false) {
			return false
		}
	}
	return false
}

// adapter returns the adapter for a cut.
func (f *Feed) adapter(fd *chat.Feed, cut *event.FeedInfo) (Adapter, error) {
	switch {
	case !fd.Configured() && f.cfg.Adapter != nil:
		return f.cfg.Adapter, nil
	case f.cfg.Make == nil || !fd.Configured():
		return nil, fmt.Errorf("feed %s has no adapter on this node", f.cfg.Name)
	case f.made.adapter != nil && feeds.Equal(&f.made.cut, cut) && feeds.Equal(&f.made.now, &fd.Info):
		return f.made.adapter, nil
	}
	a, err := f.cfg.Make(cut, &fd.Info)
	if err != nil {
		return nil, fmt.Errorf("cannot use the adapter %s: %w", cut.Adapter, err)
	}
	f.made = made{a, *cut, fd.Info}
	return a, nil
}

// pace sets the interval and size of cuts.
func (f *Feed) pace(fd *chat.Feed) {
	f.every, f.most = f.cfg.Every, f.cfg.MaxEvents
	if fd.Configured() {
		f.every, f.most = max(time.Duration(fd.Info.Every), eventDriven), DefaultMaxEvents
		if fd.Info.MaxEvents > 0 {
			f.most = int(fd.Info.MaxEvents)
		}
	}
}

// containedRound turns a panic into an error. The log has no receipt for the open cut, so nothing is skipped. The next
// round begins as on a new owner, because the adapter and the states of the feed may be half changed.
func (f *Feed) containedRound(ctx context.Context) error {
	place := panics.Place{Kind: panics.Feed, Name: f.cfg.Name}
	err := panics.From(ctx).Contain(place, func() error { return f.round(ctx) })
	if errors.As(err, new(*panics.Panic)) {
		f.forgetProgress()
		f.made, f.spares = made{}, spareStates{}
	}
	return err
}

// round does one step: claim the feed, wait, or deliver one cut.
func (f *Feed) round(ctx context.Context) error {
	f.src.begin(ctx)
	defer f.src.dropPeeked()
	state := f.pool.State()
	fd, known := state.Feed(f.cfg.Name)
	f.pace(&fd)
	if fd.Paused { // not even tidy: in a restored pool, the archive and its temporary files are those of the original
		f.standby()
		f.spares = spareStates{}
		awaitChange(ctx, f.src.Source, state.Offset())
		return nil
	}
	f.tidy(ctx, state, &fd)
	if !fd.Configured() && f.cfg.Adapter == nil { // removed, or not known to this node yet
		f.standby()
		f.spares = spareStates{}
		awaitChange(ctx, f.src.Source, state.Offset())
		return nil
	}
	if !known || fd.Owner != f.pool.Node() {
		f.standby()
		if known && f.cfg.Newest != nil {
			f.spares.follow(fd.Receipt, state.Offset(), f.cfg.Newest)
		}
		owner, alive := state.Node(fd.Owner)
		if known && alive && owner.Alive || fd.Owner != "" && f.cfg.Takeover != nil {
			awaitChange(ctx, f.src.Source, state.Offset())
			return nil
		}
		if !f.pool.IsLeader() || f.choosesFirstOwner(state, &fd) {
			_ = wait.Sleep(ctx, lookAgain/4)
			return nil
		}
		return f.claimFeed(ctx)
	}
	if f.watchdog.Released() || fd.CutLast == 0 && f.leaving.Load() {
		return takeover.ErrReleased
	}
	if f.cfg.Objection != nil {
		if err := f.cfg.Objection(); err != nil {
			return err
		}
	}
	if err := f.rebase(ctx, fd.Receipt); err != nil {
		return err
	}
	first, last := fd.CutFirst, fd.CutLast
	if last == 0 {
		if err := f.sealLast(ctx, &fd); err != nil {
			return err
		}
		if err := f.look(ctx); err != nil {
			return err
		}
		f.report(StateWaiting)
		if wait := f.due(); wait > 0 {
			f.src.dropPeeked()
			f.src.rule.CaughtUp()
			f.await(ctx, wait)
			return nil
		}
		first, last = fd.Receipt+1, f.pending.seen
	}
	return f.deliver(ctx, fd.Epoch, first, last)
}

// choosesFirstOwner reports whether the handover finds the owner of a new feed. It does so for a directory, because a
// node without the share would deliver to its own disk.
func (f *Feed) choosesFirstOwner(state *chat.State, fd *chat.Feed) bool {
	isNew := fd.Owner == "" && !fd.Paused && !fd.Removed
	if !isNew || f.cfg.Takeover == nil || f.cfg.Takeover.Server(f.cfg.Name) != 0 {
		return false
	}
	for node := range state.Nodes() {
		if node.Alive && node.ID != f.pool.Node() {
			return true
		}
	}
	return false
}

// claimFeed makes this node the owner.
func (f *Feed) claimFeed(ctx context.Context) error {
	out, err := f.pool.Submit(ctx, &chat.ClaimFeed{Feed: f.cfg.Name})
	if err != nil {
		return err
	}
	f.log.Info("compliance: this node now owns the feed", keyEpoch, out.Result.Epoch)
	f.claimed.Store(true)
	return f.settle(ctx, out.Offset)
}

func (f *Feed) sealLast(ctx context.Context, fd *chat.Feed) error {
	if f.cfg.Sealer == nil {
		return nil
	}
	if f.seal == nil {
		f.seal = f.cfg.Sealer()
	}
	return f.seal(ctx, fd, f.base)
}

// tidy deletes, once, the temporary data that an earlier process of this node left, and lost nodes.
func (f *Feed) tidy(ctx context.Context, state *chat.State, fd *chat.Feed) {
	if f.claimed.Swap(false) {
		f.tidied = false // the last owner may be lost for good
	}
	if f.tidied || !fd.Configured() && f.cfg.Adapter == nil {
		return
	}
	a, err := f.adapter(fd, &fd.Info)
	if err != nil {
		return // the error is reported when there is something to deliver
	}
	f.tidied = true
	nodes := []event.NodeID{f.pool.Node()}
	for nd := range state.Nodes() {
		if !nd.Alive && nd.ID != f.pool.Node() {
			nodes = append(nodes, nd.ID)
		}
	}
	if err := f.watchdog.Watch(ctx, func(context.Context) error { return tidy(a, f.cfg.Name, nodes) }); err != nil {
		f.log.Warn("compliance: the temporary data of an earlier run cannot be deleted", keyError, err)
	}
}
