package doctor

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"parley/app/internal/network"
	"parley/internal/admin/adminapi"
	"parley/log/event"
)

func quorum(f Facts, out *findings) {
	known := f.known()
	if len(known) == 0 || slices.ContainsFunc(f.Nodes, adminapi.NodeStatus.Disputes) { // the finding of health says what to do first
		return
	}
	spare := min(spareVoters(f, known), spareByStatus(f.Nodes))
	away, voters := len(known) < len(f.Machines), 0
	for _, n := range f.Nodes {
		away = away || n.State == adminapi.StateDown
		if n.State == adminapi.StateLeader || n.State == adminapi.StateVoter {
			voters++
		}
	}
	weakened := func(text string) { out.badAbout(subject{topic: topicVotersAway}, "quorum", "", "%s", text) }
	switch {
	case spare < 0 && !away:
		weakened("all nodes run, but too few can vote, and posts wait: if that stays so, " +
			"see 'parley manual operate/disaster-recovery#recover-from-a-lost-majority'")
	case spare < 0 && MayBeCutOff(f.Nodes):
		weakened("the nodes that answer reach no majority, so their posts wait: bring back the other nodes")
	case spare < 0:
		weakened("the pool has no majority, and posts wait: start the nodes that are down")
	case spare == 0 && away:
		weakened("if one more voter fails, posts wait: start the nodes that are down")
	case spare == 0 && voters > 2:
		weakened("if one more voter fails, posts wait: one voter is running, but does not take part. " +
			"Look at its log messages")
	case spare == 0 && len(f.Nodes) == 1:
		out.ok("quorum", "the pool has one node: while it is down, nobody can chat")
	case spare == 0:
		out.bad("quorum", "", "if one voter fails, posts wait: have at least three voters (`parley pool add`, `parley pool promote`)")
	case away:
		out.ok("quorum", "without the nodes that are away, the pool can lose %d more of its voters", spare)
	case voters%2 == 0:
		out.bad("quorum", "", "%d voters can lose no more of them than %d, and if half of them are at one site, its loss stops the pool: choose an odd number with `parley pool voters`", voters, voters-1)
	case spare == 1:
		out.ok("quorum", "the pool can lose one voter")
	default:
		out.ok("quorum", "the pool can lose %d voters", spare)
	}
}

// spareVoters returns how many more voters the pool can lose. A leader that has only just started has no view. Then
// its word counts, because another node may have an old membership.
func spareVoters(f Facts, known []adminapi.Machine) int {
	leader := which(f.Nodes, func(n adminapi.NodeStatus) bool { return n.State == adminapi.StateLeader })
	if len(leader) == 0 {
		return -1
	}
	views := f.networkViews()
	if slices.ContainsFunc(views, func(v network.View) bool { return v.Node == leader[0] }) {
		return network.PoolSpareVoters(views)
	}
	if i := slices.IndexFunc(known, func(m adminapi.Machine) bool { return m.Node == leader[0] }); i >= 0 {
		return known[i].SpareVoters
	}
	return slices.MinFunc(known, func(a, b adminapi.Machine) int { return cmp.Compare(a.SpareVoters, b.SpareVoters) }).SpareVoters
}

// spareByStatus returns how many more voters the pool can lose if those that did not answer are gone. The nodes
// themselves need some seconds to miss one.
func spareByStatus(nodes []adminapi.NodeStatus) int {
	voters, running := 0, 0
	for _, n := range nodes {
		if n.Votes() {
			voters++
			if n.State != adminapi.StateDown {
				running++
			}
		}
	}
	return running - (voters/2 + 1)
}

// which returns the names of the nodes that pass a test.
func which(nodes []adminapi.NodeStatus, test func(adminapi.NodeStatus) bool) (out []event.NodeID) {
	for _, n := range nodes {
		if test(n) {
			out = append(out, n.Node)
		}
	}
	return out
}

// votes finds votes that are not where they belong.
func votes(f Facts, out *findings) {
	active := which(f.Nodes, func(n adminapi.NodeStatus) bool { return n.Ready && !n.Idle && !n.Votes() })
	for _, n := range f.Nodes {
		switch {
		case n.Vote == adminapi.VoteLent:
			out.badAbout(subject{topic: topicVotersAway}, "votes", n.Node, "it has given up its vote until it is back "+
				"and has caught up; `parley pool demote %s` makes it a standby for good", n.Node)
		case n.Vote == adminapi.VoteStandIn:
			out.badAbout(subject{topic: topicVotersAway}, "votes", n.Node,
				"it votes in place of another node until that is back; `parley pool voters` chooses the voters anew")
		case n.Votes() && n.Idle && n.Site == "" && len(active) > 0:
			out.bad("votes", n.Node, "it is idle and votes, unlike %s: if it is at another site, posts depend on that site. Choose the voters with `parley pool voters`, or set site on every node", event.And(active))
		}
	}
}

// Losses says for each site what its loss would mean now. It is empty if no node names a site. That the pool needs the site with
// most of the votes is OK: the operator has chosen that.
func Losses(nodes []adminapi.NodeStatus) (out []Finding) {
	nodes = slices.DeleteFunc(slices.Clone(nodes), func(n adminapi.NodeStatus) bool { return n.State == adminapi.StateOutside })
	voters, bySite := 0, map[string]int{}
	for _, n := range nodes {
		vote := 0
		if n.Votes() {
			vote = 1
		}
		voters += vote
		bySite[n.Site] += vote
	}
	delete(bySite, "")
	for _, site := range slices.Sorted(maps.Keys(bySite)) {
		left := slices.DeleteFunc(slices.Clone(nodes), func(n adminapi.NodeStatus) bool { return n.Site == site || n.State == adminapi.StateDown })
		able := len(which(left, func(n adminapi.NodeStatus) bool { return n.Votes() && !n.Reports("vote") && !n.Reports("leader") }))
		ok, then := true, "the pool goes on"
		about := &subject{topic: topicVotersAway}
		switch here := bySite[site]; {
		case able > voters/2:
			switch {
			case lackSIP(nodes), slices.ContainsFunc(left, acceptsSIP):
			case lackSIP(left):
				then += ", but SIP clients cannot sign in, because no other node has a SIP listener"
			default:
				then += ", but SIP clients cannot sign in until `parley pool servers set --swap`"
			}
		case len(left) == 0:
			ok, then = here == voters && len(bySite) == 1, "nobody can chat: no node runs elsewhere"
		case here > voters/2:
			ok = slices.ContainsFunc(nodes, func(n adminapi.NodeStatus) bool { return n.Site == site && n.State != adminapi.StateDown }) // or it is lost
			then = "posts wait until it is back or the pool is recovered (" +
				"'parley manual operate/two-sites')"
		case 2*here == voters:
			ok, then = false, "posts wait: choose an odd number of voters with `parley pool voters`"
			about = nil
		default:
			ok, then = false, "posts wait, because voters elsewhere are down or catching up"
		}
		text := fmt.Sprintf("If site %s is lost, with %d of %d votes, %s", site, bySite[site], voters, then)
		out = append(out, Finding{Check: "sites", OK: ok, Text: text, about: about})
	}
	return out
}

func sites(f Facts, out *findings) {
	losses := Losses(f.Nodes)
	*out = append(*out, losses...)
	for _, n := range f.Nodes {
		if len(losses) > 0 && n.Site == "" && n.State != adminapi.StateDown && n.State != adminapi.StateOutside {
			out.bad("sites", n.Node, "no site is named, so it counts as a site of its own: set site in its configuration, and restart it")
		}
	}
}
