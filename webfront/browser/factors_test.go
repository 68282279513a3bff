package browser

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	"parley/internal/admin/dump"
	"parley/internal/front/access/logins"
	"parley/internal/front/answer"
	"parley/internal/testutil/auditlog"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
	"parley/projections/chat/roles"
	"parley/webfront/admin/admintest"
	"parley/webfront/browser/internal/signin"
	"parley/webfront/internal/factors"
	"parley/webfront/internal/tickets"
)

func vaultOf(t *testing.T, keys ...string) *passwords.Vault {
	t.Helper()
	vault, err := passwords.NewVault(func() (all [][]byte, _ error) {
		for _, key := range keys {
			all = append(all, []byte(key))
		}
		return all, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return vault
}

// twoNodes returns a pool whose requests go to its two nodes in turn. They share only the log and the keys, and seal
// with different ones, as during a rotation.
func twoNodes(t *testing.T, change ...func(*Config)) *house {
	t.Helper()
	h := newHouse(t, append(change, func(c *Config) { c.Vault = vaultOf(t, "old", "new") })...)
	h.Advance(time.Since(h.Now().UTC()))
	config := h.front.cfg
	config.Node, config.Guard, config.Vault = "n2", new(passwords.Guard), vaultOf(t, "new", "old")
	fronts := []*Front{h.front, New(config)}
	h.OnApplied = func(run []event.Envelope, before, after *chat.State) {
		for _, front := range fronts {
			front.Applied(run, before, after)
		}
	}
	var turn atomic.Int64
	h.server.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fronts[turn.Add(1)%2].ServeHTTP(w, r)
	})
	return h
}

// app is an authenticator app whose clock stands at the enrolment, which has used the code of step 0.
type app struct {
	key      string
	enrolled time.Time
	recovery []string
}

func (a *app) code(t *testing.T, step time.Duration) string {
	t.Helper()
	code, err := totp.GenerateCode(a.key, a.enrolled.Add(step*30*time.Second))
	if err != nil {
		t.Fatal(err)
	}
	return code
}

func (b *tab) enrolApp() *app {
	b.t.Helper()
	return b.enrolAppWithLink("")
}

func (b *tab) enrolAppWithLink(link string) *app {
	b.t.Helper()
	var begun signin.EnrolmentBegun
	b.ask("POST", "/me/factors/begin", body{"type": "totp", "link": link}, &begun, 200)
	a := &app{key: begun.App.Key, enrolled: time.Now()}
	b.ask("POST", "/me/factors", body{"token": begun.Token, "code": a.code(b.t, 9)}, nil, 403)
	var stored signin.RecoveryCodes
	b.ask("POST", "/me/factors", body{"token": begun.Token, "code": a.code(b.t, 0), "name": "Phone"}, &stored, 200)
	a.recovery = stored.Codes
	return a
}

// refusedBy sends a request that a rule must refuse.
func (b *tab) refusedBy(rule string, status int, method, path string, content any) {
	b.t.Helper()
	var problem answer.Problem
	b.ask(method, path, content, &problem, status)
	if problem.Rule != rule {
		b.t.Fatalf("%s %s: refused by rule %q, want %q: %s", method, path, problem.Rule, rule, problem.Detail)
	}
}

// challenge checks that the browser has no session, and returns its challenge.
func (b *tab) challenge() *signin.Challenge {
	b.t.Helper()
	b.ask("GET", "/me", nil, nil, 401)
	var offer Offer
	b.ask("GET", "/session", nil, &offer, 200)
	if offer.Challenge == nil {
		b.t.Fatalf("no challenge in %+v", offer)
	}
	return offer.Challenge
}

// withPassword returns a new browser that has passed the first step as alice.
func (h *house) withPassword(t *testing.T) *tab {
	t.Helper()
	b := h.tab(t)
	b.refusedBy(chat.RuleSecondFactor, 403, "POST", "/session", Credentials{"alice", "secret alice"})
	b.challenge()
	return b
}

