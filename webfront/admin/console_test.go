package admin_test

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
)

func TestPaging(t *testing.T) {
	f := newFixture(t)
	f.town()
	for _, name := range []string{"b", "C", "a", "D"} {
		want[objects.Room](f, 201, "POST", "/rooms", `{"name":"`+name+`","category":"General","members":{"set":["alice","bob","carol"]}}`)
	}
	for query, names := range map[string]string{"skip=1&result_size=2": "bC", "skip=3&result_size=2": "D", "skip=9": "", "result_size=0": ""} {
		got := ""
		for _, r := range want[[]objects.Room](f, 200, "GET", "/rooms?list_size=2&"+query, "") {
			if got += r.Name; len(r.Members) != 2 {
				t.Errorf("members: %v", r.Members)
			}
		}
		if total := f.do("GET", "/rooms?"+query, "").Header().Get("Parley-Total"); got != names || total != "4" {
			t.Errorf("%s: %q of %s", query, got, total)
		}
	}
	f.refused(400, chat.CodeInvalid, "GET", "/rooms?skip=-1", "")
}

// A room has no manager also if those on its list can do nothing.
func TestUnmanagedRooms(t *testing.T) {
	f := newFixture(t)
	f.town()
	want[objects.Group](f, 201, "POST", "/groups", `{"name":"Desk","members":{"set":["bob"]}}`)
	for name, manager := range map[string]string{"none": "", "hers": `"alice"`, "theirs": `"Desk"`} {
		want[objects.Room](f, 201, "POST", "/rooms", `{"name":"`+name+`","category":"General","managers":{"set":[`+manager+`]}}`)
	}
	unmanaged := func() (names string) {
		for _, r := range want[[]objects.Room](f, 200, "GET", "/rooms?managed=false", "") {
			names += r.Name + " "
		}
		return names
	}
	before := unmanaged()
	want[objects.User](f, 200, "PATCH", "/users/alice", `{"enable_persistent_chat":false}`)
	want[objects.Category](f, 200, "PATCH", "/categories/General", `{"denied_members":{"add":["bob"]}}`)
	if after := unmanaged(); before != "none " || after != "hers none theirs " {
		t.Errorf("first %q, then %q", before, after)
	}
}

func TestLossOfTheOnlyManagerIsWarnedOf(t *testing.T) {
	f := newFixture(t)
	f.town()
	const room = `{"name":%q,"category":"General","privacy":%q,"managers":{"set":[%s]}}`
	want[objects.Room](f, 201, "POST", "/rooms", fmt.Sprintf(room, "hers", "secret", `"alice"`))
	want[objects.Room](f, 201, "POST", "/rooms", fmt.Sprintf(room, "public", "open", `"alice"`))
	want[objects.Room](f, 201, "POST", "/rooms", fmt.Sprintf(room, "theirs", "closed", `"alice","bob"`))
	const about, disable = "only manager", `{"enable_persistent_chat":false}`
	f.expectWarning(about, "", "PATCH", "/users/alice", `{"display_name":"Alice L."}`)
	f.expectWarning(about, ": 1.", "DELETE", "/users/alice?what_if=true", "")
	f.expectWarning(about, ": 1.", "PATCH", "/users/alice", disable)
	f.expectWarning(about, "", "PATCH", "/users/alice", `{"display_name":"Alice"}`)
	f.expectWarning(about, ": 1.", "PATCH", "/users/bob", disable)
}

func TestWhy(t *testing.T) {
	f := newFixture(t)
	f.town()
	want[objects.Group](f, 201, "POST", "/groups", `{"name":"Summer interns","members":{"set":["bob"]}}`)
	want[objects.Group](f, 201, "POST", "/groups", `{"name":"Externals","members":{"set":["Summer interns"]}}`)
	want[objects.Room](f, 201, "POST", "/rooms", `{"name":"Deals","category":"General","members":{"set":["bob"]}}`)
	want[objects.Category](f, 200, "PATCH", "/categories/General", `{"denied_members":{"add":["Externals"]}}`)
	var got []string
	for _, c := range want[[]adminapi.Condition](f, 200, "GET", "/rooms/deals/why?user=BOB", "") {
		got = append(got, fmt.Sprint(c.OK, " ", c.Text))
	}
	if want := []string{
		"true The account is enabled.", "true No policy applies, so the account decides.", "true The category General allows bob, like everyone.",
		"false The category General denies bob, through the group Summer interns, which is in the group Externals.",
		"true The room is enabled.", "true The room is closed, and bob is a member.", "false bob cannot enter Deals.",
	}; !slices.Equal(got, want) {
		t.Errorf("got\n%s", strings.Join(got, "\n"))
	}
	f.refused(404, chat.CodeNotFound, "GET", "/rooms/Deals/why?user=nobody", "")
	f.refused(400, chat.CodeInvalid, "GET", "/rooms/Deals/why", "")
}

