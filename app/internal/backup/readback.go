package backup

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"
	"os"
)

// errUnremoved says that the backup has a file that could not be read back.
var errUnremoved = errors.New("it cannot be removed, so the next backup must be a full one")

// createChecked begins a file that is read back when it is committed, and removed if that fails: later files must not
// build on it. The stored bytes are compared, so no key is needed.
func createChecked(s store, from Mark, extension string) (draft, error) {
	d, err := s.create(from, extension)
	if err != nil {
		return nil, err
	}
	return &checkedDraft{draft: d, store: s, rest: sha256.New()}, nil
}

// checkedDraft keeps what is needed to recognise its file.
type checkedDraft struct {
	draft
	store  store
	header []byte    // the first headerBytes, which are written twice
	rest   hash.Hash // of all that follows
}

func (d *checkedDraft) Write(b []byte) (int, error) {
	n, err := d.draft.Write(b)
	inHeader := min(n, headerBytes-len(d.header))
	d.header = append(d.header, b[:inHeader]...)
	d.rest.Write(b[inHeader:n])
	return n, err
}

func (d *checkedDraft) WriteAt(b []byte, at int64) (int, error) {
	copy(d.header[at:], b)
	return d.draft.WriteAt(b, at)
}

func (d *checkedDraft) commit(h *Header) (string, error) {
	if file, inDirectory := d.draft.(temporary); inDirectory {
		return d.commitFile(file, h)
	}
	name, err := d.draft.commit(h)
	if name == "" {
		return "", err
	}
	if err == nil {
		err = d.compare(name)
	}
	if err == nil {
		return name, nil
	}
	err = fmt.Errorf("the new file %s could not be read back: %w", name, err)
	if stays := d.store.remove(name); stays != nil {
		return "", fmt.Errorf("%w; %w: %w", err, errUnremoved, stays)
	}
	return "", err
}

// commitFile compares a file before it gets its name, because it may replace a good file of the same events.
func (d *checkedDraft) commitFile(file temporary, h *Header) (string, error) {
	if err := file.Sync(); err != nil {
		return "", err
	}
	if err := d.compare(file.Name()); err != nil {
		file.Abort()
		return "", fmt.Errorf("the new file %s could not be read back: %w", fileName(h), err)
	}
	return file.commit(h)
}

func (d *checkedDraft) compare(name string) error {
	stored, err := d.store.open(name)
	if err != nil {
		return err
	}
	defer stored.Close()
	if file, ok := stored.(*os.File); ok {
		dropCache(file)
	}
	header, err := io.ReadAll(io.LimitReader(stored, headerBytes))
	if err != nil {
		return err
	}
	rest := sha256.New()
	if _, err := io.Copy(rest, stored); err != nil {
		return err
	}
	if !bytes.Equal(header, d.header) || !bytes.Equal(rest.Sum(nil), d.rest.Sum(nil)) {
		return errors.New("it differs from what was written; check the disk, the share or the S3 server")
	}
	return nil
}
