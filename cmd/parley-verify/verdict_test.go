package main

import (
	"strings"
	"testing"

	"parley/compliance/proof"
)

func TestVerdictDoesNotDenyDirectMessagesFromSlack(t *testing.T) {
	report := &proof.Report{Case: &proof.Case{Custodians: proof.Custodians{WithConversations: true}}}
	for unlisted, want := range []string{"nobody wrote", "lacks what others wrote"} {
		report.Said.UnlistedImports = unlisted
		if got := custodianNotes(report); len(got) != 1 || !strings.Contains(got[0], want) {
			t.Errorf("%d unlisted rooms: %q, want only %q", unlisted, got, want)
		}
	}
	report.Case.WithRooms = true // only the form of 0.5 has that
	if got := strings.Join(custodianNotes(report), "\n"); strings.Contains(got, "Slack") {
		t.Errorf("a case in the form of 0.5: %s", got)
	}
}
