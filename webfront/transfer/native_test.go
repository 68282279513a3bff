package transfer_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
)

const firstSlackRoom = 101 // the number of the room in the rows of slackRooms

// slackRooms returns the rows of an export of Slack in which ann, bob and cy are members. Each room has one message.
func slackRooms(rooms ...*exportformat.Room) (rows []any) {
	category := &exportformat.Category{ID: event.CategoryID(groupID(1)), Name: "Slack", ChatHistory: true}
	for _, name := range []string{"ann", "bob", "cy"} {
		rows = append(rows, &exportformat.User{User: address(name), Enabled: true})
		category.Allowed = append(category.Allowed, address(name))
	}
	rows = append(rows, category)
	var messages []any
	for i, room := range rooms {
		room.ID, room.Category = event.RoomID(groupID(firstSlackRoom+i)), category.ID
		room.Type, room.Invitations = event.RoomNormal, event.InvitationsInherit
		message := by("ann", i)
		message.Room, message.MessageID = room.ID, message.MessageID+1<<50
		rows, messages = append(rows, room), append(messages, message)
	}
	return slices.Concat(rows, messages)
}

func directMessage(people ...string) *exportformat.Room {
	room := &exportformat.Room{Name: "Direct: " + strings.Join(people, ", "), Privacy: event.PrivacySecret}
	for _, name := range people {
		room.Members = append(room.Members, address(name))
	}
	return room
}

// allowConversations makes the category that parley init makes.
func (f firm) allowConversations() event.CategoryID {
	info := event.CategoryInfo{Name: "All", Allowed: []event.Principal{chat.Everyone}, ChatHistory: true, Direct: true}
	return f.Must(f.t, boss, &chat.CreateCategory{Info: info}).Result.Category
}

func (f firm) slackRoom(n int) chat.Room {
	room, _ := f.State().Room(event.RoomID(groupID(firstSlackRoom + n)))
	return room
}

func TestSlackFillsAConversationThatHasBegun(t *testing.T) {
	f := newFirm(t)
	f.hire("ann", "", "")
	f.hire("bob", "", "")
	f.allowConversations()
	open := &chat.OpenDirect{With: []event.Principal{address("bob")}}
	begun := f.Must(t, chat.Origin{By: address("ann")}, open).Result.Room
	move := func() exportformat.Result { return f.overwrite("slack", slackRooms(directMessage("ann", "bob"))...) }

	first, again := move(), move()
	if room, _ := f.State().Room(begun); first.Added != 1 || room.LastImported == 0 || again.Events != 0 {
		t.Errorf("the conversation is %+v after %+v and %+v", room, first, again)
	}
	f.do(&chat.RemoveRoom{ID: begun})
	if res := move(); res.Events != 0 || !tells(res, "was removed", "") {
		t.Errorf("after its removal: %+v", res)
	}
}

// Earlier releases made such rooms of all direct messages.
func TestSlackRoomsStayRooms(t *testing.T) {
	f := newFirm(t)
	res := f.overwrite("slack", slackRooms(directMessage("ann", "bob"))...)
	if !f.reads("bob", "Direct: ann, bob") || !tells(res, "instead of a direct conversation", "Direct: ann, bob (") {
		t.Errorf("without a category for conversations: %+v", res)
	}
	f.allowConversations()
	res = f.overwrite("slack", slackRooms(directMessage("ann", "bob"), directMessage("ann", "cy"))...)
	if res.Added != 1 || f.slackRoom(0).Info.Direct != 0 || f.slackRoom(1).Info.Direct != 2 {
		t.Errorf("with one: %+v", res)
	}
}

func TestSlackHasOneConversationOfTheSamePeople(t *testing.T) {
	f := newFirm(t)
	f.allowConversations()
	withBot := directMessage("bob", "cy")
	withBot.Name += ", helper"
	for _, want := range []int{3, 0} {
		res := f.overwrite("slack", slackRooms(directMessage("ann", "bob"), directMessage("ann", "bob"), withBot)...)
		kinds := []uint64{f.slackRoom(0).Info.Direct, f.slackRoom(1).Info.Direct, f.slackRoom(2).Info.Direct}
		if res.Added != want || !slices.Equal(kinds, []uint64{2, 0, 0}) {
			t.Errorf("the rooms have begun with %v people: %+v", kinds, res)
		}
	}
}

