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
const version = 2

// Row is an event that says which files are in an archive.
type Row struct {
	Offset event.Offset    `wire:"-"`
	Kind   event.Kind      `wire:"1"` // feed_set, feed_cut, feed_receipt, file_uploaded or files_removed
	By     event.Principal `wire:"2"` // the node that delivered
	Feed   string          `wire:"3"`
	First  event.Offset    `wire:"4"` // of the cut
	Last   event.Offset    `wire:"5"`
	Name   string          `wire:"6"` // of the file; of feed_set the directory
	SHA256 []byte          `wire:"7"`
	Copies bool            `wire:"8"` // of feed_set: the feed copies the files that users share

	Room     event.RoomID     `wire:"9"`  // of file_uploaded
	Category event.CategoryID `wire:"10"` // of that room at the time
	Removed  []event.FileID   `wire:"11"` // of files_removed

	// The filter of feed_set.
	Rooms      []event.RoomID     `wire:"12"`
	Categories []event.CategoryID `wire:"13"`
	Kinds      []string           `wire:"14"`
}

// rowKey returns the key of a Row.
func rowKey(offset event.Offset) []byte { return binary.BigEndian.AppendUint64(nil, uint64(offset)) }

// categoryKey returns the key of a room's present category. It sorts before the Row of the first event.
func categoryKey(room event.RoomID) []byte { return append(rowKey(0), room...) }

func categoryOf(w projections.Writer, room event.RoomID) (category event.CategoryID, err error) {
	rows, ok := w.(projections.ReadWriter)
	if !ok {
		return "", errors.New("internal error: the list of receipts needs a projections.ReadWriter")
	}
	key := categoryKey(room)
	err = rows.Scan(key, append(key, 0), func(_, value []byte) bool {
		category = event.CategoryID(value)
		return false
	})
	return category, err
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
	case *event.RoomCreated:
		return w.Set(categoryKey(e.Room), []byte(v.Info.Category))
	case *event.RoomChanged:
		return w.Set(categoryKey(e.Room), []byte(v.Info.Category))
	case *event.RoomRemoved:
		return w.Delete(categoryKey(e.Room))
	case *event.FileUploaded:
		category, err := categoryOf(w, e.Room)
		if err != nil {
			return err
		}
		row.Name, row.SHA256, row.Room, row.Category = v.File.Name(v.Extension), v.SHA256, e.Room, category
	case *event.FilesRemoved:
		for _, f := range v.Files {
			row.Removed = append(row.Removed, f.File)
		}
	case *event.FeedCut:
		row.Feed, row.First, row.Last = v.Feed, v.First, v.Last
	case *event.FeedReceipt:
		row.Feed, row.First, row.Last, row.Name, row.SHA256 = v.Feed, v.First, v.Last, v.Name, v.SHA256
	case *event.FeedSet:
		row.Feed, row.Rooms, row.Categories, row.Kinds = v.Feed, v.Info.Rooms, v.Info.Categories, v.Info.Kinds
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
	return w.Set(rowKey(e.Offset), wire.Marshal(&row))
}

// From visits the rows from an offset on, until visit returns false.
func (r *Receipts) From(from event.Offset, visit func(*Row) bool) error {
	rows := r.rows.Load()
	if rows == nil {
		return ErrNotRunning
	}
	var bad error
	err := (*rows).Scan(rowKey(max(from, 1)), nil, func(k, v []byte) bool {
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
