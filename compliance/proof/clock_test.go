package proof

import (
	"testing"

	"parley/log/event"
)

// The entries alone show a doubtful end, even if somebody has taken sure_until out of proof.json.
func TestEntriesShowAClockThatWasAhead(t *testing.T) {
	type dated struct {
		at    event.Time
		event event.Event
	}
	var (
		skip    = dated{900, &event.TimeSkipped{From: 10}}
		restore = dated{900, &event.PoolRecovered{After: 10, Reason: event.RestoredUpTo + "7"}}
		pause   = dated{900, &event.DeletionPaused{Cause: event.PausedByClock}}
		resume  = dated{901, &event.PoolResumed{Ended: []event.PauseCause{event.PausedByClock}}}
		correct = dated{20, &event.ClockCorrected{From: 900}}
	)
	for name, c := range map[string]struct {
		events []dated
		last   event.Offset
		want   event.Time
	}{
		"a short stop":               {[]dated{skip}, 1, 0},
		"a leap":                     {[]dated{skip, pause}, 2, 10},
		"a restore with a leap":      {[]dated{restore, pause}, 2, 10},
		"a confirmed leap":           {[]dated{skip, pause, resume}, 2, 0},
		"corrected after the range":  {[]dated{skip, pause, correct}, 2, 20},
		"corrected within the range": {[]dated{skip, pause, correct}, 3, 0},
	} {
		v := newVerifier(nil)
		v.proof, v.report.Last = new(Proof), c.last
		for i, x := range c.events {
			v.see(event.Head{Envelope: event.Envelope{Offset: event.Offset(i + 1), At: x.at, Event: x.event}})
		}
		if v.report.SureUntil != c.want {
			t.Errorf("%s: sure until %d, want %d", name, v.report.SureUntil, c.want)
		}
	}
}
