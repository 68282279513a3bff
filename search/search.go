// Package search finds rooms and messages by their words. It maintains three Bleve indexes: over the names and
// descriptions of rooms, over messages, and over the contents of files. Each is a projection of the log and stores its
// own checkpoint. A new message can take a second to become searchable (Options.Linger), because of batches.
//
// An index that does not open, belongs to another log, or has a different format version is deleted and rebuilt from
// the log while the node runs. Until the rebuild ends, search results are incomplete, and those of Search.Find say so.
// A lack of file descriptors or disk space deletes no index.
//
// The index of messages has their texts in the form in which they are compared (words.FoldText). Only Search.Audit
// finds earlier versions, and messages that were posted while their category had the chat history off. Removed messages
// are deleted from the index. A node can copy that index from another one (Search.Send, Search.Receive).
package search

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"parley/internal/text/words"
	"parley/log/event"
	"parley/projections"
)

// Errors of queries.
var (
	// ErrInvalidQuery says that the query itself is invalid, for example because it has no word or is too long.
	ErrInvalidQuery = errors.New("invalid search")
	// ErrClosed says that the search is closed.
	ErrClosed = errors.New("the search is closed")
)

// Limits of queries.
const (
	MaxRooms      = 10_001 // in one answer; one more than the largest SearchLimit, which shows whether there are more
	MaxMessages   = 501    // in one answer; one more than a client gets, as above
	MaxQueryBytes = 1024   // UTF-8 bytes of search text

	maxWords        = words.MaxQueryTerms // different words in one search
	defaultMessages = 25
)

// Options of a Search. The zero value is valid.
type Options struct {
	Logger *slog.Logger  // nil: no log
	Linger time.Duration // how long a message may wait for others before it is indexed; 0: 1 s
	Within time.Duration // how long Find may search; 0: 2 s
	Hold   bool          // an empty index of messages stays so until Release, because a copy may save the work

	YieldTo projections.BusyReporter // while it is busy, the index of messages catches up more slowly; may be nil
}

// Search has the indexes with their runners.
type Search struct {
	src                   projections.Source
	rooms, messages       *index
	roomsRun, messagesRun *projections.Runner
	files                 *index
	filesRun              *projections.Runner
	within                time.Duration
	release               context.CancelFunc
}

// New opens the indexes in dir, creates missing ones, and follows the log until ctx ends or Close is called.
func New(ctx context.Context, dir string, src projections.Source, o Options) (*Search, error) {
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.Linger <= 0 {
		o.Linger = time.Second
	}
	if o.Within <= 0 {
		o.Within = 2 * time.Second
	}
	rooms, err := openIndex(filepath.Join(dir, roomsName), roomsKind(), o.Logger)
	if err != nil {
		return nil, err
	}
	messages, err := openIndex(filepath.Join(dir, messagesName), messagesKind(src), o.Logger)
	if err != nil {
		return nil, errors.Join(err, rooms.Close())
	}
	files, err := openIndex(filepath.Join(dir, filesName), filesKind(), o.Logger)
	if err != nil {
		return nil, errors.Join(err, rooms.Close(), messages.Close())
	}
	released, release := context.WithCancel(context.Background())
	if !o.Hold {
		release()
	}
	return &Search{
		src: src, rooms: rooms, messages: messages, files: files, within: o.Within, release: release,
		roomsRun: projections.Follow(ctx, src, rooms, projections.RunnerOptions{Name: "search_" + roomsName,
			Logger: o.Logger, ReuseRuns: true}),
		messagesRun: projections.Follow(ctx, held{src, released.Done()}, messages, projections.RunnerOptions{AfterImports: true,
			Name: "search_" + messagesName, Logger: o.Logger, MaxRun: 5 * projections.DefaultRun, Linger: o.Linger,
			YieldTo: o.YieldTo}),
		filesRun: projections.Follow(ctx, src, files, projections.RunnerOptions{Name: "search_" + filesName,
			Logger: o.Logger, Linger: o.Linger, YieldTo: o.YieldTo, ReuseRuns: true}),
	}, nil
}

// Runners returns the runners of the indexes of rooms, messages and files, in this order.
func (s *Search) Runners() []*projections.Runner {
	return []*projections.Runner{s.roomsRun, s.messagesRun, s.filesRun}
}

