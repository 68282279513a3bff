package pagetest

import (
	"archive/zip"
	"bytes"
	"compress/zlib"
	"crypto/sha256"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/internal/export/verdict"
	"parley/internal/testutil/binaries"
	"parley/internal/testutil/released"
	"parley/internal/testutil/suite"
	"parley/internal/testutil/webdriver"
)

var axe = flag.String("axe", "", "file axe.min.js of the npm package axe-core")

const (
	stored    = "../testdata/"
	export    = stored + "page3-eml.zip"
	exportKey = stored + "page3.vkey"
	otherKey  = stored + "page2.vkey"
)

func TestPageInChromium(t *testing.T) {
	suite.Long(t)
	browser := startChromium(t)
	testPage(t, browser)
	t.Run("drop", func(t *testing.T) { takesDroppedFiles(openPage(t, browser)) })
}

func TestPageAgreesOnProofsOfReleases(t *testing.T) {
	suite.Long(t)
	agreesOnProofsOfReleases(openPage(t, startChromium(t)))
}

func TestPageInFirefox(t *testing.T) {
	if *firefox == "" {
		t.Skip("only with -firefox: make peers")
	}
	browser := webdriver.StartFirefox(t, *firefox).Send
	testPage(t, browser)
	t.Run("releases", func(t *testing.T) { agreesOnProofsOfReleases(openPage(t, browser)) })
}

func testPage(t *testing.T, browser sender) {
	for name, test := range map[string]func(*tab){
		"altered":  agreesOnBadInput,
		"order":    showsProgressThenResultThenGaps,
		"trial":    givesATrialCopyNoTick,
		"hostile":  keepsTextAsText,
		"requests": makesNoRequest,
		"print":    printsOneSheet,
		"size":     declinesWhatIsTooLarge,
		"vanished": namesAFileThatVanished,
	} {
		t.Run(name, func(t *testing.T) { test(openPage(t, browser)) })
	}
}

// asOnTerminal returns the verdict in the page with the punctuation of the command.
const asOnTerminal = `
	const parts = document.querySelectorAll("[role=status], main h3:has(+ ul), main li");
	const text = (e) => ({ H3: e.textContent + ":", LI: "- " + e.lastChild.lastChild?.textContent })[e.tagName];
	return [...parts].map((e) => text(e) ?? e.textContent).join(" ")`

// agrees demands that the page says what the command says, word for word, and that this begins with want.
func (t *tab) agrees(proof, key, want string) {
	t.Helper()
	status := t.check(proof, key)
	if !strings.HasPrefix(status, want) || len(strings.Fields(status)) > 60 {
		t.Errorf("%s: want %q and at most 60 words: %s", proof, want, status)
	}
	key, err := filepath.Abs(key)
	must(t, err)
	program := filepath.Join(binaries.Dir(t), "parley-verify")
	command := exec.Command(program, "--summary", "--details", "--key", key, filepath.Base(proof))
	command.Dir = filepath.Dir(proof)
	printed, err := command.CombinedOutput()
	var shown, report string
	t.run(&shown, asOnTerminal)
	t.run(&report, `return document.querySelector("main pre")?.textContent ?? ""`)
	said, record, _ := strings.Cut(string(printed), "\nTechnical record:\n")
	words := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	if words(shown) != words(said) || (err == nil) != strings.HasPrefix(status, "Proven") {
		t.Errorf("%s: the page says\n%s\nand the command (%v)\n%s", proof, words(shown), err, words(said))
	}
	if !strings.Contains(words(record), words(report)) {
		t.Errorf("%s: the page has the report\n%s\nand the command\n%s", proof, report, record)
	}
}

func agreesOnProofsOfReleases(t *tab) {
	for _, version := range released.Versions {
		old := released.UnpackAll(t, version)
		proofs, err := filepath.Glob(filepath.Join(old, "proofs", "*"))
		if err != nil || len(proofs) < 5 {
			t.Fatalf("%s: %v, %v", version, proofs, err)
		}
		for _, proof := range proofs {
			t.agrees(proof, filepath.Join(old, "pool.vkey"), "Proven")
		}
	}
	t.agrees(stored+"v0.3.0-case.zip", stored+"v0.3.0.vkey", "Proven.")
	t.agrees(stored+"v0.3.0-selection.zip", stored+"v0.3.0.vkey", "Proven in part.")
	t.agrees(stored+"page3-rsmf.zip", exportKey, "Proven")
	t.agrees(stored+"wall1-restored.zip", stored+"wall1.vkey", "Proven in part.")
	t.agrees(stored+"wall1-breached.zip", stored+"wall1.vkey", "Not proven.")
	t.agrees(stored+"supervision1-incomplete.zip", stored+"wall1.vkey", "Not proven.")
}

