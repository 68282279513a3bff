package files

import (
	"context"
	"errors"
	"fmt"
	"time"

	"parley/internal/base/jobs"
	"parley/internal/base/wait"
	"parley/log/event"
	"parley/projections/chat"
)

// Leader removes files from the pool.
type Leader interface {
	IsLeader() bool
	Submit(context.Context, chat.Command) (chat.Outcome, error)
}

const (
	removeEvery  = time.Second      // the leader looks for files that no message links to
	removeWithin = 20 * time.Second // requests wait for that
	cleanEvery   = 15 * time.Minute // each node looks at its contents, and the leader at the bucket, for those that no file needs
)

// Jobs fetch the files that this node lacks, and remove those that nobody needs. With a bucket, nothing is fetched
// before somebody asks for it. delivered returns the offset up to which the archives have all.
func (s *Service) Jobs(node Leader, delivered func() event.Offset) []jobs.Job {
	table := []jobs.Job{
		{Name: "file-removal", Does: "removes shared files that no message links to",
			Every: removeEvery, LeaderOnly: true, Deletes: true, RunsWhilePaused: true,
			Run: func(ctx context.Context) error { return s.remove(ctx, node) }},
		{Name: "file-cleanup", Does: "deletes the contents of removed files from the node",
			Every: cleanEvery, Retry: retryEvery, HangsAfter: jobs.Never, Deletes: true, RunsWhilePaused: true,
			Run: func(ctx context.Context) error {
				_, err := s.Clean(ctx, time.Now(), delivered())
				return err
			}},
	}
	if s.cfg.Bucket == nil {
		return append(table, s.fetchJob())
	}
	return append(table,
		jobs.Job{Name: "file-bucket-cleanup", Does: "deletes the contents of removed files from the S3 bucket",
			Every: cleanEvery, Retry: retryEvery, HangsAfter: jobs.Never, Check: "files",
			LeaderOnly: true, Deletes: true, RunsWhilePaused: true, Outside: true,
			Run: func(ctx context.Context) error { return s.CleanBucket(ctx, time.Now(), delivered()) }},
		jobs.Job{Name: "file-bucket-move", Does: "moves shared files from the node to the S3 bucket",
			Every: cleanEvery, Retry: retryEvery, HangsAfter: jobs.Never, Check: "files", Outside: true,
			Run: func(ctx context.Context) error { return s.Move(ctx, time.Now(), delivered()) }})
}

func (s *Service) remove(ctx context.Context, node Leader) error {
	due, err := s.Due(ctx, s.cfg.Now())
	for _, c := range due {
		if _, err := node.Submit(ctx, c); err != nil && !s.isOvertaken(ctx, c.(*chat.RemoveFiles), err) {
			return err
		}
	}
	return err
}

// isOvertaken reports whether a removal was refused because a file was read meanwhile. The next run repeats it.
func (s *Service) isOvertaken(ctx context.Context, removal *chat.RemoveFiles, err error) bool {
	refusal, isRefused := errors.AsType[*chat.Refusal](err)
	if !isRefused || refusal.Code != chat.CodeConflict || s.cfg.Settled(ctx) != nil {
		return false
	}
	revision, err := s.cfg.Index.Revision()
	return err == nil && revision > removal.FilesRevision
}

// Removed waits until the leader has removed the files that no message links to any more. The error is chat.ErrUnavailable
// if that takes too long.
func (s *Service) Removed(ctx context.Context) error {
	late := time.Now().Add(removeWithin)
	for range wait.NowAndTicks(ctx, removeEvery/10) {
		due, err := s.Due(ctx, s.cfg.Now())
		if err != nil || len(due) == 0 {
			return err
		}
		if time.Now().After(late) {
			return chat.Refuse(chat.CodeUnavailable, "the leader is still removing the files of removed messages; try again")
		}
	}
	return ctx.Err()
}

// Check returns an error while this node lacks files that users share, or while the bucket does.
func (s *Service) Check(ctx context.Context) error {
	if s.cfg.Bucket != nil {
		return s.CheckBucket(ctx)
	}
	if k := s.Missing(); k > 0 {
		return fmt.Errorf("%d files that users share are not on this node yet: start the nodes that have them. If the pool was restored from a backup without them, copy the directory files of the old pool", k)
	}
	return nil
}

// Counted reports whether Check knows of all files that this node lacks.
func (s *Service) Counted() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.counted || s.cfg.Bucket != nil
}
