package proof

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"
	"maps"
	"slices"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance/proof/internal/wall"
	"parley/internal/export/verdict"
	"parley/log/event"
)

// The proof of a wall has all events from the first one to the one after its period, so that the verifier can work out for itself
// who could read which room. It has no bodies, and only the labels that this needs. wallshort.go has the short proof.

// Names in the proof of a wall.
const (
	FileReport = "report.txt"
	fileLabels = "labels" // in the form of the file texts
	wallFeed   = "wall"   // in the field feed
)

// maxReport is the maximum size of the files report.txt and labels in bytes.
const maxReport = 256 << 20

// Wall is the statement of the proof of a wall.
type Wall struct {
	ID       event.WallID `json:"id"`
	Since    event.Time   `json:"since"` // nanoseconds since 1970; 0: since it was set
	Until    event.Time   `json:"until"` // 0: up to the checkpoint, or to its removal
	Held     bool         `json:"held"`
	Unsalted int          `json:"unsalted_events,omitempty"` // from before format 0.3
}

// wallCheck returns the check that the proof of a wall asks for.
func (p *Proof) wallCheck() *wall.Check {
	version := wall.Version1
	switch {
	case p.Has(featureCover):
		version = wall.Version4
	case p.Has(featureIndirectAccess):
		version = wall.Version3
	case p.Has(featureFindings):
		version = wall.Version2
	}
	check := wall.New(p.Wall.ID, event.Period{Since: p.Wall.Since, Until: p.Wall.Until}, version)
	check.Corrections = p.Corrections
	return check
}

// WallSource is what the proof of a wall is made from.
type WallSource struct {
	Source
	// Stored returns an event as the log has it. label is nil if it has none.
	Stored func(event.Offset) (at event.Time, stored, label []byte, err error)

	Checkpoint []byte // signed by Key
	Size       int64
	Key        note.Signer
	Keys       *Keys // nil: the pool has its first key
	Earlier    int64 // size of an earlier checkpoint that it must continue; 0: none

	Corrections []event.Correction // of the clock, in the log

	// Past, unless nil, makes the proof a short one.
	Past WallPast

	Losses []verdict.Loss // all of the log
}

// WriteWall checks a wall in a period as Verify will, and passes the files of the proof to out, one after the other and in
// pieces. If the wall did not hold, they say so.
func WriteWall(ctx context.Context, src *WallSource, id event.WallID, period event.Period, out func(name string, piece []byte) error) error {
	p := newProof(KindBarrier)
	p.Feed, p.First, p.Size = wallFeed, 1, src.Size
	p.Wall = &Wall{ID: id, Since: period.Since, Until: period.Until}
	for _, c := range src.Corrections {
		if int64(c.Offset) <= src.Size {
			p.Corrections = append(p.Corrections, c)
		}
	}
	check := p.wallCheck()
	if src.Past != nil {
		var err error
		if check, err = src.writePast(ctx, p, out); err != nil {
			return err
		}
	}
	err := writeFile(ctx, out, FileEntries, func(w io.Writer) error { return src.follow(p, check, w) })
	if err != nil {
		return err
	}
	report, err := check.End()
	if err != nil {
		return err
	}
	if report.UnlistedPart != 0 {
		return fmt.Errorf("event %d ends a session whose start this node does not find; "+
			"make the proof with all events", report.UnlistedPart)
	}
	p.Last, p.Wall.Held, p.Wall.Unsalted = p.End, report.Breaches == 0, report.Unsalted
	if err := p.place(ctx, src.Source, src.Earlier); err != nil {
		return err
	}
	files, err := src.files(p, report)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if err == nil {
			err = out(name, files[name])
		}
	}
	return err
}

// follow gives a check the events from p.First on that it needs, writes them as the file entries, and sets p.End.
func (src *WallSource) follow(p *Proof, check *wall.Check, entries io.Writer) error {
	for p.End = p.First - 1; !check.Over() && int64(p.End) < p.Size; {
		p.End++
		at, stored, err := src.add(check, p.End)
		if err != nil {
			return err
		}
		if err := WriteRecord(entries, at, stored); err != nil {
			return err
		}
	}
	return nil
}

