package search

import (
	"context"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/blevesearch/bleve/v2"
	zap "github.com/blevesearch/zapx/v17"

	"parley/log/event"
	"parley/projections"
	"parley/projections/projectionstest"
)

func removal(room event.RoomID, r event.MessagesRemoved) event.Draft {
	return event.Draft{Meta: event.Meta{By: "admin:root", Room: room}, Event: &r}
}

// found returns the offsets of the messages with a word, newest first.
func found(t *testing.T, s *Search, word string) string {
	t.Helper()
	hits, err := s.Messages(context.Background(), MessageQuery{Text: word, Limit: MaxMessages}, nil)
	if err != nil {
		t.Fatal(err)
	}
	var out []event.Offset
	for _, h := range hits {
		out = append(out, h.Offset)
	}
	return fmt.Sprint(out)
}

// Removed messages are not found, whether the removal is read in the same run or later, and whether the log still has
// the text or not.
func TestRemovedIsNotFound(t *testing.T) {
	l := projectionstest.NewLog(t)
	early := start(t, t.TempDir(), l)
	ref := func(id uint64, o event.Offset) event.MessageRef { return event.MessageRef{MessageID: id, Offset: o} }
	var between event.Time
	for i, step := range []struct {
		add  func() []event.Draft
		want string
	}{
		{func() []event.Draft {
			return []event.Draft{say("r1", "sip:a@x", 1, "word"), say("r1", "sip:a@x", 2, "word"), say("r2", "sip:a@x", 1, "word"), say("r1", "sip:a@x", 3, "word")}
		}, "[4 3 2 1]"},
		{func() []event.Draft {
			return []event.Draft{removal("r1", event.MessagesRemoved{Messages: []event.MessageRef{ref(2, 2)}, Replaced: true, Text: "word"})}
		}, "[4 3 1]"},
		{func() []event.Draft { between = l.Head().At; return []event.Draft{say("r1", "sip:a@x", 4, "word")} }, "[6 4 3 1]"},
		{func() []event.Draft {
			return []event.Draft{say("r1", "sip:a@x", 5, "word"), removal("r1", event.MessagesRemoved{Until: between}), say("r1", "sip:a@x", 6, "word")}
		}, "[9 7 6 3]"},
		{func() []event.Draft {
			return []event.Draft{say("r1", "sip:a@x", 7, "word"), removal("r1", event.MessagesRemoved{Until: math.MaxInt64}), say("r1", "sip:a@x", 8, "word")}
		}, "[12 3]"},
		{func() []event.Draft {
			return []event.Draft{removal("r2", event.MessagesRemoved{Until: -1}), removal("r2", event.MessagesRemoved{}),
				removal("r1", event.MessagesRemoved{Messages: []event.MessageRef{ref(1, 1), ref(2, 2)}})} // again
		}, "[12 3]"},
	} {
		projectionstest.Wait(t, early, l.Add(step.add()...))
		if got := found(t, early, "word"); got != step.want {
			t.Errorf("after step %d: %s, want %s", i, got, step.want)
		}
	}
	for _, erased := range []bool{false, true} {
		if erased {
			if n, err := l.Erase(context.Background(), l.Head().Offset); err != nil || n != 7 {
				t.Fatal(n, err)
			}
			if err := early.Rebuild(context.Background(), nil); err != nil {
				t.Fatal(err)
			}
			if got := found(t, early, "word"); got != "[12 3]" {
				t.Errorf("rebuilt from an erased log: %s", got)
			}
		}
		late := start(t, t.TempDir(), l) // all in one run
		projectionstest.Wait(t, late, l.Head().Offset)
		if got := found(t, late, "word"); got != "[12 3]" {
			t.Errorf("from nothing, erased %v: %s", erased, got)
		}
	}
}

