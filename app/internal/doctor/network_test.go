package doctor

import (
	"slices"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/base/symptom"
	"parley/log/event"
)

// withViews gives each node a view in which all nodes answer.
func withViews(f Facts) Facts {
	for i := range f.Nodes {
		view := &adminapi.NetworkView{Leader: "n1"}
		for _, n := range f.Nodes {
			member := adminapi.MemberView{Node: n.Node, Answers: true, Steady: true, Voter: true, Votes: true}
			view.Members = append(view.Members, member)
		}
		f.Nodes[i].Network = view
	}
	return f
}

func TestABrokenLinkIsTheOnlyCause(t *testing.T) {
	f := withViews(healthy())
	for _, ends := range [][2]int{{0, 2}, {2, 0}} {
		node := &f.Nodes[ends[0]]
		other := &node.Network.Members[ends[1]]
		other.Answers, other.Votes = false, false
		node.Problems = []string{"nodes: " + string(other.Node) + " does not answer: start it"}
		f.Machines[ends[0]].SpareVoters = 0
	}
	f.Nodes[2].Ready = false
	f.Nodes[2].Problems = append(f.Nodes[2].Problems, "leader: n1 leads the pool, but this node is cut off from it")
	found := Examine(f)
	if !strings.HasPrefix(found[0].Text, "nodes: n1 and n3 run, but cannot reach each other") {
		t.Fatalf("the first finding is %v", found[0])
	}
	for _, x := range found[1:] {
		if x.isProblem() && x.CausedBy != found[0].ID || strings.Contains(x.Text, "start") {
			t.Errorf("another thing to do: %v", x)
		}
	}
}

// The console, and doctor with --server, get no status from the far end of a link. They agree with the health check.
func TestAOneWayLinkSeenFromOneEnd(t *testing.T) {
	f := withViews(healthy())
	f.Nodes[0].Network.Members[2].Peer.Fault = adminapi.LinkUnreachable
	f.Nodes[0].Relayed = map[event.NodeID]adminapi.NetworkView{"n3": *f.Nodes[2].Network}
	f.Nodes[2] = adminapi.NodeStatus{Node: "n3", State: adminapi.StateDown}
	if first := Examine(f)[0]; !strings.HasPrefix(first.Text, "nodes: n1 cannot reach n3") {
		t.Errorf("the first finding is %v", first)
	}
}

func TestPastElectionsAreAHint(t *testing.T) {
	f := withViews(healthy())
	f.Nodes[1].Network.Elections = 4
	found := Examine(f)
	isHint := func(x Finding) bool { return x.Advice && strings.Contains(x.Text, "changed 4 times in the last hour") }
	if !slices.ContainsFunc(found, isHint) || slices.ContainsFunc(found, Finding.ToDo) {
		t.Errorf("%v", found)
	}
}

// miss makes a node stop hearing some others.
func miss(node *adminapi.NodeStatus, probed adminapi.LinkFault, others ...int) {
	for _, i := range others {
		other := &node.Network.Members[i]
		other.Answers, other.Votes, other.Peer.Fault = false, false, probed
	}
}

func TestStatusSaysWhatThePoolCanStillLose(t *testing.T) {
	f := withViews(healthy())
	if found := Problems(f.Nodes); len(found) > 0 {
		t.Errorf("all is well: %v", found)
	}
	stop(&f, 2)
	miss(&f.Nodes[0], adminapi.LinkRefused, 2)
	miss(&f.Nodes[1], adminapi.LinkRefused, 2)
	found := Problems(f.Nodes)
	if last := found[len(found)-1]; last.Text != "if one more voter fails, posts wait" || last.ToDo() {
		t.Errorf("%v", found)
	}
}

// The other nodes may work well beyond the fault, unless their machines say that nothing listens.
func TestACutOffNodeDoesNotSpeakForThePool(t *testing.T) {
	for probed, want := range map[adminapi.LinkFault]bool{adminapi.LinkUnreachable: false, adminapi.LinkRefused: true} {
		f := withViews(healthy())
		stop(&f, 0)
		stop(&f, 1)
		miss(&f.Nodes[2], probed, 0, 1)
		speaksForPool := func(x Finding) bool { return strings.Contains(x.Text, "the pool has no majority") }
		for _, found := range [][]Finding{Examine(f), Problems(f.Nodes)} {
			if slices.ContainsFunc(found, speaksForPool) != want {
				t.Errorf("%s: %v", probed, found)
			}
		}
	}
}

// Nodes that have only just started have no views, and a node that has lost its data directory has none either.
func TestNoAdviceToStartANodeThatAnswers(t *testing.T) {
	const startIt = "nodes: the other does not answer: start it, or remove it"
	unreached := adminapi.Symptom{Check: "nodes", Kind: symptom.Unreached, Text: "it runs, but n1 cannot reach it"}
	for name, spoil := range map[string]func(*Facts){
		"both ends complain":       func(f *Facts) { say(f, startIt, 0, 2) },
		"only the far end does":    func(f *Facts) { say(f, startIt, 2) },
		"only the asked node does": func(f *Facts) { say(f, startIt, 0) },
		"it has lost its data": func(f *Facts) {
			*f = withViews(*f)
			f.Nodes[2].Network = nil
			miss(&f.Nodes[0], adminapi.LinkRefused, 2)
			miss(&f.Nodes[1], adminapi.LinkRefused, 2)
			say(f, "data: the data directory was removed", 2)
		},
	} {
		f := healthy()
		report(&f, unreached, 2)
		spoil(&f)
		for _, found := range [][]Finding{Examine(f), Problems(f.Nodes)} {
			if !found[0].ToDo() || slices.ContainsFunc(found[1:], Finding.ToDo) ||
				slices.ContainsFunc(found, func(x Finding) bool { return strings.Contains(x.Text, "start it") }) {
				t.Errorf("%s: %v", name, found)
			}
		}
	}
}

func TestAnUnreachedNodeHidesNoStoppedNode(t *testing.T) {
	f := healthy()
	report(&f, adminapi.Symptom{Check: "nodes", Kind: symptom.Unreached, Text: "it runs, but n1 cannot reach it"}, 2)
	stop(&f, 1)
	say(&f, "nodes: n2 and n3 do not answer: start them", 0)
	found := Examine(f)
	if !strings.HasSuffix(found[0].Text, "start them") || slices.ContainsFunc(found[1:], Finding.ToDo) {
		t.Errorf("%v", found)
	}
}

func TestAClosedHTTPSPortHidesNoFaultOfTheLeader(t *testing.T) {
	f := withViews(healthy())
	f.Nodes[0].Network.Members[2].HTTPS.Fault = adminapi.LinkRefused
	say(&f, "leader: n1 does not answer a command: look at its disk", 1, 2)
	found := Examine(f)
	if !found[0].ToDo() || !found[1].ToDo() || !strings.HasSuffix(found[1].Text, "look at its disk") {
		t.Errorf("%v", found)
	}
}
