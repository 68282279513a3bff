package clocks

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"parley/log/event"
)

func TestMajorityOrEarliestClock(t *testing.T) {
	for others, want := range map[string]time.Duration{
		"": 0, "0": 0, "5h": 0, "-5h": -5, "5h 5h": 5, "-5h -5h": -5, "-5h 5h": -5, "0 5h": 0, "-5h 0": 0, "3h 5h": 0,
		"0 5h 5h": 0, "-5h -5h 0": -5, "4h 5h 6h": 0, "0 0 5h 5h": 0, "0 5h 5h 5h": 5, "-5h -5h 0 0": 0,
	} {
		var all []ahead
		for _, f := range strings.Fields(others) {
			by, err := time.ParseDuration(f)
			if err != nil {
				t.Fatal(err)
			}
			all = append(all, ahead{by: by})
		}
		if got, _ := choose(all); got != want*time.Hour {
			t.Errorf("%q: %v, want %d hours", others, got, want)
		}
	}
}

func TestPausedLeaderKeepsItsReadings(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		now := func() event.Time { return event.Time(time.Now().UnixNano()) }
		c := New(func() event.Time { return now() + event.Time(time.Hour) }, 4*time.Second)
		c.Learn("n2", now(), time.Now())
		if !strings.Contains(c.Problem(), "1h0m0s ahead of that of n2") {
			t.Errorf("the problem is %q", c.Problem())
		}
		time.Sleep(10 * time.Second)
		if c.Now() != now() {
			t.Errorf("the time is %s, want %s", c.Now(), now())
		}
	})
}

func TestNowAllocatesNothing(t *testing.T) {
	c := New(func() event.Time { return 1 }, time.Hour)
	for _, node := range []event.NodeID{"n2", "n3", "n4", "n5"} {
		c.Learn(node, 1, time.Now())
	}
	if n := testing.AllocsPerRun(100, func() { c.Now() }); n != 0 {
		t.Errorf("%v allocations", n)
	}
}
