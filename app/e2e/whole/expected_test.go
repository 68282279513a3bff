package whole

import (
	"slices"
	"testing"
)

// An expectedFailure is a fault that is not mended yet, with steps that show it. Seeds go on after such a finding.
type expectedFailure struct{ oracle, kind, steps string }

// expectedFailures are also in docs/known-issues.md. Whoever mends one deletes it here and there.
var expectedFailures = []expectedFailure{}

func isExpected(f finding) bool {
	return slices.ContainsFunc(expectedFailures, func(e expectedFailure) bool { return e.kind == f.kind })
}

func isUnexpected(f finding) bool { return !isExpected(f) }

func TestExpectedFailuresStillFail(t *testing.T) {
	t.Parallel()
	for _, expected := range expectedFailures {
		t.Run(expected.kind, func(t *testing.T) {
			t.Parallel()
			steps := parsePlan(t, expected.steps)
			steps.oracle = expected.oracle
			var last *result
			for range 3 { // a busy node may not have recorded a device's acknowledgement during a pause
				last = run(t, steps)
				if _, found := last.finding(expected.kind); found {
					return
				}
			}
			t.Errorf("these steps pass. If the fault is mended, delete it from expectedFailures:\n%s%+v",
				lastSteps(last.trace), last.findings)
		})
	}
}