func (b *tab) showCode(code string, status int) *tab {
	b.t.Helper()
	b.ask("POST", "/session/factor", body{"code": code}, nil, status)
	return b
}

func refusedFactors(t *testing.T, h *house) (causes []event.Cause) {
	t.Helper()
	for _, refused := range auditlog.Of[*event.FactorRefused](t, h.Log).Now() {
		causes = append(causes, refused.Cause)
	}
	return causes
}

func TestCodeWorksOnceOnAnyNode(t *testing.T) {
	h := twoNodes(t)
	earlier, alice := h.tab(t).signIn("alice"), h.tab(t).signIn("alice")
	phone := alice.enrolApp()
	alice.ask("GET", "/me", nil, nil, 200)
	earlier.ask("GET", "/me", nil, nil, 401)

	h.withPassword(t).refusedBy(chat.RuleFactorOnce, 403, "POST", "/session/factor", body{"code": phone.code(t, 0)})
	for _, code := range []string{phone.code(t, 1), phone.recovery[3]} {
		typed := " " + strings.ToUpper(code[:3]+" "+code[3:])
		h.withPassword(t).showCode(typed, 200).ask("GET", "/me", nil, nil, 200)
		second := h.withPassword(t)
		for range 2 { // once on each node
			second.refusedBy(chat.RuleFactorOnce, 403, "POST", "/session/factor", body{"code": code})
		}
		second.challenge()
	}
	if got := refusedFactors(t, h); !slices.Equal(got, slices.Repeat([]event.Cause{event.CauseReused}, 5)) {
		t.Errorf("recorded: %v", got)
	}
	var own signin.OwnFactors
	alice.ask("GET", "/me/factors", nil, &own, 200)
	if own.RecoveryCodes != chat.RecoveryCodes-1 || len(own.Factors) != 1 || own.Factors[0].Name != "Phone" {
		t.Errorf("alice has %+v", own)
	}

	var renewed signin.RecoveryCodes
	alice.ask("POST", "/me/factors/recovery-codes", nil, &renewed, 200)
	h.withPassword(t).showCode(phone.recovery[0], 403).showCode(renewed.Codes[3], 200)
	if more := alice.enrolApp(); len(more.recovery) != 0 {
		t.Errorf("a second app has replaced the recovery codes")
	}
	alice.ask("GET", "/me/factors", nil, &own, 200)
	for _, factor := range own.Factors {
		h.withPassword(t)
		alice.ask("DELETE", "/me/factors/"+string(factor.ID), nil, nil, 204)
	}
	h.tab(t).signIn("alice")
}

func TestGuessesOfCodesPause(t *testing.T) {
	h := twoNodes(t)
	alice := h.tab(t).signIn("alice")
	phone, key := alice.enrolApp(), alice.enrolPasskey()
	for range 7 { // neither another browser nor the right password begins a new count
		h.Advance(time.Minute)
		h.withPassword(t).showCode(phone.code(t, 9), 403)
	}
	guesser := h.withPassword(t)
	for _, code := range []string{phone.code(t, 9), phone.code(t, 1), phone.code(t, 0), phone.recovery[0]} {
		guesser.refusedBy(chat.RuleCodePause, 429, "POST", "/session/factor", body{"code": code})
	}
	if got := refusedFactors(t, h); !slices.Equal(got, slices.Repeat([]event.Cause{event.CauseWrongCode}, 7)) {
		t.Errorf("recorded: %v", got)
	}
	owner := h.withPassword(t)
	owner.ask("POST", "/session/factor", key.sign(t, owner.challenge().Nonce, passkeyOrigin), nil, 200)
	guesser.showCode(phone.recovery[0], 200)
}

