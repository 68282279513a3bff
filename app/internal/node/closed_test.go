package node

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/siptest"
	"parley/webfront/browser"
)

// A closed pool refuses every credential of a user, old or new, and accepts the same ones after `pool resume`.
func TestClosedPool(t *testing.T) {
	t.Parallel()
	s := newDoorHouse(t, suite.Size(1, 3)).scene(t, "closed", "")
	n, user := s.nodes[0], s.names["{writer}"]
	basic, err := http.NewRequest("GET", "/", nil)
	if err != nil {
		t.Fatal(err)
	}
	basic.SetBasicAuth(user, firstPassword)
	newToken := func() reply {
		return s.request(n, nil, "", "POST", browser.BotPrefix+"/rooms/{room}/token", "",
			"Authorization", basic.Header.Get("Authorization"))
	}
	s.must(`PATCH /rooms/{room} {"members":{"add":["{writer}"]}}`)
	var bot browser.Token
	if err := json.Unmarshal([]byte(newToken().text), &bot); err != nil || bot.Token == "" {
		t.Fatal("no token: ", err)
	}
	webhook := bot.Webhook[strings.Index(bot.Webhook, "/hooks/"):]
	session := `{"address":"` + user + `","password":"` + firstPassword + `"}`
	requests := map[string]func() reply{
		"a new token":   newToken,
		"a new sign-in": func() reply { return s.request(n, nil, "", "POST", browser.Prefix+"/session", session) },
		"an old cookie": func() reply { return s.request(n, s.writer, "", "GET", browser.Prefix+"/session", "") },
		"an old token":  func() reply { return s.request(n, nil, bot.Token, "GET", browser.BotPrefix+"/pins", "") },
		"a webhook":     func() reply { return s.request(n, nil, "", "POST", webhook, `{"text":"x"}`) },
	}
	register := func(user string) error {
		c := siptest.Dial(siptest.Options{Addr: n.Addresses().SIP, User: user, Password: firstPassword})
		defer c.Close()
		c.Register()
		return c.Err()
	}

	restored := &chat.RecordRecovery{Recovery: event.PoolRecovered{Kept: []event.NodeID{n.id}, Closed: true}}
	out, err := n.agent.Submit(t.Context(), restored)
	if err != nil {
		t.Fatal(err)
	}
	s.await(t, out.Offset)
	for name, request := range requests {
		if r := request(); r.status != http.StatusServiceUnavailable {
			t.Errorf("%s, while the pool is closed: %+v", name, r)
		}
	}
	if err := register(user + "@" + doorsDomain); err == nil {
		t.Error("a SIP client has signed in to the closed pool")
	}
	if err := register(s.user.Address()); err != nil {
		t.Errorf("an auditor's SIP client: %v", err)
	}
	console := s.signIn(n, s.user.Address(), firstPassword)
	if r := s.request(n, console, "", "GET", browser.Prefix+"/session", ""); r.status != http.StatusOK {
		t.Errorf("an auditor's browser: %+v", r)
	}
	until(t, "the warning of a ready node", func() bool {
		return n.isReady() && strings.Contains(strings.Join(n.Problems(), "\n"), "the pool is closed")
	})

	var resumed adminapi.PoolResumed
	s.decode(s.must(`POST /resume {}`), &resumed)
	if !resumed.Opened || len(resumed.Ended) != 1 {
		t.Errorf("resumed: %+v", resumed)
	}
	for name, request := range requests {
		if r := request(); r.status/100 != 2 {
			t.Errorf("%s, after the pool was opened: %+v", name, r)
		}
	}
	if err := register(user + "@" + doorsDomain); err != nil {
		t.Errorf("a SIP client, after the pool was opened: %v", err)
	}
}
