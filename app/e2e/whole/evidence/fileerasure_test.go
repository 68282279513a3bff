package evidence

import (
	"crypto/rand"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/app/internal/datadir"
	"parley/internal/admin/adminapi"
	"parley/internal/export/verdict"
	"parley/internal/testutil/diskscan"
	"parley/internal/testutil/suite"
	"parley/internal/text/textkinds"
	"parley/log/event"
	"parley/webfront/browser"
)

// uploadAndAwaitReading stores a file of Alice, and returns it as a post has it once the pool has read it.
func (r *textRoom) uploadAndAwaitReading(content string) string {
	stored := r.asAlice("POST %s/files/%s?name=a.txt&size=%d %s", r.path, rand.Text(), len(content), content)
	pooltest.Until(r.t, "the reading of a file", func() bool {
		return slices.Contains(r.kindsWith(content), textkinds.FileContents)
	})
	return fmt.Sprintf(`{"id":%q,"name":"a.txt"}`, pooltest.Decode[browser.Upload](r.t, stored).File.ID)
}

// kindsWith returns the kind of each text in the audit log that contains some words.
func (r *textRoom) kindsWith(words string) (kinds []*textkinds.Kind) {
	for _, e := range r.pool.StoredEvents(r.pool.Nodes[0]) {
		for text := range textkinds.Of(&e) {
			if strings.Contains(text.Value, words) {
				kinds = append(kinds, text.Kind)
			}
		}
	}
	return kinds
}

// awaitGone waits until no event has a word, and checks that only the files of users, which go later, still have it.
func (r *textRoom) awaitGone(word string) {
	pooltest.Until(r.t, "the erasure of "+word, func() bool { return len(r.kindsWith(word)) == 0 })
	r.pool.AwaitErasure()
	for _, node := range r.pool.Nodes {
		for _, file := range diskscan.Find(r.t, node.Data, map[string]string{word: word})[word] {
			if !strings.HasPrefix(file, datadir.Files+"/") {
				r.t.Errorf("node %s still has %s in %s", node.ID, word, file)
			}
		}
	}
}

// wantKept checks that the audit log has a word in some number of texts.
func (r *textRoom) wantKept(word string, texts int) {
	r.t.Helper()
	r.pool.AwaitErasure()
	if got := len(r.kindsWith(word)); got != texts {
		r.t.Errorf("%d texts have %s, want %d", got, word, texts)
	}
}

const flagFiles = `PUT /content-policies/Bribes {"action":"flag","terms":["kickback"],"files":true}`

func TestTextAndPassageOfAFileGoWithTheFile(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	const word, marker = "qzjxvkwpfb", "wbfpkvxjzq"
	r := newTextRoom(t, 1)
	r.officer.Must(flagFiles)
	file := r.uploadAndAwaitReading("a kickback " + word)
	first, second := r.post(r.alice, "one", file), r.post(r.alice, "two", file)
	r.closeItems("seen")
	r.officer.Must(`POST %s/messages/remove {"id":%d,"remove":true}`, r.path, first)
	r.officer.Must(`POST %s/messages/remove {"user_uri":["alice"],"filter":"kickback","remove":true}`, r.path)
	r.wantKept(word, 2)
	r.officer.Must(`POST %s/messages/remove {"id":%d,"remove":true}`, r.path, second)
	r.awaitGone(word)

	r.post(r.alice, "three", r.uploadAndAwaitReading("a kickback "+marker))
	r.closeItems("seen")
	r.officer.Must(`PUT /holds/Matter {"user_uri":["alice"]}`)
	r.officer.Must("POST /users/alice/erase {}")
	r.wantKept(marker, 2)
	r.officer.Must("DELETE /holds/Matter")
	r.awaitGone(marker)
}

