package contents

import (
	"slices"
	"testing"

	"parley/internal/text/textkinds"
	"parley/log/event"
)

// The verifier's lists belong to the formats of proofs, so they cannot follow the declaration by themselves.
func TestOmissionsAreThoseDeclared(t *testing.T) {
	withMatches := textkinds.EventsExported(textkinds.WithMatches)
	quoting := textkinds.Events(func(k *textkinds.Kind) bool { return k.QuotesRooms })
	withholding := Selection{Withheld: []event.RoomID{"room"}}
	for _, kind := range event.Kinds() {
		e := event.Head{Envelope: event.Envelope{Event: event.New(kind)}}
		if canRevealMatches(e.Event) != slices.Contains(withMatches, kind) {
			t.Errorf("exports and the verifier disagree on whether %s can reveal a match", kind)
		}
		if withholding.withholds(NewScene(), &e) != slices.Contains(quoting, kind) {
			t.Errorf("exports and the verifier disagree on whether %s can quote a room", kind)
		}
	}
}
