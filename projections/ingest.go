package projections

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/objstorage/objstorageprovider"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// ingestedTableBytes is the size of the keys and values at which a table ends.
const ingestedTableBytes = 64 << 20

// temporaryTables numbers the tables that are being written. It stays clear of the numbers of Pebble's own temporary
// files, which exist only while a store opens.
var temporaryTables atomic.Uint64

// ingest fills a generation that has no rows. all yields them in the order of their keys. They go straight into
// tables, which spares the write-ahead log and the compactions. Until complete is called, a start deletes them.
func (r *rows) ingest(all iter.Seq2[[]byte, []byte]) error {
	if err := r.syncCheckpoint(Checkpoint{Version: incomplete}); err != nil {
		return err
	}
	table := tableWriter{s: r.s}
	full := genKey(regionData, r.name, r.gen)
	prefix := len(full)
	for key, value := range all {
		full = append(full[:prefix], key...)
		if err := table.Set(full, value); err != nil {
			return table.finish(fmt.Errorf("cannot store a row: %w", err))
		}
		if table.size < ingestedTableBytes {
			continue
		}
		if err := table.finish(nil); err != nil {
			return err
		}
	}
	return table.finish(nil)
}

// leastIngested is the size from which on changes go straight into tables. Pebble would put such a batch into no
// memtable, and keep its memory for several more flushes. All projections would wait while it is being logged.
const leastIngested = memTableBytes / 2

// ingestChanges stores the changes of a writer and their checkpoint as a whole. The checkpoint gets its own table,
// because the rows of other projections lie between the two.
func ingestChanges(w *writer, checkpointKey, checkpoint []byte) error {
	tables := tableWriter{s: w.s}
	written := errors.Join(tables.Set(checkpointKey, checkpoint), tables.endTable(), w.flushTo(&tables))
	if err := tables.finish(written); err != nil {
		return w.s.fail(fmt.Errorf("cannot add a table: %w", err))
	}
	return nil
}

// tableWriter adds sorted rows to a store, as tables.
type tableWriter struct {
	s     *Store
	paths []string        // of the tables that Pebble does not have yet
	open  *sstable.Writer // nil between two tables
	size  int
}

// Set implements Writer.
func (t *tableWriter) Set(key, value []byte) error {
	if err := t.begin(); err != nil {
		return err
	}
	t.size += len(key) + len(value)
	return t.open.Set(key, value)
}

// Delete implements Writer.
func (t *tableWriter) Delete(key []byte) error {
	if err := t.begin(); err != nil {
		return err
	}
	return t.open.Delete(key)
}

// begin opens a table, unless one is open.
func (t *tableWriter) begin() error {
	if t.open != nil {
		return nil
	}
	// Pebble deletes files with such names when it opens a store.
	path := t.s.o.FS.PathJoin(t.s.dir, fmt.Sprintf("temporary.%06d.dbtmp", temporaryTables.Add(1)))
	file, err := t.s.o.FS.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	options := sstable.WriterOptions{TableFormat: dbOf(t.s).TableFormat(), FilterPolicy: bloom.FilterPolicy(10)}
	t.open, t.size = sstable.NewWriter(objstorageprovider.NewFileWritable(file), options), 0
	t.paths = append(t.paths, path)
	return nil
}

// endTable makes the next row begin another table.
func (t *tableWriter) endTable() error {
	open := t.open
	if open == nil {
		return nil
	}
	t.open = nil
	return open.Close()
}

// finish hands all tables over to Pebble at once. If writing them has failed, it deletes them.
func (t *tableWriter) finish(failure error) (err error) {
	defer func() {
		if r := recover(); r != nil { // as in commitBatch
			err = t.s.fail(fmt.Errorf("cannot add a table: %v", r))
		}
		if err != nil {
			for _, path := range t.paths {
				_ = t.s.o.FS.Remove(path) // otherwise the next start deletes it
			}
		}
		t.paths = nil
	}()
	if err := errors.Join(failure, t.endTable(), t.s.failure()); err != nil || len(t.paths) == 0 {
		return err
	}
	return errors.Join(dbOf(t.s).Ingest(context.Background(), t.paths), t.s.failure())
}
