package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"runtime/debug"
	"time"

	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"

	"parley/log"
)

// OpenBolt opens or creates raft.db. It returns an error where bbolt panics on a damaged file.
func OpenBolt(path string) (s *raftboltdb.BoltStore, err error) {
	defer BoltPanics(path, &err)()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return nil, err
	}
	if info, err := os.Stat(path); err == nil && info.Size() > 0 {
		if err := ReadBolt(path); err != nil {
			return nil, err
		}
	}
	s, err = raftboltdb.New(raftboltdb.Options{Path: path, BoltOptions: &bbolt.Options{
		Timeout:        time.Second, // for the lock: a second process on the same directory gets an error instead of waiting
		NoFreelistSync: true,
		FreelistType:   bbolt.FreelistMapType,
	}})
	if err != nil { // a new file, or it has just been read
		return nil, fmt.Errorf("open %s: %w", path, err)
	}
	return s, nil
}

// BoltPanics returns a function to defer, which turns a panic of bbolt on a damaged file into an error. That includes
// reading behind the end of the file, which otherwise ends the process.
func BoltPanics(path string, err *error) func() {
	before := debug.SetPanicOnFault(true)
	return func() {
		debug.SetPanicOnFault(before)
		if r := recover(); r != nil {
			*err = fmt.Errorf("%s is damaged: %v: %w", path, r, ErrDamagedDB)
		}
	}
}

// ReadBolt reads all rows of raft.db. When bbolt opens a file for writing, it reads them on a goroutine of its own, and
// a damaged page would end the process there.
func ReadBolt(path string) (err error) {
	defer BoltPanics(path, &err)()
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{ReadOnly: true, Timeout: time.Second})
	if err != nil {
		return BoltError(path, err)
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	return db.View(func(tx *bbolt.Tx) error {
		used := map[uint64]bool{}
		return errors.Join(soundBucket(path, tx.Cursor().Bucket(), used), tx.ForEach(func(_ []byte, b *bbolt.Bucket) error { return soundBucket(path, b, used) }))
	})
}

// soundBucket checks the order of the keys, and that no other bucket uses its pages.
func soundBucket(path string, b *bbolt.Bucket, used map[uint64]bool) error {
	damaged := func(what string) error { return fmt.Errorf("%s is damaged: %s: %w", path, what, ErrDamagedDB) }
	if first := uint64(b.Root()); first > 0 { // 0: it is in the page of its parent
		size := uint64(b.Tx().DB().Info().PageSize)
		f, err := os.Open(path)
		if err != nil {
			return err
		}
		defer f.Close()   //nolint:errcheck // nothing was written
		var head [16]byte // number, type, count of rows, count of more pages; little-endian on all our systems
		if _, err := f.ReadAt(head[:], int64(first*size)); err != nil {
			return damaged(err.Error())
		}
		more := uint64(binary.LittleEndian.Uint32(head[12:]))
		if binary.LittleEndian.Uint64(head[:]) != first || more > uint64(b.Tx().Size())/size {
			return damaged(fmt.Sprintf("page %d has a wrong header", first))
		}
		for page := first; page <= first+more; page++ {
			if used[page] || page < 2 || page >= uint64(b.Tx().Size())/size {
				return damaged(fmt.Sprintf("page %d is used twice, or is not in the file", page))
			}
			used[page] = true
		}
	}
	var last []byte
	return b.ForEach(func(key, value []byte) error {
		if last != nil && bytes.Compare(last, key) >= 0 || value == nil && b != b.Tx().Cursor().Bucket() {
			return damaged(fmt.Sprintf("row %q is in the wrong place", key))
		}
		last = bytes.Clone(key)
		_ = crc32.Checksum(value, castagnoli) // read it
		return nil
	})
}

// BoltError adds the class to an error of opening raft.db.
func BoltError(path string, err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, bolterrors.ErrTimeout):
		return fmt.Errorf("another process uses %s; stop that process, or give this node another data directory", path)
	case errors.Is(err, fs.ErrPermission):
		return err
	case errors.Is(err, bolterrors.ErrVersionMismatch):
		return fmt.Errorf("open %s: %w: %w", path, err, log.ErrVersion)
	}
	return fmt.Errorf("%s is damaged: %w: %w", path, err, ErrDamagedDB)
}
