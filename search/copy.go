package search

import (
	"archive/tar"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path"
	"path/filepath"
	"regexp"

	"github.com/blevesearch/bleve/v2"
	"github.com/blevesearch/bleve/v2/index/scorch"
	segment_api "github.com/blevesearch/scorch_segment_api/v2"

	"parley/log/event"
	"parley/projections"
)

// A copy of the index of messages is a tar file with Bleve's files. The list of segments is the last, so a copy that was
// cut short is no index. Each file ends in its CRC-32: Bleve writes one for segments, and Send adds one to the others.
const (
	metaFile = "index_meta.json"
	rootFile = "store/root.bolt"
)

// scratchPrefix begins the name of a directory that Send needs for a moment.
const scratchPrefix = "copy"

var segmentFile = regexp.MustCompile(`^store/[0-9a-f]+\.zap$`)

// ErrNoCopy says that an index is of no use to the one who asks for a copy.
var ErrNoCopy = errors.New("this index of messages is not worth copying")

// Wanted says which copy a Search can use.
type Wanted struct {
	Version int
	After   event.Offset // it must be further in the log
}

// Wanted returns what to ask another Search for.
func (s *Search) Wanted() Wanted { return Wanted{s.messages.kind.version, s.messagesRun.Offset()} }

// Release ends Options.Hold.
func (s *Search) Release() { s.release() }

// held is a log whose first event wakes nobody until it is released.
type held struct {
	projections.Source
	released <-chan struct{}
}

func (l held) WaitFor(ctx context.Context, o event.Offset) error {
	if o == 1 {
		select {
		case <-l.released:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return l.Source.WaitFor(ctx, o)
}

// Send writes a copy of the index of messages as it is now. Indexing, searches and purges do not wait for w. If the error is
// ErrNoCopy, nothing was written.
func (s *Search) Send(w io.Writer, want Wanted) error {
	if has := s.Wanted(); has.Version != want.Version || has.After <= want.After || s.messagesRun.Err() != nil {
		return fmt.Errorf("%w: it has version %d, and is at event %d", ErrNoCopy, has.Version, has.After)
	}
	var files frozen
	defer files.close()
	if err := s.messages.freeze(&files); err != nil {
		return fmt.Errorf("cannot copy the search index: %w", err)
	}
	out := tar.NewWriter(w)
	for _, f := range files.open {
		if err := f.send(out); err != nil {
			return err
		}
	}
	return out.Close()
}

// frozen has the files of an index at one moment. They are open, so Bleve may delete them.
type frozen struct {
	open    []openFile
	scratch bleve.FileSystemDirectory // for what is not in a file of its own yet
	written []string                  // there
}

type openFile struct {
	name string // in the copy
	*os.File
}

func (i *index) freeze(f *frozen) (err error) {
	i.mu.RLock()
	defer i.mu.RUnlock()
	if i.closed {
		return ErrClosed
	}
	defer recovered(&err)()
	engine, err := scorchOf(i.b)
	if err != nil {
		return err
	}
	scratch, err := os.MkdirTemp(i.dir, scratchPrefix)
	if err != nil {
		return err
	}
	now := engine.CopyReader().(*scorch.IndexSnapshot)
	defer func() { err = errors.Join(err, os.RemoveAll(scratch), now.CloseCopyReader()) }()
	f.scratch = bleve.FileSystemDirectory(scratch)
	err = f.add(i.path(i.number), metaFile)
	for _, s := range now.Segments() {
		if file, ok := s.Segment().(segment_api.PersistedSegment); ok {
			err = errors.Join(err, f.add(i.path(i.number), "store/"+filepath.Base(file.Path())))
		}
	}
	if err == nil {
		err = now.CopyTo(f)
	}
	for _, name := range f.written {
		err = errors.Join(err, f.add(scratch, name))
	}
	return err
}

func (f *frozen) add(dir, name string) error {
	file, err := os.Open(filepath.Join(dir, name))
	if err == nil {
		f.open = append(f.open, openFile{name, file})
	}
	return err
}

// GetWriter is for Bleve, which asks for rootFile first, and leaves out a segment for which it gets no writer.
func (f *frozen) GetWriter(name string) (io.WriteCloser, error) {
	name = filepath.ToSlash(name)
	for _, has := range f.open {
		if has.name == name {
			return nil, nil
		}
	}
	f.written = append([]string{name}, f.written...)
	return f.scratch.GetWriter(name)
}

func (f *frozen) close() {
	for _, file := range f.open {
		_ = file.Close() // it was only read
	}
}

func (f openFile) send(out *tar.Writer) error {
	info, err := f.Stat()
	if err != nil {
		return err
	}
	head, sum := tar.Header{Name: f.name, Size: info.Size(), Mode: 0o600}, crc32.NewIEEE()
	if !segmentFile.MatchString(f.name) {
		head.Size += crc32.Size
	}
	if err := out.WriteHeader(&head); err != nil {
		return err
	}
	if _, err := io.Copy(io.MultiWriter(out, sum), f); err != nil {
		return err
	}
	_, err = out.Write(sum.Sum(nil)[:head.Size-info.Size()])
	return err
}

// Receive replaces the index of messages by what another Search sends, which saves indexing the log up to there. The copy is
// used only if its files are intact and it was made from this log, and only when the words of removed messages have left
// it. Until then, and after an error, the present index goes on. from must end with ctx.
func (s *Search) Receive(ctx context.Context, from io.Reader) error {
	return s.messagesRun.Adopt(ctx, func(ctx context.Context, beside projections.Sink) error {
		i := beside.(*index)
		if err := i.receive(tar.NewReader(from)); err != nil {
			return err
		}
		return i.purge(ctx) // the sender may not have erased yet what this node has
	})
}

// receive fills an index that nobody uses.
func (i *index) receive(in *tar.Reader) error {
	dir := i.path(i.number)
	err := i.Discard()
	if i.b = nil; err == nil {
		err = os.MkdirAll(filepath.Join(dir, path.Dir(rootFile)), 0o700)
	}
	for name := ""; err == nil && name != rootFile; {
		var head *tar.Header
		if head, err = in.Next(); err != nil {
			return fmt.Errorf("the copy is incomplete: %w", err)
		}
		name, err = head.Name, receiveFile(dir, head, in)
	}
	if err != nil {
		return err
	}
	return i.open(i.number)
}

func receiveFile(dir string, head *tar.Header, in io.Reader) (err error) {
	segment := segmentFile.MatchString(head.Name)
	if !segment && head.Name != metaFile && head.Name != rootFile {
		return fmt.Errorf("the copy has a file %.100q, which is no part of an index", head.Name)
	}
	f, err := os.OpenFile(filepath.Join(dir, head.Name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Sync(), f.Close()) }()
	sum, want := crc32.NewIEEE(), make([]byte, crc32.Size)
	if _, err = io.CopyN(io.MultiWriter(f, sum), in, head.Size-crc32.Size); err == nil {
		_, err = io.ReadFull(in, want)
	}
	switch {
	case err != nil:
		return fmt.Errorf("the copy is incomplete: %s: %w", head.Name, err)
	case binary.BigEndian.Uint32(want) != sum.Sum32():
		return fmt.Errorf("%s of the copy is damaged: its checksum is wrong", head.Name)
	case segment:
		_, err = f.Write(want)
	}
	return err
}
