package proof

// This file checks the report of a supervision. docs/spec/supervision-format.md describes its files.

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"

	"parley/compliance/proof/internal/index"
	"parley/compliance/proof/internal/review"
	"parley/internal/export/verdict"
	"parley/internal/text/jsonerror"
	"parley/log/event"
)

// supervisionFeed is the field feed in the proof.json of a supervision.
const supervisionFeed = "supervision"

// supervisionEvidence are the files that the pool signs. The page and the CSV files follow from them.
var supervisionEvidence = []string{FileEntries, fileLabels, FileTree, FileIndex, fileVouched}

// Supervision is the statement of the report of a supervision.
type Supervision struct {
	ID       event.SupervisionID `json:"id"`
	Since    event.Time          `json:"since"` // nanoseconds since 1970; 0: from its first period
	Until    event.Time          `json:"until"` // 0: up to its latest period
	Complete bool                `json:"complete"`
}

// SupervisionResult is what the events say about a supervision.
type SupervisionResult struct {
	Complete bool
	Text     string   // the report, which begins with COMPLETE or INCOMPLETE
	Gaps     []string // its warnings

	limits      []verdict.Gap
	violations  int
	queuesFiles bool
}

func (p *Proof) supervisionCheck() *review.Check {
	s := p.Supervision
	return review.New(s.ID, event.Period{Since: s.Since, Until: s.Until}, p.supervisionRange())
}

func (p *Proof) supervisionRange() review.Range {
	return review.Range{First: p.First, Last: p.Last, End: p.End}
}

// needsPath reports whether the index does not prove an event of a report.
func needsPath(e *event.Head) bool {
	return !e.Salted || slices.Contains(review.SupplementKinds, e.Kind())
}

// supervision checks the report of a supervision, whose checkpoint and proof.json are given.
func (v *verifier) supervision(checkpoint, proof, since []byte) (err error) {
	files := map[string]*bufio.Reader{}
	for _, name := range supervisionEvidence {
		f, failed := v.dir.Open(name)
		if failed != nil {
			return v.missing(name, failed)
		}
		defer func() { err = errors.Join(err, f.Close()) }()
		files[name] = bufio.NewReaderSize(f, 1<<16)
	}
	if err := v.whole(checkpoint, proof); err != nil {
		return err
	}
	v.continues(since)
	report, faultyFile, fault := v.recomputeSupervision(files)
	switch {
	case errors.Is(fault, ErrTooOld):
		v.tooOld(faultyFile, fault)
	case fault != nil:
		v.find(faultyFile, "%v", fault)
	default:
		return v.compareSupervision(report)
	}
	return nil
}

// recomputeSupervision works out the report from the signed files. With an error it names the file that is wrong.
func (v *verifier) recomputeSupervision(files map[string]*bufio.Reader) (*review.Report, string, error) {
	replay := &supervisionReplay{verifier: v, review: v.proof.supervisionCheck(), inIndex: index.Events{},
		labels: texts{in: files[fileLabels]}}
	if err := replay.read(files[FileEntries], files[FileTree]); err != nil {
		return nil, FileEntries, err
	}
	events, scope, err := replay.review.Scope()
	if err != nil {
		return nil, FileEntries, err
	}
	imported, err := index.CheckSupervision(files[FileIndex], replay.committed.Root, scope, replay.inIndex)
	if err != nil {
		return nil, FileIndex, err
	}
	if events != v.proof.supervisionRange() {
		return nil, FileProof, fmt.Errorf("the periods of its time have the events %d to %d", events.First, events.Last)
	}
	var vouched review.Vouched
	if err := json.NewDecoder(files[fileVouched]).Decode(&vouched); err != nil {
		return nil, fileVouched, jsonerror.Reword(err)
	}
	report, err := replay.review.End(&vouched, imported)
	return report, fileVouched, err
}

// compareSupervision checks that the other files say what the events say.
func (v *verifier) compareSupervision(report *review.Report) error {
	if report.Complete != v.proof.Supervision.Complete {
		v.find(FileProof, "does not say what the events say")
	}
	names := append([]string{FileProof, FileCheckpoint, FileKeys}, v.proof.signedFiles()...)
	if v.proof.statesLosses() {
		result := *v.report
		result.setSupervision(report, v.knownLosses())
		result.coverSupervision(v.proof, report)
		if v.proof.Has(featureCover) {
			names = append(names, fileCover, FileReport, FileCoverSignature)
			if err := v.checkCover(v.dir, supervisionCover(report), result.genuineVerdict().Result); err != nil {
				return err
			}
		}
	}
	for _, file := range report.Files {
		names = append(names, file.Name)
		if err := v.compareFile(file); err != nil {
			return err
		}
	}
	if err := v.onlyFiles(names); err != nil || len(v.report.Findings) > 0 {
		return err
	}
	v.report.setSupervision(report, v.knownLosses())
	if !report.Complete {
		v.find(FileEntries, "the review is not complete")
	}
	return nil
}

func supervisionCover(report *review.Report) coverFiles {
	return coverFiles{fileCover: report.Cover, FileReport: []byte(report.Text)}
}

// supervisionReplay passes the entries of a report to its check.
type supervisionReplay struct {
	verifier  *verifier
	review    *review.Check
	labels    texts
	inIndex   index.Events // that the index must have
	marker    event.Offset
	committed *event.IndexCommitted
}

func (r *supervisionReplay) read(entries, tree io.Reader) error {
	checkpoint := r.verifier.report.Checkpoint
	numbered := numberedEvents(1, event.Offset(checkpoint.Size))
	next, stop := iter.Pull2(numbered.records(entries))
	defer stop()
	var fault error
	signedTree := &partial{events: next, subtrees: tree, see: func(e event.Head, hasPath bool) {
		if fault == nil {
			fault = r.add(&e, hasPath)
		}
	}}
	if err := signedTree.check(checkpoint); err != nil {
		return fmt.Errorf("its events and the file %s are not of the log that the pool signed: %w", FileTree, err)
	}
	switch {
	case fault != nil:
		return fault
	case r.committed == nil || r.committed.Marker != r.marker:
		return errors.New("lacks the events that have marked and committed the index")
	case r.committed.Version != index.Version:
		return fmt.Errorf("has an index of version %d: %w", r.committed.Version, ErrTooOld)
	}
	return nil
}

func (r *supervisionReplay) add(e *event.Head, hasPath bool) error {
	if needsPath(e) && !hasPath {
		return fmt.Errorf("nothing shows that event %d is in the signed log", e.Offset)
	}
	switch v := e.Event.(type) {
	case *event.IndexMarked:
		r.marker = e.Offset
	case *event.IndexCommitted:
		r.committed = v
		return nil
	}
	if !slices.Contains(review.SupplementKinds, e.Kind()) {
		r.inIndex.Add(e)
	}
	r.verifier.rotated(e)
	r.verifier.losses.Follow(&e.Envelope)
	label, err := r.labels.of(e.Offset)
	if err != nil {
		return fmt.Errorf("does not agree with the file %s: %w", fileLabels, err)
	}
	err = r.review.Add(e, bytes.Clone(label))
	r.verifier.report.needs07.note(e)
	if e.Newer { // what this version cannot read may change the result
		return newerEvent(e)
	}
	return err
}
