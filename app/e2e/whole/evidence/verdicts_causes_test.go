package evidence

// This file causes each kind of gap, for verdictTable.

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/compliance/adaptertest"
	"parley/internal/admin/adminapi"
	"parley/internal/export/verdict"
	"parley/internal/storage/s3/s3test"
	"parley/log/event"
)

// restart starts the stopped pool, which must not take that for a rollback.
func (s *proofSender) restart() {
	s.pool.Start()
	preview := pooltest.Decode[adminapi.PoolResumed](s.t, s.pool.Admin().Do("POST /resume?what_if=true {}"))
	if len(preview.Ended) > 0 {
		s.t.Fatalf("a restart has paused deletion: %+v", preview.Ended)
	}
}

// resume ends the pause of automatic deletion, which must have a cause.
func (s *proofSender) resume(cause string) {
	pauses := pooltest.Decode[adminapi.PoolResumed](s.t, s.pool.Admin().Do("POST /resume {}")).Ended
	if len(pauses) == 0 || pauses[len(pauses)-1].Cause != cause {
		s.t.Fatalf("after a %s the pauses are %+v", cause, pauses)
	}
}

// restoreWithPausedFeeds replaces the pool with a restored one. options are those of `parley backup restore`.
func (s *proofSender) restoreWithPausedFeeds(options ...string) {
	s.deliverAndBackUp()
	s.copyOfBucket()
	s.pool.Stop()
	signingKey := filepath.Join(s.pool.Nodes[0].Dir, "pool.key")
	s.pool = s.pool.Restore(s.backupDir(), append(options, "--signing-key", signingKey)...)
	s.pool.Start()
	s.resume("restore")
	s.feedsPaused = true
}

func (s *proofSender) restoreBackup() {
	s.restoreWithPausedFeeds()
	for _, feed := range s.feeds() {
		s.pool.Admin().Must("POST /feeds/%s/resume {}", feed.Feed)
	}
	s.feedsPaused = false
}

func (s *proofSender) becomeTrialCopy() {
	s.copyOfBucket() // a trial copy does not store the proofs that are still to come
	s.restoreWithPausedFeeds("--trial")
	for _, feed := range s.feeds() {
		if feed.State != "paused" {
			s.t.Errorf("a trial copy lists the feed %s as %s", feed.Feed, feed.State)
		}
	}
	s.sideEffects = []verdict.GapKind{verdict.Restore}
}

func (s *proofSender) rollBackDisk() {
	node := s.pool.Nodes[0]
	s.copyOfBucket()
	node.Stop()
	earlier := node.CopyData()
	s.restart()
	s.deliverAndBackUp()
	s.copyOfBucket()
	node.Stop()
	node.PutDataBack(earlier)
	s.pool.Start()
	s.resume("rollback")
}

// loseOtherDisks recovers the pool from the first of its nodes. The recovery of a single server is a rollback.
func (s *proofSender) loseOtherDisks() {
	survivor := s.pool.Nodes[0]
	s.copyOfBucket()
	s.pool.Stop()
	recovery := s.pool.Exec(s.pool.Program, "pool", "recover", "--data", survivor.Data, "--reason", "a fire",
		"--pool", pooltest.Domain)
	if !recovery.OK() {
		s.t.Fatalf("the recovery fails: %v", recovery)
	}
	survivor.Start()
	survivor.AwaitReady()
	s.resume("recovery")
}

func (s *proofSender) stopForLong() {
	s.pool.Stop()
	s.pool.MoveClock(4 * pooltest.Day)
	s.pool.Start()
}

func (s *proofSender) postInOpenPeriod() {
	s.pool.SignedIn("bob").Must(`POST %s/posts {"key":"key","text":"zebra"}`, s.lobby())
}

