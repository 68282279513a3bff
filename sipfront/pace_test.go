package sipfront_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/suite"
	"parley/sipfront"
)

// limited gives a signed-in user a rate, also on loopback.
func limited(perSecond, burst float64) func(*sipfront.Config) {
	return func(c *sipfront.Config) {
		c.Limits.LimitLoopback, c.UserRate, c.UserBurst = true, perSecond, burst
	}
}

const standstill = 1e-6 // a rate that allows no request during a test

// A client gets all its answers and replies in order, also beyond what its queue takes, and never faster than its rate.
func TestSlowedClientIsNotRefused(t *testing.T) {
	const commands, perSecond, burst = 300, 500, 10
	s := serve(t, limited(perSecond, burst))
	w := s.wire()
	to := w.open()
	padding := strings.Repeat("Subject: "+strings.Repeat("x", 4000)+"\r\n", 3) + "Max-Forwards: 70"
	var all strings.Builder
	for i := range commands {
		r := inDialog(to, "INFO", 2+i, command(1+i, "cmd:requri", ""))
		all.WriteString(change(r, "Max-Forwards", padding))
	}
	start := time.Now()
	w.send("%s", all.String())
	for i := range commands {
		if got := w.want(200).Header("CSeq"); got != fmt.Sprint(2+i, " INFO") {
			t.Fatalf("answer %d is for %s", i, got)
		}
	}
	if took := time.Since(start); commands > burst+1+took.Seconds()*perSecond {
		t.Errorf("%d requests in %v", commands, took)
	}
	for range commands {
		w.info()
	}
}

// With the defaults, nothing of a sign-in with 1,000 rooms and 80 contacts waits, so no client gives a command up.
func TestDefaultsFitLargeSignIn(t *testing.T) {
	s := serve(t, func(c *sipfront.Config) { c.Limits.LimitLoopback = true })
	w := s.wire()
	to := w.open()
	for i := range 2*1000 + 2*80 + 20 {
		w.send("%s", inDialog(to, "INFO", 2+i, ""))
		w.want(200)
	}
	if n := metric(t, s.front, "parley_sip_slowed_total"); n != 0 {
		t.Errorf("%v requests have waited", n)
	}
}

// Signatures are numbered, and the answers of a client overtake its waiting requests.
func TestSlowedClientThatSigns(t *testing.T) {
	s := signed(t, limited(50, 2))
	alice := s.client("alice", byNTLM)
	alice.Join(lobby)
	for i := range 20 {
		if status := alice.Post(lobby, fmt.Sprint(i)); status != 200 {
			t.Fatalf("post %d: %d", i, status)
		}
	}
	check(t, alice)
}

// Timers do not end a client whose refresh or answer may be among what the server has not handled yet.
func TestTimersSpareSlowedClient(t *testing.T) {
	for name, waiting := range map[string]int{"its requests wait": 5, "its connection is not read": 100} {
		t.Run(name, func(t *testing.T) {
			s := serve(t, func(c *sipfront.Config) {
				limited(standstill, 3)(c)
				c.SessionExpires, c.RegisterExpires = 90*time.Second, 90*time.Second
			})
			w := s.wire()
			w.send("%s", register(1))
			w.want(200)
			to := w.open()
			w.send("%s", inDialog(to, "INFO", 2, joinBody(1, lobby)))
			w.want(200)
			unanswered := w.read()
			for i := range waiting {
				w.send("%s", inDialog(to, "UPDATE", 3+i, ""))
			}
			w.ok(unanswered)
			if waiting < 64 { // the queue has room, so the answer and a keep-alive are read
				w.send("\r\n\r\n")
				if _, err := w.r.Discard(2); err != nil {
					t.Fatal(err)
				}
			}
			eventually(t, "requests wait", func() bool {
				return metric(t, s.front, "parley_sip_slowed_total") >= float64(min(waiting, 65))
			})
			if waiting > 64 {
				eventually(t, "the reader waits", func() bool { return s.front.Stalled(time.Now().Add(time.Hour)) })
			}
			s.front.SweepAt(time.Now().Add(2 * time.Minute))
			if s.front.Sessions() != 1 || metric(t, s.front, "parley_sip_dialogs") != 1 || !s.joined(lobby, "alice") {
				t.Error("the client was ended")
			}
		})
	}
}

