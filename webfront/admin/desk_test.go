package admin_test

import (
	"context"
	"encoding/csv"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/search"
	"parley/webfront/admin/admintest"
	"parley/webfront/admin/core"
	"parley/webfront/internal/desk"
	"parley/webfront/internal/userlists"
	"parley/webfront/past"
)

// indexed returns a fixture with a search index, and the function that brings the index up to date and then stops it.
func indexed(t *testing.T) (f *fixture, freeze func()) {
	t.Helper()
	p := admintest.New(t, "")
	index, err := search.New(t.Context(), t.TempDir(), p.Log, search.Options{Linger: time.Millisecond})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = index.Close() })
	f = fixtureOf(t, p, func(o *core.Options) { o.Search = index })
	f.town()
	return f, func() {
		if err := index.WaitFor(t.Context(), f.head()); err != nil {
			t.Fatal(err)
		}
		_ = index.Runners()[1].Close()
	}
}

func joined[T any](list []T, text func(T) string) string {
	var out []string
	for _, v := range list {
		out = append(out, text(v))
	}
	return strings.Join(out, "; ")
}

func (f *fixture) same(what, got, want string) {
	f.t.Helper()
	if got != want {
		f.t.Errorf("%s:\n got %s\nwant %s", what, got, want)
	}
}

func (p *place) imports(id uint64, ago time.Duration, text string) {
	p.t.Helper()
	c := &chat.ImportMessages{Room: p.id, Messages: []chat.ImportedMessage{{ID: id, Author: "sip:carol@contoso.test", PostedAt: p.pool.Now() - event.Time(ago), Text: text}}}
	timeline, err := p.pool.Timeline(p.t.Context())
	if err == nil {
		_, err = timeline.Sift(p.pool.State(), c)
	}
	if err != nil {
		p.t.Fatal(err)
	}
	p.pool.Must(p.t, chat.Origin{By: "admin:boss", Trusted: true}, c)
}

