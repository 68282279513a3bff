package page

import (
	"crypto/sha256"
	"fmt"
	stdhtml "html"
	"maps"
	"math/rand/v2"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"parley/compliance/proof/contents"
	"parley/log/event"
)

func TestNamesOfFiles(t *testing.T) {
	taken := namesakes{}
	for _, c := range [][2]string{
		{"Report.pdf", "Report.pdf"}, {"report.PDF", "report (2).PDF"}, {"Report (3).pdf", "Report (3).pdf"}, {"Report.pdf", "Report (4).pdf"},
		{"Pru\u0308fung.txt", "Prüfung.txt"}, {"PRÜFUNG.txt", "PRÜFUNG (2).txt"}, {"Maße", "Maße"}, {"MASSE", "MASSE (2)"}, {"تقرير.txt", "تقرير.txt"},
		{"../../index.html", "index.html"}, {`C:\Users\a.txt`, "a.txt"}, {`a<b>:"c|?*.txt`, "a_b___c___.txt"}, {"dots. . ", "dots"}, {"..", "file"}, {"", "file (2)"},
		{"NUL", "_NUL"}, {"com1.tar.gz", "_com1.tar.gz"}, {"COM² .txt", "_COM² .txt"}, {"console.txt", "console.txt"}, {"REPORT~1.PDF", "REPORT_1.PDF"},
		{".DS_Store", "DS_Store"}, {"._x", "_x"}, {"thumbs.DB", "_thumbs.DB"}, {"Desktop.ini", "_Desktop.ini"}, {"__MACOSX", "___MACOSX"},
		{"photo\u202egpj.exe", "photogpj.exe"}, {"a.pdf       .exe", "a.pdf .exe"}, {"open me.url", "open me.url.txt"},
		{strings.Repeat("ü", 200) + ".txt", strings.Repeat("ü", 50) + ".txt"},
	} {
		if got := taken.apart(safe(c[0])); got != c[1] {
			t.Errorf("%q is stored as %q, not %q", c[0], got, c[1])
		}
	}
}

