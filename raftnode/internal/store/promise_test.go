package store

import (
	"bytes"
	"encoding/hex"
	"errors"
	"maps"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"github.com/hashicorp/raft"

	"parley/log"
	"parley/log/event"
	"parley/raftnode/internal/store/storetest"
)

// The bytes of a stored promise. These formats must never change; new ones may be added. The first one was written by
// versions that did not store the term.
func TestPromiseRows(t *testing.T) {
	for _, c := range []struct {
		row  string
		want Promise
	}{
		{"000000000000002a", Promise{Last: 42}},
		{"02" + "000000000000002a" + "0000000000000007" + "0000000000000028" + "0000000000000063" +
			"0300000000000000000000000000000000000000000000000000000000000004" + "fffffffffffffffb",
			Promise{Last: 42, Term: 7, Mark: log.Head{Index: 40, Offset: 99, Chain: event.Chain{3, 31: 4}, At: -5}}},
	} {
		row, err := hex.DecodeString(c.row)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := parsePromise(row); err != nil || got != c.want {
			t.Errorf("%s reads as %+v, %v", c.row, got, err)
		}
		if c.want.Term != 0 && !bytes.Equal(c.want.row(), row) {
			t.Errorf("%+v is written as %x, want %s", c.want, c.want.row(), c.row)
		}
		for n := range row {
			if got, err := parsePromise(row[:n]); n != promiseOldLen && !errors.Is(err, event.ErrCorrupt) {
				t.Errorf("%d bytes of %s: %+v, %v", n, c.row, got, err)
			}
		}
	}
	later := append([]byte{promiseVersion + 1}, make([]byte, 100)...)
	if _, err := parsePromise(later); !errors.Is(err, log.ErrVersion) || errors.Is(err, event.ErrCorrupt) {
		t.Errorf("a later version: %v", err)
	}
	if _, err := parsePromise(Promise{Last: 4, Term: 1, Mark: log.Head{Index: 5}}.row()); !errors.Is(err, event.ErrCorrupt) {
		t.Errorf("committed after the end: %v", err)
	}
}

// openStores opens log and stable store as a node does, and closes the log with the test.
func openStores(t *testing.T, fs vfs.FS, inner raft.StableStore) *LogStore {
	t.Helper()
	l, err := log.Open("log", log.Options{FS: fs, CacheBytes: 1 << 20})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	fatal := func(err error) { t.Errorf("fatal: %v", err) }
	return &LogStore{Log: l, Stable: NewStableStore(inner, time.Minute, fatal), Deadline: time.Minute, Fatal: fatal}
}

// start checks a log and a promise as Open does.
func start(fs vfs.FS, inner raft.StableStore) error {
	l, err := log.Open("log", log.Options{FS: fs, CacheBytes: 1 << 20})
	if err != nil {
		return err
	}
	fatal := func(error) {}
	s := &LogStore{Log: l, Stable: NewStableStore(inner, time.Minute, fatal), Deadline: time.Minute, Fatal: fatal}
	return errors.Join(s.CheckPromises(""), l.Close())
}

// If a truncated suffix comes back with the same length but another term, the node must not vote. A promise with only
// the length would not detect it.
func TestResurrectedSuffix(t *testing.T) {
	fs, inner := vfs.NewCrashableMem(), storetest.NewMemStable()
	s := openStores(t, fs, inner)
	head := log.Head{}
	must(t, s.StoreLogs(storetest.Chained(t, &head, 1, 4, 1)))
	tip := head
	must(t, s.StoreLogs(storetest.Chained(t, &head, 5, 8, 1)))
	_, err := s.Log.Commit(4)
	must(t, err)
	must(t, s.RenewPromise())
	before := fs.CrashClone(vfs.CrashCloneCfg{})
	must(t, s.DeleteRange(5, 8))
	must(t, s.StoreLogs(storetest.Chained(t, &tip, 5, 5, 2))) // the promise was not renewed since, but raft knows that these are stored
	after := fs.CrashClone(vfs.CrashCloneCfg{})
	must(t, s.StoreLogs(storetest.Chained(t, &tip, 6, 8, 2)))
	must(t, s.RenewPromise())

	if err := start(before, inner.Clone()); !errors.Is(err, ErrOtherLog) || !errors.Is(err, event.ErrCorrupt) {
		t.Errorf("start with the suffix that was truncated: %v", err)
	}
	if err := start(after, inner.Clone()); !errors.Is(err, ErrShortLog) {
		t.Errorf("start with a shorter log: %v", err)
	}
	if err := start(fs.CrashClone(vfs.CrashCloneCfg{}), inner.Clone()); err != nil {
		t.Errorf("start with the log itself: %v", err)
	}
}

