package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"parley/app/internal/config"
	"parley/app/internal/datadir"
	"parley/compliance/adaptertest"
	"parley/internal/base/jobs"
	"parley/internal/storage/destination"
	"parley/internal/storage/s3/s3test"
	"parley/internal/testutil/manual"
	"parley/log/event"
	"parley/webfront/ops"
)

// These tests follow from the table of jobs. They keep each row's conditions, and replace its work.

// standIns do the work of all jobs of a pool: a run lasts until it is ended, or told to fail.
type standIns struct {
	fail chan struct{} // closed to make all runs fail

	mu      sync.Mutex
	rows    map[jobOnNode]jobs.Job // as they are in the table
	running map[jobOnNode]int
}

type jobOnNode struct {
	name string
	node event.NodeID
}

func (s *standIns) replace(node event.NodeID, job jobs.Job) jobs.Job {
	key := jobOnNode{job.Name, node}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.rows[key] = job
	job.Run = func(ctx context.Context) error {
		s.count(key, 1)
		defer s.count(key, -1)
		select {
		case <-ctx.Done():
		case <-s.fail:
		}
		return errors.New("a planted fault")
	}
	job.Subjects, job.Problem, job.ProblemOf = nil, nil, nil
	job.StartsLate, job.Rest, job.Retry, job.HangsAfter = false, 0, time.Millisecond, jobs.Never
	return job
}

func (s *standIns) count(key jobOnNode, change int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.running[key] += change
}

// awaitRuns waits until each job for which shouldRun is true runs once, and no other job runs.
func (s *standIns) awaitRuns(t *testing.T, shouldRun func(event.NodeID, *jobs.Job) bool) {
	t.Helper()
	var wrong []jobOnNode
	defer func() {
		if len(wrong) > 0 {
			t.Logf("these run too often or too seldom: %v", wrong)
		}
	}()
	until(t, "the right jobs run", func() bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		wrong = nil
		for key, job := range s.rows {
			if runs := s.running[key]; runs > 1 || (runs == 1) != shouldRun(key.node, &job) {
				wrong = append(wrong, key)
			}
		}
		return len(wrong) == 0
	})
}

// poolWithAllJobs configures a pool with every feature that has a job.
func poolWithAllJobs(t *testing.T, nodes int) (*trio, *standIns) {
	const unused = "127.0.0.1:1"
	backups := t.TempDir()
	x := configurePool(t, nodes, slog.New(slog.DiscardHandler), func(c *config.Config) {
		c.Scrub = config.Scrub{Every: time.Hour, CompareEvery: time.Hour}
		c.Backup.Dir, c.Files.Clamd = backups, unused
		c.OIDC.Issuer, c.OIDC.ClientID = "https://"+unused, "parley"
		c.TLS.ACME = config.ACME{Directory: "https://" + unused, Names: []string{"chat.contoso.test"}}
		c.Mail = config.Mail{Server: "relay", From: "chat@contoso.test", MissedAfter: time.Hour}
		c.Push = config.Push{Services: []string{"https://" + unused}, Contact: "ops@contoso.test"}
	})
	s := &standIns{fail: make(chan struct{}), rows: map[jobOnNode]jobs.Job{}, running: map[jobOnNode]int{}}
	times := defaultTiming
	times.alterJob = s.replace
	x.timing = &times
	return x, s
}

// keepFilesInBucket exchanges the jobs of files on disks for those of files in S3.
func keepFilesInBucket(t *testing.T, c *config.Config) {
	secret := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret, []byte("secret"), 0o600); err != nil {
		t.Fatal(err)
	}
	c.Files.S3 = config.S3{
		Endpoint: s3test.New(t).URL, Bucket: s3test.Bucket, Region: "r", AccessKey: "key", SecretKeyFile: secret,
	}
}

func markBucketOfFiles(t *testing.T, n *Node) {
	bucket, err := n.cfg.Files.S3.Open()
	if err != nil {
		t.Fatal(err)
	}
	place := destination.Place{Bucket: bucket}
	until(t, "the pool has a directory in the bucket", func() bool {
		place.Dir, err = n.views.Files.Rows.Pool()
		return err == nil
	})
	mark(t, place)
}

