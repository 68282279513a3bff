package compliance

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"iter"
	"time"

	"parley/internal/base/panics"
	"parley/internal/base/wait"
	"parley/internal/storage/takeover"
	"parley/log/event"
	"parley/projections/chat"
)

// deliver makes the cut, passes it to the adapter and commits the receipt. If a cut is open already, the pool returns
// that one.
func (f *Feed) deliver(ctx context.Context, epoch uint64, first, last event.Offset) error {
	fence := &fence{pool: f.pool, confirmed: time.Now(),
		cut: chat.CutFeed{Feed: f.cfg.Name, Epoch: epoch, First: first, Last: last}}
	out, err := f.pool.Submit(ctx, new(fence.cut))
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
	state := f.pool.State()
	fd, _ := state.Feed(f.cfg.Name)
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
	cut.previous, cut.Timeline = fd.Last.Name, state.Timeline() // a new timeline drops the open cut
	cut.salted = fd.CutSalted
	cut.dir.shared = f.sharedState()
	if fd.Configured() {
		cut.current = &feedOwnership{feed: f, epoch: epoch}
	}
	open, done := f.whileOpen(takeover.WithFence(ctx, fence.check), epoch, first, last)
	defer done() // after a panic
	var r Receipt
	err = f.watchdog.Watch(open, func(ctx context.Context) (err error) {
		f.fenceFormerOwners(adapter, state, epoch)
		r, err = deliverForms(ctx, adapter, cut.In(fd.CutFormat), run)
		return err
	})
	done()
	if err != nil {
		f.fenced = 0 // the share may not have been mounted, so that there seemed to be nothing to delete
	}
	if cause := context.Cause(open); err != nil && errors.Is(cause, chat.ErrStaleEpoch) {
		return cause
	}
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
	if !r.Empty() && r.SHA256 != [sha256.Size]byte{} {
		receipt.SHA256 = r.SHA256[:]
	}
	if cut.salted && !r.Empty() {
		const unit = 1 << 10 // a salt in the list does not blur the size of the listed files
		receipt.Salted, receipt.ListedBytes = true, (r.Listed+unit-1)/unit*unit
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

// fenceFormerOwners deletes the temporary data of the other nodes, once in an epoch. A former owner that hangs in the
// last step of a delivery then has nothing left to make visible. If that fails, the next delivery tries again.
func (f *Feed) fenceFormerOwners(adapter Adapter, state *chat.State, epoch uint64) {
	if f.cfg.Takeover == nil || epoch == 1 || f.fenced == epoch {
		return
	}
	var others []event.NodeID
	for node := range state.Nodes() {
		if node.ID != f.pool.Node() {
			others = append(others, node.ID)
		}
	}
	if err := tidy(adapter, f.cfg.Name, others); err != nil {
		f.log.Warn("compliance: the temporary data of a former owner cannot be deleted", keyError, err)
		return
	}
	f.fenced = epoch
}

// confirmedFor is shorter than the time in which a pool can lose a node that runs.
const confirmedFor = time.Second

// fence asks the pool whether a slow delivery still has its epoch. The state of a node that is cut off does not tell.
type fence struct {
	pool Pool
	cut  chat.CutFeed

	mu        panics.Mutex
	confirmed time.Time
}

func (f *fence) check(ctx context.Context) error {
	f.mu.LockLong()
	defer f.mu.Unlock()
	asked := time.Now()
	if asked.Sub(f.confirmed) < confirmedFor {
		return nil
	}
	// The cut is open, so this writes no event. A feed that was paused meanwhile is a conflict, and finishes its cut.
	if _, err := f.pool.Submit(ctx, new(f.cut)); err != nil && !errors.Is(err, chat.ErrConflict) {
		return err
	}
	f.confirmed = asked
	return nil
}

// feedOwnership is the time in which this node delivers a feed.
type feedOwnership struct {
	feed  *Feed
	epoch uint64
}

// settings is Cut.CurrentSettings for a delivery in an epoch.
func (o *feedOwnership) settings() (*event.FeedInfo, error) {
	fd, _ := o.feed.pool.State().Feed(o.feed.cfg.Name)
	switch {
	case fd.Epoch != o.epoch:
		return &fd.Info, chat.Refuse(chat.CodeStaleEpoch, "node %s has taken over the feed", fd.Owner)
	case fd.Paused:
		return &fd.Info, errors.New("the feed was paused")
	}
	return &fd.Info, nil
}

// errSmaller ends a delivery whose cut an administrator has made smaller.
var errSmaller = errors.New("the delivery was made smaller")

// whileOpen returns a context that also ends when the cut is made smaller, because its target may never finish, and
// when the feed has another owner. The caller must call done.
func (f *Feed) whileOpen(
	ctx context.Context, epoch uint64, first, last event.Offset,
) (open context.Context, done func()) {
	open, cancel := context.WithCancelCause(ctx)
	go func() {
		for open.Err() == nil {
			switch fd, _ := f.pool.State().Feed(f.cfg.Name); {
			case fd.Epoch > epoch:
				cancel(chat.Refuse(chat.CodeStaleEpoch, "node %s has taken over the feed", fd.Owner))
			case fd.CutFirst == first && fd.CutLast < last:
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
