package admin_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/webfront/admin"
	"parley/webfront/admin/core"
	"parley/webfront/internal/desk"
)

func (s *supervised) display(item string, header []string) desk.ItemInContext {
	s.t.Helper()
	return want[[]desk.ItemInContext](s.fixture, 200, "GET", "/review/context?item="+item, "", header...)[0]
}

func (s *supervised) listed(query string, header []string) (ids []string) {
	s.t.Helper()
	for _, item := range want[[]adminapi.ReviewItem](s.fixture, 200, "GET", "/review/items?"+query, "", header...) {
		ids = append(ids, item.Item)
	}
	return ids
}

func noIssue(items ...string) string {
	return `{"verdict":"no-issue","items":["` + strings.Join(items, `","`) + `"]}`
}

// textUnderReview returns the texts of an item, with its matches in brackets.
func textUnderReview(item desk.ItemInContext) string {
	var out strings.Builder
	for _, text := range item.Texts {
		for _, part := range text.Parts {
			if part.Match {
				part.Text = "[" + part.Text + "]"
			}
			out.WriteString(part.Text)
		}
	}
	return out.String()
}

func TestReviewItemHasNeighboursAndThread(t *testing.T) {
	s := newSupervised(t)
	var id string
	for i := 4; i <= 40; i++ {
		if i == 20 {
			id = s.write("alice", chat.Post{Text: "a late reply", Traits: event.Traits{ReplyTo: 1}})
		} else {
			s.write("bob", chat.Post{Text: "filler"})
		}
	}
	s.drawSample()
	s.refused(409, chat.CodeConflict, "POST", "/review/close", noIssue(id), s.carol...)
	s.refused(400, chat.CodeInvalid, "GET", "/review/context?around=11&item="+id, "", s.carol...)

	item := s.display(id, s.carol)
	if around := item.Conversation; len(around) != 21 || around[0].ID != 10 || around[20].ID != 30 {
		t.Errorf("conversation: %+v", around)
	}
	if len(item.Thread) != 2 || item.Thread[0].Text != "one" || textUnderReview(item) != "a late reply" {
		t.Errorf("%+v", item)
	}
	if shown := s.last().Event.(*event.MessagesShown); len(shown.Shown) != 22 || shown.Items[0].String() != id {
		t.Errorf("recorded: %+v", shown)
	}
	if alone := s.display(id+"&around=0", s.carol); len(alone.Messages()) != 1 {
		t.Errorf("without context: %+v", alone)
	}
	s.succeeds("POST", "/review/close", noIssue(id), s.carol...)
}

// Whatever becomes of a message, its items can be displayed and closed.
func TestReviewOfMessagesThatUsersCannotRead(t *testing.T) {
	const remove = "/rooms/Lobby/messages/remove"
	for name, c := range map[string]struct{ method, path, body, text string }{
		"without history": {text: "mine"},
		"hidden":          {"POST", remove, `{"id":4,"hide":true}`, "mine"},
		"replaced":        {"POST", remove, `{"id":4}`, ""},
		"removed":         {"POST", remove, `{"id":4,"remove":true}`, ""},
		"room removed":    {"DELETE", "/rooms/Lobby", "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSupervised(t)
			if c.method == "" {
				s.succeeds("PATCH", "/categories/General", `{"chat_history":false}`)
			}
			ids := []string{s.write("alice", chat.Post{Text: "mine"}), s.reportLast()}
			s.drawSample()
			if c.method != "" {
				s.succeeds(c.method, c.path, c.body)
			}
			for _, id := range ids {
				item := s.display(id, s.officer)
				if textUnderReview(item) != c.text || item.Erased != (c.text == "") || item.Room != "Lobby" ||
					item.RoomRemoved != (c.method == "DELETE") {
					t.Errorf("%+v", item)
				}
				s.succeeds("POST", "/review/close", noIssue(id), s.officer...)
			}
		})
	}
}

func TestReviewerReadsOnlyAssignedItems(t *testing.T) {
	s := newSupervised(t)
	first := s.write("alice", chat.Post{Text: "first"})
	report := s.reportLast()
	second := s.write("alice", chat.Post{Text: "second"})
	s.drawSample()
	author := as(s.issue("alice@contoso.test", "compliance-officer"))
	unassigned := as(s.issue("other", "reviewer"))
	for _, c := range []struct{ header, sees []string }{
		{s.officer, []string{report, first, second}}, {s.carol, []string{first, second}},
		{author, nil}, {unassigned, nil},
	} {
		var paged []string
		for page := s.listed("result_size=1", c.header); len(page) > 0; {
			paged = append(paged, page...)
			page = s.listed("result_size=1&after="+page[0], c.header)
		}
		if !slices.Equal(paged, c.sees) {
			t.Errorf("%s gets %v, want %v", c.header, paged, c.sees)
		}
		for _, id := range []string{report, first, "1-1"} {
			if !slices.Contains(c.sees, id) {
				s.checkUnknownItem(id, c.header)
			}
		}
	}
	for _, route := range admin.Routes(s.api) {
		own := strings.HasPrefix(route.Path, "/review/") || strings.HasPrefix(route.Path, "/self/")
		if !own && !freeForAll[route.Method+" "+route.Path] {
			path := pathParam.ReplaceAllString(route.Path, "Lobby")
			s.refused(403, chat.CodeForbidden, route.Method, path, "", s.carol...)
		}
	}
}

