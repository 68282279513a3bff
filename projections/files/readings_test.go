package files_test

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"parley/log/event"
)

// wantReadings compares the unread files, the counts and the revision.
func (b *bench) wantReadings(counts string, revision event.Offset, unread ...event.FileID) {
	b.t.Helper()
	if got := b.unread(0, math.MaxInt64); !slices.Equal(got, unread) {
		b.t.Errorf("unread are %v, want %v", got, unread)
	}
	if got, err := b.CountByOutcome(nil); err != nil || fmt.Sprint(got) != counts {
		b.t.Errorf("the counts are %v, want %s: %v", got, counts, err)
	}
	if got, err := b.Revision(); err != nil || got != revision {
		b.t.Errorf("the revision is %d, want %d: %v", got, revision, err)
	}
}

// unread returns the unread files that were uploaded after one event, up to another, newest first.
func (b *bench) unread(after, upTo event.Offset) (ids []event.FileID) {
	b.t.Helper()
	for {
		file, found, err := b.NewestUnread(after, upTo)
		if err != nil {
			b.t.Fatal(err)
		}
		if !found {
			return ids
		}
		ids, upTo = append(ids, file.ID), file.Offset-1
	}
}

func TestReadings(t *testing.T) {
	b := open(t)
	first, second := b.upload(plan, 1), b.upload(photo, 2)
	b.add(other, &event.FileUploaded{Endpoint: "e1", File: copied, SHA256: sum(3)})
	b.post(room, 1, plan)
	b.wantReadings("map[waiting:3]", 0, copied, photo, plan)
	if got := b.unread(first, second); !slices.Equal(got, []event.FileID{photo}) {
		t.Errorf("after the first upload and up to the second, %v are unread", got)
	}
	if got, _ := b.CountByOutcome(func(in event.RoomID) bool { return in == other }); got[event.FileWaiting] != 1 {
		t.Errorf("the other room has the counts %v", got)
	}

	read := b.add("", &event.FileRead{File: plan, Upload: first, ForRoom: room, Outcome: event.FilePartial})
	matched := b.add("", &event.ContentMatched{File: plan, ForRoom: room})
	b.wantReadings("map[partly_read:1 waiting:2]", read, copied, photo)
	file, _, _ := b.Get(plan)
	uploaded, _, _ := b.Get(copied)
	if !slices.Equal(file.TextEvents(), []event.Offset{read, matched}) || !file.Imported || uploaded.Imported {
		t.Errorf("got %+v and %+v", file, uploaded)
	}

	screened := b.add("", &event.ContentScreened{File: photo, ForRoom: room})
	if file, _, _ = b.Get(photo); !slices.Equal(file.TextEvents(), []event.Offset{screened}) {
		t.Errorf("the erasure of %+v would show that it was not flagged", file)
	}

	removed := b.add(room, &event.FilesRemoved{Files: []event.FileRef{{File: plan}, {File: photo}}})
	b.wantReadings("map[waiting:1]", removed, copied)
	b.upload(plan, 1) // an import brings it back
	b.wantReadings("map[waiting:2]", removed, plan, copied)
}
