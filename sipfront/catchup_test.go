package sipfront_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/rules/chatcmd"
	"parley/internal/rules/received"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
)

const (
	site   = "https://chat.contoso.test"
	repeat = "[Possible repeat] "
)

func withSite(c *sipfront.Config) { c.RoomPages = site + "/rooms" }

// announceInvitations spares the devices of a test the hints for the rooms that exist so far.
func (p *pool) announceInvitations() {
	command := new(chatcmd.RecordReceipts)
	for u := range p.State().Users() {
		all, _, _ := p.State().Invitations(u.URI, 0)
		for _, i := range all {
			command.Groups = append(command.Groups, chatcmd.ReceiptGroup{Room: i.Room, Users: []event.Principal{u.URI},
				Receipt: event.Receipt{Invitation: i.ID}})
		}
	}
	p.must(command)
}

func (s *server) awaitMark(name string, room event.RoomID, what string, reached func(chat.Mark) bool) {
	s.t.Helper()
	eventually(s.t, what, func() bool {
		s.front.FlushReceipts()
		return reached(s.State().Mark(principal(name), room))
	})
}

func (s *server) awaitDelivery(name string, room event.RoomID, id uint64) {
	s.t.Helper()
	s.awaitMark(name, room, "the delivery is stored", func(m chat.Mark) bool {
		isThere := func(p received.Position) bool { return p.Next == id+1 }
		return slices.ContainsFunc(slices.Collect(chat.PositionsOf(&m).All()), isThere)
	})
}

func (s *server) awaitDeliveryTo(name string, device event.Endpoint, room event.RoomID, id uint64) {
	s.t.Helper()
	s.awaitMark(name, room, "the delivery is stored", func(m chat.Mark) bool {
		return chat.PositionsOf(&m).Of(received.DeviceOf(device)).Next == id+1
	})
}

// awaitAbsence waits until the front has no device, and the pool no SIP session.
func (s *server) awaitAbsence() {
	s.t.Helper()
	isSIP := func(x chat.Session) bool { return received.IsSIP(x.Endpoint) }
	eventually(s.t, "all devices have left", func() bool {
		return s.front.Sessions() == 0 && !slices.ContainsFunc(slices.Collect(s.State().Sessions()), isSIP)
	})
}

func numberedLines(first, last int) (lines []string) {
	for i := first; i <= last; i++ {
		lines = append(lines, fmt.Sprint("line ", i))
	}
	return lines
}

func asRepeats(lines []string) (marked []string) {
	for _, line := range lines {
		marked = append(marked, repeat+line)
	}
	return marked
}

func TestPidginCatchesUpOnARoom(t *testing.T) {
	s := serve(t, withSite)
	hall := s.id(lobby)
	comeBack := func(history []string, options ...func(*siptest.Options)) *siptest.Client {
		t.Helper()
		pidgin := s.client("alice", append(options, openClient)...)
		pidgin.BJoin(lobby)
		expectHistory(t, pidgin, history...)
		return pidgin
	}
	leave := func(pidgin *siptest.Client, position uint64) {
		t.Helper()
		check(t, pidgin)
		s.awaitDelivery("alice", hall, position)
		pidgin.Close()
		s.awaitAbsence()
	}
	comeBack(nil).Close()
	s.awaitAbsence()

	s.writeByWeb("bob", hall, append([]string{"@alice cancel that order"}, numberedLines(2, 40)...)...)
	pidgin := comeBack(numberedLines(16, 40))
	pidgin.Expect(lobby, "[parley] 15 messages are not shown, 1 mentions you. Open the web client: "+
		site+"/#"+string(hall)+"/1")
	pidgin.Post(lobby, "done")
	s.awaitMark("alice", hall, "the answer marks only the shown messages as read", func(m chat.Mark) bool {
		return !m.HasSeen(1) && !m.HasSeen(15) && m.HasSeen(16) && m.HasSeen(41)
	})
	leave(pidgin, 41)

	s.writeByWeb("bob", hall, "in a short break")
	leave(comeBack([]string{"in a short break"}, unanswering), 41)
	s.writeByWeb("bob", hall, "new")
	leave(comeBack([]string{repeat + "in a short break", "new"}), 43)

	pidgin = s.client("alice", openClient)
	pidgin.Join(lobby) // into a new window
	expectHistory(t, pidgin, append(numberedLines(19, 40), "done", "in a short break", "new")...)
}

