package handover

import (
	"testing"

	"parley/internal/export/verdict"
)

func TestOnlyAnIncompleteReviewGetsAdvice(t *testing.T) {
	for result, want := range map[verdict.Result]int{verdict.Proven: 0, verdict.NotProven: 1} {
		if got := adviceOn(&verdict.Verdict{Proof: verdict.Supervision, Result: result}); len(got) != want {
			t.Errorf("%s: %q", result, got)
		}
	}
}
