package files

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"time"

	"parley/internal/base/panics"
	"parley/internal/storage/destination"
	"parley/log/blobs"
	"parley/log/event"
	"parley/projections/chat"
)

// If the pool has a bucket, all contents are there, and the disk of a node has copies of those that were read lately. Contents from the
// time before the bucket move there. Each pool has a directory of its own in the bucket, because it deletes what it does not need.

// moveAfter is how long a copy stays on the disk that nobody reads.
const moveAfter = 2 * patience

// object returns the name of a content in the bucket: ID-OF-THE-POOL/ab/abcd…
func (s *Service) object(sum blobs.Sum) (string, error) {
	pool, err := s.cfg.Index.Pool()
	name := sum.String()
	return path.Join(pool, name[:2], name), err
}

// silent logs an error of the bucket, and returns what users are told.
func (s *Service) silent(err error) error {
	s.cfg.Logger.Warn("the S3 server could not store or return a file that users share", keyError, err)
	return chat.Refuse(chat.CodeUnavailable, "the S3 store for files does not work now: try again later, or ask an administrator")
}

// Requests to a bucket are billed, so its health is not asked for more often than this.
const (
	probeEvery   = time.Hour
	probeSoonest = 2 * time.Second
	probeFailing = 5 * time.Minute // after a long failure
)

// probe is the last look at the bucket.
type probe struct {
	panics.Mutex
	at, since time.Time // since: the first one of those that have failed in a row
	failing   bool      // Bucket.Failing after it
	err       error
	versions  bool
	unmarked  bool   // Service.unmarked after it
	pool      string // whose mark it has looked for
}

// lookAtBucket returns what keeps the bucket from working. It asks again when other requests have fared otherwise than the last look.
func (s *Service) lookAtBucket(ctx context.Context, now time.Time) error {
	p, b := &s.probe, s.cfg.Bucket
	p.LockLong()
	defer p.Unlock()
	pause := probeEvery
	if p.err != nil {
		pause = min(max(p.at.Sub(p.since)/4, probeSoonest), probeFailing)
	}
	pool, _ := s.cfg.Index.Pool() // "" while the node starts
	if now.Sub(p.at) >= pause || p.failing != b.Failing() || p.unmarked != s.unmarked.Load() || p.pool != pool {
		if p.err == nil {
			p.since = now
		}
		if p.err = b.Check(ctx); p.err == nil {
			p.err = s.checkMark(ctx, false)
		}
		p.unmarked, p.pool = s.unmarked.Load(), pool
		p.at, p.failing, p.versions = now, b.Failing(), p.err == nil && b.KeepsVersions(ctx)
	}
	switch {
	case destination.IsMissing(p.err):
		return fmt.Errorf("users cannot upload files: %w", p.err)
	case p.err != nil:
		return fmt.Errorf("%w. Until the S3 store works, users cannot upload files, and can download only those of which a node has a copy: look at the S3 server, and at files.s3 in the configuration", p.err)
	case p.versions:
		return fmt.Errorf("the S3 bucket %s keeps old versions of its objects, so removed files stay there: suspend its versioning, and delete the old versions", b.Name())
	}
	return nil
}

// CheckBucket returns what keeps the bucket from having all files, and only these.
func (s *Service) CheckBucket(ctx context.Context) error {
	if err := s.lookAtBucket(ctx, time.Now()); err != nil {
		return err
	}
	if name := s.archived.Load(); name != nil {
		return fmt.Errorf("the object %s is in an archive storage class, such as Glacier, so users, archives and "+
			"backups cannot read that file: restore the objects of the S3 bucket %s, and remove the lifecycle rule "+
			"that moves them", *name, s.cfg.Bucket.Name())
	}
	if n := s.Missing(); n > 0 {
		return fmt.Errorf("%d files that users share may be only on the disk of this node, and not in the S3 store yet: keep the node running", n)
	}
	return nil
}

// put stores a content in the bucket, and reads it back: a server that is no bucket may answer 200 too.
func (s *Service) put(ctx context.Context, sum blobs.Sum, content *os.File, err error) error {
	if err != nil {
		return err
	}
	defer content.Close() //nolint:errcheck // read only
	info, err := content.Stat()
	if err != nil {
		return err
	}
	name, err := s.object(sum)
	if err != nil {
		return err
	}
	if err := s.cfg.Bucket.Put(ctx, name, content, info.Size(), sum); err != nil {
		return err
	}
	return s.cfg.Bucket.Verify(ctx, name, info.Size(), sum)
}

