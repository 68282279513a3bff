package browser

import (
	"encoding/base64"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"parley/internal/rules/chatcmd"
	"parley/internal/testutil/oidcmock"
	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
	"parley/webfront/browser/internal/signin"
	"parley/webfront/internal/notify"
)

const weekend = 64 * time.Hour

func TestAbandonedSignInCostsNothingAndIsCheckedOnReturn(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""))
	leaver, _ := h.signOn("7", "alice")
	stayer, _ := h.signOn("8", "bob")
	h.pass(time.Hour)
	offset, renewals := h.State().Offset(), h.idp.Seen().Refreshes
	h.pass(3 * time.Hour)
	h.changeLeader()
	h.pass(time.Hour)
	if h.State().Offset() != offset || h.idp.Seen().Refreshes != renewals {
		t.Errorf("%d events and %d renewals", h.State().Offset()-offset, h.idp.Seen().Refreshes-renewals)
	}
	h.idp.Change(func(b *oidcmock.Behaviour) { b.Disabled["7"] = true })
	leaver.ask("GET", "/rooms", nil, nil, 401) // although its lease is not over

	h.pass(weekend)
	renewals = h.idp.Seen().Refreshes
	var tabs sync.WaitGroup
	for range 8 {
		tabs.Go(func() { stayer.ask("GET", "/me", nil, nil, 200) })
	}
	tabs.Wait()
	if got := h.idp.Seen().Refreshes - renewals; got != 1 {
		t.Errorf("eight tabs have caused %d renewals", got)
	}
}

func TestDormantSignInDuringAnOutage(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""))
	lastWeek, _ := h.signOn("7", "alice")
	h.pass(weekend)
	thisMorning, _ := h.signOn("8", "bob")
	h.pass(3 * time.Hour)
	h.idp.Change(func(b *oidcmock.Behaviour) { b.Down = true })
	for range 3 {
		lastWeek.wantSignedIn(false)
		thisMorning.wantSignedIn(true)
	}
	if asked := h.idp.Seen().Failures; asked != 2 {
		t.Errorf("the provider was asked %d times about two sign-ins", asked)
	}
	h.idp.Change(func(b *oidcmock.Behaviour) { b.Down, b.Disabled["8"] = false, true })
	h.pass(5 * time.Minute)
	lastWeek.wantSignedIn(true)
	thisMorning.wantSignedIn(false)
}

func TestProviderThatHangsHasAnOutage(t *testing.T) {
	suite.Long(t)
	h := newSSOHouse(t, admintest.New(t, ""))
	alice, _ := h.signOn("7", "alice")
	h.pass(3 * time.Hour)
	h.idp.Change(func(*oidcmock.Behaviour) { alice.wantSignedIn(true) }) // it answers nobody meanwhile
	h.renewer.Jobs()[0].Reset()
	h.pass(weekend)
	alice.wantSignedIn(true) // the late token was stored
}

func TestRenewalsHonourRetryAfter(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""))
	alice, _ := h.signOn("7", "alice")
	alice.listen()
	h.idp.Change(func(b *oidcmock.Behaviour) { b.Down, b.RetryAfter = true, "300" })
	h.pass(2 * time.Hour) // of the pool's clock
	if asked := h.idp.Seen().Failures; asked != 1 {
		t.Errorf("the provider was asked %d times", asked)
	}
}

// Such a sign-in has no lease, and expires unless it is renewed.
func TestSignInOfFormat05BecomesDormant(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""))
	h.idp.Change(func(b *oidcmock.Behaviour) { b.KeepsTokens = true })
	h.BeforeSubmit = func(r chat.Request) error {
		if in, ok := r.Command.(*chat.SignIn); ok {
			in.Expires, in.Renewal.Lease = in.Renewal.Lease, 0
		}
		return nil
	}
	alice, _ := h.signOn("7", "alice")
	h.pass(21 * time.Hour)
	renewals := h.idp.Seen().Refreshes
	h.pass(weekend)
	if late := h.idp.Seen().Refreshes - renewals; late > 0 {
		t.Errorf("%d renewals of an idle sign-in", late)
	}
	alice.wantSignedIn(true)
}

