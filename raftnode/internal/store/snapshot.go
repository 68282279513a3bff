package store

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/hashicorp/raft"

	"parley/log"
	"parley/log/event"
)

// SnapshotStore stores one pointer snapshot with index, term and membership, and no data. It limits what NewRaft
// reads at start. The history is in the log and is never sent as a snapshot.
type SnapshotStore struct {
	Stable *StableStore
	Log    *log.Log
}

// SnapshotPointer is the stored form of the snapshot.
type SnapshotPointer struct {
	Index, Term        uint64
	Configuration      []byte // as raft.EncodeConfiguration
	ConfigurationIndex uint64
}

// Pointer returns the stored snapshot; ok is false if there is none.
func (s *SnapshotStore) Pointer() (meta *raft.SnapshotMeta, ok bool, err error) {
	b, err := s.Stable.Get(SnapshotKey)
	if IsNotFound(err) {
		return nil, false, nil
	}
	if err != nil || len(b) == 0 {
		return nil, false, err
	}
	var p SnapshotPointer
	if err := json.Unmarshal(b, &p); err != nil {
		return nil, false, fmt.Errorf("read the snapshot pointer: %w: %w", err, ErrDamagedDB)
	}
	return &raft.SnapshotMeta{Version: 1, ID: fmt.Sprintf("%d-%d", p.Term, p.Index), Index: p.Index, Term: p.Term,
		Configuration: raft.DecodeConfiguration(p.Configuration), ConfigurationIndex: p.ConfigurationIndex}, true, nil
}

// List implements raft.SnapshotStore.
func (s *SnapshotStore) List() ([]*raft.SnapshotMeta, error) {
	meta, ok, err := s.Pointer()
	if err != nil || !ok {
		return nil, err
	}
	return []*raft.SnapshotMeta{meta}, nil
}

// Open implements raft.SnapshotStore.
func (s *SnapshotStore) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	meta, ok, err := s.Pointer()
	if err != nil {
		return nil, nil, err
	}
	if !ok || meta.ID != id {
		return nil, nil, fmt.Errorf("snapshot %s does not exist any more", id)
	}
	return meta, io.NopCloser(bytes.NewReader(nil)), nil
}

// Create implements raft.SnapshotStore. Raft also calls it when a leader sends a snapshot, and would keep that
// snapshot before it tries to restore it. So Create accepts a pointer only to an entry that the log has with the same
// term. Then the logs are equal up to there (Raft section 5.3), and everything up to the pointer is committed.
func (s *SnapshotStore) Create(_ raft.SnapshotVersion, index, term uint64, c raft.Configuration, configurationIndex uint64,
	_ raft.Transport) (raft.SnapshotSink, error) {
	r, err := s.Log.Record(event.Index(index))
	if err != nil {
		return nil, fmt.Errorf("snapshot at entry %d: %w: %w", index, ErrNoRestore, err)
	}
	if r.Term != term {
		return nil, fmt.Errorf("snapshot at entry %d of term %d: the log has this entry with term %d: %w", index, term, r.Term, ErrNoRestore)
	}
	return &snapshotSink{store: s, p: SnapshotPointer{Index: index, Term: term, Configuration: raft.EncodeConfiguration(c),
		ConfigurationIndex: configurationIndex}}, nil
}

// ErrNoRestore refuses a snapshot that a leader has sent.
var ErrNoRestore = errors.New("the log is the only copy of the history: a snapshot cannot be restored")

type snapshotSink struct {
	store    *SnapshotStore
	p        SnapshotPointer
	finished bool
}

// ID implements raft.SnapshotSink.
func (s *snapshotSink) ID() string { return fmt.Sprintf("%d-%d", s.p.Term, s.p.Index) }

// Write implements raft.SnapshotSink. There is nothing to write.
func (s *snapshotSink) Write([]byte) (int, error) { return 0, ErrNoRestore }

// Cancel implements raft.SnapshotSink.
func (s *snapshotSink) Cancel() error { s.finished = true; return nil }

// Close implements raft.SnapshotSink. It stores the pointer in one synced row.
func (s *snapshotSink) Close() error {
	if s.finished {
		return nil
	}
	s.finished = true
	b, err := json.Marshal(s.p)
	if err != nil {
		return err
	}
	return s.store.Stable.Set(SnapshotKey, b)
}

// PointerSnapshot is empty: the snapshot store itself records index, term and membership.
type PointerSnapshot struct{}

// Persist implements raft.FSMSnapshot.
func (PointerSnapshot) Persist(raft.SnapshotSink) error { return nil }

// Release implements raft.FSMSnapshot.
func (PointerSnapshot) Release() {}
