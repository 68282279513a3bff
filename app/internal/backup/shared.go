package backup

import (
	"bufio"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"time"

	"parley/app/internal/datadir"
	"parley/internal/base/class"
	"parley/log"
	"parley/log/blobs"
	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
	"parley/projections/files"
	fileservice "parley/webfront/files"
)

// The contents of the files that users share are in files of their own, with the extension .files. Each has the contents of
// the files that were uploaded since the one before, and exist at its end. They are found by their SHA-256 alone, so it does not matter which
// of the files has one.

// Index finds the shared files whose contents a backup lacks. *files.Files is one.
type Index interface {
	Between(after, until event.Offset, limit int) ([]files.File, event.Offset, error)
}

const (
	listed     = 500       // shared files that are read at once
	pieceBytes = 256 << 10 // of a content in an item
)

// sharedEnd follows the contents.
type sharedEnd struct {
	Shared
	Removed int `json:"removed,omitempty"` // files among them whose messages are removed
}

// CopyShared writes the contents of the files that were uploaded after an event and exist at the event until. open opens a
// content that has been checked; those that it cannot open are counted. It is an error if open returns chat.ErrUnavailable: a later backup
// would not look for the content again.
func CopyShared(ctx context.Context, x Index, after, until event.Offset, open func(context.Context, *files.File) (*os.File, error), w io.Writer) error {
	var done sharedEnd
	seen, awaited := map[blobs.Sum]bool{}, map[blobs.Sum]bool{}
	buf := make([]byte, pieceBytes)
	for file, err := range newestFirst(x, after, until) {
		if err != nil {
			return err
		}
		sum := blobs.Sum(file.SHA256)
		if awaited[sum] { // the later upload may be removed before the next backup
			done.Awaited = file.Offset
		}
		if seen[sum] {
			continue
		}
		seen[sum] = true
		content, err := open(ctx, file)
		if ctx.Err() != nil || errors.Is(err, chat.ErrUnavailable) {
			return errors.Join(ctx.Err(), err)
		}
		if err != nil {
			done.Missing++
			if errors.Is(err, fileservice.ErrNoAnswer) {
				done.Awaited, awaited[sum] = file.Offset, true // the last one is the oldest
			}
			continue
		}
		n, err := copyContent(w, sum[:], content, buf)
		if err := errors.Join(err, content.Close()); err != nil {
			return err
		}
		done.Files, done.Bytes = done.Files+1, done.Bytes+n
		if file.Dropped && file.DueAt(event.Time(time.Now().UnixNano())) {
			done.Removed++
		}
	}
	b, err := json.Marshal(done)
	if err != nil {
		return err
	}
	return writeItem(w, itemShared, b)
}

// newestFirst yields the files that were uploaded after an event and exist at the event until. An archive is a stream,
// and with this order a prepared restore finds what it lacks at the beginning of a full one.
func newestFirst(x Index, after, until event.Offset) iter.Seq2[*files.File, error] {
	return func(yield func(*files.File, error) bool) {
		var pages []event.Offset // the event before each page; the index lists only forwards
		for {
			_, last, err := x.Between(after, until, listed)
			if err != nil {
				yield(nil, err)
				return
			}
			if last == after {
				break
			}
			pages, after = append(pages, after), last
		}
		for _, page := range slices.Backward(pages) {
			found, _, err := x.Between(page, until, listed)
			if err != nil {
				yield(nil, err)
				return
			}
			for i := range slices.Backward(found) {
				if !yield(&found[i], nil) {
					return
				}
			}
		}
	}
}

func copyContent(w io.Writer, sum []byte, from io.Reader, buf []byte) (size uint64, err error) {
	if err := writeItem(w, itemContent, sum); err != nil {
		return 0, err
	}
	for {
		n, err := io.ReadFull(from, buf)
		if n > 0 {
			if err := writeItem(w, itemPiece, buf[:n]); err != nil {
				return 0, err
			}
			size += uint64(n)
		}
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return size, nil
		}
		if err != nil {
			return 0, err
		}
	}
}

