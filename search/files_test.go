package search

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"github.com/blevesearch/bleve/v2"
	index_api "github.com/blevesearch/bleve_index_api"
	zap "github.com/blevesearch/zapx/v17"

	"parley/internal/testutil/diskscan"
	"parley/internal/text/compliancequery"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/projectionstest"
)

// sharing is a log with files, each of which has a message.
type sharing struct {
	*projectionstest.Log
	texts map[event.FileID]string
	files []event.FileRef
}

func newSharing(t testing.TB, texts ...string) *sharing {
	s := &sharing{Log: projectionstest.NewLog(t), texts: map[event.FileID]string{}}
	for i, text := range texts {
		file := event.FileID(fmt.Sprintf("00000000-0000-4000-8000-%012d", i))
		post := say(event.RoomID(fmt.Sprint("r", i%2)), "sip:a@x", uint64(i+1), "see attached")
		post.Event.(*event.Posted).Links = []event.Link{
			{Kind: event.LinkFile, Name: "a.txt", URI: chat.FileURI("x", post.Room, file, "txt")}}
		upload := s.Add(event.Draft{Meta: post.Meta, Event: &event.FileUploaded{File: file}})
		s.Add(post, event.Draft{Meta: event.Meta{By: "node:n1"},
			Event: &event.FileRead{File: file, Upload: upload, Outcome: event.FileComplete, Text: text}})
		s.texts[file], s.files = text, append(s.files, event.FileRef{File: file, Offset: upload})
	}
	return s
}

func idsOf(hits []Hit) (ids []uint64) {
	for _, hit := range hits {
		ids = append(ids, hit.MessageID)
	}
	slices.Sort(ids)
	return ids
}

