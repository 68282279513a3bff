package members

import (
	"errors"
	"slices"
	"time"

	"parley/app/internal/network"
	"parley/app/internal/node/probes"
	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/raftnode"
)

// memberView returns what Raft knows of a member.
func memberView(m raftnode.Presence) adminapi.MemberView {
	return adminapi.MemberView{Node: m.ID, Answers: m.Answers, Calls: m.Calls, Voter: m.Voter, Votes: m.Votes,
		RegainsVote: m.Returns, Diverged: m.Differs, Certificate: m.Certificate}
}

// spareVoters returns how many more voters the pool can lose. It is negative if there is no majority.
func spareVoters(members []raftnode.Presence) int {
	var views []adminapi.MemberView
	for _, m := range members {
		views = append(views, memberView(m))
	}
	return network.SpareVoters(views)
}

// SpareVoters returns how many more voters the pool can lose now.
func (p *Pool) SpareVoters() int {
	members, _ := p.raft.Presence()
	return spareVoters(members)
}

// view returns what this node knows of the members and of the network to them. It is nil in the first seconds after a
// start, when the others may not have answered yet.
func (p *Pool) view() *adminapi.NetworkView {
	members, settled := p.raft.Presence()
	if !settled {
		return nil
	}
	leader, _, _ := p.raft.Leader()
	view := &adminapi.NetworkView{Leader: leader, Moved: p.raft.Moved()}
	view.Elections, view.RepeatedElections = p.watch.countElections(time.Now())
	for _, node := range p.raft.Returned() {
		report := adminapi.ReturnedNode{Node: node.ID, History: string(node.Fit)}
		if node.Counted {
			report.Messages = &node.Messages
		}
		view.Returned = append(view.Returned, report)
	}
	for _, m := range members {
		member := memberView(m)
		member.Steady = p.watch.isSteady(m, time.Now())
		member.Peer = p.prober.Link(probes.Endpoint{Node: m.ID, Port: probes.PeerPort})
		member.HTTPS = p.prober.Link(probes.Endpoint{Node: m.ID, Port: probes.HTTPSPort})
		if !m.Answers || member.Peer.Address == "" {
			member.Peer.Address = m.At
		}
		view.Members = append(view.Members, member)
	}
	return view
}

// views returns the view of this node, and the summaries of the nodes with which it has contact.
func (p *Pool) views() []network.View {
	own := p.view()
	if own == nil {
		return nil
	}
	views := []network.View{{Node: p.id, NetworkView: *own}}
	for _, m := range own.Members {
		if m.Node == p.id || !m.Answers && !m.Calls {
			continue
		}
		if summary := p.noticeOf(m.Node).Network; summary != nil {
			views = append(views, network.View{Node: m.Node, NetworkView: *summary, Relayed: true})
		}
	}
	return views
}

// Views returns the view of this node, and the summaries of those nodes whose own status may not get through.
func (p *Pool) Views() (own *adminapi.NetworkView, relayed map[event.NodeID]adminapi.NetworkView) {
	views := p.views()
	if len(views) == 0 {
		return nil, nil
	}
	relayed = map[event.NodeID]adminapi.NetworkView{}
	for _, view := range views[1:] {
		hasFault := func(m adminapi.MemberView) bool {
			return m.Node == view.Node && (!m.Answers || m.Peer.Fault != "" || m.HTTPS.Fault != "")
		}
		if slices.ContainsFunc(views[0].Members, hasFault) {
			relayed[view.Node] = view.NetworkView
		}
	}
	return &views[0].NetworkView, relayed
}

// CheckNodes is the health check nodes. It names the members that are away, and the faults of the network.
func (p *Pool) CheckNodes() error {
	if report := network.Report(p.views()); report != "" {
		return errors.New(report)
	}
	return nil
}

// unreachableLeader returns the node that leads the pool according to other nodes, although this node has no contact
// with it in one direction or both. It is empty if there is none.
func (p *Pool) unreachableLeader() event.NodeID {
	if leader := p.raft.Unreached(); leader != "" {
		return leader
	}
	views := p.views()
	for _, view := range views {
		isSilentLeader := func(m adminapi.MemberView) bool { return m.Node == view.Leader && !m.Answers }
		if view.Relayed && slices.ContainsFunc(views[0].Members, isSilentLeader) {
			return view.Leader
		}
	}
	return ""
}