// The log has the same length and terms, but a different history up to the promised mark.
func TestOtherHistory(t *testing.T) {
	fs, inner := vfs.NewMem(), storetest.NewMemStable()
	s := openStores(t, fs, inner)
	head := log.Head{}
	must(t, s.StoreLogs(storetest.Chained(t, &head, 1, 4, 1)))
	_, err := s.Log.Commit(4)
	must(t, err)
	must(t, s.RenewPromise())
	for name, other := range map[string]func(s *LogStore){
		"other events": func(s *LogStore) {
			h := log.Head{}
			must(t, s.StoreLogs(storetest.Chained(t, &h, 1, 3, 9)))
			must(t, s.StoreLogs(storetest.Chained(t, &h, 4, 4, 1)))
		},
		"fewer events": func(s *LogStore) { must(t, s.StoreLogs(storetest.Noops(1, 4, 1))) },
	} {
		for _, commit := range []event.Index{0, 4} {
			fs := vfs.NewMem()
			o := openStores(t, fs, storetest.NewMemStable())
			other(o)
			_, err := o.Log.Commit(commit)
			must(t, err)
			must(t, o.Log.Close())
			if err := start(fs, inner.Clone()); !errors.Is(err, ErrOtherLog) {
				t.Errorf("%s, committed up to %d: %v", name, commit, err)
			}
		}
	}
}

// After a crash the mark in the log may be lower than the promised one. The next start raises it.
func TestPromisedMarkIsCommitted(t *testing.T) {
	fs, inner := vfs.NewCrashableMem(), storetest.NewMemStable()
	s := openStores(t, fs, inner)
	head := log.Head{}
	must(t, s.StoreLogs(storetest.Chained(t, &head, 1, 6, 1)))
	_, err := s.Log.Commit(5)
	must(t, err)
	must(t, s.RenewPromise())
	lost := openStores(t, fs.CrashClone(vfs.CrashCloneCfg{}), inner.Clone())
	if h := lost.Log.Head(); h.Index != 0 {
		t.Fatalf("the mark survived at %d, so this test proves nothing", h.Index)
	}
	must(t, lost.CheckPromises(""))
	if h := lost.Log.Head(); h != s.Log.Head() {
		t.Errorf("head is %+v, want %+v", h, s.Log.Head())
	}
}

// A promise of an older version has only the index. It is checked as far as possible, and written again in the new format.
func TestOldPromise(t *testing.T) {
	fs, inner := vfs.NewCrashableMem(), storetest.NewMemStable()
	s := openStores(t, fs, inner)
	must(t, s.StoreLogs(storetest.Noops(1, 3, 4)))
	old := storetest.NewMemStable()
	must(t, NewStableStore(old, time.Minute, s.Fatal).SetUint64(promiseKey, 3))
	disk := fs.CrashClone(vfs.CrashCloneCfg{})
	up := openStores(t, disk, old)
	must(t, up.CheckPromises(""))
	_, err := up.Log.Commit(2)
	must(t, err)
	must(t, up.RenewPromise())
	want := Promise{Last: 3, Term: 4, Mark: up.Log.Head()}
	if got, err := NewStableStore(old, time.Minute, s.Fatal).Promise(); err != nil || got != want || got.Mark.Index != 2 {
		t.Errorf("promise is %+v, %v, want %+v", got, err, want)
	}
	must(t, NewStableStore(old, time.Minute, s.Fatal).SetUint64(promiseKey, 4))
	must(t, up.Log.Close())
	if err := start(disk, old); !errors.Is(err, ErrShortLog) {
		t.Errorf("log of 3 entries, 4 promised: %v", err)
	}
}