// Through random changes of a small company, the preview names exactly those who then lose a room, and the conditions of why add up to
// what the rules say.
func TestPreviewsAndReasonsAreTheRules(t *testing.T) {
	f := newFixture(t)
	f.town()
	users, groups, rooms := []string{"alice", "bob", "carol"}, []string{"g1", "g2", "g3"}, []string{"r1", "r2", "r3"}
	units := []string{"OU=u1,DC=contoso,DC=test", "OU=u2,OU=u1,DC=contoso,DC=test"}
	for _, u := range units {
		want[objects.Unit](f, 201, "POST", "/units", `{"name":"`+u+`"}`)
	}
	want[objects.Policy](f, 201, "POST", "/policies", `{"identity":"user:off"}`)
	for i := range 3 {
		want[objects.Group](f, 201, "POST", "/groups", `{"name":"`+groups[i]+`","members":{"set":["`+users[i]+`"]}}`)
		want[objects.Room](f, 201, "POST", "/rooms", `{"name":"`+rooms[i]+`","category":"General","members":{"set":["`+groups[i]+`"]}}`)
	}
	enters := func() map[[2]string]bool {
		all, s := map[[2]string]bool{}, f.pool.State()
		for _, u := range users {
			for _, name := range rooms {
				r, _ := s.RoomByName(name)
				all[[2]string{u, name}] = s.Rights(r.ID, event.UserPrincipal(u+"@contoso.test")).Join
			}
		}
		return all
	}
	rng := rand.New(rand.NewPCG(1, 2))
	one := func(lists ...[]string) string { all := slices.Concat(lists...); return all[rng.IntN(len(all))] }
	anybody := func() string { return one(users, groups, units, []string{"*", "domain:contoso.test"}) }
	often := func() bool { return rng.IntN(4) > 0 }
	losses := 0
	for range 150 {
		c := [][3]string{
			{"PATCH", "/groups/" + one(groups), fmt.Sprintf(`{"members":{"set":[%q,%q]}}`, one(users), one(users, groups))},
			{"PATCH", "/groups/" + one(groups), fmt.Sprintf(`{"unit":%q}`, one(units))},
			{"PATCH", "/users/" + one(users), fmt.Sprintf(`{"unit":%q,"enable_persistent_chat":%t}`, one(units, []string{""}), often())},
			{"PATCH", "/rooms/" + one(rooms), fmt.Sprintf(`{"members":{"set":[%q]},"disabled":%t,"privacy":%q}`, anybody(), !often(), one([]string{"open", "closed", "secret"}))},
			{"PATCH", "/categories/General", fmt.Sprintf(`{"allowed_members":{"set":[%q,%q]},"denied_members":{"set":[]}}`, anybody(), anybody())},
			{"PATCH", "/categories/General", fmt.Sprintf(`{"allowed_members":{"set":["*"]},"denied_members":{"set":[%q]}}`, one(users, groups, units))},
			{"POST", "/policies/grant", fmt.Sprintf(`{"users":[%q],"policy":%q}`, one(users), one([]string{"off", "", "", ""}))},
		}[rng.IntN(7)]
		if f.do(c[0], c[1]+"?what_if=true", c[2]).Code != 200 {
			continue // such as a group in itself
		}
		foreseen := map[string]adminapi.Loss{}
		if losing := want[adminapi.WhatIf](f, 200, c[0], c[1]+"?what_if=true", c[2]).Losing; losing != nil {
			for _, l := range losing.Users {
				foreseen[l.Name] = l
			}
		}
		before := enters()
		want[map[string]any](f, 200, c[0], c[1], c[2])
		for _, g := range want[[]objects.Group](f, 200, "GET", "/groups", "") {
			if in := want[[]objects.User](f, 200, "GET", "/users?member_of="+g.Name, ""); g.Users != len(in) {
				t.Fatalf("after %v: %s counts %d users, and has %+v", c, g.Name, g.Users, in)
			}
		}
		for pair, now := range enters() {
			l, lost := foreseen[pair[0]], before[pair] && !now
			if said := slices.Contains(l.Rooms, pair[1]) || l.Chat && before[pair]; said != lost {
				t.Fatalf("%v: %v is lost: %t; the preview says %+v", c, pair, lost, l)
			}
			if lost {
				losses++
			}
			all := want[[]adminapi.Condition](f, 200, "GET", "/rooms/"+pair[1]+"/why?user="+pair[0], "")
			met := !slices.ContainsFunc(all[:len(all)-1], func(c adminapi.Condition) bool { return !c.OK })
			if met != now || all[len(all)-1].OK != now {
				t.Fatalf("after %v: %v enters: %t, but %+v", c, pair, now, all)
			}
		}
	}
	if losses < 20 {
		t.Errorf("only %d losses", losses)
	}
}

