package browser

import (
	"fmt"
	"testing"
	"time"

	"parley/projections/chat"
)

func TestErasingNeedsFreshSignIn(t *testing.T) {
	h := withConsole(t)
	alice := h.tab(t).signIn("alice")
	alice.ask("POST", "/rooms/"+string(h.rooms["Lobby"])+"/posts", Post{Key: "1", Text: "a slip"}, nil, 200)
	alice.ask("POST", consolePath+"/categories", body{"name": "Brief", "retention_days": 7}, nil, 201)
	type request struct {
		method, path string
		content      any
	}
	for _, r := range []request{
		{"POST", "/rooms/Lobby/clear", body{"end_date": "2100-01-01T00:00:00Z"}},
		{"PATCH", "/rooms/Board", body{"category": "Brief"}},
		{"PATCH", "/categories/General", body{"retention_days": 30}},
		{"DELETE", "/rooms/Lobby", nil},
		{"PATCH", "/users/bob", body{"password": "another one"}},
		{"POST", "/users/bob/password-link", body{}},
		{"POST", "/users/bob/second-factor-link", body{}},
		{"PATCH", "/admins/bob@contoso.test", body{"roles": body{"add": []string{"administrator"}}}},
	} {
		h.Advance(chat.FreshSignIn + time.Second)
		alice.ask(r.method, consolePath+r.path+"?what_if=true", r.content, nil, 200)
		alice.refusedBy(chat.RuleFreshSignIn, 403, r.method, consolePath+r.path, r.content)
		alice.signIn("alice").ask(r.method, consolePath+r.path+"?force=true", r.content, nil, 200)
	}

	// Other changes need none, and neither does a request for approval. Approving it does.
	h.Advance(time.Hour)
	alice.ask("PATCH", consolePath+"/categories/General", body{"retention_days": 90}, nil, 200)
	alice.ask("POST", consolePath+"/approval-rule", nil, nil, 200)
	h.setPassword(t, "bob", "secret bob", false)
	bob := h.tab(t).signIn("bob")
	h.Advance(time.Hour)
	alice.ask("DELETE", consolePath+"/rooms/Board?reason=old", nil, nil, 409)
	approve := ""
	for waiting := range h.State().Approvals() {
		approve = fmt.Sprintf("%s/approvals/%d/approve", consolePath, waiting.Number)
	}
	bob.refusedBy(chat.RuleFreshSignIn, 403, "POST", approve, body{})
	bob.signIn("bob").ask("POST", approve, body{}, nil, 200)
}
