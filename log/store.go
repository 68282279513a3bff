package log

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"runtime/debug"
	"strconv"
	"strings"
	"syscall"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/internal/base/shortage"
	"parley/log/compaction"
	"parley/log/event"
	"parley/log/guard"
	"parley/log/readonly"
)

// Keys of log attributes.
const (
	attrDir    = "dir"
	attrDetail = "detail"
	attrIndex  = "index"
)

// storeFormat is the format of Pebble's files. Opening a store raises it to this format for good, so a higher one would
// lock out the previous release before the upgrade is finished.
const storeFormat = pebble.FormatValueSeparation

// storeOptions returns the settings of Pebble. They were measured for a log: small memtables, and no block compression,
// because the leader has compressed the batches.
func storeOptions(l *Log, o Options, c *compaction.Scheduler) *pebble.Options {
	p := &pebble.Options{
		FS:                          o.FS,
		ReadOnly:                    o.ReadOnly,
		Cache:                       blockCacheOf(l),
		MemTableSize:                o.MemTableBytes,
		MemTableStopWritesThreshold: 4,
		L0CompactionThreshold:       4,
		FormatMajorVersion:          storeFormat,
		DisableTableStats:           true, // they are for tombstones, and when an Open fails their collector may crash
		Logger:                      pebbleLogger{l},
		EventListener: &pebble.EventListener{
			// Pebble retries a failed flush or compaction for ever. The log depends on that disk, so it fails at the
			// first error.
			BackgroundError: func(err error) { l.fault.Set(fmt.Errorf("a job in the background failed: %w", tidy{err})) },
			// The reader or background job that found the damage gets it as an error too.
			DataCorruption: func(pebble.DataCorruptionInfo) {},
			FormatUpgrade:  func(pebble.FormatMajorVersion) { l.upgraded = true },
		},
	}
	for i := range p.Levels {
		p.Levels[i].Compression = noCompression
	}
	p.Experimental.CompactionScheduler = c
	p.Experimental.SpanPolicyFunc = endOfTable
	return p
}

// endOfTable makes Pebble start a new table where the region of offsets begins, and where that of entries does
// (FORMAT.md section 3).
func endOfTable(start []byte) (_ pebble.SpanPolicy, end []byte, _ error) {
	for _, region := range [][]byte{offsetsFrom, entriesFrom} {
		if bytes.Compare(start, region) < 0 {
			return pebble.SpanPolicy{}, region, nil
		}
	}
	return pebble.SpanPolicy{}, nil, nil
}

// openStore opens the Pebble instance.
func (l *Log) openStore(o Options) error {
	l.dir = o.FS.PathJoin(l.dir) // the form that Pebble uses
	if o.ReadOnly {
		f := readonly.FS{FS: o.FS}
		o.FS = f
		if o.Damaged {
			var err error
			if o.FS, err = f.Cut(l.dir); err != nil {
				return classify(err)
			}
		}
	} else {
		g, err := guard.New(o.FS, l.dir, l.fault, &l.scrubbing)
		if err != nil {
			return err
		}
		o.FS = g
	}
	l.fs = o.FS
	fresh, err := examine(o.FS, l.dir)
	if err != nil {
		return err
	}
	if fresh && o.ReadOnly {
		return ErrNoLog
	}
	if err := l.openPebble(o); err != nil {
		return err
	}
	if l.upgraded {
		// The write-ahead log that is open is still in an older format, in which damage in the middle looks like its
		// end. This is so for each new store, too. Nothing is written yet; open again, and the next one is in the
		// newest format.
		if err := l.closeStore(); err != nil {
			return classify(err)
		}
		return l.openPebble(o)
	}
	return nil
}

func (l *Log) openPebble(o Options) (err error) {
	defer func() {
		// Pebble can panic when it replays a damaged write-ahead log.
		if r := recover(); r != nil {
			l.logger.Debug("the store of the log panicked while it was opened", attrDir, l.dir, attrDetail, string(debug.Stack()))
			if err = fmt.Errorf("the store does not open: %v", r); !shortage.Is(err) {
				err = fmt.Errorf("%w: %w", err, event.ErrCorrupt)
			}
		}
	}()
	c := compaction.New(func() bool { return l.fault.Err() != nil })
	l.blocks = pebble.NewCache(o.CacheBytes)
	defer blockCacheOf(l).Unref()
	db, err := pebble.Open(l.dir, storeOptions(l, o, c))
	l.db = db
	if failed := l.fault.Err(); failed != nil {
		// A failed write is not damage of the existing data. Pebble may have continued without noticing.
		return errors.Join(failed, l.closeStore())
	}
	if err != nil {
		return classify(err)
	}
	c.Opened()
	return nil
}

