// Package suite lets a test say which of the Makefile's targets runs it, and how much of it.
//
// `make test` runs all tests with -short. `make test-long` runs those that call Long, Size, testing.Short or
// rapid.Check again without it. It also runs the tests of concurrent packages with -short and the race detector.
//
// Three directives, in any test file, apply to the whole package:
//
//	//suite:slow REASON     it starts pools, processes or browsers: `make quick` leaves it out, and the other
//	                        targets start it early. CI runs every third of its tests with the race detector
//	//suite:norace REASON   it is not tested with the race detector
//	//suite:longbyhand REASON  CI leaves out its long tests; `make test-long` runs them
//
// A file that cannot run with the race detector has the build constraint !race.
package suite

import "testing"

// Long leaves a test to `make test-long`.
func Long(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("a long test: make test-long")
	}
}

// Size returns how many cases a test tries: short in `make test`, and full in `make test-long`.
func Size[N ~int | ~int64 | ~uint64](short, full N) N {
	if testing.Short() {
		return min(short, full)
	}
	return full
}

// SlowWithRace marks a test that tries many cases or much data. Only `make soak` runs it with the race detector.
func SlowWithRace(t testing.TB) {
	t.Helper()
	if raceDetector && testing.Short() {
		t.Skip("too slow with the race detector: make soak")
	}
}
