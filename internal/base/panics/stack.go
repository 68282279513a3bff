package panics

import (
	"errors"
	"fmt"
	"net/http"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"time"
)

// Panic is what may be told of a panic: it has neither the value nor the arguments of the calls.
type Panic struct {
	kind   string          // the type of the value, or the message of a runtime error
	frames []runtime.Frame // innermost first, followed by those of the goroutines that have waited for it
	at     time.Time
}

func (p *Panic) Error() string {
	return "internal error: a panic in " + p.function() + "; the server log of the node has the stack"
}

// Describe returns what may be told of the value of a panic. It is for libraries that panic at bad data.
func Describe(value any) string {
	if err, ok := value.(runtime.Error); ok {
		return err.Error()
	}
	return fmt.Sprintf("a value of type %T", value)
}

var (
	caught     atomic.Uint32 // panics that this process has recovered from, also if only to pass them on
	lastCaught atomic.Pointer[Panic]
)

// capture describes the present panic. It must be called by the deferred function that has recovered value, while the
// frames that panicked are still on the stack.
func capture(value any) *Panic {
	p := &Panic{kind: Describe(value), frames: panickingFrames(), at: time.Now()}
	if relayed, ok := value.(*Panic); ok {
		p.kind, p.frames = relayed.kind, slices.Concat(relayed.frames, p.frames)
	}
	lastCaught.Store(p)
	caught.Add(1)
	return p
}

func panickingFrames() []runtime.Frame {
	callers := make([]uintptr, 64)
	count := runtime.Callers(0, callers)
	for count == len(callers) {
		callers = make([]uintptr, 2*count)
		count = runtime.Callers(0, callers)
	}
	_, frames := splitAtPanic(callers[:count])
	return frames
}

// splitAtPanic divides a stack into the deferred calls that its panic has begun, and the rest. A stack without a panic
// has no deferred calls.
func splitAtPanic(callers []uintptr) (deferred, rest []runtime.Frame) {
	var all []runtime.Frame
	for frames, more := runtime.CallersFrames(callers), true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		all = append(all, frame)
	}
	start := slices.IndexFunc(all, func(f runtime.Frame) bool { return f.Function == "runtime.gopanic" })
	return all[:start+1], all[start+1:]
}

// isAbort reports whether a handler panics on purpose, to end its connection.
func isAbort(value any) bool {
	err, _ := value.(error)
	return errors.Is(err, http.ErrAbortHandler)
}

// function returns the innermost function outside the standard library.
func (p *Panic) function() string {
	for _, frame := range p.frames {
		root, _, hasPath := strings.Cut(frame.Function, "/")
		if root == "parley" || hasPath && strings.Contains(root, ".") || strings.HasPrefix(root, "main.") {
			return frame.Function
		}
	}
	return "the standard library"
}

func (p *Panic) stack() string {
	const mostFrames = 100
	var text strings.Builder
	for _, frame := range p.frames[:min(len(p.frames), mostFrames)] {
		fmt.Fprintf(&text, "%s\n\t%s:%d\n", frame.Function, frame.File, frame.Line)
	}
	return text.String()
}

// vital has the beginnings of the names of functions that no contained panic may pass through. What they work on must
// be equal on all nodes, and a restart recovers it from the disk. They need not use Mutex.
var vital = []struct{ prefix, part string }{
	{"parley/log.", "the log"},
	{"parley/log/compaction.", "the log"},
	{"parley/log/guard.", "the log"},
	{"parley/raftnode.", "Raft"},
	{"parley/raftnode/", "Raft"},
	{"parley/projections.(*Runner).", "a projection"},
	{"parley/projections.(*Store).", "a projection"},
	{"parley/projections/chat/internal/state.(*State).Fold", "a fold"},
	{"parley/projections/chat/internal/state.Fold", "a fold"},
	{"github.com/cockroachdb/pebble", "a store"},
}

// vitalPart returns the part of the node that the panic has passed through, or "" if it can be contained.
func (p *Panic) vitalPart() string {
	for _, frame := range p.frames {
		for _, v := range vital {
			if strings.HasPrefix(frame.Function, v.prefix) {
				return v.part
			}
		}
	}
	return ""
}

// crash ends the process as an unrecovered panic does. It panics on a new goroutine, where no caller can recover.
func crash(reason string, p *Panic) {
	go panic(fmt.Sprintf("the node ends after %s: %s\n%s", reason, p.kind, p.stack()))
	select {}
}
