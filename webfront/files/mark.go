package files

import (
	"context"
	"errors"
	"fmt"
	"time"

	"parley/internal/storage/destination"
	"parley/log/blobs"
	"parley/log/event"
)

// checkMark returns an error if the pool's directory in the bucket has lost its mark. A writer marks a directory that
// is new, or that an earlier version has filled.
func (s *Service) checkMark(ctx context.Context, writer bool) error {
	if s.cfg.Destinations == nil {
		return nil
	}
	pool, err := s.cfg.Index.Pool()
	if pool == "" && !writer { // the node is starting, and does not know its directory yet
		return nil
	}
	if err != nil {
		return err
	}
	use := destination.Use{Place: destination.Place{Dir: pool, Bucket: s.cfg.Bucket}, Purpose: "files",
		Exclusive: true,
		Lacks:     func(ctx context.Context, _ bool) (string, error) { return s.bucketLacks(ctx, pool) }}
	if writer {
		err = s.cfg.Destinations.Prepare(ctx, use)
	} else {
		err = s.cfg.Destinations.Check(ctx, use)
	}
	s.unmarked.Store(destination.IsMissing(err))
	return err
}

var errFound = errors.New("an object was found")

// bucketLacks implements destination.Use.Lacks. An empty directory is new if this node can fill it from its disk.
func (s *Service) bucketLacks(ctx context.Context, pool string) (string, error) {
	err := s.cfg.Bucket.Each(ctx, pool+"/", func(string, time.Time) error { return errFound })
	if errors.Is(err, errFound) {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	if err := s.cfg.Settled(ctx); err != nil {
		return "", err
	}
	for after := event.Offset(0); ; {
		found, last, err := s.cfg.Index.After(after, listed)
		if err != nil || last == after {
			return "", err
		}
		for _, f := range found {
			if !s.cfg.Store.Has(blobs.Sum(f.SHA256)) {
				return fmt.Sprintf("the shared file %s is neither there nor on this node", f.ID), nil
			}
		}
		after = last
	}
}
