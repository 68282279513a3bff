package sipfront_test

import (
	"bufio"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"math/big"
	"net"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"parley/log/event"
	"parley/sipfront"
)

const frontName = "front.contoso.test"

// fronted is a server with a front end. Its first listener is open, for bystanders; the second has TLS, the third TCP.
type fronted struct {
	*server
	authority, own tls.Certificate // of the front end
	roots          *x509.CertPool  // of the node
	calls          net.Listener    // the address of the front end

	mu  sync.Mutex
	log strings.Builder
}

func (s *fronted) Write(b []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.log.Write(b)
}

func (s *fronted) logged(text string) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return strings.Count(s.log.String(), text)
}

// issue returns a certificate of an authority for the front end's name, unless change says otherwise.
func issue(t *testing.T, by tls.Certificate, change func(*x509.Certificate)) tls.Certificate {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	parent, err := x509.ParseCertificate(by.Certificate[0])
	if err != nil {
		t.Fatal(err)
	}
	c := &x509.Certificate{SerialNumber: big.NewInt(2), NotAfter: time.Now().Add(time.Hour), DNSNames: []string{frontName}}
	change(c)
	der, err := x509.CreateCertificate(rand.Reader, c, parent, &key.PublicKey, by.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}
}

func withFrontEnd(t *testing.T, asserts ...string) *fronted {
	return withChangedFrontEnd(t, func(e *sipfront.FrontEnd) { e.Asserts = asserts })
}

func withChangedFrontEnd(t *testing.T, change func(*sipfront.FrontEnd)) *fronted {
	s := new(fronted)
	var theirs *x509.CertPool
	var err error
	s.authority, theirs = certificate(t)
	s.own = issue(t, s.authority, func(*x509.Certificate) {})
	if s.calls, err = net.Listen("tcp", "127.0.0.1:0"); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.calls.Close() })
	cert, roots := certificate(t)
	s.roots = roots
	conf := &tls.Config{Certificates: []tls.Certificate{cert}, ClientAuth: tls.VerifyClientCertIfGiven, ClientCAs: roots}
	s.server = serve(t, func(c *sipfront.Config) {
		c.Logger, c.AnswerTimeout = slog.New(slog.NewTextHandler(s, nil)), 10*time.Minute
		c.Listeners = append(c.Listeners, sipfront.Listener{Network: "tls", Addr: "127.0.0.1:0",
			TLS: &tls.Config{GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) { return conf, nil }}},
			sipfront.Listener{Network: "tcp", Addr: "127.0.0.1:0"})
		c.FrontEnds = []sipfront.FrontEnd{{Name: frontName, Address: s.calls.Addr().String(),
			Roots: func() (*x509.CertPool, error) { return theirs, nil }}}
		change(&c.FrontEnds[0])
		c.OtherPools = []string{"sip:parley@de.contoso.test"}
		c.Certificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &cert, nil }
	})
	return s
}

func (s *fronted) wireOn(c net.Conn, err error) *wire {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { c.Close() })
	return &wire{t: s.t, conn: c, r: bufio.NewReader(c)}
}

func (s *fronted) showing(certs ...tls.Certificate) *wire {
	return s.wireOn(tls.Dial("tcp", s.addrs[1].String(), &tls.Config{RootCAs: s.roots, Certificates: certs}))
}

// vouched returns a device for whose user the proxy vouches.
func (w *wire) vouched(user string, n int) *device {
	d := w.proxied(user, n)
	d.more = append(d.more, `P-Asserted-Identity: "N, N" <sip:`+user+"@"+domain+">, <tel:+15550100>")
	return d
}

