package realbrowser

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
)

// What users see, by the names that screen readers say.
const (
	address  = `//input[@id=//label[.="Address"]/@for]`
	password = `//input[@id=//label[.="Password"]/@for]`
	signIn   = `//button[.="Sign in"]`
	lobby    = `//nav[@aria-label="Rooms"]//a[@aria-label="Lobby"]`
	box      = `//textarea[@aria-label="Message"]`
	send     = `//button[.="Send"]`
	messages = `//*[@role="region"][@aria-label="Messages"]`
)

// Keys of WebDriver.
const (
	enterKey  = "\uE007"
	escapeKey = "\uE00C"

	backspaceKey = "\uE003"
)

// article is the XPath of a message with a text.
func article(text string) string {
	return fmt.Sprintf(`%s//article[p[.="%s"]][not(@aria-busy="true")]`, messages, text)
}

// account chooses from the menu Account.
func (b *browser) account(item string) {
	b.t.Helper()
	b.click(`//button[@aria-label="Account"]`)
	b.click(`//*[@role="menu"]/button[.="` + item + `"]`)
}

// answer presses a button of the dialog that asks a question.
func (b *browser) answer(button string) {
	b.t.Helper()
	b.click(`(//dialog[@open][form])[last()]//footer/button[.="` + button + `"]`)
}

// search looks for messages, from the box above the rooms.
func (b *browser) search(text string) {
	b.t.Helper()
	b.enter(`//input[@type="search"]`, text)
	b.click(`//nav//a[starts-with(., "Search messages")]`)
}

// shown returns the texts of the messages with a prefix that a page shows, in order.
func shown(b *browser, prefix string) (texts []string) {
	b.run(&texts, `return [...document.querySelectorAll("[aria-label=Messages] article > p:first-of-type")].map((p) => p.textContent)`)
	return slices.DeleteFunc(texts, func(s string) bool { return !strings.HasPrefix(s, prefix) })
}

