package raftnode

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"parley/log"
	"parley/log/event"
)

// watch runs one synced write. It calls fatal if the write fails or takes longer than the deadline. A write that
// hangs cannot be cancelled, so the process has to end. If the process itself was paused, the deadline may have
// passed when it continues, so the write gets another tenth of the deadline. While the process runs late, the write may
// only be waiting for a processor, and gets up to lateFactor times the deadline.
func (u *inUse) watch(what string, deadline time.Duration, fatal func(error), write func() error) error {
	done := make(chan struct{})
	defer close(done)
	t := time.AfterFunc(deadline, func() {
		for waited := deadline; ; waited += deadline / 10 {
			select {
			case <-done:
				return
			case <-time.After(deadline / 10):
			}
			if !u.runsLate() || waited >= lateFactor*deadline {
				fatal(fmt.Errorf("the disk hangs: it did not %s within %v", what, waited))
				return
			}
		}
	})
	defer t.Stop()
	err := write()
	if err != nil {
		fatal(fmt.Errorf("%s: %w", what, err))
	}
	return err
}

// inUse counts the running disk calls of the node, and watches its writes. A nil inUse counts nothing.
type inUse struct {
	calls    atomic.Int64
	lateness *lateness
}

func (u *inUse) runsLate() bool { return u != nil && u.lateness != nil && u.lateness.severe() }

func (u *inUse) begin() (end func()) {
	if u == nil {
		return func() {}
	}
	u.calls.Add(1)
	return func() { u.calls.Add(-1) }
}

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

// stableStore stores term, vote, promise and snapshot pointer, each with a checksum. bbolt does not detect every
// flipped bit, and a wrong vote can split the pool.
type stableStore struct {
	inner    raft.StableStore
	deadline time.Duration
	fatal    func(error)
	reach    *reach // nil until keepReach, and in a simulation
	disk     *inUse
	kept     func() error // see Config
	running  func() bool  // whether raft has started; nil: it has not

	// mayVote refuses a vote that is not earned; nil: all votes are allowed. Only raft's main loop votes.
	mayVote  func(term uint64, candidate string) error
	voteTerm []byte // term of the next vote, stored with the candidate

	mu       sync.Mutex
	promised *Promise // the stored promise, after it was read
}

// endRaft ends the goroutine of raft that gets an error of a damaged store, because the library would panic. The process
// ends in order: fatal was called.
func (s *stableStore) endRaft(err error) {
	if err != nil && s.running != nil && s.running() {
		runtime.Goexit()
	}
}

// there returns an error if what was just stored is on a disk that is gone.
func (s *stableStore) there() error {
	if s.kept == nil {
		return nil
	}
	return s.kept()
}

func newStableStore(inner raft.StableStore, deadline time.Duration, fatal func(error)) *stableStore {
	return &stableStore{inner: inner, deadline: deadline, fatal: fatal}
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func checksum(key, value []byte) uint32 {
	return crc32.Update(crc32.Checksum(key, castagnoli), castagnoli, value)
}

// errKeyNotFound has the text that raft compares with.
var errKeyNotFound = errors.New("not found")

func isNotFound(err error) bool { return err != nil && err.Error() == errKeyNotFound.Error() }

var be = binary.BigEndian

// Set implements raft.StableStore. The term of a vote is only stored together with the candidate: see setVote.
func (s *stableStore) Set(key, value []byte) error {
	switch string(key) {
	case raftVoteTermKey:
		s.voteTerm = bytes.Clone(value)
		return nil
	case raftVoteKey:
		return s.setVote(value)
	}
	return s.write(key, value)
}

func (s *stableStore) write(key, value []byte) error {
	defer s.disk.begin()()
	framed := binary.BigEndian.AppendUint32(bytes.Clone(value), checksum(key, value))
	return s.disk.watch(fmt.Sprintf("write %s", key), s.deadline, s.fatal, func() (err error) {
		defer boltPanics("raft.db", &err)()
		return s.inner.Set(key, framed)
	})
}

// Get implements raft.StableStore.
func (s *stableStore) Get(key []byte) ([]byte, error) {
	framed, err := s.inner.Get(key)
	if isNotFound(err) {
		return nil, errKeyNotFound
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", key, err)
	}
	n := len(framed) - 4
	if n < 0 || binary.BigEndian.Uint32(framed[n:]) != checksum(key, framed[:n]) {
		return nil, fmt.Errorf("raft.db is damaged: the checksum of %s does not match: %w", key, event.ErrCorrupt)
	}
	return framed[:n], nil
}

// SetUint64 implements raft.StableStore.
func (s *stableStore) SetUint64(key []byte, v uint64) error {
	if err := s.Set(key, binary.BigEndian.AppendUint64(nil, v)); err != nil || string(key) != raftTermKey {
		s.endRaft(err)
		return err
	}
	return s.reach.voted(v)
}

// GetUint64 implements raft.StableStore.
func (s *stableStore) GetUint64(key []byte) (uint64, error) {
	b, err := s.Get(key)
	if err != nil {
		return 0, err
	}
	if len(b) != 8 {
		return 0, fmt.Errorf("read %s: %d bytes instead of 8: %w", key, len(b), event.ErrCorrupt)
	}
	return binary.BigEndian.Uint64(b), nil
}

// Close closes raft.db.
func (s *stableStore) Close() error {
	err := s.reach.close()
	if c, ok := s.inner.(io.Closer); ok {
		err = errors.Join(err, c.Close())
	}
	return err
}

var (
	promiseKey  = []byte("parley.promise")
	snapshotKey = []byte("parley.snapshot")
)

// promise returns the stored promise, or the zero value if there is none.
func (s *stableStore) promise() (Promise, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.promised != nil {
		return *s.promised, nil
	}
	var p Promise
	row, err := s.Get(promiseKey)
	if err == nil {
		p, err = parsePromise(row)
	} else if isNotFound(err) {
		err = nil
	}
	if err != nil {
		return Promise{}, err
	}
	s.promised = &p
	return p, nil
}

// setPromise stores a promise in one synced row, so after a crash the row is either the old or the new one.
func (s *stableStore) setPromise(p Promise) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.Set(promiseKey, p.row()); err != nil {
		s.promised = nil
		return err
	}
	s.promised = &p
	return nil
}

