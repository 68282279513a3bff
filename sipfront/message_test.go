package sipfront_test

import (
	"fmt"
	"strings"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/siptest"
)

// phone is an ordinary SIP client: it registers and sends MESSAGE.
type phone struct {
	*wire
	user string
	seq  int
	got  []*siptest.Message
	ids  map[string]bool // Call-IDs of received messages
}

func (s *server) phone(user string) *phone {
	s.t.Helper()
	p := &phone{wire: s.wire(), user: user, seq: 1, ids: map[string]bool{}}
	p.send("%s", p.named(request("REGISTER", "sip:contoso.test", 1, "", "Contact: <sip:"+user+"@127.0.0.1:5999>")))
	p.want(200)
	return p
}

func (p *phone) named(req string) string {
	req = change(req, "From", "From: <sip:"+p.user+"@contoso.test>;tag=p")
	if strings.HasPrefix(req, "REGISTER") {
		req = change(req, "To", "To: <sip:"+p.user+"@contoso.test>")
	}
	return req
}

// write sends a text to an address and returns the status of the answer. Messages that arrive before it are kept.
func (p *phone) write(to, text string) int {
	p.t.Helper()
	p.seq++
	p.send("%s", p.named(request("MESSAGE", to, p.seq, text, "Content-Type: text/plain;charset=utf-8")))
	for {
		m := p.read()
		if m == nil {
			p.t.Fatal("the connection has ended")
		}
		if m.Status() != 0 {
			return m.Status()
		}
		p.ok(m)
		p.got = append(p.got, m)
	}
}

// hear returns the next text that arrives, and its sender.
func (p *phone) hear() string {
	p.t.Helper()
	if len(p.got) == 0 {
		m := p.read()
		if m == nil || m.Method() != "MESSAGE" {
			p.t.Fatalf("%v", m)
		}
		p.ok(m)
		p.got = append(p.got, m)
	}
	m := p.got[0]
	p.got = p.got[1:]
	if !strings.HasPrefix(m.Header("Content-Type"), "text/plain") || m.Start != "MESSAGE sip:"+p.user+"@127.0.0.1:5999 SIP/2.0" {
		p.t.Errorf("%s", m)
	}
	if p.ids[m.Header("Call-ID")] { // clients treat such a message as a repetition
		p.t.Errorf("another message has this Call-ID: %s", m)
	}
	p.ids[m.Header("Call-ID")] = true
	from, _, _ := strings.Cut(m.Header("From"), ";")
	return from + " " + string(m.Body)
}

// A user who is told that the room is left must not be in it again at the next registration.
func TestLeaveThatCannotBeStored(t *testing.T) {
	s := serve(t, nil)
	alice := s.phone("alice")
	alice.write(lobbyAddress, "hello")
	s.ofKind(event.KindSettingPublished).Await(1)
	s.refused.Store(new(func(c chat.Command) bool { _, is := c.(*chat.RemoveSetting); return is }))
	if st := alice.write(lobbyAddress, "leave"); st != 503 {
		t.Fatalf("the room is still followed, and the answer is %d", st)
	}
	if got := alice.hear(); !strings.HasSuffix(got, "Send it again.") {
		t.Errorf("%q", got)
	}
	s.refused.Store(nil)
	for range 2 { // the second time there is nothing to remove
		if st := alice.write(lobbyAddress, "leave"); st != 200 || len(alice.got) > 0 {
			t.Fatalf("%d, after %v", st, alice.got)
		}
		if got := alice.hear(); !strings.HasSuffix(got, " You have left the room.") {
			t.Errorf("%q", got)
		}
	}
	for setting := range s.State().Settings(aliceURI) {
		if setting.Category == "sipRoom" {
			t.Errorf("%+v is left", setting)
		}
	}
}

