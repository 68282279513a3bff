package realbrowser

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/cookiejar"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/suite"
)

// newLine is the XPath of the line above new messages.
const newLine = messages + `/p[contains(span, " new since ")]`

// apiClient returns a function that sends requests as a user of the sandbox, without a browser.
func (p *place) apiClient(t *testing.T, user string) func(method, path string, in, out any) {
	t.Helper()
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	client := &http.Client{Jar: jar}
	ask := func(method, path string, in, out any) {
		t.Helper()
		body, err := json.Marshal(in)
		if err != nil {
			t.Fatal(err)
		}
		var res *http.Response
		// A busy node takes the request later. The key makes it one message.
		for end := time.Now().Add(patience); ; time.Sleep(50 * time.Millisecond) {
			req, err := http.NewRequestWithContext(t.Context(), method, p.page(1)+"chat/v1"+path, bytes.NewReader(body))
			if err != nil {
				t.Fatal(err)
			}
			req.Header.Set("Content-Type", "application/json")
			if res, err = client.Do(req); err != nil {
				t.Fatal(err)
			}
			if res.StatusCode != http.StatusServiceUnavailable || time.Now().After(end) {
				break
			}
			_ = res.Body.Close()
		}
		defer func() { _ = res.Body.Close() }()
		if res.StatusCode == http.StatusNoContent && out == nil {
			return
		}
		if res.StatusCode != http.StatusOK {
			t.Fatalf("%s %s: %s", method, path, res.Status)
		}
		if err := json.NewDecoder(res.Body).Decode(out); err != nil {
			t.Fatal(err)
		}
	}
	ask("POST", "/session", map[string]string{"address": user + "@contoso.test"}, &struct{}{})
	return ask
}

// writer returns a function that posts to the lobby as a user of the sandbox, without a browser.
func (p *place) writer(t *testing.T, user string) func(text string) {
	t.Helper()
	ask := p.apiClient(t, user)
	var found struct{ Rooms []struct{ ID, Name string } }
	ask("GET", "/rooms?find=Lobby", nil, &found)
	n := 0
	return func(text string) {
		t.Helper()
		n++
		ask("POST", "/rooms/"+found.Rooms[0].ID+"/posts", map[string]string{"key": fmt.Sprintf("%s-%d", user, n), "text": text}, &struct{}{})
	}
}

// device makes the page as large as the window of a device. A phone has a touch screen.
func (b *browser) device(width, height int, phone bool) {
	b.t.Helper()
	for cmd, params := range map[string]any{
		"Emulation.setDeviceMetricsOverride": map[string]any{"width": width, "height": height, "deviceScaleFactor": 1, "mobile": phone},
		"Emulation.setTouchEmulationEnabled": map[string]any{"enabled": phone},
	} {
		b.call("POST", "/goog/cdp/execute", map[string]any{"cmd": cmd, "params": params}, nil)
	}
}

// tap touches the middle of an element, which is a JavaScript expression.
func (b *browser) tap(element string) {
	b.t.Helper()
	var at map[string]float64
	b.wait("the element to stand still", func() bool { // a new window size moves it over several frames
		before := at
		at = nil
		b.run(&at, `return new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))).then(() => {
			const box = `+element+`.getBoundingClientRect();
			return { x: box.x + box.width / 2, y: box.y + box.height / 2 };
		})`)
		return maps.Equal(at, before)
	})
	touch := func(kind string, points ...any) {
		b.call("POST", "/goog/cdp/execute", map[string]any{"cmd": "Input.dispatchTouchEvent",
			"params": map[string]any{"type": kind, "touchPoints": append([]any{}, points...)}}, nil)
	}
	touch("touchStart", at)
	touch("touchEnd")
}

