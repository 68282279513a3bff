package admin_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/past/recipients"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
)

func TestReachOfAHoldThroughItsChanges(t *testing.T) {
	f := newFixture(t)
	f.town()
	for _, step := range []struct{ change, want string }{
		{`{}`, "false false"},
		{`{"user_uri":["alice"]}`, "false true"}, // its first people
		{`{"user_uri":["bob"],"reason":"r"}`, "false true"},
		{`{"with_rooms":true,"with_conversations":false}`, "false true"}, // as it was read
		{`{"with_conversations":false}`, "false true"},
		{`{"with_conversations":true}`, "true true"},
		{`{"with_rooms":true,"with_conversations":false}`, "false true"},
		{`{"with_conversations":true}`, "true true"},
		{`{"with_rooms":false}`, "true false"},
		{`{"with_conversations":false}`, "refused"},
		{`{"with_rooms":false,"with_conversations":false}`, "false false"},
		{`{"with_conversations":false}`, "false false"},
		{`{"user_uri":[]}`, "false false"},
		{`{"user_uri":["alice"],"with_conversations":false}`, "false true"},
		{`{"with_rooms":false}`, "false false"},
		{`{"user_uri":["alice","bob"]}`, "false false"},
		{`{"user_uri":[]}`, "false false"},
		{`{"user_uri":["alice"],"with_conversations":true}`, "true false"},
	} {
		if step.want == "refused" {
			f.refused(400, chat.CodeInvalid, "PUT", "/holds/H", step.change)
			continue
		}
		hold := want[objects.Hold](f, 200, "PUT", "/holds/H", step.change)
		f.same(step.change, fmt.Sprint(hold.WithConversations, hold.WithRooms), step.want)
	}
	want[any](f, 200, "DELETE", "/holds/H", "")
	if hold := want[objects.Hold](f, 200, "PUT", "/holds/H", `{"user_uri":["alice"]}`); !hold.WithRooms {
		t.Errorf("a hold that is set again has the reach of the released one: %+v", hold)
	}
}

// changingDesk gives the group Desk one member after the other, and returns a time during each membership. Alice is
// in it through Juniors, which carol joins after it has left Desk. Bob changes his address, and his account is removed.
func (f *fixture) changingDesk() (hall event.RoomID, during map[string]event.Time) {
	f.t.Helper()
	f.desks()
	hall, during = f.openRoom("Hall"), map[string]event.Time{}
	step := func(member, path, change string) {
		f.pool.Advance(time.Hour)
		want[any](f, 200, "PATCH", path, change)
		f.pool.Advance(time.Hour)
		during[member] = f.pool.Now()
		for _, user := range []string{"alice", "bob", "carol", "dave"} {
			f.write(hall, user, user)
		}
	}
	step("alice", "/groups/Desk", `{"description":"the desk"}`)
	step("bob", "/groups/Desk", `{"members":{"set":["bob"]}}`)
	want[any](f, 200, "PATCH", "/groups/Juniors", `{"members":{"add":["carol"]}}`)
	want[any](f, 200, "PATCH", "/groups/Desk", `{"members":{"add":["dave"]}}`)
	f.pool.Advance(time.Hour)
	want[any](f, 200, "PATCH", "/users/bob", `{"address":"robert"}`)
	f.remake("robert")
	f.pool.Advance(time.Hour)
	during["dave"] = f.pool.Now()
	f.write(hall, "dave", "dave")
	f.write(hall, "robert", "the next robert")
	return hall, during
}

func TestGroupInASearchMeansItsMembersDuringThePeriod(t *testing.T) {
	f, _ := indexed(t)
	_, during := f.changingDesk()
	const query = "with_rooms=false&all_texts=false&user_uri="
	f.same("ever", f.pages(query+"group:Desk"), "alice; bob; dave; alice; bob; dave; dave")
	f.same("by its bare name", f.pages(query+"desk"), f.pages(query+"group:Desk"))
	f.same("at first", f.pages(fmt.Sprint(query, "group:Desk&end_date=", during["alice"]+event.Time(time.Minute))),
		"alice")
	f.same("later", f.pages(fmt.Sprint(query, "group:Desk&start_date=", during["bob"])), "bob; dave; dave")
	f.same("at last", f.pages(fmt.Sprint(query, "group:Desk&start_date=", during["dave"])), "dave")
}

