package projections

import (
	"runtime"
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
	for name, c := range map[string]struct {
		category vfs.DiskWriteCategory
		prepare  func(*compactionPacer)
		paced    bool
	}{
		"a compaction":                 {guard.CompactionWrites, takeLevel(0), true},
		"a flush":                      {"pebble-memtable-flush", takeLevel(0), false},
		"flushed tables pile up":       {guard.CompactionWrites, takeLevel(5), false},
		"an erasure waits for the end": {guard.CompactionWrites, func(p *compactionPacer) { p.purges.Add(1) }, false},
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
