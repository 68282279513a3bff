package sipfront_test

import (
	"crypto/sha256"
	"encoding/base64"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront"
	"parley/sipfront/siptest"
)

const lastLine = "[parley] This device is signed out, because your single sign-on has ended. " +
	"To use it again, sign in to the web client: https://chat.test/"

func withWebClient(c *sipfront.Config) { c.RoomPages = "https://chat.test/rooms" }

func withAgent(agent string) func(*siptest.Options) {
	return func(o *siptest.Options) { o.UserAgent, o.Epid = agent, strings.ToLower(agent[:4]) }
}

func signOutOf(id event.SignInID) chat.Command { return &chat.SignOut{User: aliceURI, ID: string(id)} }

// wantLine checks the text of a MESSAGE or an INVITE.
func wantLine(t *testing.T, m *siptest.Message, want string) {
	t.Helper()
	if m == nil {
		t.Fatalf("got no line with %q", want)
	}
	text := m.Body
	if _, encoded, found := strings.Cut(m.Header("ms-text-format"), "ms-body="); found {
		text, _ = base64.StdEncoding.DecodeString(encoded)
	}
	if !strings.Contains(string(text), want) {
		t.Fatalf("got %v\nwant a line with %q", m, want)
	}
}

func wantSuspended(t *testing.T, answer *siptest.Message, status int) {
	t.Helper()
	if answer == nil || answer.Status() != status || answer.Header("Retry-After") == "" ||
		!strings.HasPrefix(answer.Header("ms-diagnostics"), "4017;") {
		t.Fatalf("got %v\nwant %d for a suspended password", answer, status)
	}
}

// rest returns what comes until the connection ends, and answers nothing.
func (w *wire) rest() []*siptest.Message {
	all := w.infos
	for m := w.read(); m != nil; m = w.read() {
		all = append(all, m)
	}
	return all
}

// phoneBySignOn registers a softphone with a device password that needs a single sign-on.
func (s *server) phoneBySignOn() (phone *device, browser, password event.SignInID) {
	browser, password = s.issueDevicePassword("alice", event.DoorProvider, "parley")
	phone = s.wire().device("desk", 5001)
	phone.do(enrolling)
	return phone, browser, password
}

func TestEachEndOfTheSignOnGivesEachClientALastLine(t *testing.T) {
	byProvider := func(reason event.SignOutReason) func(*server, event.SignInID) {
		return func(s *server, browser event.SignInID) {
			signOns := []chatcmd.SignInKey{{User: aliceURI, ID: string(browser)}}
			s.must(&chatcmd.EndProviderSignIns{SignIns: signOns, Reason: reason})
		}
	}
	for name, end := range map[string]func(*server, event.SignInID){
		"sign-out":            func(s *server, browser event.SignInID) { s.byWeb("alice", signOutOf(browser)) },
		"refused renewal":     byProvider(event.SignOutProviderRefused),
		"back-channel logout": byProvider(event.SignOutProviderLogout),
		"expiry": func(s *server, _ event.SignInID) {
			s.front.CheckCredentials(time.Now().Add(2 * time.Hour))
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := signed(t, withWebClient)
			phone, browser, _ := s.phoneBySignOn()
			pidgin := s.client("alice", byNTLM, withAgent(sipeAgent))
			lync := s.client("alice", byNTLM, withAgent(lyncAgent))
			pidgin.Join(lobby)
			end(s, browser)
			wantLine(t, pidgin.ExpectRequest("MESSAGE"), lastLine)
			wantLine(t, lync.ExpectRequest("INVITE"), lastLine)
			pidgin.ExpectClosed()
			lync.ExpectClosed()
			check(t, pidgin, lync)
			rest := phone.rest()
			if len(rest) != 1 {
				t.Fatalf("the phone gets %v", rest)
			}
			wantLine(t, rest[0], lastLine)
		})
	}
}

func TestLastLineWaitsForNoAnswerAndNothingFollowsIt(t *testing.T) {
	s := allowDirect(signed(t, withWebClient), true)
	phone, browser, _ := s.phoneBySignOn()
	room := s.conversation("bob", "alice")
	s.writeByWeb("bob", room, "first", "second")
	wantLine(t, phone.read(), "first")
	s.byWeb("alice", signOutOf(browser))
	s.writeByWeb("bob", room, "third")
	rest := phone.rest()
	if len(rest) != 1 {
		t.Fatalf("the phone gets %v", rest)
	}
	wantLine(t, rest[0], lastLine)
}

