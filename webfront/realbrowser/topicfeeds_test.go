package realbrowser

import (
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/internal/testutil/suite"
)

const (
	matchList        = `//*[@role="region"][@aria-label="Matches"]`
	topicFeedOptions = `//button[@aria-label="Options of the topic feed"]`
	newestMatches    = `//main//button[@title="Newest messages"][not(@hidden)]`
	answerBox        = `//section[@aria-label="Reply"]//textarea`
)

// topicFeedLink is the XPath of a topic feed in the side bar, with so many new matches.
func topicFeedLink(name string, count int) string {
	shown := fmt.Sprint(count)
	if count > 99 {
		shown = "99+"
	}
	return fmt.Sprintf(`//nav//a[starts-with(@href, "#/topicfeed/")][.=%q][span/@data-count=%q]`, name, shown)
}

// topicMatch is the XPath of a match in the open topic feed.
func topicMatch(text string) string { return fmt.Sprintf(`%s//li[.//p=%q]`, matchList, text) }

// topicScene has Bob in a browser, who is a member of the room Credit but not of the public room Rates. Alice writes.
type topicScene struct {
	*browser
	pool  *place
	alice func(method, path string, in, out any)
	rooms map[string]string // ids by name
}

func (s *topicScene) post(room, text string) {
	s.t.Helper()
	message := map[string]any{"key": rand.Text(), "text": text, "alert": strings.HasPrefix(text, "STOP")}
	s.alice("POST", "/rooms/"+s.rooms[room]+"/posts", message, new(any))
}

func TestTopicFeedsInTheBrowser(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	s := &topicScene{open(t, p.driver, p.page(1), "en"), p, p.apiClient(t, "alice"), map[string]string{}}
	s.device(1280, 760, false)
	for name, members := range map[string][]string{"Credit": {"alice", "bob"}, "Rates": {"alice"}} {
		var room struct{ ID string }
		s.alice("POST", "/rooms", map[string]any{"name": name, "category": "General", "privacy": "open",
			"members": map[string]any{"set": members}}, &room)
		s.rooms[name] = room.ID
	}
	s.click(`//button[.="Bob"]`)
	s.click(lobby)
	s.saveSearch()
	s.builtIn()
	s.whileIdle()
	s.backFromRoom()
	s.ownWindow()
	s.noErrors()
	s.quiet = true // the browser reports each refusal as an error
	s.answerMatch()
	s.changeAndDelete()
	s.warnings()
}

func (s *topicScene) saveSearch() {
	s.post("Credit", "Fabrikam has missed its coupon")
	s.waitForHits("coupon", 1)
	s.search("coupon")
	s.find(`//*[@aria-label="Search results"]//mark`)
	s.inspect("topic-search")
	s.click(`//button[.="Save as topic feed"]`)
	s.find(`//dialog[@aria-label="New topic feed"]`)
	s.press("Bonds") // the proposed name is selected
	s.inspect("topic-form")
	s.answer("Save")
	s.find(topicMatch("Fabrikam has missed its coupon") + `[.//mark="coupon"][.//bdi="Credit"]`)
	s.click(lobby)
	s.post("Rates", "The coupon is fixed at noon")
	s.click(topicFeedLink("Bonds", 1))
	s.find(topicMatch("The coupon is fixed at noon") + `[.//bdi="Rates"][.//span="New"]`)
	s.click(lobby)
	s.find(topicFeedLink("Bonds", 0))
}

func (s *topicScene) builtIn() {
	s.post("Credit", "STOP all orders")
	s.click(topicFeedLink("High importance", 1))
	s.find(topicMatch("STOP all orders"))
	s.click(topicFeedLink("My words", 0))
	s.click(`//main//button[.="Choose my words"]`)
	s.enter(labelled("//dialog", "My words"), "Northwind, Fabrikam"+enterKey)
	s.find(topicMatch("Fabrikam has missed its coupon") + `[.//mark="Fabrikam"]`)
}

