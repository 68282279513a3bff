package admin_test

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
	"parley/webfront/internal/desk"
)

// desks adds direct conversations, dave, and the group Desk, which has alice in the nested group Juniors.
func (f *fixture) desks() {
	f.t.Helper()
	want[objects.User](f, 201, "POST", "/users", `{"user":"dave","password":"correct horse"}`)
	want[objects.Category](f, 200, "PATCH", "/categories/General", `{"direct_conversations":true}`)
	want[any](f, 201, "POST", "/groups", `{"name":"Juniors","members":{"set":["alice"]}}`)
	want[any](f, 201, "POST", "/groups", `{"name":"Desk","members":{"set":["group:Juniors"]}}`)
}

// write posts a message, and lets a second pass.
func (f *fixture) write(room event.RoomID, user, text string) {
	f.t.Helper()
	f.pool.Advance(time.Second)
	f.pool.Must(f.t, userOrigin(user), &chat.Join{Rooms: []event.RoomID{room}})
	f.pool.Must(f.t, userOrigin(user), &chat.Post{Room: room, Text: text})
	f.pool.Advance(time.Second)
}

// direct opens a direct conversation in which only the first user writes.
func (f *fixture) direct(from, to, text string) event.RoomID {
	f.t.Helper()
	f.pool.Advance(time.Second)
	room := f.pool.Must(f.t, userOrigin(from), &chat.OpenDirect{With: []event.Principal{userOrigin(to).By}}).Result.Room
	f.write(room, from, text)
	return room
}

func (f *fixture) openRoom(name string) event.RoomID {
	f.t.Helper()
	return want[objects.Room](f, 201, "POST", "/rooms",
		fmt.Sprintf(`{"name":%q,"category":"General","privacy":"open"}`, name)).ID
}

// expectHeld checks whether a legal hold refuses to remove what a user wrote in a room.
func (f *fixture) expectHeld(held bool, room event.RoomID, user string) {
	f.t.Helper()
	if f.pool.State().HoldNotice() != "" { // every removal is refused
		if covered := f.isCovered(room, user); covered != held {
			f.t.Errorf("messages of %s during an upgrade: want covered = %t", user, held)
		}
		return
	}
	w := f.do("POST", "/rooms/"+string(room)+"/messages/remove?what_if=true", `{"user_uri":["`+user+`"],"remove":true}`)
	if refused := strings.Contains(w.Body.String(), `"H1"`); refused != held || !refused && w.Code != 200 {
		f.t.Errorf("messages of %s: want held = %t, got %d %s", user, held, w.Code, w.Body)
	}
}

// isCovered reports whether a hold covers a message of a user, apart from the upgrade.
func (f *fixture) isCovered(room event.RoomID, user string) bool {
	keeps := f.pool.State().LastingKeeps(room)
	for offset := event.Offset(1); offset <= f.head(); offset++ {
		e := f.at(offset)
		m, isMessage := event.MessageOf(&e)
		covers := func(k event.Keep) bool { return k.Covers(offset, m.By, m.At) }
		if isMessage && e.Room == room && m.By == userOrigin(user).By && slices.ContainsFunc(keeps, covers) {
			return true
		}
	}
	return false
}

// raiseToNewestFormat also ends the search for stored forwards, during which each hold keeps all older messages.
func (f *fixture) raiseToNewestFormat() {
	f.t.Helper()
	f.pool.RaiseFormat(f.t, event.NewestFormat)
	f.pool.Must(f.t, importOrigin, &chatcmd.RecordForwards{Seen: f.head(), Scanned: f.head()})
}

func (f *fixture) remake(user string) {
	f.t.Helper()
	f.pool.Advance(time.Second)
	f.removeAsPool("/users", user)
	f.pool.Advance(time.Second)
	want[any](f, 201, "POST", "/users", `{"user":"`+user+`","password":"correct horse"}`)
}