// Users find the newest version of a message only, in one run and in several, and nothing of a message that its author has withdrawn.
func TestReplacedIsNotFound(t *testing.T) {
	l := projectionstest.NewLog(t)
	early := start(t, t.TempDir(), l)
	correct := func(id uint64, text string, replaces event.Replaced) event.Draft {
		d := say("r", "sip:a@x", id, text)
		d.Event.(*event.Posted).Replaces = replaces
		return d
	}
	unlogged := correct(6, "word", event.Replaced{MessageID: 5, Offset: 5, Withdrawn: true})
	unlogged.Event.(*event.Posted).Unlogged = true
	steps := []struct {
		add  []event.Draft
		want string
	}{
		{[]event.Draft{say("r", "sip:a@x", 1, "word"), correct(2, "word again", event.Replaced{MessageID: 1, Offset: 1})}, "[2]"},
		{[]event.Draft{correct(3, "another", event.Replaced{MessageID: 2, Offset: 2, First: 1})}, "[]"},
		{[]event.Draft{correct(4, "word", event.Replaced{MessageID: 3, Offset: 3, First: 1})}, "[4]"},
		{[]event.Draft{say("r", "sip:a@x", 5, "word")}, "[5 4]"},
		{[]event.Draft{unlogged}, "[4]"}, // the history is off
		{[]event.Draft{correct(7, "", event.Replaced{MessageID: 4, Offset: 4, First: 1, Withdrawn: true})}, "[]"},
	}
	for i, step := range steps {
		projectionstest.Wait(t, early, l.Add(step.add...))
		if got := found(t, early, "word"); got != step.want {
			t.Errorf("after step %d: %s, want %s", i, got, step.want)
		}
	}
	by, err := early.Messages(context.Background(), MessageQuery{By: []event.Principal{"sip:a@x"}}, nil)
	if err != nil || len(by) != 0 {
		t.Errorf("by the author: %v %v", by, err)
	}
	late := start(t, t.TempDir(), l)
	projectionstest.Wait(t, late, l.Head().Offset)
	if got := found(t, late, "word"); got != "[]" {
		t.Errorf("from nothing: %s", got)
	}
}

// Thousands of documents.
func TestRemovedRoom(t *testing.T) {
	l := projectionstest.NewLog(t)
	s := start(t, t.TempDir(), l)
	for i := 0; i < 5500; i += 500 {
		var drafts []event.Draft
		for k := range 500 {
			drafts = append(drafts, say("r", "sip:a@x", uint64(i+k+1), "word"))
		}
		l.Add(drafts...)
	}
	projectionstest.Wait(t, s, l.Add(removal("r", event.MessagesRemoved{Until: math.MaxInt64}), say("r", "sip:a@x", 1_000_000, "word")))
	if got := found(t, s, "word"); got != fmt.Sprintf("[%d]", l.Head().Offset) {
		t.Errorf("found %.100s", got)
	}
}

// A removal that names a wrong offset stops the index and removes nothing.
func TestBrokenRemoval(t *testing.T) {
	for name, r := range map[string]event.MessagesRemoved{
		"another message": {Messages: []event.MessageRef{{MessageID: 1, Offset: 1}, {MessageID: 1, Offset: 2}}},
		"another room":    {Messages: []event.MessageRef{{MessageID: 1, Offset: 3}}},
	} {
		l := projectionstest.NewLog(t)
		s := start(t, t.TempDir(), l)
		l.Add(say("r1", "sip:a@x", 1, "word"), say("r1", "sip:a@x", 2, "word"), say("r2", "sip:a@x", 1, "word"))
		l.Add(removal("r1", r))
		run := s.Runners()[1]
		<-run.Done()
		var f *projections.FoldError
		if !errors.As(run.Err(), &f) || f.Offset != 4 {
			t.Errorf("%s: stopped with %v", name, run.Err())
		}
		if got := found(t, s, "word"); got != "[3 2 1]" {
			t.Errorf("%s: found %s", name, got)
		}
	}
}

