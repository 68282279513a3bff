package filetext

import (
	"archive/zip"
	"bytes"
	"compress/flate"
	"encoding/binary"
	"fmt"
	"io"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"
)

// bomb returns a docx file whose text goes on with a filler for 4 GiB.
func bomb(filler string) string {
	deflated := func(s string) []byte {
		var block bytes.Buffer
		writer, _ := flate.NewWriter(&block, flate.BestCompression) // writing to memory cannot fail
		_, _ = io.WriteString(writer, s)
		_ = writer.Flush()
		return block.Bytes()
	}
	var archive bytes.Buffer
	writer := zip.NewWriter(&archive)
	_, _ = writer.Create("[Content_Types].xml")
	entry, _ := writer.CreateRaw(&zip.FileHeader{Name: "d.xml", Method: zip.Deflate, UncompressedSize64: 1<<32 - 2,
		CompressedSize64: 1 << 30})
	_, _ = entry.Write(deflated("<w:document>" + line(run("first")) + "<w:p><w:t>"))
	_, _ = entry.Write(bytes.Repeat(deflated(strings.Repeat(filler, 1<<20/len(filler))), 4096))
	_ = writer.Close()
	return archive.String()
}

func TestBadInputIsBounded(t *testing.T) {
	first := line(run("first"))
	nestedDocument, nestedMail := docx(first), "Subject: last\n\n"
	for range 2 * maxNesting {
		nestedDocument = docx(first, "inner.docx", nestedDocument)
		nestedMail = "Subject: first\nContent-Type: message/rfc822\n\n" + nestedMail
	}
	for name, content := range map[string]string{
		"endless text":       bomb("a"),
		"endless nesting":    bomb("<w:p>"),
		"endless attributes": docx(first + "<w:p" + strings.Repeat(` attribute="value"`, maxToken/10) + "/>"),
		"endless paragraph":  bomb(strings.Repeat("a", 1000) + "<!---->"),
		"repeated string": xlsx(strings.Repeat(`<c t="s"><v>0</v></c>`, 10_000),
			"s.xml", "<sst><si><t>first "+strings.Repeat("a", 30_000)+"</t></si></sst>"),
		"nested documents": nestedDocument,
		"nested mails":     nestedMail,
		"many parts": "Subject: first\nContent-Type: multipart/mixed; boundary=b\n\n" +
			strings.Repeat("--b\n", 1e5),
		"long text":        "first " + strings.Repeat("ü", MaxText),
		"long PDF":         "%PDF-1.7\nfirst " + strings.Repeat("ü", MaxText),
		"nested RTF":       `{\rtf1 first` + strings.Repeat("{", 1<<20),
		"endless HTML tag": "<p>first<a " + strings.Repeat("a", 2*maxToken),
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		got := read(content, "eml")
		runtime.ReadMemStats(&after)
		checkResult(t, got)
		if got.Outcome != Partial || !strings.HasPrefix(got.Text, "first") {
			t.Errorf("%s: %s %.50q", name, got.Outcome, got.Text)
		}
		if allocated := (after.TotalAlloc - before.TotalAlloc) >> 20; allocated > 400 {
			t.Errorf("%s: allocated %d MiB", name, allocated)
		}
	}
}

// The real allowance takes seconds to use up, so this test has a small one.
func TestUnpackingIsLimitedForAllPartsTogether(t *testing.T) {
	padded := docx(strings.Repeat("<a/>", 10_000) + line(run("words")))
	content := docx(line(run("first")), "1.docx", padded, "2.docx", padded, "3.docx", padded)
	r := &reading{allowance: &allowance{bytes: 500_000, parts: maxParts}, text: text{limit: MaxText}}
	r.file(io.NewSectionReader(strings.NewReader(content), 0, int64(len(content))), "")
	if got := r.result(); got != (Result{Partial, "first\nwords\nwords"}) {
		t.Errorf("%+v", got)
	}
}

func TestOverlappingEntriesAreNotReadAgainAndAgain(t *testing.T) {
	padding := fmt.Sprint("<a>", rand.New(rand.NewPCG(1, 2)).Perm(20_000), "</a>")
	archive := docx(line(run("first")), "padding.xml", padding)
	const entrySize, endSize, copies = 46, 22, 100
	at := strings.LastIndex(archive, "padding.xml") - entrySize
	entries := strings.Repeat(archive[at:at+entrySize+len("padding.xml")], copies)
	end := []byte(archive[len(archive)-endSize:])
	binary.LittleEndian.PutUint16(end[10:], 3+copies)
	binary.LittleEndian.PutUint32(end[12:], binary.LittleEndian.Uint32(end[12:])+uint32(len(entries)))
	if got := read(archive[:len(archive)-endSize]+entries+string(end), ""); got.Outcome == Complete {
		t.Errorf("all %d entries were read", copies)
	}
}

