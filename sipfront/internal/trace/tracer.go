// Package trace writes the SIP messages of one user or one address without credentials, names and texts. Redact is its
// pure core. A Tracer selects the messages of a node, and never makes a client wait: it copies what it selects into a
// bounded queue, and counts what does not fit.
package trace

import (
	"context"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"parley/internal/base/panics"
	"parley/internal/front/siptrace"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/flow"
)

// maxTraces is the maximum number of traces of a node at a time.
const maxTraces = 4

// Tracer has the running traces of a node. Without one, each of its methods for connections is one atomic read.
type Tracer struct {
	Node event.NodeID
	// UserOf returns the user in a From or To value, in the form of the log.
	UserOf func(value []byte) event.Principal

	mu      panics.Mutex // for changes of running
	running atomic.Pointer[[]*selection]
}

func (t *Tracer) selections() []*selection {
	if all := t.running.Load(); all != nil {
		return *all
	}
	return nil
}

// On reports whether a trace is running.
func (t *Tracer) On() bool { return len(t.selections()) > 0 }

// Received is told each message of a peer, before it is handled.
func (t *Tracer) Received(c *flow.Conn, m *flow.Message) {
	for _, s := range t.selections() {
		s.received(c, m)
	}
}

// Sent is told the bytes of complete messages to a peer. It may be called with the lock of the connection.
func (t *Tracer) Sent(c *flow.Conn, messages []byte) {
	for _, s := range t.selections() {
		s.sent(c, messages)
	}
}

// Refused is told why a request of a user was refused. The cause must have nothing of the request.
func (t *Tracer) Refused(c *flow.Conn, user event.Principal, cause string) {
	for _, s := range t.selections() {
		s.refused(c, user, cause)
	}
}

// Closed is told the end of a connection. user is that of a connection that is not shared, or empty.
func (t *Tracer) Closed(c *flow.Conn, user event.Principal, cause string) {
	for _, s := range t.selections() {
		s.closed(c, user, cause)
	}
}

// Failed is told why a connection was not accepted. The cause must have nothing that the peer has sent.
func (t *Tracer) Failed(peer net.Addr, transport, cause string) {
	for _, s := range t.selections() {
		s.failed(peer, transport, cause)
	}
}

func (t *Tracer) add(s *selection) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.selections()) >= maxTraces {
		return chat.Refuse(chat.CodeConflict, "%d traces are running on this node; end one of them", maxTraces)
	}
	t.running.Store(new(append(slices.Clone(t.selections()), s)))
	return nil
}

func (t *Tracer) remove(s *selection) {
	t.mu.Lock()
	defer t.mu.Unlock()
	others := slices.DeleteFunc(slices.Clone(t.selections()), func(other *selection) bool { return other == s })
	t.running.Store(&others)
}

// Run is a siptrace.Source.
func (t *Tracer) Run(ctx context.Context, r siptrace.NodeRequest, emit func(siptrace.Record) error) error {
	s, err := newSelection(r, t.UserOf)
	if err != nil {
		return err
	}
	if err := t.add(s); err != nil {
		return err
	}
	defer t.remove(s)
	out := writer{node: t.Node, key: r.Key, from: s, emit: emit}
	end := time.NewTimer(time.Duration(r.Seconds) * time.Second)
	defer end.Stop()
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for err = out.write(siptrace.Record{Kind: siptrace.Started}); err == nil; {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case o := <-s.queue:
			err = out.observation(o)
		case <-tick.C:
			err = out.tick()
		case <-end.C:
			t.remove(s)
			return out.finish()
		}
	}
	return err
}

// writer turns the observations of a trace into records.
type writer struct {
	node event.NodeID
	key  []byte
	from *selection
	emit func(siptrace.Record) error
	last time.Time // of the last record
}

func (w *writer) write(r siptrace.Record) error {
	w.last = time.Now()
	if r.At == "" {
		r.At = siptrace.Time(w.last)
	}
	r.Node = w.node
	return w.emit(r)
}

func (w *writer) observation(o observation) error {
	w.from.queued.Add(-int64(len(o.message.Raw)))
	r := siptrace.Record{At: siptrace.Time(o.at), Kind: o.kind, Transport: o.transport, Anonymous: o.anonymous,
		Peer: (&redactor{key: w.key}).hostPort(o.peer.String()), Text: o.cause}
	if o.kind == siptrace.Received || o.kind == siptrace.Sent {
		r.Text, r.Ignored = Redact(w.key, o.message)
	}
	return w.write(r)
}

// tick reports what was dropped since the last tick, so that a trace that is interrupted has the numbers too.
func (w *writer) tick() error {
	for cause := range dropCauses {
		count := int(w.from.dropped[cause].Swap(0))
		if count == 0 {
			continue
		}
		if err := w.write(siptrace.Record{Kind: siptrace.Dropped, Count: count, Text: dropCauses[cause]}); err != nil {
			return err
		}
	}
	if time.Since(w.last) < siptrace.AliveEvery {
		return nil
	}
	return w.write(siptrace.Record{Kind: siptrace.Alive})
}

func (w *writer) finish() error {
	for len(w.from.queue) > 0 {
		if err := w.observation(<-w.from.queue); err != nil {
			return err
		}
	}
	if err := w.tick(); err != nil {
		return err
	}
	return w.write(siptrace.Record{Kind: siptrace.Ended})
}
