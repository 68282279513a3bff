package doctor

import (
	"fmt"
	"maps"
	"slices"

	"parley/app/internal/network"
	"parley/internal/admin/adminapi"
	"parley/log/event"
)

// networkViews returns what the members know of each other. A node that has only just started has no view.
func (f Facts) networkViews() (views []network.View) {
	for _, n := range f.Nodes {
		if n.State != adminapi.StateOutside && n.Network != nil {
			views = append(views, network.View{Node: n.Node, NetworkView: *n.Network})
		}
	}
	for _, n := range f.Nodes {
		for _, id := range slices.Sorted(maps.Keys(n.Relayed)) {
			isKnown := slices.ContainsFunc(views, func(v network.View) bool { return v.Node == id })
			if !isKnown && n.State != adminapi.StateOutside {
				views = append(views, network.View{Node: id, NetworkView: n.Relayed[id], Relayed: true})
			}
		}
	}
	return views
}

// networkFaults adds a finding for each cause. It returns the nodes whose own text of the check nodes adds nothing.
func networkFaults(f Facts, out *findings) (covered []event.NodeID) {
	for _, cause := range network.Diagnose(f.networkViews()) {
		finding := Finding{Check: "health", Nodes: joinNodes(cause.Nodes), Text: "nodes: " + cause.Text,
			about: &subject{topic: "nodes", involved: cause.Nodes}}
		if cause.SeenBy != "" {
			finding.Nodes = string(cause.SeenBy)
		}
		if cause.Kind.OfLink() || cause.Kind == network.Absent || cause.Kind == network.Elections {
			finding.about.topic, finding.about.onlyHTTPS = topicNetwork, cause.Kind == network.ClosedHTTPS
		}
		out.add(finding)
		covered = append(covered, which(f.Nodes, func(n adminapi.NodeStatus) bool {
			hasSameCause := n.Network != nil || cause.Kind == network.Absent || slices.Contains(cause.Nodes, n.Node)
			return hasSameCause && n.State != adminapi.StateOutside
		})...)
	}
	return covered
}

// remainingMajority adds what the pool can still lose, as a consequence of the findings of networkFaults.
func remainingMajority(f Facts, out *findings) {
	views := f.networkViews()
	if text := network.MajorityText(views); text != "" && len(network.Diagnose(views)) > 0 {
		out.badAbout(subject{topic: topicVotersAway}, "quorum", "", "%s", text)
	}
}

// MayBeCutOff reports whether the nodes that answer reach no majority, although one may work beyond a fault of the
// network.
func MayBeCutOff(nodes []adminapi.NodeStatus) bool {
	return network.MayBeCutOff(Facts{Nodes: nodes}.networkViews())
}

// pastElections reminds of repeated elections of which the health check no longer warns.
func pastElections(f Facts, out *findings) {
	const worthAHint = 3
	elections := 0
	for _, n := range f.Nodes {
		if n.Network != nil && n.Network.RepeatedElections > 0 {
			return
		}
		if n.Network != nil {
			elections = max(elections, n.Network.Elections)
		}
	}
	if elections >= worthAHint {
		text := fmt.Sprintf("the leader has changed %d times in the last hour. If you do not know why, %s",
			elections, network.ElectionAdvice)
		*out = append(*out, Finding{Check: "quorum", OK: true, Advice: true, Text: text})
	}
}
