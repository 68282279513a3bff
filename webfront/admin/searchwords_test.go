package admin_test

import (
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

const eraseSearches = "/searches/erase"

func offsetList(events ...event.Offset) string {
	return strings.ReplaceAll(strings.Trim(fmt.Sprint(events), "[]"), " ", ",")
}

func offsetsBody(events ...event.Offset) string { return `{"offsets":[` + offsetList(events...) + "]}" }

// listsOneErasure checks that the activity list has one erasure of search words, with some texts.
func listsOneErasure(t *testing.T, f *fixture, texts ...string) {
	t.Helper()
	for _, path := range []string{"/activity", "/activity?about=removals"} {
		page := string(want[json.RawMessage](f, 200, "GET", path, ""))
		if n := strings.Count(page, "texts_erased"); n != 1 {
			t.Errorf("%s has %d erasures: %s", path, n, page)
		}
		hasAll(t, page, texts...)
	}
}

func TestRemovalNamesDoubtfulSearches(t *testing.T) {
	p := newPlace(t, true)
	other := p.place("Other", true)
	earlier := p.search("bob", "100000")
	removed := p.say("alice", "PIN 4711 for 100000 euros, please keep it to yourself")
	stays := p.say("bob", "euros again")
	finding := func(id uint64) event.Offset {
		return p.pool.Must(t, userOrigin("bob"), &chat.SearchMessages{
			Rooms: []event.RoomID{p.id}, Query: event.Query{Text: "euros"}, Limit: 1, Found: 1,
			Shown: []event.Hit{{Room: p.id, MessageID: id}},
		}).Offset
	}
	const inDesk = "/rooms/Desk/messages?"
	read := func(path string) event.Offset {
		streamed[adminapi.FoundMessage](p.fixture, path+"&filter=euros")
		return p.head()
	}
	gone := []event.Offset{finding(removed), read(inDesk + "user_uri=alice"), p.search("bob", "100000 typo")}
	short := other.search("bob", "4711")
	doubtful := offsetList(earlier, short, other.search("bob", "100000"), other.get("please keep it to yourself"),
		finding(stays), read(inDesk+"user_uri=bob"), read("/messages?room=Other"),
		read(inDesk+"end_date=2001-01-01T00:00:00Z"))
	other.search("bob", "lunch")

	hasAll(t, p.takes(1, rm, `{"id":1}`), "by chance: 8 (newest offsets: "+doubtful+")")
	p.erased(gone...)

	later := p.get("4711")
	want[adminapi.WhatIf](p.fixture, 200, "POST", eraseSearches+"?what_if=true", offsetsBody(earlier))
	for range 2 {
		want[adminapi.SearchesErased](p.fixture, 200, "POST", eraseSearches, offsetsBody(later, short, later),
			adminapi.KeyHeader, "once")
	}
	p.erased(append(gone, short, later)...)
	listsOneErasure(t, p.fixture, "Erased the search words of 2 events")
}

func TestRemovalErasesEverySearchThatReturnedTheMessage(t *testing.T) {
	p := newPlace(t, true)
	removed := p.say("alice", "amex 41112222 for 9 €")
	p.say("bob", "visa 51112222")
	search := func(filter string) event.Offset {
		found := streamed[adminapi.FoundMessage](p.fixture, "/messages?filter="+url.QueryEscape(filter))
		if len(found) != 1 {
			t.Fatalf("%s finds %v", filter, found)
		}
		return p.head()
	}
	var gone []event.Offset
	for _, filter := range []string{
		`/(diners|amex) 4\d+/`, `/^a.*€$/`, "/[€£]+/", "lunch\n/4[0-2]{7}/", "amex NOT visa",
	} {
		gone = append(gone, search(filter))
	}
	for _, words := range []string{"found by the name that it had then", "€"} {
		gone = append(gone, p.pool.Must(t, userOrigin("bob"), &chat.SearchMessages{
			Rooms: []event.RoomID{p.id}, Query: event.Query{Text: words}, Limit: 1, Found: 1,
			Shown: []event.Hit{{Room: p.id, MessageID: removed}},
		}).Offset)
	}
	search(`/(diners|visa) 5\d+/`)
	p.takes(1, rm, `{"id":1}`)
	p.erased(gone...)
}

// Release 0.7 wrote records of excerpts that do not name their search, and erased only the search.
func TestOlderRecordsOfExcerptsGoWithTheirSearch(t *testing.T) {
	p := newPlace(t, true)
	ann := chat.Origin{By: "admin:ann", Trusted: true}
	ann.Roles, _ = roles.Of(string(roles.Administrator))
	searchWithExcerpts := func(words string) (search, excerpts event.Offset) {
		read := chat.RecordRead{What: string(roles.MessageRead), Filter: "/messages?filter=" + words, Purpose: "tip",
			Disclosed: &event.Disclosure{Route: "/messages", Messages: true, Words: words, Match: event.MatchAll}}
		search = p.pool.Must(t, ann, &read).Offset
		further := chat.RecordRead{What: read.What, Filter: adminapi.Prefix + "/messages", Purpose: read.Purpose,
			Disclosed: &event.Disclosure{Route: "/messages"}, Shown: new([]event.Hit),
			Excerpts: &[]event.FileHit{{Room: p.id, File: "f"}}}
		return search, p.pool.Must(t, ann, &further).Offset - 1
	}
	first, ofFirst := searchWithExcerpts("heron")
	second, ofSecond := searchWithExcerpts("osprey")
	searchWithExcerpts("falcon")
	want[adminapi.SearchesErased](p.fixture, 200, "POST", eraseSearches, offsetsBody(first))
	p.erased(first, ofFirst)

	p.pool.Must(t, ann, &chat.EraseTexts{Events: []event.Offset{second}, Holds: p.pool.State().KeepEpoch()})
	left, err := p.pool.Traces.Leftovers(t.Context(), p.pool.State(), "")
	if err != nil || len(left) != 1 || !slices.Equal(left[0].Events, []event.Offset{ofSecond}) {
		t.Errorf("the leftovers are %+v, %v; want event %d", left, err, ofSecond)
	}
}

func TestOnlyUnprotectedSearchesCanBeErased(t *testing.T) {
	p := newPlace(t, true)
	held, young := p.place("Held", true), p.place("Young", true)
	young.keep(`"keep_at_least_days":10`)
	want[objects.Hold](p.fixture, 200, "PUT", "/holds/case", `{"rooms":["Held"]}`)
	free := p.search("bob", "pin")
	p.refuses("POST", eraseSearches, offsetsBody(free, held.search("bob", "pin")), `"H1"`)
	p.refuses("POST", eraseSearches, offsetsBody(free, young.get("pin")), `"H2"`)
	for _, noSearch := range []event.Offset{0, 1, p.get(""), p.head() + 100} {
		p.refused(404, chat.CodeNotFound, "POST", eraseSearches, offsetsBody(free, noSearch))
	}
	p.refused(400, chat.CodeInvalid, "POST", eraseSearches, "{}")
	p.erased()
}

func TestErasingSearchesNeedsApproval(t *testing.T) {
	p, second := twoAdmins(t)
	moved := p.place("Moved", true)
	p.place("Held", true)
	want[objects.Hold](p.fixture, 200, "PUT", "/holds/case", `{"categories":["Of Held"]}`)
	search := p.search("bob", "pin")
	request := p.asks("POST", eraseSearches+"?reason=asked", offsetsBody(search))
	hasAll(t, fmt.Sprint(request.What), fmt.Sprintf("search words in the events [%d]", search))
	overtaken := p.asks("POST", eraseSearches+"?reason=asked", offsetsBody(moved.search("bob", "pin")))
	p.erased()
	want[adminapi.ApprovalEnded](p.fixture, 200, "POST", approval(request), "{}", second...)

	want[objects.Room](p.fixture, 200, "PATCH", "/rooms/Moved", `{"category":"Of Held"}`)
	hasAll(t, p.refused(409, chat.CodeConflict, "POST", approval(overtaken), "{}", second...).Rule, chat.RuleHold)
	p.erased(search, request.Approval)
	listsOneErasure(t, p.fixture, "Erased the search words of 1 event", `"asked"`)
}
