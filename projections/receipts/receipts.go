// Package receipts lists the files that should be in the archives: the output files of the compliance feeds, and the
// attachments that users have shared. It is a projection, so a node can compare an archive with the list without
// reading the whole log.
package receipts

import (
	"encoding/binary"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections"
)

// Name is the projection's name in the store.
const Name = "receipts"

// version of the rows. Increase it when they change.
const version = 1

// Row is an event that says which files are in an archive.
type Row struct {
	Offset event.Offset    `wire:"-"`
	Kind   event.Kind      `wire:"1"` // feed_set, feed_cut, feed_receipt or file_uploaded
	By     event.Principal `wire:"2"` // the node that delivered
	Feed   string          `wire:"3"`
	First  event.Offset    `wire:"4"` // of the cut
	Last   event.Offset    `wire:"5"`
	Name   string          `wire:"6"` // of the file; of feed_set the directory
	SHA256 []byte          `wire:"7"`
	Copies bool            `wire:"8"` // of feed_set: the feed copies the files that users share
}

// ErrNotRunning is returned by reads before a Store has loaded the projection.
var ErrNotRunning = errors.New("the list of receipts is not loaded yet; try again")

// Receipts is the projection and its reader.
type Receipts struct {
	rows atomic.Pointer[projections.Reader]
}

var (
	_ projections.Projection = (*Receipts)(nil)
	_ projections.Loader     = (*Receipts)(nil)
	_ projections.Patient    = (*Receipts)(nil)
)

// New returns a projection without rows, for a projections.Store to run.
func New() *Receipts { return new(Receipts) }

// Name implements Projection.
func (r *Receipts) Name() string { return Name }

// IgnoresSessions implements projections.Sessionless.
func (r *Receipts) IgnoresSessions() {}

// Version implements Projection.
func (r *Receipts) Version() int { return version }

// Linger implements Patient.
func (r *Receipts) Linger() time.Duration { return time.Second }

// Load implements Loader.
func (r *Receipts) Load(rows projections.Reader, _ event.Offset) error {
	r.rows.Store(&rows)
	return nil
}

// Apply implements Projection.
func (r *Receipts) Apply(w projections.Writer, e event.Envelope) error {
	if err := projections.Known(e); err != nil {
		return err
	}
	row := Row{Kind: e.Kind(), By: e.By}
	switch v := e.Event.(type) {
	case *event.FileUploaded:
		row.Name, row.SHA256 = v.File.Name(v.Extension), v.SHA256
	case *event.FeedCut:
		row.Feed, row.First, row.Last = v.Feed, v.First, v.Last
	case *event.FeedReceipt:
		row.Feed, row.First, row.Last, row.Name, row.SHA256 = v.Feed, v.First, v.Last, v.Name, v.SHA256
	case *event.FeedSet:
		row.Feed = v.Feed
		for _, o := range v.Info.Options {
			switch o.Name {
			case "dir":
				row.Name = o.Value
			case "files":
				row.Copies = o.Value == "true"
			}
		}
	default:
		return nil
	}
	return w.Set(binary.BigEndian.AppendUint64(nil, uint64(e.Offset)), wire.Marshal(&row))
}

// From visits the rows from an offset on, until visit returns false.
func (r *Receipts) From(from event.Offset, visit func(*Row) bool) error {
	rows := r.rows.Load()
	if rows == nil {
		return ErrNotRunning
	}
	var bad error
	err := (*rows).Scan(binary.BigEndian.AppendUint64(nil, uint64(from)), nil, func(k, v []byte) bool {
		if len(k) != 8 {
			bad = fmt.Errorf("the key of a receipt has a wrong length, %d bytes: %w", len(k), event.ErrCorrupt)
			return false
		}
		row := Row{Offset: event.Offset(binary.BigEndian.Uint64(k))}
		if bad = wire.Unmarshal(v, &row); bad != nil {
			bad = fmt.Errorf("the receipt at event %d cannot be read: %w", row.Offset, bad)
			return false
		}
		return visit(&row)
	})
	return errors.Join(err, bad)
}
