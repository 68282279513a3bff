package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"parley/internal/base/jobs"
)

// Between two backups the leader reads the list of files and their headers this often. It rests longer if there are so
// many files that this takes long.
const (
	listDirectory    = 5 * time.Second
	listRest         = 100 // times as long as the last look took
	listPausePerFile = 100 * time.Millisecond
)

// Seen is the result of the leader's last look at the files of the backup.
type Seen struct {
	At             time.Time // zero: it has not looked yet
	OtherTimelines []uint64  // whose files are in the same place
	OnDataDisk     bool      // the backup is on the file system of the node's data
}

// Seen returns the result of the last look at the files.
func (s *Schedule) Seen() Seen {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.seen
}

// open reads which files the backup of the pool's present timeline has.
func (s *Schedule) open(ctx context.Context, place *Place) (*Set, error) {
	pool, err := s.History.Pool(ctx)
	if err != nil {
		return nil, err
	}
	set, err := place.Open(ctx)
	if err != nil {
		return nil, err
	}
	set.Select(pool.Timeline)
	return set, nil
}

// continues implements Creating.Continues.
func (s *Schedule) continues(end Mark) error { return asErrHistory(s.Source.Continues(end.String())) }

// watchFiles starts a backup if the destination no longer has the last one. That backup copies what is missing.
func (s *Schedule) watchFiles(ctx context.Context) error {
	if !s.isListingDue() || !s.attempting.TryLock() {
		return jobs.ErrNotDue
	}
	defer s.attempting.Unlock()
	err := s.lookAtFiles(ctx)
	if s.lastFailure() != nil {
		s.wake()
	}
	return err
}

func (s *Schedule) isListingDue() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.err == nil && s.missing == nil && !s.nextListing.IsZero() && time.Now().After(s.nextListing)
}

// lookAtFiles returns an error if files of the backup are gone, and jobs.ErrNotDue while their share is away. The
// caller has locked s.attempting.
func (s *Schedule) lookAtFiles(ctx context.Context) error {
	defer s.planListing()
	// A share that hangs would block the listing for ever, and one that is not mounted has lost no file.
	if s.Place.Bucket == nil && s.Guard.CheckMark(ctx, s.use()) != nil {
		return jobs.ErrNotDue // watchDestination reports it
	}
	has, err := s.open(ctx, &s.Place)
	if err == nil {
		err = has.lacks(s.Last(), s.files)
	}
	if ctx.Err() == nil {
		s.files = has
		s.noteLook(has, err)
	}
	return err
}

// planListing sets the earliest time of the next look at the files. The caller has locked s.attempting.
func (s *Schedule) planListing() {
	var pause time.Duration
	if s.Place.Bucket != nil {
		pause = lookAtBucket
	} else if s.files != nil {
		pause = time.Duration(len(s.files.all)) * listPausePerFile
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.nextListing = time.Now().Add(pause)
}

// noteLook notes the result of a look at the files. set is nil if they could not be listed.
func (s *Schedule) noteLook(set *Set, problem error) {
	onDataDisk := problem == nil && s.Destination().SharesDiskWith(s.Data)
	s.mu.Lock()
	defer s.mu.Unlock()
	if problem == nil {
		s.seen = Seen{At: time.Now(), OtherTimelines: set.otherNumbers(), OnDataDisk: onDataDisk}
		return
	}
	s.Logger.Warn("the last backup was not found in the destination; the node makes another", "error", problem)
	s.err = problem
	if set != nil { // a destination that does not answer has lost no file
		s.last = time.Time{}
	}
}

// lacks returns an error unless the set can be restored up to a time, and has the shared files that it had before.
func (s *Set) lacks(upTo time.Time, before *Set) error {
	last := s.Last()
	switch {
	case last == nil:
		return fmt.Errorf("%s has no backup of the pool's present timeline", s.Dir)
	case last.end().Before(upTo):
		return errors.New("its newest files are gone")
	}
	if err := cmp.Or(s.Gap(), s.Truncated()); err != nil {
		return err
	}
	if before != nil && before.Timeline == s.Timeline && s.covered() < before.covered() {
		return errors.New("files with what users have shared are gone")
	}
	return nil
}
