package archives

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"parley/internal/storage/destination"
)

// checkNotStale returns a *destination.StaleError if a directory is a copy that lacks the last delivery of a feed.
// It must precede Guard.Prepare, after which the mark of a copy is that of an original. So all feeds of the directory
// count.
func (a *Archives) checkNotStale(ctx context.Context, dir string) error {
	mark, err := a.Destinations.Provenance(ctx, dir)
	if err != nil || !mark.Copy {
		return nil //nolint:nilerr // the guard judges a mark that is missing or unreadable
	}
	// Without another node that might have the original, the copy is the archive. Its missing files are reported.
	if len(a.Members()) < 2 || a.Config.Private(dir) {
		return nil
	}
	state := a.Pool.State()
	for feed, present := range a.dirs() {
		fd, _ := state.Feed(feed)
		if filepath.Clean(present) != filepath.Clean(dir) || fd.Removed || isRestored(state, &fd) {
			continue
		}
		last, err := a.lastFileIn(ctx, &fd, dir)
		if err != nil {
			return fmt.Errorf("cannot compare %s with the receipts: %w", dir, err)
		}
		if last != nil && last.isAfterCopy(dir, mark) {
			place := destination.Place{Dir: dir}
			return place.Tag(&destination.StaleError{Place: place})
		}
	}
	return nil
}

// isAfterCopy reports whether neither the mark nor the files of a copy show the delivery. One of them is enough: other
// programs collect files, and some WORM storage lets no mark change.
func (d *deliveredFile) isAfterCopy(dir string, mark destination.Provenance) bool {
	if mark.Offset >= uint64(d.cutAt) {
		return false
	}
	_, err := os.Lstat(filepath.Join(dir, d.Name))
	return errors.Is(err, fs.ErrNotExist)
}
