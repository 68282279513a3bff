package raftnode

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"sync"

	"parley/log/event"
)

// inbound is the serving side.
type inbound struct {
	node *Node

	mu      sync.Mutex
	streams map[event.NodeID]*serveStream // the newest of each peer
	closed  bool
	work    sync.WaitGroup
}

type serveStream struct {
	conn   net.Conn
	read   chan struct{} // closed once no more requests come from it
	cancel context.CancelFunc
}

func newInbound(n *Node) *inbound { return &inbound{node: n, streams: map[event.NodeID]*serveStream{}} }

// errNotMember ends the streams of a node that was removed from the pool. Its certificate is still valid, but it
// serves no clients.
var errNotMember = errors.New("the node is not a member of the pool")

// accept serves a stream of a member. Each peer has one stream. A new one ends the previous one, and is served only
// after all requests that arrived on the previous one were passed to its handler, so that they keep their order.
func (b *inbound) accept(conn net.Conn, from event.NodeID) {
	if b.node.member(from) == nil {
		b.node.logger.Warn("refused the requests of another node", keyPeer, from, keyError, errNotMember)
		conn.Close()
		return
	}
	ctx, cancel := context.WithCancel(b.node.ctx)
	s := &serveStream{conn: conn, read: make(chan struct{}), cancel: cancel}
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.closed {
		cancel()
		conn.Close()
		return
	}
	before := b.streams[from]
	b.streams[from] = s
	b.work.Go(func() {
		defer cancel()
		if before != nil {
			before.cancel()
			before.conn.Close()
			<-before.read
		}
		b.serve(ctx, s, from)
		b.mu.Lock()
		if b.streams[from] == s {
			delete(b.streams, from)
		}
		b.mu.Unlock()
	})
}

func (b *inbound) serve(ctx context.Context, s *serveStream, from event.NodeID) {
	n := b.node
	out := newOutbox()
	stop := context.AfterFunc(ctx, func() { s.conn.Close() })
	defer stop()
	written := make(chan struct{})
	go func() {
		defer close(written)
		if err := out.run(ctx, s.conn, nil, nil); err != nil {
			s.cancel()
		}
	}()
	// Serve is called before the term is checked for the first time, so that the handler cannot belong to a later
	// leadership than the one that was checked.
	var handle Handler
	if n.cfg.Serve != nil {
		handle = n.cfg.Serve(from)
	}
	out.put(frame{}) // ready
	var mu sync.Mutex
	unanswered, bytes := 0, 0
	full := false // a request was refused because of a full queue, and the caller has not confirmed it
	r := bufio.NewReaderSize(s.conn, 64<<10)
	term, err := readTerm(s.conn, r)
	refused := false // after one request is refused, all later ones are refused too
	take := func(f frame) error {
		// The check also runs for keepalives, so a node that is removed while it is connected is soon disconnected.
		if n.member(from) == nil {
			return errNotMember
		}
		if f.id == 0 {
			return nil
		}
		if refused = refused || handle == nil || !n.IsLeader() || n.raft.CurrentTerm() != term; refused {
			out.put(frame{id: f.id, status: statusNotLeader})
			return nil
		}
		mu.Lock()
		if full = full && f.status == statusFollows; full {
			mu.Unlock()
			out.put(frame{id: f.id, status: statusBusy})
			return nil
		}
		unanswered++
		bytes += len(f.payload)
		tooMuch := unanswered > maxForwards || (bytes > maxForwardBytes && unanswered > 1)
		mu.Unlock()
		if tooMuch {
			return errors.New("the node has sent too many requests without waiting for answers")
		}
		n.metrics.served.Inc()
		var once sync.Once
		handle(f.payload, func(answer []byte, err error) {
			once.Do(func() {
				mu.Lock()
				unanswered--
				bytes -= len(f.payload)
				full = full || errors.Is(err, ErrBusy)
				mu.Unlock()
				out.put(frame{id: f.id, status: statusOf(err), payload: answer})
			})
		})
		return nil
	}
	if err == nil {
		err = readFrames(s.conn, r, take)
	}
	close(s.read)
	if ctx.Err() == nil && !errors.Is(err, io.EOF) {
		n.logger.Warn("lost the connection on which another node sends requests to this leader", keyPeer, from, keyError, err)
	}
	s.cancel()
	<-written
	s.conn.Close()
}

func statusOf(err error) byte {
	switch {
	case err == nil:
		return statusOK
	case errors.Is(err, ErrNotLeader):
		return statusNotLeader
	case errors.Is(err, ErrBusy):
		return statusBusy
	}
	return statusUnknown
}

func (b *inbound) close() {
	b.mu.Lock()
	b.closed = true
	for _, s := range b.streams {
		s.cancel()
		s.conn.Close()
	}
	b.mu.Unlock()
	b.work.Wait()
}