// An auditor's search finds every version of every message, whether the index has it, lacks it, or is missing.
func TestDeskFindsEverything(t *testing.T) {
	f, freeze := indexed(t)
	hall, quiet := f.place("Hall", true), f.place("Quiet", false)
	var all []string
	var ids []uint64
	fill := func(round string) {
		say := func(p *place, c chat.Post) uint64 {
			c.Room, all = p.id, append(all, c.Text)
			return f.pool.Must(t, userOrigin("alice"), &c).Result.MessageID
		}
		hall.correct(say(hall, chat.Post{Text: "tulip edited " + round}), "a flower")
		hall.correct(say(hall, chat.Post{Text: "tulip withdrawn " + round}), "")
		say(quiet, chat.Post{Text: "tulip without history " + round})
		say(hall, chat.Post{Text: "good morning " + round, RTF: `{\rtf1 buy tulips}`})
		say(hall, chat.Post{Text: "tulip twice " + round, RTF: `{\rtf1 another tulip}`})
		say(hall, chat.Post{Text: "see here " + round, Links: []event.Link{{Kind: event.LinkURL, Name: "here", URI: "https://contoso.test/tulip"}}})
		want[adminapi.MessagesRemoved](f, 200, "POST", "/rooms/Hall/messages/remove",
			fmt.Sprintf(`{"id":%d,"replace_message":"tulip by boss %s"}`, hall.say("bob", "rose"), round))
		all, ids = append(all, "tulip by boss "+round), append(ids, hall.say("bob", "tulip to be removed"))
		hall.imports(hall.say("bob", "nothing")+1, time.Duration(len(ids))*time.Hour, "tulip imported "+round)
		all = slices.Insert(all, 0, "tulip imported "+round)
	}
	fill("before")
	freeze()
	fill("after")
	for _, id := range ids { // the index does not learn of it
		want[adminapi.MessagesRemoved](f, 200, "POST", "/rooms/Hall/messages/remove",
			fmt.Sprintf(`{"id":%d,"remove":true}`, id))
	}
	text := func(h desk.SearchHit) string { return h.Text }
	for name, f := range map[string]*fixture{"with an index that is behind": f, "without one": fixtureOf(t, f.pool)} {
		for _, oldest := range []bool{true, false} {
			var got []desk.SearchHit
			for after := ""; ; after = fmt.Sprint("&after=", got[len(got)-1].Offset) {
				page := want[[]desk.SearchHit](f, 200, "GET", fmt.Sprintf("/messages/page?filter=TULIP&result_size=3&oldest_first=%t%s", oldest, after), "")
				if got = append(got, page...); len(page) < 3 {
					break
				}
			}
			if !oldest {
				slices.Reverse(got)
			}
			f.same(fmt.Sprint(name, ", oldest first ", oldest), joined(got, text), strings.Join(all, "; "))
		}
		if got := streamed[adminapi.FoundMessage](f, "/messages?filter=tulip"); len(got) != len(all) {
			t.Errorf("%s: message search has %d messages, want %d", name, len(got), len(all))
		}
		for query, texts := range map[string]string{
			"user_uri=carol":                          "tulip imported before; tulip imported after",
			"category=Of+Quiet&all_texts=false":       "tulip without history after; tulip without history before",
			"category=General":                        "",
			"room=Hall&user_uri=bob&filter=boss":      "tulip by boss after; tulip by boss before",
			"filter=edited+before&match_clause=exact": "tulip edited before",
		} {
			f.same(name+", "+query, joined(want[[]desk.SearchHit](f, 200, "GET", "/messages/page?"+query, ""), text), texts)
		}
	}
	w := f.do("GET", "/messages/page?filter=edited&result_size=1&purpose=Inquiry+7", "")
	read, shown := f.at(f.head()-1).Event.(*event.AdminRead), f.last().Event.(*event.MessagesShown)
	if w.Header().Get("Parley-Total") != "2" || !strings.Contains(w.Body.String(), `"earlier_version":true`) || read.Purpose != "Inquiry 7" ||
		read.Filter != "/messages/page?filter=edited&result_size=1" || len(shown.Shown) != 1 {
		t.Errorf("%v %s, recorded as %+v and %+v", w.Header(), w.Body, read, shown)
	}
	f.refused(404, chat.CodeNotFound, "GET", "/messages/page?user_uri=alise", "")
	f.refused(400, chat.CodeInvalid, "GET", "/messages/page?filter=%3F%3F", "")
	f.refused(400, chat.CodeInvalid, "GET", "/messages/page?result_size=501", "")
	f.refused(400, chat.CodeInvalid, "GET", "/messages/page?purpose=two%0Alines", "")
}

func TestDeskConversation(t *testing.T) {
	f := newFixture(t)
	f.town()
	hall := f.place("Hall", true)
	first := hall.say("alice", "one")
	secret, rude := hall.say("bob", "PIN 4711"), hall.say("bob", "rude")
	then := url.QueryEscape(f.pool.Now().String())
	newest := hall.correct(hall.correct(first, "uno"), "eins")
	hall.correct(hall.say("alice", "oops"), "")
	want[objects.Category](f, 200, "PATCH", "/categories/Of%20Hall", `{"chat_history":false}`)
	last := hall.say("bob", "off the record")
	want[objects.Category](f, 200, "PATCH", "/categories/Of%20Hall", `{"chat_history":true}`)
	hall.imports(last+1, time.Hour, "of old")
	want[adminapi.MessagesRemoved](f, 200, "POST", "/rooms/Hall/messages/remove?reason=a+PIN",
		fmt.Sprintf(`{"id":%d,"remove":true}`, secret))
	want[adminapi.MessagesRemoved](f, 200, "POST", "/rooms/Hall/messages/remove",
		fmt.Sprintf(`{"id":%d,"replace_message":"(rude)"}`, rude))
	f.pool.Indexed(t)
	told := func(m desk.Said) string {
		out := strings.ReplaceAll(joined(append(m.Earlier, m.MessageVersion), func(v desk.MessageVersion) string { return v.Text }), "; ", ">")
		if m.Removal != nil {
			out += fmt.Sprintf("[%s by %s: %s]", m.Removal.How, m.Removal.Name, m.Removal.Reason)
		}
		return out
	}
	const removed, replaced = "[removed by boss: a PIN]", "(rude)[replaced by boss: ]"
	for query, texts := range map[string]string{
		"":                                      "of old; one>uno>eins; " + removed + "; " + replaced + "; oops>; off the record",
		"result_size=0&id=1":                    "one>uno>eins",
		"result_size=2":                         "oops>; off the record",
		fmt.Sprint("result_size=1&id=", newest): "of old; one>uno>eins",
		fmt.Sprint("result_size=2&after=", secret): replaced + "; oops>",
		fmt.Sprint("result_size=2&before=", rude):  "one>uno>eins; " + removed,
		"at=" + then: "of old; one; " + removed + "; " + replaced,
	} {
		f.same(query, joined(want[[]desk.Said](f, 200, "GET", "/rooms/Hall/conversation?"+query, ""), told), texts)
	}
	f.refused(404, chat.CodeNotFound, "GET", "/rooms/Hall/conversation?id=99", "")
	f.refused(400, chat.CodeInvalid, "GET", "/rooms/Hall/conversation?id=1&after=1", "")
}