func TestOverwriteTakesOnlyLeaversOutOfAConversation(t *testing.T) {
	f := newFirm(t)
	f.allowConversations()
	f.overwrite("slack", slackRooms(directMessage("ann", "bob", "cy"))...)
	name := f.slackRoom(0).Info.Name
	later := directMessage("ann")
	later.FormerMembers = []exportformat.Party{{User: address("bob")}}
	res := f.overwrite("slack", slackRooms(later)...)
	if !f.reads("ann", name) || !f.reads("bob", name) || f.reads("cy", name) || res.Added != 0 {
		t.Errorf("%s: %+v", name, res)
	}
}

func TestFilledGeneralKeepsItsSettings(t *testing.T) {
	f := newFirm(t)
	info := event.RoomInfo{Name: "general", Category: f.allowConversations(), Privacy: event.PrivacyOpen}
	general := f.Must(t, boss, &chat.CreateRoom{Info: info}).Result.Room
	f.overwrite("slack", slackRooms(&exportformat.Room{Name: "general", Privacy: event.PrivacyOpen})...)
	filled, _ := f.State().Room(general)

	everybody := []event.Principal{address("ann"), address("bob"), address("cy")}
	restricted := &exportformat.Room{Name: "general", Privacy: event.PrivacySecret, Members: everybody}
	res := f.overwrite("slack", slackRooms(restricted)...)
	if room, _ := f.State().Room(general); room.Revision != filled.Revision || !tells(res, "restricted", "general") {
		t.Errorf("general is %+v: %q", room.Info, noted(res.Notes))
	}

	restricted.Members = everybody[:2]
	_, err := f.tryOverwrite("slack", slackRooms(restricted)...)
	if !strings.Contains(fmt.Sprint(err), `room "general": cy@contoso.test can read it`) {
		t.Errorf("with a reader whom Slack shuts out: %v", err)
	}
}

func TestOverwriteLeavesAnArchivedRoomArchived(t *testing.T) {
	f := newFirm(t)
	rows := slackRooms(&exportformat.Room{Name: "desk", Privacy: event.PrivacyOpen})
	f.overwrite("slack", rows...)
	desk := f.slackRoom(0)
	desk.Info.ReadOnly = true
	f.do(&chat.ChangeRoom{ID: desk.ID, Info: desk.Info, Revision: desk.Revision})
	if f.overwrite("slack", rows...); !f.slackRoom(0).Info.ReadOnly {
		t.Error("the import has reopened the room")
	}
}

func TestGeneralIsNotFilledIfAGuestWouldReadIt(t *testing.T) {
	f := newFirm(t)
	f.hire("cy", "", "")
	info := event.RoomInfo{Name: "general", Category: f.allowConversations(), Privacy: event.PrivacyOpen}
	f.do(&chat.CreateRoom{Info: info})
	rows := slackRooms(&exportformat.Room{Name: "general", Privacy: event.PrivacyOpen})
	category := rows[3].(*exportformat.Category)
	category.Allowed = category.Allowed[:2]
	res := f.overwrite("slack", rows...)
	if f.reads("cy", "general") || !tells(res, "only one of the two rooms", "cy@") {
		t.Errorf("%+v", res)
	}
}

func TestSlackMakesNoConversationAcrossABarrier(t *testing.T) {
	f := newFirm(t)
	f.hire("ann", "", "")
	f.hire("bob", "", "")
	f.allowConversations()
	f.do(&chat.SetWall{Info: event.WallInfo{Name: "deals", A: address("ann"), B: address("bob")}})
	res := f.overwrite("slack", slackRooms(directMessage("ann", "bob"), directMessage("ann", "cy"))...)
	across, beside := f.slackRoom(0), f.slackRoom(1)
	if across.Info.Direct != 0 || f.State().Rights(across.ID, address("bob")).ReadHistory || beside.Info.Direct != 2 {
		t.Errorf("across the barrier: %+v; beside it: %+v", across, beside)
	}
	if !tells(res, "information barrier forbids", "Direct: ann, bob") {
		t.Errorf("the import does not name the barrier: %+v", res)
	}
}

