package compliance

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"
	"iter"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"parley/internal/storage/takeover"
	"parley/log/event"
)

// ErrDiffers says that the archive has a file with that name and other content. Either somebody changed it, or two
// versions of an adapter differ. The file is never overwritten, and an administrator must check it.
var ErrDiffers = errors.New("the archive has a different file with that name; move that file to another place " +
	"and keep it, and the feed goes on")

// FS has the file operations that an archive needs. OS is the real one; tests simulate crashes here.
type FS interface {
	// MkdirAll creates a directory and its missing parents, durably.
	MkdirAll(dir string) error
	// Create creates a new file for writing. An existing one is an error (fs.ErrExist).
	Create(name string) (File, error)
	// Open opens a file for reading.
	Open(name string) (io.ReadCloser, error)
	// Link gives a file a second name. An existing name is an error (fs.ErrExist).
	Link(old, name string) error
	// Rename moves a file and replaces an existing one.
	Rename(old, name string) error
	// Remove removes a name. A missing one is an error (fs.ErrNotExist).
	Remove(name string) error
	// SyncFile makes the content of an existing file durable.
	SyncFile(name string) error
	// SyncDir makes the names in a directory durable.
	SyncDir(dir string) error
	// Names lists the names in a directory.
	Names(dir string) ([]string, error)
}

// File is a file being written.
type File interface {
	io.WriteCloser
	Sync() error
}

// Archive is a directory to which complete files are added, and in which none is ever replaced. Several nodes may share
// the directory: temporary names include the node, and a file gets its final name with a hard link, which cannot
// replace another file.
//
// A crash can leave three states. A temporary file is deleted when this node starts again, or by the next owner of the
// feed. If the file already has its final name, it is complete, and the repeated delivery finds an equal file. If power
// failed before the directory was synced, the name may be missing, and the repeated delivery adds it. If a cut has
// several files, the repeated delivery adds the missing ones, because there is a receipt only after the last file.
//
// A former owner may hang in any call, and continue after a collector has taken the file of its cut. It cannot add that
// file again: before the link it asks whether it still owns the feed, and a new owner first deletes its temporary file.
type Archive struct {
	fs    FS
	dir   string
	node  event.NodeID
	ready bool
	label string // begins temporary names if the names of the files do not begin with the feed
}

// NewArchive returns an archive for one node. The directory is created when it is first needed.
func NewArchive(fsys FS, dir string, node event.NodeID) *Archive {
	if fsys == nil {
		fsys = OS{}
	}
	return &Archive{fs: fsys, dir: dir, node: node}
}

const tempSuffix = ".tmp"

func (a *Archive) temp(name string) string {
	return filepath.Join(a.dir, "."+a.label+name+"."+string(a.node)+tempSuffix)
}

// Beginnings of temporary names, with the feed: of the files of a cut, and of copies of shared files, which had no feed in
// earlier versions.
const (
	tempCut  = `%s-\d{20}-\d{20}[-.]`
	tempCopy = `(?:%s-)?[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}\.`
)

// tempOf matches the temporary names of exactly one feed and node.
func tempOf(feed, begins string, node event.NodeID) *regexp.Regexp {
	return regexp.MustCompile(`^\.` + fmt.Sprintf(begins, regexp.QuoteMeta(feed)) + `(?:.*\.)?` + regexp.QuoteMeta(string(node)) + `\.tmp$`)
}

// prepare creates the directory and deletes the temporary files that an earlier process of this node left. It only
// deletes those of one feed, because other feeds may be writing in the same directory.
func (a *Archive) prepare(feed string) error {
	if a.ready {
		return nil
	}
	if err := a.fs.MkdirAll(a.dir); err != nil {
		return err
	}
	if err := a.tidy(feed, tempCut, []event.NodeID{a.node}); err != nil {
		return err
	}
	a.ready = true
	return nil
}

