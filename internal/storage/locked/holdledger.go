package locked

import (
	"context"
	"maps"
	"slices"

	"parley/log/event"
)

// track is a part of a feed's objects whose legal holds are set together.
type track int

const (
	deliveredTrack track = iota // the files of deliveries, and the proofs
	sharedTrack                 // the copies of shared files
	tracks                      // their number
)

func trackOf(c *event.FeedHoldChanged) track {
	if c.Shared {
		return sharedTrack
	}
	return deliveredTrack
}

// An object has a position in its track: the offset of its delivery's receipt. A proof is stored after the receipt, and
// has the next position. No receipt has that one, because a cut comes between two receipts.
func filesPosition(d Delivery) event.Offset { return d.Offset }
func proofPosition(d Delivery) event.Offset { return d.Offset + 1 }

// ledger says which legal holds the pool has set in the bucket of a feed. It follows from the feed's FeedHoldChanged
// events alone, so every node can continue the work of another.
type ledger struct {
	timeline event.Offset // at which the present one began
	last     event.Offset // of the last step
	tracks   [tracks]trackLedger

	files    uint64 // that the receipts of the held positions name
	failure  event.FeedHoldChanged
	failedAt event.Time
	loss     string // the last finding that objects had lost their legal hold
	lostAt   event.Time
}

type trackLedger struct {
	claimed spans // may have a legal hold of the pool
	held    spans // the part of claimed that certainly has it
	foreign map[event.Offset]event.FeedHoldException
	missing map[event.Offset]uint64

	released   spans      // a request to remove their legal hold may have been sent
	doubtful   spans      // were set after that, and this node has not read them back
	doubtfulAt event.Time // of the last such step
}

func newLedger(timeline event.Offset) *ledger {
	l := &ledger{timeline: timeline}
	for i := range l.tracks {
		l.tracks[i].foreign = map[event.Offset]event.FeedHoldException{}
		l.tracks[i].missing = map[event.Offset]uint64{}
	}
	return l
}

// read applies the steps of a feed up to an event.
func (l *ledger) read(ctx context.Context, a *Archive, feed string, upTo event.Offset) error {
	if upTo <= l.last {
		return nil
	}
	return each(ctx, a, l.last+1, upTo, func(e *event.Envelope, c *event.FeedHoldChanged) error {
		if c.Feed == feed {
			l.apply(e.Offset, e.At, c)
		}
		return nil
	})
}

func (l *ledger) apply(offset event.Offset, at event.Time, c *event.FeedHoldChanged) {
	l.last = offset
	t, s := &l.tracks[trackOf(c)], span{c.First, c.Last}
	// The events that a new timeline has lost may have released objects. So what was held before it is set again.
	certain := offset > l.timeline
	unhold := func() {
		t.held = t.held.minus(s)
		l.files -= c.Files
		maps.DeleteFunc(t.missing, func(o event.Offset, _ uint64) bool { return s.has(o) })
	}
	switch c.Step {
	case event.FeedHoldSetting:
		if t.held.has(s.first) { // a check has found a difference
			unhold()
		}
		if c.Failure != "" {
			l.loss, l.lostAt = c.Failure, at
		}
		t.claimed = t.claimed.plus(s)
		for _, x := range c.Exceptions {
			t.foreign[x.Position] = x
		}
	case event.FeedHoldSet:
		if again := t.released.within(spans{s}); len(again) > 0 {
			t.released, t.doubtful, t.doubtfulAt = t.released.minus(s), t.doubtful.plus(again...), at
		}
		t.claimed = t.claimed.plus(s)
		if certain {
			t.held = t.held.plus(s)
			l.files += c.Files
			for _, x := range c.Exceptions {
				t.missing[x.Position] = x.Missing
			}
		}
	case event.FeedHoldReleasing:
		t.released = t.released.plus(s)
		if certain {
			unhold()
		}
	case event.FeedHoldReleased:
		t.released = t.released.plus(s)
		t.claimed = t.claimed.minus(s)
		maps.DeleteFunc(t.foreign, func(o event.Offset, _ event.FeedHoldException) bool { return s.has(o) })
	case event.FeedHoldFailed, event.FeedHoldRecovered:
		l.failure, l.failedAt = *c, at
	}
}

// missing returns how many objects were gone when their legal hold was to be set. It leaves out the deliveries up to
// the position retired, but not their shared files.
func (l *ledger) missing(retired event.Offset) (count uint64) {
	for i, t := range l.tracks {
		for position, n := range t.missing {
			if position > retired || track(i) == sharedTrack {
				count += n
			}
		}
	}
	return count
}

// isForeign reports whether an object had a legal hold before the pool set one.
func (t *trackLedger) isForeign(o heldObject) bool {
	x := t.foreign[o.position]
	return x.AllForeign || slices.Contains(x.Foreign, o.name)
}
