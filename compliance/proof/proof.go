// Package proof writes and checks proofs about the files of a compliance feed. With nothing but the pool's public key,
// an auditor can check that the files are exactly what was archived, that no event is missing, added or altered, and
// that the events are in the order of the log. docs/spec/proof.md describes the format; cmd/parley-verify is the
// program that auditors run.
//
// A proof is a directory:
//
//	checkpoint   the pool's signature over the size and the Merkle root of its log (C2SP tlog-checkpoint)
//	entries      the stored bytes of consecutive events, without their labels and bodies
//	context      what is needed from other events: names, rooms, who was in them, which events the feed selects
//	texts        the labels and bodies of the events that the files show
//	recipients   the recipients of the messages and their attachments, if the files have them
//	keys.json    how the pool's signing key was replaced; absent if it never was
//	cover        the pool's signature of index.html and report.txt, if the proof has them
//	proof.json   the kind of the proof, the features that it requires, and the place of the entries in the Merkle
//	             tree: the hashes of the events before them, and those that lead from the last one to the checkpoint
//	files        a directory with the files that users shared, if the feed has archived them
//	...          the files of the feed
//
// The entries begin with the first event of the feed's first file and end with the receipt for its last file. The
// verifier computes the root of the log from these events and the hashes in proof.json. If the result is not the signed
// root, the verifier refuses the proof, so proof.json need not be trusted. The entries include the receipts of the
// feed: they name each file, its size and its SHA-256, and each receipt begins where the previous one ended. An adapter
// or a program may have archived something that differs from the log, so the verifier also reads the files and compares
// them with the events (see package contents).
//
// The proof of a wall has the same checkpoint, entries and proof.json, and a report in place of the files (see WriteWall).
//
// A proof does not show that the pool never signed two different histories. To check that, an auditor keeps a
// checkpoint and asks for a proof that a later checkpoint continues the same history (see the type Since).
//
// parley-verify uses this package and must not contain parts of a server. So the package knows only events and hashes,
// and a server that writes a proof passes its log as a Source.
package proof

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"

	"golang.org/x/mod/sumdb/tlog"

	"parley/compliance/proof/contents"
	"parley/compliance/proof/internal/page"
	"parley/internal/export/culling"
	"parley/internal/export/guestlist"
	"parley/internal/export/mentioned"
	"parley/internal/export/verdict"
	"parley/internal/text/jsonerror"
	"parley/log/event"
)

// Names in a proof's directory.
const (
	FileProof      = "proof.json"
	FileCheckpoint = "checkpoint"
	FileEntries    = "entries"
	FileKeys       = "keys.json" // only if the pool has replaced its first key
	FileContext    = "context"
	FileTexts      = "texts"
)

// maxProof is the maximum size of proof.json in bytes. It has at most a few hundred hashes, and some lines for each
// part of a case and for each range of received messages.
const maxProof = 64 << 20

// Proof is proof.json. It is checked against the checkpoint, the entries and the files.
type Proof struct {
	Format      string       `json:"format"`
	Kind        Kind         `json:"kind,omitempty"`    // not in old formats; see Is
	Features    []Feature    `json:"features,omitzero"` // not in old formats; see Has
	Feed        string       `json:"feed"`
	First       event.Offset `json:"first"`       // of the first file's range
	Last        event.Offset `json:"last"`        // of the last file's range
	End         event.Offset `json:"end"`         // of the entries: the receipt for Last
	Size        int64        `json:"tree_size"`   // of the checkpoint
	Frontier    []tlog.Hash  `json:"frontier"`    // of the tree of First-1 leaves, larger subtrees first
	Consistency []tlog.Hash  `json:"consistency"` // RFC 6962 section 2.1.2, from End to Size; empty if they are equal
	Since       *Since       `json:"since,omitempty"`

	// Not in the first format.
	Adapter string     `json:"adapter,omitempty"` // of a case, or of a feed that the nodes' configuration sets and not the log
	Chain   *tlog.Hash `json:"chain,omitempty"`   // value of the log's hash chain before First

	Case *Case `json:"case,omitempty"` // only in the format for cases
	Wall *Wall `json:"wall,omitempty"` // only in the format for walls
	// Supervision is only in the format for supervisions.
	Supervision *Supervision `json:"supervision,omitempty"`
	// Corrections are those of the pool's clock up to the checkpoint. Only the proof of a wall needs them.
	Corrections []event.Correction `json:"clock_corrections,omitempty"`
	// SureUntil is set if the events at the end have later times, from a clock that was or may be ahead.
	SureUntil event.Time `json:"sure_until,omitempty"`
	// Losses touch the period of a report with a cover.
	Losses []verdict.Loss `json:"losses,omitempty"`

	hasOldCover bool // a report of an old format has a cover of page.Format4
}

