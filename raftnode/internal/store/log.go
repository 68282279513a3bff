// Package store is what a Raft node keeps on disk: the event log as Raft's log store, raft.db with term, vote and
// snapshot pointer, and the promise by which a damaged or replaced log is detected. It knows nothing of other nodes.
package store

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"parley/log"
	"parley/log/event"
)

// LogStore is the event log as raft's LogStore. It deliberately does not implement raft.MonotonicLogStore: for a
// store that does, raft deletes the whole log after it has installed a snapshot.
type LogStore struct {
	Log      *log.Log
	Stable   *StableStore
	Deadline time.Duration
	Fatal    func(error)
	Cut      func(last event.Index) error // called before a truncation; nil in tests
	Storing  func()                       // see Config; nil in servers
	Disk     *DiskWatch

	mu sync.Mutex // keeps renewals of the promise and truncations apart
	// vouched says that the promise covers an append since the start and since the last truncation.
	vouched bool
}

// FirstIndex implements raft.LogStore.
func (s *LogStore) FirstIndex() (uint64, error) { return uint64(s.Log.FirstIndex()), nil }

// LastIndex implements raft.LogStore.
func (s *LogStore) LastIndex() (uint64, error) { return uint64(s.Log.LastIndex()), nil }

// GetLog implements raft.LogStore. Damage ends the node: otherwise raft would panic, or send an empty snapshot, which is worse.
func (s *LogStore) GetLog(index uint64, out *raft.Log) error { return s.get(index, out, s.Log.Record) }

func (s *LogStore) get(index uint64, out *raft.Log, read func(event.Index) (log.Record, error)) error {
	defer s.Disk.Begin()()
	r, err := read(event.Index(index))
	switch {
	case errors.Is(err, log.ErrNotFound):
		return raft.ErrLogNotFound
	case err != nil:
		if errors.Is(err, event.ErrCorrupt) {
			s.Fatal(fmt.Errorf("read entry %d: %w", index, err))
		}
		return fmt.Errorf("read entry %d: %w", index, err)
	}
	*out = raft.Log{Index: uint64(r.Index), Term: r.Term, Type: raft.LogType(r.Type), Data: r.Data,
		Extensions: r.Extensions, AppendedAt: r.AppendedAt}
	return nil
}

// StoreLog implements raft.LogStore.
func (s *LogStore) StoreLog(l *raft.Log) error { return s.StoreLogs([]*raft.Log{l}) }

// StoreLogs implements raft.LogStore with one synced batch. The first entries after a start or a truncation are
// promised before raft learns that they are stored. If the suffix that they replaced came back after a crash, the
// promise would show another term at that index. Later the promise is renewed once a second, so an append needs no
// second sync.
func (s *LogStore) StoreLogs(logs []*raft.Log) error {
	if len(logs) == 0 {
		return nil
	}
	records := make([]log.Record, len(logs))
	for i, l := range logs {
		records[i] = log.Record{Index: event.Index(l.Index), Term: l.Term, Type: uint8(l.Type), Data: l.Data,
			Extensions: l.Extensions, AppendedAt: l.AppendedAt}
	}
	what := fmt.Sprintf("store entries %d to %d", logs[0].Index, logs[len(logs)-1].Index)
	newest := records[len(records)-1]
	defer s.Disk.Begin()()
	if err := s.Disk.Watch(what, s.Deadline, s.Fatal, func() error {
		if s.Storing != nil {
			s.Storing()
		}
		if err := errors.Join(s.Log.Append(records), s.Stable.there()); err != nil {
			return err
		}
		return s.Stable.Reach.Appended(newest.Index, newest.Term)
	}); err != nil {
		return err
	}
	s.mu.Lock()
	vouched := s.vouched
	s.mu.Unlock()
	if vouched {
		return nil
	}
	// After a crash here the log is longer than promised, but no other node has learned of the new entries.
	if err := s.RenewPromise(); err != nil {
		s.Fatal(fmt.Errorf("%s: %w", what, err))
		return err
	}
	s.mu.Lock()
	s.vouched = true // no race: only raft's main loop stores and deletes
	s.mu.Unlock()
	return nil
}