func toldReader(r desk.Reader) string {
	return fmt.Sprintf("%s %s %d%v[%s]%s%s", strings.Split(r.By.Address(), "@")[0], r.Way, r.Times, r.Versions, r.Purpose,
		map[bool]string{true: "?"}[r.Perhaps], map[bool]string{true: " erased"}[r.Erased])
}

func TestListsOfTheWebClientAreNoSearches(t *testing.T) {
	p := newPlace(t, true)
	shown := []event.Hit{{Room: p.id, MessageID: p.say("alice", "hello")}}
	bob := userOrigin("bob")
	for _, query := range []event.Query{userlists.Mentions(bob.By), userlists.Threads(bob.By), {Text: "hello"}} {
		p.pool.Must(t, bob, &chat.SearchMessages{
			Rooms: []event.RoomID{p.id}, Everywhere: true, Query: query, Limit: 1, Found: 1, Shown: shown,
		})
	}
	var ways []desk.Way
	for _, reader := range want[[]desk.Reader](p.fixture, 200, "GET", "/rooms/Desk/readers?id=1", "") {
		if reader.By == bob.By && reader.Way != desk.Live {
			ways = append(ways, reader.Way)
		}
	}
	slices.Sort(ways)
	if !slices.Equal(ways, []desk.Way{desk.Mentions, desk.Searched, desk.Threads}) {
		t.Errorf("Bob has seen the message by %v", ways)
	}
}

// To be in a room is not always to listen.
func TestDeskLive(t *testing.T) {
	f := newFixture(t)
	f.town()
	hall := f.place("Hall", true)
	rooms := []event.RoomID{hall.id}
	device := func(user string) chat.Origin {
		o := userOrigin(user)
		if user == "bot" {
			o.Endpoint = chat.EndpointOf(event.DoorBot, "token")
		}
		return o
	}
	for _, u := range []string{"bot", "gone", "late", "left", "slow"} {
		want[objects.User](f, 201, "POST", "/users", `{"user":"`+u+`"}`)
		f.pool.Must(t, device(u), &chat.Join{Rooms: rooms})
	}
	f.pool.Advance(time.Hour)
	id := hall.say("alice", "a tulip")
	f.pool.Must(t, device("gone"), &chat.Part{Rooms: rooms, Reason: event.PartClosed})
	f.pool.Must(t, device("left"), &chat.Part{Rooms: rooms, Reason: event.PartAsked})
	f.pool.Advance(2 * time.Minute)
	f.pool.Must(t, device("late"), &chat.Part{Rooms: rooms, Reason: event.PartClosed})
	f.pool.Must(t, device("slow"), &chat.Part{Rooms: rooms, Reason: event.PartSlow})
	f.pool.Indexed(t)
	for _, query := range []string{"", fmt.Sprint("?id=", id)} {
		got := slices.DeleteFunc(want[[]desk.Reader](f, 200, "GET", "/rooms/Hall/readers"+query, ""), func(r desk.Reader) bool { return r.By == "sip:alice@contoso.test" })
		f.same("readers"+query, joined(got, toldReader), "bob live 1[][]; bot live 1[][]?; gone live 1[][]?; late live 1[][]; left live 1[][]; slow live 1[][]?")
	}
}

