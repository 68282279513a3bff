package admin_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/internal/desk"
)

// A missing role is recorded whatever bytes the request has, and in a preview too.
func TestEveryMissingRoleIsRecorded(t *testing.T) {
	f := newFixture(t)
	f.town()
	token := f.issue("ann", "auditor")
	for _, name := range []string{"bob%0A", "bob%00", "bob%7F", "bob%FF%FE", "bob%C2%85", "bob?what_if=true",
		"bob?reason=%0D%0A", strings.Repeat("%0A", 3000), strings.Repeat("%C3%BC", 3000)} {
		before := f.head()
		f.refused(403, chat.CodeForbidden, "DELETE", "/users/"+name, "", as(token)...)
		refusal, ok := f.last().Event.(*event.AdminRefused)
		if f.head() != before+1 || !ok || !strings.HasPrefix(refusal.Request, "DELETE /users/") {
			t.Errorf("%.20s: %d events, the last is %s", name, f.head()-before, f.last().Kind())
		}
	}
}

// The request of a read from before format 0.4 is not interpreted: its reader perhaps got everything.
func TestOlderReadsCountAsPerhaps(t *testing.T) {
	f := newFixture(t)
	f.town()
	hall, other := f.place("Hall", true), f.place("Other", true)
	id := hall.say("alice", "a tulip")
	none := new([]event.Hit)
	for _, read := range []chat.RecordRead{
		{Purpose: "dump", What: "log.read", Filter: "/log/events?room=Other&kind=joined"},
		{Purpose: "activity", What: "log.read", Filter: "/activity?about=imports", Shown: none},
		{Purpose: "other room", What: "message.read", OnlyRoom: other.id},
		{Purpose: "no hits", What: "message.read", Shown: none},
		{Purpose: "insiders", What: "log.read", OnlyRoom: hall.id, Shown: none},
		{Purpose: "barrier", What: "wall.read"},
	} {
		f.pool.Must(t, chat.Origin{By: "admin:boss"}.AsPool(), &read)
	}
	f.pool.Indexed(t)
	readers := want[[]desk.Reader](f, 200, "GET", fmt.Sprint("/rooms/Hall/readers?id=", id), "")
	f.same("readers", joined(readers[2:], toldReader),
		"admin:boss administrator 1[][dump]?; admin:boss administrator 1[][activity]?")
}

// The activity of a room has each privileged read that may have disclosed its messages, and names the rooms.
func TestActivityOfARoom(t *testing.T) {
	f := newFixture(t)
	f.town()
	streamed[map[string]any](f, "/log/events?purpose=too+early")
	hall, other := f.place("Hall", true), f.place("Other", true)
	hall.imports(hall.say("alice", "a tulip")+1, time.Hour, "an old orchid")
	other.say("alice", "a rose")
	want[[]desk.SearchHit](f, 200, "GET", "/messages/page?filter=rose", "")
	want[[]desk.SearchHit](f, 200, "GET", "/messages/page?filter=tulip", "")
	streamed[map[string]any](f, "/log/events?room=Other")
	streamed[map[string]any](f, "/log/events?room=Other&room=Hall&user=alice")
	streamed[adminapi.Message](f, "/rooms/Other/messages")
	streamed[map[string]any](f, "/log/events")
	f.pool.Indexed(t)
	what := func(d desk.Deed) string { return d.What }
	f.same("reads", joined(want[[]desk.Deed](f, 200, "GET", "/activity?about=looks&room=Hall", ""), what),
		"Read the audit log, in all rooms; Read the audit log, about alice, in “Hall”, “Other”; "+
			"Searched messages for “tulip”")

	imports := f.do("GET", "/activity?about=imports", "").Body.String()
	if !strings.Contains(imports, "Imported a message") || strings.Contains(imports, "orchid") {
		t.Errorf("the imports: %s", imports)
	}

	want[objects.Room](f, 200, "PATCH", "/rooms/Hall", `{"category":"Of Other"}`)
	want[objects.Room](f, 200, "PATCH", "/rooms/Hall", `{"topic":"flowers"}`)
	f.same("changes", joined(want[[]desk.Deed](f, 200, "GET", "/activity?about=rooms&result_size=2", ""), what),
		"Changed the room “Hall”; Moved the room “Hall” from the category “Of Hall” to the category “Of Other”")
}

