package browser

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"encoding/json"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"
	"golang.org/x/oauth2"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
	"parley/webfront/browser/internal/signin"
	"parley/webfront/provider"
)

// service is a small provider of OpenID Connect. Everybody who comes is signed in at once.
type service struct {
	*httptest.Server
	t      *testing.T
	signer jose.Signer
	keys   jose.JSONWebKeySet

	claims  map[string]any                // of the ID token, instead of the right ones
	more    map[string]any                // of the user info
	asks    func(url.Values, *url.Values) // changes the answer of the sign-in page
	trusted bool                          // the front trusts the claim
	broken  atomic.Bool                   // it gives no tokens
	begun   url.Values                    // the last question
}

func newService(t *testing.T) *service {
	s := &service{t: t}
	s.signer, s.keys = newKey(t)
	mux := http.NewServeMux()
	answer := func(w http.ResponseWriter, v any) {
		w.Header().Set("Content-Type", "application/json")
		if err := json.NewEncoder(w).Encode(v); err != nil {
			t.Error(err)
		}
	}
	mux.HandleFunc("GET /.well-known/openid-configuration", func(w http.ResponseWriter, _ *http.Request) {
		answer(w, map[string]any{"issuer": s.URL, "authorization_endpoint": s.URL + "/ask", "token_endpoint": s.URL + "/token", "jwks_uri": s.URL + "/keys",
			"userinfo_endpoint": s.URL + "/user", "id_token_signing_alg_values_supported": []string{"ES256"}})
	})
	mux.HandleFunc("GET /keys", func(w http.ResponseWriter, _ *http.Request) { answer(w, s.keys) })
	mux.HandleFunc("GET /ask", func(w http.ResponseWriter, r *http.Request) {
		s.begun = r.URL.Query()
		back := url.Values{"state": {s.begun.Get("state")}, "code": {"once"}}
		if s.asks != nil {
			s.asks(s.begun, &back)
		}
		http.Redirect(w, r, s.begun.Get("redirect_uri")+"?"+back.Encode(), http.StatusSeeOther)
	})
	mux.HandleFunc("POST /token", func(w http.ResponseWriter, r *http.Request) {
		id, secret, _ := r.BasicAuth()
		if s.broken.Load() {
			http.Error(w, "the database is down", http.StatusBadGateway)
			return
		}
		if s.begun == nil || r.PostFormValue("code") != "once" || r.PostFormValue("redirect_uri") != s.begun.Get("redirect_uri") || id != "parley" || secret != "hidden" ||
			oauth2.S256ChallengeFromVerifier(r.PostFormValue("code_verifier")) != s.begun.Get("code_challenge") {
			w.WriteHeader(http.StatusBadRequest)
			answer(w, map[string]any{"error": "invalid_grant"})
			return
		}
		claims := map[string]any{"iss": s.URL, "aud": "parley", "sub": "7", "exp": time.Now().Add(time.Minute).Unix(), "nonce": s.begun.Get("nonce")}
		s.begun = nil
		maps.Copy(claims, s.claims)
		b, err := json.Marshal(claims)
		if err != nil {
			t.Error(err)
		}
		signed, err := s.signer.Sign(b)
		if err != nil {
			t.Error(err)
			return
		}
		token, err := signed.CompactSerialize()
		if err != nil {
			t.Error(err)
		}
		answer(w, map[string]any{"access_token": "a", "token_type": "Bearer", "id_token": token})
	})
	mux.HandleFunc("GET /user", func(w http.ResponseWriter, _ *http.Request) {
		more := map[string]any{"sub": "7"}
		maps.Copy(more, s.more)
		answer(w, more)
	})
	s.Server = httptest.NewTLSServer(mux)
	t.Cleanup(s.Close)
	return s
}

