package search

import (
	"archive/tar"
	"bytes"
	"context"
	"errors"
	"io"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/projectionstest"
)

// waiting starts a search that waits for a copy.
func waiting(t *testing.T, dir string, l *projectionstest.Log) *Search {
	t.Helper()
	s, err := New(t.Context(), dir, l, Options{Hold: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

// copyOf returns what an index of a whole log sends.
func copyOf(t *testing.T, l *projectionstest.Log) (*Search, []byte) {
	t.Helper()
	s := start(t, t.TempDir(), l)
	projectionstest.Wait(t, s, l.Head().Offset)
	var b bytes.Buffer
	if err := s.Send(&b, Wanted{Version: messagesVersion}); err != nil {
		t.Fatal(err)
	}
	return s, b.Bytes()
}

// A copy finds what its original finds, goes on with the log, and is there after a restart. It has no removed words, although
// the original had.
func TestCopy(t *testing.T) {
	l := projectionstest.NewLog(t)
	life := projectionstest.NewLife(l, 5)
	life.Steps(200)
	secret := l.Add(say("r", "sip:a@x", 1, "kept"), say("r", "sip:a@x", 2, "secret"))
	original, _ := copyOf(t, l)
	projectionstest.Wait(t, original, l.Add(removal("r", event.MessagesRemoved{Messages: []event.MessageRef{{MessageID: 2, Offset: secret}}})))
	var sent bytes.Buffer
	if err := original.Send(&sent, Wanted{Version: messagesVersion}); err != nil {
		t.Fatal(err)
	}

	dir := t.TempDir()
	s := waiting(t, dir, l)
	if err := s.Receive(t.Context(), &sent); err != nil {
		t.Fatal(err)
	}
	if got := traces(t, s); s.Wanted().After != l.Head().Offset || strings.Contains(got, "secret") || !strings.Contains(got, "kept") {
		t.Errorf("the copy is at event %d of %d; has the removed word: %v", s.Wanted().After, l.Head().Offset, strings.Contains(got, "secret"))
	}
	s.Release()
	last := l.Add(say("r", "sip:a@x", 3, "alpha"))
	projectionstest.Wait(t, original, last)
	projectionstest.Wait(t, s, last)
	if got, want := content(t, s), content(t, original); got != want {
		t.Errorf("copied:\n%s\nthe original:\n%s", got, want)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if at := waiting(t, dir, l).Wanted().After; at != last {
		t.Errorf("after a restart it is at event %d, want %d", at, last)
	}
	for _, useless := range []Wanted{{messagesVersion + 1, 0}, {messagesVersion, last}} {
		if err := original.Send(io.Discard, useless); !errors.Is(err, ErrNoCopy) {
			t.Errorf("asked for %+v: %v", useless, err)
		}
	}
}

// A bad copy is refused and leaves nothing behind, and the index is made from the log.
func TestBadCopy(t *testing.T) {
	l, other := projectionstest.NewLog(t), projectionstest.NewLog(t)
	l.Add(room("r", "R", ""), say("r", "sip:a@x", 1, "alpha"))
	other.Add(room("r", "R", ""), say("r", "sip:a@x", 1, "zulu"))
	original, good := copyOf(t, l)
	_, foreign := copyOf(t, other)
	flipped := func(name string) []byte {
		b := bytes.Clone(good)
		b[bytes.Index(b, []byte(name))/512*512+512+8] ^= 1 // behind the file's header
		return b
	}
	var stray bytes.Buffer
	if err := tar.NewWriter(&stray).WriteHeader(&tar.Header{Name: "../current"}); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	s := waiting(t, dir, l)
	for _, c := range []struct {
		sent []byte
		want string
	}{
		{nil, "incomplete"}, {good[:len(good)/2], "incomplete"}, {good[:bytes.Index(good, []byte(rootFile))], "incomplete"},
		{flipped(".zap"), "checksum"}, {flipped(rootFile), "checksum"}, {foreign, "another event 2"}, {stray.Bytes(), "no part of an index"},
	} {
		if err := s.Receive(t.Context(), bytes.NewReader(c.sent)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%d bytes: %v, want %q", len(c.sent), err, c.want)
		}
		if left := numbered(t, filepath.Join(dir, messagesName)); len(left) != 1 || s.Wanted().After != 0 {
			t.Errorf("%s: at event %d, with the directories %v", c.want, s.Wanted().After, left)
		}
	}
	s.Release()
	projectionstest.Wait(t, s, l.Head().Offset)
	if got, want := content(t, s), content(t, original); got != want {
		t.Errorf("after bad copies:\n%s\nwant:\n%s", got, want)
	}
}

// A rebuild may have a text that is removed while it runs, so a purge is not done before it.
func TestPurgeWaitsForARebuild(t *testing.T) {
	l := projectionstest.NewLog(t)
	s := start(t, t.TempDir(), l)
	projectionstest.Wait(t, s, l.Add(say("r", "sip:a@x", 1, "secret"), say("r", "sip:a@x", 2, "kept")))
	purged := make(chan error, 1)
	var once sync.Once
	err := s.messagesRun.Rebuild(t.Context(), func(_, _ event.Offset) {
		once.Do(func() {
			at := l.Add(removal("r", event.MessagesRemoved{Messages: []event.MessageRef{{MessageID: 1, Offset: 1}}}))
			short, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
			defer cancel()
			if s.Purge(short, at) == nil {
				t.Error("the purge was done before the rebuild")
			}
			go func() { purged <- s.Purge(t.Context(), at) }()
		})
	})
	if err := errors.Join(err, <-purged); err != nil {
		t.Fatal(err)
	}
	if got := traces(t, s); strings.Contains(got, "secret") || !strings.Contains(got, "kept") {
		t.Errorf("the files have %q", got)
	}
}