func (f *fixture) warnings(method, path, body string) string {
	f.t.Helper()
	w := f.do(method, path, body)
	if w.Code != 200 {
		f.t.Fatalf("%s: %d %s", path, w.Code, w.Body)
	}
	return strings.Join(w.Header().Values(adminapi.WarningHeader), "\n")
}

func TestHoldOnGroupKeepsWhoeverWasAMember(t *testing.T) {
	f := newFixture(t)
	f.town()
	f.desks()
	hall := f.openRoom("Hall")
	for _, user := range []string{"alice", "bob", "carol"} {
		f.write(hall, user, "hello")
	}
	want[any](f, 201, "POST", "/groups", `{"name":"Nobody"}`)
	want[objects.Hold](f, 200, "PUT", "/holds/empty", `{"user_uri":["group:Nobody"]}`)
	f.expectHeld(false, hall, "alice")

	set := want[objects.Hold](f, 200, "PUT", "/holds/H", `{"user_uri":["group:Desk"],"with_rooms":false}`)
	f.expectHeld(true, hall, "alice")
	f.expectHeld(false, hall, "bob")

	want[any](f, 200, "PATCH", "/groups/Juniors", `{"members":{"set":["bob"]}}`)
	f.removeAsPool("/groups", "Desk")
	hold := want[objects.Hold](f, 200, "PUT", "/holds/H", fmt.Sprintf(`{"reason":"r","user_uri":[%q]}`, set.UserURI[0]))
	f.same("members", fmt.Sprint(hold.Members), "[sip:alice@contoso.test sip:bob@contoso.test]")
	if len(hold.Notes) != 1 || !strings.Contains(hold.Notes[0], "was removed") {
		t.Errorf("no note of the removed group: %q", hold.Notes)
	}
	f.expectHeld(true, hall, "alice")
	f.expectHeld(true, hall, "bob")
	f.expectHeld(false, hall, "carol")
	name := func(h objects.Hold) string { return h.Hold }
	f.same("holds of alice", joined(want[[]objects.Hold](f, 200, "GET", "/holds?user=alice", ""), name), "H")
	f.same("holds of carol", joined(want[[]objects.Hold](f, 200, "GET", "/holds?user=carol", ""), name), "")

	want[objects.Hold](f, 200, "PUT", "/holds/H", `{"user_uri":["carol"]}`)
	f.expectHeld(false, hall, "alice")
	want[objects.Hold](f, 200, "PUT", "/holds/H", fmt.Sprintf(`{"user_uri":[%q]}`, set.UserURI[0]))
	f.expectHeld(true, hall, "alice")
	f.refused(404, chat.CodeNotFound, "PUT", "/holds/H", `{"user_uri":["group:ffffffff-0000-4000-8000-000000000000"]}`)
}

// Somebody who joins a held group after a removal was checked stops the removal.
func TestJoiningAHeldGroupStopsARemoval(t *testing.T) {
	f := newFixture(t)
	f.town()
	f.desks()
	f.write(f.openRoom("Hall"), "bob", "hello")
	want[objects.Hold](f, 200, "PUT", "/holds/H", `{"user_uri":["group:Desk"]}`)
	s := f.pool.State()
	hall, _ := s.RoomByName("Hall")
	removal := &chat.RemoveRoom{ID: hall.ID}
	if err := (&objects.Env{History: f.pool.History}).Look(t.Context(), s, removal, f.pool.Now()); err != nil {
		t.Fatal(err)
	}
	want[any](f, 200, "PATCH", "/groups/Juniors", `{"members":{"add":["bob"]}}`)
	_, err := f.pool.Submit(t.Context(), chat.Request{Origin: chat.Origin{By: "admin:boss"}.AsPool(), Command: removal})
	if err == nil || chat.AsRefusal(err).Rule != chat.RuleHold {
		t.Errorf("got %v, want a refusal for the hold", err)
	}
}

