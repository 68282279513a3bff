// Package files is a projection that lists the uploaded files, and counts the messages that link to each. The pool uses
// the counts to find files that it can delete. Package log/blobs stores the contents of the files.
package files

import (
	"encoding/binary"
	"errors"
	"sync/atomic"
	"time"

	"parley/log/event"
	"parley/projections"
)

// Name is the projection's name in the store.
const Name = "files"

// version of the rows. Increase it when they change.
const version = 5

// Unposted is how long a file is kept to which no message has linked yet.
const Unposted = 24 * time.Hour

// File is an uploaded file.
type File struct {
	ID        event.FileID    `wire:"-"`
	Room      event.RoomID    `wire:"1"`
	By        event.Principal `wire:"2"`
	At        event.Time      `wire:"3"`
	Offset    event.Offset    `wire:"4"` // of its event
	Size      uint64          `wire:"5"`
	SHA256    []byte          `wire:"6"`
	Type      string          `wire:"7"`
	Extension string          `wire:"8"`
	Width     uint64          `wire:"9"`
	Height    uint64          `wire:"10"`
	Messages  uint64          `wire:"11"` // of its room that link to it
	Replaced  uint64          `wire:"14"` // how many of them are hidden, or their authors have replaced or withdrawn
	// when it is to be removed, unless a message links to it by then; 0: a message does
	Due     event.Time   `wire:"12"`
	Removed event.Offset `wire:"13"` // of the removal; 0: it exists
	Dropped bool         `wire:"15"` // no message of its room has it, but one had it, or may have had it

	Imported bool              `wire:"16"` // it came from an export file or another product
	Outcome  event.FileOutcome `wire:"17"` // of reading its contents; event.FileWaiting while Read is 0
	Read     event.Offset      `wire:"18"` // of its FileRead
	Matched  event.Offset      `wire:"19"` // of the ContentMatched or ContentScreened about its contents, or 0

	// LastMessage is the message with whose removal the file lost its last one, and LastRemoval is that removal. A
	// rebuild finds them in the FilesUnlinked, because the message is erased.
	LastMessage event.Offset `wire:"20"`
	LastRemoval event.Offset `wire:"21"`
}

// DueAt reports whether the file is to be removed by a time.
func (f *File) DueAt(t event.Time) bool { return f.Due != 0 && f.Due <= t }

// NeverPosted reports whether no message of its room has linked to the file.
func (f *File) NeverPosted() bool { return f.Due == f.At+event.Time(Unposted) }

// Shown reports whether users can have the file: not if no message with it is left that they see.
func (f *File) Shown() bool { return f.Messages == 0 && !f.Dropped || f.Replaced < f.Messages }

// message is what a row of a message with files has.
//
//wiregen:method Code
type message struct {
	offset event.Offset    `wire:"1"`
	by     event.Principal `wire:"2"`
	at     event.Time      `wire:"3"`
	files  []event.FileID  `wire:"4"`

	replaced bool           `wire:"5"` // by its author, or hidden
	noted    []event.FileID `wire:"6"` // the files for which it has a rowLink
}

// Rows. Numbers are big-endian.
const (
	rowFile    = 'f' // id: File
	rowOffset  = 'o' // offset of the upload (8 bytes): id
	rowContent = 'c' // SHA-256 (32 bytes), id: offset of the removal (8 bytes), 0 if the file exists
	rowDue     = 'd' // when (8 bytes), id
	rowMessage = 'm' // room, NUL, message id (8 bytes): message
	rowLink    = 'x' // id, then the key of a message that links to it from another room, or was imported before it: message
	rowShown   = 's' // id, then the key of a message that has it and is not replaced: its time (8 bytes)
	rowPool    = 'p' // the chain value (32 bytes) of the event with which the pool began

	rowUnread   = 'u' // the complement of the upload's offset (8 bytes): id of a file that exists and has no FileRead
	rowOutcome  = 'n' // room, NUL, outcome: number of files that exist (8 bytes)
	rowRevision = 'r' // see Revision (8 bytes)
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

func shownKey(id event.FileID, messageKey []byte) []byte {
	return key(rowShown, []byte(id), messageKey)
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
		return errors.Join(t.gone(&e, v), t.revise(&e))
	case *event.FilesUnlinked:
		return t.unlinked(v)
	case *event.FileRead:
		return t.read(&e, v)
	case *event.ContentMatched:
		return t.screened(v.ForRoom, v.File, e.Offset)
	case *event.ContentScreened:
		return t.screened(v.ForRoom, v.File, e.Offset)
	case *event.FormatRaised:
		return t.revise(&e)
	case *event.MessagesHidden:
		for _, m := range v.Messages {
			if err := t.replace(e.Room, m.MessageID); err != nil {
				return err
			}
		}
	case *event.ClockCorrected:
		return t.redate(e.At)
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