func TestReviewerDoesNotReadWhyAMessageWasHidden(t *testing.T) {
	s := newSupervised(t)
	id := s.write("alice", chat.Post{Text: "a reply", Traits: event.Traits{ReplyTo: 1}})
	s.drawSample()
	s.succeeds("POST", "/rooms/Lobby/messages/remove?reason=bob+complained", `{"id":1,"hide":true}`)
	for reason, header := range map[string][]string{"": s.carol, "bob complained": s.officer} {
		item := s.display(id, header)
		for _, removal := range []*desk.Removal{item.Conversation[0].Removal, item.Thread[0].Removal} {
			if removal == nil || removal.Reason != reason {
				t.Errorf("%s gets %+v, want the reason %q", header, removal, reason)
			}
		}
	}
}

// checkUnknownItem checks that every route answers as if an item did not exist.
func (s *supervised) checkUnknownItem(id string, header []string) {
	s.t.Helper()
	for _, request := range [][3]string{
		{"GET", "/review/context?item=" + id}, {"GET", "/review/items?after=" + id},
		{"GET", "/review/items/" + id + "/file?file=x"},
		{"POST", "/review/close", noIssue(id)}, {"POST", "/review/items/" + id + "/escalate", "{}"},
	} {
		p := s.refused(404, chat.CodeNotFound, request[0], request[1], request[2], header...)
		if !strings.HasPrefix(p.Detail, "your review queue has no item") {
			s.t.Errorf("%s: %s", request, p.Detail)
		}
	}
}

func TestReviewOfAReportHasItsOwnRecord(t *testing.T) {
	s := newSupervised(t)
	sampled := s.write("alice", chat.Post{Text: "sampled"})
	s.write("alice", chat.Post{Text: "reported"})
	report := s.reportLast()
	s.drawSample()
	before := s.head()
	s.display(fmt.Sprintf("%s,%s&around=0", sampled, report), s.officer)
	var got []string
	for at := before + 1; at < s.head(); at += 2 {
		read, shown := s.at(at).Event.(*event.AdminRead), s.at(at+1).Event.(*event.MessagesShown)
		got = append(got, fmt.Sprintf("%s %s %d %v", read.What, read.Filter, len(shown.Shown), shown.Items))
	}
	if !slices.Equal(got, []string{
		fmt.Sprintf("review.decide /review/context?item=%s 0 [%[1]s]", report),
		fmt.Sprintf("review.decide /review/context?item=%s 1 [%[1]s]", sampled),
	}) {
		t.Errorf("recorded: %q", got)
	}
	read := s.at(before + 1).Event.(*event.AdminRead)
	if scope := read.Scope(); read.OnlyRoom != "" || len(scope.Rooms) > 0 || !scope.Messages {
		t.Errorf("the read of the report names its room, or denies that it had messages: %+v", scope)
	}
}

func TestReviewCountsDoNotTellAReportedOfficer(t *testing.T) {
	s := newSupervised(t)
	s.write("alice", chat.Post{Text: "reported"})
	s.reportLast()
	author := as(s.issue("alice@contoso.test", "compliance-officer"))
	for open, header := range map[uint64][]string{0: author, 1: s.officer} {
		queues := want[[]adminapi.ReviewQueue](s.fixture, 200, "GET", "/review/queues", "", header...)
		overview := want[adminapi.ComplianceOverview](s.fixture, 200, "GET", "/compliance-overview", "", header...)
		if queues[0].Open != open || overview.Open != open {
			t.Errorf("%s gets %+v and %+v", header, queues, overview)
		}
	}
}

func TestReviewHighlightsWhatMatchedThen(t *testing.T) {
	s := newSupervised(t)
	setPolicy := func(action event.PolicyAction, terms ...string) {
		s.pool.Must(t, chat.Origin{By: "admin:boss"}.AsPool(),
			&chatcmd.SetContentPolicy{Name: "Promises", Info: event.ContentPolicyInfo{Action: action, Terms: terms}})
	}
	setPolicy(event.ActionFlag, "guarant*", "guaranteed gain", "!no guarantee")
	s.write("alice", chat.Post{Text: "Ähm, no guarantee, but a GUARANTEED gain."})
	s.succeeds("PATCH", "/rooms/Lobby", `{"managers":{"add":["alice"]}}`)
	room, _ := s.pool.State().Room(s.lobby)
	room.Info.Topic = "we guar\u200bantee it"
	s.pool.Must(t, deviceOf("alice"), &chat.ChangeRoom{ID: room.ID, Revision: room.Revision, Info: room.Info})
	setPolicy(event.ActionBlock, "whatsapp", "but")
	blocked := chat.Request{Origin: deviceOf("alice"), Command: &chat.Post{Room: s.lobby, Text: "use WhatsApp"}}
	if _, err := s.pool.Submit(t.Context(), blocked); err == nil {
		t.Fatal("the text was not blocked")
	}
	s.write("bob", chat.Post{Text: "afterwards"})

	var got []string
	for _, id := range s.listed("", s.carol) {
		item := s.display(id, s.carol)
		got = append(got, fmt.Sprintf("%s %s: %s", item.Sources, item.Written, textUnderReview(item)))
		if len(item.Conversation) != 5 || item.Matches[0].Policy != "Promises" {
			t.Errorf("%+v", item)
		}
	}
	if !slices.Equal(got, []string{
		"[flagged] message: Ähm, no guarantee, but a [GUARANTEED gain].",
		"[flagged] topic: we [guar\u200bantee] it",
		"[blocked] message: use [WhatsApp]",
	}) {
		t.Errorf("%q", got)
	}
}

