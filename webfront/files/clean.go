package files

import (
	"context"
	"math"
	"path"
	"slices"
	"time"

	"parley/log/blobs"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/files"
)

// unnamed is how long a content is kept that no event names: its upload may not be recorded yet.
const unnamed = 24 * time.Hour

// fresh is how long a content is kept that only removed files needed: it may have been uploaded again.
const fresh = 20 * time.Minute

// anyRevision is never outdated. It is for the removal of files that have all been read: none can get another text.
const anyRevision = math.MaxUint64

// pausedSince is Config.PausedSince.
func (s *Service) pausedSince() (event.Offset, event.Time, bool) {
	if s.cfg.PausedSince == nil {
		return 0, 0, false
	}
	return s.cfg.PausedSince()
}

// deletable is unneeded, unless a pause keeps the content: it may belong to an upload whose event was lost.
func (s *Service) deletable(sum blobs.Sum, ago time.Duration, delivered event.Offset) (bool, error) {
	if unneeded, err := s.unneeded(sum, ago, delivered); err != nil || !unneeded {
		return false, err
	}
	since, _, paused := s.pausedSince()
	if !paused {
		return true, nil
	}
	removedSince, _, err := s.cfg.Index.Needed(sum[:], since)
	return removedSince, err
}

// unneeded reports whether nobody needs a content that was stored some time ago.
func (s *Service) unneeded(sum blobs.Sum, ago time.Duration, delivered event.Offset) (bool, error) {
	needed, known, err := s.cfg.Index.Needed(sum[:], delivered)
	if err != nil || needed || ago <= fresh || !known && ago <= unnamed {
		return false, err
	}
	withheld, err := s.withheld(sum)
	return err == nil && !withheld, err
}

// withheld reports whether a content is that of a file in Config.Withheld.
func (s *Service) withheld(sum blobs.Sum) (bool, error) {
	if s.cfg.Withheld == nil {
		return false, nil
	}
	ids, err := s.cfg.Withheld()
	if err != nil {
		return false, err
	}
	for _, id := range ids {
		if has, err := s.cfg.Index.HasContent(id, sum[:]); has || err != nil {
			return has, err
		}
	}
	return false, nil
}

// Clean deletes the contents on this node that no file needs any more, and uploads that have stopped. delivered is the event up to which every feed has delivered.
func (s *Service) Clean(ctx context.Context, now time.Time, delivered event.Offset) (deleted int, err error) {
	s.forgetOld(now)
	if err := s.cfg.Settled(ctx); err != nil {
		return 0, err
	}
	err = s.cfg.Store.Each(func(sum blobs.Sum, at time.Time) error {
		if gone, err := s.deletable(sum, now.Sub(at), delivered); err != nil || !gone {
			return err
		}
		deleted++
		return s.cfg.Store.Remove(sum)
	})
	if deleted > 0 {
		s.cfg.Logger.Info("the contents of removed files were deleted", keyCount, deleted)
	}
	return deleted, err
}

// Unposted returns the files that exist and were never posted.
func (s *Service) Unposted(ctx context.Context) ([]files.File, error) {
	if err := s.cfg.Settled(ctx); err != nil {
		return nil, err
	}
	unlinked, err := s.cfg.Index.Due(math.MaxInt64-1, math.MaxInt)
	return slices.DeleteFunc(unlinked, func(f files.File) bool { return !f.NeverPosted() }), err
}

// Due returns the commands that remove files to which no message links.
func (s *Service) Due(ctx context.Context, now time.Time) ([]chat.Command, error) {
	revision, err := s.settledRevision(ctx)
	if err != nil {
		return nil, err
	}
	due, err := s.removable(ctx, event.Time(now.UnixNano()))
	if err != nil {
		return nil, err
	}
	rooms := map[event.RoomID]*chat.RemoveFiles{}
	var out []chat.Command
	for _, f := range due {
		c := rooms[f.Room]
		if c == nil {
			c = &chat.RemoveFiles{Room: f.Room, FilesRevision: anyRevision}
			rooms[f.Room], out = c, append(out, c)
		}
		c.Files = append(c.Files, event.FileRef{File: f.ID, Offset: f.Offset, Size: f.Size})
		c.Uploaders = append(c.Uploaders, f.By)
		if texts := f.TextEvents(); len(texts) > 0 {
			c.Texts = append(c.Texts, texts...)
			c.Unlinked = append(c.Unlinked,
				event.UnlinkedFile{File: f.ID, LastMessage: f.LastMessage, LastRemoval: f.LastRemoval})
		}
		if f.Read == 0 || f.Read > revision {
			c.FilesRevision = revision
		}
		if c.Unposted = append(c.Unposted, 0); f.NeverPosted() {
			c.Unposted[len(c.Unposted)-1] = f.At
		}
	}
	for _, c := range rooms {
		slices.Sort(c.Texts)
	}
	return out, nil
}

