package admin_test

import (
	"fmt"
	"testing"

	"parley/internal/objects"
	"parley/projections/chat"
	"parley/webfront/admin"
)

// Names of administrators, feeds and holds are found without regard to capital letters, and authors by their display names too.
func TestNames(t *testing.T) {
	f := newFixture(t)
	f.talk()
	f.issue("Ann", "auditor")
	if a := want[admin.Admin](f, 200, "GET", "/admins/ADMIN:ann", ""); a.Admin != "admin:Ann" {
		t.Errorf("%+v", a)
	}
	f.issue("ann", "operator") // is the same
	if all := want[[]admin.Token](f, 200, "GET", "/admin-tokens?admin=ANN", ""); len(all) != 2 {
		t.Errorf("%+v", all)
	}
	want[admin.Feed](f, 200, "PUT", "/feeds/Arc", `{"adapter":"jsonl"}`)
	if x := want[admin.Feed](f, 200, "POST", "/feeds/arc/pause", `{}`); x.Feed != "Arc" {
		t.Errorf("%+v", x)
	}
	for user, name := range map[string]string{"zoe": "Zoe Zimmer", "ann1": "Ann Lee", "ann2": "Ann Lee"} {
		want[objects.User](f, 201, "POST", "/users", fmt.Sprintf(`{"user":%q,"display_name":%q}`, user, name))
	}
	want[objects.Hold](f, 200, "PUT", "/holds/Case", `{"user_uri":["zoe ZIMMER"],"rooms":["Lobby"]}`)
	if h := want[objects.Hold](f, 200, "GET", "/holds/CASE", ""); fmt.Sprint(h.UserURI) != "[sip:zoe@contoso.test]" {
		t.Errorf("%+v", h)
	}
	f.refused(400, chat.CodeInvalid, "PUT", "/holds/Case", `{"user_uri":["Ann Lee"]}`)
}
