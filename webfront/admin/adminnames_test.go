package admin_test

import (
	"fmt"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/log/event"
)

const (
	giveAuditor = `{"roles":{"add":["auditor"]}}`
	takeAuditor = `{"roles":{"remove":["auditor"]}}`
)

var tokenForAlice = fmt.Sprintf(`{"admin":"alice","sha256":"%064d"}`, 9)

func TestNamesOfAdministrators(t *testing.T) {
	f := newFixture(t)
	f.town()
	want[adminapi.Admin](f, 200, "PATCH", "/admins/admin:bob", giveAuditor)
	for name, who := range map[string]event.Principal{
		"alice@contoso.test": event.UserPrincipal("alice@contoso.test"),
		"bob":                "admin:bob", // it exists, so scripts mean it
		"monitoring":         "admin:monitoring",
	} {
		for _, got := range []adminapi.Admin{
			want[adminapi.Admin](f, 200, "PATCH", "/admins/"+name, giveAuditor),
			want[adminapi.Admin](f, 200, "GET", "/admins/"+name, ""),
			want[adminapi.Admin](f, 200, "PATCH", "/admins/"+name, takeAuditor),
		} {
			if got.Admin != who {
				t.Errorf("%s means %s, want %s", name, got.Admin, who)
			}
		}
	}
}

// An operator who meant a script must not give a chat account the roles.
func TestBareNameOfAnAccountIsRefused(t *testing.T) {
	f := newFixture(t)
	f.town()
	detail := want[adminapi.Problem](f, 400, "PATCH", "/admins/alice", giveAuditor).Detail
	if !strings.Contains(detail, "admin:alice") || !strings.Contains(detail, "alice@contoso.test") {
		t.Error(detail)
	}
}

func TestTokenForABareName(t *testing.T) {
	f := newFixture(t)
	f.town()
	want[adminapi.Admin](f, 200, "PATCH", "/admins/alice@contoso.test", giveAuditor)
	refusal := want[adminapi.Problem](f, 400, "POST", "/admin-tokens", tokenForAlice)
	for _, command := range []string{"parley admin set admin:alice --roles-add", "parley admin token new admin:alice"} {
		if !strings.Contains(refusal.Detail, command) {
			t.Errorf("%q is not in %q", command, refusal.Detail)
		}
	}
	for i, c := range []struct {
		name, roles string
		want        event.Principal
	}{
		{"alice@contoso.test", `[]`, event.UserPrincipal("alice@contoso.test")},
		{"alice", `["operator"]`, "admin:alice"},
		{"bob", `[]`, "admin:bob"},
	} {
		body := fmt.Sprintf(`{"admin":%q,"roles":%s,"sha256":"%064d"}`, c.name, c.roles, i)
		if got := want[adminapi.Token](f, 201, "POST", "/admin-tokens", body); got.Admin != c.want {
			t.Errorf("%s with roles %s: the token is for %s, want %s", c.name, c.roles, got.Admin, c.want)
		}
	}
}

// Who takes a role from "alice" must not believe that the account has lost it.
func TestRoleOfANamesake(t *testing.T) {
	f := newFixture(t)
	f.town()
	want[adminapi.Token](f, 201, "POST", "/admin-tokens", fmt.Sprintf(`{"admin":"admin:alice","sha256":"%064d"}`, 1))
	want[adminapi.Admin](f, 200, "PATCH", "/admins/alice@contoso.test", giveAuditor)
	p := want[adminapi.Problem](f, 400, "PATCH", "/admins/alice", takeAuditor)
	if !strings.HasSuffix(p.Detail, "alice@contoso.test") {
		t.Error(p.Detail)
	}
	want[adminapi.Admin](f, 200, "PATCH", "/admins/admin:alice", giveAuditor)
	want[adminapi.Problem](f, 400, "PATCH", "/admins/alice", takeAuditor)
	want[adminapi.Admin](f, 200, "PATCH", "/admins/admin:alice", takeAuditor)
	want[adminapi.Admin](f, 200, "PATCH", "/admins/alice@contoso.test", takeAuditor)
}