// snapshotStore stores one pointer snapshot with index, term and membership, and no data. It limits what NewRaft
// reads at start. The history is in the log and is never sent as a snapshot.
type snapshotStore struct {
	stable *stableStore
	log    *log.Log
}

type snapshotPointer struct {
	Index, Term        uint64
	Configuration      []byte // as raft.EncodeConfiguration
	ConfigurationIndex uint64
}

func (s *snapshotStore) pointer() (meta *raft.SnapshotMeta, ok bool, err error) {
	b, err := s.stable.Get(snapshotKey)
	if isNotFound(err) {
		return nil, false, nil
	}
	if err != nil || len(b) == 0 {
		return nil, false, err
	}
	var p snapshotPointer
	if err := json.Unmarshal(b, &p); err != nil {
		return nil, false, fmt.Errorf("read the snapshot pointer: %w: %w", err, event.ErrCorrupt)
	}
	return &raft.SnapshotMeta{Version: 1, ID: fmt.Sprintf("%d-%d", p.Term, p.Index), Index: p.Index, Term: p.Term,
		Configuration: raft.DecodeConfiguration(p.Configuration), ConfigurationIndex: p.ConfigurationIndex}, true, nil
}

// List implements raft.SnapshotStore.
func (s *snapshotStore) List() ([]*raft.SnapshotMeta, error) {
	meta, ok, err := s.pointer()
	if err != nil || !ok {
		return nil, err
	}
	return []*raft.SnapshotMeta{meta}, nil
}

// Open implements raft.SnapshotStore.
func (s *snapshotStore) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	meta, ok, err := s.pointer()
	if err != nil {
		return nil, nil, err
	}
	if !ok || meta.ID != id {
		return nil, nil, fmt.Errorf("snapshot %s does not exist any more", id)
	}
	return meta, io.NopCloser(bytes.NewReader(nil)), nil
}

// Create implements raft.SnapshotStore. Raft also calls it when a leader sends a snapshot, and would keep that
// snapshot before it tries to restore it. So Create accepts a pointer only to an entry that the log has with the same
// term. Then the logs are equal up to there (Raft section 5.3), and everything up to the pointer is committed.
func (s *snapshotStore) Create(_ raft.SnapshotVersion, index, term uint64, c raft.Configuration, configurationIndex uint64,
	_ raft.Transport) (raft.SnapshotSink, error) {
	r, err := s.log.Record(event.Index(index))
	if err != nil {
		return nil, fmt.Errorf("snapshot at entry %d: %w: %w", index, errNoRestore, err)
	}
	if r.Term != term {
		return nil, fmt.Errorf("snapshot at entry %d of term %d: the log has this entry with term %d: %w", index, term, r.Term, errNoRestore)
	}
	return &snapshotSink{store: s, p: snapshotPointer{Index: index, Term: term, Configuration: raft.EncodeConfiguration(c),
		ConfigurationIndex: configurationIndex}}, nil
}

var errNoRestore = errors.New("the log is the only copy of the history: a snapshot cannot be restored")

type snapshotSink struct {
	store    *snapshotStore
	p        snapshotPointer
	finished bool
}

// ID implements raft.SnapshotSink.
func (s *snapshotSink) ID() string { return fmt.Sprintf("%d-%d", s.p.Term, s.p.Index) }

// Write implements raft.SnapshotSink. There is nothing to write.
func (s *snapshotSink) Write([]byte) (int, error) { return 0, errNoRestore }

// Cancel implements raft.SnapshotSink.
func (s *snapshotSink) Cancel() error { s.finished = true; return nil }

// Close implements raft.SnapshotSink. It stores the pointer in one synced row.
func (s *snapshotSink) Close() error {
	if s.finished {
		return nil
	}
	s.finished = true
	b, err := json.Marshal(s.p)
	if err != nil {
		return err
	}
	return s.store.stable.Set(snapshotKey, b)
}
