package archives

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"parley/compliance"
	"parley/internal/storage/destination"
	"parley/projections/chat"
)

// A directory is the archive of a feed only if it has the feed's last file, or a mark from that delivery or later. One
// of the two is enough: other programs collect files, and some WORM storage lets no mark change. Anything else is an
// old copy, until an operator marks it as new.

// prepareDirectory is Guard.Prepare for the archive of a feed.
func (a *Archives) prepareDirectory(ctx context.Context, feed, dir string) error {
	stale, err := a.staleFeeds(ctx, feed, dir)
	switch {
	case err != nil:
		return err
	case len(stale) > 0: // an updated mark would make the directory the archive of these feeds too
		return a.Destinations.Check(ctx, a.use(feed, dir))
	}
	return a.Destinations.Prepare(ctx, a.use(feed, dir))
}

// checkNotStale returns a *destination.StaleError if a directory is an old copy of a feed's archive.
func (a *Archives) checkNotStale(ctx context.Context, feed, dir string) error {
	_, err := a.staleFeeds(ctx, feed, dir)
	return err
}

// staleFeeds returns the feeds for which a directory is an old copy. If the given feed is one of them, the error is a
// *destination.StaleError, unless the guard knows more. A directory without a mark is left to the guard.
func (a *Archives) staleFeeds(ctx context.Context, feed, dir string) (stale []string, err error) {
	place := destination.Place{Dir: dir}
	mark, err := a.Destinations.OwnMark(ctx, dir)
	switch {
	case errors.Is(err, fs.ErrNotExist), mark.IsNew():
		return nil, nil
	case err != nil && !errors.Is(err, fs.ErrPermission):
		return nil, place.Tag(err)
	}
	for _, fd := range a.feedsIn(dir) {
		isCurrent, err := a.showsLastDelivery(ctx, &fd, dir, mark)
		if err != nil {
			return nil, err
		}
		if !isCurrent {
			stale = append(stale, fd.Name)
		}
	}
	if !slices.Contains(stale, feed) {
		return stale, nil
	}
	if err := a.Destinations.CheckMark(ctx, a.use(feed, dir)); err != nil { // it may be another pool's
		return nil, err
	}
	return nil, place.Tag(&destination.StaleError{Place: place})
}

// showsLastDelivery reports whether the files or the mark of a directory show the last delivery of a feed to there.
func (a *Archives) showsLastDelivery(ctx context.Context, fd *chat.Feed, dir string,
	mark destination.MarkFile) (bool, error) {
	if fd.At == 0 || hasFile(dir, fd.Last.Name) { // the usual case does not wait for the projection of receipts
		return true, nil
	}
	last, err := a.lastDelivery(ctx, fd, dir)
	if err != nil {
		return false, fmt.Errorf("cannot compare %s with the receipts: %w", dir, err)
	}
	if last == nil || hasFile(dir, last.name) {
		return true, nil
	}
	state := a.Pool.State()
	timeline := state.Timeline()
	if last.cutAt < state.TimelineOffset() {
		timeline = compliance.TimelineOfFile(fd.Name, last.name)
	}
	return mark.Knows(timeline, uint64(last.cutAt)), nil
}

func hasFile(dir, name string) bool {
	_, err := os.Lstat(filepath.Join(dir, name))
	return name != "" && err == nil
}

// feedsIn returns the feeds that have a directory now, without removed ones.
func (a *Archives) feedsIn(dir string) (feeds []chat.Feed) {
	state := a.Pool.State()
	for name, present := range a.dirs() {
		if fd, _ := state.Feed(name); filepath.Clean(present) == filepath.Clean(dir) && !fd.Removed {
			fd.Name = name // a feed of the configuration file may not be in the state yet
			feeds = append(feeds, fd)
		}
	}
	return feeds
}