// The answer to one of our requests lies unread behind more requests than the queue takes.
func TestAnswerTimeoutSparesUnreadClient(t *testing.T) {
	s := serve(t, func(c *sipfront.Config) { limited(standstill, 2)(c); c.AnswerTimeout = time.Second })
	w := s.wire()
	to := w.open()
	var all strings.Builder
	all.WriteString(inDialog(to, "INFO", 2, joinBody(1, lobby)))
	s.gate.Lock() // the reply is sent when the reader waits already
	for i := range 100 {
		all.WriteString(inDialog(to, "UPDATE", 3+i, ""))
	}
	w.send("%s", all.String())
	eventually(t, "the reader waits", func() bool { return s.front.Stalled(time.Now().Add(time.Hour)) })
	s.gate.Unlock()
	w.want(200)
	w.ok(w.read())
	eventually(t, "the answer is overdue", func() bool { return s.front.LongestUnanswered() > time.Second })
	s.front.SweepAt(time.Now())
	if !s.front.Stalled(time.Now()) {
		t.Error("the connection was closed")
	}
}

// The answer to an instant message lies unread while the device's own message waits for the pool.
func TestInstantMessageSparesUnreadDevice(t *testing.T) {
	suite.Long(t)
	const timeout = 3 * time.Second
	s := allowDirect(serve(t, func(c *sipfront.Config) { c.AnswerTimeout = timeout }), true)
	alice, room := s.messenger("alice", "phone", ""), s.conversation("bob", "alice")
	s.writeByWeb("bob", room, "question")
	question := alice.next("MESSAGE")
	func() {
		s.gate.Lock()
		defer s.gate.Unlock()
		alice.send("%s", change(request("MESSAGE", addressOf("bob"), 2, "hello", "Content-Type: text/plain"),
			"From", alice.from))
		eventually(t, "the reader waits", func() bool { return s.front.Stalled(time.Now().Add(time.Hour)) })
		alice.reply(question, 200)
		time.Sleep(timeout + time.Second)
	}()
	if m := alice.read(); m == nil || m.Status() != 200 {
		t.Fatalf("instead of the answer: %s", m)
	}
	s.awaitDelivery("alice", room, 2) // her own message needs no delivery
}

// Requests that never wait, such as ACK, do not make later ones wait longer than for the next turn.
func TestPassingRequestsLeaveNoDebt(t *testing.T) {
	s := serve(t, limited(5, 2))
	w := s.wire()
	to := w.open()
	w.send("%s", strings.Repeat(inDialog(to, "ACK", 1, ""), 3000)) // ten minutes of the rate
	w.send("%s", inDialog(to, "UPDATE", 2, ""))
	w.want(200)
}

// inDialog returns a request of the device's dialog, for sending it without waiting for its answer.
func (d *device) inDialog(a wish) string {
	d.seq++
	r := change(inDialog(a.to, a.method, d.seq, a.body), "From", "From: "+d.from)
	return change(change(r, "Call-ID", fmt.Sprint("Call-ID: c", d.call)), "Via", "Via: "+d.via)
}

// Behind a proxy, a user above the rate holds up nobody else, and is refused only when the queue is full.
func TestSlowedUserHoldsUpNobody(t *testing.T) {
	s := serve(t, limited(standstill, 5))
	w := s.wire()
	alice, bob := w.proxied("alice", 1), w.proxied("bob", 2)
	hers, his := alice.enter(), bob.enter()
	for range 3 {
		bob.do(his("UPDATE", ""))
	}
	padding := "Subject: " + strings.Repeat("x", 3000) + "\r\nMax-Forwards: 70"
	for range 1000 { // more than a sign-in with 200 rooms and 80 contacts
		w.send("%s", change(bob.inDialog(his("UPDATE", "")), "Max-Forwards", padding))
	}
	m := alice.do(hers("INFO", postBody(2, lobby, aliceURI, "still here")))
	if !strings.Contains(m.Header("From"), "alice") {
		t.Errorf("a request of bob was answered: %s", m)
	}
	for range 2 { // for alice and for bob, whose answer is read
		w.until("still here")
	}
	eventually(t, "all answers are read", func() bool { return s.front.LongestUnanswered() == 0 })
	if m := bob.try(his("UPDATE", "")); m.Status() != 486 || m.Header("Retry-After") == "" {
		t.Errorf("%s", m)
	}
}

