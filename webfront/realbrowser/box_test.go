package realbrowser

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"testing"

	"parley/internal/testutil/suite"
)

const (
	shiftKey  = "\uE008"
	pasteBar  = `//*[@class="pasted"]`
	pasteNote = pasteBar + `//span[@class="grow"]`
)

// chord presses keys together, wherever the focus is.
func (b *browser) chord(keys string) {
	b.t.Helper()
	var down, up []map[string]string
	for _, key := range keys {
		down = append(down, map[string]string{"type": "keyDown", "value": string(key)})
		up = slices.Insert(up, 0, map[string]string{"type": "keyUp", "value": string(key)})
	}
	keyboard := map[string]any{"type": "key", "id": "keyboard", "actions": append(down, up...)}
	b.call("POST", "/actions", map[string]any{"actions": []any{keyboard}}, nil)
}

func (b *browser) allowClipboard() {
	b.t.Helper()
	for _, name := range []string{"clipboard-read", "clipboard-write"} {
		permission := map[string]any{"descriptor": map[string]any{"name": name}, "state": "granted"}
		b.call("POST", "/permissions", permission, nil)
	}
}

// pasteClipboard puts a text, and its HTML if there is any, on the browser's clipboard, and presses Ctrl+V.
func (b *browser) pasteClipboard(text, html string) {
	b.t.Helper()
	b.run(nil, `addEventListener("copy", (e) => {
			e.preventDefault();
			["text/plain", "text/html"]
				.forEach((type, i) => arguments[i] && e.clipboardData.setData(type, arguments[i]));
		}, { once: true })`, text, html)
	b.chord(controlKey + "c")
	b.chord(controlKey + "v")
}

// boxHas waits until a text box has just this text.
func (b *browser) boxHas(selector, want string) {
	b.t.Helper()
	b.wait(fmt.Sprintf("%.200q in the box", want), func() bool {
		var got string
		b.run(&got, `return arguments[0].value`, map[string]string{elementKey: b.find(selector)})
		return got == want
	})
}

func (b *browser) focusIs(want string) {
	b.t.Helper()
	b.wait("the focus on "+want, func() bool { return b.focused() == want })
}

// useBar clicks a message, and then a button of its bar of actions.
func (b *browser) useBar(message, button string) {
	b.t.Helper()
	b.click(message + `/p`)
	b.click(message + `//button[@aria-label="` + button + `"]`)
}

// boxScene is Alice's browser in the Lobby of a pool with an archive feed.
type boxScene struct {
	*browser
	pool    *place
	bob     func(text string)
	archive string // directory
}

// The box to write in loses and changes nothing that was typed or pasted.
func TestBox(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandboxWith(t, "--nodes", "1", "--no-chatter")
	s := &boxScene{pool: p, bob: p.writer(t, "bob"), archive: t.TempDir()}
	p.verb(t, "feed", "set", "pasted", "--adapter", "jsonl", "--every", "1s", "--option", "dir="+s.archive)
	s.browser = open(t, p.driver, p.page(1), "en")
	s.allowClipboard()
	s.click(`//button[.="Alice"]`)
	s.click(lobby)
	s.focusIs("textbox Message")
	for _, part := range []struct {
		name string
		try  func()
	}{
		{"one row", s.oneRow},
		{"keys outside a field", s.keysOutside},
		{"undo", s.undo},
		{"replies", s.replies},
		{"cells", s.cells},
		{"a growing box", s.growing},
		{"links and logs", s.linksAndLogs},
		{"dropped text", s.droppedText},
		{"pictures", s.pictures},
		{"the box of a thread", s.inThread},
		{"a draft begun before its thread is known", s.beforeThreadIsKnown},
		{"an edit between pasting and sending", s.editAfterPasting},
		{"bad input", s.badInput},
		{"the draft of a lost room", s.lostRoom},
	} {
		passed := t.Run(part.name, func(sub *testing.T) {
			s.t = sub
			defer func() { s.t = t }()
			part.try()
		})
		if !passed {
			return // the next part would begin with what this one has left in the box
		}
	}
}

