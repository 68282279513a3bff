package realbrowser

import (
	"fmt"
	"strings"
	"testing"

	"parley/internal/testutil/suite"
)

const (
	threadPanel = `//*[@role="region"][@aria-label="Thread"]`
	threadBox   = threadPanel + `//textarea[@aria-label="Reply in the thread"]`
	threadsLink = `//nav//a[.="Threads"]`

	alsoInRoom   = threadPanel + `//label[contains(., "Also show in the room")]`
	threadNewest = threadPanel + `/button[@class="newest"][not(@hidden)]`
	threadLine   = threadPanel + `//p[@class="mark"]`
)

// threadShows waits until the panel has just these texts, in this order.
func (b *browser) threadShows(want ...string) {
	b.t.Helper()
	b.wait(fmt.Sprintf("the thread %q", want), func() bool {
		got := b.texts(".thread article:not(.unsent) > p")
		return strings.Join(got, "\n") == strings.Join(want, "\n")
	})
}

// threadTop returns the text of the first message that is wholly in view in the panel.
func (b *browser) threadTop() (text string) {
	b.t.Helper()
	b.run(&text, `const list = document.querySelector(".thread > .messages");
		const inView = (article) => article.getBoundingClientRect().top >= list.getBoundingClientRect().top;
		const first = [...list?.querySelectorAll("article") ?? []].find(inView);
		return first?.querySelector(":scope > p")?.textContent ?? ""`)
	return text
}

// threadBeginsAt waits until that message has a text.
func (b *browser) threadBeginsAt(text string) {
	b.t.Helper()
	b.wait(fmt.Sprintf("%q at the top of the thread", text), func() bool { return b.threadTop() == text })
}

// unreadBelow returns what the panel says of the unread replies below its view, once Threads says the same.
func (b *browser) unreadBelow() (count string) {
	b.t.Helper()
	b.wait("the same number in the panel and beside Threads", func() bool {
		b.run(&count, `const [inPanel, inList] = [...arguments].map((path) =>
				document.evaluate(path, document).iterateNext()?.getAttribute("aria-description"));
			return inPanel && inPanel === inList ? inPanel : ""`, threadNewest, threadsLink)
		return count != ""
	})
	return count
}