func (a *Archive) tidy(feed, begins string, nodes []event.NodeID) error {
	names, err := a.fs.Names(a.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	for _, node := range nodes {
		left := tempOf(feed, begins, node)
		for _, n := range names {
			if left.MatchString(n) {
				if err := a.fs.Remove(filepath.Join(a.dir, n)); err != nil && !errors.Is(err, fs.ErrNotExist) {
					return err
				}
			}
		}
	}
	return nil
}

// ErrNothing is returned by the write function of a file if the range has nothing for it. No file is created then.
var ErrNothing = errors.New("nothing to write")

// Put writes the one file of a cut and makes it durable. An existing file with the same content is fine; with other
// content it is ErrDiffers and stays as it is. After an error there is either no new file or the complete one. If write
// returns ErrNothing there is no file, and the receipt is zero. If the file needs a Salt and has none, a list follows,
// as in PutAll.
func (a *Archive) Put(ctx context.Context, cut Cut, ext string, write func(io.Writer) error) (Receipt, error) {
	name := cut.FileName(ext)
	err := a.prepare(cut.Feed)
	if err == nil {
		err = a.alone(cut, name)
	}
	var r Receipt
	if err == nil {
		r, err = a.put(ctx, name, write)
	}
	if err == nil && !r.Empty() {
		err = a.fs.SyncDir(a.dir)
	}
	if err == nil && !r.Empty() && cut.appendSaltLine(nil) != nil {
		r, err = a.putList(ctx, cut, r.AppendListed(nil), r.Bytes)
	}
	if err != nil {
		return Receipt{}, fmt.Errorf("the file %s in %s: %w", name, a.dir, err)
	}
	return r, nil
}

// streamed is how many bytes Stream collects before it writes.
const streamed = 64 << 10

// Stream writes the one file of a cut while it reads the run, so its memory does not depend on the cut. The file has
// head, and what add appends for each event. If add appends nothing there is no file. Otherwise it works like Put.
func (a *Archive) Stream(ctx context.Context, cut Cut, ext, head string, run iter.Seq2[event.Envelope, error], add func(b []byte, e event.Envelope) ([]byte, error)) (Receipt, error) {
	return a.Put(ctx, cut, ext, func(w io.Writer) error {
		b, empty := []byte(head), true
		for e, err := range run {
			if err != nil {
				return err
			}
			if err := ctx.Err(); err != nil {
				return err
			}
			before := len(b)
			if b, err = add(b, e); err != nil {
				return err
			}
			if empty = empty && len(b) == before; len(b) >= streamed {
				if _, err := w.Write(b); err != nil {
					return err
				}
				b = b[:0]
			}
		}
		if empty {
			return ErrNothing
		}
		_, err := w.Write(b)
		return err
	})
}

// Output is one of several files of a cut.
type Output struct {
	Name  string // Cut.FileName or Cut.PartName
	Write func(io.Writer) error
}

// ListExt is the extension of the list of several files of a cut. It has the format of the tool sha256sum: SHA-256 in
// hex, two blanks and the name on each line.
const ListExt = "sha256"

// PutAll writes several files of a cut, and then, once they are durable, their list. The receipt is that of the list.
// Without outputs there is no list, and the receipt is zero. Each file is written as by Put.
func (a *Archive) PutAll(ctx context.Context, cut Cut, outputs []Output) (Receipt, error) {
	r, err := a.putAll(ctx, cut, outputs)
	if err != nil {
		return Receipt{}, fmt.Errorf("the files of %s in %s: %w", cut.FileName(ListExt), a.dir, err)
	}
	return r, nil
}

func (a *Archive) putAll(ctx context.Context, cut Cut, outputs []Output) (Receipt, error) {
	if len(outputs) == 0 {
		return Receipt{}, nil
	}
	if err := a.prepare(cut.Feed); err != nil {
		return Receipt{}, err
	}
	if err := a.fits(cut, outputs); err != nil {
		return Receipt{}, err
	}
	var list []byte
	var listed uint64
	for _, o := range outputs {
		r, err := a.put(ctx, o.Name, o.Write)
		if err != nil {
			return Receipt{}, fmt.Errorf("%s: %w", o.Name, err)
		}
		list, listed = r.AppendListed(list), listed+r.Bytes
	}
	// After a crash before this there is no list, so the cut is not delivered yet.
	if err := a.fs.SyncDir(a.dir); err != nil {
		return Receipt{}, err
	}
	return a.putList(ctx, cut, list, listed)
}

// putList writes the list of a cut's files, which are durable and have listed bytes.
func (a *Archive) putList(ctx context.Context, cut Cut, list []byte, listed uint64) (Receipt, error) {
	r, err := a.put(ctx, cut.FileName(ListExt), func(w io.Writer) error {
		_, err := w.Write(cut.appendSaltLine(list))
		return err
	})
	if err != nil {
		return Receipt{}, err
	}
	r.Listed = listed
	return r, a.fs.SyncDir(a.dir)
}

// fits compares the files of the cut that an earlier attempt has left with the outputs. If one differs, no file may be
// added: the others may have another form.
func (a *Archive) fits(cut Cut, outputs []Output) error {
	names := []string{cut.FileName(ListExt)}
	for _, o := range outputs {
		names = append(names, o.Name)
	}
	if err := a.alone(cut, names...); err != nil {
		return err
	}
	there := map[string][sha256.Size]byte{}
	for _, n := range names {
		sum, err := a.sum(n)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return err
		}
		there[n] = sum
	}
	if len(there) == 0 {
		return nil
	}
	same := func(r Receipt) error {
		if sum, ok := there[r.Name]; ok && sum != r.SHA256 {
			return fmt.Errorf("%s: %w", r.Name, ErrDiffers)
		}
		return nil
	}
	var list []byte
	for _, o := range outputs {
		h := sha256.New()
		if err := o.Write(h); err != nil {
			return err
		}
		r := Receipt{Name: o.Name, SHA256: [sha256.Size]byte(h.Sum(nil))}
		if err := same(r); err != nil {
			return err
		}
		list = r.AppendListed(list)
	}
	return same(Receipt{Name: names[0], SHA256: sha256.Sum256(cut.appendSaltLine(list))})
}

