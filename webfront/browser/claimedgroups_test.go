package browser

import (
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/oidcmock"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/admintest"
	"parley/webfront/provider"
)

func withGroupsClaim(c *provider.Config) { c.GroupsClaim = "groups" }

// newGroupsHouse has the mapped groups a and b.
func newGroupsHouse(t *testing.T) *ssoHouse {
	h := newSSOHouse(t, admintest.New(t, ""), withGroupsClaim)
	for _, name := range []string{"a", "b"} {
		h.Must(t, root, &chat.CreateGroup{Info: event.GroupInfo{Name: name, ClaimValue: name}})
	}
	return h
}

func (h *ssoHouse) wantGroups(name, want string) {
	h.t.Helper()
	got := ""
	for g := range h.State().MappedGroups() {
		if h.State().Directory().Contains(event.GroupPrincipal(g.ID), accountOf(name)) {
			got += g.Info.Name
		}
	}
	if got != want {
		h.t.Errorf("%s is in the groups %q, want %q", name, got, want)
	}
}

func TestFormsOfTheGroupsClaim(t *testing.T) {
	reference := []any{"groups", []string{}, "_claim_names", body{"groups": "1"}, "_claim_sources", body{"1": body{}}}
	for name, c := range map[string]struct {
		claims []any
		usable bool // for a newcomer
		want   string
	}{
		"list":       {[]any{"groups", []string{"b", "other"}}, true, "b"},
		"text":       {[]any{"groups", "b"}, true, "b"},
		"empty list": {[]any{"groups", []string{}}, true, ""},
		"missing":    {nil, false, ""},
		"null":       {[]any{"groups", nil}, false, ""},
		"objects":    {[]any{"groups", []any{"b", body{"id": 1}}}, false, "a"},
		"reference":  {reference, false, "a"},
		"hasgroups":  {[]any{"groups", []string{}, "hasgroups", true}, false, "a"},
	} {
		t.Run(name, func(t *testing.T) {
			h := newGroupsHouse(t)
			h.signOn("7", "alice", "groups", "a")
			alice, _ := h.signOn("7", "alice", c.claims...)
			alice.wantSignedIn(true)
			h.wantGroups("alice", c.want)
			_, offer := h.signOn("8", "nina", c.claims...)
			_, created := h.State().User(accountOf("nina"))
			warning := h.front.cfg.Provider.GroupsErr()
			if created != c.usable || (warning == nil) != c.usable {
				t.Errorf("a newcomer gets an account: %t, is told %q; health says %v", created, offer.Said, warning)
			}
		})
	}
}

func TestGroupsFollowRenewals(t *testing.T) {
	moved, stranger := oidcmock.Claims{"sub": "7", "groups": "b"}, oidcmock.Claims{"sub": "8", "groups": "b"}
	for name, c := range map[string]struct {
		idToken, userInfo oidcmock.Claims
		want              string
	}{
		"ID token":                  {moved, stranger, "b"},
		"ID token without groups":   {oidcmock.Claims{"sub": "7"}, moved, "b"},
		"no ID token":               {nil, moved, "b"},
		"no groups anywhere":        {nil, oidcmock.Claims{"sub": "7"}, "a"},
		"ID token has lost them":    {oidcmock.Claims{"sub": "7"}, oidcmock.Claims{"sub": "7"}, ""},
		"userinfo fails":            {oidcmock.Claims{"sub": "7"}, stranger, "a"},
		"pointer of Entra ID":       {oidcmock.Claims{"sub": "7", "hasgroups": true}, oidcmock.Claims{"sub": "7"}, "a"},
		"ID token of somebody else": {stranger, moved, "a"},
		"userinfo of somebody else": {nil, stranger, "a"},
	} {
		t.Run(name, func(t *testing.T) {
			h := newGroupsHouse(t)
			h.idp.Change(func(b *oidcmock.Behaviour) { b.UserInfo = c.userInfo })
			alice, _ := h.signOn("7", "alice", "groups", "a")
			alice.listen()
			h.idp.Change(func(b *oidcmock.Behaviour) {
				b.WithNewToken = oidcmock.Claims{"id_token": nil}
				if c.idToken != nil {
					b.WithNewToken["id_token"] = h.idp.Sign(c.idToken)
				}
			})
			h.pass(2 * time.Hour)
			h.wantGroups("alice", c.want)
			alice.wantSignedIn(true) // the rotating token was stored
		})
	}
}