// isArchived waits until the archive has a message with just this text.
func (s *boxScene) isArchived(want string) {
	s.t.Helper()
	archive := os.DirFS(s.archive)
	s.wait(fmt.Sprintf("%.200q in the archive", want), func() bool {
		names, err := fs.Glob(archive, "*.jsonl")
		if err != nil {
			s.t.Fatal(err)
		}
		for _, name := range names {
			content, err := fs.ReadFile(archive, name)
			if err != nil {
				s.t.Fatal(err)
			}
			for line := range strings.Lines(string(content)) {
				var e struct{ Kind, Text string }
				if json.Unmarshal([]byte(line), &e) == nil && e.Kind == "posted" && e.Text == want {
					return true
				}
			}
		}
		return false
	})
}

// showsTable waits until the last message of the room shows just these cells.
func (s *boxScene) showsTable(want [][]string) {
	s.t.Helper()
	s.wait(fmt.Sprintf("the table %.200s", fmt.Sprint(want)), func() bool {
		var got [][]string
		s.run(&got, `const last = [...document.querySelectorAll("main article:not([aria-busy=true])")].at(-1);
			return [...last.querySelectorAll("tr")].map((row) => [...row.cells].map((cell) => cell.textContent))`)
		return slices.EqualFunc(got, want, slices.Equal)
	})
}

func (s *boxScene) oneRow() {
	var got struct{ OneRow, Dimmed bool }
	s.run(&got, `const { form, offsetHeight } = document.querySelector("textarea");
		const { backgroundColor } = getComputedStyle(form.querySelector("[type=submit]"));
		return { oneRow: form.offsetHeight < 1.6 * offsetHeight, dimmed: backgroundColor === "rgba(0, 0, 0, 0)" }`)
	if !got.OneRow || !got.Dimmed {
		s.t.Errorf("the empty box is %+v", got)
	}
}

func (s *boxScene) keysOutside() {
	const proposal = "We should wait until Monday."
	s.bob(proposal)
	s.useBar(article(proposal), "React")
	s.click(`//dialog//button[.="👍"]`)
	s.focusIs("textbox Message")
	s.press("good point" + enterKey)
	s.find(article("good point"))
	s.find(article(proposal) + `/ul[count(li[not(@class="add")])=1][contains(., "👍")]`)

	s.click(article(proposal) + `/p`)
	s.press("by mistake" + enterKey)
	s.useBar(article("by mistake"), "Delete")
	s.answer("Delete")
	s.focusIs("textbox Message")
}

func (s *boxScene) undo() {
	s.press("status is :ok")
	s.find(`//li[@aria-selected="true"][contains(., ":ok:")]`)
	s.press(tabKey)
	s.boxHas(box, "status is 🆗 ")
	s.chord(controlKey + "z")
	s.boxHas(box, "status is :ok")
	s.chord(controlKey + shiftKey + "z")
	s.boxHas(box, "status is 🆗 ")
	s.chord(controlKey + "z")
	s.chord(controlKey + "z")
	s.boxHas(box, "")

	s.press("see you :ok")
	s.find(`//li[@aria-selected="true"][contains(., ":ok:")]`)
	s.press(enterKey)
	s.find(article("see you :ok"))
}

func (s *boxScene) replies() {
	const question, quote = "Which query finds it?", `[a[@class="quote"]]`
	s.bob(question)
	reply := func() {
		s.useBar(article(question), "Reply")
		s.click(alsoInRoom)
		s.click(threadBox)
	}
	for text, drawn := range map[string]string{
		"```\nselect @carol\n```\nThat is it.": `[.//pre[contains(., "select @carol")]][.//p="That is it."]`,
		"- a":                                  `//ul/li/p[.="a"]`,
		"1. b":                                 `//ol/li/p[.="b"]`,
		"> c":                                  `//blockquote/p[.="c"]`,
	} {
		reply()
		s.pasteClipboard(text, "")
		s.boxHas(threadBox, text)
		s.press(enterKey)
		s.find(messages + `/article[not(@aria-busy="true")]` + quote + drawn)
	}

	reply()
	s.choose(threadPanel+`//button[@aria-label="Formatting"]`, "Block of code")
	s.press("select 1")
	s.chord(controlKey + enterKey)
	s.find(lastMessage + quote + `//pre[contains(., "select 1")]`)

	reply()
	s.press("شكرا!")
	var rightToLeft bool
	if s.run(&rightToLeft, `return document.activeElement.matches("textarea:dir(rtl)")`); !rightToLeft {
		s.t.Error("an Arabic reply runs from left to right")
	}
	s.press(enterKey)
	s.find(article("شكرا!") + quote)
	s.click(closePanel)
	s.click(box)
}