// Only a listed front end with its own certificate is believed, and only for its domains.
func TestAssertedByOthers(t *testing.T) {
	s := withFrontEnd(t, domain)
	stranger, _ := certificate(t)
	uri := func(text string) func(*x509.Certificate) {
		return func(c *x509.Certificate) { u, _ := url.Parse(text); c.URIs = []*url.URL{u} }
	}
	ours := func(change func(*x509.Certificate)) *wire { return s.showing(issue(t, s.authority, change)) }
	for name, w := range map[string]*wire{
		"TCP":             s.wireOn(net.Dial("tcp", s.addrs[2].String())),
		"no certificate":  s.showing(),
		"other authority": s.showing(issue(t, stranger, func(*x509.Certificate) {})),
		"other name":      ours(func(c *x509.Certificate) { c.DNSNames = []string{"desk.contoso.test"} }),
		"wildcard":        ours(func(c *x509.Certificate) { c.DNSNames = []string{"*.contoso.test"} }),
		"other SIP URI":   ours(uri("sip:other.contoso.test")),
		"expired":         ours(func(c *x509.Certificate) { c.NotAfter = time.Now().Add(-time.Minute) }),
		"for mail":        ours(func(c *x509.Certificate) { c.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageEmailProtection} }),
		"plain proxy":     func() *wire { s := withFrontEnd(t); return s.showing(s.own) }(),
		"other domain":    func() *wire { s := withFrontEnd(t, "de."+domain); return s.showing(s.own) }(),
	} {
		d := w.vouched("alice", 1)
		for _, a := range outside {
			if m := d.try(a); m.Status() != 401 || !strings.Contains(m.Header("ms-diagnostics"), "P-Asserted-Identity is ignored: ") {
				t.Errorf("%s: %s", name, m)
			}
		}
		d.do(inviting) // the password still works
	}
	if s.logged("P-Asserted-Identity is ignored") == 0 || s.logged("not taken for a front end") == 0 || s.logged("\n") > 10 {
		t.Errorf("the log has %d lines", s.logged("\n"))
	}
	if m := ours(func(c *x509.Certificate) { uri("sip:" + frontName)(c); c.DNSNames = nil }).vouched("alice", 1).try(inviting); m.Status() != 200 {
		t.Errorf("a name as a SIP URI: %s", m)
	}
}

func TestAsserted(t *testing.T) {
	s := withFrontEnd(t, domain)
	w := s.showing(s.own)
	for _, a := range outside {
		if m := w.vouched("alice", 1).try(a); m.Status() != 200 {
			t.Errorf("%s", m)
		}
	}
	e := s.ofKind(event.KindSignedIn).Await(1)[0].Event.(*event.SignedIn)
	if e.Scheme != "asserted:"+frontName+"/tls" || e.Address != "192.0.2.1" {
		t.Errorf("%+v", e)
	}
	w.proxied("alice", 1).challenged(outside) // each request needs the header
	twice := w.vouched("alice", 2)
	twice.more = append(twice.more, "P-Asserted-Identity: <sip:bob@contoso.test>")
	twice.challenged(outside)
	forger := w.vouched("bob", 3)
	if m := forger.try(enrolling); m.Status() != 403 {
		t.Errorf("bob registers for alice: %s", m)
	}
	forger.from = twice.from
	for name, d := range map[string]*device{"another From": forger, "not enabled": w.vouched("mallory", 4), "no account": w.vouched("nobody", 5)} {
		if m := d.try(inviting); m.Status() != 403 {
			t.Errorf("%s: %s", name, m)
		}
	}

	// A REGISTER of the front end itself brings a device into the rooms that alice follows.
	s.ofKind(event.KindSettingPublished).Await(1)
	third := w.vouched("alice", 6)
	third.from = "<sip:" + frontName + ">;tag=f"
	third.do(enrolling)
	s.ofKind(event.KindJoined).AwaitExactly(2)
	bob := s.client("bob")
	bob.Join(lobby)
	for { // the join is in the log before the device is in the audience
		bob.Post(lobby, "hello")
		if strings.Contains(w.until("hello").Start, "alice6") {
			break
		}
	}
}

