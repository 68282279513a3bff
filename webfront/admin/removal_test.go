package admin_test

import (
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/testutil/oldlog"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
)

// place is a room in which alice and bob are.
type place struct {
	*fixture
	id   event.RoomID
	name string
}

func userOrigin(name string) chat.Origin {
	return chat.Origin{By: event.UserPrincipal(name + "@contoso.test"), Endpoint: "web-1", Node: "n1", Incarnation: 1}
}

// place makes a room in a category of its own.
func (f *fixture) place(name string, history bool) *place {
	f.t.Helper()
	want[objects.Category](f, 201, "POST", "/categories", fmt.Sprintf(`{"name":"Of %s","allowed_members":{"set":["*"]},"file_upload":true,"chat_history":%t}`, name, history))
	p := &place{f, want[objects.Room](f, 201, "POST", "/rooms", fmt.Sprintf(`{"name":%q,"category":"Of %[1]s","privacy":"open"}`, name)).ID, name}
	for _, user := range []string{"alice", "bob"} {
		f.pool.Must(f.t, userOrigin(user), &chat.Join{Rooms: []event.RoomID{p.id}})
	}
	return p
}

func (p *place) say(user, text string) uint64 {
	p.t.Helper()
	return p.pool.Must(p.t, userOrigin(user), &chat.Post{Room: p.id, Text: text}).Result.MessageID
}

// correct gives the newest version of a message of alice another text, or withdraws it.
func (p *place) correct(id uint64, text string) uint64 {
	p.t.Helper()
	list, err := p.pool.History(p.t.Context(), p.id, id, id)
	if err != nil || len(list) != 1 {
		p.t.Fatal(list, err)
	}
	m := list[0]
	return p.pool.Must(p.t, userOrigin("alice"), &chat.Correct{New: chat.Post{Room: p.id, Text: text}, Withdraw: text == "",
		Old: chat.Version{MessageRef: event.MessageRef{MessageID: id, Offset: m.Offset}, By: m.By, At: m.At, First: m.At, Replaces: m.Replaces, Seen: p.head()}}).Result.MessageID
}

func (p *place) search(user, words string, more ...event.RoomID) event.Offset {
	p.t.Helper()
	return p.pool.Must(p.t, userOrigin(user), &chat.SearchMessages{Rooms: append(more, p.id), Query: event.Query{Text: words}}).Offset
}

func streamed[T any](f *fixture, path string) (out []T) {
	f.t.Helper()
	w := f.do("GET", path, "")
	for line := range strings.Lines(w.Body.String()) {
		var v T
		if err := json.Unmarshal([]byte(line), &v); err != nil || w.Code != 200 {
			f.t.Fatalf("%s: %d %s", path, w.Code, w.Body)
		}
		out = append(out, v)
	}
	return out
}

// get reads with a filter, and returns the offset of the record.
func (p *place) get(filter string) event.Offset {
	p.t.Helper()
	streamed[adminapi.Message](p.fixture, "/rooms/"+p.name+"/messages?filter="+url.QueryEscape(filter))
	return p.head()
}

func (p *place) has(texts ...string) {
	p.t.Helper()
	var got []string
	for _, m := range streamed[adminapi.Message](p.fixture, "/rooms/"+p.name+"/messages") {
		got = append(got, m.Body)
	}
	if !slices.Equal(got, texts) {
		p.t.Errorf("%s has %q, want %q", p.name, got, texts)
	}
}

// takes sends a removal, checks the number of its messages, and returns its warnings.
func (p *place) takes(messages int, route, body string) string {
	p.t.Helper()
	w := p.do("POST", "/rooms/"+p.name+route, body)
	var r adminapi.MessagesRemoved
	if err := json.Unmarshal(w.Body.Bytes(), &r); err != nil || w.Code != 200 || r.Messages != messages || !strings.Contains(r.Note, "Backups") {
		p.t.Fatalf("%s %s: %d %s, want %d messages", route, body, w.Code, w.Body, messages)
	}
	return strings.Join(w.Header().Values(adminapi.WarningHeader), "\n")
}

const rm = "/messages/remove"

func (f *fixture) upToNow() string { return fmt.Sprintf(`{"end_date":%q}`, f.pool.Now()) }

