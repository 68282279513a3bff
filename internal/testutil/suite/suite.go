// Package suite lets a test say which of the Makefile's targets runs it, and how much of it.
//
// `make test` runs the core tests with -short. The core has the tests of stored data: those in a file released_test.go,
// and those named TestStored…, …Golden… or …OfReleases. CI then runs, also with -short, the packages that have at least
// 50 tests and are not slow, and in turn a third of the remaining tests.
//
// The rotation runs the tests that call Long, Size, testing.Short or rapid.Check without -short. It also runs the tests
// of concurrent packages with -short and the race detector. CI runs a tenth of the rotation, and `make test-long` all.
// CI always runs the long form of the tests of stored data, and of the tests named …Upgrade… in slow packages.
//
// These directives, in any test file, apply to the whole package:
//
//	//suite:core REASON    its tests are core tests. In the comment of a test, this applies to that test alone
//	//suite:slow REASON    it starts pools, processes or browsers: `make quick` leaves it out, and the other
//	                       targets start it early
//	//suite:norace REASON  it is not tested with the race detector
//	//suite:cost race=SECONDS long=SECONDS
//	                       its processor time in these steps of `make test-long`, if that is above a minute.
//	                       The parts of the rotation are balanced with it
//
// A file that cannot run with the race detector has the build constraint !race.
package suite

import "testing"

// Long leaves a test to the rotation.
func Long(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("a long test: make test-long")
	}
}

// Size returns how many cases a test tries: short with -short, and full in the rotation.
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
