package node

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/app/internal/backup"
	"parley/app/internal/config"
	"parley/internal/storage/destination"
	"parley/internal/storage/s3/s3test"
	"parley/internal/testutil/auditlog"
	"parley/log/event"
)

// The leader makes backups, health tells when it cannot, and the next leader continues them.
func TestScheduledBackups(t *testing.T) {
	t.Parallel()
	server, secret := s3test.New(t), filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret, []byte("secret"), 0o600); err != nil {
		t.Fatal(err)
	}
	mark(t, destination.Place{Bucket: server.Open(t)})
	server.Down(true)
	x := newTrio(t, func(c *config.Config) {
		c.Backup.Every = time.Second
		c.Backup.S3 = config.S3{Endpoint: server.URL, Bucket: s3test.Bucket, Region: "r", AccessKey: "key", SecretKeyFile: secret}
	})
	leader := func(what string, is func(*Node) bool) (i int) {
		t.Helper()
		for late := time.Now().Add(2 * time.Minute); time.Now().Before(late); time.Sleep(20 * time.Millisecond) {
			if i = slices.IndexFunc(x.nodes, func(n *Node) bool { return n != nil && n.agent.IsLeader() && is(n) }); i >= 0 {
				return i
			}
		}
		t.Fatal("no leader ", what)
		return 0
	}
	leader("warns", func(n *Node) bool {
		err := n.backupProblem()
		return err != nil && strings.Contains(err.Error(), "SlowDown")
	})
	server.Down(false)
	first := leader("has a backup", func(n *Node) bool { return n.backupProblem() == nil })
	leader("looks at the files", func(n *Node) bool { return !n.backups.Seen().At.IsZero() })
	x.stop(first)
	stopped := time.Now()
	next := x.nodes[leader("goes on", func(n *Node) bool { return n.backups.Last().After(stopped) })]

	set, err := (&backup.Place{Bucket: server.Open(t)}).Open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	r, err := set.Apply(t.Context(), backup.Moment{}, nil, nil, nil)
	if err != nil || len(r.Parts) < 2 {
		t.Fatalf("%v: %v", server.Names(), err)
	}
	auditlog.All(t, next.log).Where(func(e event.Envelope) bool {
		return e.Kind() == event.KindAdminRead && e.By == event.NodePrincipal(next.id) && e.Offset <= r.Event
	}).Await(1)
}