// Two users chat on two nodes; one loses the network meanwhile.
//
//suite:core it drives a real browser
func TestChat(t *testing.T) {
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	alice, bob := open(t, p.driver, p.page(1), "en-GB"), open(t, p.driver, p.page(2), "C,xx,en")

	alice.click(`//button[.="Alice"]`)
	bob.enter(address, "BOB") // as users type it
	bob.enter(password, "wrong")
	bob.click(signIn)
	bob.find(`//*[@role="alert"][string-length(.) > 10]`)
	bob.quiet = true // the browser reports the refusal as an error
	var chosen string
	bob.run(&chosen, `const { value, selectionStart, selectionEnd } = document.activeElement; return value.slice(selectionStart, selectionEnd)`)
	if chosen != "wrong" {
		t.Errorf("of the wrong password, %q is selected", chosen)
	}
	bob.click(`//button[.="Bob"]`)
	alice.click(lobby)
	bob.click(lobby)

	t.Run("names", func(t *testing.T) { names(t, alice) })

	// Text stays text.
	const markup = "x <b onclick=alert(1)>bold</b> &amp; <script>x</script>"
	alice.enter(box, markup+enterKey)
	bob.find(article(markup))
	alice.find(article(markup))

	// alice writes while the network is away. bob goes on.
	alice.offline(true)
	alice.find(`//*[@role="status"][contains(., "connection is lost")]`)
	for i := range 3 {
		alice.enter(box, fmt.Sprintf("x from alice %d", i)+enterKey)
		bob.enter(box, fmt.Sprintf("x from bob %d", i)+enterKey)
		bob.find(article(fmt.Sprintf("x from bob %d", i)))
	}
	alice.find(messages + `//article[@aria-busy="true"][p[.="x from alice 2"]]`)
	alice.account("Sign out")
	alice.answer("Cancel") // or the messages would be lost
	if got := p.posted(t, "x from alice").Now(); len(got) > 0 {
		t.Fatalf("the network was not away: %q", got)
	}
	alice.offline(false)
	bob.find(article("x from alice 2"))
	alice.find(article("x from alice 2"))
	want := p.posted(t, "x ").Await(7)
	if len(want) != 7 {
		t.Errorf("the log has %q", want)
	}
	for _, b := range []*browser{alice, bob} {
		b.wait("what the log has, in order", func() bool { return slices.Equal(shown(b, "x "), want) })
	}

	t.Run("composition", func(t *testing.T) { composition(t, bob, p) })

	t.Run("files", func(t *testing.T) { share(t, p, alice, bob) })

	t.Run("room", func(t *testing.T) { create(t, bob, alice) })

	// bob is in the new room. A suggestion completes the name, and the list of rooms shows the mention.
	alice.click(lobby)
	alice.enter(box, "v look, @bo")
	alice.find(`//*[@role="listbox"]/li[contains(., "Bob")]`)
	alice.enter(box, enterKey+enterKey)
	alice.find(article("v look, @bob"))
	alice.enter(box, "v and @bob")
	alice.find(`//*[@role="listbox"]/li[contains(., "Bob")]`)
	alice.enter(box, enterKey) // the name is complete
	alice.find(article("v and @bob"))
	alice.enter(box, "v (www.contoso.test/a), @bob's"+enterKey)
	alice.find(messages + `//article/p[a[@href="https://www.contoso.test/a"]][bdi[@title="bob@contoso.test"]="@bob"]`)
	bob.find(`//nav//a[@aria-label="Lobby"][contains(@aria-description, "mentions you")]`)

	// A message also goes out if its page was closed before.
	alice.click(lobby)
	bob.click(lobby)
	alice.offline(true)
	alice.enter(box, "x late"+enterKey)
	alice.find(messages + `//article[@aria-busy="true"][p[.="x late"]]`)
	alice.call("POST", "/url", map[string]string{"url": "about:blank"}, nil)
	alice.offline(false)
	alice.call("POST", "/url", map[string]string{"url": p.page(1)}, nil)
	bob.find(article("x late"))
	want = append(want, "x late")
	bob.wait("what the log has", func() bool { return slices.Equal(shown(bob, "x "), want) })

	t.Run("language", func(t *testing.T) {
		b := open(t, p.driver, p.page(2), "ar-EG,en")
		b.find(`/html[@dir="rtl"][@lang="ar"]//button[.="تسجيل الدخول"]`)

		// English texts stand below the name, at the right.
		b.click(`//button[.="Carol"]`)
		b.click(`//a[@aria-label="Lobby"]`)
		for _, text := range []string{"u first", "u second"} {
			b.enter(`//textarea`, text+enterKey)
			b.find(`//article[not(@aria-busy)]/p[.="` + text + `"]`)
		}
		var begin []float64
		b.run(&begin, `return [...document.querySelectorAll("article > p")].slice(-2).map((p) => {
			const text = document.createRange();
			text.selectNodeContents(p);
			return text.getBoundingClientRect().right;
		})`)
		if math.Abs(begin[0]-begin[1]) > 1 {
			t.Errorf("English texts on an Arabic page begin at %v", begin)
		}
	})

	// After a reload the user is signed in, in the same room, with all messages.
	alice.call("POST", "/refresh", nil, nil)
	alice.click(lobby)
	alice.wait("the same messages", func() bool { return slices.Equal(shown(alice, "x "), want) })

	// Without a connection the user stays signed in, and the page says so.
	alice.offline(true)
	alice.account("Sign out")
	alice.find(`//*[@role="alert"][contains(., "still signed in")]`)
	alice.offline(false)
	alice.find(`//*[@role="status"][@class="status"][.=""]`) // the connection is back

	// What could not be sent is not sent in the name of the next user, when the page tries again.
	alice.run(nil, `const { fetch, setTimeout } = window, timers = [];
		window.fetch = (url, options) => (url.endsWith("/posts") ? Promise.reject(new TypeError("no answer")) : fetch(url, options));
		window.setTimeout = (f, ms) => timers.push(f) && setTimeout(f, ms);
		window.again = () => { Object.assign(window, { fetch, setTimeout }); timers.forEach((f) => f()); }`)
	alice.enter(box, "from whom?"+enterKey)
	alice.find(messages + `//article[@aria-busy="true"][p[.="from whom?"]]`)
	alice.account("Sign out")
	alice.answer("Sign out")
	alice.click(`//button[.="Carol"]`)
	alice.click(lobby)
	alice.find(article("x late"))
	alice.run(nil, `again()`)
	alice.enter(box, "from carol"+enterKey)
	alice.find(article("from carol"))
	if got := p.posted(t, "from ").Await(1); !slices.Equal(got, []string{"from carol"}) {
		t.Errorf("posted: %q", got)
	}
	if listeners(alice) <= 1 {
		t.Error("the page listens to nothing")
	}
	alice.account("Sign out")
	alice.find(signIn)
	if n := listeners(alice); n > 1 { // the page always waits for the link to a new password
		t.Errorf("after the sign-out, %d listeners are left", n)
	}
}

