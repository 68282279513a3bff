package realbrowser

import (
	"crypto/rand"
	"fmt"
	"testing"

	"parley/internal/testutil/suite"
)

const (
	unreadLines = `//main//*[@class="all-unread"]/ul/li`
	allUnread   = `//nav//a[@href="#/unread"]`
	waitingDesk = 24 // rooms
)

// catchUpScene is Alice after a holiday, with a laptop and a German phone.
type catchUpScene struct {
	laptop, phone *browser
	rooms         []string
	post          func(room int, text string, replyTo int) // as Bob
}

func newCatchUpScene(t *testing.T) *catchUpScene {
	t.Helper()
	p := start(t)
	p.sandboxWith(t, "--nodes", "1", "--no-chatter")
	s := &catchUpScene{laptop: open(t, p.driver, p.page(1)+"#/unread", "en"),
		phone: open(t, p.driver, p.page(1)+"#/unread", "de")}
	alice, bob := p.apiClient(t, "alice"), p.apiClient(t, "bob")
	s.post = func(room int, text string, replyTo int) {
		message := map[string]any{"key": rand.Text(), "text": text, "reply_to": replyTo, "thread_only": replyTo > 0}
		bob("POST", "/rooms/"+s.rooms[room]+"/posts", message, &struct{}{})
	}
	for i := range waitingDesk {
		var room struct{ ID string }
		alice("POST", "/rooms", map[string]any{"name": fmt.Sprint("Devisenhandel Frankfurt und Luxemburg ", 10+i),
			"category": "General", "privacy": "open"}, &room)
		s.rooms = append(s.rooms, room.ID)
		s.post(i, "Good morning", 0)
	}
	alice("PUT", threadOf(s.rooms[0]), map[string]bool{"following": true}, &struct{}{})
	s.post(0, "First reply", 1)
	s.post(0, "Second reply", 1)
	s.post(0, "A follow-up that is long enough to fill the whole first line of a phone", 0)
	s.laptop.click(`//button[.="Alice"]`)
	s.laptop.find(unreadLines)
	s.post(9, "@alice please sign", 0) // the laptop hears these live, and the phone with its first state
	s.post(5, "@here lunch", 0)
	s.phone.click(`//button[.="Alice"]`)
	s.phone.device(360, 740, true)
	return s
}

func (s *catchUpScene) line(room int) string {
	return unreadLines + `[@data-room="` + s.rooms[room] + `"]`
}

// wantLines waits until both devices list so many of the rooms, the personal mention before the call.
func (s *catchUpScene) wantLines(count int) {
	s.laptop.t.Helper()
	for _, b := range []*browser{s.laptop, s.phone} {
		b.find(fmt.Sprintf(`/html[count(%s[contains(., "Devisen")]) = %d]`, unreadLines, count))
		b.find(s.line(9) + `/following-sibling::li[@data-room="` + s.rooms[5] + `"]`)
	}
}

func TestCatchingUp(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	s := newCatchUpScene(t)
	s.markAllAndUndo()
	s.roomAndReplies()
	s.keysAndTouch()
	s.mentionInThread()
	s.laptop.noErrors()
	s.phone.noErrors()
}

func (s *catchUpScene) markAllAndUndo() {
	b := s.laptop
	s.wantLines(waitingDesk)
	s.phone.waitUntilTrue(`// whole names, and a summary that no button covers
		const [summary, button] = [...document.querySelectorAll(".all-unread > header > :not([hidden])")]
			.map((e) => e.getBoundingClientRect());
		return summary.bottom <= button.top &&
			[...document.querySelectorAll(".all-unread :is(p, li, bdi)")].every((e) => e.scrollWidth <= e.clientWidth)`)
	b.click(`//main//button[.="Mark all as read"]`)
	s.wantLines(2)
	s.phone.call("POST", "/refresh", nil, nil)
	s.wantLines(2)
	b.click(`//main//button[.="Undo"][not(@hidden)]`)
	s.wantLines(waitingDesk)
	s.phone.find(s.line(0) + `[contains(., "In Threads: 2")][contains(., "2 ungelesen")]`)

	b.click(`//nav//a[@href="#/mentions"]`)
	b.find(`//main//li[contains(., "please sign")]/following::li[contains(., "lunch")]`)
	b.choose(listOptions, "Mark all as read")
	b.click(`//*[@class="toast"]/button[.="Undo"]`)
	b.click(allUnread)
	b.find(s.line(0) + `[contains(., "In threads: 2")]`)
	b.click(s.line(5) + `/button`)
	s.phone.lacks(s.line(5))
}

func (s *catchUpScene) roomAndReplies() {
	b := s.laptop
	replies := func(description string) { b.find(threadsLink + `[@aria-description="` + description + `"]`) }
	const roomMenu = `//main/header//button[@aria-label="More"]`
	b.click(s.line(0) + `/a`)
	b.choose(roomMenu, "Mute")
	replies("")
	b.choose(roomMenu, "Mute")
	replies("2 unread")
	b.choose(roomMenu, "Mark as read")
	replies("")

	b.click(numbered(1) + `/button[@class="replies"]`)
	b.useBar(threadPanel+`//article[p="Second reply"]`, "More actions")
	b.click(`//*[@role="menu"]/button[.="Mark as unread"]`)
	s.phone.find(s.line(0) + `[contains(., "In Threads: 1")]`)
	b.click(closePanel)
	replies("1 unread")
	b.chord(shiftKey + escapeKey)
	s.phone.lacks(s.line(0))
}

func (s *catchUpScene) keysAndTouch() {
	b := s.laptop
	b.find(messages + `//button[.="Set a topic"]`)
	b.call("POST", "/refresh", nil, nil)
	b.find(numbered(4))
	b.click(box)
	b.chord(shiftKey + tabKey)
	b.press(upKey)
	b.waitUntilTrue(`return document.activeElement.id === "m4"`)

	s.phone.run(nil, `location.hash = arguments[0]`, s.rooms[0])
	s.phone.find(`//article[@id="m4"]/*[@class="actions"]/button`)
	s.phone.tap(`document.querySelector("#m4 > p")`)
	s.phone.waitUntilTrue(`// buttons in view, below the tapped text
		const [text, bar, list] = ["#m4 > p", "#m4 > .actions", "main .messages"]
			.map((selector) => document.querySelector(selector).getBoundingClientRect());
		return bar.top >= text.bottom && bar.bottom <= list.bottom`)
}

func (s *catchUpScene) mentionInThread() {
	s.laptop.click(allUnread)
	s.post(3, "@alice your turn", 1)
	s.laptop.click(s.line(3) + `/a[contains(., "To you: 1")][contains(@href, "/2")]`)
	s.laptop.find(threadPanel + `//article[contains(., "your turn")]`)
}
