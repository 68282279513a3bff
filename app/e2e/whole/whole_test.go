// Package whole is the whole-product test. It runs random steps on a pool of real processes, and compares answers that
// must agree. The steps come from the table in operations_test.go, and the comparisons from that in oracles_test.go.
// No oracle has a model of the rules.
//
//	make whole                                  new seeds; SEEDS and STEPS say how many
//	make whole SEED=17 SEEDS=1                  one seed again
//	make whole REPLAY="post#17004 reply#17009"  the steps that a failure has printed
//
// The packages below this one have scripted tests, which use the same pool and clients.
package whole

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/binaries"
	"parley/internal/testutil/suite"
)

//suite:slow it starts pools of processes
//suite:norace the nodes are processes of their own
//suite:cost long=720

var (
	seedCount  = flag.Int("whole.seeds", 0, "how many seeds TestNewSeeds tries")
	firstSeed  = flag.Uint64("whole.seed", 0, "the first of these seeds; 0: a random one")
	stepCount  = flag.Int("whole.steps", 300, "steps of each seed")
	replayed   = flag.String("whole.replay", "", "steps that TestNewSeeds runs in the place of seeds")
	shrinkFor  = flag.Duration("whole.shrink", 2*time.Minute, "how long to look for fewer steps after a failure")
	program    = flag.String("whole.program", "", "another parley to test, such as that of a release")
	onlyOracle = flag.String("whole.oracle", "", "the only oracle to ask, which is quicker")
)

func TestMain(m *testing.M) { os.Exit(binaries.Run(m)) }

// An odd seed runs on one node, and an even seed on three.
//
//suite:core it tries the whole product
func TestFixedSeeds(t *testing.T) {
	t.Parallel()
	runSeeds(t, 2, suite.Size(1, 4), func(seed uint64) plan { return generate(seed, suite.Size(100, 300)) })
}

// These steps have shown faults that are mended.
func TestMendedFaults(t *testing.T) {
	t.Parallel()
	for fault, steps := range map[string]string{
		"an export with a denied member is refused":  "only:export-and-import deny#10070",
		"an export with the history off is refused":  "only:export-and-import post#90028 history#90035",
		"a rejoin records history that was not sent": "post#1040045 sip-message#1040048 pause#1 sip-read#1040049",
		"an export has a withheld room's topic feed": "topic-feed#1040047",
		"an export names a room behind a barrier":    "barrier#1 enter#11",
		"an answer reads what another sign-in has shown": "sip-sign-in#1040006 direct#1040040 pause#1 " +
			"sip-message#1040048 pause#2",
		"Who saw this? lacks the downloads of an erased message": "share-file#5 download#6 remove-message#7",
	} {
		t.Run(fault, func(t *testing.T) {
			t.Parallel()
			runAndReport(t, parsePlan(t, steps))
		})
	}
}

// A seed omits some operations, and passes if the pool refuses others. So this test repeats each operation until it
// succeeds, with all oracles.
//
//suite:core it tries each operation
func TestEachOperationSucceeds(t *testing.T) {
	t.Parallel()
	p := plan{nodes: 1, retries: mostRetries}
	for _, o := range operations {
		if o.weight > 0 && !slices.Contains(clusterOperations, o.name) {
			p.add(o)
		}
	}
	result := runAndReport(t, p)
	demandSuccess(t, result, result.withoutSuccess()...)
}

func TestEachClusterOperationSucceeds(t *testing.T) {
	t.Parallel()
	p := plan{nodes: 3, retries: mostRetries}
	for _, name := range clusterOperations {
		p.add(operationNamed(name))
	}
	result := runAndReport(t, p)
	demandSuccess(t, result, result.withoutSuccess()...)
}

// mostRetries is enough for an operation that needs luck with its choices.
const mostRetries = 20

// demandSuccess fails the test if an operation has not succeeded in a run that has come to its end.
func demandSuccess(t *testing.T, r *result, demanded ...*operation) {
	for _, o := range demanded {
		if r.successes[o] == 0 && len(r.findings) == 0 {
			t.Errorf("the operation %s never succeeds:\n%s", o, lastSteps(r.traceOf(o)))
		}
	}
}

// A cluster and a single server go from the previous release to this version, back, and forward again.
func TestRollingUpgradeAndWayBack(t *testing.T) {
	if os.Getenv(releasedPrograms) == "" {
		t.Skip("needs the program of the previous release: make test-long")
	}
	t.Parallel()
	for _, seed := range []uint64{6, 9} {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			result := runAndReport(t, withUpgrade(generate(seed, suite.Size(30, 100))))
			demandSuccess(t, result, upgradeOperations...)
		})
	}
}

func TestNewSeeds(t *testing.T) {
	switch {
	case *replayed != "":
		runAndReport(t, parsePlan(t, *replayed))
	case *seedCount == 0:
		t.Skip("only with -whole.seeds: make whole")
	case *firstSeed == 0:
		runSeeds(t, 1000+rand.Uint64N(1e6), *seedCount, generateNew)
	default:
		runSeeds(t, *firstSeed, *seedCount, generateNew)
	}
}

// generateNew lets every third seed begin with the previous release, if its program is there.
func generateNew(seed uint64) plan {
	p := generate(seed, *stepCount)
	if seed%3 == 0 && os.Getenv(releasedPrograms) != "" {
		return withUpgrade(p)
	}
	return p
}

func runSeeds(t *testing.T, first uint64, count int, planOf func(seed uint64) plan) {
	for seed := first; seed < first+uint64(count); seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			runAndReport(t, planOf(seed))
		})
	}
}

// runAndReport runs a plan. For each kind of finding, it reports the shortest steps that it can find.
func runAndReport(t *testing.T, p plan) *result {
	p.oracle = cmp.Or(*onlyOracle, p.oracle)
	result := run(t, p)
	t.Log(result.summary())
	p.steps, p.retries = result.steps, 0 // a replay has the retries as steps
	for _, found := range result.findings {
		if found.oracle == "health" {
			t.Logf("the last warnings of the nodes:\n%s", lastWarnings(result.serverLogs))
		}
		deadline := time.Now().Add(*shrinkFor)
		shortest, trace := p.upTo(found.afterSteps), result.trace
		shortest = shrink(shortest, found.oracle, func(fewer plan) bool {
			if time.Now().After(deadline) {
				return false
			}
			again := run(t, fewer)
			same, fails := again.finding(found.kind)
			if fails {
				found.detail, trace = same.detail, again.trace
			}
			return fails
		})
		t.Errorf("%s, oracle %q, after %d steps: %s\n%s\n\nThe shortest steps found (%d):\nmake whole REPLAY=%q\n%s",
			t.Name(), found.oracle, found.afterSteps, found.kind, found.detail, len(shortest.steps), shortest,
			lastSteps(trace[:min(len(trace), len(shortest.steps))]))
	}
	return result
}

// lastSteps returns the end of a trace, which is all of it if shrinking has succeeded.
func lastSteps(trace []string) string {
	const mostSteps = 15
	return strings.Join(trace[max(0, len(trace)-mostSteps):], "")
}

func lastWarnings(serverLogs string) string {
	const mostLines = 10
	lines := regexp.MustCompile(`.*"level":"(WARN|ERROR)".*\n`).FindAllString(serverLogs, -1)
	return strings.Join(lines[max(0, len(lines)-mostLines):], "")
}