// A look stands under its own purpose, and a question whose words were erased does not pass for one that selected everything.
func TestDeskPurposes(t *testing.T) {
	f := newFixture(t)
	f.town()
	hall := f.place("Hall", true)
	id := hall.say("alice", "a tulip")
	hall.say("alice", "password hunter2")
	for _, query := range []string{"tulip", "tulip&purpose=A", "tulip&purpose=B", "tulip&purpose=A", "hunter2&room=Hall&purpose=preview"} {
		want[[]desk.SearchHit](f, 200, "GET", "/messages/page?filter="+query, "")
	}
	const removal = `{"filter":"hunter2","remove":true}`
	want[map[string]any](f, 200, "POST", "/rooms/Hall/messages/remove?what_if=true", removal)
	streamed[adminapi.Message](f, "/rooms/Hall/messages?filter=hunter2&purpose=C")
	last := f.head()
	want[adminapi.MessagesRemoved](f, 200, "POST", "/rooms/Hall/messages/remove", removal)
	f.pool.Indexed(t)
	f = fixtureOf(t, f.pool, func(o *core.Options) { o.Log = erasedQuestions{o.Log, "hunter2"} })
	f.same("readers", joined(want[[]desk.Reader](f, 200, "GET", fmt.Sprint("/rooms/Hall/readers?id=", id), "")[2:], toldReader),
		"admin:boss administrator 1[][]; admin:boss administrator 2[][A]; admin:boss administrator 1[][B]; admin:boss administrator 1[][]? erased")
	f.same("looks", joined(want[[]desk.Deed](f, 200, "GET", fmt.Sprint("/activity?about=looks&result_size=2&before=", last+1), ""), func(d desk.Deed) string { return d.What }),
		"Searched messages for words that were erased since; Previewed a removal for words that were erased since")
}

// erasedQuestions is a log that has carried out the erasure of a word in the questions of administrators.
type erasedQuestions struct {
	core.Log
	word string
}

func (l erasedQuestions) Read(from event.Offset, n int) ([]event.Envelope, error) {
	run, err := l.Log.Read(from, n)
	run = slices.Clone(run)
	for i := range run {
		if v, ok := run[i].Event.(*event.AdminRead); ok && strings.Contains(v.Filter, l.word) {
			run[i].Event, run[i].Erased = event.WithoutBody(v, true), true
		}
	}
	return run, err
}

