package browser

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
	"parley/webfront/browser/view"
)

func TestLiveMatchIsRecordedWithoutASearch(t *testing.T) {
	h, indexed := newIndexedHouse(t)
	alice, bob, hall := h.tab(t).signIn("alice"), h.tab(t).signIn("bob"), h.open(t, "Hall")[0]
	h.closedRoom(t, "Deal", accountOf("alice"))
	bob.saveTopicFeed("bonds", "bond")
	live := bob.withTopicFeeds("bonds")
	bob.inLobby("enter")
	live.wantCounts(nil)
	searches := indexed.searches.Load()
	secret := view.SavedMessage{Room: h.rooms["Deal"], Message: alice.says(h.rooms["Deal"], "a secret bond")}
	alice.says(h.rooms["Lobby"], "a bond that his session receives")
	alice.says(hall, "lunch")
	id := alice.says(hall, "a bond elsewhere")
	events := h.during(t, func() {
		live.wantCounts(map[string]int{"bonds": 2})
		live.until("the matches", func() bool { return live.arrived >= 2 })
	})
	if len(events) != 1 || len(live.open["bonds"]) != 2 || live.arrived != 2 || indexed.searches.Load() != searches {
		t.Fatalf("events %v, %d searches, shown %v", events, indexed.searches.Load()-searches, live.open)
	}
	if read, ok := events[0].(*event.HistoryRead); !ok || read.First != id || read.Last != id {
		t.Errorf("the record is %+v", events[0])
	}
	var found Found
	bob.ask("POST", "/me/topic-matches", body{"matches": []view.SavedMessage{secret}}, &found, 200)
	if len(found.Hits) > 0 {
		t.Errorf("Bob gets %v", found.Hits)
	}
	events = h.during(t, func() { live.load("bonds") })
	if len(events) != 1 || indexed.searches.Load() != searches+1 {
		t.Fatalf("a page leads to %v and %d searches", events, indexed.searches.Load()-searches)
	}
	if page, ok := events[0].(*event.MessageSearched); !ok || len(page.Shown) != 2 || page.Query.Text != "bond" {
		t.Errorf("the record of a page is %+v", events[0])
	}
}

func TestSignInCountsMissedMatchesWithoutAnEvent(t *testing.T) {
	h, indexed := newIndexedHouse(t)
	alice, bob, lobby := h.tab(t).signIn("alice"), h.tab(t).signIn("bob"), h.rooms["Lobby"]
	alice.says(lobby, "a coupon before there is a topic feed")
	want := map[string]int{"words": 2, "important": 1}
	for i, query := range []string{"coupon", "from:alice", "in:Lobby", "is:important", "missed OR late"} {
		bob.saveTopicFeed(fmt.Sprint(i), query)
		want[fmt.Sprint(i)] = 1
	}
	bob.ask("PATCH", "/me/preferences", body{"words": []string{"coupon"}}, nil, 200)
	alice.ask("POST", "/rooms/"+string(lobby)+"/posts", Post{Key: "k", Text: "missed coupon", Alert: true}, nil, 200)
	bob.says(lobby, "my own coupon")
	bob.ask("PATCH", "/me/preferences", body{"compact": true}, nil, 200) // it stores the words again
	indexed.behind.Store(true)
	phone := h.tab(t).signIn("bob")
	var live *feedTab
	events := h.during(t, func() {
		live = phone.withTopicFeeds()
		live.until("the first attempt", func() bool { return indexed.searches.Load() > 0 })
		indexed.behind.Store(false)
		live.wantCounts(want)
	})
	if len(events) > 0 {
		t.Errorf("counting leads to %v", events)
	}
	upTo := h.State().Offset()
	events = h.during(t, func() {
		for _, offset := range []event.Offset{upTo, upTo, 1} {
			bob.ask("POST", "/me/topic-feeds/words/seen", body{"up_to": offset}, nil, 204)
		}
	})
	if len(events) != 1 {
		t.Errorf("marking as seen leads to %v", events)
	}
	delete(want, "words")
	live.wantCounts(want)
}

