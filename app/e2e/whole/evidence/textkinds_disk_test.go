package evidence

import (
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/app/internal/datadir"
	"parley/internal/testutil/diskscan"
	"parley/internal/text/textkinds"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/snapshots"
	"parley/projections/state"
)

// wordsByKind returns the word of each kind of text, by the kind's name.
func wordsByKind() map[string]string {
	words := map[string]string{}
	for _, kind := range textkinds.All() {
		words[kind.Name] = wordOf(kind)
	}
	return words
}

// checkDisksAreReadable shows that the test would see a word that stays in any of a node's stores. A restart moves the
// words into the files in which they stay for long.
func (r *textRoom) checkDisksAreReadable() {
	roomState := chat.NewState()
	for _, e := range r.pool.StoredEvents(r.pool.Nodes[0]) {
		must(r.t, roomState.Fold(e, nil))
	}
	r.pool.AwaitProjections()
	r.pool.Stop()
	for _, node := range r.pool.Nodes {
		r.writeSnapshot(node, roomState)
	}
	r.pool.Start()
	r.pool.AwaitProjections()

	for _, node := range r.pool.Nodes {
		for place, kind := range map[string]*textkinds.Kind{
			"log/": textkinds.BlockedTexts, "views/0": textkinds.Messages, "search/": textkinds.Messages,
			"views/snapshots/": textkinds.NotificationWords, "files/": textkinds.FileNames,
		} {
			isThere := func(file string) bool { return strings.HasPrefix(file, place) }
			pooltest.Until(r.t, kind.Name+" in "+place, func() bool {
				return slices.ContainsFunc(diskscan.Find(r.t, node.Data, wordsByKind())[kind.Name], isThere)
			})
		}
	}
}

// writeSnapshot gives a stopped node the snapshot that it would write by itself only after 100,000 events.
func (r *textRoom) writeSnapshot(node *pooltest.Node, roomState *chat.State) {
	store, err := snapshots.Open(snapshots.Options{
		Dir: filepath.Join(node.Data, datadir.Views, "snapshots"), Version: new(state.Rooms).Version(),
	})
	must(r.t, err)
	must(r.t, store.Take(roomState))
}

// checkDisksLack checks that no node has some words, by the names of their kinds, in a file or an event.
func (r *textRoom) checkDisksLack(words map[string]string) {
	isSharedFile := func(file string) bool { return strings.HasPrefix(file, datadir.Files+"/") }
	for _, node := range r.pool.Nodes {
		events, err := json.Marshal(r.pool.StoredEvents(node))
		must(r.t, err)
		found := diskscan.Find(r.t, node.Data, words)
		for kind, word := range words {
			if files := slices.DeleteFunc(found[kind], isSharedFile); len(files) > 0 {
				r.t.Errorf("node %s still has %s in %v", node.ID, kind, files)
			}
			if strings.Contains(string(events), word) {
				r.t.Errorf("node %s still has %s in an event", node.ID, kind)
			}
		}
	}

	r.startFileCleanup()
	for _, node := range r.pool.Nodes {
		r.awaitFileCleanup(node, words)
	}
}

// awaitFileCleanup waits until a node's files have none of some words. The cleanup at a node's start may come before
// the node knows that it may delete, so the node gets further starts while the other nodes run.
func (r *textRoom) awaitFileCleanup(node *pooltest.Node, words map[string]string) {
	const starts, waitPerStart = 8, 5 * time.Second
	var left map[string][]string
	isClean := func() bool {
		left = diskscan.Find(r.t, node.Data, words)
		return len(left) == 0
	}
	for range starts {
		if pooltest.Within(waitPerStart, isClean) {
			return
		}
		r.t.Logf("node %s starts again, because it has %v", node.ID, left)
		node.Stop()
		r.pool.Start()
	}
	if !isClean() {
		r.t.Errorf("after the cleanup of shared files, node %s has %v", node.ID, left)
	}
}

// startFileCleanup lets the nodes delete the contents of Alice's files. A node does that at its start and then every 15
// minutes, and spares the contents that it has stored just now.
func (r *textRoom) startFileCleanup() {
	pooltest.Until(r.t, "the removal of the shared files", func() bool { return r.countSharedFiles() == 0 })
	r.pool.AwaitProjections()
	r.pool.Stop()
	anHourAgo := time.Now().Add(-time.Hour)
	backdate := func(path string, _ fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		return os.Chtimes(path, anHourAgo, anHourAgo)
	}
	for _, node := range r.pool.Nodes {
		must(r.t, filepath.WalkDir(filepath.Join(node.Data, datadir.Files), backdate))
	}
	r.pool.Start()
}

// countSharedFiles returns how many files were uploaded and not removed.
func (r *textRoom) countSharedFiles() (count int) {
	for _, e := range r.pool.StoredEvents(r.pool.Nodes[0]) {
		switch stored := e.Event.(type) {
		case *event.FileUploaded:
			count++
		case *event.FilesRemoved:
			count -= len(stored.Files)
		}
	}
	return count
}