func TestLongRefreshTokenOutlastsTheSecondStep(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""))
	app, alice := h.tab(t).signIn("alice").enrolApp(), h.tab(t)
	h.idp.Next("7", "alice@contoso.test")
	for _, padding := range []int{15000, 7000} { // the second attempt has fewer cookies
		h.idp.Change(func(b *oidcmock.Behaviour) { b.TokenPadding = padding })
		alice.visit(providerPath)
	}
	address := sure(url.Parse(h.server.URL))
	for _, cookie := range alice.client.Jar.Cookies(address) {
		if len(cookie.String()) > 4000 {
			t.Errorf("%s is too large for browsers", cookie.Name)
		}
	}
	alice.showCode(app.recovery[0], 200)
	if left := alice.client.Jar.Cookies(address); len(left) != 1 {
		t.Errorf("the browser keeps %d cookies", len(left))
	}
	h.pass(weekend)
	alice.wantSignedIn(true)
}

func TestLastPush(t *testing.T) {
	service := newPushService(t)
	for name, c := range map[string]struct {
		end    func(h *ssoHouse, phone *tab)
		isTold bool
	}{
		"a weekend":        {func(h *ssoHouse, _ *tab) { h.pass(weekend) }, false},
		"its own sign-out": {func(_ *ssoHouse, phone *tab) { phone.ask("DELETE", "/session", nil, nil, 204) }, false},
		"a new sign-in": {func(h *ssoHouse, phone *tab) {
			h.Must(t, root, &chat.UnbindAccount{User: aliceURI})
			h.setPassword(t, "alice", "secret alice", false)
			phone.signIn("alice").ask("PUT", "/me/push", service.subscription("/phone"), nil, 204)
		}, false},
		"another device": {func(h *ssoHouse, phone *tab) {
			id := phone.wantSignedIn(true).SignIn
			h.freshSignOn().ask("DELETE", "/me/sign-ins/"+string(id), nil, nil, 204)
		}, true},
		"the provider": {func(h *ssoHouse, _ *tab) {
			h.pass(3 * time.Hour)
			h.idp.Change(func(b *oidcmock.Behaviour) { b.Disabled["7"] = true })
			h.pass(time.Hour)
		}, true},
		"a long outage": {func(h *ssoHouse, _ *tab) {
			h.idp.Change(func(b *oidcmock.Behaviour) { b.Down = true })
			h.Advance(weekend)
			h.round()
		}, true},
		"its age":  {func(h *ssoHouse, _ *tab) { h.Advance(signin.DefaultLifetime) }, true},
		"disabled": {func(h *ssoHouse, _ *tab) { h.enable(t, false) }, true},
		"a policy": {func(h *ssoHouse, _ *tab) { endings["a policy"].end(t, h.house) }, true},
		"removed":  {func(h *ssoHouse, _ *tab) { h.Must(t, root, &chat.RemoveUser{User: aliceURI}) }, true},
	} {
		h := newSSOHouse(t, admintest.New(t, ""))
		h.Advance(time.Hour) // however slow the machine is, no event is old news
		h.restart(func(c *Config) { c.Push = pushingTo(service, c.Leads) })
		h.changeLeader()
		phone, _ := h.signOn("7", "alice")
		phone.subscribe(service, "/phone")
		c.end(h, phone)
		for _, later := range []time.Duration{notify.Delay, time.Hour} {
			h.front.pusher.Round(t.Context(), time.Now().Add(later))
			h.front.pusher.Wait()
		}
		var want []string
		if c.isTold {
			want = []string{`/phone {"room":"","message":0,"signed_out":true}`}
		}
		if got := service.take(); !slices.Equal(got, want) {
			t.Errorf("%s: pushed %q, want %q", name, got, want)
		}
	}
}

