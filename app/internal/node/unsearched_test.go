package node

import (
	"net/url"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/text/textkinds"
	"parley/webfront/browser"
)

func TestSearchesCountUnsearchedFiles(t *testing.T) {
	t.Parallel()
	p := newTextPool(t, 1)
	two := p.upload("a.txt") + "," + p.upload("b.txt")
	edited := p.post(p.alice, "two files", two)
	p.asAlice(`PUT %s/posts/%d {"key":"edit","text":"the same two","files":[%s]}`, p.room, edited, two)
	for _, action := range []string{"hide", "remove"} {
		id := p.post(p.alice, action, p.upload(action+".txt"))
		p.admin(`POST %s/messages/remove {"id":%d,%q:true}`, p.room, id, action)
	}
	p.upload("unposted.txt")
	p.awaitSearchIndex()

	for filter, want := range map[string]string{
		"": "4", "&room=Desk&user_uri=alice": "4", "&room=Lobby": "0", "&user_uri=bob": "0",
		"&user_uri=bob&with_rooms=true": "4", "&end_date=2020-01-01T00:00:00Z": "0",
	} {
		for _, route := range []string{"/messages", "/messages/page"} {
			path := route + "?filter=nowhere" + filter
			warned := strings.Contains(p.headerOf(path, adminapi.WarningHeader), "the contents of "+want+" files")
			if got := p.headerOf(path, "Parley-Unsearched-Files"); got != want || warned != (want != "0") {
				t.Errorf("%s counts %s files, want %s; warned: %t", path, got, want, warned)
			}
		}
	}
	bobCounts := func(typed string, want int) {
		var found browser.Found
		p.decode(p.as(p.bob, "GET /messages?text=%s", url.QueryEscape(typed)), &found)
		if found.UnsearchedFiles != want {
			t.Errorf("%q counts %d files, want %d", typed, found.UnsearchedFiles, want)
		}
	}
	bobCounts("nowhere OR never", 2)
	bobCounts("nowhere from:bob", 0)
	p.admin(`PATCH %s {"members":{"remove":["bob"]}}`, p.room)
	bobCounts("nowhere", 0)
}

func TestSearchFindsBlockedTextsByRoomAndAuthor(t *testing.T) {
	t.Parallel()
	p := newTextPool(t, 1)
	p.post(p.alice, "before")
	planters[textkinds.BlockedTexts](p, "zebra")
	p.post(p.alice, "after")
	for filter, want := range map[string]bool{
		"&room=Desk&user_uri=alice": true, "&room=Lobby": false, "&user_uri=bob&with_rooms=true": false,
	} {
		for _, route := range []string{"/messages", "/messages/page"} {
			got := p.admin("GET %s?filter=zebra&all_texts=true%s", route, filter).text
			if strings.Contains(got, `"kind":"blocked"`) != want || strings.Contains(got, `"Desk"`) != want {
				t.Errorf("%s with %s finds %s", route, filter, got)
			}
		}
	}
}
