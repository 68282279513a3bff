package raftnode

import (
	"context"
	"time"

	"github.com/hashicorp/raft"
)

// forgetLeader makes this node a follower without a leader, unless it has left the term already. The library has no
// method for that, so it gets a heartbeat that names no sender.
func (n *Node) forgetLeader(ctx context.Context, term uint64) {
	nobody := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}
	n.trans.inbox.deliver(ctx, &raft.AppendEntriesRequest{RPCHeader: nobody, Term: term})
}

// endCandidacy makes a candidate a follower, so that it can begin a new election. The library would wait for its own
// timer, and only a later term ends that.
func (n *Node) endCandidacy() {
	if r := n.ready.Load(); r != nil && r.State() == raft.Candidate {
		n.forgetLeader(n.ctx, r.CurrentTerm()+1)
	}
}

// awaitMainLoop returns when the library has finished all calls that came before, however slow the disk is. For that it
// gets a heartbeat of a past term, which it ignores.
func (n *Node) awaitMainLoop() { n.forgetLeader(n.ctx, 0) }

// campaign begins an election if a majority would vote for this node, and reports whether it did. So a node that is
// alone in having lost the leader disturbs nobody (the pre-vote of Ongaro's dissertation, section 9.6).
func (n *Node) campaign(term uint64, within time.Duration) (begun bool) {
	inbox := n.trans.inbox
	if inbox.hasRival() || !n.winsPreVote(term, within) {
		return false
	}
	// The library reports the old term until it has stored a new one. A campaign in that gap would depose the winner of
	// the election that is under way, which may be this node itself.
	n.awaitMainLoop()
	if _, _, led := n.Leader(); led || n.raft.CurrentTerm() != term || inbox.hasRival() {
		return false
	}
	n.endCandidacy()
	inbox.deliver(n.ctx, &raft.TimeoutNowRequest{RPCHeader: n.header()})
	return true
}

// winsPreVote asks the voters whether they would elect this node in the term after the given one.
func (n *Node) winsPreVote(term uint64, within time.Duration) bool {
	last := n.position(n.cfg.Log.LastIndex())
	request := &raft.RequestPreVoteRequest{
		RPCHeader: n.header(), Term: term + 1, LastLogIndex: uint64(last.Index), LastLogTerm: last.Term,
	}
	voters := n.votingServers()
	answers := make(chan raft.RequestPreVoteResponse, len(voters))
	for _, voter := range voters {
		n.work.Go(func() { answers <- n.askPreVote(voter, request) })
	}
	deadline, late := time.Now().Add(within), time.NewTimer(within)
	defer late.Stop()
	majority := len(voters)/2 + 1
	for granted, refused := 0, 0; granted < majority; {
		select {
		case answer := <-answers:
			if answer.Term > request.Term {
				n.forgetLeader(n.ctx, answer.Term)
				return false
			}
			if answer.Granted {
				granted++
			} else if refused++; len(voters)-refused < majority {
				return false
			} else if answer.Term != 0 { // it runs, and may only not have lost the leader yet: ask again soon
				late.Reset(min(time.Until(deadline), n.cfg.Timers.beat()))
			}
		case <-late.C:
			return false
		case <-n.ctx.Done():
			return false
		}
	}
	return true
}

// askPreVote returns the answer of a voter. One that cannot be reached refuses.
func (n *Node) askPreVote(voter raft.Server, request *raft.RequestPreVoteRequest) (answer raft.RequestPreVoteResponse) {
	if voter.ID == raft.ServerID(n.cfg.ID) {
		return raft.RequestPreVoteResponse{Granted: true}
	}
	if err := n.trans.RequestPreVote(voter.ID, voter.Address, request, &answer); err != nil {
		return raft.RequestPreVoteResponse{}
	}
	return answer
}
