package sipfront_test

import (
	"log/slog"
	"slices"
	"strings"
	"testing"

	"parley/internal/front/access/signins"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/sipfront"
	"parley/sipfront/siptest"
)

// recorded returns a server that offers NTLM and UDP, and the recorder of its sign-ins.
func recorded(t *testing.T) (*server, *signins.Recorder) {
	var pool struct{ *pool }
	r := signins.New(node, &pool, slog.New(slog.DiscardHandler))
	s := signed(t, challengedWithUDP, func(c *sipfront.Config) { c.SignIns = r })
	pool.pool = s.pool
	return s, r
}

func (s *server) signIns() []chat.SignedIn { return slices.Collect(s.State().SignIns(aliceURI)) }

// Each end of access ends every kind of sign-in on every node, and undoing the change brings none back.
func TestAccessEnds(t *testing.T) {
	info := event.UserInfo{Enabled: true}
	password := func(s *server, text string) event.Secret { return s.vault.Secret(aliceURI, domain, text, true) }
	for name, end := range map[string]func(*server) []chat.Command{
		"sign-out": func(*server) []chat.Command { return []chat.Command{&chat.SignOut{User: aliceURI}} },
		"password": func(s *server) []chat.Command {
			return []chat.Command{&chat.ChangeUser{User: aliceURI, Info: info, Secret: password(s, "other")}, &chat.ChangeUser{User: aliceURI, Info: info, Secret: password(s, "parley")}}
		},
		"disabled": func(*server) []chat.Command {
			return []chat.Command{&chat.ChangeUser{User: aliceURI}, &chat.ChangeUser{User: aliceURI, Info: info}}
		},
		"removed": func(s *server) []chat.Command {
			return []chat.Command{&chat.RemoveUser{User: aliceURI}, &chat.CreateUser{User: aliceURI, Info: info, Secret: password(s, "parley")}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, _ := recorded(t)
			if _, err := s.run(chat.Origin{By: "admin:test", Node: "n2", Trusted: true}, &chat.StartNode{Version: "test"}); err != nil {
				t.Fatal(err)
			}
			other := s.pool.serve("n2", func(c *sipfront.Config) { challenged(c); c.Vault = s.vault })
			g := s.gateway()
			through := func(o *siptest.Options) { o.Addr = g.Addr().String() }
			bob, signing := s.client("bob", through, byNTLM), s.client("alice", through, byNTLM)
			direct := []*siptest.Client{s.client("alice", byNTLM), other.client("alice")}
			udp := s.client("alice", func(o *siptest.Options) { o.Addr, o.UDP = s.addrs[1].String(), true })
			for _, c := range append(direct, bob, signing, udp) {
				c.Join(lobby)
			}
			idle := s.wire().device("idle", 5001)
			idle.do(enrolling)
			proxied := s.wire().device("proxied", 5002)
			proxied.more = []string{"Path: <sip:127.0.0.1:9;lr>"}
			challenge := proxied.try(enrolling)
			if m := proxied.try(enrolling, digestOf(challenge, "SHA-256", "REGISTER", enrolling.uri, "00000001")); m.Status() != 200 {
				t.Fatalf("%s", m)
			}
			to := proxied.do(inviting).Header("To")

			var calls []func() // in one batch, so that no node sees the state in between
			for _, c := range end(s) {
				calls = append(calls, func() { s.Submit(chat.Request{Origin: admin, Command: c}, func(chat.Outcome, error) {}) })
			}
			s.together(calls...)

			idle.closed()
			for _, c := range direct {
				c.ExpectClosed()
			}
			signing.ExpectRequest("BYE")
			udp.ExpectRequest("BYE")
			if m := signing.Do(siptest.Request{Method: "SUBSCRIBE", Headers: []string{"Event: vnd-microsoft-roaming-self"}}); m == nil || m.Status() != 403 {
				t.Errorf("with the old keys: %v", m)
			}
			if m := signing.Do(siptest.Request{Method: "REGISTER", URI: "sip:" + domain, To: aliceURI}); m == nil || m.Status() != 401 {
				t.Errorf("a registration with the old keys: %v", m)
			}
			if m := proxied.try(wish{method: "UPDATE", uri: poolURI, to: to}); m.Status() != 481 {
				t.Errorf("in the old dialog: %s", m.Start)
			}
			proxied.challenged([]wish{enrolling}, digestOf(challenge, "SHA-256", "REGISTER", enrolling.uri, "00000002"))
			if s.joined(lobby, "alice") || len(s.signIns()) > 0 {
				t.Errorf("alice is still there: %+v", s.signIns())
			}
			if st := bob.Post(lobby, "still here"); st != 200 {
				t.Errorf("another user of the connection: %d", st)
			}
			proxied.do(enrolling)
			proxied.do(writing("back with the password"))
			check(t, append(direct, bob, signing, udp)...)
		})
	}
}