// examine reports whether dir has no store yet. If the manifest marker is lost, Pebble would take the directory for a
// new store and remove the files in it, so this must be checked first.
func examine(f vfs.FS, dir string) (fresh bool, err error) {
	names, err := f.List(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return true, nil
	}
	if err != nil {
		return false, err
	}
	for _, n := range names {
		if err := checkFormat(n); err != nil {
			return false, err
		}
	}
	for _, n := range names {
		if strings.HasPrefix(n, "marker.manifest.") {
			return false, nil
		}
	}
	for _, n := range names {
		// After a crash while Pebble creates a store there are a lock, a first manifest, or temporary files.
		if strings.HasSuffix(n, ".sst") || strings.HasSuffix(n, ".log") || strings.HasPrefix(n, formatMarker) ||
			strings.HasPrefix(n, "OPTIONS-") {
			return false, fmt.Errorf("the directory has the file %s, but none whose name begins with marker.manifest: %w", n, event.ErrCorrupt)
		}
	}
	return true, nil
}

// formatMarker begins the name of the file that says which Pebble format a store has. The name ends with its number.
const formatMarker = "marker.format-version."

// checkFormat refuses a store with a newer Pebble format. Pebble would report it as damage.
func checkFormat(name string) error {
	rest, ok := strings.CutPrefix(name, formatMarker)
	if !ok {
		return nil
	}
	_, number, _ := strings.Cut(rest, ".")
	if v, err := strconv.ParseUint(number, 10, 64); err == nil && v > uint64(storeFormat) {
		const text = "the store has format %d, and this program supports %d: %w"
		return fmt.Errorf(text, v, uint64(storeFormat), ErrVersion)
	}
	return nil
}

// closeStore closes Pebble. After a panic in its write path Pebble holds a lock for ever, so the store stays open until
// the process ends. The log has failed by then, and the node is stopping.
func (l *Log) closeStore() (err error) {
	db := dbOf(l)
	l.db = nil
	if db == nil || l.fault.Jammed() {
		return l.fault.Err()
	}
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("cannot close the store: %v", r)
		}
	}()
	if l.assumed != nil {
		_ = assumedRowsOf(l).Close() // an error would mean a second Close
	}
	// Pebble may not have noticed that its last writes did not reach the disk.
	return errors.Join(db.Close(), l.fault.Err())
}

// classify adds the class to an error of Pebble. event.ErrCorrupt is what Pebble calls corruption, input/output errors,
// missing files, and all errors that keep a store from opening, except for its lock and refusals of the operating
// system.
func classify(err error) error {
	var errno syscall.Errno
	switch {
	case err == nil || errors.Is(err, event.ErrCorrupt):
		return err
	case errors.Is(err, pebble.ErrClosed):
		return ErrClosed
	case shortage.Is(err): // also if Pebble has kept only its text
		return err
	case pebble.IsCorruptionError(err):
		return fmt.Errorf("%w: %w", event.ErrCorrupt, tidy{err})
	case isLockedByThisProcess(err):
		return fmt.Errorf("%w: %w", ErrInUse, err)
	case errors.Is(err, ErrInUse), errors.Is(err, ErrReadOnly), errors.Is(err, ErrVersion):
		return err
	case errors.As(err, &errno):
		switch errno {
		case syscall.EAGAIN:
			return fmt.Errorf("%w: %w", ErrInUse, err)
		case syscall.EIO, syscall.ENOENT:
			return fmt.Errorf("%w: %w", event.ErrCorrupt, err)
		}
		return err
	default:
		return fmt.Errorf("%w: %w", event.ErrCorrupt, err)
	}
}

// isLockedByThisProcess reports whether this process has the store open already. Pebble has no value for this error.
func isLockedByThisProcess(err error) bool {
	return strings.Contains(err.Error(), "lock held by current process")
}

// tidy is an error of Pebble without the line that Pebble adds for programs.
type tidy struct{ error }

func (t tidy) Error() string {
	return strings.ReplaceAll(t.error.Error(), "\n<corruption detail carrier>", "")
}

func (t tidy) Unwrap() error { return t.error }

// absent returns the error for a row that an iterator did not find or could not read.
func absent(what string, it *pebble.Iterator) error {
	if err := classify(it.Error()); err != nil {
		return fmt.Errorf("cannot read %s: %w", what, err)
	}
	return fmt.Errorf("%s is missing: %w", what, event.ErrCorrupt)
}