// One user reads and writes in a room where another one writes much.
func TestConversation(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	bob := p.writer(t, "bob")
	for i := range 60 {
		bob(fmt.Sprintf("line %d", i))
	}
	alice := open(t, p.driver, p.page(1), "en")
	alice.click(`//button[.="Alice"]`)

	// Only the list of messages scrolls, not the page.
	still := func(where string) {
		t.Helper()
		alice.find(article("line 59"))
		var over int
		alice.run(&over, `scrollTo(0, 1e6); return scrollY + document.documentElement.scrollHeight - innerHeight`)
		if over != 0 {
			t.Errorf("%s: the page can be scrolled by %d pixels", where, over)
		}
	}
	alice.click(lobby)
	still("laptop")
	alice.device(390, 844, true)
	still("phone")
	alice.device(1280, 800, false)

	// The time of each message can be seen when the user points at it or gets to it with the keyboard.
	var shown []string
	alice.run(&shown, `const last = [...document.querySelectorAll("article")].at(-1), header = last.querySelector("header"), seen = () => getComputedStyle(header).opacity;
		const before = seen();
		last.querySelector("time").parentElement.focus();
		return [before, seen()]`)
	if fmt.Sprint(shown) != "[0 1]" {
		t.Errorf("opacity of the time without and with the focus: %v", shown)
	}

	// A table comes with a picture of itself: the text is pasted. A picture without a text is attached.
	var taken []bool
	alice.run(&taken, `return ["a\tb", ""].map((text) => {
		const data = new DataTransfer();
		data.items.add(new File(["x"], "image.png", { type: "image/png" }));
		if (text) data.setData("text/plain", text);
		return !document.querySelector("textarea").dispatchEvent(new ClipboardEvent("paste", { clipboardData: data, bubbles: true, cancelable: true }));
	})`)
	if fmt.Sprint(taken) != "[false true]" {
		t.Errorf("a picture with a text, and one without, was attached: %v", taken)
	}
	alice.click(`//button[@aria-label="Remove image.png"]`)

	// The name and the time stand above each group of messages, and a long run of one author has several.
	var group int
	alice.run(&group, `let most = 0, n = 0;
		for (const a of document.querySelectorAll("[aria-label=Messages] article")) most = Math.max(most, n = a.matches(".follows") ? n + 1 : 1);
		return most`)
	if group > 10 {
		t.Errorf("%d messages stand below one name", group)
	}

	t.Run("new", func(t *testing.T) { markNew(t, alice, bob) })
	t.Run("keyboard", func(t *testing.T) { shortWay(t, alice) })
	t.Run("phone", func(t *testing.T) { touch(t, alice) })
	t.Run("link", func(t *testing.T) { linkInside(t, alice, bob) })
	t.Run("missed", func(*testing.T) { missed(alice, bob) })
	t.Run("gap", func(*testing.T) { gap(alice, bob) })
	t.Run("right", func(t *testing.T) { silence(t, alice, p) })
	t.Run("unread", func(*testing.T) { manyUnread(alice, p.page(1), bob) })
	t.Run("mention", func(t *testing.T) { skipMention(alice, open(t, p.driver, p.page(2), "en"), bob) })
}

// markNew opens a room without unread messages. What arrives while the user looks is not marked as new.
func markNew(t *testing.T, reader *browser, write func(string)) {
	reader.click(`//nav//a[@aria-label="Announcements"]`)
	reader.find(`//h1[.="Announcements"]`)
	reader.click(lobby)
	reader.find(article("line 59"))
	write("seen at once")
	reader.find(article("seen at once"))
	var marks int
	reader.run(&marks, `return [...document.querySelectorAll("[aria-label=Messages] > p")]
		.filter((p) => p.textContent.includes(" new since ")).length`)
	if marks != 0 {
		t.Error("a message that arrives while the user looks at the room is marked as new")
	}
}

// gap loses the connection while the user reads the end of a room. The view follows what comes in one go afterwards,
// which stays unread.
func gap(reader *browser, write func(string)) {
	reader.offline(true)
	reader.find(`//*[@role="status"][contains(., "connection is lost")]`)
	for i := range 30 {
		write(fmt.Sprintf("gap %d", i))
	}
	reader.offline(false)
	reader.find(article("gap 29"))
	reader.find(newLine + `/following-sibling::article[1][p="gap 0"]`)
	reader.inView("gap 29")
	reader.click(unreadAboveButton)
	reader.inView("gap 0")
	reader.click(`//nav//a[@aria-label="Announcements"]`)
	reader.find(lobby + `[contains(@aria-description, "unread")]`)
	reader.click(lobby)
	reader.inView("gap 0")
	reader.end()
	reader.inView("gap 29")
}

