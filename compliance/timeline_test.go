package compliance_test

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"parley/compliance"
	"parley/compliance/actiance"
	"parley/compliance/adaptertest"
	"parley/compliance/csv"
	"parley/compliance/eml"
	"parley/compliance/jsonl"
	"parley/compliance/lyncxml"
	"parley/compliance/proof"
	"parley/internal/storage/archivewatch"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/projectionstest"
)

// Files name their timeline, and are replayed and proven across its start and after it.
func TestDeliveriesAcrossTimelines(t *testing.T) {
	for _, kind := range []*compliance.Kind{&jsonl.Kind, &csv.Kind, &lyncxml.Kind, &eml.Kind, &actiance.Kind} {
		t.Run(kind.Name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { acrossTimelines(t, kind) })
		})
	}
}

func acrossTimelines(t *testing.T, kind *compliance.Kind) {
	w, _ := adaptertest.Scene()
	adaptertest.Late(w)
	w.RaiseFormat(event.NewestFormat)
	disk := adaptertest.NewDisk()
	adapter := func(fs compliance.FS, info *event.FeedInfo) (compliance.Adapter, error) {
		return kind.New(compliance.Env{Node: "n1", FS: fs}, compliance.OptionsOf(info))
	}
	feeds := compliance.NewFeeds(compliance.FeedsConfig{Make: func(cut, _ *event.FeedInfo) (compliance.Adapter, error) {
		return adapter(disk, cut)
	}}, w.Node("n1"), w, nil)
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- feeds.Run(ctx) }()
	setFeed(w, "f", func(i *event.FeedInfo) { i.Adapter = kind.Name })
	time.Sleep(time.Minute)
	starts := []event.Offset{1}
	say := func() {
		node, _ := w.State().Node("n1")
		alice := chat.Origin{By: adaptertest.Alice, Endpoint: "desk", Node: "n1", Incarnation: node.Incarnation}
		w.Must(chat.Request{Origin: alice, Command: &chat.Join{Rooms: []event.RoomID{adaptertest.Lobby}}})
		posted := w.Must(chat.Request{Origin: alice, Command: &chat.Post{Room: adaptertest.Lobby, Text: "hello"}})
		starts = append(starts, posted.Offset)
	}
	for range 2 {
		disk.OnOp(func(int, string) error { return errors.New("the delivery is left open") })
		say()
		time.Sleep(time.Minute)
		w.Must(trusted(&chat.RecordRecovery{Recovery: event.PoolRecovered{Timeline: 1, Lost: []event.NodeID{"n3"}}}))
		disk.OnOp(nil)
		for range 2 {
			say()
			time.Sleep(5 * time.Minute)
		}
	}
	stop()
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	files, tag := disk.Files("/a"), event.TimelineTag(w.State().Timeline())
	if last := feedOf(w, "f").Last.Name; tag == "" || !strings.Contains(last, tag) {
		t.Errorf("the last file is %s on timeline %d", last, w.State().Timeline())
	}
	for name, content := range files {
		if named := kind == &eml.Kind || kind == &actiance.Kind; named && strings.Contains(name, tag) &&
			!proof.IsList(name) && !strings.Contains(content, tag) {
			t.Errorf("the id in %s lacks the timeline", name)
		}
		if kind == &jsonl.Kind {
			checkTimelinesOfLines(t, name, content)
		}
	}
	ignore := func(compliance.Replayed) error { return nil }
	if err := compliance.Replay(t.Context(), w, "f", 1, w.Head(), nil, adapter, ignore); err != nil {
		t.Error(err)
	}
	if kind == &jsonl.Kind { // its lines have chain values, which a World lacks; TestRestoresAndRollbacks proves them
		return
	}
	for _, from := range starts {
		dir, key := newLedger(t, w, 0).prove(t, "f", from, 0, files)
		if r, err := proof.Verify(dir, nil, key); err != nil || !r.Said.Compared || len(r.Findings) > 0 {
			t.Errorf("the proof from event %d: %v, %v", from, err, r.Findings)
		}
	}
}

func checkTimelinesOfLines(t *testing.T, name, content string) {
	t.Helper()
	for text := range strings.Lines(content) {
		var line struct {
			Kind     string
			Timeline uint64
		}
		if err := json.Unmarshal([]byte(text), &line); err != nil {
			t.Fatal(err)
		}
		_, tag, _ := strings.Cut(name, ".")
		if line.Timeline != event.TimelineOfTag("."+tag) && line.Kind != "pool_recovered" ||
			strings.Count(text, `"timeline"`) > 1 {
			t.Errorf("%s has %s", name, text)
		}
	}
}

func TestWatchSkipsOtherTimelines(t *testing.T) {
	l, dir := projectionstest.NewLog(t), t.TempDir()
	own, other := event.NextTimeline(0, l.Now(), 1), event.NextTimeline(0, l.Now(), 2)
	write := func(first, last event.Offset, timeline uint64) string {
		name := compliance.Cut{Feed: "arc", First: first, Last: last, Timeline: timeline}.FileName("csv")
		file := filepath.Join(dir, name)
		old := l.Now().UTC().Add(-time.Hour)
		if err := errors.Join(os.WriteFile(file, nil, 0o600), os.Chtimes(file, old, old)); err != nil {
			t.Fatal(err)
		}
		return name
	}
	empty := sha256.Sum256(nil)
	deliver := func(first, last event.Offset, timeline uint64) {
		l.Add(event.Draft{Meta: event.Meta{By: "node:n1"}, Event: &event.FeedReceipt{Feed: "arc", First: first,
			Last: last, Name: write(first, last, timeline), SHA256: empty[:]}})
	}
	deliver(1, 3, 0)
	deliver(4, 6, own)
	write(4, 9, 0)
	write(4, 6, other)
	var forged []fault
	for _, name := range []string{write(2, 3, 0), write(4, 5, other+1), write(7, 8, own), write(7, 9, other+1)} {
		forged = append(forged, fault{name: name, what: archivewatch.Foreign})
	}
	list, run := receiptsOf(t, l)
	projectionstest.Wait(t, run, l.Head().Offset)
	watch := newWatch(list)
	watch.Timelines = func(context.Context, string) ([]uint64, error) { return []uint64{other}, nil }
	found, err := watch.Look(t.Context(), archivewatch.Settings{Dir: dir, Timeline: own}, l.Head().At)
	noError(t, err)
	if got := faultsOfN1(found); !slices.Equal(got, forged) || found.Skipped != 2 {
		t.Errorf("got %v, and %d skipped files\nwant %v", got, found.Skipped, forged)
	}
}
