// Package blobs stores the contents of uploaded files on this node, each under its SHA-256. Equal contents are stored
// once. The package stores neither file names nor access rights: the events of the log say who uploaded a file and to
// which room.
package blobs

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"parley/internal/base/durable"
)

// Sum is the SHA-256 of a content.
type Sum [sha256.Size]byte

// String returns the sum in hex.
func (s Sum) String() string { return hex.EncodeToString(s[:]) }

// ParseSum reads a sum in hex.
func ParseSum(text string) (s Sum, err error) {
	b, err := hex.DecodeString(text)
	if err != nil || len(b) != len(s) {
		return s, fmt.Errorf("%q is not a SHA-256 in hex", text)
	}
	return Sum(b), nil
}

// partial is the directory of contents that are being written.
const partial = "partial"

// Store is a directory with a file for each content, in subdirectories by the first byte of the sum.
type Store struct{ dir string }

// Tests replace these functions to inject the faults of a disk.
var (
	writeFile = (*os.File).Write
	syncFile  = (*os.File).Sync
	syncDir   = durable.Sync
)

// Open opens a store, which it creates if necessary. It deletes what an earlier process has not finished.
func Open(dir string) (*Store, error) {
	if err := os.RemoveAll(filepath.Join(dir, partial)); err != nil {
		return nil, err
	}
	if err := durable.MkdirAll(filepath.Join(dir, partial), 0o700); err != nil {
		return nil, err
	}
	return &Store{dir}, nil
}

// At returns the store in a directory for reading. It changes nothing there.
func At(dir string) *Store { return &Store{dir} }

func (s *Store) path(sum Sum) string {
	name := sum.String()
	return filepath.Join(s.dir, name[:2], name)
}

// Has reports whether a content is here.
func (s *Store) Has(sum Sum) bool {
	_, err := s.Since(sum)
	return err == nil
}

// Since returns when a content was stored or touched.
func (s *Store) Since(sum Sum) (time.Time, error) {
	info, err := os.Stat(s.path(sum))
	if err != nil {
		return time.Time{}, err
	}
	return info.ModTime(), nil
}

// Open opens a content for reading. If it is not here the error is fs.ErrNotExist.
func (s *Store) Open(sum Sum) (*os.File, error) { return os.Open(s.path(sum)) }

// ErrDamaged says that a content does not have its SHA-256.
var ErrDamaged = errors.New("the content is damaged")

// Checked opens a content for reading after it has compared it with its sum.
func (s *Store) Checked(sum Sum) (f *os.File, err error) {
	if f, err = s.Open(sum); err != nil {
		return nil, err
	}
	h := sha256.New()
	if _, err = io.Copy(h, f); err == nil && Sum(h.Sum(nil)) != sum {
		err = fmt.Errorf("%s: %w", f.Name(), ErrDamaged)
	}
	if err == nil {
		_, err = f.Seek(0, io.SeekStart)
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// Remove deletes a content, if it is here.
func (s *Store) Remove(sum Sum) error {
	if err := os.Remove(s.path(sum)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// Touch makes a content look new to Each.
func (s *Store) Touch(sum Sum) error {
	now := time.Now()
	return os.Chtimes(s.path(sum), now, now)
}

// Each visits all contents with the time of their storage, until visit returns an error.
func (s *Store) Each(visit func(Sum, time.Time) error) error {
	return filepath.WalkDir(s.dir, func(_ string, d fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err != nil {
			return err
		}
		if d.IsDir() {
			if d.Name() == partial {
				return fs.SkipDir
			}
			return nil
		}
		sum, err := ParseSum(d.Name())
		if err != nil {
			return nil // not ours
		}
		info, err := d.Info()
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err != nil {
			return err
		}
		return visit(sum, info.ModTime())
	})
}

// Writer writes a new content. It must be ended with Commit or Discard.
type Writer struct {
	store  *Store
	file   *os.File
	hash   hash.Hash
	size   uint64
	failed error // the first error of Write
}

// New begins a content.
func (s *Store) New() (*Writer, error) {
	f, err := os.CreateTemp(filepath.Join(s.dir, partial), "")
	if err != nil {
		return nil, err
	}
	return &Writer{store: s, file: f, hash: sha256.New()}, nil
}

// Write implements io.Writer. After an error, Commit refuses the incomplete content.
func (w *Writer) Write(p []byte) (int, error) {
	n, err := writeFile(w.file, p)
	w.failed = cmp.Or(w.failed, err)
	w.hash.Write(p[:n])
	w.size += uint64(n)
	return n, err
}

// Size returns the number of bytes so far.
func (w *Writer) Size() uint64 { return w.size }

// Sum returns the SHA-256 of the bytes so far.
func (w *Writer) Sum() Sum { return Sum(w.hash.Sum(nil)) }

// Reader reads what was written so far.
func (w *Writer) Reader() *io.SectionReader { return io.NewSectionReader(w.file, 0, int64(w.size)) }

// Open opens the bytes so far, only for reading.
func (w *Writer) Open() (*os.File, error) { return os.Open(w.file.Name()) }

// Commit makes the content durable under its sum.
func (w *Writer) Commit() (Sum, error) {
	sum := w.Sum()
	if err := w.commit(w.store.path(sum)); err != nil {
		w.Discard()
		return Sum{}, fmt.Errorf("cannot store the content of a file: %w", err)
	}
	return sum, nil
}

// Take returns the content for reading, from its beginning. It is not stored: it is gone when the file is closed.
func (w *Writer) Take() (*os.File, error) {
	_, err := w.file.Seek(0, io.SeekStart)
	if err = errors.Join(w.failed, err, os.Remove(w.file.Name())); err != nil {
		w.Discard()
		return nil, err
	}
	return w.file, nil
}

func (w *Writer) commit(name string) error {
	if w.failed != nil {
		return w.failed
	}
	if err := syncFile(w.file); err != nil {
		return err
	}
	dir := filepath.Dir(name)
	if err := os.Mkdir(dir, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	// An existing directory may not be on the disk yet: its creator may have failed, or may still be syncing.
	if err := syncDir(w.store.dir); err != nil {
		return err
	}
	if err := os.Rename(w.file.Name(), name); err != nil {
		return err
	}
	return errors.Join(w.file.Close(), syncDir(dir))
}

// Discard deletes what was written. After Commit it does nothing.
func (w *Writer) Discard() {
	// The next Open deletes what cannot be deleted here.
	_ = w.file.Close()
	_ = os.Remove(w.file.Name())
}
