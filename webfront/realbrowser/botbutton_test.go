package realbrowser

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"parley/internal/testutil/suite"
)

func TestBotButton(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	if _, err := exec.LookPath("curl"); err != nil && os.Getenv("CI") != "true" {
		t.Skip(err)
	}
	p := start(t)
	p.sandbox(t)
	console := openConsole(t, p, "Olivia")
	shownCommand := func() string {
		console.find(`//textarea[@id="try"]`)
		command := console.texts("#try")[0]
		console.photograph("bot-secret")
		console.click(`(//dialog//button)[last()]`)
		return command
	}
	try := func(command string, works bool) {
		t.Helper()
		shell := exec.Command("sh", "-c", command+" --fail")
		shell.Env = append(os.Environ(), "CURL_CA_BUNDLE="+filepath.Join(p.dir, "ca.pem"))
		if out, err := shell.CombinedOutput(); (err == nil) != works {
			t.Fatalf("%s: %v\n%s", command, err, out)
		}
	}
	console.visit("#/bot-tokens")
	console.click(`//button[.="New bot or webhook"]`)
	console.enter(labelled("//dialog", "Room"), "Lobby")
	console.enter(labelled("//dialog", "Name"), "Alice"+enterKey)
	console.find(`//dialog//div[label="Name"]/p[@role="alert"][contains(., "taken")]`)
	console.photograph("bot-form")
	console.enter(labelled("//dialog", "Name"), consoleAll+"Disk alerts"+enterKey)
	first := shownCommand()
	try(first, true)
	console.find(`//td[.="Webhook for Lobby"]`)
	console.photograph("bot-list")
	console.click(`//button[@aria-label="New token for Disk alerts"]`)
	console.click(`//dialog//button[.="Issue"]`)
	second := shownCommand()
	try(first, false)
	try(second, true)
	console.click(`//button[@aria-label="Remove Disk alerts"]`)
	console.click(`//dialog//button[.="Remove"]`)
	console.find(`//*[.="There are no bots or webhooks yet."]`)
	try(second, false)

	const label = `//*[@class="badge"][.="Bot"]`
	bob := open(t, p.driver, p.page(1), "en")
	bob.click(`//button[.="Bob"]`)
	bob.click(lobby)
	bob.find(article("Hello") + label)
	bob.enter(box, "typed"+enterKey)
	p.posted(t, "typed").Await(1)
	var account struct{ Token string }
	var scripted struct{ ID uint64 }
	p.asBot(t, "", "/token", "", &account)
	p.asBot(t, account.Token, "/rooms/Lobby/messages", "scripted", &scripted)
	bob.find(article("scripted") + label)
	bob.find(article("typed") + `[not(.` + label + `)]`)
	reply := fmt.Sprintf(`{"text":"an answer","reply_to":%d}`, scripted.ID)
	p.asBot(t, account.Token, "/rooms/Lobby/messages", reply, &scripted)
	bob.find(article("an answer") + `/a[@class="quote"]` + label)
	bob.photograph("bot-label")
}
