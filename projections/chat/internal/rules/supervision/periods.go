package supervision

import (
	"bytes"
	"crypto/sha256"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/oversight"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)

// ClosePeriod decides a CloseReviewPeriod. A period that is closed stays as it is, so nothing is drawn twice.
func (d Decider) ClosePeriod(c *chatcmd.CloseReviewPeriod) (rules.Decision, error) {
	s, _ := d.State.Oversight.Supervision(c.Supervision)
	seedHash := sha256.Sum256(c.Seed)
	switch {
	case !s.Period.Open || s.Period.Number != c.Period:
		return rules.Decision{}, nil
	case !s.Period.IsOver(d.Env.At):
		return refuse(refusal.CodeConflict, "period %d of supervision %q is not over", c.Period, s.Name)
	case c.Last < s.Period.Offset || c.Last > d.State.Offset():
		return refuse(refusal.CodeInvalid, "event %d is not in period %d of supervision %q", c.Last, c.Period, s.Name)
	case len(c.Seed) > 0 && !bytes.Equal(seedHash[:], s.Period.SeedSHA256):
		return refuse(refusal.CodeInvalid, "period %d of supervision %q has another seed", c.Period, s.Name)
	}
	events := []event.Draft{d.Draft("", &event.ReviewPeriodClosed{
		Supervision: s.ID, Period: c.Period, Last: c.Last, LastChain: c.Chain[:], Seed: c.Seed, Final: s.Removed,
	})}
	if !s.Removed {
		opened, err := d.nextPeriod(&s, &c.Next)
		if err != nil {
			return rules.Decision{}, err
		}
		events = append(events, opened)
	}
	return rules.Decision{Events: events}, nil
}

func (d Decider) nextPeriod(s *oversight.Supervision, seed *chatcmd.SealedSeed) (event.Draft, error) {
	if len(seed.SHA256) != sha256.Size || len(seed.Secret.Sealed) == 0 {
		return event.Draft{}, refusal.Refuse(refusal.CodeInvalid,
			"cannot open a period of supervision %q: the node has no key with which to encrypt its seed", s.Name)
	}
	return d.Draft("", &event.ReviewPeriodOpened{
		Supervision: s.ID, Period: s.Period.Number + 1, Ends: periodEnd(d.Env.At, s.Info.EverySeconds),
		Rate: s.Info.Rate, AtLeast: s.Info.AtLeast, DueSeconds: s.Info.DueSeconds, Files: s.Info.Files,
		SeedSHA256: seed.SHA256, Secret: seed.Secret,
	}), nil
}

// periodEnd returns the end of the period that contains a time. Days end at midnight (UTC), and weeks after Sunday.
func periodEnd(now event.Time, everySeconds uint64) event.Time {
	const (
		second = event.Time(1e9)
		monday = -3 * 24 * 60 * 60 * second // the one before 1970 began
	)
	every := event.Time(everySeconds) * second
	return now - (now-monday)%every + every
}
