package sipfront_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"parley/log/event"
	"parley/sipfront"
	"parley/sipfront/siptest"
)

func registering(seq int, lines ...string) string {
	return change(request("REGISTER", "sip:contoso.test", seq, "", lines...), "To", "To: <"+aliceURI+">")
}

// Each contact of a registration has its own expiry and is listed in the answer. Replacing one does not end the
// registration (RFC 3261 section 10.3).
func TestContacts(t *testing.T) {
	s := serve(t, nil)
	w := s.wire()
	ask := func(seq int, lines ...string) string {
		t.Helper()
		w.send("%s", registering(seq, lines...))
		m := w.want(200)
		out := m.Header("Expires") + ":"
		for _, c := range m.Headers("Contact") {
			uri, params, _ := strings.Cut(c, ">;")
			exp, _, _ := strings.Cut(params, ";")
			out += " " + strings.TrimPrefix(uri, "<sip:alice@") + " " + strings.TrimPrefix(exp, "expires=")
		}
		return out
	}
	const one, two = "Contact: <sip:alice@127.0.0.1:5060>", "Contact: <sip:alice@192.0.2.7:5060>"
	for i, c := range []struct {
		lines []string
		want  string
	}{
		{[]string{one + ";expires=600, <sip:alice@192.0.2.7:5060>;expires=60"}, "600: 127.0.0.1:5060 600 192.0.2.7:5060 60"},
		{[]string{two, one + ";expires=0", "Expires: 300"}, "300: 192.0.2.7:5060 300"},
		{[]string{one, "Expires: 400"}, "400: 192.0.2.7:5060 300 127.0.0.1:5060 400"},
		{[]string{one + ";expires=0"}, "300: 192.0.2.7:5060 300"},
	} {
		if got := ask(i+1, c.lines...); got != c.want {
			t.Errorf("%q: %q, want %q", c.lines, got, c.want)
		}
		if s.front.Sessions() != 1 {
			t.Errorf("%q: nobody is signed in", c.lines)
		}
	}
	if got := ask(9, "Contact: *", "Expires: 0"); got != "0:" || s.front.Sessions() != 0 {
		t.Errorf("the end: %q, %d sessions", got, s.front.Sessions())
	}
	w.send("%s", registering(10, two+";expires=60", "Contact: *"))
	w.want(400)
}

// An answer says from where its request came (RFC 3261 section 18.2.1, RFC 3581 section 4), unless the request
// already has the same address.
func TestVia(t *testing.T) {
	s := serve(t, nil)
	w := s.wire()
	port := fmt.Sprint(w.conn.LocalAddr().String()[strings.LastIndexByte(w.conn.LocalAddr().String(), ':')+1:])
	for i, c := range []struct{ via, want string }{
		{"SIP/2.0/TCP 127.0.0.1:9;branch=z9hG4bKa", "SIP/2.0/TCP 127.0.0.1:9;branch=z9hG4bKa"},
		{"SIP/2.0/TCP 10.1.2.3:5060;rport;branch=z9hG4bKa", "SIP/2.0/TCP 10.1.2.3:5060;rport=" + port + ";branch=z9hG4bKa;received=127.0.0.1"},
		{"SIP/2.0/TCP 127.0.0.1;branch=z9hG4bKa;rport", "SIP/2.0/TCP 127.0.0.1;branch=z9hG4bKa;rport=" + port + ";received=127.0.0.1"},
		{"SIP/2.0/TCP host.test;branch=z9hG4bKa", "SIP/2.0/TCP host.test;branch=z9hG4bKa;received=127.0.0.1"},
		{"SIP/2.0/TCP a.test;x=\"a;rport,\", SIP/2.0/UDP b;rport", "SIP/2.0/TCP a.test;x=\"a;rport,\";received=127.0.0.1, SIP/2.0/UDP b;rport"},
	} {
		w.send("%s", change(request("OPTIONS", poolURI, i+1, "", "Via: SIP/2.0/TCP next.test;rport"), "Via", "Via: "+c.via))
		m := w.want(200)
		if got := m.Headers("Via"); len(got) != 2 || got[0] != c.want || got[1] != "SIP/2.0/TCP next.test;rport" {
			t.Errorf("%s\nis answered %q, want\n%s", c.via, got, c.want)
		}
	}
}

// An answer has as many media as the offer, and refuses all except the chat (RFC 3264 section 6).
func TestOffer(t *testing.T) {
	s := serve(t, nil)
	w := s.wire()
	w.send("%s", request("INVITE", poolURI, 1, "v=0\r\nm=audio 4000 RTP/AVP 0 8\r\nm=message 5060 sip null\r\n", "Content-Type: application/sdp"))
	m := w.want(200)
	if body := string(m.Body); strings.Count(body, "m=") != 2 || !strings.Contains(body, "m=audio 0 RTP/AVP 0 8\r\nm=message ") {
		t.Errorf("%s", body)
	}
}

