package admin_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin"
	"parley/webfront/internal/desk"
)

// receivingAlice returns a pool in which Alice has sent one deal and received three, and a room that she has left. The
// search index lacks the last deal.
func receivingAlice(t *testing.T) (*fixture, event.RoomID) {
	f, catchUp := indexed(t)
	f.desks()
	team := want[objects.Room](f, 201, "POST", "/rooms",
		`{"name":"Team","category":"General","privacy":"secret","members":{"set":["bob"]}}`).ID
	f.write(team, "bob", "deal before her time")
	want[any](f, 200, "PATCH", "/rooms/Team", `{"members":{"add":["group:Desk"]}}`)
	f.write(team, "bob", "deal asked")
	f.write(team, "alice", "deal answered")
	f.write(team, "bob", "lunch")
	f.write(team, "bob", "deal done")
	want[any](f, 200, "PATCH", "/rooms/Team", `{"members":{"remove":["group:Desk"]}}`)
	f.write(team, "bob", "deal after she left")
	f.write(f.openRoom("Hall"), "bob", "deal of bob")
	catchUp()
	f.direct("dave", "alice", "deal later")
	return f, team
}

// lastScope returns the scope of the last recorded read.
func (f *fixture) lastScope() event.Disclosure {
	f.t.Helper()
	events, err := f.pool.Log.Read(f.head()-1, 2) // the list of the messages that were shown may follow the record
	if err != nil {
		f.t.Fatal(err)
	}
	read, isRead := events[1].Event.(*event.AdminRead)
	if !isRead {
		read = events[0].Event.(*event.AdminRead)
	}
	return read.Scope()
}

func foundText(m adminapi.FoundMessage) string { return m.Text }

func TestSearchWithRooms(t *testing.T) {
	f, team := receivingAlice(t)
	const all = "deal asked; deal answered; deal done; deal later"
	f.same("pages", f.pages("filter=deal&user_uri=alice"), all)
	f.same("only what she wrote", f.pages("filter=deal&user_uri=alice&with_rooms=false"), "deal answered")
	f.same("one room", f.pages("user_uri=alice&with_rooms=true&room=Team"),
		"deal asked; deal answered; lunch; deal done")
	for _, options := range []string{"", "&case_sensitive=true"} {
		lines := streamed[adminapi.FoundMessage](f, "/messages?filter=deal&user_uri=alice"+options)
		slices.SortFunc(lines, func(x, y adminapi.FoundMessage) int { return int(x.Offset) - int(y.Offset) })
		f.same("lines"+options, joined(lines, foundText), all)
		if scope := f.lastScope(); !slices.Contains(scope.Conversations, team) {
			t.Errorf("the record lacks the room: %+v", scope)
		}
	}
	if got := streamed[adminapi.Message](f, "/rooms/Team/messages?user_uri=alice&with_rooms=true"); len(got) != 4 {
		t.Errorf("message get: %+v", got)
	}
	f.refused(400, chat.CodeInvalid, "GET", "/messages/page?with_rooms=true", "")
}

// A search with rooms selects what an export with rooms does, which has no topics that others have set.
func TestSearchWithRoomsLeavesOutTopics(t *testing.T) {
	f, _ := receivingAlice(t)
	want[any](f, 200, "PATCH", "/rooms/Team", `{"members":{"add":["alice"]}}`)
	want[any](f, 200, "PATCH", "/rooms/Team", `{"topic":"zebra"}`)
	for people, hits := range map[string]int{"": 1, "&user_uri=alice&with_rooms=true": 0} {
		query := "filter=zebra&all_texts=true" + people
		page := want[[]desk.SearchHit](f, 200, "GET", "/messages/page?"+query, "")
		if lines := streamed[adminapi.FoundMessage](f, "/messages?"+query); len(page) != hits || len(lines) != hits {
			t.Errorf("%s: %d hits and %d lines, want %d", query, len(page), len(lines), hits)
		}
	}
}

