package raftnode

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"parley/log/event"
)

// State is the current state of a member.
type State string

// The states.
const (
	StateLeader  State = "leader"
	StateVoter   State = "voter"
	StateStandby State = "standby"
	StateDown    State = "down" // silent for longer than Timers.Silent; only the leader can tell
)

// Member is a node of the pool as this node sees it.
type Member struct {
	ID    event.NodeID
	Addr  string
	Site  string // empty: it names none, or has never called this node
	Voter bool
	State State
	// Index is the last entry up to which the member's log is known to equal the leader's. The leader knows it for
	// all members, another node only for itself. 0: not known.
	Index event.Index
	// LastContact is the time since the member last answered. The leader knows it for all members, another node only
	// for the leader. Negative: not known.
	LastContact time.Duration
}

// Status returns the members, in the order of the membership.
func (n *Node) Status() []Member {
	leads, term := n.IsLeader(), n.raft.CurrentTerm()
	leader, _, _ := n.Leader()
	now := time.Now()
	var out []Member
	for _, s := range n.raft.GetConfiguration().Configuration().Servers {
		m := Member{ID: event.NodeID(s.ID), Addr: string(s.Address), Voter: s.Suffrage == raft.Voter, LastContact: -1}
		m.Site = n.vouch.siteOf(m.ID)
		switch {
		case m.ID == n.cfg.ID:
			m.Index, m.LastContact = n.cfg.Log.LastIndex(), 0
		case leads:
			c := n.contacts.of(s.ID, term)
			m.Index, m.LastContact = c.match, now.Sub(c.last)
		case m.ID == leader:
			m.LastContact = now.Sub(n.raft.LastContact())
		}
		switch {
		case m.ID == leader:
			m.State = StateLeader
		case m.LastContact > n.cfg.Timers.Silent:
			m.State = StateDown
		case m.Voter:
			m.State = StateVoter
		default:
			m.State = StateStandby
		}
		out = append(out, m)
	}
	return out
}

// Down returns the members that have been silent for longer than Timers.Silent and this node's Grace. A member that
// only has a broken link to this node gets more time. Only the leader knows them; on other nodes the result is empty.
func (n *Node) Down() []event.NodeID {
	if !n.IsLeader() {
		return nil
	}
	var out []event.NodeID
	patience := n.cfg.Timers.Silent + n.lateness.grace()
	for _, m := range n.Status() {
		if m.State != StateDown || m.LastContact <= patience {
			continue
		}
		if m.LastContact > brokenLinkPatience || !n.onlyMissesLeader(m.ID) {
			out = append(out, m.ID)
		}
	}
	return out
}

// member returns the entry of a node in the membership, or nil.
func (n *Node) member(id event.NodeID) *raft.Server {
	for _, s := range n.raft.GetConfiguration().Configuration().Servers {
		if s.ID == raft.ServerID(id) {
			return &s
		}
	}
	return nil
}

// change starts a change of the membership and waits for its result.
func (n *Node) change(ctx context.Context, what string, start func(timeout time.Duration) raft.Future) error {
	if n.door.isShut() {
		return fmt.Errorf("%s: %w", what, errHandingOver)
	}
	if !n.begin() {
		return fmt.Errorf("%s: %w", what, ErrNotLeader)
	}
	done := make(chan error, 1)
	go func() {
		defer n.proposals.Done()
		done <- start(n.cfg.StoreDeadline).Error()
	}()
	select {
	case err := <-done:
		if err == nil {
			return nil
		}
		if errors.Is(err, raft.ErrNotLeader) || errors.Is(err, raft.ErrLeadershipLost) {
			return classify(what, err)
		}
		return fmt.Errorf("%s: %w", what, err)
	case <-ctx.Done():
		return fmt.Errorf("%s: %w: %w", what, ErrUnknownOutcome, ctx.Err())
	}
}