func TestEditedTopicFeedKeepsItsNewMatches(t *testing.T) {
	h, _ := newIndexedHouse(t)
	alice, bob, hall := h.tab(t).signIn("alice"), h.tab(t).signIn("bob"), h.open(t, "Hall")[0]
	alice.says(hall, "Hooli before there is a topic feed")
	bob.saveTopicFeed("names", "Globex OR Initech")
	live := bob.withTopicFeeds()
	initech, hooli := alice.says(hall, "Initech defaults"), alice.says(hall, "Hooli buys")
	live.wantCounts(map[string]int{"names": 1})
	for _, edit := range []struct {
		change body
		want   []uint64
	}{
		{body{"query": "Globex OR Initech OR Hooli"}, []uint64{initech, hooli}},
		{body{"query": "Hooli from:alice", "notify": true}, []uint64{hooli}},
		{body{"query": "Initech in:Hall after:2001-01-01", "time_zone": "Asia/Tokyo"}, []uint64{initech}},
	} {
		bob.ask("PATCH", "/me/topic-feeds/names", edit.change, nil, 200)
		live.until("the tab hears that its matches are incomplete", func() bool { return !live.hasCounted })
		live.until(fmt.Sprint("the count after ", edit.change), func() bool { return live.hasCounted })
		if got := slices.Sorted(slices.Values(live.newIn("names", hall))); !slices.Equal(got, edit.want) {
			t.Errorf("after %v, the new matches are %v, want %v", edit.change, got, edit.want)
		}
	}
	bob.ask("POST", "/me/topic-feeds/names/seen", body{"up_to": h.State().Offset()}, nil, 204)
	alice.says(hall, "Globex sells")
	bob.ask("PATCH", "/me/topic-feeds/names", body{"query": "Globex OR Initech OR Hooli"}, nil, 200)
	h.tab(t).signIn("bob").withTopicFeeds().wantCounts(map[string]int{"names": 1})
}

func TestTopicFeedPagesForwardFromItsFirstNewMatch(t *testing.T) {
	h, indexed := newIndexedHouse(t)
	alice, bob, lobby := h.tab(t).signIn("alice"), h.tab(t).signIn("bob"), h.rooms["Lobby"]
	bob.saveTopicFeed("bonds", "bond")
	var ids []uint64
	for i := range hitsPerPage + 5 {
		ids = append(ids, alice.says(lobby, fmt.Sprint("bond ", i)))
	}
	bob.ask("PUT", "/rooms/"+string(lobby)+"/read", body{"id": ids[1]}, nil, 204)
	page := func(parameters ...any) (found Found) {
		bob.ask("GET", "/messages?topic_feed=bonds&"+fmt.Sprint(parameters...), nil, &found, 200)
		return found
	}
	first := page("after=", page("seen=0").NewAfter)
	rest := page("after=", first.After)
	var got []uint64
	for _, hit := range slices.Backward(slices.Concat(rest.Hits, first.Hits)) {
		got = append(got, hit.Message.ID)
	}
	if !slices.Equal(got, ids[2:]) || first.Before != 0 || rest.After != 0 {
		t.Errorf("the pages have %v, want %v; before %d, after %d", got, ids[2:], first.Before, rest.After)
	}
	if next := page("seen=", rest.Hits[1].Offset); next.NewAfter != rest.Hits[0].Offset-1 {
		t.Errorf("after what the tab has shown, matches are new after %d", next.NewAfter)
	}
	if none := page("seen=", rest.Hits[0].Offset); none.NewAfter != none.AsOf {
		t.Errorf("without a new match, they are new after %d, want %d", none.NewAfter, none.AsOf)
	}
	indexed.behind.Store(true)
	if unknown := page("seen=0"); unknown.NewAfter != unknown.Seen {
		t.Errorf("while the index is behind, matches are new after %d, want %d", unknown.NewAfter, unknown.Seen)
	}
	for _, bad := range []string{"after=x", "seen=-1", "after=1&before=9"} {
		bob.ask("GET", "/messages?topic_feed=bonds&"+bad, nil, nil, 400)
	}
}

func TestSlowSearchStillGivesACount(t *testing.T) {
	h, indexed := newIndexedHouse(t)
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	bob.saveTopicFeed("bonds", "bond")
	alice.says(h.rooms["Lobby"], "bond")
	indexed.timeOver.Store(true)
	live := bob.withTopicFeeds()
	live.wantCounts(map[string]int{"bonds": 1})
	if !live.fresh["bonds"].More {
		t.Error("the tab takes the matches of a search that has stopped early for all")
	}
	bob.ask("POST", "/me/topic-feeds/bonds/seen", body{"up_to": h.State().Offset()}, nil, 204)
	live.until("no further matches", func() bool { return !live.fresh["bonds"].More })
}

