package rolling

import (
	"fmt"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/log/event"
)

func TestNamed(t *testing.T) {
	for _, c := range []struct{ states, names, want string }{
		{"leader voter voter standby standby standby", "n4 n5 n6", "{[n4 n5 n6] n4 [n1 n2 n3]} <nil>"},
		{"leader voter voter standby standby standby", "n4 n1 n5", "{[n4 n5]  [n2 n3]} <nil>"},
		{"voter voter leader voter standby", "n1 n2 n3", "{[]  [n4]} <nil>"}, // a step has failed before
		{"leader voter voter", "n1 n2 n3", "{[]  []} <nil>"},
		{"leader voter voter down", "n1 n2", "give an odd number"},
		{"leader voter voter down", "n1 n2 n4", "n4 is not ready: "},
		{"leader voter voter", "n1 n2 n9", "no node n9"},
		{"leader voter voter", "n1 n2 n1", "n1 is named twice"},
	} {
		var all []adminapi.NodeStatus
		for i, s := range strings.Fields(c.states) {
			all = append(all, adminapi.NodeStatus{Node: event.NodeID(fmt.Sprint("n", i+1)), State: s, Ready: s != adminapi.StateDown})
		}
		v, err := Named(all, strings.Fields(c.names))
		if got := fmt.Sprint(v, " ", err); !strings.Contains(got, c.want) {
			t.Errorf("%s, %s: %s, want %s", c.states, c.names, got, c.want)
		}
	}
}

// After the loss of the active site, the idle nodes get the votes although SIP clients cannot sign in yet.
func TestIdleNodesCanBeNamed(t *testing.T) {
	idle := adminapi.NodeStatus{Node: "n5", State: adminapi.StateLeader, Failing: []string{"active-servers"}}
	if _, err := Named([]adminapi.NodeStatus{idle}, []string{"n5"}); err != nil {
		t.Error(err)
	}
	idle.Failing = append(idle.Failing, "disk")
	if _, err := Named([]adminapi.NodeStatus{idle}, []string{"n5"}); err == nil {
		t.Error("a node with a full disk gets a vote")
	}
}
