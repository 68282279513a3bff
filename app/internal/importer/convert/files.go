package convert

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"parley/internal/export/exportformat"
	"parley/internal/text/filename"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/files"
)

// file is a shared file whose content will be read again.
type file struct {
	id   event.FileID
	room event.RoomID
	link exportformat.Link
	sum  [sha256.Size]byte
	open func() (io.ReadCloser, error)
}

// headBytes of a file tell its type, and the size of a picture.
const headBytes = 1 << 20

// File adds a file of a room, and returns the link for its message. It reads the content now, and again after the source has returned.
// A file belongs to one room; for an id that it has seen, File returns the first link.
func (w *Writer) File(room event.RoomID, id event.FileID, name string, open func() (io.ReadCloser, error)) (exportformat.Link, error) {
	if f := w.files[id]; f != nil {
		return f.link, nil
	}
	r, err := open()
	if err != nil {
		return exportformat.Link{}, fmt.Errorf("read the file %q: %w", name, err)
	}
	defer r.Close() //nolint:errcheck // it was only read
	sum := sha256.New()
	head, err := io.ReadAll(io.LimitReader(io.TeeReader(r, sum), headBytes))
	var rest int64
	if err == nil {
		rest, err = io.Copy(sum, r)
	}
	if err != nil {
		return exportformat.Link{}, fmt.Errorf("read the file %q: %w", name, err)
	}
	name = cmp.Or(filename.Clean(name), "file")
	kind := files.KindOf(io.NewSectionReader(bytes.NewReader(head), 0, int64(len(head))))
	f := &file{id: id, room: room, open: open, sum: [sha256.Size]byte(sum.Sum(nil)), link: exportformat.Link{Kind: event.LinkFile, Name: name,
		URI: chat.FileURI(w.domain, room, id, chat.FileExtension(name)), Size: uint64(len(head)) + uint64(rest), Type: kind.Type, Width: kind.Width, Height: kind.Height}}
	w.files[id] = f
	return f.link, w.ctx.Err()
}

func (w *Writer) writeFiles(out *exportformat.Writer) error {
	all := slices.SortedFunc(maps.Values(w.files), func(a, b *file) int { return cmp.Or(cmp.Compare(a.room, b.room), cmp.Compare(a.id, b.id)) })
	for i, f := range all {
		w.progress("files written", int64(i), int64(len(all)))
		if err := cmp.Or(w.ctx.Err(), f.write(out)); err != nil {
			return fmt.Errorf("copy the file %q: %w", f.link.Name, err)
		}
	}
	return nil
}

var errChanged = errors.New("it has changed during the conversion; convert a copy that nobody writes to")

func (f *file) write(out *exportformat.Writer) error {
	r, err := f.open()
	if err != nil {
		return err
	}
	defer r.Close() //nolint:errcheck // it was only read
	sum := sha256.New()
	row := exportformat.File{ID: f.id, Room: f.room, Extension: chat.FileExtension(f.link.Name), Size: f.link.Size, SHA256: hex.EncodeToString(f.sum[:])}
	err = out.PutFile(row, io.TeeReader(r, sum))
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || err == nil && !bytes.Equal(sum.Sum(nil), f.sum[:]) {
		return errChanged
	}
	return err
}
