package projections

import (
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/internal/base/wait"
	"parley/log/guard"
)

// mostFlushesBehind is how many flushed tables may wait for a compaction before compactions run at full speed. Readers
// have to look into each of them.
const mostFlushesBehind = 6

// compactionPacer slows compactions down. Rows change all over the store, so a compaction rewrites most of it, and
// would keep a processor from the users for seconds.
type compactionPacer struct {
	urgency wait.Urgency // raised by the calls that wait for compactions: Purge and Close
	flushes atomic.Int32 // whose tables no compaction has taken yet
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
	if f.pacer.flushes.Load() < mostFlushesBehind {
		f.pace.Step()
	}
	return f.File.Write(b)
}
