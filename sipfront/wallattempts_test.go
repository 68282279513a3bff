package sipfront_test

import (
	"slices"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
)

func TestAttemptsAcrossABarrierAreRecorded(t *testing.T) {
	s := serveDirect(t, true)
	// It freezes the lobby, which is open to both.
	s.must(&chat.SetWall{Info: event.WallInfo{Name: "Deals", A: principal("alice"), B: principal("erin")}})
	phone := s.messenger("alice", "phone", "")
	statuses := []int{phone.write(addressOf("room-lobby"), "hello"), phone.write(addressOf("erin"), "hello")}
	var recorded []event.Attempt
	for _, e := range s.ofKind(event.KindWallRefused).Await(2) {
		if refused, ok := e.Event.(*event.WallRefused); ok && e.By == principal("alice") {
			recorded = append(recorded, refused.Attempt)
		}
	}
	want := []event.Attempt{event.AttemptRoom, event.AttemptConversation}
	if !slices.Equal(statuses, []int{404, 403}) || !slices.Equal(recorded, want) {
		t.Errorf("the answers are %v, and the records %v", statuses, recorded)
	}
}