// countingLog counts the events that are read.
type countingLog struct {
	core.Log
	events int
}

func (l *countingLog) Read(from event.Offset, limit int) ([]event.Envelope, error) {
	run, err := l.Log.Read(from, limit)
	l.events += len(run)
	return run, err
}

func TestReviewFindsAThreadByItsIndex(t *testing.T) {
	s := newSupervised(t)
	reply := func(author, text string, to uint64) string {
		return s.write(author, chat.Post{Text: text, Traits: event.Traits{ReplyTo: to}})
	}
	reply("bob", "hidden", 1)
	reply("bob", "removed", 4)
	const others = 300
	for range others {
		s.write("bob", chat.Post{Text: "filler"})
	}
	id := reply("alice", "late", 5)
	s.succeeds("POST", "/rooms/Lobby/messages/remove", `{"id":4,"hide":true}`)
	s.succeeds("POST", "/rooms/Lobby/messages/remove", `{"id":5,"remove":true}`)
	s.drawSample()
	thread := func() string {
		return joined(s.display(id, s.carol).Thread, func(m desk.Said) string { return m.Text })
	}
	s.same("thread", thread(), "one; hidden; ; late")

	log := &countingLog{Log: s.api.Log}
	s.api.Log = log
	s.pool.Indexed(t)
	thread()
	if log.events >= others {
		t.Errorf("%d events were read", log.events)
	}
	s.succeeds("PATCH", "/categories/General", `{"chat_history":false}`)
	reply("bob", "in no history", 1)
	s.same("thread", thread(), "one; hidden; ; late; in no history")
}

func TestReviewShowsAVerdictThatCameDuringTheRead(t *testing.T) {
	s := newSupervised(t)
	id := s.write("alice", chat.Post{Text: "mine"})
	s.drawSample()
	s.display(id, s.officer)
	timeline := s.api.Timeline
	s.api.Timeline = func(ctx context.Context) (history.Timeline, error) {
		s.api.Timeline = timeline
		s.succeeds("POST", "/review/close", noIssue(id), s.officer...)
		return timeline(ctx)
	}
	if item := s.display(id, s.carol); len(item.Verdicts) != 1 || item.Status != adminapi.ItemClosed {
		t.Errorf("%+v", item.ReviewDetails)
	}
}

func TestWhoSawAReportedMessage(t *testing.T) {
	s := newSupervised(t)
	elsewhere := s.place("Hall", true).say("alice", "elsewhere")
	for range desk.ContextReach {
		s.write("bob", chat.Post{Text: "filler"})
	}
	s.write("alice", chat.Post{Text: "reported"})
	s.display(s.reportLast(), s.officer)
	involved := as(s.issue("alice@contoso.test", "compliance-officer"))
	auditor := as(s.issue("auditor", "auditor"))
	officersRead := func(path string, header []string) string {
		for _, reader := range want[[]desk.Reader](s.fixture, 200, "GET", path, "", header...) {
			if reader.By == "admin:officer" {
				return fmt.Sprint("perhaps: ", reader.Perhaps)
			}
		}
		return "none"
	}
	for path, exact := range map[string]string{
		"/rooms/Lobby/readers?id=14": "perhaps: false", "/rooms/Lobby/readers": "perhaps: false",
		"/rooms/Lobby/readers?id=4": "perhaps: true", "/rooms/Lobby/readers?id=3": "none",
		fmt.Sprint("/rooms/Hall/readers?id=", elsewhere): "none",
	} {
		s.same(path, officersRead(path, s.officer), exact)
		s.same(path+" for the author", officersRead(path, involved), "perhaps: true")
		s.same(path+" for an auditor", officersRead(path, auditor), "perhaps: true")
	}
	for _, path := range []string{"/rooms/Hall/readers?csv=true", "/rooms/Hall/insiders"} {
		if list := s.do("GET", path, "", s.officer...).Body.String(); !strings.Contains(list, "officer") {
			t.Errorf("%s shows where the report is not: %s", path, list)
		}
	}
}
