package network

import (
	"fmt"
	"slices"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/log/event"
)

// Cause is one thing that an operator has to mend.
type Cause struct {
	Kind  Kind
	Nodes []event.NodeID // that it concerns, sorted
	Text  string         // what is wrong, and what to do
	// SeenBy is the node that Text calls "this node". It is empty for most kinds.
	SeenBy event.NodeID
}

// Diagnose returns the causes that some views show, the weightiest first.
func Diagnose(views []View) []Cause {
	e := evidence{views: views}
	faulty := e.faultyLinks()
	causes := slices.Concat(e.returned(), e.diverged(), e.refusedCertificates(), e.absent(faulty))
	for _, kind := range linkKinds {
		if links := faulty[kind]; len(links) > 0 {
			causes = append(causes, Cause{Kind: kind, Nodes: nodesOf(links), Text: e.linkText(kind, links)})
		}
	}
	return append(e.withElections(causes), e.catchingUp()...)
}

// Report returns the text of the health check: the causes, and what the pool can still lose.
// It is empty if all is well.
func Report(views []View) string {
	var texts []string
	for _, cause := range Diagnose(views) {
		texts = append(texts, cause.Text)
	}
	if majority := MajorityText(views); len(texts) > 0 && majority != "" {
		texts = append(texts, majority)
	}
	return strings.Join(texts, "; ")
}

// MajorityText says what the pool can still lose. It is empty if each node hears all members, and no vote is missing.
func MajorityText(views []View) string {
	direct := evidence{views: views}.direct()
	switch {
	case !slices.ContainsFunc(direct, lacksAMember):
		return ""
	case !MayBeCutOff(views):
		return SpareVotersText(PoolSpareVoters(views))
	case len(direct) == 1:
		return string(direct[0].Node) + " reaches no majority of the voters"
	}
	return "the nodes that answer reach no majority of the voters"
}

// MayBeCutOff reports whether the views show no majority, although one may work beyond a fault of the network.
func MayBeCutOff(views []View) bool {
	e := evidence{views: views}
	return PoolSpareVoters(views) < 0 && slices.ContainsFunc(e.members(), func(node event.NodeID) bool {
		return slices.ContainsFunc(e.observationsOf(node), func(o observation) bool {
			isDown := o.Peer.Fault == adminapi.LinkRefused || o.Peer.Fault == adminapi.LinkStalled
			return !o.Answers && o.Peer.Fault != "" && !isDown
		})
	})
}

func lacksAMember(view View) bool {
	return slices.ContainsFunc(view.Members, func(m adminapi.MemberView) bool { return !m.Answers || lacksVote(m) })
}

func lacksVote(m adminapi.MemberView) bool {
	return m.Answers && (m.Voter && !m.Votes || m.RegainsVote)
}

// PoolSpareVoters returns the smallest result of SpareVoters among the nodes that reach a majority, or else -1.
func PoolSpareVoters(views []View) int {
	e := evidence{views: views}
	var reserves []int
	for _, view := range e.direct() {
		if spare := SpareVoters(e.votesSeenBy(view)); spare >= 0 {
			reserves = append(reserves, spare)
		}
	}
	switch {
	case len(reserves) > 0:
		return slices.Min(reserves)
	case slices.ContainsFunc(e.views, func(v View) bool { return v.Relayed && v.Leader != "" }):
		return 0
	}
	return -1
}

// votesSeenBy returns the members of a view. The links of a standby do not matter for the majority, so in its view a
// voter counts if any node hears that voter.
func (e evidence) votesSeenBy(view View) []adminapi.MemberView {
	isStandby := slices.ContainsFunc(view.Members, func(m adminapi.MemberView) bool {
		return m.Node == view.Node && !m.Voter
	})
	members := slices.Clone(view.Members)
	for i, m := range members {
		heard := slices.ContainsFunc(e.observationsOf(m.Node), func(o observation) bool { return o.Answers })
		if isStandby && m.Voter && !m.Answers && heard {
			members[i].Votes = true
		}
	}
	return members
}

func (e evidence) diverged() (causes []Cause) {
	for _, node := range e.members() {
		diverged := slices.ContainsFunc(e.observationsOf(node), func(o observation) bool { return o.Diverged })
		if diverged && !e.hasReturned(node) {
			causes = append(causes, Cause{Kind: Diverged, Nodes: []event.NodeID{node},
				Text: fmt.Sprintf("%s has committed other events than the pool: keep its data directory, which may "+
					"have the only right history, and see 'parley manual operate/disaster-recovery#wrong-disks'",
					node)})
		}
	}
	return causes
}

// refusedCertificates returns one cause for all nodes that refuse each other, in the words of the first of them.
func (e evidence) refusedCertificates() []Cause {
	for _, view := range e.direct() {
		cause := Cause{Kind: Certificate, SeenBy: view.Node}
		var parts []string
		for _, m := range view.Members {
			if !m.Answers && m.Certificate != "" && !m.Diverged {
				cause.Nodes = append(cause.Nodes, m.Node)
				parts = append(parts, fmt.Sprintf("%s runs, but %s", m.Node, m.Certificate))
			}
		}
		if len(parts) > 0 {
			cause.Text = strings.Join(parts, "; ") +
				": see 'parley manual operate/certificates#when-nodes-refuse-each-other'"
			return []Cause{cause}
		}
	}
	return nil
}

