package raftnode

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"runtime"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"parley/log/event"
)

// stableStore stores term, vote, promise and snapshot pointer, each with a checksum. bbolt does not detect every
// flipped bit, and a wrong vote can split the pool.
type stableStore struct {
	inner    raft.StableStore
	deadline time.Duration
	fatal    func(error)
	reach    *reach // nil until keepReach, and in a simulation
	disk     *inUse
	kept     func() error // see Config
	running  func() bool  // whether raft has started; nil: it has not

	// mayVote refuses a vote that is not earned; nil: all votes are allowed. Only raft's main loop votes.
	mayVote  func(term uint64, candidate string) error
	voteTerm []byte // term of the next vote, stored with the candidate

	mu       sync.Mutex
	promised *Promise // the stored promise, after it was read
}

// endRaft ends the goroutine of raft that gets an error of a damaged store, because the library would panic. The process
// ends in order: fatal was called.
func (s *stableStore) endRaft(err error) {
	if err != nil && s.running != nil && s.running() {
		runtime.Goexit()
	}
}

// there returns an error if what was just stored is on a disk that is gone.
func (s *stableStore) there() error {
	if s.kept == nil {
		return nil
	}
	return s.kept()
}

func newStableStore(inner raft.StableStore, deadline time.Duration, fatal func(error)) *stableStore {
	return &stableStore{inner: inner, deadline: deadline, fatal: fatal}
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func checksum(key, value []byte) uint32 {
	return crc32.Update(crc32.Checksum(key, castagnoli), castagnoli, value)
}

// errKeyNotFound has the text that raft compares with.
var errKeyNotFound = errors.New("not found")

func isNotFound(err error) bool { return err != nil && err.Error() == errKeyNotFound.Error() }

var be = binary.BigEndian

// Set implements raft.StableStore. The term of a vote is only stored together with the candidate: see setVote.
func (s *stableStore) Set(key, value []byte) error {
	switch string(key) {
	case raftVoteTermKey:
		s.voteTerm = bytes.Clone(value)
		return nil
	case raftVoteKey:
		return s.setVote(value)
	}
	return s.write(key, value)
}

func (s *stableStore) write(key, value []byte) error {
	defer s.disk.begin()()
	framed := binary.BigEndian.AppendUint32(bytes.Clone(value), checksum(key, value))
	return s.disk.watch(fmt.Sprintf("write %s", key), s.deadline, s.fatal, func() (err error) {
		defer boltPanics("raft.db", &err)()
		return s.inner.Set(key, framed)
	})
}

// Get implements raft.StableStore.
func (s *stableStore) Get(key []byte) ([]byte, error) {
	framed, err := s.inner.Get(key)
	if isNotFound(err) {
		return nil, errKeyNotFound
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", key, err)
	}
	n := len(framed) - 4
	if n < 0 || binary.BigEndian.Uint32(framed[n:]) != checksum(key, framed[:n]) {
		return nil, fmt.Errorf("raft.db is damaged: the checksum of %s does not match: %w", key, event.ErrCorrupt)
	}
	return framed[:n], nil
}

// SetUint64 implements raft.StableStore.
func (s *stableStore) SetUint64(key []byte, v uint64) error {
	if err := s.Set(key, binary.BigEndian.AppendUint64(nil, v)); err != nil || string(key) != raftTermKey {
		s.endRaft(err)
		return err
	}
	return s.reach.voted(v)
}

// GetUint64 implements raft.StableStore.
func (s *stableStore) GetUint64(key []byte) (uint64, error) {
	b, err := s.Get(key)
	if err != nil {
		return 0, err
	}
	if len(b) != 8 {
		return 0, fmt.Errorf("read %s: %d bytes instead of 8: %w", key, len(b), event.ErrCorrupt)
	}
	return binary.BigEndian.Uint64(b), nil
}

// Close closes raft.db.
func (s *stableStore) Close() error {
	err := s.reach.close()
	if c, ok := s.inner.(io.Closer); ok {
		err = errors.Join(err, c.Close())
	}
	return err
}

var (
	promiseKey  = []byte("parley.promise")
	snapshotKey = []byte("parley.snapshot")
)

// promise returns the stored promise, or the zero value if there is none.
func (s *stableStore) promise() (Promise, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.promised != nil {
		return *s.promised, nil
	}
	var p Promise
	row, err := s.Get(promiseKey)
	if err == nil {
		p, err = parsePromise(row)
	} else if isNotFound(err) {
		err = nil
	}
	if err != nil {
		return Promise{}, err
	}
	s.promised = &p
	return p, nil
}

// setPromise stores a promise in one synced row, so after a crash the row is either the old or the new one.
func (s *stableStore) setPromise(p Promise) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.Set(promiseKey, p.row()); err != nil {
		s.promised = nil
		return err
	}
	s.promised = &p
	return nil
}
