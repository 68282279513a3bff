package importer

import (
	"testing"
	"time"

	"parley/log/event"
)

func TestPace(t *testing.T) {
	var x pace
	now, offset, added := time.Unix(1000, 0), event.Offset(500), 0
	for i, round := range []struct {
		took   time.Duration
		others event.Offset
		rest   time.Duration
	}{
		{0, 0, 0}, // what was in the log before does not count
		{50 * time.Millisecond, 0, 0},
		{50 * time.Millisecond, 1, 100 * time.Millisecond},
		{4 * time.Millisecond, 0, 8 * time.Millisecond},
		{time.Minute, 7, mostRest}, // there was no leader
		{quietAfter, 0, 0},
	} {
		now, offset, added = now.Add(round.took), offset+100+round.others, added+100
		rest, small := x.ended(now, offset, added)
		if rest != round.rest || small != (round.rest > 0) {
			t.Errorf("after round %d: rests %v, small %v; want %v", i, rest, small, round.rest)
		}
		now = now.Add(rest)
	}
}