func TestTopicFeedMatchesBeginningsOfWords(t *testing.T) {
	h, _ := newIndexedHouse(t)
	alice, bob, lobby := h.tab(t).signIn("alice"), h.tab(t).signIn("bob"), h.rooms["Lobby"]
	bob.saveTopicFeed("rates", "rate")
	live := bob.withTopicFeeds()
	alice.says(lobby, "corporate")
	if got := bob.allHits("topic_feed=rates"); len(got) > 0 {
		t.Errorf("the topic feed has %v", got)
	}
	const matches = hitsPerPage + 1
	for i := range matches {
		alice.says(lobby, fmt.Sprint("rates ", i))
	}
	live.wantCounts(map[string]int{"rates": matches})
	if got := bob.allHits("text=rate"); len(got) != matches {
		t.Errorf("the search has %d hits", len(got))
	}
}

func TestImportedMatchesAreShownButNotNew(t *testing.T) {
	h, _ := newIndexedHouse(t)
	alice, bob, hall := h.tab(t).signIn("alice"), h.tab(t).signIn("bob"), h.open(t, "Hall")[0]
	bob.saveTopicFeed("bonds", "bond")
	alice.says(h.rooms["Lobby"], "bond")
	load := &chat.ImportMessages{Room: hall}
	for i := range uint64(30) {
		old := chat.ImportedMessage{ID: i + 1, Author: accountOf("alice"), PostedAt: event.Time(i + 1), Text: "bond"}
		load.Messages = append(load.Messages, old)
	}
	h.Must(t, root, load)
	live := bob.withTopicFeeds("bonds")
	live.wantCounts(map[string]int{"bonds": 1})
	if got := len(live.open["bonds"]); got != 31 {
		t.Errorf("the topic feed has %d matches", got)
	}
}

func TestMatchesOfManyRoomsAreReadAndRecorded(t *testing.T) {
	h := newHouse(t)
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	var matches []view.SavedMessage
	for i := range 2 * roomsReadAtOnce {
		id := h.open(t, fmt.Sprint("Desk ", i))[0]
		matches = append(matches, view.SavedMessage{Room: id, Message: alice.says(id, fmt.Sprint("bond ", i))})
	}
	var found Found
	events := h.during(t, func() { bob.ask("POST", "/me/topic-matches", body{"matches": matches}, &found, 200) })
	reads := slices.DeleteFunc(events, func(e event.Event) bool { return e.Kind() != event.KindHistoryRead })
	if len(found.Hits) != len(matches) || len(reads) != len(matches) {
		t.Errorf("%d hits have %d records", len(found.Hits), len(reads))
	}
}

// poolWithOneRead records only the first read of messages.
type poolWithOneRead struct {
	*pool
	hasRead atomic.Bool
}

func (p *poolWithOneRead) Submit(request chat.Request, done func(chat.Outcome, error)) {
	if _, isRead := request.Command.(*chat.ReadMessages); isRead && p.hasRead.Swap(true) {
		done(chat.Outcome{}, chat.Refuse(chat.CodeInvalid, "not now"))
		return
	}
	p.pool.Submit(request, done)
}

func TestFailedRoomHidesNoRecordedMatches(t *testing.T) {
	h := newHouse(t)
	alice := h.tab(t).signIn("alice")
	var matches []view.SavedMessage
	for i := range roomsReadAtOnce + 1 {
		id := h.open(t, fmt.Sprint("Desk ", i))[0]
		matches = append(matches, view.SavedMessage{Room: id, Message: alice.says(id, "bond")})
	}
	h.restart(func(c *Config) { c.Pool = &poolWithOneRead{pool: h.pool} })
	bob := h.tab(t).signIn("bob")
	var got matchTexts
	events := h.during(t, func() { bob.ask("POST", "/me/topic-matches", body{"matches": matches}, &got, 200) })
	reads := slices.DeleteFunc(events, func(e event.Event) bool { return e.Kind() != event.KindHistoryRead })
	if len(got.Hits) != 1 || len(reads) != 1 || len(got.FailedRooms) != len(matches)-1 {
		t.Errorf("%d hits have %d records, and %v have failed", len(got.Hits), len(reads), got.FailedRooms)
	}
	bob.ask("POST", "/me/topic-matches", body{"matches": matches}, nil, 400)
}

