package realbrowser

import (
	"fmt"
	"slices"
	"testing"

	"parley/internal/testutil/suite"
)

const (
	firstUnreadButton = `//main/button[starts-with(., "First unread message")]`
	switcherBox       = `//nav//input[@type="search"]`
	earlyBox          = `//dialog//textarea[@aria-label="Your first message"]`
)

// What the user reads, types and copies keeps its meaning and its audience.
func TestIntent(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandboxWith(t, "--nodes", "1", "--no-chatter")
	s := &readScene{
		laptop: openProbed(t, p, 1280, 800, false), alice: p.apiClient(t, "alice"), bob: p.apiClient(t, "bob"),
		names: map[string]string{}, posts: map[string][]int{},
		mentions: map[string][]int{}, quotes: map[string]map[int]int{},
	}
	s.laptop.allowClipboard()
	subtest := func(name string, run func()) {
		t.Run(name, func(sub *testing.T) {
			s.laptop.t = sub
			defer func() { s.laptop.t = t }()
			run()
		})
	}
	subtest("an unattended window reads nothing", s.unattended)
	subtest("a visit keeps the reading place", s.visit)
	subtest("copied signs and struck words", s.copied)
	subtest("keys after a person's card", s.keysAfterCard)
	subtest("keys after the switcher", s.keysAfterSwitcher)
	subtest("keys of input methods", s.inputMethodKeys)
	s.laptop.noErrors()
}

// say lets Bob post a text.
func (s *readScene) say(room, text string) int {
	var posted struct{ ID int }
	s.bob("POST", "/rooms/"+room+"/posts", map[string]any{"key": fmt.Sprintf("%s-%x", room, len(text)), "text": text},
		&posted)
	return posted.ID
}

// textsIn returns the texts of a room's messages.
func (s *readScene) textsIn(room string) (texts []string) {
	var history struct{ Messages []struct{ Text string } }
	s.alice("GET", "/rooms/"+room+"/history", nil, &history)
	for _, m := range history.Messages {
		texts = append(texts, m.Text)
	}
	return texts
}

// holdRequests keeps back the requests whose address contains a text, until the returned function is called.
func (b *browser) holdRequests(part string) (release func()) {
	b.run(nil, `const { fetch } = window, [part] = arguments;
		const held = new Promise((done) => (window.release = done)).then(() => (window.fetch = fetch));
		window.fetch = (...args) =>
			String(args[0]).includes(part) ? held.then(() => fetch(...args)) : fetch(...args)`, part)
	return func() { b.run(nil, `release()`) }
}

func (s *readScene) unattended() {
	b, room := s.laptop, s.room("lunch", 1)
	b.click(s.link(room))
	b.wait("the first message to be read", func() bool { return s.readMarker(room) == 1 })
	b.run(nil, `const { now } = Date; Date.now = () => now() + 6 * 60_000`)
	id := s.post(room)
	b.showingMessage(room, id)
	b.find(newLine + `/button[.="Mark as read"][not(@hidden)]`) // shown only while something is unread
	b.press(shiftKey)
	b.wait("the message to be read after a key", func() bool { return s.readMarker(room) == id })
}

func (s *readScene) visit() {
	b, room := s.laptop, s.room("night shift", 200)
	s.alice("PUT", "/rooms/"+room+"/read", map[string]any{"id": 120}, nil)
	b.find(s.link(room))
	b.run(nil, `location.hash = arguments[0]`, room+"/2")
	b.showingMessage(room, 2)
	b.click(lobby)
	b.find(`//h1[.="Lobby"]`)
	b.click(s.link(room))
	reached := b.showingMessage(room, 121).last().ID
	b.find(`//main//a[starts-with(., "Urgent below")][not(@hidden)]`) // that of message 165

	b.run(nil, `location.hash = arguments[0]`, room+"/3")
	b.showingMessage(room, 3)
	b.click(firstUnreadButton)
	b.showingMessage(room, reached+1)
	b.click(lobby) // that sends the read marker at once
	b.atRest()
	if marker := s.readMarker(room); marker >= 165 {
		b.t.Errorf("the button has read up to %d", marker)
	}
}

