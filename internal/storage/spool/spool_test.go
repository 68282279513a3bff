package spool

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"os"
	"testing"
	"testing/iotest"
)

func TestAlternatingFiles(t *testing.T) {
	dir := t.TempDir()
	s := New(func() (string, uint64) { return dir, 1 << 30 })
	defer s.Close()
	random := rand.NewChaCha8([32]byte{})
	files, want := []*File{s.Create(), s.Create()}, make([][]byte, 2)
	for i := range 30 {
		piece := make([]byte, 1+random.Uint64()%(inMemory/8))
		_, _ = random.Read(piece)
		which := i / 3 % 2
		if _, err := files[which].Write(piece); err != nil {
			t.Fatal(err)
		}
		want[which] = append(want[which], piece...)
	}
	if s.memory > inMemory || s.size == 0 {
		t.Errorf("%d bytes are in memory and %d on the disk", s.memory, s.size)
	}
	for i, f := range files {
		var got bytes.Buffer
		if _, err := got.ReadFrom(iotest.HalfReader(f.Reader())); err != nil || !bytes.Equal(got.Bytes(), want[i]) {
			t.Errorf("file %d has %d bytes that differ from the %d written: %v", i, got.Len(), len(want[i]), err)
		}
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("a crash would leave %v: %v", left, err)
	}
}

func TestFullDisk(t *testing.T) {
	s := New(func() (string, uint64) { return t.TempDir(), 2 * inMemory })
	defer s.Close()
	if _, err := s.Create().Write(make([]byte, inMemory+1)); !errors.Is(err, ErrFull) {
		t.Errorf("got %v, want ErrFull", err)
	}
}