// Case says what an auditor has selected, and which files have it. It need not be trusted: the events between Since and Until
// are all in the entries, and the files must say exactly what they say about these rooms and people.
type Case struct {
	Rooms  []event.RoomID    `json:"rooms"`            // empty: all
	People []event.Principal `json:"people"`           // empty: all
	During event.Tenures     `json:"during,omitempty"` // if addresses have changed: when those of People are selected
	Since  event.Time        `json:"since"`            // nanoseconds since 1970; 0: from the first event
	Until  event.Time        `json:"until"`            // 0: up to the checkpoint
	// ByPosting says that imported messages are selected by the time of their posting. The entries then go on to the last such import.
	ByPosting bool              `json:"by_posting,omitempty"`
	Options   map[string]string `json:"options,omitempty"`
	Later     *CaseLater        `json:"imported_later,omitempty"`
	Newer     *CaseLater        `json:"corrected_later,omitempty"` // messages of the case that their authors corrected or withdrew after it
	Parts     []CasePart        `json:"parts"`
	Page      string            `json:"page,omitempty"` // the form of its page, such as PageFormat; empty: it has none

	// Withheld has the rooms that the case leaves out, ascending. The verifier counts their messages, except in a
	// selection.
	Withheld []WithheldRoom `json:"withheld,omitempty"`
	// FilesElsewhere counts the files that its messages link to, and that it lacks because they belong to other rooms.
	FilesElsewhere int `json:"files_of_other_rooms,omitempty"`
	// ImportedDirect has the rooms with imported direct messages that have files in the format RSMF, ascending. Only
	// the pool's signature vouches for it.
	ImportedDirect []event.RoomID `json:"imported_direct,omitempty"`
	// Restored has the events that created a removed room of the case again, ascending. The page and the format RSMF
	// begin another conversation at each. Only the pool's signature vouches for it.
	Restored map[event.RoomID][]event.Offset `json:"restored,omitempty"`
	// Hidden has the selected messages that were hidden from users by events which the case does not select, ascending.
	// The page and the format RSMF mark them. Only the pool's signature vouches for it.
	Hidden []event.Offset `json:"hidden,omitempty"`
	// WithoutMatches says that the case selects no kind of event that can reveal a content policy or its matches.
	WithoutMatches bool `json:"without_policy_matches,omitempty"`
	// Culling says which of the selected messages the case only lists or withholds.
	Culling *culling.Plan `json:"culling,omitempty"`
	// CulledLists has the SHA-256 of each list, if Culling is set.
	CulledLists map[string]tlog.Hash `json:"culled_lists,omitempty"`
	// OmittedKinds has further kinds of events that the case does not select, because they can reveal other rooms,
	// legal holds or supervision.
	OmittedKinds []string `json:"omitted_kinds,omitempty"`
	// SealedPurges has the selected purges that the case shows without the legal holds that they name, ascending.
	SealedPurges []event.Offset `json:"sealed_purges,omitempty"`
	// Mentioned names the people whom the texts of the case mention. Only the pool's signature vouches for it.
	Mentioned []mentioned.Name `json:"mentioned,omitempty"`
	// Guests names the guests who are in the case, or could read its messages, then or later.
	Guests []guestlist.Guest `json:"guests,omitempty"`

	Custodians
	Narrowing
}

// CaseLater counts messages that were posted in the time of a case and are not in it, because they were imported after it.
type CaseLater struct {
	Messages int        `json:"messages"`
	First    event.Time `json:"first"` // when they were imported, or corrected
	Last     event.Time `json:"last"`
}

// CaseName is the feed in proof.json and in the names of the files of a case.
const CaseName = "case"

// CaseAdapters are the adapters that a case can have. The others need a target.
var CaseAdapters = []string{"jsonl", "csv", "eml", "lyncxml", "actiance", contents.RSMF}

// CasePart is what a receipt is for a feed: the events First to Last and their file.
type CasePart struct {
	First  event.Offset `json:"first"`
	Last   event.Offset `json:"last"`
	Name   string       `json:"name"` // empty: they have nothing for the case
	Bytes  uint64       `json:"bytes"`
	SHA256 tlog.Hash    `json:"sha256"`
}

// Since leads from an earlier checkpoint, which an auditor has kept, to this one.
type Since struct {
	Size        int64       `json:"tree_size"`
	Consistency []tlog.Hash `json:"consistency"`
}

