package search

import (
	"errors"
	"fmt"
	"time"

	"github.com/blevesearch/bleve/v2"

	"parley/internal/base/shortage"
	"parley/log/event"
	"parley/log/wire"
	"parley/projections"
)

// Apply implements Sink. A run without documents only moves the position in memory, so it is read again after a crash.
//
// During a shortage of file descriptors or disk space the index waits: Bleve keeps in memory what it could not write.
// If writing fails for another reason, the index is rebuilt as soon as a new one can be begun. Until then searches use
// the old one.
func (i *index) Apply(run []event.Envelope) error {
	if i.broken == nil {
		err := i.apply(run)
		if shortage.Is(err) {
			// Without its chain: the runner gives up on an event that cannot be folded.
			return &projections.RetryError{After: retryAfter, Err: errors.New(err.Error())}
		}
		var f *projections.FoldError
		if err == nil || errors.As(err, &f) || i.beside {
			return err
		}
		i.logger.Warn("a search index cannot be written, and is rebuilt", attrIndex, i.kind.name, attrDir, i.dir,
			attrOffset, i.cp.Offset, attrErr, err)
		i.broken = err
		if time.Since(i.rebuilt) > well {
			i.rebuilds = 0
		}
	}
	return i.mend()
}

// mend rebuilds a broken index when it is time.
func (i *index) mend() error {
	if i.rebuilds > 0 {
		pause := min(retryAfter<<min(i.rebuilds-1, 10), retryMost)
		if left := time.Until(i.rebuilt.Add(pause)); left > 0 {
			return &projections.RetryError{After: left, Err: i.broken}
		}
	}
	if err := i.Reset(); err != nil {
		return fmt.Errorf("%w: %w", i.broken, err)
	}
	i.rebuilds, i.rebuilt = i.rebuilds+1, time.Now()
	return nil
}

func (i *index) apply(run []event.Envelope) (err error) {
	if err := i.backgroundFailure(); err != nil {
		return err
	}
	batch := i.b.NewBatch()
	changed, fileText := false, 0
	for k, e := range run {
		if err := projections.Known(e); err != nil {
			return &projections.FoldError{Offset: e.Offset, Kind: e.Kind(), Err: err}
		}
		isRemoval := i.kind.removed != nil && removes(e.Event) // it does not find documents that are only in a batch
		if changed && (isRemoval || fileText > batchFileText) {
			before := run[k-1]
			cp := projections.Checkpoint{Offset: before.Offset, Chain: before.Chain, Version: i.kind.version}
			if err := i.write(batch, cp); err != nil {
				return err
			}
			batch, changed, fileText = i.b.NewBatch(), false, 0
		}
		if isRemoval {
			gone, err := i.remove(batch, e)
			if err != nil {
				return err
			}
			changed = gone
			continue
		}
		c, err := i.kind.fold(batch, e)
		if err != nil {
			return &projections.FoldError{Offset: e.Offset, Kind: e.Kind(), Err: err}
		}
		if read, isFile := e.Event.(*event.FileRead); isFile && c {
			fileText += len(read.Text)
		}
		changed = changed || c
	}
	last := run[len(run)-1]
	cp := projections.Checkpoint{Offset: last.Offset, Chain: last.Chain, Version: i.kind.version}
	if changed || last.Offset >= i.written+checkpointEvery {
		if err := i.write(batch, cp); err != nil {
			return err
		}
	}
	i.cp = cp
	return nil
}

// removes reports whether an event removes or hides messages.
func removes(e event.Event) bool {
	switch e.(type) {
	case *event.MessagesRemoved, *event.MessagesPurged, *event.MessagesHidden:
		return true
	}
	return false
}

// remove adds the deletions of a removal to a batch.
func (i *index) remove(batch *bleve.Batch, e event.Envelope) (changed bool, err error) {
	var gone []event.Offset
	err = i.read(func(all []*segment) (err error) {
		for _, s := range all {
			err = errors.Join(err, i.kind.removed(s, *event.ForUsers(&e), func(o event.Offset) { gone = append(gone, o) }))
		}
		return err
	})
	switch {
	case errors.Is(err, errRemoval):
		return false, &projections.FoldError{Offset: e.Offset, Kind: e.Kind(), Err: err}
	case err != nil:
		return false, fmt.Errorf("cannot remove a message from the search index: %w", err)
	}
	for _, o := range gone {
		batch.Delete(documentID(o))
		if e.Kind() != event.KindMessagesHidden {
			batch.Delete(asideID(o))
		} else if err := i.kind.aside(batch, o); err != nil {
			return false, err
		}
	}
	return len(gone) > 0, nil
}

// write writes a batch together with the checkpoint.
func (i *index) write(batch *bleve.Batch, cp projections.Checkpoint) (err error) {
	defer recovered(&err)()
	batch.SetInternal(checkpointKey, wire.Marshal(&cp))
	if err := i.b.Batch(batch); err != nil {
		return fmt.Errorf("cannot write the search index: %w", err)
	}
	i.cp, i.written = cp, cp.Offset
	return nil
}
