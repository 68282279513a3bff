package admin_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/internal/desk"
)

const oneDay = 24 * time.Hour

func (p *place) keep(fields string) {
	p.t.Helper()
	want[objects.Category](p.fixture, 200, "PATCH", "/categories/Of%20"+p.name, "{"+fields+"}")
}

func (p *place) refuses(method, path, body string, words ...string) {
	p.t.Helper()
	w := p.do(method, path, body)
	for _, word := range words {
		if w.Code < 400 || !strings.Contains(w.Body.String(), word) {
			p.t.Errorf("%s %s %s: %d %s, want a refusal with %q", method, path, body, w.Code, w.Body, word)
		}
	}
}

func (p *place) hides(messages int, fields string) {
	p.t.Helper()
	hidden := want[adminapi.MessagesRemoved](p.fixture, 200, "POST", "/rooms/"+p.name+rm, `{"hide":true`+fields+"}")
	if hidden.Messages != messages {
		p.t.Errorf("%s hides %d messages, want %d", fields, hidden.Messages, messages)
	}
}

// shows checks the messages of the room, with a minus before those that are hidden.
func (p *place) shows(want string) {
	p.t.Helper()
	var all, users []string
	for _, m := range streamed[adminapi.Message](p.fixture, "/rooms/"+p.name+"/messages") {
		all = append(all, map[bool]string{true: "-"}[m.Hidden]+m.Body)
		if kept, _ := p.pool.History(p.t.Context(), p.id, m.ID, m.ID); len(kept) > 0 == m.Hidden {
			users = append(users, m.Body)
		}
	}
	if got := strings.Join(all, " "); got != want || users != nil {
		p.t.Errorf("the room has %q, want %q; the history is wrong about %q", got, want, users)
	}
}

// Each way to erase is refused with the date, and works from then on.
func TestShortestRetention(t *testing.T) {
	for _, history := range []bool{true, false} {
		p := newPlace(t, history)
		p.say("alice", "old")
		first := p.upToNow()
		p.pool.Advance(5 * oneDay)
		p.say("alice", "young")
		date := p.pool.Now().UTC().Add(10 * oneDay).Format("2006-01-02T15")
		p.keep(`"keep_at_least_days":10`)
		p.refuses("PATCH", "/categories/Of%20Desk", `{"retention_days":9}`, "Of Desk", "10 days", "9 days")
		p.refuses("POST", "/categories/Of%20Desk/purge?what_if=true", `{"retention_days":9}`, "Of Desk", "10 days", "9 days")
		p.refuses("POST", "/rooms/Desk"+rm, `{"hide":true,"remove":true}`, "not both")

		p.pool.Advance(6 * oneDay)
		search := p.search("bob", "old")
		want[objects.Room](p.fixture, 200, "PATCH", "/rooms/Desk", `{"topic":"rates"}`)
		topic := p.head()
		p.keep(`"keep_at_least_days":0`)
		p.refuses("POST", "/rooms/Desk"+rm, `{"all":true}`, `"H2"`, date, "--hide")
		p.refuses("POST", "/rooms/Desk/clear", p.upToNow(), `"H2"`, date)
		p.refuses("DELETE", "/rooms/Desk", "", `"H2"`, date)
		if warning := p.takes(1, "/clear", first); history &&
			!strings.Contains(warning, "minimum retention covers them: 1") {
			t.Errorf("the warning is %q", warning)
		}
		p.say("alice", "later")
		p.takes(1, rm, `{"id":3,"remove":true}`)
		p.has("young")

		p.pool.Advance(5 * oneDay)
		if !history { // the rules know only between which times such messages were posted
			p.pool.Advance(6 * oneDay)
		}
		want[adminapi.Removed](p.fixture, 200, "DELETE", "/rooms/Desk", "")
		if _, err := p.pool.Log.Erase(t.Context(), p.head()); err != nil {
			t.Fatal(err)
		}
		if history && (p.at(search).Erased || p.at(topic).Erased) {
			t.Error("a search or a topic is erased before its date")
		}
		p.pool.Advance(5 * oneDay)
		p.place("Other", true)
		left, err := p.pool.Traces.Leftovers(t.Context(), p.pool.State(), p.id)
		if err != nil || history && (len(left) != 1 || left[0].Events[0] != topic) {
			t.Errorf("after its date the topic is not due: %v, %v", left, err)
		}
	}
}