// Encode returns the one valid encoding. It lists the features that the fields need. Empty lists are [], not null.
func (p *Proof) Encode() ([]byte, error) {
	x := *p
	if p.Format == Format {
		x.Features = p.requiredFeatures()
	} else {
		x.Kind, x.Features = "", nil
	}
	x.Frontier, x.Consistency = append([]tlog.Hash{}, p.Frontier...), append([]tlog.Hash{}, p.Consistency...)
	if s := p.Since; s != nil {
		x.Since = &Since{s.Size, append([]tlog.Hash{}, s.Consistency...)}
	}
	if p.Case != nil {
		c := *p.Case
		c.Rooms, c.People, c.Parts = append([]event.RoomID{}, c.Rooms...), append([]event.Principal{}, c.People...), append([]CasePart{}, c.Parts...)
		x.Case = &c
	}
	var fields any = x
	if p.hasOldCover {
		covered := withOldCover{Proof: x}
		covered.Case.Page = page.Format4
		fields = covered
	}
	b, err := json.MarshalIndent(fields, "", "  ")
	if err != nil {
		return nil, err
	}
	return append(b, '\n'), nil
}

// ParseProof reads proof.json.
func ParseProof(b []byte) (*Proof, error) {
	if len(b) > maxProof {
		return nil, fmt.Errorf("%s has %d bytes; the maximum is %d", FileProof, len(b), maxProof)
	}
	if err := newerProof(b); err != nil {
		return nil, err
	}
	p := new(Proof)
	d := json.NewDecoder(bytes.NewReader(b))
	d.DisallowUnknownFields()
	if err := d.Decode(p); err != nil {
		return nil, fmt.Errorf("%s: %w", FileProof, jsonerror.Reword(err))
	}
	if _, isKnown := signedFilesOfKinds[p.kind()]; !isKnown {
		return nil, fmt.Errorf("%s has the format %q and the kind %q, which no version of parley writes",
			FileProof, p.Format, p.Kind)
	}
	isCase, isReport := p.Is(exportKinds...), p.Is(reportKinds...)
	if isReport && p.Format != Format && p.Case != nil && p.Case.Page == page.Format4 {
		p.hasOldCover, p.Case = true, nil
	}
	if !p.hasFieldsOfKind() {
		return nil, p.wrongFields()
	}
	if err := p.checkFeatures(); err != nil {
		return nil, err
	}
	if again, err := p.Encode(); err != nil || !bytes.Equal(again, b) || p.First == 1 && p.Chain != nil && *p.Chain != (tlog.Hash{}) {
		return nil, fmt.Errorf("%s was changed after it was written", FileProof)
	}
	if p.Case != nil && (p.Feed != CaseName || !slices.Contains(CaseAdapters, p.Adapter)) {
		return nil, fmt.Errorf("%s names the feed %q and the format %q; "+
			"an export has the feed %q and one of the formats %v", FileProof, p.Feed, p.Adapter, CaseName, CaseAdapters)
	}
	if p.Case != nil {
		err := errors.Join(p.checkCustodians(), p.Case.checkWithheld(), p.checkImportedDirect(), p.checkHidden(),
			p.checkOmitted(), p.checkMentioned())
		if err != nil {
			return nil, err
		}
	}
	if p.Case != nil {
		if err := p.Case.checkCulling(); err != nil {
			return nil, err
		}
	}
	if p.Case != nil && !p.IsSelection() && uint64(p.End) != min(uint64(p.Last)+1, uint64(p.Size)) {
		return nil, fmt.Errorf("%s: the events must end with event %d, the one after the last event of the export, "+
			"but end with event %d", FileProof, min(uint64(p.Last)+1, uint64(p.Size)), p.End)
	}
	if p.First < 1 || p.Last < p.First || p.End < p.Last || p.End == p.Last && !isCase && !isReport ||
		p.Size < 0 || uint64(p.End) > uint64(p.Size) {
		return nil, fmt.Errorf("%s: the events %d to %d cannot have their receipt at event %d in a log of %d events", FileProof, p.First, p.Last, p.End, p.Size)
	}
	return p, nil
}

// hasFieldsOfKind reports whether a proof has the fields that its kind needs, and none of another kind.
func (p *Proof) hasFieldsOfKind() bool {
	isBarrier := p.Is(barrierKinds...)
	switch {
	case p.Has(featureTexts) != (p.Chain != nil), p.Chain == nil && p.Adapter != "":
	case p.Is(exportKinds...) != (p.Case != nil), p.Is(KindSupervision) != (p.Supervision != nil):
	case isBarrier != (p.Wall != nil), !isBarrier && len(p.Corrections) > 0:
	case isBarrier && (p.Feed != wallFeed || p.Last != p.End):
	case p.Is(KindBarrier) && (p.First != 1 || len(p.Frontier) > 0):
	case len(p.Losses) > 0 && !p.statesLosses():
	default:
		return true
	}
	return false
}