// AddStandby adds a node that replicates the log and has no vote. If the node is already a standby, its address is
// changed. Like all changes of the membership it works only on the leader.
func (n *Node) AddStandby(ctx context.Context, id event.NodeID, addr string) error {
	if s := n.member(id); s != nil && s.Suffrage == raft.Voter {
		return fmt.Errorf("add standby %s: the node is a voter; `parley pool demote` makes it a standby", id)
	}
	if err := n.refuseOtherHistory(id); err != nil {
		return fmt.Errorf("cannot add node %s: %w", id, err)
	}
	if n.vouch.contradicts(id) { // as a member it would stop the pool
		return fmt.Errorf("cannot add node %s: %w. Keep its data directory, start it with an empty one, and add it then", id, ErrOtherEvents)
	}
	return n.change(ctx, fmt.Sprintf("add standby %s", id), func(t time.Duration) raft.Future {
		return n.raft.AddNonvoter(raft.ServerID(id), raft.ServerAddress(addr), 0, t)
	})
}

// AddVoter adds a node with a vote. The node is a standby until it has the log, and does not count for the quorum
// before. So a pool of one node can grow safely even if the new node never answers. If ctx ends first, the node stays
// a standby.
func (n *Node) AddVoter(ctx context.Context, id event.NodeID, addr string) error {
	if s := n.member(id); s != nil && s.Suffrage == raft.Voter {
		return n.change(ctx, fmt.Sprintf("change the address of %s", id), func(t time.Duration) raft.Future {
			return n.raft.AddVoter(s.ID, raft.ServerAddress(addr), 0, t)
		})
	}
	if err := n.AddStandby(ctx, id, addr); err != nil {
		return err
	}
	return n.Promote(ctx, id)
}

// Promote gives a standby a vote. It waits until the standby has all entries that are committed now and answers promptly.
// A stand-in keeps its vote for good.
func (n *Node) Promote(ctx context.Context, id event.NodeID) error {
	if err := n.awaitLog(ctx, id); err != nil {
		return err
	}
	return n.choose(ctx, id, true, n.promote)
}

// awaitLog waits until a member can vote.
func (n *Node) awaitLog(ctx context.Context, id event.NodeID) error {
	s := n.member(id)
	switch {
	case s == nil:
		return fmt.Errorf("promote %s: the pool has no such node; `parley pool status` lists its nodes", id)
	case s.Suffrage == raft.Voter:
		return nil
	}
	want := event.Index(n.raft.CommitIndex())
	for {
		changed := n.contacts.changed()
		if !n.IsLeader() {
			return fmt.Errorf("promote %s: %w", id, ErrNotLeader)
		}
		c := n.contacts.of(s.ID, n.raft.CurrentTerm())
		if c.match >= want && time.Since(c.last) < n.cfg.Timers.recent() && n.vouch.ready(id) {
			return nil
		}
		if err := n.refuseOtherHistory(id); err != nil {
			return fmt.Errorf("promote %s: %w", id, err)
		}
		if n.vouch.contradicts(id) {
			return fmt.Errorf("promote %s: %w. Keep its data directory, and start it with an empty one", id, ErrOtherEvents)
		}
		select {
		case <-changed:
		case <-time.After(vouchEvery):
		case <-ctx.Done():
			return fmt.Errorf("promote %s: it has the log up to entry %d of %d and last answered %v ago; it stays a standby, so try again when it has caught up: %w",
				id, c.match, want, time.Since(c.last).Round(time.Millisecond), ctx.Err())
		}
	}
}

// promote is Promote without a change of the choice.
func (n *Node) promote(ctx context.Context, id event.NodeID) error {
	if err := n.awaitLog(ctx, id); err != nil {
		return err
	}
	s := n.member(id)
	if s == nil || s.Suffrage == raft.Voter { // another change came first
		return nil
	}
	err := n.change(ctx, fmt.Sprintf("promote %s", id), func(t time.Duration) raft.Future {
		return n.raft.AddVoter(s.ID, s.Address, 0, t)
	})
	// The node has its vote. Wait a moment until it knows, so that the leadership can be transferred to it.
	for end := time.Now().Add(vouchEvery); err == nil && !n.vouch.mayLead(id) && ctx.Err() == nil && time.Now().Before(end); {
		time.Sleep(10 * time.Millisecond)
	}
	return err
}