// erased carries out the removals, and checks which events that are not messages have lost their bodies.
func (f *fixture) erased(events ...event.Offset) {
	f.t.Helper()
	if _, err := f.pool.Log.Erase(f.t.Context(), f.head()); err != nil {
		f.t.Fatal(err)
	}
	var got []event.Offset
	for o := event.Offset(1); o <= f.head(); o++ {
		if e := f.at(o); e.Erased && e.Kind().Erasable() {
			got = append(got, o)
		}
	}
	if slices.Sort(events); !slices.Equal(got, events) {
		f.t.Errorf("erased are the events %v, want %v", got, events)
	}
	if err := f.pool.Log.Verify(f.t.Context(), 0, 0, nil); err != nil {
		f.t.Error(err)
	}
}

func newPlace(t *testing.T, history bool) *place {
	f := newFixture(t)
	f.town()
	return f.place("Desk", history)
}

// Whichever version is selected, all go.
func TestRemovalTakesAllVersions(t *testing.T) {
	for _, body := range []string{`{"remove":true,"filter":"first"}`, `{"remove":true,"filter":"second"}`, `{"remove":true,"id":1}`, `{"remove":true,"id":4}`} {
		p := newPlace(t, true)
		first := p.say("alice", "first")
		p.say("bob", "other")
		p.correct(p.correct(first, "second"), "")
		p.takes(3, rm, body)
		p.has("other")
	}

	p := newPlace(t, true)
	first := p.say("alice", "first")
	until := p.upToNow()
	p.say("bob", "other")
	p.correct(first, "second")
	want[objects.Hold](p.fixture, 200, "PUT", "/holds/case", fmt.Sprintf(`{"from_offset":%d}`, p.head()))
	p.refused(409, chat.CodeConflict, "POST", "/rooms/Desk/clear", until)
	p.refused(409, chat.CodeConflict, "POST", "/rooms/Desk"+rm, `{"id":1}`)
	want[adminapi.Removed](p.fixture, 200, "DELETE", "/holds/case", "")
	p.takes(2, "/clear", until)
	p.has("other")

	for _, id := range []string{"0", "4"} {
		p.refused(404, chat.CodeNotFound, "POST", "/rooms/Desk"+rm, `{"id":`+id+`}`)
	}
	p.takes(0, rm, `{"id":1}`)
}

// importNewestFirst imports two edited messages. Each then gets a hidden older version, and the second another edit.
func (p *place) importNewestFirst() (postedAt event.Time) {
	p.pool.Advance(time.Hour)
	postedAt = p.pool.Now() - event.Time(time.Minute)
	row := func(id uint64, text string, replaces, versionOf uint64) chat.ImportedMessage {
		return chat.ImportedMessage{ID: id, Author: userOrigin("alice").By, PostedAt: postedAt + event.Time(id),
			Text: text, Replaces: event.Replaced{MessageID: replaces}, Hidden: versionOf != 0, VersionOf: versionOf}
	}
	last := row(7, "elm newest", 4, 0)
	last.Replaces.First = 3
	for _, rows := range [][]chat.ImportedMessage{
		{row(1, "oak", 0, 0), row(2, "oak edited", 1, 0), row(3, "elm", 0, 0), row(4, "elm edited", 3, 0)},
		{row(5, "oak older", 0, 1), row(6, "elm older", 0, 3), last},
	} {
		p.pool.Must(p.t, importOrigin, &chat.ImportMessages{Room: p.id, Source: "old.test", Messages: rows})
	}
	return postedAt
}

func TestRemovalTakesOlderVersionsThatWereImportedLater(t *testing.T) {
	oaks, elms := []string{"oak", "oak edited", "oak older"}, []string{"elm", "elm edited", "elm older", "elm newest"}
	for body, stay := range map[string][]string{
		`{"id":1,"remove":true}`: elms, `{"id":2,"remove":true}`: elms, `{"id":2,"replace_message":"no"}`: elms,
		`{"id":6,"remove":true}`: oaks, "clear": elms,
	} {
		p := newPlace(t, true)
		postedAt, route := p.importNewestFirst(), rm
		if body == "clear" {
			route, body = "/clear", fmt.Sprintf(`{"end_date":%q}`, postedAt+1)
		}
		p.takes(len(oaks)+len(elms)-len(stay), route, body)
		if stored := p.storedImports(); !slices.Equal(stored, stay) {
			t.Errorf("after %s the audit log has %q, want %q", body, stored, stay)
		}
		if strings.Contains(body, "replace") {
			p.has(append([]string{"no", "no"}, stay...)...)
		}
	}
}

