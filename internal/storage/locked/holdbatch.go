package locked

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"

	"parley/internal/base/panics"
	"parley/log/event"
)

// A batch ends after so many deliveries or files. More names of foreign legal holds would make its event too large.
const (
	batchDeliveries  = 100
	batchFiles       = 2000
	mostForeignNames = 1000
)

// holdBatch is a range of positions whose legal holds are changed in one step. Its objects are in one folder.
type holdBatch struct {
	span
	track      track
	at         place
	deliveries []Delivery
	files      uint64 // that the receipts name
}

// heldObject is the feed's own version of an object.
type heldObject struct {
	position      event.Offset
	name, version string
}

// batches cuts some positions of a feed into batches.
func (a *Archive) batches(ctx context.Context, feed string, t track, all spans, visit func(*holdBatch) error) error {
	for _, s := range all {
		b := &holdBatch{span: s, track: t}
		last := min(s.last, a.State().Offset()) // the position of the newest proof may be no event yet
		err := each(ctx, a, s.first-1, last, func(e *event.Envelope, r *event.FeedReceipt) error {
			d := Delivery{r, e.Offset, e.At}
			if r.Feed != feed || r.Lock.Bucket == "" || t == sharedTrack && (r.Lock.Shared == 0 || !s.has(d.Offset)) {
				return nil
			}
			full := len(b.deliveries) == batchDeliveries || b.files >= batchFiles
			if full || len(b.deliveries) > 0 && placeOf(r) != b.at {
				b.last = filesPosition(d) - 1
				if err := visit(b); err != nil {
					return err
				}
				b = &holdBatch{span: span{filesPosition(d), s.last}, track: t}
			}
			b.add(d)
			return nil
		})
		if err == nil {
			err = visit(b)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (b *holdBatch) add(d Delivery) {
	b.at, b.deliveries = placeOf(d.FeedReceipt), append(b.deliveries, d)
	switch {
	case b.track == sharedTrack:
		b.files += d.Lock.Shared
	case b.has(filesPosition(d)):
		b.files += d.Lock.Files
	}
}

// step returns the event for a step of the batch.
func (b *holdBatch) step(step event.FeedHoldStep, exceptions []event.FeedHoldException) event.FeedHoldChanged {
	return event.FeedHoldChanged{Step: step, First: b.first, Last: b.last, Shared: b.track == sharedTrack,
		Files: b.files, Exceptions: exceptions}
}

// heldObjects are the objects of a batch, as the bucket lists them.
type heldObjects struct {
	*folder
	mu      panics.Mutex
	all     []heldObject
	missing map[event.Offset]uint64 // by position
}

// list finds the objects of a batch.
func (a *Archive) list(ctx context.Context, b *holdBatch) (*heldObjects, error) {
	found := &heldObjects{missing: map[event.Offset]uint64{}}
	if len(b.deliveries) == 0 {
		return found, nil
	}
	var err error
	if found.folder, err = a.open(b.at); err != nil {
		return nil, err
	}
	return found, inParallel(ctx, b.deliveries, func(ctx context.Context, d Delivery) error {
		if b.track == sharedTrack {
			return found.addShared(ctx, a, d)
		}
		return found.addDelivered(ctx, d, b.span)
	})
}

// addDelivered adds the files and the proof of a delivery, as far as they are in some positions.
func (h *heldObjects) addDelivered(ctx context.Context, d Delivery, in span) error {
	var files, proofs []heldObject
	for o, err := range h.objects(ctx, stem(d.FeedReceipt), "") {
		if err != nil {
			return err
		}
		for _, v := range o.Versions { // the oldest is the feed's, unless the receipt names another
			if o.Name == proofName(d.FeedReceipt) {
				proofs = append(proofs, heldObject{proofPosition(d), o.Name, v.ID})
				break
			}
			if o.Name != d.Name || v.ID == d.Lock.Version {
				files = append(files, heldObject{filesPosition(d), o.Name, v.ID})
				break
			}
		}
	}
	if in.has(filesPosition(d)) {
		h.add(filesPosition(d), files, d.Lock.Files)
	}
	if in.has(proofPosition(d)) {
		var expected uint64
		if due(d.First, d) {
			expected = 1
		}
		h.add(proofPosition(d), proofs, expected)
	}
	return nil
}

func (h *heldObjects) addShared(ctx context.Context, a *Archive, d Delivery) error {
	var copies []heldObject
	err := each(ctx, a, d.First, d.Last, func(_ *event.Envelope, u *event.FileUploaded) error {
		o, err := h.object(ctx, sharedName(u))
		if err == nil && len(o.Versions) > 0 {
			copies = append(copies, heldObject{filesPosition(d), o.Name, o.Versions[0].ID})
		}
		return err
	})
	h.add(filesPosition(d), copies, d.Lock.Shared)
	return err
}

// add adds the objects at a position, and counts those that are missing.
func (h *heldObjects) add(position event.Offset, found []heldObject, expected uint64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.all = append(h.all, found...)
	if has := uint64(len(found)); has < expected {
		h.missing[position] += expected - has
	}
}

// forEach calls do for each object. An object that has gone since the list was made counts as missing.
func (h *heldObjects) forEach(ctx context.Context, do func(context.Context, heldObject) error) error {
	return inParallel(ctx, h.all, func(ctx context.Context, o heldObject) error {
		switch err := do(ctx, o); {
		case errors.Is(err, fs.ErrNotExist):
			h.add(o.position, nil, 1)
		case err != nil:
			return err
		}
		return nil
	})
}

// foreignHolds returns the objects that have a legal hold, before the pool sets any.
func (h *heldObjects) foreignHolds(ctx context.Context) (out []event.FeedHoldException, err error) {
	held := map[event.Offset][]string{}
	err = inParallel(ctx, h.all, func(ctx context.Context, o heldObject) error {
		on, err := h.bucket.LegalHold(ctx, h.prefix+o.name, o.version)
		if errors.Is(err, fs.ErrNotExist) { // setHolds counts it
			return nil
		}
		if on {
			h.mu.Lock()
			defer h.mu.Unlock()
			held[o.position] = append(held[o.position], o.name)
		}
		return err
	})
	objects := map[event.Offset]int{}
	for _, o := range h.all {
		objects[o.position]++
	}
	listed := 0
	for _, position := range slices.Sorted(maps.Keys(held)) {
		x, names := event.FeedHoldException{Position: position}, held[position]
		x.AllForeign = len(names) == objects[position] || listed+len(names) > mostForeignNames
		if !x.AllForeign {
			x.Foreign = slices.Sorted(slices.Values(names))
			listed += len(names)
		}
		out = append(out, x)
	}
	return out, err
}

// setHolds sets the legal hold of all objects, and returns what is missing. It reads one hold back, because a server
// may accept the request and ignore it.
func (h *heldObjects) setHolds(ctx context.Context) (missing []event.FeedHoldException, err error) {
	err = h.forEach(ctx, func(ctx context.Context, o heldObject) error {
		if err := h.bucket.SetLegalHold(ctx, h.prefix+o.name, o.version, true); err != nil || o != h.all[0] {
			return err
		}
		on, err := h.bucket.LegalHold(ctx, h.prefix+o.name, o.version)
		if err == nil && !on {
			return fmt.Errorf("the S3 server has accepted the legal hold of %s, but has not set it", o.name)
		}
		return err
	})
	for _, position := range slices.Sorted(maps.Keys(h.missing)) {
		missing = append(missing, event.FeedHoldException{Position: position, Missing: h.missing[position]})
	}
	return missing, err
}

// removeHolds removes the legal holds that the pool has set. It asks mayRemove before each.
func (h *heldObjects) removeHolds(ctx context.Context, t *trackLedger, mayRemove func() error) error {
	return h.forEach(ctx, func(ctx context.Context, o heldObject) error {
		if t.isForeign(o) {
			return nil
		}
		// Without a permission to set holds there are none, and no permission to remove them either.
		on, err := h.bucket.LegalHold(ctx, h.prefix+o.name, o.version)
		if err != nil || !on {
			return err
		}
		if err := mayRemove(); err != nil {
			return err
		}
		return h.bucket.SetLegalHold(ctx, h.prefix+o.name, o.version, false)
	})
}

// inParallel calls do for each item, for some at a time, until one call fails. Calls that have begun are not
// cancelled: the server could carry out their requests after later ones, and so undo those.
func inParallel[T any](ctx context.Context, items []T, do func(context.Context, T) error) error {
	g, group := panics.NewGroup(ctx, atOnce)
	for _, item := range items {
		g.Go(func() error {
			if err := group.Err(); err != nil {
				return err
			}
			return do(ctx, item)
		})
	}
	return g.Wait()
}
