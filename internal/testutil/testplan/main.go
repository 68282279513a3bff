// Command testplan reads the source below the current directory, and prints one line of arguments for each call of go
// test. Package suite has the marks that it looks for.
//
//	testplan all             the packages with tests
//	testplan quick           those that are not slow
//	testplan race            those with goroutines, locks or atomics, also in their internal folder
//	testplan race-in-ci      the same, but only every third test of the slow packages
//	testplan long            -run PATTERN and the packages of the tests that -short skips or shortens
//	testplan long-in-ci      the same, except in the packages whose long tests CI leaves out
//	testplan slow-with-race  the same for the tests that call suite.SlowWithRace
//	testplan benchmarks      the packages with benchmarks
//	testplan changed DIR     the tests that are new or changed, compared with the earlier source in DIR
package main

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
)

// shortened are the functions through which -short skips a test, or tries fewer cases.
var shortened = []symbol{
	{"testing", "Short"}, {suiteDir, "Long"}, {suiteDir, "Size"},
	{"pgregory.net/rapid", "Check"}, {"pgregory.net/rapid", "MakeCheck"}, // a fifth of the cases
}

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "testplan:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	tree, err := load(os.DirFS("."))
	if err != nil {
		return err
	}
	calls, err := tree.plan(strings.Join(args, " "))
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(os.Stdout, strings.Join(calls, "\n"))
	return err
}

// plan returns the arguments of each call of go test for a kind of run.
func (t *tree) plan(kind string) ([]string, error) {
	if dir, ok := strings.CutPrefix(kind, "changed "); ok {
		earlier, err := load(os.DirFS(dir))
		if err != nil {
			return nil, err
		}
		return t.selectChanged(earlier), nil
	}
	switch kind {
	case "all":
		return t.selectPackages(func(*pkg) bool { return true }), nil
	case "quick":
		return t.selectPackages(func(p *pkg) bool { return !p.slow }), nil
	case "race":
		return t.selectPackages(t.isRaced), nil
	case "race-in-ci":
		return slices.Concat(
			t.selectPackages(func(p *pkg) bool { return t.isRaced(p) && !p.slow }),
			t.selectThird(func(p *pkg) bool { return t.isRaced(p) && p.slow })), nil
	case "benchmarks":
		return t.selectPackages(func(p *pkg) bool { return p.hasBenchmarks }), nil
	case "long":
		return t.selectTests(shortened...), nil
	case "long-in-ci":
		inCI := &tree{packages: maps.Clone(t.packages), usedBy: t.usedBy}
		maps.DeleteFunc(inCI.packages, func(_ string, p *pkg) bool { return p.longByHand })
		return inCI.selectTests(shortened...), nil
	case "slow-with-race":
		return t.selectTests(symbol{suiteDir, "SlowWithRace"}), nil
	}
	return nil, fmt.Errorf("unknown kind of run %q", kind)
}

func (t *tree) isRaced(p *pkg) bool { return t.hasConcurrentCode(p) && !p.noRace }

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

// selectPackages returns one call for the chosen packages that have tests, or none.
func (t *tree) selectPackages(chosen func(*pkg) bool) []string {
	var slow, others []string
	// The smallest come last, so that no processor waits long for the end.
	mostTestsFirst := func(a, b string) int {
		return cmp.Or(cmp.Compare(len(t.packages[b].tests), len(t.packages[a].tests)), cmp.Compare(a, b))
	}
	for _, dir := range slices.SortedFunc(maps.Keys(t.packages), mostTestsFirst) {
		switch p := t.packages[dir]; {
		case len(p.tests) == 0 && !p.hasBenchmarks || !chosen(p):
		case p.slow:
			slow = append(slow, "./"+dir)
		default:
			others = append(others, "./"+dir)
		}
	}
	if len(slow)+len(others) == 0 {
		return nil
	}
	return []string{strings.Join(interleave(slow, others), " ")}
}

// interleave spreads the slow packages over the first half of the others. go test starts packages in this order. So the
// others use the processors while a slow one waits for its timers, and no slow one is left to run alone at the end.
func interleave(slow, others []string) []string {
	var all []string
	gap := len(others) / (2 * max(len(slow), 1))
	for _, dir := range slow {
		all = append(all, dir)
		all = append(all, others[:gap]...)
		others = others[gap:]
	}
	return append(all, others...)
}

// selectTests returns the calls that run the tests which use one of some symbols, directly or through helpers.
func (t *tree) selectTests(marks ...symbol) []string {
	users := t.usersOf(marks...)
	return t.selectByName(func(p *pkg, test int) bool { return users[symbol{p.dir, p.tests[test]}] })
}

// selectThird returns the calls that run every third test of the chosen packages.
func (t *tree) selectThird(chosen func(*pkg) bool) []string {
	return t.selectByName(func(p *pkg, test int) bool { return test%3 == 0 && chosen(p) })
}

// selectByName returns the calls that run the chosen tests, which are given by their place in pkg.tests.
// go test takes one pattern for all packages, so a test of the same name in another of these packages runs too.
func (t *tree) selectByName(chosen func(p *pkg, test int) bool) []string {
	names := map[string]bool{}
	calls := t.selectPackages(func(p *pkg) (found bool) {
		for i, test := range p.tests {
			if chosen(p, i) {
				names[test] = true
				found = true
			}
		}
		return found
	})
	for i := range calls {
		calls[i] = runFlag(names) + " " + calls[i]
	}
	return calls
}

// runFlag returns the flag of go test that runs exactly the named tests.
func runFlag(tests map[string]bool) string {
	return "-run ^(" + strings.Join(slices.Sorted(maps.Keys(tests)), "|") + ")$"
}
