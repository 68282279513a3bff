package proofcheck

import (
	"fmt"
	"strconv"
	"time"

	"parley/compliance/proof"
	"parley/log/event"
)

// span is what an auditor wants to have proven. Without it a shorter proof would do, which hides what is outside of it.
type span struct{ from, to bound }

// bound is an offset or a time; the zero bound is none.
type bound struct {
	text   string
	offset event.Offset
	at     event.Time
}

func parseSpan(from, to string) (s span, err error) {
	if s.from, err = parseBound("--from", from, 0); err != nil {
		return s, err
	}
	if s.to, err = parseBound("--to", to, 24*time.Hour-1); err != nil {
		return s, err
	}
	if s.from.offset != 0 && s.to.offset != 0 && s.from.offset > s.to.offset ||
		s.from.at != 0 && s.to.at != 0 && s.from.at > s.to.at {
		return s, s.backwards()
	}
	return s, nil
}

func (s span) backwards() error {
	return fmt.Errorf("--from %s is after --to %s", s.from.text, s.to.text)
}

// check refuses a span of an event and a time in the wrong order. at returns the time of an event, or 0.
func (s span) check(at func(event.Offset) (event.Time, error)) error {
	from, to := s.from.at, s.to.at
	var err error
	switch {
	case s.from.offset != 0 && to != 0:
		from, err = at(s.from.offset)
	case s.to.offset != 0 && from != 0:
		to, err = at(s.to.offset)
	}
	if err == nil && from != 0 && to != 0 && from > to {
		err = s.backwards()
	}
	return err
}

// parseBound reads a bound. A date means midnight UTC, and day after it.
func parseBound(flag, s string, day time.Duration) (bound, error) {
	if s == "" {
		return bound{}, nil
	}
	if n, err := strconv.ParseUint(s, 10, 64); err == nil && n > 0 {
		return bound{text: s, offset: event.Offset(n)}, nil
	}
	if t, err := time.Parse(time.DateOnly, s); err == nil {
		return bound{text: s, at: event.Time(t.Add(day).UnixNano())}, nil
	}
	t, err := time.Parse(time.RFC3339Nano, s)
	if err != nil {
		return bound{}, fmt.Errorf("%s %q is not an event's offset, a date like 2026-01-31 "+
			"or a time like 2026-01-31T12:00:00Z", flag, s)
	}
	return bound{text: s, at: event.Time(t.UnixNano())}, nil
}

// missing returns findings if a proof does not cover the span. Several events can have the same time, so only an
// earlier event before the range, or a later one after it, shows that the range has all events of a time.
func (s span) missing(r *proof.Report) (out []proof.Finding) {
	find := func(format string, args ...any) {
		out = append(out, proof.Finding{Where: proof.FileProof, What: fmt.Sprintf(format, args...)})
	}
	if r.Selection != nil && !r.IsIndexed() && (s.from.text != "" || s.to.text != "") {
		find("is of an export with only the selected events, so it can lack events of any time")
		return out
	}
	// Imports, and events after a corrected clock, can be of any time. They are covered only for the case's own period.
	if c := r.Case; c != nil && (c.ByPosting || r.IsIndexed()) {
		if f := s.from; f.at != 0 && f.at < c.Since {
			find("has the messages that were posted from %s on, so it can lack those since %s", c.Since, f.text)
		}
		if t := s.to; c.Until != 0 && max(t.at, s.from.at) > c.Until {
			find("has the messages that were posted until %s, so it can lack later ones", c.Until)
		}
	}
	if r.IsIndexed() { // it has no events at the ends of its range, but the times of those before and after
		if f := s.from; f.offset != 0 && r.First > f.offset || f.at != 0 && r.First > 1 && r.Before >= f.at {
			find("begins with event %d, after %s, so it can lack events since %s", r.First, r.Before, f.text)
		}
		for _, b := range []bound{s.to, s.from} {
			if b.offset > r.Last || b.at != 0 && r.After <= b.at {
				find("ends with event %d, before %s, so it can lack events until %s", r.Last, r.After, b.text)
				break
			}
		}
		return out
	}
	if f := s.from; f.offset != 0 && r.First > f.offset ||
		f.at != 0 && r.First > 1 && r.From >= f.at && (r.Before == 0 || r.Before >= f.at) {
		find("begins with event %d, at %s, so it can lack events since %s", r.First, r.From, f.text)
	}
	if f := s.from; f.offset != 0 && r.Last < f.offset || f.at != 0 && r.To < f.at && r.After <= f.at {
		find("ends with event %d, at %s, before %s", r.Last, r.To, f.text)
	}
	if t := s.to; t.offset != 0 && r.Last < t.offset || t.at != 0 && r.To <= t.at && r.After <= t.at {
		find("ends with event %d, at %s, so it can lack events until %s", r.Last, r.To, t.text)
	}
	return out
}

// doubted returns a finding if the proof reaches the times of the span only by a clock that was, or may be, ahead.
func (s span) doubted(r *proof.Report, now event.Time) []proof.Finding {
	end := s.to
	if s.from.at > end.at {
		end = s.from
	}
	var what string
	switch {
	case end.at == 0:
		return nil
	case r.SureUntil != 0 && end.at >= r.SureUntil:
		what = fmt.Sprintf("ends with times from a clock that was or may be ahead, so it can lack events from %s "+
			"until %s. Ask for a new proof that goes on until the clock was corrected or confirmed",
			r.SureUntil, end.text)
	case end.at > now:
		what = fmt.Sprintf("cannot have all events until %s, which is in the future: the clock of the pool was "+
			"ahead, or that of this machine is behind", end.text)
	default:
		return nil
	}
	return []proof.Finding{{Where: proof.FileProof, What: what}}
}

// outside returns findings if the report of a wall or a supervision does not cover the span.
func (s span) outside(r *proof.Report) (out []proof.Finding) {
	for _, b := range []bound{s.from, s.to} {
		if b.offset != 0 && (b.offset < r.First || b.offset > r.Last) || b.at != 0 && (b.at < r.From || b.at > r.To) {
			what := fmt.Sprintf("is about the %s from %s to %s, which does not cover %s", r.Feed, r.From, r.To, b.text)
			out = append(out, proof.Finding{Where: proof.FileProof, What: what})
		}
	}
	return out
}