// Imported messages can be older than the pool's knowledge of a group.
func TestGroupInAPeriodBeforeItsFirstMember(t *testing.T) {
	f, _ := indexed(t)
	f.imported("private", []string{"alice", "bob"}, "alice", "bob")
	before := f.pool.Now()
	f.pool.Advance(time.Hour)
	f.desks()
	f.same("search", f.pages(fmt.Sprint("with_rooms=false&user_uri=group:Desk&end_date=", before)), "alice")
}

func TestHoldOnAGroupGetsTheFormerMembersOfItsPeriod(t *testing.T) {
	for _, format := range []string{event.PreviousFormat, event.NewestFormat} {
		f := fixtureOf(t, admintest.NewIn(t, "", format))
		f.town()
		hall, during := f.changingDesk()
		change := fmt.Sprintf(`{"user_uri":["group:Desk"],"with_rooms":false,"start_date":%q}`, during["bob"])
		warned := strings.Contains(f.warnings("PUT", "/holds/H", change), "will widen this hold")
		if warned != (format == event.PreviousFormat) {
			t.Errorf("%s: warns of the upgrade: %t", format, warned)
		}
		f.expectHeld(false, hall, "alice")
		f.expectHeld(false, hall, "robert")
		f.expectHeld(true, hall, "bob")
		want[objects.Hold](f, 200, "PUT", "/holds/H", `{"start_date":""}`)
		f.expectHeld(true, hall, "alice")
		f.expectHeld(true, hall, "bob")
		f.expectHeld(false, hall, "carol")
	}
}

func TestEndOfTheUpgradeWidensHolds(t *testing.T) {
	u := newUpgrading(t)
	u.startN2("0.8.0")
	f := u.fixture
	f.town()
	f.changingDesk()
	alice := []event.Principal{userOrigin("alice").By}
	desk := []event.Principal{event.GroupPrincipal(f.pool.State().Directory().GroupByName("Desk").ID)}
	for name, info := range map[string]event.HoldInfo{
		"all": {}, "narrow": {Authors: alice}, "released": {Authors: alice},
		"direct": {Authors: alice, WithConversations: true}, "group": {Authors: desk, WithRooms: true},
	} {
		f.pool.Must(t, importOrigin, &chat.SetHold{Hold: name, Info: info})
	}
	want[any](f, 200, "DELETE", "/holds/released", "")
	f.same("status", fmt.Sprint(want[adminapi.Upgrade](f, 200, "GET", "/upgrade", "").HoldsToWiden), "[group narrow]")
	operator := as(f.issue("otto", "operator"))
	for _, request := range [][2]string{{"GET", "/upgrade"}, {"POST", "/upgrade/finish?what_if=true"}} {
		if got := f.do(request[0], request[1], "", operator...); got.Code != 200 ||
			strings.Contains(got.Body.String(), "narrow") {
			t.Errorf("%s for an operator: %d %s", request[1], got.Code, got.Body)
		}
	}
	if got := f.do("POST", "/upgrade/finish?what_if=true", "").Body.String(); !strings.Contains(got, "narrow") {
		t.Errorf("the preview lacks the hold: %s", got)
	}
	want[adminapi.Upgrade](f, 200, "POST", "/upgrade/finish", "", operator...)
	describe := func(h objects.Hold) string { return fmt.Sprint(h.Hold, " ", h.WithRooms, " ", len(h.Members)) }
	f.same("holds", joined(want[[]objects.Hold](f, 200, "GET", "/holds?released=true", ""), describe),
		"all false 0; direct false 0; group true 3; narrow true 0; released false 0")
}

