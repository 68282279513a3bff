package backup

import (
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"

	"parley/internal/testutil/suite"
	"parley/log/event"
)

func publicKeyLock(t *testing.T) *Lock {
	t.Helper()
	//nolint:staticcheck // most users have such keys
	identity, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	lock, err := NewLock("", []string{identity.Recipient().String()})
	if err != nil {
		t.Fatal(err)
	}
	return lock
}

// The header has the exact size, also where the content ends with a chunk of the encryption or a compressed block.
func TestSizeInHeader(t *testing.T) {
	suite.SlowWithRace(t)
	content := make([]byte, 2*ageChunk)
	_, _ = rand.Read(content) // it never fails
	for _, lock := range []*Lock{nil, publicKeyLock(t)} {
		for _, end := range []int{ageChunk, 2 * ageChunk} {
			set := reopen(t, t.TempDir())
			for n := end - 70; n <= end; n++ {
				w, err := set.create(Mark{}, extension, lock, nil)
				if err != nil {
					t.Fatal(err)
				}
				if err := writeItem(w.out, itemPiece, content[:n]); err != nil {
					t.Fatal(err)
				}
				if _, err := w.finish("contoso.test", Mark{}, nil); err != nil {
					t.Fatalf("%d bytes: %v", n, err)
				}
				if p := reopen(t, set.Dir).Last(); p.Size != p.stored {
					t.Fatalf("%d bytes: the header says %d, and the file has %d", n, p.Size, p.stored)
				}
			}
		}
	}
}

// No key is needed to see that a file lacks its last byte, and the next run does not build on it.
func TestTruncatedFileIsNotContinued(t *testing.T) {
	for _, pattern := range []string{"000000000001-*.backup", "*.backup", "*.files"} {
		s, o := newSharing(t), Creating{Lock: publicKeyLock(t)}
		for _, content := range []string{"plan", "photo"} {
			s.upload(content)
			s.backup(o)
		}
		if err := reopen(t, s.dir).Truncated(); err != nil {
			t.Fatal(err)
		}
		names, err := filepath.Glob(filepath.Join(s.dir, pattern))
		if err != nil {
			t.Fatal(err)
		}
		name := names[len(names)-1]
		info, err := os.Stat(name)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.Truncate(name, info.Size()-1); err != nil {
			t.Fatal(err)
		}
		if err := reopen(t, s.dir).Truncated(); !errors.Is(err, event.ErrCorrupt) {
			t.Errorf("%s is truncated: %v", name, err)
		}
		if _, err := reopen(t, s.dir).Create(s.from(Creating{})); err == nil {
			t.Errorf("%s: the encryption was dropped", name)
		}
		out, err := reopen(t, s.dir).Create(s.from(o))
		if err != nil || out.Name == "" || out.From.Entry != 0 || !strings.Contains(strings.Join(out.Notes, ""), name) {
			t.Errorf("the run after %s was truncated: %+v, %v", name, out, err)
		}
		if err := reopen(t, s.dir).Truncated(); err != nil {
			t.Errorf("after the complete backup: %v", err)
		}
	}
}