func (s *topicScene) whileIdle() {
	s.click(topicFeedLink("Bonds", 0))
	s.find(topicMatch("The coupon is fixed at noon"))
	s.leaveUntouched()
	for i := 1; i <= 30; i++ {
		s.post("Rates", fmt.Sprint("coupon ", i))
	}
	s.find(topicMatch("coupon 30"))
	s.find(topicFeedLink("Bonds", 30))
	s.matchInView("coupon 30")
	s.press(shiftKey)
	s.click(unreadAboveButton)
	s.matchInView("coupon 1")
	s.click(newestMatches)
	s.matchInView("coupon 30")
	s.click(`//main//*[@class="above"]/button[.="Mark as read"][not(@hidden)]`)
	s.find(topicFeedLink("Bonds", 0))
}

func (b *browser) matchInView(text string) {
	b.t.Helper()
	row := map[string]string{elementKey: b.find(topicMatch(text))}
	b.wait(text+" to be in view", func() (inView bool) {
		b.run(&inView, `const { top, bottom } = arguments[0].getBoundingClientRect();
			return top >= 0 && bottom <= innerHeight`, row)
		return inView
	})
}

func (s *topicScene) backFromRoom() {
	s.click(topicMatch("coupon 2") + "//a")
	s.find(article("coupon 2"))
	s.call("POST", "/back", nil, nil)
	s.matchInView("coupon 2")
	s.click(newestMatches)
	s.matchInView("coupon 30")
}

// countNotifications makes the page note its notifications in the storage that all windows share. As without a service
// worker, windows do not see each other's notifications.
func (s *topicScene) countNotifications() {
	s.run(nil, `ServiceWorkerRegistration.prototype.getNotifications = async () => [];
		ServiceWorkerRegistration.prototype.showNotification = async (title, { body }) =>
			localStorage.setItem("notified " + Math.random(), title + "/" + body);
		document.hasFocus = () => false`)
}

func (s *topicScene) ownWindow() {
	s.devTools("Browser.grantPermissions", map[string]any{"permissions": []string{"notifications"}}, nil)
	s.choose(topicFeedOptions, "Notify me of new matches")
	s.find(`//*[@role="status"][starts-with(., "You are told")]`)
	s.countNotifications()
	var first string
	var windows []string
	s.call("GET", "/window", nil, &first)
	s.click(`//button[@aria-label="Open in its own window"]`)
	s.wait("a second window", func() bool {
		s.call("GET", "/window/handles", nil, &windows)
		return len(windows) == 2
	})
	second := windows[1-slices.Index(windows, first)]
	s.call("POST", "/window", map[string]string{"handle": second}, nil)
	s.find(topicMatch("coupon 30"))
	s.call("POST", "/refresh", nil, nil)
	s.find(topicMatch("coupon 30"))
	s.countNotifications()
	var want []string
	for _, text := range []string{"a late coupon", "the last coupon"} {
		s.post("Rates", text)
		s.find(topicMatch(text))
		want = append(want, "Bonds · Rates/Alice: "+text)
		s.wait("one notification for each match", func() bool {
			var got []string
			s.run(&got, `return Object.keys(localStorage).filter((key) => key.startsWith("notified"))
				.map((key) => localStorage[key]).sort()`)
			return slices.Equal(got, want)
		})
	}
	s.inspect("topic-window")
	s.click(topicMatch("the last coupon") + "//a")
	s.call("POST", "/window", map[string]string{"handle": first}, nil)
	s.find(article("the last coupon"))
	s.call("POST", "/window", map[string]string{"handle": second}, nil)
	s.find(topicMatch("the last coupon"))
	s.call("DELETE", "/window", nil, nil)
	s.call("POST", "/window", map[string]string{"handle": first}, nil)
	s.click(`//nav//a[.="Bonds"]`)
}