func TestSoftphoneIsToldOfARoomWithoutHistory(t *testing.T) {
	s := serveDirect(t, false)
	phone := s.messenger("alice", "phone", "")
	phone.write(lobbyAddress, "hello")
	s.awaitDelivery("alice", s.id(lobby), 1)
	phone.conn.Close()
	s.awaitAbsence()
	s.writeByWeb("bob", s.id(lobby), "one", "two")
	phone = s.messenger("alice", "phone", "")
	phone.expect(lobbyAddress, "[parley] 2 messages are not shown. No history is kept here.")
}

func TestMissedMentionsAndInvitationsAreAnnouncedOnce(t *testing.T) {
	t.Parallel()
	s := serveDirect(t, true)
	hall, closed := s.id(lobby), s.id(ops)
	s.writeByWeb("alice", hall, "@dave has read this", "@dave one", "@dave two")
	s.byWeb("dave", &chat.ChangeMark{Room: hall, Change: chat.MarkVisit, Read: 1})
	s.writeByWeb("carol", s.id(board), "@dave may not read this")
	r, _ := s.State().Room(closed)
	s.must(&chat.ChangeRoom{ID: closed, Info: r.Info,
		Access: []event.Access{{Principal: principal("dave"), Role: event.RoleMember}}})
	phone := s.messenger("dave", "phone", "")
	phone.expect(poolURI, `[parley] Alice mentioned you in the room "Lobby", after 1 earlier mention.…`,
		`[parley] You are invited to the room "Operations".…`)
	s.awaitMark("dave", closed, "the hints are stored", func(m chat.Mark) bool {
		return chat.PositionsOf(&m).Of(received.DeviceOf("phone")).Invitation != 0
	})
	phone.conn.Close()
	s.awaitAbsence()

	s.writeByWeb("alice", hall, "@dave three")
	phone = s.messenger("dave", "phone", "")
	phone.expect(poolURI, `[parley] Alice mentioned you in the room "Lobby".…`)
	phone.expectNothing()
	s.messenger("dave", "another", "").expect(poolURI,
		`[parley] Alice mentioned you in the room "Lobby", after 2 earlier mentions.…`,
		`[parley] You are invited to the room "Operations".…`)
}

func TestUnansweredMessageIsNotRepeatedOnItsConnection(t *testing.T) {
	s := allowDirect(serve(t, func(c *sipfront.Config) { c.AnswerTimeout = time.Millisecond }), true)
	phone := s.messenger("alice", "phone", "")
	s.writeByWeb("bob", s.conversation("bob", "alice"), "Buy 500", "waits")
	phone.next("MESSAGE")
	if m := phone.read(); m != nil {
		t.Fatalf("the connection must end, and has got %s", m)
	}
}

func TestUnansweredMessageSparesOthersBehindAProxy(t *testing.T) {
	s := serveDirect(t, true)
	carol := s.messenger("carol", "phone", "")
	alice := &messenger{wire: carol.wire, user: "alice", from: "From: <sip:alice@contoso.test>;tag=a"}
	register := func() { alice.ask("REGISTER", addressOf("alice"), "", "Contact: <sip:alice@192.0.2.7>") }
	register()
	s.writeByWeb("bob", s.conversation("bob", "alice"), "Buy 500")
	alice.reply(alice.next("MESSAGE"), 408)
	eventually(t, "only alice is signed out", func() bool { return s.front.Sessions() == 1 })
	carol.expectNothing()
	register()
	alice.expect(addressOf("bob"), "[Sent …] "+repeat+"Buy 500")
}

func TestFailingTextBecomesALink(t *testing.T) {
	s := allowDirect(serve(t, withSite), true)
	room, bob := s.conversation("bob", "alice"), addressOf("bob")
	s.writeByWeb("bob", room, "ends the client")
	for range 2 {
		phone := s.messenger("alice", "phone", "")
		phone.next("MESSAGE")
		phone.conn.Close()
		s.awaitAbsence()
	}
	s.awaitMark("alice", room, "the failure is stored", func(m chat.Mark) bool { return m.Position.Failed == 1 })
	phone := s.messenger("alice", "phone", "")
	phone.expect(bob, "[parley] 1 message is not shown…"+site+"/#"+string(room)+"/1")
	s.writeByWeb("bob", room, "is refused", "Call me")
	for range 3 {
		phone.reply(phone.next("MESSAGE"), 500)
	}
	phone.expect(bob, "[parley] Your client has refused a message.…", "Call me")
	s.awaitDelivery("alice", room, 3)
	if got := s.certainlyShown(principal("alice"), room); !slices.Equal(got, []uint64{3}) {
		t.Errorf("the log says that the messages %v have arrived", got)
	}
}

