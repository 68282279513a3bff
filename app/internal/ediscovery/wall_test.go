package ediscovery

import (
	"testing"

	"parley/internal/admin/adminapi"
	"parley/projections/chat"
)

// The older report lacks indirect access and reveals all events, so no other refusal may lead to it.
func TestOnlyAnOlderNodeIsAskedForAnOlderReport(t *testing.T) {
	for problem, want := range map[*adminapi.Problem]bool{
		{Cause: chat.CauseUnknownParameter, Subject: "short"}:   true,
		{Cause: chat.CauseUnknownParameter, Subject: "version"}: true,
		{Detail: `version="3" is not one of [1 2]`}:             true,
		{Detail: "the period begins in the future"}:             false,
	} {
		problem.Code = string(chat.CodeInvalid)
		if got := isBefore05(problem); got != want {
			t.Errorf("%+v: got %t, want %t", *problem, got, want)
		}
	}
}