// The first append writes the promise once, later ones do not. A renewal writes it only if it has changed.
func TestPromiseCost(t *testing.T) {
	inner := storetest.NewMemStable()
	s := openStores(t, vfs.NewMem(), inner)
	for i := uint64(1); i <= 100; i++ {
		must(t, s.StoreLogs(storetest.Noops(i, i, 1)))
	}
	if inner.Sets != 1 {
		t.Errorf("100 appends wrote %d promises, want 1", inner.Sets)
	}
	for range 3 {
		must(t, s.RenewPromise())
	}
	_, err := s.Log.Commit(100)
	must(t, err)
	for range 3 {
		must(t, s.RenewPromise())
	}
	if inner.Sets != 3 {
		t.Errorf("%d promises after an append and a commit were renewed, want 3", inner.Sets)
	}
}

// A crash at any point between the writes of log and promise: the node accepts its own log, and the promise covers
// everything that raft knows to be stored.
func TestCrashBetweenLogAndPromise(t *testing.T) {
	type moment struct {
		disk  *vfs.MemFS
		rows  *storetest.MemStable
		stage int
	}
	mem, inner := vfs.NewCrashableMem(), storetest.NewMemStable()
	var (
		mu      sync.Mutex
		on      bool
		stage   int
		moments []moment
	)
	look := func() {
		mu.Lock()
		defer mu.Unlock()
		if !on {
			return
		}
		inner.Mu.Lock() // copy both at the same time: the log's store also writes in the background
		defer inner.Mu.Unlock()
		for _, keep := range []int{0, 100} {
			c := mem.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: keep, RNG: rand.New(rand.NewPCG(1, 1))})
			moments = append(moments, moment{c, &storetest.MemStable{Rows: maps.Clone(inner.Rows)}, stage})
		}
	}
	inner.On = look
	disk := errorfs.Wrap(mem, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind.ReadOrWrite() == errorfs.OpIsWrite {
			look()
		}
		return nil
	}))
	s := openStores(t, disk, inner)
	head := log.Head{}
	must(t, s.StoreLogs(storetest.Chained(t, &head, 1, 4, 1)))
	tip := head
	must(t, s.StoreLogs(storetest.Chained(t, &head, 5, 8, 1)))
	_, err := s.Log.Commit(3)
	must(t, err)
	must(t, s.RenewPromise())
	before := mem.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 100, RNG: rand.New(rand.NewPCG(1, 1))})
	next := func(n int) { mu.Lock(); on, stage = true, n; mu.Unlock(); look() }
	const truncating, storing, told = 1, 2, 3
	next(truncating)
	must(t, s.DeleteRange(5, 8))
	next(storing)
	must(t, s.StoreLogs(storetest.Chained(t, &tip, 5, 8, 2)))
	next(told)
	must(t, s.RenewPromise())
	_, err = s.Log.Commit(6)
	must(t, err)
	must(t, s.RenewPromise())
	look()
	mu.Lock()
	on = false
	mu.Unlock()

	noticed := 0
	for i, m := range moments {
		back := before.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 100, RNG: rand.New(rand.NewPCG(1, 1))})
		err := start(back, m.rows.Clone())
		switch {
		case errors.Is(err, ErrOtherLog):
			noticed++
		case err != nil:
			t.Errorf("moment %d, stage %d: start with the truncated suffix: %v", i, m.stage, err)
		case m.stage == told:
			t.Errorf("moment %d: raft knows that the new entries are stored, but nobody notices that the truncated ones are back", i)
		}
		if err := start(m.disk, m.rows); err != nil {
			t.Errorf("moment %d, stage %d: crash: %v", i, m.stage, err)
		}
	}
	if len(moments) < 20 || noticed == 0 {
		t.Errorf("%d moments, noticed in %d of them, so this test proves nothing", len(moments), noticed)
	}
	t.Logf("%d moments, the old suffix is noticed in %d", len(moments), noticed)
}
