package browser

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"parley/internal/front/admission"
	"parley/internal/front/admission/admissiontest"
	"parley/internal/front/answer"
	"parley/webfront/admin/admintest"
)

func TestFullMemoryRefusesOnlyNewcomers(t *testing.T) {
	node := admissiontest.New(t)
	h := newHouse(t, func(c *Config) { c.Admission = node.Queue })
	lobby := "/rooms/" + string(h.rooms["Lobby"])
	alice, returning := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	alice.listen()
	node.Full.Store(true)
	var problems [3]answer.Problem
	h.tab(t).ask("POST", "/session", Credentials{Address: "bob", Password: "secret bob"}, &problems[0], 503)
	returning.ask("GET", "/events", nil, &problems[1], 503)
	returning.ask("GET", "/me", nil, &problems[2], 503)
	for _, p := range problems {
		if p.RetryAfter < 1 || p.RetryAfter > 5 {
			t.Errorf("want 1 to 5 seconds until a retry: %+v", p)
		}
	}
	alice.ask("POST", lobby+"/enter", nil, nil, 200)
	alice.ask("POST", lobby+"/posts", Post{Key: "1", Text: "still here"}, nil, 200)
	alice.want("message")
	h.tab(t).signIn("alice").listen()
	node.Full.Store(false)
	returning.listen()
}

func TestSurplusConnectionsServeConnectedUsers(t *testing.T) {
	h := newHouse(t)
	connected, absent, stranger := h.tab(t).signIn("alice"), h.tab(t).signIn("bob"), h.tab(t)
	connected.listen()
	for i, c := range []struct {
		from   *tab
		path   string
		served bool
	}{
		{connected, "/rooms/1/posts", true}, {connected, "/events", false}, {absent, "/rooms/1/posts", false},
		{stranger, "/session", false}, {stranger, "/provider/done", true},
	} {
		r := httptest.NewRequest(http.MethodGet, h.server.URL+Prefix+c.path, nil)
		for _, cookie := range c.from.client.Jar.Cookies(r.URL) {
			r.AddCookie(cookie)
		}
		if got := h.front.ServesSurplus(r); got != c.served {
			t.Errorf("case %d, %s: served is %t", i, c.path, got)
		}
	}
}

func TestRefusedSingleSignOnBeginsAgain(t *testing.T) {
	node, idp := admissiontest.New(t), newService(t)
	idp.claims = map[string]any{"email": "alice@" + admintest.Domain, "email_verified": true}
	h := newHouse(t, idp.through("email", false), func(c *Config) { c.Admission = node.Queue })
	b, next := h.tab(t), providerPath+"?to=%2Frooms"
	wantRefusalAt := func(path string) {
		t.Helper()
		resp, err := b.client.Get(h.server.URL + next)
		if err != nil {
			t.Fatal(err)
		}
		if err := resp.Body.Close(); err != nil {
			t.Fatal(err)
		}
		var retries bool
		next, retries = strings.CutPrefix(resp.Header.Get("Refresh"), resp.Header.Get("Retry-After")+"; url=")
		if resp.StatusCode != http.StatusServiceUnavailable || resp.Request.URL.Path != path || !retries {
			t.Fatalf("%s answers %s, %v", resp.Request.URL, resp.Status, resp.Header)
		}
		b.wantSignedIn(false)
	}
	idp.asks = func(url.Values, *url.Values) { node.Full.Store(true) }
	wantRefusalAt(CallbackPath)
	wantRefusalAt(providerPath)
	idp.asks = nil
	node.Full.Store(false)
	resume := node.Stall(admission.SignIn)
	wantRefusalAt(CallbackPath)
	resume()
	if err := node.Wait(t.Context(), admission.SignIn, 1, admission.Forever); err != nil { // until the queue is empty
		t.Fatal(err)
	}
	if page, offer := b.visit(next); offer.Me == nil || page.Path != "/rooms" {
		t.Errorf("the last attempt ends at %s with %+v", page, offer)
	}
}
