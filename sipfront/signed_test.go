package sipfront_test

import (
	"bytes"
	"strings"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
	"parley/sipfront"
	"parley/sipfront/siptest"
)

func newVault(t *testing.T) *passwords.Vault {
	vault, err := passwords.NewVault(func() ([][]byte, error) { return [][]byte{bytes.Repeat([]byte{1}, 32)}, nil })
	if err != nil {
		t.Fatal(err)
	}
	return vault
}

// signed returns a server that offers NTLM, with passwords for alice and bob.
func signed(t *testing.T, set ...func(*sipfront.Config)) *server {
	vault := newVault(t)
	s := serve(t, func(c *sipfront.Config) {
		challenged(c)
		c.Vault, c.Authentication = vault, []string{"kerberos", "ntlm", "digest"}
		for _, f := range set {
			f(c)
		}
	})
	s.vault = vault
	for _, name := range []string{"alice", "bob"} {
		u := event.UserPrincipal(name + "@" + domain)
		s.pool.must(&chat.ChangeUser{User: u, Info: event.UserInfo{DisplayName: name, Enabled: true}, Secret: vault.Secret(u, domain, "parley", true)})
	}
	return s
}

func byNTLM(o *siptest.Options) { o.NTLM = true }

// After a sign-in with NTLM every message in both directions is signed. The client checks each signature, and the
// server refuses messages without one.
func TestSigned(t *testing.T) {
	s := signed(t)
	a, b := s.client("alice", byNTLM), s.client("bob", byNTLM)
	for _, c := range []*siptest.Client{a, b} {
		c.Join(lobby)
	}
	if st := a.Post(lobby, "hello"); st != 200 {
		t.Errorf("%d", st)
	}
	b.Expect(lobby, "hello")
	a.Register() // again, with the same keys
	a.Write([]byte("\r\n\r\n"))
	if a.Update(); a.Pongs() != 1 {
		t.Errorf("%d answers to a keep-alive, which has no signature", a.Pongs())
	}
	if st := a.Post(board, "no"); st != 403 && st != 404 { // a refusal
		t.Errorf("%d", st)
	}
	if m := a.InDialog("OPTIONS", nil, nil); m == nil || m.Status() != 200 {
		t.Errorf("%v", m)
	}
	if m := a.Do(siptest.Request{Method: "SUBSCRIBE", Headers: []string{"Event: vnd-microsoft-roaming-self"}}); m == nil || m.Status() != 200 {
		t.Errorf("%v", m)
	}
	a.ExpectRequest("NOTIFY")
	check(t, a, b)

	a.Unsigned(true)
	if m := a.Do(siptest.Request{Method: "SUBSCRIBE", Headers: []string{"Event: vnd-microsoft-roaming-self"}}); m == nil || m.Status() != 401 {
		t.Errorf("without a signature: %v", m)
	}
	if st := a.Post(lobby, "unsigned"); st != 401 {
		t.Errorf("a post without a signature: %d", st)
	}
	a.Unsigned(false)
	a.ClearErr()
	if st := a.Post(lobby, "signed again"); st != 200 {
		t.Errorf("%d", st)
	}
	b.Expect(lobby, "signed again")
	b.Bye()
	a.SignOut()
	check(t, a, b)
}

// After a wrong password the client is asked again. If an account has no password for NTLM, the refusal says what to
// do. A new password ends the sign-ins with the old one.
func TestSignedRefusals(t *testing.T) {
	s := signed(t)
	w := s.dial("alice", byNTLM, func(o *siptest.Options) { o.Password = "wrong" })
	if m := w.Register(); m == nil || m.Status() != 401 || !strings.Contains(m.Header("ms-diagnostics"), "Authentication failed") {
		t.Errorf("%v", m)
	}
	old := s.dial("carol", byNTLM) // an account as the released version stored it
	if m := old.Register(); m == nil || m.Status() != 403 || !strings.Contains(m.Header("ms-diagnostics"), "set the password again") {
		t.Errorf("%v", m)
	}
	if m := s.dial("carol").Register(); m == nil || m.Status() != 200 {
		t.Errorf("the same account with Digest: %v", m)
	}
	a := s.dial("alice", byNTLM)
	a.Register()
	check(t, a)
	s.pool.must(&chat.ChangeUser{User: "sip:alice@contoso.test", Info: event.UserInfo{Enabled: true}, Secret: event.Secret{Realm: domain, HA1SHA256: make([]byte, 32)}})
	a.ExpectClosed()
	check(t, a)
	if m := s.dial("alice", byNTLM).Register(); m == nil || m.Status() != 403 {
		t.Errorf("with the old password: %v", m)
	}
}

