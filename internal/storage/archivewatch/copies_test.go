package archivewatch

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/projectionstest"
)

// sharingArchive is an archive whose batches cover the real events of its log.
type sharingArchive struct {
	*archive
	first event.Offset // of the open cut
}

func newSharingArchive(t *testing.T) *sharingArchive {
	a := &sharingArchive{archive: newArchive(t)}
	a.set(event.FeedInfo{}, "true")
	return a
}

func (a *sharingArchive) add(room event.RoomID, e event.Event) event.Offset {
	return a.log.Add(event.Draft{Meta: event.Meta{By: "node:n2", Room: room}, Event: e})
}

func (a *sharingArchive) set(info event.FeedInfo, files string) {
	info.Options = []event.FeedOption{{Name: "dir", Value: a.Dir}, {Name: "files", Value: files}}
	a.add("", &event.FeedSet{Feed: "arc", Info: info})
}

func (a *sharingArchive) upload(room event.RoomID, id event.FileID) {
	sum := sha256.Sum256([]byte(id))
	a.add(room, &event.FileUploaded{File: id, Extension: "txt", SHA256: sum[:]})
}

func (a *sharingArchive) remove(id event.FileID) {
	a.add("r", &event.FilesRemoved{Files: []event.FileRef{{File: id}}})
}

func (a *sharingArchive) cut() {
	a.first, a.last = a.last+1, a.log.Head().Offset
	a.add("", &event.FeedCut{Feed: "arc", First: a.first, Last: a.last})
}

// receipt ends the open cut, with or without a file of its own.
func (a *sharingArchive) receipt(named bool) {
	r := &event.FeedReceipt{Feed: "arc", First: a.first, Last: a.last}
	if named {
		sum := sha256.Sum256(nil)
		r.Name, r.SHA256 = fmt.Sprintf("arc-%020d-%020d.csv", r.First, r.Last), sum[:]
		a.must(os.WriteFile(a.path(r.Name), nil, 0o600))
	}
	a.add("", r)
}

func (a *sharingArchive) copyPath(id string) string {
	return a.path(filepath.Join(sharedDir, id+".txt"))
}

func (a *sharingArchive) writeCopy(id string) {
	a.must(os.MkdirAll(a.path(sharedDir), 0o700), os.WriteFile(a.copyPath(id), []byte(id), 0o600))
}

func (a *sharingArchive) look() *Findings {
	projectionstest.Wait(a.t, a.runner, a.log.Head().Offset)
	found, err := New(a.list, "arc").Look(a.t.Context(), a.Settings, a.log.Head().At)
	a.must(err)
	return found
}

func (a *sharingArchive) expectCopies(faults []Fault, ids ...string) {
	a.t.Helper()
	var got, want []string
	for _, f := range faults {
		got = append(got, f.Name)
	}
	for _, id := range ids {
		want = append(want, sharedDir+"/"+id+".txt")
	}
	if !slices.Equal(got, want) {
		a.t.Errorf("got %q, want %q", got, want)
	}
}

func TestCopyIsExpectedIfTheFeedHadToMakeIt(t *testing.T) {
	a := newSharingArchive(t)
	a.upload("r", "kept")
	a.upload("r", "removed-early")
	a.upload("r", "removed-late")
	a.cut()
	a.upload("r", "next-cut")
	a.remove("removed-early")
	a.set(event.FeedInfo{}, "false") // the open cut keeps its settings
	a.expectCopies(a.look().Missing)
	a.receipt(true)
	a.remove("removed-late")
	a.cut()
	a.set(event.FeedInfo{}, "true")
	a.receipt(true)
	a.expectCopies(a.look().Missing, "kept", "removed-late")
	a.writeCopy("kept")
	a.expectCopies(a.look().Missing, "removed-late")
	a.Retired = a.last
	a.upload("r", "removed-early") // it is imported again
	a.cut()
	a.receipt(false)
	a.expectCopies(a.look().Missing, "removed-early")
}

