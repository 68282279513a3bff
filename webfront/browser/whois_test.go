package browser

import (
	"slices"
	"strings"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
	"parley/webfront/internal/tickets"
)

func (h *house) changeAccount(t *testing.T, name string, change func(*chat.ChangeUser)) {
	t.Helper()
	account, _ := h.State().User(accountOf(name))
	command := &chat.ChangeUser{User: account.URI, Info: account.Info}
	change(command)
	h.Must(t, root, command)
}

func TestSignInByMailAddress(t *testing.T) {
	h := newMailedHouse(t)
	try := func(address, password string, status int) {
		t.Helper()
		h.tab(t).ask("POST", "/session", Credentials{Address: address, Password: password}, nil, status)
	}
	try("bob@mail.test", "secret alice", 401)
	if got := h.refused(t); len(got) != 1 || got[0].User != accountOf("bob") {
		t.Errorf("the wrong password counts for %+v", got)
	}
	try(" Bob@Mail.test", "secret bob", 200)

	h.changeAccount(t, "alice", func(c *chat.ChangeUser) { c.Info.Email = accountOf("bob").Address() })
	try(accountOf("bob").Address(), "secret bob", 200)
	h.changeAccount(t, "alice", func(c *chat.ChangeUser) { c.Info.Email = "bob@mail.test" })
	try("bob@mail.test", "secret alice", 401)
	try("bob@mail.test", "secret bob", 401)
	h.changeAccount(t, "alice", func(c *chat.ChangeUser) { c.Info.Enabled = false })
	try("bob@mail.test", "secret bob", 200)

	guard, bob := h.front.cfg.Guard, accountOf("bob")
	for range 30 {
		guard.Wrong(bob, guard.Source("127.0.0.1", true, bob), time.Now())
	}
	try("bob@mail.test", "secret bob", 429)
}

func TestForgotPasswordByFormerAddress(t *testing.T) {
	h := newMailedHouse(t)
	h.changeAccount(t, "bob", func(c *chat.ChangeUser) { c.To = accountOf("robert") })
	if mail := h.forgot(t, "bob"); !strings.HasPrefix(mail, "bob@mail.test: ") {
		t.Errorf("the mail is %q", mail)
	}
	h.Advance(time.Hour)
	h.setPassword(t, "bob", "a successor", true)
	if mail := h.forgot(t, "bob"); mail != "" {
		t.Errorf("the successor's request sends %q", mail)
	}
}

func TestLinksThatTheRulesHaveNotEnded(t *testing.T) {
	h := newMailedHouse(t)
	for name, c := range map[string]struct {
		link          tickets.Ticket
		before, after int // a change of the account's name
	}{
		"for the mailbox":      {tickets.NewLink(aliceURI, "Alice@mail.test"), 200, 200},
		"for no mailbox":       {tickets.NewLink(aliceURI, ""), 200, 200},
		"for a former mailbox": {tickets.NewLink(aliceURI, "typo@mail.test"), 404, 404},
		"of release 0.5":       {tickets.New(aliceURI), 200, 404},
	} {
		t.Run(name, func(t *testing.T) {
			c.link.At = h.Must(t, root, c.link.Issue(h.Now())).Offset
			h.tab(t).ask("POST", "/session/link", body{"link": c.link.String()}, nil, c.before)
			h.changeAccount(t, "alice", func(c *chat.ChangeUser) { c.Info.DisplayName = name })
			h.tab(t).ask("POST", "/session/link", body{"link": c.link.String()}, nil, c.after)
		})
	}
}

func TestSuccessorAtTheProvider(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""))
	h.signOn("7", "ann.berg")
	h.signOn("7", "ann.lund")
	h.changeAccount(t, "ann.lund", func(c *chat.ChangeUser) { c.Info.Email = accountOf("ann.berg").Address() })
	h.signOn("8", "ann.berg")
	if got := h.State().AccountsBoundTo(h.idp.URL, "8"); !slices.Equal(got, []event.Principal{accountOf("ann.berg")}) {
		t.Errorf("the successor has the accounts %v", got)
	}
}

func TestDuplicateIsRecordedForTheClaimedAddress(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""))
	h.signOn("7", "jd")
	h.changeAccount(t, "jd", func(c *chat.ChangeUser) { c.Info.Email = accountOf("jo.doe").Address() })
	h.signOn("8", "jo.doe")
	if got := h.refused(t); len(got) != 1 || got[0].User == accountOf("jd") {
		t.Errorf("the refusals are %+v", got)
	}
}

func TestFirstBindingNamesTheNameless(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""))
	for name, c := range map[string]struct{ before, after string }{"inv": {"inv", "Jo Doe"}, "pat": {"Ng", "Ng"}} {
		info := event.UserInfo{DisplayName: c.before, Enabled: true}
		h.Must(t, root, &chat.CreateUser{User: accountOf(name), Info: info})
		h.signOn(name, name, "name", "Jo Doe")
		if account, _ := h.State().User(accountOf(name)); account.Info.DisplayName != c.after {
			t.Errorf("%s is called %q", name, account.Info.DisplayName)
		}
	}
}

func TestInvitingAnAdministratorNeedsFreshSignIn(t *testing.T) {
	h := withConsole(t)
	alice, list := h.tab(t).signIn("alice"), body{"list": "new@contoso.test, cy@contoso.test"}
	alice.ask("POST", consolePath+"/users", body{"user": "cy"}, nil, 201)
	role := body{"roles": body{"add": []string{"administrator"}}}
	alice.ask("PATCH", consolePath+"/admins/cy@contoso.test", role, nil, 200)
	h.Advance(chat.FreshSignIn + time.Second)
	alice.ask("POST", consolePath+"/invitations?what_if=true", list, nil, 200)
	alice.refusedBy(chat.RuleFreshSignIn, 403, "POST", consolePath+"/invitations", list)
	if _, made := h.State().User(accountOf("new")); made {
		t.Error("the refused invitation has left an account")
	}
}
