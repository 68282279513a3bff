// Package auditlog is how tests read the audit log of a running node or front.
//
// A client can have its answer before the event is there: sign-ins, refusals and ends of sessions are written in the
// background, and a follower gets each event later than the leader. So a test awaits the events that it expects. To
// show that an action has left no event, it first awaits the event of a later action that takes the same path.
package auditlog

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/log/event"
)

const (
	timeout      = 2 * time.Minute
	longestPause = 500 * time.Millisecond // a read may start a process
)

// Query selects events of an audit log, in the form E. Each use reads the log again.
type Query[E any] struct {
	t    testing.TB
	read func() []E
}

// New selects the events that read returns.
func New[E any](t testing.TB, read func() []E) Query[E] { return Query[E]{t, read} }

// Log is an audit log in this process, such as a *log.Log.
type Log interface {
	Read(from event.Offset, maxEvents int) ([]event.Envelope, error)
}

// All selects all events of a log.
func All(t testing.TB, log Log) Query[event.Envelope] { return From(t, log, 1) }

// From selects the events of a log from an offset on.
func From(t testing.TB, log Log, first event.Offset) Query[event.Envelope] {
	return New(t, func() (events []event.Envelope) {
		for next := first; ; next = events[len(events)-1].Offset + 1 {
			run, err := log.Read(next, 512)
			if err != nil {
				t.Fatalf("read the audit log at %d: %v", next, err)
			}
			if len(run) == 0 {
				return events
			}
			events = append(events, run...)
		}
	})
}

// Of selects the events of one type, such as *event.Posted.
func Of[E event.Event](t testing.TB, log Log) Query[E] {
	return New(t, func() (events []E) {
		for _, envelope := range All(t, log).Now() {
			if e, ok := envelope.Event.(E); ok {
				events = append(events, e)
			}
		}
		return events
	})
}

// Lines selects the lines that contain all the texts. dump returns the output of `parley log dump` or /log/events.
func Lines(t testing.TB, dump func() string, texts ...string) Query[string] {
	query := New(t, func() []string { return slices.Collect(strings.Lines(dump())) })
	for _, text := range texts {
		query = query.Where(func(line string) bool { return strings.Contains(line, text) })
	}
	return query
}

// Decode turns lines of JSON into values.
func Decode[E any](lines Query[string]) Query[E] {
	return New(lines.t, func() (events []E) {
		for _, line := range lines.Now() {
			var e E
			if err := json.Unmarshal([]byte(line), &e); err != nil {
				lines.t.Fatalf("the audit log has the line %q: %v", line, err)
			}
			events = append(events, e)
		}
		return events
	})
}

// Where selects the events that match.
func (q Query[E]) Where(match func(E) bool) Query[E] {
	return New(q.t, func() (events []E) {
		for _, e := range q.Now() {
			if match(e) {
				events = append(events, e)
			}
		}
		return events
	})
}

// Await returns all selected events as soon as there are at least n. It ends the test if they do not come.
func (q Query[E]) Await(n int) []E {
	q.t.Helper()
	deadline := time.Now().Add(timeout)
	for pause := 2 * time.Millisecond; ; pause = min(2*pause, longestPause) {
		events := q.Now()
		if len(events) >= n {
			return events
		}
		if time.Now().After(deadline) {
			q.t.Fatalf("after %v the audit log has %d of %d expected events: %+v", timeout, len(events), n, events)
		}
		time.Sleep(pause)
	}
}

// AwaitExactly is Await, and also ends the test if there are more than n events by then.
func (q Query[E]) AwaitExactly(n int) []E {
	q.t.Helper()
	events := q.Await(n)
	if len(events) > n {
		q.t.Fatalf("the audit log has %d such events, want %d: %+v", len(events), n, events)
	}
	return events
}

// Already ends the test unless there are exactly n events now. It tests the promise that a read is recorded before its
// content is sent.
func (q Query[E]) Already(n int) []E {
	q.t.Helper()
	events := q.Now()
	if len(events) != n {
		q.t.Fatalf("the audit log has %d such events, want %d: %+v", len(events), n, events)
	}
	return events
}

// Now returns the selected events without waiting. It is for a count before an action, for absence, and for the
// record of a read whose content has arrived.
func (q Query[E]) Now() []E { return q.read() }
