package browser

import (
	"fmt"
	"slices"
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/internal/testutil/auditlog"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/mentions"
)

func (b *tab) catchUp(upTo map[event.RoomID]uint64, keepUrgent bool) (undo catchUpUndo) {
	b.t.Helper()
	b.ask("POST", "/catch-up", body{"rooms": upTo, "keep_urgent": keepUrgent}, &undo, 200)
	return undo
}

// wantWaiting checks what a new tab is told of a room.
func (b *tab) wantWaiting(id event.RoomID, want string) {
	b.t.Helper()
	room, unseen := b.listed(id)
	if got := fmt.Sprint("read ", room.Read, " seen ", room.Seen, " mentions ", unseen); got != want {
		b.t.Errorf("%s, want %s", got, want)
	}
}

func TestCatchUpKeepsMentionsAndCanBeUndone(t *testing.T) {
	t.Parallel()
	h := newHouse(t)
	lobby := h.rooms["Lobby"]
	read := "/rooms/" + string(lobby) + "/read"
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	question := alice.says(lobby, "1")
	for _, text := range []string{"2 @alice", "3", "4 @alice", "5 @here"} {
		bob.says(lobby, text)
	}
	for _, text := range []string{"6", "7 @alice", "8, after the click"} {
		bob.replies(lobby, question, text)
	}
	alice.ask("PUT", read, Read{ID: 2, Skipped: []uint64{2}, Seen: []uint64{4}}, nil, 204)
	alice.ask("PUT", threadPath(lobby, question), body{"read": 6}, nil, 200)
	upTo := map[event.RoomID]uint64{lobby: 7, h.rooms["Board"]: 1, "none": 1}

	for keepUrgent, left := range map[bool]string{true: "[2 5 7]", false: "[]"} {
		undo := alice.catchUp(upTo, keepUrgent)
		alice.wantWaiting(lobby, "read 7 seen [] mentions "+left)
		h.wantUnreadReplies(t, "alice", 1)
		if again := alice.catchUp(upTo, keepUrgent); len(again.Rooms)+len(again.Threads) > 0 {
			t.Errorf("a second request has marked %+v", again)
		}
		alice.ask("POST", "/catch-up/undo", undo, nil, 204)
		alice.wantWaiting(lobby, "read 2 seen [4] mentions [2 5 7]")
		h.wantUnreadReplies(t, "alice", 2)
	}

	// What Alice has done in between stays.
	undo := alice.catchUp(upTo, false)
	alice.ask("PUT", read, Read{ID: bob.says(lobby, "9")}, nil, 204)
	alice.ask("PUT", threadPath(lobby, question), body{"following": false}, nil, 200)
	alice.ask("POST", "/catch-up/undo", undo, nil, 204)
	alice.wantWaiting(lobby, "read 2 seen [4 8 9] mentions [2 5 7]")
	h.wantUnreadReplies(t, "alice", 0)

	alice.ask("PUT", threadPath(lobby, question), body{"unread_from": 6}, nil, 200)
	h.wantUnreadReplies(t, "alice", 3)
}

func TestCatchUpOfManyRoomsWritesFewEventsAndNoRead(t *testing.T) {
	t.Parallel()
	h := newHouse(t)
	alice, bob := h.tab(t).signIn("alice"), h.inside(t, h.rooms["Lobby"])
	member := []event.Access{{Principal: event.UserPrincipal("alice@" + h.State().Domain()), Role: event.RoleMember}}
	upTo, info := map[event.RoomID]uint64{}, room(h, "Lobby")
	for i := range chatcmd.MaxReadMarkers + 1 {
		info.Name = fmt.Sprint("desk ", i)
		id := h.Must(t, root, &chat.CreateRoom{Info: info, Access: member}).Result.Room
		h.Must(t, bob, &chat.Join{Rooms: []event.RoomID{id}})
		h.Must(t, bob, &chat.Post{Room: id, Text: "news"})
		h.Must(t, bob, &chat.Part{Rooms: []event.RoomID{id}, Reason: event.PartAsked})
		upTo[id] = 1
	}
	before := h.State().Offset()
	alice.catchUp(upTo, true)
	auditlog.Of[*event.ReadMarkersMoved](t, h.Log).Await(2)
	if events := h.State().Offset() - before; events != 2 {
		t.Errorf("%d events, want only two with markers", events)
	}
	for id := range upTo {
		if h.State().Mark(member[0].Principal, id).Read != 1 {
			t.Fatalf("%s is unread", id)
		}
	}
}

