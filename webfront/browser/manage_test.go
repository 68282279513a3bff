package browser

import (
	"testing"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/view"
)

func TestManagerIsWarnedOfLessCoverage(t *testing.T) {
	h := newHouse(t)
	for name, days := range map[string]uint64{"Books": 30, "Chatter": 0, "Held": 0, "Free": 0} {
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
	for _, category := range []string{"Books", "Chatter", "Held", "Free"} {
		var moved changedRoom
		alice.ask("PATCH", "/rooms/"+string(made.ID), body{"category": category}, &moved, 200)
		if moved.Category != category || moved.LessCovered != (category == "Chatter") {
			t.Errorf("after the move to %s: %+v", category, moved)
		}
	}
}
