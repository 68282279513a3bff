package compliance_test

import (
	"crypto/sha256"
	"os"
	"path/filepath"
	"testing"

	"parley/compliance"
	"parley/log/event"
	"parley/projections/projectionstest"
)

func setDirectory(l *projectionstest.Log, feed, dir string) {
	info := event.FeedInfo{Options: []event.FeedOption{{Name: "dir", Value: dir}}}
	l.Add(event.Draft{Event: &event.FeedSet{Feed: feed, Info: info}})
}

// addReceipt adds the receipt for an empty file.
func addReceipt(l *projectionstest.Log, node event.NodeID, feed, name string) {
	sum := sha256.Sum256(nil)
	l.Add(event.Draft{Meta: event.Meta{By: event.NodePrincipal(node)},
		Event: &event.FeedReceipt{Feed: feed, First: 1, Last: 1, Name: name, SHA256: sum[:]}})
}

func TestLacking(t *testing.T) {
	l := projectionstest.NewLog(t)
	filled, emptied, next, unused := t.TempDir(), t.TempDir(), t.TempDir(), t.TempDir()
	cut := func(feed string) { l.Add(event.Draft{Event: &event.FeedCut{Feed: feed}}) }
	for _, dir := range []string{filled, emptied} {
		setDirectory(l, "arc", dir+"/")
		cut("arc")
		addReceipt(l, "n1", "arc", filepath.Base(dir))
	}
	cut("arc")
	setDirectory(l, "arc", next)
	addReceipt(l, "n1", "arc", "under way")
	cut("static")
	addReceipt(l, "n1", "static", "somewhere")
	if err := os.WriteFile(filepath.Join(filled, filepath.Base(filled)), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	list, run := receiptsOf(t, l)
	projectionstest.Wait(t, run, l.Head().Offset)
	for name, c := range map[string]struct {
		dir    string
		static []string
		only   event.NodeID
		lacks  bool
	}{
		"it has its files":                {dir: filled},
		"an empty mount point":            {dir: emptied, lacks: true},
		"a node's own directory":          {dir: emptied, only: "n2"},
		"changed during a delivery":       {dir: next},
		"never used":                      {dir: unused},
		"of a feed in the configuration":  {dir: unused, static: []string{"static"}, lacks: true},
		"and the directory is not there":  {dir: unused + "/gone", static: []string{"static"}, lacks: true},
		"of a feed that has no files yet": {dir: unused, static: []string{"new"}},
	} {
		if r, err := compliance.Lacking(list, c.dir, c.static, c.only); err != nil || (r != nil) != c.lacks {
			t.Errorf("%s: %+v, %v", name, r, err)
		}
	}
}
