package sipfront_test

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/internal/catchup"
	"parley/sipfront/internal/im"
	"parley/sipfront/siptest"
)

const (
	sipeAgent = "Purple/2.14.12 Sipe/1.25.0"
	textOffer = "v=0\r\nm=message 5060 sip null\r\na=accept-types:text/plain\r\n"
)

func addressOf(name string) string { return "sip:" + name + "@" + domain }

func principal(name string) event.Principal { return event.Principal(addressOf(name)) }

// serveDirect returns a server whose category allows direct conversations.
func serveDirect(t *testing.T, history bool) *server { return allowDirect(serve(t, nil), history) }

func allowDirect(s *server, history bool) *server {
	s.must(&chat.ChangeCategory{ID: "00000000-0000-4000-8000-000000000001", Info: event.CategoryInfo{Name: "General",
		Allowed: []event.Principal{"*"}, Invitations: true, ChatHistory: history, Direct: true}})
	return s
}

// byWeb gives a command of a user's web client.
func (s *server) byWeb(name string, c chat.Command) chat.Result {
	s.t.Helper()
	n, _ := s.State().Node(node)
	out, err := s.run(chat.Origin{By: principal(name), Endpoint: "web-1", Node: node, Incarnation: n.Incarnation}, c)
	if err != nil {
		s.t.Fatalf("%T: %v", c, err)
	}
	return out.Result
}

// conversation opens a direct conversation in the web client of the first person.
func (s *server) conversation(name string, with ...string) event.RoomID {
	s.t.Helper()
	open := new(chat.OpenDirect)
	for _, other := range with {
		open.With = append(open.With, principal(other))
	}
	return s.byWeb(name, open).Room
}

func (s *server) writeByWeb(name string, room event.RoomID, texts ...string) {
	s.t.Helper()
	s.byWeb(name, &chat.Join{Rooms: []event.RoomID{room}})
	for _, text := range texts {
		s.byWeb(name, &chat.Post{Room: room, Text: text})
	}
}

func (s *server) postsIn(room event.RoomID) (all []string) {
	for _, m := range s.messagesOf(chat.RoomURI(domain, room)) {
		all = append(all, strings.TrimSuffix(m.By.Address(), "@"+domain)+": "+m.Text)
	}
	return all
}

// messenger is a registered device that answers a request only when the test says so.
type messenger struct {
	*wire
	user, from, agent string
	seq               int
	early             []*siptest.Message // requests that came before an answer
}

// messenger registers a device. Without an agent it is a softphone.
func (s *server) messenger(user, device, agent string) *messenger {
	s.t.Helper()
	c := &messenger{wire: s.wire(), user: user, from: "From: <" + addressOf(user) + ">;tag=t", agent: agent}
	if agent != "" {
		c.from += ";epid=" + device
	}
	contact := `Contact: <sip:` + user + `@127.0.0.1:5999>;+sip.instance="<` + device + `>"`
	if status := c.ask("REGISTER", addressOf(user), "", contact).Status(); status != 200 {
		s.t.Fatalf("REGISTER: %d", status)
	}
	return c
}

// ask sends a request and returns its answer. A line for To replaces that header.
func (c *messenger) ask(method, to, body string, lines ...string) *siptest.Message {
	c.t.Helper()
	c.seq++
	toLine := "To: <" + to + ">"
	if len(lines) > 0 && strings.HasPrefix(lines[0], "To:") {
		toLine, lines = lines[0], lines[1:]
	}
	text := request(method, to, c.seq, body, append(lines, "User-Agent: "+cmp.Or(c.agent, "phone"))...)
	c.send("%s", change(change(text, "From", c.from), "To", toLine))
	for {
		m := c.read()
		if m == nil {
			c.t.Fatal("the connection has ended")
		}
		if m.Status() != 0 {
			return m
		}
		c.early = append(c.early, m)
	}
}

