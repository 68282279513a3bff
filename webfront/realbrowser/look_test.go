package realbrowser

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"testing"
	"time"

	"parley/internal/testutil/auditlog"
	"parley/internal/testutil/suite"
)

const (
	operations = `//nav//a[@aria-label="Operations"]`
	results    = `//*[@aria-label="Search results"]`
)

// A new sandbox with its conversations, and the parts around them: search, files, pictures and add-ins, and how the page fits its window.
func TestLook(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandboxWith(t, "--nodes", "1")
	tool := func(args ...string) []byte {
		t.Helper()
		out, err := exec.Command(p.parley, append(args, "--dir", p.dir)...).CombinedOutput()
		if err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		return out
	}
	alice := open(t, p.driver, p.page(1), "en")
	alice.find(`//h1[.="Contoso"]`)
	alice.click(`//button[.="Alice"]`)
	alice.click(lobby)
	alice.find(article("Done. Thank you all, that was quick!")) // the last line of the conversations
	p.writer(t, "bob")("a zeppelin from bob")
	p.writer(t, "carol")("a zeppelin from carol")
	alice.click(operations)
	alice.find(`//title[contains(., "Operations · Contoso")]`)
	alice.find(`//main/header//*[.="Private"]`)
	postFiles(t, p, alice)
	alice.find(article("a zeppelin, upright") + `[@aria-label="Alice, Important"]/header[contains(., "Important")]`)

	tool("projection", "wait") // the index of searches
	t.Run("zoom", func(*testing.T) { zoom(alice) })
	t.Run("window", func(t *testing.T) { window(t, alice) })
	t.Run("filters", func(*testing.T) { filters(alice) })
	t.Run("files", func(t *testing.T) { roomFiles(t, alice, tool) })
	t.Run("add-in", func(t *testing.T) { addIn(t, alice, tool) })
}

// postFiles posts 24 files and a tall picture into the open room. Its requests are repeated while the node is busy.
func postFiles(t *testing.T, p *place, b *browser) {
	var room string
	var picture []byte
	b.run(&room, `return "/rooms/" + location.hash.slice(1)`)
	b.run(&picture, `const canvas = Object.assign(document.createElement("canvas"), { width: 400, height: 2400 });
		return canvas.toDataURL().split(",")[1]`)
	alice := roomAuthor{user: client(t, p.page(1), "alice"), room: room}
	upload := func(name string, content []byte) map[string]any {
		var answer struct{ File map[string]any }
		path := fmt.Sprintf("%s/files/%s?name=%[2]s&size=%d", room, name, len(content))
		alice.ask("POST", path, "application/octet-stream", content, &answer)
		return answer.File
	}
	plan := upload("plan.txt", []byte("1. swim"))
	for i := range 24 {
		plan["name"] = fmt.Sprintf("plan%d.txt", i)
		alice.post(map[string]any{"text": "", "files": []any{plan}})
		time.Sleep(2 * time.Millisecond) // a page of files takes in all that have the millisecond of its last one
	}
	tall := upload("tall.png", picture)
	alice.post(map[string]any{"text": "a zeppelin, upright", "alert": true, "files": []any{tall}})
}

// zoom opens a picture that is higher than the window. It fits, and a click shows it in its own size.
func zoom(b *browser) {
	width := func(what string, right func(int) bool) {
		b.t.Helper()
		b.wait(what, func() bool {
			var n int
			b.run(&n, `return document.querySelector("dialog img")?.width ?? 0`) // the dialog is loaded on demand
			return right(n)
		})
	}
	b.click(messages + `//img`)
	fits := func(n int) bool { return n > 50 && n < 140 }
	width("the whole picture", fits)
	b.click(`//dialog//img`)
	width("its own size", func(n int) bool { return n == 400 })
	b.click(`//button[@aria-label="Zoom in"]`)
	width("a larger one", func(n int) bool { return n == 600 })
	b.press("0")
	width("the whole picture again", fits)
	b.press(escapeKey)
}