func TestRemovalAsksAboutOlderVersionsThatNameNoMessage(t *testing.T) {
	for _, answer := range []struct {
		route, body string
		taken       int
	}{{rm, `{"ids":[1,3],"remove":true}`, 3}, {rm + "?force=true", `{"id":1,"remove":true}`, 2}} {
		p := newPlace(t, true)
		p.pool.Advance(time.Hour)
		at, alice := p.pool.Now()-event.Time(time.Minute), userOrigin("alice").By
		rows := []chat.ImportedMessage{
			{ID: 1, Author: alice, PostedAt: at, Text: "oak"},
			{ID: 2, Author: alice, PostedAt: at + 2, Text: "edited", Replaces: event.Replaced{MessageID: 1, At: at}},
			{ID: 3, Author: alice, PostedAt: at + 1, Text: "oak older", Hidden: true},
			{ID: 4, Author: alice, PostedAt: at + 3, Text: "later", Hidden: true},
			{ID: 5, Author: userOrigin("bob").By, PostedAt: at + 1, Text: "by another author", Hidden: true},
		}
		p.pool.Must(t, importOrigin, &chat.ImportMessages{Room: p.id, Source: "old.test", Messages: rows})
		w := p.doUnforced("POST", "/rooms/Desk"+rm, `{"id":1,"remove":true}`)
		if w.Code != 409 || !strings.Contains(w.Body.String(), `from --id 3"`) {
			t.Fatalf("without force: %d %s", w.Code, w.Body)
		}
		p.takes(answer.taken, answer.route, answer.body)
	}
}

// A hold on one version keeps all, whichever way an administrator erases.
func TestHoldKeepsAllVersions(t *testing.T) {
	all := []string{"oak", "oak edited", "elm", "elm edited", "oak older", "elm older", "elm newest"}
	oaks := []string{"oak", "oak edited", "oak older"}
	for _, way := range []string{"purge", "clear", "erase"} {
		for _, covered := range []event.Time{1, 2, 5} {
			for _, hides := range []bool{false, true} {
				p := newPlace(t, true)
				at := p.importNewestFirst() + covered
				if hides {
					want[any](p.fixture, 200, "POST", "/rooms/Desk"+rm, `{"id":1,"hide":true}`)
				}
				p.pool.Must(t, importOrigin, &chat.SetHold{Hold: "case", Info: event.HoldInfo{From: at, To: at}})
				stay := oaks
				switch way {
				case "purge":
					room, _ := p.pool.State().Room(p.id)
					category := "/categories/" + string(room.Info.Category)
					want[objects.Category](p.fixture, 200, "PATCH", category, `{"retention_days":1}`)
					p.pool.Advance(72 * time.Hour)
					if got := want[objects.Purged](p.fixture, 200, "POST", category+"/purge", "{}"); got.Held != 3 {
						t.Errorf("a purge counts %+v, want 3 held messages", got)
					}
				case "clear":
					const until = `{"end_date":"2200-01-01T00:00:00Z"}`
					p.refused(409, chat.CodeConflict, "POST", "/rooms/Desk/clear", until)
					stay = all
				case "erase":
					want[map[string]any](p.fixture, 200, "POST", "/users/alice/erase", "{}")
				}
				if stored := p.storedImports(); !slices.Equal(stored, stay) {
					t.Errorf("%s under a hold on message %d (hidden: %t) leaves %q", way, covered, hides, stored)
				}
			}
		}
	}
}

// storedImports erases what is due, and returns the imported texts that the audit log still has.
func (p *place) storedImports() (stored []string) {
	if _, err := p.pool.Log.Erase(p.t.Context(), p.head()); err != nil {
		p.t.Fatal(err)
	}
	for offset := range p.head() {
		if m, ok := p.at(offset + 1).Event.(*event.MessageImported); ok && m.Text != "" {
			stored = append(stored, m.Text)
		}
	}
	return stored
}

