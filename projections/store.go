package projections

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus"

	"parley/internal/base/shortage"
	"parley/log/compaction"
	"parley/log/guard"
)

// Options of a Store. The zero value is a store on the real disk.
type Options struct {
	FS         vfs.FS        // nil: the disk
	Logger     *slog.Logger  // nil: no log
	CacheBytes int64         // block cache; 0: 96 MiB
	SyncEvery  time.Duration // how much derived data a power cut may cost; 0: 1 s
	MaxRun     int           // events in one batch while catching up; 0: DefaultRun
	// Filling says that a long history is being written into the log while the projections follow it. They never lag
	// far then, but a Replayer is treated as in a long replay.
	Filling bool
}

// Store is the "views" Pebble store with the rows of all projections of a node. All of it can be rebuilt from the log.
// Writes are not synced one by one. A power cut costs at most the last SyncEvery, checkpoints and rows alike, because
// Pebble's write-ahead log keeps whole batches in order.
type Store struct {
	db     any // see dbOf
	cache  any // see blockCacheOf; it belongs to db
	dir    string
	o      Options
	dirty  chan struct{} // has one element if there are unsynced writes
	stop   chan struct{} // closed by Close
	synced sync.WaitGroup

	compactions compactionPacer

	inUse    sync.RWMutex // read-locked by each call that uses db, locked by Close
	starting sync.Mutex   // one Run at a time

	mu      sync.Mutex // guards the fields below
	closed  bool
	failed  error // the first failed write
	runners []*Runner
}

