package duties

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"parley/internal/views/eventindex"
	"parley/log/event"
)

func TestDailyRootDue(t *testing.T) {
	const hour, formed = event.Time(time.Hour), event.Time(1000 * time.Hour)
	last := eventindex.Commit{Offset: 50, Marker: 49, At: formed + 100*hour}
	for name, c := range map[string]struct {
		last eventindex.Commit
		head event.Offset
		now  event.Time
		want bool
	}{
		"a new pool":         {eventindex.Commit{}, 9, formed + 23*hour, false},
		"an upgraded pool":   {eventindex.Commit{}, 9, formed + 24*hour, true},
		"within a day":       {last, 99, last.At + 23*hour, false},
		"after a day":        {last, 51, last.At + 24*hour, true},
		"without new events": {last, 50, last.At + 48*hour, false},
		"a corrected clock":  {last, 51, last.At - 48*hour, true},
	} {
		if got := dailyRootDue(c.last, formed, c.head, c.now); got != c.want {
			t.Errorf("%s: due is %v", name, got)
		}
	}
}

func TestIndexProblem(t *testing.T) {
	const day = event.Time(24 * time.Hour)
	wrong := eventindex.Commit{Offset: 50, At: day, Node: "n2"}
	right := eventindex.Commit{Offset: 60, At: day, Node: "n1"}
	for _, c := range []struct {
		checks eventindex.Checks
		now    event.Time
		want   string
	}{
		{eventindex.Checks{}, day, "<nil>"},
		{eventindex.Checks{Roots: 1, Last: right}, day, "<nil>"},
		{eventindex.Checks{Roots: 1, Wrong: 1, Last: wrong, LastWrong: wrong}, 30 * day, "n2 recorded in event 50"},
		{eventindex.Checks{Roots: 2, Wrong: 1, Last: right, LastWrong: wrong}, 7 * day, "later roots agree"},
		{eventindex.Checks{Roots: 2, Wrong: 1, Last: right, LastWrong: wrong}, 8 * day, "<nil>"},
	} {
		if got := fmt.Sprint(indexProblem(c.checks, c.now)); !strings.Contains(got, c.want) {
			t.Errorf("%+v: got %q, want %q", c.checks, got, c.want)
		}
	}
}