func TestSearchOfFilesLosesItsPatternAndPurpose(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	const alternative, purpose, otherPurpose = "qzjxvkwpfb", "wbfpkvxjzq", "kvxjzqwbfp"
	r := newTextRoom(t, 1)
	removed := r.post(r.alice, "one", r.uploadAndAwaitReading("invoice 41112222"))
	r.post(r.alice, "two", r.uploadAndAwaitReading("receipt 51112222"))
	search := func(command, filter, why string) {
		found := r.pool.MustRun("message", command, "--filter", filter, "--purpose", why, "--json").Stdout
		if !strings.Contains(found, `"excerpts"`) {
			t.Fatalf("%s %s shows no excerpt: %s", command, filter, found)
		}
	}
	search("search", "receipt", otherPurpose)
	for _, command := range []string{"search", "find"} {
		search(command, "/("+alternative+`|invoice) 4\d+/`, purpose)
	}
	kept := len(r.kindsWith(otherPurpose))
	r.officer.Must(`POST %s/messages/remove {"id":%d,"remove":true}`, r.path, removed)
	r.awaitGone(alternative)
	r.awaitGone(purpose)
	r.wantKept(otherPurpose, kept)

	for _, e := range r.pool.StoredEvents(r.pool.Nodes[0]) {
		if read, ok := e.Event.(*event.AdminRead); ok && read.Disclosed != nil && read.Disclosed.Words == "receipt" {
			r.officer.Must(`POST /searches/erase {"offset":%d}`, e.Offset)
		}
	}
	r.awaitGone(otherPurpose)
}

// The backups and the preparation have had both texts before one of them is erased.
func TestRestoresHaveTheTextsOfFilesButNoErasedOne(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	const kept, erased = "qzjxvkwpfb", "wbfpkvxjzq"
	r := newTextRoom(t, 1)
	backup, prepared := filepath.Join(t.TempDir(), "backup"), filepath.Join(t.TempDir(), "prepared")
	r.post(r.alice, "one", r.uploadAndAwaitReading("an invoice "+kept))
	second := r.post(r.alice, "two", r.uploadAndAwaitReading("an invoice "+erased))
	r.pool.MustRun("backup", "create", backup)
	prepare := func() (withErased []string) {
		if got := r.pool.Exec(r.pool.Program, "backup", "restore", backup, "--prepare", prepared); !got.OK() {
			t.Fatal(got)
		}
		return diskscan.Find(t, prepared, map[string]string{erased: erased})[erased]
	}
	if files := prepare(); len(files) < 2 {
		t.Fatalf("the text is prepared only in %v", files)
	}
	r.officer.Must(`POST %s/messages/remove {"id":%d,"remove":true}`, r.path, second)
	r.awaitGone(erased)
	r.pool.MustRun("backup", "create", backup)

	for _, options := range [][]string{nil, {"--prepared", prepared}} {
		options = append(options, "--closed=false", "--signing-key", filepath.Join(r.pool.Dir, "pool.key"))
		restored := &textRoom{t: t, pool: r.pool.Restore(backup, options...)}
		restored.pool.Start()
		restored.pool.AwaitProjections()
		for who, found := range map[string]string{
			"officer": restored.pool.MustRun("message", "find", "--filter", "invoice", "--file-contents").Stdout,
			"user":    restored.pool.SignedIn("bob").Must("GET /messages?file_contents=true&text=invoice").Text,
		} {
			if !strings.Contains(found, kept) || strings.Contains(found, erased) {
				t.Errorf("after a restore with %v, the %s finds %s", options, who, found)
			}
		}
		restored.wantKept(erased, 0)
		restored.awaitGone(erased)
		restored.pool.Stop()
	}
	if files := prepare(); len(files) > 0 {
		t.Errorf("the next preparation leaves the erased text in %v", files)
	}
}

func TestOpenReviewKeepsAFlaggedFile(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	const posted, unposted, unflagged = "qzjxvkwpfb", "wbfpkvxjzq", "vkqjzxbpwf"
	r := newTextRoom(t, 1)
	r.officer.Must(flagFiles)
	r.officer.Must(`PATCH /categories/Texts {"retention_days":1}`)
	r.post(r.alice, "earlier", r.uploadAndAwaitReading("an invoice "+unflagged))
	r.post(r.alice, "flagged", r.uploadAndAwaitReading("a kickback "+posted))
	r.uploadAndAwaitReading("a kickback " + unposted)
	r.pool.PassDays(3)
	r.awaitGone(unflagged)
	r.wantKept(posted, 2)
	r.wantKept(unposted, 2)
	r.closeItems("seen")
	r.awaitGone(posted)
	r.awaitGone(unposted)
}

