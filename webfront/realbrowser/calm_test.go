package realbrowser

import (
	"crypto/rand"
	"fmt"
	"slices"
	"testing"

	"parley/internal/testutil/suite"
)

// point moves the mouse to an element, and then presses and releases the buttons.
func (b *browser) point(selector string, buttons ...int) {
	b.t.Helper()
	origin := map[string]string{elementKey: b.find(selector)}
	steps := []map[string]any{{"type": "pointerMove", "origin": origin, "x": 0, "y": 0}}
	for _, button := range buttons {
		steps = append(steps, map[string]any{"type": "pointerDown", "button": button},
			map[string]any{"type": "pointerUp", "button": button})
	}
	mouse := map[string]any{"type": "pointer", "id": "mouse", "actions": steps}
	b.call("POST", "/actions", map[string]any{"actions": []any{mouse}}, nil)
}

// chooseInContext chooses from the context menu of an element.
func (b *browser) chooseInContext(selector, item string) {
	b.t.Helper()
	const rightButton = 2
	b.point(selector, rightButton)
	b.click(`//dialog[@open]//*[@role="menu"]/button[.="` + item + `"]`)
}

// insertText puts a text into the field that has the focus, at once.
func (b *browser) insertText(text string) {
	b.t.Helper()
	b.call("POST", "/goog/cdp/execute",
		map[string]any{"cmd": "Input.insertText", "params": map[string]string{"text": text}}, nil)
}

// calmScene is Alice's side bar with many rooms, two topic feeds and two unread conversations.
type calmScene struct {
	*browser
	desk *tradingDesk
}

func (s calmScene) writeDirectly(writer *user) {
	var direct struct{ ID string }
	writer.ask("POST", "/direct", "application/json", []byte(`{"with":["alice"]}`), &direct)
	if err := s.desk.post(writer, direct.ID, rand.Text()); err != nil {
		s.t.Fatal(err)
	}
}

func TestCalmSideBar(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandboxWith(t, "--nodes", "1", "--no-chatter")
	d := newTradingDesk(t, p, 30)
	for _, name := range []string{"dollar", "euro"} {
		d.alice("PUT", "/me/topic-feeds/"+name, map[string]string{"name": name, "query": name}, &struct{}{})
	}
	s := calmScene{d.watch(t, p), d}
	s.keepsLinesUnderThePointer()
	s.showsUrgentSignsAndCoversNothing()
	s.hasContextMenus()
	s.takesPastedLists()
	s.wantRoomsInView(12)
	s.inspectAsItIs("calm-laptop")

	d.alice("PATCH", "/me/preferences", map[string]string{"language": "de"}, &struct{}{})
	s.device(390, 844, true)
	s.call("POST", "/refresh", nil, nil)
	s.click(`//button[@aria-label="Zurück zu den Räumen"]`)
	s.wantRoomsInView(9)
	s.inspectAsItIs("calm-phone")
}

func (s calmScene) wantRoomsInView(least int) {
	s.t.Helper()
	s.find(`//nav[count(.//a[.//*[@data-of]][*[@class="count"]]) = 2]//*[@class="offer"]`)
	s.waitUntilTrue(`const list = document.querySelector(".roomlist");
		list.scrollTop = 0;
		return list.querySelectorAll("a").length > 30`)
	rooms := s.countInView(".roomlist", ".rooms a:not(:has(.initials))")
	s.t.Logf("%d rooms are in view", rooms)
	if rooms < least {
		s.t.Errorf("want at least %d rooms in view", least)
	}
}

func (s calmScene) keepsLinesUnderThePointer() {
	top := func() (pixels float64) {
		s.run(&pixels, `return arguments[0].getBoundingClientRect().top`,
			map[string]string{elementKey: s.find(s.desk.link(3))})
		return pixels
	}
	s.point(s.desk.link(3))
	before := top()
	steady := func(what, sign string) {
		s.find(sign)
		if now := top(); now < before-1 || now > before+1 {
			s.t.Errorf("%s has moved the room under the pointer from %v to %v", what, before, now)
		}
	}
	for i, name := range []string{"Bob", "Carol"} {
		s.writeDirectly(s.desk.writers[i])
		steady("a direct message", listed("Direct messages", name)+`[*[@data-count="1"]]`)
	}
	s.desk.alice("PUT", "/me/topic-feeds/new", map[string]string{"name": "Yen", "query": "yen"}, &struct{}{})
	steady("a new line", topicFeedLink("Yen", 0))
	s.desk.alice("PUT", "/rooms/"+s.desk.rooms[1]+"/mark", map[string]bool{"favourite": false}, &struct{}{})
	steady("a line that has gone", listed("Rooms", "Credit 02"))
	s.request("DELETE", "/me/topic-feeds/new", nil)
	steady("a line that has gone at the top", `//nav[not(.//a[.="Yen"])]`)
	s.point(box)
	s.find(`(//nav//li/a)[1][@aria-label="Carol"]`)
}