// statesLosses reports whether the proof is of a report whose field Losses is complete.
func (p *Proof) statesLosses() bool {
	return p.hasOldCover || p.Is(reportKinds...) && p.Has(featureLosses)
}

// Source is the log that is proven.
type Source interface {
	// Read returns up to max committed events from an offset on, none at the head.
	Read(from event.Offset, max int) ([]event.Envelope, error)
	// Tree returns a reader for the hashes of the Merkle tree of the first size events. size must not exceed the length
	// of the log.
	Tree(ctx context.Context, size int64) (tlog.HashReader, error)
}

// ErrNotDelivered says that a feed has no receipt for the range to be proven.
var ErrNotDelivered = errors.New("not all of these events are delivered yet")

// ErrSince says that the log, or the checkpoint to use, is shorter than an earlier checkpoint.
var ErrSince = errors.New("the log was put back to an older state, or the checkpoint to use is older than the earlier one")

// addChain adds the value of the log's hash chain before the first event.
func (p *Proof) addChain(src Source) error {
	p.Chain = new(tlog.Hash)
	if p.First == 1 {
		return nil
	}
	run, err := src.Read(p.First-1, 1)
	if err == nil && len(run) == 0 {
		return fmt.Errorf("this node does not have event %d yet", p.First-1)
	}
	if err != nil {
		return fmt.Errorf("cannot read event %d: %w", p.First-1, err)
	}
	*p.Chain = tlog.Hash(run[0].Chain)
	return nil
}

// Prove returns the proof for the files of a feed with the events from..to, under a checkpoint of a size. from may be 0
// for the first event. to may be 0 for receipt, the last event that the feed has delivered. The range is extended to
// whole files. since is the size of an earlier checkpoint that the proof must continue, or 0.
//
// The caller sets Adapter for a feed in the configuration of the nodes, and requires FeatureRecipients if the proof has
// that file. Prove reads the events from the first one of the range to its last receipt, and keeps none in memory.
func Prove(ctx context.Context, src Source, feed string, from, to, receipt event.Offset, size, since int64) (*Proof, error) {
	all := to == 0 // then a receipt after the checkpoint does not count
	switch {
	case receipt == 0:
		return nil, fmt.Errorf("%w: feed %s has delivered nothing so far", ErrNotDelivered, feed)
	case max(from, to) > receipt:
		return nil, fmt.Errorf("%w: feed %s has delivered only the events up to %d", ErrNotDelivered, feed, receipt)
	case all:
		to = receipt
	}
	p := newProof(KindFeed)
	p.Feed, p.Size = feed, size
	for e, err := range events(ctx, src, max(from, 1), event.Offset(size)) {
		if err != nil {
			return nil, err
		}
		r, ok := e.Event.(*event.FeedReceipt)
		if !ok || r.Feed != feed || r.Last < from {
			continue
		}
		if p.First == 0 {
			p.First = r.First
		}
		if p.Last, p.End = r.Last, e.Offset; r.Last >= to {
			break
		}
	}
	if p.First == 0 || !all && p.Last < to {
		return nil, fmt.Errorf("%w under the checkpoint: it has the first %d events, but feed %s delivered event %d later; use a newer checkpoint", ErrNotDelivered, size, feed, to)
	}
	if err := p.place(ctx, src, since); err != nil {
		return nil, err
	}
	return p, p.addChain(src)
}

// ProveCase returns the proof for a finished case with the events first..last, under a checkpoint of a size. since is
// as in Prove.
func ProveCase(ctx context.Context, src Source, c *Case, adapter string, first, last event.Offset, size, since int64) (*Proof, error) {
	p := &Proof{Format: Format, Kind: KindExport, Feed: CaseName, First: first, Last: last,
		End: min(last+1, event.Offset(size)), Size: size, Adapter: adapter, Case: c}
	p.Features = p.requiredFeatures()
	if err := p.place(ctx, src, since); err != nil {
		return nil, err
	}
	return p, p.addChain(src)
}

