// Package oidcmock is an OpenID Connect provider for tests of renewals and logouts. Whoever comes is signed in at once,
// as the person that the test has chosen. Its refresh tokens work once, and a second use ends all tokens of the person.
package oidcmock

import (
	"cmp"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"
)

// The client that the provider knows.
const (
	ClientID = "parley"
	Secret   = "hidden"
)

// Claims are those of a token.
type Claims = map[string]any

// Behaviour is what a test can change.
type Behaviour struct {
	RefusalStatus int    // of a refused token; 0: 400
	RefusalCode   string // empty: invalid_grant
	Person        Claims // who signs in next
	Secret        string // that the provider expects
	Disabled      map[string]bool
	WithNewToken  Claims // further fields of an answer with a new refresh token
	UserInfo      Claims // the answer of the userinfo endpoint; nil: there is no such endpoint

	Down             bool // the token endpoint fails
	NoRefreshTokens  bool
	KeepsTokens      bool       // a refresh token works any number of times, and no new one is issued
	SecretInForm     bool       // the secret is refused in a header
	ListsAuthTime    bool       // in claims_supported
	Refusal          url.Values // with which the browser is sent back
	LastAuthorize    url.Values
	Refreshes, Reuse int // how many requests with a refresh token it has had, and how many had a used one

	RetryAfter   string // the header, while the token endpoint is down
	Failures     int    // requests while it was down
	TokenPadding int    // makes refresh tokens longer
}

// Provider is the server.
type Provider struct {
	*httptest.Server
	t      testing.TB
	signer jose.Signer
	keys   jose.JSONWebKeySet

	mu        sync.Mutex
	behaviour Behaviour
	grants    map[string]Claims // by code or refresh token
	used      map[string]Claims // refresh tokens
}

// Start starts a provider on loopback, without TLS, until the test ends.
func Start(t testing.TB) *Provider {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	p := &Provider{t: t, grants: map[string]Claims{}, used: map[string]Claims{}}
	p.behaviour = Behaviour{Secret: Secret, Disabled: map[string]bool{}}
	p.keys.Keys = []jose.JSONWebKey{{Key: key.Public(), KeyID: "k", Algorithm: "ES256", Use: "sig"}}
	signing := jose.SigningKey{Algorithm: jose.ES256, Key: jose.JSONWebKey{Key: key, KeyID: "k"}}
	if p.signer, err = jose.NewSigner(signing, nil); err != nil {
		t.Fatal(err)
	}
	p.Server = httptest.NewServer(http.HandlerFunc(p.serve))
	t.Cleanup(p.Close)
	return p
}

// Change lets a test read or change the behaviour.
func (p *Provider) Change(change func(*Behaviour)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	change(&p.behaviour)
}

// Seen returns the behaviour, for its counters.
func (p *Provider) Seen() (b Behaviour) {
	p.Change(func(now *Behaviour) { b = *now })
	return b
}

// Next chooses who signs in next. more has further claims, as names and values in turns.
func (p *Provider) Next(subject, address string, more ...any) {
	person := Claims{"sub": subject, "email": address, "email_verified": true}
	for i := 0; i < len(more); i += 2 {
		person[more[i].(string)] = more[i+1]
	}
	p.Change(func(b *Behaviour) { b.Person = person })
}

// Sign returns a token for the client, with some claims added or replaced.
func (p *Provider) Sign(claims Claims) string {
	now := time.Now().Unix()
	all := Claims{"iss": p.URL, "aud": ClientID, "iat": now, "exp": now + 120}
	maps.Copy(all, claims)
	payload, _ := json.Marshal(all) // it has texts and numbers only
	signed, err := p.signer.Sign(payload)
	if err != nil {
		p.t.Error(err)
		return ""
	}
	token, _ := signed.CompactSerialize() // it has one signature
	return token
}

// LogoutToken returns the token of a back-channel logout, with some claims added or replaced.
func (p *Provider) LogoutToken(claims Claims) string {
	all := Claims{"jti": rand.Text(), "events": Claims{"http://schemas.openid.net/event/backchannel-logout": Claims{}}}
	maps.Copy(all, claims)
	return p.Sign(all)
}

func (p *Provider) serve(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	status, answer := http.StatusOK, any(p.keys)
	switch r.URL.Path {
	case "/authorize":
		http.Redirect(w, r, p.authorize(r.URL.Query()), http.StatusSeeOther)
		return
	case "/userinfo":
		answer = p.behaviour.UserInfo
	case "/.well-known/openid-configuration":
		answer = p.settings()
	case "/token":
		status, answer = p.token(r)
		if p.behaviour.Down {
			w.Header().Set("Retry-After", p.behaviour.RetryAfter)
		}
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(answer) // the client may have gone
}

func (p *Provider) settings() Claims {
	settings := Claims{
		"issuer": p.URL, "authorization_endpoint": p.URL + "/authorize", "token_endpoint": p.URL + "/token",
		"jwks_uri": p.URL + "/keys", "id_token_signing_alg_values_supported": []string{"ES256"},
	}
	if p.behaviour.UserInfo != nil {
		settings["userinfo_endpoint"] = p.URL + "/userinfo"
	}
	if p.behaviour.ListsAuthTime {
		settings["claims_supported"] = []string{"sub", "auth_time"}
	}
	return settings
}

// authorize returns the address to which the browser goes back.
func (p *Provider) authorize(asked url.Values) string {
	p.behaviour.LastAuthorize = asked
	back := maps.Clone(p.behaviour.Refusal)
	if back == nil {
		code := rand.Text()
		p.grants[code] = maps.Clone(p.behaviour.Person)
		p.grants[code]["nonce"] = asked.Get("nonce")
		back = url.Values{"code": {code}}
	}
	back.Set("state", asked.Get("state"))
	return asked.Get("redirect_uri") + "?" + back.Encode()
}

func (p *Provider) token(r *http.Request) (status int, answer Claims) {
	b := &p.behaviour
	_, secret, _ := r.BasicAuth()
	if b.SecretInForm {
		secret = r.PostFormValue("client_secret")
	}
	switch {
	case b.Down:
		b.Failures++
		return http.StatusBadGateway, nil
	case secret != b.Secret:
		return http.StatusUnauthorized, Claims{"error": "invalid_client", "error_description": "the secret has expired"}
	}
	refreshToken := r.PostFormValue("refresh_token")
	if refreshToken != "" {
		b.Refreshes++
	}
	if owner := p.used[refreshToken]; owner != nil {
		b.Reuse++
		maps.DeleteFunc(p.grants, func(_ string, person Claims) bool { return person["sub"] == owner["sub"] })
	}
	grant := r.PostFormValue("code") + refreshToken
	person := p.grants[grant]
	if person == nil || b.Disabled[person["sub"].(string)] {
		return cmp.Or(b.RefusalStatus, http.StatusBadRequest), Claims{"error": cmp.Or(b.RefusalCode, "invalid_grant")}
	}
	answer = Claims{"access_token": "a", "token_type": "Bearer", "id_token": p.Sign(person)}
	if refreshToken != "" && b.KeepsTokens {
		return http.StatusOK, answer
	}
	delete(p.grants, grant)
	if refreshToken != "" {
		p.used[refreshToken] = person
	}
	if !b.NoRefreshTokens {
		next := rand.Text() + strings.Repeat("x", b.TokenPadding)
		p.grants[next], answer["refresh_token"] = person, next
		maps.Copy(answer, b.WithNewToken)
	}
	return http.StatusOK, answer
}