// add gives a check one event, and returns it as the log has it.
func (src *WallSource) add(check *wall.Check, o event.Offset) (at event.Time, stored []byte, err error) {
	at, stored, label, err := src.Stored(o)
	if err != nil {
		return 0, nil, err
	}
	e, err := event.ParseHead(o, at, stored)
	if err == nil {
		err = check.Add(&e, label)
	}
	if err != nil {
		return 0, nil, fmt.Errorf("event %d: %w", o, err)
	}
	return at, stored, nil
}

// writeFile passes what write writes to out, in pieces.
func writeFile(ctx context.Context, out func(string, []byte) error, name string, write func(io.Writer) error) error {
	w := bufio.NewWriterSize(pieceWriter(func(b []byte) error { return errors.Join(ctx.Err(), out(name, b)) }), 64<<10)
	if err := write(w); err != nil {
		return err
	}
	return w.Flush()
}

// files returns the files of a proof that follow from its report.
func (src *WallSource) files(p *Proof, report *wall.Report) (files map[string][]byte, err error) {
	var labels bytes.Buffer
	for _, o := range report.Labels {
		_, _, label, err := src.Stored(o)
		if err := errors.Join(err, WriteText(&labels, o, label)); err != nil {
			return nil, err
		}
	}
	files = map[string][]byte{fileLabels: labels.Bytes()}
	if p.Is(KindShortBarrier) {
		if files[fileVouched], err = encodeActs(report.Recalled); err != nil {
			return nil, err
		}
	}
	result, err := signedReport(p, src.Checkpoint, src.Key, src.Keys)
	if err != nil {
		return nil, err
	}
	result.setWall(p, report, src.Losses)
	p.Losses = result.losses
	result.correctWall(p, report)
	cover := coverFiles{FileReport: report.Text, fileCover: result.wallCover()}
	maps.Copy(files, cover)
	if files[FileProof], err = p.Encode(); err == nil && src.Keys != nil {
		files[FileKeys], err = src.Keys.Encode()
	}
	if err != nil {
		return nil, err
	}
	signed := map[string]hash.Hash{}
	for _, name := range p.signedFiles() {
		signed[name] = NewContextHash()
		signed[name].Write(files[name])
	}
	if files[FileCheckpoint], err = SignFiles(src.Checkpoint, files[FileProof], signed, src.Key); err != nil {
		return nil, err
	}
	signedText := caseText(files[FileProof], signed)
	files[FileCoverSignature], err = cover.sign(signedText, result.genuineVerdict().Result, src.Key)
	return files, err
}

type pieceWriter func([]byte) error

func (w pieceWriter) Write(b []byte) (int, error) { return len(b), w(b) }

// wall checks the proof of a wall, whose checkpoint and proof.json are given.
func (v *verifier) wall(checkpoint, proof, since []byte) error {
	said, err := readSmall(v.dir, FileReport, maxReport)
	if err != nil {
		return v.missing(FileReport, err)
	}
	labels, err := readSmall(v.dir, fileLabels, maxReport)
	if err != nil {
		return v.missing(fileLabels, err)
	}
	if err := errors.Join(v.whole(checkpoint, proof), v.onlyWall()); err != nil {
		return err
	}
	v.continues(since)
	report, err := v.replay(labels)
	if report == nil {
		return err
	}
	r := v.report
	r.setWall(v.proof, report, v.knownLosses())
	r.correctWall(v.proof, report)
	if *r.Wall != *v.proof.Wall {
		v.find(FileProof, "does not say what the events say")
	}
	err = v.compareWall(said, report)
	if !r.Wall.Held {
		v.find(FileEntries, "the information barrier did not hold; breaches: %d", report.Breaches)
	}
	return err
}