// sum returns the SHA-256 of a file.
func (a *Archive) sum(name string) (sum [sha256.Size]byte, err error) {
	f, err := a.fs.Open(filepath.Join(a.dir, name))
	if err != nil {
		return sum, err
	}
	defer f.Close() //nolint:errcheck // read only
	h := sha256.New()
	_, err = io.Copy(h, f)
	return [sha256.Size]byte(h.Sum(nil)), err
}

// alone returns an error if a cut in an older form would not have all files of the cut that exist. Then they are not in
// that form.
func (a *Archive) alone(cut Cut, names ...string) error {
	if cut.form <= form02 {
		return nil
	}
	all, err := a.fs.Names(a.dir)
	if err != nil {
		return err
	}
	for _, n := range all {
		rest, mine := strings.CutPrefix(n, strings.TrimSuffix(cut.FileName(""), "."))
		if mine && strings.ContainsAny(rest[:min(1, len(rest))], "-.") && !slices.Contains(names, n) {
			return fmt.Errorf("%s: %w", n, ErrDiffers)
		}
	}
	return nil
}

// AppendListed appends the line of a file to a list.
func (r Receipt) AppendListed(list []byte) []byte {
	return fmt.Appendf(list, "%x  %s\n", r.SHA256, r.Name)
}

// put writes a complete file under its name. It does not sync the directory.
func (a *Archive) put(ctx context.Context, name string, write func(io.Writer) error) (r Receipt, err error) {
	temp, final := a.temp(name), filepath.Join(a.dir, name)
	// After a crash between Link and Remove below, the temporary name still belongs to the final file, and writing to
	// it would destroy the archive. So remove the name first, and let Create insist on a new file.
	if err := a.fs.Remove(temp); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return Receipt{}, err
	}
	w := &sink{ctx: ctx, hash: sha256.New()}
	if w.file, err = a.fs.Create(temp); err != nil {
		return Receipt{}, err
	}
	takeover.Advance(ctx)
	defer func() { // the temporary name is not needed any more, even after success
		if e := a.fs.Remove(temp); err == nil && e != nil && !errors.Is(e, fs.ErrNotExist) {
			err = e
		}
		if err != nil {
			r = Receipt{}
		}
	}()
	closeFile := sync.OnceValue(w.file.Close)
	defer func() { _ = closeFile() }() // after a panic of write
	err = write(w)
	if err == nil {
		err = w.err // an adapter may have ignored it
	}
	if err == nil {
		err = ctx.Err()
	}
	nothing := errors.Is(err, ErrNothing) && w.err == nil && ctx.Err() == nil
	if err == nil {
		err = w.file.Sync()
	}
	closed := closeFile()
	if nothing {
		return Receipt{}, closed
	}
	if err = errors.Join(err, closed, ctx.Err()); err != nil { // a sync may take long, and the feed may have ended meanwhile
		return Receipt{}, err
	}
	if err := takeover.Fence(ctx); err != nil {
		return Receipt{}, err
	}
	takeover.Advance(ctx)
	if err := a.place(temp, final); err != nil {
		return Receipt{}, err
	}
	takeover.Advance(ctx)
	return Receipt{Name: name, Bytes: w.bytes, SHA256: [sha256.Size]byte(w.hash.Sum(nil))}, nil
}

