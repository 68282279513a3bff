package realbrowser

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"parley/internal/testutil/suite"
)

const savedLink = `//nav//a[@href="#/saved"]`

// chooseFor chooses from the menu of a message.
func (b *browser) chooseFor(text, item string) {
	b.t.Helper()
	b.click(article(text) + `/p`)
	b.choose(article(text)+`//button[@aria-label="More actions"]`, item)
}

// openRoom returns the id of the room that a page shows.
func (b *browser) openRoom() (id string) {
	b.run(&id, `return location.hash.slice(1).split("/")[0]`)
	return id
}

// askJSON is ask with a body in JSON.
func (u *user) askJSON(method, path string, body map[string]any, out any) {
	u.t.Helper()
	encoded, err := json.Marshal(body)
	if err != nil {
		u.t.Fatal(err)
	}
	u.ask(method, path, "application/json", encoded, out)
}

func TestNotesAndForwarding(t *testing.T) {
	p, alice, _ := signedInSandbox(t)
	alice.account("Notes to myself")
	alice.find(`//main//h1[.="Notes to myself"]`)
	alice.find(messages + `//p[contains(., "like any conversation")]`)
	alice.enter(box, "the secret plan"+enterKey)
	alice.find(article("the secret plan"))
	alice.inspect("notes")
	if got := p.posted(t, "the secret").Await(1); len(got) != 1 {
		t.Errorf("the audit log has %q", got)
	}

	alice.chooseFor("the secret plan", "Forward")
	alice.enter(`//dialog//input`, "bo")
	alice.find(`//dialog//button[.="Bob"]`)
	alice.inspect("forward")
	alice.enter(`//dialog//input`, enterKey)
	alice.find(`//main//h1[.="Bob"]`)
	alice.press("look" + enterKey)
	alice.find(messages + `//article[contains(., "look")]//*[@class="previews"][contains(., "the secret plan")]`)

	bob := open(t, p.driver, p.page(1), "en")
	bob.quiet = true // the browser reports the refused preview
	bob.click(`//button[.="Bob"]`)
	bob.click(`//nav//a[@aria-label="Alice"]`)
	bob.find(messages + `//article[contains(., "look")]`)
	bob.waitUntilTrue(`return performance.getEntriesByType("resource").some((r) => r.name.includes("/posts?ids="))`)
	bob.find(`//body[not(contains(., "secret plan"))][not(.//*[@class="previews"])]`)

	// A draft stays, also when a message is forwarded within its room.
	alice.click(operations)
	alice.enter(box, "for all"+enterKey)
	alice.enter(box, "begun")
	alice.chooseFor("for all", "Forward")
	alice.enter(`//dialog//input`, "oper"+enterKey)
	alice.waitUntilTrue(`return /^begun\nhttp.*\/\d+ $/.test(document.activeElement.value)`)
}

