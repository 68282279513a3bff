package archivewatch

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/log/event"
	"parley/projections"
	"parley/projections/projectionstest"
	"parley/projections/receipts"
)

// archive is a feed with its log. Each delivery has one event.
type archive struct {
	Settings
	t      *testing.T
	log    *projectionstest.Log
	list   *receipts.Receipts
	runner *projections.Runner
	last   event.Offset
}

func newArchive(t *testing.T) *archive {
	a := &archive{t: t, log: projectionstest.NewLog(t), list: receipts.New()}
	views, err := projections.OpenStore("views", projections.Options{FS: vfs.NewMem(), CacheBytes: 1 << 20})
	a.must(err)
	t.Cleanup(func() { _ = views.Close() }) // in memory
	a.runner, err = views.Run(t.Context(), a.log, a.list)
	a.must(err)
	a.moveTo(t.TempDir())
	return a
}

func (a *archive) must(errs ...error) {
	a.t.Helper()
	if err := errors.Join(errs...); err != nil {
		a.t.Fatal(err)
	}
}

func (a *archive) moveTo(dir string) {
	a.Dir = dir
	info := event.FeedInfo{Options: []event.FeedOption{{Name: "dir", Value: dir}}}
	a.log.Add(event.Draft{Event: &event.FeedSet{Feed: "arc", Info: info}})
}

func (a *archive) path(name string) string { return filepath.Join(a.Dir, name) }

func (a *archive) deliver(extension, content string) (name string) {
	a.last++
	name = fmt.Sprintf("arc-%020d-%020d.%s", a.last, a.last, extension)
	if a.Dir != "" {
		a.must(os.WriteFile(a.path(name), []byte(content), 0o600))
	}
	sum := sha256.Sum256([]byte(content))
	a.log.Add(event.Draft{Event: &event.FeedCut{Feed: "arc", First: a.last, Last: a.last}})
	a.log.Add(event.Draft{Meta: event.Meta{By: "node:n2"},
		Event: &event.FeedReceipt{Feed: "arc", First: a.last, Last: a.last, Name: name, SHA256: sum[:]}})
	return name
}

// expect looks long after the last look, and compares the faults.
func (a *archive) expect(w *Watch, want ...string) *Findings {
	a.t.Helper()
	projectionstest.Wait(a.t, a.runner, a.log.Head().Offset)
	w.listedAt, w.readAt = time.Time{}, time.Now().Add(-time.Hour)
	found, err := w.Look(a.t.Context(), a.Settings, a.log.Head().At)
	a.must(err)
	var got []string
	for _, f := range slices.Concat(found.Missing, found.Wrong) {
		got = append(got, fmt.Sprint(f.What, " ", f.First))
	}
	if !slices.Equal(got, want) {
		a.t.Fatalf("got %q, want %q", got, want)
	}
	return found
}

func TestEveryReceiptIsExpectedUntilItIsRetired(t *testing.T) {
	a := newArchive(t)
	w, old := New(a.list, "arc"), a.Dir
	first, _, third := a.deliver("csv", "1"), a.deliver("csv", "2"), a.deliver("csv", "3")
	a.moveTo("") // to a bucket
	a.deliver("csv", "4")
	a.moveTo(filepath.Join(t.TempDir(), "new"))
	if before := a.expect(w); a.expect(w) != before {
		t.Error("an unchanged archive is surveyed again")
	}
	if lacking, err := Lacking(a.list, "arc", a.Dir, 1); err != nil || len(lacking) != 2 || lacking[0].To != old {
		t.Errorf("the new directory lacks %v, %v", lacking, err)
	}
	a.must(os.Rename(old, a.Dir), os.WriteFile(old, nil, 0o600))
	a.must(a.expect(w).Unreadable)
	a.must(os.Remove(a.path(first)), os.Remove(a.path(third)))
	if a.expect(w, "missing 1", "missing 3").Unreadable == nil {
		t.Error("the earlier directory that cannot be listed is not named")
	}
	a.Retired = 2
	a.expect(w, "missing 3")
	a.expect(New(a.list, "arc"), "missing 3")
}