// hostile returns a text of pieces that mean something to browsers or file systems.
func hostile(r *rand.Rand) (s string) {
	pieces := []string{"<", ">", "&", `"`, "'", "%s", "</bdi>", "<script>", "/", `\`, ".", " ", ":", "_", "a", "A", "nul", "thumbs.db", "u\u0308", "\x00", "\n", "\xff", "\u202e", "\u2069", "\u200b", "ש", strings.Repeat("é", 40)}
	for range r.IntN(7) {
		s += pieces[r.IntN(len(pieces))]
	}
	return s
}

func TestHostileNames(t *testing.T) {
	r, taken, seen := rand.New(rand.NewPCG(1, 2)), namesakes{}, map[string]bool{}
	refused := regexp.MustCompile(`(?i)[<>:"/\\|?*\x00-\x1f\x{202e}]|^[. ]|[. ]$|^nul ?(\.|$)|^thumbs\.db$|^$`)
	for range 5000 {
		given := hostile(r)
		name := taken.apart(safe(given))
		if refused.MatchString(name) || len(name) > 140 || !utf8.ValidString(name) || !norm.NFC.IsNormalString(name) || seen[strings.ToLower(name)] {
			t.Fatalf("%q is stored as %q", given, name)
		}
		seen[strings.ToLower(name)] = true
	}
}

// draw returns the files of a case with n messages, which say makes.
func draw(t *testing.T, n int, hasSignedCover bool, nameOf func(event.RoomID) string,
	say func(i int) (*event.Head, contents.Entry),
) (files map[string]string, held int) {
	t.Helper()
	b, files := New(), map[string]string{}
	b.HasSignedCover = hasSignedCover
	for i := range n {
		e, x := say(i)
		b.Learn(e, []contents.Entry{x})
	}
	for _, id := range slices.Sorted(maps.Keys(b.names)) {
		files[b.Share(&event.FileUploaded{File: id, Size: 1500, SHA256: make([]byte, 32)})] = ""
	}
	b.Begin(nameOf, func(name string, page []byte) error {
		if _, twice := files[name]; twice {
			t.Errorf("%s is drawn twice", name)
		}
		files[name] = string(page)
		return nil
	})
	for i := range n {
		e, x := say(i)
		if err := b.Add(e, []contents.Entry{x}, nil); err != nil {
			t.Fatal(err)
		}
		held = max(held, b.held)
	}
	if err := b.End(&Facts{Key: "contoso.test/parley+00000000"}); err != nil {
		t.Fatal(err)
	}
	return files, held
}

func post(i int, room event.RoomID, name string, p *event.Posted) (*event.Head, contents.Entry) {
	e := &event.Head{Envelope: event.Envelope{Offset: event.Offset(i + 1), At: event.Time(1e18 + i*60e9), Meta: event.Meta{By: event.Principal("sip:" + name), Room: room}, Event: p}}
	return e, contents.Entry{Room: room, What: "chat", By: e.By, Name: name, At: e.At, Text: p.Text}
}

// Whatever people write, the pages have only the elements and attributes of this package, and nothing turns the text around it.
func TestTextStaysText(t *testing.T) {
	nameOf := func(id event.RoomID) string { return string(id) }
	files, _ := draw(t, 400, true, nameOf, func(i int) (*event.Head, contents.Entry) {
		r := rand.New(rand.NewPCG(3, uint64(i)))
		e, x := post(i, event.RoomID("r"+hostile(r)), hostile(r), &event.Posted{MessageID: uint64(i + 1), Text: hostile(r), Title: hostile(r), Links: []event.Link{
			{Kind: event.LinkFile, URI: fmt.Sprint("f", i), Name: hostile(r) + ".png"}, {URI: "javascript:" + hostile(r), Name: hostile(r)}}})
		if x.Notes = []contents.Note{{Name: hostile(r), Text: hostile(r)}}; i%3 == 0 {
			x.What, x.Text = hostile(r), hostile(r)
		}
		return e, x
	})
	tags := regexp.MustCompile(`</?(a|b|bdi|code|d[dlt]|details|div|footer|h[12]|header|img|li|main|nav|[ou]l|p|pre|section|small|span|summary|t[dhr]|table|tbody|thead|time|wbr|body|html)` +
		`( (alt|aria-label|class|datetime|dir|id|rel)="[^"<>]*"| href="#check"|` +
		` (href|src)="(\.\./)?(index\.html(#check)?|files/[\w%.-]+|(pages/)?[\w-]+\.html)")*>`)
	for name, page := range files {
		head, body, _ := strings.Cut(page, "</style>\n</head>\n")
		if rest := tags.ReplaceAllString(body, ""); strings.ContainsAny(rest, "<>\"\x00\u202e") || strings.Contains(rest, "%!") || !utf8.ValidString(page) || strings.Contains(head, "<script") {
			t.Fatalf("%s has %q", name, rest)
		}
	}
	const text = "1 < 2 & \"x\"\n\t\u2067שלום\u2069 &amp;"
	if got := stdhtml.UnescapeString(string(escape(text, true))); got != text {
		t.Errorf("a browser shows %q", got)
	}
}

// A large case has each message once, on pages of a bounded size that lead to each other, and needs bounded memory.
func TestLargeCase(t *testing.T) {
	const n = 24_000
	long := strings.Repeat("word ", 300)
	nameOf := func(id event.RoomID) string { return "Room " + string(id) }
	files, held := draw(t, n, false, nameOf, func(i int) (*event.Head, contents.Entry) {
		p, room := &event.Posted{MessageID: uint64(i + 1), Text: long}, event.RoomID(fmt.Sprint(i%1101))
		if i%4 == 0 {
			room, p.Text = "busy", "short"
		}
		if i%1000 == 0 && i > 0 {
			p.Replaces.MessageID = uint64(i + 1 - 1000)
		}
		return post(i, room, fmt.Sprint("user", i%150), p)
	})
	if held > heldWeight {
		t.Errorf("it held %d", held)
	}
	links, messages, reached := regexp.MustCompile(`href="([^"#]*)#?([^"]*)"`), 0, map[string]bool{"index.html": true}
	for queue := []string{"index.html"}; len(queue) > 0; queue = queue[1:] {
		page := files[queue[0]]
		if messages += strings.Count(page, ` id="m`); len(page) > 2*pageWeight {
			t.Errorf("%s has %d bytes", queue[0], len(page))
		}
		for _, l := range links.FindAllStringSubmatch(page[strings.Index(page, "<body>"):], -1) {
			to := queue[0]
			if l[1] != "" {
				to = path.Join(path.Dir(to), l[1])
			}
			if target, ok := files[to]; !ok || l[2] != "" && !strings.Contains(target, ` id="`+l[2]+`"`) {
				t.Fatalf("%s leads nowhere with %s", queue[0], l[0])
			}
			if !reached[to] {
				reached[to], queue = true, append(queue, to)
			}
		}
	}
	if messages != n || len(reached) != len(files) {
		t.Errorf("%d of %d pages can be reached, with %d messages", len(reached), len(files), messages)
	}

	all := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(files)) {
		fmt.Fprint(all, name, files[name])
	}
	if got := fmt.Sprintf("%x", all.Sum(nil)); got != "9232a5addfa627f787eaa793487f08bf0ca42e9ed194aa66971db1d9375aad0c" {
		t.Errorf("the pages have the hash %s. %s must not change, because verifiers compare the bytes of existing cases: add another format", got, Format)
	}
}