func readFile(t testing.TB, name string) []byte {
	t.Helper()
	content, err := os.ReadFile(name)
	must(t, err)
	return content
}

func writeFile(t testing.TB, dir, name string, content []byte) string {
	t.Helper()
	path := filepath.Join(dir, name)
	must(t, os.WriteFile(path, content, 0o600))
	return path
}

func unpackedExport(t testing.TB) string {
	t.Helper()
	archive, err := zip.OpenReader(export)
	must(t, err)
	defer archive.Close()
	dir := t.TempDir()
	must(t, os.CopyFS(dir, archive))
	return dir
}

func pack(t testing.TB, dir string) string {
	t.Helper()
	var packed bytes.Buffer
	archive := zip.NewWriter(&packed)
	must(t, archive.AddFS(os.DirFS(dir)))
	must(t, archive.Close())
	return writeFile(t, t.TempDir(), "packed.zip", packed.Bytes())
}

func agreesOnBadInput(t *tab) {
	dir := unpackedExport(t)
	must(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		original := readFile(t, filepath.Join(dir, name))
		altered := bytes.Clone(original)
		altered[len(altered)/2] ^= 1
		writeFile(t, dir, name, altered)
		t.agrees(pack(t, dir), exportKey, "Not proven.")
		writeFile(t, dir, name, original)
		return nil
	}))
	writeFile(t, dir, ".DS_Store", []byte("of Finder"))
	t.agrees(pack(t, dir), exportKey, "Proven")
	t.agrees(dir, exportKey, "Proven")
	must(t, os.Remove(filepath.Join(dir, "proof/texts")))
	t.agrees(dir, exportKey, "Not proven.")
	writeFile(t, dir, "proof/proof.json", []byte(`{"format":"parley-case/99"}`))
	t.agrees(dir, exportKey, "Not proven.")
	if status := t.finalStatus(); !strings.Contains(status, "newer version") {
		t.Error(status)
	}
	t.agrees(export, otherKey, "Not proven.")
	t.agrees(writeFile(t, t.TempDir(), "cut.zip", readFile(t, export)[:5000]), exportKey, "Not proven.")
	t.agrees(writeFile(t, t.TempDir(), "empty.zip", nil), exportKey, "Not proven.")
	if status := t.check(exportKey, export); !strings.Contains(status, "swapped") {
		t.Error(status)
	}
}

func showsProgressThenResultThenGaps(t *tab) {
	t.run(nil, `const bar = document.querySelector("progress");
		new MutationObserver(() => {
			if (bar.checkVisibility() && bar.value > 0 && bar.value < 1) {
				document.body.dataset.progressed = "";
			}
		}).observe(bar, { attributes: true })`)
	large := unpackedExport(t)
	must(t, os.Truncate(filepath.Join(large, "files/list.csv"), 4<<20))
	t.check(large, exportKey)
	t.await(`"progressed" in document.body.dataset`)

	t.check(stored+"wall1-restored.zip", stored+"wall1.vkey")
	var visible []string
	t.run(&visible, `return [...document.querySelectorAll("progress, h2, .fingerprint code, h3")]
		.filter((e) => e.checkVisibility()).map((e) => e.textContent)`)
	fingerprint := verdict.Fingerprint(string(readFile(t, stored+"wall1.vkey")))
	want := []string{"Proven in part.", fingerprint, verdict.GapsTitle, verdict.SelectionTitle}
	if !slices.Equal(visible, want) {
		t.Errorf("the page shows %q, want %q", visible, want)
	}
}

func givesATrialCopyNoTick(t *tab) {
	dir, key := t.TempDir(), stored+"v3.vkey"
	must(t, os.CopyFS(dir, os.DirFS(stored+"v3")))
	checkpoint := string(readFile(t, filepath.Join(dir, "checkpoint")))
	pool, _, _ := strings.Cut(checkpoint, "\n")
	for mark, want := range map[string]string{"": "✓", "— " + pool + "/trial AAAAAAAA\n": "!"} {
		writeFile(t, dir, "checkpoint", []byte(checkpoint+mark))
		status := t.check(pack(t, dir), key)
		var sign string
		t.run(&sign, `return getComputedStyle(document.body).getPropertyValue("--sign")`)
		if !strings.Contains(sign, want) {
			t.Errorf("the sign is %s, want %s: %s", sign, want, status)
		}
	}
}