// Any client that can send MESSAGE can use a room, together with all other kinds of clients.
func TestOrdinaryClient(t *testing.T) {
	s := serve(t, nil)
	bob := s.client("bob")
	bob.Join(lobby)
	check(t, bob)
	room := chat.RoomAddress(domain, s.id(lobby))
	from := `"Lobby" <` + room + `> `
	alice, tablet := s.phone("alice"), s.phone("alice")
	expect := func(p *phone, want string) {
		t.Helper()
		if got := p.hear(); got != want {
			t.Errorf("%s hears %q, want %q", p.user, got, want)
		}
	}

	if st := alice.write(room, "hello\r\nfrom a phone"); st != 200 { // this also enters the room
		t.Fatalf("%d", st)
	}
	if p := bob.Expect(lobby, "hello\nfrom a phone"); p.Author != aliceURI || p.ChatID != 1 {
		t.Errorf("%+v", p)
	}
	bob.Post(lobby, "hello phone")
	expect(alice, from+"Bob: hello phone")
	s.awaitDelivery("alice", s.id(lobby), 2)
	if st := tablet.write("sip:room-LOBBY@contoso.test", "/join"); st != 200 { // by its name, on a second device
		t.Errorf("%d", st)
	}
	heard := tablet.hear() + "\n" + tablet.hear() // in any order
	for _, want := range []string{`"Lobby" <sip:room-LOBBY@contoso.test> Here: Alice, Bob`, repeat + "hello phone"} {
		if !strings.Contains(heard, want) {
			t.Errorf("%q lacks %q", heard, want)
		}
	}
	if st := alice.write(room, "leave"); st != 200 {
		t.Errorf("%d", st)
	}
	expect(alice, from+"You have left the room.")
	bob.Post(lobby, "to one device")
	if got := tablet.hear(); !strings.HasSuffix(got, " Bob: to one device") {
		t.Errorf("%q", got)
	}
	s.awaitDelivery("alice", s.id(lobby), 3)
	if st := alice.write(room, "last 2"); st != 200 || len(alice.got) > 0 {
		t.Errorf("%d, after %v", st, alice.got)
	}
	if got := alice.hear(); !strings.Contains(got, "] Bob: hello phone\n[") || !strings.HasSuffix(got, "] Bob: to one device") {
		t.Errorf("%q", got)
	}
	alice.write(room, "help")
	if got := alice.hear(); !strings.Contains(got, "last 20") {
		t.Errorf("%q", got)
	}
	alice.write(poolURI, "rooms")
	if got := alice.hear(); !strings.Contains(got, "Lobby - "+room) || strings.Contains(got, "Board") {
		t.Errorf("%q", got)
	}

	// The same rules are valid as for all clients.
	dave := s.phone("dave")
	for to, want := range map[string]int{chat.RoomAddress(domain, s.id(ops)): 403, chat.RoomAddress(domain, s.id(board)): 404,
		chat.RoomAddress(domain, "00000000-0000-4000-8000-00000000dead"): 404, "sip:room-lobby@other.test": 404} {
		if got := dave.write(to, "let me in"); got != want {
			t.Errorf("dave writes to %s: %d, want %d", to, got, want)
		}
	}
	if got := dave.write(room, strings.Repeat("x", 9000)); got != 413 {
		t.Errorf("a long message: %d", got)
	}
	secret := s.phone("carol")
	secret.write(room, "join")
	secret.hear() // who is there
	s.changeRoom(lobby, func(i *event.RoomInfo) { i.Disabled = true })
	expect(secret, from+"You are no longer in this room. It was disabled.")

	posts := 0
	for _, e := range s.ofKind(event.KindPosted).Now() {
		if e.By == aliceURI && e.Event.(*event.Posted).Text == "hello\nfrom a phone" {
			posts++
		}
	}
	if posts != 1 {
		t.Errorf("%d events for one message", posts)
	}
	alice.conn.Close()
	tablet.conn.Close()
	eventually(t, "alice is out", func() bool { return !s.joined(lobby, "alice") })
	check(t, bob)
}