// CopyStopped does what Copy and CopyShared do, with the log and the data directories of stopped nodes. If an entry of the log is damaged,
// it copies what comes before it, and sets damage.
func CopyStopped(ctx context.Context, l *log.Log, dirs []string, after Mark, shared event.Offset, w io.Writer, damage *error) (err error) {
	until, err := copyLog(ctx, l, after, nil, w, damage)
	if err != nil {
		return err
	}
	temp, err := os.MkdirTemp("", "parley-backup-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(temp)) }()
	views, err := projections.OpenStore(temp, projections.Options{CacheBytes: 16 << 20})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, views.Close()) }()
	index := files.New()
	run, err := views.Run(ctx, beginning{l, until}, index)
	if err != nil {
		return err
	}
	if err := run.WaitFor(ctx, until); err != nil {
		return err
	}
	return CopyShared(ctx, index, shared, until, func(_ context.Context, f *files.File) (content *os.File, err error) {
		for _, dir := range dirs {
			if content, err = blobs.At(filepath.Join(dir, datadir.Files)).Checked(blobs.Sum(f.SHA256)); err == nil {
				return content, nil
			}
		}
		return nil, err
	}, w)
}

// beginning is a stopped log up to an event, which is the last one of its entry.
type beginning struct {
	*log.Log
	until event.Offset
}

func (b beginning) Head() log.Head { return log.Head{Offset: b.until} }

func (b beginning) Read(from event.Offset, most int) ([]event.Envelope, error) {
	if from > b.until {
		return nil, nil
	}
	return b.Log.Read(from, min(most, int(b.until-from)+1))
}

func (b beginning) WaitFor(ctx context.Context, o event.Offset) error {
	if o <= b.until {
		return nil
	}
	<-ctx.Done()
	return ctx.Err()
}

// covered returns the event up to which the backup has the contents of shared files.
func (s *Set) covered() event.Offset {
	return s.sharedReach(func(p Part) event.Offset { return p.To.Event })
}

// settled is covered, but stops before the first file that the next backup must ask for again.
func (s *Set) settled() event.Offset {
	return s.sharedReach(func(p Part) event.Offset {
		if p.Shared != nil && p.Shared.Awaited > 0 {
			return p.Shared.Awaited - 1
		}
		return p.To.Event
	})
}

// awaited returns an error if the backup lacks a shared file that a node may still have.
func (s *Shared) awaited() error {
	if s.Awaited == 0 {
		return nil
	}
	return fmt.Errorf("the last backup lacks shared files (%d), and a node that may have them did not answer. "+
		"Start or remove that node, and run `parley backup now`", s.Missing)
}

// sharedReach returns how far the files with contents reach without a gap, if each counts up to its end.
func (s *Set) sharedReach(end func(Part) event.Offset) (o event.Offset) {
	last := s.Last()
	if last == nil {
		return 0
	}
	path := s.back(*last)
	for _, p := range s.Shared {
		if p.From.Event <= o && slices.ContainsFunc(path, func(x Part) bool { return x.To.same(p.To) }) {
			o = max(o, end(p))
		}
	}
	return o
}

// receiveShared writes the contents that follow the log of a node into a file, if there are any, and notes them in out.
func (s *Set) receiveShared(r *bufio.Reader, o *Creating, h Header, out *Created) (err error) {
	var w *Writer
	defer func() {
		if err != nil && w != nil {
			w.Abort()
		}
	}()
	var buf []byte
	for bytes := uint64(0); ; {
		kind, b, err := readItem(r, buf)
		if errors.Is(err, io.EOF) && w == nil {
			return nil
		}
		if err != nil {
			return unexpected(err)
		}
		buf = b
		switch kind {
		case itemContent, itemPiece:
			if w == nil {
				if w, err = s.create(h.From, sharedExtension, o.Lock, nil); err != nil {
					return err
				}
			}
			if err := writeItem(w.out, kind, b); err != nil {
				return err
			}
			if bytes += uint64(len(b)); kind == itemPiece && o.SharedProgress != nil {
				o.SharedProgress(bytes)
			}
		case itemShared:
			var e sharedEnd
			if err := json.Unmarshal(b, &e); err != nil {
				return err
			}
			h.Shared = &e.Shared
			p := &Part{Header: h}
			if w != nil {
				if p.Name, err = w.finish(h.Domain, h.To, h.Shared); err != nil {
					return err
				}
			}
			out.Shared, out.RemovedFiles = p, e.Removed
			return nil
		default:
			return unknownKind(kind)
		}
	}
}

// uploads are the shared files that exist after some events, by the offsets of their uploads.
type uploads map[event.Offset]blobs.Sum

