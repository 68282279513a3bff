package locked

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"parley/compliance"
	"parley/internal/storage/s3"
	"parley/internal/storage/takeover"
	"parley/log/event"
	"parley/projections/chat"
)

// Reach finds out whether this node's bucket is the one to which a feed has delivered, and whether it takes objects
// from this node. lastFile is the offset of the last receipt that names a file, or 0.
func (a *Archive) Reach(ctx context.Context, fd *chat.Feed, lastFile event.Offset) (takeover.Reach, error) {
	at := a.present(fd)
	f, err := a.own(ctx, at, fd.Name)
	if err == nil {
		err = f.bucket.CheckLock(ctx)
	}
	if err != nil {
		return takeover.Unreachable, err
	}
	last, err := a.lockedReceipt(lastFile, at)
	if err != nil {
		return takeover.Unreachable, err
	}
	if last != nil {
		o, err := f.object(ctx, last.Name)
		if err != nil {
			return takeover.Unreachable, err
		}
		if !slices.ContainsFunc(o.Versions, func(v s3.Version) bool { return v.ID == last.Lock.Version }) {
			return takeover.Different, fmt.Errorf("%s lacks the feed's last delivery, %s; check the endpoint under "+
				"locked_buckets. If it is the right bucket, %s", f, last.Name, another(fd.Name))
		}
	}
	owner, content, err := a.checkOwner(ctx, f, fd.Name)
	if err != nil && (last == nil || !s3.Archived(err)) {
		return takeover.Unreachable, err
	}
	if last == nil && len(owner.Versions) == 0 { // the folder of a new timeline, or one whose locks have ended
		if err := a.checkPresent(ctx, f, at, fd.Name); err != nil {
			return takeover.Different, err
		}
		return takeover.Chosen, nil
	}
	if len(owner.Versions) != 1 || owner.Markers > 0 { // the request below could store a locked object
		return takeover.Same, nil
	}
	// The server checks the rights before the condition, so this stores nothing.
	settings := Read(compliance.NewOptions(fd.Info.Options))
	_, err = f.bucket.PutLocked(ctx, f.prefix+owner.Name, content, settings.lock(a.Now()))
	if err != nil && !errors.Is(err, fs.ErrExist) {
		return takeover.Unreachable, fmt.Errorf("cannot write into %s: %w", f, err)
	}
	return takeover.Same, nil
}

// lockedReceipt returns the receipt at an offset if its file must still be in a place, and otherwise nil.
func (a *Archive) lockedReceipt(offset event.Offset, at place) (*event.FeedReceipt, error) {
	if offset == 0 {
		return nil, nil
	}
	run, err := a.Log.Read(offset, 1)
	if err != nil || len(run) == 0 {
		return nil, errors.Join(fmt.Errorf("cannot read the receipt in event %d", offset), err)
	}
	if r, ok := run[0].Event.(*event.FeedReceipt); ok && placeOf(r) == at && r.Lock.Until.UTC().After(a.Now()) {
		return r, nil
	}
	return nil, nil
}