func keepsTextAsText(t *tab) {
	const markup, reverses = `<img src=x onerror=alert(1)>&amp;`, "\u202e"
	dir := unpackedExport(t)
	writeFile(t, dir, markup+reverses, nil)
	proof := writeFile(t, t.TempDir(), markup+reverses+".zip", readFile(t, pack(t, dir)))
	t.agrees(proof, writeFile(t, t.TempDir(), markup, readFile(t, exportKey)), "Not proven.")
	for _, place := range []string{"#lists", "#facts", "#proof-name", "#key-name"} {
		if text := t.text(place); !strings.Contains(text, markup) || strings.Contains(text, reverses) {
			t.Errorf("%s: %q", place, text)
		}
	}
}

// The page attempts no request, and its policy would stop one, also from a worker.
func makesNoRequest(t *tab) {
	t.run(nil, `addEventListener("securitypolicyviolation", (e) => { document.body.dataset.blocked = e.blockedURI })`)
	t.check(export, exportKey)
	var attempts []string
	t.run(&attempts, `const references = [...document.querySelectorAll("[src], [href]")].map((e) => e.outerHTML);
		const loaded = performance.getEntriesByType("resource").map((r) => r.name);
		return [...references, ...loaded, document.body.dataset.blocked].filter((a) => a && !a.startsWith("blob:"))`)
	if len(attempts) > 0 {
		t.Errorf("requests: %q", attempts)
	}
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		t.Errorf("the policy has allowed %s", r.URL)
	}))
	defer server.Close()
	t.run(nil, `const script = "fetch('" + arguments[0] + "/worker').finally(() => postMessage(0))";
		const worker = new window.Worker(URL.createObjectURL(new Blob([script])));
		const image = Object.assign(new Image(), { src: arguments[0] + "/image" });
		return Promise.allSettled([new Promise((done) => { worker.onmessage = done }), image.decode()]).then(() => 0)`,
		server.URL)
	t.await(`"blocked" in document.body.dataset`)
}

// sheets prints on paper as narrow as A4 and as short as Letter.
func (t *tab) sheets() int {
	t.Helper()
	const width, height, inch = 21, 27.94, 2.54
	var pdf []byte
	if t.isChromium() { // chromedriver gives the standard command only a fixed time
		paper := map[string]any{"paperWidth": width / inch, "paperHeight": height / inch}
		t.devtools(&struct{ Data *[]byte }{&pdf}, "Page.printToPDF", paper)
	} else {
		must(t, t.send("/print", map[string]any{"page": map[string]any{"width": width, "height": height}}, &pdf))
	}
	// Firefox puts the pages into compressed streams of objects.
	for _, header := range regexp.MustCompile(`(?s)/ObjStm.*?stream\r?\n`).FindAllIndex(pdf, -1) {
		stream, err := zlib.NewReader(bytes.NewReader(pdf[header[1]:]))
		must(t, err)
		objects, err := io.ReadAll(stream)
		must(t, err)
		pdf = append(pdf, objects...)
	}
	return len(regexp.MustCompile(`/Type\s*/Page\b`).FindAll(pdf, -1))
}

func printsOneSheet(t *tab) {
	t.check(export, exportKey)
	checksum := fmt.Sprintf("%x", sha256.Sum256(readFile(t, export)))
	if sheets, facts := t.sheets(), t.text("#facts"); sheets != 1 || !strings.Contains(facts, checksum) {
		t.Errorf("%d sheets, want the checksum %s in %q", sheets, checksum, facts)
	}
	longName := writeFile(t, t.TempDir(), strings.Repeat("W", 250), nil)
	for _, text := range []string{"Short.", strings.Repeat("WWWW ", 39), strings.Repeat("長い", 500)} {
		crowded := verdict.Verdict{Result: verdict.ProvenInPart, Proof: verdict.Export, Fingerprint: "0",
			Summary: "Proven in part." + strings.Repeat(" something", 49)}
		for range 50 {
			crowded.Gaps = append(crowded.Gaps, verdict.Gap{Kind: verdict.Restore, Text: text, Partial: true})
			crowded.Selection = append(crowded.Selection, text)
		}
		t.run(nil, `const titles = { gaps: "Gaps", selection: "Covered" };
			const answer = { verdict: arguments[0], report: "", titles };
			window.Worker.prototype.postMessage = function () {
				this.dispatchEvent(new MessageEvent("message", { data: { type: "answer", answer } }));
				this.dispatchEvent(new MessageEvent("message", { data: { type: "finished", checksum: "0" } }));
			}`, crowded)
		t.check(longName, longName)
		sheets, note := t.sheets(), t.text(".omitted")
		if sheets != 1 || !strings.Contains(note, "limiting the proof") {
			t.Errorf("gaps of %d bytes: %d sheets, %q", len(text), sheets, note)
		}
	}
	t.run(nil, `window.print = () => {}; document.querySelector("#print-all").click()`)
	if sheets := t.sheets(); sheets < 2 {
		t.Errorf("everything is on %d sheets", sheets)
	}
}

