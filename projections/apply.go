package projections

import (
	"errors"
	"fmt"

	"parley/log/event"
	"parley/log/wire"
)

// mostUnsaved is how many bytes of changes a Resident projection holds back.
const mostUnsaved = 1 << 20

// blindWriter hides Scan and Update, which do not know of changes that are held back.
type blindWriter struct{ Writer }

// Apply implements Sink. Rows and checkpoint go into one batch. If no row has changed, or the projection is Resident,
// the batch waits for the next sync of the store, because a commit costs more than applying a few events.
func (r *rows) Apply(run []event.Envelope) error {
	if err := r.write(run); err != nil {
		return err
	}
	if o, ok := r.p.(Observer); ok && !r.beside {
		o.Applied(run)
	}
	return nil
}

// write applies a run. After an error it drops the run's changes and loads the projection's memory from the rows again.
func (r *rows) write(run []event.Envelope) error {
	r.writing.Lock()
	defer r.writing.Unlock()
	if err := r.s.failure(); err != nil {
		return err
	}
	if r.beginReplay(); r.replay != nil {
		return r.continueReplay(run)
	}
	if r.unsaved == nil {
		r.unsaved = newWriter(r.s, genKey(regionData, r.name, r.gen), &r.writers)
	}
	w := r.unsaved
	w.beginRun()
	_, sessionless := r.p.(Sessionless)
	_, resident := r.p.(Resident)
	var forProjection Writer = w
	if resident {
		forProjection = blindWriter{w}
	}
	for i := range run {
		e := &run[i]
		if sessionless && ofSessions(e) {
			continue
		}
		if err := r.p.Apply(forProjection, *e); err != nil {
			w.undoRun()
			return r.abandonRun(e, err)
		}
	}
	before, last := r.cp, &run[len(run)-1]
	r.cp.Offset, r.cp.Chain = last.Offset, last.Chain
	if !r.beside && (w.empty() || resident && len(w.bytes) < mostUnsaved) {
		r.s.touch()
		return nil
	}
	if err := r.saveLocked(); err != nil {
		r.cp = before
		return err
	}
	return nil
}

// abandonRun returns the projection's memory to the checkpoint after an event could not be applied.
func (r *rows) abandonRun(e *event.Envelope, cause error) error {
	if err := errors.Join(r.saveLocked(), r.load()); err != nil {
		return fmt.Errorf("%w, after event %d could not be applied: %s", err, e.Offset, cause.Error())
	}
	return &FoldError{Offset: e.Offset, Kind: e.Kind(), Err: cause}
}

// save writes what was held back.
func (r *rows) save() error {
	r.writing.Lock()
	defer r.writing.Unlock()
	return r.saveLocked()
}

func (r *rows) saveLocked() error {
	if r.replay != nil {
		return r.endReplay()
	}
	w := r.unsaved
	if w == nil {
		return nil
	}
	defer r.dropUnsaved()
	checkpoint := genKey(regionCheckpoint, r.name, r.gen)
	if batchOf(w).Empty() && w.size() >= leastIngested {
		return ingestChanges(w, checkpoint, wire.Marshal(&r.cp))
	}
	if err := errors.Join(w.flush(), batchOf(w).Set(checkpoint, wire.Marshal(&r.cp), nil)); err != nil {
		return r.s.fail(fmt.Errorf("cannot make a batch: %w", err))
	}
	return commitBatch(r.s, batchOf(w))
}

func (r *rows) dropUnsaved() {
	r.replay = nil
	if r.unsaved != nil {
		r.unsaved.close()
		r.unsaved = nil
	}
}
