package admin_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/past/walls"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
	"parley/webfront/internal/desk"
)

func ownToken(secret string, minutes int) string {
	return fmt.Sprintf(`{"sha256":%q,"minutes":%d}`, hashOf(secret), minutes)
}

func TestOwnTokenCannotProlongItself(t *testing.T) {
	for _, role := range []string{"compliance-officer", "reviewer"} {
		f := newFixture(t)
		cora, other := as(f.issue("cora", role)), as(f.issue("olga", role))
		f.issue("ann", "administrator")
		want[adminapi.ApprovalRule](f, 200, "POST", "/approval-rule", "{}")

		f.refused(400, chat.CodeInvalid, "POST", "/self/tokens", ownToken("long", 24*60+1), cora...)
		first := want[adminapi.Token](f, 201, "POST", "/self/tokens", ownToken("first", 60), cora...)
		f.refused(403, chat.CodeForbidden, "POST", "/self/tokens", ownToken("second", 61), as("first")...)
		second := want[adminapi.Token](f, 201, "POST", "/self/tokens", ownToken("second", 0), as("first")...)
		if first.Expires == "" || second.Expires != first.Expires || second.Admin != "admin:cora" {
			t.Errorf("%+v has issued %+v", first, second)
		}
		if own := want[[]adminapi.Token](f, 200, "GET", "/self/tokens", "", as("second")...); len(own) != 3 {
			t.Errorf("her tokens are %+v", own)
		}
		path := "/self/tokens/" + string(first.Token)
		f.refused(404, chat.CodeNotFound, "DELETE", path, "", other...)
		want[adminapi.Removed](f, 200, "DELETE", path, "", cora...)
		want[adminapi.Problem](f, 401, "GET", "/self", "", as("second")...)

		for i := range 10 {
			want[adminapi.Token](f, 201, "POST", "/self/tokens", ownToken(fmt.Sprint(i), 0), cora...)
		}
		f.refused(413, chat.CodeTooLarge, "POST", "/self/tokens", ownToken("one more", 0), cora...)
		f.pool.Advance(8 * time.Hour)
		want[adminapi.Problem](f, 401, "GET", "/self", "", as("0")...)
		want[adminapi.Token](f, 201, "POST", "/self/tokens", ownToken("next day", 0), cora...)
		if own := want[[]adminapi.Token](f, 200, "GET", "/self/tokens", "", cora...); len(own) != 2 {
			t.Errorf("expired tokens stay: %+v", own)
		}
	}
}

func TestReadRecordsItsCredential(t *testing.T) {
	f := newDealFirm(t)
	f.say("ann", "Elm")
	given := as(f.issue("cora", "compliance-officer"))
	issuer := f.last().By
	derived := want[adminapi.Token](f.fixture, 201, "POST", "/self/tokens", ownToken("derived", 0), given...)
	f.must("GET", "/rooms/Elm/messages", "", as("derived")...)
	via := fmt.Sprintf("token %s, issued by %s, from 192.0.2.1", derived.Token, issuer)

	deeds := want[[]desk.Deed](f.fixture, 200, "GET", "/activity?about=looks", "")
	f.is("activity", deeds[0].Via, via)
	if read, ok := f.last().Event.(*event.AdminRead); !ok || read.Credential.Type != event.CredentialConfigured {
		t.Errorf("the last event is %+v", f.last().Event)
	}
	readers := want[[]desk.Reader](f.fixture, 200, "GET", "/rooms/Elm/readers?id=1", "")
	f.is("readers", readers[len(readers)-1].Via, via)

	before := f.head()
	for _, credential := range [][]string{given, as("derived")} {
		f.must("GET", "/log/events?kind=joined", "", credential...)
	}
	f.is("records of a polled request with two credentials", int(f.head()-before), "2")
}

