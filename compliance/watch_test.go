package compliance_test

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/compliance"
	"parley/internal/storage/archivewatch"
	"parley/log/event"
	"parley/projections"
	"parley/projections/projectionstest"
	"parley/projections/receipts"
)

// receiptsOf runs the projection of receipts on a log, until the test ends.
func receiptsOf(t *testing.T, l *projectionstest.Log) (*receipts.Receipts, *projections.Runner) {
	t.Helper()
	views, err := projections.OpenStore("views", projections.Options{FS: vfs.NewMem(), CacheBytes: 1 << 20})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = views.Close() }) // in memory
	list := receipts.New()
	run, err := views.Run(t.Context(), l, list)
	if err != nil {
		t.Fatal(err)
	}
	return list, run
}

// newWatch returns a watch of the feed arc that reads all files at each look.
func newWatch(list *receipts.Receipts) *archivewatch.Watch {
	w := archivewatch.New(list, "arc")
	w.Thorough = 1 << 20
	return w
}

// fault is a file that is not as it was delivered, with the range of its delivery.
type fault struct {
	name, what  string
	first, last event.Offset
}

// faultsOfN1 returns the wrong files, and the missing ones that node n1 has delivered, by name.
func faultsOfN1(found *archivewatch.Findings) (faults []fault) {
	for _, f := range slices.Concat(found.Missing, found.Wrong) {
		if f.What != archivewatch.Missing || f.By == "n1" {
			faults = append(faults, fault{f.Name, f.What, f.First, f.Last})
		}
	}
	slices.SortFunc(faults, func(a, b fault) int { return strings.Compare(a.name, b.name) })
	return faults
}

// Each missing, altered or foreign file of a feed is found, and nothing else.
func TestWatch(t *testing.T) {
	l, dir := projectionstest.NewLog(t), t.TempDir()
	name := func(first, last int, ext string) string { return fmt.Sprintf("arc-%020d-%020d%s", first, last, ext) }
	write := func(name, text string) []byte {
		t.Helper()
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		sum := sha256.Sum256([]byte(text))
		return sum[:]
	}
	receipt := func(node string, first, last int, file string, sum []byte) {
		l.Add(event.Draft{Meta: event.Meta{By: event.NodePrincipal(event.NodeID(node))},
			Event: &event.FeedReceipt{Feed: "arc", First: event.Offset(first), Last: event.Offset(last), Name: file, SHA256: sum}})
	}
	a, b, sums := name(1, 3, ".csv"), name(4, 6, "-room.csv"), name(4, 6, ".sha256")
	receipt("n1", 1, 3, a, write(a, "one"))
	receipt("n1", 4, 6, sums, write(sums, fmt.Sprintf("%x  %s\n", write(b, "two"), b)))
	receipt("n2", 7, 9, name(7, 9, ".csv"), []byte("on the disk of n2"))
	write(name(10, 12, ".csv"), "not finished")
	write("other-"+a, "of another feed")
	list, run := receiptsOf(t, l)
	w := newWatch(list)
	look := func(want string) {
		t.Helper()
		projectionstest.Wait(t, run, l.Head().Offset)
		found, err := w.Look(t.Context(), archivewatch.Settings{Dir: dir}, l.Head().At)
		noError(t, err)
		if got := faultsOfN1(found); found.Unreadable != nil || fmt.Sprint(got) != want {
			t.Errorf("got %v, %v\nwant %s", got, found.Unreadable, want)
		}
	}
	look("[]")
	forged := name(2, 3, ".csv")
	write(forged, "three")
	write(b, "tw0")
	if err := os.Remove(filepath.Join(dir, a)); err != nil {
		t.Fatal(err)
	}
	look(fmt.Sprintf("[{%s missing 1 3} {%s foreign 0 0} {%s altered 4 6}]", a, forged, b))
	write(a, "one")
	write(b, "two")
	if err := os.Remove(filepath.Join(dir, forged)); err != nil {
		t.Fatal(err)
	}
	look("[]")

	// A file of a cut that was never made, and an altered copy of a file that users share.
	l.Add(event.Draft{Event: &event.FeedCut{Feed: "arc", First: 10, Last: 12}})
	shared := event.FileUploaded{File: "0aa0a000-0000-4000-8000-0000000000f1", Extension: "txt",
		SHA256: write(".other", "shared")}
	l.Add(event.Draft{Event: &shared})
	if err := os.Mkdir(filepath.Join(dir, compliance.ContentsDir), 0o700); err != nil {
		t.Fatal(err)
	}
	ahead, copied := name(10, 13, ".csv"), compliance.ContentsDir+"/"+shared.File.Name("txt")
	write(ahead, "foreign")
	write(copied, "shared")
	look("[]") // the cut may not be known here yet
	for _, n := range []string{ahead, name(10, 12, ".csv")} {
		if err := os.Chtimes(filepath.Join(dir, n), time.Time{}, l.Now().UTC().Add(-time.Hour)); err != nil {
			t.Fatal(err)
		}
	}
	write(copied, "5hared")
	look(fmt.Sprintf("[{%s foreign 0 0} {%s altered 0 0}]", ahead, copied))
	write(copied, "shared")
	if err := os.Remove(filepath.Join(dir, ahead)); err != nil {
		t.Fatal(err)
	}
	look("[]")

	// A file beside the copies that nobody has shared.
	planted := compliance.ContentsDir + "/0aa0a000-0000-4000-8000-0000000000f2.txt"
	write(planted, "foreign")
	look("[]") // its event may not be known here yet
	if err := os.Chtimes(filepath.Join(dir, planted), time.Time{}, l.Now().UTC().Add(-time.Hour)); err != nil {
		t.Fatal(err)
	}
	look(fmt.Sprintf("[{%s foreign 0 0}]", planted))
	if err := os.Remove(filepath.Join(dir, planted)); err != nil {
		t.Fatal(err)
	}

	// The time of a change can be forged.
	info, err := os.Stat(filepath.Join(dir, a))
	if err != nil {
		t.Fatal(err)
	}
	write(a, "0ne")
	if err := os.Chtimes(filepath.Join(dir, a), time.Time{}, info.ModTime()); err != nil {
		t.Fatal(err)
	}
	look(fmt.Sprintf("[{%s altered 1 3}]", a))
	write(a, "one")

	// Without the list nobody can tell which files belong to its cut.
	if err := os.Remove(filepath.Join(dir, sums)); err != nil {
		t.Fatal(err)
	}
	w = newWatch(list)
	look(fmt.Sprintf("[{%s missing 4 6}]", sums))
}