func (u uploads) follow(e *event.Envelope) {
	switch v := e.Event.(type) {
	case *event.FileUploaded:
		u[e.Offset] = blobs.Sum(v.SHA256)
	case *event.FilesRemoved:
		for _, f := range v.Files {
			delete(u, f.Offset)
		}
	}
}

// content receives the content of a shared file. *blobs.Writer is one.
type content interface {
	io.Writer
	Sum() blobs.Sum
	Commit() (blobs.Sum, error)
	Discard()
}

// compared is a content that is only compared with its sum.
type compared struct{ hash.Hash }

func (c compared) Sum() blobs.Sum             { return blobs.Sum(c.Hash.Sum(nil)) }
func (c compared) Commit() (blobs.Sum, error) { return c.Sum(), nil }
func (c compared) Discard()                   {}

// Contents is what a backup has of the shared files of a pool.
type Contents struct {
	Files   int // that exist in the pool
	Lacking int // of these, those whose content is not in the backup
}

// Contents checks the contents of the shared files that exist after the applied events, and writes them into a store, unless it is
// nil. It reads the files of the backup that belong to these events, and others only if something is missing in them.
func (s *Set) Contents(ctx context.Context, r *Applied, key *Key, into *blobs.Store) (out Contents, err error) {
	want := map[blobs.Sum]int{}
	for _, sum := range r.uploads {
		want[sum]++
	}
	out.Files, out.Lacking = len(r.uploads), len(r.uploads)
	for _, own := range []bool{true, false} {
		for _, p := range s.Shared {
			if r.hasPartOf(p) != own || !own && (out.Lacking == 0 || p.truncated()) || s.replaced(p) {
				continue
			}
			err := s.readContents(ctx, p.Name, key, func(sum blobs.Sum) (content, error) {
				if want[sum] == 0 || into == nil {
					return compared{sha256.New()}, nil
				}
				return into.New()
			}, func(sum blobs.Sum) {
				out.Lacking -= want[sum]
				delete(want, sum)
			})
			if err != nil && (own || !errors.Is(err, ErrKey)) { // older files may be for an earlier key
				return out, err
			}
		}
	}
	return out, nil
}

// hasPartOf reports whether a file with contents was written together with one of the files that were applied.
func (r *Applied) hasPartOf(shared Part) bool {
	return slices.ContainsFunc(r.Parts, func(p Part) bool { return p.To.same(shared.To) })
}

// SharedGap returns an error if shared files exist after the applied events, which are all of the backup, and no file with contents
// reaches their uploads. Before format 0.3 that is no error, as it was none in the versions of that time.
func (s *Set) SharedGap(r *Applied) error {
	covered, n := s.covered(), 0
	for upload := range r.uploads {
		if upload > covered {
			n++
		}
	}
	if n == 0 || !r.State.Uses(event.Format03) {
		return nil
	}
	return class.Errorf(event.ErrCorrupt, "the backup is incomplete: users shared %d files after event %d, but no %s continues there. It is lost, or its run has not ended or "+
		"got none of the contents. Copy it back, or run `parley backup create`", n, covered, sharedExtension)
}

// readContents passes each content in a file on, and checks it.
func (s *Set) readContents(ctx context.Context, name string, key *Key, begin func(blobs.Sum) (content, error), done func(blobs.Sum)) error {
	var sum blobs.Sum
	var to content
	end := func() error {
		if to == nil {
			return nil
		}
		got := to.Sum()
		if got != sum {
			to.Discard()
			return damaged(name, fmt.Sprintf("the content of a shared file has the SHA-256 %s instead of %s", got, sum))
		}
		_, err := to.Commit()
		to = nil
		if err == nil {
			done(sum)
		}
		return err
	}
	err := s.readItems(name, key, func(kind byte, b []byte) (err error) {
		switch {
		case kind == itemContent && len(b) == len(sum):
			if err := errors.Join(end(), ctx.Err()); err != nil {
				return err
			}
			sum = blobs.Sum(b)
			to, err = begin(sum)
			return err
		case kind == itemPiece && to != nil:
			_, err := to.Write(b)
			return err
		}
		return unknownItem(name, kind)
	})
	if err == nil {
		err = end()
	}
	if err != nil && to != nil {
		to.Discard()
	}
	return err
}
