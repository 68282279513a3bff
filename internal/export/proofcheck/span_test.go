package proofcheck

import (
	"strings"
	"testing"
	"time"

	"parley/compliance/proof"
	"parley/log/event"
)

// A selection with an index covers the time between the events next to it, even if it has no event itself.
func TestSpanOfAnIndexedSelection(t *testing.T) {
	noon := func(day int) event.Time { return event.Time(time.Date(2026, 3, day, 12, 0, 0, 0, time.UTC).UnixNano()) }
	r := &proof.Report{First: 100, Last: 200, Before: noon(1), After: noon(9), Case: new(proof.Case),
		Selection: &proof.Selection{Indexed: true}}
	for _, c := range []struct{ from, to, finding string }{
		{"2026-03-02", "2026-03-08", ""},
		{"100", "200", ""},
		{"2026-03-01", "", "can lack events since 2026-03-01"},
		{"2026-03-01T12:00:00Z", "", "can lack events since"},
		{"99", "", "can lack events since 99"},
		{"", "2026-03-09", "can lack events until 2026-03-09"},
		{"", "2026-03-09T12:00:00Z", "can lack events until"},
		{"", "201", "can lack events until 201"},
		{"2026-03-10", "", "can lack events until 2026-03-10"},
	} {
		wanted, err := parseSpan(c.from, c.to)
		if err != nil {
			t.Fatal(err)
		}
		got := wanted.missing(r)
		if (len(got) == 0) != (c.finding == "") || len(got) > 0 && !strings.Contains(got[0].What, c.finding) {
			t.Errorf("--from %q --to %q: %v, want %q", c.from, c.to, got, c.finding)
		}
	}
}

// The index rules out later imports only for the period that a selection states, whatever events are next to it.
func TestSpanBeyondThePeriodOfAnIndexedSelection(t *testing.T) {
	noon := func(day int) event.Time { return event.Time(time.Date(2026, 3, day, 12, 0, 0, 0, time.UTC).UnixNano()) }
	r := &proof.Report{First: 1, Last: 200, After: noon(20), Case: &proof.Case{Since: noon(5), Until: noon(9)},
		Selection: &proof.Selection{Indexed: true}}
	for _, c := range []struct {
		from, to string
		findings int
	}{{"2026-03-06", "2026-03-08", 0}, {"2015-01-01", "", 1}, {"", "2026-03-15", 1}} {
		wanted, err := parseSpan(c.from, c.to)
		if err != nil {
			t.Fatal(err)
		}
		if got := wanted.missing(r); len(got) != c.findings {
			t.Errorf("--from %q --to %q: %v, want %d findings", c.from, c.to, got, c.findings)
		}
	}
}

// All messages of an import have one time. A proof that begins or ends between them does not cover this time.
func TestEqualTimes(t *testing.T) {
	for _, c := range []struct {
		before, after event.Time
		want          int
	}{{0, 11, 1}, {10, 11, 1}, {9, 11, 0}, {9, 10, 1}, {10, 10, 2}, {9, 0, 1}} {
		at := bound{at: 10}
		r := &proof.Report{First: 304, Last: 306, From: 10, To: 10, Before: c.before, After: c.after}
		if got := (span{at, at}).missing(r); len(got) != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}

func TestEndFromAClockThatWasAhead(t *testing.T) {
	for _, c := range []struct {
		to, sure, now event.Time
		want          int
	}{{10, 0, 99, 0}, {10, 11, 99, 0}, {10, 10, 99, 1}, {10, 0, 9, 1}, {0, 5, 99, 0}} {
		r := &proof.Report{First: 1, Last: 9, To: 900, SureUntil: c.sure}
		if got := (span{to: bound{at: c.to}}).doubted(r, c.now); len(got) != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}

func TestSelectionWithoutIndexCoversNoSpan(t *testing.T) {
	r := &proof.Report{Case: new(proof.Case), Selection: &proof.Selection{Events: 5}}
	if len((span{from: bound{text: "1", offset: 1}}).missing(r)) != 1 {
		t.Error("it covers a span")
	}
}
