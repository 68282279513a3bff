package views

import (
	"log/slog"
	"reflect"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/projectionstest"
)

// All readers of a log get the same events in memory.
func TestNoProjectionChangesAnEvent(t *testing.T) {
	const events = 2000
	shared, untouched := projectionstest.NewLog(t), projectionstest.NewLog(t)
	projectionstest.NewLife(shared, 1).Until(events)
	projectionstest.Copy(t, shared, untouched)
	if _, err := untouched.Commit(untouched.LastIndex()); err != nil {
		t.Fatal(err)
	}
	ignore := func([]event.Envelope, *chat.State, *chat.State) {}
	v, err := Open(t.Context(), t.TempDir(), shared.Log, slog.New(slog.DiscardHandler), nil, ignore)
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	v.Search.Release()
	for _, r := range v.Runners() {
		projectionstest.Wait(t, r, events)
	}

	got, err := shared.Read(1, events)
	if err != nil {
		t.Fatal(err)
	}
	want, err := untouched.Read(1, events)
	if err != nil {
		t.Fatal(err)
	}
	for i := range events {
		if !reflect.DeepEqual(got[i], want[i]) {
			t.Fatalf("event %d has become %+v; it was %+v", i+1, got[i].Event, want[i].Event)
		}
	}
}
