package main

import (
	"io/fs"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// countRuns returns how often each test is in the plans of some kinds.
func countRuns(t *testing.T, tree *tree, part string, kinds ...string) map[symbol]int {
	t.Helper()
	runs := map[symbol]int{}
	for _, kind := range kinds {
		lines, err := tree.plan(kind, part)
		if err != nil {
			t.Fatal(err)
		}
		for _, line := range lines {
			words := strings.Fields(line)
			for _, name := range words[1:] {
				runs[symbol{strings.TrimPrefix(words[0], "./"), name}]++
			}
		}
	}
	return runs
}

func projectTree(t *testing.T) *tree {
	t.Helper()
	tree, err := loadProject()
	if err != nil {
		t.Fatal(err)
	}
	return tree
}

// Any four runs of CI in a row have every test. No run has the short form of a test beside another form, except in
// `make test`.
func TestRunsOfCIHaveEveryTest(t *testing.T) {
	tree := projectTree(t)
	all := tree.testsWhere(func(*pkg, test) bool { return true })
	core, inEachRun := countRuns(t, tree, "", "core"), countRuns(t, tree, "", "upgrade")
	skippedWithRace := tree.testsUsing(slowWithRace)
	turns := map[symbol]string{} // for each part, whether the test runs (x) or not (-)
	for part := 1; part <= partCount; part++ {
		short := countRuns(t, tree, strconv.Itoa(part), "other")
		long := countRuns(t, tree, strconv.Itoa(part), longStep)
		raced := countRuns(t, tree, strconv.Itoa(part), raceStep)
		for test := range all {
			elsewhere := core[test] + inEachRun[test] + long[test]
			if !skippedWithRace[test] {
				elsewhere += raced[test]
			}
			switch {
			case short[test] > 0 && elsewhere > 0:
				t.Errorf("part %d: %v runs in the step other, and in another step", part, test)
			case short[test] > 0 || elsewhere > 0:
				turns[test] += "x"
			default:
				turns[test] += "-"
			}
		}
	}
	for test, parts := range turns {
		p := tree.packages[test.dir]
		missed := "----"
		if !p.slow && len(p.tests) >= largePackage {
			missed = "-"
		}
		if strings.Contains(parts+parts, missed) {
			t.Errorf("%v runs only with these parts: %s", test, parts)
		}
	}
}

func TestTenPartsAreTheWholeRotation(t *testing.T) {
	tree := projectTree(t)
	inEachRun := countRuns(t, tree, "", "upgrade")
	var steps []string
	parts := map[string]map[symbol]int{raceStep: {}, longStep: {}}
	for part := 1; part <= partCount; part++ {
		stepsOfPart := stepsOf(tree.jobsOf(part))
		steps = append(steps, stepsOfPart...)
		for _, step := range stepsOfPart {
			if parts[step] != nil {
				for test, runs := range countRuns(t, tree, strconv.Itoa(part), step) {
					parts[step][test] += runs
				}
			}
		}
	}
	for test := range tree.testsUsing(shortened...) {
		if runs := parts[longStep][test] + inEachRun[test]; runs != 1 {
			t.Errorf("the long form of %v has %d places", test, runs)
		}
	}
	for test := range tree.raced() {
		if runs := parts[raceStep][test]; runs != 1 {
			t.Errorf("%d parts run %v with the race detector", runs, test)
		}
	}

	script, err := fs.ReadFile(project, "scripts/test.sh")
	if err != nil {
		t.Fatal(err)
	}
	want := "\nrotation=\"" + strings.Join(slices.Compact(steps), " ") + "\""
	if !strings.Contains(string(script), want) {
		t.Errorf("the parts have other steps than make test-long: scripts/test.sh lacks %s", want)
	}
}

func TestPartsHaveSimilarCosts(t *testing.T) {
	tree := projectTree(t)
	mean := costOf(tree.jobsOf(allParts)) / partCount
	for part := 1; part <= partCount; part++ {
		jobs := tree.jobsOf(part)
		cost := costOf(jobs)
		t.Logf("part %d: %.0f s for %v", part, cost, stepsOf(jobs))
		if cost < mean*0.6 || cost > mean*1.4 {
			t.Errorf("part %d costs %.0f s, and the mean is %.0f s: divide its largest test or step", part, cost, mean)
		}
	}
}

func TestCostlyPackageIsDividedAmongParts(t *testing.T) {
	var source strings.Builder
	source.WriteString("import \"testing\"\n//suite:cost long=1000000\n")
	for i := range partCount {
		source.WriteString("func Test" + strconv.Itoa(i) + "() { testing.Short() }\n")
	}
	tree := treeOf(t, map[string]string{"a/a_test.go": source.String()})
	for part := 1; part <= partCount; part++ {
		lines, err := tree.plan(longStep, strconv.Itoa(part))
		if want := "./a Test" + strconv.Itoa(part-1); err != nil || !slices.Equal(lines, []string{want}) {
			t.Errorf("part %d: %q, %v; want %q", part, lines, err, want)
		}
	}
	for _, part := range []string{"0", "11", "one"} {
		if _, err := tree.plan(longStep, part); err == nil {
			t.Errorf("the part %q has a plan", part)
		}
	}
}

// `make test` has tests of the real clients, of the whole product, and of stored data.
func TestCoreOfTheProject(t *testing.T) {
	tree := projectTree(t)
	core, long := tree.core(), tree.testsUsing(symbol{suiteDir, "Long"})
	for _, dir := range []string{
		"webfront/realbrowser", "sipfront/realclient", "app/e2e/whole", "internal/testutil/released", "log/event",
	} {
		runs := func(test test) bool { return core[test.symbol] && !long[test.symbol] }
		if !slices.ContainsFunc(tree.packages[dir].tests, runs) {
			t.Errorf("make test runs no test of ./%s", dir)
		}
	}
}
