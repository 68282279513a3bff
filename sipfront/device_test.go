package sipfront_test

import (
	"bufio"
	"fmt"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/log/event"
	"parley/sipfront"
	"parley/sipfront/siptest"
)

// device is a Digest client of alice. Several can use one wire, as behind a proxy.
type device struct {
	*wire
	from, via, contact string
	more               []string // further header lines of each request
	call, seq          int
	proof              string // its last credentials
}

const lobbyAddress = "sip:room-lobby@contoso.test"

var calls int // of all devices

func (w *wire) device(name string, port int) *device {
	return &device{wire: w, from: "<" + aliceURI + ">;tag=" + name, via: fmt.Sprintf("SIP/2.0/TCP 127.0.0.1:%d", port),
		contact: fmt.Sprintf("<sip:%s@127.0.0.1:%d>", name, port)}
}

// microsoftDevice is device for a client that speaks Microsoft's dialect.
func (w *wire) microsoftDevice(name string, port int) *device {
	d := w.device(name, port)
	d.from += ";epid=" + name
	d.more = []string{"Supported: gruu-10"}
	return d
}

// wish is a request. With a To it belongs to the device's dialog.
type wish struct {
	method, uri, to, body string
	lines                 []string
}

var (
	enrolling = wish{method: "REGISTER", uri: "sip:contoso.test", lines: []string{"Expires: 600"}}
	inviting  = wish{method: "INVITE", uri: poolURI}
	outside   = []wish{enrolling, inviting, writing("hello"),
		{method: "SUBSCRIBE", uri: aliceURI, lines: []string{"Event: vnd-microsoft-roaming-self", "Supported: ms-piggyback-first-notify"}},
		{method: "SERVICE", uri: aliceURI}}
)

func writing(text string) wish {
	return wish{method: "MESSAGE", uri: lobbyAddress, body: text, lines: []string{"Content-Type: text/plain"}}
}

// try sends a request once.
func (d *device) try(a wish, credentials ...string) *siptest.Message {
	d.t.Helper()
	d.seq++
	calls++
	lines := slices.Concat(a.lines, d.more, credentials)
	if a.method != "MESSAGE" {
		lines = append(lines, "Contact: "+d.contact)
	}
	r := change(change(request(a.method, a.uri, d.seq, a.body, lines...), "From", "From: "+d.from), "Via", "Via: "+d.via+fmt.Sprint(";branch=z9hG4bK", calls))
	call := calls
	switch {
	case a.to != "":
		r, call = change(r, "To", "To: "+a.to), d.call
	case a.method == "REGISTER":
		r = change(r, "To", "To: <"+aliceURI+">")
	case a.method == "INVITE":
		d.call = call
	}
	d.send("%s", change(r, "Call-ID", fmt.Sprint("Call-ID: c", call)))
	m := d.answer()
	if m == nil {
		d.t.Fatalf("%s: the connection has ended", a.method)
	}
	return m
}

// do sends a request, answers a challenge, and expects success.
func (d *device) do(a wish) *siptest.Message {
	d.t.Helper()
	m := d.try(a)
	if m.Status() == 401 {
		d.proof = digestOf(m, "SHA-256", a.method, a.uri, "00000001")
		m = d.try(a, d.proof)
	}
	if m.Status() != 200 {
		d.t.Fatalf("%s", m)
	}
	return m
}

// challenged checks that each request is answered with a challenge.
func (d *device) challenged(all []wish, credentials ...string) {
	d.t.Helper()
	for _, a := range all {
		if m := d.try(a, credentials...); m.Status() != 401 {
			d.t.Errorf("%s from %s by %s with %q: %s", a.method, d.from, d.via, credentials, m.Start)
		}
	}
}

// delivered returns the next request of the server.
func (w *wire) delivered() *siptest.Message {
	w.t.Helper()
	if len(w.infos) > 0 {
		m := w.infos[0]
		w.infos = w.infos[1:]
		return m
	}
	m := w.read()
	w.ok(m)
	return m
}

