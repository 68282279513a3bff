package ediscovery

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"slices"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"parley/app/internal/config"
	"parley/app/internal/pki"
	"parley/compliance"
	"parley/compliance/proof"
	"parley/compliance/proof/contents"
	"parley/internal/admin/adminapi"
	"parley/internal/export/disclosure"
	"parley/internal/export/verdict"
	"parley/internal/views/auditindex"
	"parley/internal/views/eventindex"
	"parley/log"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/receipts"
	"parley/webfront/files"
)

// Prover makes proofs and cases on a node, from its log and its Merkle tree.
type Prover struct {
	Node     event.NodeID
	Log      *log.Log
	Index    *auditindex.Index // of Log
	Views    Views
	Base     func(context.Context, event.Offset) (*chat.State, error) // a room state from before an event, or nil
	Receipts *receipts.Receipts
	Files    *files.Service
	Shared   compliance.SharedFiles // the same files, for formats that attach them
	Keys     pki.KeyFile
	Trial    bool          // the pool is a trial copy
	Static   []config.Feed // the feeds of the node's configuration
	Adapter  func(settings *event.FeedInfo, fs compliance.FS, dir string) (compliance.Adapter, error)
	Spool    func() (dir string, free uint64) // for the files of a case on their way
	// CommitIndex records a new root of the verifiable index. It returns the index, and the event with that root.
	CommitIndex func(context.Context) (*eventindex.Snapshot, event.Offset, error)

	AwaitReceipts func(context.Context, event.Offset) error // returns when Receipts has the event
	// Suspected returns the losses that the node cannot rule out, and of which the log says nothing. It may be nil.
	Suspected func(context.Context) ([]verdict.Loss, error)
}

// Views is what a node has derived from its log.
type Views interface {
	State() *chat.State
	// Settle waits until State has all that is committed on the node.
	Settle(context.Context) error
	// Hashes returns the hashes of the Merkle tree, once it has size events.
	Hashes(ctx context.Context, size int64) (tlog.HashReader, error)
}

// Tree implements proof.Source.
func (p *Prover) Tree(ctx context.Context, size int64) (tlog.HashReader, error) {
	return p.Views.Hashes(ctx, size)
}

var _ proof.Clock = (*Prover)(nil)

// SureUntil implements proof.Clock.
func (p *Prover) SureUntil(after event.Offset) event.Time {
	s, sure := p.Views.State(), event.Time(math.MaxInt64)
	if s.SureTime() < s.At() {
		sure = s.SureTime()
	}
	if sure = event.NotAfterCorrections(after, sure, p.Log.Corrections()); sure == math.MaxInt64 {
		return 0
	}
	return sure
}

// Read implements proof.Source.
func (p *Prover) Read(from event.Offset, max int) ([]event.Envelope, error) {
	return p.Log.Read(from, max)
}

// KeyMissing returns why the node cannot sign. It is nil if the node has no file with keys.
func (p *Prover) KeyMissing() error {
	if p.Keys == "" {
		return nil
	}
	if _, err := p.Keys.Signing(p.Node, p.Views.State().SigningKeys().Active()); err != nil {
		return fmt.Errorf("this node cannot sign checkpoints: %w", err)
	}
	return nil
}

// sign signs the log up to the state of this node, with the key that the pool uses in that state. If this node does
// not have the key, it signs nothing: auditors must not trust a checkpoint that is signed with an older key.
func (p *Prover) sign(ctx context.Context) (size int64, signed []byte, by note.Signer, err error) {
	if err := p.Views.Settle(ctx); err != nil {
		return 0, nil, nil, err
	}
	s, losses, err := p.stateWithLosses(ctx)
	if err != nil {
		return 0, nil, nil, err
	}
	key, err := p.Keys.Signing(p.Node, s.SigningKeys().Active())
	if err != nil {
		return 0, nil, nil, chat.Refuse(chat.CodeUnavailable, "the node cannot sign a checkpoint: %v", err)
	}
	size = int64(s.Offset())
	tree, err := p.Tree(ctx, size)
	if err != nil {
		return 0, nil, nil, err
	}
	root, err := tlog.TreeHash(size, tree)
	if err != nil {
		return 0, nil, nil, fmt.Errorf("compute the root of the first %d events: %w", size, err)
	}
	signed, err = proof.Checkpoint{Origin: key.Name(), Size: size, Root: root, Losses: losses}.Sign(key)
	if err != nil || !p.Trial {
		return size, signed, key, err
	}
	mark, err := proof.TrialMark(key)
	return size, append(signed, mark...), key, err
}

