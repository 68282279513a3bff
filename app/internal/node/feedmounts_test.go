package node

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/app/internal/backup"
	"parley/app/internal/config"
	"parley/internal/testutil/suite"
	"parley/projections/chat"
)

// mountedFeed is a pool with one feed. The mount of each node is a symbolic link.
type mountedFeed struct {
	*trio
	points string
	users  int
}

func newMountedFeed(t *testing.T, nodes int, dirOf func(node string) string) *mountedFeed {
	x := &mountedFeed{trio: &trio{t: t}, points: t.TempDir()}
	x.trio = newPool(t, nodes, slog.New(slog.DiscardHandler), func(c *config.Config) {
		dir := x.mount(c.Node, dirOf(c.Node))
		c.Feeds = []config.Feed{{Name: "arc", Adapter: "jsonl", Dir: dir, Every: time.Second}}
	})
	return x
}

func (x *mountedFeed) mount(node, dir string) (point string) {
	point = filepath.Join(x.points, node)
	if err := errors.Join(os.Symlink(dir, point+".new"), os.Rename(point+".new", point)); err != nil {
		x.t.Fatal(err)
	}
	return point
}

func (x *mountedFeed) feed() chat.Feed {
	fd, _ := x.nodes[0].views.State().Feed("arc")
	return fd
}

func (x *mountedFeed) owner() *Node {
	return x.nodes[slices.IndexFunc(x.nodes, func(n *Node) bool { return n.id == x.feed().Owner })]
}

// change writes an event, and returns whether the feed has delivered it.
func (x *mountedFeed) change() (delivered func() bool) {
	head := x.nodes[0].log.Head().Offset
	x.users++
	x.write(0, fmt.Sprint("user", x.users))
	return func() bool { return x.feed().Receipt > head && x.feed().CutLast == 0 }
}

func (x *mountedFeed) refusesOldCopy() bool {
	return strings.Contains(x.owner().archives.Feeds.List()[0].LastError, "is an old copy of the archive")
}

// copyOf copies a share between two deliveries.
func (x *mountedFeed) copyOf(share string) (dir string) {
	until(x.t, "a copy", func() bool {
		dir = x.t.TempDir()
		return os.CopyFS(dir, os.DirFS(share)) == nil
	})
	return dir
}

func TestOwnerWritesNothingToAStaleCopy(t *testing.T) {
	t.Parallel()
	share := t.TempDir()
	x := newMountedFeed(t, 3, func(string) string { return share })
	until(t, "a delivery", x.change())
	stale := x.copyOf(share)
	until(t, "a delivery that the copy lacks", x.change())
	for _, n := range x.nodes {
		x.mount(string(n.id), stale)
	}
	delivered := x.change()
	until(t, "the refusal", x.refusesOldCopy)
	if delivered() {
		t.Fatal("the feed has delivered to the copy")
	}
	if _, err := backup.MarkAt(t.Context(), stale); err != nil {
		t.Fatal(err)
	}
	until(t, "a delivery to the copy that an operator has chosen", delivered)
}

func TestFeedLeavesAStaleCopy(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	share := t.TempDir()
	x := newMountedFeed(t, 3, func(string) string { return share })
	until(t, "a delivery", x.change())
	stale := x.copyOf(share)
	until(t, "a delivery that the copy lacks", x.change())
	x.mount(string(x.owner().id), stale)
	until(t, "a delivery of another node", x.change())
	if _, err := os.Stat(filepath.Join(share, x.feed().Last.Name)); err != nil {
		t.Error(err)
	}
}

func TestArchiveMovesToACompleteCopy(t *testing.T) {
	t.Parallel()
	share := t.TempDir()
	x := newMountedFeed(t, 3, func(string) string { return share })
	until(t, "a delivery", x.change())
	x.stopAll()
	moved := x.copyOf(share)
	for i, c := range x.cfg {
		x.mount(c.Node, moved)
		x.nodes[i] = x.open(i)
	}
	for i := range x.nodes {
		x.ready(i)
	}
	until(t, "a delivery to the copy", x.change())
}

// Another program has taken the files, so only the mark tells the archive from its old copy.
func TestSingleServerTellsAnEmptiedArchiveFromItsOldCopy(t *testing.T) {
	t.Parallel()
	share := t.TempDir()
	x := newMountedFeed(t, 1, func(string) string { return share })
	collect := func() {
		files, _ := filepath.Glob(filepath.Join(share, "arc-*")) // the pattern is valid
		for _, file := range files {
			if err := os.Remove(file); err != nil {
				t.Fatal(err)
			}
		}
	}
	until(t, "a delivery", x.change())
	collect()
	stale := x.copyOf(share)
	until(t, "a delivery to the emptied archive", x.change())
	x.mount("n1", stale)
	delivered := x.change()
	until(t, "the refusal", x.refusesOldCopy)
	if files, _ := filepath.Glob(filepath.Join(stale, "arc-*")); len(files) > 0 {
		t.Fatalf("the copy has got %v", files)
	}
	x.mount("n1", share)
	until(t, "a delivery to the share", delivered)
}

func TestLostOwnersFeedGoesToADirectoryThatIsMarkedAsNew(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	x := newMountedFeed(t, 3, func(string) string { return t.TempDir() })
	until(t, "a delivery", x.change())
	lost := slices.Index(x.nodes, x.owner())
	x.stop(lost)
	next := (lost + 1) % len(x.nodes)
	survivor := x.nodes[next]
	head := survivor.log.Head().Offset
	x.write(next, "later")
	until(t, "a delivery of another node", func() bool {
		fd, _ := survivor.views.State().Feed("arc")
		return fd.Receipt > head
	})
}