// DeleteRange implements raft.LogStore. Raft deletes a suffix that a new leader replaces, and a prefix when it
// compacts. The log is kept for ever, so deleting a prefix does nothing and returns no error: raft would take an
// error for a failed snapshot.
func (s *LogStore) DeleteRange(first, last uint64) error {
	if event.Index(last) < s.Log.LastIndex() {
		return nil
	}
	defer s.Disk.Begin()()
	if head := s.Log.Head(); event.Index(first) <= head.Index {
		err := fmt.Errorf("%w: the leader wants to replace entry %d, but this node has committed all entries up to %d. "+
			"The data directory is unchanged. Start the node again to see what to do: %w", ErrDisputed, first, head.Index, log.ErrCommitted)
		s.Fatal(err)
		return err
	}
	if s.Cut != nil {
		if err := s.Cut(s.Log.LastIndex()); err != nil {
			return err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	// If committed entries are concerned, the promise stays as it is, because TruncateSuffix refuses to remove them.
	if keep := event.Index(first) - 1; keep >= s.Log.Head().Index {
		if err := s.lowerPromise(keep); err != nil {
			return fmt.Errorf("write to raft.db that the log ends at entry %d: %w", keep, err)
		}
	}
	// After a crash here the promise names an entry before the suffix, which is in the log whether the suffix is
	// removed or not.
	s.vouched = false
	what := fmt.Sprintf("remove entries %d to %d", first, last)
	return s.Disk.Watch(what, s.Deadline, s.Fatal, func() error { return s.Log.TruncateSuffix(event.Index(first)) })
}

// lowerPromise is called before a truncation. If it were called after it, a crash in between would make the node
// refuse its own log. The entry at keep stays in the log, and the mark is not above it.
func (s *LogStore) lowerPromise(keep event.Index) error {
	p, err := s.Stable.Promise()
	if err != nil {
		return err
	}
	term := uint64(0)
	if keep > 0 {
		r, err := s.Log.Record(keep)
		if err != nil {
			return err
		}
		term = r.Term
	}
	if err := s.Stable.Reach.lower(keep, term); err != nil || p.Last <= keep {
		return err
	}
	p.Last, p.Term = keep, term
	return s.Stable.SetPromise(p)
}

// RenewPromise stores how far the log reaches, if that is more than promised. LastIndex counts only synced entries.
// The mark may not be synced in the log yet: it is a fact of the pool that these entries are committed, and they are
// synced here.
func (s *LogStore) RenewPromise() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	old, err := s.Stable.Promise()
	if err != nil {
		return err
	}
	p, err := s.extent(old)
	if err != nil || p == old {
		return err
	}
	return s.Stable.SetPromise(p)
}

// extent returns the promise p, raised to what the log has if that is more.
func (s *LogStore) extent(p Promise) (Promise, error) {
	mark := s.Log.Head() // read first, so that the log reaches at least as far
	last := s.Log.LastIndex()
	if last > p.Last || last == p.Last && last > 0 && p.Term == 0 {
		r, err := s.Log.Record(last)
		if err != nil {
			return p, fmt.Errorf("read entry %d, the last of the log: %w", last, err)
		}
		p.Last, p.Term = last, r.Term
	}
	if mark.Index > p.Mark.Index && mark.Index <= p.Last {
		p.Mark = mark
	}
	return p, nil
}

// CheckPromises refuses a log that breaks a promise of this node. There is one promise in raft.db, and one in the
// file reach in dir; if dir is empty there is no such file.
func (s *LogStore) CheckPromises(dir string) error {
	p, err := s.Stable.Promise()
	if err != nil {
		return err
	}
	if err := s.CheckPromise(p); err != nil || dir == "" {
		return err
	}
	term, err := s.Stable.GetUint64([]byte(TermKey))
	if err != nil && !IsNotFound(err) {
		return err
	}
	if p, err = ReadReach(dir, term); err != nil {
		return err
	}
	return s.CheckPromise(p)
}

// KeepReach starts to write the file reach. It is called after the promises were checked.
func (s *LogStore) KeepReach(dir string) error {
	term, err := s.Stable.GetUint64([]byte(TermKey))
	if err != nil && !IsNotFound(err) {
		return err
	}
	now, err := s.extent(Promise{})
	if err != nil {
		return err
	}
	s.Stable.Reach, err = openReach(dir, term, now)
	return err
}

// CheckPromise refuses a log that breaks a promise. It also moves the committed mark to the promised one, because the
// mark in the log is durable only after the next append.
func (s *LogStore) CheckPromise(p Promise) error {
	if err := p.Kept(s.Log); err != nil {
		return err
	}
	if p.Mark.Index <= s.Log.Head().Index {
		return nil
	}
	if _, err := s.Log.Commit(p.Mark.Index); err != nil {
		return fmt.Errorf("commit up to entry %d again: %w", p.Mark.Index, err)
	}
	return p.Kept(s.Log)
}

// PromiseLess lowers the promise to a log that has lost entries. The node has no vote until it has the entries again.
func (s *LogStore) PromiseLess() error {
	p := Promise{Last: s.Log.LastIndex(), Mark: s.Log.Head()}
	if p.Last > 0 {
		r, err := s.Log.Record(p.Last)
		if err != nil {
			return fmt.Errorf("read the last entry: %w", err)
		}
		p.Term = r.Term
	}
	return errors.Join(s.Stable.Set(SnapshotKey, nil), s.Stable.SetPromise(p))
}
