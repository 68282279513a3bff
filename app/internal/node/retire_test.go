package node

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"parley/app/internal/apiclient"
	"parley/app/internal/config"
	"parley/app/internal/ediscovery"
	"parley/internal/rules/chatcmd"
	"parley/internal/storage/s3/s3test"
	"parley/internal/testutil/suite"
	"parley/log/event"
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

func TestProofAfterRetirementExaminesTheWholeBucket(t *testing.T) {
	t.Parallel()
	x, server := newTimeTravel(t), s3test.NewLocked(t)
	x.stop(0)
	x.cfg[0].LockedBuckets = []config.S3{{Endpoint: server.URL, Bucket: s3test.Bucket, Region: "us-east-1",
		AccessKey: "key", SecretKeyFile: filepath.Join(t.TempDir(), "secret")}}
	x.must(os.WriteFile(x.cfg[0].LockedBuckets[0].SecretKeyFile, []byte("secret"), 0o600))
	x.start()
	admin := chat.Origin{By: "admin:test", Trusted: true}
	options := []event.FeedOption{{Name: "bucket", Value: s3test.Bucket}, {Name: "lock", Value: "1d"}}
	x.do(admin, &chat.SetFeed{Feed: "vault", Info: event.FeedInfo{Adapter: "jsonl", Options: options}})
	x.talk(1)
	feed, _ := x.state().Feed("vault")
	x.do(admin, &chatcmd.RetireDeliveries{Feed: "vault", Last: feed.Receipt, Until: feed.At})
	x.talk(1)
	for name, versions := range server.Objects() {
		if folder, found := strings.CutSuffix(name, feed.Last.Name); found {
			server.Set(folder+"zzz", versions...)
		}
	}
	client, err := apiclient.New(apiclient.Options{Dir: x.poolDir()})
	x.must(err)
	written, err := ediscovery.Write(t.Context(), client, ediscovery.Options{Feed: "vault", Out: t.TempDir()})
	x.must(err)
	if faults := written.Bucket.Faults; len(faults) != 1 || faults[0].What != "foreign" {
		t.Errorf("faults: %v", faults)
	}
	if _, err := os.Stat(filepath.Join(written.Dir, feed.Last.Name)); err == nil {
		t.Error("the proof contains a retired file")
	}
}
