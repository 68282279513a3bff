package network

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/log/event"
)

// pool is the views of all nodes of a pool, which a test spoils.
type pool []View

func name(number int) event.NodeID { return event.NodeID(fmt.Sprint("n", number)) }

// healthy returns a pool of voters and standbys that all reach each other.
func healthy(voters, standbys int) (p pool) {
	for i := 1; i <= voters+standbys; i++ {
		view := View{Node: name(i), NetworkView: adminapi.NetworkView{Leader: "n1"}}
		for j := 1; j <= voters+standbys; j++ {
			view.Members = append(view.Members, adminapi.MemberView{
				Node: name(j), Answers: true, Steady: true, Voter: j <= voters, Votes: j <= voters,
				Peer:  adminapi.Link{Address: fmt.Sprint("p:", j)},
				HTTPS: adminapi.Link{Address: fmt.Sprint("h:", j)}})
		}
		p = append(p, view)
	}
	return p
}

func (p pool) at(by, of int) *adminapi.MemberView { return &p[by-1].Members[of-1] }

// silence makes one node stop hearing another.
func (p pool) silence(by, of int, probed adminapi.LinkFault) {
	m := p.at(by, of)
	m.Answers, m.Votes, m.Peer.Fault, m.HTTPS.Fault = false, false, probed, probed
}

// cut breaks the links between a node and some others.
func (p pool) cut(node int, others ...int) {
	for _, other := range others {
		p.silence(node, other, adminapi.LinkUnreachable)
		p.silence(other, node, adminapi.LinkUnreachable)
	}
}

// lose ends some nodes. They have no view any more.
func (p pool) lose(probed adminapi.LinkFault, nodes ...int) {
	for _, node := range nodes {
		for by := range p {
			p.silence(by+1, node, probed)
		}
	}
	for _, node := range nodes {
		p[node-1].Node = ""
	}
}

// forDoctor returns the views of the nodes that run.
func (p pool) forDoctor() []View {
	return slices.DeleteFunc(slices.Clone(p), func(v View) bool { return v.Node == "" })
}

// forCheck returns what the health check of one node knows.
func (p pool) forCheck(node int) []View {
	views := []View{p[node-1]}
	for i, m := range p[node-1].Members {
		if i != node-1 && (m.Answers || m.Calls) && p[i].Node != "" {
			views = append(views, View{Node: m.Node, NetworkView: Summary(p[i].NetworkView), Relayed: true})
		}
	}
	return views
}