// place adds the hashes that show where the events are in the signed tree, and what is known of their times.
func (p *Proof) place(ctx context.Context, src Source, since int64) error {
	if since > p.Size {
		return fmt.Errorf("the earlier checkpoint has %d events, but the one of the proof has %d: %w", since, p.Size, ErrSince)
	}
	if err := p.noteClock(src); err != nil {
		return err
	}
	tree, err := src.Tree(ctx, p.Size)
	if err != nil {
		return err
	}
	if p.Frontier, err = tree.ReadHashes(frontierIndexes(int64(p.First) - 1)); err != nil {
		return fmt.Errorf("cannot calculate the hashes of the first %d events: %w", p.First-1, err)
	}
	if p.Consistency, err = Consistency(tree, int64(p.End), p.Size); err != nil {
		return err
	}
	if since > 0 {
		p.Since = &Since{Size: since}
		if p.Since.Consistency, err = Consistency(tree, since, p.Size); err != nil {
			return err
		}
	}
	return nil
}

// Consistency returns the proof (RFC 6962 section 2.1.2) that a tree of to leaves begins with the tree of from leaves.
// from must not exceed to. The proof is empty if they are equal.
func Consistency(tree tlog.HashReader, from, to int64) ([]tlog.Hash, error) {
	if from == to {
		return []tlog.Hash{}, nil
	}
	p, err := tlog.ProveTree(to, from, tree)
	if err != nil {
		return nil, fmt.Errorf("cannot prove that the log of %d events continues the one of %d: %w", to, from, err)
	}
	return p, nil
}

// readEvents is the number of events in one read.
const readEvents = 512

func events(ctx context.Context, src Source, from, to event.Offset) iter.Seq2[event.Envelope, error] {
	return func(yield func(event.Envelope, error) bool) {
		for from <= to {
			run, err := src.Read(from, int(min(readEvents, to-from+1)))
			if err == nil {
				err = ctx.Err()
			}
			if err == nil && len(run) == 0 {
				yield(event.Envelope{}, fmt.Errorf("this node does not have event %d yet", from))
				return
			}
			if err != nil {
				yield(event.Envelope{}, fmt.Errorf("cannot read the log from event %d on: %w", from, err))
				return
			}
			for _, e := range run {
				if !yield(e, nil) {
					return
				}
				from = e.Offset + 1
			}
		}
	}
}

// A record of the entries file: time (8 bytes), length (4), stored bytes of the event; integers are big-endian. There
// is only one way to write a run, so every change is detected.
const recordHeader = 12

// WriteRecord writes an event to the entries file.
func WriteRecord(w io.Writer, at event.Time, stored []byte) error {
	var h [recordHeader]byte
	binary.BigEndian.PutUint64(h[:8], uint64(at))
	binary.BigEndian.PutUint32(h[8:], uint32(len(stored)))
	if _, err := w.Write(h[:]); err != nil {
		return err
	}
	_, err := w.Write(stored)
	return err
}

// numberedEvents describes a file in the form of the entries of a selection, for its method records.
func numberedEvents(first, last event.Offset) *Proof {
	return &Proof{Format: Format, Kind: KindSelection, First: first, Last: last}
}

// records yields the events of the file entries.
func (p *Proof) records(r io.Reader) iter.Seq2[event.Head, error] {
	return func(yield func(event.Head, error) bool) {
		var buf []byte
		header := make([]byte, recordHeader)
		if p.IsSelection() {
			header = make([]byte, 8+recordHeader)
		}
		h := header[len(header)-recordHeader:]
		for o := p.First; ; o++ {
			if _, err := io.ReadFull(r, header); err == io.EOF {
				return
			} else if err != nil {
				yield(event.Head{}, fmt.Errorf("event %d: %w", o, err))
				return
			}
			if p.IsSelection() {
				next := event.Offset(binary.BigEndian.Uint64(header))
				if next < o || next > p.Last {
					yield(event.Head{}, fmt.Errorf("event %d is not in order", next))
					return
				}
				o = next
			}
			n := int(binary.BigEndian.Uint32(h[8:]))
			if n > event.MaxEntryBytes {
				yield(event.Head{}, fmt.Errorf("event %d has %d bytes; the maximum is %d", o, n, event.MaxEntryBytes))
				return
			}
			if cap(buf) < n {
				// Read gradually, so that a forged length cannot allocate more than the size of the file.
				b, err := io.ReadAll(io.LimitReader(r, int64(n)))
				if err == nil && len(b) < n {
					err = io.ErrUnexpectedEOF
				}
				if err != nil {
					yield(event.Head{}, fmt.Errorf("event %d: %w", o, err))
					return
				}
				buf = b
			} else if _, err := io.ReadFull(r, buf[:n]); err != nil {
				yield(event.Head{}, fmt.Errorf("event %d: %w", o, io.ErrUnexpectedEOF))
				return
			}
			e, err := event.ParseHead(o, event.Time(binary.BigEndian.Uint64(h[:8])), buf[:n])
			if !yield(e, err) || err != nil {
				return
			}
		}
	}
}