func TestReminders(t *testing.T) {
	p, alice, command := signedInSandbox(t)
	alice.devTools("Browser.grantPermissions", map[string]any{"permissions": []string{"notifications"}}, nil)
	alice.run(nil, `localStorage["parley notifications alice@contoso.test"] = "on"`)
	alice.enter(box, "call the bank"+enterKey)
	alice.chooseFor("call the bank", "Remind me")
	alice.click(`//dialog//label[.=" Date and time"]`)
	alice.inspect("remind-me")
	alice.answer("Save")
	alice.find(article("call the bank") + `/small[starts-with(., "Reminder: ")]`)

	// Bob's messages become due, while Alice's page is open.
	room, bob, device := alice.openRoom(), client(t, p.page(1), "bob"), client(t, p.page(1), "alice")
	remindSoon := func(room, text string) (id uint64) {
		var posted struct{ ID uint64 }
		bob.askJSON("POST", "/rooms/"+room+"/posts", map[string]any{"key": text, "text": text}, &posted)
		reminder := map[string]any{"room": room, "message": posted.ID, "at": time.Now().Add(8 * time.Second)}
		device.askJSON("PATCH", "/me/preferences", map[string]any{"remind": reminder}, nil)
		return posted.ID
	}
	remindSoon(room, "sign the form")
	alice.waitUntilTrue(`return document.title.startsWith("(1)")`)
	const reminded = "127.0.0.1/Reminder: a saved message is waiting for you."
	alice.told(reminded)
	alice.find(savedLink + `/*[@class="count"][@data-count="1"]`)
	alice.click(savedLink)
	var direct struct{ ID string }
	bob.askJSON("POST", "/direct", map[string]any{"with": []string{"alice"}}, &direct)
	bob.askJSON("POST", "/rooms/"+direct.ID+"/posts", map[string]any{"key": "k", "text": "lunch?"}, nil)
	alice.told(reminded, "Bob/Bob: lunch?")
	alice.click(`//nav//a[@aria-label="Bob"]`)
	alice.told(reminded)
	alice.click(savedLink)
	const due = `//main//li[p[@class="reminder due"]]`
	alice.find(due + `[contains(., "sign the form")]/following-sibling::li[contains(., "call the bank")]`)
	alice.inspect("reminders")
	alice.click(due + `//a[@class="head"]`)
	alice.find(article("sign the form") + `/small[.="Saved for later"]`)
	alice.waitUntilTrue(`return !document.title.startsWith("(1)")`)
	alice.told()

	// A reminder reveals nothing of a message that is gone, or of a room that is lost.
	alice.quiet = true // the browser reports refusals
	command("room", "new", "Deal", "--category", "General", "--privacy", "secret", "--members-add", "alice,bob")
	alice.click(`//nav//a[@aria-label="Deal"]`)
	alice.find(`//main//h1[.="Deal"]`)
	deal := alice.openRoom()
	alice.click(savedLink)
	withdrawn := remindSoon(room, "canary-withdrawn")
	remindSoon(deal, "canary-lost")
	alice.find(due + `[contains(., "canary-lost")]`)
	bob.askJSON("DELETE", fmt.Sprintf("/rooms/%s/posts/%d?key=gone", room, withdrawn), nil, nil)
	command("room", "set", "Deal", "--members-remove", "alice")
	alice.find(due + `[contains(., "not available")]`)
	alice.find(`//body[not(contains(., "canary"))][not(contains(., "Deal"))]`)
	alice.click(due + `[contains(., "not available")]//button[.="Done"]`)
	alice.click(due + `[contains(., "deleted by its author")]//button[.="Done"]`)
	alice.lacks(due)
}

// silentWAV returns a WAV file of 2,000 seconds, which a browser does not fetch at once.
func silentWAV() string {
	const perSecond, samples = 8000, 2000 * 8000
	header, _ := binary.Append([]byte("RIFF"), binary.LittleEndian, uint32(36+samples)) // fixed sizes do not fail
	format := []uint32{16, 1<<16 | 1, perSecond, perSecond, 8<<16 | 1}                  // PCM, mono, 8 bits
	header, _ = binary.Append(append(header, "WAVEfmt "...), binary.LittleEndian, format)
	header, _ = binary.Append(append(header, "data"...), binary.LittleEndian, uint32(samples))
	return string(header) + strings.Repeat("\x80", samples)
}

const onePagePDF = `%PDF-1.4
1 0 obj <</Type/Catalog/Pages 2 0 R>> endobj
2 0 obj <</Type/Pages/Kids[3 0 R]/Count 1>> endobj
3 0 obj <</Type/Page/Parent 2 0 R/MediaBox[0 0 200 200]>> endobj
trailer <</Root 1 0 R>>
%%EOF`