func TestSlackHistoryStaysWithTheSafeguardsOfItsCategory(t *testing.T) {
	slack := []event.CategoryID{event.CategoryID(groupID(1))}
	for safeguard, command := range map[string]chat.Command{
		"a legal hold": &chat.SetHold{Hold: "matter", Info: event.HoldInfo{Categories: slack}},
		`the archive feed "old"`: &chat.SetFeed{Feed: "old", From: 1,
			Info: event.FeedInfo{Adapter: "jsonl", Categories: slack}},
		"a minimum retention of 9 days": &chat.ChangeCategory{ID: slack[0],
			Info: event.CategoryInfo{Name: "Slack", ChatHistory: true, KeepDays: 9}},
	} {
		f := newFirm(t)
		info := event.RoomInfo{Name: "general", Category: f.allowConversations(), Privacy: event.PrivacyOpen}
		f.do(&chat.CreateRoom{Info: info})
		f.overwrite("slack", slackRooms()...)
		f.do(command)
		general := &exportformat.Room{Name: "general", Privacy: event.PrivacyOpen}
		res := f.overwrite("slack", slackRooms(general, directMessage("ann", "bob"))...)
		for _, name := range []string{"general", "Direct: ann, bob"} {
			if room, _ := f.State().RoomByName(name); room.Info.Category != slack[0] || !tells(res, safeguard, name) {
				t.Errorf("with %s, %s is %+v: %q", safeguard, name, room.Info, noted(res.Notes))
			}
		}
	}
}

func TestDesertedConversationsArriveArchived(t *testing.T) {
	f := newFirm(t)
	f.allowConversations()
	f.do(&chat.CreateUser{User: address("cy"), Info: event.UserInfo{}}) // disabled in the pool, but not in Slack
	withLeaver := func(people ...string) *exportformat.Room {
		room := directMessage(people...)
		room.Name += ", left"
		room.FormerMembers = []exportformat.Party{{User: address("left")}}
		return room
	}
	withApp := directMessage("ann")
	withApp.Name += ", helper"
	channel := &exportformat.Room{Name: "desk", Privacy: event.PrivacySecret, Members: withApp.Members}
	group := withLeaver("ann", "bob")
	rows := slackRooms(withLeaver("ann"), withApp, directMessage("ann"), directMessage("ann", "cy"),
		group, directMessage("ann", "bob"), channel)
	checkArchived := func(when string, want ...bool) {
		t.Helper()
		for i := range want {
			if room := f.slackRoom(i); room.Info.ReadOnly != want[i] || !f.reads("ann", room.Info.Name) {
				t.Errorf("%s: %+v", when, room.Info)
			}
		}
	}
	if res := f.overwrite("slack", rows...); res.Added != 7 || !tells(res, "so it is archived", "Direct: ann, left") {
		t.Errorf("the import: %+v", res)
	}
	checkArchived("after the import", true, true, true, true, false, false, false)
	if again := f.overwrite("slack", rows...); again.Events != 0 || tells(again, "so it is archived", "") {
		t.Errorf("the repeated import: %+v", again)
	}

	cy, _ := f.State().User(address("cy"))
	cy.Info.Enabled = true
	f.do(&chat.ChangeUser{User: cy.URI, Info: cy.Info})
	if !f.reads("cy", "Direct: ann, cy") {
		t.Error("a person who is enabled later cannot read the conversation")
	}
	group.Members = group.Members[:1]
	f.overwrite("slack", rows...)
	checkArchived("after bob has left the group", true, true, true, true, true, false, false)
}

func TestSlackFillsAGeneralThatWasOnlyTriedOut(t *testing.T) {
	for messages, isFilled := range map[int]bool{1: true, 20: true, 21: false} {
		f := newFirm(t)
		f.hire("ann", "", "")
		info := event.RoomInfo{Name: "general", Category: f.allowConversations(), Privacy: event.PrivacyOpen}
		general := f.Must(t, boss, &chat.CreateRoom{Info: info}).Result.Room
		ann := chat.Origin{By: address("ann"), Endpoint: "e1", Node: "n1", Incarnation: 1}
		f.Must(t, ann, &chat.Join{Rooms: []event.RoomID{general}})
		for range messages {
			f.Must(t, ann, &chat.Post{Room: general, Text: "Hello"})
		}
		rows := slackRooms(&exportformat.Room{Name: "general", Privacy: event.PrivacyOpen})
		res, again := f.overwrite("slack", rows...), f.overwrite("slack", rows...)
		_, isDoubled := f.State().RoomByName("general (slack)")
		if isDoubled == isFilled || res.Added != 1 || again.Events != 0 || tells(res, "already chat", "") == isFilled {
			t.Errorf("after %d messages: %+v, and then %+v", messages, res, again)
		}
		if tells(res, "its few messages. These people can READ ITS HISTORY", "general: ") != isFilled ||
			tells(res, "empty room", "") {
			t.Errorf("the notes after %d messages: %+v", messages, res.Notes)
		}
	}
}
