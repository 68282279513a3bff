// Command testplan reads the source below the current directory, and prints which tests a step of scripts/test.sh runs.
// Each line has a package and the names of its chosen tests. Package suite has the marks that it looks for.
//
//	testplan core            the tests of `make test`
//	testplan other [PART]    all other tests, or those that CI runs with -short beside a part of the rotation
//	testplan upgrade         the long tests that CI runs each time: those of upgrades and of stored data
//	testplan race [PART]     the tests that the rotation, or one part of it, runs with the race detector
//	testplan long [PART]     the tests that it runs without -short
//	testplan steps [PART]    the steps of scripts/test.sh that it needs, on one line
//	testplan quick           the packages that are not slow, without names of tests
//	testplan benchmarks      the packages with benchmarks, without names of tests
//	testplan slow-with-race  the tests that call suite.SlowWithRace
//	testplan changed DIR     the tests that are new or changed, compared with the earlier source in DIR
package main

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "testplan:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	if len(args) == 0 || len(args) > 2 {
		return errors.New("usage: testplan KIND [PART | DIR]")
	}
	tree, err := load(os.DirFS("."))
	if err != nil {
		return err
	}
	lines, err := tree.plan(args[0], strings.Join(args[1:], ""))
	if err != nil {
		return err
	}
	for _, line := range lines {
		if _, err := fmt.Fprintln(os.Stdout, line); err != nil {
			return err
		}
	}
	return nil
}

// plan returns the lines that the command prints.
func (t *tree) plan(kind, argument string) ([]string, error) {
	if kind == "changed" {
		earlier, err := parse(os.DirFS(argument)) // it may have directives of its time
		if err != nil {
			return nil, err
		}
		return t.testLines(t.changedSince(earlier)), nil
	}
	part, err := parsePart(argument)
	if err != nil {
		return nil, err
	}
	switch kind {
	case "core":
		return t.testLines(t.core()), nil
	case "other":
		return t.testLines(t.other(part)), nil
	case "upgrade":
		return t.testLines(t.longInEachRun()), nil
	case raceStep, longStep:
		return t.testLines(testsOf(t.jobsOf(part), kind)), nil
	case "steps":
		return []string{strings.Join(stepsOf(t.jobsOf(part)), " ")}, nil
	case "quick":
		return t.packageLines(func(p *pkg) bool { return len(p.tests) > 0 && !p.slow }), nil
	case "benchmarks":
		return t.packageLines(func(p *pkg) bool { return p.hasBenchmarks }), nil
	case "slow-with-race":
		return t.testLines(t.testsUsing(slowWithRace)), nil
	}
	return nil, fmt.Errorf("unknown kind of run %q", kind)
}

func parsePart(text string) (int, error) {
	if text == "" {
		return allParts, nil
	}
	part, err := strconv.Atoi(text)
	if err != nil || part < 1 || part > partCount {
		return 0, fmt.Errorf("the rotation has the parts 1 to %d, and no part %q", partCount, text)
	}
	return part, nil
}

// testLines returns a line for each package that has some of the tests.
func (t *tree) testLines(tests testSet) []string {
	names := map[string][]string{}
	for test := range tests {
		names[test.dir] = append(names[test.dir], test.name)
	}
	var lines []string
	for _, dir := range t.startOrder(func(p *pkg) bool { return len(names[p.dir]) > 0 }) {
		slices.Sort(names[dir])
		lines = append(lines, "./"+dir+" "+strings.Join(names[dir], " "))
	}
	return lines
}

// packageLines returns a line for each chosen package.
func (t *tree) packageLines(chosen func(*pkg) bool) []string {
	var lines []string
	for _, dir := range t.startOrder(chosen) {
		lines = append(lines, "./"+dir)
	}
	return lines
}

// startOrder returns the directories of the chosen packages in the order in which go test is to start them.
func (t *tree) startOrder(chosen func(*pkg) bool) []string {
	var slow, others []string
	// The smallest come last, so that no processor waits long for the end.
	mostTestsFirst := func(a, b string) int {
		return cmp.Or(cmp.Compare(len(t.packages[b].tests), len(t.packages[a].tests)), cmp.Compare(a, b))
	}
	for _, dir := range slices.SortedFunc(maps.Keys(t.packages), mostTestsFirst) {
		switch p := t.packages[dir]; {
		case !chosen(p):
		case p.slow:
			slow = append(slow, dir)
		default:
			others = append(others, dir)
		}
	}
	return interleave(slow, others)
}

// interleave spreads the slow packages over the first half of the others. So the others use the processors while a slow
// one waits for its timers, and no slow one is left to run alone at the end.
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
