package doctor

import (
	"slices"

	"parley/internal/admin/adminapi"
)

// lackSIP reports whether all of some nodes say that they have no SIP listener.
func lackSIP(nodes []adminapi.NodeStatus) bool {
	return len(nodes) > 0 && !slices.ContainsFunc(nodes, func(n adminapi.NodeStatus) bool { return !n.NoSIP })
}

// acceptsSIP reports whether a node is meant to accept new SIP clients.
func acceptsSIP(n adminapi.NodeStatus) bool { return !n.Idle && !n.NoSIP }

// sipServers finds a pool in which only idle nodes have SIP. No health check sees that, because a node does not know
// the listeners of the others.
func sipServers(f Facts, out *findings) {
	isActiveWithoutSIP := func(n adminapi.NodeStatus) bool { return !n.Idle && n.NoSIP }
	if lackSIP(f.Nodes) || slices.ContainsFunc(f.Nodes, acceptsSIP) {
		return
	}
	if slices.ContainsFunc(f.Nodes, isActiveWithoutSIP) {
		out.bad("sign-in", "", "no SIP client can sign in, because no active server has a SIP listener; "+
			"make a node with SIP active with `parley pool servers set`")
	}
}
