package raftnode

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"parley/log/event"
	"parley/raftnode/suffrage"
)

// inbox passes the calls of other nodes to raft's main loop, the only goroutine that may change term, state and log.
// The library handles heartbeats on another goroutine, so that a slow disk does not delay them. But that goroutine
// changes the same state concurrently: an old leader can then store entries under the term of its successor. Here
// heartbeats go to the main loop like all other calls. Only while the main loop is busy, the inbox itself answers a
// heartbeat that changes nothing.
type inbox struct {
	node  *Node
	calls chan raft.RPC // to the main loop
	done  chan struct{}
	once  sync.Once

	heard atomic.Pointer[time.Time] // when the last call of a leader arrived
	// When another node last asked for votes. A request for a pre-vote counts only if that node's log could win.
	rival atomic.Pointer[time.Time]
}

func newInbox(n *Node) *inbox {
	b := &inbox{node: n, calls: make(chan raft.RPC), done: make(chan struct{})}
	b.heard.Store(new(time.Now()))
	b.rival.Store(new(time.Time))
	return b
}

// hear notes a call of a leader, unless its term is over. It counts before the main loop has time for it, so a slow
// disk of this node does not make the leader look silent.
func (b *inbox) hear(a *raft.AppendEntriesRequest) {
	if !b.isOver(a.Term) {
		b.heard.Store(new(time.Now()))
	}
}

// isOver reports whether this node knows a later term.
func (b *inbox) isOver(term uint64) bool {
	r := b.node.ready.Load()
	return r != nil && term < r.CurrentTerm()
}

// silence returns for how long no leader has called.
func (b *inbox) silence() time.Duration { return time.Since(*b.heard.Load()) }

// hasRival reports whether another node may be about to begin an election. Two at the same time split the votes.
func (b *inbox) hasRival() bool {
	beat := b.node.cfg.Timers.beat()
	return time.Since(*b.rival.Load()) < beat+min(b.node.lateness.grace(), 2*beat)
}

// deliver gives the main loop a message of this node itself, and waits until it is handled or ctx ends.
func (b *inbox) deliver(ctx context.Context, message any) {
	handled := make(chan raft.RPCResponse, 1)
	select {
	case b.calls <- raft.RPC{Command: message, RespChan: handled}:
	case <-ctx.Done():
		return
	}
	select {
	case <-handled:
	case <-ctx.Done():
	}
}

// relay passes on the calls that the library's transport has received.
func (b *inbox) relay(from <-chan raft.RPC) {
	for {
		select {
		case call := <-from:
			switch a := call.Command.(type) {
			case *raft.AppendEntriesRequest:
				b.hear(a)
				boundCommit(a)
			case *raft.RequestPreVoteRequest:
				theirs := suffrage.Position{Term: a.LastLogTerm, Index: event.Index(a.LastLogIndex)}
				if !theirs.Before(b.node.position(b.node.cfg.Log.LastIndex())) {
					b.rival.Store(new(time.Now()))
				}
				b.node.admit(&a.RPCHeader, theirs)
			case *raft.TimeoutNowRequest:
				b.node.endCandidacy()
			case *raft.RequestVoteRequest:
				if !b.isOver(a.Term) {
					b.rival.Store(new(time.Now())) // a campaign that follows this call would depose its winner
				}
				b.node.admit(&a.RPCHeader, suffrage.Position{Term: a.LastLogTerm, Index: event.Index(a.LastLogIndex)})
			}
			select {
			case b.calls <- call:
			case <-b.done:
				return
			}
		case <-b.done:
			return
		}
	}
}

// boundCommit prevents the follower from committing entries that the call did not compare. The library commits up to
// the end of the follower's log, but after the compared entries there may be old ones of an earlier leader that are
// not replaced yet.
func boundCommit(a *raft.AppendEntriesRequest) {
	a.LeaderCommitIndex = min(a.LeaderCommitIndex, a.PrevLogEntry+uint64(len(a.Entries)))
}

// admit lets this node vote for a candidate that has got its vote in an entry that this node lacks. In Raft only the log
// decides about a vote, but the library also looks the candidate up in this node's membership, which may be outdated. So a
// request of a candidate with a longer log gets the id of a voter that this node knows. The library uses the id for nothing else.
func (n *Node) admit(request *raft.RPCHeader, last suffrage.Position) {
	r := n.ready.Load()
	if r == nil || !n.position(n.cfg.Log.LastIndex()).Before(last) {
		return
	}
	var voter raft.ServerID
	for _, s := range r.GetConfiguration().Configuration().Servers {
		if s.Suffrage == raft.Voter {
			if voter = s.ID; string(s.ID) == string(request.ID) {
				return
			}
		}
	}
	if voter != "" {
		request.ID = []byte(voter)
	}
}

// heartbeat passes a heartbeat to the main loop. If the loop is busy and the heartbeat changes nothing, it answers instead.
func (b *inbox) heartbeat(call raft.RPC) {
	a, ok := call.Command.(*raft.AppendEntriesRequest)
	if ok {
		b.hear(a)
	}
	patience := time.NewTimer(b.node.cfg.Timers.beat() / 2)
	defer patience.Stop()
	select {
	case b.calls <- call:
		return
	case <-b.done:
		return
	case <-patience.C:
	}
	if ok && b.node.follows(a) {
		call.Respond(&raft.AppendEntriesResponse{RPCHeader: b.node.header(), Term: a.Term, LastLog: uint64(b.node.cfg.Log.LastIndex()),
			Success: true}, nil)
		return
	}
	select {
	case b.calls <- call:
	case <-b.done:
	}
}

// follows reports whether this node follows the sender of a heartbeat in the term of the heartbeat. Then the
// heartbeat changes nothing, and a positive answer is true: before this node votes in a later term, it raises its own
// term.
func (n *Node) follows(a *raft.AppendEntriesRequest) bool {
	r := n.ready.Load()
	if r == nil || r.State() == raft.Leader { // the loser of an election can follow as a candidate
		return false
	}
	_, leader := r.LeaderWithID()
	return leader != "" && leader == raft.ServerID(a.ID) && r.CurrentTerm() == a.Term
}

// header returns the header that raft puts into its own messages.
func (n *Node) header() raft.RPCHeader {
	return raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(n.cfg.ID), Addr: []byte(n.cfg.Advertise)}
}

func (b *inbox) close() { b.once.Do(func() { close(b.done) }) }
