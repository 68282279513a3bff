package desk

import (
	"context"
	"reflect"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/internal/admin/dump"
	"parley/internal/past/logreplay"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/projections/projectionstest"
)

const (
	lobby      event.RoomID = "00000000-0000-4000-8000-000000000001"
	sharedFile event.FileID = "00000000-0000-4000-8000-000000000002"
)

// downloadingDays returns a log in which a file is uploaded. On each day Ann downloads it, and an administrator reads
// all files. days has their times.
func downloadingDays(t *testing.T, n int) (log *projectionstest.Log, days []event.Time) {
	const ann, general = "sip:ann@d.test", "00000000-0000-4000-8000-000000000003"
	log = projectionstest.NewLog(t)
	add := func(by event.Principal, room event.RoomID, e event.Event) {
		log.Add(event.Draft{Meta: event.Meta{By: by, Room: room}, Event: e})
	}
	add("admin:root", "", &event.PoolFormed{Domain: "d.test", Format: event.Format05})
	add("admin:root", "", &event.CategoryCreated{Category: general})
	add("admin:root", lobby, &event.RoomCreated{Info: event.RoomInfo{Name: "Lobby", Category: general}})
	add(ann, lobby, &event.FileUploaded{File: sharedFile})
	for range n {
		log.Pass(24 * time.Hour)
		days = append(days, log.Now())
		read := &event.AdminRead{Disclosed: &event.Disclosure{Messages: true, Files: true}}
		log.Add(event.Draft{Meta: event.Meta{By: ann, Room: lobby}, Event: &event.FileDownloaded{File: sharedFile}},
			event.Draft{Meta: event.Meta{By: "admin:root"}, Event: read})
	}
	return log, days
}

// deskOf returns a desk with an index of a log, and without a history.
func deskOf(t *testing.T, log *projectionstest.Log) *Desk {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	store, err := projections.OpenStore("views", projections.Options{FS: vfs.NewMem(), CacheBytes: 1 << 20})
	check(err)
	t.Cleanup(func() { check(store.Close()) })
	d := &Desk{State: chat.NewStateToRead(), Log: log, Index: auditindex.New(log, 2)}
	d.Timeline = func(context.Context) (none history.Timeline, _ error) { return none, nil }
	run, err := store.Run(context.Background(), log, d.Index)
	check(err)
	check(run.WaitFor(t.Context(), log.Appended()))
	check(logreplay.Advance(t.Context(), log, d.State, log.Appended(), nil))
	return d
}

// correctedLog reports that a correction of the clock has moved all its events before a time.
type correctedLog struct {
	*projectionstest.Log
	to event.Time
}

func (l correctedLog) Corrections() []event.Correction {
	return []event.Correction{{Offset: l.Appended() + 1, At: l.to}}
}

func (l correctedLog) At(t event.Time) (event.Offset, error) {
	if t >= l.to {
		return l.Appended(), nil
	}
	return l.Log.At(t)
}

func TestReadersOfAPeriodReadOnlyThatPeriod(t *testing.T) {
	for name, subject := range map[string]Subject{"a room": {}, "a file": {File: sharedFile}} {
		var reads []int
		for _, age := range []int{10, 100} {
			log, days := downloadingDays(t, age)
			d, counted := deskOf(t, log), &countingLog{Log: log}
			subject.During = event.Period{Since: days[age/2], Until: days[age/2+2]}
			often := Reader{First: subject.During.Since.String(), Last: subject.During.Until.String(), Times: 3}
			downloads, looks := often, often
			downloads.Actor, downloads.Way = Actor{"sip:ann@d.test", "ann@d.test"}, Download
			looks.Actor, looks.Way, looks.Perhaps = Actor{"admin:root", "root"}, Looked, true
			want := []Reader{downloads, looks}
			if subject.File == "" { // the room has no messages to look at
				want = want[:1]
			}
			room, _ := d.State.Room(lobby)
			withoutEntries := struct{ dump.Source }{counted} // so that every event is counted
			for _, d.Log = range []dump.Source{withoutEntries, correctedLog{log, days[1]}} {
				if got, err := d.Readers(t.Context(), room, subject); err != nil || !reflect.DeepEqual(got, want) {
					t.Errorf("%s after %d days, in a %T: %+v, %v", name, age, d.Log, got, err)
				}
			}
			reads = append(reads, counted.read)
		}
		if reads[0] == 0 || reads[1] != reads[0] {
			t.Errorf("%s at ten times the age: %v events are read", name, reads)
		}
	}
}
