package main

import (
	"archive/zip"
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/unicode/norm"
)

// page1.zip is a case with a page of the format parley-page/1. All later versions must prove it.
const page1, page1Key = "testdata/page1.zip", "testdata/page1.vkey"

type packed struct{ name, content string }

func unpack(t *testing.T) (files []packed) {
	t.Helper()
	z, err := zip.OpenReader(page1)
	if err != nil {
		t.Fatal(err)
	}
	defer z.Close()
	for _, f := range z.File {
		b, err := fs.ReadFile(z, f.Name)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, packed{f.Name, string(b)})
	}
	return files
}

func pack(t *testing.T, files []packed) []byte {
	t.Helper()
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for _, f := range files {
		header := &zip.FileHeader{Name: f.name}
		if strings.HasSuffix(f.name, "/link") {
			header.SetMode(fs.ModeSymlink)
		}
		w, err := z.CreateHeader(header)
		if err == nil {
			_, err = w.Write([]byte(f.content))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func save(t *testing.T, name string, b []byte) string {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, b, 0o600)); err != nil {
		t.Fatal(err)
	}
	return name
}

func TestGoldenPage(t *testing.T) {
	code, out, errs := verify("--complete", "--key", page1Key, page1)
	if code != 0 || !strings.HasPrefix(out, "proven: export as csv") ||
		!strings.Contains(out, "\nthe conversation pages say what the events say\n") {
		t.Errorf("%d\n%s%s", code, out, errs)
	}
}

// What systems do to a case changes nothing, and all else is a finding: in a zip file, and in a folder.
func TestPage(t *testing.T) {
	type change = func([]packed) []packed
	add := func(names ...string) change {
		return func(all []packed) []packed {
			for _, name := range names {
				all = append(all, packed{name, "more"})
			}
			return all
		}
	}
	drop := func(prefixes ...string) change {
		return func(all []packed) []packed {
			return slices.DeleteFunc(all, func(f packed) bool {
				return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(f.name, p) })
			})
		}
	}
	each := func(prefix string, do func(*packed)) change {
		return func(all []packed) []packed {
			for i := range all {
				if strings.HasPrefix(all[i].name, prefix) {
					do(&all[i])
				}
			}
			return all
		}
	}
	edit := func(prefix, old, to string) change {
		return each(prefix, func(f *packed) { f.content = strings.ReplaceAll(f.content, old, to) })
	}
	rename := func(to func(string) string) change { return each("", func(f *packed) { f.name = to(f.name) }) }
	oem := func(name string) string { s, _ := charmap.CodePage437.NewEncoder().String(name); return s }
	for _, c := range []struct {
		what    string
		onlyZip bool
		want    string // at the start of a line
		changes []change
	}{
		{"packed again", false, "proven: ", nil},
		{"Finder", false, "not checked: 5 files", []change{rename(func(n string) string { return "My case/" + norm.NFD.String(n) }),
			add("My case/.DS_Store", "My case/proof/.DS_Store", "My case/files/._volume.png", "My case/proof/files/._x", "__MACOSX/My case/._index.html")}},
		{"Explorer", true, "not checked: 2 files", []change{add("files/Thumbs.db", "desktop.ini"), rename(func(n string) string { return "case/case/" + oem(n) })}},
		{"PowerShell", true, "proven: ", []change{rename(func(n string) string { return strings.ReplaceAll(n, "/", `\`) })}},

		{"a text on a page", false, `pages/room-2-1.html: is not the page that the proven events give: line `, []change{edit("pages/", "At 3.25", "At 3.52")}},
		{"the cover", false, "index.html: is not the page", []change{edit("index.html", "Everybody", "Only Bob")}},
		{"a longer page", false, "index.html: is not the page", []change{each("index.html", func(f *packed) { f.content += " " })}},
		{"a link to litter", false, "index.html: is not the page", []change{add("._room.html"), edit("index.html", "pages/room-2-1.html", "._room.html")}},
		{"a page less", false, "pages/room-2-1.html: is missing", []change{drop("pages/room-2-")}},
		{"a page more", false, "pages/room-2-2.html: the proof does not cover it", []change{add("pages/room-2-2.html")}},
		{"no page at all", false, "index.html: is missing", []change{drop("pages/", "files/", "index.html")}},
		{"no page, not even in proof.json", false, "proof.json: it, or the file context, was changed", []change{drop("pages/", "files/", "index.html"),
			edit("proof/proof.json", ",\n    \"page\": \"parley-page/1\"", "")}},
		{"a later form", false, `proof/proof.json: has a page of the format "parley-page/9": this program is too old`,
			[]change{edit("proof/proof.json", "parley-page/1", "parley-page/9")}},
		{"the same text everywhere", false, "proof/texts: ", []change{edit("", "At 3.25", "At 3.52")}},
		{"a file", false, "files/Prüfung Q1.txt: is not the file that alice@", []change{edit("files/", "first", "other")}},
		{"a file less", false, "files/volume.png: is missing", []change{drop("files/volume.png")}},
		{"a file that was shared as Thumbs.db", false, "files/_Thumbs.db: is not the file", []change{edit("files/_Thumbs.db", "no", "a")}},
		{"a file more", false, "files/more.txt: the proof does not cover it", []change{add("files/more.txt")}},
		{"a file in the proof", false, "proof/files/more.txt: the proof does not cover it", []change{add("proof/files/more.txt")}},
		{"a folder named like litter", false, "._x/index.html: the proof does not cover it", []change{add("._x/index.html")}},
		{"a page beside the top folder", false, "checkpoint: is missing", []change{rename(func(n string) string { return "case/" + n }), add("index.html")}},

		{"a name twice", true, "index.html: is in the zip file twice", []change{add("index.html")}},
		{"a name twice for Windows", true, "INDEX.html: is in the zip file twice", []change{add("INDEX.html")}},
		{"a name that leads up", true, "__MACOSX/../index.html: has a name that can lead out", []change{add("__MACOSX/../index.html")}},
		{"a name that leads up on Windows", true, "__MACOSX/.. /index.html: has a name that can lead out", []change{add("__MACOSX/.. /index.html")}},
		{"a link among litter", true, "__MACOSX/link: is a link", []change{rename(func(n string) string { return "case/" + n }), add("__MACOSX/link")}},
		{"a name from the root", true, "/tmp/._x: has a name that can lead out", []change{add(`\tmp\._x`)}},
		{"a name with a drive", true, "C:/._x: has a name that can lead out", []change{add("C:/._x")}},
	} {
		files, dir := unpack(t), t.TempDir()
		for _, change := range c.changes {
			files = change(files)
		}
		forms := []string{save(t, filepath.Join(dir, "case.zip"), pack(t, files))}
		if !c.onlyZip {
			forms = append(forms, filepath.Join(dir, "folder"))
			for _, f := range files {
				save(t, filepath.Join(forms[1], f.name), []byte(f.content))
			}
		}
		for _, form := range forms {
			code, out, errs := verify("--key", page1Key, form)
			if proven := strings.HasPrefix(c.want, "proven") || strings.HasPrefix(c.want, "not checked"); (code == 0) != proven || code == 2 || !strings.Contains("\n"+out, "\n"+c.want) {
				t.Errorf("%s, %s: no %q: %d\n%s%s", c.what, filepath.Base(form), c.want, code, out, errs)
			}
		}
	}
}

// A damaged zip file is named as such, and so is one of which programs would unpack different files.
func TestDamagedZip(t *testing.T) {
	whole := pack(t, append(unpack(t), packed{"._abc.html", "another cover"}))
	for what, c := range map[string]struct {
		content []byte
		want    string
	}{
		"empty":                 {nil, "was cut off"},
		"half":                  {whole[:len(whole)/2], "was cut off"},
		"without its last byte": {whole[:len(whole)-1], "was cut off"},
		"an error page":         {[]byte("<html>Bad gateway</html>"), "is not a zip file"},
		"a flipped byte":        {bytes.Replace(whole, []byte("What was chosen"), []byte("What was chosem"), 1), "checksum error"},
		"another local name":    {bytes.Replace(whole, []byte("._abc.html"), []byte("index.html"), 1), "has other files or bytes than its list says"},
		"another zip before it": {append(pack(t, []packed{{"index.html", "another cover"}}), whole...), "has other files or bytes than its list says"},
	} {
		if code, out, errs := verify("--key", page1Key, save(t, filepath.Join(t.TempDir(), "case.zip"), c.content)); code != 1 || !strings.Contains(out, c.want) {
			t.Errorf("%s: %d\n%s%s", what, code, out, errs)
		}
	}
}

// The proof of a feed can be a zip file too, and have litter.
func TestZippedProof(t *testing.T) {
	files := []packed{{"proof/.DS_Store", ""}}
	names, err := filepath.Glob("testdata/v3/*")
	for _, name := range names {
		b, unread := os.ReadFile(name)
		files, err = append(files, packed{"proof/" + filepath.Base(name), string(b)}), errors.Join(err, unread)
	}
	code, out, errs := verify("--key", "testdata/v3.vkey", "--from", "33", "--to", "2026-12-22T10:04:48Z", save(t, filepath.Join(t.TempDir(), "p.zip"), pack(t, files)))
	if err != nil || code != 0 || !strings.HasPrefix(out, "proven: feed few, events 33 to 41. ") {
		t.Errorf("%v, %d\n%s%s", err, code, out, errs)
	}
}

// Whichever file is missing, the finding names it, and says what follows and what to do.
func TestMissingFileIsNamed(t *testing.T) {
	whole := unpack(t)
	for i, missing := range whole {
		name := save(t, filepath.Join(t.TempDir(), "case.zip"), pack(t, slices.Delete(slices.Clone(whole), i, i+1)))
		code, out, errs := verify("--key", page1Key, name)
		want := missing.name + ": is missing, so the export is incomplete. Check the whole"
		if code != 1 || !strings.Contains("\n"+out, "\n"+want) {
			t.Errorf("without %s: exit code %d\n%s%s", missing.name, code, out, errs)
		}
	}
}
