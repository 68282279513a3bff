package doctor

import (
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/log/event"
)

func TestRunningNodesOutsideThePool(t *testing.T) {
	for want, own := range map[string]adminapi.NodeStatus{
		"still running as the old pool": {Committed: 9, Network: &adminapi.NetworkView{Leader: "n1"}},
		"restore the link, then run":    {Committed: 9, Network: &adminapi.NetworkView{}},
		"run `parley pool add n1 n2`":   {},
	} {
		f := Facts{Written: []event.NodeID{"n1", "n2", "n4"},
			Nodes: []adminapi.NodeStatus{{Node: "n4", State: adminapi.StateLeader, Ready: true, Timeline: 7}}}
		for _, own.Node = range f.Written[:2] {
			f.Outsiders = append(f.Outsiders, own)
		}
		var found findings
		outsiders(f, &found)
		members(f, &found)
		for _, got := range [][]Finding{found, Problems(f.Nodes, f.Outsiders...)} {
			if len(got) != 1 || got[0].Nodes != "n1, n2" || !strings.Contains(got[0].Text, want) {
				t.Errorf("want one finding with %q, got %v", want, got)
			}
		}
	}
}
