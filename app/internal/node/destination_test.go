package node

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"parley/app/internal/config"
	"parley/internal/storage/destination"
	"parley/log/event"
)

// mark does what `parley destination mark` does with a new destination.
func mark(t *testing.T, place destination.Place) {
	t.Helper()
	if err := place.Mark(t.Context(), 0o700); err != nil {
		t.Fatal(err)
	}
}

func markedDir(t *testing.T, dir string) string {
	t.Helper()
	mark(t, destination.Place{Dir: dir})
	return dir
}

// markNewDirectories marks the directories that a configuration names for the first time, as an operator does.
func (x *trio) markNewDirectories(c *config.Config) {
	var dirs []string
	if c.Backup.Dir != "" && c.Backup.S3.Endpoint == "" {
		dirs = append(dirs, c.Backup.Dir)
	}
	for _, feed := range c.Feeds {
		dirs = append(dirs, feed.Dir)
	}
	for _, dir := range dirs {
		if _, isKnown := x.knownDirs.LoadOrStore(dir, true); !isKnown {
			markedDir(x.t, dir)
		}
	}
}

func TestUnmarkedDirectoriesGetNothing(t *testing.T) {
	t.Parallel()
	share := t.TempDir()
	backups, archive := filepath.Join(share, "backup"), filepath.Join(share, "archive")
	x := configurePool(t, 1, slog.New(slog.DiscardHandler), func(c *config.Config) {
		c.Backup.Dir = backups
		c.Feeds = []config.Feed{{Name: "arc", Adapter: "jsonl", Dir: archive, Every: time.Second}}
	})
	x.knownDirs.Store(backups, true)
	x.knownDirs.Store(archive, true)
	x.start()
	n := x.nodes[0]
	until(t, "the alerts", func() bool {
		return destination.IsMissing(n.backupProblem()) && n.archives.WrongFiles() != nil &&
			n.archives.Feeds.List()[0].Failures > 0
	})
	if written, err := os.ReadDir(share); err != nil || len(written) > 0 {
		t.Fatalf("the mount point has %v, %v", written, err)
	}
	markedDir(t, backups)
	markedDir(t, archive)
	until(t, "a delivery and a backup", func() bool {
		fd, _ := n.views.State().Feed("arc")
		return fd.Last.Name != "" && !n.backups.Last().IsZero()
	})
}

// Without the share, nothing is written below its mount point and no receipt is issued, even by nodes that have
// never seen its mark. With the share they go on.
func TestShareIsNotMounted(t *testing.T) {
	t.Parallel()
	share := filepath.Join(t.TempDir(), "share")
	x := newTrio(t, func(c *config.Config) {
		c.Backup.Dir, c.Backup.Every = filepath.Join(share, "backup"), time.Second
		c.Feeds = []config.Feed{{Name: "arc", Adapter: "jsonl", Dir: share + "/archive", Every: time.Second}}
	})
	receipt := func() event.Offset {
		fd, _ := x.nodes[0].views.State().Feed("arc")
		return fd.Receipt
	}
	works := func() {
		t.Helper()
		head, since := x.nodes[0].log.Head().Offset, time.Now()
		until(t, "a delivery and a backup", func() bool {
			return receipt() >= head &&
				slices.ContainsFunc(x.nodes, func(n *Node) bool { return n.backups.Last().After(since) })
		})
		for _, n := range x.nodes {
			until(t, "health", func() bool { return n.backups.Err() == nil && n.archives.WrongFiles() == nil })
		}
	}
	refuses := func() {
		t.Helper()
		head := x.nodes[0].log.Head().Offset
		x.write(0, "a")
		for _, n := range x.nodes {
			until(t, "warnings", func() bool {
				return destination.IsMissing(n.backupProblem()) && n.archives.WrongFiles() != nil
			})
		}
		until(t, "a failed delivery", func() bool {
			return slices.ContainsFunc(x.nodes, func(n *Node) bool { return n.archives.Feeds.List()[0].Failures > 0 })
		})
		if written, err := os.ReadDir(share); err != nil || len(written) > 0 || receipt() > head {
			t.Fatalf("the mount point has %v, %v; receipt %d after event %d", written, err, receipt(), head)
		}
	}
	must := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
	restart := func(meanwhile func()) {
		x.stopAll()
		meanwhile()
		for i := range x.nodes {
			x.nodes[i] = x.open(i)
		}
		for i := range x.nodes {
			x.ready(i)
		}
	}
	works()
	restart(func() {
		must(os.Rename(share, share+".away"), os.Mkdir(share, 0o700))
		for _, c := range x.cfg {
			must(os.RemoveAll(filepath.Join(c.Data, "destinations.json")))
		}
	})
	refuses()
	restart(func() { // the share is back, as version 0.3 has left it
		must(os.Remove(share), os.Rename(share+".away", share),
			os.Remove(filepath.Join(share, "backup", destination.MarkName)),
			os.Remove(filepath.Join(share, "archive", destination.MarkName)))
	})
	works()
}
