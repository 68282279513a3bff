package members

import (
	"encoding/json"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/log/event"
)

// These methods serve the work that moves between nodes. They implement delegation.Pool.

// Helpers returns the other nodes whose API can be called, and that are neither down nor drained.
func (p *Pool) Helpers() []adminapi.Member {
	return slices.DeleteFunc(p.Others(), func(m adminapi.Member) bool { return p.Silent(m.ID) || p.IsDrained(m.ID) })
}

// Leader returns the leader, or "" if this node knows none.
func (p *Pool) Leader() event.NodeID {
	if p.raft.IsLeader() {
		return p.id
	}
	if leader, _, known := p.raft.Leader(); known && leader != p.id {
		return leader
	}
	return ""
}

// TellDuties tells the other nodes how the work stands that can move between nodes.
func (p *Pool) TellDuties(duties json.RawMessage) {
	p.changeNotice(func(n *notice) { n.Duties = duties })
}

// DutiesOfOthers returns what the other nodes that answer have told. settled is as in raftnode.Node.Presence.
func (p *Pool) DutiesOfOthers() (notices map[event.NodeID]json.RawMessage, settled bool) {
	members, settled := p.raft.Presence()
	notices = map[event.NodeID]json.RawMessage{}
	for _, m := range members {
		if m.ID != p.id && m.Answers {
			notices[m.ID] = p.noticeOf(m.ID).Duties
		}
	}
	return notices, settled
}
