package files

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"golang.org/x/time/rate"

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

// Keep fetches the files that this node lacks, and removes those that nobody needs, until ctx ends. delivered returns the offset
// up to which the archives have all.
func (s *Service) Keep(ctx context.Context, node Leader, delivered func() event.Offset) {
	var all sync.WaitGroup
	defer all.Wait()
	every := func(d time.Duration, do func() error) {
		all.Go(func() {
			warnings := rate.Sometimes{Interval: time.Minute}
			for range wait.NowAndTicks(ctx, d) {
				if err := do(); err != nil && ctx.Err() == nil {
					warnings.Do(func() {
						s.cfg.Logger.Warn("files that users have shared could not be removed, "+
							"or moved to the S3 store; the node tries again", keyError, err)
					})
				}
			}
		})
	}
	every(removeEvery, func() error { return s.remove(ctx, node) })
	every(cleanEvery, func() error {
		_, err := s.Clean(ctx, time.Now(), delivered())
		if node.IsLeader() {
			err = errors.Join(err, s.CleanBucket(ctx, time.Now(), delivered()))
		}
		return err
	})
	every(cleanEvery, func() error { return s.Move(ctx, time.Now(), delivered()) })
	s.Run(ctx)
}

func (s *Service) remove(ctx context.Context, node Leader) error {
	if !node.IsLeader() {
		return nil
	}
	due, err := s.Due(ctx, time.Now())
	for _, c := range due {
		if _, err := node.Submit(ctx, c); err != nil {
			return err
		}
	}
	return err
}

// Removed waits until the leader has removed the files that no message links to any more. The error is chat.ErrUnavailable
// if that takes too long.
func (s *Service) Removed(ctx context.Context) error {
	late := time.Now().Add(removeWithin)
	for range wait.NowAndTicks(ctx, removeEvery/10) {
		due, err := s.Due(ctx, time.Now())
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
