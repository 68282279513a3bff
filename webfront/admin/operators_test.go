package admin_test

import (
	"fmt"
	"net/url"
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

func filter(words string) string { return "?filter=" + url.QueryEscape(words) }

// finds checks the texts that both routes of the compliance search answer a query with.
func (f *fixture) finds(query string, texts ...string) {
	f.t.Helper()
	lines := streamed[adminapi.FoundMessage](f, "/messages"+query)
	f.same(query, joined(lines, func(m adminapi.FoundMessage) string { return m.Text }), strings.Join(texts, "; "))
	page := want[[]desk.SearchHit](f, 200, "GET", "/messages/page"+query+"&oldest_first=true", "")
	f.same("page "+query, joined(page, func(h desk.SearchHit) string { return h.Text }), strings.Join(texts, "; "))
}

func (f *fixture) warningsOf(path string) string {
	return strings.Join(f.do("GET", path, "").Header().Values(adminapi.WarningHeader), "\n")
}

func TestSearchWithOperators(t *testing.T) {
	f, freeze := indexed(t)
	hall := f.place("Hall", true)
	const (
		friday, takeover, literal = "the merger closes on Friday", "an important takeover", "merger or takeover"
		split                     = "the\u200bmer\u200bger\u2060lunch"
		shredded                  = "t\u3164a\u00adk\u200be\ufe0fo\u200dv\u200be\u200br\u200bs\u200bgo"
	)
	for _, text := range []string{friday, takeover, literal, split, shredded} {
		hall.say("alice", text)
	}
	freeze()
	for _, f := range []*fixture{f, fixtureOf(t, f.pool)} { // with the index, and without
		f.finds(filter("merger OR takeover"), friday, takeover, literal, split, shredded)
		f.finds(filter("merger AND Friday"), friday)
		f.finds(filter(`(takeover OR "the merger") NOT (port OR friday OR "or")`), takeover, split, shredded)
		f.finds(filter("go"), shredded)
		f.finds(filter("mer\u00adger\u200blunch"), split)
		f.finds(filter("merger OR takeover")+"&match_clause=all", literal)
	}
	for _, route := range []string{"/messages", "/messages/page"} {
		for bad, cause := range map[string]string{"(merger OR takeover": "not closed", "(merger": "not closed",
			"a OR b NEAR c": "NEAR is not", "merger OR NOT lunch": "only narrows", "merger W/5 lunch": "W/5 is not",
			"merger -lunch": "-lunch is a notation", "heron\nmerger~2": "merger~2 is a notation",
			"heron, an osprey": "may separate terms", "Falcon, Heron\nosprey": "one name or two terms",
			`"insid* trad*"`: "no wildcards"} {
			got := f.refused(400, chat.CodeInvalid, "GET", route+filter(bad), "")
			if !strings.Contains(got.Detail, cause) {
				t.Errorf("%q is refused with %q, want %q", bad, got.Detail, cause)
			}
		}
		f.refused(400, chat.CodeInvalid, "GET", route+filter("a OR b")+"&match_clause=boolean", "")
		f.refused(400, chat.CodeInvalid, "GET", route+filter("merger NOT lunch")+"&match_clause=or", "")
		f.refused(400, chat.CodeInvalid, "GET", route+filter("merger\nlunch")+"&case_sensitive=true", "")
		for _, query := range []string{filter("do NOT share"), filter("Acme, Inc.\nosprey"), filter("/h.ron/"),
			filter("merger OR takeover") + "&match_clause=all"} {
			if w := f.do("GET", route+query, ""); w.Code != 200 || w.Header().Get(adminapi.WarningHeader) != "" {
				t.Errorf("%s%s: status %d with %q", route, query, w.Code, w.Header().Get(adminapi.WarningHeader))
			}
		}
	}
}

func TestSentencesAndCodeNeedQuotesOrAMatchClause(t *testing.T) {
	p := newPlace(t, true)
	for _, text := range []string{"DO NOT MERGE", "make && install", "(see above", `5 " disk`, "Portland OR"} {
		p.say("alice", text)
		p.refused(400, chat.CodeInvalid, "GET", "/messages"+filter(text), "")
		p.finds(filter(text)+"&match_clause=all", text)
		if !strings.Contains(text, `"`) {
			p.finds(filter(`"`+text+`"`), text)
		}
	}
	p.refused(400, chat.CodeInvalid, "GET", "/messages"+filter("make OR see")+"&case_sensitive=true", "")
}

// Release 0.7 stored such terms.
func TestStoredTermsWithAnotherNotationAreStillExported(t *testing.T) {
	p := newPlace(t, true)
	const terms = "pump and dump"
	p.say("alice", terms)
	want[objects.Hold](p.fixture, 200, "PUT", "/holds/case", `{"rooms":["Desk"]}`)
	officer := chat.Origin{By: "admin:other", Trusted: true}
	p.pool.Must(t, officer, &chatcmd.SetHoldTerms{Hold: "case", Terms: terms})
	want[any](p.fixture, 200, "GET", "/case/count?hold=case", "")
	p.refused(400, chat.CodeInvalid, "GET", "/case/count"+filter(terms), "")
	p.refused(400, chat.CodeInvalid, "PUT", "/holds/case/terms", `{"terms":"pump -dump"}`)
}

func TestSearchWithAList(t *testing.T) {
	f, freeze := indexed(t)
	hall := f.place("Hall", true)
	const heron, osprey, linked = "a heron", "an osprey", "see [the draft](https://dms.example/7) today"
	for _, text := range []string{heron, osprey, "neither", linked} {
		hall.say("alice", text)
	}
	freeze()
	long := "1. heron\r\n\r\n2. osprey NOT lunch,"
	for i := range 100 {
		long += fmt.Sprintf("\r\n“project %d”", i)
	}
	for _, f := range []*fixture{f, fixtureOf(t, f.pool)} { // with the index, and without
		for _, list := range []string{"heron\nosprey", "heron, osprey", "heron or osprey", long, "/h.ron/\nosprey"} {
			f.finds(filter(list), heron, osprey)
		}
		f.finds(filter("(heron OR\nosprey)\nAND an"), osprey)
		f.finds(filter(`"draft today"`), linked)
		f.finds(filter("heron\nosprey") + "&match_clause=all")
	}
	for _, route := range []string{"/messages", "/messages/page"} {
		f.refused(400, chat.CodeInvalid, "GET", route+filter("heron\n(osprey"), "")
	}
}

// The record of a list says who saw a message, and loses its words with a hit.
func TestRecordOfAList(t *testing.T) {
	p := newPlace(t, true)
	id := p.say("alice", "an osprey")
	search := func(list string) event.Offset {
		streamed[adminapi.FoundMessage](p.fixture, "/messages"+filter(list)+"&purpose="+url.QueryEscape(list[:5]))
		return p.head()
	}
	found := search("heron\nosprey")
	search("tulip\ndaisy")
	var purposes []string
	for _, reader := range want[[]desk.Reader](p.fixture, 200, "GET", fmt.Sprint("/rooms/Desk/readers?id=", id), "") {
		if reader.Way == desk.Looked {
			purposes = append(purposes, reader.Purpose)
		}
	}
	p.same("who saw it", strings.Join(purposes, "; "), "heron")
	p.takes(0, rm, `{"filter":"heron\nosprey","remove":true}`)
	p.takes(1, rm, fmt.Sprintf(`{"id":%d,"remove":true}`, id))
	p.erased(found)
}

func TestFilterHasNoOperators(t *testing.T) {
	p := newPlace(t, true)
	p.say("alice", "the merger")
	p.say("alice", "merger or takeover")
	p.refused(400, chat.CodeInvalid, "GET", "/rooms/Desk/messages"+filter("merger OR takeover"), "")
	p.refused(400, chat.CodeInvalid, "POST", "/rooms/Desk"+rm, `{"filter":"merger OR takeover","remove":true}`)
	p.refused(400, chat.CodeInvalid, "POST", "/rooms/Desk"+rm, `{"filter":"a OR b","match_clause":"or","remove":true}`)
	p.takes(1, rm, `{"filter":"merger OR takeover","match_clause":"all","remove":true}`)
	p.refused(400, chat.CodeInvalid, "POST", "/rooms/Desk"+rm, `{"filter":"a OR merger","match_clause":"boolean"}`)
	p.has("the merger")
}

func TestRemovalSeesThroughInvisibleCharacters(t *testing.T) {
	p := newPlace(t, true)
	for _, body := range []string{`"filter":"merger"`, `"filter":"Merger","case_sensitive":true`,
		`"filter":"the merger, C++","match_clause":"exact"`, `"filter":"mer\u00adger"`, `"filter":"the\u2060merger"`} {
		p.say("alice", "the\u00adMer\u200bger, C\u3164++")
		p.takes(1, rm, `{"remove":true,`+body+`}`)
	}
	p.say("alice", "summer burger")
	p.takes(0, rm, `{"remove":true,"filter":"mer\u00adger"}`)
}

// Who saw a message, and which searches lose their words with it, follow from what the searches found.
func TestRecordsOfSearchesAgreeWithTheirHits(t *testing.T) {
	p := newPlace(t, true)
	held := p.place("Held", true)
	id := p.say("alice", "the mer\u200bger is set, please keep it to yourself")
	held.say("alice", "a rose")
	want[objects.Hold](p.fixture, 200, "PUT", "/holds/case", `{"rooms":["Held"]}`)
	search := func(words, more string) event.Offset {
		streamed[adminapi.FoundMessage](p.fixture, "/messages"+filter(words)+more+"&purpose="+url.QueryEscape(words))
		return p.head()
	}
	byUser := func(words string) event.Offset {
		query := event.Query{Text: words, Match: event.MatchBoolean}
		return p.pool.Must(t, userOrigin("bob"), &chat.SearchMessages{Rooms: []event.RoomID{p.id}, Query: query}).Offset
	}
	gone := []event.Offset{search("merger", ""), search("merger OR tulip", ""), search("merger NOT tulip", ""),
		search(`tulip NOT "please keep it to yourself"`, ""), byUser("tulip OR merger"), p.search("bob", "is\u2060set")}
	p.do("GET", "/messages"+filter("tulip OR merger"), "", as(p.issue("otto", "operator"))...) // refused
	gone = append(gone, p.head())
	search("merger NOT set", "")
	search("merger OR daisy", "&match_clause=all")
	search("merger OR rose", "") // it also found a message under the hold
	byUser("tulip NOT merger")

	var purposes []string
	for _, reader := range want[[]desk.Reader](p.fixture, 200, "GET", fmt.Sprint("/rooms/Desk/readers?id=", id), "") {
		if reader.Way == desk.Looked {
			purposes = append(purposes, reader.Purpose)
		}
	}
	slices.Sort(purposes)
	p.same("who saw it", strings.Join(purposes, "; "), "merger; merger NOT tulip; merger OR rose; merger OR tulip")
	got := p.takes(1, rm, fmt.Sprintf(`{"id":%d,"remove":true}`, id))
	if !strings.Contains(got, "hold covers them: 1") {
		t.Errorf("warning: %q", got)
	}
	p.erased(gone...)
}

func TestSearchSeesThroughInvisibleCharacters(t *testing.T) {
	f := newFixture(t)
	f.town()
	f.place("Desk", true).say("alice", "the mer\u200bger")
	f.finds(filter("merger"), "the mer\u200bger")
}
