package browser

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/rules/chatcmd"
	"parley/internal/testutil/oidcmock"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
)

// After max_age=0, Entra ID issues an ID token that expires in the second of its issue.
func TestTokensCountForTwoMoreMinutes(t *testing.T) {
	countsWhenLate := map[time.Duration]bool{time.Second: true, 80 * time.Second: true, 3 * time.Minute: false}
	for late, counts := range countsWhenLate {
		h := newGroupsHouse(t)
		expiry := time.Now().Add(-late).Unix()
		h.idp.Next("7", "alice@"+admintest.Domain, "exp", expiry, "auth_time", time.Now().Unix(), "groups", "a")
		if _, offer := h.tab(t).visit(providerPath + "?fresh=true"); (offer.Me != nil) != counts {
			t.Errorf("%s after the expiry, a fresh sign-in gives %+v", late, offer)
		}

		bob, _ := h.signOn("8", "bob", "groups", "a")
		bob.listen()
		renewed := h.idp.Sign(oidcmock.Claims{"sub": "8", "groups": "b", "exp": expiry})
		h.idp.Change(func(b *oidcmock.Behaviour) { b.WithNewToken = oidcmock.Claims{"id_token": renewed} })
		h.pass(time.Hour)
		if moved := !h.State().ClaimIsNews(accountOf("bob"), []string{"b"}); moved != counts {
			t.Errorf("%s after the expiry, a renewal sets the groups: %t", late, moved)
		}

		logout := h.idp.LogoutToken(oidcmock.Claims{"sub": "8", "exp": expiry})
		if _, err := h.front.cfg.Provider.CheckLogout(t.Context(), logout); (err == nil) != counts {
			t.Errorf("%s after the expiry, a logout gives %v", late, err)
		}
	}
}

func TestProviderWithAFastClock(t *testing.T) {
	h := newGroupsHouse(t)
	alice, _ := h.signOn("7", "alice", "groups", "a", "nbf", time.Now().Add(290*time.Second).Unix())
	alice.wantSignedIn(true)
}

func TestClaimThatUserInfoHasCarried(t *testing.T) {
	h := newGroupsHouse(t)
	signOn := func(userInfo oidcmock.Claims, want string) {
		t.Helper()
		h.idp.Change(func(b *oidcmock.Behaviour) { b.UserInfo = userInfo })
		h.signOn("7", "alice")
		h.wantGroups("alice", want)
	}
	signOn(oidcmock.Claims{"sub": "7", "groups": "a"}, "a")
	signOn(oidcmock.Claims{"sub": "somebody else"}, "a")
	signOn(oidcmock.Claims{"sub": "7", "groups": 1}, "a")
	signOn(oidcmock.Claims{"sub": "7"}, "")
	if err := h.front.cfg.Provider.GroupsErr(); err != nil {
		t.Errorf("somebody without groups causes the warning %v", err)
	}
}

func TestClaimThatNeverCameMeansNoGroups(t *testing.T) {
	administer := func(h *ssoHouse) {
		a := h.State().Directory().GroupByName("a")
		h.Must(t, root, &chat.ChangeGroup{ID: a.ID, Info: a.Info, Add: []event.Principal{accountOf("alice")}})
	}
	for name, prepare := range map[string]func(*ssoHouse){
		"put in by hand": administer,
		"bound anew": func(h *ssoHouse) {
			h.signOn("6", "alice", "groups", "a")
			h.Must(t, root, &chat.UnbindAccount{User: accountOf("alice")})
		},
		"another name of the claim": func(h *ssoHouse) {
			administer(h)
			h.Must(t, chat.Origin{By: accountOf("alice"), Node: "n1"}, &chat.SignIn{
				ID: chat.SignInIDOf(1), Door: event.DoorProvider, SHA256: make([]byte, 32), Expires: 1 << 62,
				Issuer: h.idp.URL, Subject: "7",
				Groups: chatcmd.GroupsClaim{Form: event.ClaimForm{Name: "roles", InIDToken: true}},
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			h := newGroupsHouse(t)
			h.signOn("8", "bob", "groups", "b")
			prepare(h)
			alice, _ := h.signOn("7", "alice")
			alice.wantSignedIn(true)
			h.signOn("9", "nina")
			h.wantGroups("alice", "")
			const named = "nina@contoso.test. For"
			if err := h.front.cfg.Provider.GroupsErr(); !strings.Contains(fmt.Sprint(err), named) {
				t.Errorf("the health check says %v", err)
			}
		})
	}
}

func TestTooManyMissingClaimsWait(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""), withGroupsClaim)
	h.Must(t, root, &chat.CreateGroup{Info: event.GroupInfo{Name: "a", ClaimValue: "a"}})
	signOn := func(number int, want string, claims ...any) {
		t.Helper()
		name := fmt.Sprint("person", number)
		h.signOn(name, name, claims...)
		h.wantGroups(name, want)
	}
	const people = 15
	for number := 1; number <= people; number++ {
		signOn(number, "a", "groups", "a")
	}
	for number := 1; number <= 10; number++ {
		signOn(number, "")
	}
	signOn(11, "a")
	signOn(12, "a")
	signOn(13, "a")
	signOn(14, "", "groups", []string{}) // the provider says so
	if waiting := h.State().AccountsWithWaitingChanges(); len(waiting) != 3 {
		t.Errorf("the changes of %v wait", waiting)
	}

	h.Advance(61 * time.Minute)
	signOn(15, "")
	signOn(11, "a") // time does not decide what waits
	h.Must(t, root, &chatcmd.AcceptGroups{User: accountOf("person11")})
	h.wantGroups("person11", "")
	signOn(12, "a", "groups", "a") // the provider is repaired
	signOn(13, "", "groups", "other")
	if waiting := h.State().AccountsWithWaitingChanges(); len(waiting) != 0 {
		t.Errorf("the changes of %v still wait", waiting)
	}
}

func TestMissingClaimEndsNoBarrier(t *testing.T) {
	h := newGroupsHouse(t)
	side := func(name string) event.Principal {
		return event.GroupPrincipal(h.State().Directory().GroupByName(name).ID)
	}
	h.Must(t, root, &chat.CreateGroup{Info: event.GroupInfo{Name: "c", ClaimValue: "c"}})
	h.signOn("7", "nina", "groups", []string{"a", "c"})
	h.Must(t, root, &chat.SetWall{Info: event.WallInfo{Name: "Deals", A: side("a"), B: side("b")}})
	h.signOn("7", "nina")
	h.wantGroups("nina", "a")
}

func TestValuesThatMatchNoGroupAreShown(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""), withGroupsClaim)
	mapGroup := func(value string) {
		h.Must(t, root, &chat.CreateGroup{Info: event.GroupInfo{Name: value, ClaimValue: value}})
	}
	mapGroup("research")
	mapGroup("staff")
	h.signOn("7", "alice", "groups", []string{"/Research", "staff", "chess"})
	h.signOn("8", "bob", "groups", []string{"/Research", "golf", "bridge"})
	mapGroup("bridge")
	want := []adminapi.UnmatchedValue{
		{Value: "/Research", Accounts: 2, Example: accountOf("alice")},
		{Value: "golf", Accounts: 1, Example: accountOf("bob")},
	}
	if got := adminapi.UnmatchedValues(h.State()); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