// A filter finds what the search of users finds, but a removal does not drop its punctuation.
func TestRemovalMindsPunctuation(t *testing.T) {
	p := newPlace(t, true)
	for _, text := range []string{"I like C++", "nice code", "Café: c++", "plan c"} {
		p.say("alice", text)
	}
	remove := func(filter string) (n int, warning string) {
		w := p.do("POST", "/rooms/"+p.name+"/messages/remove", fmt.Sprintf(`{"filter":%q,"remove":true}`, filter))
		var out adminapi.MessagesRemoved
		if err := json.Unmarshal(w.Body.Bytes(), &out); err != nil || w.Code != 200 {
			t.Fatal(w.Body, err)
		}
		return out.Messages, w.Header().Get(adminapi.WarningHeader)
	}
	if n, warning := remove("cafe: c++"); n != 1 || warning != "" {
		t.Errorf("without the accent: %d, %q", n, warning)
	}
	if n, warning := remove("c++"); n != 1 || !strings.Contains(warning, "not selected: 2") {
		t.Errorf("%d, %q", n, warning)
	}
}

func TestRepeatedRemovalSaysSo(t *testing.T) {
	p := newPlace(t, true)
	p.say("alice", "secret")
	for _, repeated := range []bool{false, true} {
		w := p.do("POST", "/rooms/"+p.name+rm, `{"filter":"secret","remove":true}`, adminapi.KeyHeader, "ticket-7")
		if w.Code != 200 || strings.Contains(w.Header().Get(adminapi.WarningHeader), "carried out before") != repeated {
			t.Errorf("repeated %v: %d, %v", repeated, w.Code, w.Header())
		}
	}
}

// The text of an administrator never passes for the author's, also not in another pool.
func TestReplacementIsMarked(t *testing.T) {
	p := newPlace(t, true)
	p.say("alice", "I refuse")
	p.takes(1, rm, `{"id":1,"replace_message":"I agree"}`)
	other := newFixture(t)
	other.pool.Advance(time.Hour)
	if w := other.do("POST", "/data/import", p.do("GET", "/data/export", "").Body.String()); w.Code != 200 {
		t.Fatal(w.Body)
	}
	for _, f := range []*fixture{p.fixture, other} {
		for _, path := range []string{"/rooms/" + p.name + "/messages", "/messages?filter=agree", fmt.Sprintf("/log/state?at=%d&room=%s", f.head(), p.name)} {
			if got := f.do("GET", path, "").Body.String(); !strings.Contains(got, "I agree") || !strings.Contains(got, `"by_admin":true`) {
				t.Errorf("%s: %s", path, got)
			}
		}
	}
}

// The command line splits a list of authors at commas, also in "Surname, Given".
func TestAuthorWithComma(t *testing.T) {
	p := newPlace(t, true)
	p.say("alice", "mine")
	want[objects.User](p.fixture, 200, "PATCH", "/users/alice", `{"display_name":"Liddell, Alice"}`)
	found := p.do("GET", "/rooms/"+p.name+"/messages?user_uri=liddell&user_uri=Alice&user_uri=bob", "")
	if !strings.Contains(found.Body.String(), "mine") || found.Header().Get(adminapi.WarningHeader) != "" {
		t.Errorf("%v: %s", found.Header(), found.Body)
	}
	want[objects.User](p.fixture, 200, "PATCH", "/users/alice", `{"display_name":"Bob, Alice"}`)
	p.refused(400, chat.CodeInvalid, "PUT", "/holds/h", `{"user_uri":["Bob","Alice"]}`)
}

// A correction that comes between the reading and the removal goes too.
func TestCorrectedDuringRemoval(t *testing.T) {
	p := newPlace(t, true)
	first := p.say("alice", "secret")
	p.pool.BeforeSubmit = func(chat.Request) error {
		p.pool.BeforeSubmit = nil
		p.correct(first, "still secret")
		p.say("bob", "other")
		return nil
	}
	p.takes(2, rm, `{"id":1,"replace_message":"gone"}`)
	p.has("gone", "gone", "other")
}

func TestRoomWithoutHistory(t *testing.T) {
	p := newPlace(t, false)
	for _, text := range []string{"one", "two", "three"} {
		p.say("alice", text)
	}
	p.say("bob", "held")
	second := streamed[adminapi.Message](p.fixture, "/rooms/Desk/messages?id=2")
	if len(second) != 1 || second[0].Body != "two" || !second[0].Unlogged {
		t.Errorf("%+v", second)
	}
	want[objects.Hold](p.fixture, 200, "PUT", "/holds/case", `{"user_uri":["bob"],"with_rooms":false}`)
	p.refused(409, chat.CodeConflict, "POST", "/rooms/Desk"+rm, `{"id":4}`)
	p.takes(1, rm, `{"id":2}`)
	p.takes(1, rm, `{"filter":"three","remove":true}`)
	p.has("one", "held")
	if warning := p.takes(1, "/clear", p.upToNow()); !strings.Contains(warning, "a legal hold keeps them: 1") {
		t.Errorf("warning: %q", warning)
	}
	p.erased()
	p.has("held")
}

