package realbrowser

import (
	"image"
	"image/jpeg"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

// share sends files from one page to another.
func share(t *testing.T, p *place, from, to *browser) {
	dir := t.TempDir()
	picture, plan := filepath.Join(dir, "sun & sea.jpg"), filepath.Join(dir, "plan <b>.txt")
	f, err := os.Create(picture)
	if err != nil {
		t.Fatal(err)
	}
	sea := image.NewGray(image.Rect(0, 0, 1600, 900))
	rng := rand.New(rand.NewPCG(1, 1))
	for i := range sea.Pix {
		sea.Pix[i] = byte(rng.Uint32())
	}
	if err := jpeg.Encode(f, sea, nil); err != nil {
		t.Fatal(err)
	}
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(plan, []byte("1. swim\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	const pick = `//input[@type="file"]`

	// Read markers are sent with a delay. Without the last one, the sender's next page would not open at the end.
	from.wait("the server to know that all is read", func() (allRead bool) {
		from.run(&allRead, `return fetch("/chat/v1/rooms/" + location.hash.slice(1) + "/members")
			.then((answer) => answer.json()).then(({ room }) => room.read >= room.last)`)
		return allRead
	})

	// The sender goes on writing while the network is away; the files follow.
	from.offline(true)
	from.enter(pick, picture+"\n"+plan)
	from.find(`//*[@aria-label="Files"]/li[contains(., "plan <b>.txt")]`)
	from.enter(box, "w holidai"+enterKey)
	const mistake = messages + `//article[@aria-busy="true"][p[.="w holidai"]]`
	from.find(mistake + `//progress[@aria-label="plan <b>.txt"]`)
	from.click(mistake + `//button[.="Edit"]`)
	from.enter(box, backspaceKey+"y"+enterKey)
	from.find(messages + `//article[@aria-busy="true"][p[.="w holiday"]]`)

	// A text that waits for the connection can be taken back.
	from.enter(box, "w never"+enterKey)
	from.click(messages + `//article[@aria-busy="true"][p[.="w never"]]//button[.="Delete"]`)
	from.answer("Delete")

	// A text does not wait for the files of an earlier message. The page shows both in the order in which they are sent.
	from.enter(box, "w meanwhile"+enterKey)
	from.find(messages + `//article[p[.="w meanwhile"]]/following-sibling::article[p[.="w holiday"]]`)

	// The page asks before it is left. If the user goes nevertheless, the next page sends the message, with its files.
	var asks bool
	from.run(&asks, `return !dispatchEvent(new Event("beforeunload", { cancelable: true }))`)
	if !asks {
		t.Error("the page can be left during an upload without a question")
	}
	from.call("POST", "/url", map[string]string{"url": "about:blank"}, nil)
	from.offline(false)
	from.call("POST", "/url", map[string]string{"url": p.page(1)}, nil)
	for _, b := range []*browser{from, to} {
		b.find(article("w holiday") + `//a[.="plan <b>.txt"]`)
		img := b.find(article("w holiday") + `//img[@alt="sun & sea.jpg"]`)
		b.wait("a small version of the picture", func() bool {
			var width int
			b.run(&width, `return arguments[0].naturalWidth`, map[string]string{elementKey: img})
			return width == 1024
		})
		b.wait("the whole picture in view, at the end of the list", func() (end bool) {
			b.run(&end, `const list = document.querySelector("[aria-label=Messages]"); return list.scrollHeight - list.scrollTop - list.clientHeight < 2`)
			return end
		})
	}

	if got := p.posted(t, "w ").Await(2); !slices.Equal(got, []string{"w meanwhile", "w holiday"}) {
		t.Errorf("posted: %q", got)
	}

	// A click shows the picture as it was uploaded. That is a download, as its small version was.
	downloads := p.audited(t, "file_downloaded")
	small := len(downloads.Await(1))
	to.click(article("w holiday") + `//img`)
	large := to.find(`//dialog[@aria-label="sun & sea.jpg"]//img`)
	to.wait("the whole picture", func() bool {
		var width int
		to.run(&width, `return arguments[0].naturalWidth`, map[string]string{elementKey: large})
		return width == 1600
	})
	to.click(`//dialog//button[@aria-label="Close"]`)
	downloads.Await(small + 1)

	var got string
	to.run(&got, `const r = new XMLHttpRequest(); r.open("GET", document.querySelector("a[download$=txt]").href, false); r.send(); return r.responseText`)
	if got != "1. swim\n" {
		t.Errorf("downloaded %q", got)
	}

	// A file in the box is still there after a reload. If the browser has lost it, the message is held back.
	// On a slow line, its upload goes on where it stopped.
	film := filepath.Join(dir, "film.bin")
	if err := os.WriteFile(film, make([]byte, 3<<20), 0o600); err != nil {
		t.Fatal(err)
	}
	from.call("POST", "/chromium/network_conditions", map[string]any{"network_conditions": map[string]any{
		"offline": false, "latency": 20, "download_throughput": -1, "upload_throughput": 1 << 20}}, nil)
	from.enter(pick, film)
	const begun = `//*[@aria-label="Files"]/li[contains(., "film.bin")]/progress[@value > 0]`
	from.find(begun)
	from.call("POST", "/refresh", nil, nil)
	from.find(begun)
	from.enter(box, "w with the film"+enterKey)
	to.find(article("w with the film") + `//a[.="film.bin"]`)
	from.offline(true)
	// This page will have the file in memory, and must not upload it if the network returns before the page has ended.
	from.run(nil, `window.fetch = () => new Promise(() => {})`)
	from.enter(pick, plan)
	from.enter(box, "w without"+enterKey)
	from.find(messages + `//article[@aria-busy="true"][p[.="w without"]]`)
	from.call("POST", "/execute/async", map[string]any{"args": []any{}, "script": `const done = arguments[0], opening = indexedDB.open("parley alice@contoso.test");
		opening.onsuccess = () => {
			const change = opening.result.transaction("files", "readwrite");
			change.objectStore("files").clear();
			change.oncomplete = () => done();
		}`}, nil)
	from.call("POST", "/url", map[string]string{"url": "about:blank"}, nil)
	from.offline(false)
	from.call("POST", "/url", map[string]string{"url": p.page(1)}, nil)
	from.click(messages + `//article[contains(., "Attach it again")][p[.="w without"]]//button[.="Edit"]`)
	from.enter(box, enterKey)
	from.find(`//*[@role="alert"][contains(., "Remove it first")]`)
	from.click(`//button[@aria-label="Remove plan <b>.txt"]`)
	from.enter(box, "\uE009a\uE009\uE003") // Control+A, Backspace

	// A program under another name is refused, and the reason stands with the file.
	program := filepath.Join(dir, "notes.txt")
	if err := os.WriteFile(program, []byte("MZ\x90\x00\x03\x00\x00\x00\x04\x00\x00\x00\xff\xff"), 0o600); err != nil {
		t.Fatal(err)
	}
	from.quiet = true // the browser reports the refusal as an error
	from.enter(pick, program)
	from.find(`//*[@aria-label="Files"]/li[contains(., "exe are not allowed")]`)
	from.click(`//button[@aria-label="Remove notes.txt"]`)

	// A large picture closes when its message is deleted.
	to.click(article("w holiday") + `//img`)
	to.find(`//dialog[@aria-label="sun & sea.jpg"]`)
	from.click(article("w holiday") + `/p`)
	from.click(article("w holiday") + `//button[@aria-label="Delete"]`)
	from.answer("Delete")
	to.wait("the end of the picture", func() (gone bool) {
		to.run(&gone, `return !document.querySelector("dialog")`)
		return gone
	})
}
