package browser

import (
	"bytes"
	"context"
	"errors"
	"io"
	"mime/quotedprintable"
	"regexp"
	"strings"
	"testing"
	"time"

	"parley/internal/base/jobs"
	"parley/internal/front/usermail"
	"parley/internal/testutil/auditlog"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// mailedHouse is a house whose users have mail addresses, such as bob@mail.test.
type mailedHouse struct {
	*house
	mails chan string // "RECIPIENT: BODY"
}

func newMailedHouse(t *testing.T, change ...func(*Config)) mailedHouse {
	mails := make(chan string, 100)
	deliver := func(_ context.Context, _, to string, message []byte) error {
		_, encoded, _ := bytes.Cut(message, []byte("\r\n\r\n"))
		text, err := io.ReadAll(quotedprintable.NewReader(bytes.NewReader(encoded)))
		mails <- to + ": " + string(text)
		return err
	}
	sender := &usermail.Sender{From: "chat@mail.test", PageURL: func() string { return "https://chat.test" }}
	sender.Deliver = deliver
	h := newHouse(t, append(change, func(c *Config) {
		c.Mail = &Mail{Sender: sender, MissedAfter: time.Hour, Leads: func() bool { return true }}
	})...)
	h.Advance(time.Since(h.Now().UTC()))
	for _, name := range []string{"alice", "bob"} {
		account, _ := h.State().User(accountOf(name))
		account.Info.Email = name + "@mail.test"
		h.Must(t, root, &chat.ChangeUser{User: account.URI, Info: account.Info})
	}
	return mailedHouse{h, mails}
}

// forgot asks for a password link, and returns the mails that are then sent.
func (h mailedHouse) forgot(t *testing.T, typed string) string {
	t.Helper()
	h.tab(t).ask("POST", "/session/forgot", body{"address": typed}, nil, 204)
	return h.sendQueued(t)
}

func (h mailedHouse) sendQueued(t *testing.T) string {
	t.Helper()
	if err := h.front.cfg.Mail.Job().Run(t.Context()); err != nil && !errors.Is(err, jobs.ErrNotDue) {
		t.Fatal(err)
	}
	var mails strings.Builder
	for len(h.mails) > 0 {
		mails.WriteString(<-h.mails)
	}
	return mails.String()
}

var passwordLink = regexp.MustCompile(`https://chat\.test/#password=(\S+)`)

func TestForgotPassword(t *testing.T) {
	h := newMailedHouse(t)
	h.tab(t).ask("POST", "/session/forgot", body{"address": "nobody"}, nil, 204)
	mail := h.forgot(t, " BOB@mail.test ")
	link := passwordLink.FindStringSubmatch(mail)
	if link == nil || !strings.HasPrefix(mail, "bob@mail.test: ") {
		t.Fatalf("the mail is %q, want a link for Bob", mail)
	}
	h.tab(t).signIn("bob") // asking changes nothing

	h.tab(t).ask("POST", "/session/forgot", body{"address": "bob"}, nil, 204)
	if next := h.forgot(t, "alice"); !strings.HasPrefix(next, "alice@mail.test: ") {
		t.Errorf("Bob got another mail at once: %q", next)
	}

	choice := body{"link": link[1], "password": "a new password"}
	h.tab(t).ask("POST", "/session/link", choice, nil, 200)
	h.tab(t).ask("POST", "/session/link", choice, nil, 404)
	h.tab(t).ask("POST", "/session", Credentials{Address: "bob", Password: "a new password"}, nil, 200)

	const asked = 4
	for range resetsPerClient - asked {
		h.tab(t).ask("POST", "/session/forgot", body{"address": "nobody"}, nil, 204)
	}
	h.tab(t).ask("POST", "/session/forgot", body{"address": "nobody"}, nil, 429)
}

func TestForgotPasswordWithRolesAndSecondFactors(t *testing.T) {
	h := newMailedHouse(t, func(c *Config) { c.Vault = vaultOf(t, "one") })
	phone := h.tab(t).signIn("alice").enrolApp()
	h.tab(t).signIn("bob").enrolApp()
	h.Must(t, root, &chat.ChangeAdmin{Admin: accountOf("bob"), Roles: sure(roles.Of("auditor"))})
	if mail := h.forgot(t, "bob"); !strings.Contains(mail, "ask an administrator") {
		t.Errorf("an auditor got the mail %q", mail)
	}
	if links := auditlog.Of[*event.PasswordLinkIssued](t, h.Log).Now(); len(links) != 0 {
		t.Errorf("%d links were issued", len(links))
	}
	link := passwordLink.FindStringSubmatch(h.forgot(t, "alice"))
	if link == nil {
		t.Fatal("Alice got no link")
	}
	alice, choice := h.tab(t), body{"link": link[1], "password": "a new password"}
	alice.refusedBy(chat.RuleSecondFactor, 403, "POST", "/session/link", choice)
	alice.wantSignedIn(false)
	alice.ask("POST", "/me/factors/begin", body{"type": "totp"}, nil, 401)
	h.tab(t).refusedBy(chat.RuleSecondFactor, 403, "POST", "/session", Credentials{"alice", "a new password"})
	if !h.State().NeedsDevicePassword(accountOf("alice")) {
		t.Error("the new password admits a SIP device")
	}
	alice.showCode(phone.recovery[0], 200)
	alice.ask("GET", "/rooms", nil, nil, 200)
}

func TestForgotPasswordWithoutMail(t *testing.T) {
	newHouse(t).tab(t).ask("POST", "/session/forgot", body{"address": "bob"}, nil, 501)
}

func TestMailAboutMissedMessages(t *testing.T) {
	h := newMailedHouse(t)
	h.botAccount(t) // a token does not make Bob a program
	lobby := h.rooms["Lobby"]
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	after := func(wait time.Duration) string {
		h.front.mailer.Round(time.Now().Add(wait))
		return h.sendQueued(t)
	}
	read := alice.says(lobby, "@bob the first secret")
	alice.says(lobby, "@bob the second secret")
	alice.says(lobby, "@here no name, and @alice is the author")
	bob.ask("PUT", "/rooms/"+string(lobby)+"/read", Read{ID: read}, nil, 204)
	if mails := after(time.Minute); mails != "" {
		t.Errorf("a mail came too early: %q", mails)
	}
	mails := after(2 * time.Hour)
	if !strings.HasPrefix(mails, "bob@mail.test: You have 1 unread mention:") || strings.Contains(mails, "secret") {
		t.Errorf("the mails are %q, want one to Bob, without texts", mails)
	}
	if mails := after(4 * time.Hour); mails != "" {
		t.Errorf("the mail came again: %q", mails)
	}

	bob.ask("PATCH", "/me/preferences", body{"no_mail": true}, nil, 200)
	alice.says(lobby, "@bob the third secret")
	if mails := after(6 * time.Hour); mails != "" {
		t.Errorf("Bob wants no mail, and got %q", mails)
	}
}

func TestMissedMessagesOfProgramsAndInvitees(t *testing.T) {
	h := newMailedHouse(t)
	bob, _ := h.State().User(accountOf("bob"))
	bob.Info.Bot = true
	h.Must(t, root, &chat.ChangeUser{User: bob.URI, Info: bob.Info})
	info := event.UserInfo{Email: "invited@mail.test", Enabled: true} // an invitation to the provider stores no more
	h.Must(t, root, &chat.CreateUser{User: accountOf("invited"), Info: info})
	h.tab(t).signIn("alice").says(h.rooms["Lobby"], "@bob and @invited")
	h.front.mailer.Round(time.Now().Add(2 * time.Hour))
	if mails := h.sendQueued(t); strings.Contains(mails, "bob@") || !strings.Contains(mails, "invited@") {
		t.Errorf("the mails are %q, want only one to the invited person", mails)
	}
}