// A removal erases the words that found or quote the message, and no others.
func TestRemovalErasesQuotes(t *testing.T) {
	p := newPlace(t, true)
	other, held := p.place("Other", true), p.place("Held", true)
	p.search("bob", "card") // before the message
	p.say("alice", "The card of Zoë is 4000123412341234, please keep it to yourself")
	p.say("bob", "lunch at noon")
	gone := []event.Offset{p.search("bob", "zoe card"), other.search("bob", "CARD", p.id), p.get("4000123412341234"), p.get("pleas"),
		p.search("bob", "400012341234 typo"), other.get("4000123412341234")}
	want[adminapi.WhatIf](p.fixture, 200, "POST", "/rooms/Desk"+rm+"?what_if=true", `{"filter":"zoe"}`)
	gone = append(gone, p.head())
	if w := p.do("GET", "/rooms/Desk/messages?filter=card", "", as(p.issue("otto", "operator"))...); w.Code != 403 {
		t.Fatal(w.Code)
	}
	gone = append(gone, p.head())
	p.search("bob", "lunch")
	p.search("bob", "card lunch")
	p.get("")
	other.search("bob", "card")
	other.search("bob", "card", held.id)
	other.get("keep it")
	held.search("bob", "4000123412341234", p.id)
	want[objects.Hold](p.fixture, 200, "PUT", "/holds/case", `{"rooms":["Held"]}`)

	p.refused(413, chat.CodeTooLarge, "POST", "/rooms/Desk"+rm, fmt.Sprintf(`{"id":1,"replace_message":%q}`, strings.Repeat("x", 100_000)))
	if warning := p.takes(1, rm, `{"filter":"4000123412341234","remove":true}`); !strings.Contains(warning, "a legal hold covers them: 1") {
		t.Errorf("warning: %q", warning)
	}
	if v, ok := p.last().Event.(*event.MessagesRemoved); !ok || v.Query.Text != "" {
		t.Errorf("the record of the removal: %+v", p.last().Event)
	}
	p.erased(gone...)
}

func TestHeldWordsAreErasedAfterTheRelease(t *testing.T) {
	p := newPlace(t, true)
	held := p.place("Held", true)
	p.say("alice", "secret")
	held.say("alice", "no secret")
	held.search("bob", "lunch")
	free, byUser := p.search("bob", "secret"), held.search("bob", "secret", p.id)
	streamed[adminapi.Message](p.fixture, "/messages?filter=secret")
	byAdmin := p.head()
	if p.last().Kind() == event.KindMessagesShown {
		byAdmin--
	}
	want[objects.Hold](p.fixture, 200, "PUT", "/holds/case", `{"rooms":["Held"]}`)
	hasAll(t, p.takes(1, rm, `{"id":1}`), "a legal hold covers them: 2",
		fmt.Sprintf("(newest offsets: %d,%d)", byUser, byAdmin), "erases the words by itself")
	p.eraseLeftovers()
	p.erased(free)

	want[adminapi.Removed](p.fixture, 200, "DELETE", "/holds/case", "")
	p.eraseLeftovers()
	p.erased(free, byUser, byAdmin)
	head := p.head()
	p.eraseLeftovers()
	if p.head() != head {
		t.Error("the words are erased again")
	}
}

// Some records have only the name of their room.
func TestProtectedWordsOutlastTheNameOfTheirRoom(t *testing.T) {
	p := newPlace(t, true)
	p.place("Other", true)
	p.keep(`"keep_at_least_days":10`)
	p.say("alice", "secret")
	p.pool.Advance(11 * oneDay)
	refused := p.pool.Must(t, chat.Origin{By: "admin:root", Trusted: true}, &chat.RecordRefusal{
		What: "message.read", Rule: "A1", Reason: "no role", Request: "GET /rooms/Desk/messages?filter=secret",
	}).Offset

	want[adminapi.Removed](p.fixture, 200, "DELETE", "/rooms/Desk", "")
	p.eraseLeftovers()
	p.erased()

	want[objects.Room](p.fixture, 200, "PATCH", "/rooms/Other", `{"name":"Desk"}`)
	p.eraseLeftovers()
	p.erased()

	p.pool.Advance(11 * oneDay)
	p.place("Later", true) // the state has the time of its last event
	p.eraseLeftovers()
	p.erased(refused)
}

