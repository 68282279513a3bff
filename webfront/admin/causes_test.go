package admin_test

import (
	"testing"

	"parley/projections/chat"
	"parley/webfront/admin"
)

// Clients decide by these fields, and not by the text.
func TestRefusalsHaveCauses(t *testing.T) {
	f := newFixture(t)
	f.town()
	key := []string{admin.KeyHeader, "one"}
	want[any](f, 201, "POST", "/groups", `{"name":"Empty"}`, key...)
	check := func(p admin.Problem, cause chat.Cause, subject string) {
		t.Helper()
		if p.Cause != cause || p.Subject != subject {
			t.Errorf("%s: cause %q and subject %q, want %q and %q", p.Detail, p.Cause, p.Subject, cause, subject)
		}
	}
	check(want[admin.Problem](f, 404, "GET", "/nothing", ""), chat.CauseUnknownRoute, "")
	check(want[admin.Problem](f, 400, "GET", "/rooms?colour=red", ""), chat.CauseUnknownParameter, "colour")
	check(want[admin.Problem](f, 400, "POST", "/groups", `{"colour":"red"}`), chat.CauseUnknownField, "colour")
	check(want[admin.Problem](f, 400, "POST", "/groups", `{"name":`), "", "")
	check(want[admin.Problem](f, 409, "POST", "/groups", `{"name":"Other"}`, key...), chat.CauseKeyReused, "")
	check(want[admin.Problem](f, 400, "GET", "/messages/page?user_uri=group:Empty", ""), chat.CauseEmptyGroup, "")
}
