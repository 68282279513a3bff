package raftnode

import (
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"parley/log/event"
)

var errNoVote = errors.New("this node may not vote yet: other nodes must first confirm that its log is complete")

// mayStand reports whether this node may ask for votes. One that has failed still answers while its users are parted. If it won an
// election, nobody could post until it has ended.
func (n *Node) mayStand() bool { return !n.failed.Load() && n.vouch.mayStand() }

// RequestPreVote implements raft.WithPreVote. A node that may not ask for votes does not stand for election, so it does
// not raise the pool's term.
func (t *transport) RequestPreVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	if !t.mayStand() {
		return errNoVote
	}
	return t.NetworkTransport.RequestPreVote(id, target, args, resp)
}

// RequestVote implements raft.Transport.
func (t *transport) RequestVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	if !t.mayStand() {
		return errNoVote
	}
	return t.NetworkTransport.RequestVote(id, target, args, resp)
}

// TimeoutNow implements raft.Transport. A voter that may not lead would still raise the term, and end this leadership
// for nothing.
func (t *transport) TimeoutNow(id raft.ServerID, target raft.ServerAddress, args *raft.TimeoutNowRequest, resp *raft.TimeoutNowResponse) error {
	if !t.mayLead(event.NodeID(id)) {
		return fmt.Errorf("transfer the leadership to %s: that node may not vote yet, because other nodes must first confirm that its log is complete", id)
	}
	return t.NetworkTransport.TimeoutNow(id, target, args, resp)
}
