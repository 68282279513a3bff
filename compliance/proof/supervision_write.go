package proof

import (
	"context"
	"encoding/json"
	"hash"
	"io"
	"maps"
	"slices"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance/proof/internal/review"
	"parley/internal/export/verdict"
	"parley/log/event"
)

// ErrNotInForce says that no period of a supervision overlaps the requested time.
var ErrNotInForce = review.ErrNotInForce

// SupervisionSource is what the report of a supervision is made from.
type SupervisionSource struct {
	Source
	// Stored returns an event as the log has it. label is nil if it has none.
	Stored func(event.Offset) (at event.Time, stored, label []byte, err error)
	// Find visits those of the events first to last that are of some kinds, in order.
	Find func(first, last event.Offset, kinds []event.Kind, visit func(*event.Envelope)) error
	// WriteIndex writes the file index, and returns the events that it discloses.
	WriteIndex func(ctx context.Context, w io.Writer, id event.SupervisionID, events event.OffsetRange,
		members map[event.Principal]event.OffsetRanges, directory []event.Kind) ([]event.Offset, error)
	Marker, Commit event.Offset // of that index

	Checkpoint []byte // signed by Key
	Size       int64
	Key        note.Signer
	Keys       *Keys // nil: the pool has its first key
	Earlier    int64 // size of an earlier checkpoint that it must continue; 0: none

	// LastRemoval returns the event that has removed the last message with a file, or 0. It may be nil.
	LastRemoval func(event.FileID) (event.Offset, error)

	Losses []verdict.Loss // all of the log
}

// WriteSupervision works out the report of a supervision as Verify will, and passes its files to out, one after the
// other and in pieces. If the error is ErrNotInForce, it has written nothing.
func WriteSupervision(ctx context.Context, src *SupervisionSource, id event.SupervisionID, period event.Period,
	out func(name string, piece []byte) error,
) error {
	w := &supervisionWriter{SupervisionSource: src, ctx: ctx, out: out, hashes: map[string]hash.Hash{}}
	w.proof = newProof(KindSupervision)
	w.proof.Feed, w.proof.Size = supervisionFeed, src.Size
	w.proof.Supervision = &Supervision{ID: id, Since: period.Since, Until: period.Until}
	if err := w.selectEvents(); err != nil {
		return err
	}
	if err := w.makeReport(); err != nil {
		return err
	}
	if err := w.addVerdict(); err != nil {
		return err
	}
	evidence := []review.File{
		{Name: FileEntries, Write: w.writeEntries},
		{Name: FileTree, Write: w.writeTree},
		{Name: fileLabels, Write: w.writeLabels},
		{Name: fileVouched, Write: func(to io.Writer) error { return json.NewEncoder(to).Encode(w.vouched) }},
	}
	for _, file := range slices.Concat(w.report.Files, evidence) {
		if err := w.writeFile(file.Name, file.Write); err != nil {
			return err
		}
	}
	return w.sign()
}

type supervisionWriter struct {
	*SupervisionSource
	ctx    context.Context
	out    func(name string, piece []byte) error
	hashes map[string]hash.Hash // of the files so far

	proof   *Proof
	events  []event.Offset // that are disclosed, ascending
	paths   []event.Offset // those of them that the file tree proves
	vouched *review.Vouched
	report  *review.Report
	result  verdict.Result
}

func (w *supervisionWriter) writeFile(name string, write func(io.Writer) error) error {
	w.hashes[name] = NewContextHash()
	return writeFile(w.ctx, w.out, name, func(to io.Writer) error { return write(io.MultiWriter(to, w.hashes[name])) })
}

func (w *supervisionWriter) disclose(events ...event.Offset) {
	w.events = append(w.events, events...)
	slices.Sort(w.events)
	w.events = slices.Compact(w.events)
}

// follow returns a new check that has followed some events and the marker.
func (w *supervisionWriter) follow(events []event.Offset) (*review.Check, error) {
	check := w.proof.supervisionCheck()
	for _, o := range append(slices.Clip(events), w.Marker) {
		if err := w.ctx.Err(); err != nil {
			return nil, err
		}
		at, stored, label, err := w.Stored(o)
		if err != nil {
			return nil, err
		}
		e, err := event.ParseHead(o, at, stored)
		if err != nil {
			return nil, err
		}
		if err := check.Add(&e, label); err != nil {
			return nil, err
		}
	}
	return check, nil
}