// certainlyShown returns the messages for whose texts the log has a receipt that names a user.
func (p *pool) certainlyShown(user event.Principal, room event.RoomID) (ids []uint64) {
	for _, e := range p.ofKind(event.KindReceived).Now() {
		if v := e.Event.(*event.Received); e.Room == room && slices.Contains(v.Users, user) {
			for _, shown := range v.Receipt.Shown {
				for id := shown.First; id <= shown.Last; id++ {
					ids = append(ids, id)
				}
			}
		}
	}
	return ids
}

func TestSilentDeviceDelaysNoOther(t *testing.T) {
	s := serveDirect(t, true)
	silent, phone := s.messenger("alice", "silent", ""), s.messenger("alice", "phone", "")
	s.writeByWeb("bob", s.conversation("bob", "alice"), numberedLines(1, 50)...)
	silent.next("MESSAGE")
	phone.expect(addressOf("bob"), numberedLines(1, 50)...)
	ofSilent := func(e event.Envelope) bool { return e.Event.(*event.HistoryRead).Endpoint == "silent" }
	s.ofKind(event.KindHistoryRead).Where(ofSilent).Already(1)
}

func TestRequestsForSoftphonesFitPJSIP(t *testing.T) {
	s := serveDirect(t, true)
	phone := &messenger{wire: s.wire(), user: "alice", from: "From: <sip:alice@contoso.test>;tag=a"}
	phone.ask("REGISTER", addressOf("alice"), "", "Contact: <sip:alice@192.0.2.7;line="+strings.Repeat("c", 400)+">",
		"Path: <sip:proxy.contoso.test;lr;token="+strings.Repeat("p", 1000)+">")
	phone.write(lobbyAddress, "hello")
	const length = 2500
	s.writeByWeb("bob", s.conversation("bob", "alice"), strings.Repeat("€", length))
	s.writeByWeb("bob", s.id(lobby), strings.Repeat("€", length))
	phone.write(lobbyAddress, "last 1")
	for got := 0; got < 3*length; {
		m := phone.next("MESSAGE")
		phone.reply(m, 200)
		got += strings.Count(string(m.Body), "€")
		if size := len(m.String()); size > 3600 {
			t.Fatalf("a request of %d bytes leaves a proxy no room for its headers", size)
		}
	}
}

func TestSoftphonesRefreshOftenAndWithoutEvents(t *testing.T) {
	s := serveDirect(t, true)
	phone := s.messenger("alice", "phone", "")
	phone.write(lobbyAddress, "hello")
	s.awaitDelivery("alice", s.id(lobby), 1)
	before := s.State().Offset()
	const contact = `Contact: <sip:alice@127.0.0.1:5999>;+sip.instance="<phone>"`
	answer := phone.ask("REGISTER", addressOf("alice"), "", contact, "Expires: 600")
	if answer.Header("Expires") != "120" || !strings.Contains(answer.Header("Contact"), ";expires=120;") {
		t.Error(answer)
	}
	phone.expectNothing()
	if events := s.State().Offset() - before; events != 0 {
		t.Errorf("the refresh has written %d events", events)
	}
}

func TestPhoneThatWritesHearsTheAnswer(t *testing.T) {
	s := serveDirect(t, true)
	room, bob := s.conversation("bob", "alice"), addressOf("bob")
	s.writeByWeb("bob", room, "missed")
	phone := &messenger{wire: s.wire(), user: "alice", from: "From: <sip:alice@contoso.test>;tag=a"}
	phone.write(bob, "Shall I sell?")
	s.writeByWeb("carol", s.conversation("carol", "alice"), "waits for the registration")
	s.writeByWeb("bob", room, "No, wait!")
	phone.expect(bob, "[Sent …] missed", "No, wait!")
	phone.expectNothing()
	phone.ask("REGISTER", addressOf("alice"), "", "Contact: <sip:alice@192.0.2.7>")
	phone.expect(addressOf("carol"), "[Sent …] waits for the registration")
	phone.expectNothing()

	proxied := &messenger{wire: s.wire(), user: "dave", from: "From: <sip:dave@contoso.test>;tag=a"}
	proxied.ask("MESSAGE", bob, "Hello?", "Content-Type: text/plain", "Via: SIP/2.0/TCP 192.0.2.8")
	proxied.expect(poolURI, "[parley] This device is not signed in here…Sign in again.")
}

