package ediscovery

import (
	"archive/zip"
	"bytes"
	"context"
	"errors"
	"io"
	"time"

	"parley/compliance/proof"
	"parley/internal/export/disclosure"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// Zip writes the proof for the deliveries of a feed with the events first..last as a zip file, without their files. before is the state
// before first, or nil.
func (p *Prover) Zip(ctx context.Context, w io.Writer, feed string, first, last event.Offset, before *chat.State) error {
	size, signed, _, err := p.sign(ctx)
	if err != nil {
		return err
	}
	made, err := proof.Prove(ctx, p, feed, first, last, last, size, 0)
	if err != nil {
		return err
	}
	if err := p.setFeedFeatures(ctx, made); err != nil {
		return err
	}
	z := zip.NewWriter(w)
	file := func(name string, write func(io.Writer) error) error {
		to, err := z.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Deflate, Modified: time.Now().UTC()})
		if err != nil {
			return err
		}
		return write(to)
	}
	whole := func(name string, b []byte) error {
		return file(name, func(to io.Writer) error { _, err := to.Write(b); return err })
	}
	encoded, err := made.Encode()
	if err := errors.Join(err, whole(proof.FileCheckpoint, signed), whole(proof.FileProof, encoded)); err != nil {
		return err
	}
	keys, err := p.rotations(ctx, p.Views.State(), size)
	if keys != nil && err == nil {
		encoded, err = keys.Encode()
		err = errors.Join(err, whole(proof.FileKeys, encoded))
	}
	if err != nil {
		return err
	}
	if err := file(proof.FileEntries, func(to io.Writer) error {
		return p.Records(ctx, made.First, made.End, func(at event.Time, stored []byte) error { return proof.WriteRecord(to, at, stored) })
	}); err != nil {
		return err
	}
	var outside, recipients bytes.Buffer
	f := disclosure.Feed{Range: disclosure.Range{First: made.First, Last: made.Last, End: made.End, Size: size}, Name: feed, Base: p.Base, Index: p.Index,
		Shared: func(*event.FileUploaded) error { return nil }, Context: &outside,
		Recipients: &recipients, Files: p.Shared}
	if before != nil {
		f.Base = func(context.Context, event.Offset) (*chat.State, error) { return before.Clone(), nil }
	}
	if err := file(proof.FileTexts, func(to io.Writer) error {
		f.Text = func(o event.Offset, b []byte) error { return proof.WriteText(to, o, b) }
		return f.Write(ctx, p)
	}); err != nil {
		return err
	}
	if recipients.Len() > 0 {
		if err := whole(proof.FileRecipients, recipients.Bytes()); err != nil {
			return err
		}
	}
	return errors.Join(whole(proof.FileContext, outside.Bytes()), z.Close())
}

// locked reports whether a delivery of a proof is in a bucket.
func (p *Prover) locked(ctx context.Context, of *proof.Proof) (is bool, err error) {
	err = p.Index.Find(of.First, of.End, auditindex.All{auditindex.Kinds(event.KindFeedReceipt)}).Each(ctx, p.Log, func(e *event.Envelope) error {
		r, ok := e.Event.(*event.FeedReceipt)
		is = is || ok && r.Feed == of.Feed && r.First >= of.First && r.Lock.Bucket != ""
		return nil
	})
	return is, err
}
