package compliance_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"html"
	"io"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance"
	"parley/compliance/actiance"
	"parley/compliance/adaptertest"
	"parley/compliance/csv"
	"parley/compliance/eml"
	"parley/compliance/jsonl"
	"parley/compliance/lyncxml"
	"parley/compliance/proof"
	"parley/log/event"
)

// withPage returns a case as its zip file has it, and the text of its pages.
func withPage(t *testing.T, dir fstest.MapFS, key note.Verifier) (top fstest.MapFS, pages string) {
	t.Helper()
	top = fstest.MapFS{}
	for name, f := range dir {
		if !strings.HasPrefix(name, proof.SharedDir+"/") {
			top[proof.PageDir+"/"+name] = f
		}
	}
	if err := proof.WritePage(dir, key, poolSigner(t), func(name string, content io.Reader) error {
		b, err := io.ReadAll(content)
		top[name], pages = &fstest.MapFile{Data: b}, pages+html.UnescapeString(string(b))
		return err
	}); err != nil {
		t.Fatal(err)
	}
	return top, pages
}

// In every format, and for events from before and after salts, the page has the texts that the case has and no others, and is proven.
func TestCaseWithPage(t *testing.T) {
	w, m := adaptertest.Scene()
	adaptertest.Late(w)
	adaptertest.Imported(w)
	ledgers, n := []*ledger{newLedger(t, w, 0), saltedLedger(t, w, 0, 1), saltedLedger(t, w, 0, m.Renamed)}, 0
	for _, k := range []*compliance.Kind{&csv.Kind, &jsonl.Kind, &lyncxml.Kind, &eml.Kind, &actiance.Kind} {
		for _, q := range []compliance.Asked{{First: 1}, {First: m.Talk, People: []string{"Alice"}}, {First: m.Renamed, Rooms: []string{"Lobby"}}, {First: 1, People: []string{"Alice"}, SelectedOnly: true}} {
			n++
			l, name := ledgers[n%3], fmt.Sprintf("%s, %+v, ledger %d", k.Name, q, n%3)
			l.page = true
			dir, key := l.exportAs(t, k, nil, q, w.Head())
			top, pages := withPage(t, dir, key)
			r, err := proof.Verify(top, nil, key)
			if err != nil || len(r.Findings) > 0 {
				t.Fatalf("%s: %v %v", name, err, r.Findings)
			}
			if got := strings.Count(pages, ` id="m`); got != r.Said.Messages || got == 0 || strings.Count(pages, `<p class="gone">`) != r.Said.Erased {
				t.Errorf("%s: the pages have %d of %d messages, or do not mark %d as erased", name, got, r.Said.Messages, r.Said.Erased)
			}
			for _, e := range l.events {
				if m, ok := event.MessageOf(&e); ok && len(m.Text) > 8 && !strings.ContainsFunc(m.Text, func(r rune) bool { return r < ' ' }) &&
					strings.Contains(pages, m.Text) != bytes.Contains(dir[proof.FileTexts].Data, []byte(m.Text)) {
					t.Errorf("%s: the pages and the proof differ about %q", name, m.Text)
				}
			}
		}
	}
}

// Not even the pool can sign a page that says something else than its log, or put a page beside a case that has none.
func TestPageOfAPoolThatLies(t *testing.T) {
	w, _ := adaptertest.Scene()
	l := saltedLedger(t, w, 0, 1)
	l.page = true
	dir, key := l.export(t, &csv.Kind, nil, nil, 1, w.Head())
	top, _ := withPage(t, dir, key)
	refused := func(what, want string) {
		t.Helper()
		whole(t, dir)
		for name, f := range dir {
			top[proof.PageDir+"/"+name] = f
		}
		if r, err := proof.Verify(top, nil, key); err != nil || !strings.Contains(fmt.Sprint(r.Findings), want) {
			t.Errorf("%s: %v %v", what, err, r.Findings)
		}
	}
	replace := func(f *fstest.MapFile, old, to string) { f.Data = bytes.ReplaceAll(f.Data, []byte(old), []byte(to)) }
	honest := dir[proof.FileProof].Data
	relabel(t, dir, "parley-case/4", "")
	const coverSignature = proof.PageDir + "/" + proof.FileCoverSignature
	refused("a case without a page", coverSignature+": the proof does not cover it")
	delete(top, coverSignature)
	refused("a case without a page", "index.html: the proof does not cover it")

	dir[proof.FileProof].Data = honest
	hash := func(b []byte) string { sum := sha256.Sum256(b); return base64.StdEncoding.EncodeToString(sum[:]) }
	for name, f := range top {
		if before := hash(f.Data); strings.HasSuffix(name, ".html") || strings.HasSuffix(name, ".csv") {
			replace(f, "Alice", "Alina")
			replace(dir[proof.FileProof], before, hash(f.Data))
		}
	}
	refused("page and records altered alike, with new hashes", `Alina`)
}
