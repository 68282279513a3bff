package contents

import (
	"testing"

	"parley/internal/export/omission"
	"parley/log/event"
)

func TestExportsAndTheVerifierAgreeOnTheReleasedOmissions(t *testing.T) {
	withholding := Selection{Withheld: []event.RoomID{"room"}}
	for _, kind := range event.Kinds() {
		e := event.Head{Envelope: event.Envelope{Event: event.New(kind)}}
		if canRevealMatches(e.Event) != omission.WithMatchesOnly(kind) {
			t.Errorf("exports and the verifier disagree on whether %s can reveal a match", kind)
		}
		if withholding.withholds(NewScene(), &e) != omission.WithAllRoomsOnly(kind) {
			t.Errorf("exports and the verifier disagree on whether %s can quote a room", kind)
		}
	}
}
