package duties

import (
	"strings"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/chat"
)

const (
	start = event.Time(1_800_000_000 * time.Second)
	hour  = event.Time(time.Hour)
)

// poolWithKeys returns a pool of format 0.4 that has renewed its command key at some times.
func poolWithKeys(t *testing.T, times ...event.Time) *chat.State {
	s := chat.NewState()
	events := []event.Envelope{{At: start, Event: &event.PoolFormed{Domain: "a.test", Format: event.Format04}}}
	for _, at := range times {
		events = append(events, event.Envelope{At: at, Event: &event.CommandKeySet{Key: make([]byte, 16)}})
	}
	for _, e := range events {
		e.Offset = s.Offset() + 1
		if err := s.Fold(e, nil); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

func TestDoubtsAboutTheClock(t *testing.T) {
	const leapt = start + 100*hour
	for name, c := range map[string]struct {
		keys      []event.Time
		own, pool event.Time
		want      string
	}{
		"a quiet day":          {[]event.Time{start}, start + 25*hour, start + 24*hour, ""},
		"this node is ahead":   {[]event.Time{start}, start + 2*hour, start, "2h0m0s off that of the pool"},
		"this node is behind":  {[]event.Time{start}, start - 2*hour, start, "2h0m0s off that of the pool"},
		"before the next key":  {[]event.Time{start}, leapt, leapt, "100h0m0s ahead of the last event"},
		"a day after the leap": {[]event.Time{start, leapt, leapt + 24*hour}, leapt + 24*hour, leapt + 24*hour, ""},
	} {
		err := doubtClock(poolWithKeys(t, c.keys...), c.own, c.pool)
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
	}
}

// The log of format 0.4 cannot record a leap, so the leader keeps it until the format is raised.
func TestLeapInAnOutdatedPoolStopsDeletion(t *testing.T) {
	a := new(Agent)
	d := &decider{state: poolWithKeys(t, start), leapt: func(leap string) { a.unrecordedLeap.Store(&leap) }}
	if d.Date(start+29*hour, time.Second); a.unrecordedLeap.Load() != nil {
		t.Fatal("29 hours count as a leap")
	}
	if d.Date(start+48*hour, time.Second); a.unrecordedLeap.Load() == nil {
		t.Fatal("two days do not count as a leap")
	}
	if err := a.ClockObjection(start + 48*hour); err == nil || !strings.Contains(err.Error(), "Check the clocks") {
		t.Errorf("the objection does not say what to do: %v", err)
	}
}
