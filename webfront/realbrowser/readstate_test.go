package realbrowser

import (
	"fmt"
	"strings"
	"testing"

	"parley/internal/testutil/suite"
)

const (
	mentionsLink     = `//nav//a[@href="#/mentions"]`
	openThreadButton = `//button[@aria-label="Reply"]`
	closePanel       = `//aside[not(@hidden)]/header/button[@aria-label="Close"]`
	backArrow        = `//main/header/button[@aria-label="Back to the rooms"]`
)

// readScene has Alice with two devices, and Bob, who writes to her with a program.
type readScene struct {
	laptop, phone *browser
	alice, bob    func(method, path string, in, out any)
	sipAddress    string
	// All by the id of a room:
	names    map[string]string
	posts    map[string][]int       // of Bob
	mentions map[string][]int       // those that mention Alice
	quotes   map[string]map[int]int // the message that each reply answers
}

// Only the user makes messages read, and every view keeps its place.
func TestReadState(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandboxWith(t, "--nodes", "1", "--no-chatter")
	s := &readScene{
		laptop: openProbed(t, p, 1280, 800, false), phone: openProbed(t, p, 390, 844, true),
		alice: p.apiClient(t, "alice"), bob: p.apiClient(t, "bob"),
		sipAddress: fmt.Sprintf("127.0.0.1:%d", p.base+10),
		names:      map[string]string{}, posts: map[string][]int{},
		mentions: map[string][]int{}, quotes: map[string]map[int]int{},
	}
	s.laptop.click(lobby)
	subtest := func(name string, run func()) {
		t.Run(name, func(sub *testing.T) {
			s.laptop.t, s.phone.t = sub, sub
			defer func() { s.laptop.t, s.phone.t = t, t }()
			run()
		})
	}
	subtest("the back arrow adds nothing to the history", s.backArrow)
	subtest("Back closes the panel", s.backFromPanel)
	subtest("covered messages stay unread", s.covered)
	subtest("catching up", s.catchingUp)
	subtest("Back to search results", s.backToSearch)
	subtest("a hit by keyboard, Home and End", s.jumps)
	subtest("a new room", s.newRoom)
	subtest("a link to a message that is still to come", s.linkAhead)
	subtest("catching up with a topic feed", s.catchingUpWithMatches)
	subtest("model", s.model)
}

// room makes a room that Alice manages, with messages of Bob, and returns its id.
func (s *readScene) room(name string, messages int) string {
	var made struct{ ID string }
	s.bob("POST", "/rooms", map[string]any{"name": name, "category": "General", "privacy": "closed",
		"members":  map[string]any{"set": []string{"alice", "bob"}},
		"managers": map[string]any{"set": []string{"alice", "bob"}}}, &made)
	s.names[made.ID] = name
	s.quotes[made.ID] = map[int]int{}
	for range messages {
		s.post(made.ID)
	}
	return made.ID
}

// post lets Bob write. His messages differ in length, and some are replies or mention Alice.
func (s *readScene) post(room string) int {
	n := len(s.posts[room]) + 1
	text := fmt.Sprintf("%s %d:%s", s.names[room], n, strings.Repeat(" the gateway was slow again", 1+n%3*3))
	fields := map[string]any{"key": fmt.Sprintf("%s-%d", s.names[room], n), "text": text}
	mentions, quoted := n%55 == 0, 0
	if mentions {
		fields["text"] = "@alice " + text
	} else if n%3 == 0 {
		quoted = s.posts[room][n/4]
		fields["reply_to"] = quoted
	}
	var posted struct{ ID int }
	s.bob("POST", "/rooms/"+room+"/posts", fields, &posted)
	s.posts[room] = append(s.posts[room], posted.ID)
	s.quotes[room][posted.ID] = quoted
	if mentions {
		s.mentions[room] = append(s.mentions[room], posted.ID)
	}
	return posted.ID
}

// awaitPosts waits until both devices have heard what was posted. Their streams tell of a new room after that.
func (s *readScene) awaitPosts() {
	room := s.room(fmt.Sprintf("fence %d", len(s.names)), 0)
	for _, b := range []*browser{s.laptop, s.phone} {
		b.find(s.link(room))
		b.atRest()
	}
}

// link is the XPath of a room in the list.
func (s *readScene) link(room string) string { return `//nav//a[@href="#` + room + `"]` }

// readMarker returns up to which message the server takes a room as read by Alice.
func (s *readScene) readMarker(room string) int {
	var about struct{ Room struct{ Read int } }
	s.alice("GET", "/rooms/"+room+"/members", nil, &about)
	return about.Room.Read
}

func (s *readScene) backArrow() {
	b := s.phone
	rooms := []string{s.room("north", 2), s.room("south", 2)}
	var lengths []int
	for i := range 4 {
		b.click(s.link(rooms[i%2]))
		b.showing(rooms[i%2])
		b.click(backArrow)
		b.waitForScreen("the list", func(now screen) bool { return now.Room == "" })
		var length int
		b.run(&length, `return history.length`)
		lengths = append(lengths, length)
	}
	if lengths[0] != lengths[3] {
		b.t.Errorf("the history has grown: %v", lengths)
	}
}