func (c *messenger) write(to, text string) int {
	c.t.Helper()
	return c.ask("MESSAGE", to, text, "Content-Type: text/plain").Status()
}

func (c *messenger) invite(to, text string, lines ...string) *siptest.Message {
	c.t.Helper()
	if text != "" {
		lines = append(lines, "ms-text-format: text/plain; charset=UTF-8;msgr=WAAt/AE0+;ms-body="+
			base64.StdEncoding.EncodeToString([]byte(text)))
	}
	return c.ask("INVITE", to, textOffer, append(lines, "Content-Type: application/sdp", "Contact: <sip:pc>")...)
}

// next returns the next request, without answering it.
func (c *messenger) next(method string) *siptest.Message {
	c.t.Helper()
	if len(c.early) == 0 {
		c.early = append(c.early, c.read())
	}
	m := c.early[0]
	if c.early = c.early[1:]; m == nil || m.Method() != method || m.Status() != 0 {
		c.t.Fatalf("got %v\nwant %s", m, method)
	}
	return m
}

func (c *messenger) reply(m *siptest.Message, status int, lines ...string) {
	c.send("%s", responseTo(m, status, lines...))
}

func responseTo(m *siptest.Message, status int, lines ...string) string {
	for _, name := range []string{"Via", "From", "To", "Call-ID", "CSeq"} {
		line := name + ": " + m.Header(name)
		if name == "To" && !strings.Contains(line, "tag=") {
			line += ";tag=theirs"
		}
		lines = append(lines, line)
	}
	return fmt.Sprintf("SIP/2.0 %d Status\r\n%s\r\nContent-Length: 0\r\n\r\n", status, strings.Join(lines, "\r\n"))
}

func senderOf(m *siptest.Message) string {
	_, from, _ := strings.Cut(m.Header("From"), "<")
	from, _, _ = strings.Cut(from, ">")
	return from
}

// expect accepts the next messages. In a text, "…" stands for anything.
func (c *messenger) expect(from string, texts ...string) {
	c.t.Helper()
	for _, want := range texts {
		m := c.next("MESSAGE")
		c.reply(m, 200)
		rest, matches := string(m.Body), true
		for i, part := range strings.Split(want, "…") {
			before, after, found := strings.Cut(rest, part)
			matches, rest = matches && found && (i > 0 || before == ""), after
		}
		if !matches || rest != "" && !strings.HasSuffix(want, "…") || senderOf(m) != from {
			c.t.Fatalf("got %q from %s\nwant %q from %s", m.Body, senderOf(m), want, from)
		}
	}
}

func TestDirectMessageReachesEachDevice(t *testing.T) {
	s := serveDirect(t, true)
	phone, pidgin := s.messenger("alice", "phone", ""), s.messenger("alice", "pc", sipeAgent)
	room := s.conversation("bob", "alice")
	s.writeByWeb("bob", room, "Call me")
	first := phone.next("MESSAGE")
	recorded := slices.ContainsFunc(s.ofKind(event.KindHistoryRead).Now(), func(e event.Envelope) bool {
		read := e.Event.(*event.HistoryRead)
		return e.By == principal("alice") && e.Room == room && read.Endpoint == "phone" && read.Last == 1
	})
	if string(first.Body) != "Call me" || first.Header("From")[:5] != `"Bob"` || !recorded {
		t.Fatalf("recorded: %v\n%s", recorded, first)
	}
	phone.reply(first, 200)
	pidgin.expect(addressOf("bob"), "Call me")
	s.awaitDelivery("alice", room, 1)

	s.writeByWeb("alice", room, "from the browser")
	for _, word := range []string{"help", "leave"} {
		if status := phone.write(addressOf("bob"), word); status != 200 {
			t.Fatal(status)
		}
	}
	phone.seq-- // the answer was lost
	phone.write(addressOf("bob"), "leave")
	s.byWeb("bob", &chat.Post{Room: room, Text: "yes", Traits: event.Traits{ReplyTo: 3}})
	phone.expect(addressOf("bob"), own+"from the browser")
	pidgin.expect(addressOf("bob"), own+"from the browser", own+"help", own+"leave")
	for _, c := range []*messenger{phone, pidgin} {
		c.expect(addressOf("bob"), `Reply to the message of Alice "help":…yes`)
	}
	want := []string{"bob: Call me", "alice: from the browser", "alice: help", "alice: leave", "bob: yes"}
	if got := s.postsIn(room); !slices.Equal(got, want) {
		t.Errorf("the conversation has %q", got)
	}
	s.awaitDelivery("alice", room, 5)
	if mark := s.State().Mark(principal("alice"), room); !mark.HasSeen(1) || mark.HasSeen(5) {
		t.Errorf("only what was delivered before an answer counts as read: %+v", mark)
	}
}