// Bleve would take a file for the typical document, and reserve its size for each message of the next batch.
func TestFileDoesNotInflateTheNextBatch(t *testing.T) {
	var orders strings.Builder
	for i := range 5000 {
		fmt.Fprintf(&orders, "%x\n", sha256.Sum224(fmt.Append(nil, i)))
	}
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // Bleve keeps its estimate in a sync.Pool
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	allocatedFor := func(texts ...string) uint64 {
		var documents []index_api.Document
		for i, text := range texts {
			read := fileDocument(&event.FileRead{File: event.FileID(fmt.Sprint(i)), Text: text})
			read.AddIDField()
			documents = append(documents, read)
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		if _, _, err := new(zap.ZapPlugin).New(documents); err != nil {
			t.Fatal(err)
		}
		runtime.ReadMemStats(&after)
		return after.TotalAlloc - before.TotalAlloc
	}
	allocatedFor(orders.String())
	if allocated := allocatedFor(slices.Repeat([]string{"good morning"}, 100)...); allocated > 4<<20 {
		t.Errorf("100 short texts took %d MiB after a file", allocated>>20)
	}
}

func TestLargeFileEndsItsBatch(t *testing.T) {
	large := strings.Repeat("filler ", batchFileText/6)
	l := newSharing(t, large, "short", "shorter", large, large)
	var run []event.Envelope
	for offset := event.Offset(1); offset <= l.Head().Offset; offset++ {
		one, err := l.Read(offset, 1)
		if err != nil {
			t.Fatal(err)
		}
		run = append(run, one...)
	}
	var batches []*bleve.Batch // that of each file
	counting := filesKind()
	counting.fold = func(batch *bleve.Batch, e event.Envelope) (bool, error) {
		if e.Kind() == event.KindFileRead {
			batches = append(batches, batch)
		}
		return foldFile(batch, e)
	}
	files, err := openIndex(filepath.Join(t.TempDir(), filesName), counting, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer files.Close()
	if err := files.apply(run); err != nil {
		t.Fatal(err)
	}
	if count := len(slices.Compact(batches)); count != 3 {
		t.Errorf("the files came in %d batches, want 3", count)
	}
	if documents, err := files.b.DocCount(); err != nil || documents != 5 {
		t.Errorf("the index has %d files, %v; want 5", documents, err)
	}
}

// The index narrows a search down to few files, and never loses one that has the words.
func TestMessagesAreFoundByTheirFiles(t *testing.T) {
	texts := []string{"a kick-back of 500 €", "Die Prüfung next year", "year next", "会議で賄賂の支払",
		"kick\u200bback falcon", "SSN 123-45-6789", strings.Repeat("filler ", 140_000) + "falcon"}
	for i := range 40 {
		texts = append(texts, fmt.Sprint("minutes ", i))
	}
	l := newSharing(t, texts...)
	s, ctx := start(t, t.TempDir(), l), context.Background()
	projectionstest.Wait(t, s, l.Head().Offset)
	for _, c := range []struct {
		typed, byUsers, byOfficers string
		rooms                      []event.RoomID
	}{
		{typed: "kickback", byUsers: "[5]", byOfficers: "[1 5]"},
		{typed: "prufung", byUsers: "[2]", byOfficers: "[2]"},
		{typed: `"next year"`, byUsers: "[2]", byOfficers: "[2]"},
		{typed: "year NOT prufung", byUsers: "[3]", byOfficers: "[3]"},
		{typed: "year", rooms: []event.RoomID{"r0"}, byUsers: "[3]", byOfficers: "[3]"},
		{typed: "賄賂 OR falc", byUsers: "[4 5 7]", byOfficers: "[4 5 7]"},
		{typed: "alcon", byUsers: "[]", byOfficers: "[5 7]"},
		{typed: "falcon attached", byUsers: "[]", byOfficers: "[]"},
	} {
		q := MessageQuery{Text: c.typed, Match: Boolean, Parts: Beginnings, Rooms: c.rooms, AsOf: l.Head().Offset}
		if hits, err := s.Messages(ctx, q, nil); err != nil || len(hits) > 0 {
			t.Errorf("without files, %s finds %v, %v", c.typed, hits, err)
		}
		matcher, _ := NewMatcher(q)
		asked := map[event.FileID]bool{}
		q.SetFiles(func(id event.FileID) bool {
			asked[id] = true
			return matcher.MatchesText(l.texts[id])
		})
		if hits, err := s.Messages(ctx, q, nil); err != nil || fmt.Sprint(idsOf(hits)) != c.byUsers {
			t.Errorf("for users, %s finds %v, %v; want %s", c.typed, idsOf(hits), err, c.byUsers)
		}
		compiled, err := compliancequery.Compile(event.Query{Text: c.typed, Match: event.MatchBoolean}, nil)
		if err != nil {
			t.Fatal(err)
		}
		q.SetCompliance(compiled)
		q.SetFiles(func(id event.FileID) bool {
			asked[id] = true
			return compiled.Finds(l.texts[id])
		})
		for _, q.AsOf = range []event.Offset{q.AsOf, q.AsOf + catchUpEvents + 1} { // the second is not narrowed down
			if len(asked) > 4 {
				t.Errorf("%s reads %d files", c.typed, len(asked))
			}
			if hits, _, err := s.AuditWithin(ctx, q, 100, nil); err != nil || fmt.Sprint(idsOf(hits)) != c.byOfficers {
				t.Errorf("for officers, %s finds %v, %v; want %s", c.typed, idsOf(hits), err, c.byOfficers)
			}
		}
	}
}

func TestFilesThatMatchByTheirTermsAreFound(t *testing.T) {
	l := newSharing(t, "a kick-back", "Prüfung next year", "year next", "賄賂の支払", "支払の賄", "kick\u200bback falcon")
	s := start(t, t.TempDir(), l)
	projectionstest.Wait(t, s, l.Head().Offset)
	for typed, want := range map[string]int{
		"year": 2, "ufun": 1, "year prufung": 1, "falcon OR next": 3, "kickback": 1, "賄": 2, "賄賂": 0, "ye*r": 0,
		`"next year"`: 0, "year NOT prufung": 0, "falcon OR (year NOT next)": 0, "falcon NEAR/1 year": 0, "/y.a[r]/": 0,
	} {
		compiled, err := compliancequery.Compile(event.Query{Text: typed, Match: event.MatchBoolean}, nil)
		if err != nil {
			t.Fatal(err)
		}
		files, err := s.FilesThatMatch(t.Context(), compiled)
		if err != nil || len(files) != want {
			t.Errorf("%s surely matches %v, want %d files: %v", typed, files, want, err)
		}
		for file := range files {
			if !compiled.Finds(l.texts[file]) {
				t.Errorf("%s does not find %q", typed, l.texts[file])
			}
		}
	}
}

func TestSearchOfImportedMessagesReadsNoFileAfterItsEnd(t *testing.T) {
	l := projectionstest.NewLog(t)
	for i := range 20 {
		file := event.FileID(fmt.Sprintf("00000000-0000-4000-8000-%012d", i))
		links := []event.Link{{Kind: event.LinkFile, Name: "a.txt", URI: chat.FileURI("x", "r0", file, "txt")}}
		imported := &event.MessageImported{MessageID: uint64(i + 1), Author: "sip:a@x", PostedAt: 1, Links: links}
		l.Add(event.Draft{Meta: event.Meta{By: "admin:a", Room: "r0"}, Event: imported},
			event.Draft{Meta: event.Meta{By: "node:n1"}, Event: &event.FileRead{File: file, Text: "falcon"}})
	}
	s := start(t, t.TempDir(), l)
	projectionstest.Wait(t, s, l.Head().Offset)
	ctx, end := context.WithCancel(t.Context())
	defer end()
	q, asked := MessageQuery{Text: "falcon", AsOf: l.Head().Offset}, 0
	q.SetFiles(func(event.FileID) bool {
		if asked++; asked == 5 {
			end()
		}
		return true
	})
	first, _, err := s.AuditWithin(ctx, q, 3, nil)
	if err != nil || fmt.Sprint(idsOf(first)) != "[18 19 20]" || asked != 3 {
		t.Errorf("a page has %v, and has read %d files: %v", idsOf(first), asked, err)
	}
	if _, _, err := s.AuditWithin(ctx, q, 20, nil); !errors.Is(err, context.Canceled) || asked != 5 {
		t.Errorf("a search that ends after the fifth file has read %d: %v", asked, err)
	}
}

func TestPurgeRemovesTheWordsOfRemovedFiles(t *testing.T) {
	large := strings.Repeat("filler ", 140_000) // several of them end a run of the log
	l := newSharing(t, large+"zqgonex", large, large, large, large, large+"zqkeptx")
	dir, ctx := t.TempDir(), context.Background()
	s := start(t, dir, l)
	projectionstest.Wait(t, s, l.Head().Offset)
	first := &event.FilesRemoved{Files: l.files[:1]}
	removal := l.Add(event.Draft{Meta: event.Meta{By: "node:n1", Room: "r0"}, Event: first})
	if err := s.Purge(ctx, removal); err != nil {
		t.Fatal(err)
	}
	for word, want := range map[string]int{"zqgonex": 0, "zqkeptx": 1, "filler": 5} {
		files, narrowed, err := s.FilesThatMayMatch(ctx, MessageQuery{Text: word, AsOf: removal})
		if err != nil || !narrowed || len(files) != want {
			t.Errorf("%s may be in %v (narrowed: %t, %v), want %d files", word, files, narrowed, err, want)
		}
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	on := diskscan.Find(t, dir, map[string]string{"zqgonex": "zqgonex", "zqkeptx": "zqkeptx"})
	if len(on["zqgonex"]) > 0 || len(on["zqkeptx"]) == 0 {
		t.Errorf("the disk has %v, and should have only the kept word", on)
	}
}
