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
		if err := table.add(full, value); err != nil {
			return errors.Join(err, table.finish())
		}
	}
	return table.finish()
}

// tableWriter adds sorted rows to a store, one table at a time.
type tableWriter struct {
	s    *Store
	path string
	open *sstable.Writer // nil between two tables
	size int
}

func (t *tableWriter) add(key, value []byte) error {
	if t.open == nil {
		// Pebble deletes files with such names when it opens a store.
		t.path = t.s.o.FS.PathJoin(t.s.dir, fmt.Sprintf("temporary.%06d.dbtmp", temporaryTables.Add(1)))
		file, err := t.s.o.FS.Create(t.path, vfs.WriteCategoryUnspecified)
		if err != nil {
			return err
		}
		options := sstable.WriterOptions{TableFormat: dbOf(t.s).TableFormat(), FilterPolicy: bloom.FilterPolicy(10)}
		t.open, t.size = sstable.NewWriter(objstorageprovider.NewFileWritable(file), options), 0
	}
	if err := t.open.Set(key, value); err != nil {
		return fmt.Errorf("cannot store a row: %w", err)
	}
	if t.size += len(key) + len(value); t.size < ingestedTableBytes {
		return nil
	}
	return t.finish()
}

// finish hands the open table over to Pebble, or deletes it.
func (t *tableWriter) finish() (err error) {
	if t.open == nil {
		return nil
	}
	defer func() {
		if r := recover(); r != nil { // as in Store.commit
			err = t.s.fail(fmt.Errorf("cannot add a table: %v", r))
		}
		if t.open = nil; err != nil {
			_ = t.s.o.FS.Remove(t.path) // otherwise the next start deletes it
		}
	}()
	if err := errors.Join(t.open.Close(), t.s.failure()); err != nil {
		return err
	}
	return errors.Join(dbOf(t.s).Ingest(context.Background(), []string{t.path}), t.s.failure())
}