func newKey(t *testing.T) (jose.Signer, jose.JSONWebKeySet) {
	k, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	s, err := jose.NewSigner(jose.SigningKey{Algorithm: jose.ES256, Key: jose.JSONWebKey{Key: k, KeyID: "k"}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	return s, jose.JSONWebKeySet{Keys: []jose.JSONWebKey{{Key: k.Public(), KeyID: "k", Algorithm: "ES256", Use: "sig"}}}
}

// through adds the service to a front.
func (s *service) through(claim string, create bool) func(*Config) {
	return func(c *Config) {
		c.CreateAccounts = create
		c.Provider = provider.New(provider.Config{Name: "Contoso", Issuer: s.URL, ClientID: "parley", Claim: claim, Trusted: s.trusted, Scopes: []string{"openid", "email"}, Client: s.Client(),
			Logger: slog.New(slog.DiscardHandler), Secret: func() (string, error) { return "hidden", nil }})
	}
}

// visit follows the link on the page, and returns where the browser ends and what the page then knows.
func (b *tab) visit(path string) (*url.URL, Offer) {
	b.t.Helper()
	resp, err := b.client.Get(b.h.server.URL + path)
	if err != nil {
		b.t.Fatal(err)
	}
	if err := resp.Body.Close(); err != nil {
		b.t.Fatal(err)
	}
	var o Offer
	b.ask("GET", "/session", nil, &o, 200)
	return resp.Request.URL, o
}

// A user signs in through another service. Each request of the browser may come to another node.
func TestProvider(t *testing.T) {
	s := newService(t)
	h := newHouse(t, s.through("email", false))
	c := h.front.cfg
	c.Node = "n2"
	s.through("email", false)(&c)
	second := New(c)
	h.OnApplied = func(run []event.Envelope, before, after *chat.State) {
		h.front.Applied(run, before, after)
		second.Applied(run, before, after)
	}
	var turn atomic.Int64
	h.server.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if turn.Add(1)%2 == 0 {
			second.ServeHTTP(w, r)
			return
		}
		h.front.ServeHTTP(w, r)
	})
	s.claims = map[string]any{"email": "Alice@contoso.test", "email_verified": true}
	b := h.tab(t)
	at, o := b.visit(providerPath + "?to=" + url.QueryEscape("/rooms?id=7#x"))
	if o.Me == nil || o.Me.Address != "alice@contoso.test" || o.Said != "" || o.Provider != "Contoso" || at.RequestURI() != "/rooms?id=7" || at.Fragment != "x" {
		t.Fatalf("%s %+v", at, o)
	}
	b.ask("DELETE", "/session", nil, nil, 204)
	if _, o := b.visit("/"); o.Me != nil {
		t.Errorf("signed out: %+v", o)
	}
}

// Behind a proxy that changes Host, the service sends the user back to public_url.
func TestProviderBehindProxy(t *testing.T) {
	s := newService(t)
	h := newHouse(t, s.through("email", false))
	h.restart(func(c *Config) { c.PublicURL = h.server.URL })
	h.server.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Host = "127.0.0.1:1"
		h.front.ServeHTTP(w, r)
	})
	s.claims = map[string]any{"email": "alice@contoso.test", "email_verified": true}
	if _, o := h.tab(t).visit(providerPath); o.Me == nil || o.PublicURL != h.server.URL {
		t.Errorf("%+v", o)
	}
}

// What is wrong is said above the form, once, and nobody is signed in.
func TestProviderRefusals(t *testing.T) {
	alice := func(more ...any) map[string]any {
		m := map[string]any{"email": "alice@contoso.test", "email_verified": true}
		for i := 0; i < len(more); i += 2 {
			m[more[i].(string)] = more[i+1]
		}
		return m
	}
	for name, c := range map[string]struct {
		claims map[string]any
		change func(*service)
		want   string
	}{
		"another issuer":   {alice("iss", "https://evil.test"), nil, "the answer of Contoso is not valid"},
		"another audience": {alice("aud", "mail"), nil, "the answer of Contoso is not valid"},
		"expired":          {alice("exp", time.Now().Add(-time.Hour).Unix()), nil, "the answer of Contoso is not valid"},
		"another sign-in":  {alice("nonce", "n"), nil, "the answer of Contoso is not valid"},
		"another key":      {alice(), func(s *service) { s.signer, _ = newKey(s.t) }, "the answer of Contoso is not valid"},
		"not verified":     {alice("email_verified", false), nil, "Contoso has not verified your address"},
		"no subject":       {alice("sub", ""), nil, "the answer of Contoso is not valid"},
		"no address":       {map[string]any{}, func(s *service) { s.more = map[string]any{"sub": "7"} }, "Contoso does not send your address"},
		"about another":    {map[string]any{}, func(s *service) { s.more = alice("sub", "8") }, "the answer of Contoso is not valid"},
		"no account":       {alice("email", "eve@contoso.test"), nil, "eve@contoso.test has no account here"},
		"disabled":         {alice("email", "carol@contoso.test"), nil, "carol@contoso.test may not use persistent chat"},
		"cancelled": {alice(), func(s *service) {
			s.asks = func(_ url.Values, back *url.Values) {
				back.Del("code")
				back.Set("error", "access_denied")
			}
		}, "the sign-in was cancelled"},
		"refused": {alice(), func(s *service) {
			s.asks = func(_ url.Values, back *url.Values) { back.Set("error", "invalid_scope") }
		}, "Contoso refuses the sign-in"},
		"another state": {alice(), func(s *service) {
			s.asks = func(_ url.Values, back *url.Values) { back.Set("state", "s") }
		}, "this sign-in began in another browser"},
		"another code": {alice(), func(s *service) {
			s.asks = func(_ url.Values, back *url.Values) { back.Set("code", "c") }
		}, "Contoso does not accept this sign-in"},
		"no tokens": {alice(), func(s *service) { s.broken.Store(true) }, "Contoso does not answer"},
		"silent":    {alice(), func(s *service) { s.Close() }, "Contoso does not answer"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newService(t)
			h := newHouse(t, s.through("email", false))
			h.Must(t, root, &chat.CreateUser{User: "sip:carol@contoso.test"})
			s.claims = c.claims
			if c.change != nil {
				c.change(s)
			}
			b := h.tab(t)
			if at, o := b.visit(providerPath); o.Me != nil || !strings.HasPrefix(o.Said, c.want) || at.RequestURI() != "/" {
				t.Errorf("%s %+v, want %q", at, o, c.want)
			}
			if _, o := b.visit("/"); o.Said != "" {
				t.Errorf("said again: %q", o.Said)
			}
		})
	}
}

