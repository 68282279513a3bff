package browser

import (
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
)

// Open and ended pages, the delay of a post and a wrong password are measured.
func TestMetrics(t *testing.T) {
	h := newHouse(t)
	r := prometheus.NewRegistry()
	r.MustRegister(append(h.front.cfg.Metrics.Collectors(), h.front.cfg.SignIns.Collectors()...)...)
	has := func(line string) {
		t.Helper()
		for began := time.Now(); ; time.Sleep(5 * time.Millisecond) {
			w := httptest.NewRecorder()
			promhttp.HandlerFor(r, promhttp.HandlerOpts{}).ServeHTTP(w, httptest.NewRequest("GET", "/", nil))
			if strings.Contains(w.Body.String(), "\n"+line+"\n") {
				return
			}
			if time.Since(began) > time.Minute {
				t.Fatalf("no %s in\n%s", line, w.Body)
			}
		}
	}
	alice, lobby := h.tab(t).signIn("alice"), "/rooms/"+string(h.rooms["Lobby"])
	alice.listen()
	has(`parley_browser_streams{client="page"} 1`)
	alice.ask("POST", lobby+"/enter", nil, nil, 200)
	has("parley_browser_deliver_seconds_count 0")
	alice.ask("POST", lobby+"/posts", Post{Key: "k", Text: "hello"}, nil, 200)
	has("parley_browser_deliver_seconds_count 1")
	h.tab(t).ask("POST", "/session", Credentials{Address: "bob", Password: "guess"}, nil, 401)
	has(`parley_sign_ins_refused_total{cause="wrong",door="page"} 1`)
	bob := h.tab(t).signIn("bob")
	bob.listen()
	bob.ask("DELETE", "/session", nil, nil, 204)
	has(`parley_browser_streams_ended_total{reason="signed_out"} 1`)
	h.server.CloseClientConnections()
	has(`parley_browser_streams{client="page"} 0`)
}
