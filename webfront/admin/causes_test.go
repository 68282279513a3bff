package admin_test

import (
	"testing"

	"parley/internal/admin/adminapi"
	"parley/projections/chat"
)

// Clients decide by these fields, and not by the text.
func TestRefusalsHaveCauses(t *testing.T) {
	f := newFixture(t)
	f.town()
	key := []string{adminapi.KeyHeader, "one"}
	want[any](f, 201, "POST", "/groups", `{"name":"Empty"}`, key...)
	check := func(p adminapi.Problem, cause chat.Cause, subject string) {
		t.Helper()
		if p.Cause != cause || p.Subject != subject {
			t.Errorf("%s: cause %q and subject %q, want %q and %q", p.Detail, p.Cause, p.Subject, cause, subject)
		}
	}
	check(want[adminapi.Problem](f, 404, "GET", "/nothing", ""), chat.CauseUnknownRoute, "")
	check(want[adminapi.Problem](f, 400, "GET", "/rooms?colour=red", ""), chat.CauseUnknownParameter, "colour")
	check(want[adminapi.Problem](f, 400, "POST", "/groups", `{"colour":"red"}`), chat.CauseUnknownField, "colour")
	check(want[adminapi.Problem](f, 400, "POST", "/groups", `{"name":`), "", "")
	check(want[adminapi.Problem](f, 409, "POST", "/groups", `{"name":"Other"}`, key...), chat.CauseKeyReused, "")
	check(want[adminapi.Problem](f, 400, "GET", "/messages/page?user_uri=group:Empty", ""), chat.CauseEmptyGroup, "")
}

func TestRefusalNamesItsField(t *testing.T) {
	f := newFixture(t)
	f.chatter()
	for field, c := range map[string]struct{ method, path, body string }{
		"name":           {"POST", "/rooms", `{"name":"Lobby","category":"General"}`},
		"category":       {"PATCH", "/rooms/Lobby", `{"name":"x","category":"x"}`},
		"topic":          {"PATCH", "/rooms/Lobby", `{"topic":"a\u0001"}`},
		"managers":       {"PATCH", "/rooms/Lobby", `{"managers":{"add":["nobody"]}}`},
		"denied_members": {"PATCH", "/categories/General", `{"denied_members":{"add":["nobody"]}}`},
		"filter":         {"POST", "/rooms/Lobby" + rm, `{"filter":1}`},
		"end_date":       {"POST", "/rooms/Lobby/clear", `{"end_date":"soon"}`},
		"disabled":       {"GET", "/rooms?disabled=maybe", ""},
		"members":        {"POST", "/groups", `{"name":"nobody","members":{"add":["nobody"]}}`},
		"parent":         {"POST", "/units", `{"name":"x","parent":"OU=x"}`},
		"password":       {"POST", "/users", `{"user":"x","password":""}`},
		"url":            {"POST", "/add-ins", `{"name":"x","url":"x"}`},
		"and":            {"POST", "/walls", `{"name":"x","between":"alice","and":"x"}`},
		"rooms":          {"PUT", "/holds/x", `{"reason":"x","rooms":["x"]}`},
		"sample":         {"PUT", "/supervisions/x", `{"user":["alice"],"sample":"101%"}`},
		"due":            {"PUT", "/supervisions/x", `{"user":["alice"],"due":"soon"}`},
	} {
		hasAll(t, f.do(c.method, c.path, c.body).Body.String(), `"field":"`+field+`"`)
	}
}
