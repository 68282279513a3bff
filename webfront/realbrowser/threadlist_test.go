package realbrowser

import (
	"fmt"
	"testing"

	"parley/internal/testutil/suite"
)

// The server answers, then a reply is removed, and only then does the answer reach the page.
func TestThreadsViewDropsAnAnswerOlderThanARemoval(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	alice := open(t, p.driver, p.page(1), "en")
	alice.click(`//button[.="Alice"]`)
	alice.click(lobby)
	post := func(to any, text string) any {
		fields := map[string]any{"key": text, "text": text, "reply_to": to, "thread_only": true}
		_, id := alice.inRoom("Lobby", "POST", "/posts", fields)
		return id
	}
	post(post(0, "Lunch at noon?"), "Yes")
	question := post(0, "What is the password?")
	secret := post(question, "swordfish")
	alice.find(article("What is the password?") + `/button[.="1 reply"]`)

	// The delayed reload never comes, so it cannot mend the list.
	alice.run(nil, `const { fetch, setTimeout } = window;
		window.setTimeout = (run, delay) => (delay === 2000 ? -1 : setTimeout(run, delay));
		window.fetch = async (...args) => {
			const answer = await fetch(...args);
			if (String(args[0]).endsWith("/threads")) {
				await new Promise((deliver) => (window.deliver ??= deliver));
			}
			return answer;
		};
		const parse = JSON.parse;
		JSON.parse = (text) => {
			window.heardRemoval ||= text.includes('"type":"removed"');
			return parse(text);
		};`)
	alice.click(threadsLink)
	alice.waitUntilTrue(`return Boolean(window.deliver)`)
	p.verb(t, "message", "rm", "Lobby", "--id", fmt.Sprint(secret), "--remove", "--force")
	alice.waitUntilTrue(`return Boolean(window.heardRemoval)`)
	alice.run(nil, `deliver()`)

	alice.find(`//ul[@class="threads"]/li/a[p/bdi="Lunch at noon?"]`)
	alice.lacks(`//ul[@class="threads"]//bdi[.="swordfish"]`)
}