// place gives the finished file its name, or finds an equal file there.
func (a *Archive) place(temp, final string) error {
	err := a.fs.Link(temp, final)
	if errors.Is(err, errors.ErrUnsupported) || errors.Is(err, fs.ErrPermission) {
		// A file system without hard links: check, then rename. Only here could an old owner with another version of
		// the adapter replace a file, between the two calls.
		var f io.ReadCloser
		if f, err = a.fs.Open(final); errors.Is(err, fs.ErrNotExist) {
			return a.fs.Rename(temp, final)
		} else if err != nil {
			return err
		}
		if err := f.Close(); err != nil {
			return err
		}
		err = fs.ErrExist
	}
	if !errors.Is(err, fs.ErrExist) {
		return err
	}
	equal, err := a.equal(temp, final)
	if err != nil {
		return err
	}
	if !equal {
		return ErrDiffers
	}
	return a.fs.SyncFile(final) // its creator may not have synced it
}

func (a *Archive) equal(x, y string) (bool, error) {
	f, err := a.fs.Open(x)
	if err != nil {
		return false, err
	}
	defer f.Close() //nolint:errcheck // read only
	g, err := a.fs.Open(y)
	if err != nil {
		return false, err
	}
	defer g.Close() //nolint:errcheck // read only
	p, q := make([]byte, 64<<10), make([]byte, 64<<10)
	for {
		n, err1 := io.ReadFull(f, p)
		m, err2 := io.ReadFull(g, q)
		if !bytes.Equal(p[:n], q[:m]) {
			return false, nil
		}
		end1 := err1 == io.EOF || err1 == io.ErrUnexpectedEOF
		end2 := err2 == io.EOF || err2 == io.ErrUnexpectedEOF
		switch {
		case err1 != nil && !end1:
			return false, err1
		case err2 != nil && !end2:
			return false, err2
		case end1 && end2:
			return true, nil
		case end1 != end2:
			return false, nil
		}
	}
}

// sink counts and hashes what is written to the file, and stops when the context ends.
type sink struct {
	ctx   context.Context
	file  File
	hash  hash.Hash
	bytes uint64
	err   error
}

func (s *sink) Write(p []byte) (int, error) {
	if s.err != nil {
		return 0, s.err
	}
	if s.err = s.ctx.Err(); s.err != nil {
		return 0, s.err
	}
	var n int
	n, s.err = s.file.Write(p)
	takeover.Advance(s.ctx)
	s.hash.Write(p[:n])
	s.bytes += uint64(n)
	return n, s.err
}

// PlaceContents adds files to a directory like Put: complete, durable, and never over a different one. If last is among
// them, it is written after all others.
func PlaceContents(fsys FS, dir string, files map[string]*io.SectionReader, last string) error {
	a := NewArchive(fsys, dir, "copy")
	if err := fsys.MkdirAll(dir); err != nil {
		return err
	}
	names := slices.Sorted(maps.Keys(files))
	at := slices.IndexFunc(names, func(n string) bool { return n == last })
	if at >= 0 {
		names = append(slices.Delete(names, at, at+1), last)
	}
	for _, n := range names {
		if n == last && len(names) > 1 {
			if err := fsys.SyncDir(dir); err != nil {
				return err
			}
		}
		if _, err := a.put(context.Background(), n, func(w io.Writer) error {
			_, err := io.Copy(w, files[n])
			return err
		}); err != nil {
			return fmt.Errorf("the file %s in %s: %w", n, dir, err)
		}
	}
	return fsys.SyncDir(dir)
}
