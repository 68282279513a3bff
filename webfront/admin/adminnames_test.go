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

func TestBareNameMeansTheAccount(t *testing.T) {
	f := newFixture(t)
	f.town()
	want[adminapi.Admin](f, 200, "PATCH", "/admins/admin:bob", giveAuditor)
	for name, who := range map[string]event.Principal{
		"alice":      event.UserPrincipal("alice@contoso.test"),
		"bob":        "admin:bob", // it exists, so scripts mean it
		"monitoring": "admin:monitoring",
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

// An operator who meant a script must learn that a chat account got the roles.
func TestBareNameOfAnAccountWarns(t *testing.T) {
	f := newFixture(t)
	f.town()
	for name, wantWarning := range map[string]bool{"alice": true, "alice@contoso.test": false, "monitoring": false} {
		w := f.do("PATCH", "/admins/"+name, giveAuditor)
		warnings := strings.Join(w.Header().Values(adminapi.WarningHeader), "\n")
		if w.Code != 200 || strings.Contains(warnings, "means the chat account") != wantWarning {
			t.Errorf("%s: status %d, warnings %q", name, w.Code, warnings)
		}
	}
}

func TestTokenForABareName(t *testing.T) {
	f := newFixture(t)
	f.town()
	want[adminapi.Admin](f, 200, "PATCH", "/admins/alice", giveAuditor)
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
	p := want[adminapi.Problem](f, 404, "PATCH", "/admins/alice", takeAuditor)
	if !strings.HasSuffix(p.Detail, "alice@contoso.test") {
		t.Error(p.Detail)
	}
	want[adminapi.Admin](f, 200, "PATCH", "/admins/alice@contoso.test", takeAuditor)
}

// If both have roles, "alice" means admin:alice, and the answer says that the account keeps its roles.
func TestChangeOfANamesakeWarns(t *testing.T) {
	f := newFixture(t)
	f.town()
	want[adminapi.Admin](f, 200, "PATCH", "/admins/alice@contoso.test", giveAuditor)
	for name, wantWarning := range map[string]bool{"alice": true, "admin:alice": false} {
		want[adminapi.Admin](f, 200, "PATCH", "/admins/admin:alice", giveAuditor)
		w := f.do("PATCH", "/admins/"+name, takeAuditor)
		warnings := strings.Join(w.Header().Values(adminapi.WarningHeader), "\n")
		if w.Code != 200 || strings.Contains(warnings, "keeps its roles") != wantWarning {
			t.Errorf("%s: status %d, warnings %q", name, w.Code, warnings)
		}
	}
}
