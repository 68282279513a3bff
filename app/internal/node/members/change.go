package members

import (
	"context"
	"errors"
	"slices"

	"parley/internal/base/class"
	"parley/log/event"
	"parley/projections/chat"
	"parley/raftnode"
	"parley/webfront/admin"
)

// Add adds a node to the pool. If it is already a member, only its address is changed, and a voter stays a voter.
func (p *Pool) Add(ctx context.Context, id event.NodeID, addr string, standby bool) error {
	votes := slices.ContainsFunc(p.raft.Status(), func(m raftnode.Member) bool { return m.ID == id && m.Voter })
	if standby && !votes {
		return membership(p.raft.AddStandby(ctx, id, addr))
	}
	return membership(p.raft.AddVoter(ctx, id, addr))
}

// Remove removes a node from the membership.
func (p *Pool) Remove(ctx context.Context, id event.NodeID) error {
	return membership(p.raft.Remove(ctx, id))
}

// MayRemove refuses the removal of a node that the majority needs.
func (p *Pool) MayRemove(id event.NodeID) error {
	return membership(p.raft.MayRemove(id))
}

// Promote gives a standby a vote.
func (p *Pool) Promote(ctx context.Context, id event.NodeID) error {
	return membership(p.raft.Promote(ctx, id))
}

// Demote takes the vote of a voter that the others do not need.
func (p *Pool) Demote(ctx context.Context, id event.NodeID) error {
	if err := p.raft.MayDemote(id); err != nil {
		return membership(err)
	}
	return membership(p.raft.Demote(ctx, id))
}

// Transfer transfers the leadership.
func (p *Pool) Transfer(ctx context.Context, to event.NodeID) error {
	if p.IsDrained(to) && !p.Drained.Load() {
		return chat.Refuse(chat.CodeConflict, "%s is drained, so it cannot become the leader; `parley pool drain %[1]s --undo` makes it serve again", to)
	}
	return membership(p.raft.Transfer(ctx, to))
}

func membership(err error) error {
	if errors.Is(err, raftnode.ErrNotLeader) {
		return class.Errorf(admin.ErrNotLeader, "only the leader can do this, and this node does not lead the pool now; try again")
	}
	if errors.Is(err, raftnode.ErrSilent) || errors.Is(err, raftnode.ErrNeeded) ||
		errors.Is(err, raftnode.ErrOtherEvents) || errors.Is(err, raftnode.ErrBrokenLink) {
		return chat.Refuse(chat.CodeConflict, "%v", err)
	}
	return err
}

// MayStop refuses to do without this node if the others are no majority.
func (p *Pool) MayStop() error {
	members, settled := p.raft.Presence()
	for i, m := range members {
		if m.ID == p.id {
			members[i].Votes = false
		}
	}
	switch {
	case spareVoters(members) >= 0:
		return nil
	case !settled:
		return p.unsettled()
	}
	return chat.Refuse(chat.CodeConflict, "%s cannot be stopped now: the pool would have no majority without it, and posts would wait. Start the voters that are down first", p.id)
}

func (p *Pool) unsettled() error {
	return chat.Refuse(chat.CodeUnavailable,
		"%s has just started or stood still, and has not heard from the other nodes yet: try again", p.id)
}

// MaySendAway refuses to send the clients of this node away if they would have no other node.
func (p *Pool) MaySendAway() error {
	if len(p.Serving()) > 0 || len(p.Accepting()) > 0 && !p.raft.ReachesLeader() {
		return nil
	}
	if _, settled := p.raft.Presence(); !settled {
		return p.unsettled()
	}
	if cutOff := p.Accepting(); len(cutOff) > 0 {
		return chat.Refuse(chat.CodeConflict,
			"the clients of %s would have no node to go to: %s cannot reach the leader", p.id, event.And(cutOff))
	}
	if len(p.state().ActiveServers()) > 0 {
		return chat.Refuse(chat.CodeConflict, "the clients of %s would have no node to go to: no other active server accepts clients. Add one with `parley pool servers set --active-servers-add NODE`", p.id)
	}
	return chat.Refuse(chat.CodeConflict, "the clients of %s would have no node to go to: no other node is up and accepts clients. Start one, or let a drained one accept clients again", p.id)
}
