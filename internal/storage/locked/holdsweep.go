package locked

import (
	"context"
	"errors"
	"time"

	"parley/log/event"
)

// While its lock lasts, an object that has lost its legal hold is still safe, and can wait for its turn in checkHolds.
// Afterwards only the hold protects it. So the leader reads back all those holds in one sweep, several times a day.

const (
	sweepEvery   = 6 * time.Hour  // requests are billed
	sweepAhead   = 48 * time.Hour // a lock that ends so soon counts as ended
	sweepOverdue = 24 * time.Hour
)

// sweep is one reading of the legal holds of all objects whose lock has ended.
type sweep struct {
	began           time.Time
	pending         [tracks]spans
	triedAll        bool      // what is still pending has failed
	unfinishedSince time.Time // the start of the first sweep after the last complete one
}

var errSweepYields = errors.New("the sweep lets the rest of the pass go first")

// SweptAt returns when this node's last complete sweep began, or the zero time. Any goroutine may call it.
func (h *Holder) SweptAt() time.Time {
	if at := h.sweptAt.Load(); at != nil {
		return *at
	}
	return time.Time{}
}

// sweepUnlocked begins or continues a sweep, for about one Rest.
func (p *holdPass) sweepUnlocked(ctx context.Context) error {
	if p.CheckEvery == 0 {
		return nil
	}
	s, now := &p.sweep, p.Archive.Now()
	if s.began.IsZero() || s.triedAll && now.Sub(s.began).Abs() >= sweepEvery {
		if err := p.beginSweep(ctx, now); err != nil {
			return err
		}
	}
	if s.unfinishedSince.IsZero() {
		return nil
	}
	for t := range tracks {
		s.pending[t] = s.pending[t].within(p.ledger.tracks[t].held).within(p.covered[t])
		err := p.run(ctx, t, s.pending[t], func(ctx context.Context, b *holdBatch) error {
			if err := p.check(ctx, b); err != nil {
				return err
			}
			s.pending[t] = s.pending[t].minus(b.span)
			if p.Archive.Now().Sub(now) > p.Rest {
				return errors.Join(errInterrupted, errSweepYields)
			}
			return nil
		})
		if errors.Is(err, errSweepYields) {
			return nil
		}
		if err != nil {
			return err
		}
	}
	s.triedAll = true
	if len(s.pending[deliveredTrack])+len(s.pending[sharedTrack]) == 0 {
		s.unfinishedSince = time.Time{}
		p.sweptAt.Store(new(s.began))
	}
	return nil
}

// beginSweep finds the covered positions whose lock has ended. Later deliveries may have shorter locks.
func (p *holdPass) beginSweep(ctx context.Context, now time.Time) error {
	var unlocked spans
	for _, covered := range p.covered[deliveredTrack].plus(p.covered[sharedTrack]...) {
		continues := false
		last := min(covered.last, p.Archive.State().Offset())
		err := each(ctx, p.Archive, covered.first, last, func(e *event.Envelope, r *event.FeedReceipt) error {
			switch d := (Delivery{r, e.Offset, e.At}); {
			case r.Feed != p.Feed || r.Lock.Bucket == "":
			case r.Lock.Until.UTC().After(now.Add(sweepAhead)):
				continues = false
			case continues:
				unlocked[len(unlocked)-1].last = proofPosition(d)
			default:
				unlocked, continues = append(unlocked, span{filesPosition(d), proofPosition(d)}), true
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	s := &p.sweep
	s.began, s.pending, s.triedAll = now, [tracks]spans{unlocked, unlocked}, false
	if s.unfinishedSince.IsZero() {
		s.unfinishedSince = now
	}
	return nil
}
