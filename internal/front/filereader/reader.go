// Package filereader reads the contents of files in a child process, so that no file can hurt a node.
//
// The child is this program under another name (see child.go). It reads one file and ends. Before it looks at the file,
// it loads what it needs and confines itself. After that it can only compute, read that file, and answer.
package filereader

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"time"

	"parley/internal/text/filetext"
)

// Config has the settings of a Reader.
type Config struct {
	// CacheDir keeps the compiled PDF library (about 21 MB), and nothing of any file. It is created when needed, and
	// may be deleted at any time. Without it, each PDF file costs some seconds more.
	CacheDir string
	// Logger learns why a child failed. It may be nil.
	Logger *slog.Logger
}

// limits bound one child.
type limits struct {
	ProcessorSeconds uint64
	MemoryBytes      uint64        // beyond what the child has when it is ready
	Idle             time.Duration // in which the child neither runs nor waits for a processor or a disk
}

var defaultLimits = limits{ProcessorSeconds: 20, MemoryBytes: 768 << 20, Idle: 20 * time.Second}

// The nice values of children. On a processor that chat fills, they get about 10 % and 1.5 % of the time.
const (
	urgentNiceness     = 10
	backgroundNiceness = 19
)

// maxExtension keeps the argument of a child short. No type of file has a longer extension.
const maxExtension = 32

// A Reader reads one file at a time. It has no process and no goroutine between two files, and needs no closing.
type Reader struct {
	config Config
	limits limits
	queue  queue

	// Tests have children that misbehave, and that do not yield to other tests.
	childName      string
	urgentNiceness int
}

// New returns a Reader.
func New(config Config) *Reader {
	if config.Logger == nil {
		config.Logger = slog.New(slog.DiscardHandler)
	}
	return &Reader{config: config, limits: defaultLimits, childName: childName, urgentNiceness: urgentNiceness}
}

// Read returns the text of content, a regular file, whose offset it neither uses nor changes. A call is urgent if
// somebody waits for it: it interrupts other calls, and its child yields less to other processes.
//
// A file that crashes the child or reaches a limit has the outcome filetext.Failed. An error says nothing about the
// file: the child could not start, or ctx has ended. Try again later.
func (r *Reader) Read(ctx context.Context, content *os.File, extension string, urgent bool) (filetext.Result, error) {
	return r.queue.run(ctx, urgent, func(ctx context.Context) (filetext.Result, error) {
		return r.read(ctx, content, extension, urgent)
	})
}

func (r *Reader) read(ctx context.Context, content *os.File, extension string, urgent bool) (filetext.Result, error) {
	if len(extension) > maxExtension {
		extension = ""
	}
	job := task{Extension: extension, Niceness: backgroundNiceness, Limits: r.limits}
	if urgent {
		job.Niceness = r.urgentNiceness
	}
	if !beginsLikePDF(content) {
		result, err := r.runChild(ctx, content, job)
		if err != nil || result.Outcome != needsPDF {
			return result, err
		}
	}
	return r.readWithPDF(ctx, content, job)
}

// beginsLikePDF only saves the child that would answer needsPDF.
func beginsLikePDF(content *os.File) bool {
	head := make([]byte, len("%PDF-"))
	_, err := content.ReadAt(head, 0)
	return err == nil && bytes.Equal(head, []byte("%PDF-"))
}

// readWithPDF runs a child that has the PDF library. A damaged cache or a full disk only makes that slower.
func (r *Reader) readWithPDF(ctx context.Context, content *os.File, job task) (filetext.Result, error) {
	job.WithPDF = true
	if r.config.CacheDir == "" {
		return r.runChild(ctx, content, job)
	}
	cache, err := prepareCache(r.config.CacheDir)
	if err == nil {
		job.CacheDir = cache
		var result filetext.Result
		result, err = r.runChild(ctx, content, job)
		if err == nil || ctx.Err() != nil {
			return result, err
		}
		err = errors.Join(err, os.RemoveAll(cache))
	}
	r.config.Logger.Warn("reading a PDF file without the cache of the PDF library", "error", err)
	job.CacheDir = ""
	return r.runChild(ctx, content, job)
}

func startError(cause error) error {
	return fmt.Errorf("cannot start the process that reads files: %w", cause)
}