// After Purge the words and the text of a removed message are in no file, even if there was only one segment.
func TestRemovedWordsLeaveTheFiles(t *testing.T) {
	l := projectionstest.NewLog(t)
	s := start(t, t.TempDir(), l)
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	// purge adds events, purges, and returns all that the files have then.
	purge := func(drafts ...event.Draft) string {
		t.Helper()
		if err := s.Purge(ctx, l.Add(drafts...)); err != nil {
			t.Fatal(err)
		}
		return traces(t, s)
	}
	if got := purge(say("r", "sip:a@x", 1, "secret one"), say("r", "sip:a@x", 2, "kept two")); !strings.Contains(got, "secret one") || !strings.Contains(got, "\nsecret\n") {
		t.Fatalf("the files have %q: the test does not test", got)
	}
	got := purge(removal("r", event.MessagesRemoved{Messages: []event.MessageRef{{MessageID: 1, Offset: 1}}}))
	if strings.Contains(got, "secret") || !strings.Contains(got, "kept two") {
		t.Errorf("after a removal from the only segment the files have %q", got)
	}
	purge(say("other", "sip:a@x", 1, "hidden"), say("other", "sip:a@x", 2, "last"))
	got = purge(removal("other", event.MessagesRemoved{Messages: []event.MessageRef{{MessageID: 1, Offset: 4}}}))
	if strings.Contains(got, "hidden") || !strings.Contains(got, "last") {
		t.Errorf("after a removal from another segment the files have %q", got)
	}
	if got = purge(removal("r", event.MessagesRemoved{Until: math.MaxInt64})); strings.Contains(got, "kept") {
		t.Errorf("after a removal of a whole segment the files have %q", got)
	}
	if n, err := s.messages.documents(); err != nil || n != 1 {
		t.Errorf("%d documents, %v, want 1", n, err)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if err := s.messages.purge(ctx); !errors.Is(err, ErrClosed) {
		t.Errorf("closed: %v", err)
	}
}

// A purge costs what the segments with removed messages cost, not the whole index.
func TestPurgeLeavesOtherSegments(t *testing.T) {
	l := projectionstest.NewLog(t)
	var many []event.Draft
	for i := range 4500 { // enough that Bleve allows three segments, and so merges none by itself
		many = append(many, say("r", "sip:a@x", uint64(i+1), "word"))
	}
	last := l.Add(many...)
	s := start(t, t.TempDir(), l)
	if err := s.Purge(t.Context(), last); err != nil {
		t.Fatal(err)
	}
	before := files(t, s)
	l.Add(say("other", "sip:a@x", 1, "hidden"), say("other", "sip:a@x", 2, "last"))
	if err := s.Purge(t.Context(), l.Add(removal("other", event.MessagesRemoved{Messages: []event.MessageRef{{MessageID: 1, Offset: last + 1}}}))); err != nil {
		t.Fatal(err)
	}
	if got := traces(t, s); strings.Contains(got, "hidden") || !strings.Contains(got, "last") {
		t.Errorf("the files end with %q", got[len(got)-100:])
	}
	if now := files(t, s); !slices.ContainsFunc(before, func(name string) bool { return slices.Contains(now, name) }) {
		t.Errorf("the files were %v and are %v, but one had nothing to remove", before, now)
	}
}

// deaf is an index that was closed during a write, so its callback is never called.
type deaf struct {
	bleveIndex
	asked chan struct{}
}

type bleveIndex = bleve.Index

func (d *deaf) Batch(*bleve.Batch) error { close(d.asked); return nil }

// If the index is replaced during a purge, the new one is purged.
func TestPurgeWhileExchanged(t *testing.T) {
	l := projectionstest.NewLog(t)
	s := start(t, t.TempDir(), l)
	projectionstest.Wait(t, s, l.Add(say("r", "sip:a@x", 1, "kept")))
	i := s.messages
	old := &deaf{i.b, make(chan struct{})}
	use := func(b bleve.Index) {
		i.mu.Lock()
		defer i.mu.Unlock()
		i.b = b
	}
	use(old)
	done := make(chan error, 1)
	go func() { done <- i.purge(t.Context()) }()
	<-old.asked
	use(old.bleveIndex)
	select {
	case err := <-done:
		if err != nil {
			t.Error(err)
		}
	case <-time.After(time.Minute):
		t.Fatal("the purge waits for an index that is gone")
	}
}

// files returns the segment files of the message index.
func files(t *testing.T, s *Search) []string {
	t.Helper()
	out, err := segments(filepath.Join(s.messages.path(s.messages.number), "store"))
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// traces returns the terms and texts in the segment files, also those of deleted documents, each in a line.
func traces(t *testing.T, s *Search) string {
	t.Helper()
	out := []byte{'\n'}
	for _, name := range files(t, s) {
		file, err := new(zap.ZapPlugin).Open(filepath.Join(s.messages.path(s.messages.number), "store", name))
		if err != nil { // that of the placeholder, which is being written or deleted
			continue
		}
		dict, err := file.Dictionary(fieldText)
		if err != nil {
			t.Fatal(err)
		}
		err = (&segment{dict: dict}).walk(firstTerm, after(""), func(term string) bool {
			out = append(append(out, term...), '\n')
			return true
		})
		for doc := range file.Count() {
			err = errors.Join(err, file.VisitStoredFields(doc, func(name string, _ byte, value []byte, _ []uint64) bool {
				if r, err := parseRow(value); err == nil && name == fieldText {
					out = append(appendUnpacked(out, r.text), '\n')
				}
				return true
			}))
		}
		if err := errors.Join(err, file.Close()); err != nil {
			t.Fatal(err)
		}
	}
	return string(out)
}
