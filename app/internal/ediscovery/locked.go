package ediscovery

import (
	"archive/zip"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"

	"parley/app/internal/apiclient"
	"parley/compliance/proof"
	"parley/internal/admin/adminapi"
	"parley/internal/base/class"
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

// ReadBack is what a node has found in the buckets of a feed.
type ReadBack struct {
	Deliveries  int                    `json:"deliveries"`
	LockedUntil string                 `json:"locked_until"` // the first end of a lock
	Faults      []adminapi.BucketFault `json:"faults"`

	named map[string]bool // the files that the receipts of these deliveries name
	files int             // that were read, without shared ones
}

// readBack writes the files of a proof that are in buckets into its directory. With whole, the node also looks for foreign objects elsewhere
// in the feed's folders.
func readBack(ctx context.Context, c *apiclient.Client, p *proof.Proof, dir string, whole bool) (_ *ReadBack, err error) {
	out, q := &ReadBack{Faults: []adminapi.BucketFault{}, named: map[string]bool{}}, apiclient.Numbers(map[string]uint64{"from": uint64(p.First), "to": uint64(p.Last)})
	if whole {
		q.Del("from")
		q.Set("whole", "true")
	}
	var file *os.File
	name, ended := "", false
	finish := func() (err error) {
		if file != nil {
			err, file = file.Close(), nil
		}
		return err
	}
	defer func() { err = errors.Join(err, finish()) }()
	err = c.Stream(ctx, apiclient.Get(q, "feeds", p.Feed, "bucket"), apiclient.Each(func(l adminapi.BucketLine) (err error) {
		switch {
		case l.Ended:
			ended = true
		case l.Fault != nil:
			out.Faults = append(out.Faults, *l.Fault)
		case l.Delivery != nil && l.Delivery.Folder != "":
			if out.Deliveries++; out.LockedUntil == "" || l.Delivery.LockedUntil < out.LockedUntil {
				out.LockedUntil = l.Delivery.LockedUntil
			}
			out.named[l.Delivery.Name] = true
		case l.File != "":
			if l.File != name {
				if err := finish(); err != nil {
					return err
				}
				if file, err = create(dir, l.File); err != nil {
					return err
				}
				if name = l.File; path.Dir(name) == "." {
					out.files++
				}
			}
			_, err = file.Write(l.Data)
		}
		return err
	}))
	if err == nil && !ended {
		err = class.Errorf(apiclient.ErrUnavailable, "the node ended its answer too early; try again")
	}
	return out, err
}

// create makes a file of a feed, or one that a user shared, in the directory of a proof.
func create(dir, name string) (*os.File, error) {
	if base := strings.TrimPrefix(name, proof.SharedDir+"/"); base != filepath.Base(base) || strings.HasPrefix(base, ".") {
		return nil, fmt.Errorf("the node sent a file with the name %q, which is not valid", name)
	}
	name = filepath.Join(dir, name)
	if err := os.MkdirAll(filepath.Dir(name), 0o750); err != nil {
		return nil, err
	}
	return os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o640)
}
