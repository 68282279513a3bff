package cli

import (
	"fmt"
	"sync"
	"time"

	"github.com/schollz/progressbar/v3"

	"parley/log/event"
)

// progressLine is how often progress is printed if there is no terminal.
const progressLine = 5 * time.Second

// progress shows the progress of long work on stderr: as a bar on a terminal, otherwise as a line every 5 s. With
// --quiet it shows nothing.
type progress struct {
	a    *app
	what string
	bar  *progressbar.ProgressBar
	next time.Time
	now  string // name of the current pass

	mu sync.Mutex // for stage and done: an upload is read by another goroutine
}

func (a *app) progress(what string) *progress {
	return &progress{a: a, what: what, next: time.Now().Add(progressLine)}
}

func (p *progress) set(done, total event.Offset) { p.count(int64(done), int64(total), "events") }

// count shows how many of total are done. A total of 0 means that it is not known.
func (p *progress) count(done, total int64, unit string) {
	switch {
	case p.a.quiet:
	case terminal(p.a.stderr):
		if p.bar == nil {
			if total == 0 {
				total = -1 // the bar shows only activity
			}
			p.bar = progressbar.NewOptions64(total, progressbar.OptionSetWriter(unguarded(p.a.stderr)),
				progressbar.OptionSetDescription(p.what), progressbar.OptionThrottle(100*time.Millisecond),
				progressbar.OptionShowCount(), progressbar.OptionClearOnFinish())
		}
		_ = p.bar.Set64(done) // an error in the display is not important
	default:
		if now := time.Now(); now.After(p.next) {
			p.next = now.Add(progressLine)
			if total == 0 {
				fmt.Fprintf(p.a.stderr, "parley: %s: %d %s\n", p.what, done, unit)
				return
			}
			fmt.Fprintf(p.a.stderr, "parley: %s: %d of %d %s\n", p.what, done, total, unit)
		}
	}
}

// done removes the bar.
func (p *progress) done() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.bar != nil {
		_ = p.bar.Finish()
	}
}

// waits says on stderr what the user waits for if that takes longer than progressLine. Call stop when it has ended.
func (a *app) waits(format string, args ...any) (stop func() bool) {
	return time.AfterFunc(progressLine, func() { a.hint(format, args...) }).Stop
}

// pass shows how many rows of one pass over a file are done. Each pass has its own bar.
func (p *progress) pass(name string, done, rows int64) { p.stage("rows, "+name, done, rows) }

// bytes returns a function that shows how much of a file a pass has read.
func (p *progress) bytes(name string) func(done, size int64) {
	return func(done, size int64) { p.stage("MiB, "+name, done>>20, size>>20) }
}

// stage is pass for any unit, which also tells the stages apart.
func (p *progress) stage(name string, done, total int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.now != name && p.bar != nil {
		_ = p.bar.Finish()
		p.bar = nil
	}
	p.now = name
	p.count(done, total, name)
}
