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
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/binaries"
	"parley/internal/testutil/suite"
)

//suite:slow it starts pools of processes
//suite:norace the nodes are processes of their own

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
func TestFixedSeeds(t *testing.T) {
	t.Parallel()
	runSeeds(t, 2, suite.Size(1, 4), suite.Size(100, 300))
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

// A seed omits some operations, so this test runs each of them, with all oracles. An outage needs more nodes, which
// TestEveryCommandIsReached has.
func TestEachOperationOnce(t *testing.T) {
	t.Parallel()
	p := plan{nodes: 1}
	for i, o := range operations {
		p.steps = append(p.steps, step{o, uint64(1 + i)})
	}
	runAndReport(t, p)
}

func TestNewSeeds(t *testing.T) {
	switch {
	case *replayed != "":
		runAndReport(t, parsePlan(t, *replayed))
	case *seedCount == 0:
		t.Skip("only with -whole.seeds: make whole")
	case *firstSeed == 0:
		runSeeds(t, 1000+rand.Uint64N(1e6), *seedCount, *stepCount)
	default:
		runSeeds(t, *firstSeed, *seedCount, *stepCount)
	}
}

func runSeeds(t *testing.T, first uint64, count, steps int) {
	for seed := first; seed < first+uint64(count); seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			runAndReport(t, generate(seed, steps))
		})
	}
}

// runAndReport runs a plan. For each kind of finding, it reports the shortest steps that it can find.
func runAndReport(t *testing.T, p plan) {
	p.oracle = cmp.Or(*onlyOracle, p.oracle)
	result := run(t, p)
	t.Log(result.summary())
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