// disclosure sends a request, which must write a record of its own, and returns what that says.
func (f *fixture) disclosure(path string) event.Disclosure {
	f.t.Helper()
	before := f.head()
	if w := f.do("GET", path, ""); w.Code != 200 || f.head() == before {
		f.t.Fatalf("%s wrote %d events: %d %s", path, f.head()-before, w.Code, w.Body)
	}
	return f.at(before + 1).Event.(*event.AdminRead).Scope()
}

func TestEachReadOfTopicsIsRecorded(t *testing.T) {
	p := newPlace(t, true)
	for _, topic := range []string{"first merger", "second merger"} {
		want[objects.Room](p.fixture, 200, "PATCH", "/rooms/Desk", fmt.Sprintf(`{"topic":%q}`, topic))
		for _, path := range []string{
			"/log/state?room=Desk&messages=0&at=2200-01-01T00:00:00Z", "/log/events?kind=room_changed&room=Desk",
			"/messages/page?filter=merger", "/messages?filter=merger",
		} {
			if scope := p.disclosure(path); !scope.Details {
				t.Errorf("%s is recorded as %+v", path, scope)
			}
		}
	}
}

func TestNewAddressEndsAnHourlyRecord(t *testing.T) {
	p := newPlace(t, true)
	const path = "/log/events?kind=joined&user=alice"
	before := p.disclosure(path)
	want[objects.User](p.fixture, 200, "PATCH", "/users/alice", `{"address":"alice.lee"}`)
	if after := p.disclosure(path); len(after.People) <= len(before.People) {
		t.Errorf("before: %+v, after: %+v", before.People, after.People)
	}
}

func TestReplacementTextCountsAsAMessage(t *testing.T) {
	p := newPlace(t, true)
	p.say("alice", "a tulip")
	p.takes(1, rm, `{"user_uri":["alice"],"replace_message":"an orchid"}`)
	if scope := p.disclosure("/log/events?kind=messages_removed"); !scope.Messages {
		t.Errorf("the dump is recorded as %+v", scope)
	}
	activity := p.do("GET", "/activity?room=Desk", "").Body.String()
	if !strings.Contains(activity, "messages_removed") || strings.Contains(activity, "orchid") {
		t.Errorf("the activity: %s", activity)
	}
}

// Archives find a person by the mail address, so the activity says when it changes.
func TestActivityNamesANewMailAddress(t *testing.T) {
	f := newFixture(t)
	f.town()
	for _, change := range []string{`{"email":"a@one.test"}`, `{"email":"a@two.test"}`, `{"display_name":"Al"}`} {
		want[objects.User](f, 200, "PATCH", "/users/alice", change)
	}
	f.pool.Indexed(t)
	deeds := want[[]desk.Deed](f, 200, "GET", "/activity?about=people&result_size=2", "")
	if len(deeds) != 2 || !strings.HasSuffix(deeds[0].What, "; its name is now “Al”") ||
		!strings.HasSuffix(deeds[1].What, "; its mail address changed from a@one.test to a@two.test") {
		t.Errorf("%+v", deeds)
	}
}

func TestActivityHasTheSettingsBeforeAChange(t *testing.T) {
	f := newFixture(t)
	f.town()
	f.place("Hall", true)
	newest := func(topic string) (before map[string]any) {
		t.Helper()
		f.pool.Indexed(t)
		deeds := want[[]desk.Deed](f, 200, "GET", "/activity?result_size=1&about="+topic, "")
		if line := deeds[0].Before; line != nil {
			if err := json.Unmarshal(line, &before); err != nil {
				t.Fatal(err)
			}
		}
		return before
	}
	want[any](f, 200, "PATCH", "/rooms/Hall", `{"topic":"one"}`)
	want[any](f, 200, "PATCH", "/rooms/Hall", `{"topic":"two"}`)
	f.same("the room's topic", fmt.Sprint(newest("rooms")["topic"]), "one")

	setHold := func(name, reason string) {
		hold := &chat.SetHold{Hold: name, Info: event.HoldInfo{Reason: reason}}
		f.pool.Must(t, chat.Origin{By: "admin:boss"}.AsPool(), hold)
	}
	setHold("matter", "first")
	setHold("other", "unrelated")
	setHold("matter", "second")
	f.same("the hold's reason", fmt.Sprint(newest("holds")["reason"]), "first")
	want[any](f, 200, "DELETE", "/holds/matter?reason=settled", "")
	setHold("matter", "third")
	if before := newest("holds"); before != nil {
		t.Errorf("a hold that was set anew has earlier settings: %v", before)
	}
}
