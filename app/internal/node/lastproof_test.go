package node

import (
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"parley/app/internal/config"
	"parley/compliance/proof"
	"parley/internal/storage/s3/s3test"
	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat"
)

func TestLeaderStoresTheLastProofOfARemovedFeed(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	server := s3test.NewLocked(t)
	bucket := config.S3{Endpoint: server.URL, Bucket: s3test.Bucket, Region: "us-east-1", AccessKey: "key",
		SecretKeyFile: filepath.Join(t.TempDir(), "secret")}
	if err := os.WriteFile(bucket.SecretKeyFile, []byte("secret"), 0o600); err != nil {
		t.Fatal(err)
	}
	x := newTrio(t, func(c *config.Config) { c.LockedBuckets = []config.S3{bucket} })
	nodes := slices.Clone(x.nodes)
	knowsRemoval := func(n *Node) bool {
		fd, _ := n.views.State().Feed("vault")
		return fd.Removed
	}
	server.Intercept(func(w http.ResponseWriter, r *http.Request, serve http.HandlerFunc) {
		if strings.HasSuffix(r.URL.Path, proof.ProofSuffix) && !slices.ContainsFunc(nodes, knowsRemoval) {
			s3test.Refuse(w, http.StatusForbidden, "AccessDenied")
			return
		}
		serve(w, r)
	})
	submit := func(c chat.Command) {
		if _, err := x.nodes[0].agent.Submit(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}
	options := []event.FeedOption{{Name: "bucket", Value: s3test.Bucket}, {Name: "lock", Value: "1d"}}
	submit(&chat.SetFeed{Feed: "vault", Info: event.FeedInfo{Adapter: "jsonl", Options: options}})
	until(t, "a delivery without its proof", func() bool {
		for _, n := range x.nodes {
			if err := n.archives.Failing(); err != nil && strings.Contains(err.Error(), "their proof") {
				return true
			}
		}
		return false
	})
	submit(&chat.RemoveFeed{Feed: "vault"})
	until(t, "the proof", func() bool {
		for name := range server.Objects() {
			if strings.HasSuffix(name, proof.ProofSuffix) {
				return true
			}
		}
		return false
	})
}
