package files

import (
	"fmt"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/projectionstest"
)

// During a pause, only the files of messages that are erased during the pause go.
func TestPauseKeepsUnusedFiles(t *testing.T) {
	var since event.Offset
	var sinceAt event.Time
	p := newPool(t, func(c *Config) {
		c.PausedSince = func() (event.Offset, event.Time, bool) { return since, sinceAt, since != 0 }
	})
	s, later := p.nodes["n1"], time.Now().Add(48*time.Hour)
	add := func(e event.Event) event.Offset {
		offset := p.log.Add(event.Draft{Meta: event.Meta{Room: room}, Event: e})
		projectionstest.Wait(t, p.run, offset)
		return offset
	}
	var ids []event.FileID
	for i, content := range []string{"never posted", "erased", "of a lost event"} {
		c, err := send(t, s, content+".txt", content)
		if err != nil {
			t.Fatal(err)
		}
		if ids = append(ids, event.FileID(fmt.Sprintf("00000000-0000-4000-8000-%012d", i))); i < 2 {
			add(&event.FileUploaded{File: ids[i], Size: uint64(len(content)), SHA256: c.Sum[:], Extension: "txt"})
		}
	}
	link := event.Link{Kind: event.LinkFile, URI: chat.FileURI("contoso.test", room, ids[1], "txt")}
	posted := add(&event.Posted{MessageID: 1, Links: []event.Link{link}})
	since, sinceAt = posted, p.log.Now()
	add(&event.MessagesRemoved{Messages: []event.MessageRef{{MessageID: 1, Offset: posted}}})

	round := func(want event.FileID, wantDeleted int) {
		t.Helper()
		due, err := s.Due(t.Context(), later)
		if err != nil || len(due) != 1 {
			t.Fatalf("due: %v, %v", due, err)
		}
		files := due[0].(*chat.RemoveFiles).Files
		if len(files) != 1 || files[0].File != want {
			t.Fatalf("due: %v, want %s", files, want)
		}
		deleted, err := s.Clean(t.Context(), later, add(&event.FilesRemoved{Files: files}))
		if err != nil || deleted != wantDeleted {
			t.Fatalf("%d contents were deleted, want %d: %v", deleted, wantDeleted, err)
		}
	}
	round(ids[1], 1)
	unlinked, contents, err := s.Overdue(t.Context(), later, p.log.Head().Offset)
	if err != nil || len(unlinked) != 1 || contents != 1 {
		t.Errorf("overdue are %v and %d contents: %v", unlinked, contents, err)
	}
	since = 0
	round(ids[0], 2)
}