func (s *readScene) copied() {
	const text = "Result:\n+ 120k rates\n- 250k ~~no~~ credit\n- fees 3k\n\n> as agreed\n> today"
	b, room := s.laptop, s.room("figures", 0)
	id := s.say(room, text)
	b.click(s.link(room))
	b.showingMessage(room, id)
	for selected, want := range map[string]string{".text": text, "li p": "+ 120k rates", "s": "~~no~~"} {
		b.run(nil, `document.activeElement.blur();
			getSelection().selectAllChildren(document.querySelector("main article " + arguments[0]))`, selected)
		b.chord(controlKey + "c")
		var got string
		b.run(&got, `return navigator.clipboard.readText()`)
		if got != want {
			b.t.Errorf("a selection of %q is copied as %q, want %q", selected, got, want)
		}
	}
	b.click(box)
	b.pasteClipboard("We do not accept", "<ol start=3><li>We <s>do not</s> accept</ol>")
	b.boxHas(box, "3. We ~~do not~~ accept")
}

func (s *readScene) keysAfterCard() {
	b, room := s.laptop, s.room("public", 1)
	b.click(s.link(room))
	b.showingMessage(room, 1)
	release := b.holdRequests("/direct")
	b.click(numbered(1) + `//*[@data-person]`)
	b.click(`//button[.="Send a message"]`)
	b.find(earlyBox)
	b.press("I am quitting" + enterKey)
	release()
	b.find(`//h1[contains(., "Bob")]`)
	b.find(article("I am quitting"))
	b.click(s.link(room))
	b.showingMessage(room, 1)
	b.boxHas(box, "")
	if texts := s.textsIn(room); slices.Contains(texts, "I am quitting") {
		b.t.Errorf("the room has %q", texts)
	}
}

func (s *readScene) keysAfterSwitcher() {
	b, room := s.laptop, s.room("outages", 0)
	b.find(s.link(room))
	typeAhead := func(name, text string) {
		release := b.holdRequests("find=")
		b.enter(switcherBox, name+enterKey)
		b.find(earlyBox)
		b.press(text + enterKey)
		release()
	}
	typeAhead("outa", "db is down")
	b.wait("the message", func() bool { return slices.Equal(s.textsIn(room), []string{"db is down"}) })

	// The list shows a group first. Only the server knows Carol, so the user has not seen who gets the text.
	var group struct{ ID string }
	s.alice("POST", "/direct", map[string]any{"with": []string{"carol", "erin"}}, &group)
	s.alice("POST", "/rooms/"+group.ID+"/posts", map[string]any{"key": "lunch", "text": "Lunch?"}, &struct{}{})
	b.find(s.link(group.ID))
	typeAhead("carol", "are you there?")
	b.find(`//h1[contains(., "Carol")][not(contains(., "Erin"))][not(ancestor::dialog)]`)
	b.boxHas(box, "are you there?")

	typeAhead("zzzz", "lost?")
	b.find(`//dialog//*[@role="alert"][contains(., "Your text was not sent.")]`)
	b.boxHas(earlyBox, "lost?\n")
	b.answer("Cancel")
	b.enter(switcherBox, escapeKey)
}

// inputMethodKeys sends the events in the order of Safari, and of a Korean input method in Chromium.
func (s *readScene) inputMethodKeys() {
	b, room := s.laptop, s.room("seoul", 0)
	b.click(s.link(room))
	b.find(`//h1[.="seoul"]`)
	b.enter(switcherBox, "Lobby")
	b.run(nil, `for (const key of ["Enter", "Escape"]) {
			document.activeElement.dispatchEvent(new KeyboardEvent("keydown", { key, keyCode: 229, bubbles: true }));
		}`)
	if now := b.atRest(); now.Room != room {
		b.t.Errorf("the key that confirms a word has opened %s", now.Room)
	}
	b.boxHas(switcherBox, "Lobby")
	b.press(escapeKey)

	b.enter(box, "@bo")
	b.find(`//*[@role="option"]`)
	b.run(nil, `const box = document.activeElement;
		box.dispatchEvent(new CompositionEvent("compositionstart"));
		box.dispatchEvent(new KeyboardEvent("keydown", { key: "Enter", isComposing: true, bubbles: true }));
		box.dispatchEvent(new CompositionEvent("compositionend", { data: "수" }));
		box.dispatchEvent(new KeyboardEvent("keydown", { key: "Enter", bubbles: true, cancelable: true }))`)
	b.atRest()
	b.boxHas(box, "@bob ")
}