func TestRemovalErasesSearchesThatQuoteAFile(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	r := newTextRoom(t, 1)
	id := r.post(r.alice, "see this", r.uploadAndAwaitReading("the falcon invoice, no. 998877, for kestrel and owl"))
	r.pool.AwaitProjections()
	r.as(r.bob, "GET /messages?text=998877")
	r.as(r.bob, "GET /messages?text=falcon&file_contents=true")
	r.officer.Must("GET /messages/page?filter=kestrel&file_contents=true")
	r.officer.Must("GET /case/zip?filter=owl&format=csv")
	r.as(r.bob, "GET /messages?text=invoice&file_contents=false") // it quotes nothing
	r.officer.Must(`POST %s/messages/remove {"id":%d,"remove":true}`, r.path, id)
	pooltest.Until(t, "the removal of the file", func() bool {
		return !slices.Contains(r.kindsWith("998877"), textkinds.FileContents)
	})
	for _, word := range []string{"998877", "falcon", "kestrel", "owl"} {
		r.wantKept(word, 0)
	}
	r.wantKept("invoice", 1)
}

func TestNoOutputHasTheTextOfAFileOrMissesIt(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	const word = "qzjxvkwpfb"
	r, archive := newTextRoom(t, 1), t.TempDir()
	r.officer.Must(`PUT /feeds/archive {"adapter":"jsonl","every":"0s","options":{"dir":%q,"files":"false"}}`, archive)
	r.post(r.alice, "see this", r.uploadAndAwaitReading("an invoice "+word))
	r.uploadAndAwaitReading("a draft " + word + " that is never posted")
	check := func(when string) {
		r.pool.AwaitErasure()
		for _, query := range []string{"format=jsonl", "format=csv", "format=jsonl&user=alice", "format=rsmf"} {
			zipped := r.officer.Must("GET /case/zip?option=files%%3Dfalse&%s", query).Text
			files := pooltest.ZipContents(t, zipped, "")
			got := verdictOn(pooltest.Unzip(t, zipped), r.pool.ReadFile(publicKeyFile))
			isErasure := func(gap verdict.Gap) bool { return gap.Kind == verdict.Erased }
			hasText := strings.Contains(files, word)
			if hasText || slices.ContainsFunc(got.Gaps, isErasure) || got.Result == verdict.NotProven {
				t.Errorf("%s, %s has the text: %t, and the verdict %+v", when, query, hasText, got)
			}
			if strings.Contains(query, "user=") && strings.Contains(files, `"file_read"`) {
				t.Errorf("%s, the export of a person selects the reading", when)
			}
		}
		state := fmt.Sprint("/log/state?room=Desk&at=", r.pool.Head())
		for _, path := range []string{"/log/events", "/data/export?files=false", state} {
			if strings.Contains(r.officer.Must("GET %s", path).Text, word) {
				t.Errorf("%s, %s has the text", when, path)
			}
		}
		r.checkProven("the feed "+when, r.officer.Must("GET /feeds/archive/proof/zip").Text)
		for text, files := range diskscan.Find(t, archive, map[string]string{"text": word, "mark": `"erased":true`}) {
			t.Errorf("%s, the archive has the %s in %v", when, text, files)
		}
	}
	check("before the removal")
	r.pool.PassDays(2)
	pooltest.Until(t, "the erasure of the draft", func() bool { return len(r.kindsWith(word)) == 1 })
	check("after the removal")
}

func TestItemOfARemovedFileKeepsItsMessageAndWhoRemovedIt(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	const word = "qzjxvkwpfb"
	for _, removal := range []string{`POST %s/messages/remove {"id":1,"remove":true}`, "DELETE %s"} {
		r := newTextRoom(t, 1)
		r.officer.Must(flagFiles)
		r.officer.Must(`PUT /supervisions/All {"user":["alice"]}`)
		r.post(r.alice, "one", r.uploadAndAwaitReading("a kickback "+word))
		r.officer.Must(removal, r.path)
		r.awaitGone(word)
		hasLostIt := func(item adminapi.ReviewItem) bool {
			return item.MessageID != 1 || len(item.Actions) != 1 || item.Actions[0].By != "admin:boss"
		}
		for _, node := range []string{"live", "rebuilt"} {
			items := pooltest.Decode[[]adminapi.ReviewItem](t, r.officer.Must("GET /review/items"))
			if len(items) == 0 || slices.ContainsFunc(items, hasLostIt) {
				t.Errorf("after %s, the items of a %s node are %+v", removal, node, items)
			}
			report := r.pool.Run("supervision", "prove", "All", "--out", filepath.Join(t.TempDir(), "report.zip"))
			if !strings.Contains(report.Stdout, ": by admin:boss") {
				t.Errorf("after %s, the report of a %s node does not name the remover: %v", removal, node, report)
			}
			r.pool.MustRun("projection", "rebuild", "--all", "--server", r.pool.Nodes[0].ID)
			r.pool.Nodes[0].AwaitReady()
			r.pool.AwaitProjections()
		}
	}
}