func TestViewers(t *testing.T) {
	p, alice, _ := signedInSandbox(t)
	var film string
	alice.run(&film, `const canvas = document.createElement("canvas");
		const recorder = new MediaRecorder(canvas.captureStream(), { mimeType: "video/webm" });
		const painting = setInterval(() => canvas.getContext("2d").fillRect(0, 0, 99 * Math.random(), 99), 20);
		const parts = [];
		recorder.start(200);
		recorder.ondataavailable = ({ data }) => parts.push(data) && new Blob(parts).size > 500 && recorder.stop();
		return new Promise((done) => (recorder.onstop = done)).then(async () => {
			clearInterval(painting);
			return (await new Blob(parts).bytes()).toHex();
		})`)
	if _, err := fmt.Sscanf(film, "%x", &film); err != nil {
		t.Fatal(err)
	}
	const script = `<script>localStorage.ran = "yes"</script>`
	var paths []string
	for name, content := range map[string]string{
		"call.wav": silentWAV(), "film.webm": film, "broken.wav": "RIFF\x24\x00\x00\x00WAVEfmt ",
		"plan.pdf": onePagePDF, "note.txt": "Grüße " + script, "page.pdf": "<!doctype html>" + script,
		"drawing.txt": `<svg xmlns="http://www.w3.org/2000/svg">` + script + `</svg>`,
	} {
		paths = append(paths, tempFile(t, name, content))
	}
	alice.enter(`//input[@type="file"]`, strings.Join(paths, "\n"))
	alice.enter(box, "files"+enterKey)
	file := func(name string) string { return article("files") + `//a[.="` + name + `"]` }
	alice.find(file("plan.pdf"))
	alice.inspect("file-cards")
	alice.waitUntilTrue(`const button = arguments[0];
		button.scrollIntoView({ block: "center" });
		const { x, y, width, height } = button.getBoundingClientRect();
		return button.contains(document.elementFromPoint(x + width / 2, y + height / 2))`,
		map[string]string{elementKey: alice.find(article("files") + `//a[@aria-label="Download note.txt"]`)})
	downloads := p.audited(t, "file_downloaded")

	play := func(name string) {
		alice.click(file(name))
		alice.waitUntilTrue(`return document.querySelector("dialog :is(audio, video)")?.currentTime > 0`)
	}
	play("call.wav")
	for _, second := range []int{1900, 1000} {
		alice.run(nil, `const player = document.querySelector("audio");
			player.currentTime = arguments[0];
			return new Promise((done) => (player.onseeked = () => done()))`, second)
	}
	if got := downloads.Await(1); len(got) != 1 {
		t.Errorf("playing and seeking is recorded %d times", len(got))
	}
	alice.inspect("audio")
	alice.answer("Close")
	play("film.webm")
	alice.inspect("video")
	alice.answer("Close")
	alice.click(file("note.txt"))
	alice.inOpenedTab(func() {
		alice.waitUntilTrue(`return document.body.textContent === arguments[0] && origin === "null"`, "Grüße "+script)
	})
	alice.click(file("plan.pdf"))
	alice.inOpenedTab(func() {
		// This document is Chromium's own wrapper, which has no sandbox. The file is in a process of its own.
		alice.waitUntilTrue(`return document.contentType === "application/pdf"`)
		alice.wait("the browser's viewer", func() bool {
			var all struct{ TargetInfos []struct{ URL string } }
			alice.devTools("Target.getTargets", map[string]any{}, &all)
			return strings.Contains(fmt.Sprint(all), "chrome-extension://mhjfbmdgcfjbbpaeojofohoefgiehjai")
		})
		alice.photograph("pdf")
	})
	downloads.Await(4)

	for _, name := range []string{"page.pdf", "drawing.txt"} {
		alice.find(file(name) + `[@download][not(@target)]`)
		alice.waitUntilTrue(`return fetch(arguments[0].href + "?show=viewer").then(({ headers }) =>
			headers.get("Content-Type") === "application/octet-stream" &&
			headers.get("Content-Disposition").startsWith("attachment") && !localStorage.ran)`,
			map[string]string{elementKey: alice.find(file(name))})
	}
	alice.click(file("broken.wav"))
	alice.find(`//dialog//*[@role="alert"][contains(., "cannot play")]`)
	alice.answer("Close")

	alice.click(file("call.wav"))
	alice.find(`//dialog//audio`)
	var history struct{ Messages []struct{ ID uint64 } }
	path, device := "/rooms/"+alice.openRoom(), client(t, p.page(1), "alice")
	device.ask("GET", path+"/history?limit=1", "", nil, &history)
	device.ask("DELETE", fmt.Sprintf("%s/posts/%d?key=gone", path, history.Messages[0].ID), "", nil, nil)
	alice.lacks(`//dialog`)
}

// proxiedSandbox starts a sandbox behind a proxy. answer gets each request, with the handler that forwards it.
func proxiedSandbox(t *testing.T, answer func(http.ResponseWriter, *http.Request, http.Handler)) (
	*place, *httptest.Server,
) {
	suite.Long(t)
	p := start(t)
	p.sandboxWith(t, "--nodes", "1", "--no-chatter")
	node, err := url.Parse(p.page(1))
	if err != nil {
		t.Fatal(err)
	}
	forward := httputil.NewSingleHostReverseProxy(node)
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer(w, r, forward)
	}))
	t.Cleanup(proxy.Close)
	return p, proxy
}

const anyPassword = `//input[@type="password"]`

// signInThroughProxy signs Alice in, in any language. A sandbox asks those who come through a proxy for a password.
func (b *browser) signInThroughProxy() {
	b.t.Helper()
	b.enter(`//input[@autocomplete="username"]`, "alice")
	b.enter(anyPassword, "parley"+enterKey)
}

