package locked

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"time"

	"parley/compliance"
	"parley/compliance/proof"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// A proof has all events from its first delivery up to its last receipt, and the receipts of a backlog come after all of it. A proof
// for each of its deliveries would have the rest of the backlog again. So deliveries wait for a common proof until they have as many
// events as lie between them and the receipt, or so many that the proof must not grow further.
const (
	nearby     = 1000
	mostProven = 2_000_000
)

// due reports whether a proof follows a delivery, if the events from first on have none. It depends only on the log, so that a former
// owner of the feed writes no other proofs than the present one.
func due(first event.Offset, d Delivery) bool {
	unproven := d.Last - first + 1
	return d.Offset-d.Last <= unproven+nearby || unproven >= mostProven
}

func proofName(r *event.FeedReceipt) string { return stem(r) + proof.ProofSuffix }

// prover stores the proofs of one feed, while this node owns it.
type prover struct {
	*Archive
	logger *slog.Logger

	at     place
	next   event.Offset // the first event there without a proof; 0: not known
	before *chat.State  // before next, or nil
	waits  event.Offset // the end of the last delivery for which none was due
}

// Sealer returns the function that stores the proofs of a feed.
func (a *Archive) Sealer(logger *slog.Logger) compliance.Seal {
	return (&prover{Archive: a, logger: logger}).seal
}

func (p *prover) seal(ctx context.Context, fd *chat.Feed, state *chat.State) error {
	r := &fd.Last
	if placeOf(r) != p.at {
		p.at, p.next, p.before = placeOf(r), 0, nil
	}
	// The folder of an earlier timeline may have a later history, to which no proof may be added.
	if p.at.bucket == "" || r.Last < p.next || p.at.timeline(fd.Name) != p.State().Timeline() {
		return nil
	}
	moved := p.present(fd) != p.at
	if r.Last == p.waits && !moved {
		return nil
	}
	done, err := p.prove(ctx, r, moved)
	postponed := ctx.Err() != nil || errors.Is(err, chat.ErrUnavailable) // the cause is this node, not the bucket
	switch {
	case err != nil && moved && !postponed: // it may have been left because it does not work
		p.logger.Error("compliance: the last deliveries to the former bucket of a feed have no proof there", "feed", fd.Name, "error", err)
	case err != nil:
		return fmt.Errorf("events up to %d are delivered, but it is not certain that the bucket has their proof: %w", r.Last, err)
	case !done:
		p.waits = r.Last
		return nil
	}
	p.next, p.before = r.Last+1, nil
	if state != nil {
		p.before = state.Clone()
	}
	return nil
}

// SealStopped stores the proof of the last deliveries of a paused or removed feed. Any node may call it, even while the
// feed goes on again. It leaves a bucket alone that the node no longer has, or whose last lock has ended.
func (a *Archive) SealStopped(ctx context.Context, fd *chat.Feed, logger *slog.Logger) error {
	if lock := &fd.Last.Lock; a.Buckets[lock.Bucket] == nil || !lock.Until.UTC().After(a.Now()) {
		return nil
	}
	return a.Sealer(logger)(ctx, fd, nil)
}

// besideStops returns the receipts from p.next on that come directly before or after a pause or the removal of a feed.
// Each may be the feed's last one, so each has a proof. Like due, this depends only on the log: a folder whose proofs
// overlap cannot be verified.
func (p *prover) besideStops(ctx context.Context, feed string) (receipts []*event.FeedReceipt, err error) {
	s := p.State()
	var previous *event.FeedReceipt // unless it is among the receipts
	stopped := false                // since the previous receipt
	kinds := auditindex.Kinds(event.KindFeedReceipt, event.KindFeedPaused, event.KindFeedRemoved)
	err = p.Index.Find(p.next, s.Offset(), auditindex.All{kinds}).Each(ctx, p.Log, func(e *event.Envelope) error {
		beside := false
		stopped = stopped || stopsFeed(e, feed)
		if r, ok := e.Event.(*event.FeedReceipt); ok && r.Feed == feed {
			previous, beside, stopped = r, stopped, false
		}
		if (beside || stopped) && previous != nil && previous.Last >= p.next {
			receipts, previous = append(receipts, previous), nil
		}
		return nil
	})
	return receipts, err
}

// stopsFeed reports whether an event pauses or removes a feed.
func stopsFeed(e *event.Envelope, feed string) bool {
	switch v := e.Event.(type) {
	case *event.FeedPaused:
		return v.Feed == feed
	case *event.FeedRemoved:
		return v.Feed == feed
	}
	return false
}

// prove stores the proof that ends with the last receipt, if it is due or the last one in its folder.
func (p *prover) prove(ctx context.Context, r *event.FeedReceipt, last bool) (done bool, err error) {
	if is, err := p.inherits(ctx, p.at); is || err != nil {
		return is, err
	}
	f, err := p.open(p.at)
	if err != nil {
		return false, err
	}
	if p.next == 0 {
		if p.next, err = p.unproven(ctx, f, r); err != nil || r.Last < p.next {
			return true, err
		}
	}
	ends, err := p.besideStops(ctx, r.Feed)
	if err != nil {
		return false, err
	}
	for _, end := range ends {
		if end.Last > r.Last {
			break
		}
		if err := p.store(ctx, f, end); err != nil || end.Last == r.Last {
			return true, err
		}
		p.next, p.before = end.Last+1, nil
	}
	d, err := p.deliveryOf(ctx, r.Feed, r.Last)
	if err != nil || !last && !due(p.next, d) {
		return false, err
	}
	return true, p.store(ctx, f, r)
}

// store writes the proof of the events from p.next to the end of a delivery, unless the folder has it.
func (p *prover) store(ctx context.Context, f *folder, r *event.FeedReceipt) error {
	o, err := f.object(ctx, proofName(r))
	if err != nil || len(o.Versions) > 0 {
		return err
	}
	if err := p.checkPresent(ctx, f, p.at, r.Feed); err != nil {
		return err
	}
	file, err := os.CreateTemp(p.Spool, "proof-*.tmp")
	if err != nil {
		return err
	}
	defer file.Close() //nolint:errcheck // it has no name any more
	if err := os.Remove(file.Name()); err != nil {
		return err
	}
	w := bufio.NewWriter(file)
	if err := p.Prove(ctx, w, r.Feed, p.next, r.Last, p.before); err != nil {
		return err
	}
	flushed := w.Flush()
	size, err := file.Seek(0, io.SeekCurrent)
	if err := errors.Join(flushed, err); err != nil {
		return err
	}
	l := lockOf(&r.Lock)
	if soon := p.Now().Add(time.Hour).Truncate(time.Second); l.Until.Before(soon) { // S3 takes no lock that has ended
		l.Until = soon
	}
	_, _, err = f.create(ctx, o, io.NewSectionReader(file, 0, size), l)
	return err
}

// unproven returns the event after the last proof in a folder, going back from a receipt.
func (p *prover) unproven(ctx context.Context, f *folder, r *event.FeedReceipt) (event.Offset, error) {
	for {
		o, err := f.object(ctx, proofName(r))
		if err != nil {
			return 0, err
		}
		if len(o.Versions) > 0 {
			return r.Last + 1, nil
		}
		d, err := p.deliveryOf(ctx, r.Feed, r.First-1)
		if err != nil {
			return 0, err
		}
		if d.FeedReceipt == nil || placeOf(d.FeedReceipt) != p.at {
			return r.First, nil
		}
		r = d.FeedReceipt
	}
}