// eraseFlaggedMessage erases a message before its review. The bucket has no gap, because its proofs were locked with
// their texts.
func (s *proofSender) eraseFlaggedMessage() {
	admin := s.pool.Admin()
	admin.Must(`PUT /content-policies/Animals {"action":"flag","terms":["zebra"]}`)
	s.postInOpenPeriod()
	s.sideEffects = []verdict.GapKind{verdict.Sampling}
	s.deliver()
	s.copyOfBucket()
	s.run("message rm Lobby --user bob --remove --reason test --force")
	pooltest.Until(s.t, "the erasure", func() bool {
		return slices.ContainsFunc(s.pool.StoredEvents(s.pool.Nodes[0]), func(e event.Envelope) bool {
			return e.Erased && e.Kind() == event.KindPosted
		})
	})

	var items []adminapi.ReviewItem
	pooltest.Until(s.t, "the item in the review queue", func() bool {
		items = pooltest.Decode[[]adminapi.ReviewItem](s.t, admin.Do("GET /review/items"))
		return len(items) > 0
	})
	s.run("review get", items[0].Item)
	s.run("review close --verdict no-issue", items[0].Item)
}

// retireDeliveries waits for the end of the locks, and deletes the retired files from the bucket.
func (s *proofSender) retireDeliveries() {
	s.copyOfBucket()
	until := s.pool.Now().Format(time.RFC3339Nano)
	s.pool.PassDays(31)
	for _, feed := range []string{s.feed, s.wormFeed} {
		s.run("feed retire --force --until", until, feed)
	}
	s.deliver()
	s.copyOfBucket()
	firstKept := fmt.Sprintf("vault-%020d", s.feedNamed(s.wormFeed).RetiredUpTo+1)
	for name := range s.bucket.Objects() {
		if base := path.Base(name); strings.HasPrefix(base, "vault-") && base < firstKept {
			s.bucket.Set(name)
		}
	}
}

func (s *proofSender) withholdRoom()      { s.export.Set("withhold_room", "Lobby") }
func (s *proofSender) askForEarlierTime() { s.report.Set("since", "2020-01-01T00:00:00Z") }

// exportByTerms produces only the next message.
func (s *proofSender) exportByTerms() {
	s.export.Set("filter", fmt.Sprint(len(s.usedIDs)))
	s.export.Set("around", "0")
}

func (s *proofSender) omitSharedFile() {
	for _, feed := range []string{s.feed, s.wormFeed} {
		s.pool.MustRun("feed", "set", feed, "--option", "files=false", "--force")
	}
	s.pool.SignedIn("bob").Must("POST %s/files/key?name=a.txt&size=4 plan", s.lobby())
	s.export.Set("option", "files=false")
}

func (s *proofSender) refuseMail() {
	mailbox := adaptertest.NewMailbox(s.t)
	mailbox.Refuse = func(mail string) string {
		if strings.Contains(mail, "Subject: Lobby") {
			return "554 5.7.1 virus found"
		}
		return ""
	}
	s.pool.Stop()
	relay := map[string]any{"name": "relay", "address": mailbox.Addr, "no_tls": true}
	s.pool.Nodes[0].Configure(pooltest.Config{"mail_servers": []any{relay}})
	s.restart()
	s.feed = "mail"
	s.run("feed set mail --adapter smtp --every 0s --option server=relay --option to=archive@contoso.test")
	s.deliver()
	last, mails := s.feedNamed("mail").Offset, s.t.TempDir()
	s.run("feed replay mail --out", mails)
	s.feedOptions = []string{"--files", mails, "--to", fmt.Sprint(last)}
}

func (s *proofSender) useTemplates() {
	template := filepath.Join(s.share, "template")
	must(s.t, os.WriteFile(template, []byte("a page"), 0o600))
	s.feed, s.wormFeed = "pages", "lockedpages"
	const options = " --adapter lyncxml --every 0s --template"
	s.run("feed set pages"+options, template, "--option", "dir="+s.archiveDir())
	s.run("feed set lockedpages"+options, template, "--option", "lock=30d", "--option", "bucket="+s3test.Bucket)
}

func (s *proofSender) correctAfterPeriod() {
	posted := s.post()
	s.export.Set("until", posted.At.Format(time.RFC3339Nano))
	s.pool.SignedIn("alice").Must(`PUT %s/posts/%d {"key":"key","text":"corrected"}`, s.lobby(), posted.ID)
}