func TestSlowedBehindProxy(t *testing.T) {
	s := serve(t, limited(200, 2))
	w := s.wire()
	alice := w.proxied("alice", 1)
	hers := alice.enter()
	const posts = 100
	for i := range posts {
		w.send("%s", alice.inDialog(hers("INFO", postBody(2+i, lobby, aliceURI, fmt.Sprint(i)))))
	}
	for range posts {
		w.want(200)
	}
	checkNumbered(t, s, posts)
}

// checkNumbered checks that the lobby has the messages 0 to n-1, each once and in order.
func checkNumbered(t *testing.T, s *server, n int) {
	t.Helper()
	all := s.messagesOf(lobby)
	if len(all) != n {
		t.Fatalf("%d messages, want %d", len(all), n)
	}
	for i, m := range all {
		if m.Text != fmt.Sprint(i) {
			t.Errorf("message %d says %s", i, m.Text)
		}
	}
}

// A client over UDP repeats the requests that wait. None of them is refused or handled twice.
func TestSlowedOverUDP(t *testing.T) {
	s, dial := peers(t, limited(100, 2))
	u, over := dial()
	u.send(over(request("INVITE", poolURI, 1, "")))
	_, to, _ := strings.Cut(u.until("1 INVITE"), "\r\nTo: ")
	to, _, _ = strings.Cut(to, "\r\n")
	u.send(over(change(request("ACK", poolURI, 1, ""), "To", "To: "+to)))
	u.send(over(inDialog(to, "INFO", 2, joinBody(1, lobby))))
	u.until("rpl:join")
	const posts = 50
	var sent []string
	for i := range posts {
		sent = append(sent, over(inDialog(to, "INFO", 3+i, postBody(2+i, lobby, aliceURI, fmt.Sprint(i)))))
		u.send(sent[i])
	}
	for _, again := range sent[posts-40:] {
		u.send(again)
	}
	for answered := map[string]bool{}; len(answered) < posts; {
		m := u.until(" INFO\r\n")
		if strings.HasPrefix(m, "SIP/2.0 200") {
			answered[m] = true
		} else if strings.HasPrefix(m, "SIP/2.0") {
			t.Fatal(m)
		}
	}
	u.send(over(inDialog(to, "UPDATE", 3+posts, "")))
	for m := ""; !strings.Contains(m, " UPDATE\r\n"); {
		if m = u.until("CSeq"); strings.HasPrefix(m, "SIP/2.0") && !strings.HasPrefix(m, "SIP/2.0 200") {
			t.Fatal(m)
		}
	}
	checkNumbered(t, s, posts)
}

// A softphone on another machine gets a long message in packets that need no fragments.
func TestLongTextOverUDP(t *testing.T) {
	s, dial := peers(t, limited(100, 100))
	u, over := dial()
	u.send(over(request("MESSAGE", lobbyAddress, 1, "hello", "Content-Type: text/plain")))
	eventually(t, "alice is in the room", func() bool { return s.joined(lobby, "alice") })
	bob := s.client("bob")
	bob.Join(lobby)
	bob.Post(lobby, strings.Repeat("word ", 600)+"END")
	for m := ""; !strings.Contains(m, "END"); {
		if m = u.read(); len(m) > 1300 {
			t.Fatalf("a packet of %d bytes", len(m))
		}
		if strings.HasPrefix(m, "MESSAGE") {
			u.send(answerTo(m))
		}
	}
}