// poolWithCalls has an index in which only the first message of a room is a personal mention.
type poolWithCalls struct{ *pool }

func (p poolWithCalls) NewestMentions(user event.Principal, q mentions.Query) (mentions.Found, error) {
	return q.Filter(func(visit func(event.RoomID, uint64) bool) error {
		return p.mentioned(user, func(room event.RoomID, id uint64) bool {
			return q.Personal && id > 1 || visit(room, id)
		})
	})
}

func TestCallsToEverybodyPushNoPersonalMentionOut(t *testing.T) {
	t.Parallel()
	h := newHouse(t, func(c *Config) { c.Pool = poolWithCalls{c.Pool.(*pool)} })
	lobby := h.rooms["Lobby"]
	alice, bob := h.tab(t).signIn("alice"), h.inside(t, lobby)
	alice.ask("PUT", "/rooms/"+string(lobby)+"/mark", body{"joined": true}, nil, 200)
	h.Must(t, bob, &chat.Post{Room: lobby, Text: "@alice sign"})
	const last = maxUnseenMentions + 2
	for range last - 1 {
		h.Must(t, bob, &chat.Post{Room: lobby, Text: "@here lunch"})
	}
	alice.catchUp(map[event.RoomID]uint64{lobby: last}, true)
	state := alice.listen()
	if !slices.Contains(state.Mentions[lobby], 1) || !slices.Equal(state.Personal[lobby], []uint64{1}) {
		t.Errorf("of the mentions %v, %v are personal", state.Mentions[lobby], state.Personal)
	}
	var found Found
	alice.ask("GET", "/mentions", nil, &found, 200)
	n := len(found.Hits)
	if n != maxUnseenMentions || found.Hits[0].Message.ID != last || found.Hits[n-1].Message.ID != 1 {
		t.Errorf("the list has %d messages, and begins with %+v", len(found.Hits), found.Hits[:2])
	}
}

func TestSIPDevicesReadFoldedReplies(t *testing.T) {
	t.Parallel()
	h := newHouse(t)
	lobby := h.rooms["Lobby"]
	alice, bob, phone := h.tab(t).signIn("alice"), h.tab(t).signIn("bob"), h.inside(t, lobby)
	first, second := bob.says(lobby, "1"), bob.says(lobby, "2")
	bob.ask("PUT", "/rooms/"+string(lobby)+"/read", Read{ID: alice.replies(lobby, first, "3, never shown")}, nil, 204)
	for _, text := range []string{"4", "5", "6"} {
		alice.replies(lobby, second, text)
	}
	h.wantUnreadReplies(t, "bob", 4)

	marker := h.State().Mark(phone.By, lobby)
	setting := h.State().Unstored(&marker)[0].Setting
	marker.Read = 4
	setting.Content = h.State().Content(&setting, &marker)
	h.Must(t, phone, &chat.PublishSetting{Setting: setting})
	h.wantUnreadReplies(t, "bob", 3)

	h.Must(t, phone, &chat.Post{Room: lobby, Text: "7, before 6 has reached the phone"})
	answer := chatcmd.ReceiptGroup{Room: lobby, Users: []event.Principal{phone.By}, Answer: 7,
		Displayed: []event.MessageRange{{First: 4, Last: 5}}}
	h.Must(t, root, &chatcmd.RecordReceipts{Groups: []chatcmd.ReceiptGroup{answer}})
	h.wantUnreadReplies(t, "bob", 2)
}