// The words of an administrator's search in all rooms stay if it has found a message in a room with a minimum
// retention.
func TestShortestRetentionKeepsSearchesOfAdministrators(t *testing.T) {
	for _, route := range []string{"/messages", "/messages/page"} {
		kept := newPlace(t, true)
		free := kept.place("Free", true)
		kept.keep(`"keep_at_least_days":10`)
		kept.say("alice", "card 5500111122223333")
		for number, stays := range map[string]bool{"5500111122223333": true, "4000123412341234": false} {
			id, search := free.say("alice", "card "+number), free.head()+1
			free.do("GET", route+"?filter="+number, "")
			warning := free.takes(1, rm, fmt.Sprintf(`{"id":%d,"remove":true}`, id))
			if _, err := free.pool.Log.Erase(t.Context(), free.head()); err != nil {
				t.Fatal(err)
			}
			if e := free.at(search); e.Kind() != event.KindAdminRead || e.Erased == stays ||
				strings.Contains(warning, "minimum retention covers them: 1") != stays {
				t.Errorf("%s, %s: %s, erased: %t, warning %q", route, number, e.Kind(), e.Erased, warning)
			}
		}
	}
}

// A message is hidden with all its versions, stays so in another pool, and is erased like any other.
func TestHiding(t *testing.T) {
	p := newPlace(t, true)
	p.say("alice", "one")
	p.correct(p.say("alice", "rude"), "ruder")
	p.pool.Must(t, userOrigin("bob"), &chat.Post{Room: p.id, Text: "what?", Traits: event.Traits{ReplyTo: 2}})
	p.say("bob", "secret")
	p.takes(1, rm, `{"id":5,"replace_message":"gone"}`)
	p.keep(`"keep_at_least_days":2,"retention_days":3`)
	p.hides(2, `,"filter":"ruder"`)
	p.pool.Must(t, userOrigin("carol"), &chat.ReadHistory{Room: p.id, Last: 9})
	if got := joined(want[[]desk.Reader](p.fixture, 200, "GET", "/rooms/Desk/readers?id=2", ""), toldReader); !strings.Contains(got, "bob live") || strings.Contains(got, "carol") {
		t.Errorf("the readers of a hidden message are %s", got)
	}
	p.hides(0, `,"id":2`)
	p.hides(0, `,"id":5`)
	const all = "one -rude -ruder what? gone"
	p.shows(all)

	file := p.do("GET", "/data/export", "").Body.String()
	other := &place{newFixture(t), p.id, p.name}
	other.pool.Advance(time.Hour)
	for _, into := range []*place{other, other, p} {
		w := into.do("POST", "/data/import", file)
		if into.shows(all); w.Code != 200 || strings.Contains(w.Body.String(), `"equal":false`) {
			t.Fatalf("import: %d %s", w.Code, w.Body)
		}
	}
	rows := func(file string) string {
		return file[strings.Index(file, `{"row":"message"`):strings.LastIndex(file, `{"row"`)]
	}
	if again := other.do("GET", "/data/export", "").Body.String(); rows(again) != rows(file) {
		t.Errorf("the other pool exports\n%s\nwant\n%s", rows(again), rows(file))
	}
	other.refuses("POST", "/rooms/Desk"+rm, `{"id":2}`, `"H2"`, "2 messages")
	other.pool.Advance(5 * oneDay)
	want[objects.Purged](other.fixture, 200, "POST", "/categories/Of%20Desk/purge", "{}")
	other.shows("")

	p.pool.Advance(2 * oneDay)
	p.takes(2, rm, `{"id":2}`)
	p.shows("one what? gone")
	p.erased()
}

// An import tells a message that was hidden since the export from one that was removed.
func TestImportMeetsHiddenMessages(t *testing.T) {
	p := newPlace(t, true)
	p.say("alice", "rude")
	p.say("alice", "secret")
	file := p.do("GET", "/data/export", "").Body.String()
	p.hides(1, `,"id":1`)
	p.takes(1, rm, `{"id":2,"remove":true}`)
	got := p.do("POST", "/data/import", file).Body.String()
	for _, want := range []string{`hidden by an administrator[^}]*"1 in Desk"\]`, `removed by an administrator[^}]*\["2 in Desk"\]`} {
		if !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("%s is not in %s", want, got)
		}
	}
}

func TestImportNamesHiddenMessagesThatStayReadable(t *testing.T) {
	source := newPlace(t, true)
	source.say("alice", "polite")
	source.say("alice", "rude")
	target := &place{newFixture(t), source.id, source.name}
	target.pool.Advance(time.Hour)
	transfer := func() string {
		file := source.do("GET", "/data/export", "").Body.String()
		return target.do("POST", "/data/import", file).Body.String()
	}
	transfer()
	source.hides(1, `,"id":2`)
	note := regexp.MustCompile(`STILL READABLE[^}]*--hide[^}]*\["Desk --id 2"\]`)
	if report := transfer(); !note.MatchString(report) {
		t.Errorf("%s is not in %s", note, report)
	}
	target.hides(1, `,"id":2`)
	if report := transfer(); strings.Contains(report, "STILL READABLE") {
		t.Errorf("after the message was hidden: %s", report)
	}
}

