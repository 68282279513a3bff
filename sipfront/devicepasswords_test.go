package sipfront_test

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/siptest"
)

// issueDevicePassword signs a browser of a user in, and lets it make a device password.
func (s *server) issueDevicePassword(name string, door event.Door, password string) (browser, device event.SignInID) {
	s.t.Helper()
	number := uint64(s.State().Offset())
	browser, device = chat.SignInIDOf(number), chat.SignInIDOf(number+1)
	in := &chat.SignIn{
		ID: browser, Door: door, SHA256: make([]byte, sha256.Size),
		Expires: event.Time(time.Now().Add(time.Hour).UnixNano()),
	}
	if door == event.DoorProvider {
		in.Issuer, in.Subject = "https://login.test", name
	}
	s.byWeb(name, in)
	sealed := s.vault.Secret(principal(name), domain, password, true).Sealed
	s.byWeb(name, &chatcmd.IssueDevicePassword{SignIn: browser, ID: device, Name: "Phone", Sealed: sealed})
	return browser, device
}

func withPassword(password string, ntlm bool) func(*siptest.Options) {
	return func(o *siptest.Options) { o.Password, o.NTLM, o.Epid = password, ntlm, password }
}

func (s *server) wantRefused(user, why string, change func(*siptest.Options)) {
	s.t.Helper()
	answer := s.dial(user, change).Register()
	if answer == nil || answer.Status() != 403 || !strings.Contains(answer.Header("ms-diagnostics"), why) {
		s.t.Errorf("want a refusal with %q, got %v", why, answer)
	}
}

func TestDevicePasswords(t *testing.T) {
	for _, ntlm := range []bool{false, true} {
		s := signed(t)
		_, lost := s.issueDevicePassword("alice", event.DoorPage, "first")
		s.issueDevicePassword("alice", event.DoorPage, "second")
		byAccount := s.client("alice", withPassword("parley", ntlm))
		first, second := s.client("alice", withPassword("first", ntlm)), s.client("alice", withPassword("second", ntlm))

		// A client gets its answer without waiting for the record.
		eventually(t, "the three sign-ins are recorded", func() bool {
			return len(slices.Collect(s.State().SignInsAt(event.DoorSIP))) == 3
		})
		marked := 0
		for device := range s.State().SignInsAt(event.DoorSIP) {
			if strings.HasPrefix(device.Scheme, "device:") {
				marked++
			}
		}
		if marked != 2 {
			t.Errorf("the audit log has %d sign-ins with a device password, want 2", marked)
		}

		s.must(&chatcmd.SetDeviceRule{Required: true})
		byAccount.ExpectClosed()
		s.wantRefused("alice", "no valid device password", withPassword("parley", ntlm))
		s.wantRefused("bob", "no valid device password", withPassword("first", ntlm))

		s.must(&chat.SignOut{User: principal("alice"), ID: string(lost)})
		first.ExpectClosed()
		s.wantRefused("alice", "no valid device password", withPassword("first", ntlm))
		second.Join(lobby)
		check(t, byAccount, first, second)
	}
}

func TestSingleSignOnClosesThePasswordOverSIP(t *testing.T) {
	for _, ntlm := range []bool{false, true} {
		s := signed(t)
		byAccount := s.client("alice", withPassword("parley", ntlm))
		s.issueDevicePassword("alice", event.DoorProvider, "first")
		byAccount.ExpectClosed()
		for _, name := range []string{"alice", "nobody"} {
			answer := s.dial(name, withPassword("parley", ntlm)).Register()
			if answer == nil || !strings.Contains(answer.Header("ms-diagnostics"), "If you use single sign-on") {
				t.Errorf("%s gets %v", name, answer)
			}
		}
		s.client("alice", withPassword("first", ntlm)).Join(lobby)
	}
}

func TestSecondFactorOfEverybodyClosesSIP(t *testing.T) {
	s := signed(t)
	browser, _ := s.issueDevicePassword("alice", event.DoorPage, "first")
	byAccount := s.client("alice", withPassword("parley", false))
	byDevice := s.client("alice", withPassword("first", false))
	s.must(&chatcmd.SetFactorScope{Everybody: true})
	byAccount.ExpectClosed()
	wantLine(t, byDevice.ExpectRequest("MESSAGE"), "you need a second factor")
	byDevice.ExpectClosed()
	check(t, byAccount, byDevice)
	wantSuspended(t, s.dial("alice", withPassword("first", false)).Register(), 503)

	s.enrolAlice(browser, "second")
	s.wantRefused("alice", "no valid device password", withPassword("parley", false))
	s.client("alice", withPassword("second", false)).Join(lobby)
}

// enrolAlice lets her browser add a second factor, and then make a device password.
func (s *server) enrolAlice(browser event.SignInID, devicePassword string) {
	s.t.Helper()
	secret := event.Secret{Sealed: s.vault.Secret(aliceURI, domain, devicePassword, true).Sealed}
	s.byWeb("alice", &chat.AddFactor{
		SignIn:   browser,
		Factor:   chat.NewFactor{Factor: "app", Type: event.FactorTOTP, Secret: secret},
		Recovery: chat.NewFactor{Factor: "codes", Type: event.FactorRecovery, Secret: secret},
	})
	s.byWeb("alice",
		&chatcmd.IssueDevicePassword{SignIn: browser, ID: chat.SignInIDOf(1), Name: "Phone", Sealed: secret.Sealed})
}

func TestSecondFactorNeedsDevicePassword(t *testing.T) {
	for _, ntlm := range []bool{false, true} {
		s := signed(t)
		browser, _ := s.issueDevicePassword("alice", event.DoorPage, "first")
		byAccount, bob := s.client("alice", withPassword("parley", ntlm)), s.client("bob", withPassword("parley", ntlm))
		s.enrolAlice(browser, "second")
		byAccount.ExpectClosed()
		s.wantRefused("alice", "Make one in the web client", withPassword("parley", ntlm))
		byDevice := s.client("alice", withPassword("second", ntlm))
		byDevice.Join(lobby)
		bob.Join(lobby)
		check(t, byAccount, byDevice, bob)
		s.wantAlike(withPassword("a guess", ntlm), "alice", "bob", "nobody")
	}
}

// Until the upgrade is finished, nodes of release 0.7 would accept the password, so all nodes do.
func TestSecondFactorBeforeFormat08(t *testing.T) {
	s := formedIn(t, event.Format07).serve(node, challenged)
	s.vault = newVault(t)
	browser, _ := s.issueDevicePassword("alice", event.DoorPage, "first")
	s.enrolAlice(browser, "second")
	st := s.State()
	if alice, _ := st.User(aliceURI); st.NeedsDevicePassword(aliceURI) || st.MayResetPassword(&alice) {
		t.Error("the password is refused too early, or a link by mail would give a way past the factor")
	}
}

// wantAlike checks that the answers to a sign-in do not tell some accounts apart.
func (s *server) wantAlike(change func(*siptest.Options), users ...string) {
	s.t.Helper()
	var answers []string
	for _, user := range users {
		m := s.dial(user, change).Register()
		if m == nil {
			s.t.Fatalf("%s gets no answer", user)
		}
		answers = append(answers, fmt.Sprint(m.Start, m.Header("ms-diagnostics"), len(m.Headers("WWW-Authenticate"))))
	}
	if len(slices.Compact(answers)) != 1 {
		s.t.Errorf("the answers to %v differ: %q", users, answers)
	}
}
