package browser

import (
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/auditlog"
	"parley/internal/testutil/oidcmock"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
	"parley/webfront/browser/internal/renewal"
	"parley/webfront/browser/internal/signin"
	"parley/webfront/provider"
)

// ssoHouse is a pool with single sign-on, whose clock the test moves.
type ssoHouse struct {
	*house
	t       *testing.T
	idp     *oidcmock.Provider
	renewer *renewal.Renewer
}

func newSSOHouse(t *testing.T, pool *admintest.Pool, changes ...func(*provider.Config)) *ssoHouse {
	idp := oidcmock.Start(t)
	pool.Advance(time.Since(pool.Now().UTC()))
	h := &ssoHouse{t: t, idp: idp, house: houseOf(t, pool, func(c *Config) {
		c.Vault, c.CreateAccounts, c.Now, c.Leads = vaultOf(t, "key"), true, pool.Now, func() bool { return true }
		config := provider.Config{
			Name: "Contoso", Issuer: idp.URL, ClientID: oidcmock.ClientID, Claim: "email", Scopes: []string{"openid"},
			Client: idp.Client(), Logger: slog.New(slog.DiscardHandler),
			Secret: func() (string, error) { return oidcmock.Secret, nil },
		}
		for _, change := range changes {
			change(&config)
		}
		c.Provider = provider.New(config)
	})}
	h.changeLeader()
	return h
}

func (h *ssoHouse) changeLeader() {
	h.renewer = h.front.newRenewer(&h.front.cfg)
	h.front.renewer = h.renewer
	h.round()
}

// round renews what is due. Some tests make that fail, and look at what follows for users.
func (h *ssoHouse) round() {
	_ = h.renewer.Round(h.t.Context())
	_ = h.renewer.RenewUsed(h.t.Context())
}

// signOn sends a new browser through the provider, as a subject with a name in the pool's domain.
func (h *ssoHouse) signOn(subject, name string, claims ...any) (*tab, Offer) {
	h.t.Helper()
	h.idp.Next(subject, name+"@"+admintest.Domain, claims...)
	b := h.tab(h.t)
	_, offer := b.visit(providerPath)
	return b, offer
}

// pass lets time pass, with a round of renewals every five minutes.
func (h *ssoHouse) pass(d time.Duration) {
	for end := h.Now() + event.Time(d); h.Now() < end; {
		h.Advance(5 * time.Minute)
		h.round()
	}
}

func (b *tab) wantSignedIn(want bool) Offer {
	b.t.Helper()
	var offer Offer
	if b.ask("GET", "/session", nil, &offer, 200); (offer.Me != nil) != want {
		b.t.Fatalf("signed in: %v, want %v", offer.Me != nil, want)
	}
	return offer
}

func TestNewAddressAtTheProvider(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""))
	want := func(name, account, said string) {
		t.Helper()
		_, offer := h.signOn("7", name)
		got := ""
		if offer.Me != nil {
			got, _, _ = strings.Cut(offer.Me.Address, "@")
		}
		if got != account || !strings.Contains(offer.Said, said) {
			t.Errorf("as %s: signed in as %q and told %q, want %q and %q", name, got, offer.Said, account, said)
		}
	}
	want("ann.berg", "ann.berg", "")
	person := h.State().People().ID(accountOf("ann.berg"))
	want("ann.lund", "ann.lund", "")
	if h.State().People().ID(accountOf("ann.lund")) != person {
		t.Error("the new address is another person")
	}

	want("bob", "", "another account has that address")
	if got := h.refused(t); len(got) != 1 || got[0].Cause != event.CauseOtherSubject {
		t.Errorf("the audit log has the refusals %+v", got)
	}

	account, _ := h.State().User(accountOf("ann.lund"))
	h.Must(t, root, &chat.ChangeUser{User: account.URI, Info: account.Info, To: accountOf("ann")})
	want("ann.lund", "ann", "") // the administrator was faster than the provider

	h.idp.Next("7", "ann@partner.test")
	if _, offer := h.tab(t).visit(providerPath); !strings.Contains(offer.Said, "in another domain") {
		t.Errorf("with an address of another domain: %+v", offer)
	}
	if accounts, _, _ := h.State().Directory().Counts(); accounts != 3 {
		t.Errorf("the pool has %d accounts, want those of Alice, Bob and Ann", accounts)
	}
}

