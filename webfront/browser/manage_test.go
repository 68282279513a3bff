package browser

import (
	"testing"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/view"
)

func TestManagerCannotLowerCoverage(t *testing.T) {
	h := newHouse(t)
	for name, days := range map[string]uint64{"Books": 30, "Chatter": 0, "Held": 30, "Free": 30} {
		info := event.CategoryInfo{Name: name, KeepDays: days, Allowed: []event.Principal{chat.Everyone},
			Creators: []event.Principal{aliceURI}}
		h.Must(t, root, &chat.CreateCategory{Info: info})
	}
	held, _ := h.State().CategoryByName("Held")
	h.Must(t, root, &chat.SetHold{Hold: "case", Info: event.HoldInfo{Categories: []event.CategoryID{held.ID}}})
	alice := h.tab(t).signIn("alice")
	var made view.Room
	create := body{"name": "Garden", "category": "Chatter", "managers": body{"set": []string{"alice"}}}
	alice.ask("POST", "/rooms", create, &made, 200)
	for _, move := range []struct {
		category string
		status   int
	}{{"Books", 200}, {"Chatter", 403}, {"Held", 200}, {"Free", 403}} {
		alice.ask("PATCH", "/rooms/"+string(made.ID), body{"category": move.category}, nil, move.status)
	}
}
