package realbrowser

import (
	"crypto/rand"
	"fmt"
	"testing"

	"parley/internal/testutil/suite"
)

const roomSearch = `//nav//input[@type="search"]`

// request sends a request of the signed-in user, and returns the id in the answer.
func (b *browser) request(method, path string, body map[string]any) any {
	b.t.Helper()
	var answer struct {
		Status int
		ID     any
	}
	b.run(&answer, `const [method, path, body] = arguments, headers = { "Content-Type": "application/json" };
		return fetch("/chat/v1" + path, { method, headers, body: JSON.stringify(body) })
			.then(async (r) => ({ status: r.status, id: JSON.parse((await r.text()) || "{}").id }))`,
		method, path, body)
	if answer.Status/100 != 2 {
		b.t.Fatalf("%s %s: status %d", method, path, answer.Status)
	}
	return answer.ID
}

// waitInList waits until a room is in the visible part of the list.
func (b *browser) waitInList(room string) {
	b.t.Helper()
	b.wait(room+" in view", func() (visible bool) {
		b.run(&visible, `const list = document.querySelector(".roomlist"), frame = list.getBoundingClientRect();
			const line = list.querySelector('a[aria-label="' + arguments[0] + '"]')?.getBoundingClientRect();
			return line?.height > 0 && line.top >= frame.top - 1 && line.bottom <= frame.bottom + 1`, room)
		return visible
	})
}

// Bob has more rooms than his window shows, and finds what Alice writes to him.
func TestWhatWaits(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandboxWith(t, "--nodes", "1", "--no-chatter")
	alice, bob := open(t, p.driver, p.page(1), "en"), open(t, p.driver, p.page(1), "en")
	alice.click(`//button[.="Alice"]`)
	alice.find(lobby)
	rooms := map[string]any{}
	for i := 10; i < 70; i++ {
		name := fmt.Sprint("team-", i)
		room := map[string]any{"name": name, "category": "General", "privacy": "open"}
		room["members"] = map[string]any{"add": []string{"bob"}}
		rooms[name] = alice.request("POST", "/rooms", room)
	}
	rooms["direct"] = alice.request("POST", "/direct", map[string]any{"with": []string{"bob"}})
	post := func(room, text string) {
		message := map[string]any{"key": rand.Text(), "text": text}
		alice.request("POST", fmt.Sprintf("/rooms/%s/posts", rooms[room]), message)
	}
	step := func(name string, do func()) {
		passed := t.Run(name, func(sub *testing.T) {
			alice.t, bob.t = sub, sub
			defer func() { alice.t, bob.t = t, t }()
			do()
		})
		if !passed {
			t.FailNow()
		}
	}
	post("direct", "Got a minute?")
	bob.click(`//button[.="Bob"]`)

	step("the first sign-in opens a room, not a direct message", func() {
		bob.find(`//nav//ul[@aria-label="Rooms"]//a[@aria-current="page"]`)
		bob.find(listed("Direct messages", "Alice") + `[contains(@aria-description, "1 unread")]`)
	})
	step("the switcher forgives, and the list follows", func() {
		bob.find(listed("Rooms", "team-69") + `[@aria-description="Invited"][*[@class="invited-dot"]]`)
		bob.enter(roomSearch, "taem 68"+enterKey)
		bob.find(`//h1[.="team-68"]`)
		bob.waitInList("team-68")
		bob.call("POST", "/refresh", nil, nil)
		bob.waitInList("team-68")
		bob.enter(roomSearch, "team 10"+enterKey)
		bob.find(`//h1[.="team-10"]`)
		bob.waitInList("team-10")
	})
	step("recent rooms on an Arabic layout", func() {
		bob.run(nil, `dispatchEvent(new KeyboardEvent("keydown", { key: "ن", code: "KeyK", ctrlKey: true }))`)
		bob.find(`//ul[@id="switcher"]/li[1]/a[@aria-label="team-68"]`)
		bob.press(enterKey)
		bob.find(`//h1[.="team-68"]`)
		bob.waitInList("team-68")
	})
	step("hints point to what is out of view", func() {
		post("direct", "It is urgent")
		bob.click(`//nav//button[.="Unread above"][not(@hidden)][*[@data-count="2"]]`)
		bob.waitInList("Alice")
		bob.find(`(//nav//ul[@class="rooms"]//a)[1][@aria-label="Alice"]`)
		bob.find(`//main/header/button[@data-unread="2"]`)
		post("team-60", "The run has stopped")
		bob.click(`//nav//button[.="Unread below"][not(@hidden)]`)
		bob.waitInList("team-60")
	})
	step("all unread", func() {
		bob.click(`//nav//a[.="All unread"]`)
		bob.find(unreadLines + `[1][.//bdi="Alice"][.//small="2 unread"]`)
		bob.find(unreadLines + `[2][.//bdi="team-60"]`)
		bob.click(unreadLines + `[1]/button[@aria-label="Mark as read"]`)
		bob.find(listed("Direct messages", "Alice") + `[not(contains(@aria-description, "unread"))]`)
		bob.find(listed("Rooms", "team-60") + `[contains(@aria-description, "1 unread")]`)
		bob.click(`//main//button[.="Mark all as read"]`)
		bob.find(`//main//*[not(@hidden)]/h2[.="You have read everything"]`)
	})
	step("a panel on a phone shows what waits", func() {
		bob.click(listed("Rooms", "team-60"))
		bob.find(numbered(1) + openThreadButton)
		bob.device(390, 844, false)
		bob.activate(numbered(1) + openThreadButton)
		post("direct", "Are you there?")
		button := map[string]string{elementKey: bob.find(closePanel + `[@data-unread="1"]`)}
		var drawn bool
		bob.run(&drawn, `return parseFloat(getComputedStyle(arguments[0], "::after").width) > 0`, button)
		if !drawn {
			bob.t.Error("the number is not drawn")
		}
		bob.click(closePanel)
		bob.device(1280, 800, false)
	})
	step("a long conversation gets its bars of actions", func() {
		for i := range 25 {
			post("team-13", fmt.Sprint("Line ", i))
		}
		bob.click(listed("Rooms", "team-13"))
		bob.find(messages + `[count(.//article//button[@aria-label="More actions"][@tabindex="-1"]) = 25]`)
	})
	step("the sheet of keys", func() {
		bob.enter(roomSearch, controlKey+"/")
		bob.find(`//dialog//tr[th="Find a room, a person or messages"]`)
		bob.answer("Close")
	})
	step("an outage", func() {
		post("team-11", "Lunch?")
		post("team-12", "Not loaded yet")
		alice.request("PUT", fmt.Sprintf("/rooms/%s/posts/1/reactions/👍", rooms["team-11"]), nil)
		bob.click(listed("Rooms", "team-11"))
		const chip = messages + `//button[@value="👍"]`
		bob.find(chip)
		bob.offline(true)
		bob.click(chip)
		bob.find(`//*[@role="alert"][.="This is sent when the connection is back."]`)
		bob.click(listed("Rooms", "team-12"))
		bob.find(`//*[contains(@class, "lost")]//p[@class="unloaded"][not(@hidden)]`)
		bob.click(`//nav//a[.="Browse rooms"]`)
		bob.find(`//main//p[.="The server cannot be reached."]`)
		bob.offline(false)
		bob.find(`//main//button[@aria-label="Leave team-10"]`)
		bob.click(listed("Rooms", "team-11"))
		bob.find(chip + `[@aria-pressed="true"]`)
		bob.lacks(`//p[.="The server cannot be reached."]`)
	})
}