// stateWithLosses returns the present state, and the losses that its checkpoint must state. A restore needs no line,
// because its event directly follows the last one that it has kept.
func (p *Prover) stateWithLosses(ctx context.Context) (s *chat.State, losses []verdict.Loss, err error) {
	var suspected []verdict.Loss
	if p.Suspected != nil { // first, because a suspicion can turn into an event at any moment
		if suspected, err = p.Suspected(ctx); err != nil {
			return nil, nil, err
		}
	}
	s = p.Views.State()
	if s.Timeline() != 0 && s.Uses(event.Format08) { // release 0.7 reads no checkpoint with such lines
		losses, err = disclosure.Losses(ctx, p, p.Index, s.Offset())
	}
	losses = slices.DeleteFunc(losses, func(l verdict.Loss) bool { return l.Cause == verdict.Restore })
	return s, append(losses, suspected...), err
}

// checkGivenCheckpoint refuses the size of a caller's checkpoint that is ahead of the log, or may omit a loss.
func (p *Prover) checkGivenCheckpoint(ctx context.Context, size int64) error {
	s, losses, err := p.stateWithLosses(ctx)
	isLater := func(l verdict.Loss) bool { return l.IsSuspected() || uint64(l.Event) > uint64(size) }
	switch {
	case err != nil:
		return err
	case uint64(size) > uint64(s.Offset()):
		return tooLong(size, int64(s.Offset()))
	case slices.ContainsFunc(losses, isLater):
		return chat.Refuse(chat.CodeConflict, "the pool suspects a loss of events, or has recorded one after this "+
			"checkpoint, and the proof must say so. Make the proof without --checkpoint; you can give the checkpoint "+
			"with --since")
	}
	return nil
}

// tooLong refuses a checkpoint that the caller has, because this log cannot continue it.
func tooLong(checkpoint, log int64) error {
	return chat.Refuse(chat.CodeInvalid, "the checkpoint has %d events, but the log has only %d: the checkpoint is of another pool, or this pool was put back to an older state. Keep the checkpoint: it proves that events are missing", checkpoint, log)
}

// Checkpoint implements adminapi.Prover.
func (p *Prover) Checkpoint(ctx context.Context, since int64) (out adminapi.LogCheckpoint, err error) {
	size, signed, _, err := p.sign(ctx)
	if err != nil || since == 0 {
		return adminapi.LogCheckpoint{Checkpoint: string(signed)}, err
	}
	if since > size {
		return out, tooLong(since, size)
	}
	tree, err := p.Tree(ctx, size)
	if err != nil {
		return out, err
	}
	hashes, err := proof.Consistency(tree, since, size)
	if err != nil {
		return out, err
	}
	out = adminapi.LogCheckpoint{Checkpoint: string(signed), Consistency: []string{}}
	for _, h := range hashes {
		out.Consistency = append(out.Consistency, h.String())
	}
	return out, nil
}