// Move brings contents into the bucket that only the disks of nodes have, and deletes copies on this node that nobody has read for some
// time. A copy is deleted only right after it was read back from the bucket. delivered is the event up to which every feed has delivered.
func (s *Service) Move(ctx context.Context, now time.Time, delivered event.Offset) error {
	if s.cfg.Bucket == nil {
		return nil
	}
	if err := s.cfg.Settled(ctx); err != nil {
		return err
	}
	s.retryArchived(ctx)
	var here []blobs.Sum
	waiting := 0
	err := s.cfg.Store.Each(func(sum blobs.Sum, at time.Time) error {
		needed, _, err := s.cfg.Index.Needed(sum[:], delivered)
		if needed && !s.moved[sum] {
			waiting++
		}
		if needed && (!s.moved[sum] || now.Sub(at) > moveAfter) {
			here = append(here, sum)
		}
		return err
	})
	s.setMissing(waiting)
	if err == nil && len(here) > 0 {
		if err = s.cfg.Bucket.Check(ctx); err == nil {
			err = s.checkMark(ctx, true)
		}
	}
	for _, sum := range here {
		if err == nil {
			err = s.move(ctx, sum)
		}
		if err != nil {
			delete(s.moved, sum)
			return err
		}
		if !s.moved[sum] {
			waiting--
			s.setMissing(waiting)
		}
		s.moved[sum] = true
		if at, gone := s.cfg.Store.Since(sum); gone == nil && now.Sub(at) > moveAfter { // nobody has used it while others moved
			delete(s.moved, sum)
			err = s.cfg.Store.Remove(sum)
		}
	}
	return err
}

// retryArchived ends the warning about an archived object once that can be read again, or is gone.
func (s *Service) retryArchived(ctx context.Context) {
	name := s.archived.Load()
	if name == nil {
		return
	}
	content, err := s.cfg.Bucket.Get(ctx, *name)
	if err == nil {
		err = content.Close()
	}
	if err == nil || errors.Is(err, fs.ErrNotExist) {
		s.archived.CompareAndSwap(name, nil)
	}
}

// move makes sure that the bucket returns a content of this node. If it returns anything else, it is given the content again.
func (s *Service) move(ctx context.Context, sum blobs.Sum) error {
	name, err := s.object(sum)
	if err != nil {
		return err
	}
	content, err := s.checked(ctx, sum)
	if err != nil {
		return err
	}
	if info, err := content.Stat(); err == nil && s.cfg.Bucket.Verify(ctx, name, info.Size(), sum) == nil {
		return content.Close()
	}
	return s.put(ctx, sum, content, nil)
}

// sweep is how far CleanBucket has got.
type sweep struct {
	listed    time.Time          // when it has last looked at all objects
	delivered event.Offset       // the removals up to here are done, except for:
	spared    map[blobs.Sum]bool // contents that were too fresh
}

// CleanBucket deletes the contents in the bucket that no file needs any more. The leader does it for all nodes. It lists the bucket
// once a day, and meanwhile asks only for the contents of files that were removed.
func (s *Service) CleanBucket(ctx context.Context, now time.Time, delivered event.Offset) error {
	if s.cfg.Bucket == nil {
		return nil
	}
	if err := s.cfg.Settled(ctx); err != nil {
		return err
	}
	next := sweep{s.swept.listed, delivered, map[blobs.Sum]bool{}}
	if now.Sub(next.listed) >= unnamed {
		next.listed = now
	}
	prefixes, err := s.toSweep(next)
	if err != nil {
		return err
	}
	deleted := 0
	defer func() {
		if deleted > 0 {
			s.cfg.Logger.Info("the contents of removed files were deleted from the S3 store", keyCount, deleted)
		}
	}()
	for _, prefix := range prefixes {
		if err := s.cfg.Bucket.Each(ctx, prefix, func(name string, at time.Time) error {
			sum, err := blobs.ParseSum(path.Base(name))
			if err != nil {
				return nil // not ours
			}
			// Would it go, if it were not fresh?
			if gone, err := s.deletable(sum, max(now.Sub(at), fresh+1), delivered); err != nil || !gone {
				return err
			}
			if now.Sub(at) <= fresh {
				next.spared[sum] = true
				return nil
			}
			deleted++
			return s.cfg.Bucket.Remove(ctx, name)
		}); err != nil {
			return err
		}
	}
	s.swept = next
	return nil
}

// toSweep returns how the names of the objects begin that may have become needless between the last sweep and the next one.
func (s *Service) toSweep(next sweep) (prefixes []string, err error) {
	if next.listed != s.swept.listed {
		pool, err := s.cfg.Index.Pool()
		return []string{pool + "/"}, err
	}
	removed, err := s.cfg.Index.RemovedBetween(s.swept.delivered, next.delivered)
	if err != nil {
		return nil, err
	}
	sums := maps.Clone(s.swept.spared)
	for _, sum := range removed {
		sums[sum] = true
	}
	for sum := range sums {
		name, err := s.object(sum)
		if err != nil {
			return nil, err
		}
		prefixes = append(prefixes, name)
	}
	return prefixes, nil
}