// OpenStore opens the store in dir, and creates it if there is none. A damaged store is deleted and rebuilt from the
// log.
func OpenStore(dir string, o Options) (*Store, error) {
	if o.FS == nil {
		o.FS = guard.Patient(vfs.Default)
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.CacheBytes <= 0 {
		o.CacheBytes = 96 << 20
	}
	if o.SyncEvery <= 0 {
		o.SyncEvery = time.Second
	}
	s := &Store{dir: dir, o: o, dirty: make(chan struct{}, 1), stop: make(chan struct{})}
	err := s.open()
	if damaged(err) {
		o.Logger.Warn("the views are damaged, and are rebuilt from the log", attrDir, dir, attrErr, err)
		if err := s.clear(); err != nil {
			return nil, fmt.Errorf("cannot remove the damaged views in %s: %w", dir, err)
		}
		err = s.open()
	}
	if err != nil {
		return nil, fmt.Errorf("cannot open the views in %s: %w", dir, err)
	}
	s.synced.Add(1)
	go func() {
		defer s.synced.Done()
		s.syncLoop()
	}()
	return s, nil
}

// storeFormat is the format of Pebble's files. Opening a store raises it to this format for good, so after a higher one
// the previous release would have to rebuild all views.
const storeFormat = pebble.FormatValueSeparation

const memTableBytes = 32 << 20

// ErrDamaged says that the contents of a store are damaged. The next OpenStore makes it again.
var ErrDamaged = errors.New("the views are damaged, and the next start rebuilds them from the log")

// damaged returns true also for a store that a newer version of Pebble wrote, because the log has everything.
func damaged(err error) bool {
	if shortage.Is(err) { // Pebble has the same words for a manifest that it cannot open for whatever reason
		return false
	}
	return err != nil && (errors.Is(err, ErrDamaged) || pebble.IsCorruptionError(err) || slices.ContainsFunc([]string{
		"unknown format major version", "unknown to the objstorage provider", "object size mismatch", "could not open manifest", "is not pristine",
	}, func(text string) bool { return strings.Contains(err.Error(), text) }))
}

// damagedFile is a file in the directory of a store in which a reader has found damage.
const damagedFile = "DAMAGED"

// condemn makes the next OpenStore delete the store.
func (s *Store) condemn(found error) {
	err := s.fail(fmt.Errorf("%w: %w", ErrDamaged, found))
	f, e := s.o.FS.Create(s.o.FS.PathJoin(s.dir, damagedFile), vfs.WriteCategoryUnspecified)
	if e == nil {
		e = errors.Join(f.Sync(), f.Close())
	}
	if e != nil {
		s.o.Logger.Error("the views are damaged, and this cannot be noted on the disk; remove their directory before the next start", attrDir, s.dir, attrErr, errors.Join(err, e))
	}
}

func (s *Store) open() (err error) {
	defer func() {
		// Pebble can panic when it replays a damaged write-ahead log.
		if r := recover(); r != nil {
			if err = fmt.Errorf("the store does not open: %v", r); !shortage.Is(err) {
				err = fmt.Errorf("%w: %w", ErrDamaged, err)
			}
		}
	}()
	s.failed = nil
	if _, err := s.o.FS.Stat(s.o.FS.PathJoin(s.dir, damagedFile)); err == nil {
		return ErrDamaged
	}
	s.cache = pebble.NewCache(s.o.CacheBytes)
	defer blockCacheOf(s).Unref()
	p := &pebble.Options{
		FS:                    guardFS{pacedFS{s.o.FS, &s.compactions}, s},
		Cache:                 blockCacheOf(s),
		MemTableSize:          memTableBytes,
		L0CompactionThreshold: 8, // rows change all over the store, so each compaction rewrites most of it
		L0StopWritesThreshold: 48,
		FormatMajorVersion:    storeFormat,
		Cleaner:               deleter{},
		Logger:                pebbleLogger{s},
		EventListener: &pebble.EventListener{
			// Pebble retries a failed flush at once and for ever, so we stop at the first failure.
			BackgroundError: func(err error) { _ = s.fail(fmt.Errorf("a job in the background failed: %w", err)) },
			DataCorruption:  func(i pebble.DataCorruptionInfo) { s.condemn(fmt.Errorf("%s: %w", i.Path, i.Details)) },
			FlushEnd:        s.compactions.flushed,
			CompactionBegin: s.compactions.begin,
		},
	}
	for i := range p.Levels {
		p.Levels[i].FilterPolicy = bloom.FilterPolicy(10)
	}
	// pebble.Open waits for the compactions that it starts, so none may start before it has returned. guardFS slows
	// down those that fail.
	scheduler := compaction.New(func() bool { return false })
	p.Experimental.CompactionScheduler = scheduler
	db, err := pebble.Open(s.dir, p)
	if err != nil {
		return err
	}
	s.db = db
	if err := s.failure(); err != nil {
		return errors.Join(err, db.Close()) // an error of the disk, not of its contents
	}
	scheduler.Opened()
	return nil
}

// clear deletes Pebble's files and nothing else. After a crash in here there is a damaged store or an empty directory.
func (s *Store) clear() error {
	names, err := s.o.FS.List(s.dir)
	if err != nil {
		return err
	}
	for _, n := range names {
		if pebbleFile(n) {
			if err := s.o.FS.RemoveAll(s.o.FS.PathJoin(s.dir, n)); err != nil {
				return err
			}
		}
	}
	if err := s.o.FS.Remove(s.o.FS.PathJoin(s.dir, damagedFile)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

func pebbleFile(name string) bool {
	switch path.Ext(name) {
	case ".sst", ".log", ".blob", ".dbtmp":
		return true
	}
	for _, p := range []string{"MANIFEST-", "OPTIONS-", "CURRENT", "marker.", "REMOTE-OBJ-CATALOG"} {
		if strings.HasPrefix(name, p) {
			return true
		}
	}
	return false
}

// syncLoop syncs SyncEvery after a write. It does nothing for an idle store.
func (s *Store) syncLoop() {
	for {
		select {
		case <-s.dirty:
		case <-s.stop:
			return
		}
		t := time.NewTimer(s.o.SyncEvery)
		select {
		case <-t.C:
		case <-s.stop:
			t.Stop()
			return // Close syncs
		}
		if s.saveEach((*rows).saveUnlessReplaying) != nil { // the store has failed, and the next write returns that
			continue
		}
		if err := s.sync(); err != nil {
			_ = s.fail(fmt.Errorf("cannot sync the write-ahead log: %w", err)) // the next write returns it
		}
	}
}

// saveAll writes what the projections have held back.
func (s *Store) saveAll() error {
	for _, r := range s.Runners() {
		defer r.Hurry()() // it may be yielding within a run
	}
	return s.saveEach((*rows).save)
}

func (s *Store) saveEach(save func(*rows) error) (err error) {
	for _, r := range s.Runners() {
		err = cmp.Or(err, save(r.sink.(*rows)))
	}
	return err
}

// touch asks for a sync.
func (s *Store) touch() {
	select {
	case s.dirty <- struct{}{}:
	default:
	}
}

func (s *Store) sync() (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("%v", r)
		}
	}()
	return dbOf(s).LogData(nil, pebble.Sync)
}

// commitBatch writes a batch as a whole. A crash before the next sync may lose the batch and those after it.
func commitBatch(s *Store, b *pebble.Batch) (err error) {
	if err := s.failure(); err != nil {
		return err
	}
	defer func() {
		// Pebble panics if it cannot write its write-ahead log.
		if r := recover(); r != nil {
			err = s.fail(fmt.Errorf("cannot write the write-ahead log: %v", r))
		}
	}()
	if err := dbOf(s).Apply(b, pebble.NoSync); err != nil {
		return s.fail(fmt.Errorf("cannot write the write-ahead log: %w", err))
	}
	s.touch()
	return s.failure() // Pebble calls its logger's Fatalf on some errors and continues
}

// fail records the first failed write, or damage. The store accepts no more writes after it, because the outcome is unknown.
func (s *Store) fail(err error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.failed == nil {
		what := "a write to the views has failed, and they accept no more until the node is restarted; check the disk"
		if damaged(err) {
			what = "the views on the disk are damaged, and they accept no writes until the node is restarted, which rebuilds them; check the disk"
		}
		s.failed = fmt.Errorf("%s (%s): %w", what, s.dir, err)
		s.o.Logger.Error(what, attrDir, s.dir, attrErr, err)
	}
	return s.failed
}

func (s *Store) failure() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.failed
}