func TestNoFirstStepAloneSignsIn(t *testing.T) {
	sso := newService(t)
	h := twoNodes(t, sso.through("email", false), func(c *Config) {
		c.Unchallenged = true
		c.Tickets = func([]byte) (*logins.Ticket, error) {
			return &logins.Ticket{Names: []string{"alice@contoso.test"}}, nil
		}
	})
	phone := h.tab(t).signIn("alice").enrolApp()
	steps := []func(*tab){
		func(b *tab) { b.ask("POST", "/session", Credentials{Address: "alice"}, nil, 403) }, // in the sandbox
		func(b *tab) { b.post(Prefix+"/session/kerberos", 403, "Authorization", "Negotiate AAAA") },
		func(b *tab) {
			sso.claims = map[string]any{"email": "alice@contoso.test", "email_verified": true, "amr": []string{"pwd"}}
			b.visit(providerPath)
		},
		func(b *tab) {
			h.Must(t, root, &chat.UnbindAccount{User: aliceURI}) // or it would take no password
			link := tickets.New(aliceURI)
			issue := &chat.IssuePasswordLink{User: aliceURI, SignIn: link.ID(), SHA256: link.Sum(), Expires: 1 << 62}
			link.At = h.Must(t, root, issue).Offset
			b.ask("POST", "/session/link", linked{link.String(), new("secret alice")}, nil, 403)
		},
	}
	for i, step := range steps {
		b := h.tab(t)
		step(b)
		b.challenge()
		b.ask("POST", "/me/factors/begin", body{"type": "totp"}, nil, 401)
		b.showCode(phone.recovery[i], 200).ask("GET", "/me", nil, nil, 200)
	}

	h.tab(t).showCode(phone.recovery[5], 401) // nor does the second step alone
	overtaken := h.withPassword(t)
	h.setPassword(t, "alice", "secret alice", false)
	overtaken.showCode(phone.recovery[5], 401)

	path := BotPrefix + "/rooms/Lobby/token"
	password := "Basic " + base64.StdEncoding.EncodeToString([]byte("alice:secret alice"))
	h.tab(t).post(path, 403, "Authorization", password)
	h.tab(t).post(path, 201, "Authorization", password, signin.CodeHeader, phone.recovery[5])
	h.tab(t).post(path, 403, "Authorization", password, signin.CodeHeader, phone.recovery[5])
	sip := chat.Origin{By: aliceURI, Node: "n1", Incarnation: 1, Endpoint: "phone"}
	h.Must(t, sip, &chat.SignIn{ID: chat.SignInIDOf(1), Door: event.DoorSIP})
}

// post sends a request without a body. header has names and values in turn.
func (b *tab) post(path string, status int, header ...string) {
	b.t.Helper()
	r, err := http.NewRequestWithContext(b.t.Context(), "POST", b.h.server.URL+path, nil)
	if err != nil {
		b.t.Fatal(err)
	}
	for pair := range slices.Chunk(header, 2) {
		r.Header.Set(pair[0], pair[1])
	}
	resp, err := b.client.Do(r)
	if err != nil {
		b.t.Fatal(err)
	}
	defer resp.Body.Close()
	if resp.StatusCode != status {
		b.t.Fatalf("POST %s: %s, want %d", path, resp.Status, status)
	}
}

func TestSingleSignOnReportsFactor(t *testing.T) {
	sso := newService(t)
	h := twoNodes(t, sso.through("email", false))
	phone := h.tab(t).signIn("alice").enrolApp()
	visit := func(query string, claims body) (*tab, Offer) {
		claims["email"], claims["email_verified"] = "alice@contoso.test", true
		sso.claims = claims
		b := h.tab(t)
		_, offer := b.visit(providerPath + query)
		return b, offer
	}
	unbound, _ := visit("", body{"amr": []string{"mfa"}})
	unbound.challenge() // the service's factor counts only once the owner has bound the account
	unbound.showCode(phone.recovery[0], 200)
	for methods, enough := range map[string]bool{"mfa": true, "pwd otp": true, "pwd": false, "otp": false, "": false} {
		_, offer := visit("", body{"amr": strings.Fields(methods), "acr": "1"})
		if (offer.Me != nil) != enough || (offer.Challenge == nil) != enough {
			t.Errorf("amr %q: %+v", methods, offer)
		}
	}
	now := time.Now().Unix()
	for _, c := range []struct {
		query  string
		since  any
		status int
	}{{"", nil, 403}, {"", now, 200}, {"?fresh=true", now, 200},
		{"?fresh=true", nil, 401}, {"?fresh=true", now - 3600, 401}} {
		b, offer := visit(c.query, body{"amr": []string{"mfa"}, "auth_time": c.since})
		b.ask("POST", "/me/factors/begin", body{"type": "totp"}, nil, c.status)
		if (offer.Challenge != nil) != (c.status == 401) { // the user's own factor makes up for the claim
			t.Errorf("%+v: the page gets %+v", c, offer)
		}
	}
}