func declinesWhatIsTooLarge(t *tab) {
	// The sizes of the files already show it.
	estimated := unpackedExport(t)
	must(t, os.Truncate(filepath.Join(estimated, "proof/context"), 30<<20))
	// Only the check finds out: the first text has this length, after its offset.
	surprising := unpackedExport(t)
	texts := readFile(t, filepath.Join(surprising, "proof/texts"))
	copy(texts[8:], "\x12\x00\x00\x00")
	must(t, os.Truncate(writeFile(t, surprising, "proof/texts", texts), 300<<20))
	for _, proof := range []string{estimated, surprising} {
		if status := t.check(proof, exportKey); !strings.HasPrefix(status, "Not proven yet. This proof is too large") {
			t.Error(status)
		}
	}
	t.agrees(export, exportKey, "Proven")
}

func namesAFileThatVanished(t *tab) {
	proof := writeFile(t, t.TempDir(), "gone.zip", readFile(t, export))
	t.check(proof, exportKey)
	must(t, os.Remove(proof))
	t.choose("Key", exportKey, "#key-name")
	if status := t.finalStatus(); !strings.Contains(status, "could not be read") {
		t.Error(status)
	}
}

func takesDroppedFiles(t *tab) {
	for _, c := range []struct {
		files []string
		want  string
	}{
		{[]string{exportKey, export}, "Proven"},
		{[]string{otherKey}, "Not proven."},
		{[]string{unpackedExport(t), exportKey}, "Not proven yet. A folder cannot be dropped"},
		{[]string{export}, "Proven"},
		{[]string{export, stored + "wall1.zip"}, "Not proven yet. Drop one proof"},
	} {
		for i, name := range c.files {
			var err error
			c.files[i], err = filepath.Abs(name)
			must(t, err)
		}
		data := map[string]any{"items": []any{}, "files": c.files, "dragOperationsMask": 1}
		for _, step := range []string{"dragEnter", "dragOver", "drop"} {
			t.devtools(nil, "Input.dispatchDragEvent", map[string]any{"type": step, "x": 20, "y": 20, "data": data})
		}
		t.await(`document.querySelector("[role=status]").textContent.startsWith(arguments[0])`, c.want)
	}
}

func TestPageIsAccessible(t *testing.T) {
	if *axe == "" {
		t.Skip("only with -axe: make accessible")
	}
	browser := startChromium(t)
	for _, theme := range []string{"light", "dark"} {
		page := openPage(t, browser)
		page.devtools(nil, "Emulation.setEmulatedMedia", map[string]any{
			"features": []map[string]string{{"name": "prefers-color-scheme", "value": theme}}})
		page.run(nil, string(readFile(t, *axe)))
		inspect := func(state string) {
			var found []string
			page.run(&found, `document.querySelectorAll("details").forEach((d) => { d.open = true });
				return axe.run().then((r) => r.violations.map((v) => v.help + ": " + v.nodes[0].html))`)
			if len(found) > 0 {
				t.Errorf("%s, %s: %q", theme, state, found)
			}
		}
		inspect("at the start")
		for _, proof := range []string{"wall1.zip", "wall1-restored.zip", "page2.zip"} {
			inspect(page.check(stored+proof, stored+"wall1.vkey"))
		}
		page.run(nil, `Worker.prototype.postMessage = () => {}`)
		page.choose("Proof", export, "#proof-name")
		inspect("while it checks")
	}
}

// A copy of the source in another place, without its history and with other settings of Go, gives the same bytes.
func TestPageIsReproducible(t *testing.T) {
	suite.Long(t)
	first, err := builtPage()
	must(t, err)
	source := filepath.Join(t.TempDir(), "another place")
	must(t, os.Mkdir(source, 0o700))
	duplicate := exec.Command("cp", "-R", "--parents", "LICENSE", "go.mod", "go.sum", "scripts", "cmd", "compliance",
		"internal", "log", "webfront/page/verifier", source)
	duplicate.Dir = sourceRoot
	must(t, duplicate.Run())
	t.Setenv("GOFLAGS", "-tags=other")
	second, err := buildPage(source, t.TempDir())
	must(t, err)
	page := readFile(t, first)
	if !bytes.Equal(page, readFile(t, second)) {
		t.Error("the two pages differ")
	}
	for _, licensed := range []string{"==== parley", "==== golang.org/x/mod", "==== Go\n\nCopyright"} {
		if !bytes.Contains(page, []byte(licensed)) {
			t.Errorf("the page lacks the licence %q", licensed)
		}
	}
}