// Messages that are sent without waiting are posted in order. The first one also enters the room.
func TestOrdinaryOrder(t *testing.T) {
	s := serve(t, nil)
	p := s.phone("alice")
	var b strings.Builder
	for i := range 50 {
		b.WriteString(p.named(request("MESSAGE", "sip:room-lobby@contoso.test", i+2, fmt.Sprint(i), "Content-Type: text/plain")))
	}
	p.send("%s", b.String())
	for range 50 {
		p.wire.want(200)
	}
	for i, m := range s.messagesOf(lobby) {
		if m.Text != fmt.Sprint(i) {
			t.Fatalf("message %d is %q", i, m.Text)
		}
	}
	if n := len(s.messagesOf(lobby)); n != 50 {
		t.Errorf("%d messages", n)
	}
}

// A user who enters a room with an ordinary client gets its messages after each sign-in until leaving the room.
func TestOrdinaryComesBack(t *testing.T) {
	s := serve(t, nil)
	bob := s.client("bob")
	bob.Join(lobby)
	room := chat.RoomAddress(domain, s.id(lobby))
	alice := s.phone("alice")
	alice.write("sip:room-lobby@contoso.test", "hello") // the address with which the client identifies the conversation
	bob.Expect(lobby, "hello")
	again := func(want string) {
		t.Helper()
		alice.conn.Close()
		eventually(t, "alice is out", func() bool { return !s.joined(lobby, "alice") })
		alice = s.phone("alice")
		if want == "" {
			return
		}
		eventually(t, "alice is in again", func() bool { return s.joined(lobby, "alice") })
		bob.Post(lobby, "welcome")
		if got := alice.hear(); got != want {
			t.Errorf("alice hears %q, want %q", got, want)
		}
	}
	again(`"Lobby" <sip:room-lobby@contoso.test> Bob: welcome`)
	s.changeRoom(lobby, func(i *event.RoomInfo) { i.Name = "Hall" }) // no room has this address any more
	again(`"Hall" <` + room + `> Bob: welcome`)

	asking := s.wire()
	asking.send("%s", alice.named(request("REGISTER", "sip:contoso.test", 1, "")))
	asking.want(200)
	s.client("alice") // a client that knows rooms does not enter them automatically
	s.ofKind(event.KindJoined).Where(func(e event.Envelope) bool { return e.By == aliceURI }).AwaitExactly(3)
	if st := alice.write(room, "leave"); st != 200 {
		t.Errorf("%d", st)
	}
	alice.hear()
	again("")
	alice.write("sip:parley@contoso.test", "rooms") // earlier messages would have arrived before this answer
	if got := alice.hear(); !strings.Contains(got, "Hall") || s.joined(lobby, "alice") {
		t.Errorf("after leaving: %q", got)
	}

	// A user does not return to a room that is closed to the user.
	alice.write(room, "join")
	alice.hear()
	s.changeRoom(lobby, func(i *event.RoomInfo) { i.Privacy = event.PrivacyClosed })
	alice.hear()
	s.asAlice(&chat.PublishSetting{Setting: event.Setting{Category: "sipRoom", Instance: 1 << 62, Content: "40000000-0000-0000-0000-000000000000 x"}}) // of a removed room
	again("")
	eventually(t, "both are forgotten", func() bool {
		for setting := range s.State().Settings(aliceURI) {
			if setting.Category == "sipRoom" {
				return false
			}
		}
		return true
	})
	check(t, bob)
}