// getRow returns a copy of one row, and whether it exists.
func getRow(r pebble.Reader, key []byte) (row []byte, ok bool, err error) {
	v, c, err := r.Get(key)
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, false, nil
	}
	if err != nil {
		return nil, false, fmt.Errorf("cannot read the row %x of the store: %w", key, classify(err))
	}
	row = append(make([]byte, 0, len(v)), v...)
	if err := c.Close(); err != nil {
		return nil, false, fmt.Errorf("cannot read the row %x of the store: %w", key, classify(err))
	}
	return row, true, nil
}

// submitBatch passes a batch to Pebble together with the present mark. change, if not nil, changes the mark first. With
// synced set it returns when the batch is on disk.
//
// After a crash in here the batch is on disk as a whole or not at all, and nobody was told of it.
func submitBatch(l *Log, b *pebble.Batch, change *mark, synced bool) error {
	if err := handOver(l, b, change, synced); err != nil {
		return err
	}
	if !synced {
		return nil
	}
	if err := b.SyncWait(); err != nil {
		return l.fault.Set(fmt.Errorf("cannot sync the write-ahead log: %w", err))
	}
	// Pebble calls its logger's Fatalf on some errors and then continues.
	return l.fault.Err()
}

// releaseBatch closes a batch, except after a failed write, because Pebble may then still use the batch.
func releaseBatch(l *Log, b *pebble.Batch) {
	if l.fault.Err() == nil {
		_ = b.Close() // an error would mean a second Close
	}
}

func handOver(l *Log, b *pebble.Batch, change *mark, synced bool) (err error) {
	l.order.Lock()
	defer l.order.Unlock()
	// Checked under the lock, because a goroutine that jams the pipeline holds it.
	if err := l.fault.Err(); err != nil {
		return err
	}
	defer func() {
		// Pebble panics if it cannot write its write-ahead log, and keeps its pipeline locked. guard.FS prevents that;
		// if it happens all the same, the node stops in order.
		if r := recover(); r != nil {
			err = l.fault.Jam(fmt.Errorf("cannot write the write-ahead log: %v", r))
		}
	}()
	l.mu.Lock()
	m := l.mark
	l.mu.Unlock()
	if change != nil {
		m = *change
	}
	if err := b.Set(markKey, m.row(), nil); err != nil {
		return l.fault.Set(fmt.Errorf("cannot write how far the log is committed: %w", err))
	}
	if synced {
		err = dbOf(l).ApplyNoSyncWait(b, pebble.Sync)
	} else {
		err = dbOf(l).Apply(b, pebble.NoSync)
	}
	if err != nil {
		return l.fault.Set(fmt.Errorf("cannot write the write-ahead log: %w", err))
	}
	if err := l.fault.Err(); err != nil {
		return err
	}
	if change != nil {
		l.mu.Lock()
		l.mark = m
		close(l.advanced)
		l.advanced = make(chan struct{})
		l.mu.Unlock()
	}
	return nil
}

// flush writes the contents of the write-ahead log into tables. It returns early if the log fails, because Pebble would
// retry for ever.
func (l *Log) flush() error {
	done, err := l.startFlush()
	if err != nil {
		return err
	}
	select {
	case <-done:
	case <-l.fault.Done():
	}
	return l.fault.Err()
}

func (l *Log) startFlush() (done <-chan struct{}, err error) {
	l.order.Lock()
	defer l.order.Unlock()
	if err := l.fault.Err(); err != nil {
		return nil, err
	}
	defer func() {
		if r := recover(); r != nil { // as in handOver
			err = l.fault.Jam(fmt.Errorf("cannot write tables: %v", r))
		}
	}()
	if done, err = dbOf(l).AsyncFlush(); err != nil {
		return nil, l.fault.Set(fmt.Errorf("cannot write tables: %w", err))
	}
	return done, nil
}

// pebbleLogger passes Pebble's messages to slog. Its Fatalf returns: Pebble continues with the error, the log has
// failed, and the node stops in order.
type pebbleLogger struct{ l *Log }

func (p pebbleLogger) Infof(format string, args ...any) {
	if !p.l.logger.Enabled(context.Background(), slog.LevelDebug) {
		return
	}
	p.l.logger.Debug("log store", attrDetail, fmt.Sprintf(format, args...))
}

func (p pebbleLogger) Errorf(format string, args ...any) {
	p.l.logger.Error("log store", attrDetail, fmt.Sprintf(format, args...))
}

func (p pebbleLogger) Fatalf(format string, args ...any) {
	_ = p.l.fault.Set(fmt.Errorf("store: "+format, args...))
}

// noCompression applies to all levels, because batches are compressed already.
func noCompression() *sstable.CompressionProfile { return sstable.NoCompression }
