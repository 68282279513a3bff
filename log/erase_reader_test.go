package log

import (
	"testing"
	"time"

	"parley/log/event"
)

// A reader of many entries sees the store as it was at its first entry. It must not put into the cache what was erased
// since then.
func TestReaderFromBeforeAnErasureCachesNoText(t *testing.T) {
	w := &talk{t: t, l: memLog(t, Options{})}
	for _, text := range []string{"a", "b", "c"} {
		w.post("r", text)
	}
	w.remove("r", 3)
	w.l.entries = newEntryCache(1 << 20)
	first, err := w.l.holding(1)
	if err != nil {
		t.Fatal(err)
	}
	reader := sequelAfter(w.l, first, w.l.Head())
	if _, err := reader.next(); err != nil {
		t.Fatal(err)
	}

	before, erased := w.l.entries.generation(), make(chan error)
	go func() { // it may wait for the reader
		_, err := w.l.Erase(t.Context(), w.l.Head().Offset)
		erased <- err
	}()
	for w.l.entries.generation() == before {
		time.Sleep(time.Millisecond)
	}
	if _, err := reader.next(); err != nil {
		t.Error(err)
	}
	if err := reader.close(); err != nil {
		t.Error(err)
	}
	if err := <-erased; err != nil {
		t.Fatal(err)
	}
	if got := w.texts(); got != "a b -" {
		t.Errorf("after the erasure, the log has %q", got)
	}
}

func TestDropCacheKeepsTheLogReadable(t *testing.T) {
	w := &talk{t: t, l: memLog(t, Options{CacheBytes: 32 << 20})}
	w.post("r", "a")
	w.post("r", "b")
	if err := dbOf(w.l).Flush(); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		w.l.DropCache()
		if blocks, entries := blockCacheOf(w.l).Size(), w.l.entries.size; blocks != 0 || entries != 0 {
			t.Errorf("%d bytes of blocks and %d of entries are left", blocks, entries)
		}
		if got := w.texts(); got != "a b" || blockCacheOf(w.l).Size() == 0 || w.l.entries.size == 0 {
			t.Errorf("the log has %q, and caches %d and %d bytes", got, blockCacheOf(w.l).Size(), w.l.entries.size)
		}
	}
}

func TestReadersShareLongRunsUntilAnErasure(t *testing.T) {
	w := &talk{t: t, l: memLog(t, Options{})}
	for range shortestCached {
		w.post("r", "text")
	}
	read := func() []event.Envelope {
		run, err := w.l.Read(1, shortestCached)
		if err != nil || len(run) != shortestCached {
			t.Fatalf("%d events were read: %v", len(run), err)
		}
		return run
	}
	first := read()
	if second := read(); &first[0] != &second[0] {
		t.Error("the second reader has got a copy of its own")
	}
	own, err := w.l.ReadInto(nil, 1, shortestCached)
	if err != nil || &own[0] == &first[0] {
		t.Errorf("ReadInto has returned the shared run: %v", err)
	}

	w.remove("r", 3)
	if _, err := w.l.Erase(t.Context(), w.l.Head().Offset); err != nil {
		t.Fatal(err)
	}
	if e := read()[2]; !e.Erased {
		t.Errorf("after the erasure, a reader gets %+v", e.Event)
	}
}