func TestCopyOutlivesItsRetiredDelivery(t *testing.T) {
	a := newSharingArchive(t)
	running := New(a.list, "arc")
	expectMissing := func(ids ...string) {
		t.Helper()
		a.expectCopies(a.look().Missing, ids...)
		running.listedAt = time.Time{}
		found, err := running.Look(t.Context(), a.Settings, a.log.Head().At)
		a.must(err)
		a.expectCopies(found.Missing, ids...)
	}
	a.upload("r", "linked-later")
	a.writeCopy("linked-later")
	a.cut()
	a.receipt(true)
	expectMissing()
	a.Retired = a.last
	a.must(os.Remove(a.path(fmt.Sprintf("arc-%020d-%020d.csv", a.first, a.last))))
	expectMissing()
	elsewhere := map[event.NodeID]Holdings{"n2": a.look().Holdings}

	a.must(os.Remove(a.copyPath("linked-later")))
	expectMissing("linked-later")
	lost, _ := MissingEverywhere(a.look().Missing, elsewhere)
	a.expectCopies(lost)

	a.remove("linked-later")
	a.cut()
	a.receipt(true)
	expectMissing("linked-later") // this delivery can link to it
	a.Retired = a.last
	expectMissing()
}

func TestCopyIsNotExpectedInAnotherKindOfTarget(t *testing.T) {
	a := newSharingArchive(t)
	a.upload("r", "in-a-bucket")
	a.cut()
	a.Dir = ""
	a.set(event.FeedInfo{}, "true")
	a.receipt(false)
	a.expectCopies(a.look().Missing)
}

func TestFilterDecidesWhichCopiesAreExpected(t *testing.T) {
	for name, c := range map[string]struct {
		filter event.FeedInfo
		want   []string
	}{
		"room":         {event.FeedInfo{Rooms: []event.RoomID{"r"}}, []string{"after", "before"}},
		"old category": {event.FeedInfo{Categories: []event.CategoryID{"old"}}, []string{"before", "other"}},
		"new category": {event.FeedInfo{Categories: []event.CategoryID{"new"}}, []string{"after"}},
		"uploads":      {event.FeedInfo{Kinds: []string{"file_uploaded"}}, []string{"after", "before", "other"}},
		"posts":        {event.FeedInfo{Kinds: []string{"posted"}}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			a := newSharingArchive(t)
			a.set(c.filter, "true")
			a.add("r", &event.RoomCreated{Info: event.RoomInfo{Category: "old"}})
			a.add("s", &event.RoomCreated{Info: event.RoomInfo{Category: "old"}})
			a.upload("r", "before")
			a.add("r", &event.RoomChanged{Info: event.RoomInfo{Category: "new"}})
			a.upload("r", "after")
			a.upload("s", "other")
			a.cut()
			a.receipt(true)
			a.expectCopies(a.look().Missing, c.want...)
		})
	}
}

func TestCopyIsMissingIfNoNodeHasIt(t *testing.T) {
	for _, named := range []bool{true, false} {
		a := newSharingArchive(t)
		for _, id := range []string{"kept", "lost"} {
			a.upload("r", event.FileID(id))
			a.writeCopy(id)
			a.cut()
			a.receipt(named)
		}
		whole := a.look()
		a.must(os.Remove(a.copyPath("lost")))
		damaged := a.look()
		a.must(os.RemoveAll(a.Dir))
		empty := a.look()
		missing := func(here *Findings, deliverer Holdings) []Fault {
			faults, _ := MissingEverywhere(here.Missing, map[event.NodeID]Holdings{"n2": deliverer})
			return faults
		}
		a.expectCopies(missing(empty, whole.Holdings))
		a.expectCopies(missing(empty, Holdings{}))
		a.expectCopies(missing(damaged, whole.Holdings))
		a.expectCopies(missing(damaged, damaged.Holdings), "lost")
		a.expectCopies(missing(damaged, empty.Holdings), "lost")
	}
}