// enter begins a call that reads. leave ends it.
func (s *Store) enter() error {
	s.inUse.RLock()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		s.inUse.RUnlock()
		return ErrClosed
	}
	return nil
}

func (s *Store) leave() { s.inUse.RUnlock() }

// Run loads p from its rows and starts a runner for it. When Run returns, the rows up to the last checkpoint can be
// read. The runner ends with ctx, with its own Close, or with that of the store.
func (s *Store) Run(ctx context.Context, src Source, p Projection) (*Runner, error) {
	if n := p.Name(); n == "" || strings.IndexByte(n, 0) >= 0 {
		return nil, fmt.Errorf("internal error: the name %q of a projection is empty or has a NUL", n)
	}
	if err := s.enter(); err != nil {
		return nil, err
	}
	defer s.leave()
	s.starting.Lock()
	defer s.starting.Unlock()
	if err := s.forget(p.Name()); err != nil {
		return nil, err
	}
	sink, err := openRows(s, src, p)
	if err != nil {
		if damage := s.failure(); errors.Is(damage, ErrDamaged) {
			err = damage
		}
		return nil, fmt.Errorf("cannot open the projection %s: %w", p.Name(), err)
	}
	o := RunnerOptions{Name: p.Name(), Logger: s.o.Logger, MaxRun: s.o.MaxRun, PerEntry: true}
	_, observes := p.(Observer)
	o.ReuseRuns = !observes
	if l, ok := p.(Patient); ok {
		o.PerEntry, o.Linger = false, l.Linger()
	}
	r := Follow(ctx, src, sink, o)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.runners = append(s.runners, r)
	s.touch() // the runner may have held rows back, and asked for a sync, before saveAll knew of it
	return r, nil
}

// forget removes a runner that has ended.
func (s *Store) forget(name string) error {
	for _, r := range s.Runners() {
		if r.Name() != name {
			continue
		}
		select {
		case <-r.Done():
		default:
			return fmt.Errorf("internal error: the projection %s runs already", name)
		}
		err := r.sink.(*rows).save()
		s.mu.Lock()
		s.runners = slices.DeleteFunc(s.runners, func(other *Runner) bool { return other == r })
		s.mu.Unlock()
		return err
	}
	return nil
}