// datagramWire is a wire to a server's second listener, which is UDP.
func (s *server) datagramWire() *wire {
	c, err := net.Dial("udp", s.addrs[1].String())
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { c.Close() })
	return &wire{t: s.t, conn: c, r: bufio.NewReaderSize(c, 64<<10)}
}

func challengedWithUDP(c *sipfront.Config) {
	challenged(c)
	c.Listeners = append(c.Listeners, sipfront.Listener{Network: "udp", Addr: "127.0.0.1:0"})
}

// A second client on the connection of a user who has signed in needs the password, whatever it repeats of the first.
func TestSecondDevice(t *testing.T) {
	s := serve(t, challenged)
	same := func(*device) {}
	microsoft := func(d *device) {
		d.from += ";epid=e"
		d.more = append(d.more, "Supported: gruu-10")
	}
	withLine := func(line string) func(*device) {
		return func(d *device) {
			d.more = []string{line}
			microsoft(d)
		}
	}
	for name, c := range map[string]struct{ both, second func(*device) }{
		"second Via": {func(d *device) {
			d.via = "SIP/2.0/TCP 127.0.0.1:9;branch=z9hG4bKp, " + d.via
			microsoft(d)
		}, same},
		"Via line":     {withLine("Via: SIP/2.0/TCP 127.0.0.1:9"), same},
		"Path":         {withLine("Path: <sip:127.0.0.1:9;lr>"), same},
		"Record-Route": {withLine("Record-Route: <sip:127.0.0.1:9;lr>"), same},
		"other tag":    {same, func(d *device) { d.from += "x" }},
		"other Via":    {microsoft, func(d *device) { d.via += "1" }},
		"other epid":   {microsoft, func(d *device) { d.from += "2" }},
		"same epid and instance": {func(d *device) { d.from += ";epid=e"; d.contact += `;+sip.instance="<urn:uuid:1>"` },
			func(d *device) { d.from = strings.Replace(d.from, "tag=", "tag=x", 1) }},
		"another user was there": {microsoft, func(d *device) {
			bob := *d
			bob.from = "<sip:bob@contoso.test>;tag=b"
			bob.challenged([]wish{inviting})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			first := s.wire().device("desk", 5001)
			first.t = t
			c.both(first)
			first.do(enrolling)
			second := *first
			c.second(&second)
			second.challenged(outside)
			for _, a := range outside {
				first.proof = ""
				if first.do(a); first.proof != "" {
					second.challenged([]wish{a}, first.proof)
				}
			}
			first.do(enrolling)
			second.challenged([]wish{enrolling}, first.proof)
			second.from += ";epid=new" // a device that has used no nonce yet
			second.challenged([]wish{enrolling}, first.proof)
		})
	}
}

// Behind a relay without a Via of its own, anybody can copy what identifies a registered client.
func TestNoRequestWithoutCredentials(t *testing.T) {
	s := serve(t, challenged)
	for _, d := range []*device{s.wire().device("desk", 5001), s.wire().microsoftDevice("desk", 5001)} {
		d.do(enrolling)
		d.challenged(outside)
		d.do(writing("help"))
	}
}

