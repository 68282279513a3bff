package main

import (
	"strings"
	"testing"

	"parley/compliance/proof"
)

func TestVerdictDoesNotDenyDirectMessagesFromSlack(t *testing.T) {
	report := &proof.Report{Case: &proof.Case{Custodians: proof.Custodians{WithConversations: true}}}
	for unlisted, want := range []string{"nobody wrote", "the case lacks what others wrote"} {
		report.Said.UnlistedImports = unlisted
		if got := custodianNotes(report); len(got) != 1 || !strings.Contains(got[0], want) {
			t.Errorf("%d unlisted rooms: %q, want only %q", unlisted, got, want)
		}
	}
}
