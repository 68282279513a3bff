package archives

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"parley/internal/storage/destination"
	"parley/projections/chat"
)

// checkNotStale returns a *destination.StaleError if a directory is a copy that lacks the last delivery of a feed.
// It must precede Guard.Prepare, after which the mark of a copy is that of an original. So all feeds of the directory
// count.
func (a *Archives) checkNotStale(ctx context.Context, dir string) error {
	mark, err := a.Destinations.Provenance(ctx, dir)
	if err != nil || !mark.Copy {
		return nil //nolint:nilerr // the guard judges a mark that is missing or unreadable
	}
	state := a.Pool.State()
	for feed, present := range a.dirs() {
		fd, _ := state.Feed(feed)
		if filepath.Clean(present) != filepath.Clean(dir) || fd.Removed || a.acceptsAnyCopy(state, &fd, dir) {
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

// acceptsAnyCopy reports whether a copy of a feed's directory is the archive, however old it is. That is so if no other
// node might have the original, and after a restore, where the operator has chosen it. Its missing files are reported.
func (a *Archives) acceptsAnyCopy(state *chat.State, fd *chat.Feed, dir string) bool {
	return len(a.Members()) < 2 || a.Config.Private(dir) || isRestored(state, fd)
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
