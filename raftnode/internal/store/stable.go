package store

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

	"encoding/json"
)

// StableStore stores term, vote, promise and snapshot pointer, each with a checksum. bbolt does not detect every
// flipped bit, and a wrong vote can split the pool.
type StableStore struct {
	inner    raft.StableStore
	deadline time.Duration
	fatal    func(error)
	Reach    *Reach // nil until KeepReach, and in a simulation
	Disk     *DiskWatch
	Kept     func() error // see Config
	Running  func() bool  // whether raft has started; nil: it has not

	// MayVote refuses a vote that is not earned; nil: all votes are allowed. Only raft's main loop votes.
	MayVote  func(term uint64, candidate string) error
	voteTerm []byte // term of the next vote, stored with the candidate

	mu       sync.Mutex
	promised *Promise // the stored promise, after it was read
}

// endRaft ends the goroutine of raft that gets an error of a damaged store, because the library would panic. The process
// ends in order: fatal was called.
func (s *StableStore) endRaft(err error) {
	if err != nil && s.Running != nil && s.Running() {
		runtime.Goexit()
	}
}

// there returns an error if what was just stored is on a disk that is gone.
func (s *StableStore) there() error {
	if s.Kept == nil {
		return nil
	}
	return s.Kept()
}

// NewStableStore adds checksums to inner. It calls fatal if a write fails or takes longer than deadline.
func NewStableStore(inner raft.StableStore, deadline time.Duration, fatal func(error)) *StableStore {
	return &StableStore{inner: inner, deadline: deadline, fatal: fatal}
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func checksum(key, value []byte) uint32 {
	return crc32.Update(crc32.Checksum(key, castagnoli), castagnoli, value)
}

// errKeyNotFound has the text that raft compares with.
var errKeyNotFound = errors.New("not found")

// IsNotFound reports whether an error says that a key is not stored.
func IsNotFound(err error) bool { return err != nil && err.Error() == errKeyNotFound.Error() }

var be = binary.BigEndian

// Set implements raft.StableStore. The term of a vote is only stored together with the candidate: see setVote.
func (s *StableStore) Set(key, value []byte) error {
	switch string(key) {
	case voteTermKey:
		s.voteTerm = bytes.Clone(value)
		return nil
	case VoteKey:
		return s.setVote(value)
	}
	return s.WriteDirectly(key, value)
}

// WriteDirectly is Set without the special handling of votes.
func (s *StableStore) WriteDirectly(key, value []byte) error {
	defer s.Disk.Begin()()
	framed := binary.BigEndian.AppendUint32(bytes.Clone(value), checksum(key, value))
	return s.Disk.Watch(fmt.Sprintf("write %s", key), s.deadline, s.fatal, func() (err error) {
		defer BoltPanics("raft.db", &err)()
		return s.inner.Set(key, framed)
	})
}

// Get implements raft.StableStore.
func (s *StableStore) Get(key []byte) ([]byte, error) {
	framed, err := s.inner.Get(key)
	if IsNotFound(err) {
		return nil, errKeyNotFound
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", key, err)
	}
	n := len(framed) - 4
	if n < 0 || binary.BigEndian.Uint32(framed[n:]) != checksum(key, framed[:n]) {
		return nil, fmt.Errorf("raft.db is damaged: the checksum of %s does not match: %w", key, ErrDamagedDB)
	}
	return framed[:n], nil
}

// SetUint64 implements raft.StableStore.
func (s *StableStore) SetUint64(key []byte, v uint64) error {
	if err := s.Set(key, binary.BigEndian.AppendUint64(nil, v)); err != nil || string(key) != TermKey {
		s.endRaft(err)
		return err
	}
	return s.Reach.voted(v)
}

// GetUint64 implements raft.StableStore.
func (s *StableStore) GetUint64(key []byte) (uint64, error) {
	b, err := s.Get(key)
	if err != nil {
		return 0, err
	}
	if len(b) != 8 {
		return 0, fmt.Errorf("read %s: %d bytes instead of 8: %w", key, len(b), ErrDamagedDB)
	}
	return binary.BigEndian.Uint64(b), nil
}

// Close closes raft.db.
func (s *StableStore) Close() error {
	err := s.Reach.close()
	if c, ok := s.inner.(io.Closer); ok {
		err = errors.Join(err, c.Close())
	}
	return err
}

var (
	promiseKey  = []byte("parley.promise")
	SnapshotKey = []byte("parley.snapshot")
)

// Promise returns the stored promise, or the zero value if there is none.
func (s *StableStore) Promise() (Promise, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.promised != nil {
		return *s.promised, nil
	}
	var p Promise
	row, err := s.Get(promiseKey)
	if err == nil {
		p, err = parsePromise(row)
	} else if IsNotFound(err) {
		err = nil
	}
	if err != nil {
		return Promise{}, err
	}
	s.promised = &p
	return p, nil
}

// SetPromise stores a promise in one synced row, so after a crash the row is either the old or the new one.
func (s *StableStore) SetPromise(p Promise) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.Set(promiseKey, p.row()); err != nil {
		s.promised = nil
		return err
	}
	s.promised = &p
	return nil
}

// Keys that hashicorp/raft uses in the stable store.
const (
	TermKey     = "CurrentTerm"
	voteTermKey = "LastVoteTerm"
	VoteKey     = "LastVoteCand"
)

// ReadRow reads a row with JSON; ok is false if the row does not exist.
func (s *StableStore) ReadRow(key []byte, into any) (ok bool, err error) {
	b, err := s.Get(key)
	if IsNotFound(err) {
		return false, nil
	}
	if err == nil {
		err = json.Unmarshal(b, into)
	}
	if err != nil {
		return false, fmt.Errorf("read %s: %w: %w", key, err, ErrDamagedDB)
	}
	return true, nil
}

// WriteRow stores a row as JSON.
func (s *StableStore) WriteRow(key []byte, row any) error {
	b, err := json.Marshal(row)
	if err != nil {
		return err
	}
	return s.Set(key, b)
}