func TestStockHasTheFilesThatAreOutOfTheWay(t *testing.T) {
	a := newArchive(t)
	delivered := a.deliver("xml", "a message")
	foreign := []string{".hidden", ".more/notes.txt", "files/.hidden", "files/.more/notes.txt",
		"more/deeper/" + delivered, "more/notes.txt", "notes.txt"}
	skipped := []string{"._notes.txt", ".nfs000000000123", markName + ".n1.probe.tmp", ".snapshot/", "Thumbs.db",
		"lost+found/", "other/"}
	for _, name := range append([]string{
		markName, markName + ".n1.probe.tmp", "." + delivered + ".n2.tmp", ".nfs000000000123", "._notes.txt",
		"Thumbs.db", ".snapshot/" + delivered, "lost+found/#12", "other/" + markName, "other/backup",
	}, foreign...) {
		a.must(os.MkdirAll(filepath.Dir(a.path(name)), 0o700), os.WriteFile(a.path(name), nil, 0o600))
	}
	projectionstest.Wait(t, a.runner, a.log.Head().Offset)
	stock, err := New(a.list, "arc").TakeStock(t.Context(), a.Settings, Range{1, 1}, func() error { return nil })
	a.must(err)
	if slices.Sort(stock.Foreign); !slices.Equal(stock.Foreign, foreign) {
		t.Errorf("got %q, want %q", stock.Foreign, foreign)
	}
	if slices.Sort(stock.Skipped); !slices.Equal(stock.Skipped, skipped) {
		t.Errorf("it has skipped %q, want %q", stock.Skipped, skipped)
	}
}

// stockHas writes files, and expects a proof to find exactly the foreign ones.
func (a *archive) stockHas(innocent map[string]string, foreign ...string) {
	a.t.Helper()
	a.must(os.MkdirAll(a.path(sharedDir), 0o700))
	for name, content := range innocent {
		a.must(os.WriteFile(a.path(name), []byte(content), 0o600))
	}
	for _, name := range foreign {
		a.must(os.WriteFile(a.path(name), []byte("forged"), 0o600))
	}
	projectionstest.Wait(a.t, a.runner, a.log.Head().Offset)
	stock, err := New(a.list, "arc").TakeStock(a.t.Context(), a.Settings, Range{1, 1}, func() error { return nil })
	a.must(err)
	if !slices.Equal(slices.Sorted(slices.Values(stock.Foreign)), slices.Sorted(slices.Values(foreign))) {
		a.t.Errorf("got %q, want %q", stock.Foreign, foreign)
	}
}

func fileOf(feed string, only event.Offset, end string) string {
	return fmt.Sprintf("%s-%020d-%020d%s", feed, only, only, end)
}

func (a *archive) cut(node event.Principal, feed string, only event.Offset) {
	a.log.Add(event.Draft{Meta: event.Meta{By: node}, Event: &event.FeedCut{Feed: feed, First: only, Last: only}})
}

func (a *archive) receipt(node event.Principal, feed string, only event.Offset, end, content string) {
	sum := sha256.Sum256([]byte(content))
	a.log.Add(event.Draft{Meta: event.Meta{By: node},
		Event: &event.FeedReceipt{Feed: feed, First: only, Last: only, Name: fileOf(feed, only, end), SHA256: sum[:]}})
}