func TestSubjectIsBoundOnce(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""))
	h.signOn("7", "alice")
	second := &chat.SignIn{
		ID: chat.SignInIDOf(1), Door: event.DoorProvider, SHA256: make([]byte, 32), Expires: h.Now() + 1e12,
		Issuer: h.idp.URL, Subject: "7",
	}
	request := chat.Request{Origin: chat.Origin{By: accountOf("bob"), Node: "n1"}, Command: second}
	if _, err := h.Pool.Submit(t.Context(), request); err == nil || chat.AsRefusal(err).Rule != chat.RuleBound {
		t.Errorf("a second account for the subject: %v", err)
	}
}

func TestLeaverIsSignedOutWithinTheHour(t *testing.T) {
	for _, secretInForm := range []bool{false, true} {
		h := newSSOHouse(t, admintest.New(t, ""))
		h.idp.Change(func(b *oidcmock.Behaviour) { b.SecretInForm = secretInForm })
		leaver, _ := h.signOn("7", "alice")
		stayer, _ := h.signOn("8", "bob")
		stayer.listen()
		h.pass(20 * time.Hour) // beyond the first expiry
		h.changeLeader()
		leaver.wantSignedIn(true)
		h.idp.Change(func(b *oidcmock.Behaviour) { b.Disabled["7"] = true })
		h.pass(55 * time.Minute)
		leaver.wantSignedIn(false)
		stayer.ask("PATCH", "/me/preferences", body{"language": "de"}, nil, 200)
		stayer.want("me") // its stream has outlasted the first expiry too
		ended := auditlog.Of[*event.SignedOut](t, h.Log).Await(1)
		if len(ended) != 1 || ended[0].Reason != "provider_refused" {
			t.Errorf("the audit log has the ends %+v", ended)
		}
		seen, events := h.idp.Seen(), len(auditlog.Of[*event.SignInConfirmed](t, h.Log).Now())
		if seen.Reuse > 0 || events > seen.Refreshes+2 {
			t.Errorf("%d renewals have used %d tokens twice, and written %d events", seen.Refreshes, seen.Reuse, events)
		}
	}
}

func TestBoundAccountTakesNoPassword(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""))
	byPassword, script := h.tab(t).signIn("alice"), h.bot(t, "alice", "secret alice", "Lobby")
	lines, _ := script.listen("")
	alice, offer := h.signOn("7", "alice")
	byPassword.wantSignedIn(false)
	alice.ask("PUT", "/me/password", passwordChange{Old: "secret alice", New: "correct horse"}, nil, 409)
	if offer.Me.Password || !offer.Me.SingleSignOn {
		t.Errorf("the web client is told %+v", offer.Me)
	}
	var ofBound, ofNobody struct{ Detail string }
	h.tab(t).ask("POST", "/session", Credentials{"alice", "secret alice"}, &ofBound, 401)
	h.tab(t).ask("POST", "/session", Credentials{"nobody", "secret alice"}, &ofNobody, 401)
	if ofBound != ofNobody || !strings.Contains(ofBound.Detail, "single sign-on") {
		t.Errorf("a bound account gets %q, and an unknown one %q", ofBound, ofNobody)
	}

	script.expect(script.do("GET", "/pins", ""), 200)
	h.idp.Change(func(b *oidcmock.Behaviour) { b.Disabled["7"] = true })
	h.pass(time.Hour)
	script.expect(script.do("GET", "/pins", ""), 403)
	for lines.Scan() {
		t.Log("before the stream ends:", lines.Text())
	}
	h.idp.Change(func(b *oidcmock.Behaviour) { b.Disabled["7"] = false })
	h.signOn("7", "alice")
	script.expect(script.do("GET", "/pins", ""), 200)
}

func TestNewLeaderMakesUpForAllRenewals(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""))
	for range 10 {
		h.signOn("7", "alice")
	}
	h.idp.Change(func(b *oidcmock.Behaviour) { b.Disabled["7"] = true })
	h.Advance(time.Hour)
	h.changeLeader()
	h.renewer.RenewsAll = true
	h.pass(5 * time.Minute)
	if left := slices.Collect(h.State().SignIns(aliceURI)); len(left) > 0 {
		t.Errorf("the leaver still has %d sign-ins", len(left))
	}
}

func TestOrdinaryElectionDoesNotRenewAll(t *testing.T) {
	const signIns = 16 // each is due with a chance of one in five
	h := newSSOHouse(t, admintest.New(t, ""))
	for i := range signIns {
		h.signOn(fmt.Sprint(i), fmt.Sprint("user", i))
	}
	h.Advance(time.Hour)
	h.changeLeader()
	h.renewer.RenewsAll = true
	h.renewer.Jobs()[0].Reset()
	h.renewer.Leads = func() bool { return false }
	if err := h.renewer.WatchLeader(t.Context()); err != nil {
		t.Fatal(err)
	}
	h.renewer.Leads = h.front.cfg.Leads
	h.round()
	h.pass(5 * time.Minute)
	if renewals := h.idp.Seen().Refreshes; renewals >= signIns {
		t.Errorf("%d renewals of %d sign-ins", renewals, signIns)
	}
}

