package files

import (
	"context"
	"errors"
	"time"

	"parley/internal/storage/destination"
)

// checkMark returns an error if the pool's directory in the bucket has no mark. A writer marks a directory that a
// release without marks has filled.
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
		MayMark:   func(ctx context.Context) (bool, error) { return s.bucketHasFiles(ctx, pool) }}
	if writer {
		err = s.cfg.Destinations.Prepare(ctx, use)
	} else {
		err = s.cfg.Destinations.Check(ctx, use)
	}
	s.unmarked.Store(destination.IsMissing(err))
	return err
}

var errFound = errors.New("an object was found")

// bucketHasFiles reports whether the pool's directory in the bucket has an object.
func (s *Service) bucketHasFiles(ctx context.Context, pool string) (bool, error) {
	err := s.cfg.Bucket.Each(ctx, pool+"/", func(string, time.Time) error { return errFound })
	if errors.Is(err, errFound) {
		return true, nil
	}
	return false, err
}