// The readers of a message are those who got it, and nobody who only came near.
func TestDeskReaders(t *testing.T) {
	f := newFixture(t)
	f.town()
	for _, u := range []string{"dan", "eve", "fay"} {
		want[objects.User](f, 201, "POST", "/users", `{"user":"`+u+`","display_name":"=`+u+`"}`)
	}
	hall, other := f.place("Hall", true), f.place("Other", true)
	do := func(user string, c chat.Command) { t.Helper(); f.pool.Must(t, userOrigin(user), c) }
	visit := func(user string) {
		do(user, &chat.Join{Rooms: []event.RoomID{hall.id}})
		do(user, &chat.Part{Rooms: []event.RoomID{hall.id}, Reason: event.PartAsked})
	}
	look := func(path string) {
		t.Helper()
		if w := f.do("GET", path, ""); w.Code != 200 {
			t.Fatal(path, w.Body)
		}
	}
	hall.say("alice", "before")
	other.say("alice", "a tulip elsewhere")
	visit("eve")
	look("/rooms/Hall/messages?purpose=too+early")
	id := hall.say("alice", "a tulip")
	visit("eve")
	do("fay", &chat.ReadHistory{Room: hall.id, From: 1, UpTo: 1, Last: 1})
	do("fay", &chat.ReadHistory{Room: other.id, Last: 9})
	do("carol", &chat.ReadHistory{Room: hall.id, Last: 9})
	do("dan", &chat.SearchMessages{Rooms: []event.RoomID{hall.id}, Query: event.Query{Text: "tulip"}, Found: 1, Shown: []event.Hit{{Room: hall.id, MessageID: id}}})
	do("fay", &chat.SearchMessages{Rooms: []event.RoomID{hall.id}, Query: event.Query{Text: "before"}, Found: 1, Shown: []event.Hit{{Room: hall.id, MessageID: 1}}})
	for _, near := range []string{"/messages/page?filter=before&", "/rooms/Other/messages?", "/rooms/Hall/messages?filter=rose&", "/rooms/Hall/messages?user_uri=bob&",
		"/rooms/Hall/messages?id=1&", "/log/events?room=Other&", "/log/events?kind=joined&", "/log/events?reads=true&", "/log/events?to=3&", "/rooms/Hall/readers?", "/activity?"} {
		look(near + "purpose=" + url.QueryEscape(near))
	}
	look("/messages/page?filter=tulip&purpose=found")
	look("/log/events?room=hall&purpose=dumped")
	f.pool.Advance(2 * time.Minute)
	f.pool.Must(t, chat.Origin{By: "node:n1", Node: "n1", Trusted: true}, &chat.StartNode{Version: "test"}) // it ends bob's session
	again := userOrigin("alice")
	again.Incarnation = 2
	f.pool.Must(t, again, &chat.Join{Rooms: []event.RoomID{hall.id}})
	m := f.at(streamed[adminapi.Message](f, fmt.Sprint("/rooms/Hall/messages?id=", id))[0].Offset)
	f.pool.Must(t, again, &chat.Correct{New: chat.Post{Room: hall.id, Text: "a rose"},
		Old: chat.Version{MessageRef: event.MessageRef{MessageID: id, Offset: m.Offset}, By: m.By, At: m.At, First: m.At, Seen: f.head()}})
	late := userOrigin("carol")
	late.Incarnation = 2
	f.pool.Must(t, late, &chat.ReadHistory{Room: hall.id, From: id, UpTo: id, Last: 1}) // users no longer get that version
	f.pool.Indexed(t)
	told := toldReader
	unindexed := fixtureOf(t, f.pool, func(o *core.Options) { o.Index = nil })
	for name, f := range map[string]*fixture{"with the index": f, "without it": unindexed} {
		f.same("of the message, "+name, joined(want[[]desk.Reader](f, 200, "GET", fmt.Sprint("/rooms/Hall/readers?id=", id), ""), told),
			"alice wrote 2[1 2][]; bob live 1[1][]; carol history 1[1][]; dan search 1[1][]; admin:boss administrator 1[1][found]; admin:boss administrator 1[1][dumped]?; admin:boss administrator 1[1][]?")
	}
	got := joined(want[[]desk.Reader](f, 200, "GET", "/rooms/Hall/readers", ""), told)
	if strings.Contains(got, "eve") || !strings.Contains(got, "bob live 2") || !strings.Contains(got, "fay history 1") || strings.Contains(got, "Other") || strings.Contains(got, "reads=") || strings.Contains(got, "to=3") {
		t.Errorf("of the room: %s", got)
	}
	w := f.do("GET", fmt.Sprint("/rooms/Hall/readers?csv=true&id=", id), "")
	rows, err := csv.NewReader(w.Body).ReadAll()
	if err != nil || len(rows) != 8 || rows[4][0] != "'=dan" || !strings.HasPrefix(w.Header().Get("Content-Disposition"), "attachment") {
		t.Errorf("as CSV: %q, %v", rows, err)
	}
	f.same("what fay read", joined(want[[]desk.Deed](f, 200, "GET", "/activity?about=reads&user=fay", ""), func(d desk.Deed) string { return d.RoomName + ": " + d.What }),
		"Hall: Searched for “before”, and got 1 message; Other: Read the history: 1 message; Hall: Read the history: 1 message")
}

