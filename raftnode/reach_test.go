package raftnode

import (
	"errors"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"parley/log"
	"parley/log/event"
	"parley/raftnode/internal/store"
	"parley/raftnode/internal/store/storetest"
)

// The promise in the file counts only in its own term, and never includes more than the log has.
func TestReach(t *testing.T) {
	dir := t.TempDir()
	fs, inner := vfs.NewMem(), storetest.NewMemStable()
	fatal := func(err error) { t.Errorf("fatal: %v", err) }
	s := openLogStore(t, fs, inner, fatal)
	must(t, s.Stable.SetUint64([]byte(store.TermKey), 3))
	must(t, s.CheckPromises(dir))
	must(t, s.KeepReach(dir))
	var head log.Head
	must(t, s.StoreLogs(storetest.Chained(t, &head, 1, 5, 3)))
	f := &fsm{log: s.Log, reach: s.Stable.Reach, fatal: s.Fatal, deadline: time.Minute, committed: func() {}, added: func(event.Index, []event.NodeID) {}}
	f.ApplyBatch([]*raft.Log{{Index: 4}})
	p, err := store.ReadReach(dir, 3)
	if err != nil || p.Last != 5 || p.Term != 3 || p.Mark != s.Log.Head() || p.Mark.Index != 4 {
		t.Errorf("after five entries and four commits: %+v, %v", p, err)
	}
	if p, err := store.ReadReach(dir, 4); err != nil || p != (Promise{}) {
		t.Errorf("in another term: %+v, %v", p, err)
	}
	must(t, s.Stable.SetUint64([]byte(store.TermKey), 4))
	if p, err := store.ReadReach(dir, 4); err != nil || p.Last != 5 {
		t.Errorf("after the term has changed: %+v, %v", p, err)
	}
	must(t, s.DeleteRange(5, 5))
	if p, err := store.ReadReach(dir, 4); err != nil || p.Last != 4 || p.Term != 3 {
		t.Errorf("after a truncation: %+v, %v", p, err)
	}
	must(t, s.Stable.Reach.Appended(9, 4))
	must(t, s.Log.Close())
	lost := openLogStore(t, fs, inner, fatal)
	if err := lost.CheckPromises(dir); !errors.Is(err, ErrShortLog) {
		t.Errorf("a log that ends before the promise: %v", err)
	}
}
