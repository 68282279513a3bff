package compliance

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"parley/internal/base/wait"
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
	Newest func() *chat.State
	// Sealer makes the Seal for the time in which this node owns the feed. It may be nil.
	Sealer func() Seal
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
	base    *chat.State  // at the last receipt, nil if this node is not the owner
	next    *chat.State  // a copy of the node's state, to become the base when the feed has reached it
	shared  event.Offset // of the last such copy
	spares  spareStates  // while another node owns the feed
	pending pending
	lastCut time.Time
	every   time.Duration
	most    int // events in a cut
	made    made
	tidied  bool  // temporary data of earlier processes is deleted
	gone    *gone // nil: not known yet
	seal    Seal  // nil: not made yet

	mu     sync.Mutex
	status Status
}

// made is the last adapter with its configuration.
type made struct {
	adapter  Adapter
	cut, now event.FeedInfo
}

// pending describes the events after the last receipt that were read.
type pending struct {
	seen   event.Offset // the last event that was read
	state  *chat.State  // at an earlier event; nil: only the base, because most events need no state
	events int          // that a target may want
	bytes  int
	oldest event.Time // the first of these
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

// The states of a feed on a node.
const (
	StateStandby    = "standby"     // another node owns it
	StateCatchingUp = "catching_up" // applying the log up to the last receipt
	StateWaiting    = "waiting"     // there is nothing to deliver yet
	StateDelivering = "delivering"
	StateFailing    = "failing" // the last attempt failed and will be repeated
	StatePaused     = "paused"  // by an administrator
)

// Status is the status of a feed, as one node sees it.
type Status struct {
	Feed      string
	Adapter   string
	State     string
	Owner     event.NodeID
	Epoch     uint64
	Offset    event.Offset // of the last receipt
	Backlog   uint64       // events after it, 0 if none of them needs a cut
	Oldest    event.Time   // of the oldest event to be delivered; 0: none, or this node does not own the feed
	Reason    string       // of a pause
	LastError string       // of the last attempt, empty after a success
	Failures  int          // attempts that failed since the last success
	Refused   string       // what the target has refused for good, and what to do; empty: nothing that is not released
}

// Status returns the status of the feed. Backlog and Oldest are right on all nodes. State, LastError and Failures are
// known only to the owner.
func (f *Feed) Status() Status {
	f.mu.Lock()
	s := f.status
	f.mu.Unlock()
	state := f.pool.State()
	fd, ok := state.Feed(f.cfg.Name)
	if ok {
		s.Owner, s.Epoch, s.Offset = fd.Owner, fd.Epoch, fd.Receipt
	}
	if fd.Configured() {
		s.Adapter = fd.Info.Adapter
	}
	if fd.Paused {
		s.State, s.Reason = StatePaused, fd.Reason
	}
	if fd.Refused > 0 {
		release := "resume " + fd.Name
		if state.Uses(event.Format03) {
			release = fmt.Sprintf("release %s --mails %d --reason WHY", fd.Name, fd.Refused)
		}
		s.Refused = fmt.Sprintf("the target has refused %d messages for good, so they are not in the archive, "+
			"and what they contain is not erased: `parley log dump --kind feed_receipt --from %d` names them, "+
			"`parley feed replay %s --refused --out DIR` writes them, "+
			"and `parley feed %s` says that they are archived or given up",
			fd.Refused, fd.RefusedAt, fd.Name, release)
	}
	if s.State == StateStandby || s.State == StatePaused {
		s.Backlog, s.Oldest = waiting(f.src.Source, s.Offset, state.Offset())
	}
	return s
}

// waiting returns what a feed has to deliver after a receipt: the number of events up to the head, and the time of the
// oldest that a target may want; both 0 if there is none. It does not know whether a lost node ended sessions, so such
// an event counts only with the next one.
func waiting(src Source, receipt, head event.Offset) (backlog uint64, oldest event.Time) {
	for next := receipt + 1; next <= head; {
		run, err := src.Read(next, int(min(readEvents, head-next+1)))
		if err != nil || len(run) == 0 {
			return uint64(head - receipt), 0
		}
		for _, e := range run {
			if !housekeeping(e) {
				return uint64(head - receipt), e.At
			}
		}
		next = run[len(run)-1].Offset + 1
	}
	return 0, 0
}

// Run delivers until ctx ends. It returns an error only for an invalid configuration. It retries everything else for
// ever, with pauses from Backoff up to 60 s. An event may be late, but is never skipped.
func (f *Feed) Run(ctx context.Context) error {
	if f.err != nil {
		return f.err
	}
	defer f.standby()
	backoff := time.Duration(0)
	for ctx.Err() == nil {
		err := f.round(ctx)
		switch {
		case err == nil:
			backoff = 0
			f.set(func(s *Status) {
				if s.Failures > 0 {
					f.cfg.Metrics.failing.WithLabelValues(f.cfg.Name).Set(0)
				}
				s.LastError, s.Failures = "", 0
			})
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
			f.failed(err, backoff)
			if f.rest(ctx, backoff) {
				backoff = 0
			}
		}
	}
	return nil
}

// stopped reports whether the feed is paused or removed.
func (f *Feed) stopped() bool {
	fd, _ := f.pool.State().Feed(f.cfg.Name)
	return fd.Paused || fd.Removed
}

// rest waits, but not longer than until somebody changes the feed, perhaps to fix the problem.
func (f *Feed) rest(ctx context.Context, d time.Duration) (changed bool) {
	before, _ := f.pool.State().Feed(f.cfg.Name)
	for end := time.Now().Add(d); ctx.Err() == nil && time.Now().Before(end); {
		_ = wait.Sleep(ctx, min(lookAgain, time.Until(end)))
		if now, _ := f.pool.State().Feed(f.cfg.Name); now.Revision != before.Revision || now.CutLast != before.CutLast {
			return true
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

// round does one step: claim the feed, wait, or deliver one cut.
func (f *Feed) round(ctx context.Context) error {
	f.src.begin(ctx)
	state := f.pool.State()
	fd, known := state.Feed(f.cfg.Name)
	f.pace(&fd)
	if fd.Paused { // not even tidy: in a restored pool, the archive and its temporary files are those of the original
		f.standby()
		f.spares = spareStates{}
		_ = wait.Sleep(ctx, lookAgain/4)
		return nil
	}
	f.tidy(state, &fd)
	if !fd.Configured() && f.cfg.Adapter == nil { // removed, or not known to this node yet
		f.standby()
		f.spares = spareStates{}
		_ = wait.Sleep(ctx, lookAgain/4)
		return nil
	}
	if !known || fd.Owner != f.pool.Node() {
		f.standby()
		if known && f.cfg.Newest != nil {
			f.spares.follow(fd.Receipt, state.Offset(), f.cfg.Newest)
		}
		owner, alive := state.Node(fd.Owner)
		if known && alive && owner.Alive || !f.pool.IsLeader() {
			_ = wait.Sleep(ctx, lookAgain/4)
			return nil
		}
		out, err := f.pool.Submit(ctx, &chat.ClaimFeed{Feed: f.cfg.Name})
		if err != nil {
			return err
		}
		f.log.Info("compliance: this node now owns the feed", keyEpoch, out.Result.Epoch)
		f.tidied = false // the last owner may be lost for good
		return f.settle(ctx, out.Offset)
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
			f.await(ctx, wait)
			return nil
		}
		first, last = fd.Receipt+1, f.pending.seen
	}
	return f.deliver(ctx, fd.Epoch, first, last)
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
func (f *Feed) tidy(state *chat.State, fd *chat.Feed) {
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
	if err := tidy(a, f.cfg.Name, nodes); err != nil {
		f.log.Warn("compliance: the temporary data of an earlier run cannot be deleted", keyError, err)
	}
}

// share replaces the base by a copy of the node's state now and then. The two then have most of their memory in common.
func (f *Feed) share(receipt event.Offset) {
	switch {
	case f.next != nil && f.next.Offset() <= receipt:
		f.base, f.next, f.pending = f.next, nil, pending{seen: receipt}
		f.base.Forget()
	case f.next == nil && f.cfg.Newest != nil && receipt > f.shared+chat.ShareAfter && f.pool.State().Offset() < receipt+chat.ShareAfter:
		f.next = f.cfg.Newest()
		f.shared = f.next.Offset()
	}
}

// rebase brings the base to the last receipt.
func (f *Feed) rebase(ctx context.Context, at event.Offset) error {
	if f.share(at); f.base != nil && f.base.Offset() == at {
		return nil
	}
	base := f.base
	f.base, f.pending = nil, pending{}
	if base == nil || base.Offset() > at {
		f.set(func(s *Status) { s.State = StateCatchingUp })
		base = f.spares.takeAtOrBefore(at)
		if base == nil && f.cfg.Base != nil {
			b, err := f.cfg.Base(ctx, at)
			if err != nil {
				return fmt.Errorf("cannot load the room state for feed %s: %w", f.cfg.Name, err)
			}
			if b != nil && b.Offset() <= at {
				base = b
			}
		}
		if base == nil {
			base = chat.NewStateToRead()
		}
	}
	base.Forget() // a feed never decides
	if err := fold(ctx, f.src, base, at); err != nil {
		return fmt.Errorf("cannot apply the log up to the last receipt of feed %s: %w", f.cfg.Name, err)
	}
	f.base = base
	f.pending = pending{seen: at}
	return nil
}

// look reads new events, up to the end of the log or until there are enough for a cut.
func (f *Feed) look(ctx context.Context) error {
	p := &f.pending
	for !f.full() {
		if err := ctx.Err(); err != nil {
			return err
		}
		run, err := f.src.Read(p.seen+1, readEvents)
		if err != nil {
			return fmt.Errorf("cannot read the log from event %d on: %w", p.seen+1, err)
		}
		if len(run) == 0 {
			return nil
		}
		for _, e := range run {
			skip, err := f.bookkeeping(ctx, e)
			if err != nil {
				return err
			}
			if p.seen = e.Offset; skip {
				continue
			}
			if p.events++; p.events == 1 {
				p.oldest = e.At
			}
			// An error means an unknown kind, which the adapter will report.
			n, _ := (&event.Draft{Meta: e.Meta, Event: e.Event}).Size()
			p.bytes += n
			if f.full() {
				break
			}
		}
	}
	return nil
}

func (f *Feed) full() bool {
	return f.pending.events >= f.most || f.pending.bytes >= maxCutBytes
}

// bookkeeping reports whether an event alone is no reason for a cut: the events of feeds themselves, which would cause
// each other for ever, and the start or loss of a node that ends no sessions.
func (f *Feed) bookkeeping(ctx context.Context, e event.Envelope) (bool, error) {
	switch e.Event.(type) {
	case *event.NodeStarted, *event.NodeLost: // rare, and only these need the state
		p := &f.pending
		if p.state == nil {
			p.state = f.base.Clone()
		}
		if err := fold(ctx, f.src, p.state, e.Offset-1); err != nil {
			return false, fmt.Errorf("cannot check event %d: %w", e.Offset, err)
		}
		return len(impliedParts(p.state, e, nil)) == 0, nil
	}
	return housekeeping(e), nil
}

// housekeeping is bookkeeping without the state. The start or loss of a node may have ended sessions.
func housekeeping(e event.Envelope) bool { return feeds.Housekeeping(e.Event) }

// due returns how long to wait before the next cut. It is never 0 while there is nothing to deliver.
func (f *Feed) due() time.Duration {
	switch {
	case f.full():
		return 0
	case f.pending.events == 0:
		return lookAgain
	}
	return time.Until(f.lastCut.Add(f.every))
}

// await waits for new events, but not longer than d. Ownership is checked again within a second.
func (f *Feed) await(ctx context.Context, d time.Duration) {
	if f.pending.events > 0 { // the cut is due in d, whatever comes before
		_ = wait.Sleep(ctx, min(d, lookAgain))
		return
	}
	ctx, cancel := context.WithTimeout(ctx, min(d, lookAgain))
	defer cancel()
	if err := f.src.WaitFor(ctx, f.pending.seen+1); err != nil {
		_ = wait.Sleep(ctx, d) // the time is over, or the log is closed: avoid a busy loop
	}
}

// deliver makes the cut, passes it to the adapter and commits the receipt. If a cut is open already, the pool returns
// that one.
func (f *Feed) deliver(ctx context.Context, epoch uint64, first, last event.Offset) error {
	out, err := f.pool.Submit(ctx, &chat.CutFeed{Feed: f.cfg.Name, Epoch: epoch, First: first, Last: last})
	if err != nil {
		return err
	}
	if f.lastCut = time.Now(); out.Result.Last != 0 {
		first, last = event.Offset(out.Result.First), event.Offset(out.Result.Last)
	}
	if f.base.Offset() != first-1 {
		return f.settle(ctx, out.Offset) // our state is behind the pool: try again
	}
	// The configuration of the cut is in the state once this node has the event of the cut.
	fd, _ := f.pool.State().Feed(f.cfg.Name)
	if fd.CutFirst != first || fd.CutLast != last {
		return f.settle(ctx, out.Offset)
	}
	adapter, err := f.adapter(&fd, &fd.CutInfo)
	if err != nil {
		return err
	}
	f.report(StateDelivering)
	if err := f.src.WaitFor(ctx, last); err != nil {
		return fmt.Errorf("stopped waiting for event %d: %w", last, err)
	}
	f.src.begin(ctx)
	src, err := redacted(ctx, f.src, &fd, first, &f.gone)
	if err != nil {
		return fmt.Errorf("cannot find the messages that were removed before the feed was set: %w", err)
	}
	cut, run, err := NewCut(f.cfg.Name, first, last, f.base, src, FilterOf(&fd.CutInfo))
	if err != nil {
		return err
	}
	cut.previous = fd.Last.Name
	open, done := f.whileOpen(ctx, first, last)
	r, err := deliverForms(open, adapter, cut.In(fd.CutFormat), run)
	done()
	if err != nil && errors.Is(context.Cause(open), errSmaller) {
		f.log.Info("compliance: the delivery was stopped, because an administrator has made it smaller; the smaller one follows", keyFirst, first, keyLast, last)
		return nil
	}
	if err != nil {
		return fmt.Errorf("cannot deliver events %d to %d with the adapter %s: %w", first, last, adapter.Name(), err)
	}
	if !cut.dir.ended {
		return fmt.Errorf("internal error: events %d to %d are not delivered, because the adapter %s did not read them all", first, last, adapter.Name())
	}
	f.src.rest() // for the time that it wrote at the end
	receipt := event.FeedReceipt{Feed: f.cfg.Name, Epoch: epoch, First: first, Last: last, Name: r.Name, Bytes: r.Bytes, Lock: r.Lock}
	if !r.Empty() {
		receipt.SHA256 = r.SHA256[:]
	}
	if x := r.Exceptions; x != nil {
		receipt.Limit, receipt.Refused = x.Limit, x.Refused
	}
	if out, err = f.pool.Submit(ctx, &chat.ReceiptFeed{Receipt: receipt}); err != nil {
		return fmt.Errorf("events %d to %d were delivered, but the log does not have the receipt yet: %w", first, last, err)
	}
	// The state at the end of the run is the next base.
	f.base, f.pending = cut.dir.state, pending{seen: last}
	for _, x := range receipt.Refused {
		f.cfg.Metrics.refused.WithLabelValues(f.cfg.Name).Inc()
		f.log.Error("compliance: the target has refused a file for good, so it is not in the archive", keyFile, x.Name, keyError, x.Reason, keyFirst, first, keyLast, last)
	}
	f.log.Debug("compliance: delivered", keyFirst, first, keyLast, last, keyFile, r.Name, keyBytes, r.Bytes, keyEvents, last-first+1)
	return f.settle(ctx, out.Offset)
}

// errSmaller ends a delivery whose cut an administrator has made smaller.
var errSmaller = errors.New("the delivery was made smaller")

// whileOpen returns a context that also ends when the cut is made smaller, because its target may never finish. The caller
// must call done.
func (f *Feed) whileOpen(ctx context.Context, first, last event.Offset) (open context.Context, done func()) {
	open, cancel := context.WithCancelCause(ctx)
	go func() {
		for open.Err() == nil {
			if fd, _ := f.pool.State().Feed(f.cfg.Name); fd.CutFirst == first && fd.CutLast < last {
				cancel(errSmaller)
			}
			_ = wait.Sleep(open, lookAgain)
		}
	}()
	return open, func() { cancel(context.Canceled) }
}

// deliverForms delivers a cut in the newest form. If an earlier version has written files of the cut and not come to the
// receipt, it completes them in the form that they have.
func deliverForms(ctx context.Context, adapter Adapter, cut Cut, run iter.Seq2[event.Envelope, error]) (Receipt, error) {
	r, err := adapter.Deliver(ctx, cut, run)
	for older, ok := cut.Older(); ok && errors.Is(err, ErrDiffers); older, ok = older.Older() {
		// A form that has nothing for the target cannot be that of the file that differs.
		if again, e := adapter.Deliver(ctx, older, run); !errors.Is(e, ErrDiffers) && (e != nil || !again.Empty()) {
			return again, e
		}
	}
	return r, err
}

// settle waits until this node's state has reached an offset, so that the next round sees the effect of this one.
func (f *Feed) settle(ctx context.Context, at event.Offset) error {
	deadline := time.Now().Add(settleTimeout)
	for f.pool.State().Offset() < at {
		if err := ctx.Err(); err != nil {
			return err
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("this node is behind: it has applied the log up to event %d, and needs event %d", f.pool.State().Offset(), at)
		}
		_ = wait.Sleep(ctx, 5*time.Millisecond)
	}
	return nil
}

// standby drops what only an owner needs.
func (f *Feed) standby() {
	f.base, f.next, f.pending, f.lastCut, f.gone, f.seal = nil, nil, pending{}, time.Time{}, nil, nil
	f.cfg.Metrics.offset.DeleteLabelValues(f.cfg.Name)
	f.cfg.Metrics.lag.DeleteLabelValues(f.cfg.Name)
	f.cfg.Metrics.oldest.DeleteLabelValues(f.cfg.Name)
	f.cfg.Metrics.failing.DeleteLabelValues(f.cfg.Name)
	f.set(func(s *Status) { *s = Status{Feed: s.Feed, Adapter: s.Adapter, State: StateStandby} })
}

func (f *Feed) failed(err error, retry time.Duration) {
	f.cfg.Metrics.errors.WithLabelValues(f.cfg.Name).Inc()
	f.cfg.Metrics.failing.WithLabelValues(f.cfg.Name).Set(1)
	level := slog.LevelWarn
	if errors.Is(err, ErrDiffers) || errors.Is(err, event.ErrCorrupt) {
		level = slog.LevelError
	}
	f.log.Log(context.Background(), level, "compliance: the feed cannot deliver, and tries again", keyError, err, keyRetry, retry)
	f.set(func(s *Status) { s.State, s.LastError, s.Failures = StateFailing, err.Error(), s.Failures+1 })
}

// report publishes the owner's status.
func (f *Feed) report(state string) {
	receipt, head := f.base.Offset(), f.pool.State().Offset()
	backlog := uint64(0)
	if f.pending.events > 0 && head > receipt {
		backlog = uint64(head - receipt)
	}
	f.cfg.Metrics.offset.WithLabelValues(f.cfg.Name).Set(float64(receipt))
	f.cfg.Metrics.lag.WithLabelValues(f.cfg.Name).Set(float64(backlog))
	f.cfg.Metrics.oldest.WithLabelValues(f.cfg.Name).Set(float64(f.pending.oldest) / 1e9)
	f.set(func(s *Status) { s.State, s.Backlog, s.Oldest = state, backlog, f.pending.oldest })
}

func (f *Feed) set(change func(*Status)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	change(&f.status)
}

// Metrics has the collectors of all feeds of a node, labelled with the feed's name.
type Metrics struct {
	offset, lag, oldest, failing *prometheus.GaugeVec
	errors, refused              *prometheus.CounterVec
}

// NewMetrics makes the collectors.
func NewMetrics() *Metrics {
	gauge := func(name, help string) *prometheus.GaugeVec {
		return prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "parley_compliance_" + name, Help: help}, []string{"feed"})
	}
	return &Metrics{
		offset:  gauge("offset", "Offset of the feed's last receipt. Only on the node that owns the feed."),
		lag:     gauge("lag_events", "Events after the last receipt, 0 if none of them needs to be delivered. Only on the node that owns the feed."),
		oldest:  gauge("oldest_waiting_timestamp_seconds", "Unix time of the oldest event to be delivered, 0 if there is none. Only on the node that owns the feed."),
		failing: gauge("failing", "1 if the last attempt failed. Only on the node that owns the feed."),
		errors: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "parley_compliance_errors_total",
			Help: "Attempts to claim, cut, deliver or commit that failed."}, []string{"feed"}),
		refused: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "parley_compliance_refused_total",
			Help: "Files that the target has refused for good, so that they are not in the archive."}, []string{"feed"}),
	}
}

// Collectors returns the collectors to register.
func (m *Metrics) Collectors() []prometheus.Collector {
	return []prometheus.Collector{m.offset, m.lag, m.oldest, m.failing, m.errors, m.refused}
}
