package shell

import (
	"fmt"
	"sync"
	"time"

	"github.com/schollz/progressbar/v3"

	"parley/internal/base/progress"
	"parley/log/event"
)

// progressLine is how often progress is printed if there is no terminal.
const progressLine = 5 * time.Second

// Progress shows the progress of long work on stderr: as a bar on a terminal, otherwise as a line every 5 s. With
// --quiet it shows nothing.
type Progress struct {
	a    *Shell
	what string
	bar  *progressbar.ProgressBar
	next time.Time
	now  string // name of the current pass

	meter progress.Meter // the bar has its own

	mu sync.Mutex // for Stage and Done: an upload is read by another goroutine
}

// Progress returns a display for the progress of the work that what names.
func (a *Shell) Progress(what string) *Progress {
	return &Progress{a: a, what: what, next: time.Now().Add(progressLine)}
}

// Set shows how many events are done.
func (p *Progress) Set(done, total event.Offset) { p.Count(int64(done), int64(total), "events") }

// Count shows how many of total are done. A total of 0 means that it is not known.
func (p *Progress) Count(done, total int64, unit string) {
	switch {
	case p.a.Quiet:
	case Terminal(p.a.Stderr):
		if p.bar == nil {
			if total == 0 {
				total = -1 // the bar shows only activity
			}
			p.bar = progressbar.NewOptions64(total, progressbar.OptionSetWriter(Unguarded(p.a.Stderr)),
				progressbar.OptionSetDescription(p.what), progressbar.OptionThrottle(100*time.Millisecond),
				progressbar.OptionShowCount(), progressbar.OptionClearOnFinish())
		}
		if total > 0 && total != p.bar.GetMax64() {
			p.bar.ChangeMax64(total)
		}
		_ = p.bar.Set64(done) // an error in the display is not important
	default:
		now := time.Now()
		left := p.meter.Left(now, done, total)
		if now.After(p.next) {
			p.next = now.Add(progressLine)
			fmt.Fprintf(p.a.Stderr, "parley: %s: %s\n", p.what, progress.Describe(done, total, unit, left))
		}
	}
}

// Hint prints a line about the work on stderr, but not with --quiet.
func (p *Progress) Hint(format string, args ...any) {
	p.a.Hint("%s: %s", p.what, fmt.Sprintf(format, args...))
}

// Done removes the bar.
func (p *Progress) Done() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.bar != nil {
		_ = p.bar.Finish()
	}
}

// Waits says on stderr what the user waits for if that takes longer than progressLine. Call stop when it has ended.
func (a *Shell) Waits(format string, args ...any) (stop func() bool) {
	return time.AfterFunc(progressLine, func() { a.Hint(format, args...) }).Stop
}

// Pass shows how many rows of one pass over a file are done. Each pass has its own bar.
func (p *Progress) Pass(name string, done, rows int64) { p.Stage("rows, "+name, done, rows) }

// Bytes returns a function that shows how much of a file a pass has read.
func (p *Progress) Bytes(name string) func(done, size int64) {
	return func(done, size int64) { p.Stage("MiB, "+name, done>>20, size>>20) }
}

// Stage is Pass for any unit, which also tells the stages apart.
func (p *Progress) Stage(name string, done, total int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.now != name && p.bar != nil {
		_ = p.bar.Finish()
		p.bar = nil
	}
	p.now = name
	p.Count(done, total, name)
}
