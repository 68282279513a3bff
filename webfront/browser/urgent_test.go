package browser

import (
	"crypto/rand"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"parley/internal/front/presence"
	"parley/log/event"
	"parley/projections/chat"
	"parley/search"
)

// alerts posts a message with high importance, and returns its id.
func (b *tab) alerts(room event.RoomID, text string) uint64 {
	b.t.Helper()
	var out Committed
	b.ask("POST", "/rooms/"+string(room)+"/posts", Post{Key: rand.Text(), Text: text, Alert: true}, &out, 200)
	return out.ID
}

// wantNew waits until the stream has named these messages of a room as the new matches of a topic feed.
func (f *feedTab) wantNew(id string, room event.RoomID, want ...uint64) {
	f.t.Helper()
	f.until(fmt.Sprint("want in ", id, " ", want), func() bool {
		return f.hasCounted && slices.Equal(f.newIn(id, room), want)
	})
}

func TestMatchThatWasSeenInItsRoomIsNotNew(t *testing.T) {
	h, _ := newIndexedHouse(t)
	alice, bob, lobby := h.tab(t).signIn("alice"), h.tab(t).signIn("bob"), h.rooms["Lobby"]
	read := "/rooms/" + string(lobby) + "/read"
	bob.saveTopicFeed("bonds", "bond")
	for range 5 {
		alice.says(lobby, "bond")
	}
	live := bob.withTopicFeeds()
	live.wantNew("bonds", lobby, 1, 2, 3, 4, 5)
	bob.ask("PUT", read, Read{ID: 2, Skipped: []uint64{1}, Seen: []uint64{4}}, nil, 204)
	live.wantNew("bonds", lobby, 1, 3, 5)
	h.tab(t).signIn("bob").withTopicFeeds().wantNew("bonds", lobby, 1, 3, 5)
	bob.ask("PUT", "/rooms/"+string(lobby)+"/mark", body{"unread_from": 2}, nil, 200)
	live.wantNew("bonds", lobby, 1, 2, 3, 4, 5)
	if live.fresh["bonds"].Urgent || !live.fresh["important"].Urgent {
		t.Errorf("the wrong topic feeds are urgent: %+v", live.fresh)
	}
	bob.ask("PATCH", "/me/topic-feeds/bonds", body{"notify": true}, nil, 200)
	live.until("urgent matches", func() bool { return live.fresh["bonds"].Urgent })
}

func TestUnseenMatchBehindAPageOfSeenOnes(t *testing.T) {
	h, _ := newIndexedHouse(t)
	bob, lobby := h.tab(t).signIn("bob"), h.rooms["Lobby"]
	bob.saveTopicFeed("bonds", "bond")
	alice, last := h.tab(t).signIn("alice"), uint64(0)
	for range search.MaxMessages + 1 {
		h.Advance(time.Second) // the limit on posts allows it
		last = alice.says(lobby, "bond")
	}
	bob.ask("PUT", "/rooms/"+string(lobby)+"/read", Read{ID: last, Skipped: []uint64{1}}, nil, 204)
	bob.withTopicFeeds().wantNew("bonds", lobby, 1)
}

func TestBuiltInTopicFeedsKeepToOwnUnmutedRooms(t *testing.T) {
	h, _ := newIndexedHouse(t)
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	lobby, hall := h.rooms["Lobby"], h.open(t, "Hall")[0]
	bob.saveTopicFeed("all", "is:important")
	alice.alerts(hall, "a job has failed")
	live := bob.withTopicFeeds()
	alice.alerts(hall, "another job has failed")
	alice.alerts(lobby, "stop all orders")
	live.wantCounts(map[string]int{"all": 3, "important": 1})
	if listed := bob.allHits("topic_feed=important"); len(listed) != 1 {
		t.Errorf("the list has %v", listed)
	}
	bob.ask("PUT", "/rooms/"+string(lobby)+"/mark", body{"notify": "none"}, nil, 200)
	live.wantCounts(map[string]int{"all": 3})
	if listed := bob.allHits("topic_feed=important"); len(listed) != 0 {
		t.Errorf("without an unmuted room, the list has %v", listed)
	}
	bob.ask("PUT", "/rooms/"+string(lobby)+"/mark", body{"notify": ""}, nil, 200)
	live.wantCounts(map[string]int{"all": 3, "important": 1})

	h.Advance(time.Minute)
	h.setPassword(t, "nora", "secret nora", true)
	after := alice.alerts(lobby, "resume")
	h.tab(t).signIn("nora").withTopicFeeds().wantNew("important", lobby, after)
}