// Offset returns the last event that all indexes have.
func (s *Search) Offset() event.Offset {
	return min(s.roomsRun.Offset(), s.messagesRun.Offset(), s.filesRun.Offset())
}

// Lag returns how many committed events the slowest index has not read yet.
func (s *Search) Lag() uint64 { return max(s.roomsRun.Lag(), s.messagesRun.Lag(), s.filesRun.Lag()) }

// WaitFor returns when searches see the event at o.
func (s *Search) WaitFor(ctx context.Context, o event.Offset) error {
	for _, run := range s.Runners() {
		if err := run.WaitFor(ctx, o); err != nil {
			return err
		}
	}
	return nil
}

// WaitForRooms returns when room searches see the event at o.
func (s *Search) WaitForRooms(ctx context.Context, o event.Offset) error {
	return s.roomsRun.WaitFor(ctx, o)
}

// LogIsCurrent says that the log has everything that was committed before this start. See projections.Runner.
func (s *Search) LogIsCurrent() error {
	return errors.Join(s.roomsRun.LogIsCurrent(), s.messagesRun.LogIsCurrent(), s.filesRun.LogIsCurrent())
}

// Err returns why an index stopped, nil if none has.
func (s *Search) Err() error {
	return errors.Join(s.roomsRun.Err(), s.messagesRun.Err(), s.filesRun.Err())
}

// Rebuild rebuilds the indexes next to the present ones and replaces these. progress, which may be nil, gets the
// events done and the total for all.
func (s *Search) Rebuild(ctx context.Context, progress func(done, total event.Offset)) error {
	if progress == nil {
		progress = func(done, total event.Offset) {}
	}
	var earlier, last event.Offset // the events of the finished rebuilds, and of the present one
	runners := s.Runners()
	for i, run := range runners {
		err := run.Rebuild(ctx, func(done, total event.Offset) {
			last = total
			progress(earlier+done, earlier+event.Offset(len(runners)-i)*total)
		})
		if err != nil {
			return err
		}
		earlier += last
	}
	return nil
}

// Close ends the runners, writes what the indexes have in memory, and closes them.
func (s *Search) Close() error {
	_ = s.roomsRun.Close() // the reason of a stop was logged and is in Err
	_ = s.messagesRun.Close()
	_ = s.filesRun.Close()
	return errors.Join(s.rooms.Close(), s.messages.Close(), s.files.Close())
}

// Collectors returns parley_search_offset, parley_search_lag_events, parley_search_stopped and parley_search_documents.
func (s *Search) Collectors() []prometheus.Collector {
	return []prometheus.Collector{
		projections.NewCollector("parley_search", "index", s.Runners),
		&documents{s: s, desc: prometheus.NewDesc("parley_search_documents", "Rooms, messages or files in the index.",
			[]string{"index"}, nil)},
	}
}

type documents struct {
	s    *Search
	desc *prometheus.Desc
}

// Describe implements prometheus.Collector.
func (d *documents) Describe(ch chan<- *prometheus.Desc) { ch <- d.desc }

// Collect implements prometheus.Collector.
func (d *documents) Collect(ch chan<- prometheus.Metric) {
	for _, i := range []*index{d.s.rooms, d.s.messages, d.s.files} {
		if n, err := i.documents(); err == nil { // otherwise it is closed
			ch <- prometheus.MustNewConstMetric(d.desc, prometheus.GaugeValue, float64(n), "search_"+i.kind.name)
		}
	}
}

// QueryError is an error of class ErrInvalidQuery.
type QueryError struct {
	Reason string // what is wrong with the query
}

// Error returns the class and the reason.
func (e *QueryError) Error() string { return ErrInvalidQuery.Error() + ": " + e.Reason }

// Unwrap returns ErrInvalidQuery.
func (e *QueryError) Unwrap() error { return ErrInvalidQuery }

func invalid(format string, args ...any) error {
	return &QueryError{Reason: fmt.Sprintf(format, args...)}
}

// Versions returns the versions of the projections by name.
func (s *Search) Versions() map[string]int {
	return map[string]int{s.roomsRun.Name(): s.rooms.kind.version, s.messagesRun.Name(): s.messages.kind.version,
		s.filesRun.Name(): s.files.kind.version}
}
