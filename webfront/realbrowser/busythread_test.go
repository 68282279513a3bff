package realbrowser

import (
	"fmt"
	"testing"

	"parley/internal/testutil/suite"
)

// An open thread keeps a limited number of replies. The others stay unread, and the user can reach them.
func TestBusyThread(t *testing.T) {
	suite.Long(t)
	const replies, isLimited = 1400, `return document.querySelectorAll(".thread article").length <= 1201`
	t.Setenv("PARLEY_LIMITS_POSTS_PER_MINUTE", "1000000")
	p := start(t)
	p.sandboxWith(t, "--nodes", "1", "--no-chatter")
	d, bob := newTradingDesk(t, p, 1), p.apiClient(t, "bob")
	b := d.watch(t, p)
	d.alice("PUT", threadOf(d.rooms[0]), map[string]bool{"following": true}, &struct{}{})
	post := func(n int) {
		text := fmt.Sprint("bid ", n)
		message := map[string]any{"key": text, "text": text, "reply_to": 1, "thread_only": true}
		bob("POST", "/rooms/"+d.rooms[0]+"/posts", message, &struct{}{})
	}
	reply := func(n int) string { return fmt.Sprintf(`%s//article[p="bid %d"]`, threadPanel, n) }
	post(1)
	b.click(numbered(1) + `/button[@class="replies"]`)
	b.find(reply(1))
	b.find(threadsLink + `[@aria-description=""]`)
	b.leaveUntouched()
	for n := 2; n <= replies; n++ {
		post(n)
	}
	b.find(reply(replies))
	b.waitUntilTrue(isLimited)

	b.click(threadPanel + `/*[@class="above"]/button[contains(., "Unread above: 13")]`)
	b.threadBeginsAt("bid 2")
	b.waitUntilTrue(isLimited)
	b.click(threadPanel + `//button[.="Show later messages"]`)
	b.find(reply(1100))
	b.click(threadNewest)
	b.find(reply(replies))
	b.lacks(threadNewest)
	b.find(threadsLink + `[@aria-description=""]`)
	b.noErrors()
}
