package main

import (
	"context"
	"strings"
	"sync"
	"testing"
)

func newTargets() []*target {
	return []*target{
		{dir: "./large", tests: strings.Fields("A B C D E F G")},
		{dir: "./small", tests: strings.Fields("X")},
	}
}

func TestEachTestRunsOnceBeforeAnyIsRepeated(t *testing.T) {
	var batches []string
	spread(t.Context(), newTargets(), 1, 2, func(_ *target, tests []string) outcome {
		batches = append(batches, strings.Join(tests, ""))
		return passed
	})
	if got, want := strings.Join(batches, " "), "ABC X DEF G X ABC DEF G"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestEndOfTheTimeNamesWhatWasNotReached(t *testing.T) {
	ctx, endTime := context.WithCancel(t.Context())
	defer endTime()
	targets := newTargets()
	spread(ctx, targets, 1, 20, func(_ *target, tests []string) outcome {
		if tests[0] == "D" {
			endTime()
			return stopped
		}
		return passed
	})
	const want = "?   \t./large\tnot finished in round 1: D E F\n?   \t./large\tnot reached: G\n" +
		"ok  \t./small\ttests: 1, rounds: 1\n" +
		"4 of 8 tests have passed at least once. Failed packages: 0\n"
	if text, ok := report(targets); !ok || text != want {
		t.Errorf("%v, %q; want %q", ok, text, want)
	}
}

func TestTestThatHangsInALaterRoundIsNotOK(t *testing.T) {
	targets := []*target{{dir: "./small", tests: []string{"X"}}}
	spread(t.Context(), targets, 1, 20, func(small *target, _ []string) outcome {
		if small.rounds() == 1 {
			return stopped
		}
		return passed
	})
	if text, _ := report(targets); !strings.HasPrefix(text, "?   \t./small\tnot finished in round 2: X\n") {
		t.Errorf("the report is %q", text)
	}
}

func TestFailureEndsOnlyItsPackage(t *testing.T) {
	targets := newTargets()
	var running sync.Map
	spread(t.Context(), targets, 6, 20, func(target *target, _ []string) outcome {
		if _, twice := running.LoadOrStore(target, true); twice {
			t.Errorf("%s runs twice at a time", target.dir)
		}
		defer running.Delete(target)
		if target.dir == "./small" && target.runs == 4 {
			return failed
		}
		return passed
	})
	const want = "ok  \t./large\ttests: 7, rounds: 20\nFAIL\t./small\tin round 5\n"
	if text, ok := report(targets); ok || !strings.HasPrefix(text, want) {
		t.Errorf("%v, %q; want a failure and %q", ok, text, want)
	}
}