// A room's past, from its own events, is what the rules make of the whole log.
func TestDeskMoment(t *testing.T) {
	f := newFixture(t)
	f.town()
	start := f.head()
	hall := f.place("Hall", true)
	for _, step := range [][3]string{
		{"POST", "/groups", `{"name":"Sales"}`},
		{"PATCH", "/rooms/Hall", `{"members":{"add":["alice","carol","Sales"]},"managers":{"add":["bob"]},"topic":"tides"}`},
		{"PATCH", "/rooms/Hall", `{"privacy":"closed","members":{"remove":["alice"]}}`},
		{"PATCH", "/users/bob", `{"address":"robert"}`},
		{"PATCH", "/rooms/Hall", `{"name":"Aula","members":{"add":["robert"]}}`},
		{"DELETE", "/users/carol"}, {"POST", "/users", `{"user":"carol"}`}, {"DELETE", "/groups/Sales"},
	} {
		if w := f.do(step[0], step[1], step[2]); w.Code >= 300 {
			t.Fatal(step, w.Body)
		}
	}
	f.pool.Indexed(t)
	now := f.pool.State()
	for o, end := start, f.head(); o <= end; o++ {
		at := f.at(o).At
		last, _ := f.pool.Log.At(at)
		s, err := past.State(t.Context(), f.pool.Log, last, nil)
		if err != nil {
			t.Fatal(err)
		}
		var lists, present []string
		room, existed := s.Room(hall.id)
		shown := objects.Room{}
		if existed {
			shown = objects.ShowRoom(s, room)
		}
		for role, list := range map[string][]objects.Who{"member": shown.Members, "manager": shown.Managers} {
			for _, who := range list {
				is, _ := now.Author(who.Principal, at+1)
				lists = append(lists, role+" "+string(is))
			}
		}
		for x := range s.SessionsIn(hall.id) {
			is, _ := now.Author(x.User, at)
			present = append(present, string(is))
		}
		m := want[desk.RoomMoment](f, 200, "GET", "/rooms/"+string(hall.id)+"/past?at="+url.QueryEscape(at.String()), "")
		var gotLists, gotPresent []string
		for _, l := range m.Lists {
			for _, role := range l.Roles {
				gotLists = append(gotLists, role+" "+string(l.Principal))
			}
		}
		for _, p := range m.Present {
			gotPresent = append(gotPresent, string(p.By))
		}
		sorted := func(list []string) []string { return slices.Sorted(slices.Values(list)) }
		f.same(fmt.Sprint("at event ", o), fmt.Sprint(m.Existed, m.Name, m.Topic, m.Privacy, sorted(gotLists), sorted(gotPresent)),
			fmt.Sprint(existed, room.Info.Name, room.Info.Topic, room.Info.Privacy, sorted(lists), sorted(present)))
	}
}

// A delivery that cannot be written again is refused, and nothing of the zip file is sent.
func TestDeskReplayRefused(t *testing.T) {
	f := newFixture(t, func(o *core.Options) {
		o.FeedOps.Replay = func(
			context.Context, string, event.Offset, event.Offset, func(adminapi.ReplayedCut) error,
		) error {
			return chat.Refuse(chat.CodeConflict, "other bytes")
		}
	})
	f.talk()
	f.prover.feed(f)
	f.refused(404, chat.CodeNotFound, "GET", "/feeds/archive/replay/zip", "")
	node := chat.Origin{By: "node:n1", Node: "n1", Trusted: true}
	f.pool.Must(t, node, &chat.CutFeed{Feed: "archive", Epoch: 1, First: 1, Last: 3})
	f.pool.Must(t, node, &chat.ReceiptFeed{Receipt: event.FeedReceipt{Feed: "archive", Epoch: 1, First: 1, Last: 3}})
	p := want[adminapi.Problem](f, 409, "GET", "/feeds/archive/replay/zip", "")
	if p.Detail != "other bytes" {
		t.Error(p.Detail)
	}
}