func TestRemovalKeepsHeldWordsOfARenamedRoom(t *testing.T) {
	p := newPlace(t, true)
	p.place("Held", true)
	p.place("Other", true)
	refuse := func(room string) event.Offset {
		return p.pool.Must(t, chat.Origin{By: "admin:root", Trusted: true}, &chat.RecordRefusal{
			What: "message.read", Rule: "A1", Reason: "no role",
			Request: "GET /rooms/" + room + "/messages?filter=DE4711081500",
		}).Offset
	}
	p.say("alice", "account DE4711081500")
	free, nameTaken := refuse("Desk"), refuse("Held")
	want[objects.Room](p.fixture, 200, "PATCH", "/rooms/Held", `{"name":"Second"}`)
	nameGone := refuse("Second")
	want[objects.Room](p.fixture, 200, "PATCH", "/rooms/Second", `{"name":"Third"}`)
	want[objects.Room](p.fixture, 200, "PATCH", "/rooms/Other", `{"name":"Held"}`)
	want[objects.Hold](p.fixture, 200, "PUT", "/holds/case", `{"rooms":["Third"]}`)
	hasAll(t, p.takes(1, rm, `{"id":1}`), "a legal hold covers them: 2")
	p.erased(free)

	want[adminapi.Removed](p.fixture, 200, "DELETE", "/holds/case", "")
	p.eraseLeftovers()
	p.erased(free, nameTaken, nameGone)
}

// Texts of many megabytes are compared in parts.
func TestQuotesOfALargeRoom(t *testing.T) {
	p := newPlace(t, true)
	c := &chat.ImportMessages{Room: p.id}
	for i := range uint64(80) {
		c.Messages = append(c.Messages, chat.ImportedMessage{ID: i + 1, Author: "sip:bob@contoso.test", PostedAt: 1, Text: fmt.Sprintf("w%dx %s", i, strings.Repeat("z", 60_000))})
	}
	p.pool.Must(t, chat.Origin{By: "admin:other", Trusted: true}, c)
	gone := []event.Offset{p.search("bob", "w0x"), p.search("bob", "w79x")}
	p.search("bob", "w0x w1x")
	p.takes(80, "/clear", p.upToNow())
	p.erased(gone...)
}

// A hold that is set while a removal looks for quotes stops it.
func TestHoldDuringRemoval(t *testing.T) {
	p := newPlace(t, true)
	p.say("alice", "secret")
	p.search("bob", "secret")
	p.pool.BeforeSubmit = func(chat.Request) error {
		p.pool.BeforeSubmit = nil
		p.pool.Must(t, chat.Origin{By: "admin:other", Trusted: true}, &chat.SetHold{Hold: "sudden", Info: event.HoldInfo{Authors: []event.Principal{"sip:bob@contoso.test"}}})
		return nil
	}
	want[adminapi.Problem](p.fixture, 409, "POST", "/rooms/Desk"+rm, `{"id":1}`)
	p.erased()
	p.has("secret")
}

func TestRemovalWarnsOnlyOfReceiptsWithoutSalt(t *testing.T) {
	for _, format := range []string{event.Format07, event.Format08} {
		f := fixtureOf(t, admintest.NewIn(t, "", format))
		f.town()
		p := f.place("Desk", true)
		warns := func(word string, expected bool) {
			t.Helper()
			body := fmt.Sprintf(`{"filter":%q,"remove":true}`, word)
			note := want[adminapi.MessagesRemoved](f, 200, "POST", "/rooms/Desk"+rm, body).Note
			if strings.Contains(note, adminapi.ReceiptConfirmsGuess) != expected {
				t.Errorf("%s, %s: %s", format, word, note)
			}
		}
		for _, word := range []string{"feedless", "early", "delivered"} {
			p.say("bob", word)
		}
		warns("feedless", false)
		f.prover.feed(f)
		node := chat.Origin{By: "node:n1", Node: "n1", Trusted: true}
		f.pool.Must(t, node, &chat.CutFeed{Feed: "archive", Epoch: 1, First: 1, Last: f.head()})
		p.say("bob", "waiting")
		warns("early", format == event.Format07)
		if format == event.Format07 {
			f.pool.RaiseFormat(t, event.Format08)
		}
		p.say("bob", "late")
		warns("delivered", format == event.Format07)
		warns("waiting", false)
		warns("late", false)
	}
}

