package realbrowser

import (
	"fmt"
	"testing"
)

// screenProbe runs before the page's own scripts. It measures which messages are on the screen, without the page's
// help, and keeps a record of them that outlasts a reload.
const screenProbe = `{
	const seen = new Set(JSON.parse(sessionStorage.getItem("probe") ?? "[]"));
	const list = () => document.querySelector("[role=region][aria-label=Messages]");
	const room = () => location.hash.slice(1).split("/")[0];
	const covered = (view) => {
		const top = document.elementFromPoint(view.left + view.width / 2, view.top + view.height / 2);
		return !top?.closest("main");
	};
	const onScreen = () => {
		const view = list()?.getBoundingClientRect();
		if (!view?.height || covered(view)) return [];
		return [...list().querySelectorAll("article:not(.unsent)")].flatMap((article) => {
			const at = article.getBoundingClientRect();
			const inside = at.bottom > view.top && at.top < view.bottom;
			return inside ? { id: Number(article.id.slice(1)), top: at.top - view.top } : [];
		});
	};
	const inThread = () => {
		const view = document.querySelector(".thread > .messages")?.getBoundingClientRect();
		return [...document.querySelectorAll(".thread article:not(.unsent)")].flatMap((article) => {
			const at = article.getBoundingClientRect();
			return at.bottom > view.top && at.top < view.bottom ? { id: Number(article.id.slice(1)) } : [];
		});
	};
	window.matchesOnScreen = () => {
		const view = document.querySelector("[role=region][aria-label=Matches]")?.getBoundingClientRect();
		return [...document.querySelectorAll("[aria-label=Matches] li")].flatMap((row) => {
			const at = row.getBoundingClientRect();
			return at.bottom > view.top && at.top < view.bottom ? row.querySelector("a.head").hash.slice(1) : [];
		});
	};
	const record = () => {
		const before = seen.size;
		[...onScreen(), ...inThread()].forEach(({ id }) => seen.add(room() + "/" + id));
		matchesOnScreen().forEach((key) => seen.add("match " + key));
		if (seen.size > before) sessionStorage.setItem("probe", JSON.stringify([...seen]));
	};
	new MutationObserver(record).observe(document, { subtree: true, childList: true, attributes: true });

	// On a slow network, one request in six takes up to 3 seconds. The storage has the state of the generator.
	const delay = () => {
		const state = (Number(sessionStorage.getItem("slow")) * 48271) % 2147483647;
		sessionStorage.setItem("slow", state);
		return new Promise((done) => setTimeout(done, state % 6 === 1 ? state % 3001 : 0));
	};
	let requests = 0;
	let open = 0;
	const { fetch } = window;
	window.fetch = async (...args) => {
		requests++;
		open++;
		try {
			const answer = await fetch(...args);
			await answer.clone().arrayBuffer();
			if (Number(sessionStorage.getItem("slow"))) await delay();
			return answer;
		} finally {
			open--;
		}
	};

	const frame = () => new Promise((done) => requestAnimationFrame(done));
	window.probe = async () => {
		const state = () => JSON.stringify([requests, open, location.hash, onScreen(), matchesOnScreen()]);
		const before = state();
		await frame();
		await new Promise((done) => setTimeout(done, 150)); // longer than the page waits before it draws
		await frame();
		record();
		const still = open === 0 && before === state();
		const atEnd = Boolean(document.querySelector("button.newest")?.hidden);
		return { still, room: room(), messages: onScreen(), atEnd, seen: [...seen] };
	};
}`

// screen is what a browser shows of a room.
type screen struct {
	Still    bool // nothing moves, and no request is open
	Room     string
	Messages []shownMessage
	AtEnd    bool
	Seen     []string // all messages that were ever on this screen, as ROOM/ID, and matches, as "match ROOM/ID"
}

type shownMessage struct {
	ID  int
	Top float64 // pixels below the top of the list
}

