// Package network names what keeps the nodes of a pool from working together: a node that is down, a broken link, lost
// packets, repeated elections. It is the one source of that answer. A node's health check `nodes` gives it the node's
// own view and those of its neighbours, and `parley doctor` gives it the views of all nodes. It does no I/O.
package network

import (
	"cmp"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/log/event"
)

// View is what one node knows of the others.
type View struct {
	Node event.NodeID
	adminapi.NetworkView
	// Relayed says that the view is a Summary that the node has sent some seconds ago.
	Relayed bool
}

// Summary returns the part of a view that a node sends to the others. It changes only if something happens.
func Summary(view adminapi.NetworkView) adminapi.NetworkView {
	summary := adminapi.NetworkView{Leader: view.Leader, RepeatedElections: view.RepeatedElections,
		Returned: view.Returned}
	for _, m := range view.Members {
		summary.Members = append(summary.Members, adminapi.MemberView{
			Node: m.Node, Answers: m.Answers, Steady: m.Steady, Calls: m.Calls,
			Peer: adminapi.Link{Fault: m.Peer.Fault}, HTTPS: adminapi.Link{Fault: m.HTTPS.Fault}})
	}
	return summary
}

// SpareVoters returns how many more voters the pool can lose, as one node sees it. Below 0 there is no majority.
func SpareVoters(members []adminapi.MemberView) int {
	voters, voting := 0, 0
	for _, m := range members {
		if m.Voter {
			voters++
		}
		if m.Votes {
			voting++
		}
	}
	return voting - (voters/2 + 1)
}

// evidence is all views that are known.
type evidence struct {
	views []View
}

// direct returns the views that are complete and current.
func (e evidence) direct() []View {
	return slices.DeleteFunc(slices.Clone(e.views), func(v View) bool { return v.Relayed })
}

// members returns the names of all members, sorted.
func (e evidence) members() (names []event.NodeID) {
	for _, view := range e.direct() {
		for _, m := range view.Members {
			names = append(names, m.Node)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// observation is what one node knows of another.
type observation struct {
	adminapi.MemberView
	by      event.NodeID
	relayed bool
}

// observationsOf returns what the other nodes know of a node.
func (e evidence) observationsOf(node event.NodeID) (all []observation) {
	for _, view := range e.views {
		i := slices.IndexFunc(view.Members, func(m adminapi.MemberView) bool { return m.Node == node })
		if i >= 0 && view.Node != node {
			all = append(all, observation{MemberView: view.Members[i], by: view.Node, relayed: view.Relayed})
		}
	}
	return all
}

// observation returns what one node knows of another.
func (e evidence) observation(by, of event.NodeID) (observation, bool) {
	for _, o := range e.observationsOf(of) {
		if o.by == by {
			return o, true
		}
	}
	return observation{}, false
}

// speaks reports whether a node has just answered whoever asks, so that it runs beyond doubt.
func (e evidence) speaks(node event.NodeID) bool {
	return slices.ContainsFunc(e.direct(), func(v View) bool { return v.Node == node })
}

// runs reports whether a node runs, although an observer does not hear it. When a node starts or stops, the others
// notice that some seconds apart. So the word of a third node counts only if both observations are steady.
func (e evidence) runs(o observation) bool {
	if o.Calls || e.speaks(o.Node) && (o.Steady || !o.relayed) {
		return true
	}
	return o.Steady && slices.ContainsFunc(e.observationsOf(o.Node), func(other observation) bool {
		return other.Answers && other.Steady || other.Calls
	})
}

// address returns where the other nodes look for a port of a node.
func (e evidence) address(node event.NodeID, port func(adminapi.MemberView) adminapi.Link) (address string) {
	for _, o := range e.observationsOf(node) {
		address = cmp.Or(address, port(o.MemberView).Address)
	}
	for _, view := range e.direct() { // a node knows its own addresses
		for _, m := range view.Members {
			if m.Node == node {
				address = cmp.Or(address, port(m).Address)
			}
		}
	}
	return address
}

func peerPort(m adminapi.MemberView) adminapi.Link  { return m.Peer }
func httpsPort(m adminapi.MemberView) adminapi.Link { return m.HTTPS }