func TestHoldWithConversations(t *testing.T) {
	f := newFixture(t)
	f.town()
	f.desks()
	hall := f.openRoom("Hall")
	f.write(hall, "bob", "in public")
	toAlice, toCarol := f.direct("bob", "alice", "the price"), f.direct("bob", "carol", "lunch")
	want[objects.Hold](f, 200, "PUT", "/holds/H", `{"user_uri":["group:Desk"],"with_rooms":false}`)
	f.expectHeld(false, toAlice, "bob")

	want[objects.Hold](f, 200, "PUT", "/holds/H", `{"with_conversations":true}`)
	later := f.direct("dave", "alice", "after the hold")
	f.remake("alice")
	f.expectHeld(true, toAlice, "bob")
	f.expectHeld(true, later, "dave")
	f.expectHeld(false, toCarol, "bob")
	f.expectHeld(false, hall, "bob")
	path := "/rooms/" + string(toAlice)
	f.refused(409, chat.CodeConflict, "POST", path+"/clear", fmt.Sprintf(`{"end_date":%q}`, f.pool.Now()))
	f.refused(409, chat.CodeConflict, "DELETE", path, "")

	want[objects.Category](f, 200, "PATCH", "/categories/General", `{"retention_days":1}`)
	f.pool.Advance(72 * time.Hour)
	if p := want[objects.Purged](f, 200, "POST", "/categories/General/purge", `{}`); p.Held != 2 || p.Messages != 2 {
		t.Errorf("%+v", p)
	}
	if hold := want[objects.Hold](f, 200, "GET", "/holds/H", ""); len(hold.Notes) != 1 ||
		!strings.Contains(hold.Notes[0], "alice@contoso.test was a custodian's address") {
		t.Errorf("no note of the new owner: %q", hold.Notes)
	}
	f.refused(400, chat.CodeInvalid, "PUT", "/holds/nobody", `{"with_conversations":true}`)
}

// The state has no parties of conversations from before format 0.4, and the log has those who left before it.
func TestHoldWithConversationsFromBeforeTheUpgrade(t *testing.T) {
	f := fixtureOf(t, admintest.NewIn(t, "", event.Format03))
	f.town()
	f.desks()
	toAlice, toCarol := f.direct("bob", "alice", "one"), f.direct("bob", "carol", "two")
	want[any](f, 200, "DELETE", "/users/carol", "")
	f.pool.Advance(time.Second)
	f.raiseToNewestFormat()
	want[objects.Hold](f, 200, "PUT", "/holds/H", `{"user_uri":["carol"],"with_conversations":true}`)
	f.expectHeld(true, toCarol, "bob")
	f.expectHeld(false, toAlice, "bob")
	want[any](f, 201, "POST", "/groups", `{"name":"Later"}`)
	want[objects.Hold](f, 200, "PUT", "/holds/L", `{"user_uri":["group:Later"],"with_conversations":true}`)
	want[any](f, 200, "PATCH", "/groups/Later", `{"members":{"add":["alice"]}}`)
	f.expectHeld(true, toAlice, "bob")
}

func TestHoldKeepsUploadThatWasNeverPosted(t *testing.T) {
	f := newFixture(t)
	f.town()
	hall := f.openRoom("Hall")
	want[objects.Hold](f, 200, "PUT", "/holds/H", `{"user_uri":["alice"]}`)
	for uploader, held := range map[string]bool{"alice": true, "bob": false} {
		removal := &chat.RemoveFiles{Room: hall,
			Files:    []event.FileRef{{File: event.FileID(f.pool.NewID()), Offset: 1}},
			Unposted: []event.Time{f.pool.Now()}, Uploaders: []event.Principal{userOrigin(uploader).By}}
		_, err := f.pool.Submit(t.Context(),
			chat.Request{Origin: chat.Origin{By: "node:n1"}.AsPool(), Command: removal})
		if (err != nil) != held || held && chat.AsRefusal(err).Rule != chat.RuleHold {
			t.Errorf("upload of %s: %v", uploader, err)
		}
	}
}

