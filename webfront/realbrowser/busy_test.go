package realbrowser

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/suite"
)

var (
	busyMessages = flag.Int("busy.messages", 600, "how many messages the room of TestBusyRoom has")
	busyNew      = flag.Int("busy.new", 60, "for how many new messages TestBusyRoom measures the processor time")
)

// A page is open in a busy room. It has a part of the messages, however long it is open, and fetches the others when the user scrolls
// back. The test prints how much processor time the page takes for new messages.
func TestBusyRoom(t *testing.T) {
	suite.Long(t)
	p := start(t)
	p.sandbox(t)
	bob := p.writer(t, "bob")
	for i := range *busyMessages {
		bob(fmt.Sprintf("line %d", i))
	}
	alice := open(t, p.driver, p.page(1), "en")
	alice.click(`//button[.="Alice"]`)
	alice.click(lobby)
	alice.find(article(fmt.Sprintf("line %d", *busyMessages-1)))

	written := 0
	measure := func(loaded int) {
		t.Helper()
		alice.run(nil, `return new Promise((rests) => requestIdleCallback(() => rests()))`)
		alice.run(nil, `window.draws = 0; new MutationObserver(() => window.draws++).observe(document.querySelector("[aria-label=Messages]"), { childList: true })`)
		begin, at := alice.used(), time.Now()
		for range *busyNew {
			bob(fmt.Sprintf("new %d", written))
			written++
		}
		took := time.Since(at)
		alice.end()
		alice.find(article(fmt.Sprintf("new %d", written-1)))
		var draws int
		alice.run(&draws, `return window.draws`)
		if most := int(time.Since(at)/(100*time.Millisecond)) + 5; draws > most {
			t.Errorf("the page draws the list %d times within %v", draws, time.Since(at))
		}
		t.Logf("after it has loaded %d messages, the page takes %v for %d new ones, written in %v", loaded, (alice.used() - begin).Round(time.Millisecond), *busyNew, took.Round(time.Second))
	}
	measure(min(100, *busyMessages))
	if got := len(alice.all("line ")); got != *busyMessages {
		t.Errorf("who scrolls back finds %d of %d messages", got, *busyMessages)
	}
	var there int
	alice.run(&there, `return document.querySelectorAll("[aria-label=Messages] article").length`)
	if there > 400 {
		t.Errorf("the page keeps %d messages", there)
	}
	measure(*busyMessages)
}

// used returns the processor time of the page.
func (b *browser) used() time.Duration {
	b.t.Helper()
	var all struct {
		Metrics []struct {
			Name  string
			Value float64
		}
	}
	for _, cmd := range []string{"Performance.enable", "Performance.getMetrics"} {
		b.call("POST", "/goog/cdp/execute", map[string]any{"cmd": cmd, "params": struct{}{}}, &all)
	}
	for _, m := range all.Metrics {
		if m.Name == "ProcessTime" {
			return time.Duration(m.Value * float64(time.Second))
		}
	}
	b.t.Fatal("the browser does not tell the processor time")
	return 0
}

// end goes to the newest message of the room.
func (b *browser) end() {
	b.t.Helper()
	b.wait("the end of the room", func() (end bool) {
		b.run(&end, `const list = document.querySelector("[aria-label=Messages]"), button = document.querySelector("button.newest");
			if (!button.hidden) button.click();
			return button.hidden && list.scrollHeight - list.scrollTop - list.clientHeight < 2`)
		return end
	})
}

// all scrolls back from the newest message to the first one and returns the texts with a prefix that the page has shown, in order. What is in
// view must not move while older messages come, and none may be missing.
func (b *browser) all(prefix string) (texts []string) {
	b.t.Helper()
	b.end()
	seen := map[int]string{}
	var page struct {
		First, Moved int
		Begin        bool
		Texts        map[int]string
		Hole         int
	}
	b.wait("the first message", func() bool {
		b.run(&page, `const list = document.querySelector("[aria-label=Messages]"), all = () => [...list.querySelectorAll("article:not(.unsent)")];
			const before = all(), top = before[0], id = (a) => Number(a.id.slice(1));
			list.scrollTop = 0;
			const at = top.getBoundingClientRect().top, begin = () => Boolean(list.querySelector(".begin"));
			return new Promise((done) => {
				const end = Date.now() + 2000, look = () => {
					const now = all();
					if (now[0].id === top.id && !begin() && Date.now() < end) return setTimeout(look, 10);
					const here = document.getElementById(top.id);
					const hole = now.findIndex((a, i) => i > 0 && id(a) !== id(now[i - 1]) + 1);
					done({ first: id(now[0]), begin: begin(), moved: Math.round(here ? here.getBoundingClientRect().top - at : 1e6), hole: hole < 0 ? 0 : id(now[hole]),
						texts: Object.fromEntries(now.map((a) => [id(a), a.querySelector("p")?.textContent ?? ""])) });
				};
				look();
			});`)
		if page.Moved < -40 || page.Moved > 40 { // a heading may come or go
			b.t.Errorf("while older messages come, message %d moves by %d pixels", page.First, page.Moved)
		}
		if page.Hole > 0 {
			b.t.Errorf("a message before %d is missing", page.Hole)
		}
		for id, text := range page.Texts {
			seen[id] = text
		}
		return page.Begin
	})
	ids := make([]int, 0, len(seen))
	for id := range seen {
		ids = append(ids, id)
	}
	slices.Sort(ids)
	for _, id := range ids {
		if strings.HasPrefix(seen[id], prefix) {
			texts = append(texts, seen[id])
		}
	}
	return texts
}