func TestTwoPhonesWithOneAddressGetEachOthersMessages(t *testing.T) {
	s := serveDirect(t, true)
	first, second := s.phone("alice"), s.phone("alice")
	first.write(addressOf("bob"), "Lunch?")
	if got := second.hear(); !strings.HasSuffix(got, own+"Lunch?") {
		t.Errorf("the second phone shows %q", got)
	}
}

func TestRefusalsInRoomsAreExplained(t *testing.T) {
	s := allowDirect(serve(t, withSite), true)
	phone, talk := s.messenger("dave", "phone", ""), s.conversation("bob", "dave")
	for _, c := range []struct{ to, contentType, body, want string }{
		{"room-Announcements", "text/plain", "hello", "…this room…presenter…"},
		{"room-Operations", "text/plain", "hello", "…member…"},
		{"room-Board", "text/plain", "hello", "there is no such room.…"},
		{"room-Lobby", "text/plain", strings.Repeat("x", 9000), "the text has 9000 bytes…"},
		{"room-Lobby", "image/png", "PNG", "only text…" + site + "/#" + string(s.id(lobby))},
		{"bob", "application/vnd.gsma.rcs-ft-http+xml", "<file/>", "only text…" + site + "/#" + string(talk)},
	} {
		phone.ask("MESSAGE", addressOf(c.to), c.body, "Content-Type: "+c.contentType)
		phone.expect(addressOf(c.to), "[parley] Not delivered: "+c.want)
	}
	pidgin := s.client("erin", openClient)
	pidgin.BJoin(announc, ops)
	pidgin.Post(announc, "hello")
	notice, remarks := pidgin.ExpectRequest("MESSAGE"), textsOfPosts(pidgin.WaitPosts(1))
	check(t, pidgin)
	if !strings.Contains(string(notice.Body), "not enter 1 room") || !strings.Contains(remarks[0], "presenter") {
		t.Errorf("Pidgin shows %q and %q", notice.Body, remarks)
	}
}

func TestRefusedUploadNamesTheLinkOfTheRoom(t *testing.T) {
	s := serve(t, withSite)
	lync := s.client("bob")
	lync.Join(lobby)
	file := &xccos.Data{File: &xccos.FTDB{ChannelURI: lobby, FileURL: "tides.txt"}}
	refused(t, lync, xccos.CmdGetFUTok, file, "501 ERROR_MSG_NOT_SUPPORTED")
	remarks := textsOfPosts(lync.WaitPosts(1))
	check(t, lync)
	if !strings.HasSuffix(remarks[0], site+"/#"+string(s.id(lobby))) {
		t.Errorf("the client shows %q", remarks)
	}
}

// serveInFormat starts a pool with direct conversations that writes the log of an earlier release.
func serveInFormat(t *testing.T, format string) *server {
	return allowDirect(formedIn(t, format).serve(node, nil), true)
}

func TestPositionsOfFormat05AreCarriedOver(t *testing.T) {
	s := serveInFormat(t, event.Format05)
	room := s.conversation("bob", "dave")
	s.writeByWeb("dave", s.id(lobby), "hello")
	follow := event.Setting{Category: "sipRoom", Instance: 0x4000, Content: string(s.id(lobby)) + " " + lobbyAddress}
	s.byWeb("dave", &chat.PublishSetting{Setting: follow})
	s.writeByWeb("bob", room, "received")
	delivered := &event.Delivered{Endpoint: "phone", ForRoom: room, UpTo: 1}
	s.gate.Lock()
	s.commit(s.own.At(), []event.Draft{{Meta: event.Meta{By: principal("dave"), Node: node}, Event: delivered}})
	s.gate.Unlock()

	s.must(&chat.FinishUpgrade{Members: []event.NodeID{node}, Format: chat.NewestFormat()})
	s.writeByWeb("bob", room, "missed")
	s.messenger("dave", "pc", sipeAgent).expect(addressOf("bob"), "[Sent …] "+repeat+"received", "[Sent … UTC] missed")
	s.awaitDelivery("dave", room, 2)
	s.byWeb("dave", &chat.ChangeMark{Room: room, Change: chat.MarkRead, Read: 2})
	s.writeByWeb("bob", s.id(lobby), "missed in the room")
	s.messenger("dave", "phone", "").expect(lobbyAddress, "[…] Bob: missed in the room")
	s.awaitDelivery("dave", s.id(lobby), 2)
	s.ofKind(event.KindDelivered).Already(1)
}