// inView waits until a message is in view.
func (b *browser) inView(text string) {
	b.t.Helper()
	b.wait(text+" in view", func() (in bool) {
		b.run(&in, `const view = document.querySelector("[aria-label=Messages]")?.getBoundingClientRect();
			const at = [...document.querySelectorAll("article > p")].find((p) => p.textContent === arguments[0])?.getBoundingClientRect();
			return Boolean(at) && at.top >= view.top - 1 && at.bottom <= view.bottom + 1`, text)
		return in
	})
}

// missed opens a room that the browser has not heard for a while, as after a long time without a connection.
func missed(reader *browser, write func(string)) {
	reader.end()
	for _, known := range []bool{false, true} {
		reader.click(`//nav//a[@aria-label="Announcements"]`)
		reader.find(`//h1[.="Announcements"]`)
		reader.run(nil, `return fetch("/chat/v1/rooms/" + document.querySelector("nav a[aria-label=Lobby]").hash.slice(1) + "/leave", { method: "POST" }).then(() => null)`)
		text := fmt.Sprintf("missed, known: %t", known)
		write(text)
		if known {
			reader.find(lobby + `[contains(@aria-description, "1 unread")]`)
		}
		reader.click(lobby)
		reader.find(article(text))
		if known {
			reader.find(newLine + `/following-sibling::article[1][p="` + text + `"]`)
		}
	}
}

// shortWay goes from the header to the box with a few keys, however many messages there are, and from the search back to the box.
func shortWay(t *testing.T, b *browser) {
	b.run(nil, `document.querySelector("main header [aria-label=More]").focus()`)
	var way []string
	for range 3 {
		b.press(tabKey)
		way = append(way, b.focused())
	}
	if !slices.Contains(way, "textbox Message") {
		t.Errorf("the tabulator leads from the header to %q", way)
	}
	b.run(nil, `document.querySelector("[aria-label=Messages]").focus()`)
	b.press(upKey + upKey + tabKey)
	var text string
	b.run(&text, `return document.activeElement.closest("article")?.querySelector("p").textContent ?? ""`)
	if text != "line 59" {
		t.Errorf("two arrows and the tabulator lead to a link of the message %q", text)
	}
	b.press(escapeKey)
	if got := b.focused(); got != "textbox Message" {
		t.Errorf("Escape leads from a message to the %s", got)
	}

	b.device(360, 225, false) // 400 % zoom
	b.enter(box, controlKey+"k")
	b.press(escapeKey)
	if got := b.focused(); got != "textbox Message" {
		t.Errorf("Escape leads from the search to the %s", got)
	}
	var height int
	b.run(&height, `return document.querySelector("[aria-label=Messages]").clientHeight`)
	if height < 96 {
		t.Errorf("at 400 %% zoom the messages have %d pixels", height)
	}
	b.device(1280, 800, false)
}

// touch writes two lines on a phone. Its keyboard has no Shift+Enter.
func touch(t *testing.T, b *browser) {
	b.device(390, 844, true)
	b.enter(box, "first"+enterKey+"second")
	b.click(send)
	b.find(article("first\nsecond") + `//button[@aria-label="Edit"]`)
	var copied string
	b.run(&copied, `const s = getSelection(); s.selectAllChildren(document.querySelector("[aria-label=Messages]")); const text = s.toString(); s.removeAllRanges(); return text`)
	if !strings.Contains(copied, "first\nsecond") || strings.Contains(copied, "Edit") || strings.Contains(copied, "Delete") {
		t.Errorf("copied: %q", copied)
	}
	if got := b.focused(); got != "textbox Message" {
		t.Errorf("after Send, the focus is on the %s", got)
	}
	b.device(1280, 800, false)
}

