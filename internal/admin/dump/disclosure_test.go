package dump

import (
	"fmt"
	"slices"
	"testing"

	"parley/log/event"
)

// A room that gets the name while a query runs is in the Disclosure before its first line is emitted.
func TestDisclosureWidensFirst(t *testing.T) {
	const other = "0aa0a000-0000-4000-8000-0000000000ff"
	in := func(offset event.Offset, room event.RoomID, e event.Event) event.Envelope {
		return event.Envelope{Offset: offset, At: event.Time(offset), Meta: event.Meta{Room: room}, Event: e}
	}
	log := list{
		in(1, "", &event.PoolFormed{Domain: "d.test"}),
		in(2, room, &event.RoomCreated{Info: event.RoomInfo{Name: "Board"}}),
		in(3, room, &event.RoomChanged{Info: event.RoomInfo{Name: "Old board"}}),
		in(4, other, &event.RoomCreated{Info: event.RoomInfo{Name: "Board"}}),
		in(5, other, &event.Posted{MessageID: 1}),
	}
	var steps []string
	var query *Prepared
	widened := func() error {
		steps = append(steps, fmt.Sprint("rooms: ", len(query.Disclosure().Rooms)))
		return nil
	}
	query, err := Prepare(t.Context(), log, 3, Query{Rooms: []string{"Board"}, From: 3, Widened: widened})
	if err != nil {
		t.Fatal(err)
	}
	err = query.Run(t.Context(), 5, func([]byte) error {
		steps = append(steps, "line")
		return nil
	})
	if want := []string{"line", "rooms: 2", "line", "line"}; err != nil || !slices.Equal(steps, want) {
		t.Errorf("%q, %v; want %q", steps, err, want)
	}
}
