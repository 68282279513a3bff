package proof

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"

	"golang.org/x/mod/sumdb/note"

	"parley/internal/export/forwarded"
	"parley/internal/export/verdict"
	"parley/internal/export/versions"
	"parley/log/event"
)

// maxFindings bounds the report, for a directory that does not belong to its proof.
const maxFindings = 10000

// Verify checks the directory of a proof, also that of a wall, of a case with a page, or a copy of the folder of a feed in a locked bucket. All keys must have
// signed its checkpoint; the first is the pool's.
// since, unless nil, is an earlier signed checkpoint of the pool, and Verify checks that the new one continues it.
//
// An error means that the directory could not be read. Everything else is a finding.
func Verify(dir fs.FS, since []byte, keys ...note.Verifier) (*Report, error) {
	v := newVerifier(dir)
	if ok, err := v.plain(); err != nil {
		return nil, err
	} else if !ok {
		return v.report, nil
	}
	if proofs := proofsIn(dir); len(proofs) > 0 {
		if err := v.folder(proofs, since, keys); err != nil {
			return nil, err
		}
		return v.report, nil
	}
	if below, ok := proofIn(dir); ok {
		v.top, v.dir, v.within = dir, below, PageDir+"/"
	}
	if err := v.run(since, keys); err != nil {
		return nil, err
	}
	return v.report, nil
}

func newVerifier(dir fs.FS) *verifier {
	return &verifier{dir: dir, report: new(Report), rooms: make(map[event.RoomID]*Room), removals: newRemovals(),
		withdrawn: withdrawn{}, unreplayed: map[event.Offset]*Unreplayed{}}
}

type verifier struct {
	timeline uint64 // the last one that began in the entries so far

	dir    fs.FS
	proof  *Proof
	report *Report
	rooms  map[event.RoomID]*Room
	files  []*event.FeedReceipt
	roots  edges

	// For the comparison of what the files say.
	before     []event.Head // from the file context
	opened     opened
	vouched    *Vouched    // not nil: the proof is a selection
	indexed    *indexCheck // not nil: that selection has FileIndex
	newer      *event.Head // the first event that this version does not know in full
	needsNewer bool        // such an event is selected
	feed       feedState
	cut        event.Head // what the feed was set to when the last delivery began
	format     string     // of the files of that delivery
	deliveries []delivery
	removals   removals
	withdrawn  withdrawn
	leaps      leaps
	losses     verdict.LossFinder
	orders     verdict.Orders

	signedText  []byte // that the signature of an export or a report covers
	listsLosses bool   // the export has the record of each loss in its period

	places map[string]event.Offset // of receipts, by file
	lacks  event.Offset            // a receipt or the settings of a delivery, whose parts are not disclosed
	end    event.Offset            // of the receipt for the last file

	unreplayed map[event.Offset]*Unreplayed // the deliveries that the proof lacks, by their first events

	forwards *forwarded.Index // nil: the export has none
	further  *versions.Index  // likewise

	rotations *Keys // nil: the pool has its first key
	chain     chain

	// For a case with a page.
	top    fs.FS  // has dir as PageDir; nil: dir is all
	within string // precedes the names of files in findings
	paging *paging
	out    func(name string, content io.Reader) error // not nil: the page is written, not checked
	signer note.Signer                                // of the cover that is written
}

func (v *verifier) find(where, format string, args ...any) {
	if len(v.report.Findings) >= maxFindings {
		return
	}
	for i, a := range args {
		if err, ok := a.(error); ok {
			args[i] = reason(err)
		}
	}
	what := strings.TrimPrefix(fmt.Sprintf(format, args...), where) // the finding begins with it
	if where != earlierCheckpoint {
		where = v.within + where
	}
	v.report.Findings = append(v.report.Findings, Finding{where, strings.TrimLeft(what, ": ")})
}

// incomplete is the finding for a file that is missing.
const incomplete = "is missing, so the export is incomplete. Check the whole zip file or directory as parley has " +
	"written it, or ask its sender for a complete copy"

// reason returns the text of an error about a file, for readers who do not know the errors of the system.
func reason(err error) string {
	if errors.Is(err, fs.ErrNotExist) {
		return incomplete
	}
	text := strings.Replace(err.Error(), io.ErrUnexpectedEOF.Error(), io.EOF.Error(), 1)
	if text == io.EOF.Error() || strings.Contains(text, ": "+io.EOF.Error()) {
		text = strings.Replace(text, io.EOF.Error(), "it ends too early", 1)
	}
	return text
}

// run checks the proof, and then what is beside it, which only a sound proof can tell.
func (v *verifier) run(since []byte, keys []note.Verifier) error {
	if err := v.check(since, keys); err != nil || len(v.report.Findings) > 0 {
		return err
	}
	switch v.within = ""; {
	case v.top != nil || v.out != nil:
		return v.beside()
	case v.paging != nil:
		v.find("index.html", onlyPageDir)
	}
	return nil
}