func (s *readScene) backFromPanel() {
	b := s.phone
	room := s.room("east", 2)
	b.click(s.link(room))
	b.showing(room)
	for _, closeIt := range []func(){b.goBack, func() { b.click(closePanel) }} {
		b.click(`//main//h1`)
		b.find(closePanel)
		closeIt()
		b.lacks(closePanel)
		b.showing(room)
	}
	b.goBack()
	b.waitForScreen("the list", func(now screen) bool { return now.Room == "" })
}

func (s *readScene) covered() {
	b := s.phone
	room := s.room("covered", 2)
	b.activate(s.link(room))
	b.showing(room)
	for _, cover := range []struct {
		width       int
		open, close string
	}{
		{390, numbered(2) + openThreadButton, closePanel}, // the new messages are not in this thread
		{800, numbered(2) + openThreadButton, closePanel},
		{1280, `//main/header/button[@aria-label="Settings"]`, `//dialog//footer/button[.="Cancel"]`},
	} {
		b.device(cover.width, 844, true)
		b.activate(cover.open)
		b.find(cover.close)
		id := s.post(room)
		b.find(numbered(id))
		b.atRest()
		b.find(newLine + `/button[.="Mark as read"][not(@hidden)]`)
		b.activate(cover.close)
		b.wait("the uncovered message to be read", func() bool { return s.readMarker(room) == id })
	}
	b.device(390, 844, true)
}

func (s *readScene) catchingUp() {
	b := s.laptop
	room := s.room("incident", 120)
	b.click(s.link(room))
	b.find(newLine + `[starts-with(., "120 new since")]`)
	b.showingMessage(room, 1)
	b.scrollScreens(0.9)
	before := b.showing(room)
	b.wait("what was on the screen to be read", func() bool { return s.readMarker(room) >= before.last().ID-1 })

	b.click(lobby)
	b.find(`//h1[.="Lobby"]`)
	b.click(s.link(room))
	b.keepsPlace(before)

	// The end of the room comes into view, and nobody has asked for it.
	b.run(nil, `location.hash = arguments[0]`, room+"/119")
	b.showingMessage(room, 120)
	b.click(`//main//button[starts-with(., "Unread above")]`)
	b.showingMessage(room, before.last().ID+1)
	b.click(lobby)
	b.atRest()
	if marker := s.readMarker(room); marker > 60 {
		b.t.Errorf("read up to %d", marker)
	}

	b.goBack()
	before = b.showing(room)
	b.activate(newLine + `/button[.="Mark as read"]`)
	b.wait("the room to be read", func() bool { return s.readMarker(room) == 120 })
	b.keepsPlace(before)

	unreadAgain := before.Messages[2].ID
	b.activate(numbered(unreadAgain) + `//button[@aria-label="More actions"]`)
	b.click(`//*[@role="menu"]/button[.="Mark as unread"]`)
	b.wait("the messages to be unread", func() bool { return s.readMarker(room) == unreadAgain-1 })
	before = b.showing(room)
	b.call("POST", "/refresh", nil, nil)
	b.keepsPlace(before)
	b.click(lobby)
	b.atRest()
	if marker := s.readMarker(room); marker != unreadAgain-1 {
		b.t.Errorf("%d was marked as unread, and after a reload the room is read up to %d", unreadAgain, marker)
	}
	b.goBack()
	b.keepsPlace(before)

	b.click(messages + `/h2/button[@title="Jump to a date"]`)
	b.click(`//dialog//button[.="The beginning"]`)
	b.showingMessage(room, 1)
}

// catchingUpWithMatches reads more new matches than the stream names, screen by screen.
func (s *readScene) catchingUpWithMatches() {
	const matches = 150
	b := s.laptop
	b.request("PUT", "/me/topic-feeds/tape", map[string]any{"name": "Tape", "query": "tape"})
	room := s.room("tape", matches)
	b.click(topicFeedLink("Tape", matches))
	shown := 0
	for screens := 0; shown < matches; screens++ {
		var ids []int
		b.wait("further matches", func() bool {
			b.atRest()
			b.run(&ids, `return matchesOnScreen().map((key) => Number(key.split("/")[1]))`)
			return len(ids) > 0 && ids[len(ids)-1] > shown
		})
		if ids[0] > shown+1 {
			b.t.Fatalf("after match %d, the screen has %v", shown, ids)
		}
		shown = ids[len(ids)-1]
		if screens == 5 {
			b.click(lobby)
			b.wait("the matches on the screen to be seen", func() bool { return s.firstNewMatch("tape") >= shown })
			if first := s.firstNewMatch("tape"); first > shown+1 {
				b.t.Fatalf("the matches before %d are seen, but only %d were shown", first, shown)
			}
			b.goBack()
			b.find(matchList + "//li")
			b.atRest()
		}
		b.scrollMatches(0.8)
	}
	b.find(topicFeedLink("Tape", 0))
	if marker := s.readMarker(room); marker > 0 {
		b.t.Errorf("the room is read up to %d", marker)
	}
	b.click(lobby)
	b.request("DELETE", "/me/topic-feeds/tape", nil)
}

