package backup

import (
	"context"
	"time"

	"parley/internal/base/wait"
	"parley/internal/storage/destination"
	"parley/log/event"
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
	return destination.Use{Place: s.Place.destination(), Purpose: "backup", Perm: dirMode, Lacks: s.lacks}
}

// Destination returns where the backups go.
func (s *Schedule) Destination() destination.Place { return s.Place.destination() }

// lacks implements destination.Use.Lacks.
func (s *Schedule) lacks(ctx context.Context, _ bool) (string, error) {
	var only event.Principal
	if s.Private {
		only = s.Who.By
	}
	why, err := s.History.expects(ctx, s.Place.destination().String(), only)
	if err != nil || why == "" {
		return "", err
	}
	place := Place{Dir: s.Place.Dir, Bucket: s.Place.Bucket} // s.Place belongs to the goroutine of the attempts
	set, err := place.Open(ctx)
	if err != nil || !set.empty() {
		return "", err
	}
	return why, nil
}

// watch notices a missing destination before the next backup is due, and before this node becomes the leader.
func (s *Schedule) watch(ctx context.Context) {
	var next time.Time
	for range wait.Ticks(ctx, lookAtDirectory) {
		inBucket := s.Place.Bucket != nil
		if inBucket && !s.Leads() {
			s.setMissing(nil)
			continue
		}
		if inBucket && time.Now().Before(next) {
			continue
		}
		look := s.Guard.Check
		if !inBucket && s.Leads() { // between two backups too, the mark follows the log
			look = s.Guard.Prepare
		}
		err := look(ctx, s.use())
		if ctx.Err() != nil {
			return
		}
		s.setMissing(err)
		next = time.Now().Add(lookAtBucket)
		if err != nil {
			next = time.Now().Add(lookAtFailingBucket)
		}
	}
}

// setMissing notes the result of a look at the destination. The node's log tells when it fails.
func (s *Schedule) setMissing(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err != nil && s.missing == nil {
		s.Logger.Warn("this node cannot use the destination of backups", "error", err)
	}
	s.missing = err
}

// awaitDestination waits until the destination can be used, but not longer than most.
func (s *Schedule) awaitDestination(ctx context.Context, most time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, most)
	defer cancel()
	pause := lookAtDirectory
	if s.Place.Bucket != nil {
		pause = lookAtFailingBucket
	}
	for range wait.Ticks(ctx, pause) {
		if s.Guard.Check(ctx, s.use()) == nil {
			return
		}
	}
}