func (s *topicScene) answerMatch() {
	const destination = `//*[@id="destination"][strong="To the thread in Rates"][contains(., "the last coupon")]`
	s.pool.setContentPolicy(s.t, "Promises", "warn", "guarantee", "Promise nothing.")
	s.click(topicMatch("the last coupon") + `/button[@aria-label="Reply"]`)
	s.press("We guarantee")
	s.post("Credit", "another coupon")
	s.find(topicMatch("another coupon"))
	s.run(nil, `document.querySelector(".topic-feed .hits > li:last-child > button")
		.dispatchEvent(new MouseEvent("click", { detail: 2 }))`) // the end of a double click, after the list has moved
	s.press(" that")
	s.find(destination)
	s.call("POST", "/refresh", nil, nil)
	s.find(destination)
	s.enter(answerBox, " coupon"+enterKey)
	warned := stopped("We guarantee that coupon", "Promise nothing.") + `[.//bdi="Rates"]`
	s.click(warned + `//button[.="Edit"]`)
	s.press(enterKey)
	s.find(warned)
	s.inspect("topic-answer")
	s.click(warned + `//button[.="Send anyway"]`)
	s.find(topicMatch("We guarantee that coupon") + `[.//*[@class="question"][contains(., "the last coupon")]]`)
	s.pool.audited(s.t, "posted", "We guarantee", s.rooms["Rates"], `"thread_only":true`).AwaitExactly(1)
	s.find(topicMatch("the last coupon") + `[.//span="You replied"]`)
	s.call("POST", "/refresh", nil, nil)
	s.find(topicMatch("the last coupon"))
	s.find(`//section[@aria-label="Reply"][@hidden]`)
	s.click(topicMatch("the last coupon") + `/button[@aria-label="Reply"]`)
	s.find(destination)

	s.run(nil, `document.documentElement.classList.add("compact")`)
	s.inspect("topic-compact")
	s.pool.verb(s.t, "message", "rm", "Rates", "--filter", "the last coupon", "--remove", "--force")
	s.lacks(`//main[contains(., "the last coupon")]`)
	s.pool.verb(s.t, "room", "set", "Credit", "--read-only")
	s.click(topicMatch("another coupon") + `/button[@aria-label="Reply"]`)
	s.find(answerBox + `[@disabled][@placeholder="This room is archived"]`)
	s.click(`//*[@class="destination"]/button`)
}

func (s *topicScene) changeAndDelete() {
	s.choose(topicFeedOptions, "Edit topic feed")
	s.press(strings.Repeat("x", 61) + enterKey)
	s.find(`//dialog//*[@role="alert"][.="A name has 1 to 60 characters."]`)
	s.press(strings.Repeat(backspaceKey, 61) + "<b>Late</b>")
	s.enter(labelled("//dialog", "Words"), " late"+enterKey)
	s.find(`//h1[.="<b>Late</b>"]`)
	s.find(matchList + `/ul[count(li)=1][.//p="a late coupon"]`)

	for i := 2; i <= 20; i++ {
		s.request("PUT", fmt.Sprint("/me/topic-feeds/n", i), map[string]any{"name": fmt.Sprint(i), "query": "yield"})
	}
	s.find(topicFeedLink("20", 0))
	s.click(`//button[@aria-label="New topic feed"]`)
	s.find(`//*[@role="status"][.="You can have at most 20 topic feeds. Delete one first."]`)
	s.choose(topicFeedOptions, "Move down")
	s.find(`//nav//li[.="2"]/following-sibling::li[1][.="<b>Late</b>"]`)
	s.choose(topicFeedOptions, "Delete topic feed")
	s.answer("Delete")
	s.lacks(`//a[.="<b>Late</b>"]`)
}

func (s *topicScene) warnings() {
	s.request("PUT", "/me/topic-feeds/n2", map[string]any{"name": "Euro", "query": "EURUSD NOT GBPUSD in:Rates"})
	s.click(topicFeedLink("Euro", 0))
	s.find(`//main//*[@role="status"][contains(., "The search took it as plain words.")]`)
	s.pool.verb(s.t, "room", "set", "Rates", "--privacy", "closed")
	s.call("POST", "/refresh", nil, nil)
	s.find(`//main//*[@role="status"][contains(., "that you can no longer read: 1")]`)
	s.find(`//main//*[@class="about"][contains(., "EURUSD")][not(contains(., "` + s.rooms["Rates"] + `"))]`)
}
