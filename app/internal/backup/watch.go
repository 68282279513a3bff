package backup

import (
	"context"
	"slices"
	"time"

	"parley/internal/base/jobs"
	"parley/internal/storage/destination"
)

// The destination is looked at this often between two backups. Requests to a bucket are billed, so only the leader
// looks at one, and seldom unless something is wrong.
const (
	lookAtDirectory     = 2 * time.Second
	lookAtBucket        = time.Hour
	lookAtFailingBucket = 15 * time.Second
)

// use returns the destination of the schedule.
func (s *Schedule) use() destination.Use {
	return destination.Use{Place: s.Place.destination(), Purpose: "backup", Perm: dirMode, MayMark: s.hasOwnBackup}
}

// Destination returns where the backups go.
func (s *Schedule) Destination() destination.Place { return s.Place.destination() }

// hasOwnBackup reports whether the destination has a backup file of this pool.
func (s *Schedule) hasOwnBackup(ctx context.Context) (bool, error) {
	place := Place{Dir: s.Place.Dir, Bucket: s.Place.Bucket} // s.Place belongs to the goroutine of the attempts
	set, err := place.Open(ctx)
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(set.all, func(p Part) bool {
		return p.To.Event > 0 && Continues(s.History.Log, p.To) == nil
	}), nil
}

// watchDestination notices an unusable destination before the next backup is due, and before this node becomes the
// leader.
func (s *Schedule) watchDestination(ctx context.Context) error {
	s.wakeAtNewSlot()
	look := s.Guard.Check
	switch inBucket := s.Place.Bucket != nil; {
	case inBucket && !s.isBucketDue():
		return jobs.ErrNotDue
	case !inBucket && s.Performs(): // between two backups too, the mark follows the log
		look = s.Guard.Prepare
	}
	err := look(ctx, s.use())
	if ctx.Err() != nil {
		return ctx.Err()
	}
	s.watchFailed = err != nil
	isBack := err == nil && s.destinationProblem() != nil
	s.setMissing(err)
	if isBack {
		s.wake() // a failed backup is made as soon as the destination is back
	}
	return err
}

func (s *Schedule) isBucketDue() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.missing != nil {
		return time.Since(s.lookedAt) >= lookAtFailingBucket
	}
	// After a backup has found the bucket repaired, the job must succeed too, or health would go on warning.
	return s.watchFailed || time.Since(s.lookedAt) >= lookAtBucket
}

// prepare readies the destination for an attempt. The attempt goes on even if the destination seems unwritable: it
// removes unfinished files, which may be what has filled the disk.
func (s *Schedule) prepare(ctx context.Context) error {
	err := s.Guard.Prepare(ctx, s.use())
	if err == nil || destination.IsRefused(err) {
		s.setMissing(err)
	}
	if destination.IsUnwritable(err) {
		return nil
	}
	return err
}

// setMissing notes the result of a look at the destination.
func (s *Schedule) setMissing(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.missing, s.lookedAt = err, time.Now()
}

// destinationProblem returns why the destination could not be used at the last look, or nil.
func (s *Schedule) destinationProblem() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.missing
}