func TestLimitsOfTextAndArchives(t *testing.T) {
	names := map[string]string{"[Content_Types].xml": "<Types/>", "d.xml": "<document/>"}
	for i := range 100 {
		names[fmt.Sprint(i, strings.Repeat("n", 60_000))] = ""
	}
	longest := strings.Repeat("a", MaxText)
	check(t, []example{
		{"longest text", "", longest + "\n", Complete, longest},
		{"one more letter", "", longest + "a", Partial, longest},
		{"padding", "", "a" + strings.Repeat(" \n", MaxText) + "b", Complete, "a\nb"},
		{"large directory", "", zipped(names), Failed, ""},
		{"entities are not expanded", "", officeFile("d.xml", `<!DOCTYPE d [<!ENTITY a "b">]><document>`+
			line(run("&a;"))+"</document>"), Complete, "&a;"},
	})
}

// checkResult checks what Read promises of every result.
func checkResult(t *testing.T, got Result) {
	t.Helper()
	isControl := func(c rune) bool { return unicode.IsControl(c) && c != '\n' && c != '\t' }
	if len(got.Text) > MaxText || !utf8.ValidString(got.Text) || strings.ContainsFunc(got.Text, isControl) {
		t.Fatalf("a text of %d bytes: %.200q", len(got.Text), got.Text)
	}
	if got.Outcome != Complete && (got.Outcome == Partial) != (got.Text != "") {
		t.Fatalf("%s with the text %.200q", got.Outcome, got.Text)
	}
}

func fuzzSeeds(t testing.TB) []string {
	seeds := []string{mailOf("Content-Transfer-Encoding: quoted-printable\r\n\r\na=\r\n=FC", attachment("A: b", png)),
		"%PDF-1.7\nkick-\nback\x02", "a;f\xfcr-\nb", "\xff\xfea\x00"}
	for names := range fixtures {
		for name := range strings.FieldsSeq(names) {
			seeds = append(seeds, fixture(t, name))
		}
	}
	slices.Sort(seeds)
	return seeds
}

// damage changes a file in a few places. In an archive it changes the entries, or checksums would hide the change.
func damage(random *rand.Rand, content string) string {
	archive, err := zip.NewReader(strings.NewReader(content), int64(len(content)))
	if err == nil && random.IntN(4) > 0 {
		entries := map[string]string{}
		for _, file := range archive.File {
			entry, _ := file.Open() // the seeds are whole
			unpacked, _ := io.ReadAll(entry)
			entries[file.Name] = string(unpacked)
			if random.IntN(3) == 0 {
				entries[file.Name] = damage(random, string(unpacked))
			}
		}
		return zipped(entries)
	}
	for range 1 + random.IntN(4) {
		at, from := random.IntN(len(content)+1), random.IntN(len(content)+1)
		pieces := []string{"", string([]byte{byte(random.Uint32())}), content[from:min(len(content), from+200)]}
		content = content[:at] + pieces[random.IntN(3)] + content[min(len(content), at+random.IntN(20)):]
	}
	return content
}

func TestDamagedFiles(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, seed := range fuzzSeeds(t) {
		for range 20 {
			content := damage(random, seed)
			got := read(content, "")
			checkResult(t, got)
			if again := read(content, ""); again != got {
				t.Fatalf("first %+v, then %+v", got, again)
			}
		}
	}
}

func FuzzRead(f *testing.F) {
	for _, seed := range fuzzSeeds(f) {
		f.Add(seed)
	}
	f.Add(`<worksheet><row><c s="0"><v>1</v></c><c t="s"><v>0</v></c></row><w:p><w:del><w:t>a</w:t></w:del></w:p>`)
	f.Fuzz(func(t *testing.T, content string) {
		checkResult(t, read(content, ""))
		checkResult(t, read(content, "eml"))
		checkResult(t, read("<pkg:package>"+content, ""))
		checkResult(t, read("<office:document>"+content, ""))
	})
}

func FuzzNumberFormat(f *testing.F) {
	f.Add("-1234.5", `[<5]#,##0.0,%_)"a";[$€-407]d.mm.yy h:mm AM/PM`)
	f.Fuzz(func(t *testing.T, stored, code string) {
		if number, ok := parseNumber(stored); ok && len(code) <= maxFormatCode {
			if shown := formatNumber(number, code, false); len(shown) > 10*maxFormatCode {
				t.Errorf("%d bytes", len(shown))
			}
		}
	})
}