// selectEvents finds the periods and the supervised people, and writes the file index for them.
func (w *supervisionWriter) selectEvents() error {
	var settings []event.Offset
	err := w.Find(1, w.Marker, slices.Concat(review.DirectoryKinds, review.SettingKinds), func(e *event.Envelope) {
		settings = append(settings, e.Offset)
	})
	if err != nil {
		return err
	}
	check, err := w.follow(settings)
	if err != nil {
		return err
	}
	events, scope, err := check.Scope()
	if err != nil {
		return err
	}
	if scope.Members[event.ConcealedAuthor] != nil {
		w.proof.Require(FeatureConcealed)
	}
	w.proof.First, w.proof.Last, w.proof.End = events.First, events.Last, events.End
	return w.writeFile(FileIndex, func(to io.Writer) error {
		indexed, err := w.WriteIndex(w.ctx, to, scope.ID, scope.Events, scope.Members, scope.Directory)
		w.disclose(indexed...)
		return err
	})
}

// makeReport follows the events twice: the first run shows which earlier events the verdicts rely on.
func (w *supervisionWriter) makeReport() error {
	trial, err := w.follow(w.events)
	if err != nil {
		return err
	}
	evidence, err := trial.Evidence(w.Find)
	if err != nil {
		return err
	}
	w.disclose(evidence...)
	check, err := w.follow(w.events)
	if err != nil {
		return err
	}
	vouched, erasures, err := check.Vouch(w.Find, w.LastRemoval)
	if err != nil {
		return err
	}
	w.vouched = vouched
	w.disclose(append(erasures, w.Marker, w.Commit)...)
	var imported uint64
	countImport := func(*event.Envelope) { imported++ }
	if err := w.Find(w.proof.First, w.proof.Last, []event.Kind{event.KindMessageImported}, countImport); err != nil {
		return err
	}
	w.report, err = check.End(vouched, imported)
	return err
}

func (w *supervisionWriter) addVerdict() error {
	if err := w.proof.place(w.ctx, w.Source, w.Earlier); err != nil { // it finds doubts about the clock
		return err
	}
	result, err := signedReport(w.proof, w.Checkpoint, w.Key, w.Keys)
	if err != nil {
		return err
	}
	result.setSupervision(w.report, w.Losses)
	result.coverSupervision(w.proof, w.report)
	w.proof.Losses, w.result = result.losses, result.genuineVerdict().Result
	return nil
}

func (w *supervisionWriter) writeEntries(to io.Writer) error {
	for _, o := range w.events {
		at, stored, _, err := w.Stored(o)
		if err != nil {
			return err
		}
		e, err := event.ParseHead(o, at, stored)
		if err != nil {
			return err
		}
		if needsPath(&e) {
			w.paths = append(w.paths, o)
		}
		if err := writeNumbered(to, o, at, stored); err != nil {
			return err
		}
	}
	return nil
}

func (w *supervisionWriter) writeTree(to io.Writer) error {
	return WriteTree(w.ctx, to, w.Source, w.paths, w.Size)
}

func (w *supervisionWriter) writeLabels(to io.Writer) error {
	for _, o := range slices.Sorted(slices.Values(slices.Concat(w.report.Labels, w.report.Assignments))) {
		_, _, label, err := w.Stored(o)
		if _, isForeign := slices.BinarySearch(w.report.Assignments, o); isForeign && err == nil {
			label, err = event.AssignmentIn(label)
		}
		if err == nil && label != nil {
			err = WriteText(to, o, label)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// sign writes keys.json, the cover, proof.json and the checkpoint.
func (w *supervisionWriter) sign() error {
	if w.Keys != nil {
		keys, err := w.Keys.Encode()
		if err != nil {
			return err
		}
		if err := w.out(FileKeys, keys); err != nil {
			return err
		}
	}
	p := w.proof
	p.Frontier, p.Consistency = nil, nil // the file tree takes their place
	p.Supervision.Complete = w.report.Complete
	statement, err := p.Encode()
	if err != nil {
		return err
	}
	checkpoint, err := SignFiles(w.Checkpoint, statement, w.hashes, w.Key)
	if err != nil {
		return err
	}
	files := supervisionCover(w.report)
	coverSignature, err := files.sign(caseText(statement, w.hashes), w.result, w.Key)
	if err != nil {
		return err
	}
	files[FileCoverSignature], files[FileProof] = coverSignature, statement
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if err := w.out(name, files[name]); err != nil {
			return err
		}
	}
	return w.out(FileCheckpoint, checkpoint)
}
