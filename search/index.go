package search

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"runtime/debug"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/blevesearch/bleve/v2"
	"github.com/blevesearch/bleve/v2/index/scorch"
	"github.com/blevesearch/bleve/v2/mapping"
	zap "github.com/blevesearch/zapx/v17"
	bolt "go.etcd.io/bbolt/errors"

	"parley/internal/base/panics"
	"parley/internal/base/shortage"
	"parley/log/event"
	"parley/log/wire"
	"parley/projections"
)

// Keys of log attributes.
const (
	attrIndex  = "index"
	attrDir    = "dir"
	attrOffset = "offset"
	attrErr    = "error"
)

const (
	wordsAnalyzer = "words" // name of the analyzer: Unicode words in lower case

	// A checkpoint is written at the latest after this many events without documents, so that a restart reads no more
	// than these again.
	checkpointEvery = 100_000

	// Bleve merges no segment with this many documents again, so a message is written a few times, however long the log gets.
	closedSegment = 500_000

	// Bleve counts smaller segments as this large. With its own 2,000, a few posts a second would have it write up to that many
	// documents again after each batch.
	smallSegment = 20

	// closeWait bounds how long Close waits for Bleve to write. The rest is read again.
	closeWait = 10 * time.Second

	// An index that cannot be written is rebuilt at once, and again after pauses that grow from retryAfter to retryMost,
	// because a rebuild may fail each time at the same event. As long as no new index can be begun, the pause stays
	// short, since that costs nothing.
	retryMost = 10 * time.Minute
	// well is how long an index works after a rebuild until its next failure counts as the first.
	well = time.Hour
)

// Bleve would size the buffer of a new segment by the documents of the last batch of any index in the process. After
// one shared file, a batch of short messages would get gigabytes. With this factor, the buffer grows as it is filled.
func init() { zap.NewSegmentBufferNumResultsFactor = 0 }

// retryAfter is shorter in a test.
var retryAfter = 2 * time.Second

var checkpointKey = []byte("checkpoint")

// kind has the differences between the indexes.
type kind struct {
	name    string
	version int // of the mapping and of fold
	mapping func() (mapping.IndexMapping, error)
	// fold adds the documents of an event to a batch, and reports whether there were any.
	fold func(b *bleve.Batch, e event.Envelope) (changed bool, err error)
	// removed tells the documents of a segment that a removal deletes. nil: the index does not need it.
	removed func(in *segment, e event.Envelope, gone func(event.Offset)) error
	// aside indexes a message for auditors only.
	aside func(b *bleve.Batch, o event.Offset) error
}

// index is a Bleve index as a projections.Sink.
//
// Files: dir/<number> are Bleve's directories, and dir/current has the number of the one in use. Others are left from
// an interrupted rebuild or copy, or from a crash, and are deleted.
type index struct {
	dir    string
	kind   kind
	logger *slog.Logger
	beside bool

	cp       projections.Checkpoint // may be ahead of what is written
	written  event.Offset           // checkpoint in the index
	latest   int                    // highest number of a directory that was begun
	broken   error                  // why nothing more is written until it is rebuilt; nil: it is well
	rebuilds int                    // in a row
	rebuilt  time.Time              // the last of them

	mu        sync.RWMutex // read-locked by queries, locked while b is replaced
	b         bleve.Index
	number    int
	summaries summaries // of b
	closed    bool
}

func openIndex(dir string, k kind, logger *slog.Logger) (*index, error) {
	i := &index{dir: dir, kind: k, logger: logger}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("cannot open the search index: %w", err)
	}
	number, err := i.current()
	if err != nil {
		return nil, fmt.Errorf("cannot open the search index: %w", err)
	}
	if number > 0 {
		err := i.open(number)
		switch {
		case err == nil:
			return i, i.removeOthers()
		case errors.Is(err, bolt.ErrTimeout):
			return nil, fmt.Errorf("cannot open the search index %s: another process uses it: %w", dir, err)
		case shortage.Is(err):
			return nil, fmt.Errorf("cannot open the search index %s: %w; %s", dir, err, shortage.Cause(err))
		}
		logger.Warn("a search index cannot be used, and is rebuilt", attrIndex, k.name, attrDir, dir, attrErr, err)
	}
	if err := i.begin(number + 1); err != nil {
		return nil, fmt.Errorf("cannot open the search index: %w", err)
	}
	return i, nil
}

func (i *index) path(number int) string { return filepath.Join(i.dir, strconv.Itoa(number)) }

// current returns the number in the file, 0 if there is no valid one.
func (i *index) current() (int, error) {
	text, err := os.ReadFile(filepath.Join(i.dir, "current"))
	if errors.Is(err, os.ErrNotExist) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	n, err := strconv.Atoi(strings.TrimSpace(string(text)))
	if err != nil || n < 1 {
		return 0, nil // damaged by a crash; the index is rebuilt
	}
	return n, nil
}