func TestEachFaultHasOneCause(t *testing.T) {
	for _, c := range []struct {
		name   string
		nodes  int // of which at most 3 vote
		spoil  func(pool)
		kind   Kind
		begins string
		ends   string
		same   []int // nodes whose health check begins like doctor's text
	}{
		{"a stopped node", 3, func(p pool) { p.lose(adminapi.LinkRefused, 3) }, Absent,
			"n3 does not answer at p:3: start it, or remove it", "if one more voter fails, posts wait", []int{1, 2}},
		{"a stopped standby", 4, func(p pool) { p.lose(adminapi.LinkRefused, 4) }, Absent,
			"n4 does not answer at p:4: start it", "the pool can lose one more voter", []int{1, 2, 3}},
		{"a node that hangs", 3, func(p pool) { p.lose(adminapi.LinkStalled, 3) }, Absent,
			"n3 does not answer at p:3: its machine accepts connections, so its process hangs", "", []int{1, 2}},
		{"a dark site", 6, func(p pool) { p.lose(adminapi.LinkUnreachable, 1, 2, 3) }, Absent,
			"n1, n2 and n3 do not answer at p:1, p:2 and p:3: their machines are off, or the network",
			"the nodes that answer reach no majority of the voters", []int{4, 5, 6}},
		{"two stopped voters", 3, func(p pool) { p.lose(adminapi.LinkRefused, 2, 3) }, Absent,
			"n2 and n3 do not answer at p:2 and p:3: start them. If disks are lost",
			"the pool has no majority, and posts wait", []int{1}},
		{"a broken link", 3, func(p pool) { p.cut(2, 3) }, BrokenLink,
			"n2 and n3 run, but cannot reach each other: check the network", "", []int{1, 2, 3}},
		{"a broken link to a standby", 4, func(p pool) { p.cut(3, 4) }, BrokenLink,
			"n3 and n4 run, but cannot reach each other", "the pool can lose one more voter", []int{1, 3, 4}},
		{"a node that is cut off", 3, func(p pool) { p.cut(2, 1, 3) }, BrokenLink,
			"n1, n2 and n3 run, but n2 is cut off from n1 and n3:", "if one more voter fails, posts wait", nil},
		{"two sites apart", 5, func(p pool) { p.cut(4, 1, 2, 3); p.cut(5, 1, 2, 3) }, BrokenLink,
			"n1, n2, n3, n4 and n5 run, but n4 and n5 are cut off from n1, n2 and n3:", "can lose one more voter", nil},
		{"a one-way link", 3, func(p pool) { p.silence(2, 3, adminapi.LinkRefused); p.at(2, 3).Calls = true },
			OneWayLink, "n2 cannot reach n3 at p:3, although", "", []int{1, 2, 3}},
		{"a firewall that spares open connections", 3, func(p pool) { p.at(3, 1).Peer.Fault = adminapi.LinkRefused },
			OneWayLink, "n3 cannot reach n1 at p:1", "#change-a-nodes-address'", []int{1, 2, 3}},
		{"a name server fails", 3, func(p pool) { p.at(2, 3).Peer.Fault = adminapi.LinkUnresolved }, Unresolved,
			"n2 cannot resolve the name of n3 at p:3", "check DNS", []int{1, 2, 3}},
		{"a pod is gone", 3, func(p pool) { p.lose(adminapi.LinkUnresolved, 3) }, Absent,
			"n3 does not answer at p:3: its name has no address", "", []int{1, 2}},
		{"loss, which also silences a node", 3, func(p pool) {
			p.at(1, 3).HTTPS.Fault = adminapi.LinkLoss
			p.silence(2, 3, adminapi.LinkLoss)
		}, Loss, "the network between n3 and the nodes n1 and n2 loses many packets", "", []int{1, 2, 3}},
		{"large packets, of which one end notices nothing", 3, func(p pool) {
			p.silence(1, 2, adminapi.LinkLargePackets)
			p.silence(2, 1, adminapi.LinkStalled)
		}, LargePackets, "the network between n1 and n2 drops large packets", "", []int{1, 3}},
		{"one closed HTTPS port", 3, func(p pool) {
			p.at(1, 3).HTTPS.Fault, p.at(2, 3).HTTPS.Fault = adminapi.LinkRefused, adminapi.LinkUnreachable
		}, ClosedHTTPS, "n1 and n2 cannot reach the HTTPS port of n3 at h:3", "admin commands", []int{1, 2}},
		{"a flapping link with elections", 3, func(p pool) {
			p.at(1, 2).Peer.Fault, p[2].RepeatedElections = adminapi.LinkFlapping, 4
		}, FlappingLink, "the network between n1 and n2 has failed several times",
			"the leader has changed 4 times in 5 minutes, and posts waited each time", []int{1, 2, 3}},
		{"elections alone", 3, func(p pool) { p[1].RepeatedElections = 3 }, Elections,
			"the leader has changed 3 times", "fell silent", []int{1, 2, 3}},
		{"a node that catches up", 3, func(p pool) { p.at(1, 3).Votes, p.at(3, 3).Votes = false, false }, CatchingUp,
			"n3 cannot vote until it has caught up", "if one more voter fails, posts wait", []int{1, 3}},
		{"a node that gets its vote back", 4, func(p pool) { p.at(1, 4).RegainsVote = true }, CatchingUp,
			"n4 cannot vote until it has caught up", "the pool can lose one more voter", []int{1}},
		{"other events", 4, func(p pool) { p.lose("", 4); p.at(1, 4).Diverged = true }, Diverged,
			"n4 has committed other events than the pool: keep its data directory", "", []int{1}},
		{"a refused certificate", 3, func(p pool) {
			p.cut(3, 1, 2)
			p.at(1, 3).Certificate, p.at(2, 3).Certificate = "this node refuses its certificate", "likewise"
		}, Certificate, "n3 runs, but this node refuses its certificate: see", "", []int{1}},
		{"all nodes have moved", 3, func(p pool) { p.lose("", 2, 3); p[0].Moved = true }, Absent,
			"n2 and n3 do not answer at p:2 and p:3, and this node has moved. If all nodes have moved", "", []int{1}},
		{"a node that has moved alone", 3, func(p pool) { p.lose(adminapi.LinkRefused, 3); p[0].Moved = true }, Absent,
			"n3 does not answer at p:3: start it", "", []int{1}},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := healthy(3, c.nodes-3)
			if causes := Diagnose(p.forDoctor()); len(causes) > 0 {
				t.Fatalf("before the fault: %+v", causes)
			}
			c.spoil(p)
			causes := Diagnose(p.forDoctor())
			if len(causes) != 1 || causes[0].Kind != c.kind ||
				!strings.HasPrefix(causes[0].Text, c.begins) || !strings.HasSuffix(Report(p.forDoctor()), c.ends) {
				t.Errorf("doctor finds %+v", causes)
			}
			for _, node := range c.same {
				if text := Report(p.forCheck(node)); !strings.HasPrefix(text, c.begins) {
					t.Errorf("the check of n%d says: %s", node, text)
				}
			}
		})
	}
}

