package sipfront_test

import (
	"fmt"
	"net"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"time"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/sipfront"
	"parley/sipfront/siptest"
)

const lyncAgent = "UCCAPI/15.0.5023.1000 OC/15.0.5023.1000 (Skype for Business)"

func TestServerCheck(t *testing.T) {
	s := serve(t, challenged)
	for agent, want := range map[string]string{lyncAgent: "RTC/5.0", "baresip v1.0.0": "parley"} {
		d := s.wire().device("desk", 5001)
		d.more = []string{"User-Agent: " + agent}
		challenge, registered := d.try(enrolling), d.do(enrolling)
		if challenge.Header("Server") != want || registered.Header("Server") != want {
			t.Errorf("%s:\n%s\n%s", agent, challenge, registered)
		}
		if !strings.Contains(registered.Header("Allow-Events")+",", ",presence,") {
			t.Errorf("%s", registered)
		}
	}
}

// Whatever From a NEGOTIATE has, the connection stays that of one client, and is closed when its sign-in ends.
func TestNegotiate(t *testing.T) {
	s := serve(t, challenged)
	for _, from := range []string{"<sip:192.0.2.7:64100>", "<sip:anonymous@anonymous.invalid>", "<" + aliceURI + ">"} {
		w := s.wire()
		host := w.device("host", 5001)
		host.from = from + ";tag=n"
		negotiate := wish{method: "NEGOTIATE", uri: "sip:127.0.0.1:5061", lines: []string{"Compression: LZ77-8K"}}
		if m := host.try(negotiate); m.Status() != 501 {
			t.Errorf("%s", m)
		}
		d := w.microsoftDevice("desk", 5001)
		d.do(enrolling)
		d.do(inviting)
		s.must(&chatcmd.SetDeviceRule{Required: true})
		w.closed()
		s.must(&chatcmd.SetDeviceRule{})
	}
}

func TestProvisioningOfRequestedGroups(t *testing.T) {
	m := serve(t, nil).wire().device("desk", 5001).do(wish{method: "SUBSCRIBE", uri: aliceURI,
		lines: []string{"Event: vnd-microsoft-provisioning-v2", "Supported: ms-piggyback-first-notify"},
		body:  `<provisioningGroupList><provisioningGroup name="ServerConfiguration"/></provisioningGroupList>`})
	if body := string(m.Body); !strings.Contains(body, `"ServerConfiguration"`) || !strings.Contains(body, poolURI) {
		t.Errorf("%s", m)
	}
}

// tap records what is read from a connection.
type tap struct {
	net.Conn
	mu   sync.Mutex
	read strings.Builder
}

func (c *tap) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.read.Write(b[:n])
	return n, err
}

// A post during a renewal of the keys arrives after it, signed with the new keys.
func TestRenewalHoldsDeliveries(t *testing.T) {
	s := signed(t)
	heard := new(tap)
	alice := s.client("alice", byNTLM, func(o *siptest.Options) {
		o.Hasty, o.Wrap = true, func(c net.Conn) net.Conn { heard.Conn = c; return heard }
	})
	bob := s.client("bob")
	alice.Join(lobby)
	bob.Join(lobby)
	alice.Unsigned(true)
	alice.Do(siptest.Request{Method: "REGISTER", URI: "sip:" + domain, To: aliceURI})
	bob.Post(lobby, "meanwhile")
	bob.Expect(lobby, "meanwhile")
	_, opaque, _ := strings.Cut(alice.Register().Header("Authentication-Info"), "opaque=")
	alice.Unsigned(false)
	alice.Expect(lobby, "meanwhile")
	check(t, alice, bob)

	heard.mu.Lock()
	defer heard.mu.Unlock()
	before, _, _ := strings.Cut(heard.read.String(), "meanwhile")
	if last := before[strings.LastIndex(before, "Authentication-Info"):]; strings.Count(before, opaque) < 2 ||
		!strings.Contains(last, opaque) {
		t.Errorf("the post came before the end of the renewal, or with the previous keys: %s", last)
	}
}

const (
	firstServer = "SIP/2.0/TLS 10.9.0.1:%d;branch=z9hG4bK1;branched=FALSE;ms-received-port=%[1]d"
	lastServer  = "SIP/2.0/TLS 10.9.0.2:%d;branch=z9hG4bK2;branched=FALSE"
	lyncVia     = "SIP/2.0/TLS 192.168.0.7:64100;received=192.0.2.7;ms-received-port=64100;ms-received-cid=A5"
)

func twoServers(e *sipfront.FrontEnd) {
	e.Asserts, e.Servers = []string{domain}, []netip.Prefix{netip.MustParsePrefix("10.9.0.0/24")}
}