// linkInside follows a link to a message in a message. The name and the time stand above it.
func linkInside(t *testing.T, reader *browser, write func(string)) {
	var address string
	reader.run(&address, `return location.href.split("/").slice(0, 4).join("/") + "/3"`)
	write(address)
	reader.click(messages + `//a[.="` + address + `"]`)
	reader.wait("the message in the same page", func() (in bool) {
		reader.run(&in, `const e = document.querySelector("#m3:not(.follows)")?.getBoundingClientRect(); return Boolean(e) && location.href === arguments[0] && e.top > 0 && e.bottom < innerHeight`, address)
		return in
	})
}

// silence takes the right to write from a user who is writing, and gives it back.
func silence(t *testing.T, b *browser, p *place) {
	b.enter(box, "half a sen")
	for _, step := range []struct{ kind, text string }{{"auditorium", ""}, {"normal", "half a sen"}} {
		if out, err := exec.Command(p.parley, "room", "set", "Lobby", "--type", step.kind, "--dir", p.dir).CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		b.wait("the box of a room of the type "+step.kind, func() (fits bool) {
			b.run(&fits, `const box = document.querySelector("[aria-label=Message]");
				return box.value === arguments[0] && box.disabled === (arguments[0] === "") && box.placeholder.startsWith(box.disabled ? "Only presenters" : "Message to")`, step.text)
			return fits
		})
	}
}

// manyUnread opens a room after a long absence. The user begins at the first unread message, goes on there after a reload, and can
// jump to the newest one.
func manyUnread(reader *browser, page string, write func(string)) {
	reader.call("POST", "/url", map[string]string{"url": "about:blank"}, nil)
	for i := range 320 {
		write(fmt.Sprintf("unread %d", i))
	}
	reader.call("POST", "/url", map[string]string{"url": page}, nil)
	reader.inView("unread 0")
	reader.find(newLine + `[starts-with(., "320 new")]/following-sibling::article[1][p="unread 0"]`)

	for i := 4; i <= 40; i += 4 { // as a wheel does: a jump would leave what it passes unread
		reader.run(nil, `const text = [...document.querySelectorAll("article > p")]
				.find((p) => p.textContent === arguments[0]);
			text.dispatchEvent(new WheelEvent("wheel", { bubbles: true }));
			text.parentElement.scrollIntoView({ block: "nearest" });
			return new Promise((done) => requestAnimationFrame(() => done(null)))`, fmt.Sprint("unread ", i))
	}
	reader.inView("unread 40")
	reader.call("POST", "/refresh", nil, nil)
	reader.find(newLine + `/following-sibling::article[1][p="unread 41"]`)
	reader.inView("unread 40")

	reader.click(`//button[starts-with(., "Newest messages")]`)
	reader.inView("unread 319")
}

// skipMention goes to the end of a room past a message that mentions the user. It stays marked until it was in view. The others are
// read, on the user's other device and after a reload too.
func skipMention(reader, other *browser, write func(string)) {
	const elsewhere, marked = `//nav//a[@aria-label="Announcements"]`, lobby + `[contains(@aria-description, "mentions you")]`
	other.click(`//button[.="Alice"]`)
	for _, b := range []*browser{reader, other} {
		b.click(elsewhere)
		b.find(`//h1[.="Announcements"]`)
	}
	for i := range 80 {
		text := fmt.Sprintf("skipped %d", i)
		if i == 40 {
			text = "@alice please look"
		}
		write(text)
	}
	reader.click(marked)
	reader.inView("skipped 0")
	reader.click(`//button[starts-with(., "Newest messages")]`)
	reader.inView("skipped 79")
	reader.find(`//a[starts-with(., "Urgent above: 1")]`)
	reader.click(elsewhere)
	write("skipped 80")
	const one = lobby + `[contains(concat(" ", @aria-description), " 1 unread, mentions you")]`
	other.find(one)
	reader.find(one)
	reader.call("POST", "/refresh", nil, nil)
	reader.find(one)
	reader.click(marked)
	reader.inView("@alice please look")
	reader.click(elsewhere)
	for _, b := range []*browser{reader, other} {
		b.find(lobby + `[not(contains(@aria-description, "mentions you"))]`)
	}
	reader.click(lobby)
	reader.inView("skipped 80") // a visit to a mention does not hide what is unread
}