// compareWall checks report.txt, whose content is said, and the cover.
func (v *verifier) compareWall(said []byte, report *wall.Report) error {
	r := v.report
	if v.proof.Has(featureCover) {
		return v.checkCover(v.dir, coverFiles{FileReport: report.Text, fileCover: r.wallCover()},
			r.genuineVerdict().Result)
	}
	if !bytes.Equal(lines(said), report.Text) {
		v.find(FileReport, "does not say what the events say: %s", difference(lines(said), report.Text))
	}
	if v.proof.hasOldCover && len(r.Findings) == 0 {
		return v.compareFile(fileWith(fileCover, oldCover{r}.wallCover()))
	}
	return nil
}

// onlyWall reports files that the proof of a wall does not have.
func (v *verifier) onlyWall() error {
	names := []string{FileProof, FileCheckpoint, FileKeys, FileEntries, FileReport, fileLabels}
	if v.proof.Is(KindShortBarrier) {
		names = append(names, fileEarlier, FileIndex, FileTree, fileVouched)
	}
	if v.proof.hasOldCover {
		names = append(names, fileCover)
	}
	if v.proof.Has(featureCover) {
		names = append(names, fileCover, FileCoverSignature)
	}
	return v.onlyFiles(append(names, v.proof.featureFiles()...))
}

// onlyFiles reports all files but some.
func (v *verifier) onlyFiles(names []string) error {
	return fs.WalkDir(v.dir, ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() && !Litter(name) && !slices.Contains(names, name) {
			v.find(name, "does not belong to the proof")
		}
		return err
	})
}

// replay works out the report from the events. If it returns nil there is a finding or an error.
func (v *verifier) replay(labels []byte) (_ *wall.Report, err error) {
	p := v.proof
	f, err := v.dir.Open(FileEntries)
	if err != nil {
		return nil, v.missing(FileEntries, err)
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	tree, err := NewFrontier(int64(p.First)-1, p.Frontier)
	if err != nil {
		v.find(FileProof, "%v", err)
		return nil, nil
	}
	check, parts := p.wallCheck(), &texts{in: bufio.NewReader(bytes.NewReader(labels))}
	var given []event.Offset
	var bad error // about a label
	beyond := false
	see := func(e event.Head) {
		if beyond = beyond || check.Over(); bad == nil {
			var label []byte
			if label, bad = parts.of(e.Offset); label != nil {
				given = append(given, e.Offset)
			}
			bad = errors.Join(bad, check.Add(&e, label))
		}
		v.report.needs07.note(&e)
		if e.Newer && v.newer == nil {
			v.newer = new(e)
		}
		v.rotated(&e)
		v.losses.Follow(&e.Envelope)
	}
	if p.Is(KindShortBarrier) {
		if ok, err := v.wallPast(check, see); !ok {
			return nil, err
		}
	}
	if err := p.read(f, tree, see); err != nil {
		v.find(FileEntries, "%v", err)
		return nil, nil
	}
	if !v.signed(tree) {
		return nil, nil
	}
	if e := v.newer; e != nil { // it may decide who can read
		v.tooOld(FileEntries, newerEvent(e))
		return nil, nil
	}
	if errors.Is(bad, wall.ErrLateStart) {
		v.find(FileEntries, "%v", bad)
		return nil, nil
	}
	if bad != nil {
		v.find(fileLabels, "%v", bad)
		return nil, nil
	}
	if beyond || !check.Over() && int64(p.End) < p.Size {
		v.find(FileProof, "the events must end with the first one after the period, or with the checkpoint, but end with event %d", p.End)
		return nil, nil
	}
	report, err := check.End()
	if err != nil {
		v.find(FileProof, "%v", err)
		return nil, nil
	}
	if report.UnlistedPart != 0 {
		v.find(fileVouched, "lacks the session that event %d ends", report.UnlistedPart)
		return nil, nil
	}
	if more, err := parts.peek(); more || err != nil || !slices.Equal(given, report.Labels) {
		v.find(fileLabels, "has more than the report needs")
	}
	return report, nil
}