// through returns the Via of a request that has passed two Front Ends, whose connections have this source port.
func through(port int, client string) string {
	return fmt.Sprintf(lastServer, port) + ", " + fmt.Sprintf(firstServer, port) + ", " + client
}

func TestTrustFrom(t *testing.T) {
	refused := func(d *device, status int, reason string) {
		t.Helper()
		if m := d.try(inviting); m.Status() != status || !strings.Contains(m.Header("ms-diagnostics"), reason) {
			t.Errorf("want %d with %q: %s", status, reason, m)
		}
	}
	s := withFrontEnd(t, domain)
	refused(s.showing(s.own).proxied("alice", 1), 401, "trust_from is not set for "+frontName)
	if s.logged("trust_from is not set") == 0 {
		t.Error("the server log does not name the setting")
	}

	s = withChangedFrontEnd(t, func(e *sipfront.FrontEnd) { e.Asserts, e.TrustFrom = []string{domain}, true })
	w := s.showing(s.own)
	for _, a := range outside {
		if m := w.proxied("alice", 1).try(a); m.Status() != 200 {
			t.Errorf("%s", m)
		}
	}
	stranger, _ := certificate(t)
	refused(s.showing().proxied("alice", 1), 401, "")
	refused(s.showing(stranger).proxied("alice", 1), 401, "")
	refused(w.proxied("mallory", 2), 403, "not enabled")
	federated := w.proxied("alice", 3)
	federated.from = "<sip:alice@fabrikam.test>;tag=f"
	refused(federated, 401, "not among the asserts")
	federated.from = "<" + aliceURI + ";x@fabrikam.test>;tag=f"
	refused(federated, 401, "more than one @")
	for identity, status := range map[string]int{"bob@" + domain: 403, "alice@fabrikam.test": 401} {
		d := w.proxied("alice", 4) // an identity takes precedence over From, even if it is ignored
		d.more = append(d.more, "P-Asserted-Identity: <sip:"+identity+">")
		refused(d, status, "P-Asserted-Identity")
	}
}

// The Via of a listed server is not part of a client's way, and a client cannot pass for such a server.
func TestSeveralFrontEnds(t *testing.T) {
	s := withChangedFrontEnd(t, twoServers)
	alice := s.showing(s.own).vouched("alice", 1)
	alice.via = through(50001, lyncVia+", SIP/2.0/TLS 10.9.0.3, SIP/2.0/TLS 198.51.100.1")
	in := alice.enter()
	if e := s.ofKind(event.KindSignedIn).Await(1)[0].Event.(*event.SignedIn); e.Address != "192.0.2.7" {
		t.Errorf("the audit log has the address %s", e.Address)
	}
	alice.more = nil // there is no identity inside a dialog
	alice.via = strings.ReplaceAll(alice.via, "50001", "50002")
	if m := alice.try(in("UPDATE", "")); m.Status() != 200 {
		t.Errorf("on the next connections: %s", m)
	}
	alice.via = strings.Replace(alice.via, "ms-received-port=64100", "ms-received-port=64101", 1)
	if m := alice.try(in("UPDATE", "")); m.Status() != 401 {
		t.Errorf("from another client with the same address: %s", m)
	}
}

// A front end that was away for too long gets its goodbyes, although its Via has a new port.
func TestGoodbyeForFrontEndWithNewPort(t *testing.T) {
	s := withChangedFrontEnd(t, twoServers)
	s.calls.Close()
	alice := s.showing(s.own).vouched("alice", 1)
	alice.via = through(50001, lyncVia)
	alice.enter()
	alice.conn.Close()
	eventually(t, "alice has left", func() bool {
		s.front.SweepAt(time.Now().Add(11 * time.Minute))
		return !s.joined(lobby, "alice")
	})
	bob := s.showing(s.own).vouched("bob", 2)
	bob.via = through(50002, lyncVia)
	bob.do(inviting)
	bob.until("BYE sip:alice1@")
}

func TestServiceBehindFrontEnd(t *testing.T) {
	s := withFrontEnd(t, domain)
	w := s.showing(s.own)
	for i, c := range []struct {
		uri, to string
		status  int
	}{
		{poolURI + ":5061;transport=tls", poolURI, 200},
		{poolURI + ":5061", poolURI + ":5061", 200},
		{"sip:n1.contoso.test:5061;transport=tls;ms-fe=n1.contoso.test", poolURI, 200},
		{"sip:parley@n1.contoso.test", poolURI, 200},
		{poolURI, "sip:parley@fabrikam.test", 404},
	} {
		d := w.vouched("alice", i+1)
		if m := d.try(wish{method: "INVITE", uri: c.uri, to: "<" + c.to + ">"}); m.Status() != c.status {
			t.Errorf("%s for %s: %s", c.uri, c.to, m)
		}
	}
}