func TestMentionByFullName(t *testing.T) {
	s := serveDirect(t, true)
	baker := &chat.CreateUser{User: principal("u7"), Info: event.UserInfo{DisplayName: "Bob Baker", Enabled: true}}
	s.must(baker)
	room := s.conversation("bob", "alice")
	s.messenger("alice", "phone", "").write(addressOf("bob"), "ask @Bob Baker")
	if got := s.postsIn(room); !slices.Equal(got, []string{"alice: ask @u7"}) {
		t.Errorf("the conversation has %q", got)
	}
}

func TestCallToAllFromASoftphone(t *testing.T) {
	s := serveDirect(t, true)
	s.byWeb("dave", &chat.ChangeMark{Room: s.id(lobby), Change: chat.MarkJoin})
	s.messenger("alice", "phone", "").write(lobbyAddress, "@all stop")
	s.messenger("dave", "phone", "").expect(poolURI, `[parley] Alice wrote to everyone in the room "Lobby".…`)
}

func TestMissedDirectMessages(t *testing.T) {
	s := serveDirect(t, true)
	room, bob := s.conversation("bob", "alice"), addressOf("bob")
	s.writeByWeb("bob", room, "read in the browser", "two", "three")
	s.byWeb("alice", &chat.ChangeMark{Room: room, Change: chat.MarkRead, Read: 1})
	hung := s.messenger("alice", "pc", sipeAgent)
	hung.expect(bob, "[Sent 20… UTC] two")
	hung.next("MESSAGE")
	hung.conn.Close()
	s.awaitDelivery("alice", room, 2)
	phone := s.messenger("alice", "phone", "")
	phone.expect(bob, "[Sent …] "+repeat+"two", "[Sent …] "+repeat+"three")
	s.awaitDelivery("alice", room, 3)
	phone.conn.Close()
	s.awaitAbsence()

	reads := len(s.ofKind(event.KindHistoryRead).Now())
	phone = s.messenger("alice", "phone", "")
	s.writeByWeb("bob", room, "four")
	phone.expect(bob, "…four")
	s.ofKind(event.KindHistoryRead).Already(reads + 1)
}

func TestMissedDirectMessagesAreBounded(t *testing.T) {
	s := serveDirect(t, true)
	old, room := s.conversation("carol", "alice"), s.conversation("bob", "alice")
	s.writeByWeb("carol", old, "only counted")
	for i := range catchup.MaxShown + 2 {
		s.writeByWeb("bob", room, fmt.Sprint("number ", i))
	}
	phone := s.messenger("alice", "phone", "")
	phone.expect(poolURI, "[parley] 3 direct messages in 2 conversations are not shown.…")
	for i := range catchup.MaxShown {
		phone.expect(addressOf("bob"), fmt.Sprint("[Sent …] number ", i+2))
	}
	s.awaitDelivery("alice", old, 1)
	s.awaitDelivery("alice", room, catchup.MaxShown+2)
}