func TestTheNameOfAnotherFeedExcusesNoFile(t *testing.T) {
	a := newArchive(t)
	a.deliver("csv", "1")
	link := filepath.Join(t.TempDir(), "link")
	a.must(os.Symlink(a.Dir, link))
	list := fmt.Sprintf("%x  %s\n", sha256.Sum256([]byte("part")), fileOf("near", 2, "-a.eml"))
	for feed, dir := range map[string]string{"near": link, "far": t.TempDir()} {
		info := event.FeedInfo{Options: []event.FeedOption{{Name: "dir", Value: dir}}}
		a.log.Add(event.Draft{Event: &event.FeedSet{Feed: feed, Info: info}})
		a.receipt("node:n1", feed, 1, ".csv", "one")
		a.receipt("node:n1", feed, 2, ".sha256", list)
		a.cut("node:n1", feed, 3)
	}
	a.stockHas(map[string]string{
		fileOf("near", 1, ".csv"): "one", fileOf("near", 2, ".sha256"): list, fileOf("near", 2, "-a.eml"): "part",
		fileOf("near", 3, ".csv"): "open", fileOf("far", 2, ".sha256"): list,
	}, fileOf("near", 1, ".jsonl"), fileOf("near", 2, "-b.eml"), fileOf("near", 9, ".csv"),
		fileOf("far", 1, ".csv"), fileOf("far", 3, ".csv"), fileOf("far", 9, ".csv"), fileOf("unknown", 1, ".csv"))

	entries, err := os.ReadDir(a.Dir)
	a.must(err)
	for _, entry := range entries { // the regular check leaves new files undecided
		a.must(os.Chtimes(a.path(entry.Name()), time.Time{}, time.Unix(1, 0)))
	}
	w := New(a.list, "arc")
	a.expect(w, slices.Repeat([]string{"foreign 0"}, 7)...)
	a.receipt("node:n1", "near", 3, ".xml", "another file than that of the open delivery")
	a.expect(w, slices.Repeat([]string{"foreign 0"}, 8)...)
}

func TestOnlyADeliveryOrACrashExcusesATemporaryFile(t *testing.T) {
	const shared = "0aa0a000-0000-4000-8000-0000000000f1"
	a := newArchive(t)
	temporary := func(only event.Offset, node string) string { return "." + fileOf("arc", only, ".csv."+node+".tmp") }
	a.cut("node:n1", "arc", 1)
	a.receipt("node:n1", "arc", 1, ".csv", "replayed")
	a.cut("node:n1", "arc", 2)
	a.receipt("node:n2", "arc", 2, ".csv", "taken over")
	a.log.Add(event.Draft{Event: &event.FileUploaded{File: shared, Extension: "txt"}})
	open := a.log.Head().Offset
	a.cut("node:n2", "arc", open)
	a.stockHas(map[string]string{
		fileOf("arc", 1, ".csv"): "replayed", temporary(1, "n2"): "repl", temporary(2, "n1"): "\x00",
		temporary(open, "n2"): "open", "files/.arc-" + shared + ".txt.n2.tmp": "open",
	}, temporary(1, "n1"), temporary(2, "n2"), temporary(99, "n2"), ".notes.n1.tmp", ".x.tmp",
		"files/"+temporary(open, "n2"), "files/.arc-1"+shared[1:]+".txt.n2.tmp")
}

// A forged time hides no change, even in a large file, and if the node restarts after each turn.
func TestReadingIsEvenAndSurvivesRestarts(t *testing.T) {
	const size, turns = 2 * newestBytes, 8
	a := newArchive(t)
	content := strings.Repeat("x", size)
	a.deliver("csv", content)
	second := a.path(a.deliver("csv", content))
	a.must(os.WriteFile(second, []byte("y"+content[1:]), 0o600), os.Chtimes(second, time.Time{}, time.Unix(2, 0)))
	w := New(a.list, "arc")
	restart := func() {
		w = a.restarted(w)
		w.ReadEvery = turns * mostCatchingUp
	}
	for turn := int64(1); turn < turns; turn++ {
		restart()
		a.expect(w)
		if want := turn * (2*size/turns + 1) % size; w.Place.Offset != want {
			t.Fatalf("turn %d ends at byte %d, want %d", turn, w.Place.Offset, want)
		}
	}
	a.expect(w, "altered 2")
	restart()
	a.expect(w, "altered 2")
	a.must(os.WriteFile(second, []byte(content), 0o600), os.Chtimes(second, time.Time{}, time.Unix(1, 0)))
	a.expect(w)
}

