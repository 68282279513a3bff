package compliance

import (
	"context"
	"fmt"
	"slices"
	"time"

	"parley/internal/base/wait"
	"parley/internal/past/logreplay"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/feeds"
)

// pending describes the events after the last receipt that were read.
type pending struct {
	seen   event.Offset // the last event that was read
	state  *chat.State  // at an earlier event; nil: only the base, because most events need no state
	events int          // that a target may want
	bytes  int
	oldest event.Time // the first of these
}

// shareWithin is how many events a feed may be behind and still keep a copy of the node's state for later. The copy
// keeps the rows in memory that change until then.
const shareWithin = 4 * chat.ShareAfter

// sharedState returns a copy of the node's state after the base, or nil. The delivery that reaches the copy continues
// with it, so the feed has rows of its own only for the events since.
func (f *Feed) sharedState() *chat.State {
	if f.next == nil && f.cfg.Newest != nil && f.pool.State().Offset() < f.base.Offset()+shareWithin {
		f.next = f.cfg.Newest()
		if f.next != nil {
			f.next.Forget()
		}
	}
	return f.next
}

// rebase brings the base to the last receipt.
func (f *Feed) rebase(ctx context.Context, at event.Offset) error {
	if f.next != nil && f.next.Offset() <= at {
		f.next = nil
	}
	if f.base != nil && f.base.Offset() == at {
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
	if err := FoldTo(ctx, f.src, base, at); err != nil {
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
		run, err := f.src.peek(p.seen + 1)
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
		if err := FoldTo(ctx, f.src, p.state, e.Offset-1); err != nil {
			return false, fmt.Errorf("cannot check event %d: %w", e.Offset, err)
		}
		return len(slices.Collect(logreplay.EndedWithNode(p.state, &e))) == 0, nil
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
