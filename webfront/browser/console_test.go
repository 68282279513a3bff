package browser

import (
	"crypto/sha256"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/testutil/auditlog"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin"
	"parley/webfront/admin/core"
)

// consolePath leads tab.ask to the admin API, with the headers of the console.
const consolePath = "/console"

// withConsole returns a pool in which alice is an administrator and bob a user administrator.
func withConsole(t *testing.T) *house {
	t.Helper()
	h := twoNodes(t)
	given := map[event.Principal]string{aliceURI: "administrator", "sip:bob@contoso.test": "user-administrator"}
	for user, role := range given {
		set, err := roles.Of(role)
		if err != nil {
			t.Fatal(err)
		}
		sum := sha256.Sum256([]byte(role))
		h.Must(t, root, &chat.IssueToken{Admin: user, SHA256: sum[:], Roles: set})
	}
	visitor := func(r *http.Request) (event.Principal, *chat.State, bool) {
		return Visitor(r, func(event.Offset) *chat.State { return h.State() })
	}
	api, err := admin.New(core.Options{
		Pool: h.Pool, Log: h.Log, Node: "n1", Logger: slog.New(slog.DiscardHandler), Now: h.Now, NewID: h.NewID,
		History: h.History, Timeline: h.Timeline, Traces: h.Traces, Index: h.Index, Vault: h.front.cfg.Vault,
		Visitor: visitor, SignInOf: SignInOf, PageURL: func() string { return h.server.URL },
	})
	if err != nil {
		t.Fatal(err)
	}
	chatPage := h.server.Config.Handler
	h.server.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		path, isConsole := strings.CutPrefix(r.URL.Path, Prefix+consolePath)
		if !isConsole {
			chatPage.ServeHTTP(w, r)
			return
		}
		user, _, _ := visitor(r)
		r.URL.Path = adminapi.Prefix + path
		r.Header.Set("Parley-User", user.Address())
		api.ServeHTTP(w, r)
	})
	return h
}

func TestConsoleSessionEnds(t *testing.T) {
	h := withConsole(t)
	alice := h.tab(t).signIn("alice")
	h.Advance(chat.ConsoleSession - time.Minute)
	alice.ask("GET", consolePath+"/rooms", nil, nil, 200)
	h.Advance(2 * time.Minute)
	for _, path := range []string{"/self", "/rooms"} {
		alice.refusedBy(chat.RuleConsoleSession, 401, "GET", consolePath+path, nil)
	}
	alice.ask("GET", "/me", nil, nil, 200)
	alice.signIn("alice").ask("GET", consolePath+"/rooms", nil, nil, 200)
}

func TestAdminAPIRefusesWhatASyncIsAboutToEnd(t *testing.T) {
	h := withConsole(t)
	alice := h.tab(t).signIn("alice")
	h.Advance(time.Minute)
	info := event.UserInfo{Enabled: true, Origin: event.Origin{PasswordChanged: h.Now()}}
	h.Must(t, root, &chat.ChangeUser{User: aliceURI, Info: info})
	alice.ask("GET", consolePath+"/rooms", nil, nil, 401)
	h.tab(t).post(Prefix+consolePath+"/users", 401, "Authorization", "Bearer administrator")
	alice.signIn("alice").ask("GET", consolePath+"/rooms", nil, nil, 200)
}

func TestRequiredSecondFactor(t *testing.T) {
	h := withConsole(t)
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	alice.ask("POST", consolePath+"/second-factor", nil, nil, 200)
	alice.refusedBy(chat.RuleFactorNeeded, 403, "GET", consolePath+"/self", nil)
	alice.refusedBy(chat.RuleFactorNeeded, 403, "DELETE", consolePath+"/second-factor", nil)
	auditlog.Of[*event.AdminRefused](t, h.Log).Await(1)
	alice.enrolApp()
	var rule adminapi.FactorRule
	alice.ask("GET", consolePath+"/second-factor", nil, &rule, 200)
	got := fmt.Sprint(rule.Required, rule.Everybody, rule.Enrolled, rule.NotEnrolled, rule.LockedOut)
	if got != "true false [sip:alice@contoso.test] [sip:bob@contoso.test] []" {
		t.Errorf("the rule is %s", got)
	}
	last := "/me/factors/" + string(h.State().Factors(aliceURI)[0].Factor)
	alice.refusedBy(chat.RuleFactorNeeded, 409, "DELETE", last, nil)

	// A user administrator resets users, and nobody who has a role.
	bob.enrolApp()
	bob.refusedBy(chat.RuleRole, 403, "DELETE", consolePath+"/users/alice/second-factors", nil)
	h.setPassword(t, "carol", "secret carol", true)
	lost := h.tab(t).signIn("carol")
	recorded := len(auditlog.Of[*event.AdminRefused](t, h.Log).Now())
	for _, room := range []string{"Lobby", "Board"} {
		lost.refusedBy(chat.RuleRole, 403, "GET", consolePath+"/rooms/"+room, nil)
	}
	if more := len(auditlog.Of[*event.AdminRefused](t, h.Log).Await(recorded+1)) - recorded; more != 1 {
		t.Errorf("two requests of a user without a role have left %d records, want 1", more)
	}
	lost.enrolApp()
	bob.ask("DELETE", consolePath+"/users/carol/second-factors", nil, nil, 200)
	lost.ask("GET", "/me", nil, nil, 401)
	h.tab(t).signIn("carol")
	bob.ask("DELETE", consolePath+"/users/carol/second-factors", nil, nil, 404)

	// A token needs no second factor, whether its account has one or not.
	alice.ask("DELETE", consolePath+"/users/bob/second-factors", nil, nil, 200)
	h.tab(t).post(Prefix+consolePath+"/second-factor", 200, "Authorization", "Bearer administrator")
	h.tab(t).post(Prefix+consolePath+"/users", 400, "Authorization", "Bearer user-administrator") // for its empty body
}

func TestRequiringAFactorNamesWhomItLocksOut(t *testing.T) {
	h := withConsole(t)
	h.Must(t, chat.Origin{By: "sip:bob@contoso.test", Node: "n1"}, &chat.SignIn{
		ID: chat.SignInIDOf(1), Door: event.DoorProvider, SHA256: make([]byte, sha256.Size),
		Expires: h.Now() + event.Time(time.Hour), Issuer: "https://former.test", Subject: "8",
	})
	alice := h.tab(t).signIn("alice")
	answer, err := alice.client.Post(h.server.URL+Prefix+consolePath+"/second-factor", "application/json", nil)
	if err != nil || answer.Body.Close() != nil {
		t.Fatal(err)
	}
	warnings := answer.Header.Values(adminapi.WarningHeader)
	if len(warnings) != 1 || !strings.Contains(warnings[0], "bob@contoso.test: cannot enrol") {
		t.Errorf("%s with the warnings %q", answer.Status, warnings)
	}
}
