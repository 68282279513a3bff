package proof

import (
	"cmp"
	"fmt"

	"parley/log/event"
)

// A proof covers a period if it ends with a later event. That holds only if the clock was not ahead then, because the
// events after a correction have earlier times again. The events of the proof need not show that, so the pool says it.

// Clock is a Source that knows where its clock was, or may be, ahead.
type Clock interface {
	// SureUntil returns the earliest time that the clock has gone back to after an event, or may still go back to
	// after an unconfirmed leap. It returns 0 if there is none.
	SureUntil(after event.Offset) event.Time
}

// noteClock sets SureUntil if the last event of the range, or the next one, is later than the source is sure of.
func (p *Proof) noteClock(src Source) error {
	clock, ok := src.(Clock)
	if !ok {
		return nil
	}
	sure := clock.SureUntil(p.Last)
	if sure == 0 {
		return nil
	}
	for _, o := range []event.Offset{max(p.Last, 1), p.Last + 1} {
		run, err := src.Read(o, 1)
		if err != nil {
			return fmt.Errorf("cannot read event %d: %w", o, err)
		}
		if len(run) > 0 && run[0].At > sure {
			p.SureUntil = sure
		}
	}
	return nil
}

// leaps follows the clock through the entries of a proof. Nobody signs the proof.json of a feed, so the verifier does
// not rely on it for what the entries show.
type leaps struct {
	skipped     event.Period // the last step ahead
	unconfirmed event.Time   // the time before a leap that was neither confirmed nor corrected; 0: there is none
	corrected   event.Time   // the earliest time of a correction after the range; 0: there is none
}

// follow takes the next event. last is the last event of the proof's range.
func (l *leaps) follow(e *event.Head, last event.Offset) {
	switch v := e.Event.(type) {
	case *event.TimeSkipped:
		l.skipped = event.Period{Since: v.From, Until: e.At}
	case *event.PoolRecovered:
		if v.IsRestore() {
			l.skipped = event.Period{Since: v.After, Until: e.At}
		}
	case *event.DeletionPaused:
		if v.Cause == event.PausedByClock && l.skipped.Until == e.At {
			l.unconfirmed = cmp.Or(l.unconfirmed, l.skipped.Since)
		}
	case *event.PoolResumed:
		if len(v.Ended) > 0 {
			l.unconfirmed = 0
		}
	case *event.ClockCorrected:
		l.unconfirmed = 0
		if e.Offset > last {
			l.corrected = earlierOf(l.corrected, e.At)
		}
	}
}

// sureUntil returns Report.SureUntil. A case is signed, and can end between a leap and its confirmation.
func (l *leaps) sureUntil(p *Proof) event.Time {
	sure := earlierOf(p.SureUntil, l.corrected)
	if p.Case == nil {
		sure = earlierOf(sure, l.unconfirmed)
	}
	return sure
}

// earlierOf returns the earlier of two times. 0 is no time.
func earlierOf(a, b event.Time) event.Time { return min(cmp.Or(a, b), cmp.Or(b, a)) }
