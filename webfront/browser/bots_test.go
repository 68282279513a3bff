package browser

import (
	"bufio"
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"
)

// bot is a program with a token.
type bot struct {
	t     *testing.T
	h     *house
	token string
}

func (b *bot) do(method, path, body string, header ...string) *http.Response {
	b.t.Helper()
	r, err := http.NewRequestWithContext(b.t.Context(), method, b.h.server.URL+BotPrefix+path, strings.NewReader(body))
	if err != nil {
		b.t.Fatal(err)
	}
	if b.token != "" {
		r.Header.Set("Authorization", "Bearer "+b.token)
	}
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	resp, err := b.h.server.Client().Do(r)
	if err != nil {
		b.t.Fatal(err)
	}
	b.t.Cleanup(func() { _ = resp.Body.Close() })
	return resp
}

// expect returns the body of an answer with a status.
func (b *bot) expect(resp *http.Response, status int) string {
	b.t.Helper()
	body, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != status {
		b.t.Fatalf("%s %s, %v, want %d", resp.Status, body, err, status)
	}
	return string(body)
}

func (h *house) bot(t *testing.T, user, password, room string) *bot {
	b := &bot{t: t, h: h}
	r, err := http.NewRequestWithContext(t.Context(), "POST", h.server.URL+BotPrefix+"/rooms/"+room+"/token", nil)
	if err != nil {
		t.Fatal(err)
	}
	r.SetBasicAuth(user, password)
	resp, err := h.server.Client().Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	var issued Token
	if err := json.NewDecoder(resp.Body).Decode(&issued); err != nil {
		t.Fatal(err)
	}
	b.token = issued.Token
	return b
}

// listen returns the lines of a stream, and a function that returns the next message in them.
func (b *bot) listen(query string) (lines *bufio.Scanner, next func() Heard) {
	lines = bufio.NewScanner(b.do("GET", "/messages"+query, "").Body)
	lines.Buffer(nil, 1<<20)
	return lines, func() (m Heard) {
		b.t.Helper()
		for lines.Scan() {
			if lines.Text() == "" {
				continue
			}
			if err := json.Unmarshal(lines.Bytes(), &m); err != nil {
				b.t.Fatal(err)
			}
			return m
		}
		b.t.Fatal("the stream ended", lines.Err())
		return m
	}
}

func TestBots(t *testing.T) {
	h := newHouse(t)
	if b := h.bot(t, "bob", "wrong", "Lobby"); b.token != "" {
		t.Error("a token for a wrong password")
	}
	if b := h.bot(t, "bob", "secret bob", "Board"); b.token != "" {
		t.Error("a token for a room that bob may not enter")
	}
	b := h.bot(t, "bob", "secret bob", "lobby")

	// Text and JSON are posted. A repeated request with a key posts once.
	b.expect(b.do("POST", "/messages", "build 42 is green\n", "Content-Type", "application/x-www-form-urlencoded"), 200)
	for range 2 {
		b.expect(b.do("POST", "/messages", `{"text": "from a hook", "username": "other systems add fields"}`, "Content-Type", "application/json", "Idempotency-Key", "k1"), 200)
	}
	b.expect(b.do("POST", "/messages", "", "Content-Type", "text/plain"), 400)

	// A program that listens gets what it missed, and then each message once.
	_, next := b.listen("?after=1")
	if m := next(); m.ID != 2 || m.Text != "from a hook" || m.Room != h.rooms["Lobby"] {
		t.Errorf("missed: %+v", m)
	}
	other := &bot{t: t, h: h}
	other.expect(other.do("POST", "/messages?token="+b.token, "live"), 200)
	if m := next(); m.ID != 3 || m.Text != "live" || m.By.Name != "Bob" {
		t.Errorf("live: %+v", m)
	}

	// The token is good for nothing else, and can be revoked.
	alice := h.tab(t)
	alice.client.Jar = nil
	req, err := http.NewRequestWithContext(t.Context(), "GET", h.server.URL+Prefix+"/me", nil)
	if err != nil {
		t.Fatal(err)
	}
	req.AddCookie(&http.Cookie{Name: "__Host-parley", Value: b.token})
	me, err := alice.client.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	b.expect(me, 401)
	b.expect(other.do("POST", "/messages", "x"), 401)
	b.expect(b.do("DELETE", "/token", ""), 204)
	b.expect(b.do("POST", "/messages", "x"), 401)

	// A new password ends all tokens of the user.
	b = h.bot(t, "bob", "secret bob", string(h.rooms["Lobby"]))
	b.expect(b.do("POST", "/messages", "still here"), 200)
	h.setPassword(t, "bob", "another", false)
	b.expect(b.do("POST", "/messages", "x"), 401)

	r, _ := h.State().Room(h.rooms["Lobby"])
	if r.LastMessage != 4 {
		t.Errorf("%d messages, want 4", r.LastMessage)
	}
}
