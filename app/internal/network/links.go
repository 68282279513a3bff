package network

import (
	"slices"

	"parley/internal/admin/adminapi"
	"parley/log/event"
)

// Kind is a kind of cause. The constants are in the order of their weight: of two faults of one link, the first
// explains the second.
type Kind string

// The kinds of causes.
const (
	Returned     Kind = "returned"
	Diverged     Kind = "diverged"
	Certificate  Kind = "certificate"
	Absent       Kind = "absent"
	LargePackets Kind = "large-packets"
	Loss         Kind = "loss"
	Unresolved   Kind = "unresolved"
	BrokenLink   Kind = "broken-link"
	OneWayLink   Kind = "one-way-link"
	ClosedHTTPS  Kind = "closed-https"
	FlappingLink Kind = "flapping-link"
	Elections    Kind = "elections"
	CatchingUp   Kind = "catching-up"
)

// linkKinds are the faults of a link between two nodes.
var linkKinds = []Kind{LargePackets, Loss, Unresolved, BrokenLink, OneWayLink, ClosedHTTPS, FlappingLink}

// OfLink reports whether the kind is a fault of the network between nodes that run.
func (k Kind) OfLink() bool { return slices.Contains(linkKinds, k) }

// link is the way from one node to another. If a fault concerns both directions, from is the first of the two names.
type link struct{ from, to event.NodeID }

// faultyLinks returns the links that have a fault, by its kind.
func (e evidence) faultyLinks() map[Kind][]link {
	faulty := map[Kind][]link{}
	members := e.members()
	for i, a := range members {
		for _, b := range members[i+1:] {
			kind, links := e.faultBetween(a, b)
			faulty[kind] = append(faulty[kind], links...)
		}
	}
	return faulty
}

// faultBetween returns the weightiest fault between two nodes, and the directions that it concerns.
func (e evidence) faultBetween(a, b event.NodeID) (Kind, []link) {
	there, knownThere := e.observation(a, b)
	back, knownBack := e.observation(b, a)
	if e.hasReturned(a) || e.hasReturned(b) {
		return "", nil
	}
	if there.Diverged || back.Diverged || there.refusesCertificate() || back.refusesCertificate() {
		return "", nil
	}
	has := func(fault adminapi.LinkFault) bool {
		return slices.Contains([]adminapi.LinkFault{there.Peer.Fault, there.HTTPS.Fault, back.Peer.Fault,
			back.HTTPS.Fault}, fault)
	}
	both := []link{{a, b}}
	blockedThere, blockedBack := knownThere && e.blocked(there), knownBack && e.blocked(back)
	var unresolved []link
	for _, o := range []observation{there, back} {
		if o.Peer.Fault == adminapi.LinkUnresolved && (o.Answers && o.Steady || e.runs(o)) {
			unresolved = append(unresolved, link{o.by, o.Node})
		}
	}
	switch {
	case has(adminapi.LinkLoss):
		return Loss, both
	case has(adminapi.LinkLargePackets):
		return LargePackets, both
	case len(unresolved) > 0:
		return Unresolved, unresolved
	case blockedThere && !blockedBack && (there.Calls || back.Answers):
		return oneWay(there, back)
	case blockedBack && !blockedThere && (back.Calls || there.Answers):
		return oneWay(back, there)
	case blockedThere || blockedBack:
		return BrokenLink, both
	}
	var closed []link
	if there.Answers && there.Steady && isClosed(there.HTTPS) {
		closed = append(closed, link{a, b})
	}
	if back.Answers && back.Steady && isClosed(back.HTTPS) {
		closed = append(closed, link{b, a})
	}
	switch {
	case len(closed) > 0:
		return ClosedHTTPS, closed
	case has(adminapi.LinkFlapping) && (there.Answers || back.Answers):
		return FlappingLink, both
	}
	return "", nil
}

func (o observation) refusesCertificate() bool { return !o.Answers && o.Certificate != "" }

// isClosed reports whether no connection to a port can be made.
func isClosed(l adminapi.Link) bool {
	return l.Fault == adminapi.LinkRefused || l.Fault == adminapi.LinkUnreachable || l.Fault == adminapi.LinkUnresolved
}

// blocked reports whether a node that runs cannot be reached by its observer. A firewall may let the connections go on
// that are open already.
func (e evidence) blocked(o observation) bool {
	if o.Answers {
		return o.Steady && isClosed(o.Peer)
	}
	return e.runs(o)
}

// oneWay returns the fault of a link that works in the reverse direction only. The two ends notice some seconds apart
// that a link breaks or is mended, so there is no fault to name until their observations are steady, and the
// probes have ruled out that only large packets are dropped.
func oneWay(blocked, reverse observation) (Kind, []link) {
	if !blocked.Steady || blocked.Peer.Fault == "" || reverse.Answers && !reverse.Steady {
		return "", nil
	}
	return OneWayLink, []link{{blocked.by, blocked.Node}}
}

// group is the links from each of some nodes to each of some others.
type group struct{ from, to []event.NodeID }

// nodesOf returns the ends of some links, sorted.
func nodesOf(links []link) (nodes []event.NodeID) {
	for _, l := range links {
		nodes = append(nodes, l.from, l.to)
	}
	slices.Sort(nodes)
	return slices.Compact(nodes)
}

// bothWays returns the links and their reverses.
func bothWays(links []link) []link {
	all := slices.Clone(links)
	for _, l := range links {
		all = append(all, link{l.to, l.from})
	}
	return all
}

// connectsAll reports whether there is a link from each of the nodes of some links to each other one.
func connectsAll(links []link) bool {
	count := len(nodesOf(links))
	return len(links) == count*(count-1)
}

// groupLinks covers links with few groups, such as one for all links of a node, or between two sites. If symmetric is
// set, each link stands for both directions.
func groupLinks(links []link, symmetric bool) (groups []group) {
	links = slices.Clone(links)
	if symmetric {
		links = bothWays(links)
	}
	for len(links) > 0 {
		g := largestGroup(links)
		groups = append(groups, g)
		links = slices.DeleteFunc(links, func(l link) bool {
			return g.contains(l) || symmetric && g.contains(link{l.to, l.from})
		})
	}
	return groups
}

func (g group) contains(l link) bool {
	return slices.Contains(g.from, l.from) && slices.Contains(g.to, l.to)
}

// largestGroup returns the node with the most links, together with all nodes that have links to the same nodes.
func largestGroup(links []link) (g group) {
	nodes := nodesOf(links)
	targets := func(from event.NodeID) []event.NodeID {
		return slices.DeleteFunc(slices.Clone(nodes), func(to event.NodeID) bool {
			return !slices.Contains(links, link{from, to})
		})
	}
	for _, node := range nodes {
		if to := targets(node); len(to) > len(g.to) {
			g.to = to
		}
	}
	for _, node := range nodes {
		if slices.Equal(targets(node), g.to) {
			g.from = append(g.from, node)
		}
	}
	return g
}