func (s *boxScene) cells() {
	const copied = "Region\tActual\tPlan\r\n\"North\nAmerica\"\t- 250k\t> 5\r\nUK | IE\t`\t`\r\nC:\\\t\t:x:\r\n"
	const html = "<table><tr><td>Region<td>Actual<td>Plan<tr><td>North<br>America<td>- 250k<td>&gt; 5" +
		"<tr><td>UK | IE<td>`<td>`<tr><td>C:\\<td><td>:x:</table>"
	want := [][]string{{"Region", "Actual", "Plan"}, {"North America", "- 250k", "> 5"}, {"UK | IE", "`", "`"},
		{`C:\`, "", ":x:"}}
	s.pasteClipboard(copied, html)
	s.click(pasteBar + `//button[.="Use plain text"]`)
	s.boxHas(box, strings.ReplaceAll(copied, "\r", ""))
	s.chord(controlKey + "z")
	s.press(enterKey)
	s.showsTable(want)
	s.isArchived("| Region | Actual | Plan |\n| --- | --- | --- |\n| North America | - 250k | > 5 |\n" +
		"| UK \\| IE | `` ` `` | `` ` `` |\n| C:\\ |  | :x: |")

	s.chord(controlKey + shiftKey + "v")
	s.boxHas(box, strings.ReplaceAll(copied, "\r", ""))
	s.chord(controlKey + "z")
	s.boxHas(box, "")
}

// growing types into a box of several lines: the last message stays in view.
func (s *boxScene) growing() {
	s.pasteClipboard("one\ntwo\nthree\nfour", "")
	s.press(" and more")
	s.boxHas(box, "one\ntwo\nthree\nfour and more")
	s.wait("the end of the messages", func() bool {
		var atEnd bool
		s.run(&atEnd, `const { scrollTop, scrollHeight, clientHeight } = document.querySelector("main .messages");
			return scrollTop > 0 && scrollHeight - scrollTop - clientHeight < 2`)
		return atEnd
	})
	s.chord(controlKey + "z")
	s.chord(controlKey + "z")
	s.boxHas(box, "")
}

func (s *boxScene) linksAndLogs() {
	s.click(article("good point") + `/p`) // Ctrl+V outside a field goes to the box too
	s.pasteClipboard("Please read the plan", `Please read <a href="https://contoso.test/plan">the plan</a>`)
	s.boxHas(box, "Please read [the plan](https://contoso.test/plan)")
	s.press(enterKey)
	s.find(lastMessage + `//a[@href="https://contoso.test/plan"][.="the plan"]`)

	const line = "user :id: missing [:x:]"
	s.pasteClipboard(line, "")
	s.boxHas(box, line)
	s.press(" :tada:" + enterKey)
	s.isArchived(line + " 🎉")

	const log = "* Connected\n> GET / HTTP/1.1\n< 200 :ok:"
	s.pasteClipboard(log, "")
	s.click(pasteBar + `//button[.="Format as code"]`)
	s.press(enterKey)
	s.find(lastMessage + `//pre[contains(., "* Connected")][contains(., "> GET /")]`)
	s.isArchived("```\n" + log + "\n```")
}

func (s *boxScene) droppedText() {
	var place struct{ X, Y, Width, Height float64 }
	s.call("GET", "/element/"+s.find(box)+"/rect", nil, &place)
	data := map[string]any{"dragOperationsMask": 1, "items": []map[string]string{
		{"mimeType": "text/plain", "data": "see the map"},
		{"mimeType": "text/html", "data": `see <a href="https://contoso.test/map">the map</a>`},
	}}
	x, y := place.X+place.Width/2, place.Y+place.Height/2
	for _, step := range []string{"dragEnter", "dragOver", "drop"} {
		s.devTools("Input.dispatchDragEvent", map[string]any{"type": step, "x": x, "y": y, "data": data}, nil)
	}
	s.boxHas(box, "see [the map](https://contoso.test/map)")
	s.press(enterKey)
	s.find(lastMessage + `//a[.="the map"]`)
}

func (s *boxScene) pictures() {
	const thumbnails = `//main//ul[@class="attachments"][count(li//img)=%d]`
	s.run(nil, `const canvas = new OffscreenCanvas(600, 400);
		canvas.getContext("2d").fillRect(0, 0, 300, 200);
		return navigator.clipboard.write([new ClipboardItem({ "image/png": canvas.convertToBlob() })])`)
	for count := 1; count <= 2; count++ {
		s.chord(controlKey + "v")
		s.find(fmt.Sprintf(thumbnails, count))
	}
	s.lacks(`//progress`)
	s.click(fmt.Sprintf(thumbnails, 2) + `//img`)
	s.click(`//dialog[.//img]//button[@aria-label="Close"]`)
	s.click(`//button[@aria-label="Remove image.png"]`)
	s.focusIs("textbox Message")
	s.press("the screen" + enterKey)
	s.find(article("the screen") + `[count(.//img)=1]`)
}

func (s *boxScene) inThread() {
	const question = "Who has the figures?"
	s.bob(question)
	s.useBar(article(question), "Reply")
	s.threadShows(question)
	s.click(alsoInRoom)
	s.click(threadBox)
	s.pasteClipboard("Q1\tQ2\n1\t2\n", "")
	s.find(threadPanel + pasteNote + `[.="Pasted as a table."]`)
	s.press(enterKey)
	s.showsTable([][]string{{"Q1", "Q2"}, {"1", "2"}})

	s.useBar(threadPanel+`//article[p="`+question+`"]`, "React")
	s.click(`//dialog//button[.="👍"]`)
	s.focusIs("textbox Reply in the thread")
	s.find(article(question) + `/ul[contains(., "👍")]`)
	s.click(threadPanel + `//article/p`)
	s.press("here")
	s.click(article(question) + `/p`)
	s.press("there")
	s.boxHas(threadBox, "here")
	s.boxHas(box, "there")
	s.chord(controlKey + "z")
	s.boxHas(box, "")

	s.click(threadBox)
	s.chord(controlKey + "z")
	s.boxHas(threadBox, "")
	s.press(escapeKey)
	s.lacks(threadPanel)
	s.press("back" + enterKey)
	s.find(article("back") + `[not(a[@class="quote"])]`)
}

// beforeThreadIsKnown begins with what the tab has stored if the user has opened a reply and typed at once.
func (s *boxScene) beforeThreadIsKnown() {
	const question, reply, draft = "Who signs?", "I do", "after lunch"
	s.bob(question)
	s.useBar(article(question), "Reply")
	s.threadShows(question)
	s.press(reply + enterKey)
	s.threadShows(question, reply)
	s.run(nil, `const [reply, draft] = arguments;
		addEventListener("pagehide", () => {
			const opened = Object.keys(sessionStorage).find((key) => key.startsWith("parley threads "));
			const places = JSON.parse(sessionStorage[opened]);
			const place = Object.assign(places.at(-1)[1], { root: Number(reply.id.slice(1)) });
			sessionStorage[opened] = JSON.stringify(places);
			localStorage[opened.replace("threads ", "") + " draft " + place.room + "/" + place.root] = draft;
		})`,
		map[string]string{elementKey: s.find(threadPanel + `//article[not(@aria-busy)][p="` + reply + `"]`)}, draft)
	s.call("POST", "/refresh", nil, nil)
	s.threadShows(question, reply)
	s.boxHas(threadBox, draft)
	s.enter(threadBox, enterKey)
	s.threadShows(question, reply, draft)
	s.press(escapeKey)
	s.lacks(threadPanel)
}

func (s *boxScene) editAfterPasting() {
	const line = "state :x: since noon"
	s.click(box)
	s.pasteClipboard(line, "")
	s.boxHas(box, line)
	s.useBar(article("back"), "Edit")
	s.boxHas(box, "back")
	s.press(": at two" + enterKey)
	s.boxHas(box, line)
	s.press(enterKey)
	s.isArchived(line)
}

// badInput pastes HTML that would run, and tables up to the limits and far beyond them. The unit tests of clipboard.js
// show that the time is linear.
func (s *boxScene) badInput() {
	const words = `<img src=x onerror="window.ran=1"> &amp; run`
	s.pasteClipboard(words,
		`&lt;img src=x onerror="window.ran=1"&gt; &amp;amp; <a href="javascript:window.ran=1">run</a>
		<img onerror="window.ran=1"><script>window.ran=1</script>`+strings.Repeat("<table><tr><td><b>", 50))
	s.boxHas(box, words)
	s.press(enterKey)
	s.find(lastMessage + `[not(.//img)]/p[.='` + words + `']`)
	s.isArchived(words)

	// The largest table is a story, and every cell is drawn.
	rows, text, html := numberedCells(750)
	s.pasteClipboard(text, html)
	s.sendAsStory("Largest")
	s.showsTable(rows)
	markup := "| " + strings.NewReplacer("\t", " | ", "\n", " |\n| ").Replace(strings.TrimSpace(text)) + " |"
	s.isArchived(strings.Replace(markup, "\n", "\n| --- | --- |\n", 1))

	_, text, html = numberedCells(751)
	s.pasteClipboard(text, html)
	s.find(pasteNote + `[.="Too large for a table."]`)
	s.sendAsStory("Larger")
	s.find(lastMessage + `[h3="Larger"][not(.//table)][contains(., "<b>750</b>")]`)
	s.isArchived(strings.TrimSpace(text))

	_, text, html = numberedCells(10_000)
	s.pasteClipboard(text, html)
	s.find(pasteNote + `[starts-with(., "Not pasted")]`)
	s.press("all rows")
	s.click(pasteBar + `//button[.="Attach as a file"]`)
	s.press(enterKey)
	file := map[string]string{elementKey: s.find(article("all rows") + `//a[@download="pasted.tsv"]`)}
	var got struct{ Same, Ran bool }
	s.run(&got, `const [link, text] = arguments;
		return fetch(link.href).then((r) => r.text()).then((file) => ({ same: file === text, ran: "ran" in window }))`,
		file, text)
	if !got.Same || got.Ran {
		s.t.Errorf("the file is what was pasted: %t; a pasted script has run: %t", got.Same, got.Ran)
	}
}

// numberedCells returns a table of two columns, and what a spreadsheet copies of it.
func numberedCells(count int) (rows [][]string, text, html string) {
	var plain, marked strings.Builder
	for i := range count {
		rows = append(rows, []string{fmt.Sprint("row ", i), fmt.Sprintf("<b>%d</b>", i)})
		fmt.Fprintf(&plain, "row %d\t<b>%[1]d</b>\n", i)
		fmt.Fprintf(&marked, "<tr><td>row %d<td>&lt;b&gt;%[1]d&lt;/b&gt;", i)
	}
	return rows, plain.String(), "<table>" + marked.String() + "</table>"
}

func (s *boxScene) sendAsStory(title string) {
	s.t.Helper()
	s.click(`//main//p[not(@hidden)]/button[.="Write a story"]`)
	s.press(title)
	s.click(send)
}

func (s *boxScene) lostRoom() {
	const draft, operations = "a long thought", `//nav//a[@aria-label="Operations"]`
	const kept = `//main//*[@aria-label="This draft cannot be sent."][not(@hidden)][p="` + draft + `"]`
	s.noErrors()
	s.quiet = true // the browser reports each refusal as an error
	s.click(operations)
	s.find(`//main//h1[.="Operations"]`)
	s.enter(box, draft)
	s.pool.verb(s.t, "room", "set", "Operations", "--members-remove", "alice", "--managers-remove", "alice")
	s.find(`//*[@role="alert"][contains(., "no longer in this room")]`)
	s.boxHas(box, draft)
	s.call("POST", "/refresh", nil, nil)
	s.click(kept + `//button[.="Copy text"]`)
	s.wait("the draft on the clipboard", func() bool {
		var copied string
		s.run(&copied, `return navigator.clipboard.readText()`)
		return copied == draft
	})
	s.click(`//main/header//button[@aria-label="More"]`)
	s.find(`//*[@role="menu"][button][not(button[.="Leave room"])]`)
	s.press(escapeKey)
	s.click(kept + `//button[.="Delete draft"]`)
	s.answer("Discard")
	s.lacks(kept)
	s.click(lobby)
	s.lacks(operations)
}