// No event shows an expiry, so a request can come before the periodic check.
func TestRefreshAfterTheExpiryGetsTheLastLine(t *testing.T) {
	s := signed(t, withWebClient)
	phone, _, _ := s.phoneBySignOn()
	s.front.CheckRequestsLater(2 * time.Hour)
	refresh := change(request("REGISTER", aliceURI, 9, ""), "From", "From: "+phone.from)
	phone.send("%s", change(refresh, "Via", "Via: "+phone.via+";branch=z9hG4bKrefresh"))
	wantLine(t, phone.read(), lastLine)
}

// The device's next REGISTER has the provider confirm that sign-on.
func TestDormantSignOnGivesNoLastLine(t *testing.T) {
	s := signed(t, withWebClient)
	phone, browser, _ := s.phoneBySignOn()
	after := func(d time.Duration) event.Time { return event.Time(time.Now().Add(d).UnixNano()) }
	dormant := &chat.SignIn{ID: chat.SignInIDOf(1), Door: event.DoorProvider, Issuer: "https://login.test",
		Subject: "alice", SHA256: make([]byte, sha256.Size), Expires: after(time.Hour), RefreshToken: []byte("x")}
	dormant.Renewal.Ends, dormant.Renewal.Lease = dormant.Expires, after(10*time.Minute)
	s.byWeb("alice", dormant)
	s.byWeb("alice", signOutOf(browser))
	s.front.CheckCredentials(time.Now().Add(20 * time.Minute))
	if rest := phone.rest(); len(rest) > 0 {
		t.Errorf("the phone gets %v", rest)
	}
}

func TestOtherEndsGiveNoLastLine(t *testing.T) {
	for name, end := range map[string]func(password event.SignInID) chat.Command{
		"revoked password":    signOutOf,
		"sign-out everywhere": func(event.SignInID) chat.Command { return signOutOf("") },
		"disabled account":    func(event.SignInID) chat.Command { return &chat.ChangeUser{User: aliceURI} },
	} {
		s := signed(t, withWebClient)
		phone, _, password := s.phoneBySignOn()
		s.must(end(password))
		if rest := phone.rest(); len(rest) > 0 {
			t.Errorf("%s: the phone gets %v", name, rest)
		}
	}
}

func TestSuspensionBehindAProxy(t *testing.T) {
	s := signed(t, withWebClient)
	browser, _ := s.issueDevicePassword("alice", event.DoorProvider, "parley")
	proxy := s.wire()
	phone := proxy.proxied("alice", 1)
	phone.do(enrolling)
	phone.enter()
	s.byWeb("alice", signOutOf(browser))
	for m := proxy.delivered(); !strings.Contains(m.String(), lastLine); m = proxy.delivered() {
		if m.Method() == "BYE" {
			t.Fatal("the BYE comes before the last line")
		}
	}
	proxy.until("BYE ")
	proof := digestOf(phone.try(enrolling), "SHA-256", "REGISTER", enrolling.uri, "00000001")
	wantSuspended(t, phone.try(enrolling, proof), 486)
	phone.more = append(phone.more, "User-Agent: "+sipeAgent)
	proof = digestOf(phone.try(enrolling), "SHA-256", "REGISTER", enrolling.uri, "00000001")
	wantSuspended(t, phone.try(enrolling, proof), 403)
}