func TestOpenTabLearnsOfTheFinishedUpgrade(t *testing.T) {
	pool := admintest.NewIn(t, "", event.PreviousFormat)
	bob := houseOf(t, pool).tab(t).signIn("bob")
	bob.withTopicFeeds()
	pool.RaiseFormat(t, event.NewestFormat)
	if me := bob.want("me").Me; len(me.TopicFeeds) != 2 {
		t.Errorf("the tab is told %+v", me)
	}
}

func TestTabOfThePreviousReleaseKeepsItsFeatures(t *testing.T) {
	var me map[string]any
	newHouse(t).tab(t).signIn("bob").ask("GET", "/me", nil, &me, 200)
	for _, field := range []string{"format_05", "format_06", "format_07"} {
		if me[field] != true {
			t.Errorf("%s is %v", field, me[field])
		}
	}
}

func TestTopicFeedKeepsItsRoomsAndPeople(t *testing.T) {
	h, _ := newIndexedHouse(t)
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	h.closedRoom(t, "Deal", accountOf("alice"), accountOf("bob"))
	change := &chat.ChangeRoom{ID: h.rooms["Deal"], Info: room(h, "Deal")}
	bob.saveTopicFeed("deal", "bond in:deal from:alice")
	alice.says(change.ID, "bond")
	alice.says(h.rooms["Lobby"], "bond")
	want := func(query string, hits, lostRooms int) {
		t.Helper()
		var me view.Me
		bob.ask("GET", "/me", nil, &me, 200)
		var got Found
		bob.ask("GET", "/messages?topic_feed=deal", nil, &got, 200)
		if len(got.Hits) != hits || got.LostRooms != lostRooms || me.TopicFeeds[2].Query != query {
			t.Errorf("%+v has %v", me.TopicFeeds[2], got)
		}
	}
	change.Info.Name = "Big deal"
	h.Must(t, root, change)
	h.changeAccount(t, "alice", func(c *chat.ChangeUser) { c.To = accountOf("ally") })
	h.addPerson(t, "alice", "Another Alice")
	want(`in:"Big deal" from:ally@contoso.test bond`, 1, 0)
	change.Access = []event.Access{{Principal: accountOf("bob")}}
	h.Must(t, root, change)
	want(fmt.Sprintf("in:%s from:ally@contoso.test bond", change.ID), 0, 1)
}

func TestTopicFeedsNotify(t *testing.T) {
	h, _ := newIndexedHouse(t)
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	lobby, hall := h.rooms["Lobby"], h.open(t, "Hall")[0]
	bob.saveTopicFeed("bonds", "bond")
	bob.withTopicFeeds()
	for i, c := range []struct {
		path   string
		change body
		room   event.RoomID
		want   string
	}{
		{"topic-feeds/bonds", body{}, lobby, "topic_feed"},
		{"topic-feeds/important", body{"notify": false}, lobby, ""},
		{"preferences", body{"words": []string{"bond"}}, lobby, "word"},
		{"topic-feeds/words", body{"notify": false}, lobby, ""},
		{"topic-feeds/important", body{"notify": true}, lobby, "topic_feed"},
		{"topic-feeds/bonds", body{}, hall, ""},
		{"topic-feeds/bonds", body{"notify": true}, hall, "topic_feed"},
		{"preferences", body{"do_not_disturb_until": time.Now().Add(time.Hour)}, hall, ""},
	} {
		bob.ask("PATCH", "/me/"+c.path, c.change, nil, 200)
		post := Post{Key: fmt.Sprint(i), Text: "bond", Alert: true}
		alice.ask("POST", "/rooms/"+string(c.room)+"/posts", post, nil, 200)
		if got := bob.notified(false); got != c.want {
			t.Errorf("%+v: told for %q", c, got)
		}
	}
}