func TestPasswordCannotEnrolInPlaceOfSingleSignOn(t *testing.T) {
	sso := newService(t)
	h := twoNodes(t, sso.through("email", false))
	auditor, err := roles.Of("auditor")
	if err != nil {
		t.Fatal(err)
	}
	h.Must(t, root, &chat.IssueToken{Admin: aliceURI, SHA256: make([]byte, sha256.Size), Roles: auditor})
	h.Must(t, root, &chat.SetFactorRule{Required: true})
	thief := h.tab(t).signIn("alice")
	var begun signin.EnrolmentBegun
	thief.ask("POST", "/me/factors/begin", body{"type": "totp"}, &begun, 200) // the account is not bound yet

	sso.claims = body{"email": "alice@contoso.test", "email_verified": true, "auth_time": time.Now().Unix()}
	owner := h.tab(t)
	owner.visit(providerPath)
	code := (&app{key: begun.App.Key, enrolled: time.Now()}).code(t, 0)
	thief.ask("POST", "/me/factors", body{"token": begun.Token, "code": code}, nil, 401)
	thief.ask("POST", "/me/factors/begin", body{"type": "totp"}, nil, 401)
	owner.enrolApp()
}

func TestFactorsFollowThePerson(t *testing.T) {
	h := twoNodes(t)
	phone := h.tab(t).signIn("alice").enrolApp()
	renamed := event.UserPrincipal("alicia@" + admintest.Domain)
	h.Must(t, root, &chat.ChangeUser{User: aliceURI, Info: event.UserInfo{Enabled: true}, To: renamed})
	b := h.tab(t)
	b.refusedBy(chat.RuleSecondFactor, 403, "POST", "/session", Credentials{"alicia", "secret alice"})
	b.showCode(phone.code(t, 1), 200)

	loaded := chat.NewStateToRead()
	if err := loaded.Load(h.State().RowsToRead()); err != nil {
		t.Fatal(err)
	}
	if got, want := fmt.Sprint(loaded.Factors(renamed)), fmt.Sprint(h.State().Factors(renamed)); got != want {
		t.Errorf("the stored state has %s, want %s", got, want)
	}

	h.Must(t, root, &chat.RemoveUser{User: renamed})
	for _, name := range []string{"alice", "alicia"} {
		h.setPassword(t, name, "secret "+name, true)
		h.tab(t).signIn(name)
	}
}

func TestSecretsOfFactorsAreSealed(t *testing.T) {
	h := twoNodes(t)
	phone := h.tab(t).signIn("alice").enrolApp()
	added := auditlog.Of[*event.FactorAdded](t, h.Log).Await(2)
	if len(added) != 2 {
		t.Fatalf("the log has %+v", added)
	}
	if event.KindFactorAdded.Erasable() || !event.KindFactorAdded.SecretBody() {
		t.Error("a removal can erase the secrets of factors, or a proof can show them")
	}
	for _, e := range added {
		for _, secret := range []string{phone.key, phone.recovery[0], strings.ReplaceAll(phone.recovery[0], "-", "")} {
			if bytes.Contains(e.Secret.Sealed, []byte(secret)) {
				t.Errorf("%s has a secret in clear", e.Type)
			}
		}
		line := dump.DraftLine(&event.Draft{Event: e}, admintest.Domain)
		if text, err := json.Marshal(line); err != nil || bytes.Contains(text, []byte("sealed")) {
			t.Errorf("the dump has %s, %v", text, err)
		}
	}
	stranger := factors.Keeper{Vault: vaultOf(t, "another key")}
	if _, err := stranger.CheckCode(h.State().Factors(aliceURI), phone.code(t, 1), time.Now()); err == nil {
		t.Error("a node without the key accepts a code")
	}
}

