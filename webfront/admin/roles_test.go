package admin_test

import (
	"slices"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/projections/chat"
)

func TestTokenOfAConfiguredAdministrator(t *testing.T) {
	f := newFixture(t)
	body := `{"admin":"boss","sha256":"` + hashOf("second") + `"`
	f.refused(409, chat.CodeConflict, "POST", "/admin-tokens", body+`,"roles":["auditor"]}`)
	want[adminapi.Token](f, 201, "POST", "/admin-tokens", body+"}")
	for _, credential := range []string{token, "second"} {
		self := want[adminapi.Self](f, 200, "GET", "/self", "", as(credential)...)
		if !slices.Equal(self.Roles, []string{"administrator"}) {
			t.Errorf("%s has the roles %q", credential, self.Roles)
		}
	}
}
