package locked

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"parley/log/event"
)

const (
	// A pass leaves a folder out after so many failed batches. Other folders do not wait for it.
	failuresPerFolder = 3
	// A failure that goes on is recorded again after so many rests, and only if its cause or its count has changed.
	restsPerFailure = 5
	maxFailureBytes = 1000
)

// holdPass goes once through the difference between scope and ledger.
type holdPass struct {
	*Holder
	failures map[place]int
	cause    error  // of the first failure
	waiting  uint64 // files in the batches that have failed or were left out
}

// pass checks some legal holds, sets the lacking ones, and removes those that are no longer needed. failed says that
// the bucket has refused something, or was not reached.
func (h *Holder) pass(ctx context.Context) (failed bool, err error) {
	p := &holdPass{Holder: h, failures: map[place]int{}}
	if h.epoch == h.checkEpoch { // a new hold does not wait for the check
		if err := p.checkHolds(ctx); err != nil {
			return p.cause != nil, err
		}
		if err := p.sweepUnlocked(ctx); err != nil {
			return p.cause != nil, err
		}
	}
	h.checkEpoch = h.epoch
	for t := range tracks {
		unheld, claimed := p.storedUnheld(ctx, t), h.ledger.tracks[t].claimed
		if err := p.run(ctx, t, unheld.within(claimed), p.setAgain); err != nil {
			return p.cause != nil, err
		}
		if err := p.run(ctx, t, unheld.minus(claimed...), p.claimAndSet); err != nil {
			return p.cause != nil, err
		}
	}
	for t := range tracks {
		if h.indexUnchecked || h.MayRelease() != nil {
			break
		}
		uncovered, held := h.uncovered(t), h.ledger.tracks[t].held
		if err := p.run(ctx, t, uncovered.minus(held...), p.release); err != nil {
			return p.cause != nil, err
		}
		if err := p.run(ctx, t, uncovered.within(held), p.announceAndRelease); err != nil {
			return p.cause != nil, err
		}
	}
	return p.cause != nil, p.recordFailure(ctx)
}

// storedUnheld is unheld without the proofs that the feed has not stored yet.
func (p *holdPass) storedUnheld(ctx context.Context, t track) spans {
	unheld := p.unheld(t)
	for _, d := range p.unsealed {
		if t == sharedTrack || !unheld.has(proofPosition(d)) || d.Lock.Bucket == "" {
			continue
		}
		b := &holdBatch{span: proofSpan(d), track: t}
		b.add(d)
		proof, err := p.Archive.list(ctx, b)
		if err != nil {
			p.fail(b, err)
		}
		if err != nil || len(proof.all) == 0 {
			unheld = unheld.minus(b.span)
		}
	}
	return unheld
}

// run changes the legal holds at some positions, batch by batch.
func (p *holdPass) run(ctx context.Context, t track, at spans, change func(context.Context, *holdBatch) error) error {
	return p.Archive.batches(ctx, p.Feed, t, at, func(b *holdBatch) error {
		if err := p.checkCurrent(); err != nil {
			return err
		}
		if p.failures[b.at] >= failuresPerFolder {
			p.waiting += b.files
			return nil
		}
		err := change(ctx, b)
		if err == nil || errors.Is(err, errInterrupted) || ctx.Err() != nil {
			return err
		}
		p.fail(b, err)
		return nil
	})
}

func (p *holdPass) fail(b *holdBatch, err error) {
	p.failures[b.at]++
	p.waiting += b.files
	if p.cause == nil {
		p.cause = fmt.Errorf("s3://%s/%s/: %w", b.at.bucket, b.at.folder, err)
	}
}

// checkCurrent returns errInterrupted if the holds have changed since the plan, or another node is to do the work.
func (p *holdPass) checkCurrent() error {
	if p.Pool.State().Holds().Epoch() != p.epoch || !p.Pool.IsLeader() {
		return errInterrupted
	}
	return nil
}

// claimAndSet first records which objects have a legal hold of somebody else. Afterwards nobody could tell.
func (p *holdPass) claimAndSet(ctx context.Context, b *holdBatch) error {
	objects, err := p.Archive.list(ctx, b)
	if err != nil {
		return err
	}
	foreign, err := objects.foreignHolds(ctx)
	if err == nil && len(objects.all) > 0 {
		err = p.record(ctx, b.step(event.FeedHoldSetting, foreign))
	}
	if err != nil {
		return err
	}
	return p.set(ctx, b, objects)
}

// setAgain finishes a batch that was claimed before.
func (p *holdPass) setAgain(ctx context.Context, b *holdBatch) error {
	objects, err := p.Archive.list(ctx, b)
	if err != nil {
		return err
	}
	return p.set(ctx, b, objects)
}

func (p *holdPass) set(ctx context.Context, b *holdBatch, objects *heldObjects) error {
	missing, err := objects.setHolds(ctx)
	if err != nil {
		return err
	}
	return p.record(ctx, b.step(event.FeedHoldSet, missing))
}

// announceAndRelease first records that the objects no longer count as held. So a hold that comes in between sets
// their legal holds again.
func (p *holdPass) announceAndRelease(ctx context.Context, b *holdBatch) error {
	if err := p.record(ctx, b.step(event.FeedHoldReleasing, nil)); err != nil {
		return err
	}
	return p.release(ctx, b)
}

func (p *holdPass) release(ctx context.Context, b *holdBatch) error {
	objects, err := p.Archive.list(ctx, b)
	if err != nil {
		return err
	}
	err = objects.removeHolds(ctx, &p.ledger.tracks[b.track], func() error {
		if err := p.MayRelease(); err != nil {
			return fmt.Errorf("%w: %w", errInterrupted, err)
		}
		return p.checkCurrent()
	})
	if err != nil {
		return err
	}
	return p.record(ctx, b.step(event.FeedHoldReleased, nil))
}

// recordFailure puts the result of a whole pass into the log, if it is news. All nodes report it from there.
func (p *holdPass) recordFailure(ctx context.Context) error {
	known := &p.ledger.failure
	if p.cause == nil && known.Failure == "" {
		return nil
	}
	if p.cause == nil {
		return p.record(ctx, event.FeedHoldChanged{Step: event.FeedHoldRecovered})
	}
	text := strings.Join(strings.Fields(p.cause.Error()), " ")
	text = strings.ToValidUTF8(text[:min(len(text), maxFailureBytes)], "")
	recent := p.Archive.Now().Sub(p.ledger.failedAt.UTC()) < restsPerFailure*p.Rest
	if known.Failure != "" && (recent || known.Failure == text && known.Files == p.waiting) {
		return nil
	}
	return p.record(ctx, event.FeedHoldChanged{Step: event.FeedHoldFailed, Files: p.waiting, Failure: text})
}