// find returns a message if it is on the screen.
func (s screen) find(id int) (shownMessage, bool) {
	for _, m := range s.Messages {
		if m.ID == id {
			return m, true
		}
	}
	return shownMessage{}, false
}

// first returns the first message whose beginning is on the screen.
func (s screen) first() shownMessage {
	for _, m := range s.Messages {
		if m.Top >= 0 {
			return m
		}
	}
	return s.Messages[0]
}

func (s screen) last() shownMessage { return s.Messages[len(s.Messages)-1] }

// openProbed signs Alice in, in a browser that has the screenProbe.
func openProbed(t *testing.T, p *place, width, height int, touch bool) *browser {
	t.Helper()
	b := open(t, p.driver, "about:blank", "en")
	b.device(width, height, touch)
	b.call("POST", "/goog/cdp/execute", map[string]any{
		"cmd": "Page.addScriptToEvaluateOnNewDocument", "params": map[string]any{"source": screenProbe}}, nil)
	b.call("POST", "/url", map[string]string{"url": p.page(1)}, nil)
	b.click(`//button[.="Alice"]`)
	b.find(lobby)
	return b
}

// waitForScreen waits until the page is at rest and meets a condition.
func (b *browser) waitForScreen(what string, met func(screen) bool) screen {
	b.t.Helper()
	var s screen
	failed := true
	defer func() {
		if failed {
			b.t.Logf("the address names the room %q; on the screen: %v", s.Room, s.Messages)
		}
	}()
	b.wait(what, func() bool {
		s = screen{}
		b.run(&s, `return probe()`)
		return s.Still && met(s)
	})
	failed = false
	return s
}

// atRest waits until the page is at rest, whatever it shows.
func (b *browser) atRest() screen {
	b.t.Helper()
	return b.waitForScreen("the page to rest", func(screen) bool { return true })
}

// showing waits until messages of a room are on the screen.
func (b *browser) showing(room string) screen {
	b.t.Helper()
	return b.waitForScreen("messages", func(s screen) bool { return s.Room == room && len(s.Messages) > 0 })
}

// showingMessage waits until a message is on the screen.
func (b *browser) showingMessage(room string, id int) screen {
	b.t.Helper()
	return b.waitForScreen(fmt.Sprintf("message %d", id), func(s screen) bool {
		_, found := s.find(id)
		return s.Room == room && found
	})
}

// keepsPlace waits until the page is where it was: at the first message that it showed, or at the end of the room.
func (b *browser) keepsPlace(before screen) screen {
	b.t.Helper()
	return b.waitForScreen(fmt.Sprintf("the place at %v", before.Messages), before.samePlace)
}

func (s screen) samePlace(now screen) bool {
	_, hasFirst := now.find(s.first().ID)
	_, hasLast := now.find(s.last().ID)
	return now.Room == s.Room && (hasFirst || s.AtEnd && hasLast)
}

// activate clicks an element from a script. The driver's click would scroll to it first.
func (b *browser) activate(selector string) {
	b.t.Helper()
	b.wait(selector, func() (found bool) {
		b.run(&found, `const element = document.evaluate(arguments[0], document).iterateNext();
			element?.click();
			return Boolean(element)`, selector)
		return found
	})
}

// scrollScreens scrolls the messages by a part of their height.
func (b *browser) scrollScreens(part float64) {
	b.t.Helper()
	b.run(nil, `const list = document.querySelector("[role=region][aria-label=Messages]");
		list.scrollTop += arguments[0] * list.clientHeight`, part)
}

// scrollMatches scrolls a topic feed by a part of its height, as with a wheel. After a jump, the matches would count as
// seen only a moment later.
func (b *browser) scrollMatches(part float64) {
	b.t.Helper()
	b.run(nil, `const list = document.querySelector("[role=region][aria-label=Matches]");
		list.dispatchEvent(new WheelEvent("wheel"));
		list.scrollTop += arguments[0] * list.clientHeight`, part)
}

func (b *browser) goBack() {
	b.t.Helper()
	b.call("POST", "/back", nil, nil)
}
