// Package files is a projection that lists the uploaded files, and counts the messages that link to each. The pool uses
// the counts to find files that it can delete. Package log/blobs stores the contents of the files.
package files

import (
	"encoding/binary"
	"errors"
	"sync/atomic"
	"time"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections"
)

// Name is the projection's name in the store.
const Name = "files"

// version of the rows. Increase it when they change.
const version = 3

// Unposted is how long a file is kept to which no message has linked yet.
const Unposted = 24 * time.Hour

// File is an uploaded file.
type File struct {
	ID        event.FileID
	Room      event.RoomID
	By        event.Principal
	At        event.Time
	Offset    event.Offset // of its event
	Size      uint64
	SHA256    []byte
	Type      string
	Extension string
	Width     uint64
	Height    uint64
	Messages  uint64       // of its room that link to it
	Replaced  uint64       // how many of them are hidden, or their authors have replaced or withdrawn
	Due       event.Time   // when it is to be removed, unless a message links to it by then; 0: a message does
	Removed   event.Offset // of the removal; 0: it exists
	Dropped   bool         // no message of its room has it, but one had it, or may have had it
}

// DueAt reports whether the file is to be removed by a time.
func (f *File) DueAt(t event.Time) bool { return f.Due != 0 && f.Due <= t }

// NeverPosted reports whether no message of its room has linked to the file.
func (f *File) NeverPosted() bool { return f.Due == f.At+event.Time(Unposted) }

// Shown reports whether users can have the file: not if no message with it is left that they see.
func (f *File) Shown() bool { return f.Messages == 0 && !f.Dropped || f.Replaced < f.Messages }

// Code reads or writes a row without the id, which is in the key.
func (f *File) Code(c *wire.Coder) {
	wire.Str(c, 1, &f.Room)
	wire.Str(c, 2, &f.By)
	wire.Int(c, 3, &f.At)
	wire.Uint(c, 4, &f.Offset)
	wire.Uint(c, 5, &f.Size)
	c.Bytes(6, &f.SHA256)
	wire.Str(c, 7, &f.Type)
	wire.Str(c, 8, &f.Extension)
	wire.Uint(c, 9, &f.Width)
	wire.Uint(c, 10, &f.Height)
	wire.Uint(c, 11, &f.Messages)
	wire.Int(c, 12, &f.Due)
	wire.Uint(c, 13, &f.Removed)
	wire.Uint(c, 14, &f.Replaced)
	c.Bool(15, &f.Dropped)
}

// message is what a row of a message with files has.
type message struct {
	offset event.Offset
	by     event.Principal
	at     event.Time
	files  []event.FileID

	replaced bool           // by its author, or hidden
	noted    []event.FileID // the files for which it has a rowLink
}

func (m *message) Code(c *wire.Coder) {
	wire.Uint(c, 1, &m.offset)
	wire.Str(c, 2, &m.by)
	wire.Int(c, 3, &m.at)
	wire.Strs(c, 4, &m.files)
	c.Bool(5, &m.replaced)
	wire.Strs(c, 6, &m.noted)
}

// Rows. Numbers are big-endian.
const (
	rowFile    = 'f' // id: File
	rowOffset  = 'o' // offset of the upload (8 bytes): id
	rowContent = 'c' // SHA-256 (32 bytes), id: offset of the removal (8 bytes), 0 if the file exists
	rowDue     = 'd' // when (8 bytes), id
	rowMessage = 'm' // room, NUL, message id (8 bytes): message
	rowLink    = 'x' // id, then the key of a message that links to it from another room, or was imported before it: message
	rowPool    = 'p' // the chain value (32 bytes) of the event with which the pool began
)

func key(kind byte, parts ...[]byte) []byte {
	k := []byte{kind}
	for _, p := range parts {
		k = append(k, p...)
	}
	return k
}

func number[T ~uint64 | ~int64](n T) []byte { return binary.BigEndian.AppendUint64(nil, uint64(n)) }

func messageKey(room event.RoomID, id uint64) []byte {
	return key(rowMessage, []byte(room), []byte{0}, number(id))
}

// Files is the projection and its reader.
type Files struct {
	rows atomic.Pointer[projections.Reader]
}

var (
	_ projections.Projection = (*Files)(nil)
	_ projections.Loader     = (*Files)(nil)
)

// New returns a projection without rows, for a projections.Store to run.
func New() *Files { return new(Files) }

// Name implements Projection.
func (f *Files) Name() string { return Name }

// IgnoresSessions implements projections.Sessionless.
func (f *Files) IgnoresSessions() {}

// Version implements Projection.
func (f *Files) Version() int { return version }

// Load implements Loader.
func (f *Files) Load(r projections.Reader, _ event.Offset) error {
	f.rows.Store(&r)
	return nil
}

// Apply implements Projection.
func (f *Files) Apply(w projections.Writer, e event.Envelope) error {
	if err := projections.Known(e); err != nil {
		return err
	}
	a, ok := w.(projections.ReadWriter)
	if !ok {
		return errors.New("internal error: the list of files needs a projections.ReadWriter")
	}
	t := table{a}
	switch v := e.Event.(type) {
	case *event.FileUploaded:
		return t.uploaded(&e, v)
	case *event.FilesRemoved:
		return t.gone(&e, v)
	case *event.MessagesHidden:
		for _, m := range v.Messages {
			if err := t.replace(e.Room, m.MessageID); err != nil {
				return err
			}
		}
	case *event.PoolFormed:
		return t.Set(key(rowPool), e.Chain[:])
	case *event.PoolRecovered:
		if v.NewPool() {
			return t.Set(key(rowPool), e.Chain[:])
		}
	}
	if removed := event.RemovalOf(&e); removed != nil {
		return t.unlink(&e, removed)
	}
	m, ok := event.MessageOf(&e)
	if !ok {
		return nil
	}
	if err := t.link(&e, &m); err != nil || !m.Replaces.Any() { // first, because a correction may keep the files
		return err
	}
	// An import may lack the versions between these two.
	return errors.Join(t.replace(e.Room, m.Replaces.MessageID), t.replace(e.Room, m.Replaces.Original()))
}
