package proofcheck

import (
	"archive/zip"
	"bytes"
	"errors"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
	"golang.org/x/text/unicode/norm"

	"parley/internal/export/verdict"
)

//suite:core it checks stored proofs

const testdata = "../../../cmd/parley-verify/testdata/"

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func stored(name string) []byte { return must(os.ReadFile(testdata + name)) }

func received(name string, content []byte) Input {
	return Input{Name: name, Zip: bytes.NewReader(content), Size: int64(len(content))}
}

// repacked returns page1.zip, which has a file "Prüfung Q1.txt", with changed headers and more files.
func repacked(t *testing.T, change func(*zip.FileHeader), added ...string) Input {
	original := received("", stored("page1.zip"))
	var out bytes.Buffer
	w := zip.NewWriter(&out)
	for _, entry := range must(zip.NewReader(original.Zip, original.Size)).File {
		header := entry.FileHeader
		change(&header)
		must(io.Copy(must(w.CreateRaw(&header)), must(entry.OpenRaw())))
	}
	for _, name := range added {
		must(w.Create(name))
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return received("case.zip", out.Bytes())
}

// expect checks that the summary names the problem. Without one, the proof must pass.
func expect(t *testing.T, name string, got Outcome, want problem) {
	t.Helper()
	v := got.Verdict
	passes := got.Err == nil && len(got.Report.Findings) == 0
	if passes != (want == "") || passes == (v.Result == verdict.NotProven) ||
		!strings.Contains(v.Summary, string(want)) || len(strings.Fields(v.Summary)) > 52 {
		t.Errorf("%s: want %q, got\n%s", name, want, v.Text(false))
	}
}

func TestProofsAsTheyArrive(t *testing.T) {
	type header = zip.FileHeader
	whole := stored("page1.zip")
	flipped := slices.Clone(whole)
	flipped[100]++
	unchanged := func(*header) {}
	wrapped := func(h *header) { h.Name = norm.NFD.String("Akte Müller/" + h.Name) }
	named := func(page encoding.Encoding) func(*header) {
		return func(h *header) { h.Name = must(page.NewEncoder().String(h.Name)) }
	}
	namedTwice := func(h *header) {
		h.Extra = append([]byte{0x75, 0x70, byte(5 + len(h.Name)), 0, 1, 0, 0, 0, 0}, h.Name...)
		named(charmap.Windows1252)(h)
	}
	only := func(name, content string) Input { return Input{Folder: fstest.MapFS{name: {Data: []byte(content)}}} }
	for name, c := range map[string]struct {
		in   Input
		want problem
	}{
		"renamed":        {received("case.dat", whole), ""},
		"Finder":         {repacked(t, wrapped, "__MACOSX/", "__MACOSX/._Akte"), ""},
		"backslashes":    {repacked(t, func(h *header) { h.Name = strings.ReplaceAll(h.Name, "/", `\`) }), ""},
		"code page 850":  {repacked(t, named(charmap.CodePage850)), ""},
		"code page 1252": {repacked(t, named(charmap.Windows1252)), ""},
		"Unicode Path":   {repacked(t, namedTwice), ""},
		"code page 936":  {repacked(t, named(simplifiedchinese.GBK)), otherNames},
		"Deflate64":      {repacked(t, func(h *header) { h.Method = 9 }), otherCompression},
		"password":       {repacked(t, func(h *header) { h.Flags |= 1 }), encrypted},
		"key inside":     {repacked(t, unchanged, "pool.vkey"), addedFiles},
		"key beside":     {repacked(t, wrapped, "pool.vkey"), proofInside},
		"a name twice":   {repacked(t, unchanged, "index.html"), ambiguousZip},
		"in __MACOSX":    {repacked(t, wrapped, "__MACOSX/index.html"), proofInside},
		"inner __MACOSX": {repacked(t, unchanged, "__MACOSX/index.html"), addedFiles},
		"NUL in a name":  {repacked(t, unchanged, "index.html\x00/._a"), ambiguousZip},
		"half":           {received("case.zip.crdownload", whole[:len(whole)/2]), cutOff},
		"empty":          {received("case.zip", nil), cutOff},
		"flipped byte":   {received("case.zip", flipped), damaged},
		"error page":     {received("case.zip", []byte("<html>")), errorPage},
		"cover":          {received("index.html", []byte("<html>")), otherFile},
		"key":            {received("pool.vkey", stored("page1.vkey")), proofIsKey},
		"zip in zip":     {only("Mail/case.ZIP", string(whole)), zipInside},
		"other files":    {only("letter.txt", ""), noProof},
		"newer format":   {only("proof.json", `{"format":"parley-case/99"}`), "newer version"},
		"other pool":     {received("case.zip", stored("page2.zip")), otherKey},
		"other keys":     {Input{Folder: os.DirFS(testdata + "v2")}, otherKey},
		"no folder":      {Input{Folder: os.DirFS(testdata + "nowhere")}, unreadable},
	} {
		got := Check(c.in, Options{Key: stored("page1.vkey"), Progress: func(_, _ int64) {}})
		expect(t, name, got, c.want)
		if got.Mistake != (c.want == otherFile || c.want == proofIsKey) || got.Verdict.Fingerprint == "" {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestUncheckedFilesAreInTheSummary(t *testing.T) {
	wrapped := func(h *zip.FileHeader) { h.Name = "case/" + h.Name }
	in := repacked(t, wrapped, "__MACOSX/._a", "__MACOSX/._b", "case/._room.html")
	v := Check(in, Options{Key: stored("page1.vkey")}).Verdict
	if text := v.Text(false); !strings.Contains(text, "no part of the proof: 3 files") {
		t.Error(text)
	}
}

// A harmless cause must not explain an alteration away.
func TestAlterationBesideOtherNames(t *testing.T) {
	in := repacked(t, func(h *zip.FileHeader) {
		h.Name = strings.NewReplacer("ü", "\xfc", "room-1-1", "room-2-1", "room-2-1", "room-1-1").Replace(h.Name)
	})
	expect(t, "exchanged pages", Check(in, Options{Key: stored("page1.vkey")}), "Do not rely on")
}

func TestOtherFilesAsKey(t *testing.T) {
	private, public, err := note.GenerateKey(rand.NewChaCha8([32]byte{}), "example.org/parley")
	if err != nil {
		t.Fatal(err)
	}
	whole := stored("page1.zip")
	for file, want := range map[string]problem{
		"":                         keyIsEmpty,
		private:                    keyIsPrivate,
		public[:50]:                keyIsDamaged,
		public + "\n" + public:     keyIsSeveral,
		"<p>" + public:             keyIsOtherFile,
		"%PDF-\xff":                keyIsOtherFile,
		string(whole):              keyIsZip,
		string(stored("v1.since")): keyIsCheckpoint,
	} {
		got := Check(received("case.zip", whole), Options{Key: []byte(file)})
		expect(t, "key", got, want)
		if !got.Mistake || !errors.Is(got.Err, want) {
			t.Errorf("%v, want the mistake %v", got.Err, want)
		}
	}
	expect(t, "swapped", Check(received("pool.vkey", []byte(public)), Options{Key: whole}), swapped)
}

func TestKeysAndCheckpointsAsSaved(t *testing.T) {
	in := func(e encoding.Encoding, dash string) func(string) string {
		return func(text string) string {
			return must(e.NewEncoder().String(strings.NewReplacer("\n", "\r\n", "—", dash).Replace(text)))
		}
	}
	for name, save := range map[string]func(string) string{
		"Notepad":       in(unicode.UTF8BOM, "—"),
		"Notepad, ANSI": in(charmap.Windows1252, "—"),
		"PowerShell":    in(unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), "ΓÇö"),
		"ASCII":         in(encoding.Nop, "???"),
		"UTF-16BE":      in(unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM), "—"),
		"UTF-32":        in(utf32.UTF32(utf32.LittleEndian, utf32.UseBOM), "—"),
		"pasted":        func(text string) string { return "\n\u200b" + strings.ReplaceAll(text, "\n", " \r") },
		"TextEdit": func(text string) string {
			return `{\rtf1\ansi\ansicpg1252\cocoartf2761{\fonttbl\f0\fnil\fcharset0 Menlo-Regular;}` +
				`{\*\expandedcolortbl;;}\f0\fs24 \cf0 ` +
				strings.NewReplacer("\n", "\\\n", "—", `\'97`).Replace(text) + "}"
		},
	} {
		key, since := string(stored("v1.vkey")), string(stored("v1.since"))
		options := Options{Key: []byte(save(key)), Since: []byte(save(since))}
		got := Check(Input{Folder: os.DirFS(testdata + "v1")}, options)
		expect(t, name, got, "")
		v := got.Verdict
		if v.Fingerprint != verdict.Fingerprint(key) || !strings.Contains(v.Text(false), "continues") {
			t.Errorf("%s: %s", name, v.Text(false))
		}
	}
}

func TestRequirements(t *testing.T) {
	for want, options := range map[problem]Options{
		tooShort:     {To: "999"},
		onlyInPart:   {Complete: true},
		noCheckpoint: {Since: []byte{}},
		notContinued: {Since: stored("v2.since")},
		notWitnessed: {Witnesses: []note.Verifier{must(ParseKey(stored("wall1.vkey"))).Verifier}},
		wrongOption:  {From: "yesterday"},
	} {
		options.Key = stored("v1.vkey")
		expect(t, "v1", Check(Input{Folder: os.DirFS(testdata + "v1")}, options), want)
	}
}

func TestProgressRisesAndStaysBelowItsTotal(t *testing.T) {
	folder := fstest.MapFS{"files/a": {Data: make([]byte, 3*progressStep)}}
	var percents []int64
	m := newMetered(folder, must(list(folder)), func(read, total int64) { percents = append(percents, 100*read/total) })
	must(io.Copy(io.Discard, must(m.Open("files/a"))))
	must(fs.ReadFile(m, "files/a"))
	if !slices.Equal(percents, []int64{0, 33, 66, 99, 99}) {
		t.Error(percents)
	}
}