// Whoever may not give roles cannot take an administrator's account by a link either.
func TestLinkForAdministrator(t *testing.T) {
	f := newFixture(t, func(o *core.Options) { o.PageURL = func() string { return "https://chat.contoso.test" } })
	f.town()
	token := f.issue("ann", "user-administrator")
	want[adminapi.Admin](f, 200, "PATCH", "/admins/alice@contoso.test", `{"roles":{"add":["auditor"]}}`)
	want[adminapi.Problem](f, 403, "POST", "/users/alice/password-link", "{}", as(token)...)
	link := want[adminapi.PasswordLink](f, 200, "POST", "/users/bob/password-link", "{}", as(token)...)
	if e := f.last(); e.By != "admin:ann" || e.Kind() != event.KindPasswordLinkIssued || !strings.HasPrefix(link.Link, "https://chat.contoso.test/#password=") {
		t.Errorf("%+v, %+v", link, e)
	}
	want[objects.User](f, 200, "PATCH", "/users/bob", `{"enable_persistent_chat":false}`)
	want[adminapi.Problem](f, 409, "POST", "/users/bob/password-link", "{}")
}

func TestUpkeep(t *testing.T) {
	f := newFixture(t)
	f.town()
	if got := want[adminapi.Upkeep](f, 200, "GET", "/upkeep", ""); got != (adminapi.Upkeep{}) {
		t.Errorf("at first: %+v", got)
	}
	f.pool.Must(t, chat.Origin{By: "admin:nightly", Trusted: true}, &chat.RecordRead{What: "backup.run", Filter: "/backup"})
	at := f.last().At.String()
	schedule := chat.Origin{By: event.NodePrincipal("n1"), Trusted: true}
	f.pool.Must(t, schedule, &chat.RecordRead{What: "backup.run", Filter: "/backup"})
	want[objects.Category](f, 201, "POST", "/categories", `{"name":"drill-0a1b2c-category"}`)
	upkeep := want[adminapi.Upkeep](f, 200, "GET", "/upkeep", "")
	if upkeep != (adminapi.Upkeep{BackupAt: at, BackupBy: "admin:nightly", DrillAt: f.last().At.String(),
		DrillBy: "admin:boss"}) {
		t.Errorf("%+v", upkeep)
	}
}

// A tab with the console of release 0.7 counts the messages of a legal hold without the parameter all_texts.
func TestConsoleGetsOtherTextsOnlyOnRequest(t *testing.T) {
	var f *fixture
	f = newFixture(t, func(o *core.Options) {
		o.Visitor = func(*http.Request) (event.Principal, *chat.State, bool) {
			return event.UserPrincipal("alice@contoso.test"), f.pool.State(), true
		}
	})
	f.town()
	f.write(f.openRoom("Zebra hall"), "bob", "a zebra")
	want[any](f, 200, "PATCH", "/admins/alice@contoso.test", giveAuditor)
	console := []string{"Authorization", "", "Parley-User", "alice@contoso.test"}
	for query, total := range map[string]string{"": "1", "&all_texts=true": "2"} {
		w := f.do("GET", "/messages/page?result_size=0&filter=zebra"+query, "", console...)
		if got := w.Header().Get(core.TotalHeader); got != total {
			t.Errorf("%q: the total is %q, want %s: %s", query, got, total, w.Body)
		}
	}
}