// Only a directory can check its passwords. The refusal says so without revealing which accounts it has.
func TestRefusalInPoolWithDirectory(t *testing.T) {
	s := signed(t)
	s.must(&chat.SetDirectory{
		Directory: "corp", Info: event.DirectoryInfo{URL: "u", BindDN: "b", Base: "DC=test"},
		Secret: event.Secret{Sealed: []byte{1}},
	})
	s.must(&chat.ChangeUser{
		User: principal("carol"), Info: event.UserInfo{Enabled: true, Origin: event.Origin{Directory: "corp"}},
	})
	for _, ntlm := range []bool{false, true} {
		s.wantRefused("carol", "make a device password", withPassword("a guess", ntlm))
		s.wantAlike(withPassword("a guess", ntlm), "carol", "alice", "nobody")
	}
}

// Users can write their name and password in several ways.
func TestLogins(t *testing.T) {
	s := signed(t)
	alice := event.UserPrincipal("alice@" + domain)
	set := func(secret event.Secret) {
		s.pool.must(&chat.ChangeUser{User: alice, Info: event.UserInfo{Enabled: true}, Secret: secret})
	}
	const composed, decomposed = "p\u00e4ss \u20ac \U0001f511", "pa\u0308ss \u20ac \U0001f511"
	for _, password := range []string{"parley", composed, decomposed} {
		set(s.vault.Secret(alice, domain, password, true))
		typed := []string{password}
		if password != "parley" {
			typed = []string{composed, decomposed}
		}
		for _, p := range typed {
			for _, login := range []string{"alice@" + domain, "alice", "Alice", "Alice@" + domain} {
				if m := s.dial("alice", func(o *siptest.Options) { o.Login, o.Password = login, p }).Register(); m == nil || m.Status() != 200 {
					t.Errorf("Digest: password %+q, typed %+q as %s: %v", password, p, login, m)
				}
			}
			if m := s.dial("alice", byNTLM, func(o *siptest.Options) { o.Password = p }).Register(); m == nil || m.Status() != 200 {
				t.Errorf("NTLM: password %+q, typed %+q: %v", password, p, m)
			}
		}
	}

	refused := func(what, login, password, reason string) {
		t.Helper()
		m := s.dial("alice", func(o *siptest.Options) { o.Login, o.Password = login, password }).Register()
		if m == nil || m.Status() != 403 || !strings.Contains(m.Header("ms-diagnostics"), reason) {
			t.Errorf("%s: %v", what, m)
		}
	}
	refused("a wrong password", "alice", "passwort", "Authentication failed")
	refused("a spelling that is not stored", "ALICE", composed, "Write the user name as alice@contoso.test")
	refused("the name of somebody else", "bob", "parley", "Write the user name as alice@contoso.test")
	set((*passwords.Vault)(nil).Secret(alice, domain, "parley", true)) // as earlier versions stored it
	refused("a name that earlier versions did not store", "alice", "parley", "Write the user name as alice@contoso.test")
	if m := s.dial("alice").Register(); m == nil || m.Status() != 200 {
		t.Errorf("the password of an earlier version: %v", m)
	}
}

func TestSchemesAreOfferedInTheirOrder(t *testing.T) {
	w := signed(t).wire()
	w.send("%s", register(1, "Supported: gruu-10"))
	if h := w.want(401).Headers("WWW-Authenticate"); len(h) != 2 || !strings.HasPrefix(h[0], "NTLM ") {
		t.Errorf("%q", h)
	}
}

// A new address ends the connections. The password stays, but its hashes for Digest have the earlier name.
func TestSignInAfterRename(t *testing.T) {
	s := signed(t)
	before := s.client("alice", byNTLM)
	before.Join(lobby)
	s.must(&chat.ChangeUser{User: aliceURI, To: "sip:alicia@" + domain, Info: event.UserInfo{Enabled: true}})
	before.ExpectClosed()
	check(t, before, s.client("alicia", byNTLM), s.client("alicia", func(o *siptest.Options) { o.Login = "alice" }))
	for _, name := range []string{"alicia", "alice"} {
		if c := s.dial(name).SignIn(); c.Err() == nil {
			t.Errorf("%s has signed in with Digest", name)
		}
	}
}