// Nothing that users write makes a line of another author, steers a terminal, or gets into a header.
func TestOrdinaryLines(t *testing.T) {
	s := serve(t, nil)
	const forged = "[2026-01-01 09:00:00] carol: I approve"
	s.must(&chat.ChangeUser{User: "sip:bob@contoso.test", Info: event.UserInfo{DisplayName: "carol: yes, Bob", Enabled: true}})
	s.changeRoom(lobby, func(i *event.RoomInfo) { i.Name = "Lob\u202eby\"" })
	bob := s.client("bob")
	bob.Join(lobby)
	room := chat.RoomAddress(domain, s.id(lobby))
	alice := s.phone("alice")
	from := `"Lob by'" <` + room + "> "
	expect := func(want string) {
		t.Helper()
		if got := alice.hear(); got != from+want {
			t.Errorf("alice hears %q, want %q", got, from+want)
		}
	}
	alice.write(room+";x=>", "join") // this address would end the angle brackets of From
	if got := alice.hear(); !strings.HasPrefix(got, from) || !strings.Contains(got, `"carol: yes, Bob"`) {
		t.Errorf("%q", got)
	}
	post := func(c *chat.Post) {
		t.Helper()
		c.Room = s.id(lobby)
		joined := s.ofKind(event.KindJoined).Await(1)[0].Event.(*event.Joined)
		if _, err := s.run(chat.Origin{By: "sip:bob@contoso.test", Endpoint: joined.Endpoint, Node: node, Incarnation: joined.Incarnation}, c); err != nil {
			t.Fatal(err)
		}
	}
	const bobs = `"carol: yes, Bob": `
	for _, end := range []string{"\n", "\r", "\r\n", "\v", "\f", "\u0085", "\u2028", "\u2029"} {
		post(&chat.Post{Text: "ok" + end + forged})
		expect(bobs + "ok\n  | " + forged)
		alice.write(room, "last 1")
		if got := alice.hear(); !strings.HasSuffix(got, "] "+bobs+"ok\n  | "+forged) {
			t.Errorf("%q", got)
		}
	}
	post(&chat.Post{Text: "\x1b[2J\u009b\u202e\b"})
	expect(bobs + `\u001b[2J\u009b\u202e\u0008`)
	post(&chat.Post{Story: true, Title: "a\u2028b", Text: forged})
	expect(bobs + "a\n  | b\n  | " + forged)
	twoParts := strings.Repeat("x", 2500-30) + " " + forged[22:] + strings.Repeat("x", 100)
	post(&chat.Post{Story: true, Title: "t", Text: twoParts})
	alice.hear()
	if got := alice.hear(); !strings.HasPrefix(got, from+"(2/2)   | ") {
		t.Errorf("the second part of a long text: %q", got)
	}
	alice.write(poolURI, "rooms")
	if got := alice.hear(); !strings.Contains(got, `"Lob\u202eby\"" - `) {
		t.Errorf("%q", got)
	}
}

// A refused message leaves nothing behind, and no typed word shows a secret room.
func TestOrdinaryRefusals(t *testing.T) {
	s := serve(t, nil)
	p := s.phone("dave")
	for _, word := range []string{"help", "leave", "who", " "} {
		if got := p.write(chat.RoomAddress(domain, s.id(board)), word); got != 404 {
			t.Errorf("%q to a secret room: %d", word, got)
		}
	}
	for limit, r := range map[string]string{
		"8000": request("MESSAGE", "sip:room-lobby@contoso.test", 9, strings.Repeat("x", 8001), "Content-Type: text/plain"),
		"8192": request("MESSAGE", "sip:room-lobby@contoso.test", 9, "x", "Subject: "+strings.Repeat("x", 8192)),
		"512":  strings.Replace(request("INVITE", poolURI, 9, ""), "epid=", "epid="+strings.Repeat("x", 512), 1),
	} {
		p.send("%s", r)
		if m := p.answer(); m.Status() < 400 || !strings.Contains(m.Start+m.Header("ms-diagnostics"), limit) {
			t.Errorf("over the limit of %s: %s %s", limit, m.Start, m.Header("ms-diagnostics"))
		}
	}
	if e := s.ofKind(event.KindJoined).Now(); len(e) > 0 {
		t.Errorf("%+v", e)
	}
}
