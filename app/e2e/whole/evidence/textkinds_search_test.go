package evidence

import (
	"net/url"
	"strings"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/internal/text/textkinds"
	"parley/webfront/browser"
)

func (r *textRoom) checkSearches() {
	r.pool.AwaitProjections()
	var byRoom, byTime, onlyMessages, byBob string
	for _, kind := range textkinds.All() {
		if kind == textkinds.Reactions { // a search refuses an emoji
			continue
		}
		// The record of a search for the whole word would be another copy.
		start := wordOf(kind)[:7] + "&file_contents=true"
		byRoom += r.officer.Must("GET /messages?filter=%s", start).Text
		byTime += r.officer.Must("GET /messages/page?filter=%s", start).Text
		onlyMessages += r.officer.Must("GET /messages/page?all_texts=false&filter=%s", start).Text
		byBob += r.as(r.bob, "GET /messages?text=%s", start).Text
	}
	isSearched := func(k *textkinds.Kind) bool { return k.Searched != textkinds.NotSearched }
	isMessage := func(k *textkinds.Kind) bool { return k.Searched == textkinds.AsMessage }
	r.expectWords("message search", byRoom, isSearched)
	r.expectWords("message find", byTime, isSearched)
	r.expectWords("a search with all_texts=false", onlyMessages, isMessage)
	r.expectWords("a colleague's search", byBob, func(k *textkinds.Kind) bool {
		return isMessage(k) && k.Owner == textkinds.Author
	})
	r.expectWords("the audit log", r.officer.Must("GET /log/events").Text, func(k *textkinds.Kind) bool {
		return k.SeenBy != textkinds.UninvolvedOfficers && k != textkinds.FileContents
	})
}

func TestSearchesCountUnsearchedFiles(t *testing.T) {
	t.Parallel()
	r := newTextRoom(t, 1)
	two := r.upload("a.txt") + "," + r.upload("b.txt")
	edited := r.post(r.alice, "two files", two)
	r.asAlice(`PUT %s/posts/%d {"key":"edit","text":"the same two","files":[%s]}`, r.path, edited, two)
	for _, action := range []string{"hide", "remove"} {
		id := r.post(r.alice, action, r.upload(action+".txt"))
		r.officer.Must(`POST %s/messages/remove {"id":%d,%q:true}`, r.path, id, action)
	}
	r.upload("unposted.txt")
	r.pool.AwaitProjections()

	for filter, want := range map[string]string{
		"": "4", "&room=Desk&user_uri=alice": "4", "&room=Lobby": "0", "&user_uri=bob&with_rooms=false": "0",
		"&user_uri=bob": "4", "&end_date=2020-01-01T00:00:00Z": "0",
	} {
		for _, route := range []string{"/messages", "/messages/page"} {
			path := route + "?file_contents=false&filter=nowhere" + filter
			reply := r.officer.Must("GET %s", path)
			warned := strings.Contains(warningsOf(reply), "the contents of "+want+" files")
			if got := reply.Header.Get("Parley-Unsearched-Files"); got != want || warned != (want != "0") {
				t.Errorf("%s counts %s files, want %s; warned: %t", path, got, want, warned)
			}
		}
	}
	bobCounts := func(typed string, want int) {
		reply := r.as(r.bob, "GET /messages?file_contents=false&text=%s", url.QueryEscape(typed))
		found := pooltest.Decode[browser.Found](t, reply)
		if found.UnsearchedFiles != want {
			t.Errorf("%q counts %d files, want %d", typed, found.UnsearchedFiles, want)
		}
	}
	bobCounts("nowhere OR never", 2)
	bobCounts("nowhere from:bob", 0)
	r.officer.Must(`PATCH %s {"members":{"remove":["bob"]}}`, r.path)
	bobCounts("nowhere", 0)
}

func TestSearchFindsBlockedTextsByRoomAndAuthor(t *testing.T) {
	t.Parallel()
	r := newTextRoom(t, 1)
	r.post(r.alice, "before")
	planters[textkinds.BlockedTexts](r, "zebra")
	r.post(r.alice, "after")
	for filter, want := range map[string]bool{
		"&room=Desk&user_uri=alice": true, "&room=Lobby": false, "&user_uri=bob&with_rooms=true": false,
	} {
		for _, route := range []string{"/messages", "/messages/page"} {
			got := r.officer.Must("GET %s?filter=zebra%s", route, filter).Text
			if strings.Contains(got, `"kind":"blocked"`) != want || strings.Contains(got, `"Desk"`) != want {
				t.Errorf("%s with %s finds %s", route, filter, got)
			}
		}
	}
}
