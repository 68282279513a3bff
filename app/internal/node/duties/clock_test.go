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

// poolWithKeys returns a pool that has renewed its command key at some times.
func poolWithKeys(t *testing.T, times ...event.Time) *chat.State {
	s := chat.NewState()
	events := []event.Envelope{{At: start, Event: &event.PoolFormed{Domain: "a.test", Format: event.NewestFormat}}}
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
