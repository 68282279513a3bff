package network

import (
	"fmt"
	"slices"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/log/event"
)

// Are joins the names of nodes with the verb for one or for several.
func Are(nodes []event.NodeID, one, several string) string {
	if len(nodes) == 1 {
		return string(nodes[0]) + " " + one
	}
	return event.And(nodes) + " " + several
}

// List joins words with commas and "and".
func List(words []string) string {
	last := len(words) - 1
	if last < 1 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:last], ", ") + " and " + words[last]
}

// SpareVotersText says what the result of SpareVoters means for users.
func SpareVotersText(spare int) string {
	switch {
	case spare < 0:
		return "the pool has no majority, and posts wait"
	case spare == 0:
		return "if one more voter fails, posts wait"
	case spare == 1:
		return "the pool can lose one more voter"
	}
	return fmt.Sprintf("the pool can lose %d more voters", spare)
}

// at returns " at" and the addresses of a port of some nodes, or nothing if an address is not known.
func (e evidence) at(nodes []event.NodeID, port func(adminapi.MemberView) adminapi.Link) string {
	var addresses []string
	for _, node := range nodes {
		addresses = append(addresses, e.address(node, port))
	}
	if slices.Contains(addresses, "") {
		return ""
	}
	return " at " + List(addresses)
}

// linkText says what is wrong with some links, and what to do.
func (e evidence) linkText(kind Kind, links []link) string {
	switch kind {
	case LargePackets:
		return "the network " + between(links) + " drops large packets: check the MTU of the machines and of " +
			"tunnels, and let ICMP pass"
	case Loss:
		return "the network " + between(links) + " loses many packets, so posts are slow: check it for a bad " +
			"cable, an overloaded link or a rate limit"
	case FlappingLink:
		return "the network " + between(links) + " has failed several times in 5 minutes: look for a flapping " +
			"link or route"
	case Unresolved:
		return e.unresolvedText(links)
	case OneWayLink:
		return e.oneWayText(links)
	case ClosedHTTPS:
		return e.closedHTTPSText(links)
	}
	return e.brokenText(links)
}

// between names links that have a fault in both directions, as in "between n1 and the nodes n2 and n3".
func between(links []link) string {
	if connectsAll(bothWays(links)) {
		return "between " + event.And(nodesOf(links))
	}
	var parts []string
	for _, g := range groupLinks(links, true) {
		parts = append(parts, "between "+side(g.from)+" and "+side(g.to))
	}
	return strings.Join(parts, ", and ")
}

// side names one end of a group of links so that it can stand beside the word "and".
func side(nodes []event.NodeID) string {
	if len(nodes) == 1 {
		return string(nodes[0])
	}
	return "the nodes " + event.And(nodes)
}

func (e evidence) brokenText(links []link) string {
	nodes := nodesOf(links)
	fault := "cannot reach each other"
	if !connectsAll(bothWays(links)) {
		var parts []string
		for _, g := range groupLinks(links, true) {
			parts = append(parts, Are(g.from, "is", "are")+" cut off from "+event.And(g.to))
		}
		fault = strings.Join(parts, ", and ")
	}
	return event.And(nodes) + " run, but " + fault + ": check the network and the firewalls between them. " +
		"They call each other" + e.at(nodes, peerPort)
}

func (e evidence) unresolvedText(links []link) string {
	var parts []string
	for _, g := range groupLinks(links, false) {
		parts = append(parts, event.And(g.from)+" cannot resolve the name of "+event.And(g.to)+e.at(g.to, peerPort))
	}
	return strings.Join(parts, ", and ") + ", although these nodes run: check DNS"
}

func (e evidence) oneWayText(links []link) string {
	var parts []string
	for _, g := range groupLinks(links, false) {
		parts = append(parts, event.And(g.from)+" cannot reach "+event.And(g.to)+e.at(g.to, peerPort))
	}
	return strings.Join(parts, ", and ") + ", although these nodes run and the other direction works: check the " +
		"firewalls. If a machine has a new address, " +
		"see 'parley manual operate/high-availability#change-a-nodes-address'"
}

func (e evidence) closedHTTPSText(links []link) string {
	var parts []string
	if nodes := nodesOf(links); connectsAll(links) {
		parts = append(parts, event.And(nodes)+" cannot reach the HTTPS port of one another"+e.at(nodes, httpsPort))
	} else {
		for _, g := range groupLinks(links, false) {
			parts = append(parts,
				event.And(g.from)+" cannot reach the HTTPS port of "+event.And(g.to)+e.at(g.to, httpsPort))
		}
	}
	return strings.Join(parts, ", and ") + ": open it in the firewall. Nodes need it for shared files, for browsers " +
		"behind a load balancer, and for admin commands"
}

// absenceTexts has, for each result of the probes, what to say of one node and of several that do not answer.
var absenceTexts = map[adminapi.LinkFault][2]string{
	adminapi.LinkRefused: {"start it", "start them"},
	adminapi.LinkUnreachable: {
		"its machine is off, or the network to it is broken. Bring it back",
		"their machines are off, or the network to them is broken. Bring them back"},
	adminapi.LinkStalled: {
		"its machine accepts connections, so its process hangs. Look at its disk and memory, and restart it",
		"their machines accept connections, so their processes hang. Look at their disks and memory, and restart them"},
	adminapi.LinkUnresolved: {
		"its name has no address. Check DNS, and start it if it is down",
		"their names have no address. Check DNS, and start them if they are down"},
	"": {"check the network, and start it if it is down", "check the network, and start them if they are down"},
}

// absenceText says that some nodes do not answer, and what to do. probed is what the probes have found.
func (e evidence) absenceText(nodes []event.NodeID, probed adminapi.LinkFault, hasMajority bool) string {
	form := min(len(nodes)-1, 1)
	text := Are(nodes, "does not answer", "do not answer") + e.at(nodes, peerPort) + ": " + absenceTexts[probed][form]
	if hasMajority && (probed == adminapi.LinkRefused || probed == adminapi.LinkUnreachable) {
		text += [2]string{", or remove it if it is gone for good", ", or remove those that are gone for good"}[form]
	}
	return text
}
