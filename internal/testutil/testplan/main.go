// Command testplan reads the source below the current directory, and prints what the scripts pass to go test. Package
// suite has the marks that it looks for.
//
//	testplan all             the packages with tests, the slow ones first
//	testplan quick           those that are not slow
//	testplan race            those with goroutines, locks or atomics, also in their internal folder
//	testplan long            -run PATTERN and the packages of the tests that -short skips or shortens
//	testplan slow-with-race  the same for the tests that call suite.SlowWithRace
//	testplan benchmarks      the packages with benchmarks
package main

import (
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
	words, err := tree.plan(strings.Join(args, " "))
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(os.Stdout, strings.Join(words, " "))
	return err
}

// plan returns the arguments of go test for a kind of run.
func (t *tree) plan(kind string) ([]string, error) {
	switch kind {
	case "all":
		return t.selectPackages(func(*pkg) bool { return true }), nil
	case "quick":
		return t.selectPackages(func(p *pkg) bool { return !p.slow }), nil
	case "race":
		return t.selectPackages(func(p *pkg) bool { return t.hasConcurrentCode(p) && !p.noRace }), nil
	case "benchmarks":
		return t.selectPackages(func(p *pkg) bool { return p.hasBenchmarks }), nil
	case "long":
		return t.selectTests(shortened...), nil
	case "slow-with-race":
		return t.selectTests(symbol{suiteDir, "SlowWithRace"}), nil
	}
	return nil, fmt.Errorf("unknown kind of run %q", kind)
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

// selectPackages returns the paths of the chosen packages that have tests, the slow ones first.
func (t *tree) selectPackages(chosen func(*pkg) bool) []string {
	var slow, others []string
	for _, dir := range slices.Sorted(maps.Keys(t.packages)) {
		switch p := t.packages[dir]; {
		case len(p.tests) == 0 && !p.hasBenchmarks || !chosen(p):
		case p.slow:
			slow = append(slow, "./"+dir)
		default:
			others = append(others, "./"+dir)
		}
	}
	return append(slow, others...)
}

// selectTests returns the arguments that run the tests which use one of some symbols, directly or through helpers.
// go test takes one pattern for all packages, so a test of the same name in another of these packages runs too.
func (t *tree) selectTests(marks ...symbol) []string {
	users := t.usersOf(marks...)
	names := map[string]bool{}
	packages := t.selectPackages(func(p *pkg) (found bool) {
		for _, test := range p.tests {
			if users[symbol{p.dir, test}] {
				names[test] = true
				found = true
			}
		}
		return found
	})
	pattern := "^(" + strings.Join(slices.Sorted(maps.Keys(names)), "|") + ")$"
	return append([]string{"-run", pattern}, packages...)
}
