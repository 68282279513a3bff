package network

import (
	"fmt"
	"maps"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/log/event"
)

// returnedNodes returns what the views know of the nodes that a recovery left out. The fullest report counts.
func (e evidence) returnedNodes() map[event.NodeID]adminapi.ReturnedNode {
	nodes := map[event.NodeID]adminapi.ReturnedNode{}
	for _, view := range e.views {
		for _, report := range view.Returned {
			if known := nodes[report.Node]; known.History == "" || known.Messages == nil && report.Messages != nil {
				nodes[report.Node] = report
			}
		}
	}
	return nodes
}

// hasReturned reports whether a node is left out. That explains why the members have no contact with it.
func (e evidence) hasReturned(node event.NodeID) bool {
	_, ok := e.returnedNodes()[node]
	return ok
}

// returned returns one cause for each group of left-out nodes of which the same is to be said.
func (e evidence) returned() (causes []Cause) {
	reports := e.returnedNodes()
	groups := map[string]int{} // indexes of causes
	for _, node := range slices.Sorted(maps.Keys(reports)) {
		key := returnedText(nil, reports[node])
		if _, ok := groups[key]; !ok {
			groups[key] = len(causes)
			causes = append(causes, Cause{Kind: Returned})
		}
		cause := &causes[groups[key]]
		cause.Nodes = append(cause.Nodes, node)
		cause.Text = returnedText(cause.Nodes, reports[node])
	}
	return causes
}

func returnedText(nodes []event.NodeID, report adminapi.ReturnedNode) string {
	form := func(one, several string) string {
		if len(nodes) == 1 {
			return one
		}
		return several
	}
	back := Are(nodes, "is", "are") + " back after the pool was recovered without " + form("it", "them")
	history := back + ". " + form("Its", "Their") + " history "
	switch report.History {
	case adminapi.HistoryAgrees:
		return history + "agrees with the pool's: add " + form("it", "each") + " with `parley pool add`"
	case adminapi.HistoryDiffers:
		return history + "differs, and " + form("it holds ", "each holds ") + messagesText(report.Messages) +
			" that the pool lacks: run `parley pool rejoin` on " + form("its machine", "their machines") +
			" ('parley manual operate/two-sites#a-node-that-a-recovery-left-out')"
	}
	return history + "has not been compared with the pool's yet"
}

func messagesText(count *uint64) string {
	switch {
	case count == nil:
		return "an unknown number of messages"
	case *count == 0:
		return "no messages"
	case *count == 1:
		return "1 message"
	}
	return fmt.Sprintf("%d messages", *count)
}