// The tags of a dialog are not enough for a request that comes another way, or over UDP.
func TestDialogOfOther(t *testing.T) {
	s := serve(t, challengedWithUDP)
	const proxy = "SIP/2.0/TCP 127.0.0.1:9;branch=z9hG4bKp, "
	for _, c := range []struct {
		w             *wire
		first, second string
	}{
		{s.wire(), "SIP/2.0/TCP 127.0.0.1:5001", "SIP/2.0/TCP 127.0.0.1:5002"},
		{s.wire(), proxy + "SIP/2.0/TCP desk.test;received=127.0.0.2", proxy + "SIP/2.0/TCP desk.test;received=127.0.0.3"},
		{s.wire(), proxy + "SIP/2.0/UDP desk.test", proxy + "SIP/2.0/UDP desk.test"},
		{s.datagramWire(), "SIP/2.0/UDP 127.0.0.1:5001", "SIP/2.0/UDP 127.0.0.1:5001"},
	} {
		first := c.w.device("desk", 5001)
		first.via = c.first
		to := first.do(inviting).Header("To")
		first.send("%s", change(change(request("ACK", poolURI, first.seq, ""), "To", "To: "+to), "Call-ID", fmt.Sprint("Call-ID: c", first.call)))
		second := *first
		second.via, second.seq = c.second, 1000
		for _, method := range []string{"INFO", "UPDATE", "INVITE", "BYE"} {
			second.challenged([]wish{{method: method, uri: poolURI, to: to}})
		}
		first.do(wish{method: "UPDATE", uri: poolURI, to: to})
	}
	c := s.client("bob", func(o *siptest.Options) { o.Addr, o.UDP = s.addrs[1].String(), true })
	c.Join(lobby)
	check(t, c)
}

// The headers of a message to an ordinary client are no dialog in which its receiver could act.
func TestPlainIsNoDialog(t *testing.T) {
	s := serve(t, challenged)
	d := s.wire().device("desk", 5001)
	d.do(writing("help"))
	m := d.delivered()
	r := change(change(request("INFO", poolURI, 9, joinBody(1, ops)), "From", "From: "+m.Header("To")), "To", "To: "+m.Header("From"))
	d.send("%s", change(change(r, "Call-ID", "Call-ID: "+m.Header("Call-ID")), "Via", "Via: "+d.via))
	d.want(481)
}

// Each ordinary device behind a proxy gets messages at the contact that it has registered last.
func TestContactsOfDevices(t *testing.T) {
	s := serve(t, challenged)
	bob := s.client("bob")
	bob.Join(lobby)
	w := s.wire()
	desk, phone := w.device("desk", 5001), w.device("phone", 5002)
	for i, d := range []*device{desk, phone} {
		d.contact += fmt.Sprintf(`;+sip.instance="<urn:uuid:%d>"`, i)
		d.do(enrolling)
	}
	desk.do(writing("join"))
	w.delivered()
	phone.do(writing("join"))
	w.delivered()
	reaches := func(want ...string) {
		t.Helper()
		bob.Post(lobby, "hello")
		desk.do(writing("help")) // its answer comes after the post
		var got []string
		for m := w.delivered(); string(m.Body) == "Bob: hello"; m = w.delivered() {
			got = append(got, strings.Fields(m.Start)[1])
		}
		if slices.Sort(got); !slices.Equal(got, want) {
			t.Errorf("the post went to %q, want %q", got, want)
		}
	}
	reaches("sip:desk@127.0.0.1:5001", "sip:phone@127.0.0.1:5002")

	other := *phone
	other.contact = strings.Replace(phone.contact, "phone@", "other@", 1)
	other.challenged([]wish{enrolling})
	reaches("sip:desk@127.0.0.1:5001", "sip:phone@127.0.0.1:5002")
	other.do(enrolling)
	reaches("sip:desk@127.0.0.1:5001", "sip:other@127.0.0.1:5002")
	other.do(wish{method: "REGISTER", uri: enrolling.uri, lines: []string{"Expires: 0"}})
	reaches("sip:desk@127.0.0.1:5001")
}

