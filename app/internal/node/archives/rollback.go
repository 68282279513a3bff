package archives

import (
	"context"
	"fmt"

	"parley/internal/storage/destination"
	"parley/internal/storage/locked"
	"parley/projections/chat"
)

// Directories returns the present directories of the feeds.
func (a *Archives) Directories() (places []destination.Place) {
	for _, dir := range a.dirs() {
		places = append(places, destination.Place{Dir: dir})
	}
	return places
}

// CompareBucket reports a rollback to Destinations if the locked bucket of a feed has a delivery that the log does not
// know. It does nothing for other feeds.
func (a *Archives) CompareBucket(ctx context.Context, fd *chat.Feed) error {
	if !locked.Has(fd) {
		return nil
	}
	timeline := a.Pool.State().Timeline()
	brief, cancel := context.WithTimeout(ctx, destination.AnswerAtStart)
	defer cancel()
	folder, furthest, err := a.Locked.Furthest(brief, fd)
	if err != nil || furthest <= fd.CutLast {
		return err
	}
	if err := a.Destinations.Log.CatchUp(ctx); err != nil { // the feed may have gone on meanwhile
		return err
	}
	if now, _ := a.Pool.State().Feed(fd.Name); furthest > max(now.Receipt, now.CutLast) {
		evidence := fmt.Sprintf("has a delivery up to event %d, which the audit log does not know", furthest)
		a.Destinations.Report(&destination.RollbackError{Place: folder, Evidence: evidence, Timeline: timeline})
	}
	return nil
}
