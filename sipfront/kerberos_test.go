package sipfront_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jcmturner/gokrb5/v8/iana/etypeID"
	"github.com/jcmturner/gokrb5/v8/keytab"

	"parley/internal/testutil/kdcmock"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront"
	"parley/sipfront/kerberos"
	"parley/sipfront/siptest"
)

func TestReplayedAndOutdatedTickets(t *testing.T) {
	const service = "sip/chat." + domain
	keys, realm, file := keytab.New(), strings.ToUpper(domain), filepath.Join(t.TempDir(), "keytab")
	if err := keys.AddEntry(service, realm, "secret", time.Now(), 2, etypeID.AES256_CTS_HMAC_SHA1_96); err != nil {
		t.Fatal(err)
	}
	content, err := keys.Marshal()
	if err = errors.Join(err, os.WriteFile(file, content, 0o600)); err != nil {
		t.Fatal(err)
	}
	withKeytab := func(c *sipfront.Config) {
		challenged(c)
		c.Authentication = []string{"kerberos"}
		if c.Tickets, err = kerberos.Load(file, ""); err != nil {
			t.Fatal(err)
		}
	}
	newToken := func() func(*siptest.Options) {
		token, key := kdcmock.Token(t, keys, "alice", realm, service)
		return func(o *siptest.Options) { o.Kerberos = func(string) ([]byte, siptest.Keys) { return token, key } }
	}
	s := serve(t, withKeytab)
	atOther := chat.Origin{By: "admin:test", Node: "n2", Trusted: true}
	if _, err := s.run(atOther, &chat.StartNode{Version: "test"}); err != nil {
		t.Fatal(err)
	}
	other, token := s.pool.serve("n2", withKeytab), newToken()
	owner := s.client("alice", token)
	owner.Join(lobby)
	replay := other.dial("alice", token)
	if replay.Register() != nil { // the connection can end before the answer
		replay.ExpectClosed()
		check(t, replay)
	}
	if status := owner.Post(lobby, "still here"); status != 200 || len(s.signIns()) != 1 {
		t.Errorf("the owner's post gets %d, and the sign-ins are %+v", status, s.signIns())
	}

	s.vault = newVault(t)
	browser, _ := s.issueDevicePassword("alice", event.DoorPage, "first")
	s.enrolAlice(browser, "second")
	owner.ExpectClosed()
	check(t, owner)
	s.wantRefused("alice", "Kerberos is not enough", newToken())
	s.wantAlike(func(o *siptest.Options) {
		_, key := kdcmock.Token(t, keys, "alice", realm, service)
		o.Kerberos = func(string) ([]byte, siptest.Keys) { return []byte("no ticket"), key }
	}, "alice", "bob", "nobody")
	s.must(&chat.ResetFactors{User: aliceURI})

	token = newToken()
	origin := event.Origin{PasswordChanged: event.Time(time.Now().Add(time.Second).UnixNano())}
	s.pool.must(&chat.ChangeUser{User: aliceURI, Info: event.UserInfo{Enabled: true, Origin: origin}})
	if answer := s.dial("alice", token).Register(); answer == nil || answer.Status() != 403 {
		t.Errorf("a ticket from before the password gets %v", answer)
	}
}
