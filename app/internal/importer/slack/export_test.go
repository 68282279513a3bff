package slack_test

import (
	"archive/zip"
	"bytes"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/unicode/norm"

	"parley/app/internal/importer/convert/converttest"
	"parley/app/internal/importer/slack"
)

// zipped returns the bytes of a zip. change may be nil.
func (f files) zipped(t *testing.T, change func(*zip.FileHeader)) string {
	t.Helper()
	var out bytes.Buffer
	z := zip.NewWriter(&out)
	for _, name := range slices.Sorted(maps.Keys(f)) {
		h := &zip.FileHeader{Name: name, Method: zip.Deflate}
		if change != nil {
			change(h)
		}
		w, err := z.CreateHeader(h)
		if err == nil {
			_, err = w.Write([]byte(f[name]))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func saved(t *testing.T, content string) string {
	return filepath.Join(files{"export.zip": content}.unpacked(t), "export.zip")
}

func (f files) mapped(name, content func(string) string) files {
	out := files{}
	for n, c := range f {
		if strings.HasSuffix(n, ".json") {
			c = content(c)
		}
		out[name(n)] = c
	}
	return out
}

func must(s string, err error) string {
	if err != nil {
		panic(err)
	}
	return s
}

var sample = files{"users.json": users, "channels.json": `[{"id":"C1","name":"büro","members":["U1"]}]`, "dms.json": "null", "__uploads/F1/ü.txt": "text",
	"büro/2024-03-01.json": "[\n" + `{"user":"U1","ts":"1709283600.000100","text":"Grüße 🙂","files":[{"id":"F1","name":"ü.txt"}]}` + "\n]\n"}

func TestAsItIsSaved(t *testing.T) {
	result := func(source string) string {
		b, err := os.ReadFile(converttest.Convert(t, slack.Read, source).File)
		return must(string(b), err)
	}
	want := result(sample.unpacked(t))
	same(t, said(sample.converted(t)), "ann: Grüße 🙂")
	keep := strings.Clone
	for name, f := range map[string]files{
		"as it is":        sample,
		"in more folders": sample.mapped(func(n string) string { return "./Downloads/Slack export/" + n }, keep),
		"on a Mac": sample.mapped(func(n string) string { return "export/" + norm.NFD.String(n) }, keep).with(files{"export/.DS_Store": "\x00",
			"__MACOSX/export/._channels.json": "\x00\x05", "export/bu\u0308ro/._2024-03-01.json": "\x00\x05"}),
		"on Windows": sample.mapped(func(n string) string {
			return must(charmap.CodePage850.NewEncoder().String(`export\` + strings.ReplaceAll(n, "/", `\`)))
		}, keep).with(files{`export\Thumbs.db`: "\x00"}),
		"unpacked with a code page": sample.mapped(func(n string) string { return must(charmap.CodePage437.NewDecoder().String(n)) }, keep),
		"byte order mark and CR LF": sample.mapped(keep, func(c string) string { return "\ufeff" + strings.ReplaceAll(c, "\n", "\r\n") }),
		"UTF-16": sample.mapped(keep, func(c string) string {
			return must(unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(c))
		}),
	} {
		if got := result(saved(t, f.zipped(t, nil))); got != want {
			t.Errorf("%s, as a zip:\n%s\nwant\n%s", name, got, want)
		}
		if name != "on Windows" && result(f.unpacked(t)) != want { // not every file system takes these names
			t.Errorf("%s, unpacked, has another result", name)
		}
	}
}

func TestBadInput(t *testing.T) {
	const day = "büro/2024-03-01.json"
	whole, stored := sample.zipped(t, nil), sample.zipped(t, func(h *zip.FileHeader) { h.Method = zip.Store })
	zipWith := func(more files) string { return saved(t, sample.with(more).zipped(t, nil)) }
	dayOf := func(content string) string { return sample.with(files{day: content}).unpacked(t) }
	linked := sample.unpacked(t)
	if err := os.Symlink(saved(t, "not of the export"), filepath.Join(linked, "__uploads", "F1", "z.txt")); err != nil {
		t.Fatal(err)
	}
	for _, c := range [][2]string{
		{saved(t, whole[:len(whole)/2]), "truncated"},
		{saved(t, whole[:len(whole)-1]), "truncated"},
		{saved(t, ""), "truncated"},
		{saved(t, "<html>Sign in"), "not a zip"},
		{saved(t, strings.Replace(stored, "Grüße", "Grüßa", 1)), day + ": zip: checksum error"},
		{saved(t, strings.Replace(stored, "textPK", "testPK", 1)), "checksum error"},
		{zipWith(files{"../evil.json": "[]"}), "outside of its folder"},
		{zipWith(files{`a\..\..\evil.json`: "[]"}), "outside of its folder"},
		{zipWith(files{"/evil.json": "[]"}), "outside of its folder"},
		{zipWith(files{`C:\evil.json`: "[]"}), "outside of its folder"},
		{zipWith(files{"./users.json": "[]"}), "two files"},
		{zipWith(files{"__uploads/F2/bomb": strings.Repeat("\x00", 65<<20)}), "zip bomb"},
		{saved(t, sample.zipped(t, func(h *zip.FileHeader) { h.SetMode(fs.ModeSymlink) })), "is a link"},
		{saved(t, sample.zipped(t, func(h *zip.FileHeader) { h.Flags |= 1 })), "password"},
		{linked, "is a link"},
		{files{"inner.zip": whole}.unpacked(t), `"inner.zip" in it`},
		{files{"a/channels.json": "[]", "b/channels.json": "[]"}.unpacked(t), "several exports"},
		{files{"channels.json": "[]"}.unpacked(t), "no users.json"},
		{sample.with(files{"groups.json": `[{"name":"x"}]`}).unpacked(t), "groups.json, entry 1: a conversation has no id"},
		{files{"users.json": users, "channels.json": `[{"id":"C1"}]`, "C1.json": hello}.unpacked(t), "own layout"},
		{dayOf(""), day + ": the file ends too early"},
		{dayOf(hello[:len(hello)-1]), "ends too early"},
		{dayOf(hello[:20]), day + ", entry 1: the file ends too early"},
		{dayOf(hello + hello), "more after the end"},
		{dayOf("// edited\n" + hello), "not valid JSON"},
		{dayOf(`{"ok":false}`), "not a list"},
		{dayOf(`[{"ts":"1.1","user":7}]`), "no number in the place of user"},
		{dayOf("[{\"ts\":\"1.1\",\"text\":\"Gr\xfc\xdfe\"}]"), "UTF-8"},
		{dayOf(`[{"ts":"1.70928E+09"}]`), "rounded"},
		{dayOf(`[{"ts":1709283600}]`), "rounded"},
		{dayOf(`[{"text":"` + strings.Repeat("a", 9<<20) + `"}]`), "entry 1: it has more than 8 MiB"},
	} {
		if _, err := converttest.Try(t, slack.Read, c[0]); err == nil || !strings.Contains(err.Error(), c[1]) {
			t.Errorf("got %v, want %q", err, c[1])
		}
	}
}