// The files in the earlier directory of a feed are compared too, also after the feed was removed. Those that were moved to another
// one of its directories are compared there.
func TestWatchEarlierDirectory(t *testing.T) {
	l, old, present := projectionstest.NewLog(t), t.TempDir(), t.TempDir()
	set := func(feed, dir string) {
		l.Add(event.Draft{Event: &event.FeedSet{Feed: feed, Info: event.FeedInfo{Options: []event.FeedOption{{Name: "dir", Value: dir}}}}})
	}
	deliver := func(node, feed string, n int, dir string) string {
		t.Helper()
		name, text := fmt.Sprintf("%s-%020d-%020d.csv", feed, n, n), []byte(fmt.Sprint("text ", n))
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o600); err != nil {
			t.Fatal(err)
		}
		sum := sha256.Sum256(text)
		l.Add(event.Draft{Meta: event.Meta{By: event.NodePrincipal(event.NodeID(node))}, Event: &event.FeedReceipt{Feed: feed, First: event.Offset(n), Last: event.Offset(n), Name: name, SHA256: sum[:]}})
		return name
	}
	set("arc", old+"/")
	a, b, c := deliver("n1", "arc", 1, old), deliver("n1", "arc", 2, old), deliver("n1", "arc", 3, old)
	set("arc", present)
	deliver("n1", "arc", 4, present)
	set("gone", old)
	deliver("n1", "gone", 1, old)
	l.Add(event.Draft{Event: &event.FeedRemoved{Feed: "gone"}})
	set("other", "/srv/other")
	deliver("n2", "other", 1, t.TempDir())
	set("mail", "")
	deliver("n1", "mail", 1, t.TempDir())

	list, run := receiptsOf(t, l)
	projectionstest.Wait(t, run, l.Head().Offset)
	dirs, err := compliance.DeliveredDirs(list, "n1")
	if err != nil || fmt.Sprint(dirs) != fmt.Sprint(map[string][]string{"arc": {old, present}, "gone": {old}}) {
		t.Errorf("%v %v", dirs, err)
	}
	w := newWatch(list)
	look := func(want string) {
		t.Helper()
		found, err := w.Look(t.Context(), archivewatch.Settings{Dir: present}, l.Head().At)
		noError(t, err)
		if got := faultsOfN1(found); found.Unreadable != nil || fmt.Sprint(got) != want {
			t.Errorf("got %v, %v\nwant %s", got, found.Unreadable, want)
		}
	}
	look("[]")
	for _, err := range []error{os.Remove(filepath.Join(old, a)), os.WriteFile(filepath.Join(old, b), []byte("changed"), 0o600), os.Rename(filepath.Join(old, c), filepath.Join(present, c))} {
		if err != nil {
			t.Fatal(err)
		}
	}
	look(fmt.Sprintf("[{%s missing 1 1} {%s altered 2 2}]", a, b))
}
