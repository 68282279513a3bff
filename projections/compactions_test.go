package projections

import (
	"bytes"
	"context"
	"fmt"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/log/guard"
)

func TestOnlyCompactionsThatCanWaitArePaced(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2))
	takeLevel := func(level int) func(*compactionPacer) {
		return func(p *compactionPacer) {
			p.flushes.Store(mostFlushesBehind)
			p.begin(pebble.CompactionInfo{Input: []pebble.LevelInfo{{Level: level}}})
		}
	}
	flushEvery := func(interval time.Duration) func(*compactionPacer) {
		return func(p *compactionPacer) {
			for range mostFlushesBehind / 2 {
				time.Sleep(interval)
				p.flushed(pebble.FlushInfo{})
			}
		}
	}
	for name, c := range map[string]struct {
		category vfs.DiskWriteCategory
		prepare  func(*compactionPacer)
		paced    bool
	}{
		"a compaction":                 {guard.CompactionWrites, takeLevel(0), true},
		"a flush":                      {"pebble-memtable-flush", takeLevel(0), false},
		"flushed tables pile up":       {guard.CompactionWrites, takeLevel(5), false},
		"a flood of writes":            {guard.CompactionWrites, flushEvery(time.Second), false},
		"as many writes, but slowly":   {guard.CompactionWrites, flushEvery(floodPeriod), true},
		"an erasure waits for the end": {guard.CompactionWrites, func(p *compactionPacer) { p.urgency.Raise() }, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			pacer := new(compactionPacer)
			c.prepare(pacer)
			file, err := pacedFS{vfs.NewMem(), pacer}.Create("1.sst", c.category)
			if err != nil {
				t.Fatal(err)
			}
			time.Sleep(10 * time.Millisecond) // the work for a block
			began := time.Now()
			if _, err := file.Write([]byte("block")); err != nil {
				t.Fatal(err)
			}
			if paused := time.Since(began); (paused > 0) != c.paced {
				t.Errorf("%s: a pause of %v", name, paused)
			}
		})
	}
}

// slowCompactions is a disk on which each write of a compaction takes a millisecond.
type slowCompactions struct {
	vfs.FS
	writes *atomic.Int64
}

func (fs slowCompactions) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := fs.FS.Create(name, category)
	if err != nil || category != guard.CompactionWrites {
		return file, err
	}
	return guard.Writes{File: file, Change: func(_ string, write func() error) error {
		fs.writes.Add(1)
		time.Sleep(time.Millisecond)
		return write()
	}}, nil
}

// overdueCompaction returns a disk with a closed store that needs a compaction, and has rows in its write-ahead log.
func overdueCompaction(t *testing.T) vfs.FS {
	fs := vfs.NewMem()
	db, err := pebble.Open("views", &pebble.Options{
		FS: fs, FormatMajorVersion: storeFormat, DisableAutomaticCompactions: true, L0StopWritesThreshold: 100,
	})
	if err != nil {
		t.Fatal(err)
	}
	for table := range 12 {
		if err := db.Flush(); err != nil {
			t.Fatal(err)
		}
		for row := range 300 {
			value := bytes.Repeat([]byte{byte(table)}, 1000)
			if err := db.Set(fmt.Appendf(nil, "d%d/%d", row, table), value, pebble.NoSync); err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := db.Close(); err != nil {
		t.Fatal(err)
	}
	return fs
}

// The times are those of synctest's clock, which only the disk and pauses advance.
func TestNobodyWaitsForAPacedCompaction(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2))
	for name, call := range map[string]func(*Store) error{
		"Close": (*Store).Close,
		"Purge": func(s *Store) error { return s.Purge(context.Background()) },
	} {
		synctest.Test(t, func(t *testing.T) {
			disk, began := slowCompactions{overdueCompaction(t), new(atomic.Int64)}, time.Now()
			store, err := OpenStore("views", Options{FS: disk})
			if err != nil {
				t.Fatal(err)
			}
			defer store.Close()
			if waited := time.Since(began); waited > 0 {
				t.Fatalf("opening waited %v for a compaction", waited)
			}
			time.Sleep(10 * time.Millisecond)
			before := disk.writes.Load()
			if before == 0 || before >= 10 {
				t.Fatalf("%d writes in 10 ms: no paced compaction is running", before)
			}
			began = time.Now()
			if err := call(store); err != nil {
				t.Fatal(err)
			}
			writing := time.Duration(disk.writes.Load()-before) * time.Millisecond
			if paused := time.Since(began) - writing; paused > 2*purgePoll {
				t.Errorf("%s waited for %v of writes and %v of pauses", name, writing, paused)
			}
		})
	}
}