// firstNewMatch returns the id in its room of the first match that the server takes as new to Alice, or else 0.
func (s *readScene) firstNewMatch(feed string) int {
	var page struct {
		NewAfter int `json:"new_after"`
		Hits     []struct{ Message struct{ ID int } }
	}
	s.alice("GET", "/messages?seen=0&topic_feed="+feed, nil, &page)
	s.alice("GET", fmt.Sprintf("/messages?topic_feed=%s&after=%d", feed, page.NewAfter), nil, &page)
	if len(page.Hits) == 0 {
		return 0
	}
	return page.Hits[len(page.Hits)-1].Message.ID
}

func (s *readScene) backToSearch() {
	b := s.laptop
	room := s.room("haystack", 45)
	b.wait("the index", func() bool {
		var found struct{ Hits []struct{} }
		s.alice("GET", "/messages?text=haystack+45", nil, &found)
		return len(found.Hits) > 0
	})
	b.search("haystack")
	b.click(results + `//button[.="More"]`)
	hit := fmt.Sprintf(`%s//a[@href="#%s/10"]`, results, room)
	b.click(hit)
	b.showingMessage(room, 10)
	b.goBack()
	element := map[string]string{elementKey: b.find(hit)}
	b.wait("the hit in view", func() (inView bool) {
		b.run(&inView, `const { top } = arguments[0].getBoundingClientRect();
			return top > 0 && top < innerHeight`, element)
		return inView
	})
}

// openByKeyboard follows a link with Enter, and waits until the element with an id has the focus.
func (b *browser) openByKeyboard(link, id string) {
	b.t.Helper()
	b.run(nil, `arguments[0].focus()`, map[string]string{elementKey: b.find(link)})
	b.press(enterKey)
	b.wait("the focus on "+id, func() (focused bool) {
		b.run(&focused, `return document.activeElement.id === arguments[0]`, id)
		return focused
	})
}

func (s *readScene) jumps() {
	const home, end = "\uE011", "\uE010"
	b := s.laptop
	room := s.room("walrus", 50)
	b.wait("the index", func() bool {
		var found struct{ Hits []struct{} }
		s.alice("GET", "/messages?text=walrus+50", nil, &found)
		return len(found.Hits) > 0
	})
	b.search("walrus")
	b.openByKeyboard(fmt.Sprintf(`%s//a[@href="#%s/38"]`, results, room), "m38")
	b.showingMessage(room, 38)
	b.press(home)
	top := b.showingMessage(room, 1)
	b.wait("the first screen to be read", func() bool { return s.readMarker(room) >= top.last().ID-1 })
	b.press(end)
	b.showingMessage(room, 50)
	b.find(`//main//button[starts-with(., "Unread above")][not(@hidden)]`)
	b.click(lobby)
	b.atRest()
	if marker := s.readMarker(room); marker > 25 {
		b.t.Errorf("read up to %d, with a first screen that ends at %d", marker, top.last().ID)
	}
}

func (s *readScene) linkAhead() {
	b := s.laptop
	room := s.room("ahead", 1)
	b.find(s.link(room))
	b.run(nil, `location.hash = arguments[0]`, room+"/2")
	b.find(`//*[@role="alert"][contains(., "no longer here")]`)
	b.wait("the first message to be read", func() bool { return s.readMarker(room) == 1 })
	b.click(lobby)
	b.find(`//h1[.="Lobby"]`)
	s.post(room)
	b.find(s.link(room) + `[@aria-description="1 unread"]`)
}

func (s *readScene) newRoom() {
	b := s.laptop
	room := s.room("fresh", 1)
	b.click(s.link(room))
	if now := b.showing(room); now.first().Top < 300 {
		b.t.Errorf("the only message is %v pixels below the top, far from the box", now.first().Top)
	}
	b.click(messages + `//button[.="Add people"]`)
	b.find(`//dialog//input[@aria-label="Add to members"]`)
	if got := b.focused(); !strings.HasSuffix(got, "Add to members") {
		b.t.Errorf("Add people leads to the %s", got)
	}
	b.answer("Cancel")

	b.click(`//main/header//button[@data-tab="about"]`)
	b.find(`//aside//button[.="Add people"]`)
	b.click(`//aside//button[.="Set a topic"]`)
	b.find(`//dialog//*[@id="room-topic"]`)
	b.press("Launch")
	b.answer("Save")
	b.find(`//aside//p[.="Launch"]`)
	b.lacks(`//button[.="Set a topic"]`)
	b.click(closePanel)
}
