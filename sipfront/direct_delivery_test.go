package sipfront_test

import (
	"slices"
	"strings"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront"
	"parley/sipfront/siptest"
)

// withLaggingFront runs do while the front gets no events, and then passes them on.
func (s *server) withLaggingFront(do func()) {
	s.gate.Lock()
	fronts, before := s.pool.front.Swap(nil), s.State()
	s.gate.Unlock()
	do()
	s.gate.Lock()
	defer s.gate.Unlock()
	run := slices.DeleteFunc(slices.Clone(s.events), func(e event.Envelope) bool { return e.Offset <= before.Offset() })
	s.front.Applied(run, before, s.State())
	s.pool.front.Store(fronts)
}

func TestSignInWhileTheFrontLags(t *testing.T) {
	s := serveDirect(t, true)
	room := s.conversation("bob", "alice")
	s.writeByWeb("bob", room, "read in the browser", "unread")
	var phone *messenger
	s.withLaggingFront(func() {
		s.byWeb("alice", &chat.ChangeMark{Room: room, Change: chat.MarkRead, Read: 1})
		phone = s.messenger("alice", "phone", "")
	})
	phone.expect(addressOf("bob"), "[Sent …] unread")
}

func TestSignOutStoresEachPosition(t *testing.T) {
	s := serveDirect(t, true)
	rooms := map[string]event.RoomID{}
	for _, name := range []string{"bob", "carol"} {
		rooms[addressOf(name)] = s.conversation(name, "alice")
		s.writeByWeb(name, rooms[addressOf(name)], "one", "two")
	}
	phone := s.messenger("alice", "phone", "")
	first := phone.next("MESSAGE")
	phone.reply(first, 200)
	if second := phone.next("MESSAGE"); senderOf(second) == senderOf(first) {
		t.Fatal("the conversations do not take turns")
	}
	phone.conn.Close()
	s.awaitDelivery("alice", rooms[senderOf(first)], 1)
}

func TestSignInWithNothingMissedStoresNothing(t *testing.T) {
	s := serveDirect(t, true)
	read := s.conversation("bob", "alice")
	s.writeByWeb("bob", read, "read in the browser")
	s.byWeb("alice", &chat.ChangeMark{Room: read, Change: chat.MarkRead, Read: 1})
	s.writeByWeb("erin", s.conversation("erin", "alice"), "behind a barrier")
	s.must(&chat.SetWall{Info: event.WallInfo{Name: "Deals", A: principal("alice"), B: principal("erin")}})
	start := s.State().Offset()
	for range 20 {
		phone := s.messenger("alice", "phone", "")
		if err := s.front.WaitFor(t.Context(), s.State().Offset()); err != nil {
			t.Fatal(err)
		}
		phone.write(addressOf("nobody"), "hello") // its explanation follows the search for missed messages
		phone.expect(addressOf("nobody"), "[parley] Not delivered…")
		phone.conn.Close()
	}
	s.gate.Lock()
	defer s.gate.Unlock()
	for _, e := range s.events {
		if e.Offset > start && e.Kind() != event.KindSignedIn && e.Kind() != event.KindSignedOut {
			t.Errorf("a sign-in has caused %s", e.Kind())
		}
	}
}

// Each part fits a datagram, although the sender's name and the device's contact are long.
func TestDirectMessageOverUDP(t *testing.T) {
	s, dial := peers(t, func(*sipfront.Config) {})
	allowDirect(s, true)
	sender := strings.Repeat("n", 120)
	s.user(sender, true)
	u, over := dial()
	contact := "Contact: <sip:alice@127.0.0.1:5999;line=" + strings.Repeat("c", 200) + ">"
	u.send(over(change(request("REGISTER", "sip:"+domain, 1, "", contact), "To", "To: <"+aliceURI+">")))
	u.next("SIP/2.0 200")
	const length = 3000
	room := s.conversation(sender, "alice")
	s.writeByWeb(sender, room, strings.Repeat("x", length))
	parts := map[string]bool{} // a datagram can be repeated
	for got := 0; got < length; {
		m := u.next("MESSAGE ")
		if u.send(answerTo(m)); len(m) > 1300 {
			t.Fatalf("a request has %d bytes:\n%s", len(m), m)
		}
		if _, text, _ := strings.Cut(m, "\r\n\r\n"); !parts[text] {
			parts[text] = true
			got += strings.Count(text, "x")
		}
	}
	s.awaitDelivery("alice", room, 1)
}

// One message is under way when a renewal of the keys begins, and the next one is posted during it.
func TestDirectMessagesDuringARenewal(t *testing.T) {
	s := allowDirect(signed(t), true)
	alice := s.client("alice", byNTLM, func(o *siptest.Options) { o.Epid, o.Hasty, o.Silent = "pc", true, true })
	room := s.conversation("bob", "alice")
	s.writeByWeb("bob", room, "under way")
	first := alice.ExpectRequest("MESSAGE")
	check(t, alice)
	alice.Unsigned(true)
	alice.Do(siptest.Request{Method: "REGISTER", URI: "sip:" + domain, To: aliceURI})
	alice.Write([]byte(responseTo(first, 200)))
	s.awaitDelivery("alice", room, 1)

	s.writeByWeb("bob", room, "meanwhile")
	s.ofKind(event.KindHistoryRead).AwaitExactly(2)
	_, newKeys, _ := strings.Cut(alice.Register().Header("Authentication-Info"), "opaque=")
	alice.Unsigned(false)
	second := alice.ExpectRequest("MESSAGE")
	check(t, alice)
	if string(second.Body) != "meanwhile" || !strings.HasSuffix(second.Header("Authentication-Info"), newKeys) {
		t.Fatalf("want the second message with opaque=%s: %s", newKeys, second)
	}
	alice.Write([]byte(responseTo(second, 200)))
	s.awaitDelivery("alice", room, 2)
}
