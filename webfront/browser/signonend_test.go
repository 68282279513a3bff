package browser

import (
	"slices"
	"testing"
	"time"

	"parley/internal/rules/chatcmd"
	"parley/internal/testutil/oidcmock"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
	"parley/webfront/browser/internal/signin"
)

func (h *ssoHouse) freshSignOn(claims ...any) *tab {
	b, _ := h.signOn("7", "alice", append(claims, "auth_time", h.Now().UTC().Unix())...)
	return b
}

func (h *ssoHouse) issueDevicePassword(b *tab, name string) *chat.SignedIn {
	var issued signin.DevicePassword
	b.ask("POST", "/me/device-passwords", body{"name": name}, &issued, 200)
	password, _ := h.State().SignIn(aliceURI, issued.ID)
	return &password
}

// signOutStopping signs a browser out. The devices must be those that were announced, and those that stop working.
func (h *ssoHouse) signOutStopping(b *tab, want ...string) {
	h.t.Helper()
	var listed map[string][]ownSignIn
	b.ask("GET", "/me/sign-ins", nil, &listed, 200)
	own := listed["sign_ins"][slices.IndexFunc(listed["sign_ins"], func(in ownSignIn) bool { return in.Current })]
	announced, before := b.wantSignedIn(true).SignOutStops, h.State()
	b.ask("DELETE", "/session", nil, nil, 204)
	var stopped []string
	for _, password := range before.DevicePasswords(aliceURI) {
		works := func(st *chat.State) bool { return st.DevicePasswordWorks(aliceURI, password.SignIn, h.Now()) }
		if works(before) && !works(h.State()) {
			stopped = append(stopped, password.Client)
		}
	}
	slices.Sort(stopped)
	if !slices.Equal(announced, want) || !slices.Equal(own.Stops, want) || !slices.Equal(stopped, want) {
		h.t.Errorf("announced %q, listed %q, stopped %q; want %q", announced, own.Stops, stopped, want)
	}
}

func TestSignOutNamesTheDevicesThatItStops(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""))
	h.issueDevicePassword(h.tab(t).signIn("alice"), "Earlier")
	office, home := h.freshSignOn(), h.freshSignOn()
	h.issueDevicePassword(office, "Desk")
	h.issueDevicePassword(home, "Kitchen")
	h.signOutStopping(office)
	h.signOutStopping(home, "Desk", "Earlier", "Kitchen")
}

func TestSignOutOfTheOnlySignOnWithAFactorStopsDevices(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""))
	withFactor := h.freshSignOn("amr", []string{"mfa"})
	h.freshSignOn()
	h.issueDevicePassword(withFactor, "Desk")
	h.Must(t, root, &chatcmd.SetFactorScope{Everybody: true})
	h.signOutStopping(withFactor, "Desk")
}

func TestDeviceIsWarnedByTheRuleOfTheWebClient(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""))
	independent := h.issueDevicePassword(h.tab(t).signIn("alice"), "Independent")
	if ends, _ := h.front.SignOnEnd(independent); ends != 0 {
		t.Errorf("a password that needs no sign-on ends at %v", ends.UTC())
	}
	office := h.freshSignOn()
	password := h.issueDevicePassword(office, "Desk")
	wantAsIn := func(when string, offer Offer) {
		t.Helper()
		ends, warnFrom := h.front.SignOnEnd(password)
		if !ends.UTC().Equal(*offer.SignInEnds) || !warnFrom.UTC().Equal(*offer.WarnFrom) {
			t.Errorf("%s: warned from %v of %v, want from %v of %v",
				when, warnFrom.UTC(), ends.UTC(), offer.WarnFrom, offer.SignInEnds)
		}
	}
	wantAsIn("with one sign-on", office.wantSignedIn(true))

	h.Advance(time.Hour)
	ofHome := h.freshSignOn().wantSignedIn(true)
	h.Advance(weekend)
	office.wantSignedIn(true)
	wantAsIn("with a later sign-on that is dormant", ofHome)

	h.idp.Change(func(b *oidcmock.Behaviour) { b.Down = true })
	h.Advance(17 * time.Hour)
	inOutage := office.wantSignedIn(true)
	if inOutage.WarnFrom.After(h.Now().UTC()) {
		t.Fatal("the web client does not warn of the outage")
	}
	wantAsIn("in an outage", inOutage)
}
