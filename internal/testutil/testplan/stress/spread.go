package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
)

// batchSize is the most tests that one process runs. Small batches keep one package from using up the time.
const batchSize = 3

type outcome int

const (
	passed outcome = iota
	failed
	stopped // at the end of the time
)

// target is a package with the tests to repeat. They run in their order, round after round.
type target struct {
	dir   string
	tests []string
	runs  int // of single tests that have passed

	busy bool // the tests of a package share their ports, so only one process runs them at a time
	last outcome
}

func (t *target) rounds() int { return t.runs / len(t.tests) }

func (t *target) nextBatch() []string {
	first := t.runs % len(t.tests)
	return t.tests[first:min(first+batchSize, len(t.tests))]
}

// spread runs batches of tests until ctx ends, or each test has passed count times. A package ends at its first
// failure.
func spread(ctx context.Context, targets []*target, workers, count int, run func(*target, []string) outcome) {
	var mu sync.Mutex
	var group sync.WaitGroup
	for range workers {
		group.Go(func() {
			mu.Lock()
			defer mu.Unlock()
			for ctx.Err() == nil {
				t := furthestBehind(targets, count)
				if t == nil {
					return
				}
				t.busy = true
				batch := t.nextBatch()
				mu.Unlock()
				result := run(t, batch)
				mu.Lock()
				t.busy, t.last = false, result
				if result == passed {
					t.runs += len(batch)
				}
			}
		})
	}
	group.Wait()
}

// furthestBehind returns the package that is to run next, or nil if none can.
func furthestBehind(targets []*target, count int) *target {
	ready := slices.DeleteFunc(slices.Clone(targets), func(t *target) bool {
		return t.busy || t.last != passed || t.rounds() >= count
	})
	if len(ready) == 0 {
		return nil
	}
	return slices.MinFunc(ready, func(a, b *target) int {
		return cmp.Or(cmp.Compare(a.rounds(), b.rounds()), cmp.Compare(a.runs, b.runs))
	})
}

// report returns a line for each package, and whether none has failed.
func report(targets []*target) (text string, ok bool) {
	var lines strings.Builder
	all, unreached, failures := 0, 0, 0
	byDir := func(a, b *target) int { return cmp.Compare(a.dir, b.dir) }
	for _, t := range slices.SortedFunc(slices.Values(targets), byDir) {
		all += len(t.tests)
		left := t.tests[min(t.runs, len(t.tests)):]
		unreached += len(left)
		switch {
		case t.last == failed:
			failures++
			fmt.Fprintf(&lines, "FAIL\t%s\tin round %d\n", t.dir, t.rounds()+1)
		case t.last == stopped:
			batch := t.nextBatch()
			fmt.Fprintf(&lines, "?   \t%s\tnot finished in round %d: %s\n",
				t.dir, t.rounds()+1, strings.Join(batch, " "))
			left = left[min(len(batch), len(left)):]
		case len(left) == 0:
			fmt.Fprintf(&lines, "ok  \t%s\ttests: %d, rounds: %d\n", t.dir, len(t.tests), t.rounds())
		}
		if t.last != failed && len(left) > 0 {
			fmt.Fprintf(&lines, "?   \t%s\tnot reached: %s\n", t.dir, strings.Join(left, " "))
		}
	}
	fmt.Fprintf(&lines, "%d of %d tests have passed at least once. Failed packages: %d\n", all-unreached, all, failures)
	return lines.String(), failures == 0 && (all == 0 || unreached < all)
}
