package cli

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"parley/webfront/admin"
)

func TestStatusFailsUnlessNodesAreReady(t *testing.T) {
	ready := admin.NodeStatus{Node: "n1", Ready: true}
	full := admin.NodeStatus{Node: "n2", Failing: []string{"disk"}, Problems: []string{"clock: off", "disk: full"}}
	for _, c := range []struct {
		nodes []admin.NodeStatus
		all   bool
		want  string
	}{
		{[]admin.NodeStatus{ready, ready}, true, "<nil>"},
		{[]admin.NodeStatus{ready, full}, false, "<nil>"},
		{[]admin.NodeStatus{ready, full}, true, "n2 is not ready: disk: full"},
		{[]admin.NodeStatus{full, full}, false, "no node is ready; n2: disk: full"},
		{[]admin.NodeStatus{{Version: "0.1.0"}}, false, "<nil>"},
	} {
		err := readiness(c.nodes, c.all)
		if !strings.Contains(fmt.Sprint(err), c.want) || err != nil && !errors.Is(err, errUnavailable) {
			t.Errorf("%+v, all %v: %v, want %s", c.nodes, c.all, err, c.want)
		}
	}
}