// absent returns one cause for all nodes that do not answer, and for whose silence no other cause is known.
func (e evidence) absent(faulty map[Kind][]link) []Cause {
	cause := Cause{Kind: Absent}
	byProbe := map[adminapi.LinkFault][]event.NodeID{}
	for _, node := range e.members() {
		if e.isAbsent(node, faulty) {
			cause.Nodes = append(cause.Nodes, node)
			byProbe[e.probed(node)] = append(byProbe[e.probed(node)], node)
		}
	}
	if len(cause.Nodes) == 0 {
		return nil
	}
	if direct := e.direct(); direct[0].Moved && len(cause.Nodes) == len(direct[0].Members)-1 {
		cause.SeenBy = direct[0].Node
		cause.Text = Are(cause.Nodes, "does not answer", "do not answer") + e.at(cause.Nodes, peerPort) +
			", and this node has moved. If all nodes have moved, they need their new addresses " +
			"('parley manual operate/high-availability#change-a-nodes-address')"
		return []Cause{cause}
	}
	hasMajority := PoolSpareVoters(e.views) >= 0
	var parts []string
	for _, probed := range probeResults {
		if nodes := byProbe[probed]; len(nodes) > 0 {
			parts = append(parts, e.absenceText(nodes, probed, hasMajority))
		}
	}
	cause.Text = strings.Join(parts, "; ")
	if MayBeCutOff(e.views) {
		cause.Text += ". Look from the other side of the network too: the pool may go on there"
	}
	if !hasMajority {
		cause.Text += ". If disks are lost for good, see " +
			"'parley manual operate/disaster-recovery#recover-from-a-lost-majority'"
	}
	return []Cause{cause}
}

func (e evidence) isAbsent(node event.NodeID, faulty map[Kind][]link) bool {
	if e.hasReturned(node) {
		return false
	}
	for _, kind := range []Kind{LargePackets, Loss, Unresolved, BrokenLink, OneWayLink} {
		if slices.Contains(nodesOf(faulty[kind]), node) && !e.refusesAll(node) {
			return false
		}
	}
	observations := e.observationsOf(node)
	explained := func(o observation) bool { return o.Diverged || o.refusesCertificate() }
	missed := func(o observation) bool { return !o.Answers && !o.relayed }
	return !e.speaks(node) && slices.ContainsFunc(observations, missed) && !slices.ContainsFunc(observations, explained)
}

// refusesAll reports whether nobody hears a node, and its machine says that nothing listens at its port.
func (e evidence) refusesAll(node event.NodeID) bool { return e.probed(node) == adminapi.LinkRefused }

// probeResults are what probes can find of a node that does not answer, the most telling first.
var probeResults = []adminapi.LinkFault{
	adminapi.LinkRefused, adminapi.LinkStalled, adminapi.LinkUnreachable, adminapi.LinkUnresolved, "",
}

// probed returns the most telling result of the probes of a node that does not answer. While some node still
// hears it, they say nothing about its machine.
func (e evidence) probed(node event.NodeID) adminapi.LinkFault {
	if slices.ContainsFunc(e.observationsOf(node), func(o observation) bool { return o.Answers || o.Calls }) {
		return ""
	}
	for _, result := range probeResults {
		if slices.ContainsFunc(e.observationsOf(node), func(o observation) bool { return o.Peer.Fault == result }) {
			return result
		}
	}
	return ""
}

// withElections adds repeated elections: as a consequence of a fault of the network, or else as a cause.
func (e evidence) withElections(causes []Cause) []Cause {
	elections := 0
	for _, view := range e.views {
		elections = max(elections, view.RepeatedElections)
	}
	if elections == 0 {
		return causes
	}
	text := fmt.Sprintf("the leader has changed %d times in 5 minutes, and posts waited each time", elections)
	i := slices.IndexFunc(causes, func(c Cause) bool {
		return c.Kind == Absent || c.Kind.OfLink() && c.Kind != ClosedHTTPS
	})
	if i >= 0 {
		causes[i].Text += "; " + text
		return causes
	}
	return append(causes, Cause{Kind: Elections, Text: text + ": " + ElectionAdvice})
}

// ElectionAdvice says what to do about repeated elections.
const ElectionAdvice = "look for a flapping link, or for a machine that stalls. " +
	"The server logs name each leader that fell silent"

// catchingUp returns one cause for the nodes that answer, but cannot vote yet.
func (e evidence) catchingUp() []Cause {
	var nodes []event.NodeID
	for _, view := range e.direct() {
		hearsOthers := len(view.Members) == 1 || slices.ContainsFunc(view.Members, func(m adminapi.MemberView) bool {
			return m.Answers && m.Node != view.Node
		})
		for _, m := range view.Members {
			if lacksVote(m) && !m.Diverged && hearsOthers { // a node that is alone cannot know whether it is behind
				nodes = append(nodes, m.Node)
			}
		}
	}
	if len(nodes) == 0 {
		return nil
	}
	slices.Sort(nodes)
	nodes = slices.Compact(nodes)
	text := Are(nodes, "cannot vote until it has caught up", "cannot vote until they have caught up")
	if PoolSpareVoters(e.views) < 0 { // there may be nobody from whom to catch up
		text = event.And(nodes) + " cannot vote yet"
	}
	return []Cause{{Kind: CatchingUp, Nodes: nodes, Text: text}}
}
