package raftnode

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"parley/log"
	"parley/log/event"
)

// logStore is the event log as raft's LogStore. It deliberately does not implement raft.MonotonicLogStore: for a
// store that does, raft deletes the whole log after it has installed a snapshot.
type logStore struct {
	log      *log.Log
	stable   *stableStore
	deadline time.Duration
	fatal    func(error)
	cut      func(last event.Index) error // called before a truncation; nil in tests
	storing  func()                       // see Config; nil in servers
	disk     *inUse

	mu sync.Mutex // keeps renewals of the promise and truncations apart
	// vouched says that the promise covers an append since the start and since the last truncation.
	vouched bool
}

// FirstIndex implements raft.LogStore.
func (s *logStore) FirstIndex() (uint64, error) { return uint64(s.log.FirstIndex()), nil }

// LastIndex implements raft.LogStore.
func (s *logStore) LastIndex() (uint64, error) { return uint64(s.log.LastIndex()), nil }

// GetLog implements raft.LogStore. Damage ends the node: otherwise raft would panic, or send an empty snapshot, which is worse.
func (s *logStore) GetLog(index uint64, out *raft.Log) error { return s.get(index, out, s.log.Record) }

func (s *logStore) get(index uint64, out *raft.Log, read func(event.Index) (log.Record, error)) error {
	defer s.disk.begin()()
	r, err := read(event.Index(index))
	switch {
	case errors.Is(err, log.ErrNotFound):
		return raft.ErrLogNotFound
	case err != nil:
		if errors.Is(err, event.ErrCorrupt) {
			s.fatal(fmt.Errorf("read entry %d: %w", index, err))
		}
		return fmt.Errorf("read entry %d: %w", index, err)
	}
	*out = raft.Log{Index: uint64(r.Index), Term: r.Term, Type: raft.LogType(r.Type), Data: r.Data,
		Extensions: r.Extensions, AppendedAt: r.AppendedAt}
	return nil
}

// StoreLog implements raft.LogStore.
func (s *logStore) StoreLog(l *raft.Log) error { return s.StoreLogs([]*raft.Log{l}) }

// StoreLogs implements raft.LogStore with one synced batch. The first entries after a start or a truncation are
// promised before raft learns that they are stored. If the suffix that they replaced came back after a crash, the
// promise would show another term at that index. Later the promise is renewed once a second, so an append needs no
// second sync.
func (s *logStore) StoreLogs(logs []*raft.Log) error {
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
	defer s.disk.begin()()
	if err := s.disk.watch(what, s.deadline, s.fatal, func() error {
		if s.storing != nil {
			s.storing()
		}
		if err := errors.Join(s.log.Append(records), s.stable.there()); err != nil {
			return err
		}
		return s.stable.reach.appended(newest.Index, newest.Term)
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
	if err := s.renewPromise(); err != nil {
		s.fatal(fmt.Errorf("%s: %w", what, err))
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
func (s *logStore) DeleteRange(first, last uint64) error {
	if event.Index(last) < s.log.LastIndex() {
		return nil
	}
	defer s.disk.begin()()
	if head := s.log.Head(); event.Index(first) <= head.Index {
		err := fmt.Errorf("%w: the leader wants to replace entry %d, but this node has committed all entries up to %d. "+
			"The data directory is unchanged. Start the node again to see what to do: %w", ErrDisputed, first, head.Index, log.ErrCommitted)
		s.fatal(err)
		return err
	}
	if s.cut != nil {
		if err := s.cut(s.log.LastIndex()); err != nil {
			return err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	// If committed entries are concerned, the promise stays as it is, because TruncateSuffix refuses to remove them.
	if keep := event.Index(first) - 1; keep >= s.log.Head().Index {
		if err := s.lowerPromise(keep); err != nil {
			return fmt.Errorf("write to raft.db that the log ends at entry %d: %w", keep, err)
		}
	}
	// After a crash here the promise names an entry before the suffix, which is in the log whether the suffix is
	// removed or not.
	s.vouched = false
	what := fmt.Sprintf("remove entries %d to %d", first, last)
	return s.disk.watch(what, s.deadline, s.fatal, func() error { return s.log.TruncateSuffix(event.Index(first)) })
}

// lowerPromise is called before a truncation. If it were called after it, a crash in between would make the node
// refuse its own log. The entry at keep stays in the log, and the mark is not above it.
func (s *logStore) lowerPromise(keep event.Index) error {
	p, err := s.stable.promise()
	if err != nil {
		return err
	}
	term := uint64(0)
	if keep > 0 {
		r, err := s.log.Record(keep)
		if err != nil {
			return err
		}
		term = r.Term
	}
	if err := s.stable.reach.lower(keep, term); err != nil || p.Last <= keep {
		return err
	}
	p.Last, p.Term = keep, term
	return s.stable.setPromise(p)
}

// renewPromise stores how far the log reaches, if that is more than promised. LastIndex counts only synced entries.
// The mark may not be synced in the log yet: it is a fact of the pool that these entries are committed, and they are
// synced here.
func (s *logStore) renewPromise() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	old, err := s.stable.promise()
	if err != nil {
		return err
	}
	p, err := s.extent(old)
	if err != nil || p == old {
		return err
	}
	return s.stable.setPromise(p)
}

// extent returns the promise p, raised to what the log has if that is more.
func (s *logStore) extent(p Promise) (Promise, error) {
	mark := s.log.Head() // read first, so that the log reaches at least as far
	last := s.log.LastIndex()
	if last > p.Last || last == p.Last && last > 0 && p.Term == 0 {
		r, err := s.log.Record(last)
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

// checkPromises refuses a log that breaks a promise of this node. There is one promise in raft.db, and one in the
// file reach in dir; if dir is empty there is no such file.
func (s *logStore) checkPromises(dir string) error {
	p, err := s.stable.promise()
	if err != nil {
		return err
	}
	if err := s.checkPromise(p); err != nil || dir == "" {
		return err
	}
	term, err := s.stable.GetUint64([]byte(raftTermKey))
	if err != nil && !isNotFound(err) {
		return err
	}
	if p, err = readReach(dir, term); err != nil {
		return err
	}
	return s.checkPromise(p)
}

// keepReach starts to write the file reach. It is called after the promises were checked.
func (s *logStore) keepReach(dir string) error {
	term, err := s.stable.GetUint64([]byte(raftTermKey))
	if err != nil && !isNotFound(err) {
		return err
	}
	now, err := s.extent(Promise{})
	if err != nil {
		return err
	}
	s.stable.reach, err = openReach(dir, term, now)
	return err
}

// checkPromise refuses a log that breaks a promise. It also moves the committed mark to the promised one, because the
// mark in the log is durable only after the next append.
func (s *logStore) checkPromise(p Promise) error {
	if err := p.Kept(s.log); err != nil {
		return err
	}
	if p.Mark.Index <= s.log.Head().Index {
		return nil
	}
	if _, err := s.log.Commit(p.Mark.Index); err != nil {
		return fmt.Errorf("commit up to entry %d again: %w", p.Mark.Index, err)
	}
	return p.Kept(s.log)
}

// promiseLess lowers the promise to a log that has lost entries. The node has no vote until it has the entries again.
func (s *logStore) promiseLess() error {
	p := Promise{Last: s.log.LastIndex(), Mark: s.log.Head()}
	if p.Last > 0 {
		r, err := s.log.Record(p.Last)
		if err != nil {
			return fmt.Errorf("read the last entry: %w", err)
		}
		p.Term = r.Term
	}
	return errors.Join(s.stable.Set(snapshotKey, nil), s.stable.setPromise(p))
}
