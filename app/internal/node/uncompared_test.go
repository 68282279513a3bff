package node

import (
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"parley/app/internal/config"
	"parley/internal/storage/s3/s3test"
	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/ops"
)

func TestDeletionWaitsForAShareThatWasAwayAtTheStart(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	x := newTimeTravel(t)
	startWithoutShare := func(posts int) {
		t.Helper()
		x.must(os.Rename(x.share, x.share+".away"))
		x.start()
		err := x.nodes[0].deletion.Check()
		if err == nil || !strings.Contains(err.Error(), "mark in "+x.share) || x.nodes[0].erasableUpTo() != 0 {
			t.Errorf("texts are erased up to event %d, and the guard says: %v", x.nodes[0].erasableUpTo(), err)
		}
		if losses, err := x.nodes[0].suspectedLosses(t.Context()); len(losses) != 1 {
			t.Errorf("proofs state the losses %v: %v", losses, err)
		}
		if !x.nodes[0].defersErasures(t.Context()) {
			t.Error("a removal would erase")
		}
		x.post(posts)
		x.must(os.Rename(x.share+".away", x.share))
	}
	x.talk(1)
	x.stop(0)
	startWithoutShare(0)
	until(t, "deletion goes on", func() bool { return x.nodes[0].deletion.Check() == nil })
	if s := x.state(); s.IDFloor() == 0 || s.RecoveryIDFloor() != 0 || s.Timeline() != 0 {
		t.Errorf("the floors are %d and %d on timeline %d", s.IDFloor(), s.RecoveryIDFloor(), s.Timeline())
	}

	x.copyDisk()
	x.talk(20)
	x.putBack(rand.New(rand.NewPCG(0, 0)))
	startWithoutShare(60) // so that the audit log is longer than the marks say
	until(t, "the rollback is recorded", func() bool {
		if x.nodes[0].deletion.Check() == nil {
			t.Fatal("the old disk may delete")
		}
		return x.state().Timeline() != 0
	})
	checks := x.nodes[0].checks()
	err := checks[slices.IndexFunc(checks, func(c ops.Check) bool { return c.Name == "deletion" })].Run(t.Context())
	for _, want := range []string{"found on an old copy of its data", x.share, "verify --timeline 0 "} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the health check does not say %q: %v", want, err)
		}
	}
	t.Log(err)
	x.talk(1) // it fails if an id is used again
}

// vault is WORM storage that can be away, with the command that sets a feed to it.
type vault struct {
	buckets []config.S3
	feed    *chat.SetFeed
	away    atomic.Bool
}

func newVault(t *testing.T) *vault {
	server := s3test.NewLocked(t)
	bucket := config.S3{Endpoint: server.URL, Bucket: s3test.Bucket, Region: "us-east-1", AccessKey: "key",
		SecretKeyFile: filepath.Join(t.TempDir(), "secret")}
	if err := os.WriteFile(bucket.SecretKeyFile, []byte("secret"), 0o600); err != nil {
		t.Fatal(err)
	}
	options := []event.FeedOption{{Name: "bucket", Value: s3test.Bucket}, {Name: "lock", Value: "1d"}}
	v := &vault{buckets: []config.S3{bucket},
		feed: &chat.SetFeed{Feed: "vault", Info: event.FeedInfo{Adapter: "jsonl", Options: options}}}
	server.Intercept(func(w http.ResponseWriter, r *http.Request, serve http.HandlerFunc) {
		if v.away.Load() {
			s3test.Refuse(w, http.StatusForbidden, "AccessDenied")
			return
		}
		serve(w, r)
	})
	return v
}

func expectWaitForVault(t *testing.T, n *Node) {
	t.Helper()
	err := n.deletion.Check()
	if err == nil || !strings.Contains(err.Error(), "bucket of feed vault") || n.erasableUpTo() != 0 {
		t.Errorf("texts are erased up to event %d, and the guard says: %v", n.erasableUpTo(), err)
	}
	if !n.mayBeRolledBack() {
		t.Error("the senders of proofs get no warning")
	}
}

func TestDeletionWaitsForABucketThatWasAwayAtTheStart(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	x, v := newTimeTravel(t), newVault(t)
	admin := chat.Origin{By: "admin:test", Trusted: true}
	for _, feed := range travellingFeeds { // only the bucket is to reveal the rollback
		x.do(admin, &chat.RemoveFeed{Feed: feed})
	}
	x.cfg[0].LockedBuckets, x.cfg[0].Backup.Dir = v.buckets, ""
	x.restart(nil)
	x.do(admin, v.feed)
	deliver := func() {
		last := x.post(1)
		until(t, "a delivery", func() bool { return x.nodes[0].archives.Delivered() >= last.Offset })
	}
	deliver()
	x.copyDisk()
	deliver()
	x.putBack(rand.New(rand.NewPCG(0, 0)))
	v.away.Store(true)
	x.start()
	expectWaitForVault(t, x.nodes[0])
	x.post(60) // a cut of these would reach beyond the lost delivery
	x.do(admin, v.feed)
	until(t, "the feed fails", func() bool {
		err := x.nodes[0].archives.Failing()
		return err != nil && strings.Contains(err.Error(), "feed vault: ")
	})
	v.away.Store(false)
	until(t, "the rollback is recorded", func() bool {
		if x.nodes[0].deletion.Check() == nil {
			t.Fatal("the old disk may delete")
		}
		return x.state().Timeline() != 0
	})
}

func TestFollowerWaitsForABucketUntilItIsBackOrUnused(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	v := newVault(t)
	x := newTrio(t, func(c *config.Config) { c.LockedBuckets = v.buckets })
	submit := func(c chat.Command) {
		if _, err := x.nodes[0].agent.Submit(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}
	submit(v.feed)
	var feed chat.Feed
	until(t, "a delivery", func() bool {
		feed, _ = x.nodes[0].views.State().Feed("vault")
		return feed.Last.Lock.Bucket != ""
	})
	i := slices.IndexFunc(x.nodes, func(n *Node) bool { return n.id != feed.Owner && !n.agent.IsLeader() })
	for _, remedy := range []func(){
		func() { v.away.Store(false) },
		func() { submit(&chat.RemoveFeed{Feed: "vault"}) },
	} {
		x.stop(i)
		v.away.Store(true)
		x.nodes[i] = x.open(i)
		x.ready(i)
		expectWaitForVault(t, x.nodes[i])
		remedy()
		until(t, "the follower stops waiting", func() bool { return !x.nodes[i].mayBeRolledBack() })
	}
}
