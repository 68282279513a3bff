package node

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"parley/app/internal/config"
	"parley/internal/rules/chatcmd"
	"parley/internal/testutil/suite"
	"parley/projections/chat"
)

// Each node has a directory of its own.
func TestArchiveFileIsMissedByAllNodesUntilItIsRetired(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	x := newTrio(t, func(c *config.Config) {
		dir := filepath.Join(filepath.Dir(c.TLS.Key), "own")
		c.Feeds = []config.Feed{{Name: "arc", Adapter: "jsonl", Dir: dir, Every: time.Second}}
	})
	var feed chat.Feed
	until(t, "a delivery", func() bool {
		feed, _ = x.nodes[0].views.State().Feed("arc")
		return feed.Last.Name != ""
	})
	allSay := func(want string) {
		t.Helper()
		for _, n := range x.nodes {
			until(t, want, func() bool {
				return n.archives.Holdings("arc").UpTo >= feed.Receipt && n.archives.SkippedFiles() == "" &&
					strings.Contains(fmt.Sprint(n.archives.WrongFiles()), want)
			})
		}
	}
	allSay("<nil>")
	for _, c := range x.cfg {
		if err := os.RemoveAll(filepath.Join(c.Feeds[0].Dir, feed.Last.Name)); err != nil {
			t.Fatal(err)
		}
	}
	allSay(feed.Last.Name + " is missing")
	retire := &chatcmd.RetireDeliveries{Feed: "arc", Last: feed.Receipt, Until: feed.At}
	if _, err := x.nodes[0].agent.Submit(t.Context(), retire); err != nil {
		t.Fatal(err)
	}
	allSay("<nil>")
}