// If a client does not support session timers, the server refreshes the session, and does not disconnect the client.
func TestIdleClient(t *testing.T) {
	const expires = time.Hour
	s := serve(t, func(c *sipfront.Config) { c.SessionExpires = expires })
	w := s.wire()
	w.send("%s", request("INVITE", poolURI, 1, ""))
	m := w.want(200)
	if got := m.Header("Session-Expires"); got != "3600;refresher=uas" || m.Header("Require") != "" {
		t.Fatalf("%s", m)
	}
	w.send("%s", change(request("ACK", poolURI, 1, ""), "To", "To: "+m.Header("To")))
	s.front.SweepDialogs(time.Now().Add(expires/2 + time.Second))
	r := w.read()
	if r == nil || r.Method() != "UPDATE" {
		t.Fatalf("%v", r)
	}
	w.ok(r)
}

// Notifications belong to the dialog of their SUBSCRIBE, also after it is refreshed. Every subscription has its own dialog.
func TestNotifications(t *testing.T) {
	s := serve(t, nil)
	s.client("alice")
	s.awaitStatus(aliceURI, "connected")
	w := s.wire()
	for i, c := range []struct{ event, body, want string }{
		{"presence", "", `<basic>open</basic>`},
		{"vnd-microsoft-roaming-self", "", `<roamingData`},
		{"registration", "", ``},
		{"presence", `<batchSub><action><adhocList><resource uri="sip:bob@contoso.test"/><resource uri="sip:&lt;x"/></adhocList></action></batchSub>`, `<resource uri="sip:&lt;x">`},
	} {
		id := fmt.Sprint("Call-ID: sub", i)
		w.send("%s", change(request("SUBSCRIBE", aliceURI, 1, c.body, "Event: "+c.event, "Expires: 600"), "Call-ID", id))
		to := w.want(200).Header("To")
		first := w.read()
		w.ok(first)
		w.send("%s", change(change(request("SUBSCRIBE", aliceURI, 2, c.body, "Event: "+c.event, "Expires: 600"), "Call-ID", id), "To", "To: "+to))
		if again := w.want(200).Header("To"); again != to {
			t.Errorf("%s: To %q and then %q", c.event, to, again)
		}
		second := w.read()
		w.ok(second)
		for n, m := range []*siptest.Message{first, second} {
			if m.Method() != "NOTIFY" || m.Header("From") != to || m.Header("CSeq") != fmt.Sprint(n+1, " NOTIFY") || !strings.Contains(string(m.Body), c.want) {
				t.Errorf("%s, notification %d to %s: %s", c.event, n+1, to, m)
			}
		}
	}
}

// A client leaves a room but gets no answer, and repeats it on another connection: the second answer is a success too.
func TestPartAgain(t *testing.T) {
	s := serve(t, nil)
	a := s.client("alice", epid("e1"))
	a.Join(lobby)
	check(t, a)
	part := command(77, "cmd:part", `<chanib uri="`+lobby+`"/>`)
	ask := func(c *siptest.Client) int {
		t.Helper()
		if m := c.InDialog("INFO", []string{"Content-Type: text/plain"}, []byte(part)); m == nil || m.Status() != 200 {
			t.Fatalf("%v", m)
		}
		it := c.ReplyTo(77)
		check(t, c)
		return it.Code
	}
	if got := ask(a); got != 200 {
		t.Errorf("the first time: %d", got)
	}
	a.Close()
	b := s.client("alice", epid("e1"))
	if got := ask(b); got != 200 {
		t.Errorf("again: %d", got)
	}
	b.Join(lobby) // the same command now concerns the new session
	if got := ask(b); got != 200 || s.joined(lobby, "alice") {
		t.Errorf("after another join: %d, still there: %v", got, s.joined(lobby, "alice"))
	}
	s.ofKind(event.KindParted).AwaitExactly(2)
}

// A slow search does not delay other answers.
func TestSlowQuestion(t *testing.T) {
	s := serve(t, nil)
	a := s.client("alice")
	a.Join(lobby)
	a.Post(lobby, "x")
	check(t, a)
	held := make(chan struct{})
	s.pool.mu.Lock()
	s.pool.slow = held
	s.pool.mu.Unlock()
	slow := say(t, a, published("bccontext", `<chanib uri="`+lobby+`"/><bcq><last cnt="3"/></bcq>`))
	quick := say(t, a, published("getserverinfo", ``))
	if it := a.ReplyTo(quick); it == nil || it.Code != 200 {
		t.Errorf("%+v", it)
	}
	close(held)
	a.ReplyTo(slow)
	check(t, a)
}

// All categories that clients publish for persistent chat are stored and can be read again, each with its own versions.
func TestChatCategories(t *testing.T) {
	s := serve(t, nil)
	a := s.client("alice")
	for _, category := range []string{"roomSetting", "roomUpdate", "roomInvitation", "gcFilterSetting"} {
		body := strings.ReplaceAll(publish(7, 0, followed, ""), "roomSetting", category)
		m := a.Do(siptest.Request{Method: "SERVICE", Headers: []string{"Content-Type: application/msrtc-category-publish+xml"}, Body: []byte(body)})
		if m == nil || m.Status() != 200 || !strings.Contains(string(m.Body), `<category name="`+category+`" instance="7"`) {
			t.Errorf("%s: %v", category, m)
		}
	}
	m := a.Do(siptest.Request{Method: "SUBSCRIBE", Headers: []string{"Event: vnd-microsoft-roaming-self", "Supported: ms-piggyback-first-notify"}})
	check(t, a)
	if n := strings.Count(string(m.Body), followed); n != 4 {
		t.Errorf("%d are read back: %s", n, m)
	}
}
