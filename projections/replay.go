package projections

import (
	"errors"
	"fmt"
	"iter"

	"parley/log/event"
	"parley/log/wire"
)

// Replayer is a Resident projection that can list all its rows. In a long replay most rows are overwritten or deleted
// again. So there Apply gets a nil Writer, and the rows are written as a whole: at the end, when the Store is closed or
// purged, and now and then so that a crash does not cost all the work.
type Replayer interface {
	Resident
	// Rows returns the rows after the last Apply. It must be cheap, and a later Apply must not affect its result.
	Rows() iter.Seq2[[]byte, []byte]
}

// The lag from which on it pays to write the rows as a whole, in runs.
const (
	replayFromEmpty = 100    // there are no rows yet, so each of them has to be written anyway
	replayRuns      = 10_000 // more events than the largest pool has rows; also the distance between two writes
)

// replay is a stretch of events whose changes are not collected.
type replay struct {
	rows  iter.Seq2[[]byte, []byte] // at the checkpoint in memory
	until event.Offset
}

// beginReplay begins a replay if the projection is far enough behind. The caller holds r.writing.
func (r *rows) beginReplay() {
	p, ok := r.p.(Replayer)
	if !ok || r.replay != nil {
		return
	}
	run := event.Offset(DefaultRun)
	if r.s.o.MaxRun > 0 {
		run = event.Offset(r.s.o.MaxRun)
	}
	head, most := r.src.Head().Offset, r.cp.Offset+replayRuns*run
	if r.s.o.Filling {
		head = most
	}
	if head < most && (r.cp.Offset > 0 || head < replayFromEmpty*run) {
		return
	}
	r.dropUnsaved()
	r.replay = &replay{rows: p.Rows(), until: min(head, most)}
}

// continueReplay is write during a replay.
func (r *rows) continueReplay(run []event.Envelope) error {
	for i := range run {
		if err := r.p.Apply(nil, run[i]); err != nil {
			return r.abandonRun(&run[i], err)
		}
	}
	last := &run[len(run)-1]
	r.cp.Offset, r.cp.Chain = last.Offset, last.Chain
	r.replay.rows = r.p.(Replayer).Rows()
	if last.Offset < r.replay.until {
		return nil
	}
	return r.endReplay()
}

// endReplay replaces the stored rows and their checkpoint in one batch.
func (r *rows) endReplay() error {
	defer r.dropUnsaved()
	b := dbOf(r.s).NewBatch()
	defer func() { _ = b.Close() }() // never committed twice, so there is no error
	full := genKey(regionData, r.name, r.gen)
	prefix := len(full)
	err := removeGeneration(r, b, r.gen)
	for key, value := range r.replay.rows {
		full = append(full[:prefix], key...)
		if err = errors.Join(err, b.Set(full, value, nil)); err != nil {
			break
		}
	}
	if err := errors.Join(err, b.Set(genKey(regionCheckpoint, r.name, r.gen), wire.Marshal(&r.cp), nil)); err != nil {
		return r.s.fail(fmt.Errorf("cannot make a batch: %w", err))
	}
	return commitBatch(r.s, b)
}

// saveUnlessReplaying is save for the regular sync.
func (r *rows) saveUnlessReplaying() error {
	if _, resident := r.p.(Resident); resident {
		r.writing.Lock()
	} else if !r.writing.TryLock() { // its run may be yielding, and the sync of the others must not wait for that
		r.s.touch()
		return nil
	}
	defer r.writing.Unlock()
	if r.replay != nil {
		return nil
	}
	return r.saveLocked()
}
