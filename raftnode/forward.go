package raftnode

import (
	"bufio"
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"sync"

	"parley/log/event"
)

// forwarder is the calling side.
type forwarder struct {
	node *Node

	mu     sync.Mutex
	stream *Stream // the newest that was really opened
	closed bool
	work   sync.WaitGroup
}

func newForwarder(n *Node) *forwarder { return &forwarder{node: n} }

// Stream opens a stream to the leader of the term, and ends the previous one. If this node knows of no other node
// that leads, or is already in another term, the stream is closed from the start. The leader and the term are read
// one after the other, which is safe: the other node serves the stream only if it leads in exactly this term.
func (n *Node) Stream(term uint64) *Stream { return n.forward.open(term) }

func (f *forwarder) open(term uint64) *Stream {
	n := f.node
	f.mu.Lock()
	defer f.mu.Unlock()
	id, addr, ok := n.Leader()
	s := &Stream{f: f, leader: id, addr: addr, term: term, out: newOutbox(), calls: map[uint64]*call{}, ready: make(chan struct{}), ended: make(chan struct{})}
	s.ctx, s.cancel = context.WithCancel(n.ctx)
	if f.closed || !ok || id == n.cfg.ID || n.raft.CurrentTerm() != term {
		s.over = true
		s.cancel()
		return s
	}
	before := f.stream
	f.stream = s
	if before != nil {
		before.cancel() // its requests fail on its own goroutine, not under our lock
	}
	f.work.Go(func() {
		if before != nil {
			<-before.ended // the older stream must be closed first: see rule 3 above
		}
		s.run()
	})
	return s
}

// follow ends the stream to a node that is no longer the leader, so that nobody waits for its answers.
func (f *forwarder) follow() {
	id, addr, ok := f.node.Leader()
	term := f.node.raft.CurrentTerm()
	f.mu.Lock()
	s := f.stream
	if s == nil || (ok && s.leader == id && s.addr == addr && s.term == term) {
		f.mu.Unlock()
		return
	}
	f.stream = nil
	f.mu.Unlock()
	s.cancel()
}

// waiting returns the number of requests without an answer.
func (f *forwarder) waiting() int {
	f.mu.Lock()
	s := f.stream
	f.mu.Unlock()
	if s == nil {
		return 0
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.calls)
}

// connected reports whether a stream to the leader is open, and the leader has answered on it.
func (f *forwarder) connected() bool {
	f.mu.Lock()
	s := f.stream
	f.mu.Unlock()
	if s == nil {
		return false
	}
	select {
	case <-s.ready:
		return s.ctx.Err() == nil
	default:
		return false
	}
}

func (f *forwarder) close() {
	f.mu.Lock()
	f.closed = true
	s := f.stream
	f.mu.Unlock()
	if s != nil {
		s.cancel()
	}
	f.work.Wait()
}

// Stream carries requests to the leader of one term.
type Stream struct {
	f      *forwarder
	leader event.NodeID
	addr   string
	term   uint64
	ctx    context.Context
	cancel context.CancelFunc
	out    *outbox
	ready  chan struct{} // closed at the first frame from the other node
	greet  sync.Once
	ended  chan struct{} // closed when its goroutines have ended and its requests are answered

	mu    sync.Mutex
	next  uint64
	bytes int
	calls map[uint64]*call
	over  bool // no more requests are accepted

	refusals uint64 // the request that ends the refusals of a full queue; 0: the leader takes requests
	resume   bool   // the next request confirms that the refusals were read
}

type call struct {
	id   uint64
	size int
	sent bool // may have reached the leader
	done func([]byte, error)
}

// Forward sends a request to the leader, whose Serve handles it. Requests of a stream are served in the order of the
// calls. Forward never blocks. It calls done exactly once, possibly before it returns; done must not block. Errors
// are of class ErrNoLeader, ErrNotLeader (no effect), ErrUnknownOutcome (the leader or the stream to it was lost) or
// ErrBusy (no effect).
//
// After one of the first three, no later request of the stream takes effect, unless the request with the unknown
// outcome did. ErrBusy does not end the stream. The requests that were sent before it was known get the same answer,
// and so do new ones until all these answers have arrived.
func (s *Stream) Forward(payload []byte, done func([]byte, error)) {
	if err := s.submit(payload, done); err != nil {
		done(nil, err)
	}
}