func TestDeskActivity(t *testing.T) {
	f := newFixture(t, func(o *core.Options) { o.PageURL = func() string { return "https://chat.contoso.test" } })
	f.town()
	hall := f.place("Hall", true)
	since := "&since=" + url.QueryEscape((f.pool.Now() + 1).String())
	hall.say("alice", "PIN 4711")
	want[objects.Hold](f, 200, "PUT", "/holds/Tulip", `{"reason":"inquiry 7","user_uri":["bob"],"with_rooms":false}`)
	want[adminapi.MessagesRemoved](f, 200, "POST", "/rooms/Hall/messages/remove?reason=a+PIN", `{"id":1,"remove":true}`)
	want[objects.Category](f, 200, "PATCH", "/categories/General?reason=new+rules", `{"retention_days":30}`)
	want[[]desk.SearchHit](f, 200, "GET", "/messages/page?filter=tulip&purpose=inquiry+7", "")
	for range 2 { // a repetition gets the same answer
		removal := want[adminapi.Removed](f, 200, "DELETE", "/rooms/Hall?reason=closed", "", adminapi.KeyHeader, "once")
		f.same("the removed room", removal.Removed, "Hall")
	}
	f.pool.Indexed(t)
	told := func(d desk.Deed) string { return fmt.Sprintf("%s: %s (%s) %s", d.Name, d.What, d.RoomName, d.Why) }
	all := want[[]desk.Deed](f, 200, "GET", "/activity?"+since, "")
	f.same("everything", joined(all, told), strings.Join([]string{
		"boss: Removed the room “Hall” with all its messages (Hall) closed",
		"boss: Removed all messages up to 14 Nov 2023, 22:13 UTC (Hall) closed",
		"boss: Searched messages for “tulip” () inquiry 7",
		"boss: Changed the category “General”, which keeps messages for 30 days () new rules",
		"boss: Removed 1 message (Hall) a PIN",
		"boss: Set the hold “Tulip” on the messages of bob () inquiry 7"}, "; "))
	f.same("the next page", joined(want[[]desk.Deed](f, 200, "GET", fmt.Sprint("/activity?result_size=2&before=", all[2].Offset), ""), told), joined(all[3:5], told))
	f.same("holds", joined(want[[]desk.Deed](f, 200, "GET", "/activity?about=holds&user=admin:boss", ""), told), told(all[5]))
	f.same("a user", joined(want[[]desk.Deed](f, 200, "GET", "/activity?user=alice", ""), told), "")

	f.place("Aula", true)
	for _, step := range [][4]string{
		{"PATCH", "/rooms/Aula", `{"managers":{"add":["carol"]}}`, "Changed the room “Aula”; now manager: carol"},
		{"PATCH", "/rooms/Aula", `{"members":{"add":["carol","bob"]}}`, "Changed the room “Aula”; now member and manager: carol; now member: bob"},
		{"POST", "/users/bob/password-link", "{}", "Made a link that sets the password of bob@contoso.test"},
		{"POST", "/policies", `{"identity":"leave","enable_persistent_chat":false}`, "Set the policy “user:leave”, which forbids chat"},
		{"POST", "/policies/grant", `{"users":["carol"],"policy":"leave"}`, "Granted the policy “user:leave” to carol"},
		{"PUT", "/holds/Rose", `{"rooms":["Aula"],"start_date":"2023-01-01T00:00:00Z"}`, "Set the hold “Rose” on the messages of everybody in 1 room, from 1 Jan 2023, 00:00 UTC"},
	} {
		if w := f.do(step[0], step[1], step[2]); w.Code >= 300 {
			t.Fatal(step, w.Body)
		}
		f.same(step[1], want[[]desk.Deed](f, 200, "GET", "/activity?result_size=1", "")[0].What, step[3])
	}
}

func TestHitSaysThatItIsAnEdit(t *testing.T) {
	p := newPlace(t, true)
	p.correct(p.say("alice", "buy tulips"), "sell tulips")
	hits := want[[]desk.SearchHit](p.fixture, 200, "GET", "/messages/page?filter=tulips", "")
	p.same("hits", joined(hits, func(h desk.SearchHit) string { return fmt.Sprint(h.Text, " ", h.Replaces) }),
		"sell tulips 1; buy tulips 0")
}

func TestActivityNamesWhatIsGone(t *testing.T) {
	f := newFixture(t)
	want[objects.Category](f, 201, "POST", "/categories", `{"name":"Draft"}`)
	want[objects.Category](f, 200, "PATCH", "/categories/Draft", `{"name":"Deals"}`)
	want[adminapi.Removed](f, 200, "DELETE", "/categories/Deals", "")
	f.issue("otto", "operator")
	token := f.last().Event.(*event.TokenIssued).Token
	f.pool.Must(t, chat.Origin{By: "admin:root", Trusted: true}, &chat.RevokeToken{Token: token})
	hasAll(t, f.do("GET", "/activity", "").Body.String(),
		"Removed the category “Deals”", "Revoked the token "+string(token)+" of otto")
}
