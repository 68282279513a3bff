package browser

import (
	"testing"
	"time"

	"parley/internal/testutil/auditlog"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/view"
)

func TestMessageAtATime(t *testing.T) {
	h := newHouse(t)
	alice, lobby := h.tab(t).signIn("alice"), "/rooms/"+string(h.rooms["Lobby"])
	textAt := func(at string) string {
		t.Helper()
		var got struct{ Messages []view.Message }
		alice.ask("GET", lobby+"/posts?at="+at, nil, &got, 200)
		if len(got.Messages) == 0 {
			return ""
		}
		return got.Messages[0].Text
	}
	if got := textAt("2020-01-01T00:00:00Z"); got != "" {
		t.Errorf("an empty room has %q", got)
	}
	var corrected Committed
	alice.ask("POST", lobby+"/posts", Post{Key: "1", Text: "frist"}, nil, 200)
	alice.ask("POST", lobby+"/posts", Post{Key: "2", Text: "second"}, nil, 200)
	alice.ask("PUT", lobby+"/posts/1", Post{Key: "3", Text: "first"}, &corrected, 200)
	imported := event.Time(time.Date(2001, 5, 1, 0, 0, 0, 0, time.UTC).UnixNano())
	h.Must(t, root, &chat.ImportMessages{Room: h.rooms["Lobby"], Sifted: true,
		Messages: []chat.ImportedMessage{{ID: 1, Author: aliceURI, PostedAt: imported, Text: "imported"}}})
	want := map[string]string{
		"0001-01-01T00:00:00Z":                "imported",
		"2001-05-01T00:00:00Z":                "imported",
		"2001-05-01T00:00:01Z":                "first",
		corrected.At.Format(time.RFC3339Nano): "second",
		"2200-01-01T00:00:00Z":                "second",
	}
	before := len(auditlog.Of[*event.HistoryRead](t, h.Log).Now())
	for at, text := range want {
		if got := textAt(at); got != text {
			t.Errorf("at %s is %q, want %q", at, got, text)
		}
	}
	if n := len(auditlog.Of[*event.HistoryRead](t, h.Log).Now()) - before; n != len(want) {
		t.Errorf("%d reads are recorded, want %d", n, len(want))
	}
	alice.ask("GET", lobby+"/posts?at=monday", nil, nil, 400)
	alice.ask("GET", lobby+"/posts?at=9999-01-01T00:00:00Z", nil, nil, 400)
	alice.ask("GET", "/rooms/"+string(h.rooms["Board"])+"/posts?at=2020-01-01T00:00:00Z", nil, nil, 404)
}
