package shell

import (
	"strings"
	"testing"
	"time"
)

func TestSteps(t *testing.T) {
	const erase = "\r\x1b[K"
	for _, c := range []struct {
		name                        string
		terminal, slow, json, quiet bool
		want                        string
	}{
		{name: "terminal", terminal: true, want: erase + "doctor: one\r" + erase + "doctor: two\r" + erase},
		{name: "quiet terminal", terminal: true, quiet: true},
		{name: "cron"},
		{name: "cron in an outage", slow: true, want: "parley: doctor: one\nparley: doctor: two\n"},
		{name: "a program in an outage", slow: true, json: true},
	} {
		var stderr strings.Builder
		a := &Shell{Stderr: &stderr, JSON: c.json, Quiet: c.quiet}
		steps := a.steps("doctor", c.terminal, time.Hour)
		steps.Begin("one")
		if c.slow {
			steps.becomeSlow()
		}
		steps.Begin("two")
		steps.Done()
		steps.becomeSlow() // the timer may fire during Done
		if stderr.String() != c.want {
			t.Errorf("%s: %q, want %q", c.name, stderr.String(), c.want)
		}
	}
}
