package raftnode

import (
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/hashicorp/raft"

	"parley/log"
	"parley/log/event"
	"parley/raftnode/internal/store"
)

// Restore makes the directory of a node of a new pool that begins with the history in l, which is open for writing. The
// history ends with the sealed batch last, which makes it another one than that of the pool that it was copied from. All
// nodes of the new pool must get the same history, members and batch. Then each of them has its vote at once.
func Restore(dir string, l *log.Log, members []Server, last []byte) (err error) {
	if err := checkBootstrap(members); err != nil {
		return err
	}
	end, err := l.Outline(l.LastIndex())
	if err != nil {
		return fmt.Errorf("read the last entry of the restored log: %w", err)
	}
	inner, err := store.OpenBolt(filepath.Join(dir, "raft.db"))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, inner.Close()) }()
	var failure error
	fatal := func(err error) { failure = errors.Join(failure, err) }
	s := &store.LogStore{Log: l, Stable: store.NewStableStore(inner, recoverWithin, fatal), Deadline: recoverWithin, Fatal: fatal}
	if _, err := s.Stable.GetUint64([]byte(store.TermKey)); !store.IsNotFound(err) {
		return errors.Join(fmt.Errorf("%s already has the data of a node; use an empty directory", dir), err)
	}
	term := end.Term + recoveryTerms
	conf := raft.EncodeConfiguration((&Node{cfg: Config{Bootstrap: members}}).founders())
	first := uint64(end.Index) + 1
	if err := errors.Join(s.Stable.SetUint64([]byte(store.TermKey), term), s.StoreLogs([]*raft.Log{
		{Index: first, Term: term, Type: raft.LogCommand, Data: last},
		{Index: first + 1, Term: term, Type: raft.LogConfiguration, Data: conf},
	}), failure); err != nil {
		return err
	}
	// All members have these entries, so they are committed. With the snapshot Raft takes no membership of the old pool
	// from the log.
	if _, err := l.Commit(event.Index(first + 1)); err != nil {
		return err
	}
	b, err := json.Marshal(store.SnapshotPointer{Index: first + 1, Term: term, Configuration: conf, ConfigurationIndex: first + 1})
	if err != nil {
		return err
	}
	return errors.Join(s.Stable.Set(store.SnapshotKey, b), s.RenewPromise(), failure)
}
