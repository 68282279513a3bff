package realbrowser

import (
	"testing"
	"time"

	"parley/internal/testutil/suite"
)

// The console says what an administrator would otherwise find out too late.
func TestConsoleTellsOfSideEffects(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandboxWith(t, "--nodes", "1", "--no-chatter")
	b := open(t, p.driver, p.page(1)+"admin", "en")
	b.quiet = true
	t.Cleanup(func() { consoleClean(b) })
	b.click(`//button[.="Olivia"]`)
	b.find(`//section[h2="To do"]/div//ul[not(parent::details)]/li[contains(., "need no second factor")]`)

	warningsOfAChange(t, p, b)
	botsOfALeaver(t, p, b)
	guestsWhoEndOrAreBanned(t, p, b)

	b.visit("#/roles")
	b.click(`//button[.="Give a role"]`)
	b.enter(labelled("//dialog", "Person"), "dave"+enterKey)
	b.find(`//dialog//*[@role="alert"][.="Choose at least one role."]`)
	b.answer("Cancel")
	b.device(1280, 800, false)
	b.photograph("console-roles")

	b.device(390, 800, true)
	for _, page := range []string{"#/users", "#/rooms", "#/bot-tokens", "#/roles", "#/policies", "#/overview"} {
		b.visit(page)
		b.waitUntilTrue(`return [...document.querySelectorAll("main td")]
			.every((cell) => cell.getBoundingClientRect().right <= innerWidth)`)
	}
}

const settingsCard = `//section[h2="Settings"]`

func warningsOfAChange(t *testing.T, p *place, b *browser) {
	b.visit("#/users/erin")
	p.verb(t, "user", "set", "erin", "--display-name", "Ellis, Erin")
	b.enter(labelled(settingsCard, "E-mail"), consoleAll+"erin@elsewhere.test"+enterKey)
	b.find(`//*[@role="alert"][contains(., "Somebody else has changed this user")][contains(., "Ellis, Erin")]`)
	b.click(settingsCard + `//button[.="Save"]`)
	b.find(`//main[.//h1="Ellis, Erin"]`)

	b.visit("#/users/carol")
	b.click(`//main//a[.="All users"]`)
	b.click(`//button[.="New user"]`)
	b.enter(labelled("//dialog", "E-mail"), "erin@elsewhere.test")
	b.enter(labelled("//dialog", "Address"), "eellis"+enterKey)
	b.click(`//dialog[.//*[contains(@class, "banner")][contains(., "erin@contoso.test")]]//button[.="Create"]`)
	b.find(`//main[.//h1="eellis"]`)
	b.lacks(`//dialog`)
}

func botsOfALeaver(t *testing.T, p *place, b *browser) {
	p.verb(t, "category", "new", "Markets", "--allowed-members-add", "bob,carol")
	for _, room := range []string{"Desk", "Bonds", "Rates"} {
		p.verb(t, "room", "new", room, "--category", "Markets", "--managers-add", "bob")
	}
	b.visit("#/bot-tokens")
	b.click(`//button[.="New bot or webhook"]`)
	b.enter(labelled("//dialog", "Room"), "Desk")
	b.enter(labelled("//dialog", "Name"), "Prices"+enterKey)
	b.answer("Allow and create")
	b.find(labelled("//dialog", "Webhook URL"))
	b.answer("Close")
	b.find(`//table//tr[td="Prices"][td="Webhook for Desk"]`)
	b.find(`//table[@aria-label="Bot tokens"][count(.//tr[contains(., "prices@")]) = 1]`)
	b.click(`//table//a[.="Prices"]`)
	b.find(`//main//p[.="The token of this bot was issued by olivia@contoso.test."]`)

	b.visit("#/users/bob")
	b.click(labelled(settingsCard, "Enabled"))
	b.click(settingsCard + `//button[.="Save"]`)
	b.find(`//dialog[contains(., "lose their only manager")][not(contains(., "parley "))]`)
	b.photograph("console-warning")
	b.answer("Save anyway")
	b.find(`//main//header[contains(., "Disabled")]`)

	b.visit("#/rooms/Desk")
	b.find(`//div[label="Managers"]//li[.="Bob (disabled)"]`)
	b.click(`//main//button[.="Take over"]`)
	b.enter(labelled("//dialog", "New manager"), "bob"+enterKey) // the category does not allow Olivia
	b.find(`//dialog//*[@role="alert"][contains(., "bob@contoso.test is disabled")]`)
	b.enter(labelled("//dialog", "New manager"), consoleAll+"carol"+enterKey)
	b.find(`//*[@role="status"][.="The room has a manager again."]`)

	b.visit("#/rooms?manager=bob")
	b.click(`//button[.="Take over rooms…"]`)
	b.find(`//dialog[.//label="Bonds"][.//label="Rates"][not(.//label="Desk")][not(.//label="Lobby")]`)
	b.expectReadable("take-over")
	b.enter(labelled("//dialog", "New manager"), "dave"+enterKey)
	b.find(`//dialog[contains(., "Taken over: 0 rooms.")]//tr[td="Rates"][contains(., "does not allow")]`)
	b.expectReadable("take-over-refused")
	b.answer("Close")
	b.click(`//button[.="Take over rooms…"]`)
	b.click(labelled("//dialog", "Rates"))
	b.enter(labelled("//dialog", "New manager"), "carol"+enterKey)
	b.find(`//table[.//tr[td="Bonds"][contains(., "Carol")]]//tr[td="Rates"][contains(., "No manager")]`)
}

func guestsWhoEndOrAreBanned(t *testing.T, p *place, b *browser) {
	p.verb(t, "category", "new", "Clients", "--guests", "--allowed-members-add", "*")
	p.verb(t, "room", "new", "Acme", "--category", "Clients", "--members-add", "alice")
	soon := time.Now().AddDate(0, 0, 3).Format(time.DateOnly)
	p.verb(t, "user", "invite", "gina@acme.test", "--guest", "--room", "Acme", "--until", soon, "--force")
	b.visit("#/overview")
	b.find(`//section[h2="To do"]//li[contains(., "gina@acme.test")][not(contains(., "parley "))]/a[.="Open guests"]`)
	b.photograph("console-advice")

	p.verb(t, "policy", "new", "user:banned", "--enable-persistent-chat=false")
	p.verb(t, "policy", "grant", "gina@acme.test", "--policy", "banned", "--force")
	b.visit("#/users/gina@acme.test")
	b.find(`//main[contains(., "Kept out by a policy")][contains(., "The access ends on")]`)

	p.verb(t, "group", "new", "Feeds", "--members-add", "prices")
	b.visit("#/policies/user:banned")
	b.click(`//button[.="Grant to groups or units"]`)
	b.enter(labelled("//dialog", "Groups"), "Feeds"+enterKey+enterKey)
	b.find(`//dialog//p[contains(., "suspends the bot tokens and webhook URLs")][contains(., "prices@")]`)
	b.expectReadable("ban-of-a-webhook")
	b.answer("Cancel")
}
