// Package panics keeps a bug in one request, job, archive feed or SIP connection from ending the node.
//
// Recorder.Contain is the one function that does so. It logs the stack, counts the panic, and returns an error. It
// contains a panic only if the rest of the node can be trusted afterwards. The process still ends:
//
//   - if the stack passes through the log, Raft, a projection's runner or store, or a fold (see vital);
//   - if the goroutine held a Mutex, because the data behind it may be half changed (see Mutex);
//   - on a goroutine that does not call Contain, such as those that deliver events to all clients.
//
// So code that can run below Contain follows three rules. It guards shared data with Mutex, RWMutex or Once. It
// releases slots, files and other resources with defer. It starts goroutines with WaitGroup or Group, or calls Contain
// on them.
//
// The value of a panic may contain what users wrote. Only its type is kept, and the message of a runtime error.
package panics

import (
	"context"
	"log/slog"
	"maps"
	"sync"
	"sync/atomic"
	"time"
)

// Kind is a kind of work that can fail alone. It is the label "place" of the metric.
type Kind string

// The kinds of work.
const (
	Request Kind = "request" // of HTTP, with the goroutines that it starts
	Job     Kind = "job"
	Feed    Kind = "feed"
	SIP     Kind = "sip"
	// Command is the leader's trial of a command on its scratch state. The sequencer can discard that state, so
	// this is the only kind that contains a panic of a fold.
	Command Kind = "command"
)

// Kinds lists all kinds.
var Kinds = []Kind{Request, Job, Feed, SIP, Command}

// Place says which work has panicked. Operators see it, so Name must not come from a user.
type Place struct {
	Kind Kind
	Name string // of the job or feed; may be empty
}

func (p Place) String() string {
	switch {
	case p.Name != "":
		return "the " + string(p.Kind) + " " + p.Name
	case p.Kind == Request:
		return "an HTTP request"
	case p.Kind == SIP:
		return "a SIP connection"
	}
	return "a " + string(p.Kind)
}

// LogMessage is the message of the error that the server log has for a contained panic.
const LogMessage = "a panic was contained; this is a bug in parley"

// logEvery is the least time between two stacks of one source in the server log, because each request may panic.
const logEvery = time.Minute

// source tells bugs apart.
type source struct {
	place    Place
	function string
}

// Recorder contains the panics of one node.
type Recorder struct {
	logger *slog.Logger

	mu      sync.Mutex
	records map[Place]Record
	logged  map[source]time.Time
}

// Record sums up the panics of a place.
type Record struct {
	Count    uint64
	Last     time.Time
	Function string // in which the last one began
}

// NewRecorder returns a recorder that has seen no panic.
func NewRecorder(logger *slog.Logger) *Recorder {
	return &Recorder{logger: logger, records: map[Place]Record{}, logged: map[source]time.Time{}}
}

// Contain returns the result of work, or a *Panic if work has panicked and the node can go on.
// http.ErrAbortHandler is no fault and goes on to the caller. So does every panic if r is nil, as it is outside a node.
func (r *Recorder) Contain(place Place, work func() error) (err error) {
	if r == nil {
		return work()
	}
	defer func() {
		value := recover()
		if value == nil {
			return
		}
		if isAbort(value) {
			panic(value)
		}
		p := capture(value)
		if part := p.vitalPart(); part != "" && place.Kind != Command {
			crash("a panic in "+part, p)
		}
		r.record(place, p)
		err = p
	}()
	return work()
}

// Run is Contain for work without a result.
func (r *Recorder) Run(place Place, work func()) error {
	return r.Contain(place, func() error {
		work()
		return nil
	})
}

func (r *Recorder) record(place Place, p *Panic) {
	contained.Add(1)
	from := source{place, p.function()}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.records[place] = Record{Count: r.records[place].Count + 1, Last: p.at, Function: from.function}
	if p.at.Sub(r.logged[from]) < logEvery {
		return
	}
	r.logged[from] = p.at
	r.logger.Error(LogMessage, "place", place.String(), "function", from.function, "panic", p.kind, "stack", p.stack())
}

// Records returns the places that have had a panic.
func (r *Recorder) Records() map[Place]Record {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.records)
}

var contained atomic.Uint64

// InProcess returns how many panics all recorders have contained. Tests expect 0.
func InProcess() uint64 { return contained.Load() }

// Last returns the stack of the last panic in this process, for a test that has expected none.
func Last() string {
	if p := lastCaught.Load(); p != nil {
		return p.kind + "\n" + p.stack()
	}
	return ""
}

type recorderKey struct{}

// NewContext returns a context that carries a recorder to the requests, jobs and feeds of a node.
func NewContext(ctx context.Context, r *Recorder) context.Context {
	return context.WithValue(ctx, recorderKey{}, r)
}

// From returns the recorder of a context, or nil.
func From(ctx context.Context) *Recorder {
	r, _ := ctx.Value(recorderKey{}).(*Recorder)
	return r
}

// InRequest is Contain for work that an HTTP request has started and does not wait for.
func InRequest(ctx context.Context, work func() error) error {
	return From(ctx).Contain(Place{Kind: Request}, work)
}