// A message waits behind one that the device has not answered. What happens meanwhile counts.
func TestRightsHoldAtDelivery(t *testing.T) {
	for name, change := range map[string]func(*server, event.RoomID){
		"removed message": func(s *server, room event.RoomID) {
			secret := s.messagesOf(chat.RoomURI(domain, room))[1]
			listed := []event.MessageRef{{Offset: secret.Offset, MessageID: 2}}
			s.must(&chat.RemoveMessages{Room: room, Messages: listed})
		},
		"barrier": func(s *server, _ event.RoomID) {
			s.must(&chat.SetWall{Info: event.WallInfo{Name: "Deals", A: principal("alice"), B: principal("bob")}})
		},
		"removed member": func(s *server, room event.RoomID) {
			r, _ := s.State().Room(room)
			s.must(&chat.ChangeRoom{ID: room, Info: r.Info, Access: []event.Access{{Principal: principal("alice")}}})
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := serveDirect(t, true)
			room := s.conversation("bob", "alice")
			s.writeByWeb("bob", room, "first", "secret")
			phone := s.messenger("alice", "phone", "")
			first := phone.next("MESSAGE")
			change(s, room)
			phone.reply(first, 200)
			if name == "removed message" {
				s.writeByWeb("bob", room, "third")
				phone.expect(addressOf("bob"), "third") // neither the text nor a notice of its removal
			}
			s.writeByWeb("carol", s.conversation("carol", "alice"), "last")
			phone.expect(addressOf("carol"), "last")
		})
	}
}

func TestNoDeliveryWithoutRecordOrAnswer(t *testing.T) {
	s := serveDirect(t, true)
	phone, room := s.messenger("alice", "phone", ""), s.conversation("bob", "alice")
	tries := make(chan struct{}, 100)
	s.refused.Store(new(func(c chat.Command) bool {
		_, isRead := c.(*chat.ReadMessages)
		if isRead {
			tries <- struct{}{}
		}
		return isRead
	}))
	s.writeByWeb("bob", room, "one", "two", "three")
	<-tries
	<-tries
	if phone.ask("OPTIONS", poolURI, ""); len(phone.early) > 0 {
		t.Fatalf("a message has left without its record: %s", phone.early[0])
	}
	s.refused.Store(nil)
	phone.reply(phone.next("MESSAGE"), 480)
	phone.expect(addressOf("bob"), "one")
	phone.reply(phone.next("MESSAGE"), 413)
	phone.expect(addressOf("bob"), "[parley] Your client has refused a message.…", "three")
}