func TestTheKeptPageHidesNoAnswerOfTheServer(t *testing.T) {
	const upgraded = "/assets/upgraded/"
	var oldFolder atomic.Pointer[string] // set once the server is upgraded
	var redirects atomic.Bool
	p, proxy := proxiedSandbox(t, func(w http.ResponseWriter, r *http.Request, node http.Handler) {
		switch old := oldFolder.Load(); {
		case redirects.Load() && r.URL.Path == "/": // as a proxy with single sign-on does
			http.Redirect(w, r, "/admin", http.StatusFound)
		case old == nil:
			node.ServeHTTP(w, r)
		case r.URL.Path == "/":
			page := httptest.NewRecorder()
			r.Header.Del("Accept-Encoding")
			node.ServeHTTP(page, r)
			fmt.Fprint(w, strings.ReplaceAll(page.Body.String(), *old, upgraded))
		default:
			r.URL.Path = strings.Replace(r.URL.Path, upgraded, *old, 1)
			node.ServeHTTP(w, r)
		}
	})
	alice := open(t, p.driver, proxy.URL, "en")
	alice.signInThroughProxy()
	alice.waitUntilTrue(pageIsKept)
	var folder string
	alice.run(&folder, `return new URL(".", document.scripts[0].src).pathname`)

	oldFolder.Store(&folder)
	alice.call("POST", "/refresh", nil, nil)
	alice.find(`//html[.//script[starts-with(@src, "` + upgraded + `")]]//nav//a[@aria-label="Lobby"]`)
	alice.waitUntilTrue(`return navigator.serviceWorker.controller &&
		caches.keys().then((names) => names.length === 1 && names[0].includes(arguments[0]))`, upgraded)

	alice.quiet = true // the console refuses her
	redirects.Store(true)
	alice.call("POST", "/refresh", nil, nil)
	alice.find(`//html[.//script[starts-with(@src, "/admin/")]]//h1`)
}

const pageIsKept = `return navigator.serviceWorker.ready.then(() => caches.match("/")).then(Boolean)`

// The browser's own switch for the network does not apply to service workers, so a proxy drops the connections.
func TestStartWithoutNetwork(t *testing.T) {
	var isCut atomic.Bool
	p, proxy := proxiedSandbox(t, func(w http.ResponseWriter, r *http.Request, node http.Handler) {
		if isCut.Load() {
			panic(http.ErrAbortHandler)
		}
		node.ServeHTTP(w, r)
	})
	alice := open(t, p.driver, proxy.URL, "de")
	alice.quiet = true // the browser reports each failed request
	cut := func() {
		isCut.Store(true)
		proxy.CloseClientConnections()
		alice.devTools("Network.clearBrowserCache", map[string]any{}, nil)
	}
	alice.signInThroughProxy()
	alice.click(`//nav//a[@aria-label="Lobby"]`)
	alice.find(`//main//h1[.="Lobby"]`)
	post := map[string]any{"key": "k", "text": "canary of Bob"}
	client(t, p.page(1), "bob").askJSON("POST", "/rooms/"+alice.openRoom()+"/posts", post, nil)
	alice.find(`//article/p[.="canary of Bob"]`)
	alice.waitUntilTrue(pageIsKept)

	cut()
	for _, text := range []string{"from the train", "better not"} {
		alice.enter(`//textarea`, text+enterKey)
		alice.find(`//article[@aria-busy="true"]/p[.="` + text + `"]`)
	}
	alice.enter(`//textarea`, "half a thought")
	alice.call("POST", "/refresh", nil, nil)
	alice.find(`//main[.//h1="Keine Verbindung"][.//li[contains(., "Lobby")][contains(., "half a thought")]]`)
	alice.inspect("offline")
	alice.click(`//li[contains(., "better not")]/button`)
	alice.answer("Löschen")
	alice.lacks(`//li[contains(., "better not")]`)
	var stored string
	alice.run(&stored, `return caches.keys().then(async ([name, ...others]) => {
		const urls = (await (await caches.open(name)).keys()).map(({ url }) => new URL(url).pathname);
		return [others, urls.filter((url) => url !== "/" && !url.startsWith("/assets/")),
			Object.values({ ...localStorage, ...sessionStorage }).filter((text) => /canary/.test(text))].flat().join();
	})`)
	if stored != "" {
		t.Errorf("the device keeps %s", stored)
	}

	isCut.Store(false)
	alice.find(`//article[not(@aria-busy="true")]/p[.="from the train"]`)
	alice.waitUntilTrue(draftIs, "half a thought")
	if got := p.posted(t, "").Await(2); slices.Contains(got, "better not") {
		t.Errorf("posted: %q", got)
	}

	// Once the sign-in has ended, the next person at this device sees no draft.
	alice.run(nil, `return fetch("/chat/v1/session", { method: "DELETE" }).then(() => {})`)
	alice.find(anyPassword)
	cut()
	alice.call("POST", "/refresh", nil, nil)
	alice.find(`//main[.//h1="Keine Verbindung"][not(.//li)]`)
}