// Prove implements adminapi.Prover.
func (p *Prover) Prove(ctx context.Context, feed string, from, to event.Offset, since, size int64,
) (out adminapi.FeedProof, err error) {
	var signed []byte
	if size == 0 {
		if size, signed, _, err = p.sign(ctx); err != nil {
			return out, err
		}
	} else if err := p.checkGivenCheckpoint(ctx, size); err != nil {
		return out, err
	}
	s := p.Views.State()
	f, _ := s.Feed(feed)
	if !f.IsArchive() {
		return out, chat.NoArchive(feed)
	}
	if asked := max(from, to); asked > s.Offset() {
		return out, chat.Refuse(chat.CodeInvalid, "there is no event %d: the log has events 1 to %d", asked, s.Offset())
	}
	if from, err = firstToProve(&f, from, to); err != nil {
		return out, err
	}
	made, err := proof.Prove(ctx, p, feed, from, to, f.Receipt, size, since)
	if errors.Is(err, proof.ErrNotDelivered) || errors.Is(err, proof.ErrSince) {
		return out, chat.Refuse(chat.CodeInvalid, "%v", err)
	}
	if err != nil {
		return out, fmt.Errorf("prove feed %s: %w", feed, err)
	}
	if f.Info.Adapter == "" { // the log does not have it
		made.Adapter = p.static(feed).Adapter
	}
	if err := p.setFeedFeatures(ctx, made); err != nil {
		return out, err
	}
	b, err := made.Encode()
	if err != nil {
		return out, err
	}
	out = adminapi.FeedProof{Proof: json.RawMessage(bytes.TrimSpace(b)), Checkpoint: string(signed), Adapter: f.Info.Adapter}
	out.Format, out.Retired = made.Format, f.Retired
	out.Stored = true
	if out.Keys, err = p.keys(ctx, s, size); err != nil {
		return out, err
	}
	if out.Locked, err = p.locked(ctx, made); err != nil {
		return out, err
	}
	for _, o := range f.Info.Options {
		if o.Name == "dir" {
			out.Directory = o.Value
		}
	}
	if c := p.static(feed); c.Name != "" {
		out.Adapter, out.Directory = c.Adapter, c.Dir
	}
	if err := p.AwaitReceipts(ctx, s.Offset()); err != nil {
		return out, err
	}
	dirs, err := compliance.DeliveredDirs(p.Receipts, p.Node)
	for _, dir := range dirs[feed] {
		if dir != filepath.Clean(out.Directory) {
			out.Earlier = append(out.Earlier, dir)
		}
	}
	return out, err
}

// firstToProve leaves retired deliveries out of a proof, unless the caller has named its first event.
func firstToProve(f *chat.Feed, from, to event.Offset) (event.Offset, error) {
	switch {
	case from != 0 || f.Retired == 0:
		return from, nil
	case f.Receipt == f.Retired || to != 0 && to <= f.Retired:
		return 0, chat.Refuse(chat.CodeInvalid, "the deliveries of feed %s up to event %d are retired, so there is "+
			"nothing to prove; if their files still exist, give --from", f.Name, f.Retired)
	}
	return f.Retired + 1, nil
}

// setFeedFeatures completes the proof of a feed. The proof has the file recipients if the feed was set to name
// recipients while it made these deliveries. Until the upgrade is finished, release 0.7 must be able to read it.
func (p *Prover) setFeedFeatures(ctx context.Context, of *proof.Proof) error {
	named := false
	settings := p.Index.Find(1, of.End, auditindex.All{auditindex.Kinds(event.KindFeedSet)})
	err := settings.Each(ctx, p.Log, func(e *event.Envelope) error {
		if set, ok := e.Event.(*event.FeedSet); ok && set.Feed == of.Feed {
			named = contents.NamesRecipients(&set.Info) || named && e.Offset > of.First
		}
		return nil
	})
	if named {
		of.Require(proof.FeatureRecipients)
	}
	if state := p.Views.State(); state.Uses(event.Format08) {
		of.Require(proof.FeatureConcealed)
		of.Require(proof.FeatureSalts)
		if feed, _ := state.Feed(of.Feed); feed.Info.Adapter == "smtp" {
			of.Require(proof.FeatureUnreplayed)
		}
	} else {
		of.UseFormatOf07()
	}
	return err
}