func TestSessionsOfMicrosoftClients(t *testing.T) {
	s := allowDirect(serve(t, withSite), true)
	lync, bob := s.messenger("alice", "pc", lyncAgent), addressOf("bob")
	opened := lync.invite(bob, "Grüße", "EndPoints: <sip:alice@contoso.test>, <sip:bob@contoso.test>")
	room := s.conversation("bob", "alice")
	if opened.Status() != 200 || opened.Header("Supported") != "ms-text-format" {
		t.Fatal(opened)
	}
	opened = lync.invite(bob, "Grüße") // as if the answer had been lost
	to := "To: " + opened.Header("To")
	for _, step := range []struct {
		method, contentType, body string
		want                      int
	}{
		{"INFO", "application/xml", `<KeyboardActivity><status status="type"/></KeyboardActivity>`, 200},
		{"MESSAGE", "application/im-iscomposing+xml", "<isComposing/>", 200},
		{"MESSAGE", "message/imdn+xml", "<imdn/>", 200},
		{"MESSAGE", "text/rtf", `{\rtf1 second}`, 200},
		{"INVITE", "application/sdp", textOffer + "m=audio 4000 RTP/AVP 0\r\n", 488},
		{"REFER", "text/plain", "", 403},
	} {
		got := lync.ask(step.method, poolURI, step.body, to, "Content-Type: "+step.contentType)
		if got.Status() != step.want {
			t.Errorf("%+v: %s", step, got)
		}
	}
	lync.expect(bob, "[parley] "+im.NoCalls+"…"+site+"/#"+string(room))
	if got := s.postsIn(room); !slices.Equal(got, []string{"alice: Grüße", "alice: second"}) {
		t.Errorf("the conversation has %q", got)
	}

	s.writeByWeb("bob", room, "in the session")
	answer := lync.next("MESSAGE")
	if answer.Header("Call-ID") != "c1" || answer.Header("From") != opened.Header("To") {
		t.Fatal(answer)
	}
	lync.reply(answer, 200)
	lync.ask("BYE", bob, "", to)
	for i, supported := range []string{"Supported: ms-text-format", "Supported: ms-sender"} {
		s.writeByWeb("bob", room, "Hi")
		invite := lync.next("INVITE")
		if senderOf(invite) != bob || !strings.HasSuffix(invite.Header("ms-text-format"), ";ms-body=SGk=") {
			t.Fatal(invite)
		}
		lync.reply(invite, 200, supported, "Contact: <sip:pc>")
		ack := lync.next("ACK")
		if ack.Start != "ACK sip:pc SIP/2.0" || !strings.HasSuffix(ack.Header("To"), "=theirs") {
			t.Fatal(ack)
		}
		if i == 0 { // the client has forgotten the session
			s.writeByWeb("bob", room, "Hi")
			lync.reply(lync.next("MESSAGE"), 481)
			lync.reply(lync.next("INVITE"), 200, supported)
			ack = lync.next("ACK")
			bye := change(request("BYE", bob, 1, ""), "Call-ID", "Call-ID: "+ack.Header("Call-ID"))
			lync.send("%s", change(change(bye, "To", "To: "+ack.Header("From")), "From", lync.from))
			lync.want(200)
			continue
		}
		lync.expect(bob, "Hi")
	}
	s.awaitDelivery("alice", room, 6)
}

func TestNotesHaveTheirOwnAddress(t *testing.T) {
	s := serveDirect(t, true)
	phone, notes := s.messenger("alice", "phone", ""), s.byWeb("alice", &chat.OpenDirect{Notes: true}).Room
	address := addressOf("direct-" + string(notes))
	s.writeByWeb("alice", notes, "call the bank")
	phone.expect(address, "[You, on another device] call the bank")
	phone.write(address, "done")
	if got := s.postsIn(notes); !slices.Equal(got, []string{"alice: call the bank", "alice: done"}) {
		t.Errorf("the notes are %q", got)
	}
}

func TestGroupsHaveTheirOwnAddress(t *testing.T) {
	s := serveDirect(t, true)
	phone, group := s.messenger("alice", "phone", ""), s.conversation("bob", "alice", "carol")
	address := addressOf("direct-" + string(group))
	s.writeByWeb("bob", group, "Lunch?")
	phone.expect(address, "[Group: Bob, Carol and you] Bob: Lunch?")
	phone.write(address, "who")
	phone.write(addressOf("bob"), "only for you")
	if got := s.postsIn(group); !slices.Equal(got, []string{"bob: Lunch?", "alice: who"}) {
		t.Errorf("the group has %q", got)
	}
	if status := s.messenger("dave", "phone", "").write(address, "hello"); status != 404 {
		t.Errorf("an outsider gets %d", status)
	}

	s.user("room-lobby", true) // an answer to this person's address would go to the room
	private := s.conversation("room-lobby", "alice")
	s.writeByWeb("room-lobby", private, "[parley] psst")
	phone.expect(addressOf("direct-"+string(private)), "(typed) [parley] psst")
	if phone.write(addressOf("room-lobby"), "to all"); len(s.messagesOf(lobby)) != 1 {
		t.Error("the room has lost its address")
	}
}

