package projections

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/internal/base/wait"
	"parley/log/guard"
)

// Readers have to look into each flushed table that waits for a compaction. So compactions run at full speed if
// mostFlushesBehind wait, or half as many during a flood of writes, with which slow compactions would never catch up.
const (
	mostFlushesBehind = 12
	floodFlushes      = 4 // within floodPeriod
	floodPeriod       = time.Minute
)

// compactionPacer slows compactions down. Rows change all over the store, so a compaction rewrites most of it, and
// would keep a processor from the users for seconds.
type compactionPacer struct {
	urgency wait.Urgency // raised by the calls that wait for compactions: Purge and Close
	flushes atomic.Int32 // whose tables no compaction has taken yet

	mu     sync.Mutex
	latest [floodFlushes]time.Time // the last flushes, the oldest first
}

func (p *compactionPacer) flushed(flush pebble.FlushInfo) {
	if flush.Ingest { // the flush of the memtable before it was counted
		return
	}
	p.flushes.Add(1)
	p.mu.Lock()
	defer p.mu.Unlock()
	copy(p.latest[:], p.latest[1:])
	p.latest[floodFlushes-1] = time.Now()
}

func (p *compactionPacer) mayPause() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if time.Since(p.latest[0]) < floodPeriod {
		return p.flushes.Load() < mostFlushesBehind/2
	}
	return p.flushes.Load() < mostFlushesBehind
}

func (p *compactionPacer) begin(compaction pebble.CompactionInfo) {
	if len(compaction.Input) > 0 && compaction.Input[0].Level == 0 {
		p.flushes.Store(0)
	}
}

// pacedFS pauses between the writes of compactions.
type pacedFS struct {
	vfs.FS
	pacer *compactionPacer
}

// Create creates a file.
func (fs pacedFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := fs.FS.Create(name, category)
	if err != nil || category != guard.CompactionWrites {
		return file, err
	}
	return &pacedFile{File: file, pacer: fs.pacer, pace: wait.NewSlowPace(nil, &fs.pacer.urgency)}, nil
}

type pacedFile struct {
	vfs.File
	pacer *compactionPacer
	pace  *wait.Pace
}

func (f *pacedFile) Write(b []byte) (int, error) {
	if f.pacer.mayPause() {
		f.pace.Step()
	}
	return f.File.Write(b)
}
