package raftnode

import (
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"syscall"
	"time"

	"github.com/hashicorp/raft"

	"parley/log/event"
)

// detector decides when this node gives up its leader or its own leadership, and when it asks for votes.
//
// The library cannot tell a slow leader from a dead one: it has one random timeout for both. So its timers are set far
// beyond ours (see backstop), and the detector tells it what to do with Raft's own messages (see campaign.go). These
// are safe at any time, so a wrong decision here costs an election, and never an entry.
type detector struct {
	node   *Node
	timers Timers

	term    uint64        // at the last step
	hungUp  time.Time     // when the leader has last closed a stream
	nextTry time.Time     // of the next campaign
	backoff time.Duration // between two campaigns

	silentTerm uint64 // the term whose leader fell silent, until a leader is known again; 0: none
}

// detectFailures runs until the node stops.
func (n *Node) detectFailures() {
	d := &detector{node: n, timers: n.cfg.Timers, term: n.raft.CurrentTerm()}
	d.standBack(0) // a leader may call, and the nodes compare their logs first
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		select {
		case <-timer.C:
		case peer := <-n.streams.hungUp:
			if leader, _, _ := n.Leader(); peer == leader {
				d.hungUp = time.Now()
			}
		case <-n.ctx.Done():
			return
		}
		timer.Reset(d.step())
	}
}

// step looks at the state of the node once, and returns when to look again.
func (d *detector) step() time.Duration {
	n := d.node
	grace := n.lateness.grace()
	if term := n.raft.CurrentTerm(); term != d.term { // an election may be under way
		d.term = term
		d.standBack(grace)
	}
	leader, addr, known := n.Leader()
	if !known {
		return d.seekLeader(grace)
	}
	// If another node begins an election, the library forgets the leader before it has stored the new term. This node
	// must not campaign in that gap.
	d.standBack(grace)
	d.countElection()
	switch {
	case leader == n.cfg.ID:
		if !n.hasMajority(d.term, d.timers.Lease+grace) {
			n.logger.Warn("this node stops leading, because most voters do not answer", keyTerm, d.term)
			d.silentTerm = d.term
			return d.giveUp()
		}
	case !d.hungUp.Before(*n.trans.inbox.heard.Load()) && d.isGone(leader, addr):
		n.logger.Info("the leader has closed its connections, and accepts no new ones", keyPeer, leader)
		return d.giveUp()
	default:
		if silence := n.trans.inbox.silence(); silence > d.timers.Heartbeat+grace {
			n.logger.Warn("the leader is silent", keyPeer, leader, "for", silence.Round(time.Millisecond).String())
			d.silentTerm = d.term
			return d.giveUp()
		}
	}
	return d.timers.beat()
}

// countElection is called while a leader is known. It counts if that leader replaces one that fell silent.
func (d *detector) countElection() {
	if d.silentTerm != 0 && d.node.raft.CurrentTerm() > d.silentTerm {
		d.node.elections.Add(1)
	}
	d.silentTerm = 0
}

// Elections returns how often, since this node started, a leader was elected because the last one fell silent or lost
// its majority. A transfer of the leadership does not count, and neither does a leader whose process has ended.
func (n *Node) Elections() uint64 { return n.elections.Load() }

// standBack makes this node ask for no votes for the time that an election may take.
func (d *detector) standBack(grace time.Duration) {
	d.nextTry = time.Now().Add(min(grace, d.timers.Election) + d.timers.Election + rand.N(d.timers.Election))
}

// giveUp ends the present leadership for this node. The others do so at about the same time, so each waits a random
// moment before it asks for votes.
func (d *detector) giveUp() time.Duration {
	d.node.forgetLeader(d.node.ctx, d.term)
	d.backoff = 0
	d.nextTry = time.Now().Add(1 + rand.N(d.timers.beat()/4))
	return 0
}

// seekLeader asks for votes if it is time for that, and returns when to look again.
func (d *detector) seekLeader(grace time.Duration) time.Duration {
	n, beat := d.node, d.timers.beat()
	if rest := time.Until(d.nextTry); rest > 0 {
		return min(rest, beat)
	}
	if !n.isVoter() || !n.mayStand() {
		d.keepTerm()
		return beat
	}
	if n.campaign(d.term, d.timers.Election+grace) {
		d.standBack(grace)
		return 0
	}
	d.backoff = min(max(2*d.backoff, beat/4), d.timers.Election)
	d.nextTry = time.Now().Add(d.backoff/2 + rand.N(d.backoff))
	return 0
}

// keepTerm holds back the library's own timer on a node that a recovery left out. The only voter of a pool wins every
// pre-vote, so it would raise its term until it is above the recovered pool's, whose leader it could then not follow.
func (d *detector) keepTerm() {
	n := d.node
	if leftOut, _ := n.LeftOut(); leftOut != nil && len(n.votingServers()) == 1 {
		n.forgetLeader(n.ctx, d.term)
	}
}

// isGone reports whether the process of the leader has ended. The system of its machine then refuses connections at
// once, or a relay closes them, while a process that is only slow or stopped lets them wait.
func (d *detector) isGone(leader event.NodeID, addr string) bool {
	n := d.node
	ctx, cancel := context.WithTimeout(n.ctx, d.timers.recent())
	defer cancel()
	conn, err := n.dial(ctx, leader, addr, ProtocolRaft)
	if err == nil {
		_ = conn.Close() // nothing was written
		return false
	}
	return errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, syscall.ECONNRESET) || errors.Is(err, io.EOF)
}

// Grace returns how much longer than usual this node waits for the others at the moment, because it is late itself.
func (n *Node) Grace() time.Duration { return n.lateness.grace() }

// hasMajority reports whether most voters have answered this leader within a time.
func (n *Node) hasMajority(term uint64, within time.Duration) bool {
	voters, answering := n.votingServers(), 0
	for _, s := range voters {
		if s.ID == raft.ServerID(n.cfg.ID) || time.Since(n.contacts.of(s.ID, term).last) <= within {
			answering++
		}
	}
	return answering > len(voters)/2
}

// votingServers returns the voters of the newest membership that this node has, committed or not.
func (n *Node) votingServers() (out []raft.Server) {
	for _, s := range n.raft.GetConfiguration().Configuration().Servers {
		if s.Suffrage == raft.Voter {
			out = append(out, s)
		}
	}
	return out
}

func (n *Node) isVoter() bool {
	s := n.member(n.cfg.ID)
	return s != nil && s.Suffrage == raft.Voter
}