func TestActivityCountsDirectConversationsApartFromRooms(t *testing.T) {
	f, _ := receivingAlice(t)
	for query, counts := range map[string]string{
		"with_rooms=true":           "1 direct conversation and 1 room",
		"with_rooms=true&room=Team": "1 room",
		"with_conversations=true":   "1 direct conversation",
	} {
		want[[]desk.SearchHit](f, 200, "GET", "/messages/page?filter=answered&user_uri=alice&"+query, "")
		f.pool.Indexed(t)
		newest := want[[]desk.Deed](f, 200, "GET", "/activity?about=looks", "")[0]
		if !strings.HasSuffix(newest.What, "about alice, including any messages of others in "+counts) {
			t.Errorf("%s: %q, want %s", query, newest.What, counts)
		}
	}
}

// In a large pool only a search with rooms replays the log, and only if there may be something new.
func TestSearchWithRoomsInALargePool(t *testing.T) {
	f, _ := receivingAlice(t)
	admin.SetQuickEvents(f.api, 3)
	const path = "/messages/page?filter=deal&user_uri=alice&oldest_first=true&result_size=2"
	first := want[[]desk.SearchHit](f, 200, "GET", path+"&with_rooms=true", "")
	for range 2 { // all places for replays
		done, err := admin.Rebuild(f.api)
		if err != nil {
			t.Fatal(err)
		}
		defer done()
	}
	next := want[[]desk.SearchHit](f, 200, "GET", fmt.Sprint(path, "&with_rooms=true&after=", first[1].Offset), "")
	f.same("both pages", joined(append(first, next...), hitText), "deal asked; deal answered; deal done; deal later")
}

func TestSearchWithRoomsFindsWhatHasJustArrived(t *testing.T) {
	f, _ := receivingAlice(t)
	hall, _ := f.pool.State().RoomByName("Hall")
	const query = "filter=bob&user_uri=alice&with_rooms=true"
	f.same("before", f.pages(query), "")
	f.pool.Must(t, userOrigin("alice"), &chat.Join{Rooms: []event.RoomID{hall.ID}})
	f.pool.Must(t, userOrigin("alice"), &chat.ReadHistory{Room: hall.ID, Last: 1})
	f.same("after she has read it", f.pages(query), "deal of bob")
	f.write(hall.ID, "bob", "bob again")
	f.same("while she is there", f.pages(query), "deal of bob; bob again")
}

// Another node has answered the first page, and this one still has its answer to an older search.
func TestFurtherPageOfASearchWithRoomsOnAnotherNode(t *testing.T) {
	f, team := receivingAlice(t)
	const query = "filter=news&user_uri=alice&with_rooms=true"
	f.same("the older search", f.pages(query), "")
	want[any](f, 200, "PATCH", "/rooms/Team", `{"members":{"add":["alice"]}}`)
	f.write(team, "bob", "news one")
	f.write(team, "bob", "news two")
	room, _ := f.pool.State().Room(team)
	newest := streamed[adminapi.Message](f, fmt.Sprint("/rooms/Team/messages?id=", room.LastMessage))[0]
	next := want[[]desk.SearchHit](f, 200, "GET", fmt.Sprint("/messages/page?", query, "&after=", newest.Offset), "")
	f.same("the second page", joined(next, hitText), "news one")
}

// The answer to the older search includes the last hit of the first page, but not what follows it.
func TestFurtherPageOfASearchWithRoomsHasWhatArrivedSinceAnOlderSearch(t *testing.T) {
	f, team := receivingAlice(t)
	const path = "/messages/page?filter=deal&user_uri=alice&with_rooms=true&oldest_first=true"
	older := want[[]desk.SearchHit](f, 200, "GET", path, "")
	want[any](f, 200, "PATCH", "/rooms/Team", `{"members":{"add":["alice"]}}`)
	f.write(team, "bob", "deal since")
	next := want[[]desk.SearchHit](f, 200, "GET", fmt.Sprint(path, "&after=", older[len(older)-1].Offset), "")
	f.same("the second page", joined(next, hitText), "deal since")
}
