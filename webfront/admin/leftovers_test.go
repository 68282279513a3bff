package admin_test

import (
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
)

// A replacement text goes with the last message that has it.
func TestReplacementGoesWithItsMessages(t *testing.T) {
	p := newPlace(t, true)
	p.say("alice", "one")
	p.say("alice", "two")
	p.takes(2, rm, `{"all":true,"replace_message":"for both"}`)
	both := p.head()
	p.takes(1, rm, `{"id":1,"remove":true}`)
	p.erased()
	p.takes(1, rm, `{"id":2,"replace_message":"for the second"}`)
	second := p.head() - 1
	p.erased(both)
	p.has("for the second")
	p.takes(1, "/clear", p.upToNow())
	p.erased(both, second)
}

// A room takes its topics, descriptions and searches along, except those that a hold covers, until that is released.
func TestRoomTakesItsTexts(t *testing.T) {
	p := newPlace(t, true)
	other := p.place("Other", true)
	change := func(room, body string) event.Offset {
		return want[objects.Room](p.fixture, 200, "PATCH", "/rooms/"+room, body).Revision
	}
	gone := []event.Offset{change("Desk", `{"topic":"first"}`), p.search("bob", "anything"), p.get("anything")}
	change("Other", `{"topic":"stays"}`)
	other.search("bob", "anything", p.id)
	held := change("Desk", `{"description":"second"}`)
	p.pool.Must(t, chat.Origin{By: "admin:other", Trusted: true}, &chat.SetHold{Hold: "case",
		Info: event.HoldInfo{FromOffset: held, Categories: []event.CategoryID{must(p.pool.State().Room(p.id)).Info.Category}}})
	removed := want[adminapi.Removed](p.fixture, 200, "DELETE", "/rooms/Desk", "")
	if removed.Note == "" || p.at(removed.Offset).Kind() != event.KindRoomRemoved {
		t.Errorf("%+v", removed)
	}
	p.erased(gone...)

	want[adminapi.Removed](p.fixture, 200, "DELETE", "/holds/case", "")
	left, err := p.pool.Traces.Leftovers(t.Context(), p.pool.State(), "")
	if err != nil || len(left) != 1 {
		t.Fatal(left, err)
	}
	p.pool.Must(t, chat.Origin{By: "node:n1", Trusted: true}, left[0])
	p.erased(append(gone, held)...)
	if left, err := p.pool.Traces.Leftovers(t.Context(), p.pool.State(), ""); err != nil || len(left) != 0 {
		t.Error(left, err)
	}
}

func must(r chat.Room, _ bool) chat.Room { return r }
