package realbrowser

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"parley/internal/testutil/manual"
	"parley/internal/testutil/suite"
)

// The program in the guide answers mentions in a new room and direct messages, each once, while its node is killed.
func TestBotOfTheGuide(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip(err)
	}
	blocks := manual.Read(t, "docs/administer/bots.md").Code()
	program := blocks[slices.IndexFunc(blocks, func(c manual.Code) bool { return c.Language == "python" })].Text
	if lines := strings.Count(program, "\n"); lines > 40 {
		t.Errorf("the program has %d lines, want at most 40", lines)
	}
	p := start(t)
	n := p.startPool(t)
	alice := openLate(t, p, p.page(3))
	alice.quiet = true // the browser reports requests that fail without a leader
	alice.click(`//button[.="Alice"]`)
	alice.click(lobby)

	p.verb(t, "user", "set", "bob", "--bot")
	var account struct{ Token string }
	p.asBot(t, "", "/token", "", &account)
	bot := exec.Command("python3", "-c", program)
	bot.Env = append(os.Environ(), "TOKEN="+account.Token, "SSL_CERT_FILE="+filepath.Join(p.dir, "ca.pem"),
		fmt.Sprintf("NODE=https://%s https://%s", n.https(0), n.https(1)))
	run(t, bot)
	const answer = "At your service"
	// The stream begins when the bot has connected, so the first questions may be too early.
	alice.wait("the first answer", func() bool {
		alice.enter(box, "@bob are you there?"+enterKey)
		return len(p.posted(t, answer).Now()) > 0
	})

	p.verb(t, "room", "new", "Help desk", "--category", "General", "--privacy", "open")
	ask := func(round int) {
		alice.enter(`//input[@aria-label="Search"]`, "Help desk"+enterKey)
		alice.find(`//main//h1[.="Help desk"]`)
		question := fmt.Sprint("@bob question ", round)
		alice.enter(box, question+enterKey)
		alice.find(article(question) + `/button[@aria-label="1 reply"]`)
	}
	ask(1)
	n.kill(0)
	ask(2)
	alice.click(`//nav//a[.="Directory"]`)
	alice.click(`//main//li[contains(., "Bot")]/button[@aria-label="Message to Bob"]`)
	alice.find(`//main//h1[contains(., "Bob")]`)
	alice.enter(box, "a direct question"+enterKey)
	alice.find(article(answer))
	n.start(0)
	n.kill(1)
	alice.enter(box, "the last question"+enterKey)
	alice.find(article(answer) + `/a[@class="quote"][contains(., "the last question")]`)
	if got := shown(alice, answer); len(got) != 2 {
		t.Errorf("two direct messages have %d answers", len(got))
	}
	alice.click(`//nav//a[@aria-label="Help desk"]`)
	alice.find(messages + `[count(.//button[@aria-label="1 reply"])=2]`)
}