func (v *verifier) check(since []byte, keys []note.Verifier) error {
	if ok, err := v.versions(); !ok {
		return err
	}
	signed, err := readSmall(v.dir, FileCheckpoint, MaxCheckpoint)
	if err != nil {
		return v.missing(FileCheckpoint, err)
	}
	if len(keys) == 0 {
		return errors.New("no public key was given to check the proof with")
	}
	if ok, err := v.keys(keys[0]); !ok {
		return err
	}
	signers := append([]note.Verifier{v.chain[len(v.chain)-1]}, keys[1:]...)
	if v.report.Checkpoint, err = OpenCheckpoint(lines(signed), signers...); err != nil {
		hint := ""
		if errors.Is(err, ErrOtherKey) && v.rotations == nil {
			v.report.OtherKey = true
			hint = ". Check with the public key of this pool (pool.vkey). If the pool has replaced that key, " + FileKeys + " is missing here"
		}
		v.find(FileCheckpoint, "%v%s", err, hint)
		return nil // nothing that follows could be proven
	}
	v.report.noteSigner(signers[0].Name(), signers[0].KeyHash(), signed)
	bare := v.rotations != nil && v.rotations.Format == FormatBareKeys
	if v.rotations != nil && !bare {
		if err := v.rotations.included(v.report.Checkpoint); err != nil {
			v.find(FileKeys, "%v", err)
			return nil
		}
	}
	b, err := readSmall(v.dir, FileProof, maxProof)
	if err != nil {
		return v.missing(FileProof, err)
	}
	if v.proof, err = ParseProof(lines(b)); err != nil {
		v.find(FileProof, "%v", err)
		return nil
	}
	r, p := v.report, v.proof
	r.Feed, r.First, r.Last, r.Case = p.Feed, p.First, p.Last, p.Case
	r.SureUntil, r.hasSignedCover, r.hasGroupsOfPeriod = p.SureUntil, p.Has(featureCover), p.Has(featureGroupsOfPeriod)
	if p.Size != r.Checkpoint.Size {
		v.find(FileProof, "was made for a checkpoint with %d events, but the checkpoint here has %d", p.Size, r.Checkpoint.Size)
		return nil
	}
	context, entries := v.context, v.entries
	if p.IsSelection() {
		context, entries, r.Selection = v.vouchedFor, v.selected, new(Selection)
		if p.IsIndexed() {
			entries = v.indexedEvents
		}
	} else if bare {
		v.find(FileKeys, "does not show that the changes of the key are in the log")
		return nil
	}
	if p.Supervision != nil {
		return v.supervision(lines(signed), lines(b), since)
	}
	if p.Wall != nil {
		return v.wall(lines(signed), lines(b), since)
	}
	if p.Has(featureTexts) {
		if ok, err := context(); !ok {
			return err
		}
	}
	if p.Case != nil {
		if err := v.whole(lines(signed), lines(b)); err != nil {
			return err
		}
	}
	if err := entries(); err != nil {
		return err
	}
	v.findLosses()
	if err := v.opened.check(); err != nil && len(r.Findings) == 0 {
		v.find(FileContext, "%v", err)
		return nil
	}
	if v.lacks != 0 && len(r.Findings) == 0 {
		v.find(FileContext, "lacks the settings or the receipt of feed %s in event %d, which are hidden since format 0.3; make the proof with a parley of 0.2 or later", r.Feed, v.lacks)
		return nil
	}
	v.continues(since)
	if p.Case != nil {
		if len(r.Findings) > 0 {
			return nil // the events are not those of the log, so nothing can be compared with them
		}
		v.parts()
	}
	if err := v.archive(); err != nil || !p.Has(featureTexts) || len(v.deliveries) == 0 {
		return err
	}
	sound := len(r.Findings) == 0
	if err := v.said(); err != nil {
		return err
	}
	if e := v.newer; e != nil && sound && (v.needsNewer || len(r.Findings) > 0) {
		v.tooOld(FileEntries, newerEvent(e))
	}
	return nil
}

// plain checks that the directory has nothing but files. What a link leads to may be something else tomorrow.
func (v *verifier) plain() (ok bool, err error) {
	ok = true
	err = fs.WalkDir(v.dir, ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() && !d.Type().IsRegular() {
			v.find(name, "is a link or a device; a proof must have only files")
			ok = false
		}
		if err == nil && !d.IsDir() && Litter(name) {
			v.report.Ignored++
		}
		return err
	})
	return ok && err == nil, err
}

// missing returns a finding for a file that is missing or too long.
func (v *verifier) missing(name string, err error) error {
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, errLong) {
		v.find(name, "%v", err)
		return nil
	}
	return err
}

var errLong = errors.New("is too long")

func readSmall(dir fs.FS, name string, limit int64) (b []byte, err error) {
	f, err := dir.Open(name)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	if b, err = io.ReadAll(io.LimitReader(f, limit+1)); err == nil && int64(len(b)) > limit {
		err = fmt.Errorf("more than %d bytes: it %w", limit, errLong)
	}
	return b, err
}