func TestMoverWhoUsesOnlyAToken(t *testing.T) {
	h := newGroupsHouse(t)
	script := h.bot(t, "alice", "secret alice", "Lobby")
	h.signOn("7", "alice", "groups", "a")
	h.pass(weekend)
	h.idp.Change(func(b *oidcmock.Behaviour) {
		b.WithNewToken = oidcmock.Claims{"id_token": h.idp.Sign(oidcmock.Claims{"sub": "7", "groups": "b"})}
	})
	script.expect(script.do("GET", "/pins", ""), 200)
	h.wantGroups("alice", "b") // the dormant single sign-on was renewed
}

func TestUnchangedGroupsClaimAddsNoEvent(t *testing.T) {
	h := newGroupsHouse(t)
	h.idp.Change(func(b *oidcmock.Behaviour) { b.KeepsTokens = true })
	alice, _ := h.signOn("7", "alice", "groups", []string{"a", "c"})
	alice.listen()
	before := h.State().Offset()
	h.pass(3 * time.Hour)
	if events, renewals := h.State().Offset()-before, h.idp.Seen().Refreshes; events > 0 || renewals < 2 {
		t.Errorf("%d renewals have added %d events", renewals, events)
	}
	h.Must(t, root, &chat.CreateGroup{Info: event.GroupInfo{Name: "c", ClaimValue: "c"}})
	h.pass(time.Hour)
	h.wantGroups("alice", "ac")
}

func TestGroupsAreSetAfterTheSecondFactor(t *testing.T) {
	h := newGroupsHouse(t)
	phone := h.tab(t).signIn("alice").enrolApp()
	alice, _ := h.signOn("7", "alice", "groups", []string{"a", strings.Repeat("unmapped", 10_000)})
	h.wantGroups("alice", "")
	alice.showCode(phone.recovery[0], 200)
	h.wantGroups("alice", "a")

	outdated, _ := h.signOn("7", "alice", "groups", "a")
	agreeing, _ := h.signOn("7", "alice", "groups", "b")
	moved, _ := h.signOn("7", "alice", "groups", "b")
	moved.showCode(phone.recovery[1], 200)
	outdated.showCode(phone.recovery[2], 401)
	outdated.wantSignedIn(false)
	h.wantGroups("alice", "b")
	agreeing.showCode(phone.recovery[2], 200)
}

func TestFirstSingleSignOnDoesNotUndoAMove(t *testing.T) {
	h := newGroupsHouse(t)
	phone := h.tab(t).signIn("alice").enrolApp()
	alice, _ := h.signOn("7", "alice", "groups", "a")
	h.Must(t, root, &chat.CreateGroup{
		Info: event.GroupInfo{Name: "c", ClaimValue: "c"}, Members: []event.Principal{accountOf("alice")},
	})
	alice.showCode(phone.recovery[0], 401)
	h.wantGroups("alice", "c")
}

func TestFirstBindingNeedsGroups(t *testing.T) {
	h := newGroupsHouse(t)
	signOn := func(name string, admitted bool) {
		t.Helper()
		b, _ := h.signOn(name, name)
		b.wantSignedIn(admitted)
	}
	signOn("alice", false)
	signOn("bob", false)
	administrator, err := roles.Of(string(roles.Administrator))
	if err != nil {
		t.Fatal(err)
	}
	h.Must(t, root, &chat.ChangeAdmin{Admin: accountOf("alice"), Roles: administrator})
	h.Must(t, root, &chat.CreateGroup{
		Info: event.GroupInfo{Name: "c", ClaimValue: "c"}, Members: []event.Principal{accountOf("bob")},
	})
	signOn("alice", true)
	signOn("bob", true)
}
