package realbrowser

import (
	"strings"
	"testing"

	"parley/internal/testutil/suite"
)

const (
	acme           = `//nav//a[@aria-label="Acme"]`
	historyWarning = `[.="Guests can read all earlier messages and files of this room."]`
	guestBadge     = `//span[@class="badge warn"][.="Guest"]`
)

// valueOf returns the value of a field.
func (b *browser) valueOf(field string) (value string) {
	b.t.Helper()
	b.call("GET", "/element/"+b.find(field)+"/property/value", nil, &value)
	return value
}

// pickDate fills in a field for a date, whose keys depend on the language.
func (b *browser) pickDate(date string) {
	b.run(nil, `const field = document.querySelector("dialog[open] input[type=date]");
		field.value = arguments[0];
		field.dispatchEvent(new Event("input", {bubbles: true}))`, date)
}

// A manager asks for a guest, an administrator invites, and the guest accepts the notice and answers on a phone.
func TestGuest(t *testing.T) {
	suite.Long(t)
	p := start(t)
	p.sandbox(t)
	p.verb(t, "admin", "set", "alice@contoso.test", "--roles-add", "administrator")
	p.verb(t, "category", "new", "Clients", "--guests", "--allowed-members-add", "*", "--direct-conversations")
	for _, room := range []string{"Acme", "Acme legal"} {
		p.verb(t, "room", "new", room, "--category", "Clients", "--members-add", "bob", "--managers-add", "bob")
	}
	bob := open(t, p.driver, p.page(1), "en")
	bob.quiet = true // the browser reports refusals as errors
	bob.click(`//button[.="Bob"]`)
	bob.click(`//nav//a[@aria-label="Acme legal"]`)
	bob.enter(box, "Our limit is 9"+enterKey)
	bob.find(article("Our limit is 9"))
	bob.click(acme)
	bob.find(`//h1[.="Acme"]`)
	bob.enter(box, "Is Friday fine?"+enterKey)
	bob.find(article("Is Friday fine?"))
	bob.lacks(`//p[contains(., "Guests of")]`)

	alice := open(t, p.driver, requestGuest(bob), "en")
	alice.quiet = true
	t.Cleanup(func() { consoleClean(alice) })
	link := inviteRequestedGuest(alice)
	bob.find(`//p[.="Guests of acme.test read this room"]`)

	p.verb(t, "notice", "set", "--text", "Contoso records all chats.")
	bob.click(`//main//button[.="Accept"]`)
	answerAsGuest(open(t, p.driver, link, "de"))
	bob.find(article("Freitag passt") + guestBadge)
	bob.click(`//button[@data-tab="about"]`)
	bob.find(`//*[@class="members"]//li[contains(., "Gina Lee")]` + guestBadge)
	bob.inspect("guest-room")

	bob.click(article("Freitag passt") + `//button[.="Gina Lee"]`)
	bob.click(`//dialog[.` + guestBadge + `]//button[.="Send a message"]`)
	bob.find(`//p[.="Guests of acme.test read this conversation"]`)
	bob.enter(box, "Thank you"+enterKey)
	bob.find(`//nav//a[@aria-label="Gina Lee"][.//*[@data-text="Guest"]]`)
	bob.inspect("guest-conversation")
	addGuestToRoom(bob)
	changeEndOfGuest(alice)
	inviteWithAnotherDate(alice)

	p.verb(t, "user", "set", "gina@acme.test", "--disabled", "--force")
	bob.lacks(`//p[contains(., "Guests of")]`)
	bob.click(`//nav//a[@aria-label="Gina Lee"]`)
	bob.find(`//*[.="The guest access of Gina Lee has ended."]`)

	bob.click(acme)
	bob.click(`//button[@aria-label="Settings"]`)
	bob.find(`//dialog//p[.="Gina Lee has no guest access. An administrator must send an invitation."]`)
	inviteEndedGuest(alice)
	bob.find(`//p[.="Guests of acme.test read this room"]`)
}

// inviteWithAnotherDate follows a second request for the guest, and confirms its date.
func inviteWithAnotherDate(admin *browser) {
	admin.run(nil, `location.hash = "#/users?invite=gina@acme.test&until=2099-08-31"`)
	admin.click(`//dialog//option[.="Acme legal"]`)
	admin.click(`//dialog//button[.="Invite"]`)
	admin.click(`//dialog[contains(., "from 2099-07-15")][not(contains(., "coverage"))]//button[.="Change the end"]`)
	admin.find(`//input[@aria-label="Link for gina@acme.test"]`)
	admin.click(`//dialog//button[.="Close"]`)
	admin.find(`//tr[contains(., "gina@acme.test")][contains(., "until 31 Aug 2099")]`)
}

// inviteEndedGuest chooses neither a room nor a date.
func inviteEndedGuest(admin *browser) {
	admin.click(`//a[.="Gina Lee"]`)
	admin.click(`//button[.="Invite again"]`)
	admin.waitUntilTrue(`return document.querySelector("dialog select")?.selectedOptions.length === 2`)
	admin.inspect("guest-again")
	admin.click(`//dialog//button[.="Invite"]`)
	admin.click(`//dialog[.//p` + historyWarning + `]//button[.="Add guests"]`)
	admin.find(`//input[@aria-label="Link for gina@acme.test"]`)
}