func TestThreads(t *testing.T) {
	suite.Long(t)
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
	bobReplies := func(to int, text string) int {
		return bob("POST", "/messages", fmt.Sprintf(`{"text":%q,"reply_to":%d,"thread_only":true}`, text, to))
	}
	alice, erin := open(t, p.driver, p.page(1), "en"), open(t, p.driver, p.page(2), "en")
	alice.click(`//button[.="Alice"]`)
	erin.click(`//button[.="Erin"]`)
	post := func(b *browser, to int, text string) int {
		t.Helper()
		fields := map[string]any{"key": text, "text": text, "reply_to": to, "thread_only": true}
		_, id := b.inRoom("Lobby", "POST", "/posts", fields)
		return int(id.(float64))
	}
	alice.click(`//nav//a[@aria-label="Operations"]`)
	alice.find(`//main//h1[.="Operations"]`)
	alice.inRoom("Lobby", "PUT", "/mark", map[string]any{"joined": true})

	// Three discussions at once. Alice has written only in the first.
	const asked, decided = "Do we pay on the 30th or the 31st?", "The 31st only"
	question := post(alice, 0, asked)
	lunch := post(erin, 0, "Lunch at noon?")
	build := bob("POST", "/messages", "The build is red")
	both := bobReplies(question, "Both")
	bobReplies(lunch, "Yes")
	post(erin, build, "Mended")
	objection := post(erin, both, "That pays twice")
	decision := bobReplies(objection, decided)

	t.Run("who asked learns of the decision two replies later", func(t *testing.T) {
		alice.find(threadsLink + `[@aria-description="3 unread"]`)
		alice.call("POST", "/refresh", map[string]any{}, nil)
		alice.find(lobby + `[not(contains(@aria-description, "mentions"))]`)
		alice.click(threadsLink + `[@aria-description="3 unread"]`)
		row := `//ul[@class="threads"][count(li)=1]/li/a`
		alice.click(row + fmt.Sprintf(`[p[1]/bdi=%q][p[2]/bdi=%q][.//span="3 new"]`, asked, decided))
		alice.threadShows(asked, "Both", "That pays twice", decided)
		alice.find(threadsLink + `[@aria-description=""]`)
	})
	t.Run("the thread is live, and has its own box", func(t *testing.T) {
		erin.click(lobby)
		erin.enter(box, "a draft for the room")
		erin.find(numbered(lunch) + `/button[.="1 reply"]`)
		erin.click(numbered(question) + `/button[.="3 replies"]`)
		erin.threadShows(asked, "Both", "That pays twice", decided)
		erin.press("Thanks" + enterKey)
		alice.threadShows(asked, "Both", "That pays twice", decided, "Thanks")
		alice.find(numbered(question) + `/button[.="4 replies"]`)
		alice.lacks(article("Thanks"))
		var draft string
		erin.run(&draft, `return arguments[0].value`, map[string]string{elementKey: erin.find(box)})
		if draft != "a draft for the room" {
			t.Errorf("the box of the room has %q", draft)
		}
	})
	t.Run("edits, deletions and removals", func(t *testing.T) {
		bob("PUT", fmt.Sprint("/messages/", decision), "The 30th only")
		bob("DELETE", fmt.Sprint("/messages/", both), "")
		alice.threadShows(asked, "That pays twice", "The 30th only", "Thanks")
		p.verb(t, "message", "rm", "Lobby", "--id", fmt.Sprint(objection), "--remove", "--force")
		alice.threadShows(asked, "The 30th only", "Thanks")
		alice.find(numbered(question) + `/button[.="2 replies"]`)
	})
	t.Run("after a lost connection", func(t *testing.T) {
		alice.offline(true)
		alice.find(`//*[@role="status"][contains(., "connection is lost")]`)
		bobReplies(decision, "Booked")
		alice.offline(false)
		alice.threadShows(asked, "The 30th only", "Thanks", "Booked")
		alice.find(numbered(question) + `/button[.="3 replies"]`)
	})
	t.Run("by keyboard", func(t *testing.T) {
		alice.enter(threadBox, escapeKey)
		alice.lacks(threadPanel)
		alice.run(nil, `arguments[0].focus()`, map[string]string{elementKey: alice.find(article("The build is red"))})
		alice.press(enterKey)
		alice.threadShows("The build is red", "Mended")
		alice.press("Green again" + enterKey)
		alice.threadShows("The build is red", "Mended", "Green again")
		alice.click(`//nav//a[@aria-label="Operations"]`)
		alice.lacks(threadPanel)
	})
	t.Run("a long thread stays read, and the rest of the room unread", func(t *testing.T) {
		const others, replies = 30, 105
		root := post(alice, 0, "Who comes?")
		for i := range others {
			bob("POST", "/messages", fmt.Sprint("other ", i))
		}
		for i := range replies {
			bobReplies(root, fmt.Sprint("guest ", i))
		}
		alice.click(threadsLink + `[@aria-description="100 unread"]`) // the most that a thread counts
		alice.click(`//ul[@class="threads"]/li/a[p/bdi="Who comes?"]`)
		alice.find(threadPanel + `//*[count(article)=106]/p[.="105 replies"]`)
		alice.threadBeginsAt("guest 0")
		alice.click(threadLine + `[starts-with(., "105 new")]/button[.="Mark as read"]`)
		alice.find(threadsLink + `[@aria-description=""]`)
		alice.call("POST", "/refresh", map[string]any{}, nil)
		alice.find(threadPanel + `//p[.="guest 104"]`)
		alice.click(`//nav//a[@aria-label="Operations"]`)
		alice.find(lobby + `[contains(@aria-description, "unread")][not(contains(@aria-description, "mentions"))]`)
		alice.find(threadsLink + `[@aria-description=""]`)
	})
	t.Run("a long thread that is read opens with its newest replies", func(t *testing.T) {
		alice.choose(listOptions, "Mark all as read")
		alice.find(lobby + `[not(contains(@aria-description, "unread"))]`)
		alice.click(threadsLink)
		alice.click(`//ul[@class="threads"]/li/a[p/bdi="Who comes?"]`)
		alice.click(threadPanel + `//*[count(article)=101]/button[.="Show earlier messages"]`)
		alice.find(threadPanel + `//*[count(article)=106]`)
		alice.click(`//nav//a[@aria-label="Operations"]`)
	})

	// The room shows other messages, so that only the panel reads these replies.
	plan := post(alice, 0, "The plan")
	for i := range 30 {
		bob("POST", "/messages", fmt.Sprint("aside ", i))
	}
	manyReplies := func(word string) {
		for i := range 40 {
			bobReplies(plan, fmt.Sprint(word, " ", i))
		}
	}
	staysAt := func(t *testing.T, top, unread string) {
		t.Helper()
		alice.threadBeginsAt(top)
		if now := alice.unreadBelow(); now != unread {
			t.Errorf("%s, and %s before", now, unread)
		}
	}
	t.Run("writing, a reload and Back keep the place among unread replies", func(t *testing.T) {
		manyReplies("step")
		alice.click(threadsLink + `[@aria-description="40 unread"]`)
		alice.click(`//ul[@class="threads"]/li/a[p/bdi="The plan"]`)
		alice.threadBeginsAt("step 0")
		unread := alice.unreadBelow()
		alice.enter(threadBox, "Go"+enterKey)
		alice.find(threadPanel + `//p[.="41 replies"]`)
		staysAt(t, "step 0", unread)
		for range 2 {
			alice.call("POST", "/refresh", map[string]any{}, nil)
			staysAt(t, "step 0", unread)
		}
		alice.click(`//nav//a[@aria-label="Operations"]`)
		alice.lacks(threadPanel)
		alice.goBack()
		staysAt(t, "step 0", unread)
		alice.click(threadNewest)
		alice.find(threadsLink + `[@aria-description=""]`)
		alice.lacks(threadNewest)
	})
	t.Run("the panel follows a burst, which stays unread", func(t *testing.T) {
		// The clock stands, so these come at once on a slow machine too.
		alice.run(nil, `const now = Date.now(); window.realNow = Date.now; Date.now = () => now`)
		manyReplies("burst")
		alice.find(threadLine + `[starts-with(., "40 new")][following-sibling::article[1]/p="burst 0"]`)
		alice.run(nil, `Date.now = window.realNow`)
		alice.lacks(threadNewest)
		alice.click(threadPanel + `/*[@class="above"]/button[not(@hidden)][starts-with(., "Unread above")]`)
		alice.unreadBelow()
		alice.click(threadNewest)
		alice.find(threadsLink + `[@aria-description=""]`)
	})
	t.Run("a reply behind a dialog is new", func(t *testing.T) {
		alice.account("Keyboard shortcuts")
		alice.find(`//dialog[@open]`)
		bobReplies(plan, "Unwatched")
		alice.find(threadLine + `[starts-with(., "1 new")][following-sibling::article[1]/p="Unwatched"]`)
		alice.find(threadsLink + `[@aria-description="1 unread"]`)
		alice.press(escapeKey)
		alice.find(threadsLink + `[@aria-description=""]`)
		alice.click(`//nav//a[@aria-label="Operations"]`)
		alice.find(`//main//h1[.="Operations"]`)
	})
	t.Run("the list follows edits and lost rights", func(t *testing.T) {
		last := bobReplies(question, "Paid")
		alice.click(threadsLink)
		alice.click(`//ul[@class="threads"]/li[a/p/bdi="Paid"]/button[@aria-label="Mark as read"]`)
		alice.find(threadsLink + `[@aria-description=""]`)
		bob("PUT", fmt.Sprint("/messages/", last), "Paid in full")
		alice.find(`//ul[@class="threads"]//bdi[.="Paid in full"]`)
		p.verb(t, "room", "set", "Lobby", "--disabled=true")
		alice.find(`//main//*[.="No threads yet"]`)
	})
	alice.noErrors()
	erin.noErrors()
}

