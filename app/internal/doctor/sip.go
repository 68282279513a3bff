package doctor

import (
	"slices"

	"parley/internal/admin/adminapi"
)

// isUp reports whether a node has answered. Only then does its status show whether it has a SIP listener.
func isUp(n adminapi.NodeStatus) bool { return n.State != adminapi.StateDown }

// hasSIP reports whether a node is up and has a SIP listener.
func hasSIP(n adminapi.NodeStatus) bool { return isUp(n) && !n.NoSIP }

// lackSIP reports whether at least one of the nodes is up, and none that is up has a SIP listener.
func lackSIP(nodes []adminapi.NodeStatus) bool {
	return slices.ContainsFunc(nodes, isUp) && !slices.ContainsFunc(nodes, hasSIP)
}

// acceptsSIP reports whether a node is up and meant to accept new SIP clients.
func acceptsSIP(n adminapi.NodeStatus) bool { return hasSIP(n) && !n.Idle }

// sipServers finds a pool in which, of the nodes that are up, only idle ones have SIP. The health check active-servers
// misses that while an active server without SIP is up, because a node does not know the listeners of the others.
func sipServers(f Facts, out *findings) {
	if slices.ContainsFunc(f.Nodes, func(n adminapi.NodeStatus) bool { return n.Reports("active-servers") }) {
		return // the finding of health says the same
	}
	if slices.ContainsFunc(f.Nodes, hasSIP) && !slices.ContainsFunc(f.Nodes, acceptsSIP) {
		out.bad("sign-in", "", "no SIP client can sign in, because every node that is up and has a SIP listener "+
			"is idle; make such a node active with `parley pool servers set`")
	}
}