// A command that is on its way to the leader when the access ends is refused.
func TestEndOvertakes(t *testing.T) {
	s, _ := recorded(t)
	d := s.wire().device("desk", 5001)
	d.more = []string{"Path: <sip:127.0.0.1:9;lr>"}
	to := d.do(inviting).Header("To")
	eventually(t, "recorded", func() bool { return len(s.signIns()) == 1 })
	s.together(func() {
		s.Submit(chat.Request{Origin: admin, Command: &chat.SignOut{User: aliceURI}}, func(chat.Outcome, error) {})
	}, func() { d.do(wish{method: "INFO", uri: poolURI, to: to, body: joinBody(1, lobby)}) })
	s.user("frank", true)
	if e := s.ofKind(event.KindJoined).Now(); len(e) > 0 {
		t.Errorf("%+v", e)
	}
}

// The log has each device once, also if it signed in without a leader. One can be signed out alone.
func TestSignInsAreRecorded(t *testing.T) {
	s, recorder := recorded(t)
	signing := s.client("alice", byNTLM, func(o *siptest.Options) { o.Epid = "desk" })
	signing.Register()
	signing.Join(lobby)
	s.down.Store(true)
	phone := s.datagramWire().device("phone", 5001)
	phone.contact += `;+sip.instance="<urn:uuid:1>"`
	phone.do(enrolling)
	s.run(admin, &chat.SignOut{}) //nolint:errcheck // when this is refused, so is the sign-in
	s.down.Store(false)
	phone.do(enrolling)
	phone.do(writing("hello"))
	var got []string
	signIns := s.ofKind(event.KindSignedIn).Await(2)
	for _, e := range signIns {
		in := e.Event.(*event.SignedIn)
		got = append(got, strings.Join([]string{string(e.By), string(in.Door), in.Scheme, string(in.Endpoint), in.Address, in.Client}, " "))
	}
	want := []string{aliceURI + " sip ntlm/tcp desk 127.0.0.1 siptest", aliceURI + " sip digest/udp urn:uuid:1 127.0.0.1 "}
	if !slices.Equal(got, want) {
		t.Fatalf("the log has %q, want %q", got, want)
	}

	s.must(&chat.SignOut{User: aliceURI, ID: string(signIns[0].Event.(*event.SignedIn).SignIn)})
	signing.ExpectClosed()
	check(t, signing)
	if left := s.signIns(); len(left) != 1 || !s.joined(lobby, "alice") {
		t.Errorf("the other device: %+v", left)
	}
	phone.do(wish{method: "REGISTER", uri: enrolling.uri, lines: []string{"Expires: 0"}})
	for _, scheme := range []func(*siptest.Options){byNTLM, func(*siptest.Options) {}} {
		s.dial("bob", scheme, func(o *siptest.Options) { o.Password = "wrong" }).Register()
	}
	s.dial("mallory").Register()
	recorder.Flush(t.Context())
	if left := s.signIns(); len(left) > 0 {
		t.Errorf("after the registration: %+v", left)
	}
	refused := s.ofKind(event.KindSignInsRefused).Await(1)
	attempts := []event.Attempts{{User: "sip:bob@contoso.test", Door: event.DoorSIP, Cause: event.CauseWrong, Address: "127.0.0.1", Count: 2},
		{User: "sip:mallory@contoso.test", Door: event.DoorSIP, Cause: event.CauseNotEnabled, Address: "127.0.0.1", Count: 1}}
	if len(refused) != 1 || !slices.Equal(refused[0].Event.(*event.SignInsRefused).Attempts, attempts) {
		t.Errorf("%+v", refused)
	}
}

func TestClosedPoolDisconnectsAFormerAdministrator(t *testing.T) {
	s, _ := recorded(t)
	auditor, err := roles.Of("auditor")
	if err != nil {
		t.Fatal(err)
	}
	s.must(&chat.ChangeAdmin{Admin: aliceURI, Roles: auditor})
	s.must(&chat.ChangeAdmin{Admin: "sip:bob@contoso.test", Roles: auditor})
	s.must(&chat.RecordRecovery{Recovery: event.PoolRecovered{Closed: true}})
	alice, bob := s.client("alice"), s.client("bob")
	alice.Join(lobby)

	s.must(&chat.ChangeAdmin{Admin: aliceURI})
	alice.ExpectClosed()
	bob.Join(lobby)
	check(t, alice)
	check(t, bob)
}

func TestDeviceCannotPassForABot(t *testing.T) {
	const name = "BOT-00000000000000a1"
	s, _ := recorded(t)
	s.client("alice", byNTLM, func(o *siptest.Options) { o.Epid = name }).Register()
	phone := s.datagramWire().device("phone", 5001)
	phone.contact += `;+sip.instance="<` + name + `>"`
	phone.do(enrolling)
	for _, e := range s.ofKind(event.KindSignedIn).Await(2) {
		if endpoint := e.Event.(*event.SignedIn).Endpoint; endpoint.IsBot() {
			t.Errorf("a SIP device has the endpoint %s", endpoint)
		}
	}
}