// setCurrent writes the number atomically.
func (i *index) setCurrent(number int) error {
	name := filepath.Join(i.dir, "current")
	f, err := os.Create(name + ".new")
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(f, number)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := os.Rename(name+".new", name); err != nil {
		return err
	}
	d, err := os.Open(i.dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}

func (i *index) removeOthers() error {
	entries, err := os.ReadDir(i.dir)
	if err != nil {
		return err
	}
	for _, e := range entries {
		if n, err := strconv.Atoi(e.Name()); err == nil && n != i.number || strings.HasPrefix(e.Name(), scratchPrefix) {
			if err := os.RemoveAll(filepath.Join(i.dir, e.Name())); err != nil {
				return err
			}
		}
	}
	return nil
}

// open opens an existing index and reads its checkpoint.
func (i *index) open(number int) (err error) {
	defer recovered(&err)()
	if err := checkDescriptors(i.path(number)); err != nil {
		return err
	}
	_ = takeBackgroundFailure(i.path(number)) // it belongs to an index that was closed
	b, err := bleve.OpenUsing(i.path(number), config())
	if err != nil {
		return err
	}
	var cp projections.Checkpoint
	row, err := b.GetInternal(checkpointKey)
	if err == nil {
		err = wire.Unmarshal(row, &cp)
	}
	if n, e := b.DocCount(); err == nil && row == nil && (e != nil || n > 0) {
		err = errors.Join(errors.New("the index has documents but no checkpoint"), e)
	}
	if row == nil {
		cp.Version = i.kind.version
	}
	if err == nil && cp.Version != i.kind.version {
		err = fmt.Errorf("it has version %d instead of %d", cp.Version, i.kind.version)
	}
	if err != nil {
		return errors.Join(err, b.Close())
	}
	i.b, i.number, i.latest, i.cp, i.written = b, number, number, cp, cp.Offset
	return nil
}

// create creates an empty index.
func (i *index) create(number int) error {
	if err := os.RemoveAll(i.path(number)); err != nil {
		return err
	}
	m, err := i.kind.mapping()
	if err != nil {
		return err
	}
	_ = takeBackgroundFailure(i.path(number)) // it belongs to an index that was closed
	b, err := bleve.NewUsing(i.path(number), m, scorch.Name, scorch.Name, config())
	if err != nil {
		return err
	}
	i.b, i.number, i.latest, i.written = b, number, number, 0
	i.cp = projections.Checkpoint{Version: i.kind.version}
	return nil
}

// begin creates an empty index, makes it the one in use, and deletes all others.
func (i *index) begin(number int) error {
	if err := i.create(number); err != nil {
		return err
	}
	if err := i.setCurrent(number); err != nil {
		return err
	}
	return i.removeOthers()
}

func config() map[string]any {
	// The index can be rebuilt from the log, so Batch need not wait for the disk. If another process has it open, that
	// is an error after a second.
	return map[string]any{"unsafe_batch": true, "bolt_timeout": "1s", "asyncErrorCallbackName": failureCallback,
		"scorchMergePlanOptions": map[string]any{"MaxSegmentSize": 2 * closedSegment, "FloorSegmentSize": smallSegment}}
}

// recovered returns a function to defer, which turns a panic into an error, because Bleve does not check its files. That
// includes reading behind the end of a file that was cut, which otherwise ends the process.
func recovered(err *error) func() {
	before := debug.SetPanicOnFault(true)
	return func() {
		debug.SetPanicOnFault(before)
		if r := recover(); r != nil {
			*err = fmt.Errorf("the search index is damaged: a panic with %s", panics.Describe(r))
		}
	}
}

// Checkpoint implements Sink.
func (i *index) Checkpoint() projections.Checkpoint { return i.cp }

// backgroundFailure returns an error if Bleve's background work has failed since the last call.
func (i *index) backgroundFailure() error {
	if err := takeBackgroundFailure(i.path(i.number)); err != nil {
		return fmt.Errorf("the search index could not be written in the background: %w", err)
	}
	return nil
}

// scorchOf returns the engine of an index.
func scorchOf(b bleve.Index) (*scorch.Scorch, error) {
	a, err := b.Advanced()
	if s, ok := a.(*scorch.Scorch); ok || err != nil {
		return s, err
	}
	return nil, errors.New("the index has another type")
}

// snapshotOf returns the present segments of an index, which stay until it is closed.
func snapshotOf(b bleve.Index) (*scorch.IndexSnapshot, error) {
	s, err := scorchOf(b)
	if err != nil {
		return nil, err
	}
	r, err := s.Reader()
	if now, ok := r.(*scorch.IndexSnapshot); err != nil || ok && now != nil {
		return now, err
	}
	return nil, ErrClosed
}

// Settled implements Sink. There is nothing to delete.
func (i *index) Settled() error { return nil }

// Alone implements Sink. An index of an older version is deleted when this one begins.
func (i *index) Alone() bool { return true }

// Reset implements Sink. The old index stays in use until the new one is there.
func (i *index) Reset() error {
	if i.beside {
		return errors.New("internal error: a rebuild of a search index was to begin again")
	}
	i.latest++
	o := &index{dir: i.dir, kind: i.kind, logger: i.logger}
	if err := o.create(i.latest); err != nil {
		return later("start a new search index", err, os.RemoveAll(o.path(i.latest)))
	}
	if err := i.setCurrent(o.number); err != nil {
		return later("start a new search index", err, o.Discard())
	}
	i.replace(o)
	return nil
}

// later returns an error for what is tried again.
func later(what string, err ...error) error {
	return &projections.RetryError{After: retryAfter, Err: fmt.Errorf("%s: %w", what, errors.Join(err...))}
}

// replace makes o the index in use and deletes the old one. What cannot be deleted is deleted at the next start. Another
// directory may belong to a rebuild in progress.
func (i *index) replace(o *index) {
	i.mu.Lock()
	old, dir := i.b, i.path(i.number)
	i.b, i.number, i.cp, i.written = o.b, o.number, o.cp, o.written
	i.summaries.of = nil
	i.mu.Unlock()
	i.broken = nil
	if err := errors.Join(closeIndex(old), os.RemoveAll(dir)); err != nil {
		i.logger.Warn("a replaced search index could not be deleted", attrIndex, i.kind.name, attrErr, err)
	}
}

// Beside implements Sink.
func (i *index) Beside() (projections.Sink, error) {
	i.latest++
	o := &index{dir: i.dir, kind: i.kind, logger: i.logger, beside: true}
	if err := o.create(i.latest); err != nil {
		return nil, err
	}
	return o, nil
}

// Swap implements Sink.
func (i *index) Swap(other projections.Sink) error {
	o, ok := other.(*index)
	if !ok || o.cp.Offset <= i.cp.Offset && o.cp != i.cp {
		return fmt.Errorf("internal error: the search index is at event %d, but its rebuild is at %+v", i.cp.Offset, other.Checkpoint())
	}
	// Flush it before it is named, so that it is complete after a crash.
	if err := o.flush(); err != nil {
		return later("write the new search index", err)
	}
	if err := i.setCurrent(o.number); err != nil {
		return later("use the new search index", err)
	}
	i.replace(o)
	return nil
}

// Discard implements Sink.
func (i *index) Discard() error {
	return errors.Join(closeIndex(i.b), os.RemoveAll(i.path(i.number)))
}

func closeIndex(b bleve.Index) (err error) {
	if b == nil { // a copy that did not arrive
		return nil
	}
	defer recovered(&err)()
	return b.Close()
}

// flush writes the checkpoint and waits until Bleve has written everything.
func (i *index) flush() (err error) {
	defer recovered(&err)()
	batch := i.b.NewBatch()
	done := make(chan error, 1)
	batch.SetPersistedCallback(func(err error) { done <- err })
	if err := i.write(batch, i.cp); err != nil {
		return err
	}
	select {
	case err := <-done:
		return err
	case <-time.After(closeWait):
		late := fmt.Errorf("the search index %s was not written to the disk within %v", i.kind.name, closeWait)
		return errors.Join(late, i.backgroundFailure())
	}
}

// Close writes the checkpoint and closes the index. The runner must have ended.
func (i *index) Close() error {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.closed {
		return nil
	}
	i.closed = true
	if err := i.flush(); err != nil {
		// Nothing is lost: the rest is read again from the last checkpoint.
		i.logger.Warn("the search index was not written completely", attrIndex, i.kind.name, attrErr, err)
	}
	return closeIndex(i.b)
}

// search runs a request.
func (i *index) search(ctx context.Context, r *bleve.SearchRequest) (res *bleve.SearchResult, err error) {
	i.mu.RLock()
	defer i.mu.RUnlock()
	if i.closed {
		return nil, ErrClosed
	}
	defer recovered(&err)()
	res, err = i.b.SearchInContext(ctx, r)
	if err != nil {
		return nil, fmt.Errorf("cannot search the %s: %w", i.kind.name, err)
	}
	return res, nil
}

func (i *index) documents() (uint64, error) {
	i.mu.RLock()
	defer i.mu.RUnlock()
	if i.closed {
		return 0, ErrClosed
	}
	return i.b.DocCount()
}