func (s calmScene) showsUrgentSignsAndCoversNothing() {
	s.desk.write(s.t, 28, "@alice your price?")
	s.find(`//nav//a[@href="#/mentions"]/*[@class="count"][@data-count="1"]`)
	s.find(`//nav//button[.="Unread below"][not(@hidden)]`)
	var faults []string
	s.run(&faults, `return (async () => {
		const list = document.querySelector(".roomlist"), faults = [];
		const middle = (e) => {
			const at = e.getBoundingClientRect();
			return [at.x + at.width / 2, at.y + at.height / 2];
		};
		const isOnTop = (e) => document.elementFromPoint(...middle(e))?.closest("a") === e.closest("a");
		for (let top = 0; top < list.scrollHeight; top += 97) {
			list.scrollTop = top;
			await new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));
			const view = list.getBoundingClientRect();
			const names = [...list.querySelectorAll("a > .name")]
				.filter((name) => middle(name)[1] > view.top + 1 && middle(name)[1] < view.bottom - 1);
			const signs = document.querySelectorAll("nav a:is([href='#/unread'], [href='#/mentions']) > .count");
			faults.push(...[...names, ...signs].filter((e) => !isOnTop(e)).map((e) => top + e.outerHTML));
		}
		return faults;
	})()`)
	if len(faults) > 0 {
		s.t.Errorf("covered or out of view: %q", faults)
	}
}

func (s calmScene) hasContextMenus() {
	s.run(nil, `document.querySelector(".roomlist").scrollTop = 0`)
	s.chooseInContext(s.desk.link(2), "Mute")
	s.find(s.desk.link(2) + `[@aria-description="muted"]`)
	s.chooseInContext(s.desk.link(4), "Leave room")
	s.find(`//*[@role="status"][starts-with(., "Credit 05 is no longer in your list, but you stay a member.")]`)
	s.lacks(s.desk.link(4))
	s.find(`//h1[.="Credit 01"]`)
}

func (s calmScene) takesPastedLists() {
	s.desk.write(s.t, 0, "Deutsche Bank buys, Acmeco and Globex sell")
	s.chooseInContext(topicFeedLink("My words", 0), "Choose my words")
	s.click(labelled("//dialog", "My words"))
	s.insertText("Acme\nDeutsche Bank; Globex OR Initech\n")
	s.find(`//dialog//p[.="Finds: Acme · Deutsche Bank · Globex · Initech"]`)
	s.inspectAsItIs("word-list")
	s.answer("Save")
	s.find(messages + `//article/p[count(mark) = 2][mark[1]="Deutsche Bank"][mark[2]="Globex"]`)

	s.request("PATCH", "/me/topic-feeds/euro", map[string]any{"query": "Globex, sell"})
	for _, step := range []struct{ typed, want string }{
		{"", "Globex, sell"}, // a stored query keeps its meaning
		{"\nDeutsche Bank", `Globex OR sell OR "Deutsche Bank"`},
	} {
		s.enter(roomSearch, "eur"+enterKey)
		s.find(topicMatch("Deutsche Bank buys, Acmeco and Globex sell"))
		s.choose(topicFeedOptions, "Edit topic feed")
		s.enter(labelled("//dialog", "Words"), "")
		s.insertText(step.typed)
		s.answer("Save")
		s.lacks(`//dialog`)
		var me struct {
			Feeds []struct{ Query string } `json:"topic_feeds"`
		}
		s.desk.alice("GET", "/me", nil, &me)
		if !slices.Contains(me.Feeds, struct{ Query string }{step.want}) {
			s.t.Errorf("after typing %q, the queries are %q, want %q", step.typed, me.Feeds, step.want)
		}
	}
	for typed, title := range map[string]string{"Mentions": "Mentions", "high imp": "High importance"} {
		s.enter(roomSearch, typed+enterKey)
		s.find(fmt.Sprintf(`//h1[.=%q]`, title))
	}
	s.click(s.desk.link(0))
	s.point(box)
}
