package backup

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"parley/internal/testutil/suite"
	"parley/log/event"
)

func secretFile(t *testing.T, passphrase string) (file string) {
	t.Helper()
	file = filepath.Join(t.TempDir(), "passphrase")
	if err := os.WriteFile(file, []byte(passphrase+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func keyFor(t *testing.T, passphrase string) *Key {
	t.Helper()
	key, err := NewKey(secretFile(t, passphrase), "")
	if err != nil {
		t.Fatal(err)
	}
	return key
}

// All files of a backup have one sealed key, so its passphrase, which takes a second to try, is tried once.
func TestPassphrase(t *testing.T) {
	suite.Long(t)
	p, rooms := town(t)
	dir := t.TempDir()
	run := func(passphrase string, full bool) (Created, error) {
		t.Helper()
		lock, err := NewLock(secretFile(t, passphrase), nil)
		if err != nil {
			t.Fatal(err)
		}
		talk(t, p, rooms, 1)
		return reopen(t, dir).Create(Creating{Lock: lock, Full: full, Copy: func(after Mark, _ event.Offset, w io.Writer) error {
			_, err := Copy(t.Context(), p.Log, after, nil, w)
			return err
		}})
	}
	sealed := func(full bool) []byte {
		t.Helper()
		out, err := run("open sesame", full)
		if err != nil {
			t.Fatal(err)
		}
		h, err := readHeader(directory(""), out.Name)
		if err != nil || h.SealedKey == 0 {
			t.Fatalf("%v, %+v", err, h)
		}
		b, err := os.ReadFile(out.Name)
		if err != nil {
			t.Fatal(err)
		}
		return b[headerBytes:][:h.SealedKey]
	}
	first := sealed(false)
	if !bytes.Equal(sealed(false), first) {
		t.Error("the second file has another key than the first one")
	}
	if _, err := run("open barley", false); !errors.Is(err, ErrKey) {
		t.Errorf("continued with another passphrase: %v", err)
	}
	if _, err := reopen(t, dir).Apply(t.Context(), Moment{}, keyFor(t, "open barley"), nil, nil); !errors.Is(err, ErrKey) {
		t.Errorf("read with another passphrase: %v", err)
	}
	if r, err := reopen(t, dir).Apply(t.Context(), Moment{}, keyFor(t, "open sesame"), nil, nil); err != nil || r.Event != reopen(t, dir).Last().To.Event {
		t.Errorf("%v, %+v", err, r)
	}
	if bytes.Equal(sealed(true), first) {
		t.Error("a new full backup has the old key")
	}
}

// Files of version 1 are encrypted with the passphrase itself.
func TestStoredPassphraseOfVersion1(t *testing.T) {
	suite.Long(t)
	s := reopen(t, filepath.Join("testdata", "format1"))
	if r, err := s.Apply(t.Context(), Moment{}, keyFor(t, "secretsecret"), nil, nil); err != nil || r.Event != 25 {
		t.Errorf("%v, %+v", err, r)
	}
	lock, err := NewLock(secretFile(t, "secretsecret"), nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := lock.prepare(directory(""), s.Last().Name); err != nil || len(lock.sealed) == 0 {
		t.Errorf("continued: %v, a key of %d bytes", err, len(lock.sealed))
	}
}
