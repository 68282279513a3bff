package locked

import (
	"context"
	"fmt"

	"parley/compliance"
	"parley/internal/base/panics"
	"parley/log/event"
	"parley/projections/chat"
)

// A folder has one history. What a second one adds to it cannot be taken back, and no copy of the folder can be proven from then on.

// inherited has the folders that feeds were set to before the pool was restored from a backup. They belong to the old pool, which may
// have gone further, or may still run. That matters only after a restore of release 0.4, which began no timeline.
type inherited struct {
	mu     panics.Mutex
	read   event.Offset // the log up to here
	places map[place]bool
}

// inherits reports whether a folder is that of the pool from whose backup this one was made.
func (a *Archive) inherits(ctx context.Context, p place) (bool, error) {
	old, head := &a.old, a.State().Offset()
	old.mu.LockLong()
	defer old.mu.Unlock()
	err := each(ctx, a, old.read+1, head, func(e *event.Envelope, v *event.PoolRecovered) error {
		if !v.NewPool() {
			return nil
		}
		old.places = map[place]bool{}
		return each(ctx, a, 1, e.Offset, func(_ *event.Envelope, f *event.FeedSet) error {
			s := Read(compliance.NewOptions(f.Info.Options))
			old.places[s.place(f.Feed, 0)] = s.Bucket != ""
			return nil
		})
	})
	if err == nil {
		old.read = max(old.read, head)
	}
	return old.places[p], err
}

// own returns the folder of a feed, unless this pool must not write there.
func (a *Archive) own(ctx context.Context, at place, feed string) (*folder, error) {
	f, err := a.open(at)
	if err != nil {
		return nil, err
	}
	if is, err := a.inherits(ctx, at); err != nil || !is {
		return f, err
	}
	return nil, fmt.Errorf("%s is the folder of the pool from whose backup this one was made, and nothing could be taken back there; %s", f, another(feed))
}

func another(feed string) string {
	return fmt.Sprintf("give the feed a new one with `parley feed set %s --option folder=NAME`", feed)
}

// Resumable returns why a paused feed must not go on with its settings. It asks no server.
func (a *Archive) Resumable(ctx context.Context, fd *chat.Feed) error {
	if !Has(fd) {
		return nil
	}
	_, err := a.own(ctx, a.present(fd), fd.Name)
	return err
}

// Furthest returns the address of the present folder of a feed, and the last event that its objects after the feed's
// last receipt are named after; 0 if it has none, or is not this pool's. A folder has no mark that could be updated, so
// its names are what reveals a rollback.
func (a *Archive) Furthest(ctx context.Context, fd *chat.Feed) (address string, furthest event.Offset, err error) {
	at := a.present(fd)
	f, err := a.open(at)
	if err != nil {
		return "", 0, err
	}
	if inherited, err := a.inherits(ctx, at); inherited || err != nil {
		return f.String(), 0, err
	}
	for o, err := range f.objects(ctx, fd.Name+"-", fmt.Sprintf("%s-%020d", fd.Name, fd.Receipt+1)) {
		if err != nil {
			return f.String(), 0, err
		}
		if _, last, ok := rangeOf(fd.Name, o.Name); ok && len(o.Versions) > 0 {
			furthest = max(furthest, last)
		}
	}
	if furthest == 0 {
		return f.String(), 0, nil
	}
	_, _, err = a.checkOwner(ctx, f, fd.Name)
	return f.String(), furthest, err
}

// rangeOf returns the events of the delivery that an object is named after.
func rangeOf(feed, name string) (first, last event.Offset, ok bool) {
	_, err := fmt.Sscanf(name, feed+"-%20d-%20d", &first, &last)
	return first, last, err == nil
}
