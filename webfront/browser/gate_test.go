package browser

import (
	"errors"
	"fmt"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"

	"parley/internal/testutil/auditlog"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/internal/signin"
)

// during returns the events that do leads to.
func (h *house) during(t *testing.T, do func()) (out []event.Event) {
	t.Helper()
	from := h.Log.Head().Offset + 1
	do()
	for _, e := range auditlog.From(t, h.Log, from).Now() {
		out = append(out, e.Event)
	}
	return out
}

// The page shows corrections in the place of their first versions. The log has them as read, wherever their own place is.
func TestVersionsAreRecorded(t *testing.T) {
	h := newHouse(t)
	alice, bob, lobby := h.tab(t).signIn("alice"), h.tab(t).signIn("bob"), h.rooms["Lobby"]
	for i, path := range []string{"", "", "", "/1", "/2", "", "/3"} {
		method := "PUT"
		if path == "" {
			method = "POST"
		}
		alice.ask(method, "/rooms/"+string(lobby)+"/posts"+path, Post{Key: fmt.Sprint(i), Text: fmt.Sprint("text", i+1)}, nil, 200)
	}
	var shown, recorded string
	for _, e := range h.during(t, func() { shown = bob.history(lobby, "?before=4") }) {
		recorded += fmt.Sprintf("%d-%d ", e.(*event.HistoryRead).First, e.(*event.HistoryRead).Last)
	}
	if shown != "1 text4 as 4; 2 text5 as 5; 3 text7 as 7" || recorded != "1-3 4-5 7-7 " {
		t.Errorf("shown: %s; recorded: %s", shown, recorded)
	}
}

func TestSearchInManyRooms(t *testing.T) {
	h := newHouse(t)
	bob, lobby := h.tab(t).signIn("bob"), h.rooms["Lobby"]
	bob.ask("POST", "/rooms/"+string(lobby)+"/posts", Post{Key: "1", Text: "budget"}, nil, 200)
	for i, info := 0, room(h, "Lobby"); i < chat.MaxJoinRooms; i++ {
		info.Name = fmt.Sprint("Room ", i)
		h.Must(t, root, &chat.CreateRoom{Info: info})
	}
	for text, want := range map[string]*event.MessageSearched{
		"budget":  {Rooms: []event.RoomID{lobby}, Found: 1, Shown: []event.Hit{{Room: lobby, MessageID: 1}}},
		"nothing": {},
	} {
		events := h.during(t, func() { bob.ask("GET", "/messages?text="+text, nil, nil, 200) })
		if len(events) != 1 {
			t.Fatalf("%s: %d events", text, len(events))
		}
		got := events[0].(*event.MessageSearched)
		want.Endpoint, want.Query, want.Limit, want.Everywhere = got.Endpoint, event.Query{Text: text, Match: event.MatchAll}, hitsPerPage, true
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v", text, got)
		}
	}
}

func TestDownloadEndsWithTheSignIn(t *testing.T) {
	h := newHouse(t)
	h.tab(t).signIn("bob").listen()
	c := &call{front: h.front, w: httptest.NewRecorder()}
	h.front.mu.Lock()
	for _, d := range h.front.devices {
		c.device = d
	}
	h.front.mu.Unlock()
	file, piece := slow{strings.NewReader("0123456789"), c}, make([]byte, 4)
	if n, err := file.Read(piece); n != 4 || err != nil {
		t.Fatal(n, err)
	}
	h.Must(t, root, &chat.SignOut{User: c.device.user})
	if n, err := file.Read(piece); n != 0 || !errors.Is(err, signin.ErrSignIn) {
		t.Errorf("after the sign-out: %d bytes, %v", n, err)
	}
}
