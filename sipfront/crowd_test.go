package sipfront_test

import (
	"bufio"
	"bytes"
	"io"
	"net"
	"net/textproto"
	"strconv"
	"strings"
	"sync"
	"testing"

	"parley/projections/chat"
	"parley/sipfront/siptest"
)

// gateway carries the messages of many clients over one connection to the server.
type gateway struct {
	net.Listener
	server net.Conn

	mu      sync.Mutex
	clients map[string]net.Conn // connections of the clients by user and epid
}

func (s *server) gateway() *gateway {
	s.t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		s.t.Fatal(err)
	}
	up, err := net.Dial("tcp", s.addr)
	if err != nil {
		s.t.Fatal(err)
	}
	g := &gateway{Listener: l, server: up, clients: map[string]net.Conn{}}
	s.t.Cleanup(func() { l.Close(); up.Close() }) //nolint:errcheck // the test has ended
	go g.carry(up, true)
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go g.carry(c, false)
		}
	}()
	return g
}

// carry passes the messages of one connection to the right others.
func (g *gateway) carry(c net.Conn, down bool) {
	r := bufio.NewReader(c)
	for {
		var b bytes.Buffer
		head := textproto.NewReader(bufio.NewReader(io.TeeReader(lines{r}, &b)))
		start, err := head.ReadLine()
		if err != nil {
			return
		}
		if start == "" { // a keep-alive
			continue
		}
		h, err := head.ReadMIMEHeader()
		if err != nil {
			return
		}
		n, _ := strconv.Atoi(h.Get("Content-Length"))
		if _, err := io.CopyN(&b, r, int64(n)); err != nil {
			return
		}
		who := h.Get("From")
		if down != strings.HasPrefix(start, "SIP/2.0") { // a request to a client, or the client's answer
			who = h.Get("To")
		}
		_, epid, _ := strings.Cut(who, ";epid=")
		_, who, _ = strings.Cut(who, "sip:")
		who, _, _ = strings.Cut(who, "@")
		who += " " + epid
		g.mu.Lock()
		to, text := g.server, b.Bytes()
		if down {
			to = g.clients[who]
		} else {
			g.clients[who] = c
			text = bytes.Replace(text, []byte("/TCP 127.0.0.1;"), []byte("/TCP "+c.RemoteAddr().String()+";"), 1) // as in the Via of a real client
		}
		if to != nil {
			to.Write(text) //nolint:errcheck // the client may have disconnected
		}
		g.mu.Unlock()
	}
}

// lines reads only to the end of a line, so that the text after the head is not consumed.
type lines struct{ r *bufio.Reader }

func (l lines) Read(p []byte) (int, error) {
	for i := range p {
		b, err := l.r.ReadByte()
		if err != nil {
			return i, err
		}
		if p[i] = b; b == '\n' {
			return i + 1, nil
		}
	}
	return len(p), nil
}

// Several users sign in over one connection, each with its own scheme, and do not affect each other.
func TestGateway(t *testing.T) {
	s := signed(t)
	g := s.gateway()
	through := func(o *siptest.Options) { o.Addr = g.Addr().String() }
	alice := s.client("alice", through, byNTLM)
	carol := s.client("carol", through)
	bob := s.client("bob", through, byNTLM)
	all := []*siptest.Client{alice, bob, carol}
	for _, c := range all {
		c.Join(lobby)
	}
	for _, from := range all {
		if st := from.Post(lobby, "from "+from.User()); st != 200 {
			t.Errorf("%s posts: %d", from.User(), st)
		}
		for _, to := range all {
			if p := to.Expect(lobby, "from "+from.User()); p.Author != "sip:"+from.User() {
				t.Errorf("%+v", p)
			}
		}
	}
	check(t, all...)

	for range 8 { // more wrong passwords than a connection with one user may send
		if m := s.dial("dave", through, func(o *siptest.Options) { o.Password = "wrong" }).Register(); m == nil || m.Status() == 200 {
			t.Errorf("a wrong password: %v", m)
		}
	}
	bob.Bye()
	eventually(t, "bob is out", func() bool { return !s.joined(lobby, "bob") })
	s.must(&chat.ChangeUser{User: "sip:carol@contoso.test"}) // carol may not chat any more
	eventually(t, "carol is out", func() bool { return !s.joined(lobby, "carol") })
	if st := alice.Post(lobby, "still here"); st != 200 {
		t.Errorf("%d", st)
	}
	alice.Expect(lobby, "still here")
	check(t, alice)
	g.server.Close() //nolint:errcheck // the connection breaks
	eventually(t, "alice is out", func() bool { return !s.joined(lobby, "alice") })
}

// Devices of one user on one connection have keys of their own, and one leaves without the others.
func TestGatewayDevices(t *testing.T) {
	s := signed(t)
	g := s.gateway()
	on := func(epid string) func(*siptest.Options) {
		return func(o *siptest.Options) { o.Addr, o.Epid = g.Addr().String(), epid }
	}
	all := []*siptest.Client{s.client("alice", on("desk"), byNTLM), s.client("alice", on("laptop"), byNTLM), s.client("alice", on("script"))}
	for _, c := range all {
		c.Join(lobby)
	}
	for len(all) > 0 {
		text := strconv.Itoa(len(all))
		if st := all[0].Post(lobby, text); st != 200 {
			t.Fatalf("%d", st)
		}
		for _, c := range all {
			c.Expect(lobby, text)
		}
		all[0].SignOut()
		check(t, all...)
		all = all[1:]
	}
}

// A device that was refused comes back on a new connection to the gateway, and its first handshake succeeds. pidgin-sipe
// takes a further challenge for a wrong password, and gives up.
func TestGatewayAfterRefusal(t *testing.T) {
	s := signed(t)
	g := s.gateway()
	through := func(o *siptest.Options) { o.Addr = g.Addr().String() }
	s.client("bob", through)
	if m := s.dial("alice", through, byNTLM, func(o *siptest.Options) { o.Password = "wrong" }).Register(); m == nil || m.Status() != 401 {
		t.Fatalf("a wrong password: %v", m)
	}
	s.client("alice", through, byNTLM)
}

// Names without a sign-in use memory only for a short time, and too many at the same time are refused.
func TestManyNames(t *testing.T) {
	s := serve(t, challenged)
	w := s.wire()
	w.send("%s", register(1))
	w.want(401)
	for i := range 200 {
		w.send("%s", change(change(register(2), "From", "From: <sip:u"+strconv.Itoa(i)+"@contoso.test>;tag=t"), "To", "To: <sip:u"+strconv.Itoa(i)+"@contoso.test>"))
		w.want(401)
	}
	w.send("%s", register(3))
	w.send("%s", register(4, digestOf(w.want(401), "SHA-256", "REGISTER", "sip:contoso.test", "00000001")))
	w.want(200)
}

func TestLongNameIsRefusedBeforeAChallenge(t *testing.T) {
	w := serve(t, challenged).wire()
	address := "<sip:" + strings.Repeat("a", 5000) + "@contoso.test>"
	w.send("%s", change(change(register(1), "From", "From: "+address+";tag=t"), "To", "To: "+address))
	w.want(400)
	w.send("%s", register(2))
	w.want(401)
}
