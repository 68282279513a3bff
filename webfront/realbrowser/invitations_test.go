package realbrowser

import (
	"strings"
	"testing"

	"parley/compliance/adaptertest"
	"parley/internal/testutil/suite"
)

func TestInviteDialogSaysWhatBecameOfEachMail(t *testing.T) {
	suite.Long(t)
	relay := adaptertest.NewMailbox(t)
	relay.Refuse = func(message string) string {
		switch {
		case strings.Contains(message, "gone@example.com"):
			return "554 5.7.1 no such user"
		case strings.Contains(message, "later@example.com"):
			return "451 4.3.0 try again later"
		}
		return ""
	}
	s := initServer(t)
	s.serve(t, relay.Addr, "no_tls: true")
	alice := open(t, s.driver, s.PasswordLink, "en")
	alice.choosePassword("alice's password")
	expectRow := func(address, words string) {
		t.Helper()
		alice.find(`//dialog//li[contains(., "` + address + `")][contains(., "` + words + `")]`)
	}
	invite := func(address string) {
		t.Helper()
		expectRow(address, "Gets a new account.") // the preview moves the button
		alice.click(`//dialog//button[.="Invite"]`)
	}
	alice.click(`//nav//button[.="Invite people"]`)
	alice.enter(fieldNamed("Mail addresses"), "ann@example.com\ngone@example.com")
	alice.find(`//dialog//label[.="Invite as guests"][@hidden]`)
	invite("ann@example.com")
	expectRow("ann@example.com", "The invitation is sent.")
	expectRow("gone@example.com", "no such user")
	alice.inspect("invitations")
	alice.answer("Close")

	s.verb(t, "category", "new", "Clients", "--guests", "--allowed-members-add", "*")
	s.verb(t, "room", "new", "Acme", "--category", "Clients", "--members-add", "alice")
	alice.click(`//nav//button[.="Invite people"]`)
	alice.enter(fieldNamed("Mail addresses"), "gina@acme.test\nann@example.com")
	alice.click(`//dialog//label[.="Invite as guests"]`)
	alice.click(`//dialog//option[.="Acme"]`)
	alice.pickDate("2099-06-30")
	invite("gina@acme.test")
	expectRow("gina@acme.test", "The invitation is sent.")
	expectRow("ann@example.com", "cannot be invited as a guest")
	alice.inspect("invitations-of-guests")
	alice.answer("Close")

	alice.run(nil, `const { fetch } = window, refusal = { code: "needs_force", effects: ["lower a hold"] };
		window.fetch = (url, options) => url.endsWith("/invitations?what_if=false") && options.body.includes("held@")
			? Promise.resolve(Response.json(refusal, { status: 409 })) : fetch(url, options)`)
	alice.click(`//nav//button[.="Invite people"]`)
	alice.enter(fieldNamed("Mail addresses"), "held@example.com")
	invite("held@example.com")
	alice.click(`//dialog[contains(., "It would lower a hold.")]//button[.="Cancel"]`)
	alice.find(`//dialog//*[@role="alert"][.="Nobody was invited."]`)
	invite("held@example.com")
	alice.answer("Invite them")
	expectRow("held@example.com", "The invitation is sent.")
	alice.answer("Close")

	alice.click(`//nav//button[.="Invite people"]`) // last, because this answer makes all other mails wait
	alice.enter(fieldNamed("Mail addresses"), "later@example.com")
	invite("later@example.com")
	expectRow("later@example.com", "The invitation waits for the mail server")

	alice.run(nil, `location.assign("/admin#/invitations")`)
	for address, state := range map[string]string{"ann@": "sent", "gone@": "failed", "later@": "waits"} {
		alice.find(`//table//tr[contains(., "` + address + `")][contains(., "Invitation ` + state + `")]`)
	}
	alice.inspect("console-invitations")
	alice.expectReadable("console-invitations")
	alice.visit("#/users")
	alice.find(`//table//tr[contains(., "later@")][contains(., "Invitation waits")]`)
	alice.expectReadable("console-users")
	alice.click(`//table//tr[contains(., "later@")]//a`)
	alice.find(`//main[contains(., "The invitation to later@example.com waits for the mail server.")]`)
}
