package log

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"parley/internal/base/wait"
)

const (
	// purgeStep is roughly the number of bytes that one compaction of a purge rewrites. Compactions that writers depend
	// on have to wait for it.
	purgeStep = 64 << 20
	// purgePoll is how often a purge checks whether the files are gone.
	purgePoll = 5 * time.Millisecond
)

// purge removes overwritten data in these spans from the files of the store. The new rows must be synced, and there
// must be no older snapshot.
func (l *Log) purge(ctx context.Context, spans []span) (err error) {
	defer func() {
		if r := recover(); r != nil { // as in handOver
			err = l.fault.Set(fmt.Errorf("cannot rewrite the tables: %v", r))
		}
	}()
	l.scrubbing.Store(true)
	defer l.scrubbing.Store(false)
	if err := l.flush(); err != nil {
		return err
	}
	for _, s := range spans {
		if err := l.compact(ctx, s); err != nil {
			return fmt.Errorf("cannot rewrite the tables with the entries %d to %d: %w", s.from, s.to, err)
		}
	}
	if err := l.retireLogs(ctx); err != nil {
		return fmt.Errorf("cannot replace the write-ahead log: %w", err)
	}
	if err := l.awaitTables(ctx); err != nil {
		return fmt.Errorf("the old tables are not deleted yet: %w", err)
	}
	return nil
}

// compact compacts a span down to the last level, in steps.
func (l *Log) compact(ctx context.Context, s span) error {
	for from := s.from; from <= s.to; {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		to := s.to
		for to > from {
			n, err := dbOf(l).EstimateDiskUsage(entryKey(from, partEntry), entryKey(to+1, partEntry))
			if err != nil {
				return classify(err)
			}
			if n <= purgeStep {
				break
			}
			to = from + (to-from)/2
		}
		if err := dbOf(l).Compact(ctx, entryKey(from, partEntry), entryKey(to+1, partEntry), false); err != nil {
			if ctx.Err() != nil {
				return context.Cause(ctx)
			}
			return classify(err)
		}
		from = to + 1
	}
	return nil
}

// retireLogs rotates the write-ahead log until the older ones are removed.
func (l *Log) retireLogs(ctx context.Context) error {
	old, err := l.fileNumbers(".log")
	if err != nil || len(old) == 0 {
		return err
	}
	slices.Sort(old)
	old = old[:len(old)-1] // the newest has nothing from before the flush
	for turn := 0; ; turn++ {
		now, err := l.fileNumbers(".log")
		if err != nil {
			return err
		}
		old = slices.DeleteFunc(old, func(n uint64) bool { return !slices.Contains(now, n) })
		if len(old) == 0 {
			return nil
		}
		if turn > 8 { // more than Pebble keeps: they wait until their files are removed
			if wait.Sleep(ctx, purgePoll) != nil {
				return context.Cause(ctx)
			}
		}
		if err := l.flush(); err != nil {
			return err
		}
	}
}

// awaitTables waits until replaced tables are removed.
func (l *Log) awaitTables(ctx context.Context) error {
	gone, err := l.fileNumbers(".sst")
	if err != nil {
		return err
	}
	for {
		levels, err := dbOf(l).SSTables()
		if err != nil {
			return classify(err)
		}
		live := make(map[uint64]bool)
		for _, tables := range levels {
			for i := range tables {
				live[uint64(tables[i].BackingSSTNum)] = true
			}
		}
		there, err := l.fileNumbers(".sst")
		if err != nil {
			return err
		}
		// A table that is being written becomes live soon.
		gone = slices.DeleteFunc(gone, func(n uint64) bool { return live[n] || !slices.Contains(there, n) })
		if len(gone) == 0 {
			return nil
		}
		if wait.Sleep(ctx, purgePoll) != nil {
			return context.Cause(ctx)
		}
	}
}

// fileNumbers returns the numbers of the store's files of a type.
func (l *Log) fileNumbers(suffix string) (out []uint64, err error) {
	names, err := l.fs.List(l.dir)
	if err != nil {
		return nil, err
	}
	for _, n := range names {
		if number, ok := strings.CutSuffix(n, suffix); ok {
			if v, err := strconv.ParseUint(number, 10, 64); err == nil {
				out = append(out, v)
			}
		}
	}
	return out, nil
}