// window measures the page: one column on a wide screen, and buttons for fingers on a phone.
func window(t *testing.T, b *browser) {
	b.device(2560, 1200, false)
	var edges []int
	b.run(&edges, `const at = (q) => [...document.querySelectorAll(q)].at(-1).getBoundingClientRect(), [m, d, c] = ["article", "h2.day", "form.composer"].map(at);
		return [m.left - d.left, m.right - d.right, m.left - c.left, m.right - c.right].map((n) => Math.round(Math.abs(n)))`)
	for _, apart := range edges {
		if apart > 25 {
			t.Errorf("the edges of dates and of the box are %v pixels from those of the messages", edges)
		}
	}
	b.device(390, 844, true)
	var small []string
	b.run(&small, `return [...document.querySelectorAll("main > header button, form.composer button, article:last-child > .actions button")]
		.filter((e) => e.offsetWidth > 0 && Math.min(e.offsetWidth, e.offsetHeight) < 44).map((e) => e.outerHTML)`)
	if len(small) > 0 {
		t.Errorf("too small for a finger: %q", small)
	}
	b.device(1280, 800, false)
}

// filters narrows a search by person, room and date. Its address keeps them.
func filters(b *browser) {
	found := func(n int) { b.find(results + fmt.Sprintf(`[p="Messages found: %d"][count(ul/li) = %[1]d]`, n)) }
	b.search("zeppelin")
	found(3)
	b.click(`//button[.="In"]`)
	b.press("lobby" + enterKey)
	found(2)
	b.click(`//button[.="From"]`)
	b.press("car")
	b.click(`//dialog//button[@title="carol@contoso.test"]`)
	found(1)
	b.click(`//button[.="Before"]`)
	b.run(nil, `document.querySelector("dialog input").value = "2020-01-01"`)
	b.click(`//dialog//button[.="Add"]`)
	b.find(results + `[p="No messages found."]`)
	b.call("POST", "/refresh", nil, nil)
	b.click(`//button[@aria-label="Remove Before: 2020-01-01"]`)
	found(1)
	b.click(results + `//a[span="a zeppelin from carol"]`)
	b.find(article("a zeppelin from carol") + `[contains(@class, "target")]`)
}

// roomFiles pages through the files of a room. The log has each page, and what is deleted leaves the list.
func roomFiles(t *testing.T, b *browser, tool func(...string) []byte) {
	listed := func(n int) { b.find(fmt.Sprintf(`//aside[@aria-label="Files"]//ul[count(li) = %d]`, n)) }
	searches := func() string { return string(tool("log", "dump", "--kind", "message_searched", "--json")) }
	b.click(operations)
	b.find(`//main[.//h1="Operations"]`) // the Lobby has the same button
	b.click(`//main/header//button[@aria-label="Files"]`)
	listed(20)
	b.click(`//aside//button[.="More"]`)
	listed(26)                                              // with the one that the room began with
	auditlog.Lines(t, searches, "has:file").AwaitExactly(2) // one for each page
	b.click(article("a zeppelin, upright") + `//button[@aria-label="Delete"]`)
	b.answer("Delete")
	listed(25)
	b.click(`//aside//button[@aria-label="Close"]`)
}

// addIn shows a page of another origin. Its scripts run, and reach neither the chat page nor the window's address.
func addIn(t *testing.T, b *browser, tool func(...string) []byte) {
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `<!doctype html><title>Board</title><script>
			const tried = (f) => { try { f(); return "can"; } catch { return "cannot"; } };
			parent.postMessage([tried(() => localStorage.length), tried(() => parent.document), tried(() => (top.location = "/away")), document.referrer].join(), "*");
		</script>`)
	}))
	defer site.Close()
	b.quiet = true // the browser reports what it has refused
	b.run(nil, `addEventListener("message", (e) => (window.fromAddIn = e.data))`)
	tool("addin", "new", "Status board", "--url", site.URL+"/board")
	tool("room", "set", "Operations", "--addin", "Status board")
	b.find(`//aside//iframe[@title="Status board"]`)
	var said string
	b.wait("the add-in's script", func() bool { b.run(&said, `return window.fromAddIn ?? ""`); return said != "" })
	if said != "can,cannot,cannot," {
		t.Errorf("own storage, the chat page, the window's address, referrer: %s", said)
	}
	tool("addin", "set", "Status board", "--url", site.URL+"/other")
	b.find(`//aside//iframe[contains(@src, "/other")]`)
	b.click(`//aside//button[@aria-label="Close"]`)
	b.click(lobby)
	b.find(`//main[.//h1="Lobby"][not(.//button[@aria-label="Add-in"])]`)
	b.click(operations)
	b.find(`//*[main//button[@aria-label="Add-in"][@aria-pressed="false"]][not(.//iframe)]`)
}
