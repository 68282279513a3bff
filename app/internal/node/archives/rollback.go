package archives

import (
	"context"
	"fmt"
	"time"

	"parley/compliance"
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

// CompareBucketAtStart reports a rollback to Destinations if the locked bucket of a feed has a delivery that the log
// does not know. It does nothing for other feeds. After an error, UncomparedBucket names a feed that has delivered.
func (a *Archives) CompareBucketAtStart(ctx context.Context, fd *chat.Feed) error {
	err := a.findRollback(ctx, fd, destination.AnswerAtStart)
	if err != nil && fd.Last.Lock.Bucket != "" {
		a.uncompared.Store(fd.Name, true)
	}
	return err
}

// UncomparedBucket returns a feed whose bucket was away at the start and may still reveal a rollback, or "".
func (a *Archives) UncomparedBucket() (feed string) {
	for fd := range a.Pool.State().Feeds() {
		if a.isUncompared(&fd) {
			return fd.Name
		}
	}
	return ""
}

func (a *Archives) isUncompared(fd *chat.Feed) bool {
	_, wasAway := a.uncompared.Load(fd.Name)
	return wasAway && locked.Has(fd)
}

// compareBucket is the comparison after the start, for which no client waits.
func (a *Archives) compareBucket(ctx context.Context, fd *chat.Feed) error {
	err := a.findRollback(ctx, fd, time.Minute)
	if err == nil {
		a.uncompared.Delete(fd.Name)
	}
	return err
}

// sealer returns a Seal that also lets no cut begin while the feed's bucket is uncompared: a cut that reaches beyond
// the lost deliveries would hide them from the comparison.
func (a *Archives) sealer() compliance.Seal {
	seal := a.Locked.Sealer(a.Logger)
	return func(ctx context.Context, fd *chat.Feed, state *chat.State) error {
		if a.isUncompared(fd) {
			if err := a.compareBucket(ctx, fd); err != nil {
				return fmt.Errorf("cannot compare the bucket with the audit log: %w", err)
			}
		}
		return seal(ctx, fd, state)
	}
}

func (a *Archives) findRollback(ctx context.Context, fd *chat.Feed, timeout time.Duration) error {
	if !locked.Has(fd) {
		return nil
	}
	timeline := a.Pool.State().Timeline()
	brief, cancel := context.WithTimeout(ctx, timeout)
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
