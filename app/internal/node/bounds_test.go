package node

import (
	"crypto/rand"
	"io"
	"net/http"
	"strings"
	"testing"

	"parley/app/internal/config"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser"
)

// committedEverywhere waits until all nodes have committed and applied what any of them has now.
func (x *trio) committedEverywhere() {
	x.t.Helper()
	var head event.Offset
	for _, n := range x.nodes {
		head = max(head, n.log.Head().Offset)
	}
	for _, n := range x.nodes {
		until(x.t, "all nodes have the same events", func() bool { return n.views.State().Offset() >= head })
	}
}

// A user has one budget for all doors and nodes, a key means one request on all of them, and a file keeps its type in every link.
func TestLimitsAtTheDoors(t *testing.T) {
	t.Parallel()
	x := newTrio(t, func(c *config.Config) { c.Limits.PostsPerMinute = 5 })
	room, _ := x.nodes[0].views.State().RoomByName("Lobby")
	lobby, path := chat.RoomURI("contoso.test", room.ID), "/rooms/"+string(room.ID)
	alice := x.both("alice", 0, 1, nil)
	alice.sip.Join(lobby)
	ask := func(node int, method, path, body string, want int) (string, http.Header) {
		t.Helper()
		x.committedEverywhere()
		r, err := http.NewRequestWithContext(t.Context(), method, "https://"+x.nodes[node].Addresses().HTTPS+browser.Prefix+path, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Content-Type", "application/json")
		for _, k := range alice.web.Jar.Cookies(r.URL) {
			r.AddCookie(k)
		}
		resp, err := (&http.Transport{TLSClientConfig: x.nodes[node].identity.PeerClient(x.cfg[node].Node), DisableKeepAlives: true}).RoundTrip(r)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		got, _ := io.ReadAll(resp.Body)
		if want != 0 && resp.StatusCode != want {
			t.Fatalf("%s %s %s: %s %s, want %d", method, path, body, resp.Status, got, want)
		}
		return string(got), resp.Header
	}
	ask(1, "POST", path+"/files/f?size=4&name=run.bat.", "echo", 403)
	ask(1, "POST", path+"/files/f?size=3&name=run", "echo", 413)
	uploaded, _ := ask(1, "POST", path+"/files/f?size=4&name=run", "echo", 200)
	id, _, _ := strings.Cut(strings.TrimPrefix(uploaded, `{"received":4,"file":{"id":"`), `"`)
	x.committedEverywhere()
	if status := alice.sip.Post(lobby, `<a href="ma-filelink:`+id+`.txt">run.bat</a>`); status != 200 {
		t.Fatalf("SIP status %d", status)
	}
	if got, _ := ask(2, "GET", path+"/history", "", 200); !strings.Contains(got, `"name":"run.bat_"`) {
		t.Errorf("shown as %s", got)
	}
	for name, want := range map[string]string{"run.bat": "filename=run.bat_", "run.bat.%20": "filename=run.bat_", "run%252Ebat": "filename*=utf-8''run%252Ebat"} {
		if _, h := ask(2, "GET", "/files/"+id+"/"+name, "", 200); h.Get("Content-Disposition") != "attachment; "+want {
			t.Errorf("%s is saved as %s", name, h.Get("Content-Disposition"))
		}
	}
	picture, _ := ask(1, "POST", path+"/files/p?size=6&name=a.gif", "GIF89a", 200)
	picture, _, _ = strings.Cut(strings.TrimPrefix(picture, `{"received":6,"file":{"id":"`), `"`)
	if _, h := ask(1, "GET", "/files/"+picture+"/run.bat?show=whole", "", 200); h.Get("Content-Disposition") != "inline; filename=run.bat.gif" {
		t.Errorf("a picture is saved as %q", h.Get("Content-Disposition"))
	}
	first, _ := ask(0, "POST", path+"/posts", `{"key":"k","text":"one"}`, 200)

	// spend posts until the budget is spent. It grows by one post in 12 seconds.
	spend := func(refused func(key string) bool) {
		t.Helper()
		for i := 0; !refused(rand.Text()); i++ {
			if i == 20 {
				t.Fatal("20 posts are accepted")
			}
		}
	}
	spend(func(text string) bool {
		m := alice.sip.InDialog("INFO", []string{"Content-Type: text/plain"}, alice.sip.PostBody(alice.sip.NextEnv(), lobby, "sip:alice@contoso.test", text))
		return m != nil && m.Status() == 486 && m.Header("Retry-After") != ""
	})
	for node := range x.nodes {
		accepted := 0
		spend(func(key string) bool {
			got, h := ask(node, "POST", path+"/posts", `{"key":"`+key+`","text":"two"}`, 0)
			accepted += strings.Count(got, `"offset"`)
			return h.Get("Retry-After") != "" && strings.Contains(got, `"status":429`) && strings.Contains(got, "limits.posts_per_minute")
		})
		if accepted >= 5 {
			t.Errorf("node %d has a budget of its own", node+1)
		}
		if again, _ := ask(node, "POST", path+"/posts", `{"key":"k","text":"one"}`, 200); again != first {
			t.Errorf("a retry is answered %s, the first time %s", again, first)
		}
		ask(node, "POST", path+"/posts", `{"key":"k","text":"other"}`, 409)
		if again, _ := ask(node, "POST", path+"/files/f?size=4&name=run", "echo", 200); again != uploaded {
			t.Errorf("a retry is answered %s, the first time %s", again, uploaded)
		}
		ask(node, "POST", path+"/files/f?size=4&name=run", "exit", 409)
		ask(node, "POST", path+"/files/f?size=4&name=walk", "echo", 409)
		ask(node, "POST", path+"/files/f?size=5&name=run", "echo", 409)
	}
}
