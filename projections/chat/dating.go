package chat

import (
	"fmt"
	"time"

	"parley/log/event"
	"parley/projections/chat/internal/state"
)

// Limits for the time between the last event and the clock.
const (
	// ClockTolerance is the largest step of the clock that is neither recorded nor reported.
	ClockTolerance = time.Duration(state.ClockTolerance)
	// LeapBack is the largest step back that does not pause automatic deletion.
	LeapBack = time.Duration(state.LargeCorrection)
	// LeapAhead is the same for a step ahead, or the time between the last event and the start of a pool.
	LeapAhead = time.Duration(state.LargeSkip)
)

// Reading is what the leader knows of the time.
type Reading struct {
	Now event.Time
	// Steady is for how long the leader has seen the clock run without a leap.
	Steady time.Duration
	// BehindBefore says that the leader has already acted on a clock that is far behind.
	BehindBefore bool
}

// Dating has the times of the next entry, and the events with which it must begin.
type Dating struct {
	At, LogTime event.Time
	Events      []event.Draft
	// Leap describes a large leap of the clock. Events pause automatic deletion for it, unless the pool is
	// outdated and its format has no such events. Then RaiseFormat pauses it.
	Leap string
	// Behind says that the clock is more than LeapBack before the last event, and is not believed.
	Behind bool
}

// LogTime returns the log time of the last event. It is later than At after a correction of the clock.
func (s *State) LogTime() event.Time { return s.state.LogTime() }

// SureTime returns the time of the last event. After a leap that no administrator has confirmed, it returns that time
// without the recent steps ahead.
func (s *State) SureTime() event.Time { return s.state.SureTime(s.At()) }

func describeSkip(from, to event.Time) string {
	return fmt.Sprintf("the time went from %s to %s, so the pool was stopped that long, or its clock is ahead",
		toSecond(from), toSecond(to))
}

// LeapSinceBackup returns the pause for restoring this state at a time, or nil if that time is no leap ahead.
func (s *State) LeapSinceBackup(now event.Time) *event.DeletionPaused {
	if time.Duration(now-s.At()) <= LeapAhead {
		return nil
	}
	const text = "the time went from %s to %s, so the backup is that old, or the clock of the restore was ahead"
	return &event.DeletionPaused{Cause: event.PausedByClock, Detail: fmt.Sprintf(text, toSecond(s.At()), toSecond(now))}
}

// Date dates the next entry of a leader. The log time always rises. The time of events follows the clock, but goes
// back only to take back a recorded skip, or with an administrator's confirmation. Otherwise it stands still until the
// clock has caught up.
func (s *State) Date(leader event.NodeID, r Reading) Dating {
	last := s.At()
	d := Dating{At: max(r.Now, last+1), LogTime: max(r.Now, s.LogTime()+1)}
	back, skipped := time.Duration(last-r.Now), time.Duration(r.Now-last)-r.Steady
	if !s.Formed() || back <= ClockTolerance && skipped <= ClockTolerance {
		return d
	}
	recorded := s.state.CanStore(&event.TimeSkipped{}) // the entries of an outdated pool are dated too
	var events []event.Event
	switch {
	case skipped > 0:
		events = append(events, &event.TimeSkipped{From: last + event.Time(r.Steady)})
		if skipped > LeapAhead {
			d.Leap = describeSkip(last, r.Now)
		}
	case s.ConfirmsClock(r.Now):
		d.At = r.Now
		events = append(events, &event.ClockCorrected{From: last})
	case recorded && s.state.Believes(r.Now):
		d.At = r.Now
		events = append(events, &event.ClockCorrected{From: last})
		if back > LeapBack {
			d.Leap = fmt.Sprintf("the clock was set back from %s to %s", toSecond(last), toSecond(r.Now))
		}
	case back > LeapBack:
		d.Behind = true
		if !r.BehindBefore {
			d.Leap = fmt.Sprintf("the clock showed %s, after an event of %s", toSecond(r.Now), toSecond(last))
		}
	}
	if !recorded {
		return d
	}
	if d.Leap != "" && !(d.Behind && s.state.PausedByClock()) {
		events = append(events, &event.DeletionPaused{Cause: event.PausedByClock, Detail: d.Leap})
	}
	for _, e := range events {
		meta := event.Meta{By: event.NodePrincipal(leader), Node: leader, Salted: true}
		d.Events = append(d.Events, event.Draft{Meta: meta, Event: e})
	}
	return d
}

func toSecond(t event.Time) string { return t.UTC().Format(time.RFC3339) }