// Demote takes the vote of a voter, which stays in the pool as a standby; one that has lent its vote does not get it back. The
// last voter keeps its vote. A leader that is to be demoted first transfers the leadership, as with Remove.
func (n *Node) Demote(ctx context.Context, id event.NodeID) error {
	if err := n.stepAside(ctx, id); err != nil {
		return fmt.Errorf("demote %s: %w", id, err)
	}
	return n.choose(ctx, id, false, n.demote)
}

// demote is Demote without a change of the choice.
func (n *Node) demote(ctx context.Context, id event.NodeID) error {
	if err := n.stepAside(ctx, id); err != nil {
		return fmt.Errorf("demote %s: %w", id, err)
	}
	return n.change(ctx, "demote "+string(id), func(t time.Duration) raft.Future {
		return n.raft.DemoteVoter(raft.ServerID(id), 0, t)
	})
}

// Remove removes a node from the pool. A node of the same name must not return with an empty directory as a voter:
// add it as a standby. A leader that is to be removed first transfers the leadership and returns ErrNotLeader; the
// caller then asks the new leader.
func (n *Node) Remove(ctx context.Context, id event.NodeID) error {
	if err := n.MayRemove(id); err != nil {
		return err
	}
	if err := n.stepAside(ctx, id); err != nil {
		return fmt.Errorf("remove %s: %w", id, err)
	}
	return n.choose(ctx, id, false, func(ctx context.Context, id event.NodeID) error {
		return n.change(ctx, fmt.Sprintf("remove %s", id), func(t time.Duration) raft.Future {
			return n.raft.RemoveServer(raft.ServerID(id), 0, t)
		})
	})
}

// MayRemove returns an error if a node cannot be removed: it is not a member, or too few of the other voters answer
// to continue without it. It asks them, because a voter that has just ended was heard a moment ago. It works only on the leader.
func (n *Node) MayRemove(id event.NodeID) error { return n.spare("remove", id) }

// MayDemote returns an error if the other voters could not go on without the vote of one. It works only on the leader.
func (n *Node) MayDemote(id event.NodeID) error { return n.spare("demote", id) }

// spare returns an error if the other voters could not go on without one. what is done to that one.
func (n *Node) spare(what string, id event.NodeID) error {
	s := n.member(id)
	switch {
	case s == nil:
		return fmt.Errorf("%s %s: the pool has no such node; `parley pool status` lists its nodes", what, id)
	case !n.IsLeader():
		return fmt.Errorf("%s %s: %w", what, id, ErrNotLeader)
	case s.Suffrage != raft.Voter:
		return nil
	}
	silent, spared := n.others(id)
	if spared {
		return nil
	}
	if !n.IsLeader() { // the others answer only a leader
		return fmt.Errorf("%s %s: %w", what, id, ErrNotLeader)
	}
	if len(silent) == 0 {
		return fmt.Errorf("%s %s: %w: there is no other voter. Add one first, or delete the pool's directories if you do not need the pool any more", what, id, ErrNeeded)
	}
	return fmt.Errorf("%s %s: %w: without it too few voters answer. First start or remove %s", what, id, ErrNeeded, event.And(silent))
}

// others asks the voters except one for an answer. It returns as soon as they are a majority without that one, or those that stay silent.
func (n *Node) others(id event.NodeID) (silent []event.NodeID, spared bool) {
	asked, term := n.contacts.ask(), n.raft.CurrentTerm()
	late := time.NewTimer(2*n.cfg.Timers.Election + n.lateness.grace())
	defer late.Stop()
	for {
		changed := n.contacts.changed()
		members := n.Status()
		answers := func(m Member) bool { return m.ID == n.cfg.ID || n.contacts.acked(raft.ServerID(m.ID), term, asked) }
		if spares(members, id, answers) {
			return nil, true
		}
		silent = nil
		for _, m := range members {
			if m.Voter && m.ID != id && !answers(m) {
				silent = append(silent, m.ID)
			}
		}
		if len(silent) == 0 {
			return nil, false
		}
		select {
		case <-changed:
		case <-late.C:
			return silent, false
		}
	}
}
