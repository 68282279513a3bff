package state

import (
	"testing"
	"time"

	"parley/log/event"
)

func TestIDFloorsRiseWhateverTheLogTime(t *testing.T) {
	const minute, day = event.Time(time.Minute), event.Time(24 * time.Hour)
	now := event.Time(time.Date(2027, 1, 1, 12, 0, 0, 0, time.UTC).UnixNano())
	for name, c := range map[string]struct {
		last    uint64
		logTime event.Time
	}{
		"a true clock":          {event.IDFloorAt(now - day), now - minute},
		"a log that is ahead":   {0, now + 10*day},
		"a floor that is ahead": {event.IDFloorAt(now + 10*day), now - minute},
		"both are years ahead":  {event.IDFloorAt(now + 4000*day), now + 4000*day},
	} {
		first := nextIDFloor(c.last, c.logTime+minute/2, now) // this start has moved the log further than the next
		second := nextIDFloor(c.last, c.logTime, now+minute)
		if first <= max(c.last, event.IDFloorAt(c.logTime)) || second < first+60_000 || second >= 1e15 {
			t.Errorf("%s: the floors are %d, and a minute later %d", name, first, second)
		}
	}
}
