package search

import (
	"os"
	"syscall"
	"testing"
	"time"

	"parley/internal/base/shortage"
	"parley/projections/projectionstest"
)

// lowerLimit lowers a limit of the process until restore is called. Tests that use it must not be parallel.
func lowerLimit(t *testing.T, resource int, to uint64) (restore func()) {
	t.Helper()
	var before syscall.Rlimit
	if err := syscall.Getrlimit(resource, &before); err != nil {
		t.Fatal(err)
	}
	set := func(limit uint64) {
		if err := syscall.Setrlimit(resource, &syscall.Rlimit{Cur: limit, Max: before.Max}); err != nil {
			t.Fatal(err)
		}
	}
	set(to)
	t.Cleanup(func() { set(before.Cur) })
	return func() { set(before.Cur) }
}

func TestIndexOutlastsLackOfDescriptors(t *testing.T) {
	before := retryAfter
	retryAfter = 10 * time.Millisecond
	t.Cleanup(func() { retryAfter = before })
	l := projectionstest.NewLog(t)
	life := projectionstest.NewLife(l, 77)
	life.Steps(100)
	dir := t.TempDir()
	s := start(t, dir, l)
	projectionstest.Wait(t, s, l.Head().Offset)
	await := func(what string, reached func() bool) {
		t.Helper()
		for deadline := time.Now().Add(time.Minute); !reached(); time.Sleep(10 * time.Millisecond) {
			if time.Now().After(deadline) {
				t.Fatalf("%s: not reached; the index says: %v", what, s.Err())
			}
		}
	}

	restore := lowerLimit(t, syscall.RLIMIT_NOFILE, 0)
	await("the index names the shortage", func() bool {
		life.Steps(5)
		return shortage.OfDescriptors(s.messagesRun.Err())
	})
	restore()
	await("the index goes on", func() bool { return s.Err() == nil && s.Lag() == 0 })
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}

	s = start(t, dir, l)
	if s.messages.number != 1 || s.rooms.number != 1 {
		t.Errorf("an index was rebuilt: they have the numbers %d and %d", s.messages.number, s.rooms.number)
	}
	fresh := start(t, t.TempDir(), l)
	projectionstest.Wait(t, s, l.Head().Offset)
	projectionstest.Wait(t, fresh, l.Head().Offset)
	if got, want := content(t, s), content(t, fresh); got != want {
		t.Errorf("afterwards:\n%s\nfrom nothing:\n%s", got, want)
	}
}

// However few descriptors are free at a start, an index either opens whole or stays as it is.
func TestOpenWithFewDescriptors(t *testing.T) {
	l := projectionstest.NewLog(t)
	projectionstest.NewLife(l, 77).Steps(100)
	s := start(t, t.TempDir(), l)
	projectionstest.Wait(t, s, l.Head().Offset)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	probe, err := os.Open(os.DevNull)
	if err != nil {
		t.Fatal(err)
	}
	firstFree := uint64(probe.Fd())
	if err := probe.Close(); err != nil {
		t.Fatal(err)
	}
	for limit := firstFree; ; limit++ {
		restore := lowerLimit(t, syscall.RLIMIT_NOFILE, limit)
		opened, err := openIndex(s.messages.dir, s.messages.kind, s.messages.logger)
		restore()
		if shortage.OfDescriptors(err) {
			continue
		}
		if err != nil {
			t.Fatalf("with %d descriptors: %v", limit-firstFree, err)
		}
		if at := opened.Checkpoint().Offset; at != l.Head().Offset {
			t.Errorf("with %d descriptors the index is at event %d of %d", limit-firstFree, at, l.Head().Offset)
		}
		if err := opened.Close(); err != nil {
			t.Fatal(err)
		}
		return
	}
}
