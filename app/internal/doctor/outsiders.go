package doctor

import (
	"slices"
	"strings"

	"parley/app/internal/apiclient"
	"parley/internal/admin/adminapi"
	"parley/log/event"
)

// outsiders reports the nodes that run, but take no part in the pool. Only this machine may reach them.
func outsiders(f Facts, out *findings) {
	isLed := slices.ContainsFunc(f.Nodes, func(n adminapi.NodeStatus) bool { return n.State == adminapi.StateLeader })
	for _, n := range f.Outsiders {
		switch {
		case hasReturned(f, n.Node):
		case apiclient.InOldPool(n, f.Nodes):
			out.bad("members", n.Node, "still running as the old pool, and accepting posts that the recovered pool "+
				"will lack: stop these nodes, or restore the link between the sites")
		case hasRow(f.Nodes, n.Node) || !isLed || mayLackData(f):
		case n.Committed == 0:
			out.bad("members", n.Node, "running with an empty data directory, and waiting to be added: "+
				"run `parley pool add %s`", strings.Join(emptyOutsiders(f), " "))
		case n.Timeline < Timeline(f.Nodes):
			out.bad("members", n.Node, "running with data from before the recovery, and without contact to the "+
				"pool: restore the link, then run `parley pool rejoin` on each machine")
		default:
			out.bad("members", n.Node, "it runs, but the pool does not have it: run `parley pool add %[1]s`, "+
				"or stop it and run `parley pool remove %[1]s`", n.Node)
		}
	}
}

// emptyOutsiders returns the names of the running nodes that have no data, and are not members.
func emptyOutsiders(f Facts) (names []string) {
	for _, n := range f.Outsiders {
		if n.Committed == 0 && !hasRow(f.Nodes, n.Node) {
			names = append(names, string(n.Node))
		}
	}
	return names
}

func hasRow(nodes []adminapi.NodeStatus, id event.NodeID) bool {
	return slices.ContainsFunc(nodes, func(n adminapi.NodeStatus) bool { return n.Node == id })
}

// mayLackData reports whether the nodes outside the pool may be the ones that have the data.
func mayLackData(f Facts) bool { return f.reported("one-pool") || f.reported("leader") }