// The events of release 0.2 have no salt.
func TestRemovalOfMessagesOfRelease02(t *testing.T) {
	f := fixtureOf(t, admintest.NewIn(t, "", oldlog.Format02))
	f.town()
	p := f.place("Desk", true)
	p.correct(p.say("alice", "secret"), "public")
	search := p.search("bob", "secret")
	p.say("bob", "rude")
	f.pool.RaiseFormat(t, event.NewestFormat)
	p.takes(2, rm, `{"filter":"secret"}`)
	want[adminapi.Removed](f, 200, "DELETE", "/rooms/Desk", "")
	p.erased(search)
}

func TestMessageShowsAllTexts(t *testing.T) {
	p := newPlace(t, true)
	other := p.place("Other", false)
	p.pool.Must(t, userOrigin("alice"), &chat.Post{Room: p.id, Text: "good morning", RTF: `{\rtf1 fix the rate}`,
		Links: []event.Link{{Kind: event.LinkFile, URI: "ma-filelink:x", Name: "Gehälter.csv"}}})
	p.say("bob", "nothing")
	other.say("bob", "at any rate")
	for _, filter := range []string{"gehalter", "fix"} {
		got := streamed[adminapi.Message](p.fixture, "/rooms/Desk/messages?filter="+filter)
		if len(got) != 1 || !strings.Contains(got[0].RTFWords, "fix the rate") || got[0].Links == nil || (*got[0].Links)[0].Name != "Gehälter.csv" {
			t.Errorf("%s: %+v", filter, got)
		}
	}
	for query, rooms := range map[string]string{"": "[Desk Other]", "&room=Other": "[Other]",
		"&user_uri=alice&with_rooms=false": "[Desk]", "&end_date=2001-01-01T00:00:00Z": "[]"} {
		var got []string
		for _, m := range streamed[adminapi.FoundMessage](p.fixture, "/messages?filter=rate"+query) {
			if got = append(got, m.RoomName); m.Text != m.Body || m.Author != m.By {
				t.Errorf("%+v", m)
			}
		}
		if slices.Sort(got); fmt.Sprint(got) != rooms {
			t.Errorf("%s: found in %v, want %s", query, got, rooms)
		}
	}
	p.refused(400, chat.CodeInvalid, "GET", "/messages?filter=+", "")
}

// The words of a search mean what they mean to users. Those of a filter find more.
func TestSearchedWordsMeanThemselves(t *testing.T) {
	f := newFixture(t)
	f.town()
	p := f.place("Desk", true)
	for _, text := range []string{
		"I like C++", "nice code", "c++ next year :-)", "the year after next", "go by e-mail", "good mail",
		"umount отчёт",
	} {
		p.say("alice", text)
	}
	for _, c := range []struct{ path, words, more, want string }{
		{"", "C++", "", "[1 3]"},
		{"", "C++", "&user_uri=bob&with_rooms=false", "[]"},
		{"", "C++", "&case_sensitive=true", "[1]"},
		{"", "next year", "", "[3 4]"},
		{"", `"next year"`, "", "[3]"},
		{"", "next year", "&match_clause=exact", "[3]"},
		{"", `"next year" go`, "&match_clause=or", "[3 5]"},
		{"", "e-mail", "", "[5]"},
		{"", "mount ОТЧЕТ", "", "[7]"},
		{"", ":-)", "", "[3]"},
		{"/rooms/Desk", "C++", "", "[1 2 3]"},
		{"/rooms/Desk", `"next year"`, "", "[3 4]"},
		{"/rooms/Desk", "go", "", "[5 6]"},
	} {
		var got []uint64
		for _, m := range streamed[adminapi.Message](f, c.path+"/messages?filter="+url.QueryEscape(c.words)+c.more) {
			got = append(got, m.ID)
		}
		if fmt.Sprint(got) != c.want {
			t.Errorf("%+v: found %v", c, got)
		}
	}
}