// A client leaves its room when a message for it has failed, also if the proxy that says so cannot sign.
func TestUndelivered(t *testing.T) {
	s := serve(t, nil)
	bob := s.client("bob")
	bob.Join(lobby)
	for _, status := range []int{302, 400, 404, 405, 410, 415, 430, 477, 480, 486, 500, 501, 503, 603} {
		for _, ordinary := range []bool{false, true} {
			d := s.wire().device("desk", 5001)
			if ordinary {
				d.do(writing("join"))
			} else {
				d.do(wish{method: "INFO", uri: poolURI, to: d.do(inviting).Header("To"), body: joinBody(1, lobby)})
			}
			d.delivered()
			bob.Post(lobby, "hello")
			d.send("%s", strings.Replace(answerTo(d.read().String()), "200 OK", fmt.Sprint(status, " No"), 1))
			eventually(t, fmt.Sprint("parted after ", status), func() bool { return !s.joined(lobby, "alice") })
			if !ordinary && d.read().Method() != "BYE" {
				t.Errorf("%d: the client is not told", status)
			}
		}
	}
	check(t, bob)

	s = signed(t)
	alice := s.client("alice", byNTLM, func(o *siptest.Options) { o.Silent = true })
	alice.Join(lobby)
	m := alice.InDialog("UPDATE", nil, nil)
	info := fmt.Appendf(nil, "SIP/2.0 480 Gone\r\nVia: %s\r\nFrom: %s\r\nTo: %s\r\nCall-ID: %s\r\nCSeq: 1 INFO\r\nContent-Length: 0\r\n\r\n",
		m.Header("Via"), m.Header("To"), m.Header("From"), m.Header("Call-ID"))
	alice.Unsigned(true)
	alice.Write(info)
	alice.ExpectRequest("BYE")
	check(t, alice)
	eventually(t, "parted", func() bool { return !s.joined(lobby, "alice") })
}

// A client may decline a probe, but a proxy's failure ends the session.
func TestProbeAnswers(t *testing.T) {
	s := serve(t, nil)
	d := s.wire().device("desk", 5001)
	d.do(writing("join"))
	d.delivered()
	for _, status := range []string{"405 No", "501 No", "486 Busy Here", "603 Decline", "480 Gone"} {
		d.do(outside[4]) // when this is answered, the last answer was handled
		if d.infos = nil; !s.joined(lobby, "alice") {
			t.Fatalf("parted before %s", status)
		}
		s.front.ProbeAll()
		d.send("%s", strings.Replace(answerTo(d.read().String()), "200 OK", status, 1))
	}
	eventually(t, "parted", func() bool { return !s.joined(lobby, "alice") })
}

// A client is in its rooms no longer than it is registered. Over UDP that is short, because its address may get a new owner.
func TestRegistrationEnds(t *testing.T) {
	for _, c := range []struct {
		udp, registers, ordinary bool
		stays                    time.Duration
	}{{false, true, true, 150 * time.Second}, {false, true, false, 150 * time.Second}, {true, true, true, 2 * time.Minute}, {true, false, true, 2 * time.Minute}} {
		s := serve(t, challengedWithUDP)
		d := s.wire().device("desk", 5001)
		if c.udp {
			d.wire = s.datagramWire()
		}
		start := time.Now()
		if c.registers {
			m := d.do(wish{method: "REGISTER", uri: enrolling.uri, lines: []string{"Expires: 150"}})
			if got := m.Header("Expires"); got != "120" {
				t.Errorf("%+v: expires in %s", c, got)
			}
		}
		if c.ordinary {
			d.do(writing("join"))
		} else {
			d.do(wish{method: "INFO", uri: poolURI, to: d.do(inviting).Header("To"), body: joinBody(1, lobby)})
		}
		d.delivered()
		s.front.SweepDialogs(start.Add(c.stays - time.Second))
		s.user("frank", true) // a Part would be decided before this
		if !s.joined(lobby, "alice") {
			t.Errorf("%+v: parted too early", c)
		}
		s.front.SweepDialogs(time.Now().Add(c.stays + time.Second))
		eventually(t, "parted", func() bool { return !s.joined(lobby, "alice") })
		if e := s.ofKind(event.KindParted).Await(1); e[0].Event.(*event.Parted).Reason != event.PartExpired {
			t.Errorf("%+v: %+v", c, e[0].Event)
		}
	}
}
