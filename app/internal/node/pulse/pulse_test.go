package pulse

import (
	"testing"
	"time"

	"parley/log/event"
)

func TestHour(t *testing.T) {
	start := time.Date(2031, 5, 1, 9, 0, 30, 0, time.UTC)
	h := Hour{since: start}
	at := func(d time.Duration, e event.Event) event.Envelope {
		return event.Envelope{At: event.Time(start.Add(d).UnixNano()), Event: e}
	}
	h.applied([]event.Envelope{at(-time.Minute, &event.Posted{}), at(0, &event.Joined{}), at(time.Second, &event.Posted{}), at(1200*time.Millisecond, &event.Posted{})},
		start.Add(1250*time.Millisecond))
	h.applied([]event.Envelope{at(2*time.Minute, &event.Posted{})}, start.Add(2*time.Minute))
	got := h.upTo(start.Add(2 * time.Minute))
	if len(got) != 3 || got[0].Posts != 2 || got[0].WaitMS != 250 || got[1].Posts != 0 || got[2].Posts != 1 {
		t.Errorf("after two minutes: %+v", got)
	}
	// The first minute's place in the ring is now that of the last.
	if got = h.upTo(start.Add(time.Hour)); len(got) != minutes || got[1].Posts != 1 || got[minutes-1].Posts != 0 {
		t.Errorf("after an hour: %+v", got)
	}
}
