package projections

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

// deleter deletes files that Pebble no longer needs. Its type keeps Pebble from reusing old write-ahead logs, which
// could still contain removed data.
type deleter struct {
	pebble.DeleteCleaner
	kept
}

type kept struct{ pebble.ArchiveCleaner }

// purgePoll is how often Purge checks whether the files are gone.
const purgePoll = 5 * time.Millisecond

// Purge removes deleted and overwritten rows from the files of the store: it rewrites the tables and waits until the
// old files are deleted. It costs as much as a copy of the store. Wait until the projections have applied the removals
// before you call it. End ctx before Close, which waits for Purge.
//
// After a crash, or when ctx ends, old data may be left; call it again.
func (s *Store) Purge(ctx context.Context) (err error) {
	if err := s.enter(); err != nil {
		return err
	}
	defer s.leave()
	defer s.compactions.urgency.Raise()()
	if err := cmp.Or(s.saveAll(), s.failure()); err != nil {
		return err
	}
	defer func() {
		if r := recover(); r != nil {
			err = s.fail(fmt.Errorf("cannot rewrite the tables: %v", r))
		}
	}()
	if err := dbOf(s).Flush(); err != nil {
		return fmt.Errorf("cannot remove erased texts from the views: %w", err)
	}
	logs, err := s.numbers(".log")
	if err != nil {
		return fmt.Errorf("cannot remove erased texts from the views: %w", err)
	}
	if len(logs) > 0 { // the newest has nothing from before the flush
		logs = slices.DeleteFunc(logs, func(n uint64) bool { return n == slices.Max(logs) })
	}
	for _, region := range [][]byte{{regionCheckpoint}, {regionData}, {regionLive}} {
		if err := dbOf(s).Compact(ctx, region, successor(region), false); err != nil {
			return fmt.Errorf("cannot remove erased texts from the views: %w", err)
		}
	}
	if err := s.await(ctx, logs); err != nil {
		return fmt.Errorf("cannot remove erased texts from the views: %w", err)
	}
	return s.failure()
}

// await waits until these write-ahead logs and all replaced tables are deleted.
func (s *Store) await(ctx context.Context, logs []uint64) error {
	tables, err := s.numbers(".sst")
	if err != nil {
		return err
	}
	tick := time.NewTicker(purgePoll)
	defer tick.Stop()
	for {
		live := make(map[uint64]bool)
		levels, err := dbOf(s).SSTables()
		if err != nil {
			return err
		}
		for _, level := range levels {
			for i := range level {
				live[uint64(level[i].BackingSSTNum)] = true
			}
		}
		now := map[string][]uint64{".log": nil, ".sst": nil}
		for suffix := range now {
			if now[suffix], err = s.numbers(suffix); err != nil {
				return err
			}
		}
		logs = slices.DeleteFunc(logs, func(n uint64) bool { return !slices.Contains(now[".log"], n) })
		tables = slices.DeleteFunc(tables, func(n uint64) bool { return live[n] || !slices.Contains(now[".sst"], n) })
		if len(logs)+len(tables) == 0 {
			return nil
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// numbers returns the numbers of the store's files of a type.
func (s *Store) numbers(suffix string) (out []uint64, err error) {
	names, err := s.o.FS.List(s.dir)
	if err != nil {
		return nil, err
	}
	for _, n := range names {
		if path.Ext(n) != suffix {
			continue
		}
		if v, err := strconv.ParseUint(strings.TrimSuffix(n, suffix), 10, 64); err == nil {
			out = append(out, v)
		}
	}
	return out, nil
}