// Tabs that have begun a sign-in can all finish it, in any order. Only the oldest of many are forgotten.
func TestProviderTabs(t *testing.T) {
	s := newService(t)
	h := newHouse(t, s.through("email", false))
	s.claims = map[string]any{"email": "alice@contoso.test", "email_verified": true}
	b := h.tab(t)
	var back []string
	var begun []url.Values
	b.client.CheckRedirect = func(r *http.Request, _ []*http.Request) error {
		if r.URL.Path != CallbackPath {
			return nil
		}
		back, begun = append(back, r.URL.RequestURI()), append(begun, s.begun)
		return http.ErrUseLastResponse
	}
	for range signin.MaxAttempts + 1 {
		b.visit(providerPath)
	}
	for _, tab := range []int{0, 1, signin.MaxAttempts, 2} {
		s.begun = begun[tab]
		if _, o := b.visit(back[tab]); (o.Said == "" && o.Me != nil) != (tab > 0) {
			t.Errorf("tab %d: %+v", tab, o)
		}
	}
}

// The address with which the service has sent a user back works once, and in no other browser.
func TestProviderReplay(t *testing.T) {
	s := newService(t)
	h := newHouse(t, s.through("email", false))
	s.claims = map[string]any{"email": "alice@contoso.test", "email_verified": true}
	var back string
	b := h.tab(t)
	b.client.CheckRedirect = func(r *http.Request, _ []*http.Request) error {
		if r.URL.Path == CallbackPath {
			back = r.URL.RequestURI()
		}
		return nil
	}
	if _, o := b.visit(providerPath); o.Me == nil {
		t.Fatalf("%+v", o)
	}
	b.ask("DELETE", "/session", nil, nil, 204)
	for _, again := range []*tab{b, h.tab(t)} {
		if _, o := again.visit(back); o.Me != nil || !strings.HasPrefix(o.Said, "this sign-in began in another browser") {
			t.Errorf("%+v", o)
		}
	}
}

// The address can be a name alone and come from the user info, and an account is created if that is allowed.
func TestProviderAccounts(t *testing.T) {
	s := newService(t)
	s.trusted = true
	h := newHouse(t, s.through("preferred_username", true))
	for _, c := range []struct{ name, want string }{{"bob", "bob@contoso.test"}, {"dora", "dora@contoso.test"}, {"dora@elsewhere.test", ""}, {"no body", ""}} {
		s.claims = map[string]any{"sub": c.name}
		s.more = map[string]any{
			"sub": c.name, "preferred_username": c.name, "name": "Somebody", "email": "post@contoso.test",
		}
		b := h.tab(t)
		_, o := b.visit(providerPath)
		if c.want == "" && (o.Me != nil || o.Said == "") || c.want != "" && (o.Me == nil || o.Me.Address != c.want) {
			t.Errorf("%s: %+v", c.name, o)
		}
	}
	u, _ := h.State().User("sip:dora@" + admintest.Domain)
	if u.Info.DisplayName != "Somebody" || u.Info.Email != "post@contoso.test" || !u.Info.Enabled {
		t.Errorf("%+v", u.Info)
	}
}