// static returns a feed of this node's configuration, the zero Feed if there is none with that name.
func (p *Prover) static(feed string) config.Feed {
	for _, c := range p.Static {
		if c.Name == feed {
			return c
		}
	}
	return config.Feed{}
}

// Texts implements adminapi.Prover.
func (p *Prover) Texts(ctx context.Context, feed string, r adminapi.ProvenRange, visit func(adminapi.ProofPiece) error) error {
	fd, _ := p.Views.State().Feed(feed)
	if !fd.IsArchive() {
		return chat.NoArchive(feed)
	}
	var file, recipients bytes.Buffer
	f := disclosure.Feed{Range: disclosure.Range(r), Name: feed, Adapter: p.static(feed).Adapter, Base: p.Base, Context: &file,
		Text:   func(o event.Offset, b []byte) error { return visit(adminapi.ProofPiece{Offset: o, Text: b}) },
		Shared: func(f *event.FileUploaded) error { return visit(adminapi.ProofPiece{File: f.File.Name(f.Extension)}) }}
	f.Recipients, f.Files, f.Retirement, f.Index = &recipients, p.Shared, fd.RetiredAt, p.Index
	err := f.Write(ctx, p)
	if errors.Is(err, compliance.ErrErasedLater) { // another node cannot do it either
		return chat.Refuse(chat.CodeConflict, "read the texts of feed %s: %v", feed, err)
	}
	if err != nil {
		return fmt.Errorf("read the texts of feed %s: %w", feed, err)
	}
	for recipients.Len() > 0 {
		if err := visit(adminapi.ProofPiece{Recipients: recipients.Next(disclosure.Piece)}); err != nil {
			return err
		}
	}
	for file.Len() > 0 {
		if err := visit(adminapi.ProofPiece{Context: file.Next(disclosure.Piece)}); err != nil {
			return err
		}
	}
	return nil
}

// WaitFor implements compliance.Source.
func (p *Prover) WaitFor(ctx context.Context, at event.Offset) error { return p.Log.WaitFor(ctx, at) }

// Entry implements disclosure.Log.
func (p *Prover) Entry(o event.Offset) (*event.Entry, error) { return p.Log.Entry(o) }

// stored returns the time and the stored bytes of one event.
func (p *Prover) stored(ctx context.Context, o event.Offset) (at event.Time, stored []byte, err error) {
	err = p.Records(ctx, o, o, func(t event.Time, b []byte) error {
		at, stored = t, bytes.Clone(b)
		return nil
	})
	return at, stored, err
}

// Records is adminapi.Prover's.
func (p *Prover) Records(ctx context.Context, from, to event.Offset, visit func(event.Time, []byte) error) error {
	for from <= to {
		if err := ctx.Err(); err != nil {
			return err
		}
		e, err := p.Entry(from)
		if err != nil {
			return fmt.Errorf("read event %d: %w", from, err)
		}
		for ; from <= min(to, e.Last()); from++ {
			if err := visit(e.At, e.Stored(int(from-e.Base))); err != nil {
				return err
			}
		}
	}
	return nil
}

// keys returns keys.json for a checkpoint of the given size, or nil if no earlier key leads to the one that signed then.
func (p *Prover) keys(ctx context.Context, s *chat.State, size int64) (json.RawMessage, error) {
	k, err := p.rotations(ctx, s, size)
	if k == nil || err != nil {
		return nil, err
	}
	b, err := k.Encode()
	return bytes.TrimSpace(b), err
}

func (p *Prover) rotations(ctx context.Context, s *chat.State, size int64) (*proof.Keys, error) {
	var at []event.Offset
	for _, r := range s.SigningKeys().Rotations() {
		switch {
		case uint64(r.Offset) > uint64(size):
		case r.Signatures == "": // nobody vouches for the new key
			at = nil
		default:
			at = append(at, r.Offset)
		}
	}
	return proof.ProveKeys(ctx, p, at, size, p.stored)
}