// An administrator's search of all rooms keeps its words if it found a message in a room that keeps it, and only then.
func TestSearchOfAllRoomsIsKept(t *testing.T) {
	for _, by := range []string{"a minimum retention", "a legal hold"} {
		free := newPlace(t, true)
		kept := free.place("Kept", true)
		if by == "a legal hold" {
			want[objects.Hold](free.fixture, 200, "PUT", "/holds/case", `{"rooms":["Kept"]}`)
		} else {
			kept.keep(`"keep_at_least_days":30`)
		}
		search := func(words string) event.Offset {
			streamed[adminapi.FoundMessage](free.fixture, "/messages?filter="+words)
			return free.head()
		}
		kept.say("alice", "card 5500111122223333")
		free.say("alice", "cards 5500111122223333 4000123412341234 6011000990139424")
		both, onlyFree, early := search("5500111122223333"), search("4000123412341234"), search("6011000990139424")
		kept.say("alice", "card 6011000990139424")
		if got := free.takes(1, rm, `{"id":1,"remove":true}`); !strings.Contains(got, "because "+by+" covers them: 1") {
			t.Errorf("with %s the warning is %q", by, got)
		}
		if free.erased(onlyFree, early); free.at(both).Erased {
			t.Errorf("%s does not keep the search", by)
		}
	}
}

// Each change of a room's minimum retention says what it means, also on trial.
func TestShortestRetentionWarns(t *testing.T) {
	p := newPlace(t, true)
	date := p.pool.Now().UTC().Add(3650 * oneDay).Format(time.DateOnly)
	raised, lowered := "3650 days old: one of today stays until "+date+". This cannot be taken back", "still cannot be erased before they are 3650 days old"
	for _, c := range [][4]string{
		{"POST", "/categories", `{"name":"Long","allowed_members":{"set":["*"]},"keep_at_least_days":3650}`, raised},
		{"PATCH", "/rooms/Desk", `{"category":"Long"}`, raised},
		{"PATCH", "/rooms/Desk", `{"topic":"rates"}`, ""},
		{"PATCH", "/rooms/Desk", `{"category":"Of Desk"}`, lowered},
		{"PATCH", "/categories/Long", `{"keep_at_least_days":365}`, lowered},
		{"PATCH", "/categories/Long", `{"keep_at_least_days":3650,"retention_days":9}`, ""}, // refused
		{"PATCH", "/categories/Long", `{"keep_at_least_days":3650}`, raised},
		{"PATCH", "/categories/Long", `{"description":"x"}`, ""},
	} {
		for _, query := range []string{"?what_if=true", ""} {
			warning := p.do(c[0], c[1]+query, c[2]).Header().Get(adminapi.WarningHeader)
			if !strings.Contains(warning, c[3]) || c[3] == "" && warning != "" {
				t.Errorf("%s%s %s warns %q, want %q", c[1], query, c[2], warning, c[3])
			}
		}
	}
}

// Counts and dates include hidden messages.
func TestHiddenMessagesCount(t *testing.T) {
	p := newPlace(t, true)
	p.keep(`"keep_at_least_days":10`)
	p.say("alice", "one")
	p.pool.Advance(oneDay)
	p.say("alice", "rude")
	date := p.pool.Now().UTC().Add(10 * oneDay).Format(time.DateOnly)
	p.hides(1, `,"id":2`)
	p.keep(`"keep_at_least_days":0,"retention_days":1`)
	p.refuses("DELETE", "/rooms/Desk", "", "2 messages are kept, message 2 until "+date)
	p.refuses("POST", "/rooms/Desk/clear", p.upToNow(), "2 messages are kept, message 2 until "+date)
	for _, c := range []struct{ days, purged, held int }{{3, 0, 2}, {0, 0, 2}, {9, 2, 0}, {1, 0, 0}} {
		p.pool.Advance(time.Duration(c.days) * oneDay)
		if got := want[objects.Purged](p.fixture, 200, "POST", "/categories/Of%20Desk/purge", "{}"); got.Messages != c.purged || got.Held != c.held {
			t.Errorf("%+v, want %+v", got, c)
		}
	}
	p.shows("")
}

func TestOnlyThePreviewWarnsOfAShorterRetention(t *testing.T) {
	p := newPlace(t, true)
	want[any](p.fixture, 201, "POST", "/categories", `{"name":"Brief","allowed_members":{"set":["*"]}}`)
	for _, step := range []struct{ path, body, warning string }{
		{"/categories/Brief", `{"retention_days":7}`, "for 7 days instead of for ever"},
		{"/categories/Brief", `{"description":"x"}`, ""},
		{"/categories/Brief", `{"retention_days":30}`, ""},
		{"/categories/Brief", `{"retention_days":1}`, "for 1 day instead of for 30 days"},
		{"/rooms/Desk", `{"category":"Brief"}`, "kept for 1 day "},
		{"/categories/Brief", `{"retention_days":0}`, ""},
	} {
		p.expectWarning("lowers compliance", step.warning, "PATCH", step.path+"?what_if=true", step.body)
		p.expectWarning("lowers compliance", "", "PATCH", step.path, step.body)
	}
}
