package raftnode

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"

	"parley/log/event"
	"parley/raftnode/internal/store"
	"parley/raftnode/suffrage"
)

// Promise says what a node has stored: its log has an entry of this term at this index, and its events up to the mark
// have this chain value. It is kept outside the log, so that a damaged or replaced log is detected. See log/FORMAT.md
// section 6.
type Promise = store.Promise

// Promised returns the promise of a stopped node. Errors are those of ReadStopped.
func Promised(dir string) (Promise, error) {
	s, err := ReadStopped(dir)
	return s.Promise, err
}

// Stopped is what a stopped node has stored next to its log.
type Stopped struct {
	Promise
	Current  uint64             // the current term
	Snapshot *raft.SnapshotMeta // the newest; only its index and membership are stored; nil: none
	// Others says how far the logs of the other nodes reached when this node last heard from them.
	Others   map[event.NodeID]suffrage.Record
	standing standing
	Voteless string // why the node would not vote if it started; empty if it would
}

// Committed returns the last entry that the node knows to be committed.
func (s Stopped) Committed() event.Index {
	if s.Snapshot == nil {
		return s.Mark.Index
	}
	return max(s.Mark.Index, event.Index(s.Snapshot.Index))
}

// ReadStopped reads the Raft directory of a stopped node and writes nothing. An error of class fs.ErrNotExist says
// that the node has never stored anything. Damage is of class event.ErrCorrupt.
func ReadStopped(dir string) (out Stopped, err error) {
	path := filepath.Join(dir, "raft.db")
	info, err := os.Stat(path)
	if err != nil {
		return Stopped{}, err
	}
	if info.Size() == 0 { // a crash during the first start
		return Stopped{}, fmt.Errorf("%s is empty: %w", path, fs.ErrNotExist)
	}
	if err := store.ReadBolt(path); err != nil {
		return Stopped{}, err
	}
	defer store.BoltPanics(path, &err)()
	inner, err := raftboltdb.New(raftboltdb.Options{Path: path, BoltOptions: &bbolt.Options{ReadOnly: true, Timeout: time.Second}})
	if err != nil {
		return Stopped{}, store.BoltError(path, err)
	}
	defer func() { err = errors.Join(err, inner.Close()) }()
	if out, err = ReadStable(inner); err != nil {
		return out, err
	}
	r, err := store.ReadReach(dir, out.Current)
	if r.Last >= out.Last && r.Last > 0 {
		out.Last, out.Term = r.Last, r.Term
	}
	if r.Mark.Index > out.Mark.Index {
		out.Mark = r.Mark
	}
	if out.Voteless == "" && !out.standing.Ended && out.standing.copied(placeOf(path)) {
		out.Voteless = "its directory is a copy"
	}
	return out, err
}

// ReadStable is ReadStopped for a node with another store than raft.db (Config.Stable).
func ReadStable(inner raft.StableStore) (out Stopped, err error) {
	s := store.NewStableStore(inner, 0, nil)
	if out.Promise, err = s.Promise(); err != nil {
		return out, err
	}
	if out.Current, err = s.GetUint64([]byte(store.TermKey)); err != nil && !store.IsNotFound(err) {
		return out, err
	}
	if out.Snapshot, _, err = (&store.SnapshotStore{Stable: s}).Pointer(); err != nil {
		return out, err
	}
	known, err := s.ReadRow(standingKey, &out.standing)
	if err != nil {
		return out, err
	}
	switch row := out.standing; {
	case !known:
	case row.LeftOut != nil:
		out.Voteless = "the pool was recovered without it"
	case row.Dispute != nil:
		out.Voteless = "another node has committed other events"
	case row.Removed:
		out.Voteless = "it was removed from the pool"
	case !row.Earned:
		out.Voteless = "its disk does not have all that the node promised"
	}
	_, err = s.ReadRow(pastKey, &out.Others)
	return out, err
}
