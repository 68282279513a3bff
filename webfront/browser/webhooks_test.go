package browser

import (
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
)

func TestWebhookAnswersAsSlack(t *testing.T) {
	h := newHouse(t)
	b := h.bot(t, "bob", "secret bob", "lobby")
	_, next := b.listen("")
	send := func(method, path, body string, status int) string {
		t.Helper()
		r, err := http.NewRequestWithContext(t.Context(), method, h.server.URL+path, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		resp, err := h.server.Client().Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		answer := b.expect(resp, status)
		if !strings.HasPrefix(resp.Header.Get("Content-Type"), "text/plain") || strings.Contains(answer, b.token) {
			t.Errorf("%s: %q has the type %s", body, answer, resp.Header.Get("Content-Type"))
		}
		return answer
	}
	webhook := WebhookPrefix + "/" + b.token
	for _, end := range []string{"", "/", "/credential", "/" + b.token} {
		if answer := send("POST", webhook+end, `{"text":"*a*","key":"the same"}`, 200); answer != "ok" {
			t.Errorf("the answer is %q", answer)
		}
		if m := next(); m.Text != "**a**" {
			t.Errorf("the message is %q", m.Text)
		}
	}
	send("POST", webhook, `{"text":"`+strings.Repeat("\x1b[31mfailed\n", 1000)+`"}`, 200)
	if m := next(); m.Title != "[31mfailed" {
		t.Errorf("a long text has the title %q", m.Title)
	}
	for _, c := range []struct {
		method, path, body string
		status             int
		answer             string
	}{
		{"POST", webhook, `{"channel":"#a"}`, 400, "no_text"},
		{"POST", webhook, `{"text":`, 400, "invalid_payload: the JSON"},
		{"POST", webhook, strings.Repeat(" ", maxBody+1), 413, "invalid_payload: the request is larger"},
		{"POST", webhook + "x", `{"text":"a"}`, 403, "invalid_token"},
		{"POST", WebhookPrefix + "/", `{"text":"a"}`, 403, "invalid_token"},
		{"GET", webhook, "", 405, "invalid_method"},
	} {
		if answer := send(c.method, c.path, c.body, c.status); !strings.HasPrefix(answer, c.answer) {
			t.Errorf("%.20s: %q, want %q", c.body, answer, c.answer)
		}
	}
	lobby := room(h, "Lobby")
	lobby.Disabled = true
	h.Must(t, root, &chat.ChangeRoom{ID: h.rooms["Lobby"], Info: lobby,
		Access: []event.Access{{Principal: chat.Everyone, Role: event.RoleMember}}})
	if answer := send("POST", webhook, `{"text":"a"}`, 404); !strings.HasPrefix(answer, "channel_not_found") {
		t.Errorf("in a disabled room: %q", answer)
	}
}

func TestIgnoredChannelIsLoggedOnce(t *testing.T) {
	serverLog, err := os.Create(filepath.Join(t.TempDir(), "server.log"))
	if err != nil {
		t.Fatal(err)
	}
	defer serverLog.Close()
	h := newHouse(t, func(c *Config) { c.Logger = slog.New(slog.NewTextHandler(serverLog, nil)) })
	b := h.bot(t, "bob", "secret bob", "lobby")
	for _, c := range []struct {
		channel  string
		warnings int
	}{{"", 0}, {"#lobby", 0}, {"#builds", 1}, {"#alerts", 1}} {
		body := strings.NewReader(fmt.Sprintf(`{"text":"a","channel":%q}`, c.channel))
		r, err := http.NewRequestWithContext(t.Context(), "POST", h.server.URL+WebhookPrefix+"/"+b.token, body)
		if err != nil {
			t.Fatal(err)
		}
		resp, err := h.server.Client().Do(r)
		if err != nil {
			t.Fatal(err)
		}
		b.expect(resp, 200)
		resp.Body.Close()
		logged, err := os.ReadFile(serverLog.Name())
		if err != nil || strings.Count(string(logged), "ignores the field channel") != c.warnings {
			t.Errorf("after %q the server log has %q, %v", c.channel, logged, err)
		}
	}
}

func TestTokenNamesItsWebhook(t *testing.T) {
	h := newHouse(t)
	b := &bot{t: t, h: h}
	answer := b.expect(b.do("POST", "/rooms/Lobby/token", "", "Authorization", "Basic Ym9iOnNlY3JldCBib2I="), 201)
	token := strings.Split(answer, `"`)[3]
	if !strings.Contains(answer, `"webhook":"`+h.server.URL+"/hooks/"+token+`"`) {
		t.Errorf("the answer is %s", answer)
	}
}

func TestBotAnswersOnlyEarlierMessages(t *testing.T) {
	b := newHouse(t).bot(t, "bob", "secret bob", "lobby")
	_, next := b.listen("")
	for _, c := range []struct {
		method, path, value string
		status              int
		want                uint64
	}{
		{"POST", "/messages", `"ops@example.com"`, 200, 0}, // a field of another type is meant for another system
		{"POST", "/messages", "4711", 400, 0},
		{"POST", "/messages", "0", 200, 0},
		{"POST", "/messages", "1", 200, 1},
		{"PUT", "/messages/2", "3", 400, 0},
		{"PUT", "/messages/2", "1", 200, 1},
	} {
		body := fmt.Sprintf(`{"text":"a","story":true,"reply_to":%s}`, c.value)
		b.expect(b.do(c.method, c.path, body, "Content-Type", "application/json"), c.status)
		if c.status != 200 {
			continue
		}
		if m := next(); m.ReplyTo != c.want || m.Title != "" {
			t.Errorf("%s %s: %+v", c.method, body, m)
		}
	}
}

func TestNameOfABotsFileIsNotDamaged(t *testing.T) {
	b := newHouse(t).bot(t, "bob", "secret bob", "lobby")
	if answer := b.expect(b.do("POST", "/files?name=%E4%E0%ED.txt", "a"), 400); !strings.Contains(answer, "not UTF-8") {
		t.Errorf("the answer is %s", answer)
	}
}