func hitText(h desk.SearchHit) string { return h.Text }

// pages returns all hits of a search, oldest first, from pages of two. It checks the total of each page.
func (f *fixture) pages(query string) string {
	f.t.Helper()
	var all []desk.SearchHit
	var totals []string
	for after := ""; ; after = fmt.Sprint("&after=", all[len(all)-1].Offset) {
		path := "/messages/page?oldest_first=true&result_size=2&" + query + after
		page := want[[]desk.SearchHit](f, 200, "GET", path, "")
		all, totals = append(all, page...), append(totals, f.do("GET", path, "").Header().Get("Parley-Total"))
		if len(page) < 2 {
			break
		}
	}
	for i, total := range totals {
		f.same(query+", total", total, fmt.Sprint(len(all)-2*i))
	}
	return joined(all, hitText)
}

func TestSearchWithGroupsAndConversations(t *testing.T) {
	f, catchUp := indexed(t)
	f.desks()
	hall := f.openRoom("Hall")
	f.write(f.direct("bob", "alice", "deal asked"), "alice", "deal answered")
	f.write(hall, "alice", "deal in public")
	f.write(hall, "bob", "deal of bob")
	f.direct("bob", "carol", "deal of others")
	catchUp()
	f.direct("dave", "alice", "deal later")
	all := "deal asked; deal answered; deal in public; deal later"
	f.same("group", f.pages("user_uri=group:Desk&with_rooms=false"), "deal answered; deal in public")
	f.same("conversations", f.pages("user_uri=group:Desk&with_conversations=true"), all)
	f.same("in one room", f.pages("user_uri=alice&with_conversations=true&room=Hall"), "deal in public")
	got := streamed[adminapi.FoundMessage](f, "/messages?filter=deal&user_uri=alice&with_conversations=true")
	if len(got) != 4 {
		t.Errorf("message search: %+v", got)
	}
	if scope := f.last().Event.(*event.AdminRead).Scope(); len(scope.Conversations) != 2 {
		t.Errorf("the record lacks the conversations: %+v", scope)
	}

	parked := userOrigin("alice").By.Park(f.pool.State().People().ID(userOrigin("alice").By)).Address()
	f.remake("alice")
	f.same("new owner", f.pages("user_uri=alice&with_conversations=true"), "")
	f.same("earlier owner", f.pages("with_conversations=true&user_uri="+url.QueryEscape(parked)), all)
	for _, path := range []string{"/messages/page?user_uri=alice", "/messages?filter=deal&user_uri=alice",
		"/rooms/Hall/messages?user_uri=alice", "/holds?user=alice"} {
		if got := f.warnings("GET", path, ""); !strings.Contains(got, parked) {
			t.Errorf("%s does not say how to include the earlier owner: %q", path, got)
		}
	}
	if got := f.warnings("PUT", "/holds/H", `{"user_uri":["alice"]}`); !strings.Contains(got, parked) {
		t.Errorf("the hold does not name the earlier owner: %q", got)
	}
	both := "/messages/page?with_rooms=true&user_uri=alice&user_uri=" + url.QueryEscape(parked)
	f.same("both owners", f.warnings("GET", both, ""), "")
	sinceItIsEmpty := "/messages/page?user_uri=group:Desk&start_date=" + f.pool.Now().String()
	f.refused(400, chat.CodeInvalid, "GET", sinceItIsEmpty, "")
	f.refused(404, chat.CodeNotFound, "GET", "/messages/page?user_uri=group:Dusk", "")
	f.refused(400, chat.CodeInvalid, "GET", "/messages/page?with_conversations=true", "")
}

