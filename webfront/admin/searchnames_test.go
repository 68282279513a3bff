package admin_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/internal/desk"
)

func TestSearchFindsMentionsByAllNamesOfAPerson(t *testing.T) {
	f, freeze := indexed(t)
	hall := f.place("Hall", true)
	const mention, disguised = "@u4711 is off sick", "a kick-back in cash"
	want[objects.User](f, 201, "POST", "/users", `{"user":"u4711","display_name":"Judy Miller"}`)
	hall.say("alice", mention)
	hall.say("alice", disguised)
	f.finds(filter("Jones"))
	want[objects.User](f, 200, "PATCH", "/users/u4711", `{"display_name":"Judy Jones"}`)
	hits := want[[]desk.SearchHit](f, 200, "GET", "/messages/page"+filter("sick"), "")
	f.same("as read", joined(hits, func(h desk.SearchHit) string { return h.AsRead }), "@Judy Jones is off sick")
	table := f.do("GET", "/messages/page"+filter("sick")+"&csv=true", "").Body.String()
	if !strings.Contains(table, "@Judy Jones is off sick") {
		t.Errorf("the CSV file of the hits is %q", table)
	}
	if answer := f.do("DELETE", "/users/u4711", ""); answer.Code != 200 {
		t.Fatal(answer.Body)
	}
	freeze()
	for _, f := range []*fixture{f, fixtureOf(t, f.pool)} { // with the index, and without
		f.finds(filter("Jones"), mention)
		f.finds(filter(`"Judy Miller is off"`), mention)
		f.finds(filter("Jones NEAR/2 sick"), mention)
		f.finds(filter("Jones NEAR/1 sick"))
		f.finds(filter("sick NOT Jones"), mention)
		f.finds(filter("kickback NEAR/5 cash"), disguised)
		f.finds(filter(`/k\w+-b/`), disguised)
		lines := streamed[adminapi.Message](f, "/rooms/Hall/messages"+filter("Miller"))
		f.same("message get", joined(lines, func(m adminapi.Message) string { return m.Body }), mention)
	}
}

func TestRemovalNamesWhatOnlyTheSearchFinds(t *testing.T) {
	p := newPlace(t, true)
	p.say("alice", "a kickback")
	id := p.say("alice", "a kick-back")
	warnings := p.takes(1, rm, `{"filter":"kickback","remove":true}`)
	if !strings.Contains(warnings, "not selected: 1.") || !strings.Contains(warnings, fmt.Sprint("--id ", id)) {
		t.Errorf("the removal warns %q", warnings)
	}
	p.has("a kick-back")
}

func TestWhoSawThisKnowsWhatTheSearchFinds(t *testing.T) {
	p := newPlace(t, true)
	want[objects.User](p.fixture, 201, "POST", "/users", `{"user":"u4711","display_name":"Judy Jones"}`)
	id := p.say("alice", "a kick-back for @u4711")
	for purpose, words := range map[string]string{
		"name": "Jones", "spelling": "kickback", "near": "kickback NEAR/1 Judy", "far": "kickback NEAR/0 Judy",
	} {
		streamed[adminapi.FoundMessage](p.fixture, "/messages"+filter(words)+"&purpose="+purpose)
	}
	var purposes []string
	for _, reader := range want[[]desk.Reader](p.fixture, 200, "GET", fmt.Sprint("/rooms/Desk/readers?id=", id), "") {
		if reader.Way == desk.Looked {
			purposes = append(purposes, reader.Purpose)
		}
	}
	slices.Sort(purposes)
	p.same("who saw it", strings.Join(purposes, " "), "name near spelling")
}

func TestPoliciesAndReviewersGetTheNamesOfMentionedPeople(t *testing.T) {
	for term, shown := range map[string]string{
		"Jones is pregnant": "@Judy [Jones is pregnant]",
		"u4711":             "@Judy Jones is pregnant@[u4711] is pregnant",
	} {
		s := newSupervised(t)
		want[objects.User](s.fixture, 201, "POST", "/users", `{"user":"u4711","display_name":"Judy Jones"}`)
		info := event.ContentPolicyInfo{Action: event.ActionFlag, Terms: []string{term}}
		s.pool.Must(t, chat.Origin{By: "admin:boss"}.AsPool(), &chatcmd.SetContentPolicy{Name: "People", Info: info})
		s.write("alice", chat.Post{Text: "@u4711 is pregnant"})
		s.same(term, textUnderReview(s.display(s.listed("", s.carol)[0], s.carol)), shown)
	}
}

func TestRemovalErasesASearchWithNearOnlyIfTheMessageHasBothSides(t *testing.T) {
	p := newPlace(t, true)
	id := p.say("alice", "a tulip for cash")
	streamed[adminapi.FoundMessage](p.fixture, "/messages"+filter("rose NEAR/5 cash"))
	streamed[adminapi.FoundMessage](p.fixture, "/messages"+filter("tulip NEAR/5 cash"))
	found := p.head()
	p.takes(1, rm, fmt.Sprintf(`{"id":%d,"remove":true}`, id))
	p.erased(found)
}

func TestRemovalErasesEverySearchThatFoundTheMessage(t *testing.T) {
	p := newPlace(t, true)
	want[objects.User](p.fixture, 201, "POST", "/users", `{"user":"u4711","display_name":"Judy Miller"}`)
	want[objects.User](p.fixture, 201, "POST", "/users", `{"user":"u47","display_name":"Tom Baker"}`)
	id := p.say("alice", "a kick-back and a br1be for @U4711")
	want[objects.User](p.fixture, 200, "PATCH", "/users/u4711", `{"display_name":"Judy Jones"}`)
	var found []event.Offset
	for words, hits := range map[string]int{
		"kickback": 1, "brlbe": 1, "Jones": 1, `"Judy Miller"`: 1, "kickback AND Jones": 1,
		"Baker": 0, "kickback Baker": 0, "kickback NEAR/1 Jones": 0,
	} {
		if got := streamed[adminapi.FoundMessage](p.fixture, "/messages"+filter(words)); len(got) != hits {
			t.Fatalf("%s finds %v", words, got)
		}
		if hits > 0 {
			found = append(found, p.head())
		}
	}
	p.takes(1, rm, fmt.Sprintf(`{"id":%d,"remove":true}`, id))
	p.erased(found...)
}