func TestUserIsWarnedBeforeTheProvidersSessionEnds(t *testing.T) {
	for name, behave := range map[string]func(b *oidcmock.Behaviour, left time.Duration){
		"Keycloak": func(b *oidcmock.Behaviour, left time.Duration) {
			b.WithNewToken = oidcmock.Claims{"refresh_expires_in": min(left, 30*time.Minute).Seconds()}
		},
		"AD FS": func(b *oidcmock.Behaviour, left time.Duration) {
			b.KeepsTokens, b.WithNewToken = true, oidcmock.Claims{"refresh_token_expires_in": left.Seconds()}
		},
	} {
		h := newSSOHouse(t, admintest.New(t, ""))
		end := h.Now().UTC().Add(8 * time.Hour)
		left := func() time.Duration { return end.Sub(h.Now().UTC()) }
		h.idp.Change(func(b *oidcmock.Behaviour) { behave(b, left()) })
		alice, _ := h.signOn("7", "alice")
		alice.listen()
		isWarnedAt := func(beforeEnd time.Duration) bool {
			for left() > beforeEnd {
				h.Advance(2 * time.Minute)
				h.idp.Change(func(b *oidcmock.Behaviour) { behave(b, left()) })
				h.round()
			}
			return alice.wantSignedIn(true).WarnFrom.Before(h.Now().UTC())
		}
		if early, late := isWarnedAt(4*time.Hour), isWarnedAt(10*time.Minute); early || !late {
			t.Errorf("%s: warned 4 hours before the end: %t; 10 minutes before: %t", name, early, late)
		}
	}
}

func TestWhichAnswersEndASignIn(t *testing.T) {
	for _, c := range []struct {
		status int
		code   string
		ends   bool
	}{
		{400, "access_denied", true},
		{400, "invalid_request", true}, // LemonLDAP::NG, for a token that it no longer has
		{403, "invalid_grant", true},
		{401, "access_denied", false},
		{404, "not_found", false},
		{403, "forbidden", false},
		{429, "invalid_grant", false},
	} {
		h := newSSOHouse(t, admintest.New(t, ""))
		alice, _ := h.signOn("7", "alice")
		h.idp.Change(func(b *oidcmock.Behaviour) {
			b.Disabled["7"], b.RefusalStatus, b.RefusalCode = true, c.status, c.code
		})
		h.pass(time.Hour)
		t.Log(c)
		alice.wantSignedIn(!c.ends)
	}
}

func TestRenewalsAreSpreadAndMostlyWriteNothing(t *testing.T) {
	const people = 45
	h := newSSOHouse(t, admintest.New(t, ""))
	h.idp.Change(func(b *oidcmock.Behaviour) { b.KeepsTokens = true })
	for i := range people {
		b, _ := h.signOn(fmt.Sprint(i), fmt.Sprint("user", i))
		b.listen()
	}
	for range 24 * 12 {
		before := h.idp.Seen().Refreshes
		h.pass(5 * time.Minute)
		if n := h.idp.Seen().Refreshes - before; n > people/2 {
			t.Fatalf("%d of %d sign-ins were renewed in the same five minutes", n, people)
		}
	}
	renewals, events := h.idp.Seen().Refreshes, len(auditlog.Of[*event.SignInConfirmed](t, h.Log).Now())-people
	if renewals < 30*people || events > 4*people {
		t.Errorf("in a day %d renewals have written %d events", renewals, events)
	}
}