func TestFoldedMatchIsToldBeforeItsMessage(t *testing.T) {
	h, _ := newIndexedHouse(t)
	alice, bob, lobby := h.tab(t).signIn("alice"), h.tab(t).signIn("bob"), h.rooms["Lobby"]
	bob.saveTopicFeed("bonds", "bond")
	question := alice.says(lobby, "what do we sell?")
	live := bob.withTopicFeeds()
	bob.inLobby("enter")
	live.wantNew("bonds", lobby)
	reply := alice.replies(lobby, question, "the bond")
	for told := range live.events { // without a tick, so without a digest
		if live.apply(&told); told.Type == "message" {
			break
		}
	}
	if got := live.fresh["bonds"].Rooms[lobby]; len(got) != 1 || got[0][0] != reply || got[0][2] != 1 {
		t.Errorf("when it hears the reply, the tab knows of %v", got)
	}
}

func TestCatchUpKeepsUrgentMatchesAndIncludesTopicFeeds(t *testing.T) {
	h, indexed := newIndexedHouse(t)
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	lobby, hall := h.rooms["Lobby"], h.open(t, "Hall")[0]
	bob.saveTopicFeed("bonds", "bond")
	alice.says(lobby, "bond")
	stop := alice.alerts(lobby, "stop all orders")
	last := alice.says(lobby, "@bob lunch?")
	alice.says(hall, "bond")
	live := bob.withTopicFeeds()
	before := map[string]int{"bonds": 2, "important": 1}
	live.wantCounts(before)
	all := body{"rooms": map[event.RoomID]uint64{lobby: last}, "keep_urgent": true,
		"topic_feeds": body{"bonds": h.State().Offset(), "none": 1}}

	indexed.behind.Store(true)
	if events := h.during(t, func() { bob.ask("POST", "/catch-up", all, nil, 503) }); len(events) > 0 {
		t.Errorf("without the index, the request leads to %v", events)
	}
	indexed.behind.Store(false)

	var undo catchUpUndo
	bob.ask("POST", "/catch-up", all, &undo, 200)
	live.wantCounts(map[string]int{"important": 1})
	if mark := h.State().Mark(accountOf("bob"), lobby); !slices.Equal(mark.Skipped, []uint64{stop, last}) {
		t.Errorf("the mark is %+v", mark)
	}
	bob.ask("POST", "/catch-up/undo", undo, nil, 204)
	live.wantCounts(before)

	bob.ask("POST", "/catch-up", all, nil, 200)
	undo = bob.catchUp(map[event.RoomID]uint64{lobby: last}, false) // Mark urgent messages as read
	live.wantCounts(nil)
	bob.ask("POST", "/catch-up/undo", undo, nil, 204)
	live.wantNew("important", lobby, stop)
}

func TestReadMarkerKeepsUrgentMatchesThatTheTabDoesNotKnow(t *testing.T) {
	h, indexed := newIndexedHouse(t)
	alice, bob, lobby := h.tab(t).signIn("alice"), h.tab(t).signIn("bob"), h.rooms["Lobby"]
	path := "/rooms/" + string(lobby) + "/read"
	alertOften := func(times int) (last uint64) {
		for range times {
			h.Advance(time.Second) // the limit on posts allows it
			last = alice.alerts(lobby, "stop all orders")
		}
		return last
	}
	want := func(when string, read uint64, skipped ...uint64) {
		t.Helper()
		if mark := h.State().Mark(accountOf("bob"), lobby); mark.Read != read || !slices.Equal(mark.Skipped, skipped) {
			t.Errorf("%s, Bob has read %d except %d, want %d except %d", when, mark.Read, mark.Skipped, read, skipped)
		}
	}
	jump := Read{ID: alertOften(4), UnshownFrom: 2, Seen: []uint64{3}}
	indexed.behind.Store(true)
	bob.ask("PUT", path, jump, nil, 503)
	want("without the index", 0)
	indexed.behind.Store(false)
	bob.ask("PUT", path, jump, nil, 204)
	want("after a jump", 4, 2, 4)

	last := alertOften(chat.MaxSkipped + 1)
	bob.ask("PUT", path, Read{ID: last, UnshownFrom: 6, Skipped: []uint64{2, 4}}, nil, 204)
	want("after a jump over more than a mark can skip", 5, 2, 4)
	bob.ask("POST", "/catch-up", body{"rooms": body{string(lobby): last}, "keep_urgent": true}, nil, 200)
	want("after Mark all as read", 5, 2, 4)
}

