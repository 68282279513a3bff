package sipfront

import (
	"strings"
	"testing"
	"unsafe"

	"parley/log/event"
	"parley/projections/chat"
)

// In a large pool the arrivals wait for minutes, so their memory decides how often garbage is collected.
func TestWaitingArrivalsTakeLittleMemory(t *testing.T) {
	const room, category = "00000000-0000-4000-8000-000000000001", "00000000-0000-4000-8000-000000000002"
	st := chat.NewState()
	fold := func(in event.RoomID, e event.Event) event.Envelope {
		envelope := event.Envelope{Offset: st.Offset() + 1, Event: e}
		envelope.Room, envelope.By, envelope.Node = in, "sip:ann@a.test", "n2"
		if err := st.Fold(envelope, nil); err != nil {
			t.Fatal(err)
		}
		return envelope
	}
	fold("", &event.PoolFormed{Domain: "a.test"})
	fold("", &event.CategoryCreated{Category: category, Info: event.CategoryInfo{Name: "C"}})
	fold(room, &event.RoomCreated{Info: event.RoomInfo{Name: "R", Category: category}})
	before := st.Clone()
	joined := fold(event.RoomID(strings.Clone(room)), &event.Joined{Endpoint: "e"})
	steps := new(Front).newRun([]event.Envelope{joined}, before, st).steps()
	if len(steps) != 1 || steps[0].change == nil || steps[0].act != nil {
		t.Fatalf("a join leads to %+v", steps)
	}
	arrival := steps[0].change
	stored, _ := st.Room(room)
	if unsafe.StringData(string(arrival.room)) != unsafe.StringData(string(stored.ID)) {
		t.Error("the arrival keeps a copy of the room's id")
	}
	if size := unsafe.Sizeof(*arrival); size > 48 {
		t.Errorf("an arrival has %d bytes", size)
	}
	d := &dialog{user: "sip:bob@a.test", collected: make([]*rosterChange, 1, mostCollected)}
	s := &shard{rooms: map[event.RoomID][]*dialog{room: {d}}}
	notQuiet := func() bool { return false }
	if n := testing.AllocsPerRun(100, func() { s.collect(nil, arrival, notQuiet) }); n > 0 || len(d.collected) < 100 {
		t.Errorf("a shard allocates %v times for an arrival, and has collected %d", n, len(d.collected))
	}
}