func TestSignInsOutlastAFailureForALimitedTime(t *testing.T) {
	for name, fail := range map[string]func(b *oidcmock.Behaviour, fails bool){
		"outage": func(b *oidcmock.Behaviour, fails bool) { b.Down = fails },
		"expired secret": func(b *oidcmock.Behaviour, fails bool) {
			if b.Secret = oidcmock.Secret; fails {
				b.Secret = "another"
			}
		},
	} {
		h := newSSOHouse(t, admintest.New(t, ""))
		h.idp.Change(func(b *oidcmock.Behaviour) { b.KeepsTokens = true })
		problem := func() bool {
			return h.front.cfg.Provider.CredentialsErr() != nil || h.front.cfg.Provider.RenewalErr() != nil
		}
		alice, _ := h.signOn("7", "alice")
		alice.listen()
		h.pass(5 * time.Hour)
		h.idp.Change(func(b *oidcmock.Behaviour) { fail(b, true) })
		h.pass(12 * time.Hour)
		if offer := alice.wantSignedIn(true); !problem() || offer.WarnFrom.After(h.Now().UTC()) {
			t.Errorf("%s: health warns: %v; the user is warned from %v", name, problem(), offer.WarnFrom)
		}
		h.idp.Change(func(b *oidcmock.Behaviour) { fail(b, false) })
		h.pass(10 * time.Minute)
		if offer := alice.wantSignedIn(true); problem() || offer.WarnFrom.Before(h.Now().UTC()) {
			t.Errorf("%s is over: health warns: %v; the user is warned from %v", name, problem(), offer.WarnFrom)
		}
		h.idp.Change(func(b *oidcmock.Behaviour) { fail(b, true) })
		h.pass(19 * time.Hour)
		alice.wantSignedIn(false)
	}
}

func TestSignInWithoutRenewalLastsADay(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""))
	h.idp.Change(func(b *oidcmock.Behaviour) { b.NoRefreshTokens = true })
	alice, offer := h.signOn("7", "alice", "sid", "s1")
	if left := offer.WarnFrom.Sub(h.Now().UTC()); left < 20*time.Hour || left > 23*time.Hour {
		t.Errorf("the user is warned after %v", left)
	}
	h.pass(23 * time.Hour)
	alice.wantSignedIn(true)
	h.pass(time.Hour)
	alice.wantSignedIn(false)
}

func TestLongSignInOfAnEarlierReleaseEnds(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""))
	h.Must(t, chat.Origin{By: aliceURI, Node: "n1"}, &chat.SignIn{
		ID: chat.SignInIDOf(1), Door: event.DoorProvider, SHA256: make([]byte, 32),
		Expires: h.Now() + event.Time(signin.DefaultLifetime), Issuer: h.idp.URL, Subject: "7",
	})
	h.pass(25 * time.Hour)
	if left := slices.Collect(h.State().SignIns(aliceURI)); len(left) > 0 {
		t.Errorf("after a day there is still %+v", left)
	}
}

func TestBackChannelLogout(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""))
	send := func(token string, want int) {
		t.Helper()
		answer, err := h.server.Client().PostForm(h.server.URL+logoutPath, url.Values{"logout_token": {token}})
		if err != nil {
			t.Fatal(err)
		}
		said, err := io.ReadAll(answer.Body)
		if err != nil || answer.Body.Close() != nil || answer.StatusCode != want {
			t.Fatalf("the logout gets %s %s (%v), want %d", answer.Status, said, err, want)
		}
	}
	laptop, _ := h.signOn("7", "alice", "sid", "laptop")
	phone, _ := h.signOn("7", "alice", "sid", "phone")
	bob, _ := h.signOn("8", "bob", "sid", "desk")

	invalid := []string{
		"",
		oidcmock.Start(t).LogoutToken(oidcmock.Claims{"iss": h.idp.URL, "sub": "7"}),
		h.idp.LogoutToken(oidcmock.Claims{"sub": "7", "aud": "mail"}),
		h.idp.LogoutToken(oidcmock.Claims{"sub": "7", "iss": "https://other.test"}),
		h.idp.LogoutToken(oidcmock.Claims{"sub": "7", "iat": time.Now().Add(-2 * time.Hour).Unix()}),
		h.idp.LogoutToken(nil),
		h.idp.Sign(oidcmock.Claims{"sub": "7", "jti": "an ID token"}),
	}
	for _, token := range invalid {
		send(token, http.StatusBadRequest)
	}
	laptop.wantSignedIn(true)

	send(h.idp.LogoutToken(oidcmock.Claims{"sid": "laptop"}), http.StatusOK)
	laptop.wantSignedIn(false)
	phone.wantSignedIn(true)
	everywhere := h.idp.LogoutToken(oidcmock.Claims{"sub": "7"})
	send(everywhere, http.StatusOK)
	phone.wantSignedIn(false)

	again, _ := h.signOn("7", "alice")
	send(everywhere, http.StatusBadRequest)
	for _, b := range []*tab{again, bob} {
		b.wantSignedIn(true)
	}
	var recorded uint64
	for _, attempts := range h.refused(t) {
		if attempts.Cause == event.CauseLogoutToken {
			recorded += attempts.Count
		}
	}
	if recorded != uint64(len(invalid)+1) {
		t.Errorf("%d refused logouts are recorded, want %d", recorded, len(invalid)+1)
	}
}