func TestLargeFileIsReadWhenItIsPutBackOrMoved(t *testing.T) {
	a := newArchive(t)
	content := strings.Repeat("x", 2*newestBytes)
	name := a.deliver("csv", content)
	present, absent := New(a.list, "arc"), New(a.list, "arc")
	a.expect(present)
	a.must(os.Remove(a.path(name)))
	a.expect(absent, "missing 1")
	old := a.path(name)
	a.moveTo(t.TempDir())
	a.must(os.WriteFile(a.path(name), []byte(content[1:]), 0o600))
	a.expect(present, "altered 1")
	a.expect(absent, "altered 1")
	a.must(os.Link(a.path(name), old))
	a.expect(New(a.list, "arc")) // a start reads neither copy
}

// restarted returns the Watch of a node that has stored the place of another one.
func (a *archive) restarted(w *Watch) *Watch {
	stored, err := json.Marshal(w.Place)
	w = New(a.list, "arc")
	a.must(err, json.Unmarshal(stored, &w.Place))
	return w
}

func TestStartReadsTheFilesThatChangedDuringTheStop(t *testing.T) {
	a := newArchive(t)
	content := strings.Repeat("x", 2*newestBytes)
	changed, forged := a.path(a.deliver("csv", content)), a.path(a.deliver("csv", content))
	w := New(a.list, "arc")
	a.expect(w)
	for _, path := range []string{changed, forged} {
		a.must(os.WriteFile(path, []byte("y"+content[1:]), 0o600))
	}
	a.must(os.Chtimes(forged, time.Time{}, time.Unix(1, 0))) // it shows that old files are not read
	w = a.restarted(w)
	a.expect(w, "altered 1")
	a.must(os.WriteFile(a.path(a.deliver("csv", content)), []byte("y"+content[1:]), 0o600))
	a.expect(w, "altered 1") // later deliveries wait for their turn
}

func TestOnlyACompleteRoundCountsAsAComparison(t *testing.T) {
	a := newArchive(t)
	for range statsPerLook + 1 {
		a.deliver("csv", "x")
	}
	w := New(a.list, "arc")
	if a.expect(w); !w.Place.ComparedAt.IsZero() {
		t.Error("a file was not compared yet")
	}
	if a.expect(w); w.Place.ComparedAt.IsZero() {
		t.Error("all files were compared")
	}
}

func TestFileIsMissingIfNoNodeHasIt(t *testing.T) {
	a := newArchive(t)
	a.deliver("csv", "1")
	lost := a.deliver("csv", "2")
	a.deliver("sha256", fmt.Sprintf("%x  part.eml\n", sha256.Sum256(nil)))
	a.must(os.Remove(a.path(lost)))
	other := a.expect(New(a.list, "arc"), "missing 2", "missing 3")
	a.must(os.RemoveAll(a.Dir))
	here := a.expect(New(a.list, "arc"), "missing 1", "missing 2", "missing 3").Missing
	type members = map[event.NodeID]Holdings
	for name, c := range map[string]struct {
		here               []Fault
		others             members
		missing, undecided int
	}{
		"the deliverer has some":   {here, members{"n2": other.Holdings}, 1, 0},
		"a third node has some":    {here, members{"n3": other.Holdings}, 1, 0},
		"the deliverer is silent":  {here, members{"n2": {}}, 0, 3},
		"the deliverer has left":   {here, members{"n3": {}}, 3, 0},
		"all have the same share":  {other.Missing, members{"n2": other.Holdings}, 2, 0},
		"the file was here before": {[]Fault{{Delivery: here[0].Delivery, Seen: true}}, members{"n2": {}}, 1, 0},
	} {
		missing, undecided := MissingEverywhere(c.here, c.others)
		if len(missing) != c.missing || undecided != c.undecided {
			t.Errorf("%s: %v are missing, %d undecided", name, missing, undecided)
		}
	}
}
