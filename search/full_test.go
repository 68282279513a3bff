package search

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"parley/projections/projectionstest"
)

// TestLostDirectory: while nothing can be written, an index says why, searches go on with what it has, and it catches
// up by itself as soon as it can be written again.
func TestLostDirectory(t *testing.T) {
	before := retryAfter
	retryAfter = 10 * time.Millisecond
	t.Cleanup(func() { retryAfter = before })
	l := projectionstest.NewLog(t)
	dir := t.TempDir()
	life := projectionstest.NewLife(l, 77)
	life.Steps(100)
	s := start(t, dir, l)
	projectionstest.Wait(t, s, l.Head().Offset)
	find := func() int {
		t.Helper()
		hits, err := s.Messages(t.Context(), MessageQuery{Text: "alpha", Limit: MaxMessages}, nil)
		if err != nil {
			t.Fatal(err)
		}
		return len(hits)
	}
	if find() == 0 {
		t.Fatal("there is nothing to find")
	}

	// The index loses its files, and a directory in the place of a file keeps a new index from being begun.
	block := filepath.Join(dir, messagesName, "current.new")
	if err := os.Mkdir(block, 0o700); err != nil {
		t.Fatal(err)
	}
	// A removal would fail if the index wrote a file meanwhile.
	if err := os.Rename(s.messages.path(s.messages.number), filepath.Join(t.TempDir(), "lost")); err != nil {
		t.Fatal(err)
	}
	deadline := time.Now().Add(30 * time.Second)
	for s.Err() == nil {
		if time.Now().After(deadline) {
			t.Fatal("the index does not say that it cannot be written")
		}
		life.Steps(5)
		time.Sleep(20 * time.Millisecond)
	}
	if err := s.WaitFor(t.Context(), l.Head().Offset); err == nil {
		t.Error("waiting for an index that does not get on ends without an error")
	}
	if find() == 0 {
		t.Error("searches find nothing any more")
	}

	if err := os.Remove(block); err != nil {
		t.Fatal(err)
	}
	for s.Err() != nil || s.Lag() > 0 {
		if time.Now().After(deadline) {
			t.Fatalf("the index does not go on: %v", s.Err())
		}
		time.Sleep(10 * time.Millisecond)
	}
	fresh := start(t, t.TempDir(), l)
	projectionstest.Wait(t, fresh, l.Head().Offset)
	if got, want := content(t, s), content(t, fresh); got != want {
		t.Errorf("afterwards:\n%s\nfrom nothing:\n%s", got, want)
	}
}
