package realbrowser

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"
)

// numbered is the XPath of the message with an id.
func numbered(id int) string { return fmt.Sprintf(`%s/article[@id="m%d"]`, messages, id) }

// chip is the XPath of a reaction below a message.
func chip(id int, text string, own bool) string {
	return fmt.Sprintf(`%s/ul[@aria-label="Reactions"]//button[.="%s"][@aria-pressed="%t"]`, numbered(id), text, own)
}

func TestRepliesReactionsAndPins(t *testing.T) {
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	var bot struct{ Token string }
	p.asBot(t, "", "/rooms/Lobby/token", "", &bot)
	bob := func(method, path, body string) int {
		t.Helper()
		var posted struct{ ID int }
		p.botAsks(t, method, bot.Token, path, body, &posted)
		return posted.ID
	}
	old := bob("POST", "/messages", "the **old** question")
	for i := range 60 { // it is not among the messages that the page begins with
		bob("POST", "/messages", fmt.Sprint("filler ", i))
	}
	late := bob("POST", "/messages", fmt.Sprintf(`{"text":"a late answer","reply_to":%d}`, old))
	asked := bob("POST", "/messages", "ship it?")
	b := open(t, p.driver, p.page(2), "en")
	b.click(`//button[.="Erin"]`)
	b.click(lobby)
	gone := func(selector string) { b.find(`/html[not(` + selector + `)]`) }
	focus := func(selector string) {
		b.run(nil, `arguments[0].focus()`, map[string]string{elementKey: b.find(selector)})
	}
	const pins = `//aside[@aria-label="Pins"]`

	t.Run("a quote follows its message", func(t *testing.T) {
		quote := numbered(late) + `/a[@class="quote"]`
		b.find(quote + `[bdi="Bob"][bdi="the old question"]`)
		gone(numbered(old))
		bob("PUT", fmt.Sprint("/messages/", old), "the new question")
		b.find(quote + `[bdi="the new question"]`)
	})
	t.Run("by keyboard", func(t *testing.T) {
		focus(numbered(asked))
		b.tab("button React")
		b.press(enterKey)
		b.enter(`//dialog//input`, "rocket"+enterKey)
		b.find(chip(asked, "🚀 1", true))
		b.press(tabKey + enterKey) // Reply
		b.threadShows("ship it?")
		b.press("yes" + enterKey)
		b.find(numbered(asked) + `/button[.="1 reply"]`)
		b.press(escapeKey)
		focus(chip(asked, "🚀 1", true))
		bob("PUT", fmt.Sprintf("/messages/%d/reactions/🚀", asked), "")
		b.find(chip(asked, "🚀 2", true) + `[@title="Erin and Bob"]`)
		b.press(enterKey) // the focus has stayed
		b.find(chip(asked, "🚀 1", false))
	})
	t.Run("pins", func(t *testing.T) {
		focus(numbered(asked))
		b.click(numbered(asked) + `//button[@aria-label="More actions"]`)
		b.click(`//button[@role="menuitem"][.="Pin"]`)
		b.find(numbered(asked) + `/small[.="Pinned"]`)
		bob("PUT", fmt.Sprint("/pins/", old), "")
		b.click(`//main/header//button[starts-with(@aria-label, "Pins")]`)
		b.find(pins + `//ul[li[1][contains(., "the new question")]][li[2][contains(., "ship it?")]]`)
		b.click(pins + `//li[2]/button[@aria-label="Unpin"]`)
		gone(numbered(asked) + `/small[.="Pinned"]`)
	})
	t.Run("after a lost connection", func(t *testing.T) {
		b.offline(true)
		b.find(`//*[@role="status"][contains(., "connection is lost")]`)
		bob("DELETE", fmt.Sprintf("/messages/%d/reactions/🚀", asked), "")
		bob("PUT", fmt.Sprintf("/messages/%d/reactions/👀", late), "")
		bob("PUT", fmt.Sprint("/messages/", old), "the last question")
		bob("PUT", fmt.Sprint("/pins/", late), "")
		b.offline(false)
		b.find(chip(late, "👀 1", false))
		gone(numbered(asked) + `/ul`)
		b.find(numbered(late) + `[small="Pinned"]/a[bdi="the last question"]`)
		b.find(pins + `//li[2][contains(., "the last question")]`)
	})
	t.Run("a quote leads to its message, and goes with it", func(t *testing.T) {
		b.click(numbered(late) + `/a[@class="quote"]`)
		b.find(numbered(old) + `[contains(@class, "target")]`)
		if out, err := exec.Command(p.parley, "message", "rm", "Lobby", "--id", fmt.Sprint(old), "--remove", "--force", "--dir", p.dir).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		b.wait("the end of the text", func() bool {
			var text string
			b.run(&text, "return document.body.textContent")
			return !strings.Contains(text, "last question")
		})
	})
}