func TestNewLeaderSendsTheLastPush(t *testing.T) {
	signedOut := []string{`/phone {"room":"","message":0,"signed_out":true}`}
	for leadsAfter, want := range map[time.Duration][]string{2 * notify.Delay: signedOut, time.Hour: nil} {
		service := newPushService(t)
		var leads atomic.Bool
		h := newHouse(t, func(c *Config) { c.Push = pushingTo(service, leads.Load) })
		h.Advance(time.Since(h.Now().UTC()) + time.Hour) // however slow the machine is, no event is old news
		h.tab(t).signIn("alice").subscribe(service, "/phone")
		h.Must(t, root, &chat.RemoveUser{User: aliceURI})
		if got := h.pushed(service, notify.Delay); len(got) > 0 {
			t.Errorf("a follower has pushed %q", got)
		}
		leads.Store(true)
		if got := h.pushed(service, leadsAfter); !slices.Equal(got, want) {
			t.Errorf("a node that leads after %v has pushed %q, want %q", leadsAfter, got, want)
		}
	}
}

func TestTokenOfAPersonFollowsTheProvider(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""))
	send := func(method, path, authorization string, want int) io.Reader {
		t.Helper()
		r := sure(http.NewRequestWithContext(t.Context(), method, h.server.URL+BotPrefix+path, nil))
		r.Header.Set("Authorization", authorization)
		answer := sure(h.server.Client().Do(r))
		t.Cleanup(func() { _ = answer.Body.Close() })
		if answer.StatusCode != want {
			t.Fatalf("%s: %s, want %d", path, answer.Status, want)
		}
		return answer.Body
	}
	var issued Token
	basic := "Basic " + base64.StdEncoding.EncodeToString([]byte("alice:secret alice"))
	if err := json.NewDecoder(send("POST", "/token", basic, 201)).Decode(&issued); err != nil {
		t.Fatal(err)
	}
	bearer, byPassword := "Bearer "+issued.Token, h.tab(t).signIn("alice")
	only := &chatcmd.RecordSettings{Settings: []event.SettingChange{{Key: "oidc.only", New: "true"}}}
	h.Must(t, chat.Origin{By: "node:n1", Node: "n1"}.AsPool(), only)
	if !byPassword.wantSignedIn(false).ProviderOnly {
		t.Error("the web client offers a password form")
	}
	send("GET", "/rooms", bearer, 403)

	setDisabled := func(is bool) { h.idp.Change(func(b *oidcmock.Behaviour) { b.Disabled["7"] = is }) }
	h.signOn("7", "alice")
	h.signOn("7", "alice")
	h.pass(3 * time.Hour)
	setDisabled(true)
	send("GET", "/rooms", bearer, 403) // neither dormant sign-in vouches for it

	setDisabled(false)
	h.signOn("7", "alice")
	h.pass(weekend)
	stream := send("GET", "/events", bearer, 200)
	h.pass(3 * time.Hour)
	setDisabled(true)
	h.pass(time.Hour)
	if h.State().CheckCredential(aliceURI, chat.CredentialToken, event.DoorBot, h.Now()) == nil {
		t.Fatal("the stream does not count as use")
	}
	sure(io.ReadAll(stream)) // it ends
	h.Must(t, root, &chat.UnbindAccount{User: aliceURI})
	send("GET", "/rooms", bearer, 401)
}

func TestRestoreEndsSingleSignOnsAtOnce(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""))
	alice, _ := h.signOn("7", "alice")
	h.Must(t, root, &chat.RecordRecovery{Recovery: event.PoolRecovered{Lost: []event.NodeID{"n2"}}})
	alice.wantSignedIn(true)
	h.Must(t, root, &chat.RecordRecovery{})
	alice.wantSignedIn(false)
}
