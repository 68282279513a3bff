// Package filereading has the leader's jobs that give each shared file its one event.FileRead.
package filereading

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync/atomic"
	"time"

	"parley/internal/base/jobs"
	"parley/internal/rules/chatcmd"
	"parley/internal/text/filetext"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/files"
)

// Pool is the pool, as its leader sees it.
type Pool interface {
	State() *chat.State
	Submit(context.Context, chat.Command) (chat.Outcome, error)
	// Busy reports whether people wait for the node.
	Busy() bool
}

// List is the list of files.
type List interface {
	Get(event.FileID) (files.File, bool, error)
	NewestUnread(after, upTo event.Offset) (files.File, bool, error)
	Revision() (event.Offset, error)
}

// Config has the parts of a node that the jobs use.
type Config struct {
	Pool Pool
	List List
	// Listed returns the offset up to which List has the events.
	Listed func() event.Offset
	// Settle waits until List and the state have all events that are committed on this node.
	Settle func(context.Context) error
	// IndexLags reports whether the search index is far behind.
	IndexLags func() bool
	// Open returns the content of a file, which it may have to fetch.
	Open func(context.Context, *files.File) (*os.File, error)
	// Read is the method of a filereader.Reader.
	Read func(ctx context.Context, content *os.File, extension string, urgent bool) (filetext.Result, error)
	// Lexicons returns the compiled terms of content policies.
	Lexicons func() *chat.Lexicons
}

const (
	runFor       = time.Second / 4 // a run begins no further file after this time
	restFactor   = 3               // so earlier files take at most a quarter of the time
	mostYields   = 10              // runs in a row that a busy pool skips: it may be busy all day
	mostAttempts = 20              // to record one text
)

// Jobs returns two jobs, so that an upload never waits for its turn among earlier files.
func Jobs(c Config) []jobs.Job {
	uploads := &worker{Config: c, urgent: true, queue: queue{newestUnread: c.newestUnread, retryAfter: 5 * time.Second}}
	earlier := &worker{Config: c, queue: queue{newestUnread: c.newestUnread, retryAfter: time.Minute}}
	return []jobs.Job{
		{Name: "file-reading", Does: "reads the contents of uploaded files",
			Every: runFor, LeaderOnly: true, Confidential: true, // an error can name a content policy
			Run: uploads.readSome, Reset: uploads.reset, Remark: uploads.lastUnreachable},
		{Name: "earlier-files", Does: "reads the contents of imported and earlier files",
			Every: time.Second, Rest: restFactor, LeaderOnly: true,
			Run: earlier.readGently, Reset: earlier.reset, Remark: earlier.lastUnreachable},
	}
}

func (c Config) newestUnread(s span) (files.File, bool, error) {
	return c.List.NewestUnread(s.after, s.upTo)
}

// A worker does the runs of one job.
type worker struct {
	Config
	urgent bool // it takes the files that users have uploaded while reading was on; otherwise all other files
	queue  queue
	yields int // runs in a row that were skipped

	unreachable atomic.Pointer[remark]
}

type remark struct {
	at  time.Time
	err error
}

func (w *worker) reset() { w.queue.reset() }

func (w *worker) lastUnreachable() (time.Time, error) {
	if last := w.unreachable.Load(); last != nil {
		return last.at, last.err
	}
	return time.Time{}, nil
}

// readGently is readSome for files that nobody waits for. It yields to a busy pool.
func (w *worker) readGently(ctx context.Context) error {
	if (w.Pool.Busy() || w.IndexLags()) && w.yields < mostYields {
		w.yields++
		return jobs.ErrNotDue
	}
	w.yields = 0
	return w.readSome(ctx)
}

// readSome reads files until none is left or the run is over. No file is tried twice in a row, so none holds up others.
func (w *worker) readSome(ctx context.Context) error {
	result := jobs.ErrNotDue
	for began := time.Now(); time.Since(began) < runFor && ctx.Err() == nil; {
		s := w.Pool.State()
		if !s.ReadsFiles() {
			return nil
		}
		w.queue.extend(w.spanOf(s))
		file, found, err := w.queue.next(time.Now())
		if err != nil {
			return err
		}
		if !found {
			break
		}
		if isNew := !file.Imported && s.ReadFilesAt(file.Offset); isNew != w.urgent {
			continue
		}
		switch err := w.readOne(ctx, &file); {
		case errors.Is(err, errUnreachable):
			w.queue.leaveOver(file.Offset, time.Now())
			w.unreachable.Store(&remark{time.Now(), err})
		case errors.Is(err, errTurnedOff):
			w.queue.leaveOver(file.Offset, time.Now())
		case err != nil:
			w.queue.leaveOver(file.Offset, time.Now())
			return err
		default:
			result = nil
		}
	}
	if !w.queue.hasLeftovers() {
		return nil
	}
	return result // a run that only waits for a retry is no success
}

// spanOf returns the uploads that may be the worker's, as far as both the state and the list know them.
func (w *worker) spanOf(s *chat.State) span {
	all := span{upTo: min(s.Offset(), w.Listed())}
	if w.urgent {
		all.after = s.FileReadingBegan()
	}
	return all
}

var (
	errUnreachable = errors.New("its content cannot be reached")
	errTurnedOff   = errors.New("the reading of files was turned off meanwhile")
)

func (w *worker) readOne(ctx context.Context, file *files.File) error {
	content, err := w.Open(ctx, file)
	if err != nil {
		return fmt.Errorf("file %s waits, because %w: %w", file.ID, errUnreachable, err)
	}
	defer content.Close() //nolint:errcheck // read only
	result, err := w.Read(ctx, content, file.Extension, w.urgent)
	if err != nil {
		return err
	}
	return w.record(ctx, file, result)
}

// record submits the text. It tries again if files or content policies have changed in between.
func (w *worker) record(ctx context.Context, file *files.File, result filetext.Result) (err error) {
	command := chatcmd.RecordFileRead{
		File: file.ID, Upload: file.Offset, Room: file.Room, Uploader: file.By, UploadedAt: file.At,
		Imported: file.Imported, Reader: filetext.Version,
		Outcome: event.FileOutcome(result.Outcome), Text: result.Text,
		IsMedia: event.IsMedia(file.Type) && w.Pool.State().Uses(event.Format08),
	}
	for range mostAttempts {
		if err = w.submitIfUnread(ctx, command); !errors.Is(err, chat.ErrConflict) {
			break
		}
	}
	return err
}

func (w *worker) submitIfUnread(ctx context.Context, command chatcmd.RecordFileRead) (err error) {
	if err := w.Settle(ctx); err != nil {
		return err
	}
	if !w.Pool.State().ReadsFiles() {
		return errTurnedOff
	}
	if w.urgent { // content policies apply to no other files
		command.Matches, err = w.Pool.State().MatchFile(w.Lexicons(), &command)
		if err != nil {
			return err
		}
	}
	if command.FilesRevision, err = w.List.Revision(); err != nil {
		return err
	}
	file, exists, err := w.List.Get(command.File)
	if err != nil || !exists || file.Offset != command.Upload || file.Read != 0 {
		return err
	}
	_, err = w.Pool.Submit(ctx, &command)
	return err
}