// An address opens an account only if the service vouches for it, whichever claim has it.
func TestProviderVouches(t *testing.T) {
	type claims = map[string]any
	const alice = "alice@contoso.test"
	s := newService(t)
	h := newHouse(t)
	for name, c := range map[string]struct {
		claim       string
		trusted     bool
		token, more claims
		opens       bool
	}{
		"verified":                  {"email", false, claims{"email": alice, "email_verified": "true"}, nil, true},
		"nothing is said":           {"email", false, claims{"email": alice}, nil, false},
		"Entra ID":                  {"email", false, claims{"email": alice, "xms_edov": true}, nil, true},
		"a guest of Entra ID":       {"email", false, claims{"email": alice, "xms_edov": false}, nil, false},
		"yes and no":                {"email", false, claims{"email": alice, "email_verified": true, "xms_edov": false}, nil, false},
		"in the organisation":       {"email", false, claims{"email": alice, "hd": "contoso.test"}, nil, true},
		"in another organisation":   {"email", false, claims{"email": alice, "hd": "evil.test"}, nil, false},
		"verified in the user info": {"email", false, claims{"email": alice}, claims{"email": alice, "email_verified": true}, true},
		"the verdict of another":    {"upn", false, claims{"acct": 1, "email": "eve@evil.test", "email_verified": true}, claims{"upn": alice, "email": alice}, false},
		"a verdict alone":           {"email", false, claims{"email": alice}, claims{"email_verified": true}, false},
		"another domain after it":   {"email", false, claims{"email": alice + "?@evil.test", "email_verified": true}, nil, false},
		"another claim":             {"upn", false, claims{"upn": alice, "email_verified": false, "tid": "7"}, nil, true},
		"another claim of a guest":  {"upn", false, claims{"upn": alice, "tid": "7", "idp": "https://sts.windows.net/8/"}, nil, false},
		"another claim, the same":   {"upn", false, claims{"upn": "Alice", "acct": 1, "email": alice, "email_verified": true}, nil, true},
		"trusted":                   {"upn", true, claims{"upn": alice, "email_verified": false}, nil, true},
		"trusted, but denied":       {"email", true, claims{"email": alice, "email_verified": false}, nil, false},
		"a name of Windows":         {"upn", true, claims{"upn": `CONTOSO\alice`}, nil, true},
		"of another domain":         {"upn", true, claims{"upn": `FABRIKAM\alice`}, nil, false},
		"a list":                    {"upn", true, claims{"upn": []string{alice}}, nil, true},
		"a list of addresses":       {"upn", true, claims{"upn": []string{"SMTP:bob@contoso.test", "sip:" + alice}}, nil, true},
		"a list of two":             {"upn", true, claims{"upn": []string{alice, "bob@contoso.test"}}, nil, false},
	} {
		s.claims, s.more, s.trusted = c.token, c.more, c.trusted
		h.restart(s.through(c.claim, false))
		if _, o := h.tab(t).visit(providerPath); c.opens && (o.Me == nil || o.Me.Address != alice) || !c.opens && (o.Me != nil || o.Said == "") {
			t.Errorf("%s: %+v", name, o)
		}
	}
}

// An account belongs to the first subject that signs in to it, until an administrator undoes that.
func TestProviderBinds(t *testing.T) {
	s := newService(t)
	h := newHouse(t, s.through("email", false))
	visit := func(s *service, subject string) (*tab, Offer) {
		s.claims = map[string]any{"sub": subject, "email": "alice@contoso.test", "email_verified": true}
		b := h.tab(t)
		_, o := b.visit(providerPath)
		return b, o
	}
	first, _ := visit(s, "7")
	if b, _ := h.State().Binding(aliceURI); b.Issuer != s.URL || b.Subject != "7" {
		t.Fatalf("bound to %+v", b)
	}
	if _, o := visit(s, "8"); o.Me != nil || !strings.Contains(o.Said, "belongs to another user") {
		t.Errorf("another subject: %+v", o)
	}
	if got := h.refused(t); len(got) != 1 || got[0].Cause != event.CauseOtherSubject || got[0].User != aliceURI {
		t.Errorf("the log has %+v", got)
	}
	other := newService(t)
	h.restart(other.through("email", false))
	if _, o := visit(other, "7"); o.Me != nil {
		t.Errorf("the same subject of another issuer: %+v", o)
	}
	h.tab(t).ask("POST", "/session", Credentials{"alice", "secret alice"}, nil, 401) // although its provider is gone
	h.Must(t, root, &chat.UnbindAccount{User: aliceURI})
	first.ask("GET", "/me", nil, nil, 401)
	h.tab(t).ask("POST", "/session", Credentials{"alice", "secret alice"}, nil, 401)
	if _, o := visit(other, "8"); o.Me == nil {
		t.Errorf("after the binding was undone: %+v", o)
	}
}
