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