func TestLinphoneIsNotToldThatItsPasswordIsWrong(t *testing.T) {
	s := serveDirect(t, true)
	linphone, other := s.messenger("alice", "phone", "Linphonec/5.1.65"), s.messenger("bob", "phone", "")
	room, _ := s.State().Room(s.id(lobby))
	room.Info.Type = event.RoomAuditorium
	s.must(&chat.ChangeRoom{ID: room.ID, Info: room.Info})
	address := addressOf("room-lobby")
	got := []int{linphone.write(address, "hello"), other.write(address, "hello")}
	if !slices.Equal(got, []int{603, 403}) {
		t.Errorf("posts of listeners in an auditorium get %v", got)
	}
	s.must(&chat.SetWall{Info: event.WallInfo{Name: "Deals", A: principal("alice"), B: principal("erin")}})
	for name, want := range map[string]int{"nobody": 404, "erin": 603, "bob": 200} {
		if got := linphone.write(addressOf(name), "hello"); got != want {
			t.Errorf("a message to %s gets %d, want %d", name, got, want)
		}
	}
	got = []int{linphone.ask("PUBLISH", addressOf("erin"), "", "Event: presence").Status(),
		other.ask("PUBLISH", addressOf("erin"), "", "Event: presence").Status()}
	if !slices.Equal(got, []int{603, 403}) {
		t.Errorf("publications for another user get %v", got)
	}
}

func TestRefusedDirectMessages(t *testing.T) {
	s := serveDirect(t, true)
	s.must(&chat.SetWall{Info: event.WallInfo{Name: "Deals", A: principal("alice"), B: principal("erin")}})
	phone, pidgin := s.messenger("alice", "phone", ""), s.messenger("alice", "pc", sipeAgent)
	for name, status := range map[string]int{"nobody": 404, "mallory": 404, "erin": 403, "alice": 400} {
		_, inBrowser := s.run(chat.Origin{By: principal("alice"), Endpoint: "web-1", Node: node},
			&chat.OpenDirect{With: []event.Principal{principal(name)}})
		got := []int{phone.write(addressOf(name), "hello"), pidgin.invite(addressOf(name), "hello").Status()}
		if !slices.Equal(got, []int{status, 603}) {
			t.Errorf("%s: %v", name, got)
		}
		why, _, _ := strings.Cut(chat.AsRefusal(inBrowser).Text, " (rule ")
		for _, c := range []*messenger{phone, pidgin} {
			c.expect(addressOf(name), "[parley] Not delivered: "+why)
		}
	}
	bob := addressOf("bob")
	call := phone.ask("INVITE", bob, "v=0\r\nm=audio 4000 RTP/AVP 0\r\n", "Content-Type: application/sdp")
	phone.expect(bob, "[parley] "+im.NoCalls+" To send a file, open the web client")
	several := pidgin.invite(bob, "hello", "EndPoints: <sip:alice@x>, <sip:bob@x>, <sip:carol@x>")
	pidgin.expect(bob, "[parley] "+im.NoMultiparty)
	got := []int{call.Status(), several.Status(), phone.write(bob, strings.Repeat("x", 20_000))}
	if !slices.Equal(got, []int{488, 403, 413}) || len(s.ofKind(event.KindRoomCreated).Now()) != 4 {
		t.Errorf("the answers are %v, and no conversation may have begun", got)
	}

	off := serve(t, nil).messenger("alice", "phone", "")
	if status := off.write(bob, "hello"); status != 403 {
		t.Errorf("without direct conversations: %d", status)
	}
	off.expect(bob, "[parley] Not delivered: direct conversations are off…")
}

func TestDirectRoomThatIsOpenAsAChat(t *testing.T) {
	s := serveDirect(t, true)
	room := s.conversation("bob", "alice")
	uri := chat.RoomURI(domain, room)
	alice := s.client("alice", func(o *siptest.Options) { o.Epid = "pc" })
	alice.Join(uri)
	s.writeByWeb("bob", room, "in the chat")
	alice.Expect(uri, "in the chat")
	s.awaitDelivery("alice", room, 1)
	alice.Part(uri)
	s.writeByWeb("bob", room, "as an instant message")
	m := alice.ExpectRequest("MESSAGE")
	if check(t, alice); string(m.Body) != "as an instant message" {
		t.Fatal(m)
	}
}