// listeners counts those of the window and the document.
func listeners(b *browser) int {
	var answer struct{ Result struct{ Value int } }
	b.call("POST", "/goog/cdp/execute", map[string]any{"cmd": "Runtime.evaluate", "params": map[string]any{"includeCommandLineAPI": true,
		"expression": `[window, document].flatMap((e) => Object.values(getEventListeners(e)).flat()).length`}}, &answer)
	return answer.Result.Value
}

// names compares what a screen reader says with the names that the manual promises.
func names(t *testing.T, b *browser) {
	for selector, want := range map[string][2]string{
		`//nav`: {"navigation", "Rooms"}, lobby: {"link", "Lobby"}, messages: {"region", "Messages"},
		box: {"textbox", "Message"}, send: {"button", "Send"}, `//button[.="Create room"]`: {"button", "Create room"},
	} {
		e := b.find(selector)
		var role, label string
		b.call("GET", "/element/"+e+"/computedrole", nil, &role)
		b.call("GET", "/element/"+e+"/computedlabel", nil, &label)
		if role != want[0] || label != want[1] {
			t.Errorf("%s is the %s %q, want %q", selector, role, label, want)
		}
	}
}

// create makes a room with a member, who finds it and writes there.
func create(t *testing.T, manager, member *browser) {
	manager.click(`//button[.="Create room"]`)
	manager.enter(`//input[@id=//label[.="Name"]/@for]`, "Lunch & more")
	manager.enter(`//input[@aria-label="Add to members"]`, "alice"+enterKey)
	manager.find(`//fieldset[legend="Members"]//li[.="Alice"]`)
	manager.click(`//dialog//button[.="Create"]`)
	const lunch = `//a[@aria-label="Lunch & more"]`
	manager.find(`//h1[.="Lunch & more"]`)
	manager.find(`//nav` + lunch)
	member.find(`//nav` + lunch + `[@aria-description="Invited"]`)
	member.enter(`//input[@aria-label="Search"]`, "lunch")
	member.click(lunch)
	member.enter(box, "z who is hungry?"+enterKey)
	manager.find(article("z who is hungry?"))
	member.enter(box, "m")
	member.click(lobby)
	member.click(`//nav` + lunch + `[@aria-description="draft"]`)
	member.enter(box, backspaceKey)
	member.search("HÜNGR")
	member.find(`//*[@aria-label="Search results"]//p[.="z who is hungry?"]/mark[.="hungr"]`)
	member.call("POST", "/back", nil, nil)
	member.find(article("z who is hungry?"))
}

// composition types with an input method: the Enter that confirms a Japanese conversion does not send the text, and Korean
// text is sent by one Enter.
func composition(t *testing.T, b *browser, p *place) {
	const compose = `const box = document.querySelector("textarea"), [text, data] = arguments;
		box.focus();
		box.dispatchEvent(new CompositionEvent("compositionstart"));
		box.value = text;
		box.dispatchEvent(new InputEvent("input", { isComposing: true }));
		box.dispatchEvent(new KeyboardEvent("keydown", { key: "Enter", isComposing: true, bubbles: true, cancelable: true }));
		box.dispatchEvent(new CompositionEvent("compositionend", { data }));`
	b.run(nil, compose, "y 日本", "日本")
	b.enter(box, "語"+enterKey)
	b.find(article("y 日本語"))
	b.run(nil, compose, "y 한국", "국")
	b.find(article("y 한국"))
	if got := p.posted(t, "y ").Await(2); !slices.Equal(got, []string{"y 日本語", "y 한국"}) {
		t.Errorf("posted: %q", got)
	}
}
