package locked

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"parley/internal/text/plain"
	"parley/log/event"
)

// An object can lose its legal hold without an event: to a person, to a clone of the pool, or to an old request
// that the server carries out late. So the leader reads the legal holds back in turn.

// recently is how long lost legal holds are reported, and how long those that were set after a release go first.
const recently = 24 * time.Hour

// checkHolds reads back one batch of each track, if that is due. After a finding or a failure, the next pass goes on.
func (p *holdPass) checkHolds(ctx context.Context) error {
	now, before := p.Archive.Now(), p.ledger.last
	if p.CheckEvery == 0 || now.Before(p.nextCheck) {
		return nil
	}
	for t := range tracks {
		var next *holdBatch
		due, inTurn := p.dueForCheck(t, now)
		err := p.Archive.batches(ctx, p.Feed, t, due, func(b *holdBatch) error {
			next = b
			return errFirstBatch
		})
		if err != nil && !errors.Is(err, errFirstBatch) {
			return err
		}
		if next == nil {
			continue
		}
		if inTurn {
			p.checked[t] = next.last
		} else {
			p.ledger.tracks[t].doubtful = due.minus(next.span)
		}
		if err := p.run(ctx, t, spans{next.span}, p.check); err != nil {
			return err
		}
	}
	if p.cause == nil && p.ledger.last == before {
		p.nextCheck = now.Add(p.CheckEvery)
	}
	return nil
}

var errFirstBatch = errors.New("only the first batch is needed")

// dueForCheck returns the positions that are read back next: the doubtful ones, or else those whose turn it is.
func (p *holdPass) dueForCheck(t track, now time.Time) (_ spans, inTurn bool) {
	l := &p.ledger.tracks[t]
	held := l.held.within(p.covered[t])
	age := now.Sub(l.doubtfulAt.UTC()) // S3 refuses a request that is older than skew
	if doubtful := l.doubtful.within(held); len(doubtful) > 0 && age > skew && age < recently {
		return doubtful, false
	}
	if p.checked[t] == 0 && len(held) > 0 { // so that frequent restarts leave no part out
		p.checked[t] = held[0].first - 1 + rand.N(held[len(held)-1].last-held[0].first+1)
	}
	if rest := held.minus(span{0, p.checked[t]}); len(rest) > 0 {
		return rest, true
	}
	return held, true
}

// check records that a batch must get its legal holds again, if the bucket is not as the ledger says.
func (p *holdPass) check(ctx context.Context, b *holdBatch) error {
	objects, err := p.Archive.list(ctx, b)
	if err != nil {
		return err
	}
	lost := map[heldObject]bool{}
	err = objects.forEach(ctx, func(ctx context.Context, o heldObject) error {
		on, err := objects.bucket.LegalHold(ctx, objects.prefix+o.name, o.version)
		if err == nil && !on {
			objects.mu.Lock()
			defer objects.mu.Unlock()
			lost[o] = true
		}
		return err
	})
	if err != nil {
		return err
	}
	missing := maps.Clone(p.ledger.tracks[b.track].missing)
	maps.DeleteFunc(missing, func(position event.Offset, _ uint64) bool { return !b.has(position) })
	step := b.step(event.FeedHoldSetting, p.ledger.tracks[b.track].foreignWithout(objects.all, lost))
	if n := len(lost); n > 0 {
		step.Failure = fmt.Sprintf("%s in %s had lost the S3 legal hold", plain.Count(n, "file"), objects.folder)
	} else if maps.Equal(missing, objects.missing) {
		return nil
	}
	return p.record(ctx, step)
}

// foreignWithout returns new exceptions for the positions at which somebody else's legal hold is lost: the hold that
// replaces it is the pool's. A position whose remaining names do not fit into the event keeps its exception.
func (t *trackLedger) foreignWithout(all []heldObject, lost map[heldObject]bool) (out []event.FeedHoldException) {
	changed, remaining := map[event.Offset]bool{}, map[event.Offset][]string{}
	for _, o := range all {
		switch {
		case !t.isForeign(o):
		case lost[o]:
			changed[o.position] = true
		default:
			remaining[o.position] = append(remaining[o.position], o.name)
		}
	}
	listed := 0
	for _, position := range slices.Sorted(maps.Keys(changed)) {
		if names := remaining[position]; listed+len(names) <= mostForeignNames {
			out = append(out, event.FeedHoldException{Position: position, Foreign: names})
			listed += len(names)
		}
	}
	return out
}
