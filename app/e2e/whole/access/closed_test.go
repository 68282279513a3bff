package access

import (
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/internal/testutil/suite"
	"parley/sipfront/siptest"
)

// A restored pool refuses every credential of a user. After `parley pool resume` it accepts the password, but nothing
// that the user has got with it before the restore.
func TestClosedPool(t *testing.T) {
	t.Parallel()
	s := newFixture(t, suite.Size(1, 3), nil).newScenario(t, "closed", closedRoom)
	user, auditor := s.fill("{writer}"), s.name
	bot, issued := s.pool.Bot(nil, user, pooltest.Password, s.room)
	webhook := pooltest.Decode[struct{ Webhook string }](t, issued).Webhook

	backup := filepath.Join(t.TempDir(), "backup")
	s.pool.MustRun("backup", "create", backup)
	s.pool.Kill()
	pool := s.pool.Restore(backup, "--signing-key", filepath.Join(s.pool.Dir, "pool.key"))
	pool.Start()

	oldBrowser, anonymous := pool.Browser(nil), pool.WithToken("", "")
	oldBrowser.Cookies, anonymous.Authorization = s.writer.Cookies, ""
	type attempt struct {
		client  *pooltest.Client
		request string
	}
	attempts := map[string]attempt{
		"a new token":   {pool.WithPassword(user, pooltest.Password), "POST /rooms/{room}/token"},
		"a new sign-in": {pool.Browser(nil), `POST /session {"address":"{writer}","password":"{password}"}`},
	}
	ended := map[string]attempt{
		"an old cookie": {oldBrowser, "GET /me"},
		"an old token":  {pool.WithToken(pooltest.BotAPI, tokenOf(bot)), "GET /pins"},
		"a webhook":     {anonymous, "POST " + webhook[strings.Index(webhook, webhooks+"/"):] + ` {"text":"x"}`},
	}
	canRegister := func(user string) bool {
		device := pool.Device(pool.Nodes[0], siptest.Options{User: user})
		defer device.Close()
		return device.Registered
	}

	for name, a := range attempts {
		if reply := a.client.SendOnce(s.fill(a.request)); reply.Status != http.StatusServiceUnavailable {
			t.Errorf("%s, while the pool is closed: %v", name, reply)
		}
	}
	if canRegister(user) {
		t.Error("a SIP client has signed in to the closed pool")
	}
	if !canRegister(auditor) {
		t.Error("an auditor's SIP client is refused")
	}
	if reply := pool.SignedIn(auditor).Do("GET /session"); reply.Status != http.StatusOK {
		t.Errorf("an auditor's browser: %v", reply)
	}
	pooltest.Until(t, "the warning of a ready node", func() bool {
		node := pooltest.Decode[struct {
			Ready    bool
			Problems []string
		}](t, pool.Admin().Do("GET /node"))
		return node.Ready && strings.Contains(strings.Join(node.Problems, "\n"), "the pool is closed")
	})

	reply := pool.Admin().Must("POST /resume {}")
	resumed := pooltest.Decode[struct {
		Opened bool
		Ended  []any
	}](t, reply)
	if !resumed.Opened || len(resumed.Ended) != 1 {
		t.Errorf("resumed: %v", reply)
	}
	pool.Settle()
	for name, a := range attempts {
		if reply := a.client.Send(s.fill(a.request)); !reply.OK() {
			t.Errorf("%s, after the pool was opened: %v", name, reply)
		}
	}
	for name, a := range ended {
		reply := a.client.SendOnce(s.fill(a.request))
		if reply.Status != http.StatusUnauthorized && reply.Status != http.StatusForbidden {
			t.Errorf("%s from before the restore: %v", name, reply)
		}
	}
	if !canRegister(user) {
		t.Error("a SIP client is refused after the pool was opened")
	}
}
