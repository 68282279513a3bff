package filesearch

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/files"
)

// pool has files that all have one text. The reading of the first is event 1, and so on.
type pool struct {
	ids   []event.FileID
	reads int
}

func (p *pool) Known(context.Context, event.FileID) (exists, removed bool, err error) {
	return false, false, nil
}

func (p *pool) Get(id event.FileID) (files.File, bool, error) {
	i := slices.Index(p.ids, id)
	return files.File{ID: id, Read: event.Offset(i + 1), Outcome: event.FileComplete}, i >= 0, nil
}

func (p *pool) Read(from event.Offset, _ int) ([]event.Envelope, error) {
	p.reads++
	var e event.Envelope
	e.Event = &event.FileRead{File: p.ids[from-1], Text: "a falcon"}
	return []event.Envelope{e}, nil
}

func TestExcerptsReadNoFurtherFilesWhenTheTimeIsOver(t *testing.T) {
	p := new(pool)
	var links []event.Link
	for i := range chat.MaxLinks {
		id := event.FileID(fmt.Sprintf("00000000-0000-4000-8000-%012d", i))
		p.ids = append(p.ids, id)
		links = append(links, event.Link{Kind: event.LinkFile, URI: chat.FileURI("x", "r", id, "txt")})
	}
	hasWord := func(text string) bool { return strings.Contains(text, "falcon") }
	s, err := New(t.Context(), p, p, Query{Typed: "falcon", Matches: hasWord, AsOf: chat.MaxLinks})
	if err != nil || !s.FindsAny(links) {
		t.Fatalf("the message is not found: %v, %v", err, s.Err())
	}
	over, cancel := context.WithCancel(t.Context())
	cancel()
	if got := s.Excerpts(over, links); len(got) != 1 || got[0].Text != "a falcon" || p.reads > 2 {
		t.Errorf("too late, %d reads give %v; want only the file by which the message was found", p.reads, got)
	}
	if got := s.Excerpts(t.Context(), links); len(got) != len(links) {
		t.Errorf("in time, %d of %d files have an excerpt", len(got), len(links))
	}
}

func TestFilesThatTheIndexKnowsToMatchAreNotRead(t *testing.T) {
	p := &pool{ids: []event.FileID{"known", "later"}}
	matching := map[event.FileID]bool{"known": true, "later": true, "removed": true}
	s, err := New(t.Context(), p, p, Query{Typed: "falcon", AsOf: 1, Matching: matching})
	if err != nil {
		t.Fatal(err)
	}
	for id := range matching {
		if found := s.Finds(id); found != (id == "known") || p.reads > 0 {
			t.Errorf("the %s file is found: %t, after %d reads", id, found, p.reads)
		}
	}
}
