package admin_test

import (
	"fmt"
	"net/url"
	"slices"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/projections/chat"
)

// Names of administrators, feeds and holds are found without regard to capital letters, and authors by their display names too.
func TestNames(t *testing.T) {
	f := newFixture(t)
	f.talk()
	f.issue("Ann", "auditor")
	if a := want[adminapi.Admin](f, 200, "GET", "/admins/ADMIN:ann", ""); a.Admin != "admin:Ann" {
		t.Errorf("%+v", a)
	}
	f.issue("ann", "operator") // is the same
	if all := want[[]adminapi.Token](f, 200, "GET", "/admin-tokens?admin=ANN", ""); len(all) != 2 {
		t.Errorf("%+v", all)
	}
	want[adminapi.Feed](f, 200, "PUT", "/feeds/Arc", `{"adapter":"jsonl"}`)
	if x := want[adminapi.Feed](f, 200, "POST", "/feeds/arc/pause", `{}`); x.Feed != "Arc" {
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

// GET /names reveals a name only to a caller who may see its object, and records nothing.
func TestNamesByID(t *testing.T) {
	f := newSecretFirm(t)
	room := want[objects.Room](f.fixture, 200, "GET", "/rooms/Elm", "")
	group := want[objects.Group](f.fixture, 200, "GET", "/groups/Banking", "")
	unit := want[objects.Unit](f.fixture, 201, "POST", "/units", `{"name":"Ulm"}`)
	addIn := want[objects.AddIn](f.fixture, 201, "POST", "/add-ins", `{"name":"Chart","url":"https://contoso.test/"}`)
	user := want[objects.User](f.fixture, 200, "GET", "/users/ann", "")
	path := "/names?" + url.Values{"id": {
		room.Room, string(room.CategoryID), string(group.Group), string(unit.Unit), string(user.ID), string(f.room),
		string(addIn.ID), "ma-chan://other.test/" + string(room.ID), "group:" + string(room.ID), "Elm", "",
	}}.Encode()
	all := []string{
		"Elm", "General", "group:Banking", unit.DistinguishedName, "sip:ann@contoso.test", secretRoom, "Chart",
	}
	for name, c := range map[string]struct {
		header, names []string
	}{
		"auditor":                             {as(f.issue("audrey", "auditor")), all},
		"user administrator":                  {f.neutral, all[:6]},
		"user administrator behind a barrier": {f.research, all[:5]},
		"operator":                            {as(f.issue("otto", "operator")), nil},
		"no role":                             {as(f.issue("nobody")), nil},
	} {
		before := f.head()
		var got []string
		for _, found := range want[[]adminapi.Name](f.fixture, 200, "GET", path, "", c.header...) {
			got = append(got, found.Name)
		}
		if !slices.Equal(got, c.names) || f.head() != before {
			t.Errorf("%s gets %q, want %q; %d new events", name, got, c.names, f.head()-before)
		}
	}
	leaver := want[objects.User](f.fixture, 201, "POST", "/users", `{"user":"leaver"}`)
	want[adminapi.Removed](f.fixture, 200, "DELETE", "/users/leaver", "")
	if names := want[[]adminapi.Name](f.fixture, 200, "GET", "/names?id="+string(leaver.ID), ""); len(names) > 0 {
		t.Errorf("a removed account has the names %v", names)
	}
	tooMany := url.Values{"id": slices.Repeat([]string{string(room.ID)}, adminapi.MaxNames+1)}
	f.refused(400, chat.CodeInvalid, "GET", "/names?"+tooMany.Encode(), "")
}