// A removal, and the list with which it is checked, select only what the people wrote, and no former members.
func TestRemovalsKeepTheNarrowSelection(t *testing.T) {
	f, _ := receivingAlice(t)
	texts := func(query string) string {
		return joined(streamed[adminapi.Message](f, "/rooms/Team/messages?"+query),
			func(m adminapi.Message) string { return m.Body })
	}
	f.same("message get", texts("user_uri=alice"), "deal answered")
	want[any](f, 200, "PATCH", "/groups/Desk", `{"members":{"set":["dave"]}}`)
	f.same("message get of a group", texts("user_uri=group:Desk"), "")
	const path, removal = "/rooms/Team/messages/remove", `{"user_uri":["alice"],"remove":true}`
	if foreseen := want[adminapi.WhatIf](f, 200, "POST", path+"?what_if=true", removal); *foreseen.Messages != 1 {
		t.Errorf("the preview of message rm counts %d messages", *foreseen.Messages)
	}
	want[adminapi.MessagesRemoved](f, 200, "POST", path, removal)
	f.same("what stays", texts("user_uri=bob"),
		"deal before her time; deal asked; lunch; deal done; deal after she left")
}

func TestHoldIsResolvedWhenSomethingMayBeDue(t *testing.T) {
	f := newFixture(t)
	f.town()
	hall := f.openRoom("Hall")
	want[any](f, 201, "POST", "/categories", `{"name":"Other"}`)
	finder := recipients.Finder{Log: f.pool.Log}
	for _, step := range []struct {
		name, due string
		do        func()
	}{
		{"a post", "[]", func() { f.write(hall, "bob", "hello") }},
		{"an import", "[H]", func() { f.imported("private", []string{"bob"}, "bob") }},
		{"a retention", "[H]", func() { want[any](f, 200, "PATCH", "/categories/General", `{"retention_days":9}`) }},
		{"a move", "[H]", func() { want[any](f, 200, "PATCH", "/rooms/Hall", `{"category":"Other"}`) }},
		{"a day", "[H]", func() { f.pool.Advance(24 * time.Hour) }},
	} {
		want[objects.Hold](f, 200, "PUT", "/holds/H", `{"user_uri":["alice"]}`) // which resolves it
		step.do()
		due, err := finder.HoldsToResolve(t.Context(), f.pool.State(), f.pool.Now())
		if err != nil || fmt.Sprint(due) != step.due {
			t.Errorf("after %s: %v, %v", step.name, due, err)
		}
	}
}

func TestRemovedGroupMeansItsMembersDuringThePeriod(t *testing.T) {
	f, _ := indexed(t)
	hall, during := f.changingDesk()
	id := f.pool.State().Directory().GroupByName("Desk").ID
	want[any](f, 200, "DELETE", "/groups/Desk", "")
	query := fmt.Sprint("with_rooms=false&all_texts=false&start_date=", during["bob"], "&user_uri=group:")
	f.same("by its name", f.pages(query+"desk"), "bob; dave; dave")
	f.same("by its id", f.pages(query+string(id)), "bob; dave; dave")
	f.refused(404, chat.CodeNotFound, "GET", "/messages/page?user_uri=group:Never", "")
	f.refused(404, chat.CodeNotFound, "GET", "/rooms/Hall/messages?user_uri=group:Desk", "") // it checks a removal

	change := fmt.Sprintf(`{"user_uri":["group:Desk"],"with_rooms":false,"start_date":%q}`, during["bob"])
	if got := f.warnings("PUT", "/holds/H1", change); !strings.Contains(got, `"Desk" was removed`) {
		t.Errorf("the warnings of the hold: %s", got)
	}
	for user, isHeld := range map[string]bool{"alice": false, "bob": true, "dave": true, "robert": false} {
		f.expectHeld(isHeld, hall, user)
	}
}

