package compliance_test

import (
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/compliance/proof"
	"parley/log/event"
	"parley/projections/chat"
)

// Archives and cases have the text of a hidden message and say that it was hidden, and the verifier agrees.
func TestHiddenMessagesReachArchives(t *testing.T) {
	s := newStage()
	s.raise()
	m := s.post(chat.Post{Text: "a rude word"})
	s.Must(trusted(&chat.HideMessages{Room: adaptertest.Lobby, Seen: s.Head(), Messages: []event.Posting{{MessageRef: m, By: adaptertest.Alice, At: s.State().At()}}}))
	check := func(format, text string) {
		t.Helper()
		if says := strings.Contains(text, "hidden from users") || strings.Contains(text, "messages_hidden"); !strings.Contains(text, "a rude word") || says == (format == "lyncxml") {
			t.Errorf("%s lacks the text, or is wrong about its hiding", format)
		}
	}
	for _, k := range fileKinds {
		info := &event.FeedInfo{Adapter: k.Name}
		files := s.write(t, k, info, event.Format03, s.log())
		if diff, _ := s.compare(t, info, event.Format03, files, s.log(), false); len(diff) > 0 {
			t.Errorf("%s and the verifier disagree: %v", k.Name, diff)
		}
		check(k.Name, readable(t, files))
	}
	for _, k := range caseKinds {
		dir, key := newLedger(t, s.World, 0).exportAs(t, k, nil, compliance.Asked{First: s.first}, s.Head())
		if r := verified(t, dir, key); len(r.Findings) > 0 {
			t.Errorf("the case as %s has the findings %v", k.Name, r.Findings)
		}
		check(k.Name, string(received(t, dir)))
	}
}

func TestExportByAuthorMarksHiddenMessages(t *testing.T) {
	w := newReviewWorld(t)
	var hidden []event.Posting
	for _, by := range []event.Principal{adaptertest.Bob, adaptertest.Alice} {
		message := w.post(by, "a rude word", 0).MessageRef
		hidden = append(hidden, event.Posting{MessageRef: message, By: by, At: w.State().At()})
	}
	w.Wait(24 * time.Hour)
	w.post(adaptertest.Bob, "the file of this day has a copy of the parent", hidden[0].MessageID)
	w.do("admin:root", &chat.HideMessages{Room: adaptertest.Board, Seen: w.Head(), Messages: hidden})
	l := newLedger(t, w.World, 0)
	q := compliance.Asked{First: hidden[0].Offset, People: []string{"bob"}}
	wantListed := func(k *compliance.Kind, want ...event.Offset) {
		t.Helper()
		dir, key := l.exportAs(t, k, nil, q, w.Head())
		if r := verified(t, dir, key); len(r.Findings) > 0 || !slices.Equal(r.Case.Hidden, want) {
			t.Errorf("%s: got %+v with the findings %v, want %v as hidden", k.Name, r.Case, r.Findings, want)
		}
	}
	for _, q.SelectedOnly = range []bool{false, true} {
		l.page = false
		wantListed(caseKinds[0], hidden[0].Offset)

		l.page = true
		dir, key := l.exportAs(t, rsmfKind, nil, q, w.Head())
		if day := outline(t, rsmfFiles(t, dir)[boardFile("2026-01-04")]); !strings.Contains(day, "deleted") {
			t.Errorf("RSMF does not mark the message: %s", day)
		}
		marks := 0
		err := proof.WritePage(dir, key, poolSigner(t), func(_ string, content io.Reader) error {
			page, err := io.ReadAll(content)
			marks += strings.Count(string(page), "Hidden from users")
			return err
		})
		if err != nil || marks != 1 {
			t.Errorf("the page marks %d messages, want 1: %v", marks, err)
		}
	}
}

func TestExportOfAPeriodMarksMessagesImportedAsHidden(t *testing.T) {
	w := newReviewWorld(t)
	board, _ := w.State().Room(adaptertest.Board)
	end, until := w.Head(), w.State().At()
	w.Wait(time.Hour)
	message := chat.ImportedMessage{ID: board.LastMessage + 1, Author: adaptertest.Bob, PostedAt: until,
		Text: "a rude word", Hidden: true}
	w.do("admin:root", &chat.ImportMessages{Room: board.ID, Source: "old", Messages: []chat.ImportedMessage{message}})
	imported := w.Head() - 1
	l := newLedger(t, w.World, 0)
	for _, asked := range []compliance.Asked{
		{First: 1, Until: until, People: []string{"bob"}},
		{First: 1, Until: until, Rooms: []string{board.Info.Name}},
	} {
		c, err := compliance.Find(t.Context(), l, asked, w.Head(), nil)
		if err != nil {
			t.Fatal(err)
		}
		last, err := c.GoByPosting(t.Context(), l, w.State(), end, w.Head())
		if err != nil || last != imported {
			t.Fatalf("the case ends with event %d, want %d: %v", last, imported, err)
		}
		dir, key := l.write(t, caseKinds[0], nil, c, last)
		if r := verified(t, dir, key); len(r.Findings) > 0 || !slices.Contains(r.Case.Hidden, imported) {
			t.Errorf("got %v with the findings %v, want %d as hidden", r.Case.Hidden, r.Findings, imported)
		}
	}
}