// submit queues the request. If it returns an error, done will not be called.
func (s *Stream) submit(payload []byte, done func([]byte, error)) error {
	if len(payload) > maxFramePayload {
		return fmt.Errorf("cannot send a request of %d bytes to the leader; the maximum is %d: %w", len(payload), maxFramePayload, ErrBusy)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.over:
		return ErrNoLeader
	case s.refusals != 0 || len(s.calls) >= maxForwards || (s.bytes+len(payload) > maxForwardBytes && len(s.calls) > 0):
		return ErrBusy
	}
	s.next++
	c := &call{id: s.next, size: len(payload), done: done}
	s.calls[c.id] = c
	s.bytes += c.size
	status := byte(statusFollows)
	if s.resume {
		status, s.resume = statusResume, false
	}
	s.out.put(frame{id: c.id, status: status, payload: payload, sending: func() {
		s.mu.Lock()
		c.sent = true
		s.mu.Unlock()
	}})
	return nil
}

// run connects, then sends and receives until one of them fails. At the end it answers the remaining requests with an error.
func (s *Stream) run() {
	defer close(s.ended)
	defer s.cancel()
	n := s.f.node
	ctx, cancel := context.WithTimeout(s.ctx, dialTimeout)
	conn, err := n.dial(ctx, s.leader, s.addr, ProtocolForward)
	cancel()
	if err == nil {
		err = s.talk(conn)
	}
	s.mu.Lock()
	s.over = true
	left := make([]*call, 0, len(s.calls))
	for _, c := range s.calls {
		left = append(left, c)
	}
	s.calls = nil
	s.mu.Unlock()
	if s.ctx.Err() == nil {
		level := slog.LevelWarn
		if len(left) == 0 { // as after an ordinary stop of the leader
			level = slog.LevelInfo
		}
		n.logger.Log(s.ctx, level,
			"this node has lost its connection to the leader, and sends unanswered requests again",
			keyPeer, s.leader, "unanswered", len(left), keyError, err)
	}
	slices.SortFunc(left, func(a, b *call) int { return cmp.Compare(a.id, b.id) })
	for _, c := range left {
		if c.sent {
			n.metrics.forwardLost.Inc()
			c.done(nil, fmt.Errorf("send a request to node %s: %w: %w", s.leader, ErrUnknownOutcome, err))
		} else {
			c.done(nil, fmt.Errorf("send a request to node %s: %w: %w", s.leader, ErrNoLeader, err))
		}
	}
}

func (s *Stream) talk(conn net.Conn) error {
	defer conn.Close()
	ctx, cancel := context.WithCancelCause(s.ctx)
	stop := context.AfterFunc(ctx, func() { conn.Close() })
	defer stop()
	received := make(chan struct{})
	go func() {
		defer close(received)
		cancel(readFrames(conn, bufio.NewReaderSize(conn, 64<<10), s.answer))
	}()
	err := s.out.run(ctx, conn, binary.BigEndian.AppendUint64(nil, s.term), s.ready)
	cancel(err)
	conn.Close()
	<-received
	return context.Cause(ctx)
}

func (s *Stream) answer(f frame) error {
	s.greet.Do(func() { close(s.ready) })
	if f.id == 0 {
		return nil
	}
	s.mu.Lock()
	c := s.calls[f.id]
	delete(s.calls, f.id)
	if c != nil {
		s.bytes -= c.size
	}
	if f.status == statusBusy {
		s.refusals = s.next // nothing was sent since the first refusal was read
	}
	if f.id == s.refusals {
		s.refusals, s.resume = 0, true
	}
	s.mu.Unlock()
	if c == nil {
		return fmt.Errorf("the leader has answered request %d, which does not wait for an answer", f.id)
	}
	switch f.status {
	case statusOK:
		c.done(f.payload, nil)
	case statusNotLeader:
		c.done(nil, fmt.Errorf("send a request to node %s: %w", s.leader, ErrNotLeader))
	case statusBusy:
		c.done(nil, fmt.Errorf("send a request to node %s: %w", s.leader, ErrBusy))
	default:
		c.done(nil, fmt.Errorf("send a request to node %s: %w: the answer has the unknown status %d", s.leader, ErrUnknownOutcome, f.status))
	}
	return nil
}