func TestSuspendedPasswordIsRetriedUntilTheNextSignOn(t *testing.T) {
	for _, ntlm := range []bool{false, true} {
		s, recorder := recorded(t)
		recordedRefusals := func() (count uint64) {
			recorder.Flush(t.Context())
			for _, e := range s.ofKind(event.KindSignInsRefused).Now() {
				count += e.Event.(*event.SignInsRefused).Count
			}
			return count
		}
		for round := range uint64(2) {
			password := []string{"first", "second"}[round]
			browser, _ := s.issueDevicePassword("alice", event.DoorProvider, password)
			phone := s.client("alice", withPassword("first", ntlm))
			s.byWeb("alice", signOutOf(browser))
			phone.ExpectClosed()
			check(t, phone)
			phone = s.dial("alice", withPassword("first", ntlm))
			for range 30 { // wrong passwords would be throttled, and close the connection
				wantSuspended(t, phone.Register(), 503)
				phone.ClearErr()
			}
			if got := recordedRefusals(); got != round+1 {
				t.Errorf("after %d suspensions the audit log has %d refusals", round+1, got)
			}
		}
		s.wantRefused("alice", "Authentication failed", withPassword("wrong", false))
		phone := s.dial("alice", withPassword("first", ntlm))
		wantSuspended(t, phone.Register(), 503)
		phone.ClearErr()
		s.issueDevicePassword("alice", event.DoorProvider, "third") // she has signed in again
		check(t, phone.SignIn())
	}
}

func TestReplayedCredentialsRevealNoSuspension(t *testing.T) {
	s := signed(t)
	phone, browser, _ := s.phoneBySignOn()
	s.byWeb("alice", signOutOf(browser))
	s.wire().device("other", 5002).challenged([]wish{enrolling}, phone.proof)
}

func TestDeviceIsWarnedOnceOfEachEnd(t *testing.T) {
	var end atomic.Int64
	s := signed(t, withWebClient, func(c *sipfront.Config) {
		c.SignOnEnd = func(credential *chat.SignedIn) (ends, warnFrom event.Time) {
			if !credential.NeedsProvider {
				return 0, 0
			}
			return event.Time(end.Load()), event.Time(end.Load() - int64(10*time.Minute))
		}
	})
	warningOf := func(ends time.Time) string {
		end.Store(ends.UnixNano())
		return "[parley] This device will be signed out on " + ends.UTC().Format("2006-01-02 15:04") + " UTC, " +
			"when your single sign-on ends. To prevent that, sign in again in the web client: https://chat.test/"
	}
	now := time.Now()
	first := warningOf(now.Add(5 * time.Minute))
	phone, browser, _ := s.phoneBySignOn()
	wantLine(t, phone.delivered(), first)
	lync := s.client("alice", byNTLM, withAgent(lyncAgent))
	wantLine(t, lync.ExpectRequest("INVITE"), first)
	phone.do(enrolling)
	end.Add(int64(time.Second)) // by a renewal
	s.front.CheckCredentials(now)

	warningOf(now.Add(30 * time.Minute)) // its time does not come
	phone.do(enrolling)
	s.front.CheckCredentials(now.Add(19 * time.Minute))
	second := warningOf(now.Add(40 * time.Minute))
	s.front.CheckCredentials(now.Add(31 * time.Minute))
	s.front.CheckCredentials(now.Add(32 * time.Minute))
	wantLine(t, phone.delivered(), second)
	s.byWeb("alice", signOutOf(browser))
	if rest := phone.rest(); len(rest) != 1 {
		t.Errorf("after the warnings the phone gets %v", rest)
	}
}

func TestWarningIsNotRepeatedOnANewConnection(t *testing.T) {
	end := event.Time(time.Now().Add(48 * time.Hour).UnixNano())
	s := allowDirect(signed(t, withWebClient, func(c *sipfront.Config) {
		c.SignOnEnd = func(*chat.SignedIn) (ends, warnFrom event.Time) { return end, 1 }
	}), true)
	phone, _, _ := s.phoneBySignOn()
	reconnect := func() {
		phone.conn.Close()
		phone = s.wire().device("desk", 5001)
		phone.do(enrolling)
	}
	reconnect() // the first warning has got no answer
	wantLine(t, phone.delivered(), "will be signed out")
	talk := s.conversation("bob", "alice")
	s.writeByWeb("bob", talk, "first") // it is sent after the answer to the warning is dealt with
	wantLine(t, phone.delivered(), "first")
	s.awaitDelivery("alice", talk, 1)
	reconnect()
	s.writeByWeb("bob", talk, "hello")
	wantLine(t, phone.delivered(), "hello")

	if got := sipfront.RememberedWarnings(sipfront.MaxSuspensions + 1); got > sipfront.MaxSuspensions {
		t.Errorf("the node remembers %d warnings", got)
	}
}
