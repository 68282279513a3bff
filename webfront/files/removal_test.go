package files

import (
	"context"
	"crypto/sha256"
	"slices"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/projectionstest"
)

// The list of files can get a reading at any moment, and the match that was committed with it only later.
func TestRemovalHasEveryTextOrIsOutdated(t *testing.T) {
	const file = "00000000-0000-4000-8000-0000000000f1"
	for readDuringWait := 1; readDuringWait <= 2; readDuringWait++ {
		p := newPool(t, nil)
		add := func(in event.RoomID, e event.Event) event.Offset {
			offset := p.log.Add(event.Draft{Meta: event.Meta{Room: in}, Event: e})
			projectionstest.Wait(t, p.run, offset)
			return offset
		}
		upload := add(room, &event.FileUploaded{File: file, Size: 5, SHA256: make([]byte, sha256.Size)})
		read, match, waits := upload+1, upload+2, 0
		service := p.nodes["n1"]
		service.cfg.Settled = func(context.Context) error {
			switch waits++; waits {
			case readDuringWait:
				add("", &event.FileRead{File: file, Upload: upload, ForRoom: room, Outcome: event.FileComplete})
			case readDuringWait + 1:
				add("", &event.ContentMatched{File: file, ForRoom: room})
			}
			return nil
		}
		due, err := service.Due(t.Context(), time.Now().Add(48*time.Hour))
		if err != nil || len(due) != 1 {
			t.Fatalf("got %v and %v", due, err)
		}
		removal := due[0].(*chat.RemoveFiles)
		if isOutdated := removal.FilesRevision < read; !isOutdated && !slices.Contains(removal.Texts, match) {
			t.Errorf("read during wait %d: the leader would accept %+v, and keep the passage", readDuringWait, removal)
		}
	}
}

func TestSlowClockDoesNotDelayAnErasure(t *testing.T) {
	const erased, unposted = "00000000-0000-4000-8000-0000000000f1", "00000000-0000-4000-8000-0000000000f2"
	p := newPool(t, nil)
	add := func(e event.Event) event.Offset {
		offset := p.log.Add(event.Draft{Meta: event.Meta{Room: room}, Event: e})
		projectionstest.Wait(t, p.run, offset)
		return offset
	}
	for _, id := range []event.FileID{erased, unposted} {
		add(&event.FileUploaded{File: id, Size: 5, SHA256: make([]byte, sha256.Size), Extension: "txt"})
	}
	link := event.Link{Kind: event.LinkFile, URI: chat.FileURI("contoso.test", room, erased, "txt")}
	posted := add(&event.Posted{MessageID: 1, Links: []event.Link{link}})
	add(&event.MessagesRemoved{Messages: []event.MessageRef{{MessageID: 1, Offset: posted}}})

	service := p.nodes["n1"]
	service.cfg.LogTime = func() event.Time { return p.log.Now() + event.Time(48*time.Hour) }
	due, err := service.Due(t.Context(), time.Unix(0, int64(p.log.Now())).Add(-time.Hour))
	if err != nil || len(due) != 1 {
		t.Fatalf("got %v and %v", due, err)
	}
	if got := due[0].(*chat.RemoveFiles).Files; len(got) != 1 || got[0].File != erased {
		t.Errorf("due: %v, want only the file of the erased message", got)
	}
}
