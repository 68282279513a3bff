package browser

import (
	"fmt"
	"strings"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
)

func TestBodyLimitBelongsToTheRoute(t *testing.T) {
	b := newHouse(t).bot(t, "bob", "secret bob", "Lobby")
	for _, path := range []string{"/messages/1", "/messages/%2Ffiles%2F", "/messages/%2Frooms%2Fr%2Ffiles%2Fk"} {
		if got := b.expect(b.do("PUT", path, strings.Repeat("x", maxBody+1)), 413); !strings.Contains(got, "262144") {
			t.Errorf("%s: %s", path, got)
		}
	}
}

func TestStreamsAreLimited(t *testing.T) {
	b := newHouse(t).bot(t, "bob", "secret bob", "Lobby")
	for range maxDeviceStreams {
		if resp := b.do("GET", "/messages", ""); resp.StatusCode != 200 {
			t.Fatal(resp.Status)
		}
	}
	resp := b.do("GET", "/messages", "")
	if got := b.expect(resp, 429); resp.Header.Get("Retry-After") == "" || !strings.Contains(got, "64") {
		t.Errorf("%v: %s", resp.Header, got)
	}
	b.expect(b.do("POST", "/messages", "posting goes on"), 200)

	f := newHouse(t).front
	phone := &device{key: key{user: "bob"}}
	f.streams["bob"] = maxUserStreams - 1
	if f.attend(phone) != nil || f.attend(&device{key: phone.key}) == nil || f.attend(&device{key: key{user: "alice"}}) != nil {
		t.Error("the limit is not that of one user")
	}
	if f.release(phone); f.attend(phone) != nil {
		t.Error("a closed stream counts")
	}
}

// A key means one request, even if the pool has stored it without the request, as version 0.2 did.
func TestKeys(t *testing.T) {
	h := newHouse(t)
	b := h.bot(t, "bob", "secret bob", "Lobby")
	send := func(method, path, body, header string, want int) string {
		t.Helper()
		return b.expect(b.do(method, path, body, "Content-Type", "application/json", "Idempotency-Key", header), want)
	}
	requests := [][2]string{{`{"text":"opened","key":"T-1"}`, "d1"}, {`{"text":"closed","key":"T-1"}`, "d2"}, {`{"text":"plain"}`, "d3"}}
	var first []string
	h.BeforeSubmit = func(r chat.Request) error {
		if post, ok := r.Command.(*chat.Post); ok && post.Text == "plain" {
			r.Key = chat.Origin{}.Key
			h.Must(t, r.Origin, post)
		}
		return nil
	}
	for _, r := range requests {
		first = append(first, send("POST", "/messages", r[0], r[1], 200))
	}
	h.BeforeSubmit = nil
	for i, r := range requests {
		got := send("POST", "/messages", r[0], r[1], 200)
		if got != first[i] || !strings.HasPrefix(got, fmt.Sprintf(`{"id":%d,`, i+1)) {
			t.Errorf("%s: %s, the first time %s", r, got, first[i])
		}
	}
	send("POST", "/messages", `{"text":"other"}`, "d3", 409)

	posted := send("POST", "/messages", `{"text":"a","key":17}`, "k", 200)
	if got := send("POST", "/messages", `{"key":"k","text":"a"}`, "", 200); got != posted {
		t.Errorf("%s, the first time %s", got, posted)
	}
	send("POST", "/messages", `{"text":"b"}`, "k", 409)
	send("POST", "/messages", `{"text":"a","alert":true}`, "k", 409)
	send("POST", "/messages", `{"text":"a","files":[{"id":"x"}]}`, "k", 409)
	send("PUT", "/messages/4", `{"text":"a"}`, "k", 409)
	send("DELETE", "/messages/4", "", "k", 409)
	send("DELETE", "/messages/4", "", "gone", 200)
	send("DELETE", "/messages/4", "", "gone", 200)
	send("DELETE", "/messages/3", "", "gone", 409)

	alice := h.tab(t).signIn("alice")
	alice.ask("POST", "/rooms/"+string(h.rooms["Lobby"])+"/posts", Post{Key: "k", Text: "a"}, nil, 200) // keys of others do not count
	lobby, _ := h.State().Room(h.rooms["Lobby"])
	other := h.Must(t, root, &chat.CreateRoom{Info: event.RoomInfo{Name: "Other", Category: lobby.Info.Category, Privacy: event.PrivacyOpen, Type: event.RoomNormal}})
	alice.ask("POST", "/rooms/"+string(other.Result.Room)+"/posts", Post{Key: "k", Text: "a"}, nil, 409)
}