func TestSearchByNameFindsMentions(t *testing.T) {
	h, _ := newIndexedHouse(t)
	h.addPerson(t, "u4711", "Sofía Rossi")
	alice := h.tab(t).signIn("alice")
	alice.says(h.rooms["Lobby"], "@Sofía Rossi the plan is: approve the invoice")
	alice.says(h.rooms["Lobby"], "another invoice")
	for _, text := range []string{"Rossi invoice", "sofia rossi", `"Sofia Rossi"`, "invoice NOT rossi", "is: approve"} {
		if got := alice.allHits("text=" + url.QueryEscape(text)); len(got) != 1 {
			t.Errorf("%s finds %v", text, got)
		}
	}
	alice.ask("GET", "/messages?text=", nil, nil, 400)
	h.changeAccount(t, "u4711", func(c *chat.ChangeUser) { c.To = accountOf("u4712") })
	if got := alice.allHits("text=rossi"); len(got) != 1 {
		t.Errorf("with a new address, the name finds %v", got)
	}
	h.changeAccount(t, "u4712", func(c *chat.ChangeUser) { c.Info.DisplayName = "Sofía Lee" })
	if old, now := alice.allHits("text=rossi"), alice.allHits("text=lee"); len(old) != 0 || len(now) != 1 {
		t.Errorf("the old name finds %v, and the new one %v", old, now)
	}
}

func TestTwoDevicesChangeSections(t *testing.T) {
	h := newHouse(t)
	laptop, phone, rooms := h.tab(t).signIn("bob"), h.tab(t).signIn("bob"), h.open(t, "A", "B")
	phone.listen()
	laptop.ask("PUT", "/me/sections/a", body{"name": "Rates", "add": rooms}, nil, 200)
	if got := phone.want("me").Me.Preferences.Sections; len(got) != 1 {
		t.Errorf("the phone is told of %v", got)
	}
	phone.ask("PUT", "/me/sections/b", body{"name": "Credit", "add": rooms[1:]}, nil, 200)
	laptop.ask("PATCH", "/me/sections/b", body{"before": "a"}, nil, 200)
	phone.ask("PATCH", "/me/preferences", body{"collapse": "a"}, nil, 200)
	laptop.ask("PATCH", "/me/preferences", body{"collapse": "b", "compact": true}, nil, 200)
	var me view.Me
	phone.ask("PATCH", "/me/preferences", body{"expand": "b"}, &me, 200)
	got, want := me.Preferences, fmt.Sprintf("[{b Credit %v} {a Rates %v}]", rooms[1:], rooms[:1])
	if fmt.Sprint(got.Sections) != want || !got.Compact || !slices.Equal(got.Collapsed, []string{"a"}) {
		t.Errorf("Bob has %+v", got)
	}
}

func TestLimitsOfTheSidebar(t *testing.T) {
	h := newHouse(t)
	bob := h.tab(t).signIn("bob")
	for i := range chatcmd.MaxTopicFeeds {
		bob.saveTopicFeed(fmt.Sprint(i), "bond")
	}
	for i := range chatcmd.MaxSections {
		bob.ask("PUT", fmt.Sprint("/me/sections/", i), body{"name": fmt.Sprint(i)}, nil, 200)
	}
	for _, list := range []string{"/me/topic-feeds/", "/me/sections/"} {
		bob.ask("PUT", list+"more", body{"name": "more"}, nil, 413)
		bob.ask("PUT", list+"A_B", body{"name": "more"}, nil, 400)
		for name, status := range map[string]int{"2": 409, " ": 400, "a\nb": 400, strings.Repeat("ü", 61): 413} {
			bob.ask("PATCH", list+"1", body{"name": name}, nil, status)
		}
		bob.ask("DELETE", list+"1", nil, nil, 200)
		bob.ask("PATCH", list+"1", body{"name": "back"}, nil, 404)
	}
	for query, status := range map[string]int{"": 400, "?!": 400, "(a OR b": 400, "in:Board": 404} {
		bob.ask("PATCH", "/me/topic-feeds/0", body{"query": query}, nil, status)
	}
	bob.ask("DELETE", "/me/topic-feeds/words", nil, nil, 400)
	bob.ask("POST", "/me/topic-feeds/0/seen", body{"up_to": 1 << 40}, nil, 400)
	bob.ask("PATCH", "/me/sections/0", body{"add": []event.RoomID{h.rooms["Board"]}}, nil, 404)
	bob.ask("PATCH", "/me/sections/0", body{"add": make([]string, chatcmd.MaxSectionRooms+1)}, nil, 413)
}