// DropCache empties the cache of blocks, so that its memory can go back to the system.
func (s *Store) DropCache() {
	if s.enter() != nil {
		return
	}
	defer s.leave()
	release := blockCacheOf(s).Reserve(int(s.o.CacheBytes)) // that leaves no room for blocks
	release()
}

// Runners returns the present runners.
func (s *Store) Runners() []*Runner {
	s.mu.Lock()
	defer s.mu.Unlock()
	return append([]*Runner(nil), s.runners...)
}

// Collectors returns parley_projection_offset, parley_projection_lag_events and parley_projection_stopped.
func (s *Store) Collectors() []prometheus.Collector {
	return []prometheus.Collector{NewCollector("parley_projection", "projection", s.Runners)}
}

// Close ends the runners, syncs and closes. It does not repeat the error of a projection that has stopped.
func (s *Store) Close() error {
	s.mu.Lock()
	if s.closed {
		s.mu.Unlock()
		return nil
	}
	s.closed = true
	s.mu.Unlock()
	defer s.compactions.urgency.Raise()()
	s.inUse.Lock() // no Run can begin any more, and one in progress has added its runner
	runners := s.Runners()
	s.inUse.Unlock()
	for _, r := range runners {
		_ = r.Close() // the reason was logged when it stopped
	}
	close(s.stop)
	s.synced.Wait()
	s.inUse.Lock()
	defer s.inUse.Unlock()
	err := cmp.Or(s.saveAll(), s.failure())
	if err == nil {
		err = s.sync()
	}
	if err := errors.Join(err, s.closeDB()); err != nil {
		return fmt.Errorf("cannot close the views in %s: %w", s.dir, err)
	}
	return nil
}

func (s *Store) closeDB() (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("%v", r)
		}
	}()
	return dbOf(s).Close()
}

// pebbleLogger passes Pebble's messages to slog. Its Fatalf returns: Pebble continues with the error, and the store
// accepts no more writes.
type pebbleLogger struct{ s *Store }

func (p pebbleLogger) Infof(format string, args ...any) {
	p.s.o.Logger.Debug("views", attrDetail, fmt.Sprintf(format, args...))
}

func (p pebbleLogger) Errorf(format string, args ...any) {
	p.s.o.Logger.Error("views", attrDetail, fmt.Sprintf(format, args...))
}

func (p pebbleLogger) Fatalf(format string, args ...any) {
	_ = p.s.fail(fmt.Errorf("store: "+format, args...))
}

// Collector exports the positions of runners.
type Collector struct {
	runners              func() []*Runner
	offset, lag, stopped *prometheus.Desc
}

// NewCollector returns a collector of <prefix>_offset, <prefix>_lag_events and <prefix>_stopped, labelled with the
// runner's name.
func NewCollector(prefix, label string, runners func() []*Runner) *Collector {
	desc := func(name, help string) *prometheus.Desc {
		return prometheus.NewDesc(prefix+"_"+name, help, []string{label}, nil)
	}
	return &Collector{
		runners: runners,
		offset:  desc("offset", "Offset of the last event that readers see."),
		lag:     desc("lag_events", "Committed events that are not applied yet."),
		stopped: desc("stopped",
			"1 after an event could not be applied or rows could not be written; see the server log."),
	}
}

// Describe implements prometheus.Collector.
func (c *Collector) Describe(ch chan<- *prometheus.Desc) {
	ch <- c.offset
	ch <- c.lag
	ch <- c.stopped
}

// Collect implements prometheus.Collector.
func (c *Collector) Collect(ch chan<- prometheus.Metric) {
	for _, r := range c.runners() {
		stopped := 0.0
		if r.Err() != nil {
			stopped = 1
		}
		ch <- prometheus.MustNewConstMetric(c.offset, prometheus.GaugeValue, float64(r.Offset()), r.Name())
		ch <- prometheus.MustNewConstMetric(c.lag, prometheus.GaugeValue, float64(r.Lag()), r.Name())
		ch <- prometheus.MustNewConstMetric(c.stopped, prometheus.GaugeValue, stopped, r.Name())
	}
}