// For every set of broken links among four nodes, doctor has one cause, which names exactly these links.
func TestEverySetOfBrokenLinks(t *testing.T) {
	pairs := [][2]int{{1, 2}, {1, 3}, {1, 4}, {2, 3}, {2, 4}, {3, 4}}
	for set := 1; set < 1<<len(pairs); set++ {
		p := healthy(3, 1)
		var broken []link
		for i, pair := range pairs {
			if set&(1<<i) != 0 {
				p.cut(pair[0], pair[1])
				broken = append(broken, link{name(pair[0]), name(pair[1])})
			}
		}
		causes := Diagnose(p.forDoctor())
		if len(causes) != 1 || causes[0].Kind != BrokenLink || strings.Contains(causes[0].Text, "start") {
			t.Fatalf("%v: %+v", broken, causes)
		}
		groups := groupLinks(broken, true)
		for _, pair := range pairs {
			l := link{name(pair[0]), name(pair[1])}
			named := slices.ContainsFunc(groups, func(g group) bool {
				return g.contains(l) || g.contains(link{l.to, l.from})
			})
			if named != slices.Contains(broken, l) {
				t.Fatalf("%v are named as %v", broken, groups)
			}
		}
	}
}

// The nodes notice some seconds apart that a node has stopped or started. That is no broken link.
func TestAStopOrAStartIsNoBrokenLink(t *testing.T) {
	stopping, starting := healthy(3, 0), healthy(3, 0)
	stopping.silence(1, 3, "")
	stopping.at(1, 3).Steady = false
	starting.silence(1, 3, adminapi.LinkRefused)
	starting.at(2, 3).Steady = false
	for _, p := range []pool{stopping, starting} {
		p[2].Node = ""
		for _, views := range [][]View{p.forDoctor(), p.forCheck(1), p.forCheck(2)} {
			if causes := Diagnose(views); slices.ContainsFunc(causes, func(c Cause) bool { return c.Kind != Absent }) {
				t.Errorf("%+v", causes)
			}
		}
	}
}

// A link is mended in one direction first. That is no one-way link.
func TestARepairIsNoOneWayLink(t *testing.T) {
	p := healthy(3, 0)
	p.silence(2, 3, adminapi.LinkUnreachable)
	p.at(2, 3).Calls, p.at(2, 3).Steady, p.at(3, 2).Steady = true, false, false
	p.at(3, 2).Peer.Fault = adminapi.LinkUnreachable // of the probes before
	for _, views := range [][]View{p.forDoctor(), p.forCheck(1), p.forCheck(2), p.forCheck(3)} {
		if causes := Diagnose(views); slices.ContainsFunc(causes, func(c Cause) bool { return c.Kind.OfLink() }) {
			t.Errorf("%+v", causes)
		}
	}
}

// Recovering while the other side still leads would make two pools.
func TestACutOffNodeWarnsBeforeARecovery(t *testing.T) {
	p := healthy(3, 0)
	p.cut(3, 1, 2)
	advice, _, _ := strings.Cut(Report(p.forCheck(3)), "If disks are lost")
	if !strings.Contains(advice, "the pool may go on there") {
		t.Error(advice)
	}
}

func TestTwoFaultsAreTwoCauses(t *testing.T) {
	p := healthy(5, 0)
	p.cut(2, 3)
	p.lose(adminapi.LinkRefused, 5)
	causes := Diagnose(p.forDoctor())
	if len(causes) != 2 || !slices.Equal(causes[0].Nodes, []event.NodeID{"n5"}) || causes[1].Kind != BrokenLink {
		t.Errorf("%+v", causes)
	}
}

func TestRepeatedIncidents(t *testing.T) {
	var incidents Incidents
	start := time.Unix(0, 0)
	for _, step := range []struct {
		second   int
		happens  bool
		repeated int
	}{
		{0, true, 0}, {200, true, 0}, {400, true, 0}, {450, true, 3}, {540, false, 3}, {541, false, 0}, {900, true, 0},
	} {
		now := start.Add(time.Duration(step.second) * time.Second)
		if step.happens {
			incidents.Add(now)
		}
		if got := incidents.Repeated(now); got != step.repeated {
			t.Errorf("after %d s: %d, want %d", step.second, got, step.repeated)
		}
	}
}