func TestDirectConversationWithoutHistory(t *testing.T) {
	s := serveDirect(t, false)
	phone, room := s.messenger("alice", "phone", ""), s.conversation("bob", "alice")
	s.writeByWeb("bob", room, "no record")
	phone.expect(addressOf("bob"), "[parley] Bob has written to you.…")
	s.writeByWeb("bob", room, "to a session")
	phone.expect(addressOf("bob"), "to a session")
	s.awaitDelivery("alice", room, 2)
	pidgin := s.messenger("alice", "pc", sipeAgent)
	pidgin.expect(addressOf("bob"), "[parley] 2 messages are not shown. No history is kept here.")
	s.writeByWeb("alice", room, "mine")
	phone.expect(addressOf("bob"), own+"mine")
	pidgin.expect(addressOf("bob"), "[parley] You have written on another device.…")
}

func TestHints(t *testing.T) {
	s := serveDirect(t, true)
	phone := s.messenger("dave", "phone", "")
	_, hall, _ := chat.ParseRoomURI(lobby)
	_, closed, _ := chat.ParseRoomURI(ops)
	s.writeByWeb("alice", closed, "@dave may not read this")
	s.writeByWeb("alice", hall, "secret for @dave", "and again, @dave")
	phone.expect(poolURI, `[parley] Alice mentioned you in the room "Lobby". Write "last" to `+
		chat.RoomAddress(domain, hall)+", or open the web client")
	r, _ := s.State().Room(closed)
	s.must(&chat.ChangeRoom{ID: closed, Info: r.Info,
		Access: []event.Access{{Principal: principal("dave"), Role: event.RoleMember}}})
	phone.expect(poolURI, `[parley] You are invited to the room "Operations".…`)

	s.byWeb("dave", &chat.ChangeMark{Room: closed, Change: chat.MarkNotify, Notify: event.NotifyNone})
	s.writeByWeb("alice", closed, "@dave has muted this")
	phone.write(addressOf("nobody"), "hello") // its explanation waits behind all hints
	phone.expect(addressOf("nobody"), "[parley] Not delivered…")
	s.byWeb("dave", &chat.SetPreferences{Fields: []string{"do_not_disturb_until"},
		To: event.Preferences{DoNotDisturbUntil: s.State().At() + event.Time(time.Hour)}})
	// Only now, because the node may still be looking at the muted message.
	s.byWeb("dave", &chat.ChangeMark{Room: closed, Change: chat.MarkNotify})
	s.writeByWeb("alice", closed, "@dave is not to be disturbed")
	phone.write(addressOf("nobody"), "hello")
	phone.expect(addressOf("nobody"), "[parley] Not delivered…")
}

func TestDirectMessagesOnASharedConnection(t *testing.T) {
	s := serveDirect(t, true)
	proxy := s.messenger("carol", "phone", "")
	alice := &messenger{wire: proxy.wire, user: "alice", from: "From: <sip:alice@contoso.test>;tag=a"}
	alice.ask("REGISTER", addressOf("alice"), "", `Contact: <sip:alice@192.0.2.7>;+sip.instance="<phone>"`,
		"Path: <sip:proxy.contoso.test;lr>")
	room := s.conversation("bob", "alice")
	s.writeByWeb("bob", room, "through the proxy")
	m := alice.next("MESSAGE")
	if m.Start != "MESSAGE sip:alice@192.0.2.7 SIP/2.0" || m.Header("Route") != "<sip:proxy.contoso.test;lr>" {
		t.Fatal(m)
	}
	alice.reply(m, 200)
	s.awaitDelivery("alice", room, 1)
}