func TestProgramThatOnlySendsKeepsItsConnection(t *testing.T) {
	s := serveDirect(t, true)
	room, bob := s.conversation("bob", "alice"), addressOf("bob")
	program := &messenger{wire: s.wire(), user: "alice", from: "From: <sip:alice@contoso.test>;tag=a"}
	program.write(bob, "The build has failed")
	s.writeByWeb("bob", room, "Again?")
	program.reply(program.next("MESSAGE"), 408)
	for range 3 {
		if status := program.write(bob, "The build has failed"); status != 200 || len(program.early) > 0 {
			t.Fatalf("the program gets %d and %v", status, program.early)
		}
	}
	s.messenger("alice", "phone", "").expect(bob, "[Sent …] "+repeat+"Again?")
}

func TestLiveMessageSkipsNoBacklog(t *testing.T) {
	s := serve(t, nil)
	hall, lync := s.id(lobby), s.client("alice")
	lync.Join(lobby)
	s.writeByWeb("bob", hall, "received")
	s.awaitDelivery("alice", hall, 1)
	lync.Part(lobby)
	s.writeByWeb("bob", hall, "missed")
	lync.Join(lobby)
	s.writeByWeb("bob", hall, "live")
	s.awaitMark("alice", hall, "the receipt is stored", func(chat.Mark) bool {
		return slices.Contains(s.certainlyShown(aliceURI, hall), 3)
	})
	s.must(new(chatcmd.RecordReceipts)) // the state has that receipt afterwards
	s.awaitDelivery("alice", hall, 1)
	lync.CatchUp(lobby, 1)
	check(t, lync)
	s.awaitDelivery("alice", hall, 3)
}

func TestProgramThatOnlyUsesRoomsKeepsItsSignIn(t *testing.T) {
	s := serveDirect(t, true)
	program := s.messenger("alice", "server", "ticker/1.0")
	s.writeByWeb("bob", s.conversation("bob", "alice"), "Hello?")
	program.reply(program.next("MESSAGE"), 408)
	for range 3 {
		if status := program.write(lobbyAddress, "ACME 42"); status != 200 || len(program.early) > 0 {
			t.Fatalf("the program gets %d and %v", status, program.early)
		}
	}
}

func TestCatchingUpPassesWhatIsNoNews(t *testing.T) {
	s := serveDirect(t, true)
	room := s.conversation("bob", "alice")
	s.writeByWeb("bob", room, "oops", "keep")
	s.deleteOwn("bob", room, 0)
	s.messenger("alice", "phone", "").expect(addressOf("bob"), "[Sent …] keep")
	s.awaitDelivery("alice", room, 3)
}

func TestFirstRejoinOfPidginSurvivesALostHistory(t *testing.T) {
	s := serve(t, nil)
	s.writeByWeb("bob", s.id(lobby), numberedLines(1, 40)...)
	lost := s.client("alice", openClient)
	lost.BJoin(lobby)
	lost.Close()
	s.awaitAbsence()
	pidgin := s.client("alice", openClient)
	pidgin.BJoin(lobby)
	expectHistory(t, pidgin, asRepeats(numberedLines(16, 40))...)
	pidgin.Expect(lobby, "[parley] 15 messages are not shown. Open the web client")
	check(t, pidgin)
	s.awaitDelivery("alice", s.id(lobby), 40)
}

func TestFirstRejoinOfPidginReportsARefusedHistory(t *testing.T) {
	s := serve(t, nil)
	s.writeByWeb("bob", s.id(lobby), "missed")
	s.refused.Store(new(func(c chat.Command) bool {
		_, isRead := c.(*chat.ReadHistory)
		return isRead
	}))
	pidgin := s.client("alice", openClient)
	pidgin.BJoin(lobby)
	pidgin.History(lobby, 25)
	pidgin.ClearErr()
	pidgin.Expect(lobby, "[parley] 1 message is not shown. Open the web client")
	check(t, pidgin)
}
