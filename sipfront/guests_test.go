package sipfront_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/xccos"
)

const (
	dealID       = event.RoomID("00000000-0000-4000-8000-0000000000d1")
	deal         = "ma-chan://" + domain + "/" + string(dealID)
	dealWindow   = "sip:room-Deal@" + domain
	gina         = event.Principal("sip:gina@client.test")
	guestReaders = "Guests of client.test read this room."
)

// serveDeal returns a server with a room of Alice and Bob in a guest category, which has no guest yet.
func serveDeal(t *testing.T) *server {
	const clients = "00000000-0000-4000-8000-0000000000c1"
	s := serveDirect(t, true)
	s.must(&chat.CreateCategory{ID: clients, Info: event.CategoryInfo{Name: "Clients", Guests: true,
		Allowed: []event.Principal{chat.Everyone}, ChatHistory: true, Direct: true}})
	s.must(&chat.CreateRoom{ID: dealID,
		Info: event.RoomInfo{Name: "Deal", Description: "The merger", Category: clients, Type: event.RoomNormal,
			Privacy: event.PrivacySecret, Invitations: event.InvitationsFalse},
		Access: []event.Access{{Principal: principal("alice"), Role: event.RoleMember | event.RoleManager},
			{Principal: principal("bob"), Role: event.RoleMember}}})
	return s
}

func (s *server) admitGina() {
	s.must(&chatcmd.AdmitGuest{User: gina, Name: "Gina", Rooms: []event.RoomID{dealID},
		Until: event.Time(time.Now().Add(time.Hour).UnixNano())})
}

func (s *server) asGina(c chat.Command) chat.Result {
	s.t.Helper()
	n, _ := s.State().Node(node)
	out, err := s.run(chat.Origin{By: gina, Endpoint: "web-1", Node: node, Incarnation: n.Incarnation}, c)
	if err != nil {
		s.t.Fatalf("%T: %v", c, err)
	}
	return out.Result
}

func (s *server) writeAsGina(room event.RoomID, text string) {
	s.t.Helper()
	s.asGina(&chat.Join{Rooms: []event.RoomID{room}})
	s.asGina(&chat.Post{Room: room, Text: text})
}

// expectTitled accepts the next message, and checks the name of its sender and its text.
func (c *messenger) expectTitled(title, text string) {
	c.t.Helper()
	m := c.next("MESSAGE")
	c.reply(m, 200)
	if from := m.Header("From"); !strings.HasPrefix(from, `"`+title+`" <`) || string(m.Body) != text {
		c.t.Fatalf("got %q from %s\nwant %q from %q", m.Body, from, text, title)
	}
}

func TestSoftphoneShowsThatGuestsReadARoom(t *testing.T) {
	s := serveDeal(t)
	phone := s.messenger("bob", "phone", "")
	phone.write(dealWindow, "join")
	phone.expectTitled("Deal", "Here: Bob")

	s.admitGina()
	phone.expectTitled("Deal (with guests)", guestReaders)
	phone.write(dealWindow, "who")
	phone.expectTitled("Deal (with guests)", "Here: Bob\n"+guestReaders)
	s.writeAsGina(dealID, "hello")
	phone.expectTitled("Deal (with guests)", "Gina (guest): hello")

	account, _ := s.State().User(gina)
	account.Info.Enabled = false
	s.must(&chat.ChangeUser{User: gina, Info: account.Info})
	phone.expectTitled("Deal", "Guests no longer read this room.")
}

func TestSoftphoneMarksTheDirectMessagesOfGuests(t *testing.T) {
	s := serveDeal(t)
	s.admitGina()
	phone := s.messenger("bob", "phone", "")
	s.writeAsGina(s.asGina(&chat.OpenDirect{With: []event.Principal{principal("bob")}}).Room, "for you")
	phone.expectTitled("Gina (guest)", "[Guest of client.test] for you")

	group := s.asGina(&chat.OpenDirect{With: []event.Principal{principal("alice"), principal("bob")}}).Room
	s.writeByWeb("alice", group, "for both")
	phone.expectTitled("Alice, Gina (guest)", "[Group: Alice, Gina (guest) and you] Alice: for both")
}

func TestAManagerLearnsWhoMustInviteARemovedGuest(t *testing.T) {
	s := serveDeal(t)
	alice := s.client("alice", withAgent(lyncAgent))
	adding := room(xccos.ChanIB{URI: deal,
		Roles: []xccos.Role{{Type: xccos.RoleMember, Op: xccos.RoleAdd, Users: principals(string(gina))}}})
	for _, remove := range []func(){
		func() {
			stored, _ := s.State().Room(dealID)
			s.must(&chat.ChangeRoom{ID: dealID, Info: stored.Info, Access: []event.Access{{Principal: gina}}})
		},
		func() { // as at her end date
			account, _ := s.State().User(gina)
			account.Info.Enabled = false
			s.must(&chat.ChangeUser{User: gina, Info: account.Info})
		},
		func() { s.must(&chat.RemoveUser{User: gina}) },
	} {
		s.admitGina()
		good(t, alice, xccos.CmdChanModify, adding)
		remove()
		refused(t, alice, xccos.CmdChanModify, adding, "403 ERROR_ADMINISTRATOR_MUST_INVITE_GUEST")
	}
}

func TestGroupChatClientsShowGuests(t *testing.T) {
	const description = "[" + guestReaders + "] The merger"
	s := serveDeal(t)
	s.admitGina()
	s.writeAsGina(dealID, "hello")
	alice := s.client("alice", withAgent(lyncAgent))
	joined := alice.Join(deal)
	if got := joined.Chans[0].Description; got != description {
		t.Errorf("the description is %q", got)
	}
	if !slices.ContainsFunc(joined.Users, func(u xccos.UIB) bool { return u.Display == "Gina (guest)" }) {
		t.Errorf("the roster is %+v", joined.Users)
	}
	if posts := alice.History(deal, 1); len(posts) != 1 || posts[0].Display != "Gina (guest)" {
		t.Errorf("the history is %+v", posts)
	}
	if found := alice.List("Deal"); len(found) != 1 || found[0].Description != description {
		t.Errorf("the list of rooms is %+v", found)
	}
	if got := s.client("bob", withAgent(sipeAgent)).Join(deal).Chans[0].Topic; got != guestReaders {
		t.Errorf("Pidgin shows the topic %q", got)
	}

	good(t, alice, xccos.CmdChanModify, room(xccos.ChanIB{URI: deal, Description: description + " of 2030"}))
	if stored, _ := s.State().Room(dealID); stored.Info.Description != "The merger of 2030" {
		t.Errorf("a client that sends the description back has stored %q", stored.Info.Description)
	}
}
