package browser

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
	"parley/webfront/browser/view"
	"parley/webfront/internal/notify"
	"parley/webfront/internal/tickets"
)

func (h *house) enrolmentLink(t *testing.T, user event.Principal, expires event.Time) string {
	t.Helper()
	link := tickets.New(user)
	h.Must(t, root, &chatcmd.IssueEnrolmentLink{User: user, SignIn: link.ID(), SHA256: link.Sum(), Expires: expires})
	return link.String()
}

func TestWithoutRequiredFactorABrowserCanOnlyEnrol(t *testing.T) {
	h := twoNodes(t)
	earlier := h.tab(t).signIn("alice")
	h.Must(t, root, &chatcmd.SetFactorScope{Everybody: true})
	var me view.Me
	later := h.tab(t)
	later.ask("POST", "/session", Credentials{"alice", "secret alice"}, &me, 200)
	if !me.MustEnrol || me.MessageBytes != 0 {
		t.Errorf("the sign-in answers %+v", me)
	}
	for _, route := range h.front.Routes() {
		method, path, isOfPage := strings.Cut(route, " "+Prefix)
		if isOfPage && !strings.HasPrefix(path, "/session") && !slices.Contains(routesBeforeFactor, route) {
			earlier.refusedBy(chat.RuleFactorNeeded, 403, method, path, body{})
		}
	}
	later.refusedBy(chat.RuleFactorNeeded, 403, "GET", "/rooms", nil)
	h.tab(t).signIn("bob").ask("DELETE", "/session", nil, nil, 204)
	later.enrolApp()
	later.ask("GET", "/rooms", nil, nil, 200)
	earlier.ask("GET", "/rooms", nil, nil, 401)
}

func TestPreviewNamesOwnAdminTokens(t *testing.T) {
	h, own := withConsole(t), root
	own.By = aliceURI
	h.Must(t, own, &chatcmd.IssueOwnToken{SHA256: make([]byte, sha256.Size)})
	var rule adminapi.FactorRule
	h.tab(t).signIn("alice").ask("GET", consolePath+"/second-factor?everybody=true", nil, &rule, 200)
	if !slices.Contains(rule.LoseTokens, aliceURI) {
		t.Errorf("the preview is %+v", rule)
	}
}

func TestRequiredFactorSuspendsTokensOfPeople(t *testing.T) {
	h := withConsole(t)
	h.setPassword(t, "carol", "secret carol", true)
	alice := h.tab(t).signIn("alice")
	personal, program := h.bot(t, "alice", "secret alice", "Lobby"), h.bot(t, "carol", "secret carol", "Lobby")
	carol, _ := h.State().User(accountOf("carol"))
	carol.Info.Bot = true
	h.Must(t, root, &chat.ChangeUser{User: carol.URI, Info: carol.Info})
	own, sum := root, sha256.Sum256([]byte("own"))
	own.By = aliceURI
	h.Must(t, own, &chatcmd.IssueOwnToken{SHA256: sum[:]})
	requireForRoles := func(token string, status int) {
		t.Helper()
		h.tab(t).post(Prefix+consolePath+"/second-factor", status, "Authorization", "Bearer "+token)
	}
	lines, _ := personal.listen("")

	var rule adminapi.FactorRule
	alice.ask("POST", consolePath+"/second-factor?everybody=true", nil, &rule, 200)
	if fmt.Sprint(rule.LoseTokens) != "[sip:alice@contoso.test]" || !slices.Contains(rule.MustEnrol, aliceURI) {
		t.Errorf("the rule is %+v", rule)
	}
	for lines.Scan() {
		t.Log("before the stream ends:", lines.Text())
	}
	requireForRoles("administrator", 200) // somebody else has issued it
	requireForRoles("own", 403)
	personal.expect(personal.do("GET", "/pins", ""), 403)
	program.expect(program.do("GET", "/pins", ""), 200)

	bob := h.tab(t).signIn("bob")
	alice.enrolApp()
	requireForRoles("own", 200)
	personal.expect(personal.do("GET", "/pins", ""), 200)
	bob.ask("GET", "/rooms", nil, nil, 403)
	alice.ask("DELETE", consolePath+"/second-factor?keep_roles=true", nil, nil, 200)
	bob.ask("GET", "/rooms", nil, nil, 200)
	bob.refusedBy(chat.RuleFactorNeeded, 403, "GET", consolePath+"/users", nil)
}

func TestFactorOfProviderMeetsTheRuleForEverybody(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""))
	h.Must(t, root, &chatcmd.SetFactorScope{Everybody: true})
	withFactor, _ := h.signOn("7", "alice", "amr", []string{"mfa"})
	withFactor.ask("GET", "/rooms", nil, nil, 200)
	without, _ := h.signOn("7", "alice")
	without.refusedBy(chat.RuleFactorNeeded, 403, "GET", "/rooms", nil)
}

func TestEnrolmentLinkDoesNothingElse(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""))
	alice, _ := h.signOn("7", "alice")
	begin := func(b *tab, link string, status int) {
		t.Helper()
		b.ask("POST", "/me/factors/begin", body{"type": "totp", "link": link}, nil, status)
	}
	begin(alice, h.enrolmentLink(t, aliceURI, 1), 404)
	link := h.enrolmentLink(t, aliceURI, h.Now()+event.Time(time.Hour))
	begin(alice, link+"X", 404)
	begin(alice, "nonsense", 404)
	begin(h.tab(t), link, 401)
	begin(h.tab(t).signIn("bob"), link, 403)
	h.tab(t).ask("POST", "/session/link", body{"link": link, "password": "her very own"}, nil, 404)
	if _, _, err := h.front.auth.Authenticate(t.Context(), link, false); err == nil {
		t.Error("the link counts as a cookie or token")
	}
	alice.enrolAppWithLink(link)
	begin(alice, link, 404)
}

func TestNoPushOfMessagesWithoutRequiredFactor(t *testing.T) {
	service := newPushService(t)
	h := newHouse(t, func(c *Config) {
		c.Vault = vaultOf(t, "key")
		c.Push = &Push{Services: []string{service.URL}, Contact: "chat@contoso.test",
			Leads: func() bool { return true },
			Seeds: func() ([][]byte, error) { return [][]byte{[]byte("seed")}, nil }}
	})
	h.Advance(time.Since(h.Now().UTC()))
	alice, phone := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	alice.enrolApp()
	var offer struct{ Key string }
	phone.ask("GET", "/me/push", nil, &offer, 200)
	service.pool = offer.Key
	phone.ask("PUT", "/me/push", service.subscription("/phone"), nil, 204)
	h.Advance(time.Hour) // however slow the machine is, no message is too old for a push
	for _, required := range []bool{false, true} {
		h.Must(t, root, &chatcmd.SetFactorScope{Everybody: required})
		alice.says(h.rooms["Lobby"], fmt.Sprint("@bob, ", required))
		h.front.pusher.Round(t.Context(), time.Now().Add(notify.Delay))
		h.front.pusher.Wait()
		if got := fmt.Sprint(service.take()); strings.Contains(got, string(h.rooms["Lobby"])) == required {
			t.Errorf("required: %v, pushed: %s", required, got)
		}
	}
}
