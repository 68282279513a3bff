package state

import (
	"fmt"
	"testing"

	"parley/log/event"
)

// Corrections, withdrawals and messages that were withdrawn are not new to anybody.
func TestAside(t *testing.T) {
	r := Room{}
	count := tally{}
	came := func(id uint64, replaces event.Replaced) {
		count.came(1, id, replaces)
		r.LastMessage, r.aside = count.LastMessage, count.aside
	}
	for id := uint64(1); id <= 300; id++ {
		came(id, event.Replaced{})
	}
	came(301, event.Replaced{MessageID: 299})
	came(302, event.Replaced{MessageID: 301, First: 299})
	came(303, event.Replaced{MessageID: 300, Withdrawn: true})
	came(304, event.Replaced{MessageID: 7, Withdrawn: true})
	for after, want := range map[uint64]string{0: "[300 301 302 303 304]", 302: "[303 304]", 304: "[]"} {
		if got := fmt.Sprint(r.Aside(after)); got != want {
			t.Errorf("after %d: %s, want %s", after, got, want)
		}
	}
	came(10_000, event.Replaced{}) // imported
	if got := r.Aside(0); got != nil {
		t.Errorf("much later: %v", got)
	}
}