func TestLaterMessageHidesNoUrgentNotification(t *testing.T) {
	h := newHouse(t)
	alice, bob, lobby := h.tab(t).signIn("alice"), h.tab(t).signIn("bob"), h.rooms["Lobby"]
	mark := "/rooms/" + string(lobby) + "/mark"
	bob.listen()
	burst := func() string {
		alice.says(lobby, "hello")
		alice.alerts(lobby, "stop all orders")
		alice.alerts(lobby, "and the quotes")
		alice.says(lobby, "thanks")
		h.settle()
		return bob.notified(false)
	}
	for _, c := range []struct{ level, want string }{
		{"", "topic_feed topic_feed"}, {"all", "topic_feed topic_feed all"}, {"none", ""},
	} {
		bob.ask("PUT", mark, body{"notify": c.level}, nil, 200)
		if got := burst(); got != c.want {
			t.Errorf("at level %q, Bob is told for %q, want %q", c.level, got, c.want)
		}
	}
	bob.ask("PUT", mark, body{"notify": ""}, nil, 200)
	bob.ask("PATCH", "/me/preferences", body{"do_not_disturb_until": time.Now().Add(time.Hour)}, nil, 200)
	if got := burst(); got != "" {
		t.Errorf("Bob is disturbed for %q", got)
	}
}

// A follower hears of a reply at once, but of the room's other messages only with the next digest.
func TestReplyHidesNoUrgentNotification(t *testing.T) {
	h := newHouse(t)
	alice, bob, lobby := h.tab(t).signIn("alice"), h.tab(t).signIn("bob"), h.rooms["Lobby"]
	question := bob.says(lobby, "what do we sell?")
	bob.ask("PATCH", "/me/preferences", body{"words": []string{"bond"}}, nil, 200)
	bob.inLobby("leave")
	bob.listen()
	alice.alerts(lobby, "stop all orders")
	alice.replies(lobby, question, "nothing")
	if got := bob.notified(false); got != "reply topic_feed" {
		t.Errorf("after an important message and a reply, Bob is told for %q", got)
	}
	alice.replies(lobby, question, "the bond")
	if got := bob.notified(false); got != "word" {
		t.Errorf("after a reply with one of his words, Bob is told for %q", got)
	}
}

func TestImportantMessagesNotifyByDefault(t *testing.T) {
	h := newHouse(t)
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	bob.listen()
	want := func(when, reason string) {
		t.Helper()
		alice.alerts(h.rooms["Lobby"], when)
		if got := bob.notified(false); got != reason {
			t.Errorf("%s: told for %q, want %q", when, got, reason)
		}
	}
	want("by default", "topic_feed")
	bob.ask("PATCH", "/me/topic-feeds/important", body{"notify": false}, nil, 200)
	want("turned off", "")
	bob.ask("PATCH", "/me/topic-feeds/important", body{"notify": true}, nil, 200)
	want("turned on again", "topic_feed")
}

func (h *house) onlyDevice() *device {
	h.front.mu.Lock()
	defer h.front.mu.Unlock()
	return slices.Collect(maps.Values(h.front.devices))[0]
}

func TestOpenStreamMeansConnected(t *testing.T) {
	h := newHouse(t)
	bob, now := h.tab(t).signIn("bob"), time.Now()
	want := func(when string, status presence.Status) {
		t.Helper()
		for range 2 { // sessions end at one tick, and the stream at the next
			now = now.Add(time.Minute)
			h.front.tick(now)
			h.settle()
		}
		if got := presence.StatusOf(h.State(), accountOf("bob"), now); got != status {
			t.Errorf("%s, Bob is %s, want %s", when, got, status)
		}
	}
	want("without a stream", presence.Offline)
	bob.listen()
	bob.inLobby("enter")
	device := h.onlyDevice()
	if events := h.during(t, func() { want("in a room", presence.Connected) }); len(events) > 0 {
		t.Errorf("a stream in a room leads to %v", events)
	}
	bob.inLobby("leave")
	if events := h.during(t, func() { want("in no room", presence.Connected) }); len(events) != 1 {
		t.Errorf("a stream in no room leads to %v", events)
	}
	bob.ask("PUT", "/me/presence", body{"away": true}, nil, 204)
	want("while idle", presence.Away)
	bob.ask("PUT", "/me/presence", body{"away": false}, nil, 204)
	bob.inLobby("enter")
	bob.hangUp()
	for h.front.listens(device) {
		time.Sleep(time.Millisecond)
	}
	want("after the stream", presence.Offline)

	bob.listen()
	want("with a new stream", presence.Connected)
	h.Must(t, chat.Origin{By: "node:n1", Node: "n1"}.AsPool(), &chat.StartNode{Version: "test"})
	if got := presence.StatusOf(h.State(), accountOf("bob"), now); got != presence.Offline {
		t.Errorf("after a crash of his node, Bob is %s", got)
	}
}