func TestSearchForTheCustodiansOfAHold(t *testing.T) {
	f, _ := indexed(t)
	f.desks()
	hall := f.openRoom("Hall")
	for _, user := range []string{"alice", "bob", "carol", "dave"} {
		f.write(hall, user, "by "+user)
	}
	want[any](f, 201, "POST", "/groups", `{"name":"Nobody"}`)
	want[any](f, 200, "PUT", "/holds/empty", `{"user_uri":["group:Nobody"]}`)
	want[any](f, 200, "PUT", "/holds/all", `{}`)
	hold := want[objects.Hold](f, 200, "PUT", "/holds/Oak", `{"user_uri":["group:Desk","carol"]}`)
	want[any](f, 200, "PATCH", "/groups/Juniors", `{"members":{"set":["bob"]}}`)
	f.remake("alice")
	f.write(hall, "alice", "by the next alice")

	written := func(people string) string { return f.pages("with_rooms=false&" + people) }
	f.same("the hold", written("user_uri=hold:oak"), "by alice; by bob; by carol")
	f.same("its group", written("user_uri=hold:Oak/"+string(hold.Groups[0].Group)), "by alice; by bob")
	f.same("with others", written("user_uri=hold:empty&user_uri=dave"), "by dave")
	want[any](f, 200, "DELETE", "/holds/Oak", "")
	f.same("released", written("user_uri=hold:Oak"), "by alice; by bob; by carol")
	for _, path := range []string{"/messages/page?user_uri=", "/rooms/Hall/messages?user_uri="} {
		f.refused(400, chat.CodeInvalid, "GET", path+"hold:empty", "")
		f.refused(400, chat.CodeInvalid, "GET", path+"hold:all", "")
		f.refused(404, chat.CodeNotFound, "GET", path+"hold:Elm", "")
		f.refused(404, chat.CodeNotFound, "GET", path+"hold:Oak/group:Nobody", "")
	}
}

func TestSearchFindsTextsOfRooms(t *testing.T) {
	f, catchUp := indexed(t)
	hall := f.openRoom("Zebra hall")
	change := func(body string) { want[objects.Room](f, 200, "PATCH", "/rooms/"+string(hall), body) }
	f.write(hall, "bob", "zebra one")
	change(`{"topic":"buy zebra"}`)
	change(`{"members":{"add":["carol"]}}`)
	change(`{"topic":"","name":"Hall"}`)
	f.write(hall, "bob", "zebra two")
	change(`{"description":"a zebra"}`)
	catchUp()
	all := "[room name] Zebra hall; zebra one; [room topic] buy zebra; zebra two; [room description] a zebra"
	f.same("find", f.pages("filter=zebra"), all)
	f.same("as the manual of 0.7 asks", f.pages("filter=zebra&all_texts=true"), all)
	f.same("by author", f.pages("filter=zebra&user_uri=bob&with_rooms=false"), "zebra one; zebra two")
	f.same("find only messages", f.pages("filter=zebra&all_texts=false"), "zebra one; zebra two")
	search := func(query string) string {
		found := streamed[adminapi.FoundMessage](f, "/messages?filter=zebra"+query)
		return joined(found, func(m adminapi.FoundMessage) string { return m.Text })
	}
	f.same("search", search(""), all)
	f.same("search only messages", search("&all_texts=false"), "zebra one; zebra two")

	conversation := func(query string) []desk.Said {
		return want[[]desk.Said](f, 200, "GET", "/rooms/Hall/conversation?"+query, "")
	}
	said := func(m desk.Said) string { return m.Text }
	second := "[room topic] buy zebra; [room name] Hall [room topic cleared]; zebra two; [room description] a zebra"
	f.same("conversation", joined(conversation(""), said), "zebra one; "+second)
	f.same("first page", joined(conversation("before=2"), said), "zebra one")
	f.same("second page", joined(conversation("after=1"), said), second)
	f.same("only messages", joined(conversation("all_texts=false"), said), "zebra one; zebra two")
}
