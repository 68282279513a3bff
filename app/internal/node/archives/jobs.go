package archives

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"parley/internal/base/jobs"
	"parley/internal/storage/locked"
	"parley/projections/chat"
)

// The health checks of feeds.
const (
	feedsCheck = "feeds"
	filesCheck = "archive-files"
)

// Jobs returns the background work of the feeds. Even the checks write to a destination: its mark, or a last proof.
// mayRelease is as in locked.Holder.
func (a *Archives) Jobs(mayRelease func() error) []jobs.Job {
	return []jobs.Job{{
		Name: "feeds", Does: "delivers events to archives and SIEMs", Outside: true, Check: feedsCheck,
		Run: a.Feeds.Run, Problem: a.deliveryProblem,
	}, {
		Name: "archive-files", Does: "compares a feed's directories with its receipts", Outside: true,
		HangsAfter: 12 * time.Hour, // after a move it reads all files; the health check notices a stalled share sooner
		Every:      watchEvery, Check: filesCheck, Subjects: a.fileFeeds, RunFor: a.watchDirectories,
	}, {
		Name: "archive-buckets", Does: "compares a feed's WORM storage with its receipts", Outside: true,
		Every: watchEvery, HangsAfter: listAtLeast, Check: filesCheck, Subjects: a.bucketFeeds, RunFor: a.watchBucket,
	}, {
		Name: "bucket-holds", Does: "sets and releases legal holds in WORM storage", Outside: true,
		Deletes: true, RunsWhilePaused: true, Every: holdsEvery, HangsAfter: jobs.Never, Check: feedsCheck,
		Retry:    holdsEvery / 10, // a new hold must not wait for a backoff; the holder paces its requests itself
		Subjects: a.archiveFeeds, RunFor: func(feed string) jobs.Func { return a.keepHolds(feed, mayRelease) },
	}}
}

func (a *Archives) deliveryProblem() error {
	var problems []error
	for _, s := range a.Feeds.List() {
		if s.LastError != "" {
			problems = append(problems, fmt.Errorf("feed %s: %s", s.Feed, s.LastError))
		}
	}
	return errors.Join(problems...)
}

// archiveFeeds returns the archive feeds that the audit log has configured, including removed ones.
func (a *Archives) archiveFeeds() []string {
	return a.feedsWith(func(fd chat.Feed) bool { return fd.Info.Adapter != "" && fd.IsArchive() })
}

// fileFeeds returns the feeds that may have files in a directory.
func (a *Archives) fileFeeds() []string {
	names := a.feedsWith(func(fd chat.Feed) bool {
		kind := a.kind(fd.Info.Adapter)
		return directoryOf(&fd.Info) != "" || kind != nil && slices.Contains(kind.Targets, "dir")
	})
	for _, c := range a.Config.Feeds {
		names = append(names, c.Name)
	}
	return names
}

// bucketFeeds returns the feeds whose present or last target is a bucket, and those whose findings must be cleared.
func (a *Archives) bucketFeeds() []string {
	return a.feedsWith(func(fd chat.Feed) bool {
		return fd.Last.Lock.Bucket != "" || locked.Has(&fd) || a.hasBucketFindings(fd.Name)
	})
}

func (a *Archives) feedsWith(wanted func(chat.Feed) bool) (names []string) {
	for fd := range a.Pool.State().Feeds() {
		if wanted(fd) {
			names = append(names, fd.Name)
		}
	}
	return names
}
