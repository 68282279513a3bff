package admin_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"parley/internal/export/exportformat"
	"parley/internal/testutil/traits"
	"parley/log/event"
	"parley/projections/chat"
)

// Administrators see each trait of a message wherever they see its text, also in a pool that has imported it.
func TestTraitsReachAdministrators(t *testing.T) {
	const text = "with all traits"
	line := func(f *fixture, path, with string) string {
		for l := range strings.Lines(f.do("GET", path, "").Body.String()) {
			if strings.Contains(l, with) {
				return l
			}
		}
		return "nothing"
	}
	check := func(f *fixture, pool, text string, want event.Traits) {
		t.Helper()
		traits.Expect(t, pool+"showMessage in webfront/admin", line(f, "/rooms/Lobby/messages", text), text, want)
		traits.Expect(t, pool+"message in webfront/transfer", line(f, "/data/export", text), text, want)
		var past struct{ Screen []json.RawMessage }
		if err := json.Unmarshal([]byte(line(f, fmt.Sprint("/log/state?room=Lobby&at=", f.head()), text)), &past); err != nil {
			t.Fatalf("%sscreenOf in webfront/past: %v", pool, err)
		}
		traits.Expect(t, pool+"screenOf in webfront/past", string(past.Screen[len(past.Screen)-1]), text, want)
	}
	from := newFixture(t)
	room := from.talk()
	out := from.pool.Must(t, chat.Origin{By: "sip:alice@contoso.test", Endpoint: "e1", Node: "n1", Incarnation: 1}, &chat.Post{Room: room, Text: text, Traits: traits.Sample()})
	check(from, "", text, traits.Sample())

	to := newFixture(t)
	to.pool.Advance(time.Hour)
	want[exportformat.Result](to, 200, "POST", "/data/import", from.do("GET", "/data/export", "").Body.String())
	check(to, "after an import, ", text, traits.Sample())

	for kind, f := range map[string]*fixture{"posted": from, "message_imported": to} {
		traits.Expect(t, kind+" in internal/admin/dump", line(f, "/log/events?kind="+kind, text), text, traits.Sample())
	}

	from.pool.Must(t, chat.Origin{By: "admin:boss", Trusted: true},
		&chat.RemoveMessages{Room: room, Messages: []event.MessageRef{{MessageID: out.Result.MessageID, Offset: out.Offset}}, Replace: true, Text: "replaced since"})
	left := traits.Sample()
	left.BodyTraits = event.BodyTraits{}
	check(from, "after a removal, ", "replaced since", left)
}