// shortThreadPages cuts the pages of threads to one reply, except those with an outline. Ten pages then have 109.
const shortThreadPages = `const fetch = window.fetch;
	window.fetch = async (url, options) => {
		const response = await fetch(url, options);
		if (!response.ok || options?.method !== "GET" || !/\/thread(\?before=\d+)?$/.test(url)) {
			return response;
		}
		const page = await response.json();
		const newest = page.messages.at(-1);
		return Response.json({ ...page, messages: [page.messages[0], newest], earlier: newest.id });
	}`

// The panel loads ten pages of replies at once. It also counts the earlier ones, leads to them, and marks them as read.
func TestThreadBeyondLoadedReplies(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	var bot struct{ Token string }
	p.asBot(t, "", "/rooms/Lobby/token", "", &bot)
	alice := open(t, p.driver, p.page(1), "en")
	alice.click(`//button[.="Alice"]`)
	alice.click(`//nav//a[@aria-label="Operations"]`)
	alice.find(`//main//h1[.="Operations"]`)
	alice.inRoom("Lobby", "PUT", "/mark", map[string]any{"joined": true})
	_, root := alice.inRoom("Lobby", "POST", "/posts", map[string]any{"key": "k", "text": "Who comes?"})
	reply := func(text string) {
		body := fmt.Sprintf(`{"text":%q,"reply_to":%v,"thread_only":true}`, text, root)
		p.botAsks(t, "POST", bot.Token, "/messages", body, new(struct{}))
	}
	reply("@alice first")
	for i := range 2*109 + 4 {
		reply(fmt.Sprint("guest ", i))
	}
	const mentioned = `//nav//a[@aria-label="Lobby"][contains(@aria-description, "mentions")]`
	alice.find(mentioned)
	alice.run(nil, shortThreadPages)
	alice.click(threadsLink)
	alice.click(`//ul[@class="threads"]/li/a[p/bdi="Who comes?"]`)
	alice.click(threadPanel + `/*[@class="above"]/button[.="Unread above: 114 ↑"]`)
	alice.click(threadPanel + `/*[@class="above"][button="Unread above: 5 ↑"]/button[.="Mark as read"]`)
	alice.find(threadsLink + `[@aria-description=""]`)
	alice.lacks(mentioned)
	alice.noErrors()
}
