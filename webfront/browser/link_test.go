package browser

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/internal/signin"
	"parley/webfront/browser/view"
	"parley/webfront/internal/tickets"
)

func TestPasswordLink(t *testing.T) {
	h := newHouse(t)
	issue := func(life time.Duration) string {
		link := tickets.New(aliceURI)
		link.At = h.Must(t, root, &chat.IssuePasswordLink{User: aliceURI, SignIn: link.ID(), SHA256: link.Sum(), Expires: event.Time(time.Now().Add(life).UnixNano())}).Offset
		return link.String()
	}
	follow := func(link, password string, status int) *tab {
		t.Helper()
		b := h.tab(t)
		b.ask("POST", "/session/link", linked{link, &password}, nil, status)
		return b
	}
	follow(issue(-time.Second), "expired", 404)
	replaced, link := issue(time.Hour), issue(time.Hour)
	follow(replaced, "replaced", 404)
	follow(link+"x", "altered", 404)
	follow(link, "short", 400)

	// A link is no sign-in, and a sign-in is no link.
	server, _ := url.Parse(h.server.URL)
	old, holder := h.tab(t).signIn("alice"), h.tab(t)
	follow(old.client.Jar.Cookies(server)[0].Value, "by a cookie", 404)
	holder.client.Jar.SetCookies(server, []*http.Cookie{{Name: "__Host-parley", Value: link}})
	holder.ask("GET", "/me", nil, nil, 401)

	var whose view.Person
	if holder.ask("POST", "/session/link", linked{Link: link}, &whose, 200); whose.Name != "Alice" {
		t.Errorf("the link is for %+v", whose)
	}
	follow(link, "her very own", 200).ask("GET", "/me", nil, nil, 200)
	follow(link, "again", 404)
	old.ask("GET", "/me", nil, nil, 401)
	h.tab(t).ask("POST", "/session", Credentials{Address: "alice", Password: "her very own"}, nil, 200)

	link = issue(time.Hour)
	h.Must(t, root, &chat.SignOut{User: aliceURI})
	follow(link, "revoked", 404)
}

// A sign-in through a provider that begins at the console leads back to it, at the address where it began.
func TestProviderFromConsole(t *testing.T) {
	if got := signin.OwnPage("https://other.test/admin#/users"); got != "/admin#/users" {
		t.Errorf("it leads to %q", got)
	}
	auth := signin.New(signin.Config{PublicURL: "https://chat.contoso.test", CallbackPath: CallbackPath})
	var got string
	front := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { got = auth.CallbackURL(r) })
	ForConsole(front, http.NotFoundHandler()).
		ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", "https://inner.contoso.test:15015"+providerPath, nil))
	if got != "https://inner.contoso.test:15015"+CallbackPath {
		t.Errorf("the provider is told %q", got)
	}
}
