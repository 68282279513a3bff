package main

// This file says where each test runs.

import (
	"hash/crc32"
	"regexp"
	"strings"
)

// shortened are the functions through which -short skips a test, or tries fewer cases.
var shortened = []symbol{
	{"testing", "Short"}, {suiteDir, "Long"}, {suiteDir, "Size"},
	{"pgregory.net/rapid", "Check"}, {"pgregory.net/rapid", "MakeCheck"}, // a fifth of the cases
}

var slowWithRace = symbol{suiteDir, "SlowWithRace"}

var storedDataName = regexp.MustCompile(`^TestStored|Golden|OfReleases$`)

const (
	// largePackage is the number of tests from which a package that is not slow costs so little for each test that CI
	// always runs it. In smaller packages, linking costs most.
	largePackage = 50
	// shortShares is the number of runs among which CI divides the remaining short tests. With 1, each run has all.
	shortShares = 3
)

// testSet is a set of tests of any packages.
type testSet map[symbol]bool

func (t *tree) testsWhere(chosen func(p *pkg, test test) bool) testSet {
	tests := testSet{}
	for _, p := range t.packages {
		for _, test := range p.tests {
			if chosen(p, test) {
				tests[test.symbol] = true
			}
		}
	}
	return tests
}

// testsUsing returns the tests that use one of some symbols, directly or through helpers.
func (t *tree) testsUsing(marks ...symbol) testSet {
	users := t.usersOf(marks...)
	return t.testsWhere(func(_ *pkg, test test) bool { return users[test.symbol] })
}

// isOfStoredData reports whether a test reads what a release has stored, or compares bytes with a golden file.
func (test test) isOfStoredData() bool {
	return test.file == "released_test.go" || storedDataName.MatchString(test.name)
}

// core returns the tests of `make test`, which runs them with -short.
func (t *tree) core() testSet {
	return t.testsWhere(func(p *pkg, test test) bool { return p.core || test.core || test.isOfStoredData() })
}

// longInEachRun returns the tests that CI always runs without -short.
func (t *tree) longInEachRun() testSet {
	long := t.testsUsing(shortened...)
	return t.testsWhere(func(p *pkg, test test) bool {
		upgradesPool := p.slow && strings.Contains(test.name, "Upgrade")
		return long[test.symbol] && (upgradesPool || test.isOfStoredData())
	})
}

// longInRotation returns the other tests that -short skips or shortens.
func (t *tree) longInRotation() testSet {
	long, inEachRun := t.testsUsing(shortened...), t.longInEachRun()
	return t.testsWhere(func(_ *pkg, test test) bool { return long[test.symbol] && !inEachRun[test.symbol] })
}

// raced returns the tests that the rotation runs with -short and the race detector.
func (t *tree) raced() testSet {
	concurrent := map[*pkg]bool{}
	for _, p := range t.packages {
		concurrent[p] = t.hasConcurrentCode(p)
	}
	return t.testsWhere(func(p *pkg, test test) bool { return concurrent[p] && !p.noRace && !test.noRace })
}

// hasConcurrentCode reports whether a package is concurrent, or one in its internal folder. Those are often tested only
// through it.
func (t *tree) hasConcurrentCode(p *pkg) bool {
	for dir, other := range t.packages {
		if other.concurrent && (other == p || strings.HasPrefix(dir+"/", p.dir+"/internal/")) {
			return true
		}
	}
	return false
}

// other returns the tests that `make test` leaves out. For a part of the rotation, it returns only those whose turn it
// is, and that CI does not run in their long form or with the race detector.
func (t *tree) other(part int) testSet {
	core := t.core()
	if part == allParts {
		return t.testsWhere(func(_ *pkg, test test) bool { return !core[test.symbol] })
	}
	jobs := t.jobsOf(part)
	long, raced := testsOf(jobs, longStep), testsOf(jobs, raceStep)
	inEachRun, skippedWithRace := t.longInEachRun(), t.testsUsing(slowWithRace)
	return t.testsWhere(func(p *pkg, test test) bool {
		id := test.symbol
		runsElsewhere := core[id] || inEachRun[id] || long[id] || raced[id] && !skippedWithRace[id]
		return !runsElsewhere && p.hasTurn(test, part)
	})
}

// hasTurn reports whether the short form of a test runs with a part. Only names decide, so a test keeps its turns when
// others come and go. A slow package is divided among the turns, and any other is linked for one of them.
func (p *pkg) hasTurn(test test, part int) bool {
	name := p.dir
	if p.slow {
		name = test.name
	} else if len(p.tests) >= largePackage {
		return true
	}
	return int(crc32.ChecksumIEEE([]byte(name))%shortShares) == part%shortShares
}