// requestGuest returns the link in a manager's request.
func requestGuest(manager *browser) string {
	manager.click(`//button[@aria-label="Settings"]`)
	manager.find(`//dialog//button[.="Ask for a guest"]`)
	manager.inspect("guest-room-form")
	manager.click(`//dialog//button[.="Ask for a guest"]`)
	manager.enter(fieldNamed("Mail address"), "Gina Lee <gina@acme.test>")
	manager.pickDate("2099-06-30")
	text, link, _ := strings.Cut(manager.valueOf(fieldNamed("Send this request to an administrator")), "\n")
	if text != "Please invite Gina Lee <gina@acme.test> as a guest to Acme, until 2099-06-30." {
		manager.t.Errorf("the request is %q", text)
	}
	manager.inspect("guest-request")
	manager.click(`//dialog[@aria-label="Ask for a guest"]//button[.="Close"]`)
	manager.click(`//dialog//button[.="Cancel"]`)
	manager.lacks(`//dialog`)
	return link
}

// inviteRequestedGuest returns the guest's link. The browser is at the link of the request, and not signed in.
func inviteRequestedGuest(admin *browser) string {
	admin.click(`//button[.="Alice"]`)
	admin.find(`//dialog//li[contains(., "Gina Lee <gina@acme.test>")][contains(., "Gets a new account.")]`)
	admin.find(`//dialog//p` + historyWarning)
	admin.inspect("guest-invitation")
	admin.click(`//dialog//button[.="Invite"]`)
	admin.click(`//dialog[.//p` + historyWarning + `]//button[.="Add guests"]`)
	link := admin.valueOf(`//input[@aria-label="Link for gina@acme.test"]`)
	admin.click(`//dialog//button[.="Close"]`)
	admin.find(`//tr[contains(., "gina@acme.test")][.//*[.="Guest"]][contains(., "until 30 Jun 2099")]`)
	admin.inspect("guest-users")
	return link
}

func answerAsGuest(guest *browser) {
	guest.quiet = true
	guest.device(390, 800, true)
	guest.enter(`//input[@id="password"]`, "the password of a client")
	guest.enter(`//input[@id="again"]`, "the password of a client"+enterKey)
	guest.find(`//div[.="Contoso records all chats."]`)
	guest.click(`//main//button[.="Akzeptieren"]`)
	guest.find(acme)
	guest.inspect("guest-list-de")
	guest.device(390, 800, true)
	guest.click(acme)
	guest.find(`//article/p[.="Is Friday fine?"]`)
	guest.enter(`//form[@class="composer"]//textarea`, "Freitag passt")
	guest.click(`//button[.="Senden"]`)
	guest.find(`//article[not(@aria-busy="true")]/p[.="Freitag passt"]`)
	guest.lacks(`//*[@href="#/directory" or .="Raum erstellen" or .="Acme legal" or .="Lobby"]`)
	guest.lacks(`//button[@aria-label="Einstellungen"][not(@hidden)]`)
	guest.inspect("guest-answer-de")
}

// addGuestToRoom adds the guest to a second room, after the warning about its messages.
func addGuestToRoom(manager *browser) {
	manager.click(`//nav//a[@aria-label="Acme legal"]`)
	manager.find(`//h1[.="Acme legal"]`)
	manager.click(`//button[@aria-label="Settings"]`)
	manager.enter(`//input[@aria-label="Add to members"]`, "gina@acme.test"+enterKey)
	manager.find(`//fieldset[legend="Members"]//li[.="Gina Lee (Guest)"]`)
	manager.click(`//dialog//button[.="Save"]`)
	manager.click(`//dialog[.//p` + historyWarning + `]//button[.="Add guests"]`)
	manager.find(`//p[.="Guests of acme.test read this room"]`)
	manager.lacks(`//dialog`)
	manager.click(`//button[@aria-label="Settings"]`)
	manager.find(`//fieldset[legend="Members"]//li[.="Gina Lee (Guest)"]`)
	manager.click(`//dialog//button[.="Cancel"]`)
}

func changeEndOfGuest(admin *browser) {
	admin.click(`//a[.="Gina Lee"]`)
	admin.click(`//button[.="Change the end"]`)
	admin.find(`//dialog//input[@type="date"]`)
	admin.waitUntilTrue(`return document.querySelector("dialog input[type=date]").value === "2099-06-30"`)
	admin.pickDate("2020-07-15")
	admin.answer("Save")
	admin.find(`//dialog//input[@type="date"][@aria-invalid="true"]`)
	admin.pickDate("2099-07-15")
	admin.answer("Save")
	admin.find(`//*[contains(., "The access ends on 15 Jul 2099")]`)
	admin.lacks(`//button[.="Add to a group" or .="Change the roles"]`)
	admin.inspect("guest-account")
}
