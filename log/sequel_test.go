package log

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/log/event"
)

// The same events are returned whatever the size of a read, its start and the cache, without no-ops and void batches. A
// damaged row is an error, never a gap.
func TestReadRuns(t *testing.T) {
	fs := vfs.NewMem()
	l, err := Open("/log", Options{FS: fs, EntryBytes: 1}) // the cache has room for one entry
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close() //nolint:errcheck // in memory
	var c chain
	var records []Record
	var want []string
	add := func(kind uint8, data []byte) {
		records = append(records, Record{Index: event.Index(len(records) + 1), Term: 1, Type: kind, Data: data})
	}
	for i := range 60 {
		switch {
		case i%7 == 3:
			add(1, nil)
		case i%11 == 5: // from a leader that did not know the last one
			stale := chain{base: c.base, at: c.at + 100, prev: event.Chain{1}}
			add(typeCommand, stale.seal(t, "void"))
			if i%2 == 0 { // or that was behind
				late := chain{base: c.base / 2, at: c.at + 100}
				add(typeCommand, late.seal(t, "void"))
			}
		}
		var texts []string
		for k := range i%5 + 1 {
			texts = append(texts, fmt.Sprintf("%d.%d", i, k))
		}
		add(typeCommand, c.seal(t, texts...))
		want = append(want, texts...)
	}
	add(1, nil)
	if err := l.Append(records); err != nil {
		t.Fatal(err)
	}
	if _, err := l.Commit(l.LastIndex()); err != nil {
		t.Fatal(err)
	}
	if int(l.Head().Offset) != len(want) || l.Void() == 0 {
		t.Fatalf("%d events, %d void batches; want %d, and some", l.Head().Offset, l.Void(), len(want))
	}
	check := func() {
		t.Helper()
		for _, most := range []int{1, 2, 3, 10, 1000} {
			for from := 1; from <= len(want)+1; from++ {
				run, err := l.Read(event.Offset(from), most)
				if err != nil || len(run) != min(most, len(want)-from+1) {
					t.Fatalf("%d events from %d: %d, %v", most, from, len(run), err)
				}
				for k, e := range run {
					if e.Offset != event.Offset(from+k) || e.Event.(*event.Posted).Text != want[from+k-1] {
						t.Fatalf("%d events from %d: %d is %d, %+v", most, from, k, e.Offset, e.Event)
					}
				}
			}
		}
	}
	check()
	l.entries = newEntryCache(1 << 20)
	for o := event.Offset(5); int(o) <= len(want); o += 9 { // some entries in the cache, some not
		if _, err := l.Read(o, 1); err != nil {
			t.Fatal(err)
		}
	}
	check()

	l.entries = newEntryCache(1)
	last := l.LastIndex() - 1
	if err := dbOf(l).Delete(entryKey(last, partBody), nil); err != nil {
		t.Fatal(err)
	}
	if run, err := l.Read(1, 1000); !errors.Is(err, event.ErrCorrupt) || run != nil {
		t.Errorf("without a body row: %d events, %v", len(run), err)
	}
	if err := dbOf(l).Delete(entryKey(last, partEntry), nil); err != nil {
		t.Fatal(err)
	}
	if run, err := l.Read(1, 1000); !errors.Is(err, event.ErrCorrupt) || run != nil {
		t.Errorf("without an entry: %d events, %v", len(run), err)
	}
	// An entry of another log, valid in itself.
	other := chain{base: c.base - 5, at: c.at, prev: event.Chain{9}}
	b := dbOf(l).NewBatch()
	foreign := Record{Index: last, Term: 1, Data: other.seal(t, "a", "b", "c", "d", "e")}
	if _, err := putRecord(b, &foreign, false); err != nil {
		t.Fatal(err)
	}
	if err := b.Commit(nil); err != nil {
		t.Fatal(err)
	}
	if run, err := l.Read(1, 1000); !errors.Is(err, event.ErrCorrupt) || run != nil {
		t.Errorf("with an entry of another log: %d events, %v", len(run), err)
	}
}

// Texts of files can be a thousand times longer than what is stored of them.
func TestRunsAndTheCacheHoldFewTextsOfFiles(t *testing.T) {
	const files, cacheBytes = 14, 6 * event.MaxFileText
	l, err := Open("/log", Options{FS: vfs.NewMem(), EntryBytes: cacheBytes})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	var c chain
	var records []Record
	for i := range files {
		read := &event.FileRead{Outcome: event.FileComplete, Text: strings.Repeat("0", event.MaxFileText)}
		data := c.sealDrafts(t, event.Draft{Meta: event.Meta{By: "node:n1", Node: "n1"}, Event: read})
		records = append(records, Record{Index: event.Index(i + 1), Term: 1, Type: typeCommand, Data: data})
	}
	if err := l.Append(records); err != nil {
		t.Fatal(err)
	}
	if _, err := l.Commit(l.LastIndex()); err != nil {
		t.Fatal(err)
	}
	for from := 1; from <= files; from++ {
		want := min(maxRunFileText/event.MaxFileText, files-from+1)
		shared, err := l.Read(event.Offset(from), 1000)
		own, ownErr := l.ReadInto(nil, event.Offset(from), 1000)
		if err := errors.Join(err, ownErr); err != nil || len(shared) != want || len(own) != want {
			t.Fatalf("the runs from %d have %d and %d events, want %d: %v", from, len(shared), len(own), want, err)
		}
	}
	if cached := l.entries.byAge.Len(); cached*event.MaxFileText > cacheBytes {
		t.Errorf("a cache of %d bytes has %d texts", cacheBytes, cached)
	}
}
