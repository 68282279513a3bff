package admin_test

import (
	"slices"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
)

func TestGrantsToGroupsAndUnits(t *testing.T) {
	f := newFixture(t)
	want[objects.Unit](f, 201, "POST", "/units", `{"name":"Paris"}`)
	want[objects.User](f, 201, "POST", "/users", `{"user":"zoe","unit":"OU=Paris"}`)
	want[objects.Group](f, 201, "POST", "/groups", `{"name":"Desk","members":{"add":["zoe"]}}`)
	want[objects.Group](f, 201, "POST", "/groups", `{"name":"Staff","members":{"add":["Desk"]}}`)
	want[objects.Category](f, 201, "POST", "/categories", `{"name":"Sites"}`)
	want[objects.Room](f, 201, "POST", "/rooms", `{"name":"Hall","category":"Sites"}`)
	want[objects.Policy](f, 201, "POST", "/policies", `{"identity":"on","enable_persistent_chat":true}`)
	want[objects.Policy](f, 201, "POST", "/policies", `{"identity":"off"}`)
	grant := func(body string) { want[adminapi.Granted](f, 200, "POST", "/policies/grant", body) }
	wantPolicy := func(scope event.Scope, reason string) {
		t.Helper()
		u := want[objects.User](f, 200, "GET", "/users/zoe", "")
		if u.EffectivePolicy != scope || u.EffectivePolicyReason != reason || u.MayChat != (scope != "user:off") {
			t.Errorf("%q, because %s; may chat: %t", u.EffectivePolicy, u.EffectivePolicyReason, u.MayChat)
		}
	}

	wantPolicy("", "no policy applies, so the account decides")
	grant(`{"groups":["Staff"],"policy":"on"}`)
	wantPolicy("user:on", "it allows chat, and is granted to the group Staff")
	const why = `The policy "on" allows chat, through the group Desk, which is in the group Staff.`
	conditions := want[[]adminapi.Condition](f, 200, "GET", "/rooms/Hall/why?user=zoe", "")
	if !slices.ContainsFunc(conditions, func(c adminapi.Condition) bool { return c.Text == why }) {
		t.Errorf("%+v", conditions)
	}
	grant(`{"units":["OU=Paris"],"policy":"off"}`)
	wantPolicy("user:off", "it forbids chat, and is granted to the unit OU=Paris,DC=contoso,DC=test")
	grant(`{"users":["zoe"],"policy":"on"}`)
	wantPolicy("user:on", "it allows chat, and is granted to the user")

	f.refused(400, chat.CodeInvalid, "POST", "/policies/grant", `{"groups":[],"policy":"on"}`)
	f.refused(404, chat.CodeNotFound, "POST", "/policies/grant", `{"groups":["zoe"],"policy":"on"}`)
	f.refused(404, chat.CodeNotFound, "POST", "/policies/grant", `{"units":[""],"policy":"on"}`)
}