// A node answers 404 for another pool's address, so only the clients of a front end learn that address.
func TestOtherPoolsOnlyBehindFrontEnd(t *testing.T) {
	s := withFrontEnd(t)
	subscribing := wish{method: "SUBSCRIBE", uri: aliceURI,
		lines: []string{"Event: vnd-microsoft-provisioning-v2", "Supported: ms-piggyback-first-notify"}}
	for pools, proxy := range map[string]*wire{
		poolURI:                                 s.showing(),
		poolURI + " sip:parley@de.contoso.test": s.showing(s.own),
	} {
		answer := proxy.proxied("alice", 1).do(subscribing)
		if !strings.Contains(string(answer.Body), `"PersistentChatPoolUris">`+pools+"<") {
			t.Errorf("want the pools %s in %s", pools, answer.Body)
		}
	}
}

// Wrong passwords count for the device that the front end names.
func TestGuessesBehindFrontEnd(t *testing.T) {
	s := withFrontEnd(t)
	w := s.showing(s.own)
	status := 0
	for i := 0; status != 486; i++ {
		if status = w.proxied(fmt.Sprint("u", i), 1).guess(); i > 100 {
			t.Fatal("one device can try all accounts")
		}
	}
	w.proxied("alice", 2).do(inviting)
}

// The dialogs of a front end go on over its next connection, whoever opens it. If there is none, they end.
func TestFrontEndReconnects(t *testing.T) {
	s := withFrontEnd(t, domain)
	bob := s.client("bob")
	bob.Join(lobby)
	alice := s.showing(s.own).vouched("alice", 1)
	in, env := alice.enter(), 1
	drop := func() {
		open, _ := s.front.Connections()
		alice.conn.Close()
		eventually(t, "the node has noticed", func() bool { now, _ := s.front.Connections(); return now < open })
		bob.Post(lobby, "meanwhile")
	}
	goesOn := func(w *wire) {
		t.Helper()
		alice.wire, env = w, env+1
		alice.until("meanwhile")
		alice.do(in("INFO", postBody(env, lobby, aliceURI, "back")))
		bob.Expect(lobby, "back")
		check(t, bob)
	}
	called := func(cert tls.Certificate) (*tls.Conn, error) {
		s.front.SweepAt(time.Now())
		c, err := s.calls.Accept()
		if err != nil {
			t.Fatal(err)
		}
		tc := tls.Server(c, &tls.Config{Certificates: []tls.Certificate{cert}, ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: s.roots})
		return tc, tc.Handshake()
	}
	drop()
	if _, err := called(s.authority); err == nil {
		t.Fatal("the node talks to anybody at the address")
	}
	goesOn(s.wireOn(called(s.own)))

	s.calls.Close()
	drop()
	stranger := s.showing()
	stranger.probe("proxy.test")
	goesOn(s.showing(s.own))
	if stranger.probe("proxy.test"); len(stranger.infos) > 0 || len(s.ofKind(event.KindParted).Now()) > 0 {
		t.Fatalf("%v, %v", stranger.infos, s.ofKind(event.KindParted).Now())
	}
	stranger.conn.Close()
	eventually(t, "the stranger has gone", func() bool { n, _ := s.front.Connections(); return n == 2 })

	drop()
	s.front.SweepAt(time.Now().Add(11 * time.Minute))
	eventually(t, "parted", func() bool { return !s.joined(lobby, "alice") })
	w := s.showing(s.own)
	w.probe("proxy.test")
	w.until("BYE sip:alice1@")
}

// A node that stops says goodbye on the connection of a front end too.
func TestFrontEndGoodbye(t *testing.T) {
	s := withFrontEnd(t, domain)
	w := s.showing(s.own)
	w.vouched("alice", 1).enter()
	drained := make(chan error, 1)
	go func() { drained <- s.front.Drain(t.Context()) }()
	w.until("BYE sip:alice1@")
	w.closed()
	w.conn.Close()
	if err := <-drained; err != nil {
		t.Error(err)
	}
}
