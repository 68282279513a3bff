package holds

import (
	"cmp"
	"fmt"

	"parley/log/event"
	"parley/projections/internal/table"
)

// A clock that is ahead can date a message after the end of a hold in whose period it was posted. The true time of
// such a message is unknown. So a hold whose period overlaps the wrong clock lasts until the correction.

// correction says that the clock may have been ahead from one true time to another.
type correction struct {
	offset event.Offset `wire:"1"` // of the event.ClockCorrected
	since  event.Time   `wire:"2"`
	until  event.Time   `wire:"3"`
	latest event.Time   `wire:"4"` // the last time that the wrong clock gave an event
}

func (c *correction) key() string { return fmt.Sprintf("%016x", uint64(c.offset)) }

// ClockCorrected records the correction of a clock that may have been ahead since a time, and has reached latest.
func (h *Holds) ClockCorrected(save table.Saver, e *event.Envelope, since, latest event.Time) {
	h.corrections.Put(save, &correction{offset: e.Offset, since: since, until: e.At, latest: latest})
}

// LastMisdated returns the last event that may belong to a period although it is dated after it, or 0. An end of the
// period that is 0 is open.
func (h *Holds) LastMisdated(from, to event.Time) (last event.Offset) {
	if to == 0 {
		return 0
	}
	for c := range h.corrections.All() {
		if from <= c.until && c.since <= to && to < c.latest {
			last = c.offset - 1
		}
	}
	return last
}

// WithMisdated returns some keeps, each followed by one for the events that a wrong clock may have dated after its end.
func (h *Holds) WithMisdated(keeps ...event.Keep) []event.Keep {
	if h.corrections.Len() == 0 {
		return keeps
	}
	var all []event.Keep
	for _, k := range keeps {
		all = append(all, k)
		if last := h.LastMisdated(k.From, k.To); last != 0 && last >= k.First {
			k.From, k.To, k.Last = k.To+1, 0, min(cmp.Or(k.Last, last), last)
			all = append(all, k)
		}
	}
	return all
}
