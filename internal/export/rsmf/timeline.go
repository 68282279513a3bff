package rsmf

import (
	"time"

	"parley/log/event"
)

// timeline collects the events of a file. Relativity's validator sorts them by time, and mixes those of equal times.
// So joins and leaves are a millisecond before their act, and where events are closer, microseconds keep their order.
type timeline struct {
	events []*entry
	floor  time.Time // no further event may be earlier
}

func inMillis(t event.Time) time.Time { return t.UTC().Truncate(time.Millisecond) }

// shownTime returns the time in Timestamp.
func (e *entry) shownTime() time.Time { return inMillis(e.time).Add(e.shift) }

// addMoves adds the joins and leaves before one act.
func (t *timeline) addMoves(moves []*entry) {
	if len(moves) == 0 {
		return
	}
	t.floor = t.floor.Add(time.Microsecond)
	for _, move := range moves {
		t.add(*move, -time.Millisecond)
	}
	t.floor = t.floor.Add(time.Microsecond)
}

// add adds a copy of an event, whose time is shifted by at least some duration.
func (t *timeline) add(e entry, shift time.Duration) {
	e.shift = max(shift, t.floor.Sub(inMillis(e.time)))
	t.floor = e.shownTime()
	e.Timestamp = stamp(event.Time(t.floor.UnixNano()))
	if e.shift%time.Millisecond != 0 {
		e.Timestamp = t.floor.Format("2006-01-02T15:04:05.000000Z")
	}
	t.events = append(t.events, &e)
}
