package raftnode

import (
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"parley/log"
	"parley/log/event"
	"parley/raftnode/internal/store"
	"parley/raftnode/internal/store/storetest"
)

func TestFSM(t *testing.T) {
	var failure error
	fatal := func(err error) { failure = err }
	r := openLogStore(t, vfs.NewMem(), storetest.NewMemStable(), fatal)
	f := &fsm{
		log: r.Log, fatal: fatal, deadline: time.Minute,
		committed: func() {}, added: func(event.Index, []event.NodeID) {},
	}
	e2 := storetest.Entry(t, 2, 1, log.Head{})
	stray := storetest.Entry(t, 3, 1, log.Head{}) // does not continue the log after e2
	conf := &raft.Log{Index: 4, Term: 1, Type: raft.LogConfiguration,
		Data: raft.EncodeConfiguration(raft.Configuration{Servers: []raft.Server{{ID: "n1", Address: "a:1"}}})}
	if err := r.StoreLogs([]*raft.Log{storetest.Noops(1, 1, 1)[0], e2, stray, conf}); err != nil {
		t.Fatal(err)
	}
	got := f.ApplyBatch([]*raft.Log{e2, stray, conf})
	for i, want := range []log.Committed{{Index: 2, First: 1, Last: 1}, {Index: 3, Void: true}, {Index: 4}} {
		if got[i] != want {
			t.Errorf("entry %d: %+v, want %+v", i+2, got[i], want)
		}
	}
	if m := f.membership(); m.index != 4 || !m.votes("n1") || m.votes("n2") {
		t.Errorf("membership is %+v", m)
	}
	if again := f.ApplyBatch([]*raft.Log{e2}); again[0] != nil { // raft applies it again after a restart
		t.Errorf("the same entry again: %+v", again[0])
	}
	if got := f.ApplyBatch([]*raft.Log{{Index: 9}}); got[0] == nil || failure == nil {
		t.Errorf("commit of a missing entry: %v, fatal %v", got[0], failure)
	}
	if err := (&fsm{}).Restore(nil); err == nil {
		t.Error("a snapshot was restored")
	}
}

// openLogStore opens log and stable store as a node does, and closes the log with the test.
func openLogStore(t *testing.T, fs vfs.FS, inner raft.StableStore, fatal func(error)) *store.LogStore {
	t.Helper()
	l, err := log.Open("log", log.Options{FS: fs, CacheBytes: 1 << 20})
	must(t, err)
	t.Cleanup(func() { _ = l.Close() }) // a test may have closed it
	stable := store.NewStableStore(inner, time.Minute, fatal)
	return &store.LogStore{Log: l, Stable: stable, Deadline: time.Minute, Fatal: fatal}
}
