package main

// The rotation is a row of jobs in a fixed order, cut into parts of equal cost. So a new test moves only the few jobs
// at the ends of the parts, and few parts compile for the race detector, each only for its own packages.

import (
	"cmp"
	"maps"
	"slices"
)

const (
	partCount = 10 // scripts/steps.sh has the same number
	allParts  = 0
)

// The steps of scripts/test.sh that take their tests from the rotation.
const (
	raceStep = "race"
	longStep = "long"
)

// Costs are seconds of processor time. These are the estimates for a package without the directive //suite:cost.
const (
	buildCost    = 5.0
	raceTestCost = 0.3
	longTestCost = 3.0
	slowTestCost = 15.0 // a long test of a slow package
)

// raceSurcharge makes room for the libraries, which each part with the race detector may have to compile again.
const raceSurcharge = 1.5

// job is a test that a step runs, or a whole step.
type job struct {
	step string
	test symbol
	cost float64
}

// wholeSteps are the steps of scripts/test.sh that choose their own tests.
var wholeSteps = []job{{step: "benchmarks", cost: 150}, {step: "simulation", cost: 180}, {step: "planted", cost: 340}}

// rotation returns all jobs in their order.
func (t *tree) rotation() []job {
	raceCost := func(p *pkg, tests float64) float64 {
		return raceSurcharge * cmp.Or(p.raceCost, buildCost+tests*raceTestCost)
	}
	longCost := func(p *pkg, tests float64) float64 {
		if p.slow {
			return cmp.Or(p.longCost, buildCost+tests*slowTestCost)
		}
		return cmp.Or(p.longCost, buildCost+tests*longTestCost)
	}
	return slices.Concat(
		t.jobsFor(raceStep, t.raced(), raceCost),
		t.jobsFor(longStep, t.longInRotation(), longCost),
		wholeSteps)
}

// jobsFor returns a job for each of some tests. Those of a package share its cost evenly.
func (t *tree) jobsFor(step string, tests testSet, packageCost func(p *pkg, tests float64) float64) []job {
	counts := map[string]float64{}
	for test := range tests {
		counts[test.dir]++
	}
	byPackageAndName := func(a, b symbol) int { return cmp.Or(cmp.Compare(a.dir, b.dir), cmp.Compare(a.name, b.name)) }
	var jobs []job
	for _, test := range slices.SortedFunc(maps.Keys(tests), byPackageAndName) {
		count := counts[test.dir]
		jobs = append(jobs, job{step, test, packageCost(t.packages[test.dir], count) / count})
	}
	return jobs
}

// jobsOf returns the jobs of a part, or of allParts. A job belongs to the part that contains its middle.
func (t *tree) jobsOf(part int) []job {
	if t.jobs == nil {
		t.jobs = t.rotation()
	}
	all := t.jobs
	if part == allParts {
		return all
	}
	partCost := costOf(all) / partCount
	var jobs []job
	before := 0.0
	for _, job := range all {
		if 1+int((before+job.cost/2)/partCost) == part {
			jobs = append(jobs, job)
		}
		before += job.cost
	}
	return jobs
}

func costOf(jobs []job) float64 {
	sum := 0.0
	for _, job := range jobs {
		sum += job.cost
	}
	return sum
}

func testsOf(jobs []job, step string) testSet {
	tests := testSet{}
	for _, job := range jobs {
		if job.step == step {
			tests[job.test] = true
		}
	}
	return tests
}

func stepsOf(jobs []job) []string {
	var steps []string
	for _, job := range jobs {
		steps = append(steps, job.step)
	}
	return slices.Compact(steps)
}