func TestChangeOfFactorsNeedsFreshSignIn(t *testing.T) {
	h := newHouse(t, func(c *Config) { c.Vault = vaultOf(t, "key") })
	alice := h.tab(t).signIn("alice") // by the pool's clock, years ago
	alice.refusedBy(chat.RuleFreshSignIn, 403, "POST", "/me/factors/begin", body{"type": "totp"})
	alice.refusedBy(chat.RuleFreshSignIn, 403, "POST", "/me/factors/recovery-codes", nil)
	alice.refusedBy(chat.RuleFreshSignIn, 403, "DELETE", "/me/factors/any", nil)

	h.Advance(time.Since(h.Now().UTC()))
	var begun signin.EnrolmentBegun
	h.tab(t).signIn("alice").ask("POST", "/me/factors/begin", body{"type": "totp"}, &begun, 200)
	code := (&app{key: begun.App.Key, enrolled: time.Now()}).code(t, 0)
	alice.ask("POST", "/me/factors", body{"token": begun.Token, "code": code}, nil, 409) // of another sign-in
}

const (
	passkeyHost   = "chat.contoso.test"
	passkeyOrigin = "https://" + passkeyHost
)

// softKey is a passkey in software. Its counter stays 0 unless a test sets it, as that of a synced passkey does.
type softKey struct {
	private *ecdsa.PrivateKey
	counter uint32
	backup  byte // the flags that say whether it can be synced, and whether it is
}

var softKeyID = []byte("0123456789abcdef")

func inURL(b []byte) string { return base64.RawURLEncoding.EncodeToString(b) }

func (k *softKey) authenticatorData(flags byte) []byte {
	host := sha256.Sum256([]byte(passkeyHost))
	return binary.BigEndian.AppendUint32(append(host[:], flags|k.backup), k.counter)
}

func credential(response body) body {
	return body{"id": inURL(softKeyID), "rawId": inURL(softKeyID), "type": "public-key", "response": response}
}

func (k *softKey) sign(t *testing.T, challenge, origin string) body {
	t.Helper()
	client := fmt.Appendf(nil, `{"type":"webauthn.get","challenge":%q,"origin":%q}`, challenge, origin)
	clientSum, data := sha256.Sum256(client), k.authenticatorData(0x01) // the user is present
	sum := sha256.Sum256(slices.Concat(data, clientSum[:]))
	signature, err := ecdsa.SignASN1(rand.Reader, k.private, sum[:])
	if err != nil {
		t.Fatal(err)
	}
	return body{"passkey": credential(body{
		"clientDataJSON": inURL(client), "authenticatorData": inURL(data), "signature": inURL(signature),
	})}
}

// fromOrigin sends requests as a page at passkeyOrigin does.
type fromOrigin struct{ http.RoundTripper }

func (f fromOrigin) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("Origin", passkeyOrigin)
	r.Header.Set("Sec-Fetch-Site", "same-origin")
	return f.RoundTripper.RoundTrip(r)
}