// settledRevision returns a revision of the list of files, once the list has all that was committed with it. The list
// can get a reading before the match of a content policy that belongs to it, and a removal must erase both.
func (s *Service) settledRevision(ctx context.Context) (event.Offset, error) {
	if err := s.cfg.Settled(ctx); err != nil {
		return 0, err
	}
	revision, err := s.cfg.Index.Revision()
	if err != nil {
		return 0, err
	}
	return revision, s.cfg.Settled(ctx)
}

// removable returns the files for one round of removals. A file that has lost its last message is due by the time of
// the audit log too, so that a slow clock does not delay an erasure.
func (s *Service) removable(ctx context.Context, now event.Time) ([]files.File, error) {
	_, since, paused := s.pausedSince()
	latest := now
	if s.cfg.LogTime != nil {
		latest = max(now, s.cfg.LogTime())
	}
	for limit := chat.MaxFilesRemoved; ; limit *= 8 {
		due, err := s.cfg.Index.DueUnlessHeld(latest, limit, s.cfg.Keeps)
		if err != nil {
			return nil, err
		}
		isAll := len(due) < limit
		due = slices.DeleteFunc(due, func(f files.File) bool { return !f.Dropped && !f.DueAt(now) })
		if paused {
			due = slices.DeleteFunc(due, func(f files.File) bool { return f.NeverPosted() || f.Due < since })
		}
		if due, err = s.withoutUploadsInReview(ctx, due); err != nil || isAll || len(due) >= chat.MaxFilesRemoved {
			return due[:min(len(due), chat.MaxFilesRemoved)], err
		}
	}
}

// withoutUploadsInReview leaves out the files that were never posted, and that a review needs. A posted file stays as
// long as its message, which a review keeps from retention.
func (s *Service) withoutUploadsInReview(ctx context.Context, due []files.File) (rest []files.File, err error) {
	for _, file := range due {
		needed := false
		if s.cfg.InReview != nil && file.NeverPosted() {
			if needed, err = s.cfg.InReview(ctx, &file); err != nil {
				return nil, err
			}
		}
		if !needed {
			rest = append(rest, file)
		}
	}
	return rest, nil
}

// Overdue returns what the service would delete if there were no pause: the files to which no message links, and the
// number of contents on this node and in the bucket that no file needs.
func (s *Service) Overdue(ctx context.Context, now time.Time, delivered event.Offset) (
	unlinked []files.File, contents int, err error,
) {
	if err := s.cfg.Settled(ctx); err != nil {
		return nil, 0, err
	}
	unlinked, err = s.cfg.Index.DueUnlessHeld(event.Time(now.UnixNano()), math.MaxInt, s.cfg.Keeps)
	if err == nil {
		unlinked, err = s.withoutUploadsInReview(ctx, unlinked)
	}
	if err != nil {
		return nil, 0, err
	}
	found := map[blobs.Sum]bool{}
	count := func(sum blobs.Sum, at time.Time) error {
		unneeded, err := s.unneeded(sum, now.Sub(at), delivered)
		if unneeded {
			found[sum] = true
		}
		return err
	}
	if err := s.cfg.Store.Each(count); err != nil || s.cfg.Bucket == nil {
		return unlinked, len(found), err
	}
	pool, err := s.cfg.Index.Pool()
	if err != nil {
		return unlinked, len(found), err
	}
	err = s.cfg.Bucket.Each(ctx, pool+"/", func(name string, at time.Time) error {
		if sum, foreign := blobs.ParseSum(path.Base(name)); foreign == nil {
			return count(sum, at)
		}
		return nil
	})
	return unlinked, len(found), err
}