func TestNameThatAnEarlierGroupHadIsRefused(t *testing.T) {
	f, _ := indexed(t)
	hall, _ := f.changingDesk()
	earlier := "group:" + string(f.pool.State().Directory().GroupByName("Desk").ID)
	want[any](f, 200, "DELETE", "/groups/Desk", "")
	f.pool.Advance(time.Hour)
	want[any](f, 201, "POST", "/groups", `{"name":"Desk","members":{"add":["carol"]}}`)
	const search, hold = "/messages/page?user_uri=group:Desk", `{"with_rooms":false,"user_uri":["group:Desk"%s]}`
	present := string(f.pool.State().Directory().GroupByName("Desk").ID)
	for _, step := range []struct {
		method, path, body string
		status             int
	}{
		{"GET", search, "", 400},
		{"GET", search + "&user_uri=" + earlier, "", 200},
		{"GET", fmt.Sprint(search, "&start_date=", f.pool.Now()), "", 200},
		{"GET", "/messages/page?user_uri=group:" + present, "", 200},
		{"PUT", "/holds/H", fmt.Sprintf(hold, ""), 400},
		{"PUT", "/holds/H", fmt.Sprintf(hold, `,"`+earlier+`"`), 200},
	} {
		w := f.do(step.method, step.path, step.body)
		namesBoth := strings.Contains(w.Body.String(), earlier) && strings.Contains(w.Body.String(), present)
		if w.Code != step.status || w.Code == 400 && !namesBoth {
			t.Errorf("%+v: %d %s", step, w.Code, w.Body)
		}
	}
	f.expectHeld(true, hall, "dave")
}

func TestWarningThatForwardsWaitForTheUpgrade(t *testing.T) {
	for _, format := range []string{event.PreviousFormat, event.NewestFormat} {
		f := fixtureOf(t, admintest.NewIn(t, "", format))
		f.town()
		f.write(f.openRoom("Hall"), "bob", "falcon")
		for _, step := range []struct {
			method, path, body string
			warns              bool
		}{
			{"PUT", "/holds/H", `{"user_uri":["alice"],"with_rooms":false}`, true},
			{"GET", "/messages?filter=falcon", "", true},
			{"GET", "/messages/page?filter=falcon", "", true},
			{"GET", "/messages/page", "", false},
			{"GET", "/case?room=Hall", "", true},
		} {
			warnings := f.warnings(step.method, step.path, step.body)
			if strings.Contains(warnings, "forwards count only") != (step.warns && format == event.PreviousFormat) {
				t.Errorf("%s, %s %s: %q", format, step.method, step.path, warnings)
			}
		}
	}
}

// Before forwards are recorded, any message can be the original of a held one.
func TestHoldsKeepAllMessagesUntilTheUpgradeIsFinished(t *testing.T) {
	f := fixtureOf(t, admintest.NewIn(t, "", event.PreviousFormat))
	f.town()
	hall := f.openRoom("Hall")
	f.write(hall, "bob", "falcon")
	const removal, advice = `{"user_uri":["bob"],"remove":true}`, "pool upgrade finish"
	want[any](f, 200, "POST", "/rooms/Hall/messages/remove?what_if=true", removal)
	want[any](f, 200, "PUT", "/holds/H", `{"user_uri":["alice"],"with_rooms":false}`)

	for _, request := range [][3]string{
		{"POST", "/rooms/Hall/messages/remove", removal},
		{"POST", "/rooms/Hall/clear", `{"end_date":"2200-01-01T00:00:00Z"}`},
		{"DELETE", "/rooms/Hall", ""},
	} {
		refused := f.refused(409, chat.CodeConflict, request[0], request[1], request[2])
		if refused.Rule != chat.RuleHold || !strings.Contains(refused.Detail, advice) {
			t.Errorf("%s: %+v", request, refused)
		}
	}
	removals := func() (count int) {
		for offset := range f.head() {
			if e := f.at(offset + 1); e.Kind() == event.KindMessagesRemoved {
				count++
			}
		}
		return count
	}
	if warnings := f.warnings("POST", "/users/bob/erase", "{}"); !strings.Contains(warnings, advice) {
		t.Errorf("`user erase` warns: %q", warnings)
	}
	job := f.leaderJob()
	if f.runJob(job); removals() > 0 {
		t.Error("`user erase` does not wait")
	}

	f.raiseToNewestFormat()
	if f.runJob(job); removals() == 0 {
		t.Error("`user erase` does not continue after the upgrade")
	}
}