func TestFreshSignInWithoutAuthTime(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""))
	alice, _ := h.signOn("7", "alice")
	alice.refusedBy(chat.RuleFreshSignIn, 403, "POST", "/me/factors/begin", body{"type": "totp"})
	if _, offer := alice.visit(providerPath + "?fresh=true"); !offer.NeedsFactor {
		t.Fatalf("after the provider was asked: %+v", offer)
	}
	phone := body{"name": "Phone"}
	alice.refusedBy(chat.RuleFreshSignIn, 403, "POST", "/me/device-passwords", phone)
	alice.ask("POST", "/me/factors/begin", body{"type": "totp"}, nil, 403) // the browser may be unattended
	app := alice.enrolAppWithLink(h.enrolmentLink(t, aliceURI, h.Now()+event.Time(time.Hour)))
	alice.ask("POST", "/me/device-passwords", phone, nil, 200)

	h.idp.Next("7", "alice@contoso.test", "amr", []string{"mfa"}) // the provider's factor may be days old
	again := h.tab(t)
	again.visit(providerPath + "?fresh=true")
	again.challenge()
	again.showCode(app.recovery[0], 200).ask("POST", "/me/device-passwords", phone, nil, 200)
	h.pass(30 * time.Hour)
	again.wantSignedIn(true) // its refresh token has outlasted the second step
}

func TestProviderThatListsAuthTimeMustSendIt(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""))
	h.idp.Change(func(b *oidcmock.Behaviour) { b.ListsAuthTime = true })
	h.idp.Next("7", "alice@contoso.test")
	_, offer := h.tab(t).visit(providerPath + "?fresh=true")
	if offer.Me != nil || !strings.Contains(offer.Said, "auth_time") || !h.front.cfg.Provider.WithholdsAuthTime() {
		t.Errorf("without the claim: %+v", offer)
	}
}

func TestSecondStepNeedsItsRefreshToken(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""))
	app := h.tab(t).signIn("alice").enrolApp()
	alice, _ := h.signOn("7", "alice")
	dropped := &http.Cookie{Name: signin.SecurePrefix + "parley-refresh", Path: "/", Secure: true, MaxAge: -1}
	alice.client.Jar.SetCookies(sure(url.Parse(h.server.URL)), []*http.Cookie{dropped})
	alice.showCode(app.recovery[0], 401)
}

func TestFailuresOfTheProviderNameTheirCause(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""))
	h.idp.Change(func(b *oidcmock.Behaviour) { b.Secret = "another" })
	if _, offer := h.signOn("7", "alice"); !strings.Contains(offer.Said, "client secret") {
		t.Errorf("with an expired secret, the user reads %q", offer.Said)
	}
	h.idp.Change(func(b *oidcmock.Behaviour) {
		b.Refusal = url.Values{"error": {"access_denied"}, "error_description": {"not assigned to the application"}}
	})
	if _, offer := h.signOn("7", "alice"); !strings.Contains(offer.Said, "not assigned") {
		t.Errorf("without an assignment, the user reads %q", offer.Said)
	}
}

func TestDevicePasswordNeedsAFullSignIn(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""))
	alice, phone := h.tab(t).signIn("alice"), body{"name": "Phone"}
	alice.ask("POST", "/me/device-passwords", body{"name": " "}, nil, 400)
	var issued signin.DevicePassword
	alice.ask("POST", "/me/device-passwords", phone, &issued, 200)
	if !h.State().DevicePasswordWorks(aliceURI, issued.ID, h.Now()) || issued.NeedsProvider {
		t.Errorf("the password %+v does not work by itself", issued)
	}
	h.tab(t).ask("POST", "/session", Credentials{"alice", issued.Password}, nil, 401)
	h.Advance(2 * chat.FreshSignIn)
	alice.refusedBy(chat.RuleFreshSignIn, 403, "POST", "/me/device-passwords", phone)

	enrolled := h.tab(t).signIn("alice")
	enrolled.enrolApp()
	if h.State().DevicePasswordWorks(aliceURI, issued.ID, h.Now()) {
		t.Error("what the password alone has made outlasts the first second factor")
	}
	h.withPassword(t).ask("POST", "/me/device-passwords", phone, nil, 401)
	enrolled.ask("POST", "/me/device-passwords", phone, nil, 200)
	h.Must(t, root, &chat.ResetFactors{User: aliceURI})
	if left := h.State().DevicePasswords(aliceURI); len(left) > 0 {
		t.Errorf("after a reset of the second factors there is still %+v", left)
	}
}