func TestIndirectAccessShowsInEveryList(t *testing.T) {
	f := newDealFirm(t)
	f.room("Notes", "Research")
	uma := as(f.issue("uma@contoso.test", "administrator"))
	f.must("PATCH", "/users/ann", `{"password":"known to uma"}`, uma...)
	f.say("ann", "Elm")
	elm, _ := f.pool.State().RoomByName("Elm")
	feed := &chat.SetFeed{Feed: "mine", Info: event.FeedInfo{Adapter: "csv", Rooms: []event.RoomID{elm.ID}}}
	f.pool.Must(t, chat.Origin{By: "sip:uma@contoso.test"}.AsPool(), feed)
	attempt := chat.Request{Origin: chat.Origin{By: "sip:rita@contoso.test"}, Command: &chatcmd.TryRoom{Room: elm.ID}}
	if _, err := f.pool.Submit(t.Context(), attempt); err == nil {
		t.Fatal("the barrier lets rita in")
	}
	const acts = "set the password of ann@contoso.test; set up or changed the feed “mine”"
	ofUma := func(path string) string {
		var texts []string
		for _, row := range want[[]map[string]any](f.fixture, 200, "GET", path, "") {
			if row["name"] == "Uma" {
				texts = append(texts, fmt.Sprint(row["via"]))
			}
		}
		slices.Sort(texts)
		return strings.Join(texts, "; ")
	}
	activity := func(query string) []string {
		deeds := want[[]desk.Deed](f.fixture, 200, "GET", "/activity?"+query, "")
		return each(deeds, func(d desk.Deed) string { return d.What })
	}
	check := func() {
		review := want[walls.Wall](f.fixture, 200, "GET", "/walls/deals", "").Review
		f.is("the live report", each(review.Indirect[:2], func(x walls.IndirectAccess) string {
			return fmt.Sprint(x.Name, " of ", x.Side, " ", x.Kind, x.Rooms)
		}), `[Uma of Research widen_feed["Elm"] Uma of Research set_password["Elm"]]`)
		f.is("attempts", each(review.Attempts, func(x walls.Attempt) string {
			return fmt.Sprint(x.Name, x.Room)
		}), `[Rita"Elm"]`)
		f.is("who saw this", ofUma("/rooms/Elm/readers?id=1"), acts)
		f.is("the insider list", ofUma("/rooms/Elm/insiders"), acts)
		f.is("readers of another room", ofUma("/rooms/Notes/readers"), "")
		f.is("the room's activity", activity("room=Elm&user=uma"),
			"[Set up or changed the feed “mine” Changed the account ann@contoso.test, with a new password]")
		f.is("another room's activity", activity("room=Notes&user=uma"), "[]")
		f.is("refusals", activity("about=refusals"), "[Was stopped by an information barrier from using the room]")
	}
	check()
	f.pool.Indexed(t)
	check()
}

func TestOfficerSeesEveryRequestAndDeclinesAnErasure(t *testing.T) {
	f := newDealFirm(t)
	f.say("ann", "Elm")
	cora := as(f.issue("nick@contoso.test", "compliance-officer"))
	f.issue("ola", "administrator")
	f.must("POST", "/approval-rule", "{}")
	erasure := f.asks("DELETE", "/rooms/Elm?reason=old", "")
	token := f.asks("POST", "/admin-tokens?reason=new", fmt.Sprintf(`{"admin":"ola","sha256":%q}`, hashOf("x")))

	listed := want[[]adminapi.Approval](f.fixture, 200, "GET", "/approvals", "", cora...)
	f.is("may decline", each(listed, func(a adminapi.Approval) string { return fmt.Sprint(a.MayDecline) }),
		"[true false]")
	overview := want[adminapi.ComplianceOverview](f.fixture, 200, "GET", "/compliance-overview", "", cora...)
	f.is("open requests", overview.OpenRequests, "2")
	f.is("notified", slices.Contains(f.pool.State().ToBeTold(token.Approval), "sip:nick@contoso.test"), "true")
	f.refused(403, chat.CodeForbidden, "POST", approval(erasure), "{}", cora...)
	f.refused(403, chat.CodeForbidden, "DELETE", fmt.Sprint("/approvals/", token.Approval), "", cora...)
	f.must("DELETE", fmt.Sprint("/approvals/", erasure.Approval), "", cora...)
}

// Scripts find the columns by name or by position.
func TestColumnsOfCSVFiles(t *testing.T) {
	s := newSupervised(t)
	for path, header := range map[string]string{
		"/rooms/Lobby/readers":  "Name,Address,How,Certain,First (UTC),Last (UTC),Times,Versions,Purpose,Via",
		"/rooms/Lobby/insiders": "Name,Address,What,From (UTC),To (UTC),Why,Times,Certain,Via",
		"/activity":             "Time (UTC),Name,Address,What,More of the kind,Room,Why,Event,Via,Approved by",
	} {
		for _, query := range []string{"?csv=true", "?csv=true&via=true"} {
			file := s.do("GET", path+query, "").Body.String()
			if got, _, _ := strings.Cut(file, "\n"); strings.Trim(got, "\ufeff\r") != header {
				t.Errorf("%s%s has the header %q, want %q", path, query, got, header)
			}
		}
	}
}

func TestConsoleGetsTheColumnViaUnasked(t *testing.T) {
	var f *fixture
	f = newFixture(t, func(o *core.Options) {
		o.Visitor = func(*http.Request) (event.Principal, *chat.State, bool) {
			return event.UserPrincipal("alice@contoso.test"), f.pool.State(), true
		}
	})
	f.chatter()
	want[map[string]any](f, 200, "PATCH", "/admins/alice@contoso.test", `{"roles":{"add":["auditor"]}}`)
	file := f.do("GET", "/activity?csv=true", "", "Authorization", "", "Parley-User", "alice@contoso.test").Body
	if !strings.Contains(file.String(), ",Event,Via") {
		t.Errorf("the file is:\n%s", file)
	}
}