func TestEveryJobRunsOnceAfterDrainsAndElections(t *testing.T) {
	t.Parallel()
	x, s := poolWithAllJobs(t, 3)
	x.start()
	for _, n := range x.nodes {
		until(t, "the node is drained", func() bool { return n.admin().Drain(t.Context()) == nil })
		if err := n.admin().Resume(t.Context()); err != nil {
			t.Fatal(err)
		}
		until(t, "the node leads", func() bool {
			for _, other := range x.nodes {
				if other != n && other.raft.IsLeader() {
					_ = other.raft.Transfer(t.Context(), n.id) // it is repeated
				}
			}
			return n.raft.IsLeader()
		})
		s.awaitRuns(t, func(node event.NodeID, job *jobs.Job) bool {
			return !job.LeaderOnly || string(node) == n.Leader()
		})
	}
}

func TestEveryFailingJobShowsInHealth(t *testing.T) {
	t.Parallel()
	x, s := poolWithAllJobs(t, 1)
	keepFilesInBucket(t, &x.cfg[0])
	x.start()
	markBucketOfFiles(t, x.nodes[0]) // or the check of files reports the missing mark instead
	close(s.fail)
	checks := x.nodes[0].checks()
	for _, job := range s.rows {
		name := cmp.Or(job.Check, jobs.DefaultCheck)
		i := slices.IndexFunc(checks, func(c ops.Check) bool { return c.Name == name })
		if i < 0 {
			t.Fatalf("job %s names the check %s, which the node does not have", job.Name, name)
		}
		until(t, "the check "+name+" names "+job.Name, func() bool {
			found := checks[i].Run(t.Context())
			hasOwnProblem := name == "public-certificate" && found != nil // the stand-in orders no certificate
			return hasOwnProblem || strings.Contains(fmt.Sprint(found), "the job "+job.Name+",")
		})
	}
	until(t, "the node is ready, although its jobs fail", x.nodes[0].isReady)
}

func TestNoJobThatWritesOutsideRunsInATrial(t *testing.T) {
	t.Parallel()
	x, s := poolWithAllJobs(t, 1)
	keepFilesInBucket(t, &x.cfg[0])
	x.start()
	s.awaitRuns(t, func(event.NodeID, *jobs.Job) bool { return true })
	x.stop(0)
	if err := datadir.MarkTrial(x.cfg[0].Data); err != nil {
		t.Fatal(err)
	}
	x.start()
	s.awaitRuns(t, func(_ event.NodeID, job *jobs.Job) bool { return !job.Outside })
	for _, name := range []string{"acme", "archive-files", "backup", "backup-destination", "bucket-holds", "feeds",
		"file-bucket-cleanup", "file-bucket-move", "mail", "mail-server", "sign-on-renewal", "sign-on-use",
		"web-push"} {
		if !s.rows[jobOnNode{name, "n1"}].Outside {
			t.Errorf("job %s is not marked as writing outside", name)
		}
	}
	for _, status := range x.nodes[0].jobs.Statuses() {
		if status.Job.Outside && status.State != jobs.OffInTrial {
			t.Errorf("job %s is %s", status.Job.Name, status.State)
		}
	}
}

func TestJobsPage(t *testing.T) {
	t.Parallel()
	x, s := poolWithAllJobs(t, 3)
	keepFilesInBucket(t, &x.cfg[0])
	x.start()
	x.nodes[0].StartJobs(datadir.ReserveJob(t.TempDir()))
	mark := func(yes bool) string {
		if yes {
			return "yes"
		}
		return ""
	}
	rows := map[string]bool{}
	for _, job := range s.rows {
		rows[fmt.Sprintf("| `%s` | %s | %s | %s | %s | `%s` |\n", job.Name, job.Does,
			mark(job.LeaderOnly), mark(job.Deletes), mark(job.Outside), cmp.Or(job.Check, jobs.DefaultCheck))] = true
	}
	const head = "| Job | Work | Leader only | Deletes | Writes outside | Health check |\n|---|---|---|---|---|---|\n"
	table := head + strings.Join(slices.Sorted(maps.Keys(rows)), "")
	manual.Generated(t, "docs/reference/jobs.md", "jobs", table, *adaptertest.Update)
}

func TestOnlyAHangingJobInsideFailsTheStop(t *testing.T) {
	t.Parallel()
	for _, outside := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			n := new(Node)
			n.logger = slog.New(slog.DiscardHandler)
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			answers := make(chan struct{})
			defer close(answers)
			n.jobs.Start(ctx, jobs.Job{Name: "hangs", Outside: outside, Run: jobs.Infallible(func() { <-answers })})
			if ended, err := n.awaitWork(ctx); ended || (err == nil) != outside {
				t.Errorf("outside %v: ended %v, error %v", outside, ended, err)
			}
		})
	}
}
