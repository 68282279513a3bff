package browser

import (
	"testing"

	"parley/internal/testutil/auditlog"
	"parley/log/event"
	"parley/projections/chat"
)

func TestAttemptsAcrossABarrierAreRecorded(t *testing.T) {
	h := newHouse(t)
	deal := h.closedRoom(t, "Deal", accountOf("bob"))
	h.Must(t, root, &chat.SetWall{Info: event.WallInfo{Name: "Deals", A: accountOf("alice"), B: accountOf("bob")}})
	alice := h.tab(t).signIn("alice")
	for range 3 { // each asks the leader, after the record of the one before
		alice.ask("GET", deal+"/history", nil, nil, 404)
	}
	if got := auditlog.Of[*event.WallRefused](t, h.Log).Await(1); len(got) != 1 || got[0].Attempt != event.AttemptRoom {
		t.Errorf("the records are %+v", got)
	}
}