func (b *tab) enrolPasskey() *softKey {
	b.t.Helper()
	b.client.Transport = fromOrigin{b.client.Transport}
	var begun struct {
		Token   string
		Passkey struct{ Challenge string }
	}
	b.ask("POST", "/me/factors/begin", body{"type": "passkey"}, &begun, 200)
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		b.t.Fatal(err)
	}
	point, err := private.PublicKey.Bytes()
	if err != nil {
		b.t.Fatal(err)
	}
	key := &softKey{private: private}
	// The key and the attestation are maps in CBOR (WebAuthn, section 6.5).
	cose := fmt.Appendf(nil, "\xa5\x01\x02\x03\x26\x20\x01\x21\x58\x20%s\x22\x58\x20%s", point[1:33], point[33:])
	data := slices.Concat(key.authenticatorData(0x41), make([]byte, 16), []byte{0, 16}, softKeyID, cose)
	attestation := slices.Concat([]byte("\xa3cfmtdnonegattStmt\xa0hauthData\x58"), []byte{byte(len(data))}, data)
	const format = `{"type":"webauthn.create","challenge":%q,"origin":%q}`
	client := fmt.Appendf(nil, format, begun.Passkey.Challenge, passkeyOrigin)
	made := credential(body{"clientDataJSON": inURL(client), "attestationObject": inURL(attestation)})
	b.ask("POST", "/me/factors", body{"token": begun.Token, "passkey": made}, nil, 200)
	b.ask("POST", "/me/factors", body{"token": begun.Token, "passkey": made}, nil, 409)
	return key
}

func TestPasskey(t *testing.T) {
	h := twoNodes(t)
	alice := h.tab(t).signIn("alice")
	var problem answer.Problem
	alice.ask("POST", "/me/factors/begin", body{"type": "passkey"}, &problem, 400)
	if !strings.Contains(problem.Detail, "not an IP address") {
		t.Errorf("at an IP address: %s", problem.Detail)
	}
	key := alice.enrolPasskey()

	b := h.withPassword(t)
	nonce := b.challenge().Nonce
	another := h.withPassword(t).challenge().Nonce
	b.ask("POST", "/session/factor", key.sign(t, another, passkeyOrigin), nil, 403)
	b.ask("POST", "/session/factor", key.sign(t, nonce, "https://other."+passkeyHost), nil, 403)
	b.ask("POST", "/session/factor", body{"passkey": body{}}, nil, 403)

	// A copy of the whole request does not work a second time.
	request, err := http.NewRequestWithContext(t.Context(), "GET", h.server.URL, nil)
	if err != nil {
		t.Fatal(err)
	}
	copied, signed := h.tab(t), key.sign(t, nonce, passkeyOrigin+":8443")
	copied.client.Jar.SetCookies(request.URL, b.client.Jar.Cookies(request.URL))
	b.ask("POST", "/session/factor", signed, nil, 200)
	copied.refusedBy(chat.RuleFactorOnce, 403, "POST", "/session/factor", signed)

	for _, c := range []struct {
		counter uint32
		status  int
	}{{0, 200}, {7, 200}, {7, 403}, {0, 403}, {8, 200}} {
		b, key.counter = h.withPassword(t), c.counter
		b.ask("POST", "/session/factor", key.sign(t, b.challenge().Nonce, passkeyOrigin), nil, c.status)
	}

	b, key.counter, key.backup = h.withPassword(t), 9, 0x18 // a password manager has begun to sync it
	b.ask("POST", "/session/factor", key.sign(t, b.challenge().Nonce, passkeyOrigin), nil, 200)
}

func TestHoldingLessNeedsFreshSignIn(t *testing.T) {
	h := withConsole(t)
	alice, hold := h.tab(t).signIn("alice"), consolePath+"/holds/Matter"
	h.Must(t, root, &chat.SetHold{Hold: "Matter"})
	h.Advance(time.Hour)
	alice.ask("PUT", hold, body{"reason": "a lawsuit"}, nil, 200)
	alice.refusedBy(chat.RuleFreshSignIn, 403, "PUT", hold, body{"rooms": []string{"Lobby"}})
	alice.refusedBy(chat.RuleFreshSignIn, 403, "DELETE", hold, nil)
	alice.signIn("alice").ask("DELETE", hold, nil, nil, 200)
}
